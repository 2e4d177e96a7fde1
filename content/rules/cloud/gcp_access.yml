# Persistence, privilege escalation and discovery in Google Cloud and GKE.
title: GCP owner or IAM administrator role granted
id: 0b3942a7-f457-594c-9d19-1bab9283eb12
status: test
description: >
  A principal was given a role that controls a project, a folder or the organization, or that can
  grant further roles.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [SetIamPolicy, setIamPermissions]
    protoPayload.serviceData|re:
      - '"ADD"([^{}]|\{[^{}]*\})*"roles/(owner|iam\.securityAdmin|resourcemanager\.[^"]+Admin)"'
      - '"roles/(owner|iam\.securityAdmin|resourcemanager\.[^"]+Admin)"[^{}]*"ADD"'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Appointment of an administrator
  - Creation of a project
level: medium
---
title: GCP role granted to a personal Google account
id: c0e116e7-d93a-5e7d-af1f-e3ce442662f7
status: test
description: >
  A Gmail account was given a role, or a user was invited as an owner. The organization cannot
  manage or suspend such accounts.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection_gmail:
    api.operation|endswith: [SetIamPolicy, setIamPermissions]
    protoPayload.serviceData|re:
      - '"ADD"([^{}]|\{[^{}]*\})*@(gmail|googlemail)\.com"'
      - '@(gmail|googlemail)\.com"[^{}]*"ADD"'
  selection_invited:
    api.operation|endswith: InsertProjectOwnershipInvite
  succeeded:
    api.status: success
  condition: 1 of selection_* and succeeded
falsepositives:
  - Contractors
level: medium
---
title: GCP editor or impersonation role granted manually
id: 961eed15-3f4b-5b74-97b7-41ba2857002d
status: test
description: >
  A principal was made an editor, or allowed to act as service accounts, outside infrastructure as
  code. It gains the permissions of those accounts.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [SetIamPolicy, setIamPermissions]
    protoPayload.serviceData|re:
      - '"ADD"([^{}]|\{[^{}]*\})*"roles/(editor"|iam\.(serviceAccount|workloadIdentityUser))'
      - '"roles/(editor"|iam\.(serviceAccount|workloadIdentityUser))[^{}]*"ADD"'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Setup of deployments
level: low
---
title: GCP custom role allows privilege escalation
id: 517ea21f-ac53-5fb5-9293-1880e10f6132
status: test
description: >
  A custom role contains a permission to change IAM policies or to act as a service account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [iam.admin.v1.CreateRole, iam.admin.v1.UpdateRole]
    protoPayload.request|contains:
      - '.setIamPolicy'
      - serviceAccounts.actAs
      - serviceAccounts.getAccessToken
      - serviceAccounts.sign
      - serviceAccountKeys.create
      - iam.roles.update
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - IAM administration
level: low
---
title: GCP service account created manually
id: 68808686-b888-5fd7-b6f2-6580c2c0edfb
status: test
description: >
  A service account was created outside infrastructure as code. It keeps working after stolen
  credentials are revoked.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: '.CreateServiceAccount'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Setup of a workload
level: low
---
title: GCP long-lived key created
id: b95aa910-9a27-5dfe-9460-763a23d63424
status: test
description: >
  A service account key, an HMAC key or an API key was created or uploaded outside infrastructure as
  code. By default, such keys do not expire.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - '.CreateServiceAccountKey'
      - '.UploadServiceAccountKey'
      - storage.hmacKeys.create
      - ApiKeys.CreateKey
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Setup of external workloads
level: low
---
title: GCP identity federation provider added or changed
id: 2e483c7a-ce66-5deb-aac7-f4b14bd35853
status: test
description: >
  A workload or workforce identity provider was changed outside infrastructure as code. Its owner
  can obtain Google Cloud credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - '.CreateWorkloadIdentityPoolProvider'
      - '.UpdateWorkloadIdentityPoolProvider'
      - '.CreateWorkforcePoolProvider'
      - '.UpdateWorkforcePoolProvider'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Setup of CI or single sign-on
