# Service installation in the System and Security logs. They record the same path, as ImagePath and
# ServiceFileName respectively.
title: Service installed by a user account
id: 8150ba6f-e3fd-457f-93c8-6c9c55897215
status: test
description: >
  A user account, rather than the system, installed a service. Services provide persistence and
  remote execution with high privileges.
author: Watchfire
date: 2026-12-22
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
    Security_UserID|startswith: S-1-5-21-
  selection_security:
    Channel: Security
    EventID: 4697
    SubjectUserSid|startswith: S-1-5-21-
  filter_sysmon:
    ImagePath:
      - 'C:\Windows\Sysmon.exe'
      - 'C:\Windows\Sysmon64.exe'
      - 'C:\Windows\Sysmon64a.exe'
      - 'C:\Windows\SysmonDrv.sys'
      - '\??\C:\Windows\SysmonDrv.sys'
  filter_sysmon_security:
    ServiceFileName:
      - 'C:\Windows\Sysmon.exe'
      - 'C:\Windows\Sysmon64.exe'
      - 'C:\Windows\Sysmon64a.exe'
      - 'C:\Windows\SysmonDrv.sys'
      - '\??\C:\Windows\SysmonDrv.sys'
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Software installation
  - Deployment
level: low
---
title: Service installed that runs a shell command
id: af4cf767-73b4-4d2f-93d5-7ad63ef9e625
status: test
description: >
  A new service runs a shell or interpreter, other than for a script in Program Files. Remote
  execution tools create such short-lived services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|contains: &shells
      - '%COMSPEC%'
      - 'cmd.exe /c'
      - 'cmd /c'
      - 'cmd.exe /q'
      - 'cmd /q'
      - 'cmd.exe /k'
      - powershell.exe
      - 'powershell '
      - pwsh.exe
      - 'pwsh '
      - mshta
      - wscript
      - cscript
      - regsvr32
  selection_file:
    ServiceFileName|contains: *shells
  installed_script:
    - ImagePath|re|i: &installed >-
        (?x) ^[^&|<>^;($]*\s(/[ck]|-f(ile)?|//?[a-z]+|\S*script(\.exe)?"?)\s+
        "*[a-z]:\\Program\ Files(\ \(x86\))?(\\[^\\&|<>^;:.][^\\&|<>^;:]*)+\.(bat|cmd|ps1|vbs|js)"*$
    - ServiceFileName|re|i: *installed
  condition: selection and 1 of selection_* and not installed_script
falsepositives:
  - Services that wrap a script
level: high
---
title: Service installed that runs an installed script
id: d70d1f90-95cc-4fe1-9b9f-7335859915bd
status: test
description: >
  A new service runs a script in Program Files. Some server software starts in this way.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|contains: &shells
      - '%COMSPEC%'
      - 'cmd.exe /c'
      - 'cmd /c'
      - 'cmd.exe /q'
      - 'cmd /q'
      - 'cmd.exe /k'
      - powershell.exe
      - 'powershell '
      - pwsh.exe
      - 'pwsh '
      - mshta
      - wscript
      - cscript
      - regsvr32
  selection_file:
    ServiceFileName|contains: *shells
  installed_script:
    - ImagePath|re|i: &installed >-
        (?x) ^[^&|<>^;($]*\s(/[ck]|-f(ile)?|//?[a-z]+|\S*script(\.exe)?"?)\s+
        "*[a-z]:\\Program\ Files(\ \(x86\))?(\\[^\\&|<>^;:.][^\\&|<>^;:]*)+\.(bat|cmd|ps1|vbs|js)"*$
    - ServiceFileName|re|i: *installed
  condition: selection and 1 of selection_* and installed_script
falsepositives:
  - Server software
level: low
---
title: Service installed with an encoded or download command
id: 8b480af9-c3d0-49fe-ac51-ee71185b7a24
status: test
description: >
  A new service decodes or downloads a payload, or makes rundll32 run one from a share or a
  user-writable directory. C2 frameworks move laterally in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.hostile
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|contains: &words
      - FromBase64String
      - ' -enc '
      - ' -encodedcommand '
      - ' -e JAB'
      - DownloadString
      - DownloadFile
      - \\127.0.0.1\
  selection_file:
    ServiceFileName|contains: *words
  selection_program:
    - ImagePath|re|i: &abuse >-
        (?x) certutil(\.exe)?"?\s.*[-/](urlcache|decode|verifyctl)|bitsadmin(\.exe)?"?\s.*http|
        rundll32(\.exe)?"?\s.*(script:|comsvcs|\s/p:|\s"?\\\\|\\(Temp|Users|PerfLogs)\\)
    - ServiceFileName|re|i: *abuse
  condition: selection and 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Service installed that runs rundll32
id: 47a7c348-6d83-453d-aab3-ad2aa85c6c54
status: test
description: >
  A new service runs a DLL from outside Program Files through rundll32. Backdoors are installed in
  this way, as are a few drivers and agents.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID: [4697, 7045]
  selection_program:
    - ImagePath|contains: rundll32
    - ServiceFileName|contains: rundll32
  filter_installed:
    - ImagePath|re|i: &installed 'rundll32(\.exe)?"?\s+"?[a-z]:\\Program Files( \(x86\))?\\[^.]'
    - ServiceFileName|re|i: *installed
  # The previous rule reports these.
  filter_payload:
    - ImagePath|re|i: &payload 'script:|comsvcs|\s/p:|\s"?\\\\|\\(Temp|Users|PerfLogs)\\'
    - ServiceFileName|re|i: *payload
  condition: selection and selection_program and not 1 of filter_*
falsepositives:
  - Drivers and agents
level: medium
---
title: Service installed from a user-writable directory
id: 3c9af314-77e0-4aae-b544-047c8c1b8e50
status: test
description: >
  A new service's executable is in a temporary or user directory. Legitimate services are installed
  in protected directories.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|contains: &places
      - \Temp\
      - \AppData\
      - \Users\Public\
      - \Downloads\
      - \Desktop\
      - \PerfLogs\
      - \Windows\Tasks\
      - \Windows\Debug\
      - \$Recycle.Bin\
      - \ADMIN$\
  selection_file:
    ServiceFileName|contains: *places
  # Hardware tools unpack drivers into Temp. The rules for kernel drivers judge those.
  filter_driver:
    - ImagePath|endswith: '.sys'
      ServiceType|contains: kernel
    - ServiceFileName|endswith: '.sys'
      ServiceFileName|contains: '\Temp\'
      ServiceType: '0x1'
  condition: selection and 1 of selection_* and not filter_driver
falsepositives:
  - Software that users install themselves
  - Self-extracting tools
level: medium
---
title: Service installed from a non-standard directory
id: 44ef1d1d-dc75-46e8-acfe-31c5d3e1ac68
status: test
description: >
  A user installed a service whose executable is outside the Windows and Program Files directories.
  It may be malware persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID: 7045
    Security_UserID|startswith: S-1-5-21-
    ImagePath|contains: ':\'
  filter_usual:
    ImagePath|re|i: >-
      (?x) ^("|\\\?\?\\)?c:\\(program\ files(\ \(x86\))?|windows|
      programdata\\microsoft\\windows\ defender[a-z\ ]*)\\
  writable:
    ImagePath|contains: ['\..\', ':\Windows\Temp\', ':\Windows\Tasks\']
  condition: selection and (writable or not filter_usual)
falsepositives:
  - In-house software with its own directory
level: low
---
title: Service installed with a random executable name
id: 837caab7-7bf3-49e5-9ec5-08e579ce5716
status: test
description: >
  A new service runs an executable with eight random letters from the Windows directory. The PsExec
  modules of Impacket and Metasploit do this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|re: '(?i)^"?(%systemroot%|c:\\windows|\\\\127\.0\.0\.1\\admin\$)\\[a-z]{8}\.exe"?$'
  selection_file:
    ServiceFileName|re: '(?i)^"?(%systemroot%|c:\\windows)\\[a-z]{8}\.exe"?$'
  filter_known:
    ImagePath|endswith:
      - \PSEXESVC.exe
      - \explorer.exe
  filter_known_file:
    ServiceFileName|endswith: \PSEXESVC.exe
  filter_word:
    - ImagePath|re|i: &word '(svc|srv|serv|agent|service)\.exe"?$'
    - ServiceFileName|re|i: *word
  condition: selection and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: PsExec service installed
id: 3ccc2aa8-3047-436a-a783-8daed0e3ebdf
status: test
description: >
  The service of PsExec or a similar tool was installed, so a remote user ran a command on this
  host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
    ServiceName|startswith:
      - PSEXESVC
      - PAExec
      - RemCom
      - csexec
      - winexesvc
      - xCmd
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: PsExec service started or stopped
id: 6300c569-fc2d-455f-98f9-b15963eb2d53
status: test
description: >
  The service of PsExec or a similar tool started or stopped, so a remote user ran a command on this
  host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID: 7036
    param1|startswith:
      - PSEXESVC
      - PAExec
      - RemCom
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Credential dumper service installed
id: 1f1ee004-0379-4f2c-a952-def16ec9f6e7
status: test
description: >
  A service or driver of a tool such as Mimikatz or pwdump was installed. It extracts passwords and
  hashes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.hostile
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_name:
    ServiceName|contains: &tools
      - mimikatz
      - mimidrv
      - wceservice
      - pwdump
      - fgdump
      - gsecdump
      - cachedump
      - lsadump
      - servpw
      - dumpsvc
  selection_path:
    ImagePath|contains: *tools
  selection_file:
    ServiceFileName|contains: *tools
  condition: selection and 1 of selection_*
falsepositives:
  - Authorized penetration tests
level: high
---
title: RDP session hijacking through a service
id: eaad1e4e-bcf0-4ab7-8137-891d6fb84c9a
status: test
description: >
  A new service runs tscon, which takes over another user's Remote Desktop session without a
  password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1563.002
  - watchfire.hostile
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|re|i: '\btscon\b'
  selection_file:
    ServiceFileName|re|i: '\btscon\b'
  condition: selection and 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Privilege escalation through named pipe impersonation (getsystem)
id: 9d881ca8-090f-4dd2-b7b2-d3f129c0cd19
status: test
description: >
  A new service only writes to a named pipe. Meterpreter and Cobalt Strike impersonate the service
  to gain SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.001
  - watchfire.hostile
logsource:
  product: windows
detection:
  selection:
    EventID:
      - 4697
      - 7045
  selection_path:
    ImagePath|contains: &pipe
      - \\.\pipe\
      - \\127.0.0.1\pipe\
  selection_file:
    ServiceFileName|contains: *pipe
  # Container runtimes and databases name the pipe on which they listen.
  writing:
    - ImagePath|contains: '>'
    - ServiceFileName|contains: '>'
  condition: selection and 1 of selection_* and writing
falsepositives:
  - Unlikely
level: high
---
title: Known vulnerable driver installed (BYOVD)
id: 0bce2f25-f139-4756-813c-78b066db2a32
status: test
description: >
  A signed driver with known vulnerabilities was installed outside its product's directory.
  Attackers use such drivers to disable security products from the kernel.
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
    EventID: 7045
    ImagePath|contains:
      - \gdrv
      - \dbutil_2_3
      - \capcom.sys
      - \RTCore64
      - \aswArPot
      - \zamguard
      - \zam64.sys
      - \iqvw64e
      - \mhyprot
      - \truesight.sys
      - \amsdk.sys
      - \TfSysMon
  selection_type:
    ServiceType|contains: kernel
  selection_file:
    ImagePath|endswith: '.sys'
  own_product:
    ImagePath|re|i:
      - '^(\\\?\?\\)?[a-z]:\\Program Files( \(x86\))?\\[^.]+\.sys$'
      - '\\drivers\\aswArPot\.'
  condition: selection and 1 of selection_* and not own_product
falsepositives:
  - Overclocking and hardware tools that include these drivers
level: high
---
title: Known vulnerable driver installed with its product
id: 5f420edb-7d2b-4651-b8d3-645fcc2e9d07
status: test
description: >
  Installed software registered a driver that has had vulnerable versions. Attackers can use such a
  driver to reach the kernel.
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
    EventID: 7045
    ImagePath|contains:
      - \gdrv
      - \dbutil_2_3
      - \capcom.sys
      - \RTCore64
      - \aswArPot
      - \zamguard
      - \zam64.sys
      - \iqvw64e
      - \mhyprot
      - \truesight.sys
      - \amsdk.sys
      - \TfSysMon
  selection_type:
    ServiceType|contains: kernel
  selection_file:
    ImagePath|endswith: '.sys'
  own_product:
    ImagePath|re|i:
      - '^(\\\?\?\\)?[a-z]:\\Program Files( \(x86\))?\\[^.]+\.sys$'
      - '\\drivers\\aswArPot\.'
  condition: selection and 1 of selection_* and own_product
falsepositives:
  - Hardware tools and antivirus products
level: low
---
title: Kernel driver installed from an unusual directory
id: 796f1807-89a6-4360-bab9-9d6cdcaec0a8
status: test
description: >
  A driver was installed from a public, download or similar directory, or directly from a shared
  temporary one. It may be a rootkit or a vulnerable driver.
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
    EventID: 7045
    ImagePath|contains: ':\'
  selection_type:
    ServiceType|contains: kernel
  selection_file:
    ImagePath|endswith: '.sys'
  filter_usual:
    ImagePath|contains:
      - 'C:\Windows\System32\'
      - 'C:\Windows\SysWOW64\'
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
  filter_sysmon:
    ServiceName: SysmonDrv
    ImagePath:
      - 'C:\Windows\SysmonDrv.sys'
      - '\??\C:\Windows\SysmonDrv.sys'
  traversal:
    ImagePath|contains: '\..\'
  staging_directory:
    ImagePath|re|i: >-
      (?x) \\(Users\\Public|PerfLogs|Downloads|Desktop|Windows\\(Tasks|Debug)|\$Recycle\.Bin)\\|
      :\\((Windows\\)?Temp\\|ProgramData\\)?[^\\]+$|\\\.\.\\
  condition: >-
    selection and 1 of selection_* and (traversal or not 1 of filter_*) and staging_directory
falsepositives:
  - Administration tools that are started from Downloads
level: medium
---
title: Kernel driver installed from an application's directory
id: 72fcbbf3-be81-45d2-8302-1fec3c8c6436
status: test
description: >
  A driver was installed from outside the system's directories and Program Files. Hardware tools,
  games and installers do this, as do attackers.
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
    EventID: 7045
    ImagePath|contains: ':\'
  selection_type:
    ServiceType|contains: kernel
  selection_file:
    ImagePath|endswith: '.sys'
  filter_usual:
    ImagePath|contains:
      - 'C:\Windows\System32\'
      - 'C:\Windows\SysWOW64\'
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
  filter_sysmon:
    ServiceName: SysmonDrv
    ImagePath:
      - 'C:\Windows\SysmonDrv.sys'
      - '\??\C:\Windows\SysmonDrv.sys'
  traversal:
    ImagePath|contains: '\..\'
  staging_directory:
    ImagePath|re|i: >-
      (?x) \\(Users\\Public|PerfLogs|Downloads|Desktop|Windows\\(Tasks|Debug)|\$Recycle\.Bin)\\|
      :\\((Windows\\)?Temp\\|ProgramData\\)?[^\\]+$|\\\.\.\\
  condition: >-
    selection and 1 of selection_* and (traversal or not 1 of filter_*) and not staging_directory
falsepositives:
  - Hardware tools and installers
level: low
---
title: Packet capture driver installed
id: b4336940-5617-4850-81a3-2add6c49f0f0
status: test
description: >
  A driver such as Npcap or WinDivert was installed. Captured traffic can contain credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    EventID: 7045
    ImagePath|contains:
      - \npcap.sys
      - \npf.sys
      - \USBPcap.sys
      - \WinDivert
      - \RawCap
  condition: selection
falsepositives:
  - Network troubleshooting
level: low
---
title: Remote access software installed as a service
id: 69bad63e-a5f2-4ad6-bc5c-1eea7307a8c2
status: test
description: >
  A tool such as AnyDesk or ScreenConnect was installed. Attackers use these tools for access that
  bypasses the firewall.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    EventID: 7045
    ServiceName|contains:
      - AnyDesk
      - TeamViewer
      - ScreenConnect
      - LogMeIn
      - RustDesk
      - Atera
      - Splashtop
      - GoToAssist
      - Ammyy
      - Radmin
      - SimpleHelp
      - UltraVNC
      - TightVNC
      - NetSupport
      - MeshAgent
      - Mesh Agent
      - ngrok
      - Tailscale
  condition: selection
falsepositives:
  - Help desk software
level: low
---
title: Service start type changed by a user
id: 99e704d9-7d4d-4499-88e2-a5a1e2bc85e4
status: test
description: >
  A user changed the start type of a service. Attackers enable remote services or disable protective
  ones.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID: 7040
    Security_UserID|startswith: S-1-5-21-
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Service installed
id: 36c29710-363f-43f5-9d1e-9c3016186afc
name: windows_service_installed
status: test
description: >
  A service was installed. This is a building block for the service correlations and harmless by
  itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID: 7045
  condition: selection
falsepositives:
  - Every new service
level: informational
---
title: Burst of service installations
id: 0c5969bd-c852-4511-af7b-5f132d6869bd
status: test
description: >
  At least 40 services were installed on one host in five minutes. Some tools transfer commands or
  files through short-lived services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_service_installed
  group-by:
    - Computer
  timespan: 5m
  condition:
    gte: 40
falsepositives:
  - Installation of a large application
  - Windows updates
level: medium
---
title: Service failed to start
id: c459d9df-2aaa-4363-b0a0-8e5926c43344
name: windows_service_late
status: test
description: >
  A service did not respond to the Service Control Manager in time. This is a building block for the
  service execution correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID: 7009
  condition: selection
falsepositives:
  - Slow hosts
level: informational
---
title: New service failed to start right after installation
id: 3391f940-459e-4b30-b8ce-5e013759e9a5
status: test
description: >
  A new service did not respond to the Service Control Manager. This happens when a service is only
  a wrapper for a remote command.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_service_installed
    - windows_service_late
  group-by:
    - Computer
    - NewService
  timespan: 1m
  aliases:
    NewService:
      windows_service_installed: ServiceName
      windows_service_late: param2
falsepositives:
  - Failed installations
level: medium
