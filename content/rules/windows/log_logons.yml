# Suspicious logons, brute force and password spraying.
title: Logon denied by an account restriction
id: f3f87dba-4599-4a6e-945f-9832061ece61
status: test
description: >
  A logon failed because the account is disabled, expired or restricted. An attacker with stolen
  credentials does not know these restrictions.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4625
  selection_status:
    Status:
      - '0xc000006e'
      - '0xc000006f'
      - '0xc0000070'
      - '0xc0000072'
      - '0xc000015b'
      - '0xc0000193'
      - '0xc0000413'
  selection_substatus:
    SubStatus:
      - '0xc000006e'
      - '0xc000006f'
      - '0xc0000070'
      - '0xc0000072'
      - '0xc000015b'
      - '0xc0000193'
      - '0xc0000413'
  condition: selection and 1 of selection_*
falsepositives:
  - Users on a new computer
  - Expired accounts
level: low
---
title: RDP logon denied by an account restriction
id: 3dd32709-500d-4fab-9352-e5f32e2755cd
status: test
description: >
  A Remote Desktop logon was refused because the account is disabled or restricted. The caller may
  hold stolen credentials. Expired accounts and passwords, and logon hours, are left to a low rule.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4625
    LogonType: 10
  selection_status:
    Status:
      - '0xc000006e'
      - '0xc0000070'
      - '0xc0000072'
  selection_substatus:
    SubStatus:
      - '0xc000006e'
      - '0xc0000070'
      - '0xc0000072'
  filter_everyday:
    SubStatus:
      - '0xc000006f'  # outside the logon hours
      - '0xc0000071'  # password expired
      - '0xc0000193'  # account expired
      - '0xc0000224'  # password must be changed
  condition: selection and 1 of selection_* and not filter_everyday
falsepositives:
  - Users who connect to the wrong server
level: medium
---
title: Kerberos ticket denied by an account restriction
id: 1bc05673-b168-41fa-acc3-bb42c883b28c
status: test
description: >
  A domain controller refused a ticket for a disabled, expired or restricted account. Its
  credentials may have been stolen.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4768
    Status:
      - '0x12'
      - '0xc'
  filter_machine:
    TargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Former employees
  - Devices that still use an old account
level: low
---
title: RDP logon denied for lack of permission
id: b8180388-0c4a-40c2-a0fc-93feecf4df5b
status: test
description: >
  A user with a valid password tried Remote Desktop on a host where that is not allowed. Attackers
  test where stolen credentials work.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4825
  condition: selection
falsepositives:
  - Users who connect to the wrong server
level: low
---
title: Logon by a member of a monitored group (Special Groups)
id: 958efb1a-0258-4803-a06a-5e027164d36c
status: test
description: >
  A member of a group that administrators flagged for special auditing logged on. Check that the
  host is one that the account should use.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4964
  condition: selection
falsepositives:
  - Routine work by members of these groups
level: low
---
title: Guest account logon
id: 7510f1e7-8edf-4cb0-8da0-f04b7b36c1dd
status: test
description: >
  The built-in Guest account was used. It is normally disabled, so it may have been enabled as a
  backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    TargetUserSid|endswith: '-501'
  condition: selection
falsepositives:
  - Public terminals
level: medium
---
title: RDP logon from the internet
id: 8663b9e8-daed-4c7e-aa4f-7231b7449ab2
status: test
description: >
  A Remote Desktop logon came from a public address. Exposed RDP is a leading entry point for
  ransomware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 10
    IpAddress|contains:
      - .
      - ':'
  filter_inside:
    IpAddress|cidr:
      - 10.0.0.0/8
      - 100.64.0.0/10
      - 127.0.0.0/8
      - 169.254.0.0/16
      - 172.16.0.0/12
      - 192.168.0.0/16
      - ::1/128
      - fc00::/7
      - fe80::/10
  filter_unspecified:
    IpAddress|re: '^((::ffff:)?0\.0\.0\.0|::|0(:0){7})$'
  filter_scoped:
    IpAddress|contains: '%'
  filter_mapped:
    IpAddress|re|i: '^::ffff:(10|127|169\.254|172\.(1[6-9]|2[0-9]|3[01])|192\.168)\.'
  condition: selection and not 1 of filter_*
