# Collection, staging and exfiltration of data.
title: Password-protected or split archive created
id: 67e2008b-ae81-4af1-bd4c-1bcbb7507463
status: test
description: >
  A command created an encrypted, multi-part or bulk archive. Attackers stage data in this way
  before exfiltration.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1560.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_password:
    CommandLine|re|i: >-
      (?x)
      \b(7z[ar]?|rar|winrar|winzip[a-z0-9_]*|wzzip|zip|
      peazip)(64)?(\.exe)?"?\s+["']?-?a\b.*\s-(hp|p)\S+
  option_place:
    CommandLine|re|i: '\brar(\.exe)?"?\s+a\s'
    Image|contains:
      - '\Users\'
      - '\ProgramData\'
      - '\Temp\'
  option_parts:
    CommandLine|re|i: '\b(7z[ar]?|rar|winrar)(\.exe)?"?\s+a\b.*\s-v[0-9]+[bkmg]'
  option_share:
    CommandLine|re|i: >-
      (?x)
      \b(7z[ar]?|rar|winrar|tar)(\.exe)?"?\s+["']?-?[ac]\S*\s.*(\*\.(docx?|xlsx?|pdf|pst)|
      \\\\[a-z0-9_.-]+\\[a-z0-9_]+\$?)
  condition: 1 of option_*
falsepositives:
  - Backup scripts
level: low
---
title: Archive created from a memory dump or credential database
id: 05cc288e-ec55-5b27-924b-f808356f2557
status: test
description: >
  A command archived a memory dump, registry hive, Kerberos ticket or ntds.dit. This prepares
  credentials for exfiltration.
references:
  - T1560.001
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1560.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - dit
      - dmp
      - dump
      - hiv
      - kirbi
    CommandLine|re|i: >-
      (?x)
      \b(7z[ar]?|rar|winrar|winzip[a-z0-9_]*|tar|makecab|diantz|compress-archive)\b.*\.(dmp|
      dump|hdmp|dit|hiv|kirbi)\b
  condition: selection
falsepositives:
  - Sending a crash dump to a vendor
level: medium
---
title: Archive created or extracted from the command line
id: a69ad615-6549-490f-ae39-b21fae3e02fb
status: test
description: >
  A shell or script packed or unpacked files. This is common, but can be part of staging data or
  tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1560.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - compress-archive
      - diantz
      - expand
      - extrac32
      - gpg
      - makecab
      - tar
    CommandLine|re|i: >-
      (?x)
      compress-archive|\b(makecab|diantz|expand|extrac32)(\.exe)?"?\s|
      \\system32\\tar(\.exe)?"?\s+-?[cx]|^"?tar(\.exe)?"?\s+-?[cxru]|-?\bgpg(4win|
      2)?(\.exe)?"?\s
  selection_shell:
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\explorer.exe'
      - '\wscript.exe'
      - '\mshta.exe'
  condition: selection and selection_shell
falsepositives:
  - Builds and backups
level: low
---
title: Cloud transfer with rclone or a similar tool
id: 19bca9c1-9003-479b-a401-e43e0e218369
status: test
description: >
  A tool copied files to cloud or remote storage. Ransomware groups commonly exfiltrate data with
  rclone.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1567.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|endswith:
      - '\rclone.exe'
      - '\megasync.exe'
      - '\megacmd.exe'
      - '\megacmdserver.exe'
      - '\freefilesync.exe'
      - '\filezilla.exe'
      - '\winscp.com'
      - '\azcopy.exe'
      - '\s3browser-con.exe'
      - '\goodsync.exe'
      - '\restic.exe'
      - '\pcloud.exe'
      - '\mega-put.exe'
      - '\stealbit.exe'
    CommandLine|re|i: >-
      (?x)
      (copy|sync|move|put|config|--config|pass\ |mega|ftp|remote|/command|/script|http|s3:|
      b2:|\s-)
  option_words:
    CommandLine|contains:
      - auto-confirm
      - bwlimit
      - ignore-existing
      - max-age
      - multi-thread-streams
      - no-check-certificate
      - transfers
    CommandLine|re|i: >-
      (?x)
      --(transfers|multi-thread-streams|no-check-certificate|ignore-existing|auto-confirm|
      bwlimit|max-age)\b.*\b(copy|sync|move)\b|\b(copy|sync|move)\b.*--(transfers|
      multi-thread-streams|no-check-certificate|ignore-existing|auto-confirm|bwlimit|
      max-age)\b
  condition: 1 of option_*
