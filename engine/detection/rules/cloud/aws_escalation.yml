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
