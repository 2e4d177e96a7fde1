# Creation, hijacking and hiding of services and scheduled tasks.
title: Service created from the command line
id: 99178812-9d01-4a75-a679-c04d20955b80
status: test
description: >
  A command created a service. Services provide persistence with high privileges.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_sc:
    Image|endswith: '\sc.exe'
    CommandLine|re|i: '\bcreate\s'
  option_shell:
    CommandLine|contains:
      - 'New-Service '
      - 'Win32_Service", "Create'
      - win32_service create
      - service call create
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\System32\services.exe'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Software deployment
level: low
---
title: Service configured to run a shell or user-writable program
id: 57e365a2-9a99-4771-8692-9b96da327927
status: test
description: >
  A command created or changed a service so that it runs a shell, a script or a program in a
  user-writable directory. This is typical of malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_tool:
    CommandLine|contains:
      - new-service
      - onfig
      - reate
      - set-service
    CommandLine|re|i: >-
      (?x)
      \bsc(\.exe)?"?\s+(\\\\\S+\s+)?(create|config)\b.*bin[a-z0-9_]*\s*=|new-service\s|
      set-service\s.*-bin
  selection_what:
    CommandLine|contains:
      - '%comspec%'
      - '127.0.0.1'
      - '\appdata\'
      - '\downloads\'
      - '\perflogs\'
      - '\temp\'
      - '\users\public\'
      - '\windows\tasks\'
      - cmd
      - cscript
      - localhost
      - mshta
      - powershell
      - pwsh
      - regsvr32
      - rundll32
      - wscript
    CommandLine|re|i: >-
      (?x)
      (bin[a-z0-9_]*\s*=|(new|set)-service\s).*(powershell|pwsh|cmd(\.exe)?\s+/c|%comspec%|mshta|
      rundll32|regsvr32|wscript|cscript)|\\users\\public\\|\\temp\\|\\appdata\\|\\downloads\\|
      \\perflogs\\|\\windows\\tasks\\|\\\\(127\.0\.0\.1|localhost)\\
  condition: selection_tool and selection_what
falsepositives:
  - In-house deployment scripts
level: high
---
title: Service binary path or failure command changed from the command line
id: ceaa347c-b0c2-43ec-92c2-3143d70a8388
status: test
description: >
  A command changed the executable or failure command of an existing service. Attackers hijack
  services for persistence or privilege escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_path:
    CommandLine|contains: config
    CommandLine|re|i: '\bsc(\.exe)?"?\s+(\\\\\S+\s+)?config\b.*bin[a-z0-9_]*\s*='
  option_failure:
    CommandLine|contains: failure
    CommandLine|re|i: '\bsc(\.exe)?"?\s+(\\\\\S+\s+)?failure\b.*command\s*='
  option_registry:
    CommandLine|contains: 'services\'
    CommandLine|re|i: >-
      (?x)
      (add|set-itemproperty|\bsp)\b.*(services)\\\S+.*(imagepath|failurecommand|servicedll)
  option_shell:
    CommandLine|contains:
      - set-service
      - win32_service
    CommandLine|re|i: 'set-service\s.*-binarypathname|win32_service.*\bchange\b'
  condition: 1 of option_*
falsepositives:
  - Service repairs
level: medium
---
title: Service permissions changed
id: 4928c03c-e616-4f68-adad-e9e25b456f4f
status: test
description: >
  A command changed a service's security descriptor. This can hide the service or let any user
  reconfigure it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_sc:
    CommandLine|contains:
      - privs
      - sdset
    CommandLine|re|i: '\bsc(\.exe)?"?\s+(\\\\\S+\s+)?(sdset|privs)\b'
  option_registry:
    CommandLine|contains: '\services\'
    CommandLine|re|i: '\badd\b.*\\services\\\S+.*\bsecurity\b.*reg_binary'
  option_shell:
    CommandLine|contains:
      - Set-Service -SecurityDescriptorSddl
      - '-SecurityDescriptorSddl'
      - subinacl
  installer:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|re|i: '\\(pwsh|bash|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  hiding:
    CommandLine|contains: ['(D;', scmanager]
  condition: 1 of option_* and (hiding or shell_parent or not installer)
falsepositives:
  - Service hardening