falsepositives:
  - Hosted servers
level: medium
---
title: RDP authentication succeeded
id: 7b95ead8-caa9-4b8d-8985-6a8e4a75ccee
name: windows_rdp_logon
status: test
description: >
  A user authenticated to Remote Desktop. This is a building block for the RDP fan-out correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational
    EventID: 1149
  condition: selection
falsepositives:
  - Any use of Remote Desktop
level: informational
---
title: RDP logons to many hosts by one user
id: 6217501b-b6d5-4d15-a386-a68fd886d78d
status: test
description: >
  One user authenticated to Remote Desktop on at least six hosts in two minutes. A tool is probably
  testing where the account works.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_rdp_logon
  group-by:
    - Param1
    - Param3
  timespan: 2m
  condition:
    field: Computer
    gte: 6
falsepositives:
  - Administrators whose client opens a group of sessions
level: medium
---
title: Inbound RDP connection
id: 20a335a6-3fb7-4ae0-8728-e4be250da928
name: windows_rdp_connection
status: test
description: >
  A client connected to Remote Desktop before logging on. This is a building block for the RDP
  probing correlations and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational
    EventID: 131
  condition: selection
falsepositives:
  - Any use of Remote Desktop
level: informational
---
title: RDP scan or brute force against one host
id: 3992023b-8a15-4177-913f-25f57ba22273
status: test
description: >
  A host received at least 30 Remote Desktop connections in a minute. A tool is probing the service
  or guessing passwords; the event does not name the account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_rdp_connection
  group-by:
    - Computer
  timespan: 1m
  condition:
    gte: 30
falsepositives:
  - Misconfigured availability checks
level: medium
---
title: RDP scan or brute force from one address
id: 82b41127-2aac-428b-b744-f6aa3abf0498
status: test
description: >
  One address made at least 60 Remote Desktop connections in a minute. A tool is probing hosts or
  guessing passwords; the event does not name the account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_rdp_connection
  group-by:
    - src_ip
  timespan: 1m
  condition:
    gte: 60
falsepositives:
  - Availability checks of many hosts
level: medium
---
title: Failed RDP logon
id: 51183926-58cf-4fe0-bb82-83beb685f519
name: windows_rdp_failure
status: test
description: >
  A Remote Desktop logon failed. This is a building block for the RDP brute force correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational
    EventID: 140
  condition: selection
falsepositives:
  - Mistyped passwords
level: informational
---
title: RDP brute force
id: 7352c7e4-da47-4706-a669-3efc7a10380c
status: test
description: >
  One address failed to log on to Remote Desktop at least 15 times in ten minutes, which indicates
  password guessing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.hostile
correlation:
  type: event_count
  rules:
    - windows_rdp_failure
  group-by:
    - Computer
    - IPString
  timespan: 10m
  condition:
    gte: 15
falsepositives:
  - A client with an old saved password
level: medium
---
title: Failed Windows logon with an unknown user name
id: 38bcc47c-9444-4345-bd90-a2e6700a04a1
name: windows_unknown_logon
status: test
description: >
  A logon failed for an account that does not exist. This is a building block for a brute force
  correlation and harmless by itself.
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
    EventID: 4625
    SubStatus: '0xc0000064'
  filter_machine:
    TargetUserName|endswith: $
  condition: selection and not filter_machine
falsepositives:
  - Mistyped user names
level: informational
---
title: Repeated Windows logons with unknown user names
id: 0a2ce08e-6bac-4c74-800d-e6568dc10eeb
status: test
description: >
  The same source and process tried nonexistent accounts at least five times in a minute. A tool may
  be guessing user names.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_unknown_logon
  group-by:
    - Computer
    - ProcessName
    - IpAddress
  timespan: 1m
  condition:
    gte: 5
falsepositives:
  - An application that is configured with a wrong user name
