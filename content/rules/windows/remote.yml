# Lateral movement and remote access: remote execution, RDP, tunnels and remote access software.
title: PsExec or a similar remote execution tool
id: d5379296-74b3-4a88-b80b-27551f36fe71
status: test
description: >
  A remote administration tool ran a program on another host. Ransomware operators use the same
  tools to spread.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith:
      - '\psexec.exe'
      - '\psexec64.exe'
      - '\paexec.exe'
      - '\csexec.exe'
      - '\xcmd.exe'
      - '\remcom.exe'
      - '\winexe.exe'
      - '\psservice.exe'
      - '\psservice64.exe'
      - '\pskill.exe'
      - '\pskill64.exe'
      - '\psloglist.exe'
      - '\pssuspend.exe'
      - '\pssuspend64.exe'
    CommandLine|re|i: '\\\\|accepteula|\s-'
  option_original:
    OriginalFileName:
      - psexec.c
      - PAExec.exe
      - csexec.exe
      - remcom.exe
  option_deploy:
    Image|contains:
      - '\PDQDeployRunner-'
      - '\PDQDeployConsole'
      - '\PDQInventory'
  option_described:
    Description|contains: PDQ Deploy
  option_server:
    Image|endswith:
      - '\psexesvc.exe'
      - '\remcomsvc.exe'
      - '\paexecsvc.exe'
      - '\csexecsvc.exe'
      - '\winexesvc.exe'
  # A deployment starts this service on every host. The console that sent it is still reported.
  deployed:
    ParentImage: 'C:\Windows\System32\services.exe'
    Image|startswith: 'C:\Windows\AdminArsenal\'
  condition: >-
    option_tool or option_original or option_server or ((option_deploy or option_described) and not
    deployed)
falsepositives:
  - Administrators
level: low
---
title: PsExec service spawned a shell
id: 183948bb-817d-4692-af83-bd3760dee15c
status: test
description: >
  The service of PsExec or a similar tool started a shell, so a remote user is running commands on
  this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\psexesvc.exe'
      - '\remcomsvc.exe'
      - '\csexecsvc.exe'
      - '\winexesvc.exe'
      - '\kaboom.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\reg.exe'
      - '\vssadmin.exe'
      - '\whoami.exe'
      - '\net.exe'
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Interactive shell opened through PsExec
id: 95bb6221-c249-4612-ac93-cd70ed2821da
status: test
description: >
  The service of PsExec or a similar tool started a shell without a command, so a remote user has a
  prompt on this host. Deployment scripts pass a command instead.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\psexesvc.exe'
      - '\remcomsvc.exe'
      - '\csexecsvc.exe'
      - '\winexesvc.exe'
    CommandLine|re|i: '^"?([a-z]:\\[^"\s]*\\)?(cmd|powershell|pwsh)(\.exe)?"?\s*$'
  condition: selection
falsepositives:
  - Administrators who troubleshoot a host
level: low
---
title: Named pipe of Cobalt Strike or another attack tool
id: 7d492caa-6adb-445b-9d3c-d600025db60e
status: test
description: >
  A named pipe has the default name of a C2 framework or another attack tool. An implant is probably
  running on this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.hostile
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|re|i: >-
      (?x)
      ^\\(msse-[0-9a-f]+-server|postex_|status_[0-9a-f]{2}$|msagent_[0-9a-f]{2,4}$|
      mojo\.5688\.8052\.(183894939787088877|35780273329370473)|
      46a676ab7f179e511e30dd2dc41bd388|9f81f59bc58452127884ce513865ed20|
      e710f28d59aa529d6792ca6ff0ca1b34|rpchlp_3|nasemasemaplp|demoagent_[0-9]+|gruntsvc|
      mimikatz|cachedump|lsadump|wceservicepipe|psexec_meter|meterpreter|
      (\\?pipe\\)?roguepotato|petitpotam|bizkaz|583da945-62af-10e8-4902-a8f205c72b2e)
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Named pipe with a name that attack tools also use
id: b64f1f97-8afd-462a-ab8a-afd843c6f666
status: test
description: >
  A named pipe has the name of RemCom, which Impacket uses for remote execution, or a generic name
  that a known implant has used.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|re|i: >-
      (?x)
      ^\\(remcom|csexecsvc|isapi(http|dg)|sdlrpc|ahexec|winsession|lsassw|svcctl_|coerced|
      efsexec|adaptix|sliver|havoc|interprocess_[0-9a-f]+$|dserv[0-9a-f]*$|win_svc$|spoolss_|evil)
  condition: selection
falsepositives:
  - Management products that include RemCom
level: high
---
title: PsExec named pipe created
id: a6cdfef8-c3f8-4078-8e2d-49cc6709bd09
status: test
description: >
  The named pipe of PsExec or a similar tool was created, so a remote user is running commands on
  this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|contains:
      - paexec
      - psexesvc
      - winexe
      - xcmd
    PipeName|re|i: '^\\(psexesvc|paexec|winexe|xcmd)'
  selection_renamed:
    PipeName|endswith:
      - '-stdin'
      - '-stdout'
      - '-stderr'
    PipeName|re|i: '-[0-9]+-std(in|out|err)$'
  condition: 1 of selection*
