# Destruction, ransomware and lockout in AWS.
title: AWS KMS key disabled or scheduled for deletion
id: e3455816-1f13-5ca4-8026-86c63851d321
status: test
description: >
  A KMS key was disabled or scheduled for deletion outside infrastructure as code. Data that it
  encrypts becomes unreadable.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: kms.amazonaws.com
    eventName: [ScheduleKeyDeletion, DisableKey, DeleteImportedKeyMaterial]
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
  - Retirement of a key
level: medium
---
title: AWS S3 object encrypted again with a customer-provided key
id: 03fc75cc-c9a1-53e8-9087-f6157a5f79df
status: test
description: >
  An object was copied with SSE-C, whose key AWS does not store. Ransomware overwrites objects in
  this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: s3.amazonaws.com
    eventName: CopyObject
  key_header:
    requestParameters.x-amz-server-side-encryption-customer-algorithm|exists: true
  key_applied:
    additionalEventData.SSEApplied: SSE_C
  succeeded:
    api.status: success
  filter_encrypted:
    requestParameters.x-amz-copy-source-server-side-encryption-customer-algorithm|exists: true
  condition: selection and 1 of key_* and succeeded and not filter_encrypted
falsepositives:
  - Applications that use SSE-C
level: medium
---
title: AWS S3 ransom note uploaded
id: a0df258a-8197-54dc-b01c-13b7770d896b
status: test
description: >
  An object with the name of a ransom note was uploaded. Attackers leave one after they delete or
  encrypt a bucket's contents.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1486
  - watchfire.hostile
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: s3.amazonaws.com
    eventName: PutObject
    requestParameters.key|re:
      - '(?i)(^|/)[^/]*(ransom[_ -]?note|files?[_ -](deleted|encrypted))[^/]*\.(txt|html?)$'
      - '(?i)(^|/)(ransom|[^/]*(recover|restore|decrypt)[_ -](your[_ -])?(files|data))\.txt$'
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Malware research
level: high
---
title: AWS S3 objects set to expire within a day
id: 55ad9660-f1d6-5ba0-9cfe-690e8245182d
status: test
description: >
  A lifecycle rule that deletes objects after one day was set outside infrastructure as code. It
  empties a bucket without any delete calls.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: s3.amazonaws.com
    eventName: PutBucketLifecycle
    requestParameters.LifecycleConfiguration.Rule.Expiration.Days: 1
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Buckets for temporary files
level: low
---
title: AWS S3 object deleted by an IAM user
id: ea4b56f4-25ef-525e-9599-5c6ddcb074c4
name: aws_object_deleted
status: test
description: >
  An IAM user deleted an object outside infrastructure as code. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: s3.amazonaws.com
    eventName: [DeleteObject, DeleteObjects]
    userIdentity.type: IAMUser
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Ordinary use
level: informational
---
title: AWS S3 mass deletion of objects
id: fc54350d-a310-5c22-ac27-8a6b9e455d35
status: test
description: >
  An IAM user made at least 50 deletions in one bucket within five minutes. Extortionists empty a
  bucket after they copy it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - aws_object_deleted
  group-by:
    - user
    - requestParameters.bucketName
  timespan: 5m
  condition:
    gte: 50
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Cleanup and synchronization jobs
level: low
---
title: AWS backups deleted or versioning suspended
id: 7fc73ea3-6408-5c3f-82d9-a047c1f86b2a
status: test
description: >
  A backup vault, plan or recovery point was deleted, or bucket versioning was suspended, outside
  infrastructure as code. Ransomware does this to prevent recovery.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_backup:
    eventSource: backup.amazonaws.com
    eventName:
      - DeleteBackupVault
      - DeleteBackupPlan
      - DeleteRecoveryPoint
      - DeleteBackupVaultLockConfiguration
  selection_rds:
    eventSource: rds.amazonaws.com
    eventName: DeleteDBInstanceAutomatedBackup
  selection_dlm:
    eventSource: dlm.amazonaws.com
    eventName: DeleteLifecyclePolicy
  selection_versioning:
    eventSource: s3.amazonaws.com
    eventName: PutBucketVersioning
    requestParameters.VersioningConfiguration.Status: Suspended
  selection_retention:
    eventSource: rds.amazonaws.com
    eventName: ModifyDBInstance
    requestParameters.backupRetentionPeriod: 0
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Cleanup of old backups
level: low
---
title: AWS database deleted without a final snapshot
id: 473315c8-b433-5136-b7eb-7abe6d92130f
status: test
description: >
  An RDS database was deleted without a final snapshot, outside infrastructure as code. Its data may
  be lost for good.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: rds.amazonaws.com
    eventName: [DeleteDBInstance, DeleteDBCluster]
    requestParameters.skipFinalSnapshot: true
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Removal of test databases
level: low
---
title: AWS data store deleted manually
id: c91d2659-304f-5caa-b273-dfcfd3c22e0f
name: aws_store_deleted
status: test
description: >
  A bucket, database, table or file system was deleted outside infrastructure as code. This is a
  building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_s3:
    eventSource: s3.amazonaws.com
    eventName: DeleteBucket
  selection_rds:
    eventSource: rds.amazonaws.com
    eventName: [DeleteDBInstance, DeleteDBCluster]
  selection_dynamodb:
    eventSource: dynamodb.amazonaws.com
    eventName: DeleteTable
  selection_elasticfilesystem:
    eventSource: elasticfilesystem.amazonaws.com
    eventName: DeleteFileSystem
  selection_redshift:
    eventSource: redshift.amazonaws.com
    eventName: DeleteCluster
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Ordinary use
level: informational
---
title: AWS mass deletion of data stores
id: c68bb00c-c8f4-5c56-932e-2e34725315e0
status: test
description: >
  One caller deleted at least ten buckets, databases, tables or file systems within ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - aws_store_deleted
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Cleanup of a test account
level: high
---
title: AWS IAM user access removed
id: 59eefae8-6ee2-5994-b84b-0327c341de55
name: aws_access_removed
status: test
description: >
  An IAM user, its password or an access key was deleted outside infrastructure as code. This is a
  building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [DeleteUser, DeleteLoginProfile, DeleteAccessKey]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Ordinary use
level: informational
---
title: AWS access removed from many IAM users
id: 0407b46b-dc0d-5d27-88b4-f6efb87874bb
status: test
description: >
  One caller removed the access of at least five IAM users within ten minutes. Attackers lock out
  administrators to delay the response.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_access_removed
  group-by:
    - user
  timespan: 10m
  condition:
    field: requestParameters.userName
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Migration to single sign-on
level: medium
---
title: AWS account closed
id: 2cdd6baa-7d66-58a6-90ba-38e4fe25cb18
status: test
description: >
  A caller closed an AWS account, or tried to. All of its resources become unavailable.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: organizations.amazonaws.com
    eventName: CloseAccount
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  condition: selection and attempted and not filter_service
falsepositives:
  - Retirement of an account
level: high
