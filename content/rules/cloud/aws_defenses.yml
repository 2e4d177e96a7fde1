# Changes that weaken logging, monitoring or network controls in AWS.
title: AWS CloudTrail logging stopped or deleted
id: 5ca4496f-5576-5830-8357-ba6527a6cac0
status: test
description: >
  A caller stopped or deleted a trail or an event data store, or tried to. Later activity in the
  account may not be logged.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: cloudtrail.amazonaws.com
    eventName: [StopLogging, DeleteTrail, DeleteEventDataStore, StopEventDataStoreIngestion]
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  condition: selection and attempted and not filter_service
falsepositives:
  - Replacement of a trail
level: high
---
title: AWS CloudTrail coverage reduced
id: 62ddc2d8-12df-560d-9fb6-1c920203c77f
status: test
description: >
  A trail was changed to omit management events, write events, other regions or file validation. It
  keeps running but misses the activity that matters.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_management:
    eventSource: cloudtrail.amazonaws.com
    eventName: PutEventSelectors
    requestParameters.eventSelectors.includeManagementEvents: false
  selection_reads:
    eventSource: cloudtrail.amazonaws.com
    eventName: PutEventSelectors
    requestParameters.eventSelectors.readWriteType: ReadOnly
  selection_trail:
    eventSource: cloudtrail.amazonaws.com
    eventName: UpdateTrail
    requestParameters|re:
      - '"(isMultiRegionTrail|includeGlobalServiceEvents|enableLogFileValidation)":\s*false'
  succeeded:
    api.status: success
  condition: 1 of selection_* and succeeded
falsepositives:
  - A second trail that records only data events
level: medium
---
title: AWS CloudTrail settings changed manually
id: feb56130-4839-56fb-9d8f-d2ffb0d0c9a5
status: test
description: >
  The destination, encryption key or event selectors of a trail were changed outside infrastructure
  as code. Such a change can divert or filter the log.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: cloudtrail.amazonaws.com
    eventName: [UpdateTrail, PutEventSelectors, PutInsightSelectors, UpdateEventDataStore]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Logging administration
level: low
---
title: AWS log bucket set to expire objects within days
id: 6b563404-b3dd-5928-a8f8-17933bc174a3
status: test
description: >
  A lifecycle rule deletes the objects of an S3 bucket for logs after at most three days. This
  removes evidence without touching the trail.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: s3.amazonaws.com
    eventName: PutBucketLifecycle
    requestParameters.bucketName|re: 'trail|audit|(^|[.-])log(s|ging)?([.-]|$)'
    requestParameters.LifecycleConfiguration.Rule.Expiration.Days: [1, 2, 3]
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Buckets that only stage logs for another system
level: medium
---
title: AWS VPC flow logs or DNS query logs deleted
id: 48e3cd1e-75e6-5511-b946-277a7d6f6f55
status: test
description: >
  Logging of network flows or DNS queries was removed. Attackers do this to hide command and control
  or exfiltration.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_ec2:
    eventSource: ec2.amazonaws.com
    eventName: DeleteFlowLogs
  selection_route53resolver:
    eventSource: route53resolver.amazonaws.com
    eventName: [DeleteResolverQueryLogConfig, DisassociateResolverQueryLogConfig]
  selection_route53:
    eventSource: route53.amazonaws.com
    eventName: DeleteQueryLoggingConfig
  manual:
    api.status: success
    caller_type: user
  tool:
    api.status: success
    caller_type: automation
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: 1 of selection_* and (manual or (tool and unfamiliar))
falsepositives:
  - Removal of a VPC
level: medium
---
title: AWS service logging disabled
id: aa601e86-7725-57a0-ac52-98629a5a473a
status: test
description: >
  Access or audit logging was turned off for S3, WAF, Bedrock, Redshift or EKS. Later use of that
  service leaves less evidence.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_wafv2:
    eventSource: wafv2.amazonaws.com
    eventName: DeleteLoggingConfiguration
  selection_bedrock:
    eventSource: bedrock.amazonaws.com
    eventName: DeleteModelInvocationLoggingConfiguration
  selection_redshift:
    eventSource: redshift.amazonaws.com
    eventName: DisableLogging
  selection_s3:
    eventSource: s3.amazonaws.com
    eventName: PutBucketLogging
    requestParameters.BucketLoggingStatus.LoggingEnabled.TargetBucket: null
  selection_eks:
    eventSource: eks.amazonaws.com
    eventName: UpdateClusterConfig
    requestParameters.logging.clusterLogging.enabled: false
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Cost reduction
level: low
---
title: AWS GuardDuty disabled
id: eed84b45-6755-5673-a60a-cdbc29ee4171
status: test
description: >
  A caller deleted or suspended a GuardDuty detector or detached it from its administrator account,
  or tried to. Threats in the region are then not reported.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_removed:
    eventSource: guardduty.amazonaws.com
    eventName:
      - DeleteDetector
      - DeleteMembers
      - DisassociateMembers
      - StopMonitoringMembers
      - DisassociateFromAdministratorAccount
      - DisassociateFromMasterAccount
      - DisableOrganizationAdminAccount
  selection_suspended:
    eventSource: guardduty.amazonaws.com
    eventName: UpdateDetector
    requestParameters.enable: false
  attempted:
    api.status: [success, denied]
  condition: 1 of selection_* and attempted
