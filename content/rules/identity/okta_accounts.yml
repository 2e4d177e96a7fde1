# Rules for administrators, credentials and factors in Okta.
title: 'Okta: super or organization administrator granted'
id: 536992d3-b12f-5bc1-952b-521b66e2358e
status: test
description: >
  A user, group or application was given control of the whole Okta organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.account.privilege.grant
      - group.privilege.grant
      - app.oauth2.client.privilege.grant
    api.status: success
    debugContext.debugData.privilegeGranted|contains:
      - Super
      - Organization admin
  condition: selection
falsepositives:
  - A new administrator
level: high
---
title: 'Okta: administrator role granted'
id: 5387a16e-00cc-5c07-9831-89a6e6ca2fc7
status: test
description: >
  A user, group or application received an administrator role, or a custom role was extended.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.account.privilege.grant
      - group.privilege.grant
      - app.oauth2.client.privilege.grant
      - iam.resourceset.bindings.add
      - iam.role.create
      - iam.role.permissions.add
    api.status: success
  filter_super:
    debugContext.debugData.privilegeGranted|contains:
      - Super
      - Organization admin
  condition: selection and not filter_super
falsepositives:
  - Delegation of administration
level: low
---
title: 'Okta: administrator role revoked'
id: 677c3d4e-28f0-515f-abb2-d20f7ccd2bfa
status: test
description: >
  A user or group lost its administrator roles. Attackers remove other administrators so that no one
  can evict them.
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
      - user.account.privilege.revoke
      - group.privilege.revoke
    api.status: success
  condition: selection
falsepositives:
  - An administrator who leaves or changes jobs
level: low
---
title: 'Okta: API token created'
id: ea9a66fa-931a-52e7-bad3-985851ff32e2
status: test
description: >
  An API token was created. It has the rights of its creator, needs no MFA and survives a password
  change.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: system.api_token.create
    api.status: success
  condition: selection
falsepositives:
  - A new integration
level: low
---
title: 'Okta: API token revoked'
id: f48ea5e2-4fa6-526c-9d1a-860b68777461
status: test
description: >
  An API token was revoked. Attackers revoke tokens to cut off monitoring or to remove their traces.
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
    eventType: system.api_token.revoke
    api.status: success
  condition: selection
falsepositives:
  - Rotation of tokens
level: low
---
title: 'Okta: token used from outside its network zone or reused'
id: 8c4b9f9e-32eb-506d-bc32-45d422401b45
status: test
description: >
  An API token was used from a forbidden network, or a rotated refresh token was presented again.
  The token may be stolen.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.001
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - system.api_token.request_outside_allowed_range
      - system.oauth2.token.request_outside_allowed_range
      - app.oauth2.token.detect_reuse
      - app.oauth2.as.token.detect_reuse
  condition: selection
falsepositives:
  - An integration whose address changed
  - Clients that retry
level: medium
---
title: 'Okta: OAuth client given credentials or API scopes'
id: 09e38091-fb33-5f99-9b36-50c28d678706
status: test
description: >
  An application received a new secret or key, or access to the Okta API.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - app.oauth2.credentials.lifecycle.create
      - app.oauth2.admin.consent.grant
    api.status: success
  condition: selection
falsepositives:
  - A new integration
  - Rotation of secrets
level: low
---
title: 'Okta: client secret read'
id: 612880d2-1504-5231-b59a-f724ae8e8f4e
status: test
description: >
  An administrator viewed the secret of an application or identity provider.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - app.oauth2.client.read_client_secret
      - application.configuration.read_client_secret
      - system.idp.lifecycle.read_client_secret
    api.status: success
  condition: selection
falsepositives:
  - Setup of an integration
level: low
---
title: 'Okta: application password revealed'
id: 7cdc828f-3b5f-5d01-b53a-bb5fc9169790
status: test
description: >
  A stored application password was shown in clear text. Attackers collect these from a hijacked
  session.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: application.user_membership.show_password
    api.status: success
  condition: selection
falsepositives:
  - A user who looks up their own password
level: low
---
title: 'Okta: all MFA factors of a user reset'
id: 317bb53b-ff8d-5692-9f4b-fbf5edd27730
status: test
description: >
  All factors of an account were removed, so that whoever has its password can enroll new ones.
  Attackers ask the help desk for this.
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
    eventType: user.mfa.factor.reset_all
    api.status: success
  condition: selection
