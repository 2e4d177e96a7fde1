# Use of the root user, and persistence and privilege escalation through AWS IAM.
title: AWS root user signed in
id: 5a95314a-7a40-53ea-8ce0-7a484c71c0b1
status: test
description: >
  The root user signed in to the console. It has unrestricted access and is needed for only a few
  tasks.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName: ConsoleLogin
    userIdentity.type: Root
    responseElements.ConsoleLogin: Success
  condition: selection
falsepositives:
  - Billing and account recovery tasks
level: low
---
title: AWS root user changed resources
id: 22a243e2-a9d6-5937-bddd-68e01477e5a5
status: test
description: >
  The root user made a call that changes the account. Daily work should use roles, which policies
  can restrict.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    userIdentity.type: Root
    eventType: AwsApiCall
    readOnly: false
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Billing and account recovery tasks
level: low
---
title: AWS root credentials changed
id: 2f065976-6adc-5abc-9408-8e045aee1dae
status: test
description: >
  An access key was created for the root user, or its password, email address or MFA device was
  changed. This gives lasting and unrestricted access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_own:
    eventSource: iam.amazonaws.com
    eventName: [CreateAccessKey, DeactivateMFADevice]
    userIdentity.type: Root
    requestParameters.userName: null
  selection_named:
    eventSource: iam.amazonaws.com
    eventName: DeactivateMFADevice
    requestParameters.userName: AWS ROOT USER
  selection_recovery:
    userIdentity.type: Root
    eventName: [PasswordRecoveryCompleted, PasswordUpdated, EmailUpdated]
  selection_email:
    eventSource: account.amazonaws.com
    eventName: AcceptPrimaryEmailUpdate
  succeeded:
    api.status: success
  condition: 1 of selection_* and succeeded
falsepositives:
  - Planned rotation of root credentials
level: high
---
title: AWS root session started in a member account
id: 7b3be9d8-cc02-5481-b861-c019d707811a
status: test
description: >
  AssumeRoot was called for a member account. The session can delete bucket policies and recover the
  root password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: sts.amazonaws.com
    eventName: AssumeRoot
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  condition: selection and attempted and not filter_service
falsepositives:
  - Central removal of root credentials
level: medium
---
title: AWS console sign-in without MFA
id: 65ef8672-3167-568d-98e6-b50522cc1e4e
status: test
description: >
  An IAM user signed in to the console with only a password. A stolen password is enough to use this
  account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName: ConsoleLogin
    userIdentity.type: IAMUser
    responseElements.ConsoleLogin: Success
    additionalEventData.MFAUsed: 'No'
  condition: selection
falsepositives:
  - The first sign-in of a new user
level: low
---
title: AWS IAM user created manually
id: 31ea7c84-4af2-5160-b520-199503e3a152
status: test
description: >
  An IAM user was created outside infrastructure as code. A new user keeps working after stolen
  credentials are revoked.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: CreateUser
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Onboarding
level: low
---
title: AWS access key created for another user
id: cc4a679a-03a6-5e56-8153-6ee5bbaa4d7d
status: test
description: >
  A caller created long-term credentials for a different IAM user. Attackers do this to keep access
  or to gain that user's permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName:
      - CreateAccessKey
      - CreateServiceSpecificCredential
      - UploadSSHPublicKey
      - UploadSigningCertificate
    requestParameters.userName|exists: true
  manual:
    api.status: success
    caller_type: user
  filter_self:
    requestParameters.userName|fieldref: userIdentity.userName
  condition: selection and manual and not filter_self
falsepositives:
  - Setup of service users
level: low
---
title: AWS console password set for an IAM user
id: e8b6f923-74aa-5bfc-99d1-ecbf54a0bb0b
status: test
description: >
  A console password was created or replaced without the old one. The caller can then sign in as
  that user.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [CreateLoginProfile, UpdateLoginProfile]
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - Onboarding
  - Password resets
level: low
---
title: AWS administrator policy attached
id: 620bd6d1-5375-581a-8a78-70db9e870adc
status: test
description: >
  A managed policy that gives full control of the account or of IAM was attached to a user, group or
  role.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [AttachUserPolicy, AttachGroupPolicy, AttachRolePolicy]
    requestParameters.policyArn|endswith: [':policy/AdministratorAccess', ':policy/IAMFullAccess']
  attempted:
    api.status: [success, denied]
  filter_service:
    caller_type: service
  filter_administrator: # reported by its own rule
    api.status: success
    sessionCredentialFromConsole: 'true'
    userIdentity.sessionContext.attributes.mfaAuthenticated: 'true'
    window.api.new_network: 0
  condition: selection and attempted and not 1 of filter_*
