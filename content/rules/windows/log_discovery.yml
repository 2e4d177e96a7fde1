# Enumeration of accounts, groups and policies. These events require the matching audit policy.
title: Privileged domain group queried through SAMR
id: e3284ff3-e332-4e40-a4aa-da3abff4be0c
status: test
description: >
  A privileged domain group was opened in the SAM, as happens when its members are listed. Attackers
  target these accounts next.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_GROUP
    ObjectName|endswith:
      - '-512'
      - '-516'
      - '-518'
      - '-519'
      - '-520'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
level: low
---
title: Local group queried through SAMR
id: b350bf0a-d46b-49c9-b503-858bc89534bd
name: windows_local_group
status: test
description: >
  A local group was opened in the SAM. This is a building block for the group enumeration
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_ALIAS
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Permission listings
level: informational
---
title: Enumeration of many local groups through SAMR
id: 7a3e59a3-3d0b-4c38-8a32-60897b9aa791
status: test
description: >
  One user opened at least ten local groups within a minute. Tools such as BloodHound enumerate
  groups to find attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_local_group
  group-by:
    - SubjectUserSid
    - Computer
  timespan: 1m
  condition:
    field: ObjectName
    gte: 10
falsepositives:
  - Inventory tools
level: medium
---
title: User account queried through SAMR
id: e4148226-f93a-4ad5-9ca5-ee43f0e111ae
name: windows_account_looked_up
status: test
description: >
  A user account was opened in the SAM. This is a building block for the account enumeration
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_USER
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
level: informational
---
title: Enumeration of many accounts through SAMR
id: 70d03a00-3ef4-42ee-953d-dec8397e83ba
status: test
description: >
  One user opened at least ten accounts within a minute. Attackers collect account names for
  password spraying.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_account_looked_up
  group-by:
    - SubjectUserSid
    - Computer
  timespan: 1m
  condition:
    field: ObjectName
    gte: 10
falsepositives:
  - Inventory tools
level: medium
---
title: Password policy discovery through SAMR
id: e305797c-ee75-43a1-a9c6-088a415edbe4
status: test
description: >
  The domain object was opened with the right to read its password and lockout policy. Attackers use
  the policy to tune password spraying.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1201
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_DOMAIN
    AccessList|contains: '%%5392'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Tools that list accounts
level: low
---
title: Active Directory group object read
id: c8cec4b9-dd41-4a77-8f46-93aacb602697
name: windows_group_read
status: test
description: >
  A group object was read. This is a building block for the group enumeration correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains: bf967a9c-0de6-11d0-a285-00aa003049e2
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Any group lookup
level: informational
---
title: Active Directory group enumeration
id: b6ed5e50-600a-42a6-8845-7098c1e96b5f
status: test
description: >
  One user read at least 25 group objects within a minute. Tools such as BloodHound do this to find
  attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.002
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_group_read
  group-by:
    - SubjectUserSid
  timespan: 1m
  condition:
    field: ObjectName
    gte: 25
falsepositives:
  - Inventory tools
  - Directory synchronization
level: medium
---
title: Active Directory user object read
id: 6edb03c2-0ace-492e-bd9e-a87b3bc4ce93
name: windows_user_read
status: test
description: >
  A user object was read. This is a building block for the user enumeration correlation and harmless
  by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains: bf967aba-0de6-11d0-a285-00aa003049e2
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Any account lookup
level: informational
---
title: Active Directory user enumeration
id: 397be49a-eaea-4030-9819-be68ac62b9bd
status: test
description: >
  One user read at least 25 user objects within a minute. Tools such as BloodHound do this to find
  attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_user_read
  group-by:
    - SubjectUserSid
  timespan: 1m
  condition:
    field: ObjectName
    gte: 25
falsepositives:
  - Inventory tools
  - Directory synchronization
level: medium
---
title: Local administrators enumerated by a shell or script
id: 9b4032b1-e5aa-48cd-9897-4c13572c0264
status: test
description: >
  A shell or script listed the local Administrators or remote access groups. Attackers look for
  accounts to steal.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4799
    TargetSid:
      - S-1-5-32-544
      - S-1-5-32-555
      - S-1-5-32-580
    CallerProcessName|endswith:
      - \net1.exe
      - \powershell.exe
      - \pwsh.exe
      - \cscript.exe
      - \wscript.exe
      - \wmic.exe
      - \cmd.exe
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Inventory tools
level: low
---
title: Local administrators enumerated remotely or by a suspicious program
id: a2b89546-93f8-4ce3-a278-b1b82da546e7
status: test
description: >
  The local Administrators group was listed over the network or by a program in a user-writable
  directory. BloodHound collects this data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4799
    TargetSid: S-1-5-32-544
  selection_network:
    CallerProcessId: '0x0'
  selection_place:
    CallerProcessName|contains:
      - \Temp\
      - \Users\
      - \PerfLogs\
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and 1 of selection_* and not filter_machine
falsepositives:
  - Inventory tools
