# Theft of passwords, hashes, tickets and keys from memory, the registry, files and browsers.
title: LSASS memory dump from the command line
id: 98c9bfca-9bca-43a5-bd58-1d88153cf043
status: test
description: >
  A command line combines LSASS with a dump tool or technique, such as ProcDump or comsvcs.dll. The
  dump contains the credentials of logged-on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_dumper:
    CommandLine|contains: lsass
    CommandLine|re|i: >-
      (?x)
      (procdump|processdump|sqldumper|dumpminitool|createdump|dotnet-dump|adplus|tttracer|
      ttdinject|avdump|nanodump|rdrleakdiag|werfault|pssuspend|pd64|dump64).*lsass|
      lsass.*\.(dmp|mdmp|zip|rar|7z|dump)
  option_library:
    CommandLine|contains: comsvcs
    CommandLine|re|i: '(minidump|#\+?-?0*24|#-?65560|#-4294967272|\s[0-9]+\s+\S+.*\s+full)'
  option_script:
    CommandLine|contains:
      - 'Out-Minidump'
      - 'lsass.dmp'
      - 'Get-ProcessMiniDump'
  option_leak:
    Image|endswith: '\rdrleakdiag.exe'
    CommandLine|contains: 'fullmemdmp'
  option_list:
    CommandLine|re|i: '\s-m[ap]?\s+lsa|lsass.*minidumpwritedump|minidumpwritedump.*lsass'
  condition: 1 of option_*
falsepositives:
  - Support staff debugging an LSASS hang
level: high
---
title: LSASS process looked up from the command line
id: d39abb10-f311-444f-98f9-6e70addcba95
status: test
description: >
  A command looked for the LSASS process or called the function that dumps memory. This often
  precedes credential dumping.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_script:
    CommandLine|contains:
      - 'Get-Process lsas'
      - 'gps lsass'
      - 'ps lsass'
      - 'MiniDumpWriteDump'
      - 'lsasspid'
      - 'Name=''lsass'''
      - 'name="lsass"'
  option_list:
    CommandLine|re|i: '(tasklist|find(str)?)\b.*lsass'
  condition: 1 of option_*
falsepositives:
  - Troubleshooting on domain controllers
level: medium
---
title: Process memory dump tool executed
id: 45b14a87-dc2e-4e8e-b5eb-5fd4f4b29fef
status: test
description: >
  A tool such as ProcDump dumped a process's memory. Attackers use the same tools to extract
  credentials from LSASS.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    - Image|endswith:
        - '\procdump.exe'
        - '\procdump64.exe'
        - '\procdump64a.exe'
        - '\dumpminitool.exe'
        - '\dumpminitool.x86.exe'
        - '\dumpminitool.arm64.exe'
        - '\createdump.exe'
        - '\sqldumper.exe'
        - '\adplus.exe'
        - '\dotnet-dump.exe'
        - '\avdump.exe'
        - '\tttracer.exe'
        - '\livekd.exe'
        - '\livekd64.exe'
        - '\rdrleakdiag.exe'
        - '\processdump.exe'
        - '\trolleyexpress.exe'
    - OriginalFileName:
        - procdump
        - procdump.exe
        - SqlDumper.exe
        - FL_createdump.exe
        - DumpMinitool.exe
        - RdrLeakDiag.exe
        - dotnet-dump.dll
    - Image|endswith: '\dtrace.exe'
      CommandLine|contains: 'lkd('
  filter_crash:
    - ParentImage:
        - 'C:\Windows\System32\WerFault.exe'
        - 'C:\Windows\SysWOW64\WerFault.exe'
        - 'C:\Windows\System32\svchost.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\sqlservr.exe'
        - '\vstest.console.exe'
  condition: selection and not filter_crash
falsepositives:
  - Developers and support staff
level: low
---
title: LSASS dump file created
id: b18bfe5f-ddf8-4ce0-a537-d02e76adeaf0
status: test
description: >
  A file was created with a name that is typical of LSASS dumps or dump tools. The dump contains the
  credentials of logged-on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.hostile
logsource:
  product: windows
  category: file_event
detection:
  option_name:
    TargetFilename|contains:
      - lsass
      - mimidrv
      - mimilsa
      - nanodump
      - procdump
      - pypykatz
    TargetFilename|re|i: >-
      (?x)
      lsass[^\\]*\.(dmp|mdmp|dump|zip|rar|7z|bin|tmp)$|\\(pypykatz|nanodump|mimidrv|mimilsa|
      procdump[^\\]*lsass)
  option_hidden:
    TargetFilename|endswith:
      - '\Andrew.dmp'
      - '\PPLBlade.dmp'
      - '\debuglsass.log'
  condition: 1 of option_*
falsepositives:
  - Support staff debugging an LSASS hang
level: high
---
title: LSASS memory access by an unusual process
id: db294254-4750-4a95-86ce-24042bef0ff9
status: test
description: >
  A process opened LSASS with rights to read its memory, as Mimikatz does. Windows components, known
  security products and programs that list processes are excluded.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_access