falsepositives:
  - Administrators
level: low
---
title: WMI command run to create a process on a remote host
id: c920c27d-e9df-460a-9cdd-4963e35f88d5
status: test
description: >
  A command started a process on another host through WMI or CIM. Attackers use this for lateral
  movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_wmic:
    CommandLine|contains: '/node:'
    CommandLine|re|i: 'wmic.*/node:.*(call\s+create|process\s+call|/password:)'
  option_shell:
    CommandLine|contains:
      - 'invoke-'
      - new-cimsession
      - wmiexec
    CommandLine|re|i: >-
      (?x)
      invoke-(wmimethod|cimmethod).*win32_(process|product)|invoke-wmiexec|
      wmiexec|new-cimsession.*invoke
  condition: 1 of option_*
falsepositives:
  - Administration scripts
level: medium
---
title: WMIC used against a remote host
id: 94f33669-f7cc-4144-8549-64f5b0559f81
status: test
description: >
  WMIC queried or changed another host. Attackers use it for remote discovery and lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\wmic.exe'
    - OriginalFileName: wmic.exe
  selection:
    CommandLine|re|i: '/node:'
  condition: program and selection
falsepositives:
  - Inventory tools
level: low
---
title: WinRM or PowerShell remoting from the command line
id: 51f6c542-505d-4514-8494-c41f7f3a62dd
status: test
description: >
  A command used or enabled Windows Remote Management. Attackers use WinRM for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_winrs:
    Image|endswith: '\winrs.exe'
    CommandLine|re|i: '[-/]r(emote)?:'
  option_shell:
    CommandLine|contains:
      - enable-psremoting
      - enter-pssession
      - icm
      - invoke-command
      - new-pssession
      - trustedhosts
      - winrm
    CommandLine|re|i: >-
      (?x)
      (invoke-command|icm|enter-pssession|new-pssession).*(-computername|-cn|-connectionuri|
      -session)\b|evil-winrm|enable-psremoting|winrm(\.cmd)?\s+(quickconfig|qc)|trustedhosts
  condition: 1 of option_*
falsepositives:
  - Administrators
level: low
---
title: WinRM host process spawned a shell or tool
id: 7952c9c9-a3f5-43b3-8f3d-17826be9936a
status: test
description: >
  A WinRM session started a shell, discovery command or download tool, so a remote user is running
  commands on this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\wsmprovhost.exe'
      - '\winrshost.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\whoami.exe'
      - '\net.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wmic.exe'
      - '\schtasks.exe'
      - '\systeminfo.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\reg.exe'
      - '\nltest.exe'
      - '\calc.exe'
      - '\notepad.exe'
  filter_deployment:
    CommandLine|contains: '-NoProfile -NonInteractive -ExecutionPolicy Unrestricted -EncodedCommand'
  condition: selection and not filter_deployment
falsepositives:
  - Administrators and configuration management
level: low
---
title: DCOM lateral movement
id: 3b6f7dc5-7c0f-4072-804f-d22c0b38036e
status: test
description: >
  MMC, Office or the shell started a program after being activated through DCOM. Attackers run
  remote commands through these objects.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_console:
    ParentImage|endswith: '\mmc.exe'
    ParentCommandLine|contains: '-Embedding'
    Image|contains: '\'
  option_served:
    ParentImage|endswith: '\svchost.exe'
    Image|endswith: '\mmc.exe'
    CommandLine|contains: '-Embedding'
  option_office:
    ParentImage|endswith:
      - '\excel.exe'
      - '\winword.exe'
      - '\outlook.exe'
      - '\powerpnt.exe'
      - '\visio.exe'
    ParentCommandLine|contains:
      - '/automation -Embedding'
      - '-Embedding'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\mshta.exe'
      - '\regsvr32.exe'
      - '\foxprow.exe'
      - '\schdplus.exe'
      - '\winproj.exe'
      - '\wscript.exe'
  option_office_library:
    ParentImage|endswith: ['\excel.exe', '\winword.exe', '\outlook.exe', '\powerpnt.exe',
      '\visio.exe']
    ParentCommandLine|contains: '-Embedding'
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      rundll32(\.exe)?"?\s*$|script:|(\\\\|\\users\\|\\temp\\|\\programdata\\)[^,]*,
  option_command:
    CommandLine|contains:
      - MMC20.Application
      - ShellWindows
      - ShellBrowserWindow
      - ExecuteShellCommand
      - Invoke-DCOM
      - dcomexec
      - C08AFD90-F2A1-11D1-8455-00A0C91F3880
      - '9BA05972-F6A8-11CF-A442-00A0C90A8F39'
      - '49B2791A-B1AE-4C90-9B8E-E860BA07F889'
  filter_desktop:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      shell32\.dll,shcreatelocalserverrundll\s
  condition: 1 of option_* and not filter_desktop
falsepositives:
  - Office automation between hosts
