# Lateral movement through shares, named pipes and remote services. Pipes and files are logged only
# if detailed file share auditing is enabled.
title: Administrative share accessed
id: 9c662bc5-85f3-433a-a5be-c7d8300f3b79
status: test
description: >
  A user opened ADMIN$ or a drive share on this host. Attackers copy their tools through these
  shares.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 5140
      - 5145
    ShareName|endswith:
      - \ADMIN$
      - \C$
      - \D$
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_failed:
    Keywords:
      - '0x8010000000000000'
      - Audit Failure
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
  - Software deployment
  - Backups
level: low
---
title: Administrative share access denied
id: efa6baa5-ca98-46f3-8452-3ecc45b7fe37
status: test
description: >
  A user was denied access to ADMIN$ or a drive share. Attackers test in this way where an account
  has administrator rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 5140
      - 5145
    ShareName|endswith:
      - \ADMIN$
      - \C$
      - \D$
    Keywords:
      - '0x8010000000000000'
      - Audit Failure
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Mistyped share names
level: medium
---
title: Network share accessed
id: d49925b5-30bd-454c-b65f-76622d9fc64a
name: windows_share_opened
status: test
description: >
  A share was opened. This is a building block for the share enumeration correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5140
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Any use of a file server
level: informational
---
title: 'Share enumeration: one account accessed shares on many hosts'
id: 9ea8c99b-8059-4212-a9af-2c13e532a397
status: test
description: >
  One account and address opened shares on at least 12 hosts in a minute. Attackers search the
  network for data and administrator access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_share_opened
  group-by:
    - IpAddress
    - SubjectUserName
  timespan: 1m
  condition:
    field: Computer
    gte: 12
falsepositives:
  - Backups and inventory scans
  - Scripted deployments
level: medium
---
title: Remote access to the SAMR pipe
id: 62eb0a39-d535-4ba4-92d1-c9bc5f361daa
name: windows_pipe_samr
status: test
description: >
  A remote host queried accounts or groups. This is a building block for the BloodHound correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: samr
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Permission listings
  - Password changes
level: informational
---
title: Remote access to the SRVSVC pipe
id: d9b4e8d5-a494-46f7-aa09-3216080c0dd7
name: windows_pipe_srvsvc
status: test
description: >
  A remote host queried shares or sessions. This is a building block for the BloodHound correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: srvsvc
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Users browsing a server's shares
level: informational
---
title: BloodHound-style account and session enumeration
id: 2ea56315-3389-4f21-9e66-117033d0d3f9
status: test
description: >
  One user queried a host's accounts and its shares or sessions within 30 seconds. BloodHound does
  this on every host to find attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
correlation:
  type: temporal
  rules:
    - windows_pipe_samr
    - windows_pipe_srvsvc
  group-by:
    - Computer
    - IpAddress
    - SubjectUserName
  timespan: 30s
  condition:
    gte: 2
falsepositives:
  - Remote administration with built-in tools
level: medium
---
title: Remote access to the Service Control Manager
id: 603570c6-f3e9-4384-b096-ad5628f02c23
name: windows_pipe_svcctl
status: test
description: >
  A remote user opened the SVCCTL pipe, which can query or create services. PsExec-style tools run
  commands through it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: svcctl
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Service monitoring
level: low
---
title: Burst of remote Service Control Manager access
id: a1826f6a-7208-4636-8b35-19a1f5f12158
status: test
description: >
  One user opened the SVCCTL pipe at least 40 times in five minutes. Some tools transfer commands or
  files through many short-lived services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_pipe_svcctl
  group-by:
    - Computer
    - SubjectUserName
  timespan: 5m
  condition:
    gte: 40
  generate: true
falsepositives:
  - Service monitoring
level: medium
---
title: Remote access to the Task Scheduler
id: e5965a69-3377-44f7-a460-b3781c797eaa
status: test
description: >
  A remote user opened the ATSVC pipe. Tools such as atexec run commands through scheduled tasks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: atsvc
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
level: low
---
title: Remote registry access
id: 7e2840dd-d078-47cc-aee7-5ae002dfb98b
status: test
description: >
  A remote user opened the WINREG pipe. Attackers use it to dump credentials or change settings.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1012
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: winreg
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
  - Inventory tools
  - Vulnerability scanners
level: low
---
title: PetitPotam-style coerced authentication
id: eeb401e3-be13-4433-aa4e-383fdbbe37a5
status: test
description: >
  A client opened the EFSRPC pipe, or anonymously opened another pipe that can force this host to
  authenticate elsewhere. The authentication can then be relayed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_encrypted:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: efsrpc
  selection_nobody:
    EventID: 5145
    ShareName|endswith: \IPC$
    SubjectUserSid: S-1-5-7
    RelativeTargetName:
      - lsarpc
      - lsass
      - netlogon
      - samr
      - spoolss
      - netdfs
  domain_pipe:
    RelativeTargetName: [netlogon, samr]
  condition: 1 of selection_* and not domain_pipe
