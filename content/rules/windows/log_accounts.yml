# Account creation and manipulation in the Security log.
title: Local Windows account created
id: cb62adee-da38-4f15-b0c6-1767e79c64f2
status: test
description: >
  A user created a local account. Attackers create accounts to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4720
    HomeDirectory: '%%1793'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_hidden:
    TargetUserName|endswith: '$'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    TargetSid|endswith: '-502'
  condition: selection and not 1 of filter_*
falsepositives:
  - Installers that create a service account
  - Computer provisioning
level: low
---
title: Domain account created
id: 0d93aeee-6855-4f1b-89f2-d6ab099510f1
status: test
description: >
  A user created a domain account. Attackers create accounts to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4720
  filter_local:
    HomeDirectory: '%%1793'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_hidden:
    TargetUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - New employees
  - New service accounts
level: low
---
title: New account with an administrator-like name
id: 6042996f-3627-42d5-a9fe-ad3bb15c66d1
status: test
description: >
  An account was created with a name such as admin or krbtgt. Attackers choose such names to blend
  in.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4720
    TargetUserName|contains:
      - admin
      - adm-
      - adm_
      - adm.
      - -adm
      - _adm
      - .adm
      - krbtgt
      - root
  filter_machine:
    SubjectUserName|endswith: '$'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    TargetSid|endswith: '-502'
  condition: selection and not 1 of filter_*
falsepositives:
  - A second account for a new administrator
level: low
---
title: User account disguised as a computer account
id: 62231da4-d759-475b-9a3f-e0113f6cd9fb
status: test
description: >
  A user account was created with a name that ends in $. Such accounts are omitted from user lists
  and mistaken for computers.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4720
    TargetUserName|endswith: '$'
  filter_homegroup:
    TargetUserName: HomeGroupUser$
    SubjectUserName|endswith: '$'
  filter_trust:
    UserAccountControl|contains: '%%2086'
  condition: selection and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: Computer account created by a user account
id: a0cded68-2a9e-4893-8d78-b3836699eb6a
status: test
description: >
  A user created a computer account. By default any user may create ten, which enables delegation
  and certificate attacks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4741
  filter_machine:
    SubjectUserName|endswith: '$'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    PrimaryGroupId: 516
  condition: selection and not 1 of filter_*
falsepositives:
  - Computers that join the domain
level: low
---
title: Right to add domain computers used (SeMachineAccountPrivilege)
id: a9b00329-7d82-46c0-8aeb-b2bbadbf7c6d
status: test
description: >
  An unprivileged user exercised the right to add computers to the domain. The noPac attack begins
  in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4673
    PrivilegeList|contains: SeMachineAccountPrivilege
  condition: selection
falsepositives:
  - Users who join their own computers to the domain
level: medium
---
title: Account created and deleted within an hour
id: 91e53ffd-ee9a-47c8-813f-13d912b98215
status: test
description: >
  A new account was enabled, and deleted soon after its creation. Attackers remove temporary
  accounts to cover their tracks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_account_created
    - windows_account_enabled
    - windows_account_deleted
  group-by:
    - TargetSid
  timespan: 1h
falsepositives:
  - Tests by administrators
level: medium
---
title: User or computer account created
id: 112ec235-e8a5-424c-8610-e1ce6b33d66f
name: windows_account_created
status: test
description: >
  An account was created. This is a building block for the short-lived account correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4720
      - 4741
  condition: selection
falsepositives:
  - Every new account
level: informational
---
title: User or computer account enabled
id: f843cda7-51f1-49c9-aa44-7dc7c5b927f4
name: windows_account_enabled
status: test
description: >
  An account was enabled. This is a building block for the short-lived account correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4722
  condition: selection
falsepositives:
  - Any new account
level: informational
---
title: User or computer account deleted
id: 03f27444-d10b-4492-9da0-23c52a91b5a9
name: windows_account_deleted
status: test
description: >
  An account was deleted. This is a building block for the short-lived account correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4726
      - 4743
  # Windows runs its first-boot screens under a temporary account.
  filter_setup:
    TargetUserName|re: '^defaultuser\d+$'
    SubjectUserSid: S-1-5-18
  condition: selection and not filter_setup
