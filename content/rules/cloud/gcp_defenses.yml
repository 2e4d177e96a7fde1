# Changes that weaken logging, monitoring or network controls in Google Cloud, and data loss.
title: GCP log sink or log bucket removed
id: e43e86bf-3154-5c4f-b7c9-3e13e1a7eb1f
status: test
description: >
  A log sink was deleted or disabled, or a log bucket was deleted. Later activity may not reach
  storage or monitoring.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection_deleted:
    api.operation|endswith: [ConfigServiceV2.DeleteSink, ConfigServiceV2.DeleteBucket]
  selection_disabled:
    api.operation|endswith: ConfigServiceV2.UpdateSink
    protoPayload.request.sink.disabled: true
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: 1 of selection_* and succeeded and not filter_service
falsepositives:
  - Migration to another log destination
level: medium
---
title: GCP log routing changed manually
id: 5075d840-7532-54db-82b5-64701c8a0a94
status: test
description: >
  A log sink, exclusion or log bucket was changed outside infrastructure as code. A filter or a
  short retention can drop an attacker's records.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - ConfigServiceV2.UpdateSink
      - ConfigServiceV2.CreateExclusion
      - ConfigServiceV2.UpdateExclusion
      - ConfigServiceV2.UpdateBucket
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Cost reduction
level: low
---
title: GCP data access audit logging reduced
id: 09512d77-5c44-5594-a617-8deab780ac45
status: test
description: >
  Data access logs were turned off for a service, or a principal was exempted from them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection_removed:
    protoPayload.serviceData.policyDelta.auditConfigDeltas.action: REMOVE
    protoPayload.serviceData.policyDelta.auditConfigDeltas.exemptedMember: null
  selection_exempted:
    protoPayload.serviceData.policyDelta.auditConfigDeltas.action: ADD
    protoPayload.serviceData.policyDelta.auditConfigDeltas.exemptedMember|exists: true
  succeeded:
    api.status: success
  condition: 1 of selection_* and succeeded
falsepositives:
  - Cost reduction
level: medium
---
title: GCP log deleted
id: 5a2ce146-853f-5de5-9b58-f406532e8f0c
status: test
description: >
  All entries of a log were deleted.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: LoggingServiceV2.DeleteLog
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Removal of sensitive data that was logged by mistake
level: medium
---
title: GCP flow logs or DNS logs disabled
id: bf70203d-9221-5276-8276-0d7f245c28f1
status: test
description: >
  Logging was turned off for a subnet or a DNS policy outside infrastructure as code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [compute.subnetworks.patch, dns.policies.patch, dns.policies.update]
    protoPayload.request|re: '"(enable|enableFlowLogs|enableLogging)":\s*false'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Cost reduction
level: low
---
title: GCP alerting or security findings silenced
id: e762d0e9-48ee-5c8d-ba9c-53432575a768
status: test
description: >
  An alert policy, log metric or notification was deleted, or Security Command Center findings were
  muted, outside infrastructure as code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - '.DeleteAlertPolicy'
      - '.DeleteLogMetric'
      - '.DeleteNotificationChannel'
      - '.DeleteNotificationConfig'
      - '.CreateMuteConfig'
      - '.BulkMuteFindings'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Tuning of alerts
level: low
---
title: GCP organization policy changed manually
id: 330740a0-bb70-5647-94d9-3be3f38ffea1
status: test
description: >
  An organization policy was set or removed outside infrastructure as code. These policies block key
  creation, public access and outside members.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - SetOrgPolicy
      - ClearOrgPolicy
      - OrgPolicy.CreatePolicy
      - OrgPolicy.UpdatePolicy
      - OrgPolicy.DeletePolicy
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Exceptions for a project
level: medium
---
title: GCP service perimeter removed
id: 488f6f7f-edd3-5efd-9e1f-d63ed3ac573e
status: test
description: >
  A VPC Service Controls perimeter, access level or access policy was deleted. Data can then be
  copied out of the protected projects.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: ['.DeleteServicePerimeter', '.DeleteAccessLevel', '.DeleteAccessPolicy']
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Redesign of perimeters
level: medium
---
title: GCP project moved or detached from billing
id: 4600cc3e-93f0-544f-be1e-628e1a3e57cd
status: test
description: >
  A project was moved to another parent, or its billing was disabled. The policies and log sinks of
  its previous parent no longer apply after a move.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [MoveProject, DisableResourceBilling]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Reorganizations
