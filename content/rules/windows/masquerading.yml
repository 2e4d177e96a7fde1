# Masquerading and DLL hijacking.
title: Renamed Windows system binary
id: e92d279d-68c2-481d-b795-3cf25111489a
status: test
description: >
  A shell, script host or system tool ran under a file name that differs from its original name.
  Renaming evades name-based detection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    OriginalFileName:
      - Cmd.Exe
      - PowerShell.EXE
      - pwsh.dll
      - wscript.exe
      - cscript.exe
      - MSHTA.EXE
      - REGSVR32.EXE
      - RUNDLL32.EXE
      - CertUtil.exe
      - bitsadmin.exe
      - wmic.exe
      - MSBuild.exe
      - InstallUtil.exe
      - schtasks.exe
      - sctasks.exe
      - sc.exe
      - reg.exe
      - net.exe
      - net1.exe
      - ftp.exe
      - curl.exe
      - whoami.exe
      - CMSTP.EXE
      - msxsl.exe
      - odbcconf.exe
      - finger.exe
      - ntdsutil.exe
      - vssadmin.exe
      - wevtutil.exe
      - mavinject32.exe
      - mavinject64.exe
      - msdt.exe
      - CreateDump.exe
      - FL_createdump.exe
      - DCTask64.exe
      - BrowserCore.exe
      - esentutl.exe
      - diskshadow.exe
      - nltest.exe
      - nltestrk.exe
      - bcdedit.exe
      - fsutil.exe
      - forfiles.exe
  # Each has its own name, because the name of another system binary is a disguise too.
  filter_named:
    - {OriginalFileName: Cmd.Exe, Image|endswith: '\cmd.exe'}
    - {OriginalFileName: PowerShell.EXE, Image|endswith: '\powershell.exe'}
    - {OriginalFileName: pwsh.dll, Image|endswith: '\pwsh.exe'}
    - {OriginalFileName: wscript.exe, Image|endswith: '\wscript.exe'}
    - {OriginalFileName: cscript.exe, Image|endswith: '\cscript.exe'}
    - {OriginalFileName: MSHTA.EXE, Image|endswith: '\mshta.exe'}
    - {OriginalFileName: REGSVR32.EXE, Image|endswith: '\regsvr32.exe'}
    - {OriginalFileName: RUNDLL32.EXE, Image|endswith: '\rundll32.exe'}
    - {OriginalFileName: CertUtil.exe, Image|endswith: '\certutil.exe'}
    - {OriginalFileName: bitsadmin.exe, Image|endswith: '\bitsadmin.exe'}
    - {OriginalFileName: wmic.exe, Image|endswith: '\wmic.exe'}
    - {OriginalFileName: MSBuild.exe, Image|endswith: '\msbuild.exe'}
    - {OriginalFileName: InstallUtil.exe, Image|endswith: '\installutil.exe'}
    - {OriginalFileName: schtasks.exe, Image|endswith: '\schtasks.exe'}
    - {OriginalFileName: sctasks.exe, Image|endswith: '\schtasks.exe'}
    - {OriginalFileName: sc.exe, Image|endswith: '\sc.exe'}
    - {OriginalFileName: reg.exe, Image|endswith: '\reg.exe'}
    - {OriginalFileName: net.exe, Image|endswith: '\net.exe'}
    - {OriginalFileName: net1.exe, Image|endswith: '\net1.exe'}
    - {OriginalFileName: ftp.exe, Image|endswith: '\ftp.exe'}
    - {OriginalFileName: curl.exe, Image|endswith: '\curl.exe'}
    - {OriginalFileName: whoami.exe, Image|endswith: '\whoami.exe'}
    - {OriginalFileName: CMSTP.EXE, Image|endswith: '\cmstp.exe'}
    - {OriginalFileName: msxsl.exe, Image|endswith: '\msxsl.exe'}
    - {OriginalFileName: odbcconf.exe, Image|endswith: '\odbcconf.exe'}
    - {OriginalFileName: finger.exe, Image|endswith: '\finger.exe'}
    - {OriginalFileName: ntdsutil.exe, Image|endswith: '\ntdsutil.exe'}
    - {OriginalFileName: vssadmin.exe, Image|endswith: '\vssadmin.exe'}
    - {OriginalFileName: wevtutil.exe, Image|endswith: '\wevtutil.exe'}
    - {OriginalFileName: mavinject32.exe, Image|endswith: '\mavinject.exe'}
    - {OriginalFileName: mavinject64.exe, Image|endswith: '\mavinject.exe'}
    - {OriginalFileName: msdt.exe, Image|endswith: '\msdt.exe'}
    - {OriginalFileName: CreateDump.exe, Image|endswith: '\createdump.exe'}
    - {OriginalFileName: FL_createdump.exe, Image|endswith: '\createdump.exe'}
    - {OriginalFileName: DCTask64.exe, Image|endswith: '\dctask64.exe'}
    - {OriginalFileName: BrowserCore.exe, Image|endswith: '\browsercore.exe'}
    - {OriginalFileName: esentutl.exe, Image|endswith: '\esentutl.exe'}
    - {OriginalFileName: diskshadow.exe, Image|endswith: '\diskshadow.exe'}
    - {OriginalFileName: nltest.exe, Image|endswith: '\nltest.exe'}
    - {OriginalFileName: nltestrk.exe, Image|endswith: '\nltest.exe'}
    - {OriginalFileName: bcdedit.exe, Image|endswith: '\bcdedit.exe'}
    - {OriginalFileName: fsutil.exe, Image|endswith: '\fsutil.exe'}
    - {OriginalFileName: forfiles.exe, Image|endswith: '\forfiles.exe'}
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\WinSxS\'
      - 'C:\Windows\Installer\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Software that ships a renamed Windows tool
