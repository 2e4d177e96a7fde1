# Persistence: locations from which Windows automatically starts or loads code.
title: Autostart entry added from the command line
id: e43812e9-e23f-44b0-b388-f065a421b0dc
status: test
description: >
  A shell or script wrote to a Run key, the Startup folder or a similar location, so a program
  starts at each logon.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_key:
    CommandLine|contains:
      - '\active setup\installed components'
      - '\currentversion\'
      - '\start menu\programs\startup\'
      - session manager
    CommandLine|re|i: >-
      (?x)
      \\currentversion\\(run(once(ex)?|services(once)?)?\b|explorer\\(user\ )?shell\ folders|
      policies\\explorer\\run|winlogon["']?\s.*(userinit|shell|notify)|
      windows["']?\s.*/v\s+(load|run)\b)|\\active\ setup\\installed\ components|
      session\ manager["']?\s.*(bootexecute|setupexecute)|\\start\ menu\\programs\\startup\\
  selection_write:
    CommandLine|re|i: >-
      (?x)
      \badd\s|set-itemproperty|new-itemproperty|\bsp\s|\bnp\s|setvalue|\bcopy\b|regwrite|
      \bimport\s|setstringvalue|\bmove\b|>[^&|;]*\\startup\\|out-file|(add|set)-content
  option_boot:
    CommandLine|contains:
      - '\print\'
      - '\timeproviders\'
      - '\control\lsa'
    CommandLine|re|i: >-
      (?x) \\print\\(monitors|environments\\.*print\sprocessors)\\|\\timeproviders\\.*dllname|
      \\control\\lsa.*(security|authentication)\spackages
  filter_query:
    - CommandLine|re|i: '^"?[a-z0-9:\\]*reg(\.exe)?"?\s+query\s[^&|;(\n]*$'
    - CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*reg(\.exe)?"?\s+add\s+hkcu[a-z\\]+\\run\s+/v\s+[a-z0-9.]+\s+/d\s+["\\]*
        c:\\users\\[^\\&|]+\\appdata\\local\\discord(ptb|canary)?\\update\.exe["\\]*
        \s+--processstart\s+discord(ptb|canary)?\.exe"?(\s+/f)?$
  condition: (selection_key or option_boot) and selection_write and not filter_query
falsepositives:
  - Deployment scripts
level: medium
---
title: Run key points to a script or user-writable directory
id: 69d8153b-51be-4ce6-803b-f8b47850b28e
status: test
description: >
  A Run key was set to start a shell, a script or a program in a user-writable directory at logon.
  Malware commonly persists in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\currentversion\'
    TargetObject|re|i: >-
      (?x)
      \\currentversion\\(run(once(ex)?|services(once)?)?|policies\\explorer\\run)\\
  selection_what:
    Details|re|i: >-
      (?x)
      powershell|pwsh|wscript|cscript|mshta|rundll32|regsvr32|cmd(\.exe)?\s+/c|\.(vbs|js|bat|
      cmd|ps1|hta|scr)\b|\\users\\public\\|\\temp\\|\\programdata\\[^\\]+\.exe|
      \\downloads\\|\\appdata\\(roaming|local)\\[^\\]+\.exe|\\perflogs\\
  filter_known:
    Details|re|i: >-
      (?x) ^"?(c:\\windows\\system32\\)?(cmd(\.exe)?"?(\s+/q)?\s+/c\s+(del|rmdir|rd)\s[^&|]*$|
      rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      (inetcpl\.cpl|iernonce\.dll|advpack\.dll,delnoderundll32))
  filter_installed:
    Details|re|i: >-
      (?x)
      ^"?((c:\\windows\\system32\\)?(rundll32|[wc]script)(\.exe)?"?\s+"?)?
      c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|,][^\\/"&|,]*)+\.(dll|bat|cmd|vbs)"?(,\s*\w+)?$|
      ^"?(c:\\windows\\system32\\)?rundll32(\.exe)?"?\s+"?c:\\windows\\system32\\\w+\.dll"?,\s*\w+$
  filter_resumed_setup:
    TargetObject|contains: '\RunOnce\{'
    Details|re|i: '^"c:\\programdata\\package cache\\\{[0-9a-f-]+\}\\[^\\"]+\.exe" .*/burn\.'
  condition: selection and selection_what and not 1 of filter_*
falsepositives:
  - Small programs that users install themselves
level: medium
---
title: Run key set by a shell or script
id: f4591bbc-fa06-475b-be64-39333a5628cb
status: test
description: >
  A shell, script host or reg.exe wrote an autostart entry. Installers normally write these entries
  themselves.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\currentversion\\(run(once(ex)?|services(once)?)?|
      policies\\explorer\\run)\\|\\explorer\\(user\ )?shell\ folders\\(common\ )?startup$
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regedit.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\wmiprvse.exe'
      - '\python.exe'
  condition: selection
falsepositives:
  - Deployment scripts
level: low
---
title: Script or executable dropped in the Startup folder
id: 66633311-d5be-4bf4-aa27-73cee52157e4
status: test
description: >
  An executable or script, or a shortcut created by a script, was written to the Startup folder. It
  will run at each logon.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  option_file:
    TargetFilename|contains: '\Start Menu\Programs\Startup\'
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.scr'
      - '.js'
      - '.jse'
      - '.vbs'
      - '.vbe'
      - '.wsf'
      - '.hta'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.url'
      - '.pif'
      - '.com'
      - '.msi'
      - '.jar'
  option_shell:
    TargetFilename|contains: '\Start Menu\Programs\Startup\'
    TargetFilename|endswith: '.lnk'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\regsvr32.exe'
      - '\curl.exe'
  installed:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\System32\svchost.exe'
    Image|endswith: '.exe'
  script_host:
    Image|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe', '\python.exe',
      '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe', '\winword.exe',
      '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and (script_host or not installed)
falsepositives:
  - Administrators who add logon scripts
level: medium
---
title: Winlogon shell, userinit or helper DLL changed
id: 57b1ae7b-8817-4842-b181-7d79c56710b4
status: test
description: >
  A program or DLL that Winlogon loads at each logon was changed. Attackers use this for
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.004
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\winlogon\'
    TargetObject|re|i: >-
      (?x)
      \\winlogon\\(shell|userinit|notify|system|vmapplet|taskman|ginadll|uihost|
      gpextensions\\.*dllname|mpnotify|appsetup)$|\\winlogon\\notify\\
  filter_usual:
    Details|re|i: >-
      (?x) ^"?(explorer\.exe|(c:\\windows\\system32\\|%systemroot%\\system32\\)?userinit\.exe,?|
      systempropertiesperformance\.exe(\ /pagefile)?|\(empty\))"?$
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\usrlogon.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: selection and not 1 of filter_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Kiosks that start a single program
level: high
---
title: Image File Execution Options injection
id: b21dd15e-3111-423f-af67-b5bcdbcf3578
status: test
description: >
  A debugger or exit monitor was registered for a program. It then runs whenever that program starts
  or exits.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.012
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_debugger:
    TargetObject|contains: 'Image File Execution Options\'
    TargetObject|endswith:
      - '\Debugger'
      - '\VerifierDlls'
  option_exit:
    TargetObject|contains: 'SilentProcessExit\'
    TargetObject|endswith: '\MonitorProcess'
  option_crash:
    TargetObject|contains: '\AeDebug\'
    TargetObject|endswith:
      - '\Debugger'
      - '\Protected'
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\cmd.exe'
  filter_known:
    - Details|re|i: >-
        (?x) ^(\(empty\)|"?(c:\\windows\\system32\\|c:\\program\ files(\ \(x86\))?\\[^".]+\\)?
        (procexp(64)?|vsjitdebugger|systray|ntsd|drwtsn32|windbg|werfault|taskmgr)(\.exe)?"?
        (\s+(-[pegj]|%+ld))*)$
    - TargetObject|endswith: '\taskmgr.exe\Debugger'
      Details|re|i: '^("[^"]+|[^ "]+)\\procexp(64)?\.exe"?$'
  condition: 1 of option_* and not filter_known
