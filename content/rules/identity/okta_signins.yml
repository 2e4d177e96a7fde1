# Rules for Okta sign-ins and threat signals. The general logon rules cover brute force, spraying
# and travel.
title: 'Okta: user reported suspicious activity'
id: 983205ae-7a4f-58c8-a8c7-d59b9489b4cb
status: test
description: >
  A user reported a sign-in or account change that they did not make.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.account.report_suspicious_activity_by_enduser
  condition: selection
falsepositives:
  - A user who did not recognize their own activity
level: high
---
title: 'Okta: ThreatInsight flagged a source'
id: 67b5c11a-86ba-5da7-82fa-4540917302f2
status: test
description: >
  ThreatInsight attributed a request to an address that guesses or sprays passwords.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: security.threat.detected
  condition: selection
falsepositives:
  - Shared addresses with a bad reputation
level: low
---
title: 'Okta: organization under attack'
id: ae38c578-792e-5548-9d57-ddf579fcd880
status: test
description: >
  ThreatInsight detected a large credential attack against this organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: security.attack.start
  condition: selection
falsepositives:
  - Load tests
level: medium
---
title: 'Okta: breached password used'
id: 67fb9af7-79e7-54fb-ae54-9e7b115282d3
status: test
description: >
  A sign-in used a password that is known from a data breach.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: security.breached_credential.detected
  condition: selection
falsepositives:
  - A user who reuses passwords
level: medium
---
title: 'Okta: high user risk detected'
id: fcdbd06b-4425-57f6-806c-dc4d9c1e02e0
status: test
description: >
  Identity Threat Protection rated an account as high risk.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.risk.detect
      - user.risk.change
    debugContext.debugData.risk|re: \blevel=HIGH
  condition: selection
falsepositives:
  - A risk level that an administrator set as a test
level: high
---
title: 'Okta: FastPass blocked a phishing site'
id: 6291ad8e-b677-5955-b8c9-956bbb6855a4
status: test
description: >
  FastPass refused to authenticate because the request came through another site. The user is on a
  phishing page.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1566.002
  - watchfire.hostile
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.authentication.auth_via_mfa
    outcome.reason|contains: phishing
  condition: selection
falsepositives:
  - Misconfigured proxies
level: high
---
title: 'Okta: sign-in through an anonymizing proxy'
id: b9973e5a-6409-5db3-bf9d-e29b5c7eb0c6
status: test
description: >
  A session started from Tor, a VPN service or another proxy that hides its origin.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.session.start
    outcome.result: SUCCESS
    securityContext.isProxy: true
  condition: selection
falsepositives:
  - Consumer VPNs and privacy relays
level: low
---
title: 'Okta: Admin Console opened through an anonymizing proxy'
id: b5b49882-8715-5785-a41a-9ff43d48b946
status: test
description: >
  An administrator opened the Admin Console from a proxy that hides its origin.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.session.access_admin_app
    outcome.result: SUCCESS
    securityContext.isProxy: true
  condition: selection
falsepositives:
  - An administrator who uses a consumer VPN
level: high
---
title: 'Okta: Admin Console sign-in from a new device and network'
id: eed96fe2-ec44-52ff-b05e-c399f6cbb409
status: test
description: >
  Behavior detection found both the device and the address of an administrator's sign-in to be new.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  scope:
    eventType:
      - policy.evaluate_sign_on
      - user.session.access_admin_app
    target.displayName: Okta Admin Console
  selection:
    - debugContext.debugData.behaviors|re|all:
        - New Device\W+POSITIVE
        - New (Country|IP)\W+POSITIVE
    - debugContext.debugData.logOnlySecurityData|re|all:
        - New Device\W+POSITIVE
        - New (Country|IP)\W+POSITIVE
  condition: scope and selection
falsepositives:
  - An administrator with a new computer
level: medium
---
title: 'Okta: sign-in from a new device in a new country'
id: 470ea721-7525-5f20-9ce6-e1e31862a880
status: test
description: >
  Behavior detection found both the device and the country of a successful sign-in to be new.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  scope:
    eventType: user.session.start
    outcome.result: SUCCESS
  selection:
    - debugContext.debugData.behaviors|re|all:
        - New Device\W+POSITIVE
        - New Country\W+POSITIVE
    - debugContext.debugData.logOnlySecurityData|re|all:
        - New Device\W+POSITIVE
        - New Country\W+POSITIVE
  condition: scope and selection
falsepositives:
  - Travel with a new device