falsepositives:
  - Employees who leave
level: informational
---
title: Account disabled or deleted, or its password reset
id: a44ae1fa-f0cb-4c1d-b715-aa7921f0de9c
name: windows_account_taken
status: test
description: >
  An account was disabled or deleted, or its password was reset. This is a building block for the
  mass access removal correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4724
      - 4725
      - 4726
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Employees who leave or forget their password
level: informational
---
title: Mass account disabling, deletion or password reset by one account
id: 710bfc38-7955-4c91-b3df-87db95955f9c
status: test
description: >
  One account disabled, deleted or reset at least ten others in ten minutes. Attackers lock out
  users and responders in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_account_taken
  group-by:
    - SubjectUserSid
  timespan: 10m
  condition:
    field: TargetSid
    gte: 10
falsepositives:
  - Cleanup of unused accounts
  - The end of a school year
level: medium
---
title: User account renamed
id: f06c478f-697e-4f96-8d43-eb3cdf0c97dd
status: test
description: >
  A user account was renamed. It keeps its rights, but searches for the old name no longer find it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4781
  filter_machine:
    OldTargetUserName|endswith: '$'
  # Setup renames the built-in accounts and groups to the names that they already have.
  filter_unchanged:
    NewTargetUserName|fieldref: OldTargetUserName
  condition: selection and not 1 of filter_*
falsepositives:
  - Name changes
  - A new naming convention
level: low
---
title: Account renamed to an administrator-like name
id: 752357a9-053e-45c5-9108-b6e5506f40e0
status: test
description: >
  An ordinary account was given a name such as admin or krbtgt. Attackers choose such names to blend
  in.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4781
    NewTargetUserName|contains:
      - admin
      - adm-
      - adm_
      - -adm
      - _adm
      - krbtgt
      - root
  filter_before:
    OldTargetUserName|contains:
      - adm
      - root
  filter_machine:
    OldTargetUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - Conversion to an administrative account
level: medium
---
title: sAMAccountName spoofing (noPac, CVE-2021-42278)
id: 6c116002-e6f4-4960-8fb6-c13af92596ec
status: test
description: >
  A computer account was renamed to a name without the trailing $. With a domain controller's name,
  it can obtain tickets as that controller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4781
    OldTargetUserName|endswith: '$'
  filter_machine:
    NewTargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Unlikely
level: high
---
title: Password changed by another account
id: e20120a1-c340-4742-a4af-a2b6c42a0b48
status: test
description: >
  One account changed the password of another, which requires the old password or its hash. Tools
  such as Mimikatz do this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4723
  filter_owner:
    SubjectUserName|fieldref: TargetUserName
  filter_system:
    SubjectUserSid:
      - S-1-5-7
      - S-1-5-18
      - S-1-5-20
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - Self-service password portals
level: medium
---
title: Password reset by another account
id: 8510d47d-af02-47ae-b1aa-50d9d65ffde2
status: test
description: >
  A user reset the password of another account. Attackers with this right can take over the account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4724
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_owner:
    SubjectUserName|fieldref: TargetUserName
  filter_krbtgt:
    TargetSid|endswith: '-502'
  condition: selection and not 1 of filter_*
falsepositives:
  - Help desk resets
level: low
---
title: Krbtgt password reset
id: bb90f046-a3de-4895-bad4-c6e810fb561f
status: test
description: >
  The password of krbtgt, which protects all Kerberos tickets, was reset. Outside a planned
  rotation, this suggests a domain compromise.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4724
    TargetSid|endswith: '-502'
  condition: selection
falsepositives:
  - Scheduled rotation
level: medium
---
title: DSRM password set
id: be59312d-d865-450d-95b1-957e28e6197d
status: test
description: >
  The Directory Services Restore Mode password of a domain controller was set. It gives access to
  ntds.dit and a backdoor outside the domain's accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4794
  condition: selection
falsepositives:
  - Domain controller setup
  - Password rotation
level: high
---
title: Built-in Guest or Administrator account enabled
id: 7a1b6f1f-4dac-4669-8543-8e9c3a6a44a5
status: test
description: >
  A built-in account that is usually disabled was enabled. Attackers reuse these accounts as
  backdoors.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1078.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4722
    TargetSid|endswith:
      - '-500'
      - '-501'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Computer provisioning