falsepositives:
  - DFS administrators
level: medium
---
title: Anonymous access to the Netlogon or SAMR pipe
id: 8e915914-d972-4061-800c-f7936a969bf6
status: test
description: >
  A client anonymously opened a pipe that domain members use for their secure channel and password
  changes. Coercion tools can also use it.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_encrypted:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName: efsrpc
  selection_nobody:
    EventID: 5145
    ShareName|endswith: \IPC$
    SubjectUserSid: S-1-5-7
    RelativeTargetName:
      - lsarpc
      - lsass
      - netlogon
      - samr
      - spoolss
      - netdfs
  domain_pipe:
    RelativeTargetName: [netlogon, samr]
  condition: 1 of selection_* and domain_pipe
falsepositives:
  - Domain members
level: low
---
title: PsExec-style named pipe accessed
id: 1173950b-c03e-497e-b9b1-9bdef709b1e1
status: test
description: >
  A remote user opened the pipe of PsExec or a similar tool. These tools run commands on other
  hosts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName|startswith:
      - PSEXESVC
      - RemCom_
      - PAExec
      - csexec
      - winexesvc
      - xcmd
  selection_renamed:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName|endswith:
      - '-stdin'
      - '-stdout'
      - '-stderr'
  condition: 1 of selection*
falsepositives:
  - Administrators who use PsExec
level: medium
---
title: C2 framework named pipe accessed over SMB
id: da462547-798b-46d1-bffb-aa6d8b52cf2d
status: test
description: >
  A remote user opened a pipe with a default name of Cobalt Strike or Covenant. An SMB beacon is
  probably running on this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \IPC$
    RelativeTargetName|re: '^(msagent_|MSSE-\d+-server|postex_|status_[0-9a-f]{2}$|gruntsvc)'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Impacket command output on an administrative share
id: d2fda082-8b31-43da-b5d2-83cfdf468ace
status: test
description: >
  A file with the output name of wmiexec or smbexec was accessed over a share. An attacker is
  running remote commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1047
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - \ADMIN$
      - \C$
    RelativeTargetName|re: '^(.*\\)?__(output|\d{10}(\.\d+)?)$'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Impacket secretsdump hive retrieval
id: 910425c2-3705-4bda-a571-917ee66d6b3c
status: test
description: >
  A temporary file with eight random letters was fetched from the system directory. Secretsdump
  retrieves registry hives with password hashes in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - \ADMIN$
      - \C$
    RelativeTargetName|re: '(?i)^(windows\\)?(system32|temp)\\[a-z]{8}\.tmp$'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: NTDS.dit, registry hive or LSASS dump accessed over SMB
id: 400210ea-37f6-4234-aabe-d21afc1140c2
status: test
description: >
  Ntds.dit, a registry hive or an LSASS dump was opened over the network. These files contain
  password hashes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    RelativeTargetName|endswith:
      - \ntds.dit
      - \config\SAM
      - \config\SECURITY
      - \config\SYSTEM
      - lsass.dmp
  selection_copy:
    EventID: 5145
    RelativeTargetName|re|i: >-
      (?x) (^|\\)(ntds\.dit|lsass[^\\]*\.(dmp|dump|zip)|(sam|security)\.(hiv|hive|save?))$
  condition: 1 of selection*
falsepositives:
  - Backups over shares
level: high
---
title: Saved user credentials accessed over SMB
id: a1ca2a9e-66c8-4628-be62-f02a001191f0
status: test
description: >
  DPAPI keys, Credential Manager files or browser profiles were opened through an administrative
  share. Tools such as DonPAPI harvest them remotely.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    RelativeTargetName|contains:
      - \Microsoft\Protect\S-1-5-
      - \Microsoft\Credentials
      - \Microsoft\Vault
      - \Chrome\User Data\Default
      - \Edge\User Data\Default
      - \Firefox\profiles.ini
      - \logins.json
      - \key4.db
      - \mRemoteNG
      - \RDCMan.settings
      - '\Microsoft\Protect\S-1-12-'
      - '\Microsoft\Crypto\'
      - '\User Data\Local State'
      - '\FileZilla\sitemanager.xml'
      - '.kdbx'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Backups over shares
  - Profile migration
