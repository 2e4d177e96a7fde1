# Other Windows logs: DNS server, WMI, BITS, Windows Installer, backup and application control.
title: DNS server loaded a plugin DLL
id: f0c7b12c-d1c6-491f-b2fd-a900d58488c3
status: test
description: >
  The DNS server loaded or failed to load a plugin DLL. The DLL runs as SYSTEM, usually on a domain
  controller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: dns-server
detection:
  selection:
    EventID:
      - 150
      - 770
  condition: selection
falsepositives:
  - DNS filtering products
level: high
---
title: DNS ServerLevelPluginDll setting changed
id: fa78c175-1329-4e96-b460-f5e02a472d77
status: test
description: >
  The DNS server was configured to load a plugin DLL at its next start. Members of DnsAdmins
  escalate privileges in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.hostile
logsource:
  product: windows
  service: dns-server-audit
detection:
  selection:
    EventID: 541
    Setting|contains: serverlevelplugindll
  condition: selection
falsepositives:
  - DNS filtering products
level: high
---
title: Permanent WMI event subscription registered
id: f35028c3-cbdc-44a6-8344-68677693c42b
status: test
description: >
  A permanent WMI event consumer was registered. This provides persistence without a file or an
  autostart entry.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.003
  - watchfire.dual-use
logsource:
  product: windows
  service: wmi
detection:
  selection:
    EventID: 5861
  filter_consumer:
    CONSUMER|startswith: 'NTEventLogEventConsumer='
  condition: selection and not 1 of filter_*
falsepositives:
  - Management software
level: medium
---
title: Failed process creation through WMI
id: 95567f0c-ff3b-4bc1-be56-60381698272f
status: test
description: >
  A WMI call to create a process failed. It may be an attempt at lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  service: wmi
detection:
  selection:
    EventID: 5858
    Operation|contains: 'Win32_Process::Create'
  condition: selection
falsepositives:
  - Management software
level: medium
---
title: BITS transfer from a suspicious source
id: 25319495-328b-47c3-908f-4ebfc016d382
status: test
description: >
  BITS transferred a file from an IP address or a paste or file sharing site. Attackers host
  payloads there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  service: bits-client
detection:
  selection:
    EventID:
      - 59
      - 60
      - 61
  selection_address:
    url|re: '^https?://\d+\.\d+\.\d+\.\d+(:\d+)?/'
  selection_place:
    url|contains:
      - githubusercontent.com
      - pastebin.com
      - paste.ee
      - transfer.sh
      - anonfiles
      - mega.nz
      - mediafire.com
      - discordapp.com/attachments
      - ngrok
      - trycloudflare.com
      - temp.sh
      - catbox.moe
  filter_inside:
    url|re: '^https?://(10|192\.168|172\.(1[6-9]|2[0-9]|3[01]))\.[0-9.:]+/[A-Z_]*SMS_DP'
  filter_delivery:
    url|contains: /filestreamingservice/
  # Update services redirect to caches, which are often known only by their address.
  filter_updates:
    url|re|i: '^https?://[\d.]+(:853[01]/Content/|(:\d+)?/([^?]*/)?(msdownload|edgedl)/)'
  condition: selection and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Downloads from in-house servers without a DNS name
level: medium
---
title: BITS job created by a script or bitsadmin
id: 46835083-7e22-49a6-b062-c813c3cc91f7
status: test
description: >
  Bitsadmin, a script host or a program in a public directory created a BITS job. Attackers use BITS
  to hide downloads and uploads.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  service: bits-client
detection:
  selection:
    EventID:
      - 3
      - 16403
      - 4
      - 59
      - 60
  selection_tool:
    processPath|endswith:
      - \bitsadmin.exe
      - \powershell.exe
      - \pwsh.exe
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\wsmprovhost.exe'
      - '\desktopimgdownldr.exe'
  selection_name:
    jobTitle: BITS Transfer
  selection_legacy:
    string: BITS Transfer
  selection_place:
    processPath|contains:
      - '\Users\Public\'
      - '\Windows\Temp\'
      - '\PerfLogs\'
  selection_transfer:
    name: BITS Transfer
  condition: selection and 1 of selection_*
falsepositives:
  - Administration scripts
level: low
---
title: MSI package installed from a URL
id: 0f2518d8-8481-49dd-84f7-4dcfc2e7cec1
status: test
description: >
  Windows Installer ran a package directly from the web. Attackers use this to deliver malware
  through a trusted program.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.007
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name: MsiInstaller
    EventID:
      - 1040
      - 1042
    Data|contains:
      - 'http://'
      - 'https://'
  condition: selection
