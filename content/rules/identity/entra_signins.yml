# Rules for Entra ID sign-ins. The general logon rules cover brute force, spraying and travel.
title: 'Entra ID: sign-in with an attack tool'
id: 8957de13-396a-5187-b6ab-b93c73fc2d6a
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
  product: azure
  service: signinlogs
detection:
  selection:
    userAgent|contains:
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
  filter_guess:
    class: authentication
    status: failure
  condition: selection and not filter_guess
falsepositives:
  - Authorized penetration tests
level: high
---
title: 'Entra ID: device code sign-in'
id: 83e02c5e-b93c-5174-8aa3-8a899745a511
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
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    authenticationProtocol: deviceCode
  condition: selection
falsepositives:
  - Command-line tools
  - Meeting room devices
level: low
---
title: 'Entra ID: device code sign-in to the authentication broker'
id: 8fc483cd-4a93-578f-959b-eded7f8d77bd
status: test
description: >
  The device code flow issued a token to Microsoft Authentication Broker. With it, a phisher can
  register a device and obtain a primary refresh token.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    authenticationProtocol: deviceCode
    appId: 29d9ed98-a469-4536-ade2-f981bc1d605e
  condition: selection
falsepositives:
  - Enrollment of meeting room devices
level: high
---
title: 'Entra ID: sign-in with legacy authentication or ROPC'
id: 47cd648e-7cb8-5875-9215-57116e4b8a76
status: test
description: >
  A client signed in by sending a password directly, which cannot prompt for MFA. Attackers use
  these protocols with stolen passwords.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  scope:
    ResultType: 0
  selection_client:
    clientAppUsed:
      - IMAP*
      - POP*
      - Authenticated SMTP
      - SMTP
      - Other clients
      - Exchange Web Services
      - MAPI Over HTTP
      - Exchange Online PowerShell
  selection_grant:
    authenticationProtocol: ropc
  selection_agent:
    userAgent: BAV2ROPC
  filter_usual:
    window.auth.habits|gte: 3
    window.auth.new_source_for_user: 0
  filter_printer:
    clientAppUsed|endswith: SMTP
    window.auth.new_source_for_user: 0
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Printers, scripts and old mail clients
level: low
---
title: 'Entra ID: successful high-risk sign-in'
id: 4f732ffc-227e-5db8-ba9e-83736d36f009
status: test
description: >
  A sign-in succeeded although ID Protection rated it or its account as high risk.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  scope:
    ResultType: 0
  selection_signin:
    riskLevelDuringSignIn: high
  selection_aggregate:
    riskLevelAggregated: high
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: scope and 1 of selection_* and not filter_resolved
falsepositives:
  - Travel
  - VPNs
level: high
---
title: 'Entra ID: successful medium-risk sign-in'
id: 405e6e54-2e9b-52fb-99bc-680ce0a36897
status: test
description: >
  A sign-in succeeded although ID Protection rated it as medium risk, and the risk is unresolved.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    riskLevelDuringSignIn: medium
    riskState: atRisk
  condition: selection
falsepositives:
  - Travel
  - VPNs
level: low
---
title: 'Entra ID: portal sign-in by an HTTP library'
id: a493b399-aac1-5c56-9a06-fa28f9e5fed6
status: test
description: >
  A program, not a browser, completed an interactive sign-in to a Microsoft 365 portal.
  Adversary-in-the-middle phishing kits relay credentials in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1557
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    appDisplayName:
      - OfficeHome
      - Office 365 Exchange Online
      - My Apps
    class: authentication
    userAgent|startswith:
      - axios/
      - node-fetch
      - undici
      - python-requests
      - Go-http-client
  condition: selection
falsepositives:
  - Availability monitoring
level: medium
---
title: 'Entra ID: Graph token issued to Visual Studio Code in a browser'
id: a2dee2f4-d02b-523d-961d-1cbda02c3de3
status: test
description: >
  A browser sign-in gave the Visual Studio Code client a token for Microsoft Graph. OAuth phishing
  borrows this client because it needs no consent.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    class: authentication
    appId: aebc6443-996d-45c2-90f0-388ff96faa56
    resourceDisplayName: Microsoft Graph
  condition: selection
falsepositives:
  - Developers who use Graph extensions
level: low
---
title: 'Entra ID: synchronization account used for another application'
id: 653e7f49-dce3-57ce-8573-fea82d31d9d4
status: test
description: >
  The account of Entra Connect signed in to an application other than directory synchronization. Its
  password can be extracted from the synchronization server.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    user|startswith: Sync_
    appDisplayName|contains:
      - Azure Portal
      - Azure CLI
      - Azure PowerShell
      - Graph Command Line
  condition: selection
falsepositives:
  - Troubleshooting of Entra Connect
level: high
---
title: 'Entra ID: account locked out or source blocked'
id: 9c6968a8-0d86-5578-b782-56814637d3df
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
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 50053
  condition: selection
falsepositives:
  - A device with an old password
level: low
---
title: 'Entra ID: sign-in attempt for a disabled account'
id: 434be75c-ae15-56bf-8332-15345b7508bb
status: test
description: >
  Someone tried to sign in interactively to a disabled account. A former employee or an attacker
  may have its credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 50057
    class: authentication
  condition: selection
falsepositives:
  - A user who does not know that the account is disabled
level: low
---
title: 'Entra ID: password spraying against five or more accounts'
id: d378b20b-0e3c-51d3-a68b-d393e68786eb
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
  product: azure
  service: signinlogs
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
title: 'Entra ID: MFA pending for a source that is spraying passwords'
id: 3427cd82-fd90-521c-a1bf-af24537f6906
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
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType:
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
title: 'Entra ID: MFA challenge failed'
id: dd7178a5-91cd-5912-9732-74f395aa8bc0
name: entra_mfa_failed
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
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 500121
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Entra ID: MFA fatigue'
id: 7f0fc32e-7925-5f9b-892e-b380f058d411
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
    - entra_mfa_failed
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
title: 'Entra ID: sign-in blocked by Conditional Access'
id: 3d20d057-c186-5db9-a1d6-9e0a244ba407
name: entra_access_blocked
status: test
description: >
  Conditional Access blocked an interactive sign-in after the password was accepted. This is a
  building block for a correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 53003
    class: authentication
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Entra ID: repeated sign-ins blocked by Conditional Access'
id: 538b0c80-18f9-51c7-a92a-d92f2ecd3ea0
status: test
description: >
  Conditional Access blocked one account at least ten times in ten minutes. An attacker with the
  password may be searching for a gap in the policies.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - entra_access_blocked
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A user on an unapproved device
level: medium
---
title: 'Entra ID: session used'
id: 394e292c-9291-51f5-982b-27c8c58beaba
name: entra_session_used
status: test
description: >
  A sign-in succeeded in a known session. This is a building block for a correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.dual-use
logsource:
  product: azure
  service: signinlogs
detection:
  selection:
    ResultType: 0
    sessionId|re: .
    source.geo.country_iso_code|re: .
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Entra ID: session used from two countries'
id: 4e4fda58-fe5f-54e9-a935-ae566d00d55a
status: test
description: >
  One session signed in from two countries within an hour. Its cookie may have been stolen and
  replayed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - entra_session_used
  group-by:
    - user
    - sessionId
  timespan: 1h
  condition:
    gte: 2
    field: source.geo.country_iso_code
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A VPN that was switched on or off
level: medium