detection:
  selection:
    TargetImage|endswith: '\lsass.exe'
    GrantedAccess:
      - '0x1010'
      - '0x1038'
      - '0x1410'
      - '0x1418'
      - '0x1438'
      - '0x143a'
      - '0x143b'
      - '0x1f0fff'
      - '0x1f1fff'
      - '0x1f2fff'
      - '0x1f3fff'
      - '0x1fffff'
      - '0x1ff2ff'
      - '0x40'
      - '0x410'
      - '0x1040'
      - '0x810'
      - '0x10'
      - '0xc10'
      - '0x20410'
  installed:
    - SourceImage|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\',
        'C:\ProgramData\Microsoft\Windows Defender\', 'C:\Windows\CCM\']
    - SourceImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  filter_system:
    - SourceImage|re|i: >-
        (?x) ^c:\\windows\\(sys(tem32|wow64)(\\wbem)?|
        (winsxs|microsoft\.net\\framework(64)?)\\[^\\]+)
        \\(lsass|wininit|csrss|svchost|services|lsm|smss|wmiprvse|mrt|sysmon(64)?|taskmgr|
        msiexec|perfmon|tiworker|lsaiso|winlogon|werfault|searchindexer|dllhost|vmtoolsd|
        msmpeng|ngen|mscorsvw|autorun(sc)?|taskhostw|sppsvc|wermgr|explorer|audiodg|
        compattelrunner|tracerpt|mmc)\.exe$
    - SourceImage:
        - 'C:\Windows\Sysmon.exe'
        - 'C:\Windows\Sysmon64.exe'
        - 'C:\Windows\Sysmon64a.exe'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_setup:
    - SourceImage|endswith: ['\procexp.exe', '\procexp64.exe', '\procexp64a.exe', '\Procmon.exe',
        '\Procmon64.exe', '\Procmon64a.exe', '.tmp\GoogleUpdate.exe']
      GrantedAccess: '0x1410'
    - SourceImage|contains: '\AppData\Local\Temp\is-'
      SourceImage|endswith: '.tmp'
      GrantedAccess: '0x1410'
  filter_cloud:
    GrantedAccess:
      - '0x10'
      - '0x410'
      - '0x1010'
      - '0x1410'
      - '0x20410'
      - '0x101010'
      - '0x101410'
    SourceImage|re|i: >-
      (?x)
      ^c:\\(windowsazure|packages\\plugins\\microsoft\.[^\\]+|programdata\\(amazon|aliyun|google))\\
      (.*\\)?(windowsazure(guest|network|net|telemetry)[a-z]*|waappagent|wasecagentprov|
      collectguestlogs|monagent[a-z]+|amaext[a-z]+|metricsextension\.native|gc_(service|worker)|
      networkwatcheragent|amazon-ssm-agent|ssm-agent-worker|aliyun_assist_service|
      google_osconfig_agent|gcewindowsagent)\.exe$
  script_host:
    SourceImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  filter_agent:
    SourceImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
    SourceImage|endswith: ['\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\node.exe']
    SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
    GrantedAccess: ['0x410', '0x1010', '0x1410']
  filter_listing:
    GrantedAccess:
      - '0x410'
      - '0x1410'
    SourceImage|re|i: >-
      (?x) ^c:\\(windows\\sys(tem32|wow64)\\(windowspowershell\\v1\.0\\powershell|tasklist)|
      program\ files\\powershell\\[^\\]+\\pwsh|
      users\\[^\\]+\\appdata\\local\\(programs|microsoft)\\.+)\.exe$
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Security software that is installed outside Program Files
level: high
---
title: LSASS memory access by an unverified tool or installer
id: 51b7b7b5-2d11-4b4f-820b-5ab0e369a5c0
status: test
description: >
  A program that looks like Process Explorer, an installer or installed software could read the
  memory of LSASS. PowerShell also gets these rights when it lists processes. The event does not
  show who signed the program, and an administrator can give a credential dumper any name and
  directory.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_access
detection:
  selection:
    TargetImage|endswith: '\lsass.exe'
    GrantedAccess:
      - '0x1010'
      - '0x1038'
      - '0x1410'
      - '0x1418'
      - '0x1438'
      - '0x143a'
      - '0x143b'
      - '0x1f0fff'
      - '0x1f1fff'
      - '0x1f2fff'
      - '0x1f3fff'
      - '0x1fffff'
      - '0x1ff2ff'
      - '0x40'
      - '0x410'
      - '0x1040'
      - '0x810'
      - '0x10'
      - '0xc10'
      - '0x20410'
  named:
    - SourceImage|endswith: ['\procexp.exe', '\procexp64.exe', '\procexp64a.exe', '\Procmon.exe',
        '\Procmon64.exe', '\Procmon64a.exe', '.tmp\GoogleUpdate.exe']
      GrantedAccess: '0x1410'
    - SourceImage|contains: '\AppData\Local\Temp\is-'
      SourceImage|endswith: '.tmp'
      GrantedAccess: '0x1410'
  installed:
    SourceImage|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\',
      'C:\ProgramData\Microsoft\Windows Defender\', 'C:\Windows\CCM\', 'C:\WindowsAzure\',
      'C:\Packages\Plugins\', 'C:\ProgramData\Amazon\', 'C:\ProgramData\Aliyun\',
      'C:\ProgramData\Google\']
    SourceUser|contains: '\'
  system:
    SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  listing:
    GrantedAccess:
      - '0x410'
      - '0x1410'
    SourceImage|re|i: >-
      (?x) ^c:\\(windows\\sys(tem32|wow64)\\(windowspowershell\\v1\.0\\powershell|tasklist)|
      program\ files\\powershell\\[^\\]+\\pwsh|
      users\\[^\\]+\\appdata\\local\\(programs|microsoft)\\.+)\.exe$
  condition: (selection and listing) or (selection and (named or (installed and not system)))
falsepositives:
  - Process viewers and installers that list the modules of every process
level: low
---
title: LSASS memory access with a suspicious call trace
id: e2138c15-ea26-471e-987f-ffab5b6eacc4
status: test
description: >
  LSASS was opened through a memory dump library or from code without a backing file. This indicates
  credential dumping.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_access
