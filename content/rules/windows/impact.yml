# Destruction of data or hosts, and the steps that precede it.
title: Shadow copies or backups deleted
id: d3a5bae5-7814-41d8-8585-a8c35af70678
status: test
description: >
  A command deleted shadow copies or backups, or shrank their storage. Ransomware does this to
  prevent recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_shadow:
    CommandLine|contains:
      - delete
      - diskshadow
      - shadowcopy
      - vssadmin
    CommandLine|re|i: >-
      (?x)
      (vssadmin.*(delete\s+shadows|resize\s+shadowstorage)|shadowcopy.*delete|
      win32_shadowcopy.*(delete|remove)|diskshadow.*delete|delete\s+shadows)
  option_backup:
    CommandLine|contains:
      - remove-wbbackupset
      - remove-wbcatalog
      - wbadmin
    CommandLine|re|i: >-
      (?x)
      wbadmin.*delete\s+(systemstatebackup|catalog|backup)|remove-wbbackupset|
      remove-wbcatalog
  option_storage:
    CommandLine|contains:
      - disable-computerrestore
      - remove-computerrestorepoint
      - vssadmin
    CommandLine|re|i: 'vssadmin.*unexpose|remove-computerrestorepoint|disable-computerrestore'
  filter_oldest:
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*vssadmin(\.exe)?"?\s+delete\s+shadows
      (\s+/(for=[a-z]:\\?|quiet))*\s+/oldest(\s+/(for=[a-z]:\\?|quiet))*$
  condition: 1 of option_* and not filter_oldest
falsepositives:
  - Administrators freeing disk space
level: high
---
title: Windows recovery disabled from the command line
id: f69f2115-da7a-42d0-99b2-e3f8e315eb72
status: test
description: >
  A command disabled startup repair, the recovery environment or System Restore. Ransomware does
  this to prevent recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_boot:
    CommandLine|contains: bcdedit
    CommandLine|re|i: >-
      (?x)
      bcdedit.*(recoveryenabled\s+(no|off|0)|bootstatuspolicy\s+ignoreallfailures)
  option_agent:
    CommandLine|contains: reagentc
    CommandLine|re|i: 'reagentc(\.exe)?"?\s+[-/]disable'
  option_restore:
    CommandLine|contains:
      - 'backup\client'
      - systemrestore
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|sp)\b.*(systemrestore|backup\\client).*(disablesr|
      disableconfig|disablebackup[a-z0-9_]*|rpsessioninterval)
  option_volsnap:
    CommandLine|contains: 'services\'
    CommandLine|re|i: '\b(add|sp|set-itemproperty)\b.*services\\(volsnap|vss|swprv)\b.*start'
  condition: 1 of option_*
falsepositives:
  - Kiosks and slimmed-down images
level: high
---
title: Boot configuration tampering
id: 6d0a9cd2-000e-49b5-b11c-61308c5fcb63
status: test
description: >
  A command enabled Safe Mode, test signing or kernel debugging. These settings let unsigned drivers
  load or keep security products from starting.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1542
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_boot:
    CommandLine|contains: bcdedit
    CommandLine|re|i: >-
      (?x)
      bcdedit.*(safeboot|testsigning\s+(on|yes|1|true)|nointegritychecks\s+(on|yes|1|true)|
      loadoptions|debug\s+(on|yes)|advancedoptions|/import|
      /delete\b|vsmlaunchtype|integrityservices\s+disable|\bbootdebug)
  option_shell:
    CommandLine|contains:
      - bootcfg
      - msconfig
    CommandLine|re|i: 'bootcfg.*(safeboot|/debug)|msconfig.*safe'
  condition: 1 of option_*
falsepositives:
  - Driver testing