level: medium
---
title: Failed Windows logon
id: 7b802993-02d9-4a5c-82de-f371752c7418
name: windows_failed_logon
status: test
description: >
  A logon failed. This is a building block for the brute force and password spraying correlations
  and harmless by itself.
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
    EventID: 4625
  filter_machine:
    TargetUserName|endswith: '$'
  filter_everyday:
    - Status:
        - '0xc000005e'  # no logon server
        - '0xc000006f'  # outside the logon hours
        - '0xc0000071'  # password expired
        - '0xc00000dc'  # SAM server not ready
        - '0xc0000133'  # clock skew
        - '0xc000018c'  # domain trust failed
        - '0xc0000192'  # Netlogon not started
        - '0xc0000193'  # account expired
        - '0xc0000224'  # password must be changed
    - SubStatus:
        - '0xc000005e'
        - '0xc000006f'
        - '0xc0000071'
        - '0xc00000dc'
        - '0xc0000133'
        - '0xc000018c'
        - '0xc0000192'
        - '0xc0000193'
        - '0xc0000224'
  condition: selection and not 1 of filter_*
falsepositives:
  - Mistyped passwords
level: informational
---
title: Windows password spraying
id: 8eac2252-5a3d-43f0-b2a5-ea013cdbcb94
status: test
description: >
  Logons from one address failed for at least ten accounts in ten minutes. Spraying tries common
  passwords while avoiding lockouts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.hostile
correlation:
  type: value_count
  rules:
    - windows_failed_logon
  group-by:
    - IpAddress
    - WorkstationName
  timespan: 10m
  condition:
    field: TargetUserName
    gte: 10
falsepositives:
  - A terminal server after many passwords expired
level: medium
---
title: Windows brute force against one account
id: 13a8b33e-9174-4be3-8578-1b9b5610792f
status: test
description: >
  One account failed to log on to a host at least 25 times in five minutes. An attacker may be
  guessing its password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_failed_logon
  group-by:
    - Computer
    - TargetUserName
  timespan: 5m
  condition:
    gte: 25
falsepositives:
  - A service with an old password
level: medium
---
title: NTLM authentication failure
id: 8668b63c-cdf7-453c-ba91-2469ccdc6cc0
name: windows_ntlm_failure
status: test
description: >
  NTLM authentication failed because of a wrong name or password. This is a building block for the
  NTLM password spraying correlation and harmless by itself.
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
    EventID: 4776
    Status:
      - '0xc0000064'
      - '0xc000006a'
      - '0xc000006d'
  condition: selection
falsepositives:
  - Mistyped passwords
level: informational
---
title: NTLM authentication failure of a user account
id: d77d2fff-d725-4bd2-a07b-787fd6315a7c
name: windows_ntlm_user_failure
status: test
description: >
  NTLM authentication failed for an account other than a computer's. This is a building block for
  the NTLM brute force correlation and harmless by itself.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4776
    Status:
      - '0xc0000064'
      - '0xc000006a'
      - '0xc000006d'
  filter_machine:
    TargetUserName|endswith: $
  condition: selection and not filter_machine
falsepositives:
  - Mistyped passwords
level: informational
---
title: NTLM password spraying
id: 3f6ebcbd-1ab1-420e-a51d-1d97ba473cbd
status: test
description: >
  One workstation failed NTLM validation for at least ten accounts in ten minutes. Spraying tries
  common passwords while avoiding lockouts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.hostile
correlation:
  type: value_count
  rules:
    - windows_ntlm_failure
  group-by:
    - Workstation
  timespan: 10m
  condition:
    field: TargetUserName
    gte: 10
falsepositives:
  - A web server after many passwords expired
level: medium
---
title: NTLM brute force against one account
id: 435f5421-7deb-468f-a85a-a1ef258c7d72
status: test
description: >
  One workstation failed NTLM validation for the same account at least 30 times in five minutes. An
  attacker may be guessing its password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_ntlm_user_failure
  group-by:
    - Workstation
    - TargetUserName
  timespan: 5m
  condition:
    gte: 30
falsepositives:
  - A service with an old password
level: medium
---
title: NTLM authentication for an unknown account
id: c69211e6-8a4b-4ecd-acf2-144b731ffb59
name: windows_ntlm_unknown
status: test
description: >
  NTLM validation failed for an account that does not exist. This is a building block for the user
  enumeration correlation and harmless by itself.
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
    EventID: 4776
    Status: '0xc0000064'
  filter_machine:
    TargetUserName|endswith: $
  condition: selection and not filter_machine
falsepositives:
  - Mistyped user names
