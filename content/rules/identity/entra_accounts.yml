# Rules for roles, accounts and their credentials. They select the API service `entra`, which both
# the Entra ID audit log and Microsoft 365 supply.
title: 'Entra ID: highly privileged role assigned'
id: 276c45b7-2bf8-5e67-98a0-30dcdd85c59e
status: test
description: >
  A principal was given Global Administrator or another role that can take over the tenant.
  Attackers assign such roles to keep control.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Add member to role
      - Add eligible member to role
      - Add scoped member to role
      - Add member to role in PIM completed*
      - Add eligible member to role in PIM completed*
      - Add member to role outside of PIM*
    entra.role|contains:
      - Global Administrator
      - Company Administrator
      - Privileged Role Administrator
      - Privileged Authentication Administrator
      - Partner Tier2 Support
      - Hybrid Identity Administrator
      - Application Administrator
      - Domain Name Administrator
      - Conditional Access Administrator
      - Security Administrator
      - Directory Synchronization Accounts
  filter_activation:
    user:
      - MS-PIM
      - MS-PIM-Fairfax
  condition: scope and selection and not filter_activation
falsepositives:
  - A new administrator
level: high
---
title: 'Entra ID: directory role assigned'
id: 92f42975-1ba2-5b48-926d-c8a9cf1a5157
status: test
description: >
  A principal was given a directory role. Attackers add lesser roles to gain access without
  attracting attention.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Add member to role
      - Add eligible member to role
      - Add scoped member to role
      - Add member to role in PIM completed*
      - Add eligible member to role in PIM completed*
      - Add member to role outside of PIM*
  filter_activation:
    user:
      - MS-PIM
      - MS-PIM-Fairfax
  filter_privileged:
    entra.role|contains:
      - Global Administrator
      - Company Administrator
      - Privileged Role Administrator
      - Privileged Authentication Administrator
      - Partner Tier2 Support
      - Hybrid Identity Administrator
      - Application Administrator
      - Domain Name Administrator
      - Conditional Access Administrator
      - Security Administrator
      - Directory Synchronization Accounts
  condition: scope and selection and not 1 of filter_*
falsepositives:
  - Routine administration
level: low
---
title: 'Entra ID: custom role created or changed'
id: 37593c40-bcb6-505d-bf57-92841e26f036
status: test
description: >
  A directory role definition was created or changed. A custom role can hide powerful permissions
  behind a harmless name.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add role definition
      - Update role definition
  condition: selection
falsepositives:
  - Delegation of administration
level: low
---
title: 'Entra ID: administrator role removed'
id: 4f969fc2-42fe-5b4e-9d0b-51d10780110f
status: test
description: >
  A principal lost a directory role. Attackers remove other administrators so that no one can evict
  them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Remove member from role
      - Remove eligible member from role
      - Remove scoped member from role
  filter_expiry:
    user:
      - MS-PIM
      - MS-PIM-Fairfax
  condition: scope and selection and not filter_expiry
falsepositives:
  - An administrator who leaves or changes jobs
level: low
---
title: 'Entra ID: PIM settings or alerts changed'
id: 0afe1526-d914-5d5d-9dea-bc7d71cb19b0
status: test
description: >
  The activation requirements or alerts of Privileged Identity Management were changed. Without
  approval or MFA, a stolen account can activate its roles.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Update role setting in PIM
      - Disable PIM alert
      - Deactivate PIM alert
      - Update PIM alert setting
      - Tenant offboarded from PIM
  condition: selection
falsepositives:
  - A review of privileged access
level: low
---
title: 'Entra ID: Global Administrator elevated to manage all Azure subscriptions'
id: ca60274d-fd0d-54e8-aa6c-bbc6bb773c23
status: test
description: >
  A Global Administrator took the User Access Administrator role at the root scope. This extends
  control of the directory to all Azure resources.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - User has elevated their access to User Access Administrator*
  condition: selection
falsepositives:
  - Recovery of an orphaned subscription
level: high
---
title: 'Entra ID: member or owner added to an administrator group'
id: 88498e62-81a9-5dc0-9b7e-3e7d583631fd
status: test
description: >
  A principal joined a group whose name suggests administrative rights. Groups can carry roles and
  access to Azure resources.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add member to group
      - Add owner to group
    entra.new|re: (?i)admins?\b|administrators|privileged|break.?glass
  condition: selection
falsepositives:
  - A new administrator
level: low
---
title: 'Entra ID: restricted or hidden administrative unit used'
id: 25ef4c6e-b527-5123-8f63-a81b518ca286
status: test
description: >
  A principal was placed in a restricted administrative unit, or a unit hides its members. Attackers
  use both to protect a backdoor account from administrators.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection_restricted:
    api.operation:
      - Add member to restricted management administrative unit
      - Add member to role scoped over Restricted Management Administrative Unit
  selection_hidden:
    api.operation:
      - Add administrative unit
      - Update administrative unit
    entra.new|contains: HiddenMembership
  condition: scope and 1 of selection_*
falsepositives:
  - Protection of executive accounts
level: medium
---
title: 'Entra ID: user created by an administrator'
id: 8101dd0e-1d55-5fbd-98b0-992b48c8b4dd
status: test
description: >
  A person, not a provisioning service, created an account. Attackers create accounts to keep
  access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation: Add user
    user|contains: '@'
  filter_sync:
    user|startswith:
      - Sync_
      - ADToAADSyncServiceAccount
  condition: scope and selection and not filter_sync