level: medium
---
title: System Restore or backup disabled in the registry
id: f455b8e4-5ca2-4e41-8df1-3f18e472d6f1
status: test
description: >
  A registry value was set that disables restore points or Windows Backup. Ransomware does this to
  prevent recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|endswith:
      - '\SystemRestore\DisableSR'
      - '\SystemRestore\DisableConfig'
      - '\Backup\Client\DisableBackupUI'
      - '\Backup\Client\DisableRestoreUI'
      - '\Backup\Client\DisableSystemBackupUI'
      - '\Backup\Client\DisableBackupLauncher'
    Details: 'DWORD (0x00000001)'
  trusted_policy:
    - Image: ['C:\Windows\System32\svchost.exe', 'C:\Windows\System32\omadmclient.exe']
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: selection and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Slimmed-down system images
level: medium
---
title: Secure deletion or disk wipe on Windows
id: d4683005-8e41-4d2b-9627-8c299cbd7b00
status: test
description: >
  A command overwrote files, free space or a disk. The data cannot be recovered.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_cipher:
    Image|endswith: '\cipher.exe'
    CommandLine|re|i: '/w:'
  option_delete:
    Image|endswith:
      - '\sdelete.exe'
      - '\sdelete64.exe'
    CommandLine|contains: ' '
  option_original:
    OriginalFileName: sdelete.exe
  option_shell:
    CommandLine|contains:
      - 'clear-disk'
      - 'format'
      - 'fsutil'
    CommandLine|re|i: >-
      (?x) format(\.com|\.exe)?"?\s+[a-z]:.*/p:|clear-disk.*-remove(data|oem)|
      fsutil(\.exe)?"?\s+file\s+setzerodata
  condition: 1 of option_*
falsepositives:
  - Disk disposal
level: medium
---
title: Disk formatted or partitioned from the command line
id: a4ee78a5-0fe4-4687-bdce-1260cfd64aeb
status: test
description: >
  A command formatted a volume or ran a diskpart script. Provisioning does this to new disks, and
  wipers do it to destroy data.
author: Watchfire
date: 2027-01-04
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - 'diskpart'
      - 'format'
    CommandLine|re|i: 'format(\.com|\.exe)?"?\s+[a-z]:.*(/y|/q)|format-volume|diskpart.*(/s|clean)'
  condition: selection
falsepositives:
  - Provisioning and disk maintenance
level: low
---
title: Bulk file deletion from the command line
id: ae33d31b-5b17-4e1a-b0e5-16d107b169c8
status: test
description: >
  A command recursively deleted backups, documents or whole directories without confirmation. Wipers
  and ransomware do this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_kinds:
    CommandLine|contains:
      - del
      - erase
    CommandLine|re|i: >-
      (?x)
      \b(del|erase)\b.*/s.*\*?\.(vhdx?|bac|bak|wbcat|bkf|set|win|dsk|vbk|vib|vmdk|docx?|
      xlsx?|pdf|mdf|ldf)\b
  option_disk:
    CommandLine|re|i: >-
      (?x)
      \b(del|erase|rd|rmdir)\b.*(/s.*/q|/q.*/s).*\s"?([a-z]:\\?\*?(\.\*)?"?\s*($|&)|
      [a-z]:\\(users|windows|program\ files)\\?"?\s*($|&))
  option_greedy:
    CommandLine|contains:
      - '%temp%'
      - '\appdata'
      - '\users\public'
    CommandLine|re|i: '\b(del|erase)\b.*(\.exe|\.dll).*(\\users\\public|%temp%|\\appdata).*\*'
  condition: 1 of option_*
falsepositives:
  - Cleanup jobs
level: medium
---
title: Self-deletion after a delay
id: fef8d5e1-9886-483f-9b70-07691b3e2dec
status: test
description: >
  A shell waited with ping, timeout or choice and then deleted or replaced a file. Malware removes
  itself in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - choice
      - ping
      - timeout
    CommandLine|re|i: >-
      (?x)
      (ping(\.exe)?\s.*(-n|/n)\s+[0-9]+|timeout(\.exe)?\s+(/t\s+)?[0-9]+|
      choice(\.exe)?\s+/c\s+y.*/t\s+[0-9]+).*(&|\|).*\b(del|erase|copy|rmdir|rd)\b
  filter_setup:
    CommandLine|contains:
      - '\Program Files'
      - '_uninst'
      - uninstall
      - '\is-'
      - '~nsu'
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: selection and not filter_setup
falsepositives:
  - Uninstallers
