# Kerberos abuse in domain controller logs: weak encryption, missing pre-authentication and forged
# tickets.
title: 'Possible Kerberoasting: service ticket with weak encryption'
id: ad49b2c4-ffc8-474e-8169-af79b7f0f3b0
name: windows_weak_ticket
status: test
description: >
  A service ticket was issued with RC4 or DES, which makes it easier to crack. This is a building
  block for the Kerberoasting correlations.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4769
    Status: '0x0'
    TicketEncryptionType:
      - '0x1'
      - '0x3'
      - '0x17'
      - '0x18'
  filter_machine:
    ServiceName|endswith: '$'
  filter_krbtgt:
    ServiceSid|endswith: '-502'
  filter_asked_by_machine:
    TargetUserName|contains: '$@'
  condition: selection and not 1 of filter_*
falsepositives:
  - Services whose accounts support only legacy encryption
level: informational
---
title: 'Possible Kerberoasting: weak ticket that few accounts request'
id: 291db96b-faed-41fc-bbe4-6a28b2c75b62
status: test
description: >
  An account got an RC4 or DES ticket for a service, as at most one other account did in a week.
  Such tickets can be cracked offline. A legacy service issues them to all its users.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_weak_ticket
  group-by:
    - ServiceName
  timespan: 7d
  condition:
    field: TargetUserName
    lte: 2
running_count: true
falsepositives:
  - The first users of a legacy service
level: low
---
title: 'Kerberoasting: weakly encrypted tickets for multiple services'
id: cf156e74-9904-4999-9406-29ab24c86875
status: test
description: >
  One user obtained weakly encrypted tickets for at least four services in ten minutes.
  Kerberoasting tools collect them for offline cracking.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_weak_ticket
  group-by:
    - TargetUserName
  timespan: 10m
  condition:
    field: ServiceName
    gte: 4
falsepositives:
  - Unlikely
level: high
---
title: Kerberos ticket issued for a service that runs as a user account
id: 22fd7bcc-3891-4a0d-a374-a5d2c624316e
name: windows_service_ticket
status: test
description: >
  A ticket was issued for a service that runs as a user account. This is a building block for the
  Kerberoasting correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4769
    Status: '0x0'
  filter_machine:
    ServiceName|endswith: '$'
  filter_krbtgt:
    ServiceSid|endswith: '-502'
  filter_krbtgt_name:
    ServiceName: krbtgt
  filter_asked_by_machine:
    TargetUserName|contains: '$@'
  condition: selection and not 1 of filter_*
falsepositives:
  - Any use of such a service
level: informational
---
title: 'Kerberoasting: tickets for many services'
id: 1189f05b-3460-47bc-a29f-4d7c3963955a
status: test
description: >
  One user requested tickets for at least ten user account services in five minutes, with any
  encryption. Kerberoasting tools collect them for offline cracking.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_service_ticket
  group-by:
    - TargetUserName
  timespan: 5m
  condition:
    field: ServiceName
    gte: 10
falsepositives:
  - Administrators scanning all services
level: medium
---
title: 'AS-REP roasting: ticket issued without pre-authentication'
id: fdb72017-d99b-4a25-9d1c-91692340b2b0
status: test
description: >
  A ticket was issued for an account that does not require pre-authentication. Its password can be
  cracked from the response offline.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4768
    PreAuthType: 0
    Status: '0x0'
  filter_machine:
    TargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Legacy applications whose accounts are configured this way
level: medium
---
title: 'Possible overpass-the-hash: TGT with weak encryption'
id: dac33422-f495-46e4-9876-cc281b3af9e5
status: test
description: >
  A user obtained a ticket-granting ticket with RC4 or DES. Windows uses AES, whereas tools that
  have only a password hash use RC4.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4768
    Status: '0x0'
    TicketEncryptionType:
      - '0x1'
      - '0x3'
      - '0x17'
      - '0x18'
  filter_machine:
    TargetUserName|endswith: '$'
  filter_without_proof:
    PreAuthType: 0
  condition: selection and not 1 of filter_*
falsepositives:
  - Accounts whose password predates AES support
  - Non-Windows systems in the domain
level: low
---
title: 'Possible golden ticket: Kerberos integrity check failed'
id: 355b91cb-748d-4ee7-a254-b2e4736da329
status: test
description: >
  A ticket failed its integrity check. It was either forged or issued before the krbtgt password
  changed.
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
    EventID: 4769
    Status: '0x1f'
  condition: selection
falsepositives:
  - The hours after a krbtgt password reset
