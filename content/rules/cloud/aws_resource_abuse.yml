# Cryptomining, LLMjacking and spam at the expense of an AWS account.
title: AWS GPU or very large instance requested
id: db7ca10c-b8bf-5985-9314-5efed257927f
status: test
description: >
  A caller requested accelerated or very large instances outside infrastructure as code, or was
  denied them. Stolen credentials are often used for cryptomining.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: ec2.amazonaws.com
    eventName: [RunInstances, RequestSpotInstances, RequestSpotFleet]
    requestParameters|re:
      - '"instanceType":\s*"((p|g|dl|trn|inf|f|vt)[0-9][^"]*|[^"]*\.(metal|[2-9][0-9]xlarge)[^"]*)"'
    caller_type: user
  attempted:
    api.status: [success, denied]
  condition: selection and attempted
falsepositives:
  - Machine learning and rendering
level: low
---
title: AWS compute or model capacity requested
id: f91ef0e6-2c00-5df5-8870-5e4b9a0bc8ac
name: aws_capacity_requested
status: test
description: >
  A caller asked for instances, containers or model inference outside infrastructure as code. This
  is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_ec2:
    eventSource: ec2.amazonaws.com
    eventName: [RunInstances, RequestSpotInstances]
  selection_ecs:
    eventSource: ecs.amazonaws.com
    eventName: CreateCluster
  selection_sagemaker:
    eventSource: sagemaker.amazonaws.com
    eventName: CreateNotebookInstance
  selection_lightsail:
    eventSource: lightsail.amazonaws.com
    eventName: CreateInstances
  selection_bedrock:
    eventSource: bedrock.amazonaws.com
    eventName: [InvokeModel, InvokeModelWithResponseStream, Converse]
  direct:
    caller_type: user
  condition: 1 of selection_* and direct
falsepositives:
  - Ordinary use
level: informational
---
title: AWS capacity requested in many regions
id: d48999d4-b51a-5d9f-bfde-e7c33fda9a01
status: test
description: >
  One caller asked for compute or model capacity in at least five regions within 30 minutes.
  Cryptominers and model resellers use every region to exceed quotas.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_capacity_requested
  group-by:
    - user
  timespan: 30m
  condition:
    field: awsRegion
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Global load tests
level: high
---
title: AWS Bedrock model access requested
id: 0dc0e7bc-fe5e-5241-929b-44d0a2dd9d7b
status: test
description: >
  Access to a foundation model was requested. In LLMjacking, attackers enable models and resell
  their use.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: bedrock.amazonaws.com
    eventName:
      - PutFoundationModelEntitlement
      - PutUseCaseForModelAccess
      - CreateFoundationModelAgreement
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Adoption of a new model
level: low
---
title: AWS SES sending enabled or expanded
id: a87adf73-8432-53a7-81d6-6efffb68f33d
status: test
description: >
  A caller requested production access to SES or turned sending back on. Attackers use stolen
  accounts to send phishing and spam.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_production:
    eventSource: ses.amazonaws.com
    eventName: PutAccountDetails
    requestParameters.productionAccessEnabled: true
  selection_enabled:
    eventSource: ses.amazonaws.com
    eventName: UpdateAccountSendingEnabled
    requestParameters.enabled: true
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Launch of a mail service
level: low