level: high
---
title: Renamed administration or remote access tool
id: ec9b3d43-412d-4270-9fbd-e2b278ba1a7e
status: test
description: >
  A tool such as PsExec, ProcDump or AnyDesk ran under a different file name. Renaming evades
  name-based detection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    - Description:
        - Execute processes remotely
        - PAExec Application
        - AnyDesk
        - NirCmd
        - AutoIt v3 Script
        - AutoHotkey
        - AutoHotkey Unicode 64-bit
        - Java Update Scheduler
        - The curl executable
        - Sysinternals DebugView
        - Remote Utilities
        - GoTo Opener
        - Radmin Viewer
        - NetSupport Client Application
        - 'Command-line SSH, Telnet, and Rlogin client'
        - Rsync for cloud storage
    - OriginalFileName:
        - psexec.c
        - psexesvc.exe
        - PAExec.exe
        - procdump
        - ProcDump
        - procdump.exe
        - sdelete.exe
        - AdFind.exe
        - NirCmd.exe
        - Plink
        - plink
        - PuTTY
        - rclone.exe
        - AutoIt3.exe
        - AutoHotkey.exe
        - megasync.exe
        - client32.exe
        - cloudflared.exe
        - ngrok.exe
        - MeshAgent.exe
        - '7z.exe'
        - '7za.exe'
        - Rar.exe
        - AnyDesk.exe
        - Dbgview.exe
        - rutserv.exe
        - rfusclient.exe
        - gpg.exe
        - PingCastle.exe
        - vmnat.exe
        - boinc.exe
        - Code.exe
        - winexe.exe
        - jusched.exe
  filter_named:
    - Image|re|i: >-
        (?x)
        \\(psexec|psexesvc|paexec|procdump|sdelete|adfind|nircmd|plink|putty|rclone|
        autoit|autohotkey|megasync|client32|cloudflared|ngrok|mesh|7z|rar\.|anydesk|
        dbgview|rutserv|rfusclient|gpg|pingcastle|vmnat|boinc|curl|code|winexe|
        jusched|node|kitty|goto|radmin)[^\\]*$
    - Description: 'Remote Utilities'
      Image|contains: '\Remote Utilities'
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\Installer\'
  # These must not hide behind the name of an everyday program.
  attack_tool:
    OriginalFileName: [psexec.c, psexesvc.exe, PAExec.exe, 'procdump*', sdelete.exe, AdFind.exe,
      plink, rclone.exe, ngrok.exe, cloudflared.exe]
  attack_tool_name:
    Image|re|i: '\\(p[sa]exe|procdump|sdelete|adfind|plink|rclone|ngrok|cloudflared)[^\\]*$'
  condition: >-
    selection and not filter_shipped
    and (not filter_named or (attack_tool and not attack_tool_name))
falsepositives:
  - Scripts that are compiled with AutoHotkey or AutoIt
