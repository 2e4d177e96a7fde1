# Rules for the sign-ins, settings and files of Google Workspace users.
title: 'Google Workspace: account hijacked or password leaked'
id: d60a85c3-3212-5989-a88c-016e13627512
status: test
description: >
  Google disabled an account, or warned its owner, because it appears compromised or targeted by a
  government-backed attacker.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName:
      - account_disabled_hijacked
      - account_disabled_password_leak
      - account_disabled_spamming
      - account_disabled_spamming_through_relay
      - gov_attack_warning
  condition: selection
falsepositives:
  - An account that sent legitimate bulk mail
level: high
---
title: 'Google Workspace: suspicious sign-in'
id: 4b450c90-dc1c-5a0b-b83c-9c726a9396a9
status: test
description: >
  Google considered a sign-in suspicious, and may have blocked it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName:
      - suspicious_login
      - suspicious_login_less_secure_app
      - suspicious_programmatic_login
  condition: selection
falsepositives:
  - Travel
  - A new device
level: low
---
title: 'Google Workspace: suspicious session cookie'
id: 461d58a4-d1a2-52ce-b578-fe75bb33ce9b
status: test
description: >
  Google signed a user out because the session cookie appears to be stolen.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.004
  - watchfire.hostile
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName: user_signed_out_due_to_suspicious_session_cookie
  condition: selection
falsepositives:
  - A copied browser profile
level: high
---
title: 'Google Workspace: user turned off 2-step verification'
id: b918c81b-d8e0-5794-a86b-61818e8a4178
status: test
description: >
  An account left 2-step verification or the Advanced Protection Program.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName:
      - 2sv_disable
      - titanium_unenroll
  condition: selection
falsepositives:
  - A user who replaces their phone
level: medium
---
title: 'Google Workspace: recovery details changed'
id: 6f3bfcbb-7ded-5fc4-bee7-a4d837e7009d
status: test
description: >
  The recovery address or phone number of an account was changed. Attackers do this to regain the
  account later.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName:
      - recovery_email_edit
      - recovery_phone_edit
      - recovery_secret_qa_edit
  condition: selection
falsepositives:
  - A new phone number
level: low
---
title: 'Google Workspace: mail forwarded out of the domain'
id: 42c2c2b2-38e7-5178-abe8-926f0d45bbf8
status: test
description: >
  A user enabled automatic forwarding to an external address. Attackers use this to keep reading a
  mailbox.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName: email_forwarding_out_of_domain
  condition: selection
falsepositives:
  - Forwarding to a private address
level: medium
---
title: 'Google Workspace: application authorized to read mail or administer the domain'
id: b83b516f-d177-585b-b2b4-e4bc96377fa1
status: test
description: >
  A user gave an application access to Gmail or the directory. Consent phishing obtains such tokens,
  which need no MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: token
    eventName: authorize
    scope|contains:
      - https://mail.google.com
      - /auth/gmail.readonly
      - /auth/gmail.modify
      - /auth/gmail.settings
      - /auth/admin.directory
  condition: selection
falsepositives:
  - Mail clients and add-ons
level: low
---
title: 'Google Workspace: file made public'
id: 4eb7d854-7d01-55a8-93e6-0a0eecb21367
status: test
description: >
  A Drive file can now be found and opened by anyone on the internet.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: drive
    eventName: change_document_visibility
    visibility: public_on_the_web
  condition: selection
falsepositives:
  - Publication of documents
level: low
---
title: 'Google Workspace: Takeout export started'
id: 66b1683d-93e8-52b3-a19e-8bba9b6d4f40
status: test
description: >
  A user started an export of the data in their account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: takeout
    eventName:
      - STARTED_USER_TAKEOUT
      - SCHEDULED_USER_TAKEOUT
  condition: selection
falsepositives:
  - An employee who keeps personal data
level: low
---
title: 'Google Workspace: compromised mobile device'
id: 381a14a1-5387-587e-a825-9bd8e895166d
status: test
description: >
  A managed phone with access to company data reported that it is rooted or jailbroken.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: mobile
    eventName: DEVICE_COMPROMISED_EVENT
    events.parameters.DEVICE_COMPROMISED_STATE: COMPROMISED
  condition: selection
falsepositives:
  - Test devices
level: medium
---
title: 'Google Workspace: file downloaded'
id: c4965ca1-7683-531b-b57f-7d44e9ba015d
name: workspace_file_downloaded
status: test
description: >
  A user downloaded a Drive file. This is a building block for a correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: drive
    eventName: download
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Google Workspace: mass download of files'
id: 0db08e4f-3d4f-5df5-be9e-0b74b4af7c7e
status: test
description: >
  One account downloaded at least 200 Drive files in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - workspace_file_downloaded
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Download or first synchronization of a large folder
level: medium
---
title: 'Google Workspace: file deleted permanently'
id: ec9fa988-7303-5354-88d6-eeb4101d64a4
name: workspace_file_purged
status: test
description: >
  A Drive file was removed beyond recovery. This is a building block for a correlation and harmless
  by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace
detection:
  selection:
    api.service: drive
    eventName: delete
    user|contains: '@'
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Google Workspace: mass destruction of files'
id: 775d9a78-2a7e-546c-ab9f-2f50b1355341
status: test
description: >
  One account permanently deleted at least 200 Drive files in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - workspace_file_purged
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A user who empties a large trash folder
level: medium
---
title: 'Google Workspace: 2-step verification or passkey enrolled'
id: 14b752cb-2572-48a7-99fb-1ef07af1b9c2
status: test
description: >
  A user turned on 2-step verification or added a passkey. Attackers enroll a factor to keep access
  to a stolen account.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.login
detection:
  selection:
    eventName: [2sv_enroll, passkey_enrolled]
  condition: selection
falsepositives:
  - A new employee
  - A lost or replaced phone
level: low
