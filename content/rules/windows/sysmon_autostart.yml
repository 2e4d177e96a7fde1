# Registry locations from which Windows loads code, each with its own ATT&CK sub-technique.
title: Time provider DLL registered
id: 4815cd95-c077-4a3b-8f4f-00a26728ecf5
status: test
description: >
  A program registered a DLL with the Windows Time service, which loads it at each start.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.003
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\W32Time\TimeProviders\'
    TargetObject|endswith: '\DllName'
  filter_windows:
    Details:
      - 'C:\Windows\System32\w32time.dll'
      - '%SystemRoot%\System32\w32time.dll'
      - '%%SystemRoot%%\System32\w32time.dll'
      - 'C:\Windows\System32\vmictimeprovider.dll'
      - '%SystemRoot%\System32\vmictimeprovider.dll'
      - '%%SystemRoot%%\System32\vmictimeprovider.dll'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and not 1 of filter_* and (script_host or not 1 of trusted_*)
falsepositives:
  - Time synchronization software
level: medium
---
title: Active Setup command registered
id: fff56e33-925b-4190-b5d4-bbb768e119ca
status: test
description: >
  A program registered a command that Windows runs once for each user at logon.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.014
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\Active Setup\Installed Components\'
    TargetObject|endswith: '\StubPath'
  filter_installed:
    - Details|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - '"C:\Program Files\'
        - '"C:\Program Files (x86)\'
    - Details: '(Empty)'
    - Details|startswith:
        - 'msiexec /f'
        - 'msiexec.exe /f'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  condition: >-
    selection and not 1 of filter_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Software packaging scripts
level: low
---
title: LSA authentication package registered
id: d7a7ece9-d267-4699-b6ff-467792dfea5e
status: test
description: >
  The list of authentication packages was written. LSASS loads these DLLs at boot.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Control\Lsa\Authentication Packages'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (script_host or not 1 of trusted_*)
falsepositives:
  - Setup of authentication software
level: high
---
title: LSASS extension DLL registered
id: aa5b99f9-c6e5-48be-9f4d-4cfbcc2ef20d
status: test
description: >
  A program registered an extension of the LSA or the directory service. LSASS loads the DLL and
  gives it access to credentials.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.008
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\Services\NTDS\LsaDbExtPt'
      - '\Services\NTDS\DirectoryServiceExtPt'
      - '\Control\LsaExtensionConfig\LsaSrv\Extensions'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (script_host or not 1 of trusted_*)
falsepositives:
  - Unlikely
level: high
---
title: Password filter DLL set in the registry
id: 01fda71b-34b5-42cd-a8db-c92ca1ffb82e
status: test
description: >
  The list of password filters was written. LSASS passes each new password to these DLLs in
  plaintext.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1556.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Control\Lsa\Notification Packages'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (script_host or not 1 of trusted_*)
falsepositives:
  - Setup of password policy products
level: high
---
title: Network provider DLL set in the registry
id: 2cacb060-51d6-436b-a7ca-280e1f347dde
status: test
description: >
  A program registered a network provider DLL. Windows can pass it the plaintext password at each
  logon.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1556.008
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\NetworkProvider\ProviderPath'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  - VPN and file sharing clients
level: medium
---
title: Print processor added through the spooler
id: 782ad3ec-bc05-49c9-8191-5165b4efa6f0
status: test
description: >
  The spooler registered a print processor that is not part of Windows. It loads the DLL as SYSTEM
  at each start.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.012
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith: '\spoolsv.exe'
    TargetObject|contains: '\Print Processors\'
    TargetObject|endswith: '\Driver'
  filter_windows:
    Details: winprint.dll
  condition: selection and not filter_windows
falsepositives:
  - Printer driver setup