level: medium
---
title: Ransom note created on Windows
id: d2169147-a971-4517-832f-345e11afbeaa
status: test
description: >
  A file was created with a name that is typical of ransom notes. Ransomware may have encrypted the
  host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.hostile
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - 'bmp'
      - 'hta'
      - 'htm'
      - 'rtf'
      - 'txt'
    TargetFilename|re|i: >-
      (?x) \\[^\\]*(how[_\ -]?to[_\ -]?(decrypt|(restore|recover|back)[_\ -]?(my|your)?[_\ -]?files)|
      (decrypt|restore|recover|unlock)[_\ -]?(my|your)[_\ -]?(files?|data)|
      decrypt[_\ -]?(instructions?|files?|info|me)\b|files[_\ -]?(are[_\ -]?)?encrypted|
      ransom(ware)?[_\ -]?note|readme[_\ -]?(to|for)?[_\ -]?decrypt|help[_\ -]?decrypt|
      @please_read_me@|lockbit[^\\]*readme)[^\\]*\.(txt|html?|hta|rtf|bmp)$
  filter_code:
    TargetFilename|contains: [':\Program Files\', ':\Program Files (x86)\', '\node_modules\',
      '\site-packages\', '\.git\']
  condition: selection and not filter_code
falsepositives:
  - Help files of backup software
level: high
---
title: Possible ransom note created on Windows
id: 00671600-6c80-48da-bd2b-1f41c79d9b3a
status: test
description: >
  A file has a name that ransom notes share with ordinary instructions, such as how_to_restore.txt.
  Ransomware may have encrypted the host.
author: Watchfire
date: 2027-01-04
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - 'bmp'
      - 'hta'
      - 'htm'
      - 'rtf'
      - 'txt'
    TargetFilename|re|i: >-
      (?x) \\[^\\]*(how[_-]?to[_-]?(restore|recover)|(restore|recover|unlock)[_-](files?|info|
      instructions?)|your[_-]files|readme[_-]?(to[_-]?)?(restore|recover|unlock)|
      help[_-]?(recover|restore)|read[_-]?me[_-]?now)[^\\]*\.(txt|html?|hta|rtf|bmp)$|
      \\[a-z0-9]{9}\.readme\.txt$
  filter_code:
    TargetFilename|contains:
      - ':\Program Files\'
      - ':\Program Files (x86)\'
      - '\node_modules\'
      - '\site-packages\'
      - '\.git\'
  condition: selection and not filter_code
falsepositives:
  - Documentation of backup software
level: medium
---
title: BitLocker abuse from the command line
id: ce9adb09-5b57-4818-bf06-98a4ed896d2d
status: test
description: >
  A command enabled BitLocker with a password, changed its protectors or forced recovery. Attackers
  use BitLocker as ransomware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    CommandLine|contains:
      - 'enable-bitlocker'
      - 'manage-bde'
      - 'policies\microsoft\fve'
    CommandLine|re|i: >-
      (?x) manage-bde(\.exe|\.wsf)?"?(\s.*)?\s-(pw|password|lock|forcerecovery|changepassword)\b|
      manage-bde.*-protectors\s+-delete|enable-bitlocker.*-password|
      \b(add|sp|set-itemproperty)\b.*policies\\microsoft\\fve.*(enablebdewithnotpm|
      useadvancedstartup|recoverykeymessage)
  option_message:
    CommandLine|contains|all:
      - manage-bde
      - forcerecovery
  condition: 1 of option_*
falsepositives:
  - Scripted encryption of new computers
level: medium
---
title: Shutdown, restart or logoff from the command line
id: 92542065-d38c-4b28-8148-55b3b8d91e3c
status: test
description: >
  A command shut down or restarted a host or logged users off. Attackers do this to disrupt service
  or activate changes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1529
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_shutdown:
    Image|endswith: '\shutdown.exe'
    CommandLine|re|i: '\s[-/](s|r|p|l|f|g|o|t|m)\b'
  option_shell:
    CommandLine|contains:
      - Restart-Computer
      - Stop-Computer
      - Win32Shutdown
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\CCM\CcmExec.exe'
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\explorer.exe'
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
  - Administrators and updates
level: low
---
title: Broad file ownership or permission change
id: b2d3861d-78c6-4688-9ab4-1cf8140602db
status: test
description: >
  A command took ownership of many files, granted Everyone full control or denied access. Ransomware
  does this before encryption.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_owner:
    Image|endswith: '\takeown.exe'
    CommandLine|re|i: '/f\s.*(/r\b|\\system32|\\windows)'
  option_rights:
    CommandLine|contains:
      - 'everyone:f'
      - icacls
      - set-acl
    CommandLine|re|i: >-
      (?x)
      icacls(\.exe)?"?\s.*(grant(:r)?\s+["']?(everyone|\*s-1-1-0|jeder|users|
      benutzer)\S*:(\([a-z0-9_]+\))*\(?f|/deny\s)|cacls(\.exe)?"?\s.*/[pge]\s+everyone:f|
      set-acl\s.*(c:\\windows|fullcontrol)
  option_localized:
    CommandLine|contains: icacls
    CommandLine|re|i: >-
      (?x) grant(:r)?\s+["']?(все|todos|tout\sle\smonde|wszyscy|iedereen|\*s-1-5-11|\*s-1-5-32-545)
      ["']?:(\([a-z]+\))*\(?f
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Permission repairs
level: medium
---
title: Hosts file modified
id: 56346287-a4e8-4735-a010-96d84577f39a
status: test
description: >
  The hosts file was changed. Attackers use it to redirect traffic or block security updates.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1565.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith: '\drivers\etc\hosts'
  filter_known:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith:
        - '\com.docker.backend.exe'
        - '\Docker Desktop.exe'
        - '\com.docker.service'
        - '\vpnagent.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      TargetFilename|startswith: 'C:\$WINDOWS.~BT\'
  condition: selection and not filter_known
falsepositives:
  - Developers
  - VPN and container software
level: low
---
title: Hosts file modified from the command line
id: 5244c087-7b11-499c-9c6a-d04f4fe79f69
status: test
description: >
  A command wrote to the hosts file. Attackers use it to redirect traffic or block security updates.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1565.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: '\drivers\etc\hosts'
    CommandLine|re|i: '(>|add-content|set-content|out-file|copy|\bac\s).*\\drivers\\etc\\hosts'
  condition: selection
falsepositives:
  - Developers
level: medium
---
title: Cryptominer executed on Windows
id: 1430ae51-42a0-44dd-ac78-3a2a7d1a67b7
status: test
description: >
  A command line names a mining pool, algorithm or miner. Mining usually means that the host is
  compromised.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1496
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - 'stratum+tcp'
      - 'stratum+ssl'
      - 'stratum2+tcp'
      - '--donate-level'
      - '--algo=rx'
      - '--coin=monero'
      - '--nicehash'
      - xmrig
      - xmr-stak
      - cpuminer
      - 'minerd '
      - ethminer
      - nbminer
      - pool.minexmr
      - moneroocean
      - '--randomx'
      - phoenixminer
      - lolminer
  pool:
    CommandLine|contains: '-o pool.'
    CommandLine|re|i: '-o pool\.[a-z0-9.-]+:[0-9]+'
  condition: selection or pool
falsepositives:
  - Unlikely
level: high
---
title: Wallpaper or logon message changed from the command line
id: 49e02269-ba54-4492-80ed-2fdf35348cc4
status: test
description: >
  A command changed the wallpaper or the legal notice. Ransomware displays its demands there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1491.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_reg:
    CommandLine|contains:
      - activedesktop
      - 'control panel\desktop'
      - legalnotice
      - 'policies\system'
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|sp)\b.*(control\ panel\\desktop.*wallpaper|activedesktop|
      legalnotice(caption|text)|policies\\system.*wallpaper)
  option_call:
    CommandLine|contains:
      - SPI_SETDESKWALLPAPER
      - 'SystemParametersInfo(20'
      - UpdatePerUserSystemParameters
  filter_policy:
    ParentImage:
      - 'C:\Windows\System32\gpscript.exe'
      - 'C:\Windows\System32\userinit.exe'
  condition: 1 of option_* and not filter_policy
falsepositives:
  - Scripts that set a corporate wallpaper
level: low