falsepositives:
  - Administrators
level: medium
---
title: Backup catalog deleted
id: a6c3fd50-e551-4d20-b862-c885a9341393
status: test
description: >
  The Windows Backup catalog was deleted. Ransomware does this to prevent recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|contains: Backup
    EventID: 524
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Shadow copy created by a command-line tool
id: c7e53555-42fd-4cd5-b898-ab969db2d3f6
status: test
description: >
  A command-line tool created a shadow copy. Attackers use shadow copies to read locked files such
  as ntds.dit and the SAM.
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
    EventID: 8222
    Data|contains:
      - vssadmin
      - diskshadow
      - ntdsutil
      - wmiprvse
      - powershell
  condition: selection
falsepositives:
  - Backup scripts
level: low
---
title: Volume Shadow Copy Service used by a non-machine account
id: 728766e7-9ca1-4129-a469-d406c71d208c
status: test
description: >
  A user's process created or read a shadow copy. Attackers use shadow copies to read locked files
  such as ntds.dit and the SAM.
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
    EventID:
      - 4904
      - 4905
    AuditSourceName: VSSAudit
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Backup scripts
level: low
---
title: USB storage device connected
id: 2a31d657-0044-4e6d-a5b4-bed608c39aa9
status: test
description: >
  A USB storage device was connected. It can carry malware in or data out.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1091
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 6416
    DeviceId|startswith: USBSTOR\
  condition: selection
falsepositives:
  - Users who transfer files
level: low
---
title: sAMAccountName spoofing blocked (CVE-2021-42278)
id: be33b9f9-3f2b-4c32-bd8e-df87d2b426f6
status: test
description: >
  The SAM rejected or flagged a computer account with an invalid name or type. The noPac exploit
  uses such names to take over a domain.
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
    Provider_Name: Microsoft-Windows-Directory-Services-SAM
    EventID:
      - 16990
      - 16991
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Execution blocked by AppLocker
id: e8d73250-eb80-44f9-bc74-c351640c1b45
status: test
description: >
  AppLocker blocked a program, script or package. A user or malware tried to run unapproved code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  service: applocker
detection:
  selection:
    EventID:
      - 8004
      - 8007
      - 8022
      - 8025
  condition: selection
falsepositives:
  - Users who try their own software
level: low
---
title: Driver or executable with a revoked signature loaded
id: 43c963e8-db5b-4a8c-b957-4e80392555d8
status: test
description: >
  Code Integrity reported a file whose signature has been revoked. Signatures are revoked when a
  file is abused.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  service: codeintegrity-operational
detection:
  selection:
    EventID:
      - 3021
      - 3022
      - 3023
      - 3032
      - 3035
      - 3036
  condition: selection
falsepositives:
  - Old drivers
level: medium
---
title: IIS module installed
id: 22223256-e40f-4853-b374-8a1a1bdc8c54
status: test
description: >
  A module was added to IIS. It processes every request and can serve as a stealthy backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.004
  - watchfire.dual-use
logsource:
  product: windows
  service: iis-configuration
detection:
  selection:
    EventID: 29
    Configuration|contains:
      - /globalModules/add
      - /modules/add
  condition: selection
falsepositives:
  - Web application setup
level: medium
---
title: DHCP server loaded a callout DLL
id: 2c4a7d62-009b-4fe1-9fed-93f5d0c8a9a7
status: test
description: >
  The DHCP server loaded or failed to load a callout DLL. The DLL runs with high privileges, often
  on a domain controller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Microsoft-Windows-DHCP-Server
    EventID:
      - 1031
      - 1032
      - 1033
      - 1034
  condition: selection
falsepositives:
  - Network monitoring products
level: high
---
title: Attempt to load an improperly signed DLL into LSASS
id: 8e6c080b-dcf4-4572-8bc3-07c535d0563d
status: test
description: >
  A DLL without the required signature was to be loaded into LSASS. It may be an attempt to capture
  credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  service: codeintegrity-operational
detection:
  selection:
    EventID:
      - 3033
      - 3063
      - 3065
      - 3066
    ProcessNameBuffer|endswith: \lsass.exe
  condition: selection
falsepositives:
  - Smart card and one-time password products
level: low
---
title: Certificate exported with its private key
id: ced56f20-0720-4268-874a-547733d11b23
status: test
description: >
  A certificate was exported from the store. A stolen key allows impersonation of its owner.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: windows
  service: certificateservicesclient-lifecycle-system
detection:
  selection:
    EventID: 1007
  condition: selection
falsepositives:
  - Administrators migrating a web server
