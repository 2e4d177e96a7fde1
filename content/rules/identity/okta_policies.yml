# Rules for identity providers, policies and other settings of an Okta organization.
title: 'Okta: identity provider added or changed'
id: e8a610a3-bf40-5604-8a85-8b96c6175a7e
status: test
description: >
  An external identity provider or its signing key was added or changed. Whoever controls it can
  sign in as the users that it is linked to.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.idp.lifecycle.create
      - system.idp.lifecycle.update
      - system.idp.lifecycle.activate
      - system.idp.key.create
      - system.idp.key.update
    api.status: success
  condition: selection
falsepositives:
  - Federation with a partner
  - Renewal of a certificate
level: high
---
title: 'Okta: Org2Org application added or changed'
id: d694f0cd-5208-5257-969b-23c735226469
status: test
description: >
  A link to another Okta organization was set up or changed. Attackers use one to impersonate users
  or to copy accounts and passwords.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - application.lifecycle.create
      - application.lifecycle.update
      - application.lifecycle.activate
    target.displayName|contains: Org2Org
  condition: selection
falsepositives:
  - A merger or a hub-and-spoke deployment
level: medium
---
title: 'Okta: password synchronization to an application changed'
id: 6ee2c7fa-47e1-5070-9ef3-9eec3fdad23a
status: test
description: >
  An application's setting for receiving user passwords was changed. A hostile SCIM server collects
  them in clear text.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - application.lifecycle.update
      - application.configuration.update
    outcome.reason|contains: password
  condition: selection
falsepositives:
  - Provisioning of a legacy application
level: medium
---
title: 'Okta: directory agent or delegated authentication added'
id: 38c82c60-3b7f-5d27-8f02-04ecbfe3c715
status: test
description: >
  A new agent connects a directory to Okta, or passwords are now checked elsewhere. A hostile agent
  sees passwords and can accept any of them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.007
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.agent.ad.create
      - system.agent.register
      - application.configuration.enable_delauth_outbound
    api.status: success
  condition: selection
falsepositives:
  - Installation of an agent
level: medium
---
title: 'Okta: authenticator disabled for the organization'
id: b27e6b11-76c5-52a0-836e-c6439398da86
status: test
description: >
  A kind of MFA factor was switched off for all users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.mfa.factor.deactivate
      - security.authenticator.lifecycle.deactivate
    api.status: success
  condition: selection
falsepositives:
  - Retirement of SMS or security questions
level: high
---
title: 'Okta: policy or rule removed'
id: 3969c871-7e45-5ff8-842e-379dddcc823e
status: test
description: >
  A sign-on, password or enrollment policy, or one of its rules, no longer applies.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.009
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - policy.lifecycle.delete
      - policy.lifecycle.deactivate
      - policy.rule.delete
      - policy.rule.deactivate
      - application.policy.sign_on.rule.delete
      - device.assurance.policy.delete
    api.status: success
  condition: selection
falsepositives:
  - Consolidation of policies
level: medium
---
title: 'Okta: policy or rule changed'
id: 702a7c2d-94e4-5ed5-ada5-1c5a56e1d90d
status: test
description: >
  A sign-on, password or enrollment policy was changed. Attackers add a rule that exempts them from
  MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.009
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - policy.lifecycle.update
      - policy.lifecycle.overwrite
      - policy.rule.add
      - policy.rule.update
      - application.policy.sign_on.update
      - application.policy.sign_on.rule.create
    api.status: success
  condition: selection
falsepositives:
  - Routine administration
level: low
---
title: 'Okta: network zone or trusted origin changed'
id: 1bb86f58-1e1d-599c-8a58-c789837ed47c
status: test
description: >
  A network zone or trusted origin was changed. Attackers mark their own addresses as trusted or
  lift a block.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - zone.update
      - zone.create
      - zone.delete
      - zone.deactivate
      - zone.remove_blacklist
      - security.zone.remove_blacklist
      - network_zone.rule.disabled
      - security.trusted_origin.create
      - security.trusted_origin.update
    api.status: success
  condition: selection
falsepositives:
  - A change of office or VPN addresses
level: low
---
title: 'Okta: threat protection settings changed'
id: 2eacb1b4-d837-551b-a63e-e60d932adc90
status: test
description: >
  ThreatInsight, behavior detection or session protection was reconfigured.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - security.threat.configuration.update
      - security.attack_protection.settings.update
      - security.behavior.settings.delete
      - security.behavior.settings.update
      - security.session_protection.status.update
      - security.protected_action.settings.update
    api.status: success
  condition: selection
falsepositives:
  - Hardening of the organization
level: medium
---
title: 'Okta: log stream or event hook stopped'
id: 69ab9e92-6741-521a-bdb8-dd5ab364922e
status: test
description: >
  Okta no longer sends its events to an external system. Later activity may go unnoticed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.log_stream.lifecycle.deactivate
      - system.log_stream.lifecycle.delete
      - event_hook.deactivated
      - event_hook.deleted
    api.status: success
  condition: selection
falsepositives:
  - A change of SIEM
level: high
---
title: 'Okta: inline hook added or changed'
id: dc018158-bb4e-5866-8d10-4f01bc392b6b
status: test
description: >
  An external service now takes part in sign-ins or imports. It can see passwords and change tokens.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - inline_hook.created
      - inline_hook.updated
    api.status: success
  condition: selection
falsepositives:
  - Development of an integration
level: medium
---
title: 'Okta: application deactivated or deleted'
id: ae5fb13b-c7fc-5934-a9bc-39a4f35e9ec9
status: test
description: >
  An application was removed, and its users can no longer sign in to it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - application.lifecycle.deactivate
      - application.lifecycle.delete
    api.status: success
  condition: selection
falsepositives:
  - Retirement of an application
level: low