falsepositives:
  - Setup of an administrator or a deployment role
level: medium
---
title: AWS IAM policy allows all actions
id: f8e61a4b-e30b-592f-8783-187c256eb7d1
status: test
description: >
  An inline or customer managed policy allows every action, or every IAM action. Its holder is in
  effect an administrator.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [PutUserPolicy, PutGroupPolicy, PutRolePolicy, CreatePolicy, CreatePolicyVersion]
    requestParameters.policyDocument|re:
      - '"Allow"[^{}]*"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"'
      - '"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"[^{}]*"Allow"'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  filter_administrator: # reported by its own rule
    api.status: success
    sessionCredentialFromConsole: 'true'
    userIdentity.sessionContext.attributes.mfaAuthenticated: 'true'
    window.api.new_network: 0
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Permissions boundaries that allow everything and then deny some actions
level: medium
---
title: AWS IAM user granted permissions to itself
id: 51d64c1d-587b-5306-8623-7b5d62a50363
status: test
description: >
  An IAM user attached a policy to itself or joined a group, or tried to. This is a common way to
  escalate privileges.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [AttachUserPolicy, PutUserPolicy, AddUserToGroup]
    requestParameters.userName|fieldref: userIdentity.userName
  attempted:
    api.status: [success, denied]
  condition: selection and attempted
falsepositives:
  - Administrators of small accounts
level: medium
---
title: AWS IAM user added to an administrator group
id: 013e7b2a-0410-59b5-9509-0882022d357f
status: test
description: >
  A user was added to a group whose name suggests administrative permissions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: AddUserToGroup
    requestParameters.groupName|contains: admin
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Onboarding of administrators
level: low
---
title: AWS permissions boundary removed or policy rolled back
id: 92d2f20f-baa0-515e-ac70-c9ce28e39b0e
status: test
description: >
  A permissions boundary was removed, or another version of a policy became the default. Both can
  widen access without a new grant.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName:
      - DeleteUserPermissionsBoundary
      - DeleteRolePermissionsBoundary
      - SetDefaultPolicyVersion
  manual:
    api.status: success
    caller_type: user
  condition: selection and manual
falsepositives:
  - IAM administration
