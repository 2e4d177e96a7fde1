# Membership of privileged local and domain groups. Built-in groups are matched by the end of their
# SID, which is the same in every language.
title: Member added to Domain Admins or an equivalent group
id: ca204c87-624e-4085-bb19-e307d6fa9ed5
status: test
description: >
  An account joined a group that controls the domain or forest, such as Domain Admins, Enterprise
  Admins or Schema Admins.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4728
      - 4756
    TargetSid|endswith:
      - '-512'
      - '-518'
      - '-519'
      - '-520'
      - '-526'
      - '-527'
      - '-516'
      - '-498'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    MemberSid|endswith: '-500'
  condition: selection and not filter_promotion
falsepositives:
  - A new administrator
level: medium
---
title: Member added to a built-in operators group
id: fd715547-f7eb-44a7-951c-a680ae1a133f
status: test
description: >
  An account joined a group such as Backup Operators or Server Operators. Its members can escalate
  to administrator.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4732
    TargetSid:
      - S-1-5-32-548
      - S-1-5-32-549
      - S-1-5-32-550
      - S-1-5-32-551
      - S-1-5-32-578
      - S-1-5-32-552
      - S-1-5-32-557
      - S-1-5-32-569
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Backup software setup
level: medium
---
title: Member added to the local Administrators group
id: d2a091e8-5bf8-4d07-bf80-e3c23ce9f9a4
status: test
description: >
  An account joined the local Administrators group. On a domain controller, this gives control of
  the domain.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4732
    TargetSid: S-1-5-32-544
  filter_machine:
    SubjectUserName|endswith: '$'
  # Windows sets up a new domain as ANONYMOUS LOGON.
  filter_promotion:
    SubjectUserSid: S-1-5-7
    MemberSid|endswith: '-512'
  condition: selection and not 1 of filter_*
falsepositives:
  - Computer provisioning
  - Help desk granting additional rights
level: low
---
title: Member added to a remote access group
id: d94d0e6d-8daf-4c93-8249-23fb5d40c00c
status: test
description: >
  An account was allowed to use Remote Desktop, WinRM or DCOM. Attackers do this to keep remote
  access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4732
    TargetSid:
      - S-1-5-32-555
      - S-1-5-32-562
      - S-1-5-32-580
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Server setup
  - Remote workers
level: low
---
title: Member added to DnsAdmins or a similar group
id: 5f0a4bf0-3885-43fd-a629-745a80e6f441
status: test
description: >
  An account joined a group that can run code on DNS, virtualization, certificate or deployment
  servers. This can lead to domain compromise.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4728
      - 4732
      - 4756
    TargetUserName:
      - DnsAdmins
      - Cert Publishers
      - ESX Admins
      - SMS Admins
      - SCCM Admins
      - Backup Admins
      - ADSyncAdmins
  selection_sid:
    EventID:
      - 4728
      - 4732
      - 4756
    TargetSid|startswith: S-1-5-21-
    TargetSid|endswith:
      - '-517'
      - '-522'
  condition: 1 of selection*
falsepositives:
  - A new administrator
level: medium
---
title: Member added to a privileged Exchange group
id: d2655924-bbbb-439b-84d0-5196b4e6bf25
status: test
description: >
  An account joined an Exchange group that can change the domain's permissions. It can then grant
  itself DCSync rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.006
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4728
      - 4756
    TargetUserName:
      - Exchange Servers
      - Exchange Trusted Subsystem
      - Exchange Windows Permissions
      - Organization Management
  filter_machine:
    MemberName|contains: 'OU=Domain Controllers'
  condition: selection and not filter_machine
falsepositives:
  - Exchange server setup
  - A new Exchange administrator
level: medium
---
title: Account added itself to a group
id: 6c38ab76-980c-42de-ad38-da384dce11fe
status: test
description: >
  A user added their own account to a group. This can be privilege escalation through delegated
  rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4728
      - 4732
      - 4756
    MemberSid|fieldref: SubjectUserSid
  condition: selection
falsepositives:
  - Administrators setting up their own access
level: low
---
title: Member added to a security group
id: 93e78a40-0090-47ca-9d20-e1583866196a
name: windows_member_added
status: test
description: >
  An account joined a group. This is a building block for the temporary membership correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4728
      - 4732
      - 4756
  filter_users:
    TargetSid|endswith:
      - '-513'
      - '-545'
  condition: selection and not filter_users
falsepositives:
  - Every new member
level: informational
---
title: Member removed from a security group
id: 8db7490b-8cca-460c-8f4f-d7fcbfc8381f
name: windows_member_removed
status: test
description: >
  An account left a group. This is a building block for the temporary membership correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4729
      - 4733
      - 4757
  condition: selection
falsepositives:
  - Every departing member
level: informational
---
title: Account added to a group and removed within 30 minutes
id: 7b1d1331-614d-40b0-a7d0-7f1916a2c966
status: test
description: >
  An account was added to a group and removed within 30 minutes. Attackers use the rights briefly to
  avoid membership reviews.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_member_added
    - windows_member_removed
  group-by:
    - MemberSid
    - TargetSid
  timespan: 30m
falsepositives:
  - Corrected mistakes
  - Just-in-time access
level: low
---
title: Account added to many groups in a short time
id: 3882753c-7faf-4938-b250-c29e80932fb5
status: test
description: >
  One account joined at least five security groups in two minutes. Attackers collect rights in this
  way without joining a monitored group.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_member_added
  group-by:
    - MemberSid
  timespan: 2m
  condition:
    field: TargetSid
    gte: 5
falsepositives:
  - Onboarding
level: low
