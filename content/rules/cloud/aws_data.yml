# Exposure and exfiltration of data in AWS.
title: AWS snapshot or image made public
id: ab4e4d50-332e-5b11-84aa-246626b0b65e
status: test
description: >
  An EBS snapshot, a machine image or an RDS snapshot was shared with all AWS accounts. Any account
  can copy its contents.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_snapshot:
    eventSource: ec2.amazonaws.com
    eventName: ModifySnapshotAttribute
    requestParameters.createVolumePermission.add.items.group: all
  selection_image:
    eventSource: ec2.amazonaws.com
    eventName: ModifyImageAttribute
    requestParameters.launchPermission.add.items.group: all
  selection_database:
    eventSource: rds.amazonaws.com
    eventName: [ModifyDBSnapshotAttribute, ModifyDBClusterSnapshotAttribute]
    requestParameters.valuesToAdd: all
  attempted:
    api.status: [success, denied]
  condition: 1 of selection_* and attempted
falsepositives:
  - Publishers of public images
level: high
---
title: AWS snapshot or image shared with another account
id: 69e670cc-1e62-51b1-a62d-20345e89b670
status: test
description: >
  A disk snapshot, a database snapshot or a machine image was shared with an account outside
  infrastructure as code. The copy is made there, beyond this account's logs.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_snapshot:
    eventSource: ec2.amazonaws.com
    eventName: ModifySnapshotAttribute
    requestParameters.createVolumePermission.add.items.userId|exists: true
  selection_image:
    eventSource: ec2.amazonaws.com
    eventName: ModifyImageAttribute
    requestParameters.launchPermission.add.items.userId|exists: true
  selection_database:
    eventSource: rds.amazonaws.com
    eventName: [ModifyDBSnapshotAttribute, ModifyDBClusterSnapshotAttribute]
    requestParameters.valuesToAdd|re: '^[0-9]{12}$'
  selection_redshift:
    eventSource: redshift.amazonaws.com
    eventName: AuthorizeSnapshotAccess
  manual:
    api.status: success
    caller_type: user
  packer:
    userAgent|contains: Packer
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  tool:
    api.status: success
    caller_type: automation
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
  condition: 1 of selection_* and (manual or (tool and unfamiliar)) and (unfamiliar or not packer)
falsepositives:
  - Copies to a backup or test account