level: informational
---
title: NTLM user enumeration
id: 56661776-19ac-4f51-a371-91feb0f932d5
status: test
description: >
  One workstation tried nonexistent accounts at least ten times in a minute. A tool may be guessing
  user names.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_ntlm_unknown
  group-by:
    - Workstation
  timespan: 1m
  condition:
    gte: 10
falsepositives:
  - An application that is configured with a wrong user name
level: medium
---
title: Account locked out
id: 576237b5-ef45-421a-b5ca-5a0e3e2830f7
name: windows_locked_out
status: test
description: >
  An account was locked after too many failed logons. This is a building block for the mass lockout
  correlation and harmless by itself.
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
    EventID: 4740
  condition: selection
falsepositives:
  - Mistyped passwords
  - Phones with an old password
level: informational
---
title: Mass account lockout
id: 48e33d72-9a5e-469f-9ac7-15e5ed5d735b
status: test
description: >
  At least five accounts were locked out in ten minutes. Password spraying or a deliberate denial of
  service causes this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_locked_out
  group-by:
    - Computer
  timespan: 10m
  condition:
    field: TargetUserName
    gte: 5
falsepositives:
  - Unlikely
level: medium
---
title: Process started with another user's credentials (runas)
id: 8cb36ff4-7d2d-404a-aead-c66c81b644ae
status: test
description: >
  A program was started through the Secondary Logon service. Attackers use stolen passwords in this
  way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 2
    LogonProcessName|startswith: seclogo
  selection_explicit:
    EventID: 4648
    SubjectUserSid|startswith: S-1-5-21-
    ProcessName|endswith: '\svchost.exe'
    TargetServerName: localhost
    IpAddress: '::1'
  filter_own:
    SubjectUserName|fieldref: TargetUserName
  condition: selection or (selection_explicit and not filter_own)
falsepositives:
  - Administrators who use a second account
level: low
---
title: Possible pass-the-hash (logon type 9)
id: 5ee43b49-0393-47c6-bc40-0c1f2e676e01
status: test
description: >
  A session was created with different credentials for network access. Mimikatz does this to pass a
  stolen hash, and so does runas /netonly.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1550.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 9
    LogonProcessName|startswith: seclogo
  condition: selection
falsepositives:
  - Administrators who use a second account
level: low
---
title: Possible pass-the-hash over RDP (Restricted Admin mode)
id: bc502ef3-fabe-458a-ab0f-2812f5e4c0bb
status: test
description: >
  A Remote Desktop logon used Restricted Admin mode, in which a password hash is sufficient.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1550.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 10
    RestrictedAdminMode: '%%1842'
  condition: selection
falsepositives:
  - Administrators who use this mode to protect their credentials
level: low
---
title: Outbound RDP connection
id: de37d37f-761a-4564-8cdd-5978ac3b49ed
name: windows_rdp_outgoing
status: test
description: >
  The Remote Desktop client connected to another host. This is a building block for the RDP fan-out
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational
    EventID: 1024
  condition: selection
falsepositives:
  - Any use of Remote Desktop
level: informational
---
title: Outbound RDP connections to many hosts
id: 089961bf-5c72-4a40-b502-3f9c00f9c0e5
status: test
description: >
  The Remote Desktop client connected to at least six hosts in two minutes. This suggests automated
  lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_rdp_outgoing
  group-by:
    - Computer
  timespan: 2m
  condition:
    field: Value
    gte: 6
falsepositives:
  - Administrators whose client opens a group of sessions
level: medium
---
title: Outbound RDP session established
id: 12069735-dd6b-47ad-bac0-c09691ef8b9c
name: windows_rdp_onward
status: test
description: >
  The Remote Desktop client opened a session on another host. Intruders use RDP to move on from
  their first host.
author: Watchfire
date: 2026-12-31
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational
    EventID: 1102
    Value|contains: ['.', ':']
  condition: selection
falsepositives:
  - Any use of Remote Desktop
