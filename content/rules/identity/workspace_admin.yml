# Rules for the Google Workspace Admin console.
title: 'Google Workspace: super administrator granted'
id: 8b3c58fe-23f1-5186-9970-d085ddbf907c
status: test
description: >
  An account was given full control of the Workspace domain.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection_privilege:
    eventName: GRANT_ADMIN_PRIVILEGE
  selection_role:
    eventName: ASSIGN_ROLE
    role_name: _SEED_ADMIN_ROLE
  condition: 1 of selection_*
falsepositives:
  - A new administrator
level: high
---
title: 'Google Workspace: administrator role assigned or extended'
id: ed9226e3-9c7e-5fe6-8d47-54967fd57cee
status: test
description: >
  An account received an administrator role, or a role gained privileges.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - ASSIGN_ROLE
      - CREATE_ROLE
      - ADD_PRIVILEGE
      - GRANT_DELEGATED_ADMIN_PRIVILEGES
  condition: selection
falsepositives:
  - Delegation of administration
level: low
---
title: 'Google Workspace: administrator role removed'
id: 83ce8654-d1fb-51de-b19b-1dc0f07cd3ca
status: test
description: >
  An account lost an administrator role. Attackers remove other administrators so that no one can
  evict them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - REVOKE_ADMIN_PRIVILEGE
      - UNASSIGN_ROLE
      - DELETE_ROLE
  condition: selection
falsepositives:
  - An administrator who leaves or changes jobs
level: low
---
title: 'Google Workspace: user created'
id: a6479aa3-351d-5b0e-8a54-b923def1ddd3
status: test
description: >
  An account was created or restored. Attackers create accounts to keep access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - CREATE_USER
      - UNDELETE_USER
  condition: selection
falsepositives:
  - Onboarding
level: low
---
title: 'Google Workspace: domain-wide delegation granted'
id: 9e07cfaa-a2e9-5bc7-a437-7817a2791833
status: test
description: >
  An API client may now act as any user of the domain within its scopes, without their consent.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName: AUTHORIZE_API_CLIENT_ACCESS
  condition: selection
falsepositives:
  - Backup and migration products
level: high
---
title: 'Google Workspace: third-party application trusted'
id: 1c3b2712-7df1-5296-8fa7-8032850d075e
status: test
description: >
  An application was installed or trusted for the domain, or unblocked. It can then obtain tokens
  for restricted data.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1550.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - ADD_TO_TRUSTED_OAUTH2_APPS
      - ADD_APPLICATION
      - ADD_APPLICATION_TO_WHITELIST
      - REMOVE_FROM_BLOCKED_OAUTH2_APPS
      - UNBLOCK_ALL_THIRD_PARTY_API_ACCESS
  condition: selection
falsepositives:
  - Rollout of an approved application
level: low
---
title: 'Google Workspace: 2-step verification no longer enforced'
id: 3fc67e37-e217-5b99-9255-5f7b73fd0484
status: test
description: >
  2-step verification was made optional or unavailable for an organizational unit.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - ENFORCE_STRONG_AUTHENTICATION
      - ALLOW_STRONG_AUTHENTICATION
    new_value: 'false'
  same_event: # one record can hold several events, whose members come in any order
    - events|re|i: &turned_off
        - '"(ENFORCE|ALLOW)_STRONG_AUTHENTICATION"[^{}]*\[[^\]]*"NEW_VALUE"[^{}]*"false"'
        - '"(ENFORCE|ALLOW)_STRONG_AUTHENTICATION"[^{}]*\[[^\]]*"false"[^{}]*"NEW_VALUE"'
        - '"NEW_VALUE"[^{}]*"false"[^\]]*\][^{}]*"(ENFORCE|ALLOW)_STRONG_AUTHENTICATION"'
        - '"false"[^{}]*"NEW_VALUE"[^\]]*\][^{}]*"(ENFORCE|ALLOW)_STRONG_AUTHENTICATION"'
    - protoPayload.metadata.event|re|i: *turned_off
  condition: selection and same_event
falsepositives:
  - An exception for a group of users
level: high
---
title: 'Google Workspace: 2-step verification of a user bypassed'
id: 2ce2406e-6e79-569a-b860-760771c02a19
status: test
description: >
  An administrator turned off 2-step verification or login challenges for an account, or obtained
  its backup codes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - TURN_OFF_2_STEP_VERIFICATION
      - GENERATE_2SV_SCRATCH_CODES
      - UNBLOCK_USER_SESSION
      - UNENROLL_USER_FROM_STRONG_AUTH
      - UNENROLL_USER_FROM_TITANIUM
  condition: selection
falsepositives:
  - A lost or replaced phone