level: high
---
title: MMC spawned a shell
id: 00cbc786-f25b-4cee-9a22-7db6124d2fcf
status: test
description: >
  Microsoft Management Console started a shell or script host. Malicious .msc files run commands in
  this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1218.014
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith: '\mmc.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regsvr32.exe'
      - '\rundll32.exe'
      - '\bitsadmin.exe'
      - '\certutil.exe'
      - '\curl.exe'
      - '\msiexec.exe'
  filter_known:
    - Image|endswith: '\rundll32.exe'
      CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
        ((printui|devmgr)\.dll|
        shell32\.dll"?,control_rundll\s+"?(c:\\windows\\system32\\)?[a-z0-9]+\.cpl[^\\/]*$)
    - CommandLine|re|i: >-
        (?x) ^[^\s&|;]+(\s+-(no[a-z]+|(ex[a-z]*|ep|w[a-z]*)\s+[a-z]+))*\s+-file\s+
        "c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.ps1"[^&|]*$
    - CommandLine: '"C:\Windows\System32\cmd.exe" /k'
  filter_system_library:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x)
      ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+(/d\s+)?"?(c:\\windows\\system32\\)?
      (dsquery|dsuiext|cryptext|keymgr|newdev|tcpmonui)\.dll"?[,\s]\s*[a-z]\w+(\s+-\w+)*\s*$
  condition: selection and not 1 of filter_*
falsepositives:
  - Snap-ins that call scripts
level: medium
---
title: Administrative share mapped or written from the command line
id: 6b1f3916-da02-4607-9b7b-bb897b139299
status: test
description: >
  A command connected to, or copied files to, an administrative share on another host. This often
  precedes remote execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: >-
      (?x)
      (net1?(\.exe)?"?\s+use|new-smbmapping|new-psdrive|copy|xcopy|robocopy|move|copy-item|
      cp|cpi)\b.*\\\\[^\\\s]+\\(admin|c|d|ipc)\$
  filter_removal:
    CommandLine|re|i: '^"?[a-z0-9:\\]*net1?(\.exe)?"? +use +[^&|; ]+ +/d(elete)?( +/y(es)?)?$'
  condition: selection and not filter_removal
falsepositives:
  - Administrators
