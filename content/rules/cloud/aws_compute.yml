# Command execution, remote access and backdoors in AWS compute services.
title: AWS EC2 user data replaced
id: bcab5998-14b1-50a9-922d-93472e55d233
status: test
description: >
  The user data of an existing instance was replaced outside infrastructure as code. It can run as
  root at the next start.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1059.009
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: ModifyInstanceAttribute
  data_value:
    requestParameters.userData|exists: true
  data_name:
    requestParameters.attribute: userData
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
  condition: selection and 1 of data_* and (manual or (tool and unfamiliar))
falsepositives:
  - Repair of an instance that cannot be reached
level: medium
---
title: AWS Systems Manager shell command sent to instances
id: 8f32d499-27cb-5453-a571-fb1a391978a0
status: test
description: >
  Run Command or State Manager was used to run a script on instances. Scripts run as root or SYSTEM
  and need no network access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1651
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_command:
    eventSource: ssm.amazonaws.com
    eventName: SendCommand
    requestParameters.documentName|endswith:
      - AWS-RunShellScript
      - AWS-RunPowerShellScript
      - AWS-RunRemoteScript
      - AWS-RunDocument
      - AWS-RunAnsiblePlaybook
      - AWS-ApplyAnsiblePlaybooks
      - AWS-RunSaltState
  selection_association:
    eventSource: ssm.amazonaws.com
    eventName: CreateAssociation
    requestParameters.name|endswith:
      - AWS-RunShellScript
      - AWS-RunPowerShellScript
      - AWS-RunRemoteScript
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Administration and deployment scripts
level: low
---
title: AWS Session Manager session started
id: c774b7b0-1634-5857-9a76-cc4d0e26dee8
name: aws_session_started
status: test
description: >
  A caller requested an interactive session on an instance. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ssm.amazonaws.com
    eventName: StartSession
  filter_service:
    caller_type: service
  condition: selection and not filter_service
falsepositives:
  - Ordinary use
level: informational
---
title: AWS Session Manager sessions on several instances
id: 6504391b-5627-5855-860f-b0da20f33a34
status: test
description: >
  One caller requested sessions on at least three instances within a minute. This pace suggests
  scripted lateral movement.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_session_started
  group-by:
    - user
  timespan: 1m
  condition:
    field: requestParameters.target
    gte: 3
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Configuration management over Session Manager
level: low
---
title: AWS Instance Connect key pushed
id: 871b5269-c107-516c-be56-24b36efc1af5
name: aws_ssh_key_pushed
status: test
description: >
  A caller sent a temporary SSH key to an instance. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2-instance-connect.amazonaws.com
    eventName: SendSSHPublicKey
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: AWS Instance Connect keys pushed to several instances
id: 9666ddec-0a86-5bdb-92d9-6c0204d1ea2e
status: test
description: >
  One caller sent SSH keys to at least three instances within a minute. This pace suggests scripted
  lateral movement.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_ssh_key_pushed
  group-by:
    - user
  timespan: 1m
  condition:
    field: requestParameters.instanceId
    gte: 3
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Configuration management over Instance Connect
level: medium
---
title: AWS EC2 serial console access
id: 132347d8-3268-58ca-ab23-f2b65984b46f
status: test
description: >
  The serial console was enabled for the account, or a key was sent to it. It reaches an instance
  regardless of security groups.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_ec2_instance_connect:
    eventSource: ec2-instance-connect.amazonaws.com
    eventName: SendSerialConsoleSSHPublicKey
  selection_ec2:
    eventSource: ec2.amazonaws.com
    eventName: EnableSerialConsoleAccess
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: 1 of selection_* and succeeded and not filter_service
falsepositives:
  - Repair of an instance that does not boot
level: medium
---
title: AWS EC2 key pair added manually
id: 8125a3f6-2fc4-52dc-b0be-ce3f5144e23a
status: test
description: >
  An SSH key pair was created or imported outside infrastructure as code. Attackers add one before
  they launch instances.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: [ImportKeyPair, CreateKeyPair]
  manual:
    api.status: success
    caller_type: user
  packer:
    userAgent|contains: Packer
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: selection and manual and (unfamiliar or not packer)
falsepositives:
  - Administrators that launch instances manually
