# Sensitive changes by an administrator who signed in to the console with MFA. Other rules report
# the same changes at a higher level for all other callers.
title: AWS full permissions granted in the console with MFA
id: 21c9667a-2462-5eea-8d01-685d27f204e2
status: test
description: >
  An administrator attached or wrote a policy that gives full control. The console session used MFA,
  and its network is not new to the account.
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
    eventName|startswith: [Attach, Put, CreatePolicy]
  all_managed:
    requestParameters.policyArn|endswith: [':policy/AdministratorAccess', ':policy/IAMFullAccess']
  all_inline:
    requestParameters.policyDocument|re:
      - '"Allow"[^{}]*"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"'
      - '"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"[^{}]*"Allow"'
  administrator:
    sessionCredentialFromConsole: 'true'
    userIdentity.sessionContext.attributes.mfaAuthenticated: 'true'
    window.api.new_network: 0
  condition: selection and 1 of all_* and administrator
falsepositives:
  - Setup of an administrator or a deployment role
level: low
---
title: AWS sensitive port opened in the console with MFA
id: 27e0bc68-83f0-5f02-9673-03ee89a67f9c
status: test
description: >
  An administrator opened a remote administration or database port to the internet. The console
  session used MFA, and its network is not new to the account.
author: Watchfire
date: 2026-12-31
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
  administrator:
    sessionCredentialFromConsole: 'true'
    userIdentity.sessionContext.attributes.mfaAuthenticated: 'true'
    window.api.new_network: 0
  condition: selection and port and succeeded and administrator
falsepositives:
  - Setup of an instance
level: low
