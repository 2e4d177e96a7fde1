# Persistence, privilege changes and lateral movement with PowerShell.
title: Service created or modified with PowerShell
id: 3fd883fc-1bd5-472b-bc58-cd4c528fdb95
status: test
description: >
  A script created a service that runs a shell or a program in a user-writable directory, or changed
  a service's program or permissions. Services provide persistence with SYSTEM rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_key:
    ScriptBlockText|contains:
      - \services\
      - 'binpath='
      - 'command='
    ScriptBlockText|re:
      - '(?i)(Set|New)-ItemProperty\b[^\n]*\\services\\[^\n]*(ImagePath|ServiceDll|FailureCom)'
      - '(?i)reg(\.exe)?\s+add\s[^\n]*\\services\\[^\n]*(ImagePath|ServiceDll|FailureCom)'
      - '(?i)sc(\.exe)?\s+(\\\\\S+\s+)?(create|config|failure)\b[^\n]*(binpath|command)='
  selection_new:
    ScriptBlockText|contains: New-Service
    ScriptBlockText|re: '(?i)(^|[;{|(=\n])\s*New-Service\s+[-$@"\w]'
  selection_class:
    ScriptBlockText|contains: Win32_Service
    ScriptBlockText|re: '(?i)(Invoke-WmiMethod|Invoke-CimMethod)[^\n]*(Create|Change)\b'
  selection_module:
    ScriptBlockText|contains:
      - '(New-Service)'
      - '(Set-Service)'
      - '-ItemProperty)'
    ScriptBlockText|re|i: >-
      (?x) \(New-Service\)|\(Set-Service\):[^\n]*"BinaryPathName"|
      \((Set|New)-ItemProperty\)[\s\S]*"(ImagePath|ServiceDll|FailureCommand)"
  selection_change:
    ScriptBlockText|contains:
      - Set-Service
      - sdset
    ScriptBlockText|re|i: >-
      (?x) Set-Service\b[^\n]*[-"](BinaryPathName|SecurityDescriptorSddl)|\bsc(\.exe)?\s+sdset\b
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  suspicious_target:
    ScriptBlockText|re|i: >-
      (?x) \b(cmd|powershell|pwsh)(\.exe)?["']?\s+[-/]|%comspec%|\b(mshta|[wc]script|rundll32)\b|
      \\(Temp|Users\\Public|PerfLogs|Downloads|Desktop)\\|\$env:(temp|tmp|public|appdata)\b|
      ServiceDll|FailureCommand|\scommand=|sdset|SecurityDescriptorSddl|ImagePath|
      \sconfig\s|Set-Service\b[^\n]*BinaryPath
  condition: 1 of selection* and not 1 of filter_* and suspicious_target
falsepositives:
  - Software setup by administrators
level: medium
---
title: Service installed with PowerShell
id: 72e606a5-0f84-4b38-98ef-a9639fcdcf66
status: test
description: >
  A script created a service, and names no shell or user-writable directory. Installers and
  administrators do this, and it also provides persistence.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_key:
    ScriptBlockText|contains:
      - \services\
      - 'binpath='
      - 'command='
    ScriptBlockText|re:
      - '(?i)(Set|New)-ItemProperty\b[^\n]*\\services\\[^\n]*(ImagePath|ServiceDll|FailureCom)'
      - '(?i)reg(\.exe)?\s+add\s[^\n]*\\services\\[^\n]*(ImagePath|ServiceDll|FailureCom)'
      - '(?i)sc(\.exe)?\s+(\\\\\S+\s+)?(create|config|failure)\b[^\n]*(binpath|command)='
  selection_new:
    ScriptBlockText|contains: New-Service
    ScriptBlockText|re: '(?i)(^|[;{|(=\n])\s*New-Service\s+[-$@"\w]'
  selection_class:
    ScriptBlockText|contains: Win32_Service
    ScriptBlockText|re: '(?i)(Invoke-WmiMethod|Invoke-CimMethod)[^\n]*(Create|Change)\b'
  selection_module:
    ScriptBlockText|contains:
      - '(New-Service)'
      - '(Set-Service)'
      - '-ItemProperty)'
    ScriptBlockText|re|i: >-
      (?x) \(New-Service\)|\(Set-Service\):[^\n]*"BinaryPathName"|
      \((Set|New)-ItemProperty\)[\s\S]*"(ImagePath|ServiceDll|FailureCommand)"
  selection_change:
    ScriptBlockText|contains:
      - Set-Service
      - sdset
    ScriptBlockText|re|i: >-
      (?x) Set-Service\b[^\n]*[-"](BinaryPathName|SecurityDescriptorSddl)|\bsc(\.exe)?\s+sdset\b
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  suspicious_target:
    ScriptBlockText|re|i: >-
      (?x) \b(cmd|powershell|pwsh)(\.exe)?["']?\s+[-/]|%comspec%|\b(mshta|[wc]script|rundll32)\b|
      \\(Temp|Users\\Public|PerfLogs|Downloads|Desktop)\\|\$env:(temp|tmp|public|appdata)\b|
      ServiceDll|FailureCommand|\scommand=|sdset|SecurityDescriptorSddl|ImagePath|
      \sconfig\s|Set-Service\b[^\n]*BinaryPath
  condition: 1 of selection* and not 1 of filter_* and not suspicious_target
falsepositives:
  - Software installation
level: low
---
title: Scheduled task created with PowerShell
id: 4b2f5aaa-8931-4a97-b184-b9ddc52bebd7
status: test
description: >
  A script created or changed a scheduled task. Tasks are a common persistence mechanism.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - ScheduledTask
      - ScheduledJob
      - schtasks
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*(Register|New)-Scheduled(Task|TaskAction|Job)\s+[-$@"\w]'
      - '(?i)schtasks(\.exe)?\s+/(create|change)\b'
  selection_module:
    ScriptBlockText|contains:
      - '(Register-ScheduledTask)'
      - '(New-ScheduledTaskAction)'
      - '(Set-ScheduledTask)'
      - '(Register-ScheduledJob)'
      - '.RegisterTaskDefinition('
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: WMI event subscription created with PowerShell
id: af3a083d-2cde-4694-8690-f6f26864a3db
status: test
description: >
  A script created a WMI event consumer or binding. This provides persistence without a file or an
  autostart entry.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - CommandLineEventConsumer
      - ActiveScriptEventConsumer
      - __FilterToConsumerBinding
  creation:
    ScriptBlockText|re|i: >-
      (?x) Set-WmiInstance|New-CimInstance|\bswmi\b|\bncim\b|CreateInstance|SpawnInstance|\.Put\(|
      mofcomp|\bwmic\b[^\n]*\screate\s
  condition: selection and creation
falsepositives:
  - Management software
level: high
---
title: Run key or Startup folder persistence with PowerShell
id: df837fc7-6c72-4a80-b491-f768ff1aa36d
status: test
description: >
  A script wrote to a Run key or the Startup folder, and names a shell, a script or a user-writable
  directory. Malware starts at each logon in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - \CurrentVersion\
      - \Start Menu\
    ScriptBlockText|re:
      - '(?i)(Set|New)-Item(Property)?\b[^\n]*\\CurrentVersion\\(Policies\\Explorer\\)?Run'
      - '(?i)reg(\.exe)?\s+add\s[^\n]*\\CurrentVersion\\(Policies\\Explorer\\)?Run'
      - '(?i)(Copy-Item|Move-Item|Set-Content|CreateShortcut)[^\n]*\\Start Menu\\Programs\\Startup'
  selection_module:
    ScriptBlockText|contains: '-ItemProperty)'
    ScriptBlockText|re|i: >-
      (?x) \((Set|New)-ItemProperty\)[\s\S]*\\CurrentVersion\\(Policies\\Explorer\\)?Run(Once)?\\?"
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  suspicious_target:
    ScriptBlockText|re|i: >-
      (?x) \b(cmd|powershell|pwsh)(\.exe)?["']?\s+[-/]|%comspec%|\b(mshta|[wc]script|rundll32)\b|
      \\(Temp|Users\\Public|PerfLogs|Downloads|Desktop)\\|\$env:(temp|tmp|public|appdata)\b|
      \\AppData\\|\\ProgramData\\[^\\]+\.exe|\.(vbs|js|hta|bat|dll)\b
  condition: 1 of selection* and not 1 of filter_* and suspicious_target
falsepositives:
  - Software installation
level: medium
---
title: Program added to a Run key or the Startup folder with PowerShell
id: e9de7503-4c72-400e-a973-01ba4e91b893
status: test
description: >
  A script made a program start at logon, and names no shell or user-writable directory. Installers
  do this, and it also provides persistence.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1547.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - \CurrentVersion\
      - \Start Menu\
    ScriptBlockText|re:
      - '(?i)(Set|New)-Item(Property)?\b[^\n]*\\CurrentVersion\\(Policies\\Explorer\\)?Run'
      - '(?i)reg(\.exe)?\s+add\s[^\n]*\\CurrentVersion\\(Policies\\Explorer\\)?Run'
      - '(?i)(Copy-Item|Move-Item|Set-Content|CreateShortcut)[^\n]*\\Start Menu\\Programs\\Startup'
  selection_module:
    ScriptBlockText|contains: '-ItemProperty)'
    ScriptBlockText|re|i: >-
      (?x) \((Set|New)-ItemProperty\)[\s\S]*\\CurrentVersion\\(Policies\\Explorer\\)?Run(Once)?\\?"
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  suspicious_target:
    ScriptBlockText|re|i: >-
      (?x) \b(cmd|powershell|pwsh)(\.exe)?["']?\s+[-/]|%comspec%|\b(mshta|[wc]script|rundll32)\b|
      \\(Temp|Users\\Public|PerfLogs|Downloads|Desktop)\\|\$env:(temp|tmp|public|appdata)\b|
      \\AppData\\|\\ProgramData\\[^\\]+\.exe|\.(vbs|js|hta|bat|dll)\b
  condition: 1 of selection* and not 1 of filter_* and not suspicious_target
falsepositives:
  - Software installation
level: low
---
title: PowerShell profile modified by a script
id: 3f4a706f-7471-4526-86f9-03a0b4e7f5e3
status: test
description: >
  A script wrote to a PowerShell profile, which runs whenever PowerShell starts. Attackers use it
  for persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.013
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - profile
    ScriptBlockText|re:
      - '(?i)(Add-Content|Set-Content|Out-File|>>?)\s*(-Path\s+)?\$profile'
      - '(?i)(Add-Content|Set-Content|Out-File|Copy-Item)[^\n]*Microsoft\.PowerShell_profile\.ps1'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Users customizing their shell
level: medium
---
title: IFEO debugger or accessibility backdoor set with PowerShell
id: 7de173ec-7b27-4f0a-9233-8590862f2761
status: test
description: >
  A script set a debugger in Image File Execution Options or replaced an accessibility program. This
  runs the attacker's program instead of the original.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.012
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Image File Execution Options
      - sethc
      - utilman
      - osk
      - magnify
      - narrator
    ScriptBlockText|re:
      - '(?i)((Set|New)-Item(Property)?|reg(\.exe)?\s+add)\b[^\n]*Image File Execution Options'
      - '(?i)(Copy-Item|Move-Item|\bcp|\bcopy)\b[^\n]*\\(sethc|utilman|osk|magnify|narrator)\.exe'
  # The same key holds exploit mitigations and priorities, which start no program.
  redirection:
    ScriptBlockText|re|i: >-
      (?x) Debugger|GlobalFlag|VerifierDlls|\b(sethc|utilman|osk|magnify|narrator)\.exe
  condition: selection and redirection
falsepositives:
  - Developers who debug programs
level: high
---
title: COM hijack or DLL registration with PowerShell
id: d3308d57-0e13-49da-bdfc-e2c19118e658
status: test
description: >
  A script registered a DLL as a COM server, AppInit DLL, LSA package or netsh helper. Windows then
  loads it automatically.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - InprocServer32
      - AppInit_DLLs
      - AppCertDlls
      - CryptSIPDll
      - Packages
      - add helper
    ScriptBlockText|re:
      - '(?i)((Set|New)-Item(Property)?|reg(\.exe)?\s+add)\b[^\n]*(InprocServer32|CryptSIPDll)'
      - '(?i)((Set|New)-Item(Property)?|reg(\.exe)?\s+add)\b[^\n]*(AppInit_DLLs|AppCertDlls)'
      - '(?i)((Set|New)-Item(Property)?|reg(\.exe)?\s+add)\b[^\n]*(Security|Notification) Packages'
      - '(?i)netsh(\.exe)?\s+add\s+helper'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Software installation
level: medium
---
title: UAC bypass with PowerShell
id: aebf5d23-9593-464d-b19d-a336d311b4c3
status: test
description: >
  A script wrote a handler in the user's registry that an auto-elevating Windows program executes.
  This gains administrator rights without a prompt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: \command
    ScriptBlockText|re|i: >-
      (?x) (HKCU|HKEY_CURRENT_USER|HKU|HKEY_USERS)[^\n]*
      \\(ms-settings|mscfile|exefile|Folder|AppX82a6\w+)\\shell\\(open|runas)\\command
  writing:
    ScriptBlockText|re|i: '\b(New|Set)-Item|\breg(\.exe)?\s+add\b|\.SetValue\(|CreateSubKey'
  condition: selection and writing
falsepositives:
  - Unlikely
level: high
---
title: Credential protection weakened with PowerShell
id: 95a930b7-7511-44cf-b26a-91a76104ff86
status: test
description: >
  A script enabled WDigest, Restricted Admin mode or DSRM logons, or disabled LSA protection. This
  prepares credential theft.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - UseLogonCredential
      - DisableRestrictedAdmin
      - LocalAccountTokenFilterPolicy
      - DsrmAdminLogonBehavior
      - RunAsPPL
  selection_write:
    ScriptBlockText|re:
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*(UseLogonCred|TokenFilterPol)[^\n]*\s1\b'
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*(DisableRestrictedAd|RunAsPPL)[^\n]*\s0\b'
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*DsrmAdminLogonB[^\n]*\s[12]\b'
  benign_read:
    ScriptBlockText|re: '(?i)Get-ItemProperty[^\n]*-(eq|ne)\s'
  writing:
    ScriptBlockText|contains:
      - Set-ItemProperty
      - New-ItemProperty
      - Remove-ItemProperty
      - ' add '
  exposes_secrets:
    ScriptBlockText|contains:
      - UseLogonCredential
      - DisableRestrictedAdmin
      - DsrmAdminLogonBehavior
      - RunAsPPL
  condition: selection and selection_write and (writing or not benign_read) and exposes_secrets
falsepositives:
  - Very old applications
level: high
---
title: Remote UAC disabled with PowerShell
id: c035a892-40fe-467e-82d6-d1378d910d04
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
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - UseLogonCredential
      - DisableRestrictedAdmin
      - LocalAccountTokenFilterPolicy
      - DsrmAdminLogonBehavior
      - RunAsPPL
  selection_write:
    ScriptBlockText|re:
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*(UseLogonCred|TokenFilterPol)[^\n]*\s1\b'
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*(DisableRestrictedAd|RunAsPPL)[^\n]*\s0\b'
      - '(?i)(-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*DsrmAdminLogonB[^\n]*\s[12]\b'
  benign_read:
    ScriptBlockText|re: '(?i)Get-ItemProperty[^\n]*-(eq|ne)\s'
  writing:
    ScriptBlockText|contains:
      - Set-ItemProperty
      - New-ItemProperty
      - Remove-ItemProperty
      - ' add '
  exposes_secrets:
    ScriptBlockText|contains:
      - UseLogonCredential
      - DisableRestrictedAdmin
      - DsrmAdminLogonBehavior
      - RunAsPPL
  condition: selection and selection_write and (writing or not benign_read) and not exposes_secrets
falsepositives:
  - WinRM setup
level: low
---
title: Registry access through WMI in PowerShell
id: 5faab0a5-4eab-486d-ab24-8f011f51cdf9
status: test
description: >
  A script used the StdRegProv WMI class, which can read and write the registry of remote hosts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: StdRegProv
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Inventory tools
  - Management software
level: low
---
title: ACL backdoor for remote registry, WMI or WinRM set with PowerShell
id: 09e74a27-456c-40e4-b5fa-470518e698d9
status: test
description: >
  A script granted remote access to the registry, WMI or PowerShell remoting. The attacker can later
  read secrets without administrator rights.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - RegBackdoor
      - Set-RemoteWMI
      - Set-RemotePSRemoting
      - Get-RemoteMachineAccountHash
      - Get-RemoteLocalAccountHash
  selection_key:
    ScriptBlockText|contains: 'Control\SecurePipeServers\winreg'
    ScriptBlockText|re|i: 'Set-Acl|SetAccessControl|SetSecurityDescriptor'
  condition: 1 of selection*
falsepositives:
  - Unlikely
level: high
---
title: Account created with PowerShell
id: c65c36c6-ccc5-487d-b298-b0ebfb54e819
status: test
description: >
  A script created a local or domain account. Attackers create accounts to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - New-LocalUser
      - New-ADUser
      - /add
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*New-(LocalUser|ADUser)\s+[-$@"\w]'
      - '(?i)\bnet1?(\.exe)?\s+users?\s[^\n]*/add'
  selection_module:
    ScriptBlockText|contains:
      - '(New-LocalUser)'
      - '(New-ADUser)'
      - '(New-ADComputer)'
      - New-ADComputer -
      - '.Create("User",'
      - '.Create(''User'','
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: Group member added with PowerShell
id: 6ada4ae0-9b6a-4179-bfbd-9e498b080dd2
status: test
description: >
  A script added an account to a group. This can be privilege escalation or persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - GroupMember
      - /add
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*Add-(LocalGroupMember|ADGroupMember|ADPrincipalGroupMembership)\s+[-$@"\w]'
      - '(?i)\bnet1?(\.exe)?\s+(local)?group\s[^\n]*/add'
  selection_module:
    ScriptBlockText|contains:
      - '(Add-LocalGroupMember)'
      - '(Add-ADGroupMember)'
      - '(Add-ADPrincipalGroupMembership)'
      - '.Add("WinNT://'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: Risky Active Directory account or ACL change with PowerShell
id: a271ab0d-4b16-4a79-9a31-8d01f79e3138
status: test
description: >
  A script disabled pre-authentication, enabled delegation, added an SPN or changed directory
  permissions. These changes enable account takeover.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Set-AD
      - Acl
      - Set-Domain
      - New-MachineAccount
      - Whisker
      - Add-ADDBSidHistory
    ScriptBlockText|re:
      - '(?i)Set-AD\w+[^\n]*-(DoesNotRequirePreAuth|TrustedForDelegation|TrustedToAuth)'
      - '(?i)Set-AD\w+[^\n]*-(PrincipalsAllowedToDelegate|ServicePrincipalNames)'
      - '(?i)Set-AD\w+[^\n]*-(AllowReversiblePassword|PasswordNotRequired|KerberosEncryptionType)'
      - '(?i)(Add-DomainObjectAcl|Add-ObjectAcl|Set-DomainObject|Set-DomainUserPassword)\b'
      - '(?i)(New-MachineAccount|Whisker|Add-ADDBSidHistory)\b'
      - '(?i)dsacls(\.exe)?\s[^\n]*/G\s'
  selection_module:
    ScriptBlockText|contains: '(Set-AD'
    ScriptBlockText|re|i: >-
      (?x) \(Set-AD\w+\):[^\n]*"(DoesNotRequirePreAuth|TrustedForDelegation|TrustedToAuth|
      PrincipalsAllowedToDelegate|ServicePrincipalNames|AllowReversiblePassword|PasswordNotRequired)
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators setting up a service
level: medium
---
title: Outbound PowerShell remoting
id: 25a865e4-09a4-4889-bb5d-2736c9958b02
status: test
description: >
  A script opened a session or ran a command on another host. Attackers use remoting for lateral
  movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - '-ComputerName'
      - '-Cn'
      - '-VMName'
      - '-HostName'
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*(Enter-PSSession|New-PSSession)\b[^\n]*\s-(Computer|VM|Host)Name\b'
      - '(?i)(^|[;{|(=\n])\s*(Invoke-Command|icm)\b[^\n]*\s-(ComputerName|Cn|VMName|HostName)\b'
  selection_module:
    ScriptBlockText|contains:
      - '-PSSession)'
      - '(Invoke-Command)'
    ScriptBlockText|re|i: '\((Invoke-Command|(Enter|New)-PSSession)\):[^\n]*"ComputerName"'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators
  - Management software
level: low
---
title: DCOM lateral movement with PowerShell
id: 115e2265-36fc-4908-92fb-bd3c3d401874
status: test
description: >
  A script instantiated a COM object such as MMC20.Application on another host. Attackers run remote
  commands through these objects.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_type:
    ScriptBlockText|contains:
      - GetTypeFromProgID
      - GetTypeFromCLSID
  selection_class:
    ScriptBlockText|contains:
      - MMC20.Application
      - ShellWindows
      - ShellBrowserWindow
      - 9BA05972-F6A8-11CF-A442-00A0C90A8F39
      - C08AFD90-F2A1-11D1-8455-00A0C91F3880
      - 49B2791A-B1AE-4C90-9B8E-E860BA07F889
      - Excel.Application
      - Outlook.Application
      - Visio.Application
  selection_machine:
    ScriptBlockText|re: '(?i)GetTypeFrom(ProgID|CLSID)\([^)]+,[^)]+\)'
  selection_tool:
    ScriptBlockText|contains: Invoke-DCOM
  condition: (selection_type and selection_class and selection_machine) or selection_tool
falsepositives:
  - Unlikely
level: high
---
title: Process created through WMI with PowerShell
id: f2f0ea8e-b326-49e2-aee9-7b654744822f
status: test
description: >
  A script started a local or remote process through WMI. Attackers use this for lateral movement
  and to hide the parent process.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: Win32_Process
    ScriptBlockText|re: '(?i)(Invoke-WmiMethod|Invoke-CimMethod|\[wmiclass\])[\s\S]*\bCreate\b'
  selection_old:
    ScriptBlockText|contains: wmic
    ScriptBlockText|re: '(?i)wmic(\.exe)?\s[^\n]*process\s+call\s+create'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Management software
level: medium
---
title: 'PrintDemon: printer port that points to a file (CVE-2020-1048)'
id: bc27e424-68a3-49cf-b225-7d421a041aed
status: test
description: >
  A script added a printer port that is a program or a file in System32. The spooler writes to it as
  SYSTEM, which can plant a DLL.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1574.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Add-PrinterPort
    ScriptBlockText|re:
      - '(?i)Add-PrinterPort\b[^\n]*(\.(dll|exe)\b|:\\Windows\\System32\\)'
      - '(?i)Add-PrinterPort\)[\s\S]*"Name"; value="[^"]*(\.(dll|exe)\b|:\\Windows\\System32\\)'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: RDP or session shadowing enabled with PowerShell
id: 4790c945-0407-408c-bbe6-92a17f095c9c
status: test
description: >
  A script configured or started the shadowing of Remote Desktop sessions, possibly after enabling
  Remote Desktop. Attackers use it to spy on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - fDenyTSConnections
      - Terminal Services
      - mstsc
    ScriptBlockText|re:
      - '(?i)(Set|New)-ItemProperty[^\n]*fDenyTSConnections[^\n]*\s0\b'
      - '(?i)reg(\.exe)?\s+add[^\n]*fDenyTSConnections[^\n]*\s0\b'
      - '(?i)Terminal Services[^\n]*-Name\s+["'']?Shadow\b'
      - '(?i)mstsc(\.exe)?\s[^\n]*/shadow'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  shadowing:
    ScriptBlockText|re|i: '\bShadow\b'
  condition: selection and not 1 of filter_* and shadowing
falsepositives:
  - Administrators
level: medium
---
title: Remote Desktop enabled with PowerShell
id: 32f99864-ad53-4e84-a7ad-9aaab640b5f5
status: test
description: >
  A script enabled Remote Desktop. Provisioning scripts do this, as do attackers who want
  interactive access.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - fDenyTSConnections
      - Terminal Services
      - mstsc
    ScriptBlockText|re:
      - '(?i)(Set|New)-ItemProperty[^\n]*fDenyTSConnections[^\n]*\s0\b'
      - '(?i)reg(\.exe)?\s+add[^\n]*fDenyTSConnections[^\n]*\s0\b'
      - '(?i)Terminal Services[^\n]*-Name\s+["'']?Shadow\b'
      - '(?i)mstsc(\.exe)?\s[^\n]*/shadow'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  shadowing:
    ScriptBlockText|re|i: '\bShadow\b'
  condition: selection and not 1 of filter_* and not shadowing
falsepositives:
  - Provisioning
level: low
---
title: Port forwarding set up with PowerShell
id: e9f336d0-c670-413d-9eb0-db14866f8f76
status: test
description: >
  A script created a port proxy or an SSH tunnel. Attackers use these to pivot into other networks.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1090.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - portproxy
      - plink
      - ssh
    ScriptBlockText|re:
      - '(?i)netsh(\.exe)?\s+interface\s+portproxy\s+add'
      - '(?i)(plink|ssh)(\.exe)?\s[^\n]*\s-[LRD]\s*\d'
  condition: selection
falsepositives:
  - Administrators of small networks
level: high
---
title: Hosts file modified with PowerShell
id: 31178ec6-2c35-4221-b284-8901057ff0a3
status: test
description: >
  A script wrote to the hosts file. Attackers use it to redirect traffic or block security updates.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1565.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - \etc\hosts
    ScriptBlockText|re: '(?i)(Add-Content|Set-Content|Out-File|>>)[^\n]*drivers\\etc\\hosts'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Developers
level: low
---
title: File, registry or service permissions changed with PowerShell
id: 83f5a7c9-a774-4ba6-a063-b20721a4592f
status: test
description: >
  A script changed the permissions of a file, registry key or service. Attackers do this to gain
  access or to hide a service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Set-Acl
      - icacls
      - takeown
      - sdset
      - SecurityDescriptorSddl
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*Set-Acl\s+[-$''"\w]'
      - '(?i)\bicacls(\.exe)?\s[^\n]*/(grant|setowner|reset)'
      - '(?i)\btakeown(\.exe)?\s+/f'
      - '(?i)\bsc(\.exe)?\s+sdset\b'
      - '(?i)Set-Service\b[^\n]*-SecurityDescriptorSddl'
  selection_module:
    ScriptBlockText|contains: '(Set-Acl)'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: Exchange transport agent installed or xp_cmdshell used in PowerShell
id: 5cb65445-9822-49e1-a819-02fc561f3637
status: test
description: >
  A script installed an Exchange transport agent or used SQL Server's command execution. Both can
  serve as server backdoors.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Install-TransportAgent
  selection_sql:
    ScriptBlockText|contains: [xp_cmdshell, sp_OACreate]
    ScriptBlockText|re|i:
      - '(exec(ute)?\s+(@\w+\s*=\s*)?[\w.]*|\.)(xp_cmdshell|sp_OACreate)'
      - '(xp_cmdshell|sp_OACreate)\s+N?["''$@]'
      - 'xp_cmdshell["'']+\s*,\s*["'']*1'
  condition: 1 of selection*
falsepositives:
  - Setup of software that needs these features
level: high
---
title: Print monitor, time provider or LSA package registered with PowerShell
id: 2dd1641a-e718-4045-b3cb-fe6da96f5518
status: test
description: >
  A script registered a DLL or command that Windows loads at boot or logon. Attackers use these
  locations because they are checked less often than Run keys.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1547
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - '\Print\Monitors'
      - '\Print Processors'
      - '\TimeProviders'
      - '\Active Setup\'
      - '\Winlogon'
      - Security Packages
      - Authentication Packages
    ScriptBlockText|re|i: >-
      (?x)
      ((Set|New)-Item(Property)?|reg(\.exe)?\s+add)\b[^\n]*(\\Print\\Monitors|\\Print\sProcessors|
      \\TimeProviders[^\n]*DllName|\\Active\sSetup\\[^\n]*StubPath|\\Winlogon[^\n]*\b(Userinit|Shell)\b|
      (Security|Authentication)\sPackages)
  selection_api:
    ScriptBlockText|contains: winspool
    ScriptBlockText|re|i: '\b(AddMonitor|AddPrintProcessor)[AW]?\b'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Printer and authentication software setup
level: medium
---
title: Network share created with PowerShell
id: c0398c8a-428c-48e0-b234-021be3f1d4a2
status: test
description: >
  A script shared a directory or mapped an administrative share. Attackers use shares to move tools
  and data between hosts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - New-SmbShare
      - Grant-SmbShareAccess
    ScriptBlockText|re|i: '(^|[;{|(=\n])\s*(New-SmbShare|Grant-SmbShareAccess)[\s)]'
  selection_map:
    ScriptBlockText|contains:
      - '\C$'
      - '\ADMIN$'
    ScriptBlockText|re|i: '(New-PSDrive|New-SmbMapping|Copy-Item|net\s+use)\b[^\n]*\\(C|ADMIN)\$'
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - File server administration
level: low
---
title: OpenSSH server installed or started with PowerShell
id: 18f3ff17-da55-4cdb-9b69-0c497651c970
status: test
description: >
  A script installed or started the OpenSSH server. It gives remote shell access that is often not
  monitored on Windows.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - OpenSSH.Server
      - sshd
    ScriptBlockText|re|i: >-
      (?x) Add-WindowsCapability\b[^\n]*OpenSSH\.Server|(Start|Set)-Service\b[^\n]*\bsshd\b
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Administrators who manage Windows over SSH
level: low
---
title: Group Policy object modified with PowerShell
id: efccbd94-40af-495a-82f5-6cc41ef313d9
status: test
description: >
  A script created, linked or changed a Group Policy object. A policy can run code on every computer
  that it applies to.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - New-GP
      - Set-GP
    ScriptBlockText|re|i: >-
      (?x)
      (^|[;{|(=\n])\s*(New-GP(O|Link|OImmediateTask)|Set-GP(Link|Permissions?|(Pref)?RegistryValue))
      [\s)]
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\IMECache\'
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Group Policy administration
level: low