level: medium
---
title: System process name outside the system directories
id: 1ce4565e-5416-4c2f-ad11-9db7eaad557a
status: test
description: >
  A program with a name such as svchost.exe or lsass.exe ran from the wrong directory. Malware uses
  these names to blend in.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\svchost.exe'
      - '\lsass.exe'
      - '\services.exe'
      - '\csrss.exe'
      - '\smss.exe'
      - '\wininit.exe'
      - '\winlogon.exe'
      - '\explorer.exe'
      - '\taskhost.exe'
      - '\taskhostw.exe'
      - '\taskhostex.exe'
      - '\dllhost.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\conhost.exe'
      - '\spoolsv.exe'
      - '\userinit.exe'
      - '\lsm.exe'
      - '\lsaiso.exe'
      - '\dwm.exe'
      - '\sihost.exe'
      - '\runtimebroker.exe'
      - '\wmiprvse.exe'
      - '\searchindexer.exe'
      - '\schtasks.exe'
      - '\powershell.exe'
      - '\cmd.exe'
      - '\cscript.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\msiexec.exe'
      - '\logonui.exe'
      - '\fontdrvhost.exe'
      - '\ctfmon.exe'
      - '\audiodg.exe'
      - '\smartscreen.exe'
      - '\werfault.exe'
      - '\dashost.exe'
      - '\consent.exe'
      - '\defrag.exe'
      - '\net.exe'
      - '\reg.exe'
      - '\notepad.exe'
      - '\calc.exe'
      - '\hxtsr.exe'
      - '\wsmprovhost.exe'
  filter_system:
    - Image|re|i: >-
        (?x) ^((\\\?\?\\)?c:\\windows|\\systemroot|\\device\\harddiskvolume[0-9]+\\windows)\\
        ((explorer|notepad)\.exe|sys(tem32|wow64)\\(wbem\\|windowspowershell\\v1\.0\\)?[^\\]+)$
    - Image|startswith:
        - 'C:\Windows\WinSxS\'
        - 'C:\Windows\servicing\'
        - 'C:\Windows\SystemApps\'
        - 'C:\Windows\UUS\'
        - 'C:\Windows\ImmersiveControlPanel\'
        - 'C:\Program Files\WindowsApps\'
        - 'C:\Program Files\PowerShell\'
        - 'C:\Program Files\Git\'
  filter_other:
    Image|startswith: 'C:\$WINDOWS.~'
    IntegrityLevel:
      - System
      - S-1-16-16384
  filter_bare:
    Image:
      - explorer.exe
      - services.exe
      - smss.exe
  condition: selection and not 1 of filter_*
falsepositives:
  - Examination of a Windows copy on another disk
level: high
---
title: Core Windows process name in a user or temporary directory
id: 58bab2f9-197f-4798-9f40-b311e81b6c83
status: test
description: >
  A program named after a core process, such as svchost.exe or lsass.exe, ran from a user, data or
  temporary directory. Only malware takes these names.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1036.005
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\svchost.exe'
      - '\lsass.exe'
      - '\csrss.exe'
      - '\smss.exe'
      - '\wininit.exe'
      - '\winlogon.exe'
      - '\spoolsv.exe'
      - '\dwm.exe'
      - '\dllhost.exe'
      - '\taskhostw.exe'
      - '\wmiprvse.exe'
    Image|contains:
      - ':\Users\'
      - ':\ProgramData\'
      - '\Temp\'
      - ':\PerfLogs\'
      - ':\$Recycle.Bin\'
  filter_image:
    Image|re|i: '\\windows\\sys(tem32|wow64)\\(wbem\\)?[^\\]+$'
  condition: selection and not filter_image
falsepositives:
  - Unlikely
