# Risk detections of Entra ID Protection, by technique.
title: 'Entra ID Protection: account compromised'
id: 77b0faac-ecce-5f9c-843f-84280c2aadee
status: test
description: >
  The credentials of an account were found in a leak, or threat intelligence or an administrator
  confirmed its compromise.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - leakedCredentials
      - investigationsThreatIntelligence
      - nationStateIP
      - adminConfirmedUserCompromised
      - adminConfirmedServicePrincipalCompromised
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - A leaked password that was already changed
level: high
---
title: 'Entra ID Protection: token theft'
id: 632224ca-6376-5e03-b390-b575ce8dfe15
status: test
description: >
  A token or session appears to have been stolen, forged or relayed through a phishing proxy.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - attackerinTheMiddle
      - anomalousToken
      - attemptedPrtAccess
      - tokenIssuerAnomaly
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - Unusual client software
level: high
---
title: 'Entra ID Protection: password spraying'
id: b08ab92d-5282-5277-b48e-9fe429ea192f
status: test
description: >
  Microsoft saw a password spray that found the password of this account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - passwordSpray
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - Unlikely
level: high
---
title: 'Entra ID Protection: sign-in from a malicious or anonymous address'
id: c17a2e66-91d2-5d1c-8de2-bd286ea009a5
status: test
description: >
  An account signed in through Tor, an anonymizing VPN or an address with a bad reputation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - anonymizedIPAddress
      - maliciousIPAddress
      - malwareInfectedIPAddress
      - suspiciousIPAddress
      - riskyIPAddress
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - Consumer VPNs
level: medium
---
title: 'Entra ID Protection: suspicious mailbox rule'
id: ccfbc824-8d28-500e-b1fe-e128ccf90bbc
status: test
description: >
  An account created a rule that forwards or hides mail in a way that is typical of mailbox
  compromise.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - suspiciousInboxForwarding
      - mcasSuspiciousInboxManipulationRules
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - Unusual personal rules
level: medium
---
title: 'Entra ID Protection: unusual sign-in or activity'
id: 6eabb1ab-c1ee-56c4-bf4e-c59dc243ad6c
status: test
description: >
  The place, device or activity of an account differs from its history.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: azure
  service: riskdetection
detection:
  selection:
    riskEventType:
      - unfamiliarFeatures
      - unlikelyTravel
      - impossibleTravel
      - mcasImpossibleTravel
      - newCountry
      - suspiciousBrowser
      - anomalousUserActivity
      - suspiciousAPITraffic
      - suspiciousSendingPatterns
  filter_resolved:
    riskState:
      - dismissed
      - confirmedSafe
      - remediated
  condition: selection and not filter_resolved
falsepositives:
  - Travel
  - A new device
level: low
