# PowerShell commands that disable protections, remove evidence or prevent recovery.
title: AMSI bypass in PowerShell
id: 5156eb45-2dd8-42f6-b1ab-d5a5422e981a
status: test
description: >
  A script references internals of the Antimalware Scan Interface. Attackers patch them so that
  later scripts are not scanned.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - amsiInitFailed
      - AmsiUtils
  # Programs that submit content for scanning use the same names, but patch nothing.
  selection_patch:
    ScriptBlockText|contains: [AmsiScanBuffer, AmsiOpenSession, amsiContext, amsiSession, amsi.dll]
    ScriptBlockText|re|i: >-
      (?x) GetProcAddress|LoadLibrary|VirtualProtect|WriteProcessMemory|GetField|NonPublic|
      Marshal\]::(Copy|Write)
  condition: 1 of selection*
falsepositives:
  - Unlikely
level: high
---
title: PowerShell logging or ETW disabled by a script
id: 29e6da7a-3f6a-4019-a4d8-3bf49cdf7399
status: test
description: >
  A script disabled script block logging, transcription or PowerShell's ETW provider. This hides
  later activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - PSEtwLogProvider
      - EtwEventWrite
      - cachedGroupPolicySettings
  selection_policy:
    ScriptBlockText|contains:
      - EnableScriptBlockLogging
      - EnableModuleLogging
      - EnableTranscripting
    ScriptBlockText|re:
      - '(?i)(Set|New)-ItemProperty[^\n]*Enable(Script|Module|Transcr)\w+[^\n]*\s0\b'
      - '(?i)reg(\.exe)?\s+add[^\n]*Enable(Script|Module|Transcr)\w+[^\n]*\s0\b'
  condition: 1 of selection*
falsepositives:
  - Unlikely
level: high
---
title: Defender disabled with PowerShell
id: 710c5565-0f78-4589-a9ec-1808e837ec87
status: test
description: >
  A script disabled a Microsoft Defender protection or set it to allow threats. Attackers do this
  before running malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - MpPreference
      - Defender
      - MpCmdRun
      - DisableAntiSpyware
    ScriptBlockText|re:
      - '(?i)MpPreference[^\n]*-Disable\w+\s+(\$true|1\b|true)'
      - '(?i)MpPreference[^\n]*DefaultAction\w*\s+(6|9|Allow|NoAction)\b'
      - '(?i)MpPreference[\s\S]*name="Disable\w+"; value="(True|1)"'
      - '(?i)MpPreference[\s\S]*DefaultAction"; value="(Allow|NoAction|6|9)"'
      - '(?i)MpPreference[^\n]*-(MAPSReporting|SubmitSamplesConsent)\s+(0|2|Disabled|NeverSend)\b'
      - '(?i)(Uninstall-WindowsFeature|Disable-WindowsOptionalFeature)[^\n]*Defender'
      - '(?i)MpCmdRun(\.exe)?["'']?\s+-RemoveDefinitions'
      - '(?i)((Set|New)-ItemProperty|reg(\.exe)?\s+add)[^\n]*DisableAntiSpyware[^\n]*\s1\b'
  # These switches only schedule scans or limit their load.
  scheduling:
    ScriptBlockText|re|i: '[-"]Disable(Catchup|CpuThrottle|RestorePoint|PrivacyMode)'
  protection:
    ScriptBlockText|re|i: >-
      (?x) Disable(Realtime|Behavior|IOAV|Script|Block|Anti|Intrusion|Archive|Tamper)|DefaultAction|
      MAPSReporting|SubmitSamples|RemoveDefinitions|Windows(Optional)?Feature
  condition: selection and (protection or not scheduling)
falsepositives:
  - Installation of another antivirus product
