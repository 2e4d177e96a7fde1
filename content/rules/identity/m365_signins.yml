# Rules for sign-ins and alerts in the Microsoft 365 audit log. The general logon rules cover brute
# force and spraying.
title: 'Microsoft 365: sign-in with an attack tool'
id: 9a5a6874-7062-54dc-bd9a-4ccc3f2e0b48
status: test
description: >
  A sign-in has the user agent of a tool that enumerates or attacks tenants, such as AzureHound or
  ROADtools.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.hostile
logsource:
  product: m365
  service: audit
detection:
  selection:
    class: authentication
    status:
      - success
      - unknown
    ExtendedProperties.UserAgent|contains:
      - azurehound
      - AADInternals
      - roadtools
      - roadrecon
      - roadtx
      - TeamFiltration
      - GraphRunner
      - TokenTactics
      - MSOLSpray
      - o365spray
      - Stormspotter
      - fasthttp
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: 'Microsoft 365: device code sign-in'
id: 17a3e780-e95b-5801-b73c-59837505b23a
status: test
description: >
  A user completed a sign-in for another device by entering a code. Phishing uses this flow to
  obtain tokens that already satisfy MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: UserLoggedIn
    RequestType: Cmsi:Cmsi
  condition: selection
falsepositives:
  - Command-line tools
  - Meeting room devices
level: low
---
title: 'Microsoft 365: sign-in by a script or legacy client'
id: 6ff43d0a-9636-5433-90d3-c45b19a0db3b
status: test
description: >
  An HTTP library or a legacy protocol signed in as a user. Phishing kits and tools that test stolen
  passwords look like this.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: UserLoggedIn
    status: success
    ExtendedProperties.UserAgent|startswith:
      - BAV2ROPC
      - axios/
      - node-fetch
      - python-requests
      - Go-http-client
      - curl/
  filter_usual:
    window.auth.habits|gte: 3
    window.auth.new_source_for_user: 0
  condition: selection and not filter_usual
falsepositives:
  - Scripts that run under a user account
level: low
---
title: 'Microsoft 365: account locked out or source blocked'
id: ae303dc0-c7b5-5256-90c6-2dfbd118c506
status: test
description: >
  Smart lockout refused a sign-in after repeated wrong passwords, or because the address is known to
  be malicious.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: UserLoginFailed
    ErrorNumber: 50053
  condition: selection
falsepositives:
  - A device with an old password
level: low
---
title: 'Microsoft 365: password spraying against five or more accounts'
id: 17fd8ad6-03d5-576e-9c12-bd3f1c6089b6
status: test
description: >
  At least five accounts failed to sign in from one external source in ten minutes, and few
  succeeded. Sprays against cloud tenants use few accounts per address.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: m365
  service: audit
detection:
  selection:
    class: authentication
    status: failure
    src_internal: false
    window.auth.users_src_10m|gte: 5
    window.auth.failures_src_10m|gte: 5
    window.auth.failed_users_src_1d|gte: 5
  filter_people:
    window.auth.success_ratio_src_10m|gte: 0.4
  condition: selection and not filter_people
falsepositives:
  - A shared gateway after a round of password changes
level: medium
---
title: 'Microsoft 365: MFA pending for a source that is spraying passwords'
id: 3eb6452e-3528-5ab2-8cb7-003c8839fc9d
status: test
description: >
  A password was accepted, and only MFA or Conditional Access stopped the sign-in, from a source
  where at least five accounts have only failed. Change that password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: m365
  service: audit
detection:
  selection:
    ErrorNumber:
      - 50074
      - 50076
      - 50079
      - 50158
      - 53003
      - 500121
    window.auth.failed_users_src_1d|gte: 5
  filter_people:
    window.auth.recovered_ratio_src_1d|gte: 0.4
  condition: selection and not filter_people
falsepositives:
  - A shared gateway during an authentication outage
