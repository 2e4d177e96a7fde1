# Enumeration of an AWS account and of the permissions of stolen credentials.
title: AWS call from an offensive tool
id: bf561951-75be-5831-a3e4-e4f61837895d
status: test
description: >
  The user agent names an exploitation framework, a secret scanner or a penetration testing
  distribution. A secret scanner makes this call to verify a key that it found.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    userAgent|re: '(?i)trufflehog|\b(pacu|cloudfox|weirdaal|kali[0-9]*|parrot[0-9]*|pentoo)\b'
  condition: selection
falsepositives:
  - Authorized penetration tests
  - Your own secret scanning
level: medium
---
title: AWS role assumption denied
id: 5f7fb04b-9c7a-5854-8eb3-1317539da840
name: aws_assume_role_denied
status: test
description: >
  A caller was not allowed to assume a role. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: sts.amazonaws.com
    eventName: AssumeRole
    api.status: denied
  filter_service:
    caller_type: service
  filter_provider:
    provider_call: true
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary use
level: informational
---
title: AWS role guessing
id: c65c54bf-0580-5861-95d5-edf7a00cf61b
status: test
description: >
  One caller failed to assume at least five different roles within ten minutes. Attackers search for
  a role that trusts them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_assume_role_denied
  group-by:
    - user
  timespan: 10m
  condition:
    field: errorMessage
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Tools that visit every account of an organization
level: medium
---
title: AWS account survey call by an instance role
id: 12cb2df0-0990-5cfa-8c58-7a50ce3daff7
name: aws_instance_survey
status: test
description: >
  An EC2 instance's role listed identities, storage or security settings of the account. This is a
  building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    userIdentity.principalId|contains: ':i-'
    eventName:
      - ListUsers
      - ListRoles
      - ListGroups
      - ListAccessKeys
      - ListAttachedRolePolicies
      - GetAccountSummary
      - GetAccountAuthorizationDetails
      - ListBuckets
      - ListSecrets
      - DescribeTrails
      - ListDetectors
      - DescribeSnapshots
      - ListAccounts
  direct:
    caller_type: user
  condition: selection and direct
falsepositives:
  - Ordinary use
level: informational
---
title: AWS account enumerated with instance credentials
id: 5306a0a7-bd4b-5bba-af5e-7ff9db509694
status: test
description: >
  An instance role made at least four different survey calls within ten minutes. Applications rarely
  do, so the instance or its credentials may be compromised.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_instance_survey
  group-by:
    - userIdentity.arn
  timespan: 10m
  condition:
    field: eventName
    gte: 4
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Inventory and compliance tools on EC2
level: medium
---
title: AWS IAM configuration dumped by an IAM user
id: 5db40190-adee-5187-9425-9cdb81afe546
status: test
description: >
  An IAM user downloaded all users, roles and policies, or the credential report. Attackers search
  them for ways to escalate privileges.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [GetAccountAuthorizationDetails, GetCredentialReport]
    userIdentity.type: IAMUser
  direct:
    caller_type: user
  filter_console:
    sessionCredentialFromConsole: 'true'
  filter_browser:
    userAgent|contains: [Mozilla/, console., AWS Internal, S3Console]
  condition: selection and direct and not 1 of filter_*
falsepositives:
  - Audits
level: low
---
title: AWS mail or SMS capacity queried
id: 13f13a88-771f-5f5f-8ecf-ea18395a1ecb
name: aws_messaging_survey
status: test
description: >
  A caller read the sending limits or identities of SES or SNS outside the console. This is a
  building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1526
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_ses:
    eventSource: ses.amazonaws.com
    eventName:
      - GetSendQuota
      - GetAccount
      - GetAccountSendingEnabled
      - ListIdentities
      - ListEmailIdentities
      - ListVerifiedEmailAddresses
  selection_sns:
    eventSource: sns.amazonaws.com
    eventName: [GetSMSAttributes, GetSMSSandboxAccountStatus]
  direct:
    caller_type: user
  filter_console:
    sessionCredentialFromConsole: 'true'
  filter_browser:
    userAgent|contains: [Mozilla/, console., AWS Internal, S3Console]
  condition: 1 of selection_* and direct and not 1 of filter_*
falsepositives:
  - Ordinary use
level: informational
---
title: AWS SES or SNS enumeration
id: abf9290d-66b3-56fb-a574-58354a755e0f
status: test
description: >
  One caller made at least two different queries about mail or SMS capacity within five minutes.
  Attackers check whether a stolen key can send spam.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1526
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_messaging_survey
  group-by:
    - user
  timespan: 5m
  condition:
    field: eventName
    gte: 2
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Mail libraries that check their quota
level: low