detection:
  selection:
    TargetImage|endswith: '\lsass.exe'
    CallTrace|contains:
      - dbgcore.dll
      - dbghelp.dll
      - comsvcs.dll
      - 'UNKNOWN('
  selection_dump:
    CallTrace|contains:
      - dbgcore.dll
      - dbghelp.dll
      - comsvcs.dll
  filter_query:
    GrantedAccess:
      - '0x1000'
      - '0x1400'
      - '0x100000'
      - '0x101000'
      - '0x400'
  installed:
    - SourceImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - 'C:\ProgramData\Microsoft\Windows Defender\'
    - SourceImage:
        - 'C:\Windows\Sysmon.exe'
        - 'C:\Windows\Sysmon64.exe'
        - 'C:\Windows\Sysmon64a.exe'
        - 'C:\Windows\System32\WerFault.exe'
        - 'C:\Windows\SysWOW64\WerFault.exe'
        - 'C:\Windows\System32\wbem\WmiPrvSE.exe'
        - 'C:\Windows\SysWOW64\wbem\WmiPrvSE.exe'
        - 'C:\Windows\CCM\CcmExec.exe'
    - SourceImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  filter_cloud:
    GrantedAccess:
      - '0x10'
      - '0x410'
      - '0x1010'
      - '0x1410'
      - '0x20410'
      - '0x101010'
      - '0x101410'
    SourceImage|re|i: >-
      (?x)
      ^c:\\(windowsazure|packages\\plugins\\microsoft\.[^\\]+|programdata\\(amazon|aliyun|google))\\
      (.*\\)?(windowsazure(guest|network|net|telemetry)[a-z]*|waappagent|wasecagentprov|
      collectguestlogs|monagent[a-z]+|amaext[a-z]+|metricsextension\.native|gc_(service|worker)|
      networkwatcheragent|amazon-ssm-agent|ssm-agent-worker|aliyun_assist_service|
      google_osconfig_agent|gcewindowsagent)\.exe$
  script_host:
    SourceImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  filter_agent:
    SourceImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
    SourceImage|endswith: ['\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\node.exe']
    SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
    GrantedAccess: ['0x410', '0x1010', '0x1410']
  filter_listing:
    GrantedAccess:
      - '0x410'
      - '0x1410'
    SourceImage|re|i: >-
      (?x) ^c:\\(windows\\sys(tem32|wow64)\\(windowspowershell\\v1\.0\\powershell|tasklist)|
      program\ files\\powershell\\[^\\]+\\pwsh|
      users\\[^\\]+\\appdata\\local\\(programs|microsoft)\\.+)\.exe$
  condition: >-
    selection and not filter_query and (script_host or not installed) and (selection_dump or not
    (filter_cloud or filter_agent or filter_listing))
falsepositives:
  - Security software
level: high
---
title: LSASS opened by a memory dump library
id: d905ac01-eb43-4d55-b757-3493a840004e
status: test
description: >
  A program opened LSASS through the code that writes memory dumps. The dump contains the
  credentials of logged-on users.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_access
detection:
  selection:
    TargetImage|endswith: '\lsass.exe'
    CallTrace|contains:
      - 'dbgcore.dll'
      - 'dbghelp.dll'
      - 'comsvcs.dll'
  filter_query:
    GrantedAccess:
      - '0x1000'
      - '0x1400'
      - '0x100000'
      - '0x101000'
      - '0x400'
  filter_installed:
    - SourceImage:
        - 'C:\Windows\System32\WerFault.exe'
        - 'C:\Windows\System32\WerFaultSecure.exe'
    - SourceImage|startswith:
        - '?:\Program Files\'
        - '?:\Program Files (x86)\'
        - 'C:\ProgramData\Microsoft\Windows Defender\'
  condition: selection and not 1 of filter_*
falsepositives:
  - A dump that a support engineer has requested
level: high
---
title: Dump tool WerFaultSecure started by an unexpected parent process
id: f39d5b0e-fada-4cf9-9bc3-5ded8ea22c37
status: test
description: >
  WerFaultSecure was started by an unexpected parent or opened a security product. It can suspend or
  dump protected processes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\werfaultsecure.exe'
  filter_windows:
    ParentImage:
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\WerFault.exe'
      - 'C:\Windows\SysWOW64\WerFault.exe'
      - 'C:\Windows\System32\wermgr.exe'
      - 'C:\Windows\System32\services.exe'
      - 'C:\Windows\System32\WerFaultSecure.exe'
      - 'C:\Windows\SysWOW64\WerFaultSecure.exe'
      - 'C:\Windows\System32\wininit.exe'
  filter_unknown:
    ParentImage: '-'
  condition: selection and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: Antivirus or EDR process accessed with dump or terminate rights
id: 9bebe42f-878d-480c-8bba-1970d2121757
status: test
description: >
  A process opened an antivirus or EDR process with rights to read, suspend or terminate it. This
  can blind the product.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_access
detection:
  selection:
    TargetImage|endswith:
      - '\MsMpEng.exe'
      - '\MsSense.exe'
      - '\SenseIR.exe'
      - '\CSFalconService.exe'
      - '\SentinelAgent.exe'
      - '\SentinelServiceHost.exe'
      - '\cb.exe'
      - '\RepMgr.exe'
      - '\ekrn.exe'
      - '\bdservicehost.exe'
      - '\SophosFileScanner.exe'
      - '\elastic-endpoint.exe'
      - '\cyserver.exe'
      - '\Sysmon64.exe'
      - '\Sysmon.exe'
    GrantedAccess:
      - '0x1fffff'
      - '0x1f0fff'
      - '0x1f1fff'
      - '0x1f2fff'
      - '0x1f3fff'
      - '0x1'
      - '0x800'
      - '0x801'
      - '0x1800'
      - '0x1438'
      - '0x143a'
  filter_system:
    - SourceImage:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\csrss.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\wininit.exe'
        - 'C:\Windows\System32\smss.exe'
        - 'C:\Windows\System32\wbem\WmiPrvSE.exe'
        - 'C:\Windows\SysWOW64\wbem\WmiPrvSE.exe'
        - 'C:\Windows\System32\taskmgr.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\mpsigstub.exe'
        - 'C:\Windows\System32\WerFault.exe'
        - 'C:\Windows\SysWOW64\WerFault.exe'
        - 'C:\Windows\System32\winlogon.exe'
        - 'C:\Windows\Sysmon.exe'
        - 'C:\Windows\Sysmon64.exe'
        - 'C:\Windows\Sysmon64a.exe'
        - System
    - SourceImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
        - 'C:\Program Files\Windows Defender Advanced Threat Protection\'
      SourceImage|endswith: '\mssense.exe'
    - SourceImage|startswith: 'C:\Windows\WinSxS\'
      SourceImage|endswith: '\tiworker.exe'
  installed:
    - SourceImage|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\',
        'C:\ProgramData\Microsoft\Windows Defender\']
    - SourceImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SourceUser|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  script_host:
    SourceImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Another security product