level: low
---
title: AWS instance role replaced manually
id: 58534dee-47c5-5bb7-ab64-f13ede0f6b85
status: test
description: >
  A role was attached to a running instance outside infrastructure as code. Any user of the instance
  gains the role's permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: [ReplaceIamInstanceProfileAssociation, AssociateIamInstanceProfile]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Instance administration
level: low
---
title: AWS instance metadata protection weakened
id: b7c499d5-10b7-52d9-b51b-56461cf86169
status: test
description: >
  An instance or a region was switched back to IMDSv1. A request forgery flaw is then enough to
  steal the instance's credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: [ModifyInstanceMetadataOptions, ModifyInstanceMetadataDefaults]
    requestParameters|re: '(?i)"HttpTokens":\s*"optional"'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Old software that lacks IMDSv2 support
level: low
---
title: AWS Lambda function opened to outside callers
id: 696ae5e0-fdac-5fcd-9516-d8b5b176be2d
status: test
description: >
  A function's policy was changed outside infrastructure as code to let an AWS account or any caller
  invoke it. The caller can then run code with the function's role.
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
    eventSource: lambda.amazonaws.com
    eventName|startswith: AddPermission
    requestParameters.principal|re: '^(\*|[0-9]{12}|arn:.*)$'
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
  - Public webhooks
  - Cross-account integrations
level: medium
---
title: AWS Lambda code replaced by an IAM user
id: e6be5e22-1354-504f-bcc6-0b3ce389ffc0
status: test
description: >
  An IAM user replaced a function's code outside infrastructure as code. Pipelines normally deploy
  with a role, and modified code runs with the function's permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1648
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: lambda.amazonaws.com
    eventName|startswith: UpdateFunctionCode
    userIdentity.type: [IAMUser, FederatedUser, Root]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Pipelines and developers that deploy with access keys
level: low
---
title: AWS Lambda layer added manually
id: 417d4b0a-286c-54c2-953f-c73286888599
status: test
description: >
  Layers were set on a function outside infrastructure as code. An extension in a layer runs with
  every invocation and leaves the function's code unchanged.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: lambda.amazonaws.com
    eventName|startswith: UpdateFunctionConfiguration
    requestParameters.layers|startswith: 'arn:'
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Monitoring extensions and shared libraries
level: low
---
title: AWS notebook or development endpoint startup changed
id: b11832c2-b160-52ff-af05-815a1a62337c
status: test
description: >
  A SageMaker lifecycle script or a Glue development endpoint was created or changed. Both run the
  caller's code with a service role.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_sagemaker:
    eventSource: sagemaker.amazonaws.com
    eventName:
      - UpdateNotebookInstanceLifecycleConfig
      - CreateNotebookInstanceLifecycleConfig
      - CreateStudioLifecycleConfig
  selection_glue:
    eventSource: glue.amazonaws.com
    eventName: [UpdateDevEndpoint, CreateDevEndpoint]
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Setup of data science environments
level: low
---
title: AWS ECS Exec command run in a container
id: f3a2b699-576e-55a8-8119-44103d19954c
status: test
description: >
  ECS Exec started a command in a running container. The command can use the task's role and
  secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ecs.amazonaws.com
    eventName: ExecuteCommand
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Debugging
level: low
---
title: AWS EKS cluster administrator access granted
id: 18644bc3-f752-5648-9050-1a8b1a0bbabb
status: test
description: >
  An access entry was given an administrator policy or the system:masters group outside
  infrastructure as code. Its principal controls the cluster.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: eks.amazonaws.com
    eventName: [AssociateAccessPolicy, CreateAccessEntry, UpdateAccessEntry]
    requestParameters|contains:
      - AmazonEKSClusterAdminPolicy
      - AmazonEKSAdminPolicy
      - system:masters
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Onboarding of cluster administrators
level: low