level: medium
---
title: Service registry entry points to a shell or suspicious path
id: 0445d891-370f-421d-949e-02c93357596d
status: test
description: >
  A service's image path, DLL or failure command was set to a shell or a user-writable location.
  This is typical of malware and remote execution tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_path:
    TargetObject|re|i: '\\services\\[^\\]+\\imagepath$'
    Details|re|i: >-
      (?x)
      %comspec%|powershell|pwsh|cmd(\.exe)?"?\s+/[ckq]|mshta|rundll32|
      \\\\127\.0\.0\.1\\|\\\\localhost\\|\\users\\public\\|\\appdata\\|\\perflogs\\|admin\$|
      \\windows\\temp\\[^\\]+\.(exe|bat)$
  option_library:
    TargetObject|re|i: '\\services\\[^\\]+\\parameters\\servicedll$'
    Details|re|i: '\\users\\|\\temp\\|\\programdata\\|\\perflogs\\'
  option_failure:
    TargetObject|re|i: '\\services\\[^\\]+\\failurecommand$'
    Details|re|i: '\.(exe|bat|ps1|cmd)'
  filter_known:
    Details|re|i: >-
      (?x) ^("|\\\?\?\\)?c:\\programdata\\microsoft\\windows\ defender(\\[^.\\/][^\\/]*)+$|
      ^\\\?\?\\[^&|]*\\temp\\+cpuz[0-9]+\\cpuz[0-9]+_x(32|64)\.sys$
  filter_installed_recovery:
    TargetObject|endswith: '\FailureCommand'
    Details|re|i: >-
      (?x)
      ^"?(c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)"?(\s+[-/]*\w+)?$|
      (c:\\windows|%+(systemroot|windir)%+)\\system32\\(mrt|shutdown)\.exe[^&|]*$)
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Tools that install a temporary driver
level: high
---
title: Service registry entry changed by a shell or script
id: 49d28921-4cf0-4539-904c-106499dd6097
status: test
description: >
  A shell or script changed a service in the registry, bypassing the Service Control Manager and its
  logging.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.011
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\services\\[^\\]+\\(parameters\\servicedll|imagepath|failurecommand|
      security\\security)$
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\regedit.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\wmiprvse.exe'
      - '\regini.exe'
      - '\python.exe'
  condition: selection
falsepositives:
  - Service repairs
level: medium
---
title: Service Control Manager spawned a shell
id: 12bbca15-8533-4017-87eb-13f3c22eb18b
status: test
description: >
  Services.exe directly started a shell, a script host, or rundll32 for anything but a plain call of
  a system library. Remote execution tools create a service for each command.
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
    ParentImage|endswith: '\services.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\regsvr32.exe'
  selection_library:
    ParentImage|endswith: '\services.exe'
    Image|endswith: '\rundll32.exe'
    CommandLine|contains: rundll32
  filter_known:
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)
        ("\s+[-/]*[a-z]+)?"*$
    - CommandLine|re|i: >-
        (?x) ^[^\s&|;]+(\s+-(no[a-z]+|(ex[a-z]*|ep|w[a-z]*)\s+[a-z]+))*\s+-file\s+
        "c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.ps1"[^&|]*$
  filter_system_library:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x)
      ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+(/d\s+)?"?(c:\\windows\\system32\\)?
      \w+\.dll"?[,\s]\s*[a-z]\w+(\s+-\w+)*\s*$
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - In-house services that wrap a script
level: medium
---
title: Service Control Manager called a system library with rundll32
id: 3e8fe20d-c859-44a3-bc7e-fb8aa1a8eb16
status: test
description: >
  Services.exe started rundll32 for a library in the system directory. Windows 7 runs maintenance
  tasks in this way, but an intruder with administrative rights can place a library there.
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
    ParentImage|endswith: '\services.exe'
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x)
      ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+(/d\s+)?"?(c:\\windows\\system32\\)?
      \w+\.dll"?[,\s]\s*[a-z]\w+(\s+-\w+)*\s*$
  condition: selection
falsepositives:
  - Scheduled maintenance, such as the creation of restore points