level: low
---
title: Share mapped with a plaintext password or over WebDAV
id: 59267134-fc5c-434a-a2a4-3691da7088c9
status: test
description: >
  A command connected to a share with a password on its command line, or to a WebDAV server.
  Attackers use stolen credentials in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - use
      - w-psdrive
      - w-smbmapping
    CommandLine|re|i: >-
      (?x)
      (net1?(\.exe)?"?\s+use|new-smbmapping|new-psdrive)\b.*(/u(ser)?:\S+\s+[^/*\s"]\S*|
      \\\\\S+\s+[^/*\s"]\S*\s+/u(ser)?:|-password\s|\shttps?://|@(ssl|[0-9]+)\\)
  filter_removal:
    CommandLine|re|i: '^"?[a-z0-9:\\]*net1?(\.exe)?"? +use +[^&|; ]+ +/d(elete)?( +/y(es)?)?$'
  condition: selection and not filter_removal
falsepositives:
  - Administration scripts
level: medium
---
title: Network share changed from the command line
id: 50185cdb-de90-48a0-a014-e38f576c6e63
status: test
description: >
  A command created, changed or removed a share. Attackers create shares to stage tools and data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - create
      - share
    CommandLine|re|i: >-
      (?x)
      net1?(\.exe)?"?\s+share\s+\S+|new-smbshare|remove-smbshare|win32_share.*create|
      share\s+call\s+create|grant-smbshareaccess
  installed_parent:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - File server administrators
level: low
---
title: Executable copied to a remote administrative share
id: 8a9ad411-42bb-434e-b9f6-4bd8e5aa07ac
status: test
description: >
  A command copied an executable or script to another host's administrative share. This usually
  precedes remote execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: >-
      (?x)
      \b(copy|xcopy|move|copy-item|cp|cpi)\b.*\.(exe|dll|bat|cmd|ps1|vbs|js|sys|hta|
      msi)\b.*\\\\[^\\\s]+\\(admin|c|d|ipc)\$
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
  - Manual deployments
level: medium
---
title: RDP session hijacking or shadowing
id: dcc0adfe-2bc7-4767-943d-b528fe3acf33
status: test
description: >
  A command took over another user's Remote Desktop session with tscon, or shadowed it without
  consent.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1563.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_take:
    Image|endswith: '\tscon.exe'
    CommandLine|re|i: '[0-9].*/dest|/dest'
  option_watch:
    CommandLine|contains:
      - '/shadow'
      - noconsentprompt
    CommandLine|re|i: >-
      (?x)
      mstsc(\.exe)?"?\s.*/shadow.*(/noconsentprompt|/control)|noconsentprompt.*shadow
  option_service:
    CommandLine|contains: create
    CommandLine|re|i: 'sc(\.exe)?"?\s+create.*tscon'
  option_system:
    Image|endswith: '\tscon.exe'
    User|contains:
      - SYSTEM
      - Système
  option_level:
    Image|endswith: '\tscon.exe'
    IntegrityLevel: System
  condition: 1 of option_*
falsepositives:
  - Support staff who assist users in this way
level: high
---
title: RDP shadowing or session policy changed in the registry
id: c4e01da8-ac03-4089-9e4a-e5c22d5ea9f1
status: test
description: >
  A tool changed Remote Desktop policies, such as shadowing without consent. Attackers use this to
  spy on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1125
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  option_shadow:
    TargetObject|contains: '\shadow'
    TargetObject|re|i: >-
      (?x)
      \\(windows\ nt\\terminal\ services|
      control\\terminal\ server(\\winstations\\rdp-tcp)?)\\shadow$
  option_policy:
    TargetObject|re|i: '\\policies\\microsoft\\windows nt\\terminal services(\\[a-z0-9_]+)?$'
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\python.exe'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\mmc.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Administrators who assist users by shadowing
level: medium
---
title: RDP enabled or weakened in the registry
id: b5933c8c-7a44-4ad6-a55c-e950fee5b3f6
status: test
description: >
  Remote Desktop was enabled, or its port, authentication or service DLL was changed. Attackers do
  this to gain interactive access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_open:
    TargetObject|endswith:
      - '\Control\Terminal Server\fDenyTSConnections'
      - '\Terminal Services\fDenyTSConnections'
      - '\RDP-Tcp\UserAuthentication'
      - '\Control\Terminal Server\fSingleSessionPerUser'
    Details: 'DWORD (0x00000000)'
  option_port:
    TargetObject|endswith:
      - '\RDP-Tcp\PortNumber'
      - '\RDP-Tcp\InitialProgram'
      - '\Terminal Services\InitialProgram'
      - '\TermService\Parameters\ServiceDll'
  filter_usual:
    Details:
      - 'DWORD (0x00000d3d)'
      - '%%SystemRoot%%\System32\termsrv.dll'
      - '%SystemRoot%\System32\termsrv.dll'
      - '(Empty)'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\SystemPropertiesRemote.exe'
        - 'C:\Windows\System32\SystemSettingsAdminFlows.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and not 1 of filter_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Administrators enabling remote access
level: medium
---
title: RDP file opened from an email or download
id: d7fea293-28bb-45c6-b407-02e73884c2bc
status: test
description: >
  The Remote Desktop client opened an .rdp file from mail or a downloaded archive. A malicious file
  exposes local drives to the attacker's server.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_file:
    Image|endswith: '\mstsc.exe'
    CommandLine|re|i: '(content\.outlook|\\olk\\attachments\\|\.zip[\\.]|\\temp\\(7z|rar\$)).*\.rdp'
  option_parent:
    Image|endswith: '\mstsc.exe'
    ParentImage|endswith:
      - '\outlook.exe'
      - '\winword.exe'
      - '\thunderbird.exe'
  condition: 1 of option_*
falsepositives:
  - Virtual desktops that are accessed through a downloaded file
level: medium
---
title: RDP file opened from a browser or temporary directory
id: 8192d4f5-2150-4d69-82cb-d6bdfdd0725e
status: test
description: >
  The Remote Desktop client opened a downloaded .rdp file. Cloud consoles and remote desktop portals
  issue such files, but a malicious one exposes local drives to the attacker's server.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_file:
    Image|endswith: '\mstsc.exe'
    CommandLine|re|i: '\\(downloads|temp)\\.*\.rdp'
  option_parent:
    Image|endswith: '\mstsc.exe'
    ParentImage|endswith: ['\chrome.exe', '\msedge.exe', '\firefox.exe']
  condition: 1 of option_*
falsepositives:
  - Cloud consoles and remote desktop portals
level: low
---
title: Port forwarding with netsh or SSH
id: adef756f-4f25-4a15-bd79-8be0c8a949f7
status: test
description: >
  A command created a port proxy or an SSH tunnel. Attackers use these to pivot or to expose RDP.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_proxy:
    CommandLine|contains: netsh
    CommandLine|re|i: >-
      (?x)
      netsh.*(portproxy\s+(add|set|reset)|
      \bi[a-z0-9_]*\s+p[a-z0-9_]*\s+a[a-z0-9_]*\s+v\S*\s.*l[a-z0-9_]*=)
  option_ssh:
    CommandLine|contains:
      - kitty
      - plink
      - putty
      - ssh
    CommandLine|re|i: '\b(ssh|plink|putty|kitty)(64)?(\.exe)?"?\s.*\s-r\s*\S*:?[0-9]+'
  option_port:
    CommandLine|re|i: >-
      (?x)
      \s-(r|l)\s+\S*:(127\.0\.0\.1|localhost)?:?(3389|445|5985|22)\b|
      stricthostkeychecking=no.*\s-r\s*\S*[0-9]:
  condition: 1 of option_*
falsepositives:
  - Administrators who use a jump host
level: medium
---
title: Port proxy configured in the registry
id: ce16a376-2eb5-45c8-bf4d-cc61b8cfc85a
status: test
description: >
  A port forwarding rule was added to the host. Attackers use it to pivot into other networks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1090.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\Services\PortProxy\v4tov4\tcp'
      - '\Services\PortProxy\v6tov4\tcp'
      - '\Services\PortProxy\v4tov6\tcp'
  condition: selection
falsepositives:
  - Developers who use WSL
level: medium
---
title: Tunneling tool executed on Windows
id: b30e9d75-9ca6-4797-845c-7443c889cb9c
status: test
description: >
  A tool such as ngrok, cloudflared or chisel was started. It exposes the host or its network
  through an outbound connection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x)
      \\(ngrok|cloudflared[^\\]*|chisel[^\\]*|frpc|frps|ligolo[^\\]*|gost|iox|npc|nps|
      revsocks|rpivot|ssocks[a-z0-9_]*|earthworm|ew|htran|lcx|3proxy|bore|pagekite|
      localtonet|tailscale|tailscaled|zerotier[^\\]*|netbird|wstunnel|rathole|devtunnel|
      playit|proxifier|stowaway[a-z0-9_]*|suo5|neo-?regeorg|dnscat2?|iodine|sshuttle|
      natbypass)\.exe$
  option_code:
    CommandLine|contains: tunnel
    CommandLine|re|i: >-
      (?x)
      \b(code|code-insiders)(-tunnel)?(\.exe)?"?\s+.*\btunnel\b|
      tunnel\s.*(--accept-server-license-terms|internal-run)|devtunnel\s+host
  option_words:
    CommandLine|contains:
      - '-vkey='
      - tunnel run --token
      - tunnel --url
      - tunnel --config
      - cloudflared
      - 'R:socks'
      - 'R:0.0.0.0:'
      - client --fingerprint
      - tcp 139
      - tcp 445
      - tcp 3389
      - tcp 5985
      - start --all --config
      - '--reverse --port'
      - frpc.ini
      - frpc.toml
      - '-L 0.0.0.0:'
      - 'localproxy -'
      - DNSExfiltrator
  option_arguments:
    CommandLine|contains: ['authtoken ', '-connect ']
    CommandLine|re|i: >-
      (?x)
      (\s|\sadd-|\s--)authtoken\s.*\b(tcp|http)\s|ngrok.*authtoken|config\s+add-authtoken|
      \s-connect\s+\S+:[0-9]+\s.*-(ignore-cert|accept-fingerprint|retry|pass)\b
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\Tailscale\'
      - 'C:\Program Files\NetBird\'
      - 'C:\Program Files (x86)\Cisco\'
      - 'C:\Program Files\OpenSSL'
  filter_openssl:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    Image|endswith:
      - '\openssl.exe'
      - '\git.exe'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Developers who share a local service
