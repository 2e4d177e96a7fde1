# Host discovery, collection and staging with PowerShell.
title: Process discovery through WMI or tasklist in PowerShell
id: ba02f2d5-f82e-4bbb-90be-dfb574500f73
status: test
description: >
  A script listed the processes of a host with their owners or services. Attackers look for security
  products and sessions to steal.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1057
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - tasklist
      - Win32_Process
      - IncludeUserName
    ScriptBlockText|re|i:
      - '(^|[;{|(=\n])\s*tasklist(\.exe)?\s+/(v|svc|s)\b'
      - '^\s*(Get-WmiObject|gwmi|Get-CimInstance)\s+(-Class\w*\s+)?Win32_Process\b'
      - 'Get-Process\b[^\n]*[-"]IncludeUserName'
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
  - Administrators
level: low
---
title: Registry searched for passwords with PowerShell
id: 00edd606-9c77-4db7-8cea-238933b194a9
status: test
description: >
  A script searched the registry for passwords or read the automatic logon password or saved
  sessions.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1552.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - query
      - DefaultPassword
      - PuTTY
      - WinSCP
      - RegistryAutoLogon
    ScriptBlockText|re|i:
      - 'reg(\.exe)?\s+query\s[^\n]*/f\s+\W?pass'
      - '(Get-ItemProperty|\bgp\s|reg(\.exe)?\s+query)[^\n]*DefaultPassword'
      - '(Get-(Child)?Item|reg(\.exe)?\s+query)[^\n]*(PuTTY|WinSCP 2)\\Sessions'
      - Get-RegistryAutoLogon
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
  - Audit scripts
level: low
---
title: Command history read with PowerShell
id: 0e2ec858-4f45-4c2f-b406-d6e5791f92dc
status: test
description: >
  A script read the saved PowerShell history, which often contains passwords.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1552.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - ConsoleHost_history
      - HistorySavePath
    ScriptBlockText|re|i:
      - '\b(Get-Content|gc|cat|type|Select-String)\b[^\n]*(ConsoleHost_h|HistorySavePath)'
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
  - Users who look up an earlier command
level: low
---
title: Browser credential store copied with PowerShell
id: aa2d0d35-007c-4ce1-b878-71bd473d2ebe
status: test
description: >
  A script copied or read the file in which a browser stores passwords or cookies.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1555.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'Login Data'
      - logins.json
      - key4.db
      - '\Cookies'
    ScriptBlockText|re|i:
      - '(Copy-Item|Get-Content|ReadAllBytes)\b[^\n]*(Login Data|logins\.json|key4\.db)'
      - '(Copy-Item|Get-Content|ReadAllBytes)\b[^\n]*\\Network\\Cookies'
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
  - Profile migrations
level: medium
---
title: Recursive search for documents with PowerShell
id: b11fb61b-6cbd-4563-9975-509bc1b44730
status: test
description: >
  A script searched a directory tree for office documents or key files. Attackers do this to select
  data to steal.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1083
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: '-Recurse'
    ScriptBlockText|re|i:
      - '(Get-ChildItem|gci|dir|ls)\s[^\n]*-(Include|Filter)\s[^\n]*\.(docx?|xlsx?|pdf|pfx)\b'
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
  - File server housekeeping
level: low
---
title: Archive created in a staging directory with PowerShell
id: 003a36f6-4f3e-4531-a75d-a937e271581b
status: test
description: >
  A script compressed files into a public or temporary directory. Attackers archive data before they
  exfiltrate it.
author: Watchfire
date: 2026-12-27
tags:
  - attack.collection
  - attack.t1560.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Compress-Archive
      - CreateFromDirectory
    ScriptBlockText|re|i:
      - '(Compress-Archive|CreateFromDirectory)\b[^\n]*(\\Users\\Public|env:(TEMP|PUBLIC))'
      - '(Compress-Archive|CreateFromDirectory)\b[^\n]*\\(Windows\\Temp|PerfLogs)\\'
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
  - Log collection for support
level: low
---
title: Outlook mailbox read with PowerShell
id: ad8480a1-158f-4333-af4f-c0dfb04abedf
status: test
description: >
  A script opened the Outlook inbox through COM. Attackers collect email in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.collection
  - attack.t1114.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: GetDefaultFolder
    ScriptBlockText|re|i: 'GetDefaultFolder\((6\)|[^\n]*olFolderInbox)'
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
  - Mail automation scripts
level: low
---
title: File copied to a remote session with PowerShell
id: 506f9314-f0ff-4429-94df-cb488498a22b
status: test
description: >
  A script copied a file to another host through PowerShell remoting. Attackers spread their tools
  in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: ToSession
    ScriptBlockText|re|i: '(Copy-Item|\bcp|\bcopy)\b[^\n]*[-"]ToSession\b'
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
  - Deployment scripts
level: low
---
title: Event log searched for logons with PowerShell
id: 6d62f067-8f8e-4ae7-9242-9c8daf35f894
status: test
description: >
  A script searched the Security log for logons or command lines. Attackers learn from them where
  administrators work.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1654
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-EventLog
      - Get-WinEvent
    ScriptBlockText|re|i: 'Get-(EventLog|WinEvent)\s[^\n]*Security[^\n]*\b(4624|4648|4688)\b'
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
  - Administrators
  - Incident responders
level: low
