# Audited files and registry keys that provide persistence or remote access.
title: Accessibility binary opened for writing (sticky keys backdoor)
id: 2b2c831a-a9c3-42aa-9146-02e2e7b2a172
status: test
description: >
  A program such as sethc.exe or utilman.exe was opened for writing or deletion. A replacement runs
  as SYSTEM from the logon screen.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.008
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectName|endswith:
      - \System32\sethc.exe
      - \System32\utilman.exe
      - \System32\osk.exe
      - \System32\Magnify.exe
      - \System32\Narrator.exe
      - \System32\DisplaySwitch.exe
      - \System32\AtBroker.exe
    AccessList|contains:
      - '%%4417'
      - '%%1537'
  filter_updates:
    - ProcessName: 'C:\Windows\servicing\TrustedInstaller.exe'
    - ProcessName|startswith: 'C:\Windows\WinSxS\'
      ProcessName|endswith: '\TiWorker.exe'
    - ProcessName|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ProcessName|endswith: '\MsMpEng.exe'
  condition: selection and not filter_updates
falsepositives:
  - Unlikely
level: high
---
title: Run key modified (registry event 4657)
id: 44a54753-d472-49d7-9923-c68923055005
status: test
description: >
  A registry value was set that starts a program at logon. This is the most common persistence
  mechanism.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|contains:
      - \CurrentVersion\Run
      - \CurrentVersion\Policies\Explorer\Run
      - \CurrentVersion\Explorer\User Shell Folders
  condition: selection
falsepositives:
  - Software installation
level: low
---
title: Image File Execution Options debugger set (registry event 4657)
id: 781c28de-c1ab-4740-a21c-e7c39e78914a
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
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|contains:
      - \Image File Execution Options\
      - \SilentProcessExit\
    ObjectValueName:
      - Debugger
      - MonitorProcess
  filter_deleted:
    OperationType: '%%1906'
  condition: selection and not filter_deleted
falsepositives:
  - Developers who debug programs
level: high
---
title: Winlogon shell or userinit changed (registry event 4657)
id: fcdb07d2-bc75-42a2-ab09-70dc24c4c4a0
status: test
description: >
  A program that Winlogon starts at each logon was changed. Attackers use this for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|endswith: \CurrentVersion\Winlogon
    ObjectValueName:
      - Shell
      - Userinit
      - Taskman
  filter_default:
    NewValue:
      - explorer.exe
      - 'C:\Windows\system32\userinit.exe'
      - 'C:\Windows\system32\userinit.exe,'
  condition: selection and not filter_default
falsepositives:
  - Kiosks
level: high
---
title: LSA package added (registry event 4657)
id: 7aba3d1b-804c-458f-a1ea-7cc8889629c9
status: test
description: >
  A security, authentication or notification package was registered. LSASS loads it at the next
  boot, where it can capture passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|contains: \Control\Lsa
    ObjectValueName:
      - Security Packages
      - Authentication Packages
      - Notification Packages
  condition: selection
falsepositives:
  - Smart card and one-time password products
level: high
---
title: Credential protection weakened (registry event 4657)
id: 78d23cd4-fac2-47ec-bce7-3894655bf2cb
status: test
description: >
  A registry value enabled WDigest, LM hashes, Restricted Admin mode or DSRM logons, or disabled LSA
  protection. This prepares credential theft.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
  selection_on:
    ObjectValueName:
      - UseLogonCredential
      - LocalAccountTokenFilterPolicy
      - DsrmAdminLogonBehavior
    NewValue:
      - '1'
      - '2'
  selection_off:
    ObjectValueName:
      - DisableRestrictedAdmin
      - NoLMHash
      - RunAsPPL
    NewValue: '0'
  remote_uac:
    ObjectValueName: LocalAccountTokenFilterPolicy
  condition: selection and 1 of selection_* and not remote_uac
falsepositives:
  - Very old applications
level: high
---
title: Remote UAC disabled (registry event 4657)
id: c72b944e-439a-4b1e-9153-36423f65b4ce
status: test
description: >
  Remote UAC was turned off, so local administrators keep their full rights over the network.
  Setting up WinRM does this, and it also allows pass-the-hash.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
  selection_on:
    ObjectValueName:
      - UseLogonCredential
      - LocalAccountTokenFilterPolicy
      - DsrmAdminLogonBehavior
    NewValue:
      - '1'
      - '2'
  selection_off:
    ObjectValueName:
      - DisableRestrictedAdmin
      - NoLMHash
      - RunAsPPL
    NewValue: '0'
  remote_uac:
    ObjectValueName: LocalAccountTokenFilterPolicy
  condition: selection and 1 of selection_* and remote_uac