level: medium
---
title: Remote access software executed
id: dabb2ccf-4024-4214-a4bf-78cddb104d3f
status: test
description: >
  A tool such as AnyDesk, TeamViewer or ScreenConnect was started. Attackers install these tools for
  persistent access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x)
      \\(anydesk[^\\]*|teamviewer[^\\]*|screenconnect[^\\]*|rustdesk[^\\]*|atera[^\\]*|
      splashtop[^\\]*|strwinclt|logmein[^\\]*|lmiguardian[a-z0-9_]*|gotoassist[^\\]*|
      g2[a-z0-9_]+|ultraviewer[^\\]*|supremo[^\\]*|aeroadmin|ammyy[^\\]*|aa_v3|
      netsupport[^\\]*|client32|rutserv|rfusclient|remoteutilities[^\\]*|dwagent|dwagsvc|
      meshagent[^\\]*|simplehelp[^\\]*|simpleservice|remote\ access|tacticalrmm|zohours|
      zohoassist[^\\]*|connectwise[^\\]*|action1[^\\]*|level|winvnc|tvnserver|vncviewer|
      ultravnc[^\\]*|radmin|fleetdeck[^\\]*|pulseway[^\\]*|syncro[^\\]*|bomgar[^\\]*|
      gotoopener|parsec[^\\]*|hoptodesk|getscreen|iperius[a-z0-9_]*|nomachine|
      remotepc[^\\]*)\.exe$
  option_described:
    Description:
      - AnyDesk
      - VNCViewer
      - GoTo Opener
      - LMIGuardianSvc
      - NetSupport Client Configurator
      - ScreenConnect Service
      - Radmin Viewer
      - UltraViewer
      - Remote Utilities
      - RustDesk Remote Desktop
      - TeamViewer
  option_session:
    Image|endswith: '\TeamViewer_Desktop.exe'
  option_original:
    OriginalFileName:
      - AnyDesk.exe
      - client32.exe
      - MeshAgent.exe
      - rutserv.exe
      - TeamViewer.exe
  filter_service:
    - ParentImage:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\svchost.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\anydesk.exe'
        - '\TeamViewer_Service.exe'
  condition: 1 of option_* and not filter_service
falsepositives:
  - Support staff