level: medium
---
title: GCP service account impersonation requested
id: d87f5b01-eedf-5034-9e12-076bc9ce5f7a
name: gcp_impersonation
status: test
description: >
  A caller requested a token or a signature of a service account. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.005
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.service: iamcredentials.googleapis.com
    caller_type: user
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: GCP impersonation of many service accounts
id: 8fac66b9-3683-5a53-bf78-7748aee5762c
status: test
description: >
  One caller tried to act as at least five service accounts within five minutes. Attackers search
  for one with more permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.005
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - gcp_impersonation
  group-by:
    - user
  timespan: 5m
  condition:
    field: protoPayload.request.name
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Pipelines that deploy to many projects
level: medium
---
title: GCP startup script changed
id: 9191c8da-a966-5d08-abb7-cbe756097706
status: test
description: >
  The startup or shutdown script of an existing instance or a project was changed outside
  infrastructure as code. It runs as root or SYSTEM.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1037
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith:
      - compute.instances.setMetadata
      - compute.projects.setCommonInstanceMetadata
    protoPayload.metadata|re: '"(added|modified)MetadataKeys":\s*\[[^\]]*(startup|shutdown)-script'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Repair of an instance
level: medium
---
title: GCP SSH key or serial port access added to metadata
id: c6ffe880-e242-5d2a-ba96-db257b0e3340
status: test
description: >
  An SSH key was added for all instances of a project, or the serial port or OS Login setting was
  changed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection_project:
    api.operation|endswith: compute.projects.setCommonInstanceMetadata
    protoPayload.metadata|re: '"(added|modified)MetadataKeys":\s*\[[^\]]*"(ssh-keys|sshKeys)"'
  selection_settings:
    api.operation|endswith:
      - compute.instances.setMetadata
      - compute.projects.setCommonInstanceMetadata
    protoPayload.metadata|contains: [serial-port-enable, enable-oslogin]
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - The first use of gcloud compute ssh
level: low
---
title: GCP instance service account replaced manually
id: d8a8d8cd-9572-5cec-8fc6-7dce325bda87
status: test
description: >
  An instance was given another service account outside infrastructure as code. Any user of the
  instance gains its permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.005
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: compute.instances.setServiceAccount
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Instance administration
level: low
---
title: GCP OS Config command deployment
id: f9e4d658-841f-5f0b-ba64-d383d10afc59
status: test
description: >
  A patch job or an OS policy was started outside infrastructure as code. Both can run scripts as
  root on many instances.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1651
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: ['.ExecutePatchJob', '.CreateOSPolicyAssignment']
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Patching
level: low
---
title: GCP GPU instance requested manually
id: b069932b-b4ae-59c3-8c73-dd63a17b1160
status: test
description: >
  A caller requested an instance with GPUs outside infrastructure as code. Stolen credentials are
  often used for cryptomining.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: [compute.instances.insert, compute.instances.bulkInsert]
    protoPayload.request|re: '"acceleratorType"|machineTypes/(a[2-4]|g[24])-'
    caller_type: user
  condition: selection
falsepositives:
  - Machine learning and rendering
level: low
---
title: GCP secret read
id: a28a6a55-f146-5eba-90e3-1c8fe6e2da6f
name: gcp_secret_read
status: test
description: >
  A caller requested a secret from Secret Manager. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|endswith: AccessSecretVersion
    caller_type: user
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'GCP Secret Manager: many secrets read'
id: cecc5f4a-2c1f-55c8-be91-1bc8684708b1
status: test
description: >
  One caller requested at least 15 different secrets within five minutes. Applications normally need
  only a few.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - gcp_secret_read
  group-by:
    - user
  timespan: 5m
  condition:
    field: api.resource
    gte: 15
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Tools that synchronize or back up secrets
level: medium
---
title: GKE cluster-admin role granted
id: 131e535e-8dd0-55c6-89db-8ae3a0942808
status: test
description: >
  A binding in a GKE cluster grants cluster-admin. Its subjects control all workloads and secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.service: k8s.io
    api.operation|endswith: [rolebindings.create, rolebindings.update, rolebindings.patch]
    protoPayload.request.roleRef.name: cluster-admin
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Onboarding of administrators
level: medium
---
title: GKE workload with access to its node
id: 9293478e-bc39-553e-9513-8b91bbca9416
status: test
description: >
  A user created a GKE workload that is privileged, shares a node namespace or mounts a node path.
  It may be able to take over the node.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.service: k8s.io
    api.operation|endswith:
      - '.pods.create'
      - '.deployments.create'
      - '.daemonsets.create'
      - '.statefulsets.create'
      - '.jobs.create'
      - '.cronjobs.create'
    protoPayload.request|re: '"(privileged|hostPID|hostIPC|hostNetwork)":\s*true|"hostPath":'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Installation of monitoring agents
level: low
---
title: GKE command run in a system pod
id: 84736765-b987-5f7a-9de6-9425f02c7c37
status: test
description: >
  A command was run in a GKE pod in kube-system. These pods often have node access and powerful
  credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    api.operation|contains: ['.pods.exec.', '.pods.attach.']
    api.resource|contains: /namespaces/kube-system/
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Debugging of cluster components
level: medium