level: high
---
title: System process with an unexpected parent
id: da40ece9-6224-4ec6-bfd1-29882ca5cd57
status: test
description: >
  A core Windows process was started by the wrong parent. This indicates masquerading or process
  hollowing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.009
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  services:
    Image|endswith: '\svchost.exe'
    ParentImage|contains: ':\'
  services_parent:
    - ParentImage:
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\MRT.exe'
        - 'C:\Windows\System32\rpcnet.exe'
        - 'C:\Windows\SysWOW64\rpcnet.exe'
        - 'C:\Windows\System32\svchost.exe'
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ParentImage|endswith: '\MsMpEng.exe'
    - ParentImage|startswith: 'C:\Windows\Microsoft.NET\'
      ParentImage|endswith: '\ngen.exe'
    - ParentImage|startswith: 'C:\Windows\WinSxS\'
      ParentImage|endswith: '\TiWorker.exe'
  logon:
    Image|endswith:
      - '\lsass.exe'
      - '\services.exe'
      - '\lsaiso.exe'
      - '\lsm.exe'
    ParentImage|contains: ':\'
  logon_parent:
    ParentImage:
      - 'C:\Windows\System32\wininit.exe'
      - 'C:\Windows\System32\winlogon.exe'
  session:
    Image|endswith:
      - '\csrss.exe'
      - '\wininit.exe'
      - '\winlogon.exe'
    ParentImage|contains: ':\'
  session_parent:
    ParentImage: 'C:\Windows\System32\smss.exe'
  tasks:
    Image|endswith:
      - '\taskhostw.exe'
      - '\taskhostex.exe'
      - '\userinit.exe'
      - '\spoolsv.exe'
      - '\searchindexer.exe'
      - '\wsmprovhost.exe'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\explorer.exe'
      - '\wscript.exe'
      - '\rundll32.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\mshta.exe'
  condition: tasks or (services and not services_parent) or (logon and not logon_parent) or
    (session and not session_parent)
falsepositives:
  - Sandboxes and debuggers
level: high
---
title: 'Possible process injection: svchost started without -k'
id: 1ff762a9-ce8f-4a71-a130-dad4b5e20ad0
status: test
description: >
  Svchost ran without its -k argument. Malware starts it in this way as a host for injected code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\svchost.exe'
    CommandLine|contains: svchost
  filter_group:
    CommandLine|contains:
      - '-k '
      - '/k '
  filter_guard:
    - ParentImage:
        - 'C:\Windows\System32\MRT.exe'
        - 'C:\Windows\System32\rpcnet.exe'
        - 'C:\Windows\SysWOW64\rpcnet.exe'
        - 'C:\Windows\System32\rpcnetp.exe'
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ParentImage|endswith: '\MsMpEng.exe'
  condition: selection and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: Executable with a double extension