level: high
---
title: Broad or risky Defender exclusion added with PowerShell
id: 91179e98-e418-4da9-8033-0fa28c3a0c44
status: test
description: >
  A script excluded a drive, user-writable directory, process or file type from Microsoft Defender.
  Malware can run there undetected.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - MpPreference
    ScriptBlockText|re:
      - '(?i)(Add|Set)-MpPreference[^\n]*-Exclusion'
      - '(?i)\((Add|Set)-MpPreference\)[\s\S]*name="Exclusion'
  selection_broad: # user-writable directories, whole drives and processes
    ScriptBlockText|re: '(?i)([A-Za-z]:\\?[''"\s=,)]|[A-Za-z]:\\?$|\\Users|\\ProgramData|\\Windows(\\|["'']|$| =)|\\PerfLogs|\\Temp|%|\$env|\.(exe|dll|ps1)|\\(Extensions|Processes|IpAddresses)\\|-Exclusion(Extension|Process|IpAddress))'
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
  condition: selection and selection_broad and not 1 of filter_*
falsepositives:
  - Vendor-recommended exclusions for databases and mail servers
level: medium
---
title: Defender path exclusion added with PowerShell
id: 46d7cd5f-cdc6-5df8-ad98-12b97e0ae1bc
status: test
description: >
  A script excluded a directory from Microsoft Defender scans. Malware can run there undetected.
references:
  - T1562.001
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - MpPreference
    ScriptBlockText|re:
      - '(?i)(Add|Set)-MpPreference[^\n]*-ExclusionPath'
  condition: selection
falsepositives:
  - Developers
  - Setup of databases and mail servers
level: low
---
title: Security or logging service stopped with PowerShell
id: 3d0cc31b-16ca-4c63-a8a0-def6f63d9d09
status: test
description: >
  A script stopped, disabled or deleted Defender, the firewall, Sysmon or the event log service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - WinDefend
      - Sense
      - MpsSvc
      - EventLog
      - wscsvc
      - Sysmon
    ScriptBlockText|re:
      - '(?i)(Stop|Set|Remove)-Service\b[^\n]*\b(WinDefend|Sense|MpsSvc|EventLog|wscsvc|Sysmon)'
      - '(?i)\bsc(\.exe)?\s+(stop|config|delete)\s+(WinDefend|Sense|MpsSvc|EventLog|wscsvc|Sysmon)'
      - '(?i)\bnet1?(\.exe)?\s+stop\s+(WinDefend|Sense|WdNisSvc|MpsSvc|EventLog|wscsvc|Sysmon)'
  benign_start:
    ScriptBlockText|re: '(?i)(Running|Automatic|start=\s*auto)'
  stopping:
    ScriptBlockText|contains: [Stop-Service, Remove-Service, Disabled, Stopped, ' stop ',
      ' delete ']
  condition: selection and (stopping or not benign_start)
falsepositives:
  - Troubleshooting
level: high
---
title: Windows Firewall disabled with PowerShell
id: 46a5ad07-cc4d-4678-8440-86cdcd8cfaaa
status: test
description: >
  A script turned off a firewall profile, which exposes every listening service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - NetFirewallProfile
      - netsh
    ScriptBlockText|re:
      - '(?i)Set-NetFirewallProfile\b[^\n]*-Enabled\s+["'']?(False|\$false|0)\b'
      - '(?i)Set-NetFirewallProfile\)[\s\S]*name="Enabled"; value="False"'
      - '(?i)netsh(\.exe)?\s+advfirewall\s+set\s+\w+\s+state\s+off'
      - '(?i)netsh(\.exe)?\s+firewall\s+set\s+opmode\s+(mode=)?disable'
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
  - Troubleshooting
level: medium
---
title: Windows Firewall rule added with PowerShell
id: a1d434e6-4f4b-4e4a-ae4a-089417f2aa83
status: test
description: >
  A script added a firewall rule. Attackers open ports for remote access or block security products.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - New-NetFirewallRule
      - netsh
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*New-NetFirewallRule\s+-'
      - '(?i)netsh(\.exe)?\s+advfirewall\s+firewall\s+add\s+rule'
  selection_module:
    ScriptBlockText|contains:
      - '(New-NetFirewallRule)'
      - '(Enable-NetFirewallRule)'
      - '(Set-NetFirewallRule)'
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
  - Deployment scripts
