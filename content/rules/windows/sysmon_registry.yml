# Techniques whose only trace may be a Sysmon registry event.
title: Authentication setting weakened in the registry
id: 408b31a2-4fd8-4472-8279-168b1473ebba
status: test
description: >
  A program other than Group Policy changed a setting that protects credentials or restricts remote
  logons. Attackers do this to prepare credential theft or lateral movement.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection_on:
    TargetObject|endswith:
      - '\WDigest\UseLogonCredential'
      - '\WDigest\Negotiate'
      - '\Lsa\DsrmAdminLogonBehavior'
      - '\Lsa\EveryoneIncludesAnonymous'
      - '\Netlogon\Parameters\DisablePasswordChange'
      - '\Netlogon\Parameters\RefusePasswordChange'
      - '\CredentialsDelegation\AllowDefaultCredentials'
      - '\Kerberos\Parameters\AllowTgtSessionKey'
      - '\LanmanWorkstation\Parameters\EnablePlainTextPassword'
    Details:
      - 'DWORD (0x00000001)'
      - 'DWORD (0x00000002)'
  selection_off:
    TargetObject|endswith:
      - '\Lsa\DisableRestrictedAdmin'
      - '\Lsa\LimitBlankPasswordUse'
      - '\MSV1_0\NtlmMinClientSec'
      - '\MSV1_0\RestrictSendingNTLMTraffic'
      - '\Parameters\RequireSecuritySignature'
      - '\Parameters\RestrictNullSessAccess'
      - '\Parameters\RequireSignOrSeal'
      - '\Parameters\LDAPServerIntegrity'
      - '\Kdc\StrongCertificateBindingEnforcement'
      - '\PointAndPrint\RestrictDriverInstallationToAdministrators'
    Details: 'DWORD (0x00000000)'
  selection_credssp:
    TargetObject|endswith: '\CredSSP\Parameters\AllowEncryptionOracle'
    Details: 'DWORD (0x00000002)'
  selection_ldap:
    TargetObject|endswith: '\Parameters\LDAPServerIntegrity'
    Details: 'DWORD (0x00000001)'
  selection_anonymous:
    TargetObject|endswith:
      - '\LanmanServer\Parameters\NullSessionPipes'
      - '\LanmanServer\Parameters\NullSessionShares'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of selection* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Compatibility fixes for old applications
level: medium
---
title: LSASS prepared for credential dumping in the registry
id: cea13bb0-c696-43ec-b4e8-46707c097280
status: test
description: >
  A setting makes Windows write a memory dump of LSASS, or makes LSASS keep plaintext passwords in
  memory.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.hostile
logsource:
  product: windows
  category: registry_set
detection:
  selection_dump:
    TargetObject|contains: '\SilentProcessExit\lsass.exe'
  selection_plaintext:
    TargetObject|endswith: '\WDigest\UseLogonCredential'
    Details: 'DWORD (0x00000001)'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of selection* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Support staff debugging an LSASS crash
level: high
---
title: Crash dumps or debugging enabled for LSASS
id: 71c86628-f04f-4e6c-bb3a-27f824390cba
status: test
description: >
  A setting makes Windows dump LSASS when it crashes, or sets debugging flags for it. The dump
  contains credentials.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\LocalDumps\lsass.exe'
      - '\Image File Execution Options\lsass.exe\GlobalFlag'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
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
  - Support engineers who investigate crashes of LSASS
level: high
---
title: Local account added to the SAM registry hive
id: 8d1d1801-d714-4a35-bd8d-87f5b90d458f
status: test
description: >
  The SAM hive received a new account name. Attackers create local accounts to keep access to a
  host.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  selection:
    TargetObject|contains: '\SAM\Domains\Account\Users\Names\'
  filter_deleted:
    EventType|startswith: Delete
  filter_windows:
    TargetObject|contains:
      - '\Names\defaultuser'
      - '\Names\WDAGUtilityAccount'
      - '\Names\WsiAccount'
      - '\Names\DefaultAccount'
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
  - Software setup
level: low
---
title: Local Administrators group changed in the SAM registry hive
id: 4d84baca-3487-4e6e-855e-6a56e7303e37
status: test
description: >
  The member list of Administrators or Remote Desktop Users was written. The groups are identified
  by RID, which is the same in every language.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\SAM\Domains\Builtin\Aliases\00000220\C'
      - '\SAM\Domains\Builtin\Aliases\0000022B\C'
  condition: selection
falsepositives:
  - Administrators
  - Group Policy that manages local groups
level: low
---
title: 'RID hijacking: account record edited outside LSASS'
id: 630a4e13-8caf-43e7-bb07-b76be2034729
status: test
description: >
  A program other than LSASS wrote an account record in the SAM hive. This can give an ordinary
  account the Administrator's identity.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.hostile
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith: '.exe'
    TargetObject|contains: '\SAM\Domains\Account\Users\0000'
    TargetObject|endswith:
      - '\F'
      - '\V'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\services.exe'
        - '?:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  condition: 1 of selection* and not 1 of trusted_*
