# Privilege escalation: UAC bypasses, token impersonation and vulnerable drivers.
title: UAC bypass through a registry hijack
id: 09315dcf-f3c3-4f56-927c-f34dfc0fde24
status: test
description: >
  A registry handler that an auto-elevating Windows program executes was changed. This gains
  administrator rights without a prompt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_class:
    TargetObject|contains: '_classes\'
    TargetObject|re|i:
      - '_classes\\(ms-settings|mscfile|exefile|folder|shell\.open)\\shell\\(open|runas)\\command'
      - '_classes\\(launcher\.systemsettings|appx82a6gwre4fdg3bt635tn5ctqjf8msdd2)\\shell'
  option_delegate:
    TargetObject|endswith: '\shell\open\command\DelegateExecute'
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\python.exe'
  option_link:
    TargetObject|endswith: '\shell\open\command\SymbolicLinkValue'
  option_paths:
    TargetObject|contains:
      - '\app paths\'
      - '\environment\'
    TargetObject|re|i:
      - 'hku\\.*\\app paths\\(control|cmd|mmc)\.exe'
      - 'hku\\.*\\environment\\(windir|systemroot)$'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Unlikely
level: high
---
title: UAC bypass prepared from the command line
id: 3e8795f2-073f-479d-9250-e44c2c0143d9
status: test
description: >
  A command set up a registry key or COM call that is used by a known UAC bypass. This gains
  administrator rights without a prompt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_key:
    CommandLine|contains:
      - '3e5fc7f9-9a51-4367-9063-a120244fbec7'
      - '6edd6d74-c007-4e75-b76a-e5740995e24c'
      - '\environment'
      - '\shell\'
      - 'app paths\control.exe'
      - d2e7041b-2927-42fb-8e9f-7ce93b6dc937
      - silentcleanup
    CommandLine|re|i: >-
      (?x)
      (ms-settings|mscfile|exefile|folder)\\shell\\(open|runas)\\command|
      app\ paths\\control\.exe|hkcu:?\\?\\environment["']?\s.*windir|silentcleanup|
      3e5fc7f9-9a51-4367-9063-a120244fbec7|6edd6d74-c007-4e75-b76a-e5740995e24c|
      d2e7041b-2927-42fb-8e9f-7ce93b6dc937
  selection_write:
    CommandLine|re|i: '\badd\b|set-item|new-item|\bsp\s|regwrite|/run|cmstp|dllhost|copy'
  condition: selection_key and selection_write
falsepositives:
  - Unlikely
level: high
---
title: 'UAC bypass: auto-elevating program spawned a shell'
id: 7319061d-ada5-4b82-ad71-d95d45fbf18d
status: test
description: >
  An auto-elevating program such as fodhelper or eventvwr started an unexpected child process, which
  now has administrator rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_parent:
    ParentImage|endswith:
      - '\fodhelper.exe'
      - '\computerdefaults.exe'
      - '\eventvwr.exe'
      - '\sdclt.exe'
      - '\slui.exe'
      - '\wsreset.exe'
      - '\changepk.exe'
      - '\sysprep.exe'
      - '\dccw.exe'
      - '\winsat.exe'
      - '\cliconfg.exe'
      - '\dismhost.exe'
      - '\pkgmgr.exe'
      - '\ieinstal.exe'
      - '\migwiz.exe'
      - '\compmgmtlauncher.exe'
      - '\systempropertiesadvanced.exe'
      - '\systemresetplatform.exe'
      - '\cleanmgr.exe'
      - '\mcx2prov.exe'
      - '\bthudtask.exe'
      - '\hdwwiz.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\calc.exe'
      - '\notepad.exe'
      - '\control.exe'
  option_player:
    Image: 'C:\Program Files\Windows Media Player\osk.exe'
  option_views:
    CommandLine|contains:
      - '\Event Viewer\RecentViews'
      - '"\system32\cleanmgr.exe'
  option_unpack:
    CommandLine|contains: '/extract'
    CommandLine|re|i: 'wusa(\.exe)?"?\s.*/extract:\s*"?(c:\\windows|%windir%|%systemroot%)\\sys'
  option_com:
    ParentImage|endswith: '\dllhost.exe'
    ParentCommandLine|contains:
      - '3E5FC7F9-9A51-4367-9063-A120244FBEC7'
      - '6EDD6D74-C007-4E75-B76A-E5740995E24C'
      - D2E7041B-2927-42FB-8E9F-7CE93B6DC937
      - E9495B87-D950-4AB5-87A5-FF6D70BF3E90
      - '49F171DD-B51A-40D3-9A6C-52D674CC729D'
  option_false:
    Image|contains:
      - '\Windows \System32\'
      - '\Windows \SysWOW64\'
  option_switch:
    CommandLine|contains:
      - 'AppData\Local\Temp\pe386'
      - '/kickoffelev'
  filter_own:
    - Image|endswith: '\rundll32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
        (sysfxui\.dll|
        shell32\.dll"?,control_rundll\s+"?(c:\\windows\\system32\\)?[a-z0-9]+\.cpl[^\\/]*$)
    - Image: 'C:\Windows\System32\control.exe'
      CommandLine|contains: 'control.exe /name'
  condition: 1 of option_* and not filter_own
falsepositives:
  - Unlikely
level: high
---
title: 'UAC bypass: hijacked settings program started a shell'
id: 3553527a-df21-489e-a2f5-5350b18a13c1
status: test
description: >
  Fodhelper, Event Viewer or a similar auto-elevating program started a shell or script host. They
  do so only if their registry handler has been hijacked.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\fodhelper.exe'
      - '\computerdefaults.exe'
      - '\eventvwr.exe'
      - '\wsreset.exe'
      - '\compmgmtlauncher.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regsvr32.exe'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: UAC disabled or weakened
id: 4dc472c2-db4a-4c16-812a-fc09966b4546
status: test
description: >
  A registry value disabled UAC, its consent prompt or remote token filtering. Malware then gets
  administrator rights silently.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_off:
    TargetObject|endswith:
      - '\Policies\System\EnableLUA'
      - '\Policies\System\ConsentPromptBehaviorAdmin'
      - '\Policies\System\PromptOnSecureDesktop'
    Details: 'DWORD (0x00000000)'
  option_remote:
    TargetObject|endswith: '\Policies\System\LocalAccountTokenFilterPolicy'
    Details: 'DWORD (0x00000001)'
  trusted_policy:
    Image:
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\services.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Preparation of hosts for remote administration
level: high
---
title: UAC bypass through DLL hijacking
id: 866ce0f2-da25-4634-813f-b08b96eeb1d3
status: test
description: >
  A DLL was written to a location from which an auto-elevating Windows program loads it. This gains
  administrator rights without a prompt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.hostile
logsource:
  product: windows
  category: file_event
detection:
  option_false:
    TargetFilename|startswith: 'C:\Windows \'
  option_temp:
    TargetFilename|contains:
      - 'appdata\local\temp\'
      - 'consent.exe.local\'
      - 'system32\'
      - wow64log.dll
    TargetFilename|re|i: >-
      (?x)
      \\appdata\\local\\temp\\(system32\\winsat\.exe|system32\\winmm\.dll|pe386|
      .*\\consent\.exe\.@\ ai.*)$|
      \\system32\\(sysprep|migwiz)\\(cryptbase|cryptsp|shcore|rpcrtremote|wdscore|
      actionqueue)\.dll$|\\consent\.exe\.local\\|\\wow64log\.dll$
  filter_setup:
    - Image:
        - 'C:\Windows\System32\dism.exe'
        - 'C:\Windows\SysWOW64\dism.exe'
        - 'C:\Windows\System32\cleanmgr.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\wuauclt.exe'
        - 'C:\Windows\System32\mmc.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith:
        - '\TiWorker.exe'
        - '\tiworker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      TargetFilename|startswith: 'C:\$WINDOWS.~BT\'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Unlikely
level: high
---
title: DISM host files written to a temporary directory
id: 0effa327-946e-4c45-934a-0aa2f85137c6
status: test
description: >
  A program other than a Windows servicing tool wrote the DISM host to a temporary directory. Every
  program that manages Windows features does so, but replacing these files bypasses UAC.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|re|i: '\\appdata\\local\\temp\\[0-9a-f-]{36}\\(dismcore\.dll|dismhost\.exe)$'
  filter_servicing:
    Image:
      - 'C:\Windows\System32\dism.exe'
      - 'C:\Windows\System32\cleanmgr.exe'
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\System32\mmc.exe'
  condition: selection and not filter_servicing
falsepositives:
  - Scripts and agents that query or install Windows features
level: low
---
title: Potato or token impersonation tool
id: e8bac7ea-34fa-454e-bcba-139fe49255e6
status: test
description: >
  A tool such as JuicyPotato or PrintSpoofer was run. It escalates from a service account to SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x) \\([^\\]*((juicy|rotten|rogue|sweet|god|bad|efs|local|remote|hot|generic|sigma|dead|
      coerced|multi|rasman|notify|dcom|lonely|ghost)[_-]?potato|printspoofer|rogueoxid|spoolfool|
      tokenvator|tokenplayer|sharpimpersonation|runascs)[^\\]*|
      (potato|incognito|impersonate|getsystem|sweetpot|efspot)(32|64)?)\.exe$
  option_words:
    CommandLine|contains:
      - 'juicypotato'
      - 'rottenpotato'
      - 'roguepotato'
      - 'sweetpotato'
      - 'godpotato'
      - 'badpotato'
      - 'efspotato'
      - printspoofer
      - Invoke-TokenManipulation
      - Invoke-BadPotato
      - Get-System -Technique
      - tokenvator
      - 'list_tokens -u'
      - 'list_tokens -g'
      - impersonate_token
      - RunasCs
      - Invoke-RunasCs
      - Get-ServiceUnquoted -Verbose
  option_pipe:
    CommandLine|contains:
      - '/p:'
      - '\\.\pipe\'
      - rundll32
    CommandLine|re|i: >-
      (?x)
      echo\s+[a-z0-9_]+\s*>\s*\\\\\.\\pipe\\[a-z0-9_]+|rundll32.*\\pipe\\|,a\s+/p:[a-z0-9_]+
  condition: 1 of option_*