level: low
---
title: 'Okta: session moved to another client'
id: 450a7b83-5b1b-589c-a92e-4f4601967899
status: test
description: >
  Okta saw an existing session continue from another network, or the session no longer meets its
  policy. Its cookie may have been stolen.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - security.session.detect_client_roaming
      - policy.auth_reevaluate.fail
  condition: selection
falsepositives:
  - A change between office, home and mobile networks
level: low
---
title: 'Okta: account locked out'
id: 929e1e2c-9e7d-5637-baf3-6152a57e60a1
status: test
description: >
  An account was locked after too many failed sign-ins.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.account.lock
      - user.account.lock.limit
  condition: selection
falsepositives:
  - A forgotten password
level: low
---
title: 'Okta: access to an unassigned application attempted'
id: f013aa02-9264-55c1-ab45-31bb548f1bc3
name: okta_unassigned_application
status: test
description: >
  A user tried to open an application that is not assigned to them. This is a building block for a
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1526
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: app.generic.unauth_app_access_attempt
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Okta: user probes unassigned applications'
id: 6a7f7dee-6ca5-5eec-9911-3b034e56069f
status: test
description: >
  One user tried to open at least three applications that are not assigned to them in an hour.
  Attackers probe what a stolen account can reach.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1526
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - okta_unassigned_application
  group-by:
    - user
  timespan: 1h
  condition:
    gte: 3
    field: api.resource
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A new employee who follows shared links
level: medium
---
title: 'Okta: rate limit exceeded'
id: 78a580c9-e366-58e4-841f-ef653a5fcca7
status: test
description: >
  Requests exceeded a rate limit and were refused. Floods, credential attacks and bulk collection
  all cause this.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1499
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.org.rate_limit.violation
      - system.operation.rate_limit.violation
      - system.client.rate_limit.violation
      - core.concurrency.org.limit.violation
  condition: selection
falsepositives:
  - A faulty or busy integration
level: low
---
title: 'Okta: push notification rejected'
id: 55bbcadc-a861-5d41-be8c-2f8d40772839
name: okta_push_rejected
status: test
description: >
  A user rejected an Okta Verify push. This is a building block for a correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection_classic:
    eventType: user.mfa.okta_verify.deny_push
  selection_engine:
    eventType: user.authentication.auth_via_mfa
    outcome.result: FAILURE
    debugContext.debugData.factor: OKTA_VERIFY_PUSH
  condition: 1 of selection_*
falsepositives:
  - Ordinary use
level: informational
---
title: 'Okta: MFA fatigue'
id: 0be43556-8524-5127-a2d0-1ef515bd2865
status: test
description: >
  One user rejected at least four push notifications in 15 minutes. An attacker who has the password
  may be sending prompts until the user accepts one.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - okta_push_rejected
  group-by:
    - user
  timespan: 15m
  condition:
    gte: 4
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A client that keeps retrying a sign-in
level: high
---
title: 'Okta: push notification sent'
id: ae0289d4-812e-53a6-849e-cd218ff79cd2
name: okta_push_sent
status: test
description: >
  Okta sent a push notification to verify a sign-in. This is a building block for a correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: system.push.send_factor_verify_push
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Okta: flood of push notifications'
id: f7e63120-4a8e-51f0-ad8c-c749bc5aed19
status: test
description: >
  One account received at least ten push notifications in ten minutes, which suggests MFA bombing.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - okta_push_sent
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A phone without a connection
level: medium
---
title: 'Okta: session used'
id: 44adf28b-f6f9-551b-93a3-caf3e6fbf167
name: okta_session_used
status: test
description: >
  A session was used to open an application. This is a building block for a correlation and harmless
  by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.session.start
      - user.authentication.sso
      - user.session.access_admin_app
    outcome.result: SUCCESS
    authenticationContext.externalSessionId|re: .
    client.userAgent.os|re: .
  filter_unknown:
    - authenticationContext.externalSessionId: unknown
    - client.userAgent.os|startswith: Unknown
  condition: selection and not filter_unknown
falsepositives:
  - Ordinary use
level: informational
---
title: 'Okta: session used from two operating systems'
id: 5417587d-6344-548f-8979-fc1dc8de65f4
status: test
description: >
  One session was used from two operating systems within an hour. Its cookie may have been stolen
  and replayed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - okta_session_used
  group-by:
    - user
    - authenticationContext.externalSessionId
  timespan: 1h
  condition:
    gte: 2
    field: client.userAgent.os
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A browser that changes its user agent
level: medium
