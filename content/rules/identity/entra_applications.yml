# Rules for applications, their credentials and OAuth consent. They select the API service `entra`,
# which both the Entra ID audit log and Microsoft 365 supply.
title: 'Entra ID: credential added to an application'
id: b2b77e74-49fb-56c8-a121-3e0d8d8928d2
status: test
description: >
  A secret or certificate was added to an application or service principal. Its holder can sign in
  as the application, without MFA.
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
  scope:
    api.service: entra
    api.status: success
  selection_principal:
    api.operation: Add service principal credentials
  selection_application:
    api.operation|contains: Certificates and secrets management
  filter_platform:
    user:
      - Managed Service Identity
      - Azure ESTS Service
      - Microsoft Azure AD Internal - Jit Provisioning
      - Windows Azure Service Management API
  filter_removal:
    entra.property: KeyDescription
    entra.new: '[]'
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Rotation of secrets
level: medium
---
title: 'Entra ID: federated credential added to an application'
id: 3fd0f779-fd56-5100-876b-5b6f3f448500
status: test
description: >
  An application now trusts the tokens of an external issuer. Whoever controls that issuer can sign
  in as the application.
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
      - Update application
      - Update service principal
    entra.property: FederatedIdentityCredentials
  condition: selection
falsepositives:
  - Setup of a CI pipeline
level: medium
---
title: 'Entra ID: application granted control of the tenant'
id: 6a81f0b8-3042-54c2-a403-da6df08e69db
status: test
description: >
  An application received a permission that can change roles, applications or policies, or open
  every mailbox. Anybody with its credentials has that power.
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
      - Add app role assignment to service principal
      - Add delegated permission grant
      - Consent to application
    entra.new|contains:
      - RoleManagement.ReadWrite.Directory
      - AppRoleAssignment.ReadWrite.All
      - Application.ReadWrite.All
      - Directory.ReadWrite.All
      - Domain.ReadWrite.All
      - Policy.ReadWrite.
      - UserAuthenticationMethod.ReadWrite.All
      - User.ReadWrite.All
      - full_access_as_app
      - Exchange.ManageAsApp
      - Sites.FullControl.All
  condition: selection
falsepositives:
  - Identity management and backup products
level: high
---
title: 'Entra ID: application granted access to mail or files'
id: b0ca468e-370d-54d0-9368-bf97acc3e7f4
status: test
description: >
  An application was allowed to read mail, files or chats. Consent phishing obtains such access,
  which survives a password change.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add app role assignment to service principal
      - Add delegated permission grant
      - Consent to application
    entra.new|contains:
      - Mail.Read
      - Mail.Send
      - MailboxSettings.ReadWrite
      - EWS.AccessAsUser.All
      - IMAP.AccessAsUser.All
      - Files.Read.All
      - Files.ReadWrite.All
      - Sites.Read.All
      - Sites.ReadWrite.All
      - Notes.Read.All
      - Chat.Read
  condition: selection
falsepositives:
  - Mail clients and productivity add-ins
level: medium
---
title: 'Entra ID: tenant-wide consent granted to an application'
id: bd22f8fb-b0d3-525f-9568-7dd0bd3da99e
status: test
description: >
  An administrator consented to an application for all users. It can then use its tokens on behalf
  of any account.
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
  selection_admin:
    api.operation: Consent to application
    ConsentContext.IsAdminConsent: 'true'
  selection_everyone:
    api.operation: Add delegated permission grant
    entra.new|contains: AllPrincipals
  condition: scope and 1 of selection_*
falsepositives:
  - Rollout of an approved application
level: low
---
title: 'Entra ID: consent to a risky application blocked'
id: d2184548-5845-597f-9278-5f0e67e9f581
status: test
description: >
  Entra ID stopped a user from consenting to an application that it considers risky. The user
  probably followed a consent phishing link.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.operation: Consent to application
    failure_status_reason|contains: RiskyApps
  condition: selection
falsepositives:
  - Unverified but legitimate applications
level: medium
---
title: 'Entra ID: API permissions of an application changed'
id: 10826aad-e35f-50fc-9b30-56fe5d69cf9f
status: test
description: >
  The permissions that an application requests were changed. Attackers extend a trusted application
  before they consent to it.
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
    api.operation: Update application
    entra.property: RequiredResourceAccess
  condition: selection
falsepositives:
  - Application development
level: low
---
title: 'Entra ID: owner added to an application'
id: 3804b9a7-3215-5daf-a5e3-784d786b3d45
status: test
description: >
  A principal became an owner of an application. Owners can add credentials and then act with its
  permissions.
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
    api.operation:
      - Add owner to application
      - Add owner to service principal
  condition: selection
falsepositives:
  - A newly registered application
  - A change of team
level: low
---
title: 'Entra ID: application registered'
id: 55281be4-2af6-5069-8f4c-460f6924df7d
status: test
description: >
  A new application was registered. Attackers register one as an identity that needs no MFA.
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
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Add application
  condition: selection
falsepositives:
  - Application development
level: low
---
title: 'Entra ID: redirect URI or audience of an application changed'
id: 4e451729-4fe8-5d65-b78b-9f5319cbd01c
status: test
description: >
  An application has a new reply address or now accepts other tenants. A hostile reply address
  receives the tokens of its users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation: Update application
    entra.property:
      - AppAddress
      - AvailableToOtherTenants
  condition: selection
falsepositives:
  - Application development
level: low
