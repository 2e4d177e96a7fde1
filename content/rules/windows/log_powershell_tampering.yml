# Concealment, logon persistence and impact with PowerShell.
title: ETW provider or trace session removed with PowerShell
id: 7c294bf5-0c8a-402f-b99b-4593509a1ebe
status: test
description: >
  A script removed a provider from a trace session or stopped a session that feeds the event log or
  a security product.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.006
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - '-EtwTrace'
      - '-Autologger'
      - logman
    ScriptBlockText|re|i:
      - '(Remove|Set|Stop)-(EtwTrace|Autologger)\w+\b[^\n]*(EventLog-|Defender|Sysmon)'
      - 'logman(\.exe)?\s+(stop|delete|update)\s[^\n]*(EventLog-|Defender|Sysmon)'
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
  - Tracing by support staff
level: medium
---
title: Mark of the Web removed with PowerShell
id: e0cc3874-ad14-42f6-ab11-7575b282b8e4
status: test
description: >
  A script deleted the stream that marks a file as downloaded. SmartScreen and Protected View then
  no longer apply.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1553.005
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: Zone.Identifier
    ScriptBlockText|re|i: '(Remove-Item|Clear-Content)\b[^\n]*Zone\.Identifier'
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
  - Installation scripts
level: low
---
title: File hidden with PowerShell
id: 8b2cd084-e095-400c-b090-21855c5a5210
status: test
description: >
  A script set the hidden attribute of a file or directory.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1564.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Hidden
      - attrib
    ScriptBlockText|re|i:
      - '\.Attributes\s*\+?=[^\n;]*Hidden'
      - '(^|[;{|(=\n])\s*attrib(\.exe)?\s[^\n]*\+h\b'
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
  - Setup scripts
level: low
---
title: Network share removed with PowerShell
id: 412e6484-1187-4c72-95c6-cfc4d885eb7d
status: test
description: >
  A script removed a share or a mapped drive. Attackers do this to remove traces of lateral
  movement.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1070.005
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Remove-SmbShare
      - Remove-FileShare
      - Remove-SmbMapping
    ScriptBlockText|re|i: '(^|[;{|(=\n])\s*Remove-(SmbShare|FileShare|SmbMapping)[\s)]'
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
  - File server administration
  - Logon scripts
level: low
---
title: Password filter or network provider registered with PowerShell
id: 925e9522-3f66-41c3-a886-00b0b7b1ad9a
status: test
description: >
  A script registered a DLL that Windows passes plaintext passwords to.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'Notification Packages'
      - NetworkProvider
    ScriptBlockText|re|i:
      - '((Set|New)-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*Notification Packages'
      - '((Set|New)-ItemProperty|reg(\.exe)?\s+add)\b[^\n]*NetworkProvider[^\n]*ProviderPath'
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
  - Setup of password policy products
level: medium
---
title: UserInitMprLogonScript set with PowerShell
id: cc37e4b7-09fa-4289-8c4f-50162fea6e91
status: test
description: >
  A script registered a command that Windows runs each time that the user logs on.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1037.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: UserInitMprLogonScript
    ScriptBlockText|re|i: '((Set|New)-ItemProperty|\sadd\s|SetEnv)[^\n]*UserInitMpr'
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
  - Unlikely
level: high
---
title: Domain trust weakened with PowerShell
id: ba60b0ee-242e-4dfe-85c6-04814fa38be4
status: test
description: >
  A script turned off SID filtering on a trust or changed the federation of a domain. Both let an
  attacker enter from a domain that they control.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - netdom
      - '-MsolDomain'
      - AADIntBackdoor
    ScriptBlockText|re|i:
      - 'netdom(\.exe)?\s+trust\s[^\n]*/(quarantine:no|enablesidhistory:yes)'
      - '(^|[;{|(=\n])\s*Set-MsolDomain(Authentication|FederationSettings)[\s)]'
      - ConvertTo-AADIntBackdoor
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
  - Domain migrations
level: medium
---
title: Backup or database service stopped with PowerShell
id: 511cfc77-a000-438b-8c03-d20d83ed7191
status: test
description: >
  A script stopped a backup or database service. Ransomware does this to unlock files before it
  encrypts them.
author: Watchfire
date: 2026-12-27
tags:
  - attack.impact
  - attack.t1489
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: Stop-Service
    ScriptBlockText|re|i: 'Stop-Service\b[^\n]*(veeam|backupexec|acronis|wbengine|mssql|msexchange)'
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
  - Maintenance scripts
level: low
---
title: Accounts disabled or deleted in bulk with PowerShell
id: 7b7021ea-bc26-4b32-b239-39d9690cd7dc
status: test
description: >
  A script piped a list of accounts into a command that disables or deletes them. This can lock
  every user out.
author: Watchfire
date: 2026-12-27
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Disable-ADAccount
      - Remove-ADUser
      - Disable-LocalUser
      - Remove-LocalUser
    ScriptBlockText|re|i:
      - 'Get-(AD|Local)(User|GroupMember)\b[^\n]*\|[^\n]*(Disable|Remove)-(AD|Local)(Acc|User)'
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
  - Cleanup of stale accounts
level: low