falsepositives:
  - Migration to another administrator account
level: high
---
title: AWS GuardDuty findings suppressed
id: 969fc90d-a1d1-59b1-8bd2-b5647705a84c
status: test
description: >
  A trusted IP list or a suppression rule was set, or the export of findings was removed. GuardDuty
  keeps running but stays silent about the attacker.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_lists:
    eventSource: guardduty.amazonaws.com
    eventName: [CreateIPSet, UpdateIPSet, DeletePublishingDestination, DeleteThreatIntelSet]
  selection_archive:
    eventSource: guardduty.amazonaws.com
    eventName: [CreateFilter, UpdateFilter]
    requestParameters.action: ARCHIVE
  manual:
    api.status: success
    caller_type: user
  tool:
    api.status: success
    caller_type: automation
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: 1 of selection_* and (manual or (tool and unfamiliar))
falsepositives:
  - Tuning by the security team
level: medium
---
title: AWS security service disabled
id: 88c0a28b-d698-5860-8229-39453b6a1fe3
status: test
description: >
  AWS Config, Security Hub, Macie, Inspector, Detective, Security Lake or Access Analyzer was turned
  off. These services would report an attacker's changes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_config:
    eventSource: config.amazonaws.com
    eventName: [StopConfigurationRecorder, DeleteConfigurationRecorder, DeleteDeliveryChannel]
  selection_securityhub:
    eventSource: securityhub.amazonaws.com
    eventName:
      - DisableSecurityHub
      - BatchDisableStandards
      - DisassociateFromAdministratorAccount
      - DeleteMembers
  selection_macie2:
    eventSource: macie2.amazonaws.com
    eventName: DisableMacie
  selection_inspector2:
    eventSource: inspector2.amazonaws.com
    eventName: Disable
  selection_detective:
    eventSource: detective.amazonaws.com
    eventName: DeleteGraph
  selection_securitylake:
    eventSource: securitylake.amazonaws.com
    eventName: [DeleteDataLake, DeleteAwsLogSource]
  selection_access_analyzer:
    eventSource: access-analyzer.amazonaws.com
    eventName: DeleteAnalyzer
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: 1 of selection_* and succeeded and not filter_service
falsepositives:
  - Cost reduction
  - Migration to another product
level: medium
---
title: AWS alarm or event rule removed manually
id: 4bb0587a-0328-586b-bce9-932944210920
status: test
description: >
  A CloudWatch alarm, log filter, EventBridge rule or Config rule was deleted or disabled outside
  infrastructure as code. Security alerts often depend on these.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_monitoring:
    eventSource: monitoring.amazonaws.com
    eventName: [DeleteAlarms, DisableAlarmActions]
  selection_events:
    eventSource: events.amazonaws.com
    eventName: [DeleteRule, DisableRule]
  selection_logs:
    eventSource: logs.amazonaws.com
    eventName: [DeleteMetricFilter, DeleteSubscriptionFilter]
  selection_config:
    eventSource: config.amazonaws.com
    eventName: DeleteConfigRule
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Cleanup of unused monitoring
level: low
---
title: AWS CloudWatch logs deleted manually
id: 7a317839-4723-577b-96e9-2eef63570705
status: test
description: >
  A log group or stream was deleted outside infrastructure as code. Its records cannot be recovered.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: logs.amazonaws.com
    eventName: [DeleteLogGroup, DeleteLogStream]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Cleanup after tests
level: low
---
title: AWS account removed from its organization
id: 9e44c43c-47f2-5dca-8f9c-5ca75467b553
status: test
description: >
  A caller took an account out of its organization, or tried to. The organization's service control
  policies and trail then no longer apply to it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: organizations.amazonaws.com
    eventName: [LeaveOrganization, RemoveAccountFromOrganization, DeleteOrganization]
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  condition: selection and attempted and not filter_service
falsepositives:
  - Sale or transfer of an account
