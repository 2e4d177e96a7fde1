# The steps by which stolen AWS credentials gain permissions and keep them.
title: AWS user or role granted itself all permissions
id: b5bbecdf-694a-527f-b404-be1f58ef1e7a
status: test
description: >
  A user or role gave itself a policy that allows every action, or every IAM action. Whoever holds
  its credentials now controls the account.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    api.status: success
  own_user:
    eventName: [AttachUserPolicy, PutUserPolicy]
    requestParameters.userName|fieldref: userIdentity.userName
  own_role:
    eventName: [AttachRolePolicy, PutRolePolicy]
    requestParameters.roleName|fieldref: userIdentity.sessionContext.sessionIssuer.userName
  all_managed:
    requestParameters.policyArn|endswith: [':policy/AdministratorAccess', ':policy/IAMFullAccess']
  all_inline:
    requestParameters.policyDocument|re:
      - '"Allow"[^{}]*"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"'
      - '"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"[^{}]*"Allow"'
  condition: selection and 1 of own_* and 1 of all_*
falsepositives:
  - An administrator who replaces a group membership with a direct grant
level: high
---
title: AWS read denied to an access key
id: aaa37f62-1903-5d97-a114-b72f5115630b
name: aws_key_denied
status: test
description: >
  A read with a long-term access key was denied, and the user, the operation or the network is new.
  This is a building block for a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    api.status: denied
    eventName|startswith: [List, Describe, Get]
    userIdentity.accessKeyId|startswith: AKIA # the console has temporary keys
  recent_operation:
    window.api.new_operation: 1
  recent_network:
    window.api.new_network: 1
  recent_account: # nothing is new during the first day
    window.api.age|lt: 86400
  condition: selection and 1 of recent_*
falsepositives:
  - Ordinary use
level: informational
---
title: AWS access key denied by several services
id: d01c3706-3e14-51f8-a1e5-55968e7405a2
name: aws_key_probing
status: test
description: >
  At least three services denied reads to one user's access key within ten minutes. Someone who does
  not know the key's permissions may be trying it out.
author: Watchfire
date: 2026-12-31
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_key_denied
  group-by:
    - user
  timespan: 10m
  condition:
    field: eventSource
    gte: 3
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A new user or tool with too few permissions
level: low
---
title: AWS user or role changed its own permissions
id: f0d9a2dd-87ba-5976-a3bc-fba5a5722ae1
name: aws_self_grant
status: test
description: >
  A user or role gave itself a policy, or a user joined a group. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    api.status: success
  own_user:
    eventName: [AttachUserPolicy, PutUserPolicy, AddUserToGroup]
    requestParameters.userName|fieldref: userIdentity.userName
  own_role:
    eventName: [AttachRolePolicy, PutRolePolicy]
    requestParameters.roleName|fieldref: userIdentity.sessionContext.sessionIssuer.userName
  condition: selection and 1 of own_*
falsepositives:
  - Ordinary use
level: informational
---
title: AWS access key or console password created
id: 2f2e1110-b73e-5c06-9d5a-a1dab148d084
name: aws_credentials_created
status: test
description: >
  A caller created lasting credentials for itself or for another user. This is a building block for
  a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    api.status: success
    eventName: [CreateAccessKey, CreateLoginProfile]
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: AWS credentials created after a self-grant
id: 79da88fd-d51d-5523-99f5-07e2f61484f3
name: aws_credentials_after_self_grant
status: test
description: >
  A caller granted itself permissions, and created an access key or a console password within an
  hour. The new credentials outlive the revocation of stolen ones.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - aws_self_grant
    - aws_credentials_created
  group-by:
    - user
  timespan: 1h
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Administrators of small accounts
level: medium
---
title: AWS denied calls, a self-grant and new credentials
id: c34948d1-6dcc-5124-ba3a-58483ca49b5b
status: test
description: >
  Within six hours, a user was denied by several services, granted itself permissions and created
  credentials. Its access key is probably stolen.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.hostile
correlation:
  type: temporal_ordered
  rules:
    - aws_key_probing
    - aws_credentials_after_self_grant
  group-by:
    - user
  timespan: 6h
  generate: true
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Authorized penetration tests
level: high