level: low
---
title: Office Test DLL registered
id: f1251eec-adca-4e61-b338-046f20102ecb
status: test
description: >
  A DLL was registered under the Office Test key. Office applications load it at each start.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1137.002
  - watchfire.hostile
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\Office test\Special\Perf'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Terminal Services DLL replaced
id: 4f5a2b4f-70ee-477f-b079-14057e68a0c4
status: test
description: >
  The Remote Desktop service was set to load another DLL. Attackers use this for persistence and for
  concurrent sessions.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1505.005
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Services\TermService\Parameters\ServiceDll'
  filter_windows:
    Details:
      - 'C:\Windows\System32\termsrv.dll'
      - '%SystemRoot%\System32\termsrv.dll'
      - '%%SystemRoot%%\System32\termsrv.dll'
  condition: selection and not filter_windows
falsepositives:
  - RDP Wrapper installed by a user
level: medium
---
title: Application shim database registered
id: 2531c75d-b2a0-4acf-ac96-227e789b936d
status: test
description: >
  A custom shim database was installed. Shims can inject a DLL into a program or redirect it each
  time that it starts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1546.011
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\AppCompatFlags\InstalledSDB\'
      - '\AppCompatFlags\Custom\'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  - Compatibility fixes for old applications
level: low
---
title: Accessibility program hijacked in the registry
id: 5b308b76-ed5f-4ccd-8c6c-48626841da47
status: test
description: >
  A debugger was set for an accessibility program, or a shell or a program in a temporary directory
  was registered as an assistive technology. Both can run as SYSTEM on the logon screen.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1546.008
  - watchfire.hostile
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\sethc.exe\Debugger'
      - '\utilman.exe\Debugger'
      - '\osk.exe\Debugger'
      - '\magnify.exe\Debugger'
      - '\narrator.exe\Debugger'
      - '\displayswitch.exe\Debugger'
      - '\atbroker.exe\Debugger'
  selection_technology:
    TargetObject|contains: '\Accessibility\ATs\'
    TargetObject|endswith: '\StartExe'
    Details|re|i: >-
      (?x)
      \b(cmd|powershell|pwsh|mshta|rundll32|regsvr32|[wc]script|taskmgr)\b|
      \\(users\\public|temp|perflogs)\\
  benign_installed:
    Details|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - '"C:\Program Files\'
      - '"C:\Program Files (x86)\'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  traversal:
    Details|contains: '..'
  filter_cleared:
    Details: '(Empty)'
  condition: >-
    1 of selection* and not filter_cleared and (script_host or not 1 of trusted_*) and (traversal or
    not benign_installed)
falsepositives:
  - Screen reader setup
level: high
---
title: Handler of a common file type changed
id: 3a4d9fab-1f03-4f05-a34b-a7df1bd9ee15
status: test
description: >
  The command that opens text files, scripts or programs was changed. It runs each time that a user
  opens such a file.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1546.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\txtfile\shell\open\command\(Default)'
      - '\exefile\shell\open\command\(Default)'
      - '\batfile\shell\open\command\(Default)'
      - '\cmdfile\shell\open\command\(Default)'
      - '\comfile\shell\open\command\(Default)'
      - '\inifile\shell\open\command\(Default)'
      - '\regfile\shell\open\command\(Default)'
  filter_usual:
    Details|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - '"C:\Program Files\'
      - '"C:\Program Files (x86)\'
      - 'C:\Windows\System32\notepad.exe '
      - '%SystemRoot%\System32\notepad.exe '
      - '%%SystemRoot%%\System32\notepad.exe '
      - 'regedit.exe '
  filter_default:
    Details|startswith:
      - '"%1"'
      - '"%%1"'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  condition: >-
    selection and not 1 of filter_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Portable editors
level: medium
---
title: Control Panel item registered outside the program directories
id: 1f2664b2-5b01-443e-a8b9-42e259a4eaae
status: test
description: >
  A DLL was registered as a Control Panel item. Control.exe loads it when the Control Panel opens.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1218.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\Control Panel\Cpls\'
  filter_installed:
    Details|re|i: >-
      (?x) ^"?((c:\\program\ files(\ \(x86\))?|c:\\progra~[12]|%+programfiles(\(x86\))?%+)
      (\\[^.\\/][^\\/]*)+|(c:\\windows|%+systemroot%+)\\sys(tem32|wow64)\\[^\\/]+)$
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  condition: >-
    selection and not 1 of filter_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Driver and software setup
level: medium
