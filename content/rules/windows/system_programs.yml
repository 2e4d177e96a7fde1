# Proxy execution through programs that Microsoft signs (LOLBins).
title: Mshta executed a remote or inline script
id: 0e93c054-790b-41a9-8c8b-aeb313f5fdc6
status: test
description: >
  Mshta ran a script from its command line or from another host. Attackers use this signed program
  to bypass application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\mshta.exe'
    - OriginalFileName: mshta.exe
  option_script:
    CommandLine|contains:
      - 'http:'
      - 'https:'
      - 'javascript:'
      - 'vbscript:'
      - 'about:'
      - 'ftp:'
      - GetObject
      - '.Run('
      - WScript.Shell
      - '.jpg'
      - '.png'
      - '.txt'
      - '.lnk'
      - '.zip'
      - '\Downloads\'
      - '\Temp\'
      - '\Users\Public\'
  option_share:
    CommandLine|re|i: '\\\\([0-9]+\.|\S+@)'
  condition: program and 1 of option_*
falsepositives:
  - Legacy intranet applications on a file server
level: high
---
title: HTML application executed with mshta
id: 76238f76-1f6c-499a-94c7-2ac7513ec56b
status: test
description: >
  Mshta ran an HTML application with the user's full rights. HTA files are rare in legitimate use
  and common in phishing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\mshta.exe'
    - OriginalFileName: mshta.exe
  # A user opens an application on a file server. A name without dots is not on the internet.
  intranet:
    ParentImage: 'C:\Windows\explorer.exe'
    CommandLine|re|i: '^\S+\s+"?\\\\[a-z][a-z0-9-]*\\[^$"]+\.hta"?(\s*\{[0-9a-f-]+\})*\s*$'
  no_server:
    CommandLine|contains:
      - '\localhost\'
      - '\tsclient\'
  condition: program and (no_server or not intranet)
falsepositives:
  - Legacy administration tools
