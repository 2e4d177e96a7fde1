# Theft of secrets and passwords from AWS services.
title: AWS EC2 user data read
id: b70f8e78-d3f5-521a-ab57-f480ee72d296
name: aws_user_data_read
status: test
description: >
  A caller requested the user data of an instance. This is a building block for a correlation.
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
    eventName: DescribeInstanceAttribute
    requestParameters.attribute: userData
  direct:
    caller_type: user
  condition: selection and direct
falsepositives:
  - Ordinary use
level: informational
---
title: AWS EC2 user data read from many instances
id: 970788b0-aa74-5f85-9fbf-eda77dc87898
status: test
description: >
  One caller requested the user data of at least eight instances within five minutes. Startup
  scripts often contain secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_user_data_read
  group-by:
    - user
  timespan: 5m
  condition:
    field: requestParameters.instanceId
    gte: 8
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Compliance scanners
level: medium
---
title: AWS EC2 Windows password requested
id: 12f1b19d-6092-5936-a87f-39748985a992
status: test
description: >
  A caller requested the encrypted Administrator password of a Windows instance. With the key pair,
  it gives access to the instance.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: GetPasswordData
  direct:
    caller_type: user
  packer:
    userAgent|contains: Packer
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: selection and direct and (unfamiliar or not packer)
falsepositives:
  - The first logon to a new Windows instance
level: low
---
title: AWS secret read
id: 2fdcade0-7d98-5cab-ac64-fb97448339ac
name: aws_secret_read
status: test
description: >
  A caller requested a secret from Secrets Manager. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: secretsmanager.amazonaws.com
    eventName: GetSecretValue
  filter_service:
    caller_type: service
  tool:
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
      - external-secrets
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: selection and not 1 of filter_* and (unfamiliar or not tool)
falsepositives:
  - Ordinary use
level: informational
---
title: 'AWS Secrets Manager: many secrets read'
id: 8746aab8-b43e-5840-9b35-4501867a56d4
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
    - aws_secret_read
  group-by:
    - user
  timespan: 5m
  condition:
    field: requestParameters.secretId
    gte: 15
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Tools that synchronize or back up secrets
level: medium
---
title: AWS secrets retrieved in bulk by filter or path
id: 3bccc555-8ac7-58e2-acf5-3b58982a418b
status: test
description: >
  A caller retrieved secrets by a filter, or all decrypted parameters from the root path. Neither
  call requires knowledge of their names.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_secrets:
    eventSource: secretsmanager.amazonaws.com
    eventName: BatchGetSecretValue
    requestParameters|contains: '"filters"'
  selection_parameters:
    eventSource: ssm.amazonaws.com
    eventName: GetParametersByPath
    requestParameters.path: /
    requestParameters.recursive: true
    requestParameters.withDecryption: true
  direct:
    caller_type: user
  condition: 1 of selection_* and direct
falsepositives:
  - Applications that load their settings by tag
level: low
---
title: AWS parameter decrypted
id: f5c0d88f-2111-5c81-adc9-b63d5c453e80
name: aws_parameter_decrypted
status: test
description: >
  A caller requested the plain text of a Parameter Store value. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ssm.amazonaws.com
    eventName: GetParameter
    requestParameters.withDecryption: true
  direct:
    caller_type: user
  condition: selection and direct
falsepositives:
  - Ordinary use
level: informational
---
title: 'AWS Parameter Store: many parameters decrypted'
id: 47e42b84-6710-5824-90b3-e66c9dc2dcb3
status: test
description: >
  One caller decrypted at least 20 different parameters within five minutes. SecureString parameters
  hold passwords and keys.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_parameter_decrypted
  group-by:
    - user
  timespan: 5m
  condition:
    field: requestParameters.name
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Applications with many settings
level: low
---
title: AWS full batch of parameters decrypted
id: 50a30e3d-1baa-58ee-aa09-fbdc9071fd28
name: aws_parameter_batch
status: test
description: >
  An IAM user or an Identity Center user decrypted ten parameters, the most that one call allows.
  This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ssm.amazonaws.com
    eventName: GetParameters
    requestParameters.withDecryption: true
    requestParameters|re: '"names":\s*\[("[^"]*",\s*){9}'
  person_iam:
    userIdentity.type: IAMUser
  person_sso:
    userIdentity.arn|contains: /AWSReservedSSO_
  direct:
    caller_type: user
  condition: selection and 1 of person_* and direct
falsepositives:
  - Ordinary use
level: informational
---
title: 'AWS Parameter Store: parameters decrypted in batches'
id: 7b42b936-c79c-5f49-a66c-d27da4b6c550
status: test
description: >
  One user decrypted at least three full batches of parameters within a minute. This suggests a dump
  of the whole store.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - aws_parameter_batch
  group-by:
    - user
  timespan: 1m
  condition:
    gte: 3
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Migration or backup of parameters
level: medium
---
title: AWS console sign-in failed
id: 1185dd7e-9218-5de1-9b22-febd753d759f
name: aws_sign_in_failed
status: test
description: >
  A sign-in to the console failed. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName: ConsoleLogin
    responseElements.ConsoleLogin: Failure
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: AWS console password guessing
id: 7683a481-0551-5407-8866-2a5d7a6b82df
status: test
description: >
  At least five console sign-ins of one user failed within a minute. AWS does not lock out IAM
  users, so guessing can continue.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - aws_sign_in_failed
  group-by:
    - user
  timespan: 1m
  condition:
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A user with a forgotten password
level: low
---
title: AWS traffic mirroring started
id: 94256152-05e5-5ee9-bb38-44fb4965d304
status: test
description: >
  A traffic mirror session was created outside infrastructure as code. It copies an interface's
  packets to another destination.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: CreateTrafficMirrorSession
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Network monitoring
level: low