falsepositives:
  - Cloud backups
level: low
---
title: Cloud transfer tool (rclone) renamed or run in a suspicious way
id: b32e6711-f74d-51e8-bba0-c888f0a480eb
status: test
description: >
  A cloud transfer tool such as rclone was renamed, ran from a user-writable directory or skipped
  certificate checks. This suggests exfiltration.
references:
  - T1567.002
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1567.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_renamed:
    OriginalFileName: rclone.exe
  filter_name:
    Image|endswith: '\rclone.exe'
  option_place:
    Image|endswith:
      - '\rclone.exe'
      - '\megacmd.exe'
      - '\megacmdserver.exe'
      - '\azcopy.exe'
      - '\restic.exe'
    Image|contains:
      - '\Users\'
      - '\ProgramData\'
      - '\Temp\'
      - '\PerfLogs\'
  option_careless:
    CommandLine|contains:
      - no-check-certificate
      - auto-confirm
    CommandLine|re|i: '\b(copy|sync|move)\b'
  condition: option_place or option_careless or option_renamed and not filter_name
falsepositives:
  - Backups that a user set up
level: medium
---
title: File upload from the command line
id: 8bd2eabb-c6d7-45a1-8767-2d27a9bcd1d7
status: test
description: >
  A command sent a file or command output to a server. Attackers exfiltrate data with built-in
  tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1048
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_curl:
    CommandLine|contains: curl
    CommandLine|re|i: >-
      (?x)
      \bcurl(\.exe)?"?.*(\s-f\s*["']?[a-z0-9_]+=@|\s-t\s|--upload-file|--form\s|-d\s*["']?@|
      --data(-binary|-urlencode)?\s+["']?@)
  option_shell:
    CommandLine|contains:
      - '-infile'
      - '-method'
      - send-mailmessage
      - uploaddata
      - uploadfile
      - uploadstring
    CommandLine|re|i: >-
      (?x)
      (invoke-webrequest|invoke-restmethod|iwr|irm|webclient).*(-method\s+["']?(post|put)|
      -infile|uploadfile|uploadstring|uploaddata)|send-mailmessage.*-attachment
  option_tool:
    CommandLine|contains:
      - '--post-file'
      - bitsadmin
      - certreq
      - configsecuritypolicy
      - datasvcutil
      - queryout
    CommandLine|re|i: >-
      (?x)
      bitsadmin.*/upload|configsecuritypolicy.*http|datasvcutil(\.exe)?"?\s.*/out|
      certreq.*-post|\bbcp(\.exe)?"?\s.*queryout|wget.*--post-file
  option_site:
    CommandLine|contains:
      - '0x0.st'
      - anonfiles
      - api.telegram.org
      - bashupload
      - catbox
      - discord
      - file.io
      - pastebin
      - temp.sh
      - transfer.sh
      - webhook.site
    CommandLine|re|i: >-
      (?x)
      (curl|invoke-|iwr|irm|wget).*(transfer\.sh|file\.io|gofile\.io|temp\.sh|anonfiles|
      pastebin|bashupload|0x0\.st|webhook\.site|catbox|discord(app)?\.com/api/webhooks|
      api\.telegram\.org)
  filter_inside:
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*curl(\.exe)?"?(\s+(-s|(?-i:-[TFdX])\s+[^\s&|;]+))*
      \s+"?https?://(localhost|127\.0\.0\.1)(:[0-9]+)?(/[a-z0-9_./?=-]*)?"?$
  condition: 1 of option_* and not filter_inside
falsepositives:
  - Developers and monitoring
level: medium
---
title: Bulk collection of documents or mail
id: cf1e482c-3176-48a8-944d-0ebaf0fee260
status: test
description: >
  A command gathered all documents of certain types or exported a mailbox. Collection usually
  precedes exfiltration.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1119
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_copy:
    CommandLine|contains:
      - dir
      - findstr
      - for
      - get-childitem
      - robocopy
      - xcopy
    CommandLine|re|i: >-
      (?x)
      ((for\s+/r|get-childitem.*-recurse|xcopy|robocopy).*(\.docx?|\.xlsx?|\.pptx?|\.pdf|
      \.pst|\.ost|\.rtf).*(copy|>|\bdo\b|/s)|(dir|findstr)\b.*([-/]s\b.*\.(docx?|xlsx?|pdf|
      pst)|\.(docx?|xlsx?|pdf|pst)\b.*[-/]s\b))
  option_mail:
    CommandLine|contains:
      - New-MailboxExportRequest
      - Get-MailboxExportRequest
      - mailsniper
      - Invoke-SelfSearch
      - Microsoft.Office.Interop.Outlook
  filter_backup:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    IntegrityLevel:
      - System
      - S-1-16-16384
  condition: 1 of option_* and not filter_backup
falsepositives:
  - Backup scripts
level: medium
---
title: Clipboard access from the command line
id: 7f9a3288-d3bf-4a41-a3b1-b30ee128f0e4
status: test
description: >
  A command read or wrote the clipboard, which can contain passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1115
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_clip:
    Image|endswith: '\clip.exe'
  option_shell:
    CommandLine|contains:
      - Get-Clipboard
      - Windows.Forms.Clipboard
      - Windows.Clipboard
      - 'clipboard]::GetText'
  condition: 1 of option_*
falsepositives:
  - Command-line users
level: low
---
title: Screen, audio or keystroke capture from the command line
id: 4ec6690b-2357-41cb-a8e0-59871565b40d
status: test
description: >
  A command recorded the screen, microphone or keyboard. Attackers do this to spy on users and
  capture credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1113
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_screen:
    CommandLine|contains:
      - '/start'
      - copyfromscreen
      - gdigrab
      - get-timedscreenshot
      - nircmd
    CommandLine|re|i: >-
      (?x)
      copyfromscreen|psr(\.exe)?"?\s.*/start|nircmd\S*\s+savescreenshot|get-timedscreenshot|
      -f\s+gdigrab
  option_sound:
    CommandLine|contains:
      - get-microphoneaudio
      - mmsystem
      - soundrecorder
      - windowsaudiodevice-powershell-cmdlet
    CommandLine|re|i: >-
      (?x)
      soundrecorder(\.exe)?"?\s.*/file|get-microphoneaudio|
      windowsaudiodevice-powershell-cmdlet|mmsystem
  option_keys:
    CommandLine|contains:
      - Get-Keystrokes
      - GetAsyncKeyState
      - Start-KeyLogger
      - SetWindowsHookEx
      - GetKeyboardState
  option_recall:
    CommandLine|re|i: >-
      (?x) disableaidataanalysis.*(/d|-value)\s+0|delete\s.*disableaidataanalysis|
      allowrecallenablement.*(/d|-value)\s+1|enable-\w+\s.*featurename[\s:]+"?recall
  condition: 1 of option_*
falsepositives:
  - Support staff who ask users to record their steps
level: medium
---
title: Payload smuggled in Windows service display names
id: 21030fb1-9836-44bd-9065-9551d8136787
status: test
description: >
  A command read data out of service display names and wrote or decoded it. This transfers a file
  without copying it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1027
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: get-service
    CommandLine|re|i: >-
      (?x)
      get-service.*(-exp[a-z]*\s+|\)\.)displayname.*(add-content|>>|-append)|
      get-service.*frombase64string
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Fileless payload stored in the registry
id: dcef97a9-20fa-448e-8308-9b8765ce5a2b
status: test
description: >
  WMI wrote data to the crash dump setting, or a long list of byte values was written to the
  registry. Fileless WMI tools pass data in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1027.011
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_dump:
    TargetObject|endswith: '\Control\CrashControl\DumpFile'
    Image|endswith: '\wmiprvse.exe'
  option_numbers:
    Details|re|i: '^([0-9]{1,3},){64}'
  condition: 1 of option_*
falsepositives:
  - Management software that configures crash dumps
level: high