falsepositives:
  - Authorized penetration tests
level: high
---
title: Service account spawned a SYSTEM shell
id: 84ffbca3-57fd-40c3-ae54-735fe32bdb78
status: test
description: >
  A shell runs as SYSTEM although its parent runs as a restricted service account. This indicates
  successful token impersonation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\whoami.exe'
    ParentUser|contains:
      - NETWORK SERVICE
      - LOCAL SERVICE
      - IIS APPPOOL
      - DefaultAppPool
      - 'NT SERVICE\MSSQL'
      - Netzwerkdienst
      - Lokaler Dienst
      - SERVICE RÉSEAU
      - SERVICE LOCAL
      - Servicio de red
      - SERVICIO LOCAL
      - SERVIZIO DI RETE
      - SERVIZIO LOCALE
      - SERVIÇO DE REDE
      - SERVIÇO LOCAL
      - USŁUGA SIECIOWA
      - USŁUGA LOKALNA
    User|contains:
      - '\SYSTEM'
      - '\SYSTÈME'
      - '\Système'
      - '\SISTEMA'
      - '\СИСТЕМА'
  filter_known:
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)
        ("\s+[-/]*[a-z]+)?"*$
    - ParentImage: 'C:\Windows\System32\wbem\WmiPrvSE.exe'
      CommandLine|contains:
        - '\Program Files'
        - '\ccm'
  condition: selection and not filter_known
falsepositives:
  - Management software
level: medium
---
title: Process started with runas
id: 1ad95dd0-e9f5-465d-9322-8866cd91e23b
status: test
description: >
  A program was started under another account. Attackers use stolen passwords in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_runas:
    Image|endswith: '\runas.exe'
    CommandLine|contains:
      - '/user'
      - '-user'
      - '/netonly'
      - '/savecred'
      - '/trustlevel'
  option_shell:
    CommandLine|contains: start-process
    CommandLine|re|i: 'start-process.*-credential|start-process.*-verb\s+runas.*(powershell|cmd)'
  condition: 1 of option_*
falsepositives:
  - Administrators who use a second account
level: low
---
title: Runas with /netonly or /savecred
id: c00c0736-250a-4976-bd48-3c0ada213d7c
status: test
description: >
  A program was started with different network credentials or with saved ones. Attackers use stolen
  or cached credentials in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - netonly
      - savecred
    CommandLine|re|i: 'runas(\.exe)?"?\s.*[-/](netonly|savecred)'
  filter_consoles:
    CommandLine|re|i: >-
      (?x) ^[^\s&|]+(\s+/[^\s&|]+)+\s+"?(c:\\windows\\system32\\|c:\\program\ files[^."&|]+\\)?
      (mmc|ssms)(\.exe)?(\s+[a-z0-9%:\\]+\.msc)?(\s+/[a-z0-9=:.-]+)*"?$
  condition: selection and not filter_consoles