falsepositives:
  - WinRM setup
level: low
---
title: Account hidden from the logon screen (registry event 4657)
id: 4bd98ee2-41c9-44d7-907e-544dea256439
status: test
description: >
  An account was added to the SpecialAccounts user list. This conceals a backdoor account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|contains: \Winlogon\SpecialAccounts\UserList
  filter_deleted:
    OperationType: '%%1906'
  condition: selection and not filter_deleted
falsepositives:
  - Service accounts
level: high
---
title: RDP or session shadowing enabled (registry event 4657)
id: aedf6ea7-4d84-45d3-af1c-25653c9096d2
status: test
description: >
  Remote Desktop was enabled, or session shadowing was configured. Attackers do this to gain
  interactive access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
  selection_open:
    ObjectValueName: fDenyTSConnections
    NewValue: '0'
  selection_watch:
    ObjectName|endswith: \Terminal Services
    ObjectValueName: Shadow
  condition: selection and 1 of selection_*
falsepositives:
  - Administrators
level: medium
---
title: Service binary changed (registry event 4657)
id: 27d3d7b2-f9dc-4500-a99b-9f270ee64c72
status: test
description: >
  A service's executable, DLL or failure command was changed. Attackers hijack existing services for
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|re: '(?i)\\(ControlSet\d+|CurrentControlSet)\\Services\\'
    ObjectValueName:
      - ImagePath
      - ServiceDll
      - FailureCommand
  filter_system:
    - ProcessName:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\servicing\TrustedInstaller.exe'
        - 'C:\Windows\System32\drvinst.exe'
    - ProcessName|startswith: 'C:\Windows\WinSxS\'
      ProcessName|endswith: '\TiWorker.exe'
  condition: selection and not filter_system
falsepositives:
  - Software updates
level: medium
---
title: AppInit, AppCert or similar DLL registered (registry event 4657)
id: e0f7b92b-1d0d-4d50-91fa-839284345ab8
status: test
description: >
  A registry value names code that Windows loads into other programs or runs automatically.
  Attackers use these values for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4657
  selection_value:
    ObjectValueName:
      - AppInit_DLLs
      - AppCertDLLs
      - ServerLevelPluginDll
      - SCRNSAVE.EXE
  selection_key:
    ObjectName|endswith:
      - \Microsoft\Netsh
      - \Session Manager\AppCertDlls
      - \Command Processor
  filter_empty:
    NewValue: ''
  filter_screen_saver:
    ObjectValueName: SCRNSAVE.EXE
    NewValue|re|i: '^(c:\\windows\\system32\\)?\w+\.scr$'
  condition: selection and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Legacy software
  - Developer tools
level: medium
---
title: Port proxy configured (registry event 4657)
id: 189ba9ca-4758-4835-a0ea-0131104d1d71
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
  service: security
detection:
  selection:
    EventID: 4657
    ObjectName|contains: \Services\PortProxy\
  filter_deleted:
    OperationType: '%%1906'
  condition: selection and not filter_deleted
falsepositives:
  - Administrators of small networks
level: high
---
title: Hosts file written (file event 4663)
id: 303e88ed-57c4-4e17-b784-9e43b4a3b44b
status: test
description: >
  The hosts file was written. Attackers use it to redirect traffic or block security updates.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1565.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4663
    ObjectName|endswith: \drivers\etc\hosts
    AccessList|contains: '%%4417'
  condition: selection
falsepositives:
  - Administrators
  - Developers
level: medium
---
title: File or registry key permissions changed by a user
id: 4049cecb-d020-443c-9ec6-72a2c96cb7f6
status: test
description: >
  A user changed the permissions of a file, directory or registry key. Attackers do this to gain
  access or to protect their files.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4670
    ObjectType:
      - File
      - Key
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_setup:
    - ProcessName:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\servicing\TrustedInstaller.exe'
  condition: selection and not 1 of filter_*
falsepositives:
  - File server administrators
  - Software installation