level: medium
---
title: Executable written to an administrative share
id: b6237d89-5fc3-44f3-9100-c0373e6fa2a1
status: test
description: >
  An executable or script was copied to this host through ADMIN$ or a drive share. This usually
  precedes remote execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - \ADMIN$
      - \C$
      - \D$
    AccessList|contains: '%%4417'
    RelativeTargetName|endswith:
      - .bat
      - .cmd
      - .dll
      - .exe
      - .hta
      - .js
      - .ps1
      - .sys
      - .vbs
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Software deployment
level: low
---
title: Group Policy Preferences file accessed on SYSVOL
id: d050d425-1c7a-47ed-aba0-d00d69ceb017
status: test
description: >
  A user opened a Group Policy Preferences file. Old versions of these files hold passwords under a
  publicly known key.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.006
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \SYSVOL
    RelativeTargetName|contains: \MACHINE\Preferences\
    RelativeTargetName|endswith:
      - \Groups.xml
      - \Services.xml
      - \DataSources.xml
      - \Drives.xml
      - \Printers.xml
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators reviewing a policy
level: medium
---
title: Group Policy task or script written to SYSVOL
id: 0e6269ba-401d-441e-aea5-b1ed304faf9c
status: test
description: >
  A scheduled task or script was written to a GPO. It will run on every computer in scope, which is
  how ransomware is often deployed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: \SYSVOL
    AccessList|contains: '%%4417'
    RelativeTargetName|contains:
      - \ScheduledTasks.xml
      - \Scripts\Startup\
      - \Scripts\Logon\
      - \scripts.ini
      - \psscripts.ini
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Software deployment through Group Policy
level: medium
---
title: Network share created
id: 3dc6aec9-1955-45c3-a5de-8ca2aae9b30a
status: test
description: >
  A directory was shared over the network. Attackers create shares to stage tools and data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5142
  filter_default:
    ShareName|endswith:
      - \ADMIN$
      - \C$
      - \D$
      - \IPC$
  condition: selection and not filter_default
falsepositives:
  - Users and administrators who share files
  - The first shared printer
level: low
---
title: Network share deleted
id: 7f1d8987-fd14-4e68-9120-eeff73956d65
status: test
description: >
  A network share was removed. Attackers delete temporary shares to cover their tracks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5144
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - File server administrators
level: low
---
title: Network share permissions changed
id: 8a72ceb7-4c21-42a6-96b4-f9a8d3313e21
status: test
description: >
  The permissions of a share were changed, which can expose its data to other accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5143
    NewSD|contains: ':'
  filter_same:
    NewSD|fieldref: OldSD
  condition: selection and not filter_same
falsepositives:
  - File server administrators
level: low
---
title: NTLM authentication sent to an internet host
id: a398a384-c401-4551-8d37-7e345ea8b38c
name: windows_server_outside
status: test
description: >
  The system authenticated to a public address, as it does when a document or printer refers to one.
  That server can crack or relay the response.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4648
    ProcessId: '0x4'
    IpAddress|contains: .
  filter_inside:
    IpAddress|cidr:
      - 10.0.0.0/8
      - 100.64.0.0/10
      - 127.0.0.0/8
      - 169.254.0.0/16
      - 172.16.0.0/12
      - 192.168.0.0/16
  condition: selection and not filter_inside
falsepositives:
  - Shares at a hosting provider
level: medium
---
title: Connection to a shared printer added
id: 2dec37ef-ec40-4221-b89f-0517a5768152
name: windows_printer_connected
status: test
description: >
  A remote printer was connected. This is a building block for the external print server correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 6416
    DeviceId|startswith: SWD\PRINTENUM\
    DeviceDescription|startswith: \\
  condition: selection
falsepositives:
  - Ordinary printing
level: informational
---
title: Printer added from a print server on the internet
id: 560d026b-e854-43ca-bf6c-9f80254b4f5f
status: test
description: >
  A printer was connected right after authentication to a public address. Its driver comes from that
  server and runs as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
correlation:
  type: temporal
  rules:
    - windows_server_outside
    - windows_printer_connected
  group-by:
    - Computer
  timespan: 2m
  condition:
    gte: 2
  generate: true
falsepositives:
  - Unlikely
level: high
---
title: RDP session shadowing
id: 5e7300b6-7bb5-4df5-a6b4-2e9bb1fae5f4
status: test
description: >
  Another user viewed or controlled a Remote Desktop session. Attackers use shadowing to spy on
  users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1125
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational
    EventID:
      - 20503
      - 20504
      - 20506
      - 20507
  condition: selection
falsepositives:
  - Help desk sessions
level: medium
---
title: Inbound WinRM shell
id: d1bf443b-0789-4a0e-a7f7-477ee5db5b54
status: test
description: >
  A remote shell was opened on this host through WinRM. Attackers use WinRM for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-WinRM/Operational
    EventID: 91
  selection_request:
    Channel: 'Microsoft-Windows-WinRM/Operational'
    EventID: 81
    operationName: CreateShell
  condition: 1 of selection*
falsepositives:
  - Administrators
  - Software deployment