level: low
---
title: Event log cleared with PowerShell
id: a30a20bf-8e80-45cd-b030-b14dc731627a
status: test
description: >
  A script cleared or removed an event log. Attackers do this to remove evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - EventLog
      - wevtutil
      - WinEvent
    ScriptBlockText|re:
      - '(?i)(^|[;{|(=\n])\s*(Clear|Remove)-EventLog\b'
      - '(?i)wevtutil(\.exe)?["'']?\s+(cl|clear-log)\b'
      - '(?i)EventLogSession[^\n]*\.ClearLog\('
      - '(?i)Clear-WinEvent'
      - '(?i)CommandInvocation\((Clear|Remove)-EventLog\)'
  condition: selection
falsepositives:
  - Computer provisioning
level: high
---
title: PowerShell history cleared or disabled
id: 44eca972-fad9-404d-8c96-f579b7cf6a6d
status: test
description: >
  The PowerShell command history was deleted or turned off. Attackers do this to hide their
  commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - History
    ScriptBlockText|re:
      - '(?i)\b(Remove-Item|rm|del|Clear-Content)\b[^\n]*(ConsoleHost_history|HistorySavePath)'
      - '(?i)Set-PSReadLineOption[^\n]*(SaveNothing|HistorySavePath)'
      - '(?i)(^|[;(\n])\s*Clear-History\b'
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
  - Users who typed a password by mistake
level: medium
---
title: Timestomping with PowerShell
id: 6ed99031-bcf1-494f-8f5b-caa83d9130a0
status: test
description: >
  A script changed a file's timestamps. This hides a planted or modified file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - CreationTime
      - LastWriteTime
      - LastAccessTime
    ScriptBlockText|re:
      - '(?i)\.(CreationTime|LastWriteTime|LastAccessTime)(Utc)?\s*=\s*[^=]'
      - '(?i)Set-ItemProperty[^\n]*-Name\s+["'']?(CreationTime|LastWriteTime|LastAccessTime)'
      - '(?i)SetLastWriteTime|SetCreationTime'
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
  - Scripts that preserve timestamps when copying
level: medium
---
title: System time changed with PowerShell
id: 0c5f062f-aee4-470c-93e8-ec025ab40efe
status: test
description: >
  A script changed the system clock. This falsifies the timestamps of later events.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Set-Date
    ScriptBlockText|re: '(?i)(^|[;(\n])\s*Set-Date\b'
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
  - Hosts without a time server
level: low
---
title: Auditing disabled with PowerShell
id: 3262e9b6-d1e3-4894-8db2-4a6bebaf7508
status: test
description: >
  A script disabled the audit policy or an event log, or shrank a log. This hides later activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - auditpol
      - wevtutil
      - Limit-EventLog
    ScriptBlockText|re:
      - '(?i)auditpol(\.exe)?["'']?\s+/(clear|remove)'
      - '(?i)auditpol(\.exe)?["'']?\s+/set[^\n]*:disable'
      - '(?i)wevtutil(\.exe)?["'']?\s+(sl|set-log)[^\n]*/e(nabled)?:false'
      - '(?i)Limit-EventLog[^\n]*MaximumSize\s+64KB'
  condition: selection
falsepositives:
  - Administrators reducing log volume
level: high
---
title: Alternate data stream written with PowerShell
id: 31894d9a-12bc-4019-ab7a-ecff7ae8238a
status: test
description: >
  A script wrote to an NTFS alternate data stream, which does not appear in directory listings.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - '-Stream'
    ScriptBlockText|re: '(?i)(Set-Content|Add-Content|Out-File)\b[^\n]*-Stream\s+(?:["'']?)[^Z\s]'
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
  - Scripts that set a file's zone identifier
level: low
---
title: Root certificate installed with PowerShell
id: 565ff1b1-c561-4304-a19f-5062e1f5c887
status: test
description: >
  A script added a trusted root certificate. Its owner can intercept TLS and sign code that the host
  trusts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Certificate
      - certutil
    ScriptBlockText|re:
      - '(?i)Import-(Pfx)?Certificate\b[^\n]*Cert:\\?\w*\\Root'
      - '(?i)certutil(\.exe)?\s+[^\n]*-addstore\s+[^\n]*root'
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
  - Corporate certificates