falsepositives:
  - Developers
  - Task Manager replacements
level: high
---
title: Persistence key (IFEO, AppInit or similar) set from the command line
id: bd52b6a3-e6c7-40b4-b7f3-e62e26dd353f
status: test
description: >
  A command changed a registry location from which Windows automatically loads a DLL or starts a
  program. Attackers use these locations for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_key:
    CommandLine|contains:
      - '\aedebug'
      - '\inprocserver32'
      - '\microsoft\netsh'
      - '\natural language'
      - '\treatas'
      - appcertdlls
      - appinit_dlls
      - command processor
      - 'exefile\shell\open'
      - helper
      - image file execution options
      - profil
      - 'provisioning\commands'
      - scrnsave.exe
      - silentprocessexit
      - 'txtfile\shell\open'
      - vmwaretoolboxcmd
      - 'wbem\ess'
    CommandLine|re|i: >-
      (?x)
      image\ file\ execution\ options.*(debugger|globalflag|verifierdlls)|
      (debugger|globalflag).*image\ file\ execution\ options|netsh.*\badd\s+helper|
      vmwaretoolboxcmd.*script|provisioning\\commands|silentprocessexit|appinit_dlls|appcertdlls|
      \\microsoft\\netsh\b|scrnsave\.exe|command\ processor["']?\s.*autorun|\\treatas|
      \\inprocserver32|cor_(enable_)?profil|\\aedebug|exefile\\shell\\open|
      txtfile\\shell\\open|wbem\\ess|\\natural\ language.*dll
  selection_write:
    CommandLine|re|i: >-
      (?x)
      \badd\b|set-itemproperty|new-itemproperty|\bsp\s|regwrite|setx\s|setvalue|\bcopy\b|
      \bimport\b|\bset\b
  filter_no_library:
    CommandLine|re|i: '^\S*reg(\.exe)?"?\s+add\s+[^\s&|;]+\\inprocserver32"?(\s+/(f|ve))+$'
  condition: selection_key and selection_write and not filter_no_library
falsepositives:
  - Developers
level: medium
---
title: Accessibility binary replaced (sticky keys backdoor)
id: 23009089-be2b-41a3-8702-26a4a8dc1eb3
status: test
description: >
  A program such as sethc.exe or utilman.exe was overwritten outside an update. The replacement runs
  as SYSTEM from the logon screen.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.008
  - watchfire.hostile
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: ':\Windows\System32\'
    TargetFilename|endswith:
      - '\System32\sethc.exe'
      - '\System32\utilman.exe'
      - '\System32\osk.exe'
      - '\System32\narrator.exe'
      - '\System32\magnify.exe'
      - '\System32\displayswitch.exe'
      - '\System32\atbroker.exe'
      - '\System32\seth.exe'
      - '\System32\sethc.exe.bak'
      - '\System32\utilman.exe.bak'
  filter_update:
    - Image:
        - 'C:\Windows\servicing\TrustedInstaller.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\wuauclt.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\dism.exe'
        - 'C:\Windows\SysWOW64\dism.exe'
        - 'C:\Windows\System32\Dism\DismHost.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      TargetFilename|startswith: 'C:\$WINDOWS.~BT\'
  condition: selection and not filter_update
falsepositives:
  - Unlikely
level: high
---
title: Accessibility binary abuse from the command line
id: b405691a-be33-43eb-84eb-c9c13662c438
status: test
description: >
  A command replaced, took ownership of or set a debugger for an accessibility program, or one of
  them started a shell. This gives SYSTEM access from the logon screen.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.008
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_replace:
    CommandLine|contains: .exe
    CommandLine|re|i: >-
      (?x)
      \b(x?copy|move|ren|rename|takeown|icacls|mklink)\b[^&|;]*[\\\s"']
      (sethc|utilman|osk|narrator|magnify|displayswitch|atbroker)\.exe
  option_child:
    ParentImage|endswith:
      - '\utilman.exe'
      - '\sethc.exe'
      - '\osk.exe'
      - '\magnify.exe'
      - '\narrator.exe'
      - '\displayswitch.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\taskmgr.exe'
      - '\regedit.exe'
      - '\net.exe'
  option_named:
    ParentImage|endswith:
      - '\winlogon.exe'
      - '\utilman.exe'
    CommandLine|contains:
      - sethc.exe 2
      - sethc.exe 1
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
  option_original:
    Image|endswith:
      - '\sethc.exe'
      - '\utilman.exe'
      - '\osk.exe'
      - '\magnify.exe'
      - '\narrator.exe'
      - '\displayswitch.exe'
      - '\atbroker.exe'
    OriginalFileName:
      - Cmd.Exe
      - PowerShell.EXE
      - explorer.exe
      - taskmgr.exe
  option_debugger:
    CommandLine|contains: debugger
    CommandLine|re|i: >-
      (?x)
      \b(add|new-itemproperty|set-itemproperty)\s.*options\\
      (sethc|utilman|osk|narrator|magnify|displayswitch|atbroker)\.exe.*debugger
  filter_listing:
    CommandLine|re|i: '^[^&|;]*\bicacls(\.exe)?"?\s+[^\s&|;]+$'
  condition: 1 of option_* and not filter_listing
falsepositives:
  - Unlikely
level: high
---
title: COM hijacking
id: 83a7bafd-01e7-4965-87d6-a3a603630df5
status: test
description: >
  A COM class was redirected to another DLL or script. Programs that use the class will load the
  attacker's code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.015
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_detour:
    TargetObject|contains: '\CLSID\'
    TargetObject|endswith:
      - '\TreatAs\(Default)'
      - '\ScriptletURL\(Default)'
  option_library:
    TargetObject|contains: '_Classes\'
    TargetObject|re|i: '\\clsid\\\{[^}]+\}\\(inprocserver32|localserver32|inprochandler32)\\'
    Details|re|i: >-
      (?x)
      \\temp\\|\\users\\public\\|\\downloads\\|\\programdata\\[^\\]+\.dll|scrobj\.dll|
      \\appdata\\(local|roaming)\\[^\\]+\.(dll|exe)|powershell|mshta|cmd\.exe|
      \\desktop\\|\.(sct|tmp|dat|png|jpg)$|^"?\\\\[^?]
  trusted_program:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith:
        - '\OfficeClickToRun.exe'
        - '\integrator.exe'
    - Image|endswith: ['\OneDrive.exe', '\OneDriveSetup.exe']
      TargetObject|contains: 'Server32\'
      Details|re|i: >-
        (?x) ^"?c:\\(users\\[^\\]+\\appdata\\local\\microsoft\\|program\ files[^\\]*\\microsoft\ )
        onedrive(\\+[a-z0-9][a-z0-9._]*)+\.(dll|exe)"?(\ /[a-z]+)*$
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains:
      - '\LOCAL SERVICE'
      - '\LOKALER DIENST'
      - '\SERVICE LOCAL'
      - '\SERVICIO LOCAL'
  benign_upgrade:
    TargetObject|startswith: ['HKCR\', 'HKLM\']
    TargetObject|endswith: '\TreatAs\(Default)'
  benign_notifications:
    TargetObject|endswith: '\LocalServer32\(Default)'
    Details|re|i: '^"[^"]+\.exe" -+ToastActivated$'
  script_writer:
    Image|re|i: '\\(reg|regedit|powershell|pwsh|cmd|[wc]script|mshta)\.exe$'
  condition: >-
    1 of option_* and (remote_registry or not trusted_program) and (script_writer or not 1 of
    benign_*)
falsepositives:
  - Software that users install themselves
level: medium
---
title: AppInit DLL registered
id: 74085c77-96b7-42ef-af61-e5cca959b071
status: test
description: >
  The AppInit_DLLs setting was changed. Listed DLLs are loaded into every process that has a user
  interface.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.010
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\Windows\AppInit_DLLs'
      - '\Windows\LoadAppInit_DLLs'
  filter_empty:
    Details:
      - '(Empty)'
      - 'DWORD (0x00000000)'
      - ''
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: selection and not 1 of filter_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Legacy security or graphics software
level: high
---
title: AppCert, netsh helper or similar DLL registered
id: aaf8aef6-1f1d-400f-9c1c-79437626fdf6
status: test
description: >
  A DLL or command was registered that Windows programs load automatically. Attackers use these
  locations for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.009
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\Session Manager\AppCertDlls\'
      - '\Microsoft\Netsh\'
      - '\Microsoft\Windows NT\CurrentVersion\Windows\IconServiceLib'
      - '\ContentIndex\Language\'
      - '\Control\MiniNt\'
      - '\Command Processor\AutoRun'
      - '\Telephony\Providers\ProviderFileName'
      - '\HtmlHelp Author\location'
      - '\Services\DNS\Parameters\ServerLevelPluginDll'
      - '\Services\WinSock2\Parameters\AutodialDLL'
      - '\Session Manager\KnownDLLs\'
      - '\Microsoft\Ctf\LangBarAddin\'
      - '\DHCPServer\Parameters\CalloutDlls'
  filter_known:
    Details|re|i: >-
      (?x)
      ^((ifmon|rasmontr|authfwcfg|dhcpcmonitor|dot3cfg|fwcfg|hnetmon|netiohlp|nettrace|
      nshhttp|nshipsec|nshwfp|p2pnetsh|rpcnsh|wcnnetsh|whhelper|wlancfg|wshelper|wwancfg|
      peerdistsh|mprmsg)\.dll|\(empty\)|iconcodecservice\.dll|
      c:\\windows\\system32\\rasadhlp\.dll)$
  filter_setup:
    - Image:
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  condition: selection and not 1 of filter_*
falsepositives:
  - Installers of network software
level: high
---
title: Print monitor or print processor registered
id: f3fd18e2-4823-4798-9a81-bf8ea47ed277
status: test
description: >
  A DLL was registered that the print spooler loads as SYSTEM at each start. Attackers use this for
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.010
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\control\print\'
    TargetObject|re|i: >-
      (?x)
      \\control\\print\\(monitors\\[^\\]+\\driver|
      environments\\.*\\print\ processors\\[^\\]+\\driver|providers\\[^\\]+\\name)$
  trusted_setup:
    - Image: ['C:\Windows\System32\spoolsv.exe', 'C:\Windows\System32\msiexec.exe',
        'C:\Windows\SysWOW64\msiexec.exe', 'C:\Windows\System32\drvinst.exe',
        'C:\Windows\System32\poqexec.exe', 'C:\Windows\SysWOW64\poqexec.exe',
        'C:\Windows\System32\svchost.exe']
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Printer installers
level: medium
---
title: LSA package or network provider registered
id: f9c771d1-d7d4-4008-b1a9-a62c1e3324cb
status: test
description: >
  A package was registered that Windows loads during authentication. It can capture every password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.005
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\Control\Lsa\Security Packages'
      - '\Control\Lsa\OSConfig\Security Packages'
      - '\Control\SecurityProviders\SecurityProviders'
      - '\Control\NetworkProvider\Order\ProviderOrder'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\drvinst.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Installers of password filters or network drive clients
level: high
---
title: Password filter or network provider registered from the command line
id: 631df8ba-85dc-41d0-a8a7-7b6518d238b4
status: test
description: >
  A command changed the list of DLLs that receive passwords at logon or when they are changed. Such
  a DLL can capture plaintext credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_key:
    CommandLine|contains:
      - '\control\lsa'
      - '\networkprovider'
      - 'networkprovider\order'
      - 'securityproviders\securityproviders'
      - 'services\npp'
    CommandLine|re|i: >-
      (?x)
      (\\control\\lsa["']?\s.*(notification|security|authentication)\ packages|
      networkprovider\\order|\\networkprovider["']?\s|services\\npp|
      securityproviders\\securityproviders)
  selection_write:
    CommandLine|re|i: '\badd\b|set-itemproperty|new-itemproperty|\bsp\s|regwrite|new-item'
  condition: selection_key and selection_write
falsepositives:
  - Installers of password filters
level: high
---
title: UserInitMprLogonScript set in the registry
id: 728f7897-204d-49b2-b18c-eefeabd98d0f
status: test
description: >
  A per-user logon script was registered. It runs at each logon and is invisible in the directory.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1037.001
  - watchfire.hostile
logsource:
  product: windows
  category: registry_event
detection:
  selection:
    TargetObject|contains: '\Environment\UserInitMprLogonScript'
  filter_removed:
    - EventType|startswith: Delete
    - Details: '(Empty)'
  condition: selection and not filter_removed
falsepositives:
  - Legacy drive mapping
level: high
---
title: Logon script registered from the command line
id: f4db770d-eece-4d9f-af80-4205c9f6e88b
status: test
description: >
  A command registered a script that runs at logon or startup. Attackers use this for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1037.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - UserInitMprLogonScript
      - UserInitLogonServer
      - 'Group Policy\Scripts\Logon'
      - 'Group Policy\Scripts\Startup'
  filter_query:
    CommandLine|re|i: '^"?[a-z0-9:\\]*reg(\.exe)?"?\s+query\s[^&|;(\n]*$'
  condition: selection and not filter_query
falsepositives:
  - Legacy drive mapping
level: high
---
title: Screensaver set to a custom program
id: d6b93fc2-e5d9-430e-a559-531f7d20ae99
status: test
description: >
  A script set a screensaver that is not part of Windows, or the screensaver is a program outside
  the Windows directory. It runs whenever the user is idle.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Control Panel\Desktop\SCRNSAVE.EXE'
  option_writer:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regedit.exe'
  option_place:
    Details|contains:
      - '\Users\'
      - '\Temp\'
      - '\ProgramData\'
      - '.exe'
  filter_policy:
    Details|contains: ['C:\Windows\System32\', '%SystemRoot%', '(Empty)']
    Image: 'C:\Windows\System32\svchost.exe'
  filter_built_in:
    Details|re|i: >-
      (?x)
      ^((c:\\windows|%+(systemroot|windir)%+)\\system32\\)?
      (scrnsave|bubbles|mystify|ribbons|photoscreensaver|sstext3d)\.scr$|^\(empty\)$
  condition: selection and 1 of option_* and not 1 of filter_*
falsepositives:
  - Scripts that set a corporate screensaver
level: medium
---
title: Application shim installed with sdbinst
id: 122a344b-2e48-4812-94e0-69ea63aabec9
status: test
description: >
  A shim database was installed. Shims can inject DLLs into programs as they start.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.011
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\sdbinst.exe'
    CommandLine|contains: '.sdb'
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith: '\iisexpressadmincmd.exe'
    - ParentImage|startswith: 'C:\Windows\WinSxS\'
      ParentImage|endswith: '\tiworker.exe'
  condition: selection and not filter_setup
falsepositives:
  - Compatibility packages for legacy software
level: medium
---
title: Custom shim database created
id: 64f7b638-5f73-46ef-bf00-19ec6c56d696
status: test
description: >
  A shim database was written to the AppPatch directory. Shims can inject DLLs into programs as they
  start.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.011
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: '\apppatch\custom'
    TargetFilename|re|i: '\\apppatch\\custom(sdb)?\\.*\.sdb$'
  filter_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  condition: selection and not filter_setup
falsepositives:
  - Compatibility packages for legacy software
level: medium
---
title: File association queried or changed from the command line
id: c5f5d431-71bd-4960-b6cd-6b63bd7bdab2
status: test
description: >
  A command listed or changed the program that opens a file type. A hijacked association runs the
  attacker's program.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_shell:
    CommandLine|contains:
      - assoc
      - ftype
    CommandLine|re|i: '(cmd(\.exe)?"?\s+/c\s+"?|^)\s*(assoc|ftype)\b'
  option_registry:
    CommandLine|contains: '\shell\open\command'
    CommandLine|re|i: >-
      (?x)
      (add|set-itemproperty)\b.*(exefile|txtfile|batfile|
      \\\.[a-z0-9_]+)\\shell\\open\\command
  condition: 1 of option_*
falsepositives:
  - Deployment scripts
level: low
---
title: WMI event subscription created
id: 57498f70-f768-417d-842f-d64e114ed0d1
status: test
description: >
  Sysmon recorded a WMI event filter, consumer or binding. This provides persistence that survives
  reboots and needs no file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.003
  - watchfire.dual-use
logsource:
  product: windows
  category: wmi_event
detection:
  option_consumer:
    EventID: 20
    Type:
      - Command Line
      - Script
      - Active Script
  option_other:
    EventID:
      - 19
      - 21
  filter_windows:
    Name|contains:
      - 'SCM Event Log'
      - BVTFilter
      - TSLogon
      - RAevent
      - RmAssist
    EventID: 19
  filter_bound:
    Consumer|re|i: '^[ "]*([\\.a-z]+:)?NTEventLogEventConsumer\.'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Installation of management software
level: medium
---
title: WMI event subscription from the command line
id: c3f6a4dd-89c8-46c8-98e2-ef7ad17208df
status: test
description: >
  A command created a WMI event filter or consumer, or the WMI script host started a program. This
  indicates fileless persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_command:
    CommandLine|contains:
      - '__EventFilter'
      - '__FilterToConsumerBinding'
      - ActiveScriptEventConsumer
      - CommandLineEventConsumer
      - EventConsumer create
      - 'root\subscription'
      - 'root/subscription'
      - LogFileEventConsumer
  option_host:
    ParentImage|endswith: '\scrcons.exe'
    Image|contains: '\'
  option_compiler:
    Image|endswith: '\mofcomp.exe'
    CommandLine|contains:
      - '\Users\'
      - '\Temp\'
      - '\ProgramData\'
      - '\Downloads\'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\wmiprvse.exe'
  filter_query:
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\.]*(powershell|pwsh)(\.exe)?"?(\s+-[a-z]+)*\s+"?
      get-(wmiobject|ciminstance)\s[^|;&(\n]*$
  condition: 1 of option_* and not filter_query
falsepositives:
  - Management software
level: high
---
title: PowerShell profile file written
id: 3ad39f93-7838-4869-90cd-8c502a4432b4
status: test
description: >
  A PowerShell profile was written by a program other than an editor. It runs whenever PowerShell
  starts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.013
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - '\profile.ps1'
      - '\Microsoft.PowerShell_profile.ps1'
      - '\Microsoft.PowerShellISE_profile.ps1'
      - '\Microsoft.VSCode_profile.ps1'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_editor:
    - Image:
        - 'C:\Windows\System32\notepad.exe'
        - 'C:\Windows\notepad.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - Image|startswith: 'C:\Program Files\WindowsApps\'
      Image|endswith: '\notepad.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith:
        - '\notepad++.exe'
        - '\git.exe'
    - Image|startswith: 'C:\Windows\System32\WindowsPowerShell\'
      Image|endswith: '\powershell_ise.exe'
    - Image|endswith:
        - '\code.exe'
        - '\OneDrive.exe'
  filter_setup:
    TargetFilename|contains:
      - '\Program Files'
      - '\WinSxS\'
      - '\anaconda3\'
      - '\miniconda3\'
  loaded_profile:
    TargetFilename|re|i: 'powershell\\([^\\]+\\)?[^\\]+$'
  condition: selection and not filter_editor and (loaded_profile or not filter_setup)
falsepositives:
  - Developers customizing their shell
level: medium
---
title: PowerShell profile written by an unverified editor or sync client
id: b29d4515-65e9-41c0-baeb-5478a5130f7a
status: test
description: >
  A program with the name of Visual Studio Code or OneDrive wrote a PowerShell profile. Both are
  installed in the user's directories, where malware can take their names.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1546.013
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - '\profile.ps1'
      - '\Microsoft.PowerShell_profile.ps1'
      - '\Microsoft.PowerShellISE_profile.ps1'
      - '\Microsoft.VSCode_profile.ps1'
  named:
    Image|endswith: ['\code.exe', '\OneDrive.exe']
  condition: selection and named
falsepositives:
  - A user who edits or synchronizes a profile
level: low
---
title: Office persistence or macro setting changed in the registry
id: a7131864-b3ef-4fd9-99ea-9e98f1a97dc3
status: test
description: >
  A registry value was set that makes Office or Outlook load code at startup or trust macros.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1137
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_outlook:
    TargetObject|contains: '\outlook\'
    TargetObject|re|i: >-
      (?x)
      \\outlook\\(webview\\.*url|today\\userdefinedurl|loadmacroprovideronboot|
      security\\(level|enableunsafeclientmailrules|enableroamingfolderhomepages)|
      options\\general\\pondisabledrules)$
  option_trust:
    TargetObject|re|i: >-
      (?x)
      \\(word|excel|powerpoint|access|outlook|common)\\security\\(vbawarnings|accessvbom|
      protectedview\\disable[a-z0-9_]+|trusted\ (locations\\.*path|
      documents\\trustrecords))$
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
  option_open:
    TargetObject|re|i: '\\excel\\options\\open[0-9]*$'
    Details|re|i: '\\temp\\|\\public\\|\.(dll|xll)'
  trusted_policy:
    Image: 'C:\Windows\System32\svchost.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  filter_installed_add_in:
    TargetObject|contains: '\Excel\Options\OPEN'
    Details|re|i: '^(/r )?"?(c:\\program files( \(x86\))?(\\[^.\\/"][^\\/"]*)+|analys32)\.xll"?$'
  condition: 1 of option_* and not 1 of filter_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Scripted deployment of Office settings
level: medium
---
title: Office template or add-in dropped in a startup location
id: a14c1449-1596-4671-85e5-bcc4361de905
status: test
description: >
  A template, add-in or Outlook macro project was written where Office loads it automatically.
  Attackers use this for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1137
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: '\microsoft\'
    TargetFilename|re|i: >-
      (?x)
      \\microsoft\\(word\\startup\\.*\.(dotm|wll|dll|docm)|excel\\xlstart\\.*\.(xlam?|xll|
      xlsm|xla|dll)|outlook\\vbaproject\.otm|addins\\.*\.(xll|xlam|ppam|wll))$
  filter_office:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith:
        - '\winword.exe'
        - '\excel.exe'
        - '\outlook.exe'
        - '\powerpnt.exe'
  condition: selection and not filter_office
falsepositives:
  - Template deployment
level: medium
---
title: Signature verification DLL changed (SIP or trust provider hijacking)
id: c79c92c7-0e5a-466f-b544-2120aa37ac81
status: test
description: >
  A DLL for signature verification was registered or changed. A malicious one can make any file
  appear validly signed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.003
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  selection:
    TargetObject|contains: '\cryptography\'
    TargetObject|re|i: >-
      (?x)
      \\cryptography\\(oid\\encodingtype\ [0-9]+\\cryptsipdll[a-z0-9_]+|
      providers\\trust\\[a-z0-9_]+)\\.*\\(dll|\$dll|\$function|funcname)$
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  filter_own:
    Details|re|i: >-
      (?x) ^(wintrust|mso|c:\\windows\\sys(tem32|wow64)\\(windowspowershell\\v1\.0\\)?[a-z0-9]+|
      c:\\program\ files(\ \(x86\))?\\[^.]+\\(mso|pwrshsip))\.dll$
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: >-
    selection and not 1 of filter_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Installers of software with its own file format
level: high
---
title: Root certificate installed from the command line
id: 1b415c5f-aa61-4d14-8da1-ba4be098b198
status: test
description: >
  A command added a trusted root certificate. Its owner can intercept TLS and sign code that the
  host trusts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    CommandLine|contains: cert
    CommandLine|re|i: '(certutil|certmgr).*[-/]add(store)?\b.*\b(root|authroot|ca)\b'
  option_shell:
    CommandLine|contains|all:
      - 'Import-'
      - Certificate
    CommandLine|contains:
      - '\Root'
      - '/Root'
      - '\AuthRoot'
      - 'Root\'
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Deployment of a corporate certificate
level: low
---
title: Possible web shell written to a web directory
id: f48e5a32-459e-48a0-b940-a085a43d0c75
status: test
description: >
  A web server or a shell wrote a server-side script to a served directory. A web shell gives
  lasting remote command execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  option_server:
    Image|endswith:
      - '\w3wp.exe'
      - '\httpd.exe'
      - '\nginx.exe'
      - '\php-cgi.exe'
      - '\tomcat9.exe'
      - '\java.exe'
      - '\umworkerprocess.exe'
      - '\sqlservr.exe'
    TargetFilename|endswith:
      - '.aspx'
      - '.ashx'
      - '.asmx'
      - '.asp'
      - '.php'
      - '.jsp'
      - '.jspx'
      - '.cfm'
      - '.soap'
      - '.phtml'
  option_shell:
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\curl.exe'
      - '\mshta.exe'
    TargetFilename|contains:
      - '\inetpub\wwwroot\'
      - '\htdocs\'
      - '\webapps\'
      - '\FrontEnd\HttpProxy\'
      - '\ClientAccess\'
      - '\TEMPLATE\LAYOUTS\'
    TargetFilename|endswith:
      - '.aspx'
      - '.ashx'
      - '.asmx'
      - '.asp'
      - '.php'
      - '.jsp'
      - '.jspx'
      - '.cfm'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_compiled:
    - TargetFilename|startswith: 'C:\Windows\Microsoft.NET\'
      TargetFilename|contains: '\Temporary ASP.NET Files\'
    - TargetFilename|contains: '\cache\'
      TargetFilename|endswith: '.php'
  condition: 1 of option_* and not filter_compiled
falsepositives:
  - Content management systems that generate pages
level: medium
---
title: PHP script written to a cache directory
id: aec12037-5bb7-4537-9ad2-fd41c687706e
status: test
description: >
  A web server or a shell wrote PHP code to a cache directory. Frameworks compile templates there,
  which makes it a good place to hide a web shell.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  option_server:
    Image|endswith:
      - '\w3wp.exe'
      - '\httpd.exe'
      - '\nginx.exe'
      - '\php-cgi.exe'
      - '\tomcat9.exe'
      - '\java.exe'
      - '\umworkerprocess.exe'
      - '\sqlservr.exe'
    TargetFilename|endswith:
      - '.aspx'
      - '.ashx'
      - '.asmx'
      - '.asp'
      - '.php'
      - '.jsp'
      - '.jspx'
      - '.cfm'
      - '.soap'
      - '.phtml'
  option_shell:
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\curl.exe'
      - '\mshta.exe'
    TargetFilename|contains:
      - '\inetpub\wwwroot\'
      - '\htdocs\'
      - '\webapps\'
      - '\FrontEnd\HttpProxy\'
      - '\ClientAccess\'
      - '\TEMPLATE\LAYOUTS\'
    TargetFilename|endswith:
      - '.aspx'
      - '.ashx'
      - '.asmx'
      - '.asp'
      - '.php'
      - '.jsp'
      - '.jspx'
      - '.cfm'
  cache:
    TargetFilename|contains: '\cache\'
    TargetFilename|endswith: '.php'
  condition: 1 of option_* and cache
falsepositives:
  - Compiled templates after a deployment
level: low
---
title: IIS module installed or logging disabled from the command line
id: 4acb8460-7100-406a-8713-25ab9504a349
status: test
description: >
  A command added an IIS module, rewrite rule or transport agent, or disabled request logging. This
  can install or hide a server backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_module:
    Image|endswith: '\appcmd.exe'
    CommandLine|re|i: >-
      (?x)
      (install\s+module|add\s+module|dontlog\W+true|selectivelogging|system\.webserver/rewrite)
  option_shell:
    CommandLine|contains:
      - New-WebGlobalModule
      - Enable-WebGlobalModule
      - Set-WebGlobalModule
      - Install-TransportAgent
      - Enable-TransportAgent
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\inetsrv\iissetup.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\webdeploy.exe'
        - '\vs_installer.exe'
        - '\devenv.exe'
  option_assembly:
    ParentImage|endswith: '\w3wp.exe'
    CommandLine|contains: gacutil
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Web server administrators
level: medium
---
title: SQL Server single-user mode or xp_cmdshell from the command line
id: 520eef5e-b6ad-45c8-bb5d-c8038207278f
status: test
description: >
  A command started SQL Server in single-user mode or used its command execution features. Either
  gives control of the database or host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_single:
    CommandLine|contains:
      - sqlservr
      - start
    CommandLine|re|i: >-
      (?x)
      (net1?(\.exe)?"?\s+start\s+["']?mssql\S*["']?\s+.*/m|sqlservr(\.exe)?"?\s.*\s-m\b|
      sc(\.exe)?"?\s+start\s+mssql\S*\s+.*-m)
  option_shell:
    CommandLine|contains:
      - clr enabled
      - sp_configure
      - sp_oacreate
      - trustworthy
      - xp_cmdshell
    CommandLine|re|i: >-
      (?x)
      (sqlcmd|osql|isql).*(xp_cmdshell|sp_oacreate|clr\ enabled|trustworthy\s+on|
      sp_configure\W+(ole\ automation|ad\ hoc\ distributed|external\ scripts))
  condition: 1 of option_*
falsepositives:
  - Administrators recovering a lost password
level: medium
---
title: .NET profiler registered (COR_PROFILER)
id: 5d2551cd-55e2-43dd-9614-de3888cf75ec
status: test
description: >
  An environment setting makes .NET processes load a profiler DLL. Attackers use this for
  persistence and injection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.012
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\COR_PROFILER'
      - '\COR_PROFILER_PATH'
      - '\CORECLR_PROFILER'
      - '\CORECLR_PROFILER_PATH'
      - '\COMPlus_ETWEnabled'
      - '\COR_ENABLE_PROFILING'
  benign_known:
    Details|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - '"C:\Program Files\'
      - '"C:\Program Files (x86)\'
  trusted_setup:
    Image:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\services.exe'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  traversal:
    Details|contains: '..'
  library:
    TargetObject|endswith: '_PATH'
  script_writer:
    Image|re|i: '\\(reg|regedit|setx|powershell|pwsh|cmd|[wc]script|mshta)\.exe$'
  condition: >-
    selection and (library or script_writer or remote_registry) and (remote_registry or not 1 of
    trusted_*) and (traversal or not benign_known)
falsepositives:
  - Application performance monitoring
level: medium
---
title: WMI script event consumer executed
id: 8010dd9c-72ee-4496-847b-15465c4a3763
status: test
description: >
  Scrcons.exe ran, which executes scripts that are bound to WMI events. This can be the trigger of
  fileless persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\scrcons.exe'
  condition: selection
falsepositives:
  - Management software
level: low
---
title: Uncommon autostart location modified
id: e891acce-2c6a-4d34-bbea-eb5803d89a3d
status: test
description: >
  A script or tool wrote to one of the lesser-known registry locations from which code is loaded.
  Attackers choose them to avoid autostart checks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - 'app paths\'
      - 'appcompatflags\'
      - 'appxdebug\'
      - 'browser helper objects\'
      - 'command processor\autorun'
      - 'control\contentindex\language\'
      - dbgmanageddebugger
      - 'environment\'
      - 'explorer\mycomputer\'
      - 'explorer\runmru\'
      - 'explorer\shelliconoverlay'
      - 'explorer\typedpaths\url1'
      - 'explorer\volumecaches\'
      - 'extensions\{'
      - 'fax\device providers\'
      - globalflag
      - 'hangs\debugger'
      - 'htmlhelp author\'
      - ifilter
      - 'keyboard layout\preload\'
      - 'keyboard layouts\'
      - microsoftredirectionprogram
      - 'odbcinst.ini\'
      - 'office\'
      - packageddebugger
      - pendingfilerenameoperations
      - 'persistenthandler\(default)'
      - 'print\printers\'
      - 'provisioning\commands\'
      - reflectdebugger
      - reportingmode
      - 'scripts\'
      - 'services\fax\objectname'
      - 'shell\open\command\(default)'
      - 'timeproviders\'
      - updateapp
      - url protocol
      - 'wab\dllpath'
      - 'winsock2\parameters\'
    TargetObject|re|i: >-
      (?x)
      \\(dbgmanageddebugger|globalflag|reportingmode|reflectdebugger|hangs\\debugger|
      appxdebug\\.*|packageddebugger[a-z0-9_]*|
      microsoftredirectionprogram(commandlineparameters)?|htmlhelp\ author\\.*|
      control\\contentindex\\language\\.*|explorer\\mycomputer\\(backuppath|cleanuppath|
      defragpath)|explorer\\volumecaches\\.*\\(\(default\)|cleanupstring|preuninstallstring)|
      appcompatflags\\(telemetrycontroller\\.*|layers\\.*|custom\\.*|installedsdb\\.*)|
      app\ paths\\.*\\(\(default\)|path)|provisioning\\commands\\.*|
      explorer\\typedpaths\\url1|explorer\\runmru\\[a-z]|keyboard\ layouts\\.*\\(ime\ file|
      layout\ file)|keyboard\ layout\\preload\\.*|timeproviders\\.*\\dllname|wab\\dllpath|
      fax\\device\ providers\\.*\\imagename|services\\fax\\objectname|
      odbcinst\.ini\\.*\\driver|office\\.*\\addins\\.*\\manifest|pendingfilerenameoperations|
      (user\ )?environment\\(comspec|windir|systemroot|cor_[a-z0-9_]+)|scripts\\(startup|
      shutdown|logon|logoff)\\.*\\script|command\ processor\\autorun|print\\printers\\.*|
      extensions\\\{[^}]+\}\\dllname|explorer\\shelliconoverlay[a-z0-9_]+\\.*|
      browser\ helper\ objects\\.*|persistenthandler\\\(default\)|ifilter[a-z0-9_]*|
      winsock2\\parameters\\.*|updateapp[a-z0-9_]*|url\ protocol|
      shell\\open\\command\\\(default\))$
  selection_writer:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regedit.exe'
      - '\python.exe'
      - '\wmiprvse.exe'
  condition: selection and selection_writer
falsepositives:
  - Computer setup scripts
level: low
---
title: 'ClickFix: suspicious command in the Run dialog history'
id: bb55cdd8-e009-4afb-a654-50e0e34a2685
status: test
description: >
  The Run dialog or Explorer address history received a command that downloads, decodes or hides
  code. Fake CAPTCHA pages trick users into pasting such commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.004
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\explorer\'
    TargetObject|re|i: '\\explorer\\(runmru\\[a-z]|typedpaths\\url[0-9]+)$'
  selection_what:
    Details|re|i: >-
      (?x)
      \b(powershell|pwsh|mshta|curl|certutil|bitsadmin|msiexec|rundll32|regsvr32|[wc]script)
      (\.exe)?"?\s.*(https?:|ftp:|script:|\\\\\S+@|\b(iex|iwr|irm)\b|invoke-|download|base64|
      -decode|\s-e(c|n[a-z]*)?\s|\s-w[a-z]*\s+(h|1|mi)|\\temp\\|%temp%|\b\d+(\.\d+){3}\b)|
      \bmshta(\.exe)?\s+\S|\bcurl(\.exe)?\s.*(\||\s-o)|\bfinger(\.exe)?\s+\S*@|
      https?:.*(\||\biex\b|\bcmd\s)|\s{20}|\s.*captcha|not\ a\ robot
  condition: selection and selection_what
falsepositives:
  - Administrators who paste commands into the Run dialog
level: high
---
title: Root certificate added to the registry by a suspicious process
id: dabeaab6-cb14-4300-8d1e-969a4c0d8034
status: test
description: >
  A script, tool or program in a user directory added a trusted root certificate. Its owner can
  intercept TLS and sign code that the host trusts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.004
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\systemcertificates\\(root|authroot|ca)\\certificates\\[0-9a-f]{40}(\\blob)?$
    Image|contains:
      - '\Users\'
      - '\ProgramData\'
      - '\Temp\'
      - '\powershell.exe'
      - '\certutil.exe'
      - '\reg.exe'
      - '\rundll32.exe'
      - '\certmgr.exe'
      - '\cmd.exe'
  # An intermediate certificate grants no trust, unlike one in a root store.
  filter_browser:
    - Image|startswith: ['C:\ProgramData\Microsoft\Windows Defender\',
        'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\']
    - Image|contains: ['\Microsoft\', '\Google\', '\Mozilla\']
      TargetObject|contains: '\CA\'
  condition: selection and not filter_browser
falsepositives:
  - Deployment of a corporate certificate
level: low
---
title: GPO or scheduled task file written without the management tools
id: 7ea46ab8-5f81-40cd-a311-21e1bf7b47df
status: test
description: >
  A shell or script wrote a GPO file in SYSVOL or a task definition, bypassing the management tools.
  This can deploy malware across a domain.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  option_policy:
    TargetFilename|re|i: '\\sysvol\\.*\\policies\\.*\.(xml|inf|ini|bat|ps1|vbs|pol|exe|dll)$'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\explorer.exe'
      - '\rundll32.exe'
      - '\python.exe'
      - '\notepad.exe'
      - '\wscript.exe'
      - '\mshta.exe'
  option_task:
    TargetFilename|contains:
      - ':\Windows\System32\Tasks\'
      - ':\Windows\SysWOW64\Tasks\'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\rundll32.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\python.exe'
      - '\regsvr32.exe'
      - '\winword.exe'
  condition: 1 of option_*
falsepositives:
  - Domain administrators
level: medium