level: medium
---
title: 'Possible golden ticket: RC4 service ticket for access to a computer or krbtgt'
id: b5069027-66e6-4131-afe8-5b2d8b72145f
status: test
description: >
  An RC4 service ticket was issued for a computer or krbtgt, although current systems use AES. A TGT
  that was forged from a hash causes this.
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
    EventID: 4769
    Status: '0x0'
    TicketEncryptionType:
      - '0x17'
      - '0x18'
  selection_machine:
    ServiceName|endswith: '$'
  selection_krbtgt:
    ServiceSid|endswith: '-502'
  filter_asked_by_machine:
    TargetUserName|contains: '$@'
  condition: selection and 1 of selection_* and not filter_asked_by_machine
falsepositives:
  - Legacy computers and storage appliances
level: low
---
title: Kerberos replay attack
id: 61d253f6-f768-4687-b4a0-796b51095b8e
status: test
description: >
  Windows received an authentication request that it had already seen. An attacker may have captured
  and replayed it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4649
  condition: selection
falsepositives:
  - Network faults that duplicate packets
level: high
---
title: Rubeus logon process registered
id: 3302d6a5-6e0a-4f79-bc23-f99c664e2083
status: test
description: >
  A logon process registered under the misspelled name that Rubeus uses. Rubeus steals and forges
  Kerberos tickets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4611
    LogonProcessName: User32LogonProcesss
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Computer account authenticated with a certificate
id: d125cfd0-0c15-4f34-8cf9-7208629630e7
status: test
description: >
  A computer obtained a ticket with a certificate instead of its password. The certificate may have
  been obtained through NTLM relay or AD CS abuse.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4768
    Status: '0x0'
    TargetUserName|endswith: '$'
    CertThumbprint|re: '[0-9A-Fa-f]{20}'
  condition: selection
falsepositives:
  - Computers that are also joined to a cloud directory
level: medium
---
title: 'Possible SID history injection: SIDs filtered at a domain trust'
id: 049894bf-ece8-4e0c-b378-77b6341a52ea
status: test
description: >
  A logon from a trusted domain carried SIDs that the trust does not allow. Forged SID history
  causes this.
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
    EventID: 4675
  condition: selection
falsepositives:
  - Domain migrations
level: medium
---
title: 'Possible golden ticket: Administrator RID 500 with another user name'
id: 77452e2a-f028-4a66-8653-0e3c54a01e0e
status: test
description: >
  A Kerberos logon has the built-in Administrator's RID but a different name. A forged ticket can
  contain any name.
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
    EventID: 4624
    LogonType: 3
    AuthenticationPackageName: Kerberos
    TargetUserSid|endswith: '-500'
  filter_name:
    TargetUserName|contains:
      - admin
      - adm
      - Järjestelmänvalvoja
      - Rendszergazda
      - Správce
      - Yönetici
      - Администратор
  condition: selection and not filter_name
falsepositives:
  - Domains with a renamed Administrator account that is used remotely
level: medium
---
title: Kerberos pre-authentication failure
id: 3342476b-af3f-4182-abe3-2bf69f0fa9e8
name: windows_kerberos_failure
status: test
description: >
  A Kerberos logon failed with a wrong password. This is a building block for the brute force
  correlations and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4771
    Status: '0x18'
  filter_machine:
    TargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Mistyped passwords
level: informational
---
title: Kerberos brute force against one account
id: 79bd8fe8-6c15-48df-aa6b-fdbd790ec135
status: test
description: >
  One address failed Kerberos pre-authentication for the same account at least 20 times in five
  minutes. An attacker may be guessing its password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_kerberos_failure
  group-by:
    - TargetUserName
    - IpAddress
  timespan: 5m
  condition:
    gte: 20
falsepositives:
  - A service or phone with an old password
level: medium
---
title: Kerberos password spraying
id: ad4a2ace-35bc-418f-976a-cd788d88c590
status: test
description: >
  One address failed Kerberos authentication for at least ten accounts, existing or not, in ten
  minutes. Spraying tries common passwords while avoiding lockouts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.hostile
correlation:
  type: value_count
  rules:
    - windows_kerberos_failure
    - windows_kerberos_unknown
  group-by:
    - IpAddress
  timespan: 10m
  condition:
    field: TargetUserName
    gte: 10
falsepositives:
  - A terminal server after many passwords expired
level: medium
---
title: Kerberos request for an unknown account
id: f4b445db-b5b1-4d2d-be58-e7303b9637bb
name: windows_kerberos_unknown
status: test
description: >
  A ticket was requested for an account that does not exist. This is a building block for the user
  enumeration correlation and harmless by itself.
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
    EventID: 4768
    Status: '0x6'
  filter_machine:
    TargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Mistyped user names
level: informational
---
title: Kerberos user enumeration
id: 0f582fe6-f964-47b8-abee-6149403dfaf5
status: test
description: >
  One address requested tickets for at least six unknown accounts in ten minutes. Tools such as
  Kerbrute find valid names without causing failed logons.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.hostile