level: low
---
title: GCP firewall opens a sensitive port to the internet
id: 652d4e4f-9fcf-538f-a898-33184473988c
status: test
description: >
  A firewall rule lets any address reach a remote administration port, a database port or all ports.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - compute.firewalls.insert
      - compute.firewalls.patch
      - compute.firewalls.update
    protoPayload.request.sourceRanges: ['0.0.0.0/0', '::/0']
  ports_listed:
    protoPayload.request.alloweds.ports:
      - '22'
      - '23'
      - '445'
      - '1433'
      - '2375'
      - '3306'
      - '3389'
      - '5432'
      - '5985'
      - '5986'
      - '6379'
      - '9200'
      - '27017'
      - '0-65535'
      - '1-65535'
  ports_all:
    protoPayload.request.alloweds.IPProtocol: [all, tcp]
    protoPayload.request.alloweds.ports: null
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and 1 of ports_* and succeeded and not filter_service
falsepositives:
  - Bastion hosts
  - The default network of a new project
level: medium
---
title: GCP firewall rule or Cloud Armor policy deleted manually
id: 1a19740b-a361-5a4b-92fd-2b32327ee895
status: test
description: >
  A firewall rule, firewall policy or Cloud Armor policy was removed outside infrastructure as code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - compute.firewalls.delete
      - compute.firewallPolicies.removeAssociation
      - compute.securityPolicies.delete
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Network administration
level: low
---
title: GCP packet mirroring started
id: e722108a-9a4e-5e61-bf0c-6210d0c84188
status: test
description: >
  A packet mirroring policy was created or changed outside infrastructure as code. It copies the
  traffic of instances to a collector.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [compute.packetMirrorings.insert, compute.packetMirrorings.patch]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Network monitoring
level: low
---
title: GCP resource made public
id: 87431c83-70c0-584f-9285-91c2b449f740
status: test
description: >
  A bucket, dataset or other resource was opened to allUsers or allAuthenticatedUsers. Both include
  callers outside the organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection_policy:
    api.operation|endswith: [SetIamPolicy, setIamPermissions]
    protoPayload.serviceData|re:
      - '"ADD"([^{}]|\{[^{}]*\})*"all(Authenticated)?Users"'
      - '"all(Authenticated)?Users"[^{}]*"ADD"'
  selection_dataset:
    protoPayload.metadata.datasetChange.bindingDeltas.action: ADD
    protoPayload.metadata.datasetChange.bindingDeltas.member: [allUsers, allAuthenticatedUsers]
  succeeded:
    api.status: success
  filter_invoker:
    protoPayload.serviceData.policyDelta.bindingDeltas.role|endswith: '.invoker'
  condition: 1 of selection_* and succeeded and not filter_invoker
falsepositives:
  - Buckets for public websites
level: medium
---
title: GCP disk, image or snapshot shared
id: ae93319f-340e-5a4f-819b-51c5c1b36e63
status: test
description: >
  The access policy of a disk, an image or a snapshot was changed outside infrastructure as code. A
  principal in another project can copy its contents.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - compute.disks.setIamPolicy
      - compute.images.setIamPolicy
      - compute.snapshots.setIamPolicy
      - compute.machineImages.setIamPolicy
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Sharing of base images
level: medium
---
title: GCP database exported or transfer job created
id: f1ef8da3-23a2-5208-817f-a300d254c031
status: test
description: >
  A Cloud SQL database was exported, or a storage transfer job was created, outside infrastructure
  as code. The destination may belong to another project.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [cloudsql.instances.export, '.CreateTransferJob']
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Backups and migrations
level: low
---
title: GCP Cloud SQL opened to the internet
id: 3c40f1cc-55af-5c68-a1bf-58d64bd1cfa4
status: test
description: >
  A Cloud SQL instance accepts connections from every address.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|startswith: cloudsql.instances.
    protoPayload.request|contains: '"0.0.0.0/0"'
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Test databases
level: medium
---
title: GCP KMS key version destroyed
id: e4aa2a8d-a7b3-5c49-8042-bb4e0a948bf6
status: test
description: >
  A key version was scheduled for destruction outside infrastructure as code. Data that it encrypts
  becomes unreadable.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: DestroyCryptoKeyVersion
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Retirement of a key
level: medium
---
title: GCP project deleted manually
id: 73f021c7-b082-52b8-ad1e-50badff6621c
status: test
description: >
  A project was shut down outside infrastructure as code. Its resources are deleted after 30 days.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: DeleteProject
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Cleanup of test projects
level: low
---
title: GCP data store deleted manually
id: a068f137-7479-56c4-be2d-47425a0dbf41
name: gcp_store_deleted
status: test
description: >
  A bucket, database, dataset or backup was deleted outside infrastructure as code. This is a
  building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - storage.buckets.delete
      - cloudsql.instances.delete
      - cloudsql.backupRuns.delete
      - '.DeleteDataset'
      - '.DropDatabase'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Ordinary use
level: informational
---
title: GCP mass deletion of data stores
id: 8d8ca813-5209-5134-b9a5-16ce83d57dd5
status: test
description: >
  One caller deleted at least ten buckets, databases, datasets or backups within ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - gcp_store_deleted
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Cleanup of a test project
level: high