level: low
---
title: RDP logon through a tunnel
id: a05cd0f6-6a81-4652-8a15-5acdd438e0d6
status: test
description: >
  A Remote Desktop logon came from the loopback address. A tunnel on the host is forwarding the
  connection past the firewall.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Security
    EventID: 4624
    LogonType: 10
    IpAddress:
      - 127.0.0.1
      - ::1
  selection_reconnect:
    Channel: Security
    EventID: 4778
    ClientAddress:
      - '::ffff:127.0.0.1'
      - '127.0.0.1'
      - '::1'
      - '::%16777216'
  selection_session:
    Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational'
    EventID:
      - 21
      - 25
    Address:
      - '127.0.0.1'
      - '::1'
      - '::%16777216'
  selection_connection:
    Channel: 'Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational'
    EventID: 1149
    Param3:
      - '127.0.0.1'
      - '::1'
      - '::%16777216'
  condition: 1 of selection*
falsepositives:
  - Local tests of Remote Desktop
level: medium
---
title: Logon through WMI
id: 3a0c6753-4af3-4d9f-afad-7a7dec0381e1
status: test
description: >
  The WMI provider host created a logon session. Attackers use WMI to run commands remotely.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    ProcessName|endswith: \WmiPrvSE.exe
  filter_machine:
    TargetUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Management software
level: low
---
title: Logon with explicit credentials
id: f8e5e3a4-3c9f-49af-b91e-b52477c66b3f
name: windows_explicit_logon
status: test
description: >
  A process logged on with supplied credentials. This is a building block for a password spraying
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4648
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Any stored password
level: informational
---
title: Password spraying with explicit credentials
id: 720bd513-89f1-4614-b192-ccca728e56d2
status: test
description: >
  One user's processes tried at least eight accounts in five minutes. A spraying tool is probably
  running on this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_explicit_logon
  group-by:
    - SubjectUserSid
    - Computer
  timespan: 5m
  condition:
    field: TargetUserName
    gte: 8
falsepositives:
  - Administrators testing accounts
level: medium
---
title: 'Potato privilege escalation: anonymous NTLM logon from loopback'
id: 89f14ae5-b53b-4582-8099-24ea2525c312
status: test
description: >
  An anonymous NTLM logon came from the host itself. Potato exploits relay a service's
  authentication locally to gain SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 3
    AuthenticationPackageName: NTLM
    TargetUserSid: S-1-5-7
    IpAddress:
      - 127.0.0.1
      - ::1
  condition: selection
falsepositives:
  - Unlikely
level: medium
---
title: Logon from a host named after an attack tool (Kali, Parrot)
id: bce1b205-2543-4edf-a5bb-2ed77d3d1782
status: test
description: >
  A network logon came from a workstation named kali, parrot, nmap or metasploit. An attacker
  probably has valid credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    WorkstationName:
      - kali
      - parrot
      - nmap
      - metasploit
    LogonType: 3
  selection_checked:
    EventID: 4776
    Status: '0x0'
    Workstation: [kali, parrot, nmap]
  condition: 1 of selection*
falsepositives:
  - Unlikely
level: high
---
title: Failed logon from a host named after an attack tool (Kali, Parrot)
id: 4e32fe21-d57d-4c8a-bcfa-4e5952be3735
status: test
description: >
  Authentication failed for a workstation named kali, parrot, nmap or metasploit. An attacker is
  probably testing credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4625
      - 4776
  selection_name:
    WorkstationName:
      - kali
      - parrot
      - nmap
      - metasploit
    LogonType: 3
  selection_checked:
    Workstation:
      - kali
      - parrot
      - nmap
  filter_success:
    EventID: 4776
    Status: '0x0'
  condition: selection and 1 of selection_* and not filter_success
falsepositives:
  - Unlikely
level: high
---
title: SSH logon to Windows
id: e0371ba4-acf8-4e9b-b79b-d7cb73d0ebf3
status: test
description: >
  A user logged on to a Windows host over SSH. Attackers install OpenSSH for remote access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.004
  - watchfire.dual-use
logsource:
  product: windows
  service: openssh
detection:
  selection:
    payload|startswith: 'Accepted '
  condition: selection
falsepositives:
  - Administrators
  - File transfers
level: low
---
title: Failed SSH logon to Windows
id: 84c2d167-e594-46f2-9d20-927fd3bc90ef
name: windows_ssh_failure_windows
status: test
description: >
  An SSH logon to a Windows host failed. This is a building block for a brute force correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
  service: openssh
detection:
  selection:
    payload|startswith:
      - 'Failed '
      - 'Invalid user '
  condition: selection
falsepositives:
  - Mistyped passwords