falsepositives:
  - Password recovery tools
level: high
---
title: Boot or logon autostart entry outside the Run keys
id: 4b35e020-dba9-452e-b295-d2e2227b5a6b
status: test
description: >
  A program registered a boot-time program, an alternative shell or a similar entry. Windows runs
  these at boot or logon.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\Session Manager\BootExecute'
      - '\Session Manager\SetupExecute'
      - '\CurrentVersion\Windows\Load'
      - '\CurrentVersion\Windows\Run'
      - '\Control\BootVerificationProgram\ImagePath'
      - '\SafeBoot\AlternateShell'
      - '\Wds\rdpwd\StartupPrograms'
      - '\Policies\System\Shell'
  filter_usual:
    Details:
      - '(Empty)'
      - rdpclip
  benign_installed:
    Details|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - '"C:\Program Files\'
      - '"C:\Program Files (x86)\'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\smss.exe'
        - 'C:\Windows\System32\autochk.exe'
        - 'C:\Windows\System32\chkdsk.exe'
        - 'C:\Windows\System32\chkntfs.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  traversal:
    Details|contains: '..'
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: >-
    selection and not 1 of filter_* and (remote_registry or script_host or not 1 of trusted_*) and
    (traversal or not benign_installed)
falsepositives:
  - Software setup
level: medium
---
title: Print monitor added through the spooler
id: e350483a-78fb-4bce-8ad6-f102364d1c7b
status: test
description: >
  The spooler registered a port monitor that is not part of Windows. It loads the DLL as SYSTEM at
  each start.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547.010
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    Image|endswith: '\spoolsv.exe'
    TargetObject|contains: '\Control\Print\Monitors\'
    TargetObject|endswith: '\Driver'
  filter_windows:
    Details:
      - localspl.dll
      - tcpmon.dll
      - usbmon.dll
      - WSDMon.dll
      - APMon.dll
      - AppMon.dll
      - FXSMON.DLL
      - IPPMon.dll
  condition: selection and not filter_windows
falsepositives:
  - Printer and PDF software setup
level: low
---
title: Remote execution service added to the registry
id: b91aff83-1d28-4c39-989a-8c2e7eb6d4b9
status: test
description: >
  The service of PsExec or a similar tool was registered, so a remote user is running commands on
  this host.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\Services\PSEXESVC'
      - '\Services\PAExec'
      - '\Services\RemComSvc'
      - '\Services\winexesvc'
      - '\Services\csexecsvc'
      - '\Services\BTOBTO'
    TargetObject|endswith: '\ImagePath'
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Service registered with a program in an unusual directory
id: 41423957-5056-421c-92f1-1792219091be
status: test
description: >
  A service was set to run a program outside the system and program directories. Services provide
  persistence with SYSTEM rights.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\Services\'
    TargetObject|endswith:
      - '\ImagePath'
      - '\ServiceDll'
    Details|contains: ':\'
  filter_usual:
    Details|re|i: >-
      (?x) ^("|\\\?\?\\)?c:\\(program\ files(\ \(x86\))?|windows|windowsazure|packages\\plugins|
      programdata\\microsoft\\windows\ defender[a-z\ ]*)\\
  writable:
    Details|contains: ['\..\', ':\Windows\Temp\', ':\Windows\Tasks\']
  condition: selection and (writable or not filter_usual)
falsepositives:
  - Software that is installed in its own top-level directory
level: low
---
title: Network share added to the registry
id: 0e1b0bb4-3f54-4616-9d7d-7ca18dbe79f0
status: test
description: >
  The Server service stored a new or changed share. Attackers use shares to move tools and data
  between hosts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\Services\LanmanServer\Shares\'
  filter_permissions:
    TargetObject|contains: '\Shares\Security\'
  condition: selection and not filter_permissions
falsepositives:
  - File and print server administration
level: low
---
title: Inbound firewall rule for remote access added to the registry
id: 6fcedde0-8ffe-4fff-97d2-63abacf5b5ed
status: test
description: >
  An active firewall rule allows inbound connections to a remote access port or to a program in a
  temporary or public directory.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\FirewallPolicy\FirewallRules\'
    Details|contains|all:
      - 'Action=Allow'
      - 'Active=TRUE'
      - 'Dir=In'
  selection_target:
    Details|contains:
      - 'LPort=22|'
      - 'LPort=3389|'
      - 'LPort=4444|'
      - 'LPort=5985|'
      - 'LPort=5986|'
      - '\Users\Public\'
      - '\Temp\'
  condition: all of selection*
falsepositives:
  - Administrators who enable remote management
level: low