level: low
---
title: Scheduled task created from the command line
id: 073e2220-5336-4c4f-90f5-6ef08334f3a5
status: test
description: >
  A command created a scheduled task. Tasks are a common persistence mechanism.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith: '\schtasks.exe'
    CommandLine|re|i: '[-/]create\b'
  option_renamed:
    OriginalFileName: schtasks.exe
    CommandLine|re|i: '[-/]create\b'
  option_shell:
    CommandLine|contains:
      - Register-ScheduledTask
      - New-ScheduledTask
      - PS_ScheduledTask
      - Schedule.Service
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ParentImage|endswith:
        - '\integrator.exe'
        - '\OfficeClickToRun.exe'
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Software deployment
level: low
---
title: Suspicious scheduled task created from the command line
id: 69ec3e2b-c462-468d-a81b-6a097614ab37
status: test
description: >
  A command created a task that runs an encoded command, a LOLBin or a program in a user-writable
  directory. Malware commonly persists in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_tool:
    CommandLine|contains:
      - new-scheduledtaskaction
      - register-scheduledtask
      - schtasks
    CommandLine|re|i: >-
      (?x)
      schtasks.*[-/](create|change)\b|register-scheduledtask|new-scheduledtaskaction
  selection_what:
    CommandLine|re|i: >-
      (?x)
      mshta|rundll32|regsvr32|
      (schtasks|scheduledtask).*\s-(e|en|enc|encodedcommand|w|windowstyle|c|command)\s|
      \biex\b|https?:|
      \\users\\public\\|\\temp\\|%temp%|%appdata%|\\appdata\\|\\programdata\\[^\\]+\.(exe|
      bat)|\\downloads\\|\\perflogs\\|\\windows\\tasks\\|curl\s|certutil|bitsadmin|base64|
      \.hta\b|/xml\s+\S+\.(txt|tmp|dat|png|jpg|log|cfg)|\bssh(\.exe)?\s|
      msbuild
  benign_known:
    Image|endswith: '\schtasks.exe'
    CommandLine|re|i: '/tr\s+["\x27\\]+c:\\program files( \(x86\))?\\'
  indirect:
    - CommandLine|contains: ['..', pwsh, bash, node.exe, python]
    - CommandLine|re|i: '[-/]tr\b.*[-/]tr"?\s|\s"?[-/]xml\b'
  filter_definition:
    Image|endswith: '\schtasks.exe'
    CommandLine|re|i: '\s[-/]xml\s+("[^"]+\.xml"|[^\s"]+\.xml(\s|$))'
    ParentImage|re|i: '(\\msiexec\.exe|(setup|install|update)[^\\]*\.exe|\.tmp)$'
  condition: >-
    selection_tool and selection_what and not filter_definition and (indirect or not benign_known)
falsepositives:
  - Administrators who schedule scripts
level: medium
---
title: Command line created a scheduled task that runs a shell or script
id: 39dc842f-22cc-53e2-a749-c0ec155b36de
status: test
description: >
  A command created a task that runs a shell or script. Malware commonly persists in this way.
references:
  - T1053.005
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_tool:
    CommandLine|contains:
      - new-scheduledtaskaction
      - register-scheduledtask
      - schtasks
    CommandLine|re|i: >-
      (?x)
      schtasks.*[-/](create|change)\b|register-scheduledtask|new-scheduledtaskaction
  selection_what:
    CommandLine|re|i: >-
      (?x)
      powershell|pwsh|wscript|cscript|cmd(\.exe)?\s+/[ckr]|\.(vbs|js|ps1|bat|cmd)\b
  condition: selection_tool and selection_what
falsepositives:
  - Administrators who schedule scripts
level: low
---
title: Scheduled task created or run on a remote host
id: cacbd658-439b-4fcf-9802-b88449c7aadc
status: test
description: >
  Schtasks created, changed or ran a task on another host. Attackers use this for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: 'schtasks.*[-/]s\s+["'']?[a-z0-9_.-]+'
    CommandLine|contains:
      - '/create'
      - '/run'
      - '-create'
      - '-run'
      - '/change'
  benign_here:
    CommandLine|re|i: '[-/]s\s+["'']?(localhost|127\.)'
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
      - '#'
  condition: selection and (chained or not benign_here)
falsepositives:
  - Administration of multiple hosts
level: medium
---
title: Job scheduled with at.exe
id: b8f18b3e-9b40-472e-9ffd-fc2f2682725f
status: test
description: >
  The legacy at command was used. Its jobs run as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\at.exe'
    CommandLine|re|i: '[0-9]+:[0-9]+|interactive|/delete|\\\\'
  condition: selection