level: informational
---
title: SSH brute force against Windows
id: e4fbf396-c2d2-4dca-a7b4-c525b1b45631
status: test
description: >
  At least ten SSH logons to a Windows host failed in five minutes, which indicates password
  guessing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.hostile
correlation:
  type: event_count
  rules:
    - windows_ssh_failure_windows
  group-by:
    - Computer
  timespan: 5m
  condition:
    gte: 10
falsepositives:
  - A script with an old password
level: medium
---
title: SMB authentication failure
id: 43975261-1e8f-4d47-8001-efc87ea7d9e5
name: windows_share_refused
status: test
description: >
  SMB session authentication failed. This is a building block for the SMB brute force correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-SMBServer/Security
    EventID: 551
  condition: selection
falsepositives:
  - Mistyped passwords
level: informational
---
title: SMB brute force
id: db42f944-75cd-4910-ac99-c7dad653411a
status: test
description: >
  A file server refused at least 30 logons in five minutes, which indicates password guessing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_share_refused
  group-by:
    - Computer
  timespan: 5m
  condition:
    gte: 30
falsepositives:
  - A script with an old password
level: medium
---
title: 'Possible pass-the-hash: built-in Administrator used over NTLM'
id: bdc748ee-4a07-4b34-b515-1eddf35163d2
status: test
description: >
  The built-in Administrator logged on over the network with NTLM. Its hash often works on many
  hosts, and UAC does not restrict it.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1550.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 3
    AuthenticationPackageName: NTLM
    TargetUserSid|endswith: '-500'
  condition: selection
falsepositives:
  - Administrators who use the local account
  - Authenticated vulnerability scans
level: low
---
title: Logon session created with other network credentials (make_token)
id: 503e69a4-7331-48b3-b298-99aec956a188
status: test
description: >
  A shell, a script host or a program in a user-writable directory created a token with another
  account's credentials. C2 implants do this before lateral movement.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1134.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LogonType: 9
    LogonProcessName|startswith: Advapi
    ProcessName|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\dllhost.exe'
      - '\Users\'
      - '\Temp\'
  condition: selection
falsepositives:
  - Administration scripts
level: low
---
title: Command-line tool used another account's credentials
id: 675062fd-5f15-405a-9ff5-b1b78fb5546a
status: test
description: >
  A user passed the password of another account to a shell or a remote administration tool.
  Attackers use stolen credentials in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4648
    ProcessName|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wmic.exe'
      - '\net.exe'
      - '\net1.exe'
      - '\schtasks.exe'
      - '\winrs.exe'
      - '\cscript.exe'
      - '\wscript.exe'
      - '\rundll32.exe'
      - '\PsExec.exe'
      - '\PsExec64.exe'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_own:
    SubjectUserName|fieldref: TargetUserName
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators with a separate privileged account
level: low
---
title: NTLMv1 logon
id: 383b1298-ff7c-4e1c-b42d-1542f5e895d0
status: test
description: >
  An account logged on with NTLMv1 or LM. Attackers force these versions because their responses can
  be cracked or relayed.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.010
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4624
    LmPackageName:
      - NTLM V1
      - LM
  filter_anonymous:
    TargetUserSid: S-1-5-7
  condition: selection and not filter_anonymous
falsepositives:
  - Old devices and applications
level: low
---
title: RDP session from the internet (Terminal Services log)
id: 78f810ad-bebd-4d3f-b0bc-2c128bf6f9ad
status: test
description: >
  A Remote Desktop session was opened or resumed from a public address. Exposed RDP is a common
  entry point for ransomware.
author: Watchfire
date: 2026-12-27
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: windows
  service: terminalservices-localsessionmanager
detection:
  selection:
    EventID:
      - 21
      - 25
    Address|cidr:
      - '0.0.0.0/0'
      - '2000::/3'
  filter_inside:
    Address|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
      - '0.0.0.0/8'
  condition: selection and not filter_inside
falsepositives:
  - Hosts that are deliberately reachable
  - Networks that use public addresses internally
