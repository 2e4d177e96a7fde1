# Rules for federation, Conditional Access and other tenant settings. They select the API service
# `entra`, which both the Entra ID audit log and Microsoft 365 supply.
title: 'Entra ID: domain federation changed'
id: 66f2823b-7ee4-5419-b210-ec2f8f71b8cd
status: test
description: >
  The federation or authentication type of a domain was changed. With their own signing certificate,
  attackers can forge a sign-in for any user.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Set federation settings on domain
      - Set domain authentication
  condition: selection
falsepositives:
  - Migration to or from a federation service
  - Renewal of a signing certificate
level: high
---
title: 'Entra ID: domain added or removed'
id: 8496fae2-c109-50d6-af1a-2bc63d6defdd
status: test
description: >
  The custom domains of the tenant changed. Attackers add a domain of their own before they federate
  it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add unverified domain
      - Add verified domain
      - Verify domain
      - Add domain to company
      - Remove verified domain
      - Remove domain from company
  condition: selection
falsepositives:
  - A new brand or a merger
level: low
---
title: 'Entra ID: cross-tenant or partner access changed'
id: a3bd805f-3a0e-5722-9343-6cb8c73449b0
status: test
description: >
  The trust in another tenant or a delegated partner was changed. A trusted tenant can synchronize
  accounts into this one or administer it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add a partner to cross-tenant access setting
      - Update a partner cross-tenant access setting
      - Update the company default cross-tenant access setting
      - Create a partner cross-tenant identity sync setting
      - Update a partner cross-tenant identity sync setting
      - Add partner to company
      - Set Partnership
  condition: selection
falsepositives:
  - A merger
  - A new service provider
level: medium
---
title: 'Entra ID: trusted certificate authority or identity provider added'
id: 41799e86-fa94-5660-b756-5fb5521f29ab
status: test
description: >
  The tenant trusts a new certificate authority or OpenID provider for authentication. Whoever
  controls it can satisfy sign-in or MFA for other users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection_authority:
    api.operation: Add Certificat*BasedAuthConfiguration
  selection_company:
    api.operation: Set Company Information
    entra.property: TrustedCAsForPasswordlessAuth
  selection_provider:
    api.operation: Authentication Methods Policy Update
    entra.new|contains: discoveryUrl
  filter_unchanged:
    entra.old|contains: discoveryUrl
  condition: scope and 1 of selection_* and not filter_unchanged
falsepositives:
  - Rollout of smart cards or an external MFA product
level: high
---
title: 'Entra ID: authentication methods or password policy changed'
id: 0484d732-5db7-52da-b49a-5848b10628ed
status: test
description: >
  The policy for sign-in methods, passwords or device registration was changed. Attackers enable
  weak methods that they can satisfy.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Authentication Methods Policy Update
      - Authentication Methods Policy Reset
      - Authentication Strength Policy Update
      - Authentication Strength Policy Delete
      - Set password policy
      - Set device registration policies
      - Update User Risk and MFA Registration Policy
      - Update SignIn Risk Policy
      - Update Sign-In Risk Policy
  condition: selection
falsepositives:
  - Rollout of a new method
level: low
---
title: 'Entra ID: Conditional Access policy deleted or disabled'
id: dfa791cb-7f1e-55ad-8487-30e473ee76c8
status: test
description: >
  A Conditional Access policy no longer applies. Sign-ins may now succeed without MFA or from any
  device.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.009
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection_deleted:
    api.operation: Delete conditional access policy
  selection_disabled:
    api.operation:
      - Update conditional access policy
      - Update policy
    entra.old|re: (?i)"state\\?":\s*\\?"enabled\\?"
    entra.new|re: (?i)"state\\?":\s*\\?"(disabled|enabledForReporting|reporting)
  condition: scope and 1 of selection_*
falsepositives:
  - Consolidation of policies
level: medium
---
title: 'Entra ID: Conditional Access policy or named location changed'
id: 4f73519d-c80a-5bbd-ae5b-33f7bf45f4f4
status: test
description: >
  A Conditional Access policy or a trusted location was changed. Attackers exempt their own account
  or network.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.009
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Update conditional access policy
      - Add conditional access policy
      - Add named location
      - Update named location
      - Delete named location
      - Update continuous access evaluation
  condition: selection
falsepositives:
  - Routine administration
level: low
---
title: 'Entra ID: security defaults changed'
id: 9e47d15a-9d60-583c-9ae6-d2f78a31fca8
status: test
description: >
  Security defaults, which require MFA and block legacy authentication for the whole tenant, were
  switched on or off.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Update security defaults
  condition: selection
falsepositives:
  - Migration to Conditional Access
level: medium
---
title: 'Entra ID: users allowed to consent to any application'
id: f9d6b657-9d63-5c57-b5c9-96fe42042015
status: test
description: >
  Every user may now give any application a token for their data. This removes the main defense
  against consent phishing.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.001
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation: Update authorization policy
    entra.new|contains: microsoft-user-default-legacy
  filter_unchanged:
    entra.old|contains: microsoft-user-default-legacy
  condition: scope and selection and not filter_unchanged
falsepositives:
  - A deliberate change of policy
level: medium
---
title: 'Entra ID: authorization or consent policy changed'
id: 72329802-6902-578e-afa4-5cefd860fb79
status: test
description: >
  The default rights of users and guests, or the rules for consent, were changed. Looser settings
  enable consent phishing.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Update authorization policy
      - Add permission grant policy
      - Update permission grant policy
      - Delete permission grant policy
  condition: selection
falsepositives:
  - Hardening of the tenant
level: low
---
title: 'Entra ID: hybrid authentication settings changed'
id: 4dd7b80f-82a5-541b-9b03-fc63d5ec54c3
status: test
description: >
  Directory synchronization, pass-through authentication or seamless SSO was reconfigured. A hostile
  agent can capture or accept any password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.007
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Set DirSyncEnabled flag
      - Set DirSync feature
      - Register connector
      - Enable passthrough authentication
      - Enable Desktop Sso*
      - Add kerberos domain
  condition: selection
falsepositives:
  - Installation of Entra Connect
level: medium
---
title: 'Entra ID: audit license removed from a user'
id: e133899d-555a-5c42-af77-6ae48e743bf7
status: test
description: >
  The advanced auditing plan was disabled for an account. Access to its mailbox is then logged in
  less detail.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
    api.operation:
      - Update user
      - Change user license
  selection_whole:
    entra.new|re: DisabledPlans=\[[^\]]*M365_ADVANCED_AUDITING
  selection_fragment: # a long change is split over several records, as escaped JSON
    ExtendedProperties.Value|re: 'NewValue[^:]*:[^:]*DisabledPlans=\[[^\]]*M365_ADVANCED_AUDITING'
  filter_unchanged_fragment:
    ExtendedProperties.Value|re: 'OldValue[^:]*:[^:]*DisabledPlans=\[[^\]]*M365_ADVANCED_AUDITING'
  filter_unchanged:
    entra.old|re: DisabledPlans=\[[^\]]*M365_ADVANCED_AUDITING
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Changes to license assignments
level: medium