level: medium
---
title: 'Google Workspace: single sign-on settings changed'
id: 0d12db86-7fac-5e7b-8560-19390898bc73
status: test
description: >
  The identity provider of the domain was changed. Whoever controls it can sign in as its users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - CHANGE_SSO_SETTINGS
      - TOGGLE_SSO_ENABLED
      - INBOUND_SSO_PROFILE_CREATED
      - INBOUND_SSO_PROFILE_UPDATED
  condition: selection
falsepositives:
  - Migration to another provider
  - Renewal of a certificate
level: high
---
title: 'Google Workspace: domain added or trusted'
id: 3fcaa465-17fc-55ab-ab21-42c68984a3b4
status: test
description: >
  A domain was added to the account or to the list of trusted domains. Its users are exempt from
  sharing restrictions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - ADD_TRUSTED_DOMAINS
      - ADD_SECONDARY_DOMAIN
      - ADD_DOMAIN_ALIAS
  condition: selection
falsepositives:
  - A new partner or brand
level: low
---
title: 'Google Workspace: access or password policy changed'
id: c8344bc8-c004-59ed-b8f1-0bd1cc67a7c7
status: test
description: >
  Context-aware access, session length, password rules or access for less secure apps was changed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.009
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection_event:
    eventName:
      - TOGGLE_CAA_ENABLEMENT
      - CHANGE_CAA_APP_ASSIGNMENTS
      - CHANGE_SESSION_LENGTH
      - WEAK_PROGRAMMATIC_LOGIN_SETTINGS_CHANGED
      - CHANGE_ALLOWED_TWO_STEP_VERIFICATION_METHODS
  selection_setting:
    setting_name|startswith:
      - ContextAwareAccess
      - Password Management
  condition: 1 of selection_*
falsepositives:
  - A policy review
level: low
---
title: 'Google Workspace: mail monitor or mailbox export created'
id: ea2a4ef6-41cc-5983-bffc-df85627af308
status: test
description: >
  An administrator began to copy the mail of another account, or requested an export of its mailbox.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - CREATE_EMAIL_MONITOR
      - REQUEST_MAILBOX_DUMP
  condition: selection
falsepositives:
  - Legal and compliance work
level: high
---
title: 'Google Workspace: mail routing changed'
id: 5b0c2e69-7a65-573f-9d62-2c29bb47261a
status: test
description: >
  A Gmail routing or compliance rule was created or changed. Such a rule can copy the mail of the
  whole domain.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - CREATE_GMAIL_SETTING
      - CHANGE_GMAIL_SETTING
    setting_name|contains:
      - ROUTING
      - MESSAGE_SECURITY_RULE
      - CONTENT_COMPLIANCE
      - DOMAIN_DEFAULT
      - ALIAS_TABLE
  condition: selection
falsepositives:
  - A new mail gateway
level: medium
---
title: 'Google Workspace: data export or transfer started'
id: 6bb970aa-3a3f-5833-ae44-555383c0d526
status: test
description: >
  An export of all data of the organization was started, or the files of one account were
  transferred to another.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - CUSTOMER_TAKEOUT_CREATED
      - CREATE_DATA_TRANSFER_REQUEST
      - TRANSFER_DOCUMENT_OWNERSHIP
  condition: selection
falsepositives:
  - Offboarding
  - Migration
level: medium
---
title: 'Google Workspace: alert or activity rule removed'
id: 9d159806-9e59-513e-85c4-c00077189c72
status: test
description: >
  A rule that alerts administrators was deleted.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - DELETE_ALERT
      - DELETE_RULE
      - ALERT_CENTER_BATCH_DELETE_ALERTS
  condition: selection
falsepositives:
  - Tuning of alerts
level: medium
---
title: 'Google Workspace: list of users downloaded'
id: 6889a1cb-198f-5446-8905-e42cfa04332e
status: test
description: >
  The list of all accounts or groups was exported. Attackers use it to choose their next targets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - DOWNLOAD_USERLIST_CSV
      - DOWNLOAD_USERLIST
      - GROUP_LIST_DOWNLOAD
  condition: selection
falsepositives:
  - Audits
level: low
---
title: 'Google Workspace: user suspended or deleted'
id: bacf6747-fc3f-5072-afbd-a8330f6a780e
name: workspace_user_removed
status: test
description: >
  An account was suspended or deleted. This is a building block for a correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: gcp
  service: google_workspace.admin
detection:
  selection:
    eventName:
      - DELETE_USER
      - SUSPEND_USER
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Google Workspace: mass removal of users'
id: 817687ea-ca62-5ffd-96b6-9fbd9d8bbcd8
status: test
description: >
  One administrator suspended or deleted at least 20 accounts in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - workspace_user_removed
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A cleanup or a faulty synchronization
level: high