level: low
---
title: Shadow copies or backups deleted with PowerShell
id: 94011663-90cd-49c4-8be1-03f565f8a45f
status: test
description: >
  A script deleted shadow copies or backups, or disabled recovery. Ransomware does this before
  encryption.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Win32_Shadowcopy
      - vssadmin
      - wbadmin
      - bcdedit
      - Disable-ComputerRestore
    ScriptBlockText|re:
      - '(?i)Win32_Shadowcopy[\s\S]*(\.Delete\(|Remove-WmiObject|Remove-CimInstance)'
      - '(?i)vssadmin(\.exe)?\s+(delete\s+shadows|resize\s+shadowstorage)'
      - '(?i)wbadmin(\.exe)?\s+delete\s+(catalog|systemstatebackup|backup)'
      - '(?i)bcdedit(\.exe)?[^\n]*(recoveryenabled\s+no|ignoreallfailures)'
      - '(?i)Disable-ComputerRestore'
  destroys:
    ScriptBlockText|re|i: >-
      (?x) Win32_Shadowcopy|delete\s+(shadows|catalog|systemstatebackup|backup)|recoveryenabled|
      ignoreallfailures|maxsize=\d{3}MB
  condition: selection and destroys
falsepositives:
  - Administrators freeing disk space
level: high
---
title: System Restore disabled or shadow storage resized with PowerShell
id: ff1fde09-bb73-4b0b-88cc-b157cc53af81
status: test
description: >
  A script turned off System Restore or resized the storage for shadow copies. Image builds and
  backup setups do this, and it can also remove restore points.
author: Watchfire
date: 2027-01-04
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Win32_Shadowcopy
      - vssadmin
      - wbadmin
      - bcdedit
      - Disable-ComputerRestore
    ScriptBlockText|re:
      - '(?i)Win32_Shadowcopy[\s\S]*(\.Delete\(|Remove-WmiObject|Remove-CimInstance)'
      - '(?i)vssadmin(\.exe)?\s+(delete\s+shadows|resize\s+shadowstorage)'
      - '(?i)wbadmin(\.exe)?\s+delete\s+(catalog|systemstatebackup|backup)'
      - '(?i)bcdedit(\.exe)?[^\n]*(recoveryenabled\s+no|ignoreallfailures)'
      - '(?i)Disable-ComputerRestore'
  destroys:
    ScriptBlockText|re|i: >-
      (?x) Win32_Shadowcopy|delete\s+(shadows|catalog|systemstatebackup|backup)|recoveryenabled|
      ignoreallfailures|maxsize=\d{3}MB
  condition: selection and not destroys
falsepositives:
  - Image builds and backup setup
level: low
---
title: 'Possible ransomware: recursive file encryption in PowerShell'
id: 2c19bc83-e2d4-444b-888c-dd9f775b06f0
status: test
description: >
  A script walks directories and encrypts files with AES. Script-based ransomware works in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_cipher:
    ScriptBlockText|contains:
      - RijndaelManaged
      - AesManaged
      - AesCryptoServiceProvider
      - Aes]::Create
  selection_files:
    ScriptBlockText|contains:
      - Get-ChildItem
      - gci
      - GetFiles(
  selection_all:
    ScriptBlockText|contains:
      - -Recurse
      - AllDirectories
  selection_encrypt:
    ScriptBlockText|contains: CreateEncryptor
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
  condition: all of selection_* and not 1 of filter_*
falsepositives:
  - Scripts that encrypt backups
level: medium
---
title: File upload with PowerShell
id: 3dfc6a08-101a-4693-b80d-e40c04581063
status: test
description: >
  A script uploaded a file or sent it by mail. Attackers exfiltrate data with built-in cmdlets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1048.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - '.Upload'
      - '-InFile'
      - Send-MailMessage
    ScriptBlockText|re:
      - '(?i)\.Upload(File|Data)\('
      - '(?i)(Invoke-WebRequest|Invoke-RestMethod|\biwr|\birm)\b[^\n]*-InFile\b'
      - '(?i)Send-MailMessage\b[^\n]*-Attachments?\b'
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
  - Scripts that deliver reports
level: low