level: low
---
title: Regsvr32 loaded a scriptlet or disguised file (Squiblydoo)
id: c6b866a0-06db-4b91-85f4-511c4dd09a35
status: test
description: >
  Regsvr32 was given a scriptlet, a URL or a file without a DLL extension. This bypasses application
  control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.010
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\regsvr32.exe'
    - OriginalFileName: regsvr32.exe
  selection:
    CommandLine|re|i: >-
      (?x) [-/]i\b.*scrobj|scrobj.*[-/]i\b|https?:|ftp:|/i:\S*\.sct|\s["']?\\\\[^\s\\]+@|
      \.(jpe?g|png|gif|bmp|txt|log|dat|tmp|xml|sct|pdf|html?|zip|bin)["']?(\s|$)
  condition: program and selection
falsepositives:
  - Installers that unpack DLLs under temporary names
level: high
---
title: Regsvr32 loaded a DLL from a user-writable directory
id: 7bbd4eed-56a8-4fd6-b7b2-65be81ed0a27
status: test
description: >
  Regsvr32 ran a DLL from a share or from a temporary, download or profile directory. Malware
  loaders start in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.010
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\regsvr32.exe'
    - OriginalFileName: regsvr32.exe
  selection:
    CommandLine|contains:
      - '\Users\Public\'
      - '\Temp\'
      - '\AppData\Roaming\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Perflogs\'
      - '\ProgramData\'
      - '%TEMP%'
      - ' \\\\'
      - ' "\\\\'
      - '%APPDATA%'
      - '\Windows\Tasks\'
  filter_known:
    ParentImage|contains: ['\AppData\Roaming\Zoom\', '\AppData\Roaming\Dropbox\']
    CommandLine|contains: ['\AppData\Roaming\Zoom\', '\AppData\Roaming\Dropbox\']
    CommandLine|re|i: '^[^ ]+( +/[a-z:]+)* +("[^"]+"|[^ ]+)$'
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|endswith: '.tmp'
      IntegrityLevel: [High, S-1-16-12288, System, S-1-16-16384]
    - CommandLine|contains: 'C:\ProgramData\Microsoft\'
      IntegrityLevel: [High, S-1-16-12288, System, S-1-16-16384]
  condition: program and selection and not 1 of filter_*
falsepositives:
  - Software that users install themselves
level: medium
---
title: Rundll32 proxy execution
id: 0309a563-2f44-473f-9273-90bc3abe1adb
status: test
description: >
  Rundll32 called a system DLL function that runs scripts or other programs. This bypasses
  application control. Functions that Windows also uses, such as those that install INF files, count
  only with a suspicious parent or file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.011
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\rundll32.exe'
    - OriginalFileName: rundll32.exe
  selection:
    CommandLine|contains:
      - 'javascript:'
      - 'vbscript:'
      - RunHTMLApplication
      - 'mshtml,#135'
      - RouteTheCall
      - ShellExec_RunDLL
      - 'FileProtocolHandler file:'
      - ChangeFile
      - 'script:http'
      - RunDll_ShellExecute
      - StartNodeRelay
      - '-sta {'
      - '-localserver {'
      - RegisterXLL
      - 'SHELL32.DLL,#568'
      - 'SHELL32.DLL #568'
  filter_drivers:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      (url\.dll,openurl\s+https?://|setupapi(\.dll)?,installhinfsection\ defaultinstall\s
      1(28|32)\ c:\\(windows\\(inf|system32\\driverstore)|program\ files(\ \(x86\))?)
      (\\[^.\\/][^\\/]*)+$)
  everyday_function:
    CommandLine|contains:
      - 'LaunchINFSection'
      - 'RegisterOCX'
      - 'InstallHinfSection'
      - 'LaunchApplication'
      - 'InstallScreenSaver'
      - 'PrintHTML'
      - 'OpenURL'
      - 'SetupInfObjectInstallAction'
      - 'SysPrepAppxTask'
      - 'ieadvpack'
  scripted:
    - ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\wscript.exe'
        - '\cscript.exe'
        - '\mshta.exe'
        - '\winword.exe'
        - '\excel.exe'
        - '\wmiprvse.exe'
        - '\python.exe'
        - '\node.exe'
    - CommandLine|contains:
        - '\Users\Public\'
        - '.hta'
        - 'file:'
  condition: program and (selection or (everyday_function and scripted)) and not filter_drivers
falsepositives:
  - Driver installers
level: high
---
title: Rundll32 loaded a suspicious DLL
id: 7c04553a-d6b1-4a78-8a1e-ce539e397141
status: test
description: >
  Rundll32 ran a DLL from a user-writable directory, a remote share or a file with a misleading
  extension. Malware loaders start in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.011
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\rundll32.exe'
    - OriginalFileName: rundll32.exe
  option_folder:
    CommandLine|re|i: >-
      (?x) ^[^,]*(\\users\\public\\|\\appdata\\|\\downloads\\|\\desktop\\|\\windows\\temp\\|
      \\perflogs\\|\\programdata\\|\\windows\\tasks\\|\\music\\|\\pictures\\|\\fonts\\|\\recycle|
      %temp%|%appdata%|%public%).*[,\s](\#[0-9]|[a-z_@][a-z0-9_]+)
  option_remote:
    CommandLine|re|i: 'rundll32(\.exe)?"?\s+"?(\\\\|//)[a-z0-9_.-]+(@(ssl|[0-9]+))?[\\/]'
  option_name:
    CommandLine|re|i: >-
      (?x)
      rundll32(\.exe)?"?\s+\S+\.(jpe?g|png|gif|bmp|txt|log|dat|tmp|xml|pdf|html?|zip|bin|ini|
      db|sct|ocx2|exe|csv)["']?[,\s]
  option_stream:
    CommandLine|re|i: 'rundll32(\.exe)?"?\s+"?[a-z]:\\[^:"]+:[^\\]+,'
  option_driver:
    CommandLine|re|i: '^[^,]*\.sys[,\s]'
  filter_setup:
    - Image|endswith: '\rundll32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
        ((printui|ndfapi|davclnt|dfshim)\.dll|shell32\.dll"?,openas_rundll|
        c:\\program\ files(\ \(x86\))?\\windows\ photo\ viewer\\photoviewer\.dll)[",\s]
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
      CommandLine|contains: zzzzInvokeManagedCustomActionOutOfProc
    - CommandLine|contains:
        - '\ProgramData\Microsoft\'
        - '\Windows Defender\'
      IntegrityLevel:
        - System
        - S-1-16-16384
  condition: program and 1 of option_* and not filter_setup
falsepositives:
  - Software that users install themselves
level: medium
---
title: Rundll32 called a function by ordinal
id: f486675d-3e18-4811-9002-fe1f5d6c03ed
status: test
description: >
  Rundll32 called a function of a non-system DLL by number. Malware does this to hide the function's
  name.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.011
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\rundll32.exe'
    - OriginalFileName: rundll32.exe
  selection:
    CommandLine|re|i: '[,\s]["'']?#\+?-?[0-9]+'
  filter_system:
    CommandLine|re|i: >-
      (?x) ^[^\s,]+\s+"?(shell32|uxtheme|edgehtml|ieframe|
      c:\\windows\\sys(tem32|wow64)\\[a-z0-9_.]+|
      c:\\program\ files(\ \(x86\))?(\\[^.\\/",][^\\/",]*)+)\.dll"?[,\s]
  condition: program and selection and not filter_system
falsepositives:
  - Hardware control panels
level: medium
---
title: 'Possible process injection: system program started without arguments'
id: 16e996d8-61a7-4124-a4aa-3c8e6399b49d
status: test
description: >
  A program such as rundll32 or dllhost started without the arguments that it needs. Cobalt Strike
  injects code into such sacrificial processes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055.012
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - dllhost
      - gpupdate
      - installutil
      - regasm
      - regsvcs
      - regsvr32
      - rundll32
      - searchprotocolhost
      - werfault
    CommandLine|re|i: >-
      (?x)
      ^\s*"?(\S*\\)?(rundll32|regsvr32|regasm|regsvcs|installutil|gpupdate|dllhost|werfault|
      searchprotocolhost)(\.exe)?"?\s*$
  filter_service:
    ParentImage:
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\services.exe'
      - 'C:\Windows\System32\searchindexer.exe'
      - 'C:\Windows\explorer.exe'
      - 'C:\Windows\System32\userinit.exe'
      - 'C:\Windows\System32\gpscript.exe'
  filter_person:
    CommandLine|contains: [gpupdate, installutil, regasm, regsvcs, regsvr32]
    ParentImage: ['C:\Windows\System32\cmd.exe', 'C:\Windows\SysWOW64\cmd.exe',
      'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
      'C:\Windows\SysWOW64\WindowsPowerShell\v1.0\powershell.exe', 'C:\Program Files\\*\pwsh.exe']
  filter_browser_setup:
    Image|endswith: '\rundll32.exe'
    ParentImage|re|i: >-
      (?x) \\(microsoft\\edge\w*|google\\(chrome|update)|bravesoftware)\\.*
      \\setup\.exe$
  filter_agent:
    Image|endswith: '\gpupdate.exe'
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\'
    IntegrityLevel:
      - 'System'
      - 'S-1-16-16384'
  condition: selection and not 1 of filter_*
falsepositives:
  - Mistakes in scripts
level: high
---
title: MSBuild or .NET utility abuse
id: 9b572560-8d28-4582-9f22-961853cfb25f
status: test
description: >
  MSBuild, InstallUtil, RegAsm or RegSvcs ran an unusual file or was started by a script or
  document. This bypasses application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1127.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_msbuild:
    Image|endswith: '\msbuild.exe'
    CommandLine|re|i: >-
      (?x) \s"?([^\s"/@-][^\s"=]*\.(xml|txt)"?(\s|$)|\\\\|https?:|
      [a-z]:[^\s"]*\\(appdata\\local\\temp|users\\public|windows\\temp|programdata)\\)
  option_parent:
    Image|endswith:
      - '\msbuild.exe'
      - '\installutil.exe'
      - '\regasm.exe'
      - '\regsvcs.exe'
      - '\csc.exe'
      - '\vbc.exe'
      - '\jsc.exe'
      - '\ilasm.exe'
    ParentImage|endswith:
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\outlook.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\wmiprvse.exe'
  option_util:
    Image|endswith: '\installutil.exe'
    CommandLine|re|i: >-
      (?x) /logtoconsole=false|/logfile=[\s/]|\s"?https?:|
      /u\s.*\\(appdata|users\\public|temp|programdata|downloads|perflogs)\\
  option_kind:
    Image|endswith:
      - '\regasm.exe'
      - '\regsvcs.exe'
    CommandLine|re|i: '\.(dat|gif|jpe?g|png|txt|bmp|log|tmp)\b'
  option_library:
    Image|endswith:
      - '\regasm.exe'
      - '\regsvcs.exe'
    CommandLine|contains:
      - '\AppData\'
      - '\Users\Public\'
      - '\Temp\'
      - '\ProgramData\'
      - '\Downloads\'
      - '\Perflogs\'
  filter_build:
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\devenv.exe'
        - '\dotnet.exe'
        - '\vbcscompiler.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - 'C:\Windows\Microsoft.NET\'
      ParentImage|endswith: '\msbuild.exe'
  filter_installed:
    Image|endswith: '\installutil.exe'
    CommandLine|re|i: >-
      (?x) ^\S+(\s+/[a-z=]+)*\s+
      "c:\\program\ files(\ \(x86\))?(\\[^.\\/"][^\\/"]*)+"$
  filter_generated:
    Image|endswith:
      - '\csc.exe'
      - '\vbc.exe'
    ParentImage|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\outlook.exe'
      - '\rundll32.exe'
      - '\wmiprvse.exe'
    CommandLine|re|i: '/noconfig\s+(/fullpaths\s+)?@"[^"]+\.cmdline"$'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Build servers that keep projects in temporary directories
level: medium
---
title: Msiexec installed a remote package or loaded a DLL
id: 11b52e75-5cbb-4805-a452-030ffcce0111
status: test
description: >
  Msiexec ran a package from a URL or IP address, a disguised file or a DLL. Attackers deliver
  malware through this signed program.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.007
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\msiexec.exe'
    - OriginalFileName: msiexec.exe
  selection:
    CommandLine|re|i: >-
      (?x) (\s|[-/](i|package|a|p))["']?(https?:|ftp:|\\\\[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+\\)|
      \s[-/][yz]\s*["']?\S+|
      [-/](i|package|a|p)(\s*"[^"]+|\s+[^\s"]+)\.(png|jpe?g|txt|dat|log)["']?(\s|$)
  filter_setup:
    CommandLine|re|i: >-
      (?x) ^\S+\s+[-/][yz]\s+"?c:\\(program\ files(\ \(x86\))?|windows\\installer)
      (\\[^.\\/"][^\\/"]*)+"?$
  filter_registration:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
    CommandLine|re|i: '^\S+\s+/[yz]\s+"[^"]+"$'
  condition: program and selection and not 1 of filter_*
falsepositives:
  - Deployment from a web server
level: medium
---
title: Proxy execution with cmstp, odbcconf or an INF installer
id: 11539150-7ff8-4b3b-b35d-daa860eea278
status: test
description: >
  A signed installer was given a file that loads DLLs or runs commands. This bypasses application
  control, and sometimes UAC.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_cmstp:
    Image|endswith: '\cmstp.exe'
    CommandLine|contains:
      - '.inf'
      - '/s'
      - '/ni'
      - '/au'
      - '-s'
      - '-ni'
      - '-au'
  option_odbc:
    Image|endswith: '\odbcconf.exe'
    CommandLine|contains:
      - regsvr
      - '-f'
      - '/f'
      - '.rsp'
      - INSTALLDRIVER
  option_inf:
    Image|endswith: '\infdefaultinstall.exe'
    CommandLine|contains: '.inf'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\wmiprvse.exe'
  option_pnp:
    Image|endswith: '\grpconv.exe'
    CommandLine|contains: '-o'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\wmiprvse.exe'
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Installers of VPN profiles and database drivers
level: medium
---
title: XSL script processing with WMIC or msxsl
id: 78b22316-5a8b-416b-9caa-c64bb129022f
status: test
description: >
  WMIC or msxsl processed a custom stylesheet, which can contain scripts. This bypasses application
  control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1220
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_wmic:
    Image|endswith: '\wmic.exe'
    CommandLine|re|i: 'format\s*:\s*["'']?[^\s>]*(https?:|\.xsl|\\|//)'
  option_msxsl:
    Image|endswith: '\msxsl.exe'
  option_renamed:
    OriginalFileName: msxsl.exe
  filter_built_in:
    Image|endswith: '\wmic.exe'
    CommandLine|re|i: >-
      (?x) ^[^:]*(:\\[^:]*)?/format:\s*"?(c:\\windows\\system32\\wbem\\([a-z-]+\\)?)
      [a-z]+(\.xsl)?"?\s*$
  condition: 1 of option_* and not filter_built_in
falsepositives:
  - Reports with a custom format
level: high
---
title: Compiled HTML help file opened
id: 073c9100-fd97-494f-b609-3f222b7ae6eb
status: test
description: >
  Hh.exe opened a CHM file or URL. CHM files can run scripts and are used in phishing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\hh.exe'
    - OriginalFileName: hh.exe
  selection:
    CommandLine|contains:
      - '.chm'
      - http
      - 'mk:@'
      - ms-its
  condition: program and selection
falsepositives:
  - Help files of older software
level: low
---
title: Possible malicious CHM help file (hh.exe abuse)
id: 71a07fdd-e94d-47ea-b7bf-0614afa329d8
status: test
description: >
  Hh.exe opened remote content, decompiled a file or started a shell. This indicates a malicious CHM
  file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_web:
    Image|endswith: '\hh.exe'
    CommandLine|re|i: 'https?:|\\\\([0-9.]+\\|[^\s\\]+@)|-decompile|\\inetcache\\|\\content\.outlook\\'
  option_child:
    ParentImage|endswith: '\hh.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\msiexec.exe'
      - '\schtasks.exe'
      - '\wmic.exe'
      - '\certutil.exe'
      - '\curl.exe'
  condition: 1 of option_*
falsepositives:
  - Help files on a file server
level: high
---
title: Indirect command execution through a LOLBin
id: d7a9df1e-ba68-419f-a487-628cd4abf061
status: test
description: >
  A program such as forfiles, pcalua or conhost was used to start another program. This hides the
  real parent process.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1202
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_forfiles:
    Image|endswith: '\forfiles.exe'
    CommandLine|re|i: >-
      (?x) [-/]m\s+"?\w+\.exe.*[-/]c\s|[-/]p\s+"?c:\\windows(\\system32)?\\?"?\s.*[-/]c\s|
      [-/]c\s.*\b(calc|powershell|mshta|rundll32)\b
  option_pcalua:
    Image|endswith: '\pcalua.exe'
    CommandLine|contains: ' -a'
  option_runner:
    Image|endswith: '\scriptrunner.exe'
    CommandLine|contains: '-appvscript'
  option_ssh:
    Image|endswith:
      - '\ssh.exe'
      - '\sftp.exe'
      - '\scp.exe'
    CommandLine|re|i: >-
      (?x) \s-d\s+"?(cmd|powershell|\.\.)|permitlocalcommand[=\s]+yes|
      (proxy|local|knownhosts)command[=\s].*\b(cmd|powershell|pwsh|mshta|rundll32|msiexec|
      [wc]script|conhost|calc)\b
  option_conhost:
    Image|endswith: '\conhost.exe'
    CommandLine|re|i: >-
      (?x)
      conhost(\.exe)?"?\s+(--headless|"?([a-z]:|\\\\[^?]|\.\.|cmd|powershell|calc|notepad))
  option_where:
    - Image|endswith:
        - '\runexehelper.exe'
        - '\register-cimprovider.exe'
        - '\tttracer.exe'
        - '\ttdinject.exe'
        - '\dxcap.exe'
        - '\rasautou.exe'
      CommandLine|re|i: '\s.*\.(exe|dll)\b'
    - Image|endswith: '\wlrmdr.exe'
      CommandLine|re|i: '\s-u\s.*\.exe\b'
    - Image|endswith: '\pcwrun.exe'
      CommandLine|contains: '../'
    - Image|endswith: '\settingsynchost.exe'
      CommandLine|contains: '-LoadAndRunDiagScript'
    - Image|endswith:
        - '\setres.exe'
        - '\customshellhost.exe'
        - '\workfolders.exe'
        - '\provlaunch.exe'
        - '\stordiag.exe'
        - '\iediagcmd.exe'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\wscript.exe'
        - '\cscript.exe'
        - '\mshta.exe'
        - '\winword.exe'
        - '\excel.exe'
        - '\wmiprvse.exe'
  option_explorer:
    Image|endswith: '\explorer.exe'
    CommandLine|re|i: '/root,.*\.(exe|bat|cmd|hta|vbs|js)\b'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\mshta.exe'
      - '\wscript.exe'
  filter_console:
    Image|endswith: '\conhost.exe'
    CommandLine|re|i: '^\S*conhost(\.exe)?"?( +(--[a-z]*|[0-9]+|0x[0-9a-f]+|--feature \w+))+ *$'
  condition: 1 of option_* and not filter_console
falsepositives:
  - Cleanup jobs and administrators' shortcuts
level: medium
---
title: LOLBin spawned a shell
id: 221e4662-1d0e-4cdd-9b4a-12955fe0384d
status: test
description: >
  A program such as mshta, regsvr32 or msdt started a shell or script host. It is probably running
  an attacker's payload.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1202
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\mshta.exe'
      - '\regsvr32.exe'
      - '\cmstp.exe'
      - '\odbcconf.exe'
      - '\msdt.exe'
      - '\sdiagnhost.exe'
      - '\pcwrun.exe'
      - '\pcalua.exe'
      - '\ftp.exe'
      - '\xwizard.exe'
      - '\presentationhost.exe'
      - '\control.exe'
      - '\atbroker.exe'
      - '\wermgr.exe'
      - '\werfault.exe'
      - '\verclsid.exe'
      - '\scriptrunner.exe'
      - '\customshellhost.exe'
      - '\defaultpack.exe'
      - '\gup.exe'
      - '\runexehelper.exe'
      - '\tttracer.exe'
      - '\mftrace.exe'
      - '\provlaunch.exe'
      - '\vsjitdebugger.exe'
      - '\setres.exe'
      - '\wlrmdr.exe'
      - '\dxcap.exe'
      - '\stordiag.exe'
      - '\imagingdevices.exe'
      - '\pressanykey.exe'
      - '\Microsoft.NodejsTools.PressAnyKey.exe'
      - '\conhost.exe'
      - '\setup16.exe'
      - '\regasm.exe'
      - '\certoc.exe'
      - '\calc.exe'
      - '\notepad.exe'
      - '\dns.exe'
      - '\searchprotocolhost.exe'
      - '\dllhost.exe'
      - '\wordpad.exe'
      - '\mspaint.exe'
      - '\diskshadow.exe'
      - '\wab.exe'
      - '\sndvol.exe'
      - '\sigverif.exe'
      - '\addinutil.exe'
      - '\aspnet_compiler.exe'
      - '\speechruntime.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\curl.exe'
      - '\net.exe'
      - '\whoami.exe'
      - '\schtasks.exe'
      - '\calc.exe'
      - '\calculatorapp.exe'
  filter_known:
    - Image|endswith: '\rundll32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
        ((printui|ndfapi|settingsynccore|themecpl|edpnotify|werconcpl)\.dll|inetcpl\.cpl|
        c:\\program\ files\\windows\ photo\ viewer\\photoviewer\.dll|
        shell32\.dll"?,control_rundll\s+"?(c:\\windows\\system32\\)?[a-z0-9]+\.cpl[^\\/]*$)
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        (del|echo)\s[^&|>]*$
  filter_com:
    ParentImage: ['C:\Windows\System32\dllhost.exe', 'C:\Windows\SysWOW64\dllhost.exe']
    CommandLine|re|i: >-
      (?x)
      ^\S+(\s+[-/][a-z]+)*\s+"*
      (c:\\program\ files(\ \(x86\))?(\\[^.\\/&|;][^\\/&|;]*)+|
      (c:\\windows\\system32\\)?\w+\.(dll|cpl)"?,[^\\/&|;]*)$
  filter_handover: # the rules for the child judge its arguments
    - ParentImage|endswith: '\regsvr32.exe'
      Image:
        - 'C:\Windows\System32\regsvr32.exe'
        - 'C:\Windows\SysWOW64\regsvr32.exe'
    - ParentImage|endswith: '\control.exe'
      Image|endswith: '\rundll32.exe'
      CommandLine|contains: 'Control_RunDLL'
    - ParentImage|endswith: '\sdiagnhost.exe'
      Image|endswith:
        - '\net.exe'
        - '\schtasks.exe'
  condition: selection and not 1 of filter_*
falsepositives:
  - Legacy applications that are built on HTML or scripts
level: medium
---
title: Windows utility or guest agent spawned a shell
id: 086587bd-0f74-467b-a6b4-4143145b7195
status: test
description: >
  A program that runs commands for others, such as forfiles or a virtual machine agent, started a
  shell or script host. This is its purpose, but it also hides the real caller.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1202
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\forfiles.exe'
      - '\splwow64.exe'
      - '\appvlp.exe'
      - '\bginfo.exe'
      - '\bginfo64.exe'
      - '\dfsvc.exe'
      - '\installutil.exe'
      - '\sdiagnhost.exe'
      - '\sihost.exe'
      - '\msconfig.exe'
      - '\vmtoolsd.exe'
      - '\userinit.exe'
      - '\velociraptor.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\curl.exe'
      - '\net.exe'
      - '\whoami.exe'
      - '\schtasks.exe'
      - '\calc.exe'
  filter_routine:
    - ParentImage|endswith: '\forfiles.exe'
      CommandLine|re|i: '^([^ ]+ +)?/c +"?(del|echo|rd|move|copy|ren|if|erase|rmdir) [^&|]*$'
    - ParentImage: 'C:\Windows\System32\userinit.exe'
      CommandLine|contains:
        - '\netlogon\'
        - '\sysvol\'
    - ParentImage|endswith: '\vmtoolsd.exe'
      CommandLine|re|i: '^\S+ /c "*c:\\program files\\vmware\\vmware tools\\[a-z-]+\.bat"*$'
  condition: selection and not filter_routine
falsepositives:
  - Maintenance scripts, logon scripts and provisioning
level: low
---
title: MSDT abuse (Follina)
id: db767eb0-2229-46ab-aac4-74d75447b896
status: test
description: >
  The Microsoft Support Diagnostic Tool was started with an embedded command, or by a document or
  script. This can run arbitrary code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\msdt.exe'
    - OriginalFileName: msdt.exe
  option_answers:
    CommandLine|contains:
      - 'IT_BrowseForFile'
      - 'IT_RebrowseForFile'
      - '$('
  option_parent:
    ParentImage|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\mshta.exe'
      - '\wscript.exe'
  filter_network:
    CommandLine|re|i: '\s-path\s+"?c:\\windows\\diagnostics\\system\\networking"?\s'
  condition: program and (option_answers or (option_parent and not filter_network))
falsepositives:
  - Support staff who start it manually
level: high
---
title: Proxy execution through a signed Microsoft script
id: 9688c2f8-ed16-4888-b811-a1ab39c17a7c
status: test
description: >
  A script that Microsoft signs, such as pubprn.vbs, was given a command or URL to run. This
  bypasses application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1216
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_publish:
    CommandLine|contains:
      - pubprn.vbs
      - SyncAppvPublishingServer
      - CL_Invocation.ps1
      - CL_Mutexverifiers.ps1
      - CL_LoadAssembly.ps1
      - UtilityFunctions.ps1
      - pester.bat
      - runscripthelper
      - register_app.vbs
    CommandLine|re|i: >-
      (?x)
      (script:|http|;|\$\(|-c\ |-?register|invoke|surfacecheck|loadassembly|runafter|
      import-module|\\\\|syncinvoke|start-process|iex|tlbimp|scriptunblock|regsnapin|cmd)
  option_management:
    CommandLine|contains:
      - winrm.vbs
      - 'winrm '
      - manage-bde.wsf
      - slmgr.vbs
    CommandLine|re|i: >-
      (?x)
      (comspec=|/proxy.*script:|
      invoke\ create\ wmicimv2/win32_process)
  option_developer:
    CommandLine|contains: 'launch-vsdevshell.ps1'
    CommandLine|re|i: '-vswherepath|-vsinstallationpath\s+("[^"]*|''[^'']*|[^\s"'']*);\S'
  option_stylesheet:
    CommandLine|contains: 'winrm'
    CommandLine|re|i: >-
      (?x) ^"?(%\w+%|[a-z]:)[^\s"]*\\cscript(\.exe)?"?\s.*winrm.*
      [-/]format:\s*"?(pretty|text)
  filter_original:
    Image:
      - 'C:\Windows\System32\cscript.exe'
      - 'C:\Windows\SysWOW64\cscript.exe'
  condition: >-
    option_publish or option_management or option_developer or (option_stylesheet and not
    filter_original)
falsepositives:
  - App-V packages
level: high
---
title: Proxy execution through a developer tool
id: 022c3cf5-6dae-4164-b8f5-48dd040c1af4
status: test
description: >
  A signed developer tool that can run arbitrary code was started outside a development environment.
  This bypasses application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1127
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith:
        - '\csi.exe'
        - '\rcsi.exe'
        - '\fsi.exe'
        - '\fsianycpu.exe'
        - '\dnx.exe'
        - '\cdb.exe'
        - '\kd.exe'
        - '\ntkd.exe'
        - '\tracker.exe'
        - '\te.exe'
        - '\wfc.exe'
        - '\dotnet-dump.exe'
        - '\jsc.exe'
        - '\msdeploy.exe'
        - '\mpiexec.exe'
        - '\remote.exe'
        - '\devtoolslauncher.exe'
        - '\visualuiaverifynative.exe'
        - '\vsiisexelauncher.exe'
        - '\vsjitdebugger.exe'
        - '\bginfo.exe'
        - '\ilasm.exe'
        - '\devinit.exe'
        - '\msxsl.exe'
        - '\sqltoolsps.exe'
        - '\sqlps.exe'
        - '\vshadow.exe'
        - '\winfile.exe'
        - '\vsdiagnostics.exe'
        - '\acccheckconsole.exe'
        - '\addinutil.exe'
        - '\aspnet_compiler.exe'
        - '\devicecredentialdeployment.exe'
        - '\iexpress.exe'
        - '\mftrace.exe'
        - '\vmwarexferlogs.exe'
        - '\rcedit-x64.exe'
        - '\tpmvscmgr.exe'
        - '\vsls-agent.exe'
        - '\runexehelper.exe'
        - '\datasvcutil.exe'
        - '\xwizard.exe'
        - '\tttracer.exe'
        - '\memprocfs.exe'
        - '\sqldumper.exe'
        - '\mspub.exe'
        - '\adplus.exe'
        - '\appvlp.exe'
        - '\openconsole.exe'
        - '\xbootmgrsleep.exe'
        - '\agentexecutor.exe'
        - '\dotnet-trace.exe'
        - '\runhtmlapplication.exe'
        - '\dtrace.exe'
        - '\livekd.exe'
    - OriginalFileName:
        - csi.exe
        - rcsi.exe
        - fsi.exe
        - fsianycpu.exe
        - dnx.exe
        - cdb.exe
        - kd.exe
        - ntkd.exe
        - tracker.exe
        - te.exe
        - wfc.exe
        - dotnet-dump.exe
        - jsc.exe
        - msdeploy.exe
        - mpiexec.exe
        - remote.exe
        - devtoolslauncher.exe
        - visualuiaverifynative.exe
        - vsiisexelauncher.exe
        - vsjitdebugger.exe
        - bginfo.exe
        - ilasm.exe
        - devinit.exe
        - msxsl.exe
        - sqltoolsps.exe
        - sqlps.exe
        - vshadow.exe
        - winfile.exe
        - vsdiagnostics.exe
        - acccheckconsole.exe
        - addinutil.exe
        - aspnet_compiler.exe
        - devicecredentialdeployment.exe
        - iexpress.exe
        - mftrace.exe
        - vmwarexferlogs.exe
        - rcedit-x64.exe
        - tpmvscmgr.exe
        - vsls-agent.exe
        - runexehelper.exe
        - datasvcutil.exe
        - xwizard.exe
        - tttracer.exe
        - memprocfs.exe
        - sqldumper.exe
        - mspub.exe
        - adplus.exe
        - appvlp.exe
        - openconsole.exe
        - xbootmgrsleep.exe
        - agentexecutor.exe
        - dotnet-trace.exe
        - runhtmlapplication.exe
        - dtrace.exe
        - livekd.exe
  filter_build:
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\devenv.exe'
        - '\dotnet.exe'
        - '\sqlagent.exe'
        - '\Microsoft.Management.Services.IntuneWindowsAgent.exe'
        - '\vstest.console.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - 'C:\Windows\Microsoft.NET\'
      ParentImage|endswith: '\msbuild.exe'
    - ParentImage|endswith: '\Microsoft VS Code\Code.exe'
      window.first_seen.parent|lt: 2
  condition: program and not filter_build
falsepositives:
  - Developers and database administrators
level: low
---
title: Proxy execution through a signed Windows program
id: bb27810c-c0bc-4ed6-bd32-dea00df8cc7b
status: test
description: >
  A Windows or Office program was started with an option that loads a DLL or runs a command. This
  bypasses application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    - Image|endswith: '\mavinject.exe'
      CommandLine|contains:
        - '/INJECTRUNNING'
        - '/HMODULE'
    - Image|endswith: '\wuauclt.exe'
      CommandLine|re|i: 'updatedeploymentprovider\s+\S*[\\/].*runhandlercomserver'
    - Image|endswith: '\verclsid.exe'
      CommandLine|contains|all:
        - '/S'
        - '/C'
        - '{'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\wscript.exe'
    - Image|endswith: '\xwizard.exe'
      CommandLine|contains: 'RunWizard'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\wscript.exe'
        - '\cscript.exe'
        - '\mshta.exe'
        - '\winword.exe'
        - '\excel.exe'
        - '\wmiprvse.exe'
    - Image|endswith: '\certoc.exe'
      CommandLine|contains:
        - '-LoadDLL'
        - '/LoadDLL'
    - Image|endswith: '\atbroker.exe'
      CommandLine|contains: '/start'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\wscript.exe'
        - '\mshta.exe'
    - Image|endswith: '\presentationhost.exe'
      CommandLine|contains:
        - http
        - '.xbap'
        - '\Users\'
    - Image|endswith: '\ieexec.exe'
      CommandLine|contains: http
    - Image|endswith: '\dotnet.exe'
      CommandLine|contains:
        - '.csproj'
        - ' exec '
      ParentImage|endswith:
        - '\winword.exe'
        - '\mshta.exe'
        - '\wscript.exe'
    - Image|endswith: '\winword.exe'
      CommandLine|re|i: '\s[-/]l\s*"?[^"]*\.(dll|wll)\b|\.wll\b'
    - Image|endswith:
        - '\dctask64.exe'
        - '\esensor.exe'
      CommandLine|contains:
        - executecmd64
        - invokeexe
        - injectDll
    - Image|endswith: '\gpscript.exe'
      CommandLine|contains:
        - '/logon'
        - '/startup'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
    - Image|endswith: '\ie4uinit.exe'
      CommandLine|contains: '-BaseSettings'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
    - Image|endswith: '\regsvcs.exe'
      CommandLine|contains:
        - http
        - '\\\\'
    - Image|endswith: '\unregmp2.exe'
      CommandLine|contains: '/HideWMP'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
    - Image|endswith: '\offlinescannershell.exe'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
    - Image|endswith: '\control.exe'
      CommandLine|contains: '.cpl'
      CommandLine|re|i: '(\\users\\|\\temp\\|\\programdata\\|\\\\).*\.(cpl|dll)'
    - Image|endswith:
        - '\diskshadow.exe'
        - '\vshadow.exe'
      CommandLine|contains:
        - '/s '
        - '-s '
        - '-exec'
        - '-script'
    - Image|endswith: '\deviceenroller.exe'
      CommandLine|contains: '/PhoneDeepLink'
    - Image|endswith: '\msdt.exe'
      CommandLine|re|i: '\s[-/](af|cab)\s|ms-msdt'
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\wscript.exe'
        - '\cscript.exe'
        - '\mshta.exe'
        - '\winword.exe'
        - '\excel.exe'
        - '\wmiprvse.exe'
    - Image|endswith:
        - '\vslsagent.exe'
        - '\vsls-agent.exe'
      CommandLine|contains: '--agentExtensionPath'
    - Image|endswith: '\format.com'
      CommandLine|re|i: '/fs:[^fenur\s]'
    - CommandLine|contains: control_rundll
      CommandLine|re|i: >-
        (?x)
        control_rundll\S*\s.*(\\users\\|\\temp\\|%appdata%|%temp%|
        \\programdata\\|\\downloads\\)
    - Image|endswith: '\openwith.exe'
      CommandLine|contains: '/c'
  filter_folder:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    IntegrityLevel:
      - System
      - S-1-16-16384
  condition: selection and not filter_folder
falsepositives:
  - Support tools that use the same options
level: medium
---
title: System program started in a way that can run other code
id: b655f60f-8cb8-4ae6-9d10-9b87ececf144
status: test
description: >
  A Windows program processed a script, an INF file or a similar input that can run other code.
  Windows, installers and administrators do this every day, and attackers use it to bypass
  application control.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_function:
    Image|endswith: '\rundll32.exe'
    CommandLine|contains:
      - 'LaunchINFSection'
      - 'RegisterOCX'
      - 'InstallHinfSection'
      - 'LaunchApplication'
      - 'InstallScreenSaver'
      - 'PrintHTML'
      - 'OpenURL'
      - 'SetupInfObjectInstallAction'
      - 'SysPrepAppxTask'
      - 'ieadvpack'
  option_bare:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: 'rundll32(\.exe)?"?\s*$'
    ParentImage|endswith: '\setup.exe'
  option_input:
    - Image|endswith: '\ftp.exe'
      CommandLine|contains:
        - '-s:'
        - '/s:'
    - Image|endswith: '\msdt.exe'
      CommandLine|re|i: '\s[-/](af|cab)\s|ms-msdt'
    - Image|endswith: '\infdefaultinstall.exe'
      CommandLine|contains: '.inf'
    - Image|endswith: '\installutil.exe'
      CommandLine|contains: '/u '
    - Image|endswith: '\odbcconf.exe'
      CommandLine|contains: 'configsysdsn'
    - Image|endswith: '\xwizard.exe'
      CommandLine|contains: 'RunWizard'
    - Image|endswith: '\lodctr.exe'
      CommandLine|contains:
        - '/r:'
        - '-r:'
    - Image|endswith:
        - '\ssh.exe'
        - '\scp.exe'
        - '\sftp.exe'
      CommandLine|contains:
        - 'ProxyCommand'
        - 'KnownHostsCommand'
    - Image|endswith:
        - '\msedge_proxy.exe'
        - '\appinstaller.exe'
        - '\squirrel.exe'
        - '\gfxdownloadwrapper.exe'
        - '\desktopimgdownldr.exe'
        - '\msohtmed.exe'
        - '\protocolhandler.exe'
      CommandLine|re|i: '\s"?(https?|ftp):|lockscreenurl:'
  option_compiler:
    Image|endswith:
      - '\csc.exe'
      - '\vbc.exe'
    ParentImage|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\outlook.exe'
      - '\rundll32.exe'
      - '\wmiprvse.exe'
  option_scripted:
    Image|endswith:
      - '\waitfor.exe'
      - '\openconsole.exe'
      - '\pcwrun.exe'
      - '\wlrmdr.exe'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\wmiprvse.exe'
  condition: 1 of option_*
falsepositives:
  - Driver installation, troubleshooters and scheduled file transfers
level: low
---
title: Electron or Chromium application used to launch a program
id: 6841071d-892a-4457-a58f-495674deb7d0
status: test
description: >
  A browser or Electron application was given an option that runs another program in place of its
  helper process. This hides the real caller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.015
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - '--gpu-launcher'
      - '--utility-cmd-prefix'
      - '--renderer-cmd-prefix'
      - '--ppapi-plugin-launcher'
      - '--browser-subprocess-path'
  # An application passes the path of its helper on to its own child processes.
  benign_own:
    - CommandLine|re|i: 'subprocess-path="?c:\\program files( \(x86\))?(\\[^.\\/"][^\\/"]*)+\.exe'
    - CommandLine|re|i: 'subprocess-path=\S*appdata'
      ParentImage|fieldref: Image
  launcher:
    CommandLine|contains:
      - '-launcher'
      - '-cmd-prefix'
  condition: selection and (launcher or not benign_own)
falsepositives:
  - Browser developers
level: high
---
title: Application updater used for proxy execution
id: cde7590f-3116-448c-8ba5-0e0da8d814f8
status: test
description: >
  An updater such as Squirrel's Update.exe was told to start or download an unrelated program. This
  bypasses application control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\update.exe'
      - '\squirrel.exe'
      - '\gup.exe'
    CommandLine|contains:
      - '--processStart'
      - '--processStartAndWait'
      - '--createShortcut'
      - '--download'
      - '--update'
      - '--updateRollback'
      - '-unzipTo'
  selection_shell:
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
  condition: selection and selection_shell
falsepositives:
  - Scripts that start Teams or similar applications
level: medium
---
title: Alternate data stream used from the command line
id: 25272af8-a34a-464b-bd5a-f9f62da09aa5
status: test
description: >
  A command ran, wrote or read an NTFS alternate data stream. Streams hide payloads from directory
  listings.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: >-
      (?x) [a-z]:\\[^\s:"|<>]+\.[a-z0-9_]{2,4}:[0-9_.-]*[a-z]|
      (get|set|add)-content.*-stream\s|::\$index_allocation
  benign_zone:
    CommandLine|endswith:
      - ':Zone.Identifier'
      - ':Zone.Identifier"'
  benign_web:
    CommandLine|contains:
      - '://'
      - 'file:'
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
  condition: selection and (chained or not 1 of benign_*)
falsepositives:
  - Tools that tag files with streams
level: medium
---
title: Executable stored in an alternate data stream
id: 821cdd52-d3f9-48dc-8694-3452d6f9f5cb
status: test
description: >
  An executable was written to an NTFS alternate data stream, which hides it from directory
  listings.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.004
  - watchfire.hostile
logsource:
  product: windows
  category: create_stream_hash
detection:
  selection:
    Hash|contains: 'IMPHASH='
    TargetFilename|re|i: '\\[^\\]*:[^\\]+$'
  filter_none:
    Hash|contains: 'IMPHASH=00000000000000000000000000000000'
  filter_download:
    TargetFilename|endswith:
      - ':Zone.Identifier'
      - ':SmartScreen'
    Contents|startswith:
      - '[ZoneTransfer]'
      - 'Anaheim'
  condition: selection and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: Outbound connection from a LOLBin
id: 437ae5a0-46e1-49fd-a8d4-5183d443f685
status: test
description: >
  A program such as regsvr32, mshta or MSBuild connected to an external address. It may be fetching
  a payload or acting as a C2 implant.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Image|endswith:
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\installutil.exe'
      - '\regasm.exe'
      - '\regsvcs.exe'
      - '\msbuild.exe'
      - '\cmstp.exe'
      - '\odbcconf.exe'
      - '\hh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\certutil.exe'
      - '\certoc.exe'
      - '\finger.exe'
      - '\notepad.exe'
      - '\calc.exe'
      - '\eqnedt32.exe'
      - '\xwizard.exe'
      - '\dialer.exe'
      - '\forfiles.exe'
      - '\presentationhost.exe'
      - '\wordpad.exe'
      - '\desktopimgdownldr.exe'
      - '\addinutil.exe'
      - '\msdt.exe'
      - '\extrac32.exe'
      - '\expand.exe'
      - '\ieexec.exe'
      - '\winlogon.exe'
    Initiated: 'true'
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '::1/128'
      - 'fe80::/10'
      - 'fc00::/7'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_build:
    Image|endswith: '\msbuild.exe'
    DestinationPort: 443
  filter_certificates:
    Image|endswith: '\certutil.exe'
    DestinationPort: 80
  filter_store:
    Image|startswith: 'C:\Program Files\WindowsApps\Microsoft.WindowsNotepad_'
  condition: selection and not 1 of filter_*
falsepositives:
  - Builds that fetch packages
  - Administration scripts
level: medium
---
title: Web connection from MSBuild or certutil
id: 49817bed-de4c-4b24-9959-05b8699e92c0
status: test
description: >
  MSBuild or certutil connected to a public web server. They fetch packages and revocation lists in
  this way, and attackers use them to fetch or run payloads.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1218
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
  option_build:
    Image|endswith: '\msbuild.exe'
    DestinationPort: 443
  option_certificates:
    Image|endswith: '\certutil.exe'
    DestinationPort: 80
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '::1/128'
      - 'fe80::/10'
      - 'fc00::/7'
  condition: selection and 1 of option_* and not filter_inside
falsepositives:
  - Package restores and certificate checks
level: low
---
title: Silent MSI installation from a shell
id: aa5b7569-0fe8-4755-b958-a9c18c14b330
status: test
description: >
  A shell installed a package without a user interface. Attackers install remote access tools in
  this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.007
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\msiexec.exe'
    - OriginalFileName: msiexec.exe
  selection:
    CommandLine|re|i: '[-/]q.*[-/](i|package|a|j)\b|[-/](i|package|a|j)\b.*[-/]q'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\explorer.exe'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: program and selection and not filter_system
falsepositives:
  - Administrators
level: low
---
title: ClickOnce application launched from the web
id: 5a3d9f0e-61c4-4b7e-9a52-0c8e7f1d2b96
status: test
description: >
  A ClickOnce application was installed and started from a URL. Phishing uses ClickOnce to run
  malware with few prompts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.011
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: ShOpenVerbApplication http
  condition: selection
falsepositives:
  - Intranet applications
level: low