level: low
---
title: Remote access software installed silently
id: cd72e568-bb18-460b-b3b9-b8592df20cfd
status: test
description: >
  A remote access tool was installed without a user interface, was given a password on the command
  line, or ran from a staging directory. Attackers deploy it in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_install:
    CommandLine|contains:
      - anydesk
      - atera
      - meshagent
      - netsupport
      - rustdesk
      - screenconnect
      - splashtop
      - tacticalrmm
      - teamviewer
    CommandLine|re|i: >-
      (?x)
      (anydesk|rustdesk|teamviewer|screenconnect|netsupport|meshagent|tacticalrmm|splashtop|
      atera)\S*"?\s.*(--install|--silent|--set-password|--start-with-win|-fullinstall|
      --password|-m\s+install|-a\s+\S+|/s\b|e=access|guest&)
  option_password:
    CommandLine|contains:
      - '--install'
      - '--meshservicename'
      - '--set-password'
      - 'e=access&y=guest'
    CommandLine|re|i: >-
      (?x)
      echo\s+\S+\s*\|.*--set-password|--meshservicename|--install\s.*--start-with-win|
      e=access&y=guest
  option_place:
    Image|contains:
      - anydesk
      - client32
      - meshagent
      - rutserv
      - screenconnect.client
      - ultravnc
      - winvnc
    Image|re|i: >-
      (?x)
      \\(users\\public|temp|programdata|downloads|music|perflogs)\\(.*\\)?(client32|rutserv|
      winvnc|meshagent[a-z0-9_]*|screenconnect\.client[a-z0-9_]*|anydesk|ultravnc)\.exe$
  filter_service_start:
    ParentImage: 'C:\Windows\System32\services.exe'
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_support_session:
    Image|endswith: '\Downloads\AnyDesk.exe'
    CommandLine|re|i: 'anydesk\.exe"?(\s+--(local-)?(service|control|backend))?\s*$'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Support teams that use the tool
level: medium
---
title: Remote access software spawned a shell
id: 54b9fb51-8443-4fc4-bace-c35a7be87e07
status: test
description: >
  The agent of a remote access tool started a shell or script host, so its operator is running
  commands on this host.
author: Watchfire
date: 2027-01-04
tags:
  - attack.command-and-control
  - attack.t1219.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\screenconnect.clientservice.exe'
      - '\meshagent.exe'
      - '\client32.exe'
      - '\rutserv.exe'
      - '\remote access.exe'
      - '\anydesk.exe'
      - '\rustdesk.exe'
      - '\simpleservice.exe'
      - '\tacticalrmm.exe'
      - '\atera_agent.exe'
      - '\level.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\rundll32.exe'
  condition: selection
falsepositives:
  - Help desks and managed service providers
level: low
---
title: Remote access software files created
id: 5f8ed0f4-14d3-4f1b-8195-0206c68506bc
status: test
description: >
  Files were created that a remote access tool writes on its first run. Attackers install these
  tools for persistent access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - '\AnyDesk\user.conf'
      - '\AnyDesk\system.conf'
      - '\AnyDesk\service.conf'
      - '\ScreenConnect Client'
      - '\GoTo Opener'
      - '\RustDesk\config\'
      - '\Remote Utilities\'
      - '\Mesh Agent\'
      - '\SimpleHelp\'
      - '\Splashtop\'
      - '\TeamViewer\Connections'
      - '\NetSupport\'
      - '\client32.ini'
      - '\TVNServer'
      - '\AppData\Local\QuickAssist\'
  condition: selection
falsepositives:
  - Support staff
level: low
---
title: DNS query for a remote access service
id: 5f9ba726-53b4-4b79-b9aa-267577275a1a
status: test
description: >
  A process resolved a domain of a remote access service. This can reveal an unapproved tool.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219.002
  - watchfire.dual-use
logsource:
  product: windows
  category: dns_query
detection:
  selection:
    QueryName|endswith:
      - '.anydesk.com'
      - '.teamviewer.com'
      - '.screenconnect.com'
      - '.rustdesk.com'
      - '.logmein.com'
      - '.logmeininc.com'
      - '.gotoassist.com'
      - '.splashtop.com'
      - '.ultraviewer.net'
      - '.dwservice.net'
      - '.remoteutilities.com'
      - '.atera.com'
      - '.netsupportsoftware.com'
      - '.ammyy.com'
      - '.aeroadmin.com'
      - '.zohoassist.com'
      - '.simple-help.com'
      - '.pulseway.com'
      - '.hoptodesk.com'
      - '.tacticalrmm.com'
      - '.getscreen.me'
      - '.meshcentral.com'
      - '.action1.com'
      - '.level.io'
      - '.remoteassistance.support.services.microsoft.com'
  filter_browser:
    - Image: 'C:\Windows\System32\svchost.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith:
        - '\chrome.exe'
        - '\msedge.exe'
        - '\firefox.exe'
        - '\brave.exe'
  condition: selection and not filter_browser
falsepositives:
  - Support staff