falsepositives:
  - Onboarding
level: low
---
title: 'Entra ID: guest invited by a guest or with a personal address'
id: 1e6ab812-de66-53d1-a9f0-34b600d75260
status: test
description: >
  A guest invited another guest, or the invited account is at a free mail provider. Attackers invite
  an account of their own to keep access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection_guest:
    api.operation:
      - Invite external user
      - Invite external user with reset invitation status
    user|contains: '#ext#'
  selection_personal:
    api.operation:
      - Invite external user
      - Invite external user with reset invitation status
    api.resource|re: (?i)[@_](gmail|outlook|hotmail|yahoo|icloud|proton(mail)?|gmx)\.[a-z]+(#|$)
  condition: scope and 1 of selection_*
falsepositives:
  - Work with freelancers
level: low
---
title: 'Entra ID: guest converted to a member'
id: f83cf831-ff5d-5168-9bf7-f978ae1aad3e
status: test
description: >
  A guest account became a member, which lets it read the whole directory and reach internal
  resources.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation: Update user
    entra.property: UserType
    entra.old|contains: '"Guest"'
    entra.new|contains: '"Member"'
  condition: selection
falsepositives:
  - A contractor who was hired
level: medium
---
title: 'Entra ID: password reset by an administrator'
id: 6e2704c9-d469-576a-b111-5925e6d3b118
status: test
description: >
  An administrator set the password of another account. Attackers do this, or talk the help desk
  into it, to take over the account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Reset user password
      - Reset password (by admin)
      - Set force change user password
    user|contains: '@'
  filter_service:
    user|startswith:
      - Sync_
      - fim_password_service
  condition: scope and selection and not filter_service
falsepositives:
  - Help desk work
level: low
---
title: 'Entra ID: MFA disabled for a user'
id: e944beed-f9cb-5966-b92f-367888ccbbc6
status: test
description: >
  Per-user multi-factor authentication was turned off. A password is then enough to sign in, unless
  Conditional Access requires more.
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
  scope:
    api.service: entra
    api.status: success
  selection_operation:
    api.operation: Disable Strong Authentication
  selection_property:
    api.operation: Update user
    entra.mfa|re: ^\s*\[\s*\]\s*$|"State":\s*0
  condition: scope and 1 of selection_*
falsepositives:
  - Migration from per-user MFA to Conditional Access
level: medium
---
title: 'Entra ID: MFA method changed by an administrator'
id: 30b04a3b-c84d-5f60-9cea-e78b979b9688
status: test
description: >
  An administrator added, changed or removed the authentication methods of another account.
  Attackers ask the help desk for this to get past MFA.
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
      - Admin registered security info
      - Admin updated security info
      - Admin deleted security info
  condition: selection
falsepositives:
  - A lost or replaced phone
level: low
---
title: 'Entra ID: Temporary Access Pass issued'
id: 5374d32e-5f3f-5b3c-a1c0-c80a54c4215f
status: test
description: >
  An administrator issued a passcode that signs in to another account without its password or MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation: Admin registered security info
    resultReason|contains: temporary access pass
  condition: selection
falsepositives:
  - Onboarding
  - Account recovery
level: medium
---
title: 'Entra ID: app password created'
id: 710a8b6b-877c-5034-8efb-67a38f35aea3
status: test
description: >
  A user created an app password, which signs in to legacy protocols without MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Create application password for user
  condition: selection
falsepositives:
  - Old mail clients
level: low
---
title: 'Entra ID: user reported a fraudulent MFA prompt'
id: 76db6d37-c888-5c55-874c-f2143595de8a
status: test
description: >
  A user reported an MFA request that they did not start. Someone else probably knows the password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1621
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Fraud reported*
      - Suspicious activity reported
  condition: scope and selection
falsepositives:
  - A user who did not recognize their own sign-in
level: high
---
title: 'Entra ID: BitLocker key or LAPS password read'
id: c82c2afd-8eae-5581-bf27-0353acd5414a
status: test
description: >
  A device's recovery key or local administrator password was retrieved. Either gives full access to
  the device.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Read BitLocker key
      - Recover device local administrator password
      - Reveal local administrator password
  condition: selection
falsepositives:
  - Help desk work
level: low
---
title: 'Entra ID: user deleted by an administrator'
id: a56bcd02-68fc-5f0d-97df-b63a44a7d513
status: test
description: >
  A person, not a provisioning service, deleted an account. Attackers delete accounts to lock out
  their owners or to remove their own traces.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  scope:
    api.service: entra
    api.status: success
  selection:
    api.operation:
      - Delete user
      - Hard Delete user
    user|contains: '@'
  filter_sync:
    user|startswith:
      - Sync_
      - ADToAADSyncServiceAccount
  condition: scope and selection and not filter_sync
falsepositives:
  - Offboarding
level: low
---
title: 'Entra ID: MFA method changed by a user'
id: 56cb4287-70e1-427b-a247-9198be8bd68d
status: test
description: >
  A user registered, changed or removed one of their own authentication methods. Attackers register
  a method to keep access to a stolen account.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - User registered security info
      - User updated security info
      - User deleted security info
      - User changed default security info
  condition: selection
falsepositives:
  - A new employee
  - A lost or replaced phone
level: low