level: medium
---
title: SAM, SECURITY or SYSTEM hive dumped
id: 80cfc855-5475-4f2b-8330-eb5ee74bac70
status: test
description: >
  A command saved or copied the registry hives that contain local password hashes and LSA secrets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_reg:
    CommandLine|contains:
      - export
      - regedit
      - save
    CommandLine|re|i: >-
      (?x)
      (\b(save|export|saveex)\b|regedit.*[-/]e\s).*(hklm|hkey_local_machine|
      hkey_local_~1)["']?\\(sam|security|system)(["'\s]|\\sam|$)
  option_copy:
    CommandLine|contains: '\config\'
    CommandLine|re|i: >-
      (?x)
      (copy|type|esentutl|xcopy|robocopy|move|print|reg\s+load|\bcp\b|wbadmin|7z|rar|
      tar)\b.*(system32\\config\\(regback\\)?(sam|security|system|default)\b|
      \\config\\(sam|security|system)(["'\s]|$))
  option_shadow:
    CommandLine|contains: harddiskvolumeshadowcopy
    CommandLine|re|i: 'harddiskvolumeshadowcopy.*\\(sam|system|security|ntds\.dit|config)\b'
  condition: 1 of option_*
falsepositives:
  - Manual registry backups
level: high
---
title: Password hive (SAM or SECURITY) saved with reg.exe
id: 21b1540d-71e4-4d48-a948-5cd36bd8a787
status: test
description: >
  Reg.exe saved a registry hive that holds local password hashes or LSA secrets. Attackers extract
  the credentials from the copy.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\reg.exe'
    - OriginalFileName: 'reg.exe'
  selection:
    CommandLine|re|i: '\ssave\s+["'']?(hklm|hkey_local_machine)\\(sam|security)["'']?\s'
  condition: program and selection
falsepositives:
  - Scripts that back up every hive
level: high
---
title: Credential hive or ntds.dit copy created
id: 47bcdce2-6dff-496b-be9a-8ee432c1db8b
status: test
description: >
  A file named like a SAM hive, ntds.dit or credential dumper output was created in an unusual
  location. It contains password hashes or tickets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  option_hive:
    TargetFilename|re|i: >-
      (?x) \\(sam|security|system)\.(hiv|hive|sav|save|dmp|dump)$|\\sam\.(bak|reg|out|zip)$|
      \\(config|registry|temp|public)\\(sam|security)$
  option_directory:
    TargetFilename|endswith:
      - '\ntds.dit'
      - '\ntds.dit.bak'
      - '\ntds.zip'
      - '\ntds.jfm'
  option_tools:
    TargetFilename|contains:
      - '\__output'
      - cachedump
      - ccache
      - dumpsvc
      - fgdump
      - gsecdump
      - kirbi
      - lsremora
      - pwdump
      - pwhashes
      - sam.out
      - wceaux
    TargetFilename|re|i: >-
      (?x)
      \\(pwdump|fgdump|gsecdump|wceaux|cachedump|dumpsvc|lsremora|sam\.out|pwhashes)[^\\]*$|
      \.(kirbi|ccache)$|\\__output
  filter_place:
    - TargetFilename|startswith: ['C:\Windows\System32\config\', 'C:\Windows\WinSxS\',
        'C:\Windows\repair\', 'C:\Windows\NTDS\']
    - Image: 'C:\Windows\System32\lsass.exe'
      TargetFilename|contains: '\NTDS\'
    - TargetFilename|startswith: 'C:\$WINDOWS.~BT\'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  copying_tool:
    Image|endswith: ['\reg.exe', '\esentutl.exe', '\cmd.exe', '\powershell.exe', '\pwsh.exe',
      '\xcopy.exe', '\robocopy.exe']
  option_copied:
    TargetFilename|re|i: '\\(sam|security)$|\\(sam|security|system)\.(bak|reg|out|txt)$'
    Image|endswith:
      - '\reg.exe'
      - '\esentutl.exe'
  option_staged:
    TargetFilename|re|i: '\\(sam|security)$'
    Image|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
  condition: 1 of option_* and (copying_tool or not filter_place)
falsepositives:
  - Backups and directory migrations
level: high
---
title: Active Directory database (ntds.dit) extraction
id: d662fe93-0ee0-4dc8-bd46-647a6338ba38
status: test
description: >
  A command copied ntds.dit with ntdsutil, a backup or a shadow copy. The file contains the password
  hashes of all domain accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_util:
    CommandLine|contains: ntdsutil
    CommandLine|re|i: >-
      (?x)
      ntdsutil.*(ifm|create\s+full|create\s+sysvol|snapshot|
      \bac[a-z0-9_]*\s+i[a-z0-9_]*\s+ntds)
  option_file:
    CommandLine|contains:
      - ntds.dit
      - ntdsgrab
      - NTDSDumpEx
      - secretsdump
      - Invoke-NinjaCopy
      - Get-ADDBAccount
      - Get-BootKey
      - Get-ADReplAccount
      - ADDBSidHistory
  filter_check:
    CommandLine|re|i: '^"?[a-z0-9:\\]*esentutl(\.exe)?"? +/(g|k|ml|mh) +"?[a-z0-9:\\._ ]+"?$'
  option_directory:
    CommandLine|contains: '\windows\ntds'
    CommandLine|re|i: '(copy|\bcp|esentutl|\b7z|\brar|\btar|compress-archive|wbadmin)\b.*\\windows\\ntds'
  condition: 1 of option_* and not filter_check
falsepositives:
  - Preparing installation media for a domain controller
level: high
---
title: Ntdsutil executed
id: ae5ce2f2-95f1-455e-a7d5-f8f1a942e6f5
status: test
description: >
  Ntdsutil was started. It is rarely needed, and can copy the Active Directory database or set the
  DSRM password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\ntdsutil.exe'
    - OriginalFileName: ntdsutil.exe
  condition: program
falsepositives:
  - Domain administrators
level: low
---
title: Volume shadow copy created from the command line
id: c3bb5895-ea8c-48c0-8430-0206db2499d3
status: test
description: >
  A command created a shadow copy. Attackers use shadow copies to read locked files such as ntds.dit
  and the SAM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - shadow
      - vssadmin
      - wbadmin
    CommandLine|re|i: >-
      (?x)
      (vssadmin.*create\s+shadow|wmic.*shadowcopy.*call\s+create|win32_shadowcopy.*create|
      diskshadow.*(/s|-s)|vshadow.*-p|shadow.*create|wbadmin.*start\s+recovery)
  installed_parent:
    - ParentImage: 'C:\Windows\CCM\CcmExec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - Backup scripts
level: low
---
title: Volume shadow copy accessed from the command line
id: f63f2fa7-18fe-4ca7-bea1-a44aac8a6fa0
status: test
description: >
  A command linked to or referenced a shadow copy. Attackers use shadow copies to read locked files
  such as ntds.dit and the SAM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - 'c$\@gmt'
      - harddiskvolumeshadowcopy
    CommandLine|re|i: >-
      (?x)
      (mklink|new-item).*harddiskvolumeshadowcopy|\\\\(\?|\.|localhost|
      127\.0\.0\.1)\\(globalroot\\device\\harddiskvolumeshadowcopy|c\$\\@gmt)
  installed_parent:
    - ParentImage: 'C:\Windows\CCM\CcmExec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - Backup scripts
level: medium
---
title: Mimikatz or Rubeus command line
id: da52a12e-30fd-4b7a-bded-484558c0fa47
status: test
description: >
  A command line contains keywords of credential theft tools such as Mimikatz and Rubeus, which
  steal passwords, hashes and Kerberos tickets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_words:
    CommandLine|contains:
      - 'sekurlsa::'
      - 'lsadump::'
      - 'kerberos::'
      - 'privilege::debug'
      - 'token::elevate'
      - 'crypto::capi'
      - 'vault::cred'
      - 'vault::list'
      - 'dpapi::'
      - 'misc::skeleton'
      - 'ts::logonpasswords'
      - 'event::drop'
      - 'rpc::server'
      - '::memssp'
      - '::skeleton'
      - '::printnightmare'
      - '::multirdp'
      - '::detours'
      - '::aadcookie'
      - Invoke-Mimikatz
      - DumpCreds
      - mimikatz
      - mimidrv
      - pypykatz
      - lsassy
      - lazagne
      - secretsdump
      - gsecdump
      - pwdump
      - fgdump
      - quarkspwdump
      - safetykatz
      - sharpkatz
      - wsass.exe
      - dumpert
      - handlekatz
      - nanodump
      - Invoke-DCSync
      - Invoke-PowerDump
      - Get-PassHashes
      - DumpHashes
      - Invoke-NinjaCopy
      - '--dump-hash-domain'
      - '--dump-hash-local'
  option_tickets:
    CommandLine|contains:
      - asreproast
      - kerberoast
      - asktgt
      - asktgs
      - 's4u /'
      - '/impersonateuser:'
      - createnetonly
      - tgtdeleg
      - 'dump /service:krbtgt'
      - ' /ptt'
      - 'golden /rc4'
      - 'golden /aes'
      - 'golden /user'
      - 'silver /rc4'
      - 'silver /service'
      - Get-DomainSPNTicket
      - Request-SPNTicket
  filter_reading:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\firefox.exe'
      - '\git.exe'
      - '\acrobat.exe'
      - '\acrord32.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\notepad.exe'
      - '\notepad++.exe'
  condition: 1 of option_* and not filter_reading
falsepositives:
  - Authorized penetration tests
level: critical
---
title: 'Kerberoasting: SPN enumeration from the command line'
id: 0bb878d2-028a-4ee4-9e8e-c6ecfb226c60
status: test
description: >
  A command listed accounts with a service principal name or requested their tickets. The tickets
  can be cracked offline to recover passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_setspn:
    Image|endswith: '\setspn.exe'
    CommandLine|re|i: '-q\s+\S*\*|-t\s+\S+.*-q'
  option_tool:
    CommandLine|contains:
      - adidnsdump
      - 'dsacls /user:'
      - Invoke-SPNRoast
  option_request:
    CommandLine|contains:
      - KerberosRequestorSecurityToken
      - 'servicePrincipalName=*'
  condition: 1 of option_*
falsepositives:
  - Administrators checking for duplicate SPNs
level: medium
---
title: Stored credentials listed or added with cmdkey
id: 9cdd5a2d-683a-4510-8855-c906151df2b1
status: test
description: >
  Cmdkey listed stored credentials or added a plaintext password. Attackers reuse stored credentials
  for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_cmdkey:
    Image|endswith: '\cmdkey.exe'
    CommandLine|re|i: '[-/](l|list|g|generic|a|add|p|pass)\b'
  option_renamed:
    OriginalFileName: cmdkey.exe
    CommandLine|contains:
      - list
      - generic
  condition: 1 of option_*
falsepositives:
  - Scripts that map drives or open sessions
level: low
---
title: Windows Credential Manager or Vault accessed
id: bc192dc7-4f09-426f-ad2b-a4583f66f7d2
status: test
description: >
  A command listed, decrypted or exported saved credentials. They can give access to other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_vault:
    Image|endswith: '\vaultcmd.exe'
    CommandLine|contains:
      - '/list'
      - '-list'
  option_dialog:
    CommandLine|contains|all:
      - keymgr
      - KRShowKeyMgr
  option_script:
    CommandLine|contains:
      - Windows.Security.Credentials.PasswordVault
      - 'RetrieveAll()'
      - Get-VaultCredential
      - CredEnumerate
      - '\Microsoft\Credentials'
      - '\Microsoft\Vault'
      - '\Microsoft\Protect\'
      - 'ProtectedData]::Unprotect'
      - SharpDPAPI
      - SharpChrome
      - Invoke-WCMDump
      - credwiz
  condition: 1 of option_*
falsepositives:
  - Support staff who help users with saved passwords
level: medium
---
title: Browser credential store accessed from the command line
id: bd446c18-c3bd-44b6-8192-2fae228f0fcc
status: test
description: >
  A command copied, opened or archived a browser's password or cookie database. Infostealers do this
  to take over accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_file:
    CommandLine|contains:
      - '\cookies'
      - '\local state'
      - '\login data'
      - '\web data'
      - cookies.sqlite
      - formhistory.sqlite
      - key
      - logins.json
      - places.sqlite
      - webcachev01
      - 'windows\webcache'
    CommandLine|re|i: >-
      (?x)
      (\\login\ data|\\cookies\b|\\web\ data|key[34]\.db|logins\.json|cookies\.sqlite|
      \\local\ state|webcachev01|windows\\webcache|formhistory\.sqlite|places\.sqlite)
  option_folder:
    CommandLine|contains:
      - 'google\chrome\user data'
      - 'microsoft\edge\user data'
      - 'mozilla\firefox\profiles'
      - opera software
    CommandLine|re|i: >-
      (?x)
      (copy|xcopy|robocopy|copy-item|compress-archive|7z|\b(win)?rar|\b(bsd)?tar|move|
      sqlite3)\b.*(\\google\\chrome\\user\ data|\\microsoft\\edge\\user\ data|
      \\mozilla\\firefox\\profiles|\\opera\ software)
  option_tool:
    CommandLine|contains:
      - WebBrowserPassView
      - ChromePass
      - ChromeCookiesView
      - SharpChromium
      - hackbrowserdata
      - BrowserGhost
      - Get-ChromeCreds
      - mailpv
      - PasswordFox
  filter_browser:
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith: ['\chrome.exe', '\msedge.exe', '\firefox.exe', '\brave.exe',
        '\msedgewebview2.exe', '\thunderbird.exe', '\opera.exe']
  filter_cleanup:
    CommandLine|re|i: '^[^\s&|]+(\s+/[dsq])*\s+/c\s+"?(del|erase|rd|rmdir)\s[^&|^%]*$'
    Image|endswith: '\cmd.exe'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Profile migration to a new computer
level: high
---
title: Browser credential store copied
id: 3ec49d49-e214-4fa9-b5ef-72d07a97c7f1
status: test
description: >
  A file named like a browser's password or cookie database was created outside the browser's
  profile. Infostealers copy these files.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.003
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - cookie
      - key4.db
      - login data
      - logins.json
      - password
      - web data
    TargetFilename|re|i: >-
      (?x)
      \\(login\ data|key4\.db|logins\.json|cookies\.sqlite|web\ data)[^\\]*$|(chrome|edge|
      firefox)[^\\]*(password|cookie)[^\\]*\.(txt|csv|json|db|zip)$
  benign_browser:
    TargetFilename|contains: ['\User Data\', '\Mozilla\', '\Thunderbird\', '\EBWebView\',
      '\Opera Software\', '\Profiles\', '\AppData\Roaming\']
  copying_tool:
    Image|endswith: ['\cmd.exe', '\powershell.exe', '\pwsh.exe', '\xcopy.exe', '\robocopy.exe',
      '\esentutl.exe', '\wscript.exe', '\cscript.exe', '\python.exe']
  condition: selection and (copying_tool or not benign_browser)
falsepositives:
  - Profile migration
  - Password exports by users
level: medium
---
title: Browser started with remote debugging
id: 62aa6c39-3e42-4520-96f6-ef34e84464a9
status: test
description: >
  A shell or script started a browser with remote debugging, which exposes all of its sessions and
  cookies.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1185
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
      - '\firefox.exe'
    CommandLine|contains:
      - '--remote-debugging-port'
      - '--remote-debugging-pipe'
      - '-start-debugger-server'
      - '--remote-debugging-address'
      - '--disable-app-bound-encryption'
  selection_shell:
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\wmiprvse.exe'
  condition: selection and selection_shell
falsepositives:
  - Web developers
level: medium
---
title: File search for passwords on Windows
id: c2644ca6-cab6-4d8c-bdc2-ac08f4c1481b
status: test
description: >
  A command searched for passwords in files, or for files that typically contain them. Attackers
  collect credentials to reach other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_word:
    CommandLine|contains:
      - find
      - grep
      - select-string
      - sls
    CommandLine|re|i: >-
      (?x)
      (findstr|select-string|\bsls\b|find\s+/i|grep)\b.*(passw(or)?d|passwort|pwd=|
      credential|secret|api.?key|connectionstring|\bpass\b)
  option_name:
    CommandLine|contains:
      - '.config'
      - '.kdbx'
      - '.ovpn'
      - '.rdp'
      - cred
      - groups.xml
      - pass
      - sysprep
      - unattend
      - vnc
    CommandLine|re|i: >-
      (?x)
      (dir\b.*/[sb]|where\s+/r|get-childitem|gci\b|\bls\b|tree\b).*(pass(word)?s?\*|\*pass|
      \*cred|\*vnc|unattend|sysprep|web\.config|\.kdbx|\*\.config|\*\.rdp|\.ovpn|
      groups\.xml)
  option_read:
    CommandLine|contains:
      - '.rdcman'
      - '\password'
      - applicationhost.config
      - consolehost_history
      - filezilla
      - sitemanager.xml
      - 'sysprep.'
      - unattend
      - web.config
    CommandLine|re|i: >-
      (?x)
      (type|more|get-content|\bgc\b|\bcat\b)\S*\s.*(unattend(ed)?\.xml|sysprep\.(inf|xml)|
      consolehost_history|applicationhost\.config|web\.config|\\passwords?\.(txt|xlsx?|
      docx?)|\\unattend\.|\.rdcman|sitemanager\.xml|filezilla)
  option_history:
    CommandLine|contains:
      - ConsoleHost_history.txt
      - '(Get-PSReadLineOption).HistorySavePath'
      - '(Get-PSReadlineOption).HistorySavePath'
      - find eyJ0eX
      - eyJhbGci
  option_hunter:
    CommandLine|contains:
      - trufflehog
      - noseyparker
      - snaffler
      - Invoke-PassFinder
      - Find-InterestingFile
      - net-credentials
  condition: 1 of option_*
falsepositives:
  - Administrators looking for a setting
  - Source code scans
level: medium
---
title: Group Policy Preferences password search
id: ff816aee-2b86-4999-9234-23366eb33fc1
status: test
description: >
  A command searched for cpassword values in Group Policy, which any domain user can decrypt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.006
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - Get-GPPPassword
      - Get-GPPAutologon
      - gpp-decrypt
      - Get-CachedGPPPassword
      - Get-DecryptedCpassword
  attribute:
    CommandLine|contains: 'cpassword'
    CommandLine|re|i: '\bcpassword'
  condition: selection or attribute
falsepositives:
  - Administrators cleaning up old policies
level: high
---
title: Registry search for passwords
id: 873097e9-59f8-4011-8bca-4b0ee09b1a8f
status: test
description: >
  A command queried the registry for passwords, or for the settings of programs that store them
  there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_search:
    CommandLine|contains:
      - export
      - query
      - save
    CommandLine|re|i: >-
      (?x)
      reg(\.exe)?"?\s+(query|export|save).*(/f\s+["']?(passw|pwd|credential)|simontatham|
      \\putty\\sessions|realvnc|tightvnc|orl\\winvnc|winscp|openssh\\agent|defaultpassword|
      \\snmp\\parameters|teamviewer|mobaxterm|\\terminal\ server\ client\\servers|
      outlook\\profiles|foxmail|incredimail|eudora|rimarts|martin\ prikryl|salfeld|
      ssh\ communications|mobatek|opensshagent)
  option_winlogon:
    CommandLine|contains: 'currentversion\winlogon'
    CommandLine|re|i: >-
      (?x)
      (query|get-itemproperty|gp\s).*currentversion\\winlogon.*(password|autologon)
  option_shell:
    CommandLine|contains:
      - password
      - simontatham
      - winvnc
    CommandLine|re|i: >-
      (?x)
      (get-childitem|get-itemproperty|gci|gp)\s.*hk(lm|cu):.*(password|simontatham|winvnc)
  condition: 1 of option_*
falsepositives:
  - Inventory tools
level: medium
---
title: Private key or certificate search or export
id: 3b44579e-adce-4334-8733-db0a0c5348fd
status: test
description: >
  A command searched for private key files or exported a certificate with its key. Stolen keys allow
  impersonation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_search:
    CommandLine|contains:
      - '.gpg'
      - '.jks'
      - '.kdbx'
      - '.key'
      - '.p12'
      - '.pem'
      - '.pfx'
      - '.ppk'
      - '.pvk'
      - '\.ssh\'
      - id_ed25519
      - id_rsa
    CommandLine|re|i: >-
      (?x)
      (\bdir\b|where\b|findstr|get-childitem|gci\b|\bls\b|copy|xcopy|robocopy).*(\.pfx|\.p12|
      \.ppk|id_rsa|id_ed25519|\.kdbx|\.pvk|\*\.key|\*\.pem|\.gpg|\.jks|
      \\\.ssh\\(id_|\*|["'\s]|$))
  option_export:
    CommandLine|contains:
      - exportPFX
      - Export-PfxCertificate
      - 'crypto::certificates'
      - Export-Certificate -Type PFX
      - 'X509ContentType]::Pfx'
  condition: 1 of option_*
falsepositives:
  - Administrators migrating certificates
level: medium
---
title: Wi-Fi password disclosure with netsh
id: aa7b5f5e-ccfc-4c90-bd02-37345f8d9407
status: test
description: >
  A command displayed or exported saved Wi-Fi keys, which give access to those networks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: >-
      (?x)
      wlan.*(key\s*=\s*clear|export\s+profile)|\bwl[a-z0-9_]*\s+(s|
      sh[a-z0-9_]*)\s+p[a-z0-9_]*.*k[a-z0-9_]*\s*=\s*cl
  condition: selection
falsepositives:
  - Support staff looking up a forgotten key
level: medium
---
title: Packet capture on Windows
id: 5d04b1e8-c881-404a-b6c5-20ef46ed9814
status: test
description: >
  A packet capture was started. Captured traffic can contain credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith:
      - '\tshark.exe'
      - '\windump.exe'
      - '\rawcap.exe'
      - '\dumpcap.exe'
      - '\tcpdump.exe'
      - '\networkminer.exe'
      - '\netcap.exe'
      - '\wireshark.exe'
  option_netsh:
    CommandLine|contains: netsh
    CommandLine|re|i: 'netsh.*trace.*(start|capture\s*=\s*yes)'
  option_pktmon:
    Image|endswith: '\pktmon.exe'
  option_event:
    CommandLine|contains:
      - New-NetEventSession
      - Add-NetEventPacketCaptureProvider
      - Start-NetEventSession
  condition: 1 of option_*
falsepositives:
  - Network troubleshooting
level: low
---
title: IIS, Veeam, LAPS or service account passwords extracted
id: 5fd355cd-887d-4987-a2b6-969b09ff6b3b
status: test
description: >
  A command retrieved stored passwords from IIS, Veeam, LAPS or managed service accounts. These
  credentials are often highly privileged.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_pools:
    Image|endswith: '\appcmd.exe'
    CommandLine|re|i: '\slist\s+(apppools?|vdirs?)\b.*([-/]text:(\*|\S*password)|\s[-/]config)|\slist\s.*password'
  option_strings:
    Image|endswith: '\aspnet_regiis.exe'
    CommandLine|contains|all:
      - connectionStrings
      - '-pd'
  option_backup:
    CommandLine|contains:
      - credentials
      - password
    CommandLine|re|i: >-
      (?x)
      (veeambackup|veeam).*(credentials|password)|
      from\s+\[?[a-z0-9_]*\]?\.?\[?dbo\]?\.?\[?credentials
  option_provider:
    CommandLine|contains:
      - 'Get-ADServiceAccount -Properties *'
      - msDS-ManagedPassword
      - ms-Mcs-AdmPwd
      - Get-AdmPwdPassword
      - Get-LapsADPassword
      - Get-LAPSPasswords
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\inetsrv\InetMgr.exe'
      - 'C:\Windows\System32\inetsrv\iissetup.exe'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Administrators looking up a local password
level: high
---
title: NTLM coercion or relay command executed
id: ded5aa5b-bc7c-4e44-a9ca-617a35501055
status: test
description: >
  A command coerces a host to authenticate elsewhere, as PetitPotam does, or runs a relay tool. The
  captured authentication can be cracked or relayed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_coerce:
    CommandLine|contains:
      - certutil
      - coercer
      - davclnt.dll
      - dementor
      - dfscoerce
      - ncacn
      - petitpotam
      - printerbug
      - rpcping
      - shadowcoerce
      - spoolsample
    CommandLine|re|i: >-
      (?x)
      (rpcping.*(-u|/u)\s*ntlm|certutil.*-?syncwithwu\s+\\\\|petitpotam|printerbug|dfscoerce|
      coercer|spoolsample|dementor|shadowcoerce|-u\s+ntlm\s+-t\s+ncacn|
      davclnt\.dll,?\s*davsetcookie)
  option_spoof:
    CommandLine|contains: '1UWhRCAAAA'
  option_responder:
    CommandLine|contains:
      - Invoke-Inveigh
      - inveigh
      - responder.py
      - ntlmrelayx
      - krbrelay
      - Invoke-Tater
      - smbrelayx
      - ADCSPwn
  filter_webdav:
    ParentImage: 'C:\Windows\System32\svchost.exe'
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      davclnt\.dll,davsetcookie\s
  condition: 1 of option_* and not filter_webdav
falsepositives:
  - RPC connectivity tests
level: medium
---
title: WebDAV connection to a suspicious external server
id: 168ed9bb-7044-45ff-8fd1-9c77de301f9b
status: test
description: >
  Windows opened a WebDAV share on an IP address or a suspicious domain. Phishing links use WebDAV
  to leak NTLM hashes and deliver malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains|all:
      - davclnt.dll
      - DavSetCookie
  selection_where:
    CommandLine|re|i: >-
      (?x)
      https?://([0-9]{1,3}(\.[0-9]{1,3}){3}|[a-z0-9_.-]+\.(top|xyz|icu|ru|cn|tk|ml|ga|cf|
      info|online|site|club|live|shop|trycloudflare\.com))\b|@[0-9]+|@ssl
  filter_inside:
    CommandLine|re|i: '^[^/]*//(10|127|192\.168|172\.(1[6-9]|2[0-9]|3[01]))\.[0-9.:]+(/|$)'
  condition: selection and selection_where and not filter_inside
falsepositives:
  - Shares that a partner offers over WebDAV
level: medium
---
title: Raw disk access by a suspicious process
id: 274766cf-5aaa-4b64-9633-094a0adb3736
status: test
description: >
  A script host or a program in a user-writable directory read a volume directly. This bypasses the
  locks on files such as ntds.dit.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1006
  - watchfire.dual-use
logsource:
  product: windows
  category: raw_access_thread
detection:
  selection:
    Image|contains:
      - '\Users\'
      - '\Temp\'
      - '\ProgramData\'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\rundll32.exe'
      - '\PerfLogs\'
      - '\python.exe'
  installed:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
  script_host:
    Image|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe', '\python.exe',
      '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe', '\winword.exe',
      '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (script_host or not installed)
falsepositives:
  - Disk and backup tools that run from a user directory
level: medium