falsepositives:
  - Administrators of another domain
level: medium
---
title: SYSTEM or TrustedInstaller shell opened by an elevation tool
id: 27efe530-20c0-46f1-b3f3-c96a603d9b3f
status: test
description: >
  A tool such as NSudo or AdvancedRun started a program as SYSTEM or TrustedInstaller. Attackers use
  these rights to disable Defender.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith:
      - '\advancedrun.exe'
      - '\nsudo.exe'
      - '\nsudolc.exe'
      - '\nsudolg.exe'
      - '\superuser.exe'
      - '\runxcmd.exe'
      - '\powerrun.exe'
      - '\powerrun_x64.exe'
      - '\execti.exe'
      - '\runasti.exe'
      - '\wsudo.exe'
      - '\exec ti.exe'
      - '\runassystem.exe'
  option_installer:
    ParentImage|endswith: '\TrustedInstaller.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\regedit.exe'
      - '\reg.exe'
      - '\explorer.exe'
  option_switch:
    CommandLine|contains:
      - '/EXEFilename'
      - '/account=system'
      - '-U:T -P:E'
  option_original:
    OriginalFileName:
      - AdvancedRun.exe
      - NSudo.exe
      - PowerRun.exe
      - ExecTI.exe
      - wsudo.exe
      - superUser.exe
  option_system:
    - Image|endswith: '\gsudo.exe'
      CommandLine|re|i: '\s(-s|--system|--ti)\b'
    - Image|endswith:
        - '\nircmd.exe'
        - '\nircmdc.exe'
      CommandLine|contains: 'runassystem'
  condition: 1 of option_*