level: low
---
title: AWS role can be assumed by any account
id: 64d96541-d5d6-5f89-ae90-9dc5eb615d78
status: test
description: >
  A role's trust policy allows every principal and has no condition. Any AWS account can assume the
  role.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [CreateRole, UpdateAssumeRolePolicy]
  trust_new:
    requestParameters.assumeRolePolicyDocument|re:
      - '"Allow"[^{}]*"Principal"\s*:\s*(\{\s*"AWS"\s*:\s*)?(\[\s*)?"\*"'
      - '"Principal"\s*:\s*("\*"|\{\s*"AWS"\s*:[\s\[]*"\*"[\s\]]*\})[^{}]*"Allow"'
  trust_changed:
    requestParameters.policyDocument|re:
      - '"Allow"[^{}]*"Principal"\s*:\s*(\{\s*"AWS"\s*:\s*)?(\[\s*)?"\*"'
      - '"Principal"\s*:\s*("\*"|\{\s*"AWS"\s*:[\s\[]*"\*"[\s\]]*\})[^{}]*"Allow"'
  succeeded:
    api.status: success
  filter_condition:
    requestParameters|re|i: >-
      (?x) "(ForAnyValue:)?((String|Arn)(Equals|Like)(IgnoreCase)?|IpAddress)\\?"[^{}"]*\{[^{}]*
      :(Source(Arn|Account|Owner|Org[a-z]+|Vpce?|Ip)|Principal(Arn|Account|Org[a-z]+)|userid|
      CallerAccount|DataAccessPointAccount)\\?"[^"]*"(o-|vpc|aroa|aida|[1-9]|0[0-9]|
      arn:[^"]*(:[0-9]+:|:::[a-z0-9]))
  condition: selection and 1 of trust_* and succeeded and not filter_condition
falsepositives:
  - Mistakes in test accounts
level: high
---
title: AWS role trust granted to an account or principal manually
id: b35409ee-3a74-542c-beb2-927687a27023
status: test
description: >
  A role was created or changed outside infrastructure as code so that an AWS account, user or role
  can assume it. Trust in an attacker's account is a backdoor that needs no credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_created:
    eventSource: iam.amazonaws.com
    eventName: CreateRole
    requestParameters.assumeRolePolicyDocument|contains: '"AWS"'
  selection_changed:
    eventSource: iam.amazonaws.com
    eventName: UpdateAssumeRolePolicy
    requestParameters.policyDocument|contains: ['"AWS"', '"Federated"']
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Cross-account roles for vendors and other teams
level: low
---
title: AWS identity provider added or changed
id: ef8f69a1-944e-5f70-9378-9658b1bf4587
status: test
description: >
  A SAML or OIDC provider, or the identity source of Identity Center, was changed outside
  infrastructure as code. Its owner can sign in to every role that trusts it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_iam:
    eventSource: iam.amazonaws.com
    eventName:
      - CreateSAMLProvider
      - UpdateSAMLProvider
      - CreateOpenIDConnectProvider
      - AddClientIDToOpenIDConnectProvider
      - UpdateOpenIDConnectProviderThumbprint
  selection_sso:
    eventSource: sso.amazonaws.com
    eventName: [CreateTrustedTokenIssuer, AssociateDirectory]
  selection_sso_directory:
    eventSource: sso-directory.amazonaws.com
    eventName:
      - EnableExternalIdPConfigurationForDirectory
      - UpdateExternalIdPConfigurationForDirectory
  manual:
    api.status: success
    caller_type: user
  tool:
    api.status: success
    caller_type: automation
    userAgent|contains:
      - Terraform
      - OpenTofu
      - Pulumi
  # The caller chooses its user agent, which counts only from a known network and client.
  unfamiliar:
    - window.api.new_network: 1
    - window.api.new_user_agent: 1
  condition: 1 of selection_* and (manual or (tool and unfamiliar))
falsepositives:
  - Setup of single sign-on or CI
  - Certificate rotation
level: medium
---
title: AWS Roles Anywhere trust anchor added
id: b2981f9d-f809-5e94-8c4c-b054fd696568
status: test
description: >
  A certificate authority was registered with IAM Roles Anywhere. Certificates from it can be
  exchanged for role credentials from outside AWS.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: rolesanywhere.amazonaws.com
    eventName: [CreateTrustAnchor, UpdateTrustAnchor]
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Setup of on-premises workloads
level: medium
---
title: AWS federation token issued with full permissions
id: f1e6b97c-06cd-5d71-a0d8-1c12c91b0ea2
status: test
description: >
  GetFederationToken was called with an unrestricted session policy. The session can open the
  console, and outlives deactivation of the access key.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: sts.amazonaws.com
    eventName: GetFederationToken
  scope_inline:
    requestParameters.policy|re: '"Action"\s*:\s*(\[[^\]]*)?"(\*|\*:\*|iam:\*)"'
  scope_managed:
    requestParameters.policyArns.arn|endswith: /AdministratorAccess
  succeeded:
    api.status: success
  condition: selection and 1 of scope_* and succeeded
falsepositives:
  - Credential helpers that open the console
level: medium
---
title: AWS MFA device or password policy removed
id: 87fc2ecf-77ad-5868-b24c-896e401a3cfd
status: test
description: >
  An MFA device was deactivated, or the account's password policy was deleted. A password alone may
  then be enough to sign in.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection_iam:
    eventSource: iam.amazonaws.com
    eventName: [DeactivateMFADevice, DeleteAccountPasswordPolicy]
  selection_sso_directory:
    eventSource: sso-directory.amazonaws.com
    eventName: DeleteMfaDeviceForUser
  manual:
    api.status: success
    caller_type: user
  condition: 1 of selection_* and manual
falsepositives:
  - Replacement of a lost device
  - Offboarding
level: low
---
title: AWS quarantined an exposed access key
id: d1db7f32-0848-552c-9f38-5daad526e95b
status: test
description: >
  The AWSCompromisedKeyQuarantine policy was attached to a principal. AWS does this when it finds an
  access key in public.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventSource: iam.amazonaws.com
    eventName: [AttachUserPolicy, AttachRolePolicy]
    requestParameters.policyArn|contains: AWSCompromisedKeyQuarantine
  condition: selection
falsepositives:
  - Incident response exercises
level: high
---
title: AWS root user signed in from a new address
id: 55e15ee0-cd6c-57dd-b259-29c0c10c79aa
status: test
description: >
  The root user signed in to the console from an address that none of its earlier sign-ins came
  from. Its password may be stolen.
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    eventName: ConsoleLogin
    userIdentity.type: Root
    responseElements.ConsoleLogin: Success
  unfamiliar:
    - window.auth.new_source_for_user: 1
    - window.first_seen.network: 2 # root rarely signs in often enough to have a baseline
  condition: selection and unfamiliar
falsepositives:
  - An owner who travels, or whose address changed
level: medium