level: medium
---
title: RDP logon or session from a public address
id: 795d465f-e88c-4447-8151-0cdbffe9d266
name: windows_rdp_public
status: test
description: >
  The Security or Terminal Services log shows a Remote Desktop session from a public address. This
  is a building block for the correlations that follow such a session.
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection_logon:
    Channel: Security
    EventID: 4624
    LogonType: 10
    IpAddress|cidr: ['0.0.0.0/0', '2000::/3']
  selection_session:
    Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational
    EventID: [21, 25]
    Address|cidr: ['0.0.0.0/0', '2000::/3']
  filter_logon:
    IpAddress|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
      - '0.0.0.0/8'
  filter_session:
    Address|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
      - '0.0.0.0/8'
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Hosts that are administered over the internet
level: informational
---
title: Outbound RDP after an RDP session from the internet
id: f38c3cbf-8033-4be7-bbcc-fd25968377c5
status: test
description: >
  A host opened a Remote Desktop session within two hours of accepting one from a public address. An
  intruder may be moving further into the network.
author: Watchfire
date: 2026-12-31
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_rdp_public
    - windows_rdp_onward
  group-by:
    - Computer
  timespan: 2h
  generate: true
falsepositives:
  - Jump hosts that are reachable from the internet
level: medium
---
title: Service installed other than by Windows or an installer
id: 109d8812-c01f-47e1-865e-87717a733bf3
name: windows_service_added
status: test
description: >
  A service was installed by a user, or by SYSTEM outside the usual places. This is a building block
  for the correlation with RDP from the internet and harmless by itself.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection_system:
    Provider_Name: Service Control Manager
    EventID: 7045
  selection_security:
    Channel: Security
    EventID: 4697
    SubjectUserSid|startswith: S-1-5-21-
  filter_installer:
    Security_UserID: S-1-5-18
    ImagePath|re|i: >-
      (?x) ^("|\\\?\?\\)?(c:\\program\ files(\ \(x86\))?\\|
      c:\\programdata\\microsoft\\windows\ defender\\|
      ((c:\\windows|%systemroot%|\\systemroot)\\)?system32\\(driver(s|store)\\|svchost\.exe\ ))
  # These are high by themselves, and would use up the correlation before a lasting service does.
  filter_getsystem:
    - ImagePath|contains|all: ['\.\pipe\', '>']
    - ServiceFileName|contains|all: ['\.\pipe\', '>']
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Software installation
level: informational
---
title: Service installed after an RDP session from the internet
id: 9f9105b4-7f60-4ca1-8403-080a89b8ad89
status: test
description: >
  A service was installed within 30 minutes of a Remote Desktop session from a public address.
  Intruders install services to keep their access.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_rdp_public
    - windows_service_added
  group-by:
    - Computer
  timespan: 30m
falsepositives:
  - Administrators who install software over the internet
level: high
---
title: RDP logon with the built-in Administrator
id: 64be3dc8-23b1-446b-bdac-ccafe6588558
status: test
description: >
  The built-in Administrator logged on through Remote Desktop. The account is shared and often has
  the same password on many hosts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Security
    EventID: 4624
    LogonType: 10
    TargetUserSid|endswith: '-500'
  selection_connection:
    Channel: 'Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational'
    EventID: 1149
    Param1:
      - Administrator
      - Administrateur
      - Administrador
      - Administratör
      - 'Администратор'
      - Rendszergazda
      - Järjestelmänvalvoja
  condition: 1 of selection*
falsepositives:
  - Administrators who use the built-in account
level: low
---
title: RDP session connected or disconnected
id: 7f04aec0-9a4a-4eac-8818-f75a3717185d
name: windows_rdp_switch
status: test
description: >
  A Remote Desktop client left or resumed a session. This is a building block for the session
  hijacking correlation and harmless by itself.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1563.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4778
      - 4779
    SessionName|startswith: RDP-
  condition: selection
falsepositives:
  - Ordinary use of Remote Desktop
level: informational
---
title: 'Possible RDP hijacking: one connection moved between sessions'
id: 63aa9cb5-7b47-4bd0-b5d5-6b6aaccb8832
status: test
description: >
  The same Remote Desktop connection was attached to the sessions of two accounts within 15 seconds.
  Tscon takes over a session in this way, without its password.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1563.002
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_rdp_switch
  group-by:
    - Computer
    - SessionName
    - ClientAddress
  timespan: 15s
  condition:
    field: AccountName
    gte: 2
falsepositives:
  - Administrators who switch between their own sessions
level: medium