level: high
---
title: AWS organization guardrail removed
id: 554eeb7b-7fc3-5c61-9605-3ed6c9f1c16d
status: test
description: >
  An organization policy was detached or disabled, or a service lost its access to the organization.
  Member accounts can then do more, or are monitored less.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: organizations.amazonaws.com
    eventName:
      - DetachPolicy
      - DisablePolicyType
      - DisableAWSServiceAccess
      - DeregisterDelegatedAdministrator
  manual:
    api.status: success
    caller_type: user
  tool:
    api.status: success
    caller_type: automation
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: selection and (manual or (tool and unfamiliar))
falsepositives:
  - Reorganization of policies
level: medium
---
title: AWS security group opens a sensitive port to the internet
id: 95ea225b-73ab-54b1-93cf-ca598738548e
status: test
description: >
  An inbound rule lets any address reach a remote administration port, a database port or all ports.
  Attackers open such ports to reach instances directly.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: [AuthorizeSecurityGroupIngress, ModifySecurityGroupRules]
    requestParameters|re: '"[0-9a-fA-F.:]+/0"'
  port:
    requestParameters|re:
      - '(?i)"(from|to)Port":\s*"?(22|23|445|3389|5900|5985|5986|2375|2379|10250|65535)[",}]'
      - '(?i)"(from|to)Port":\s*"?(1433|1521|3306|5432|5439|6379|9200|11211|27017)[",}]'
      - '(?i)"ipProtocol":\s*"-1"'
  succeeded:
    api.status: success
  packer:
    userAgent|contains: Packer
  filter_service:
    caller_type: service
  filter_administrator: # reported by its own rule
    api.status: success
    sessionCredentialFromConsole: 'true'
    userIdentity.sessionContext.attributes.mfaAuthenticated: 'true'
    window.api.new_network: 0
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: selection and port and succeeded and not 1 of filter_* and (unfamiliar or not packer)
falsepositives:
  - Bastion hosts
  - Temporary groups of image builders
level: medium
---
title: AWS network filter removed manually
id: 4531f6a4-1a82-58fc-a6f2-3187d1afc5e7
status: test
description: >
  A web ACL, network firewall or network ACL entry was removed, or a network ACL was opened to all
  traffic, outside infrastructure as code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_wafv2:
    eventSource: wafv2.amazonaws.com
    eventName: [DeleteWebACL, DisassociateWebACL]
  selection_network_firewall:
    eventSource: network-firewall.amazonaws.com
    eventName: [DeleteFirewall, DeleteFirewallPolicy]
  selection_ec2:
    eventSource: ec2.amazonaws.com
    eventName: [DeleteNetworkAcl, DeleteNetworkAclEntry]
  selection_route53resolver:
    eventSource: route53resolver.amazonaws.com
    eventName: DisassociateFirewallRuleGroup
  selection_open:
    eventSource: ec2.amazonaws.com
    eventName: [CreateNetworkAclEntry, ReplaceNetworkAclEntry]
    requestParameters.cidrBlock: '0.0.0.0/0'
    requestParameters.ruleAction: allow
    requestParameters.aclProtocol: '-1'
    requestParameters.egress: false
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Network administration
level: low
---
title: AWS region enabled
id: 6789b6a0-8a75-5446-ae3d-fd9f39859cc5
status: test
description: >
  An opt-in region was enabled. Attackers run resources in regions that are not monitored.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1535
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: account.amazonaws.com
    eventName: EnableRegion
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Expansion to a new region
level: medium
---
title: AWS account-wide EC2 protection disabled
id: b17b9f2c-5a48-526c-bbde-2eef1d7c3631
status: test
description: >
  Default EBS encryption, or the block on public snapshots or images, was turned off for a region.
  Disks can then be shared outside the account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1578.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName:
      - DisableEbsEncryptionByDefault
      - DisableSnapshotBlockPublicAccess
      - DisableImageBlockPublicAccess
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Publishers of public images
level: medium
---
title: AWS S3 Block Public Access removed
id: 42782dd8-240e-5beb-87dd-743bfdc93e87
status: test
description: >
  Block Public Access was removed or weakened for a bucket or an account. A policy or an ACL can
  then make the data public.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_deleted:
    eventSource: s3.amazonaws.com
    eventName: [DeleteBucketPublicAccessBlock, DeleteAccountPublicAccessBlock]
  selection_weakened:
    eventSource: s3.amazonaws.com
    eventName: [PutBucketPublicAccessBlock, PutAccountPublicAccessBlock]
    requestParameters.PublicAccessBlockConfiguration|contains: 'false'
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Buckets for public websites
level: low