level: high
---
title: 'Microsoft 365: MFA challenge failed'
id: ac9cfe20-ac81-566a-8bd1-b8af29d2f3d5
name: m365_mfa_failed
status: test
description: >
  An MFA prompt was denied or timed out. This is a building block for a correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: UserLoginFailed
    ErrorNumber: 500121
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Microsoft 365: MFA fatigue'
id: 8ebc3d13-b741-5fd4-9d54-b135f58f34fe
status: test
description: >
  One account failed at least five MFA prompts in 15 minutes. An attacker who has the password may
  be sending prompts until the user accepts one.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - m365_mfa_failed
  group-by:
    - user
  timespan: 15m
  condition:
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A user whose authenticator is broken
level: high
---
title: 'Microsoft 365: password accepted'
id: 8fe49e95-3df2-566c-89fe-70551dc77fda
name: m365_password_accepted
status: test
description: >
  A sign-in got past the password. This is a building block for a correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    class: authentication
    status:
      - success
      - unknown
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Microsoft 365: one account signs in as many kinds of client'
id: 9734f414-15b1-50c9-97fc-77c1219af544
status: test
description: >
  One source signed in to an account with at least five user agents in two minutes. Tools such as
  MFASweep search in this way for a client that needs no MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - m365_password_accepted
  group-by:
    - user
    - src_ip
  timespan: 2m
  condition:
    gte: 5
    field: client
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Setup of a new computer
level: medium
---
title: 'Microsoft 365: alert about a compromised account'
id: 8d902332-16e6-53f8-9a59-2d4322333324
status: test
description: >
  Microsoft reported activity from an anonymous or risky address, impossible travel, or an account
  that sends spam.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    class: finding
    signature|contains:
      - Impossible travel
      - anonymous IP
      - risky IP
      - suspicious IP
      - terminated user
      - restricted from sending
      - Suspicious email sending
      - compromised
  condition: selection
falsepositives:
  - Travel
  - VPNs
  - Bulk mailings
level: medium
---
title: 'Microsoft 365: alert about mail forwarding'
id: bd6017f7-56b8-5146-9f53-31f153bc07c8
status: test
description: >
  Microsoft reported suspicious forwarding or a suspicious inbox rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    class: finding
    signature|contains:
      - Suspicious email forwarding
      - Suspicious inbox
  condition: selection
falsepositives:
  - Forwarding to a private address
level: medium
---
title: 'Microsoft 365: alert about ransomware or mass deletion'
id: ae53d576-b63a-50cc-a36c-c36656f5d06b
status: test
description: >
  Microsoft reported file activity that is typical of ransomware or sabotage.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    class: finding
    signature|contains:
      - ransomware
      - volume of file deletion
      - Mass delete
  condition: selection
falsepositives:
  - A large cleanup
level: high
---
title: 'Microsoft 365: alert about data exfiltration'
id: 8e00b03e-3da4-52c3-9b67-3a8da5a8d661
status: test
description: >
  Microsoft reported unusual downloads or sharing of files.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    class: finding
    signature|contains:
      - exfiltration
      - Mass download
      - volume of external file sharing
      - file download activit
  condition: selection
falsepositives:
  - Migration of data
level: medium
---
title: 'Microsoft 365: user clicked a malicious link'
id: 2f1bc99b-2e46-5cb5-be38-3588dbb041e7
status: test
description: >
  A user opened a link that Safe Links considers malicious, and went past the warning or was not
  stopped.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1566.002
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_override:
    Operation: TIUrlClickData
    URLClickAction:
      - 4
      - 5
  selection_alert:
    class: finding
    signature|contains:
      - malicious URL click
      - clicked through to a potentially malicious
  condition: 1 of selection_*
falsepositives:
  - Phishing simulations
level: medium
---
title: 'Microsoft 365: phishing or malware delivered to an inbox'
id: 082f9974-23df-5dbb-8b7f-63bef5872ec4
status: test
description: >
  Defender classified a message as phishing or malware, but it was delivered.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1566
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: TIMailData
    DeliveryAction: Delivered
    Verdict|contains:
      - Phish
      - Malware
  condition: selection
falsepositives:
  - Phishing simulations
  - Allow lists
level: low