level: low
---
title: Outbound WinRM session
id: 093a5eaa-4803-4a72-ac96-8ad0ff46926c
status: test
description: >
  This host opened a WinRM session to another host. Attackers use WinRM for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    Channel: Microsoft-Windows-WinRM/Operational
    EventID: 6
  filter_own:
    connection|re|i: '^(https?://)?(localhost|127\.0\.0\.1)(:[0-9]+)?(/|$)'
  condition: selection and not filter_own
falsepositives:
  - Administrators
  - Software deployment
level: low
---
title: Service executed through a PsExec-style pipe
id: d003cb29-4c01-435d-9812-876abe1c9fbb
status: test
description: >
  A client opened the input pipe of PsExec or a clone, so a service on this host is running its
  commands.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName|contains:
      - '-stdin'
      - RemCom_stdin
      - RemCom_communicaton
      - PAExecIn
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Remote access to a pipe used for coerced authentication
id: 9256b0c4-fc27-40d0-8f0f-655227ab9ea1
status: test
description: >
  A user opened the pipe of the DFS or shadow copy agent service, or the spooler pipe of a host that
  is named like a domain controller. Calls to them can force the host to authenticate elsewhere.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName:
      - netdfs
      - FssagentRpc
  selection_spooler:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName: spoolss
    Computer|re|i: '^[^.]*dc[-_]?[0-9]*(\.|$)'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - DFS administration
  - Backups
  - Domain controllers that are print servers
level: low
---
title: Remote enumeration of logged-on users
id: 5ca39787-0fa0-40ca-8bff-39f57ac8e607
status: test
description: >
  A user opened the pipes that list the Remote Desktop sessions of this host. Attackers look for
  hosts where administrators are logged on.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1033
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName:
      - Ctx_WinStation_API_service
      - TermSrv_API_service
      - LSM_API_service
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Support staff
  - Session management tools
level: low
---
title: File written to a Startup folder over SMB
id: d807ecca-f2ae-453f-9744-7631f3562d88
status: test
description: >
  A remote user wrote a file to a Startup folder through an administrative share. It will run at the
  next logon.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\C$'
    AccessList|contains: '%%4417'
    RelativeTargetName|contains: '\Start Menu\Programs\Startup\'
  filter_folder:
    RelativeTargetName|endswith: '\desktop.ini'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - Manual deployments
level: medium
---
title: Web page written to a web server through an administrative share
id: f867b25e-85f6-4264-be5a-502d2cf8e4cd
status: test
description: >
  A remote user wrote a server-side page to an IIS or Exchange directory. It may be a web shell.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
    AccessList|contains: '%%4417'
    RelativeTargetName|contains:
      - 'inetpub\wwwroot\'
      - '\FrontEnd\HttpProxy\'
    RelativeTargetName|endswith:
      - '.aspx'
      - '.ashx'
      - '.asmx'
      - '.asp'
      - '.php'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Manual deployments
level: low
---
title: Impacket smbexec service
id: 6f20e0e4-ee51-49a4-9c69-1e60c22392bf
status: test
description: >
  A service redirects the output of a command to an administrative share, or a client fetched that
  output. Smbexec runs each remote command in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.hostile
logsource:
  product: windows
detection:
  selection_share:
    Channel: Security
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\ADMIN$'
    RelativeTargetName|startswith: '__output'
  selection_system:
    EventID: 7045
    ImagePath|contains|all:
      - ' echo '
      - '^>'
      - '.bat'
  selection_security:
    EventID: 4697
    ServiceFileName|contains|all:
      - ' echo '
      - '^>'
      - '.bat'
  condition: 1 of selection_*
falsepositives:
  - Authorized penetration tests
level: high
---
title: 'Share enumeration: one account accessed many shares on a host'
id: 16701759-7f92-4197-8668-417284b3c799
status: test
description: >
  One account opened at least eight shares of a host in 30 seconds. Tools do this to find the shares
  that they can read or write.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_share_opened
  group-by:
    - Computer
    - IpAddress
    - SubjectUserName
  timespan: 30s
  condition:
    field: ShareName
    gte: 8
falsepositives:
  - Logon scripts that map many drives
level: low
---
title: Named pipe accessed over SMB
id: b494567f-a17a-4cb0-bdf0-691940dd6dd5
name: windows_pipe_opened
status: test
description: >
  A user opened a named pipe on this host. This is a building block for the pipe scan correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\IPC$'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_streams:
    RelativeTargetName|contains:
      - stdin
      - stdout
      - stderr
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary remote procedure calls
level: informational
---
title: Named pipe scan over SMB
id: 0ab83533-5c2d-4b53-92c9-b6d1bbe6b111
status: test
description: >
  One client opened at least ten different named pipes in a minute. Scanners do this to identify the
  services of a host.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_pipe_opened
  group-by:
    - Computer
    - IpAddress
  timespan: 1m
  condition:
    field: RelativeTargetName
    gte: 10
falsepositives:
  - Authorized vulnerability scanners
level: medium