falsepositives:
  - Legacy scripts
level: medium
---
title: Scheduled task hidden by deleting its registry values
id: ac59df33-68ec-4ffc-bfef-b601f4d326e0
status: test
description: >
  A process other than Task Scheduler deleted part of a task's registry entry. The task keeps
  running but is no longer listed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_delete
detection:
  selection:
    TargetObject|contains: '\schedule\taskcache\t'
    TargetObject|re|i: >-
      (?x)
      \\schedule\\taskcache\\tree\\.*\\(index|sd|id)$|
      \\schedule\\taskcache\\tasks\\\{.*\\actions$
  trusted_scheduler:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: selection and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Repair of a broken task
level: high
---
title: Scheduled task written directly to the registry
id: c88f8f8d-6d13-4f66-8898-fb65775454b7
status: test
description: >
  A process other than Task Scheduler wrote a task to the registry or set its index to zero. This
  hides the task and avoids its creation event.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_hidden:
    TargetObject|re|i: '\\schedule\\taskcache\\tree\\.*\\index$'
    Details: 'DWORD (0x00000000)'
  option_hand:
    TargetObject|re|i: '\\schedule\\taskcache\\(tree|tasks)\\'
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\cmd.exe'
      - '\regedit.exe'
      - '\rundll32.exe'
      - '\python.exe'
      - '\wmiprvse.exe'
  filter_windows:
    Image: 'C:\Windows\System32\svchost.exe'
  remote_registry:
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and (remote_registry or not filter_windows)
falsepositives:
  - Repair of a broken task
level: high
---
title: Scheduled task for security or recovery disabled from the command line
id: eecb19f6-88a7-4789-91b0-a99049044c26
status: test
description: >
  A command deleted or disabled a task for Defender, Windows Update, backups or System Restore. This
  weakens protection or recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1489
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_tool:
    CommandLine|contains:
      - '-scheduledtask'
      - schtasks
    CommandLine|re|i: 'schtasks.*[-/](delete|disable|end)\b|(disable|unregister|stop)-scheduledtask'
  selection_what:
    CommandLine|contains:
      - '/tn'
      - '\registry\regidlebackup'
      - bitlocker
      - exploit guard
      - exploitguard
      - malicious software
      - systemrestore
      - updateorchestrator
      - windows defender
      - windowsbackup
      - windowsupdate
    CommandLine|re|i: >-
      (?x)
      systemrestore|windows\ defender|windowsupdate|updateorchestrator|windowsbackup|
      bitlocker|exploitguard|\\registry\\regidlebackup|/tn\s+["']?\*|
      exploit\ guard|malicious\ software
  condition: selection_tool and selection_what
falsepositives:
  - Slimmed-down system images
level: medium
---
title: Task Scheduler ran a script from a user-writable directory
id: 3c98d8c7-3c1a-4f27-9ce3-c55cda661bc1
status: test
description: >
  A scheduled task started a script or LOLBin with a user-writable path, an encoded command or a
  URL. This can be malware persistence at work.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\taskeng.exe'
      - '\svchost.exe'
    ParentCommandLine|contains:
      - '-s Schedule'
      - taskeng
  selection_what:
    Image|endswith:
      - '\powershell.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\cmd.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
    CommandLine|contains:
      - '\AppData\'
      - '\Users\Public\'
      - '\Temp\'
      - '\Downloads\'
      - '\PerfLogs\'
      - ' -enc'
      - http
  filter_known:
    CommandLine|contains:
      - '\Microsoft\'
      - OneDrive
    IntegrityLevel:
      - System
      - S-1-16-16384
  condition: selection and selection_what and not filter_known
falsepositives:
  - Scripts that users schedule themselves
level: low
---
title: Service created or started on a remote host with sc.exe
id: 9eb2d1a4-6ad3-45cd-87df-180bd9891e81
status: test
description: >
  A command created, changed or started a service on another host. Attackers run their tools
  remotely in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\sc.exe'
    CommandLine|re|i: '\s"?\\\\\S+\s+(create|config|start)\s'
  condition: selection
falsepositives:
  - Administrators
level: low