level: medium
---
title: Security or logging service terminated unexpectedly
id: 4ababf5e-a954-4255-92a8-c515f679e5a1
status: test
description: >
  The event log, Defender, firewall or Sysmon service crashed. An attacker may have killed its
  process.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID:
      - 7031
      - 7034
    param1:
      - Windows Event Log
      - Windows Defender Antivirus Service
      - Microsoft Defender Antivirus Service
      - Windows Defender Firewall
      - Sysmon
      - Sysmon64
  condition: selection
falsepositives:
  - Faults in these services
level: medium
---
title: Event log cleared through WMI
id: 00b1000a-0501-4848-bfde-da469b616241
status: test
description: >
  A WMI call tried to clear an event log. Attackers do this to remove evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
logsource:
  product: windows
  service: wmi
detection:
  selection:
    Operation|contains: ClearEventLog
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Copy of the SAM or SECURITY hive loaded
id: 939bef0c-3c57-45ad-bc4a-06a957d48adf
status: test
description: >
  Windows opened a credential hive outside its normal location. This happens when a dumped hive is
  read.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Microsoft-Windows-Kernel-General
    EventID: 16
    HiveName|endswith:
      - \SAM
      - \SECURITY
      - .sam
      - .security
  filter_place:
    - HiveName|startswith: '\SystemRoot\System32\config\'
    - HiveName|contains: ['\Windows\System32\config\', '\$WINDOWS.~BT\']
  user_directory:
    HiveName|contains: ':\Users\'
  condition: selection and (user_directory or not filter_place)
falsepositives:
  - Backups and Windows repairs
level: medium
---
title: LSASS crashed
id: 1676dfb0-a4ab-48dc-82dc-8162d08ac4d2
status: test
description: >
  The LSASS process crashed. Credential dumpers and injected code can cause this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name: Application Error
    EventID: 1000
  selection_data:
    Data|contains: lsass.exe
  selection_named:
    AppName: lsass.exe
  condition: selection and 1 of selection_*
falsepositives:
  - Faults in authentication products
level: medium
---
title: Disk image mounted from a download directory
id: c35afffd-7ded-49e0-83bc-bdf385eb85c5
status: test
description: >
  An ISO or VHD file was mounted from a download or mail directory. Phishing uses disk images to
  bypass the Mark of the Web.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.005
  - watchfire.dual-use
logsource:
  product: windows
  service: vhdmp
detection:
  selection:
    EventID: 1
    VhdFileName|contains:
      - \Downloads\
      - \Temp\
      - \Desktop\
      - \Content.Outlook\
  condition: selection
falsepositives:
  - Software that is distributed as an image
level: low
---
title: BITS transfer of a script or to a public directory
id: e91e2c2f-a5a0-4876-92c0-e6c79845a6e3
status: test
description: >
  BITS transferred a script or library, used a file share or stored a file in a public directory.
  Software updates rarely do this.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  service: bits-client
detection:
  selection_source:
    EventID:
      - 59
      - 60
      - 61
    url|endswith:
      - '.ps1'
      - '.bat'
      - '.cmd'
      - '.vbs'
      - '.js'
      - '.hta'
      - '.sct'
      - '.scr'
      - '.dll'
  selection_share:
    EventID:
      - 59
      - 60
      - 61
    url|contains:
      - '\C$\'
      - '\ADMIN$\'
  selection_target:
    EventID: 16403
    LocalName|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
      - '\Windows\Tasks\'
      - '\Start Menu\Programs\Startup\'
  selection_file:
    EventID: 16403
    RemoteName|endswith:
      - '.ps1'
      - '.bat'
      - '.cmd'
      - '.vbs'
      - '.js'
      - '.hta'
      - '.sct'
      - '.scr'
      - '.dll'
  filter_deployment:
    url|contains:
      - '/SMS_DP'
      - '/CCM_Client'
  filter_deployment_file:
    RemoteName|contains:
      - '/SMS_DP'
      - '/CCM_Client'
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - In-house deployment tools
level: low
---
title: BITS job tried to run a command
id: 04f082d8-72c5-462c-aef8-904035c82fb3
status: test
description: >
  The shell or script that a BITS job runs on completion failed or did not start, and BITS will
  retry it. Attackers use such jobs for persistence.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  service: bits-client
detection:
  selection:
    EventID:
      - 63
      - 64
    Pgm|contains:
      - cmd.exe
      - powershell
      - wscript
      - cscript
      - mshta
      - rundll32
      - regsvr32
      - '\Users\Public\'
      - '\Temp\'
  condition: selection
falsepositives:
  - In-house update jobs
level: medium