level: medium
---
title: AWS S3 bucket made public
id: 617d2078-ae6d-55d9-9c87-a1eb1cfb9c40
status: test
description: >
  A bucket policy without conditions, or an ACL, gives every caller access to a bucket.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  policy:
    eventSource: s3.amazonaws.com
    eventName: PutBucketPolicy
    requestParameters.bucketPolicy|re:
      - '"Allow"[^{}]*"Principal"\s*:\s*(\{\s*"AWS"\s*:\s*)?(\[\s*)?"\*"'
      - '"Principal"\s*:\s*("\*"|\{\s*"AWS"\s*:[\s\[]*"\*"[\s\]]*\})[^{}]*"Allow"'
  conditional:
    requestParameters.bucketPolicy|re|i: >-
      (?x) "(ForAnyValue:)?((String|Arn)(Equals|Like)(IgnoreCase)?|IpAddress)\\?"[^{}"]*\{[^{}]*
      :(Source(Arn|Account|Owner|Org[a-z]+|Vpce?|Ip)|Principal(Arn|Account|Org[a-z]+)|userid|
      CallerAccount|DataAccessPointAccount)\\?"[^"]*"(o-|vpc|aroa|aida|[1-9]|0[0-9]|
      arn:[^"]*(:[0-9]+:|:::[a-z0-9]))
  acl:
    eventSource: s3.amazonaws.com
    eventName: PutBucketAcl
    requestParameters|contains:
      - groups/global/AllUsers
      - groups/global/AuthenticatedUsers
      - public-read
      - authenticated-read
  succeeded:
    api.status: success
  condition: ((policy and not conditional) or acl) and succeeded
falsepositives:
  - Buckets for public websites
level: medium
---
title: AWS S3 bucket shared with an account or replicated
id: 26e99817-33b4-55d6-a367-a6de7dc59574
status: test
description: >
  A bucket policy grants access to a whole AWS account, or replication was set up, outside
  infrastructure as code. Either can deliver the data to an attacker's account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_policy:
    eventSource: s3.amazonaws.com
    eventName: PutBucketPolicy
    requestParameters.bucketPolicy|re:
      - '"AWS"\s*:\s*(\[[^\]]*)?"(arn:aws[a-z-]*:iam::[0-9]{12}:root|[0-9]{12})"'
  selection_replication:
    eventSource: s3.amazonaws.com
    eventName: PutBucketReplication
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Data exchange with partners
  - Disaster recovery
level: low
---
title: AWS resource policy allows every principal
id: 7f1b3ce8-2a9f-52ba-8db8-67c4cb63171e
status: test
description: >
  The policy of a key, secret, queue, topic, repository, vault or search domain names every
  principal and has no condition. Any AWS account can use the resource.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName:
      - PutKeyPolicy
      - PutResourcePolicy
      - SetQueueAttributes
      - SetTopicAttributes
      - SetRepositoryPolicy
      - PutRegistryPolicy
      - SetVaultAccessPolicy
      - PutBackupVaultAccessPolicy
      - UpdateDomainConfig
    requestParameters|re: '\\"Principal\\"[\s:{\[]*(\\n\s*)*(\\"AWS\\"[\s:\[]*)?\\"\*\\"'
  succeeded:
    api.status: success
  filter_restricted:
    requestParameters|re|i: >-
      (?x) "(ForAnyValue:)?((String|Arn)(Equals|Like)(IgnoreCase)?|IpAddress)\\?"[^{}"]*\{[^{}]*
      :(Source(Arn|Account|Owner|Org[a-z]+|Vpce?|Ip)|Principal(Arn|Account|Org[a-z]+)|userid|
      CallerAccount|DataAccessPointAccount)\\?"[^"]*"(o-|vpc|aroa|aida|[1-9]|0[0-9]|
      arn:[^"]*(:[0-9]+:|:::[a-z0-9]))
  allowing:
    requestParameters|re: >-
      (?x) "Allow\\"[^{}]*"Principal\\"[^"]*("AWS\\"[^"]*)?"\*\\"|
      "Principal\\"([^"{]*"\*\\"|[^"]*"AWS\\"[^"]*"\*\\"[^{}]*\})[^{}]*"Allow\\"
  denying:
    requestParameters|contains: Deny
  condition: selection and succeeded and not filter_restricted and (allowing or not denying)
falsepositives:
  - Resources that are public by design
level: medium
---
title: AWS instance, image or database exported
id: a0b4b75a-61fb-58fc-a74e-be2a3b5da302
status: test
description: >
  An instance, a machine image or a database was exported to S3 outside infrastructure as code. The
  bucket may belong to another account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_ec2:
    eventSource: ec2.amazonaws.com
    eventName: [CreateInstanceExportTask, ExportImage, CreateStoreImageTask]
  selection_rds:
    eventSource: rds.amazonaws.com
    eventName: StartExportTask
  selection_dynamodb:
    eventSource: dynamodb.amazonaws.com
    eventName: ExportTableToPointInTime
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Migrations
  - Analytics exports
level: low
---
title: AWS database made publicly accessible
id: f6510a80-8073-581f-97ab-e096218f8985
status: test
description: >
  An RDS or Redshift database was given a public address, or a snapshot was restored with one.
  Attackers do this to read the data from outside.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName:
      - ModifyDBInstance
      - RestoreDBInstanceFromDBSnapshot
      - RestoreDBInstanceToPointInTime
      - ModifyCluster
      - RestoreFromClusterSnapshot
    requestParameters.publiclyAccessible: true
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
  - Databases for external tools
level: medium
---
title: AWS database master password reset
id: c9b8b4d9-99e3-5562-82ed-7f2233011e14
status: test
description: >
  The master password of an RDS or Redshift database was replaced outside infrastructure as code.
  This gives access to the data without the old password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName: [ModifyDBInstance, ModifyDBCluster, ModifyCluster]
    requestParameters.masterUserPassword|exists: true
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Password rotation
level: low
---
title: AWS Route 53 domain unlocked or transferred
id: fb615cac-0380-5f75-8870-e535f56723b3
status: test
description: >
  A domain's transfer lock was removed, its transfer code was read, or it was moved to another
  account. The new owner controls its mail and websites.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: route53domains.amazonaws.com
    eventName:
      - DisableDomainTransferLock
      - RetrieveDomainAuthCode
      - TransferDomainToAnotherAwsAccount
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  condition: selection and attempted and not filter_service
falsepositives:
  - Planned domain transfers
level: medium