level: low
---
title: Suspicious process connected to an RDP, SMB, WinRM, Kerberos or LDAP port
id: 2a481269-a87a-495e-a332-3475b50581e5
status: test
description: >
  A script host or a program in a user-writable directory connected to RDP, SMB, WinRM or Kerberos,
  or a program in a public directory to RPC or LDAP. Offensive tools bring their own clients.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  option_place:
    Initiated: 'true'
    DestinationPort:
      - 3389
      - 445
      - 135
      - 5985
      - 5986
      - 139
      - 88
      - 389
    Image|contains:
      - '\Users\Public\'
      - '\AppData\Local\Temp\'
      - '\Downloads\'
      - '\PerfLogs\'
      - '\ProgramData\'
      - '\Windows\Temp\'
  option_loader:
    Initiated: 'true'
    DestinationPort:
      - 3389
      - 5985
      - 5986
      - 88
    Image|contains:
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\notepad.exe'
      - '\plink.exe'
  filter_known:
    Image|startswith:
      - 'C:\Program Files\Microsoft\'
      - 'C:\Program Files (x86)\Microsoft\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
      - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
      - 'C:\ProgramData\Package Cache\'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  filter_account_lookup:
    DestinationPort: [135, 389]
    Image|contains: ['\AppData\Local\Temp\', '\Downloads\', '\ProgramData\', '\Windows\Temp\']
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Software that users install themselves
level: medium
---
title: RPC or LDAP connection from a temporary or data directory
id: 9e273f2a-1c28-4493-801c-60afa667d44e
status: test
description: >
  A program in a temporary, download or data directory connected to RPC or LDAP. Windows does this
  for any program that looks up a domain account, and so do enumeration tools.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort: [135, 389]
    Image|contains: ['\AppData\Local\Temp\', '\Downloads\', '\ProgramData\', '\Windows\Temp\']
  filter_known:
    Image|startswith:
      - 'C:\Program Files\Microsoft\'
      - 'C:\Program Files (x86)\Microsoft\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
      - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
      - 'C:\ProgramData\Package Cache\'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  condition: selection and not 1 of filter_*
falsepositives:
  - Installers and management agents on domain members
level: low
---
title: Connection to a common C2 port or abused web service
id: bfd5f940-15f4-40eb-aabc-b0747d97973a
status: test
description: >
  A script host or a program in a user directory connected to a default C2 port or to a service such
  as Telegram or Pastebin. Malware uses these for C2.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1571
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  option_port:
    Initiated: 'true'
    DestinationPort:
      - 4444
      - 4445
      - 5555
      - 6666
      - 6667
      - 1337
      - 31337
      - 8531
      - 9001
      - 9030
      - 9050
      - 9150
    Image|contains:
      - '\Users\'
      - '\ProgramData\'
      - '\Windows\Temp\'
      - '\powershell.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\cmd.exe'
      - '\mshta.exe'
      - '\notepad.exe'
  option_host:
    Initiated: 'true'
    DestinationHostname|endswith:
      - '.ngrok.io'
      - '.trycloudflare.com'
      - api.telegram.org
      - pastebin.com
      - discordapp.com
      - discord.com
      - transfer.sh
      - mega.nz
      - '.mega.co.nz'
      - gofile.io
      - webhook.site
      - '.portmap.io'
    Image|contains:
      - '\powershell.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\cmd.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\Temp\'
      - '\Users\Public\'
      - '\ProgramData\'
      - '\certutil.exe'
      - '\curl.exe'
      - '\svchost.exe'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  filter_known:
    - Image|endswith: '\Discord.exe'
      DestinationHostname|endswith: [discord.com, discordapp.com]
      DestinationPort: 443
    - Image|contains: '\Tor Browser\Browser\'
      DestinationPort: [9001, 9030, 9050, 9150]
  filter_internal_service:
    DestinationPort: [5555, 8531, 9001, 9030]
    DestinationIp|cidr: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Developers' own services
level: medium
---
title: Tor or I2P executed
id: f4b13b20-2a92-4855-8c25-6cfcd03dcd95
status: test
description: >
  An anonymizing network client was started. Malware uses it to hide its C2 traffic.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1090.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|contains:
      - '.exe'
      - 'tor browser\'
    Image|re|i: '\\(tor|torbrowser[^\\]*|i2p[^\\]*|start tor browser)\.exe$|\\tor browser\\'
  condition: selection
falsepositives:
  - Users who protect their privacy
level: medium
---
title: RDP enabled from the command line
id: d6b33182-f954-42f3-98dc-c319970863ed
status: test
description: >
  A command enabled Remote Desktop, weakened its authentication or allowed multiple sessions.
  Attackers do this to gain interactive access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_registry:
    CommandLine|contains:
      - 'control\terminal server'
      - 'windows nt\terminal services'
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|new-itemproperty|sp)\b.*(control\\terminal\ server|
      windows\ nt\\terminal\ services).*(fdenytsconnections|fsinglesession|
      userauthentication|allowremoterpc|shadow|maxinstance|enableconcurrent|initialprogram|
      portnumber|tsuserenabled|tsenabled|idlewinstation|servicedll)
  option_class:
    CommandLine|contains:
      - SetAllowTSConnections
      - rdtoggle
  condition: 1 of option_*
falsepositives:
  - Administrators enabling remote access
level: medium
---
title: 'Possible reverse shell: netcat executed on Windows'
id: 53cecb87-8409-4933-a415-0060f8d7c2dc
status: test
description: >
  Netcat or a similar tool was started. It can attach a shell to a network connection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1095
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|endswith:
      - '\nc.exe'
      - '\nc64.exe'
      - '\ncat.exe'
      - '\netcat.exe'
      - '\socat.exe'
      - '\powercat.exe'
  option_words:
    CommandLine|contains:
      - '--sh-exec'
      - cmd
      - powershell
    CommandLine|re|i: '\s-l?v?n?e\s+(cmd|powershell)(\.exe)?\b|--sh-exec|-e cmd\.exe|--exec cmd'
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: 1 of option_* and not filter_shipped
falsepositives:
  - Network administrators
level: high
---
title: Risky Windows feature enabled (Telnet, SMBv1, PowerShell Web Access)
id: 0057ef46-005e-40e0-a49e-a1ed4693c389
status: test
description: >
  A command enabled a feature such as Telnet, TFTP, SMBv1 or PowerShell Web Access. This enlarges
  the attack surface or adds a backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - add-windowscapability
      - add-windowsfeature
      - enable-feature
      - enable-windowsoptionalfeature
      - install-windowsfeature
    CommandLine|re|i: >-
      (?x)
      (enable-feature|enable-windowsoptionalfeature|add-windowscapability|
      install-windowsfeature|add-windowsfeature).*(telnet|smb1|powershellwebaccess|webaccess|
      tftp|internet-explorer|powershellv2|ftpserver|rsat)
  condition: selection
falsepositives:
  - Server setup by administrators
level: low
---
title: OpenSSH server spawned a shell on Windows
id: 4855f990-af41-42f3-95ad-8209c8454a10
status: test
description: >
  A user obtained a Windows shell over SSH. Attackers install OpenSSH for remote access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\sshd.exe'
      - '\sshd-session.exe'
      - '\ssh-shellhost.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\ssh-shellhost.exe'
      - '\bash.exe'
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Headless virtual machine started
id: eee8c0e5-e5e5-434c-a9a7-b8b94a3dea42
status: test
description: >
  A virtual machine was started without a display or with a network tunnel. Security products on the
  host cannot see inside it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_qemu:
    CommandLine|contains:
      - '-display none'
      - '-netdev'
      - '-nographic'
      - 'connect='
    CommandLine|re|i: 'qemu.*(-nographic|-display none|-netdev|connect=)|-netdev\s+\S*connect='
  option_box:
    CommandLine|contains:
      - startvm
      - vboxdrvinst
      - vboxheadless
      - vboxmanage
      - 'vboxrt.dll,rtr3init'
    CommandLine|re|i: >-
      (?x)
      vboxheadless|vboxmanage.*startvm.*headless|startvm.*--type\ headless|
      vboxrt\.dll,rtr3init|vboxdrvinst
  condition: 1 of option_*
falsepositives:
  - Developers
level: low
---
title: QEMU used as a network tunnel
id: 6e3700f4-3695-4eab-9a0d-eef9ba6f1c6c
status: test
description: >
  QEMU connected a virtual network to a socket on another host. Attackers use an empty virtual
  machine in this way to reach an internal network.
author: Watchfire
date: 2027-01-04
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: 'connect='
    CommandLine|re|i: '-(netdev|net|nic)\s+\S*connect='
  filter_local:
    CommandLine|re|i: 'connect=(127\.0\.0\.1|localhost)?:'
  second_socket:
    CommandLine|re|i: 'connect=.*connect='
  condition: selection and (second_socket or not filter_local)
falsepositives:
  - Network laboratories that span several hosts
level: medium
---
title: OpenSSH server installed or started on Windows
id: 8cf53bf7-f0ae-47c3-a4af-630e89297195
status: test
description: >
  A command installed or started the OpenSSH server. Attackers use it for remote access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_install:
    CommandLine|contains: openssh
    CommandLine|re|i: '(add-windowscapability|add-capability|install-package|msiexec).*openssh'
  option_start:
    CommandLine|contains:
      - new-netfirewallrule
      - set-service
      - start
    CommandLine|re|i: >-
      (?x)
      (net1?(\.exe)?"?\s+start|sc(\.exe)?"?\s+start|start-service|set-service|
      new-netfirewallrule|restart-service)\b.*\bsshd\b
  condition: 1 of option_*
falsepositives:
  - Administrators
level: low
---
title: Hyper-V, Windows Sandbox or WSL enabled
id: 856fd941-ba57-4464-bd10-09f042619c87
status: test
description: >
  A command enabled or used a virtualized environment. Attackers run tools there, out of sight of
  the host's security products.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_feature:
    CommandLine|contains:
      - '--import'
      - '--install'
      - enable-feature
      - enable-windowsoptionalfeature
      - install-windowsfeature
    CommandLine|re|i: >-
      (?x)
      (enable-feature|enable-windowsoptionalfeature|install-windowsfeature).*(hyper-v|
      subsystem-linux|virtualmachineplatform|disposableclientvm)|wsl(\.exe)?"?\s+--install|
      wsl(\.exe)?"?\s+--import
  option_sandbox:
    Image|endswith: '\windowssandbox.exe'
    CommandLine|contains: '.wsb'
  condition: 1 of option_*
falsepositives:
  - Developers
level: low
---
title: RDP client started from a shell
id: 2dd5e4d9-6d96-437d-91c6-b9c4b4d29606
status: test
description: >
  A shell or script started the Remote Desktop client. Users normally start it from the desktop, so
  this can be lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\mstsc.exe'
    CommandLine|re|i: '/v:|\.rdp'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
  condition: selection
falsepositives:
  - Administrators who prefer the command line
level: low