level: low
---
title: Groups of a local account enumerated by a shell or script
id: d81ee9c4-eed4-4374-98d3-4b375b58286e
status: test
description: >
  A shell or script listed the groups of a local account. Attackers check which accounts are
  privileged.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4798
    CallerProcessName|endswith:
      - \net1.exe
      - \powershell.exe
      - \pwsh.exe
      - \cscript.exe
      - \wscript.exe
      - \wmic.exe
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
level: low
---
title: LDAP search for vulnerable accounts
id: 7ebfba6a-6c70-40b4-94d7-c0a2669b205d
status: test
description: >
  An LDAP query searched for accounts with SPNs, delegation, LAPS passwords or no
  pre-authentication. This prepares Kerberoasting and similar attacks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel:
      - Microsoft-Windows-LDAP-Client/Debug
      - Directory Service
    EventID:
      - 30
      - 1644
  selection_client:
    SearchFilter|contains: &weak
      - 1.2.840.113556.1.4.803:=4194304
      - 1.2.840.113556.1.4.803:=524288
      - servicePrincipalName=*
      - msDS-AllowedToDelegateTo=*
      - msDS-AllowedToActOnBehalfOfOtherIdentity=*
      - ms-Mcs-AdmPwd=*
      - adminCount=1
  selection_server:
    Data|contains: *weak
  condition: selection and 1 of selection_*
falsepositives:
  - Audits by the security team
level: medium
---
title: Inbound connection blocked by Windows Firewall
id: eb6b31e4-0f88-4461-99de-c3fcda81956f
name: windows_blocked
status: test
description: >
  The firewall blocked an inbound connection. This is a building block for the port scan correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 5152
      - 5157
    Direction: '%%14592'
  # Late answers of DNS and QUIC servers arrive at many different client ports.
  filter_answer:
    Protocol: 17
    SourcePort: [53, 443]
    DestPort|gte: 49152
  condition: selection and not filter_answer
falsepositives:
  - Ordinary network noise
level: informational
---
title: Port scan blocked by Windows Firewall
id: 3484a9ec-9dfc-47d7-96ba-ebd12b6d5c0e
status: test
description: >
  The firewall blocked one address on at least 20 ports within a minute. Attackers scan ports to
  find exposed services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_blocked
  group-by:
    - SourceAddress
    - Computer
  timespan: 1m
  condition:
    field: DestPort
    gte: 20
falsepositives:
  - Authorized vulnerability scanners
level: medium
---
title: Domain trust object read by a user
id: 4b67ec9a-df12-4999-9ed0-31ea9d36bf02
status: test
description: >
  A user read the objects that describe domain trusts. Attackers list trusts to find paths into
  other domains.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1482
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains:
      - bf967ab8-0de6-11d0-a285-00aa003049e2
      - trustedDomain
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Inventory tools
level: low
---
title: Active Directory computer object read
id: bc9c0964-e31e-45b4-b632-5c38b504e9a5
name: windows_computer_read
status: test
description: >
  A user accessed a computer object. This is a building block for the computer enumeration
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains: bf967a86-0de6-11d0-a285-00aa003049e2
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary directory queries
level: informational
---
title: Active Directory computer enumeration
id: edd035b1-5769-4056-8419-0c58e3ce707b
status: test
description: >
  One user accessed at least 15 computer objects in a minute. Attackers list the computers of a
  domain to choose targets.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_computer_read
  group-by:
    - SubjectUserSid
  timespan: 1m
  condition:
    field: ObjectName
    gte: 15
falsepositives:
  - Administrators
  - Inventory tools
level: low
---
title: Built-in Administrator or krbtgt account queried through SAMR
id: 2dbdb611-4fc5-4217-b927-96dc11f75f9a
status: test
description: >
  A user looked up the built-in Administrator or the krbtgt account. Attackers do this while they
  list privileged accounts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_USER
    ObjectName|endswith:
      - '-500'
      - '-502'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_own:
    SubjectUserSid|fieldref: ObjectName
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
  - Audit tools
level: low
---
title: Privileged local group queried through SAMR
id: 949714e4-6bec-4de9-a606-dad6061f27a8
status: test
description: >
  A user looked up Administrators or a remote access group through SAMR. Attackers do this to find
  the accounts that control a host.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4661
    ObjectType: SAM_ALIAS
    ObjectName:
      - S-1-5-32-544
      - S-1-5-32-548
      - S-1-5-32-551
      - S-1-5-32-555
      - S-1-5-32-562
      - S-1-5-32-580
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Inventory tools
level: low