falsepositives:
  - Administrators repairing a host
level: medium
---
title: SYSTEM shell opened with PsExec
id: 198feb6d-aacf-5320-a475-2bda4bbeebe2
status: test
description: >
  PsExec or a similar tool was asked to run a program as SYSTEM. This escalates from administrator
  rights.
references:
  - T1134.002
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - csexec
      - paexec
      - psexec
      - xcmd
    CommandLine|re|i: >-
      (?x)
      (psexec|paexec|csexec|xcmd)\S*\s.*[-/](s|i\s+[0-9]*\s*-?s|si|is)\b.*(cmd|powershell|
      regedit|explorer|mmc|\.exe)
  condition: selection
falsepositives:
  - Administrators repairing a host
level: low
---
title: Print spooler spawned a shell
id: a2f6caf4-89c5-4ddf-b258-ff92081ae838
status: test
description: >
  The print spooler started a shell or LOLBin. This follows exploits such as PrintNightmare.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1574
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith: '\spoolsv.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\whoami.exe'
      - '\net.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\calc.exe'
      - '\notepad.exe'
      - '\taskkill.exe'
      - '\curl.exe'
      - '\wmic.exe'
      - '\sc.exe'
  filter_ports:
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)
        ("\s+[-/]*[a-z]+)?"*$
    - Image|endswith: '\rundll32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
        (printui\.dll"?,|spool\\drivers\\(x64|w32x86)\\[a-z0-9_\\]+\.dll)
    - Image|endswith: '\regsvr32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*regsvr32(\.exe)?"?\s+/s\s+"?c:\\windows\\sys(tem32|wow64)\\
        (spool\\drivers\\(x64|w32x86)\\[0-9]\\)?\w+\.dll"?$
  condition: selection and not filter_ports
falsepositives:
  - Printer drivers that call scripts
level: high
---
title: Printer or driver installed from an external print server
id: b820b743-8b04-441e-9f06-3e21b7af6cde
status: test
description: >
  A command connected a printer on a remote host. Its driver comes from that host and runs as
  SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1574
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - add-printer
      - addprinterdriver
      - printui
    CommandLine|re|i: >-
      (?x)
      (printui.*(/in|/ga|/if)\b|add-printer(driver)?\b|
      addprinterdriver).*\\\\[a-z0-9_-]+\.[a-z0-9_.-]+\\
  filter_domain:
    CommandLine|re|i: '^([^\\]|\\[^\\])*\\\\[a-z0-9.-]+\.(local|lan|corp|intern|internal)\\[^\\]*$'
  condition: selection and not filter_domain
falsepositives:
  - Print servers that are addressed by their full name
level: low
---
title: DLL written to the printer driver directory by an unusual process
id: 095d45be-a709-4125-9481-face40dca1a7
status: test
description: >
  A process other than the spooler or an installer wrote a DLL to the printer driver directory. The
  spooler loads it as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1574
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: '\System32\spool\drivers\'
    TargetFilename|endswith:
      - '.dll'
      - '.exe'
  filter_service:
    - Image:
        - 'C:\Windows\System32\spoolsv.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\printfilterpipelinesvc.exe'
        - 'C:\Windows\System32\svchost.exe'
        - System
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  installed:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe', '\python.exe',
      '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe', '\winword.exe',
      '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Printer installers
level: medium
---
title: Vulnerable or suspicious driver loaded (BYOVD)
id: c7ca5237-e780-4501-8178-f80cd1dfbc90
status: test
description: >
  A known vulnerable driver, an unsigned driver or one in a user directory was loaded. Attackers use
  such drivers to disable security products from the kernel.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  category: driver_load
detection:
  option_name:
    ImageLoaded|endswith:
      - '\rtcore64.sys'
      - '\gdrv.sys'
      - '\procexp152.sys'
      - '\dbutil_2_3.sys'
      - '\dbutildrv2.sys'
      - '\iqvw64e.sys'
      - '\iqvw64.sys'
      - '\capcom.sys'
      - '\mhyprot2.sys'
      - '\mhyprot3.sys'
      - '\aswarpot.sys'
      - '\truesight.sys'
      - '\zamguard64.sys'
      - '\zam64.sys'
      - '\gmer64.sys'
      - '\kprocesshacker.sys'
      - '\winring0x64.sys'
      - '\asrdrv101.sys'
      - '\asrdrv106.sys'
      - '\physmem.sys'
      - '\mimidrv.sys'
      - '\amsdk.sys'
      - '\wsftprm.sys'
      - '\poortry.sys'
      - '\ene.sys'
      - '\atillk64.sys'
      - '\bs_def64.sys'
      - '\pchunter64as.sys'
      - '\kdu.sys'
      - '\viragt64.sys'
      - '\terminator.sys'
      - '\spyboy.sys'
      - '\hwrwdrv.sys'
      - '\glckio2.sys'
      - '\asio64.sys'
      - '\echo_driver.sys'
      - '\rwdrv.sys'
      - '\nseckrnl.sys'
      - '\thrtltdv.sys'
  option_unsigned:
    Signed: 'false'
  option_place:
    ImageLoaded|contains:
      - '\Users\'
      - '\Windows\Temp\'
      - '\ProgramData\'
      - '\PerfLogs\'
  filter_defender:
    ImageLoaded|startswith: 'C:\ProgramData\Microsoft\Windows Defender\'
  condition: 1 of option_* and not filter_defender
falsepositives:
  - Hardware and overclocking tools
level: high
---
title: Kernel driver loader or mapper executed
id: 28af61b3-cb5a-441b-b731-94523e0b8e71
status: test
description: >
  A tool such as KDU or kdmapper ran, or a driver service was created from a user directory. This
  bypasses driver signature enforcement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith:
      - '\kdu.exe'
      - '\kdmapper.exe'
      - '\gmer.exe'
      - '\pchunter64.exe'
      - '\pchunter32.exe'
      - '\dsefix.exe'
      - '\edrsandblast.exe'
      - '\powertool64.exe'
      - '\gdrvloader.exe'
  option_original:
    OriginalFileName:
      - Hamakaze.exe
      - PCHunter.exe
      - PowerTool64.exe
      - kdu.exe
  option_words:
    CommandLine|contains:
      - '-prv'
      - filesys
      - kdmapper
      - kdu
      - kernel
    CommandLine|re|i: >-
      (?x)
      kdu(\.exe)?"?\s+-(prv|map|dse|ps)|-prv\s+[0-9]+\s+-(map|dse)|kdmapper|
      \btype\s*=\s*(kernel|filesys)\b.*\\(users|temp|programdata)\\
  condition: 1 of option_*
falsepositives:
  - Driver testing
level: high
---
title: Device disabled from the command line
id: 72a82475-db65-487c-abe7-1b1f1614160c
status: test
description: >
  A command disabled or removed a device. Attackers do this to cut off security products or virtual
  machine tools.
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
    CommandLine|contains:
      - devcon
      - disable-pnpdevice
      - pnputil
      - tapinstall
    CommandLine|re|i: >-
      (?x)
      (devcon|tapinstall)(64|32)?(\.exe)?"?\s+(disable|remove)\b|disable-pnpdevice|
      pnputil.*[-/](disable|remove)-device
  condition: selection
falsepositives:
  - Device repairs
level: low
---
title: Windows Installer spawned a suspicious shell command
id: 0e0dc563-b8b9-4ed5-92da-5448822fcd79
status: test
description: >
  Msiexec started a shell that runs discovery, account or download commands. Malicious packages
  escalate privileges in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith: '\msiexec.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
    CommandLine|contains:
      - whoami
      - net user
      - net localgroup
      - ' -enc'
      - http
      - '\Users\Public\'
  condition: selection
falsepositives:
  - Packages with custom actions
level: low
---
title: AlwaysInstallElevated enabled
id: 024e0ee7-b020-499f-b679-3faad82cd7f7
status: test
description: >
  Windows was configured to install every package as SYSTEM, which lets any user escalate
  privileges.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Windows\Installer\AlwaysInstallElevated'
    Details: 'DWORD (0x00000001)'
  condition: selection
falsepositives:
  - Unlikely
level: high