level: medium
---
title: Account restricted to DES encryption
id: 2b8b9f11-b9de-4d90-9070-fd0dde4ddb23
status: test
description: >
  An account was set to use only DES for Kerberos. Its tickets can then be cracked within hours.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4738
      - 4742
    UserAccountControl|contains: '%%2095'
  condition: selection
falsepositives:
  - Very old applications
level: medium
---
title: Kerberos pre-authentication disabled (AS-REP roasting)
id: df2fc4f3-43e0-421a-aa86-3e50f321a3ec
status: test
description: >
  Pre-authentication was disabled for an account. Anyone can then request data that reveals its
  password to offline cracking.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    UserAccountControl|contains: '%%2096'
  condition: selection
falsepositives:
  - Legacy applications with partial Kerberos support
level: medium
---
title: Password requirement removed from an account
id: 96b2261d-ed6c-4e49-8835-347dd8b3f883
status: test
description: >
  The PASSWD_NOTREQD flag was set on an existing account, which allows an empty password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    UserAccountControl|contains: '%%2082'
  condition: selection
falsepositives:
  - Legacy account creation scripts
level: medium
---
title: Reversible password encryption enabled
id: b5630bd4-765b-4940-aa67-62e505a16ff5
status: test
description: >
  An account was set to store its password with reversible encryption. The plaintext can then be
  recovered from a domain controller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    UserAccountControl|contains: '%%2091'
  condition: selection
falsepositives:
  - Legacy dial-in and web authentication protocols
level: medium
---
title: Account password set to never expire
id: 39b7aeab-4132-4ebe-883a-b86e7edc698d
status: test
description: >
  An account's password no longer expires. Attackers set this to keep a stolen password valid.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    UserAccountControl|contains: '%%2089'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Service accounts
level: low
---
title: Unconstrained delegation enabled
id: 047f299c-eca8-49a1-b96d-f0f3bbfb4481
status: test
description: >
  An account was trusted for delegation to any service. It then caches the ticket of every user who
  connects, including domain administrators.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4738
      - 4742
      - 4741
    UserAccountControl|contains: '%%2093'
  filter_controller:
    UserAccountControl|contains: '%%2088'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    NewUacValue: '0x2100'
  condition: selection and not 1 of filter_*
falsepositives:
  - Legacy web servers that impersonate users
level: high
---
title: Constrained delegation configured
id: aa295b35-3668-4b1d-ad1c-b2b5a0fd5f15
status: test
description: >
  An account was allowed to impersonate users to specific services. Attackers abuse this for
  privilege escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_list:
    EventID:
      - 4738
      - 4742
    AllowedToDelegateTo|contains: /
  selection_any_protocol:
    EventID:
      - 4738
      - 4742
    UserAccountControl|contains: '%%2098'
  condition: 1 of selection_*
falsepositives:
  - Web servers in front of databases
level: medium
---
title: Computer account SPN changed by a user
id: 9519c956-3e1b-4da1-a57b-006f47512d59
status: test
description: >
  A user changed the service principal names of a computer, which normally manages them itself. This
  can prepare ticket abuse or DCShadow.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4742
    ServicePrincipalNames|contains: /
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_system:
    SubjectUserSid:
      - S-1-5-7
      - S-1-5-18
  condition: selection and not 1 of filter_*
falsepositives:
  - Setup of databases and web servers
  - Kerberos troubleshooting
level: low
---
title: 'DCShadow: domain controller SPNs added to a computer'
id: cd5a95e8-e432-4223-9891-b31c2a82b138
status: test
description: >
  A computer received the SPNs that domain controllers use for replication. A rogue controller can
  change the directory with little logging.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4742
    ServicePrincipalNames|contains:
      - E3514235-4B06-11D1-AB04-00C04FC2DCD2/
      - GC/
  selection_attribute:
    EventID: 5136
    OperationType: '%%14674'
    AttributeLDAPDisplayName: servicePrincipalName
    AttributeValue|startswith:
      - 'E3514235-4B06-11D1-AB04-00C04FC2DCD2/'
      - 'GC/'
  filter_machine:
    SubjectUserName|endswith: '$'
  # A rename lists all SPNs again. Those of a real controller include SYSVOL replication.
  controller:
    ServicePrincipalNames|contains|all:
      - ._msdcs.
      - Dfsr-12F9A27C-BF97-4787-9364-D31B6C55EB04/
  renamed:
    - SamAccountName|endswith: $
    - DnsHostName|contains: .
  condition: 1 of selection* and not filter_machine and not (controller and renamed)