falsepositives:
  - A lost or replaced phone
level: low
---
title: 'Okta: MFA factor removed or suspended'
id: b67b68fb-e500-5682-9178-f73be7a2c2da
status: test
description: >
  A factor of an account was deactivated or suspended. Attackers remove factors, and Okta suspends
  those that appear compromised.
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
      - user.mfa.factor.deactivate
      - user.mfa.factor.suspend
    api.status: success
  condition: selection
falsepositives:
  - A lost or replaced phone
level: low
---
title: 'Okta: MFA bypass attempted'
id: d15372d1-9b46-5e12-9fcd-98ba1fb2999e
status: test
description: >
  Okta recorded an attempt to skip a required factor.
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
    eventType: user.mfa.attempt_bypass
  condition: selection
falsepositives:
  - Faulty custom sign-in pages
level: medium
---
title: 'Okta: password reset by an administrator'
id: 304fee0c-9dfd-59ff-95ef-356f2344c21e
status: test
description: >
  An administrator reset the password of another account. Attackers do this, or talk the help desk
  into it, to take over the account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.account.reset_password
    api.status: success
    debugContext.debugData.requestUri|contains:
      - /admin/
      - /lifecycle/
  condition: selection
falsepositives:
  - Help desk work
level: low
---
title: 'Okta: application username changed'
id: cfa7924b-74c8-5f58-a9af-c0593e53a44a
status: test
description: >
  The name under which a user signs in to an application was changed. An administrator can
  impersonate another user of the application in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: application.user_membership.change_username
    actor.type: User
  condition: selection
falsepositives:
  - A change of name or address
level: low
---
title: 'Okta: support access or impersonation'
id: 9bba2d65-7116-5b74-9be6-7fc45e791b39
status: test
description: >
  Okta Support was given access to the organization, or started a session as one of its users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1199
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.session.impersonation.grant
      - user.session.impersonation.initiate
      - user.session.impersonation.extend
    api.status: success
  condition: selection
falsepositives:
  - An open support case
level: medium
---
title: 'Okta: password or MFA reset by Okta Support'
id: 42bbc459-899c-5e51-b46d-fdef072ef17c
status: test
description: >
  Okta staff changed the credentials of an account. Attackers have abused the support channel to
  take over administrators.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1199
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType:
      - user.account.reset_password
      - user.account.update_password
      - user.mfa.factor.update
      - user.mfa.factor.reset_all
      - user.mfa.factor.deactivate
    actor.alternateId: system@okta.com
    transaction.id: unknown
  condition: selection
falsepositives:
  - Recovery of a locked-out administrator
level: high
---
title: 'Okta: report exported'
id: af6a67e3-f367-55a5-a239-f895221d2476
status: test
description: >
  A report on users, factors or applications was downloaded. Attackers use these to find accounts
  without MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: analytics.reports.export.download
    api.status: success
  condition: selection
falsepositives:
  - Audits
level: low
---
title: 'Okta: user deactivated or deleted'
id: b31eefc5-9322-55e1-a61c-056316451383
name: okta_user_removed
status: test
description: >
  An account was suspended, deactivated or deleted. This is a building block for a correlation and
  harmless by itself.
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
      - user.lifecycle.deactivate
      - user.lifecycle.suspend
      - user.lifecycle.delete.initiated
    api.status: success
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Okta: mass deactivation of users'
id: 1b5a487f-7e2a-56a2-a36d-65a4a738cd89
status: test
description: >
  One principal suspended, deactivated or deleted at least 20 accounts in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - okta_user_removed
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A cleanup or a faulty import
level: high
---
title: 'Okta: MFA factor enrolled'
id: 5f3a1ecc-f1c3-4ad5-9ec3-013e4c8292c3
status: test
description: >
  A second factor was activated for a user. Attackers enroll a factor to keep access to a stolen
  account.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - watchfire.dual-use
logsource:
  product: okta
  service: okta
detection:
  selection:
    eventType: user.mfa.factor.activate
    api.status: success
  condition: selection
falsepositives:
  - A new employee
  - A lost or replaced phone
level: low
