# Registry settings that weaken a host or show an attacker's goal.
title: NTLMv1 or SMBv1 enabled in the registry
id: 4c282240-060d-43fe-a6cd-5d5abf0d76de
status: test
description: >
  A program other than Group Policy enabled an obsolete protocol. Attackers do this to obtain
  responses that they can crack or relay.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.010
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Lsa\LmCompatibilityLevel'
    Details:
      - 'DWORD (0x00000000)'
      - 'DWORD (0x00000001)'
      - 'DWORD (0x00000002)'
  selection_smb:
    TargetObject|endswith: '\LanmanServer\Parameters\SMB1'
    Details: 'DWORD (0x00000001)'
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
  condition: 1 of selection* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Compatibility fixes for old devices
level: medium
---
title: Event log redirected or Sysmon rules replaced in the registry
id: de000d30-41a5-4558-bcc6-13f18a96dbc0
status: test
description: >
  A script changed the file of the Security log, or the rules or filter altitude of Sysmon. Events
  then stop reaching the analyst.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.006
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
    TargetObject|endswith:
      - '\Services\EventLog\Security\File'
      - '\SysmonDrv\Parameters\Rules'
      - '\Sysmon Instance\Altitude'
  condition: selection
falsepositives:
  - Scripts that move logs to another disk
  - Scripts that deploy Sysmon rules
level: low
---
title: Driver signing policy changed in the registry
id: 98d7d596-6292-48ca-be08-924013306ca8
status: test
description: >
  The boot option for test signing or integrity checks was written, or unsigned drivers were
  allowed. Attackers do this to load their own drivers.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1553.006
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\BCD00000000\'
    TargetObject|endswith:
      - '\16000048\Element'
      - '\16000049\Element'
  selection_policy:
    TargetObject|endswith: '\Driver Signing\BehaviorOnFailedVerify'
    Details: 'DWORD (0x00000000)'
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
  condition: 1 of selection* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Driver developers
level: low
---
title: Hidden files concealed in Explorer by a script
id: 59184105-7cab-4733-a0c5-f8fce102e264
status: test
description: >
  A script set Explorer not to show hidden or system files. Malware does this to keep its files out
  of sight.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1564.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
    TargetObject|endswith: '\Explorer\Advanced\Hidden'
    Details:
      - 'DWORD (0x00000000)'
      - 'DWORD (0x00000002)'
  selection_system:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
    TargetObject|endswith: '\Explorer\Advanced\ShowSuperHidden'
    Details: 'DWORD (0x00000000)'
  condition: 1 of selection*
falsepositives:
  - Desktop setup scripts
level: low
---
title: Ransom note set as the logon message
id: 6ed28ec1-7b92-4d50-aa2d-0ac6794e69c7
status: test
description: >
  The message that Windows shows before logon mentions encrypted files or a ransom.
author: Watchfire
date: 2026-12-27
tags:
  - attack.impact
  - attack.t1491.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\LegalNoticeText'
      - '\LegalNoticeCaption'
    Details|contains:
      - ransom
      - bitcoin
      - '.onion'
      - 'files are encrypted'
      - 'files have been encrypted'
  benign_warning:
    Details|contains: authorized
  payment:
    Details|contains:
      - bitcoin
      - '.onion'
  condition: selection and (payment or not benign_warning)
falsepositives:
  - Security awareness notices
level: medium
---
title: Browser extension forced by a script
id: 14779bc1-8c2e-405f-8026-bc0532b5180b
status: test
description: >
  A script added a browser extension through policy, so the user cannot remove it. Extensions can
  read every page and password.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1176.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
    TargetObject|contains: '\ExtensionInstallForcelist\'
  condition: selection
falsepositives:
  - Device management scripts
level: low
---
title: Camera used by a script or a program in a public directory
id: 301e060b-2213-43b2-9da9-bf74dcd7c722
status: test
description: >
  Windows recorded that a script host or a program in a public directory used the camera.
author: Watchfire
date: 2026-12-27
tags:
  - attack.collection
  - attack.t1125
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains|all:
      - '\ConsentStore\webcam\'
      - '\LastUsedTimeStart'
    TargetObject|contains:
      - '#powershell.exe'
      - '#rundll32.exe'
      - '#mshta.exe'
      - '#Users#Public#'
      - '#Windows#Temp#'
  condition: selection
falsepositives:
  - Hardware test scripts
level: medium
---
title: Performance DLL of a service set to a user-writable path
id: cb7dcb8f-84f0-4f70-97cd-e7597411fa4a
status: test
description: >
  A service's performance counter DLL points to a user-writable directory. WMI loads it as SYSTEM
  when the counters are read.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1574.011
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith: '\Performance\Library'
    Details|contains:
      - '\Users\'
      - '\Temp\'
      - '\PerfLogs\'
  condition: selection
falsepositives:
  - Developers who test performance counters
level: medium