correlation:
  type: value_count
  rules:
    - windows_kerberos_unknown
  group-by:
    - IpAddress
  timespan: 10m
  condition:
    field: TargetUserName
    gte: 6
falsepositives:
  - An application that is configured for another domain
level: medium
---
title: 'Possible noPac: ticket with an invalid PAC'
id: fb8ac8e4-7d15-4ac5-b909-f94beac5da54
status: test
description: >
  A domain controller found that a ticket has no PAC, or that its requester information does not
  match. The noPac exploit causes this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name:
      - Microsoft-Windows-Kerberos-Key-Distribution-Center
      - KDCSVC
    EventID:
      - 35
      - 36
      - 37
      - 38
  older_format:
    EventID: [35, 37]
  condition: selection and not older_format
falsepositives:
  - Domains in which some controllers lack updates
level: medium
---
title: Kerberos ticket without requester information
id: a793098a-c61e-4a2b-aafe-07918a88eccb
status: test
description: >
  A ticket lacks the fields that protect against noPac. A domain controller without the November
  2021 update issued it, or it was forged.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name:
      - Microsoft-Windows-Kerberos-Key-Distribution-Center
      - KDCSVC
    EventID:
      - 35
      - 36
      - 37
      - 38
  older_format:
    EventID: [35, 37]
  condition: selection and older_format
falsepositives:
  - Domain controllers at different patch levels
level: low
---
title: Vulnerable Netlogon connection (Zerologon)
id: 5d0cc653-1236-4064-9d0f-4b455fd5deec
status: test
description: >
  A client tried to use the insecure Netlogon channel on which Zerologon (CVE-2020-1472) relies.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1210
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: NETLOGON
    EventID:
      - 5827
      - 5828
      - 5829
  condition: selection
falsepositives:
  - Very old computers in the domain
level: medium
---
title: Netlogon authentication failure
id: 90c3da5c-e11a-4509-8713-853cdaa17aa5
name: windows_channel_refused
status: test
description: >
  A computer failed to authenticate to a domain controller. This is a building block for the
  Zerologon correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1210
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: NETLOGON
    EventID:
      - 5722
      - 5805
  condition: selection
falsepositives:
  - Computers that lost their domain trust
level: informational
---
title: 'Zerologon attempt: burst of Netlogon failures'
id: 1c6f1164-e82e-4b94-b818-c492754fa760
status: test
description: >
  Netlogon authentication failed at least 20 times in a minute. The Zerologon exploit
  (CVE-2020-1472) retries until it succeeds.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1210
  - watchfire.hostile
correlation:
  type: event_count
  rules:
    - windows_channel_refused
  group-by:
    - Computer
  timespan: 1m
  condition:
    gte: 20
falsepositives:
  - Unlikely
level: high
---
title: Kerberos ticket issued to a user for a computer
id: 33ecc8cc-2c47-45eb-a4c9-5bb162fe1dfb
name: windows_host_ticket
status: test
description: >
  A user obtained a ticket for a computer. This is a building block for the host enumeration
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
    EventID: 4769
    Status: '0x0'
    ServiceName|endswith: '$'
  filter_machine:
    TargetUserName|contains: '$@'
  condition: selection and not filter_machine
falsepositives:
  - Ordinary access to servers
level: informational
---
title: 'Host enumeration: Kerberos tickets for many computers'
id: 78df95c7-499c-4be4-829f-1a17f98e8b09
status: test
description: >
  One user obtained tickets for at least 15 computers in a minute. Tools such as BloodHound contact
  every computer of a domain.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_host_ticket
  group-by:
    - TargetUserName
    - IpAddress
  timespan: 1m
  condition:
    field: ServiceName
    gte: 15
falsepositives:
  - Inventory tools
  - Administration scripts
level: low
---
title: Kerberos delegation used by a user account (S4U2proxy)
id: c2f7f0fd-dafa-4165-90a1-4344e0e0aaff
status: test
description: >
  A user account obtained a ticket in another user's name through constrained delegation. Attackers
  with that account's password can impersonate administrators.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1558
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4769
    Status: '0x0'
    TransmittedServices|contains: '@'
  filter_machine:
    TransmittedServices|contains: '$@'
  condition: selection and not filter_machine
falsepositives:
  - Web applications that use constrained delegation
level: low
---
title: Kerberos request with the ticket options of an attack tool
id: 49babfa7-3078-4705-8585-9afe3212594f
status: test
description: >
  A ticket was requested with options that Impacket or Rubeus set and that Windows clients do not.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1558
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4768
    TicketOptions: '0x50800000'
  selection_service:
    EventID: 4769
    TicketOptions:
      - '0x40800018'
      - '0x40820010'
  condition: 1 of selection*
falsepositives:
  - Non-Windows Kerberos clients
level: low