falsepositives:
  - Promotion of a domain controller
level: high
---
title: Computer account password set anonymously
id: e7fc2c3b-8e5b-4d71-b2b5-a71d8d09585b
name: windows_anonymous_password
status: test
description: >
  A computer account's password was set anonymously. Zerologon (CVE-2020-1472) does this, but so
  does Windows, so the event is high only together with a Netlogon failure.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4742
    SubjectUserSid: S-1-5-7
  filter_password:
    PasswordLastSet: '-'
  condition: selection and not filter_password
falsepositives:
  - Promotion of a domain controller
level: low
---
title: 'Zerologon: Netlogon failure and anonymous password change'
id: 49a390be-68ce-4d8c-aa07-e142a8e54674
status: test
description: >
  A domain controller refused a Netlogon authentication and set a computer's password anonymously
  within two minutes. Zerologon fails many times before it succeeds.
author: Watchfire
date: 2026-12-31
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.hostile
correlation:
  type: temporal
  rules:
    - windows_channel_refused
    - windows_anonymous_password
  group-by:
    - Computer
  timespan: 2m
  generate: true
falsepositives:
  - Repair of a computer that lost its trust relationship
level: high
---
title: SID history added to an account
id: 30ebf8c4-714b-4fc2-b132-a776159a4bd0
status: test
description: >
  Another account's SID was added to an account's history, which grants all rights of that account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4765
      - 4766
  selection_account:
    EventID:
      - 4738
      - 4742
    SidHistory|contains: S-1-5-
  condition: 1 of selection*
falsepositives:
  - Domain migrations
level: high
---
title: User's primary group changed to a privileged domain group
id: 058f7734-d9b4-4678-9d90-ebce5e535168
status: test
description: >
  A user's primary group was set to a privileged group. Many membership listings omit such users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    PrimaryGroupId:
      - 512
      - 518
      - 519
      - 520
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: User logon script changed
id: 93f35370-e6ae-46de-8956-a5608e7b0312
status: test
description: >
  The logon script of an account was set. It runs at each logon and can provide persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1037.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    ScriptPath|contains: .
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Manual account setup
level: low
---
title: Account protection removed (smart card, delegation or Protected Users)
id: 4b46f4e2-61db-46e3-aed5-fa7e9714c40c
status: test
description: >
  An account no longer needs a smart card, can now be delegated or has left Protected Users. Its
  credentials become easier to steal and reuse.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4738
    UserAccountControl|contains:
      - '%%2060'
      - '%%2062'
  selection_group:
    EventID: 4729
    TargetSid|endswith: '-525'
  condition: 1 of selection*
falsepositives:
  - Support staff who work around a logon problem
level: low
---
title: Computer account given domain controller status by a user
id: 939b0d96-9280-462d-9ab4-195858525b7a
status: test
description: >
  A user marked an existing computer account as a domain controller. The account can then replicate
  every password hash.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4742
    UserAccountControl|contains: '%%2088'
  selection_group:
    EventID: 4742
    PrimaryGroupId:
      - 512
      - 516
      - 519
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - Promotion of a domain controller
level: medium
---
title: User account created by SYSTEM
id: 0d9a2b9c-61f3-4609-803c-9c523a47e452
status: test
description: >
  A process that runs as SYSTEM created a user account. Attackers do this after an exploit or
  through a remote service.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4720
    SubjectUserSid: S-1-5-18
  filter_windows:
    TargetUserName|startswith:
      - defaultuser
      - WDAGUtilityAccount
      - WsiAccount
      - DefaultAccount
      - WLapsAdmin
  filter_hidden:
    TargetUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - Software setup
  - Device management and provisioning
level: low