level: low
---
title: Windows privilege (user right) granted to an account
id: c070d5fe-87ae-494a-ac9d-9da1c8692107
status: test
description: >
  An account was granted a user right. Some rights allow privilege escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4704
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Database setup
  - Administrators
level: low
---
title: Sensitive Windows privilege (user right) granted to an account
id: 38730dbe-2710-4332-91e1-e8d37a78e1b6
status: test
description: >
  An account was granted a right such as SeDebugPrivilege or SeTcbPrivilege, which allows escalation
  to SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4704
    PrivilegeList|contains:
      - SeTcbPrivilege
      - SeCreateTokenPrivilege
      - SeDebugPrivilege
      - SeLoadDriverPrivilege
      - SeTakeOwnershipPrivilege
      - SeRestorePrivilege
      - SeEnableDelegationPrivilege
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Setup of databases and mail servers
level: medium
---
title: Logon right granted to an account
id: 287486d0-c27a-47a0-863c-381fdfc5e9ed
status: test
description: >
  An account was allowed a type of logon, such as Remote Desktop or service logon, or a restriction
  on it was lifted. Attackers do this to keep access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4717
  selection_deny:
    EventID: 4718
    AccessRemoved|contains: SeDeny
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - Service setup
  - Administrators
level: low
---
title: Sensitive privilege used by a program in a user-writable directory
id: b8758fec-f2f7-4c6f-ae50-3a8d9c9ab5c8
status: test
description: >
  A program in a user directory, or directly in a temporary directory, used the debug, TCB or driver
  privilege. Credential dumpers need these privileges.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4673
      - 4674
    PrivilegeList|contains:
      - SeDebugPrivilege
      - SeTcbPrivilege
      - SeLoadDriverPrivilege
    ProcessName|contains:
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \Desktop\
      - \PerfLogs\
  selection_enabled:
    EventID: 4703
    EnabledPrivilegeList|contains:
      - SeDebugPrivilege
      - SeTcbPrivilege
      - SeLoadDriverPrivilege
    ProcessName|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
  unpacked:
    ProcessName|re|i: '\\Temp\\[^\\]+\\'
  condition: 1 of selection* and not unpacked
falsepositives:
  - Tools that are started from Downloads or the desktop
level: medium
---
title: Sensitive privilege used by an unpacked program
id: 2f5d7f47-642a-4827-8258-44fe3da88a1c
status: test
description: >
  A program in a subdirectory of Temp used the debug, TCB or driver privilege. Installers and
  Windows servicing run from there.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4673
      - 4674
    PrivilegeList|contains:
      - SeDebugPrivilege
      - SeTcbPrivilege
      - SeLoadDriverPrivilege
    ProcessName|contains:
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \Desktop\
      - \PerfLogs\
  selection_enabled:
    EventID: 4703
    EnabledPrivilegeList|contains:
      - SeDebugPrivilege
      - SeTcbPrivilege
      - SeLoadDriverPrivilege
    ProcessName|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
  unpacked:
    ProcessName|re|i: '\\Temp\\[^\\]+\\'
  condition: 1 of selection* and unpacked
falsepositives:
  - Installers
level: low
---
title: Service opened to change its permissions
id: 1fcbbece-5719-4288-80ec-96f94c1f624e
status: test
description: >
  A user changed the permissions of a service, or used a privilege to open it for such a change.
  Attackers hide services or make them writable in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4670
    ObjectType: SERVICE OBJECT
  selection_privilege:
    EventID: 4674
    ObjectType: SERVICE OBJECT
    AccessMask|contains:
      - '%%1539'
      - '%%1540'
  selection_mask:
    EventID: 4674
    ObjectType: SERVICE OBJECT
    AccessMask:
      - '262144'
      - '524288'
      - '786432'
      - '0x40000'
      - '0x80000'
      - '0xc0000'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - Service administration
level: low
---
title: SYSTEM process started from a user's session
id: a7addcf9-c18d-4497-b711-89be32a890d7
status: test
description: >
  A process of an ordinary account started a shell with the token of SYSTEM. This follows the theft
  of a token from a system process.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1134.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4688
    SubjectUserSid|startswith: S-1-5-21-
    TargetLogonId: '0x3e7'
    NewProcessName|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\whoami.exe'
  condition: selection
falsepositives:
  - Administrators who open a SYSTEM shell
level: medium