id: 068d1745-de20-43eb-a54f-42dd3c807495
status: test
description: >
  A program or script has a document extension before its real one, such as invoice.pdf.exe. This
  tricks users into running it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.007
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_program:
    Image|contains:
      - bat
      - cmd
      - com
      - exe
      - pif
      - scr
    Image|re|i: >-
      (?x)
      \.(docx?|xlsx?|pptx?|pdf|rtf|txt|jpe?g|png|gif|bmp|mp[34]|avi|zip|rar|html?|csv|odt|
      iso|lnk)[\s_]*\.(exe|scr|com|pif|bat|cmd)$
  option_parent:
    ParentImage|re|i: >-
      (?x)
      \.(docx?|xlsx?|pptx?|pdf|rtf|txt|jpe?g|png|gif|mp[34]|zip|csv)[\s_]*\.(exe|scr|com|pif|
      bat|cmd|lnk|js|vbs)$
  option_script:
    CommandLine|re|i: >-
      (?x)
      \.(docx?|xlsx?|pptx?|pdf|rtf|txt|jpe?g|png|gif|mp[34]|zip|csv)[\s_]*\.(js|jse|vbs|vbe|
      wsf|hta|ps1|bat|cmd|lnk|cpl|scr|pif)["']?(\s|$)
  filter_development:
    Image|endswith:
      - '\node.exe'
      - '\git.exe'
      - '\code.exe'
    CommandLine|re|i: '\.js["'']?(\s|$)'
  condition: option_program or option_parent or (option_script and not filter_development)
falsepositives:
  - Manually named files
level: high
---
title: File with a double extension created
id: a970e7a5-6c18-4e4c-b57d-4e1292eb0935
status: test
description: >
  A file was created with a document extension before an executable one. This tricks users into
  running it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.007
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|re|i: >-
      (?x)
      \.(docx?|xlsx?|pptx?|pdf|rtf|jpe?g|png|gif|mp[34]|zip|rar|csv)[\s_]*\.(exe|scr|com|pif|
      js|jse|vbs|vbe|wsf|hta|lnk|iso|cpl)$
  filter_recent:
    TargetFilename|contains:
      - '\Recent\'
      - '\Office\Recent'
    TargetFilename|endswith: '.lnk'
  filter_library:
    TargetFilename|endswith: '.js'
    TargetFilename|contains:
      - '\node_modules\'
      - '\Extensions\'
      - ':\Program Files\'
      - ':\Program Files (x86)\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Manually named files
level: medium
---
title: Right-to-left override in a file name
id: b10617a3-ebc6-40b4-9f12-e6e35412dec7
status: test
description: >
  A file name or command contains a right-to-left override character. It makes an executable look
  like a document.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.002
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|contains: "‮"
  option_command:
    CommandLine|contains:
      - "‮"
      - '[U+202E]'
  condition: 1 of option_*
falsepositives:
  - Occasional names in right-to-left languages
level: high
---
title: Execution from a suspicious directory
id: 9b0a70c7-a8f8-49f4-b331-b7083d0fee83
status: test
description: >
  A program ran from a location such as the Recycle Bin, Fonts or PerfLogs. Malware hides where
  software is not normally installed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|contains:
      - '\Users\Public\'
      - ':\PerfLogs\'
      - ':\Windows\Fonts\'
      - ':\Windows\Tasks\'
      - ':\Windows\Debug\'
      - ':\Windows\Help\'
      - ':\Windows\IME\'
      - ':\Windows\Media\'
      - ':\Windows\Cursors\'
      - ':\Windows\addins\'
      - ':\Windows\repair\'
      - ':\Windows\security\'
      - ':\Windows\Registration\CRMLog'
      - ':\Windows\System32\Tasks\'
      - ':\Windows\System32\spool\drivers\color\'
      - ':\Windows\Vss\'
      - '\config\systemprofile\'
      - ':\$Recycle.Bin\'
      - ':\Recycler\'
      - ':\RECYCLERS'
      - ':\RECYCLER.BIN\'
      - ':\System Volume Information\'
      - '\Contacts\'
      - '\Searches\'
      - '\Favorites\'
      - '\Links\'
      - '\Music\'
      - '\Pictures\'
      - '\Videos\'
      - ':\ProgramData\Microsoft\Crypto\'
      - '\INetCache\'
      - '\Temporary Internet Files\'
      - '\Content.Outlook\'
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\IME\IM'
      - 'C:\Windows\System32\config\systemprofile\AppData\Local\Microsoft\'
      - 'C:\Windows\System32\config\systemprofile\Citrix\'
      - 'C:\Windows\SysWOW64\config\systemprofile\AppData\Local\Microsoft\'
      - 'C:\Windows\SysWOW64\config\systemprofile\Citrix\'
  condition: selection and not filter_shipped
falsepositives:
  - Users who run downloads from unusual places
level: medium
---
title: Executable with a non-executable extension
id: 3f40a0c1-b27e-4f08-9ff5-e965627e192b
status: test
description: >
  A process was started from a file with a document, image or data extension. Malware disguises
  itself in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.008
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|re|i: >-
      (?x)
      \.(txt|log|jpe?g|png|gif|bmp|pdf|docx?|xlsx?|dat|zip|rar|html?|xml|ini|csv|mp[34]|db|
      cfg|cache|ps1|bin)$
  filter_known:
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - 'C:\Windows\Installer\'
    - Image|startswith:
        - 'C:\Windows\Temp\MRT'
        - 'C:\Packages\'
      IntegrityLevel:
        - System
        - S-1-16-16384
  condition: selection and not filter_known
falsepositives:
  - Installers that unpack under temporary names
level: medium
---
title: System binary copied
id: 46531cbc-9331-4f70-8513-f7fc469d68e6
status: test
description: >
  A shell copied a Windows executable elsewhere. The copy evades rules that match on name or path.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - tem32
      - wow64
    CommandLine|re|i: >-
      (?x)
      \b(copy|xcopy|robocopy|copy-item|cp|cpi)\b.*\\(system32|syswow64)\\[a-z0-9_\\.]*\.exe
  benign_back:
    CommandLine|re|i: >-
      (?x) \s["']?(c:|%systemroot%|%windir%)\\?(windows)?\\(system32|syswow64)\\?["']?\s*$
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
      - '#'
  condition: selection and (chained or not benign_back)
falsepositives:
  - Preparation of installation images
level: medium
---
title: Path traversal in a command line
id: 1269f345-864c-4ea2-a50e-83d27e9aa169
status: test
description: >
  A command line uses .. sequences to disguise which program runs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - '\system32\'
      - 'cmd'
      - 'conhost'
      - 'explorer'
      - 'mshta'
      - 'powershell'
    CommandLine|re|i: >-
      (?x) (cmd|powershell|conhost|explorer|mshta)(\.exe)?"?\s.*([\\/]\.\.){2,}[\\/]+
      ((windows|system32|syswow64|users|programdata)[\\/]|\w+\.exe)|
      \\system32\\[^\s"]*\\\.\.\\[^\s"]*\.exe
  # The name of the build tool must be part of the path that is traversed.
  benign_build:
    CommandLine|re|i: >-
      (?x)
      (node_modules|cmake|\\git|\.bin|gradle|\\program\ files[^"&|]*)[^\s&|]*[\\/]\.\.|
      \.\.[\\/][^\s&|]*(node_modules|cmake|gradle)
  into_windows:
    CommandLine|contains: ['..\windows', '../windows', '..\system32', '../system32', '..\users',
      '../users']
  condition: selection and (into_windows or not benign_build)
falsepositives:
  - Build scripts
level: medium
---
title: 'Phantom DLL hijacking: file created with the name of a missing system DLL'
id: 5214cf3e-26c7-4c40-b053-7e67a0b8068c
status: test
description: >
  A DLL was written with a name that a Windows service tries to load but that does not exist by
  default. It will run with that service's privileges.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - '\wlbsctrl.dll'
      - '\TSMSISrv.dll'
      - '\TSVIPSrv.dll'
      - '\System32\wbem\wbemcomn.dll'
      - '\ualapi.dll'
      - '\phoneinfo.dll'
      - '\WptsExtensions.dll'
      - '\edgegdi.dll'
      - '\oci.dll'
      - '\cdpsgshims.dll'
      - '\SprintCSP.dll'
      - '\wow64log.dll'
      - '\Windows\linkinfo.dll'
      - '\ntwdblib.dll'
      - '\WindowsCoreDeviceInfo.dll'
      - '\System32\msfte.dll'
      - '\System32\fxsst.dll'
      - '\shellchromeapi.dll'
  filter_setup:
    - Image:
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\wuauclt.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
        - 'C:\Windows\System32\spoolsv.exe'
        - 'C:\Windows\System32\dism.exe'
        - 'C:\Windows\SysWOW64\dism.exe'
        - 'C:\Windows\System32\Dism\DismHost.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_oracle:
    - TargetFilename|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - TargetFilename|contains:
        - '\oracle\'
        - '\instantclient'
      TargetFilename|endswith: '\oci.dll'
  condition: selection and not 1 of filter_*
falsepositives:
  - Oracle database clients
level: high
---
title: Oracle client library written outside Program Files
id: bfcdc26c-bf78-4cac-b67e-198ef48f3dff
status: test
description: >
  The Distributed Transaction Coordinator loads oci.dll from the search path, which often includes
  Oracle's directories. A planted copy looks the same as one that an installer writes.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: ['\oracle\', '\instantclient']
    TargetFilename|endswith: '\oci.dll'
  filter_installed:
    TargetFilename|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
  condition: selection and not filter_installed
falsepositives:
  - Installation of an Oracle client
level: low
---
title: 'Possible DLL side-loading: system-named DLL outside system directories'
id: 56bf0f39-66af-4586-b551-863376141ca9
status: test
description: >
  A shell or tool wrote a DLL with a system library's name outside the system directories. A program
  next to it will load it instead of the original.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection_name:
    TargetFilename|endswith:
      - '\tdh.dll'
      - '\version.dll'
      - '\cryptbase.dll'
      - '\cryptsp.dll'
      - '\userenv.dll'
      - '\dwmapi.dll'
      - '\uxtheme.dll'
      - '\propsys.dll'
      - '\profapi.dll'
      - '\secur32.dll'
      - '\samcli.dll'
      - '\netutils.dll'
      - '\wtsapi32.dll'
      - '\winmm.dll'
      - '\dbghelp.dll'
      - '\dbgcore.dll'
      - '\wininet.dll'
      - '\winhttp.dll'
      - '\iphlpapi.dll'
      - '\mpr.dll'
      - '\ntmarta.dll'
      - '\sspicli.dll'
      - '\srvcli.dll'
      - '\wkscli.dll'
      - '\logoncli.dll'
      - '\amsi.dll'
      - '\msasn1.dll'
      - '\dnsapi.dll'
      - '\wldp.dll'
      - '\duser.dll'
      - '\comctl32.dll'
      - '\credui.dll'
      - '\atl.dll'
      - '\cscapi.dll'
      - '\edputil.dll'
      - '\linkinfo.dll'
      - '\ntshrui.dll'
      - '\mscoree.dll'
      - '\wbemcomn.dll'
      - '\wer.dll'
      - '\faultrep.dll'
      - '\hid.dll'
      - '\powrprof.dll'
      - '\textshaping.dll'
      - '\xmllite.dll'
      - '\windowscodecs.dll'
      - '\davhlpr.dll'
      - '\dismcore.dll'
      - '\mpclient.dll'
      - '\mpsvc.dll'
      - '\ualapi.dll'
      - '\urlmon.dll'
      - '\ncrypt.dll'
      - '\netapi32.dll'
      - '\rasapi32.dll'
      - '\bcrypt.dll'
      - '\oleacc.dll'
      - '\kernel32.dll'
      - '\ntdll.dll'
      - '\advapi32.dll'
      - '\ws2_32.dll'
      - '\crypt32.dll'
      - '\shell32.dll'
      - '\user32.dll'
  selection_writer:
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\explorer.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\certutil.exe'
      - '\curl.exe'
      - '\bitsadmin.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\xcopy.exe'
  filter_system:
    TargetFilename|startswith:
      - 'C:\Windows\System32\'
      - 'C:\Windows\SysWOW64\'
      - 'C:\Windows\WinSxS\'
      - 'C:\Windows\SoftwareDistribution\'
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\servicing\'
  condition: selection_name and selection_writer and not filter_system
falsepositives:
  - Software that is deployed by copying a directory
level: medium
---
title: 'DLL side-loading: unsigned DLL with a system name loaded'
id: 0e700050-15e3-4c42-88fa-0c2c07fbee24
status: test
description: >
  A process loaded an unsigned DLL with a system library's name from a user-writable directory.
  Malware runs inside trusted programs in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  category: image_load
detection:
  selection:
    ImageLoaded|endswith:
      - '\version.dll'
      - '\cryptbase.dll'
      - '\cryptsp.dll'
      - '\userenv.dll'
      - '\dwmapi.dll'
      - '\uxtheme.dll'
      - '\propsys.dll'
      - '\profapi.dll'
      - '\secur32.dll'
      - '\samcli.dll'
      - '\netutils.dll'
      - '\wtsapi32.dll'
      - '\winmm.dll'
      - '\dbghelp.dll'
      - '\wininet.dll'
      - '\winhttp.dll'
      - '\iphlpapi.dll'
      - '\mpr.dll'
      - '\sspicli.dll'
      - '\srvcli.dll'
      - '\wkscli.dll'
      - '\amsi.dll'
      - '\wlbsctrl.dll'
      - '\credui.dll'
      - '\linkinfo.dll'
      - '\mscoree.dll'
      - '\wer.dll'
      - '\hid.dll'
      - '\mpclient.dll'
      - '\mpsvc.dll'
      - '\tdh.dll'
      - '\ncrypt.dll'
      - '\netapi32.dll'
      - '\bcrypt.dll'
      - '\goopdate.dll'
      - '\vcruntime140.dll'
      - '\libcef.dll'
      - '\log.dll'
      - '\winspool.drv'
    ImageLoaded|contains:
      - '\Users\'
      - '\ProgramData\'
      - ':\Windows\Temp\'
      - ':\Temp\'
      - '\PerfLogs\'
    Signed: 'false'
  condition: selection
falsepositives:
  - Games and portable software
level: medium
---
title: Executable dropped in a suspicious directory
id: ce7ca87c-08ff-476b-a142-4b41a47ce437
status: test
description: >
  An executable or script was written to a fake Recycle Bin or a location such as PerfLogs or
  Public. Attackers stage their tools there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.005
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection_place:
    TargetFilename|contains:
      - '\system32\'
      - '\users\public\'
      - perflogs
      - recycle.bin
      - recycler
      - 'windows\'
    TargetFilename|re|i: >-
      (?x)
      \\(recyclers?(\.bin)?|\$?recycle\.bins?|recycler\.bin)\\[^\\]+$|:\\(perflogs|
      windows\\(fonts|tasks|debug|help|media|cursors|addins|
      vss))\\|\\users\\public\\|\\system32\\(tasks|spool\\drivers\\color)\\[^\\]+$
  selection_kind:
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.scr'
      - '.com'
      - '.js'
      - '.jse'
      - '.vbs'
      - '.vbe'
      - '.hta'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.cpl'
      - '.sys'
  filter_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\wuauclt.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
  condition: selection_place and selection_kind and not filter_setup
falsepositives:
  - Users who share programs in the Public directory
level: medium
---
title: Hidden or system attribute set on files
id: a0b6531d-e129-47f3-9e0c-1aa70a7d8f3c
status: test
description: >
  A command set the hidden or system attribute on files. Malware does this to conceal itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_attrib:
    Image|endswith: '\attrib.exe'
    CommandLine|contains:
      - '+h'
      - '+s'
  option_shell:
    CommandLine|contains: hidden
    CommandLine|re|i: '(attributes\s*=|set-itemproperty.*-name\s+attributes).*hidden'
  filter_desktop:
    CommandLine|re|i: '^[^ ]+( +[+-][a-z])+ +("[^"]*|[^ "]*)desktop\.ini"?( +[+-][a-z])*$'
  condition: 1 of option_* and not filter_desktop
falsepositives:
  - Installers
level: low
---
title: Timestomping from the command line
id: 3f77548c-6e8c-4335-9d46-5fca2426895b
status: test
description: >
  A command changed a file's timestamps. This hides a planted or modified file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - creation
      - lastaccess
      - lastwrite
      - nircmd
      - timestomp
    CommandLine|re|i: >-
      (?x)
      (creationtime|lastwritetime|lastaccesstime)(utc)?["']?\s*(=|-value)|set(creation|
      lastwrite|lastaccess)time|timestomp|nircmd\S*\s+setfile(folder)?time
  condition: selection
falsepositives:
  - Scripts that preserve timestamps when copying
level: medium
---
title: Executable creation time changed by a script
id: 06420ef1-8bd8-4454-8f5f-dbab5d099996
status: test
description: >
  A shell or script host changed the creation time of an executable or script. Timestomping hides
  planted files.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  category: file_change
detection:
  selection:
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
      - '\nircmd.exe'
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.sys'
      - '.ps1'
      - '.bat'
      - '.vbs'
      - '.js'
      - '.txt'
      - '.aspx'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_modules:
    - TargetFilename|startswith: ['C:\Windows\CCM\', 'C:\Windows\ccmcache\']
    - TargetFilename|contains: ['PowerShell\Modules\', '\PackageManagement\ProviderAssemblies\',
        ':\Program Files\PackageManagement\']
    - TargetFilename|contains: '\__PSScriptPolicyTest_'
      TargetFilename|endswith: '.ps1'
  condition: selection and not filter_modules
falsepositives:
  - Scripts that extract archives
level: medium
---
title: Creation time changed in a PowerShell module directory
id: ae3ffec7-a8e7-4b7d-9dd1-ce633f18cc2b
status: test
description: >
  A script changed the creation time of a file in a module directory that users can write to.
  Installing a module does so, and so does backdating a planted one.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  category: file_change
detection:
  selection:
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
      - '\nircmd.exe'
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.sys'
      - '.ps1'
      - '.bat'
      - '.vbs'
      - '.js'
      - '.txt'
      - '.aspx'
  module:
    TargetFilename|contains: ['PowerShell\Modules\', '\PackageManagement\',
      '\__PSScriptPolicyTest_']
  filter_installed:
    TargetFilename|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
  condition: selection and module and not filter_installed
falsepositives:
  - Installation of a module for the current user
level: low
---
title: Execution from an archive or mounted image
id: ca2b6680-ab6c-4703-8d41-2a7e3541992e
status: test
description: >
  A program ran directly from an archive, or a downloaded disk image was mounted. Phishing uses
  containers to bypass the Mark of the Web.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_archive:
    Image|contains:
      - '\AppData\Local\Temp\7z'
      - '\AppData\Local\Temp\Rar$'
      - '\AppData\Local\Temp\Temp1_'
      - '\AppData\Local\Temp\wz'
      - '\AppData\Local\Temp\Temp2_'
  option_mount:
    CommandLine|contains: mount-diskimage
    CommandLine|re|i: 'mount-diskimage.*(downloads|temp|appdata|\.iso|\.vhdx?)'
  condition: 1 of option_*
falsepositives:
  - Users who run installers without extracting them
level: low
