# Programs and scripts that start in ways that are unusual for users and updates.
title: Office application spawned a shell or script host
id: ff83ee7d-f1bd-41f2-84f2-63a2bfa68e04
status: test
description: >
  An Office application started a shell, script host or LOLBin. Malicious macros and document
  exploits do this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\outlook.exe'
      - '\msaccess.exe'
      - '\mspub.exe'
      - '\visio.exe'
      - '\onenote.exe'
      - '\eqnedt32.exe'
      - '\wordpad.exe'
      - '\wordview.exe'
      - '\hwp.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\schtasks.exe'
      - '\wmic.exe'
      - '\msbuild.exe'
      - '\installutil.exe'
      - '\curl.exe'
      - '\hh.exe'
      - '\forfiles.exe'
      - '\scriptrunner.exe'
      - '\msiexec.exe'
      - '\odbcconf.exe'
      - '\control.exe'
      - '\verclsid.exe'
      - '\bash.exe'
  filter_printing:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      (printui\.dll"?,|ndfapi\.dll"?,|shell32\.dll"?,openas_rundll\s|
      url\.dll"?,fileprotocolhandler\s+"?(https?|mailto):)
  filter_copying: # macros that fetch their data
    Image|endswith: '\cmd.exe'
    CommandLine|re|i: '/c\s+"?(copy|xcopy)\s[^&|%^]*\.(csv|txt|xlsx?|xml|pdf)"?\s[^&|%^]*(\\|\.(csv|txt|xlsx?|xml|pdf))"?$'
  filter_windows:
    Image|endswith:
      - '\rundll32.exe'
      - '\control.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*(rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      (spool\\drivers\\(x64|w32x86)\\[a-z0-9_\\]+\.dll"?,|(cryptext|shimgvw)\.dll"?,|
      c:\\program\ files(\ \(x86\))?\\windows\ photo\ viewer\\photoviewer\.dll"?,|
      (shell32\.dll"?,control_rundll\s+"?(c:\\windows\\system32\\)?)?\w+\.cpl[^\\/]*$)|
      control(\.exe)?"?(\s+"?(/name\s|(c:\\windows\\system32\\)?\w+\.(cpl|dll))[^\\/]*)?$)
  filter_installed:
    Image|endswith:
      - '\msiexec.exe'
      - '\verclsid.exe'
      - '\hh.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*(msiexec(\.exe)?"?\s+/[a-z]+\s*\{[0-9a-f-]+\}[^\\:]*|
      verclsid(\.exe)?"?\s+/s\s+/c\s+\{[0-9a-f-]+\}\s+/i\s+\{[0-9a-f-]+\}\s+/x\s+\w+|
      hh(\.exe)?"?\s+"?c:\\program\ files(\ \(x86\))?(\\[^.\\/"][^\\/"]*)+\.chm"?)$
  condition: selection and not 1 of filter_*
falsepositives:
  - In-house add-ins that call scripts
level: high
---
title: Office application started a program from a user-writable directory
id: 34138b97-50f7-4fa9-bca0-c5a11d6dd1a2
status: test
description: >
  An Office application started an executable from a temporary, download or profile directory.
  Malicious documents drop their payloads there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\msaccess.exe'
      - '\mspub.exe'
      - '\eqnedt32.exe'
      - '\onenote.exe'
    Image|contains:
      - '\Users\Public\'
      - '\AppData\Local\Temp\'
      - '\AppData\Roaming\'
      - '\ProgramData\'
      - '\Downloads\'
      - '\Windows\Temp\'
  condition: selection
falsepositives:
  - Add-ins that users install themselves
level: medium
---
title: Browser or document reader spawned a shell
id: 296e7cb2-3af7-4497-ad4d-0faa491be8ed
status: test
description: >
  A browser, PDF reader or archive tool started a shell or script host. This can indicate an exploit
  or a malicious attachment.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1203
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\firefox.exe'
      - '\iexplore.exe'
      - '\brave.exe'
      - '\opera.exe'
      - '\acrord32.exe'
      - '\acrobat.exe'
      - '\foxitreader.exe'
      - '\foxitpdfreader.exe'
      - '\sumatrapdf.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regsvr32.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\wmic.exe'
      - '\schtasks.exe'
  filter_messaging:
    CommandLine|contains:
      - chrome.nativeMessaging
      - 'chrome-extension://'
      - mozilla.nativeMessaging
      - moz-extension
      - native-messaging
    Image|endswith: '\cmd.exe'
    CommandLine|re|i: >-
      (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*[a-z]:\\[^"&|/]+\.(exe|bat|cmd)"?\s+
      (chrome-extension://[a-p]+/|"[^"&|]+\.json")[^&|]*$
  unusual_host:
    CommandLine|contains: ['\Temp\', '\Users\Public\', powershell, pwsh, mshta, wscript, cscript,
      rundll32]
  condition: selection and (unusual_host or not filter_messaging)
falsepositives:
  - Protocol handlers of installed software
level: medium
---
title: Script executed from a download directory or archive
id: e0a4a293-bf4d-43a1-9936-93dcba2b72f5
status: test
description: >
  Windows Script Host ran a downloaded script or one inside an archive. This is a common first stage
  of phishing malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith:
        - '\wscript.exe'
        - '\cscript.exe'
    - OriginalFileName:
        - wscript.exe
        - cscript.exe
  selection:
    CommandLine|contains:
      - '\Downloads\'
      - '.zip\'
      - '\Temp\Temp1_'
      - '\Temp\7z'
      - '\Temp\Rar$'
      - '\INetCache\'
      - '\Content.Outlook\'
      - '\Users\Public\'
  condition: program and selection
falsepositives:
  - Scripts that administrators download
level: medium
---
title: Script with a disguised extension run by wscript or cscript (//E)
id: dc624585-17e4-4ab7-8b5d-5f18b32cf622
status: test
description: >
  Wscript or cscript was run with //E, which executes a file whatever its extension. This disguises
  scripts as other file types.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith:
        - '\wscript.exe'
        - '\cscript.exe'
    - OriginalFileName:
        - wscript.exe
        - cscript.exe
  selection:
    CommandLine|contains:
      - '//e:'
      - '/e:vbs'
      - '/e:js'
  filter_script:
    CommandLine|re|i: >-
      (?x) ^("[^"]+"|[^\s"]+)(\s+/[^\s"]+)*\s+
      ("[^"]+\.(vb[se]|jse?|wsf)"|[^\s"/]+\.(vb[se]|jse?|wsf))(\s|$)
  condition: program and selection and not filter_script
falsepositives:
  - Legacy software with unusual script extensions
level: medium
---
title: Windows Script Host spawned PowerShell or a LOLBin
id: b5058588-9a75-4a85-a29f-0a5422de9a42
status: test
description: >
  A script started PowerShell or a program that loads other code. Script droppers launch their next
  stage in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.005
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\wscript.exe'
      - '\cscript.exe'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\msbuild.exe'
      - '\curl.exe'
  filter_printers:
    Image|endswith: '\rundll32.exe'
    CommandLine|re|i: >-
      (?x) ^"?[a-z0-9:\\]*rundll32(\.exe)?"?\s+"?(c:\\windows\\system32\\)?
      printui\.dll"?,
  condition: selection and not filter_printers
falsepositives:
  - Logon scripts and installers
level: low
---
title: Encoded PowerShell command
id: a578ad7f-bfc7-4cea-b8f0-b8e7afbcdf82
status: test
description: >
  PowerShell was started with a Base64-encoded command. Encoding hides the command from simple
  inspection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith:
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\pwsh.dll'
    - OriginalFileName:
        - powershell.exe
        - pwsh.exe
        - pwsh.dll
  selection:
    CommandLine|re|i: "\\s[-/–—]e(c|n[a-z]{0,13})?\\s+[\"']?[a-z0-9+/=]{16,}"
  filter_agents:
    CommandLine|contains:
      - '-ExecutionPolicy Unrestricted -EncodedCommand'
      - '-inputFormat xml -outputFormat text'
  condition: program and selection and not filter_agents
falsepositives:
  - Configuration management and installers
level: low
---
title: Encoded PowerShell download or code execution
id: c1749014-aa9a-41fe-b42f-f1fb78ecdfa4
status: test
description: >
  A Base64-encoded PowerShell command contains calls that download, decode or run code. This is
  typical of malware stagers.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|wide|base64offset|contains:
      - DownloadString
      - DownloadData
      - DownloadFile
      - Net.WebClient
      - FromBase64String
      - Invoke-Expression
      - 'IEX('
      - 'IEX ('
      - Invoke-WebRequest
      - VirtualAlloc
      - Reflection.Assembly
      - Net.Sockets
      - Set-MpPreference
      - Add-MpPreference
      - Invoke-Mimikatz
      - GzipStream
      - amsiInitFailed
  condition: selection
falsepositives:
  - Deployment tools that encode all commands
level: high
---
title: PowerShell download cradle
id: 060e8cd1-650d-437c-9f77-a48a60288738
status: test
description: >
  A PowerShell command downloaded code and ran it in memory. This leaves no file on disk to scan.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_download:
    CommandLine|contains:
      - DownloadString
      - DownloadData
      - Net.WebClient
      - Invoke-WebRequest
      - Invoke-RestMethod
      - 'iwr '
      - 'irm '
      - WinHttp.WinHttpRequest
      - MSXML2.XMLHTTP
      - 'OpenRead('
      - Start-BitsTransfer
      - 'curl '
      - 'wget '
  selection_run:
    CommandLine|re|i: >-
      (?x)
      (\biex\b|invoke-expression|invoke-command|\.invoke\(|scriptblock\]::create|
      start-process|\bsaps\b|&\s*\(|getstring\(.*\|)
  selection_shell:
    CommandLine|contains:
      - powershell
      - pwsh
  # The official command of Chocolatey or Scoop is exempt if nothing else is executed with it.
  installer:
    CommandLine|re|i: >-
      (?x) (\b(iex|invoke-expression)[\s(]+new-object\s+(system\.)?net\.webclient\)
      \.downloadstring\(['"]https://((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)
      ['"]\)+|
      \b(irm|iwr|invoke-restmethod|invoke-webrequest)\s+(-(uri|useb[a-z]*)\s+)*['"]?(https://)?
      ((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)['"]?(\s+-useb[a-z]*)?
      \s*\|\s*(iex|invoke-expression))\s*([;"}\r\n]|$)
  second_execution:
    CommandLine|re|i: >-
      (?xs) ((\biex\b|invoke-expression|invoke-command|\.invoke\(|scriptblock\]::create|
      start-process|\bsaps\b|&\s*\().*){2}
  redefinition:
    CommandLine|re|i: >-
      (?x) \b(function|filter|alias|[sn]al)[\s:]+(\S+[\s:])?
      (irm|iwr|invoke-(rest|web)|new-object)
  condition: all of selection_* and (second_execution or redefinition or not installer)
falsepositives:
  - Developer tool installers that are piped to PowerShell
level: medium
---
title: PowerShell command line decodes or loads a payload
id: fd16230e-6a77-450f-8a74-5ee7ee037ec8
status: test
description: >
  A PowerShell command decodes, decompresses or reflectively loads code. Fileless malware starts in
  this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_shell:
    CommandLine|contains:
      - powershell
      - pwsh
      - scriptblock
  selection:
    CommandLine|contains:
      - FromBase64String
      - GzipStream
      - DeflateStream
      - 'Reflection.Assembly]::Load'
      - '[Reflection.Assembly]::'
      - VirtualAlloc
      - GetDelegateForFunctionPointer
      - AddSecurityPackage
      - AdjustTokenPrivileges
      - CreateRemoteThread
      - WriteProcessMemory
      - ReadProcessMemory
      - NtCreateThreadEx
      - RtlCreateUserThread
      - VirtualProtect
      - ImpersonateLoggedOnUser
      - MiniDumpWriteDump
      - '[char[]]('
      - '-bxor'
      - '[array]::Reverse'
      - amsiInitFailed
      - AmsiUtils
      - 'Marshal]::Copy'
      - 'Marshal]::Write'
      - '-join [char'
      - '::GetString([Convert]'
      - Net.Sockets.TCPClient
      - ConvertTo-SecureString -Key
  benign_windows_forms:
    CommandLine|contains: 'LoadWithPartialName('
  payload:
    CommandLine|contains: [FromBase64String, GzipStream, DeflateStream, VirtualAlloc,
      GetDelegateForFunctionPointer, AddSecurityPackage, AdjustTokenPrivileges,
      CreateRemoteThread, WriteProcessMemory, ReadProcessMemory, NtCreateThreadEx,
      RtlCreateUserThread, VirtualProtect, ImpersonateLoggedOnUser, MiniDumpWriteDump, '[char[]](',
      '-bxor', '[array]::Reverse', amsiInitFailed, AmsiUtils, 'Marshal]::Copy', 'Marshal]::Write',
      '-join [char', '::GetString([Convert]', Net.Sockets.TCPClient, 'ConvertTo-SecureString -Key',
      '::Load(', '::LoadF', '::UnsafeLoad']
  filter_agents:
    ParentImage|startswith:
      - 'C:\Program Files\AzureConnectedMachineAgent\'
      - 'C:\Program Files\Microsoft Monitoring Agent\'
    IntegrityLevel:
      - System
      - S-1-16-16384
  condition: >-
    selection_shell and selection and (payload or not benign_windows_forms) and not filter_agents
falsepositives:
  - Deployment scripts with embedded files
level: high
---
title: Obfuscated command line
id: 57a1a18a-a0c3-4013-8e13-a8285429e5bf
status: test
description: >
  A command is broken up with carets, backticks, quotes, variables or format strings. Obfuscation
  defeats keyword searches.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1027.010
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_carets:
    CommandLine|re|i: '([a-z]\^){4}|(\^[a-z]{1,3}){6}'
  option_ticks:
    CommandLine|re|i: '([a-z]`[a-z]+){4}'
  option_format:
    CommandLine|re|i: '\(["''](\{[0-9]\}){3,}["'']\s*-f'
  option_variables:
    CommandLine|re|i: '(%[a-z0-9_]+:~-?[0-9]+,-?[0-9]+%.*){3}'
  option_pluses:
    CommandLine|re|i: '(["''][a-z]{1,4}["'']\s*\+\s*){4}'
  option_environment:
    CommandLine|contains:
      - '$ShellId['
      - '$PSHome['
      - '$env:ComSpec['
      - '$VerbosePreference.ToString()'
      - '.name[3,11,2]'
      - gnirtSdaolnwoD
      - tneilCbeW
      - llehsrewop
      - ekovnI
      - tcejbO-weN
      - sserpxE
      - hcaerof
      - '//:ptth'
      - '//:sptth'
  condition: 1 of option_*
falsepositives:
  - Generated build scripts
level: medium
---
title: PowerShell started with a hidden window
id: 818b3b1f-b51d-4e35-95f7-aaf3334fdb89
status: test
description: >
  PowerShell was started without a visible window. Malware does this to stay unnoticed by the user.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - owershell
      - wsh
    CommandLine|re|i: '(powershell|pwsh).*\s[-/]w[a-z]{0,10}\s+["'']?(h[a-z0-9_]*|1)\b'
  filter_agents:
    - CommandLine|contains:
        - '\Windows\CCM\'
        - '\Microsoft Intune Management Extension\'
        - '\Program Files\'
        - '\Program Files (x86)\'
        - '\netlogon\'
        - '\sysvol\'
      IntegrityLevel:
        - System
        - S-1-16-16384
    - CommandLine|re|i: >-
        (?x) ^[^\s&|;]+(\s+-(no[a-z]+|(ex[a-z]*|ep|w[a-z]*)\s+[a-z]+))*\s+-file\s+"?
        (c:\\program\ files(\ \(x86\))?|\\\\[a-z0-9.-]+\\(netlogon|sysvol))
        (\\[^.\\/"&|][^\\/"&|]*)+\.ps1"?$
  # SYSTEM has no desktop, so an installed agent that runs a script file hides nothing.
  agent_script:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    IntegrityLevel:
      - System
      - S-1-16-16384
    CommandLine|re|i: >-
      (?x) ^\S+(\s+-(no[a-z]+|(executionpolicy|windowstyle)\s+[a-z]+))*
      \s+-file\s+"?c:\\programdata\\[^\\"]+\\[^"]+\.ps1"?$
  shell_parent:
    ParentImage|endswith: '\pwsh.exe'
  condition: selection and not filter_agents and (shell_parent or not agent_script)
falsepositives:
  - Scheduled tasks and management agents
level: low
---
title: Script launched in a hidden window (start with both /min and /b)
id: fdf9ee6c-d4ed-499c-9267-c2513902304c
status: test
description: >
  A shell started a script or LOLBin with both /min and /b. Droppers hide their next stage in this
  way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_start:
    CommandLine|contains: start
    CommandLine|re|i: 'start\s.*(/b\s.*/min|/min\s.*/b)\b'
  selection_what:
    CommandLine|contains:
      - '.vbs'
      - '.js'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.hta'
      - powershell
      - mshta
      - rundll32
      - regsvr32
      - '\Users\'
      - '\Temp\'
      - '\ProgramData\'
  condition: selection_start and selection_what
falsepositives:
  - Logon scripts that start programs silently
level: medium
---
title: Script launched minimized or in the background (start /min or /b)
id: 2ef72528-42f7-46d9-8471-0b9844903b90
status: test
description: >
  A shell started a script or a program in a user directory with /min or /b. This hides its window
  from the user.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_start:
    CommandLine|contains: start
    CommandLine|re|i: '\bstart\s*["'']*\s*/(b|min)\b'
  selection_what:
    CommandLine|contains:
      - '.vbs'
      - '.js'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.hta'
      - powershell
      - mshta
      - rundll32
      - regsvr32
      - '\Users\'
      - '\Temp\'
      - '\ProgramData\'
      - '%temp%'
      - '%appdata%'
  condition: selection_start and selection_what
falsepositives:
  - Logon scripts and updaters
level: low
---
title: PowerShell downgrade to version 2
id: 2e03c9e9-3a6c-4c1b-a4c3-cc2160b1c57b
status: test
description: >
  PowerShell was started as version 2, which has neither script block logging nor AMSI.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.010
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - 'owershell'
      - 'wsh'
    CommandLine|re|i: >-
      (?x) (powershell|pwsh)(\.exe)?"?(\s+[-/]\w+(\s+\w+)?)*
      \s+[-/]v[a-z]{0,6}\s+["']?2(\.0)?\b
  condition: selection
falsepositives:
  - Legacy software
level: medium
---
title: 'ClickFix: malicious command pasted into the Run dialog'
id: 0f27b76d-b398-4563-9134-52b64b7aedb0
status: test
description: >
  A shell started from Explorer fetches remote content or contains fake verification text. Fake
  CAPTCHA pages trick users into pasting such commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\explorer.exe'
      - '\chrome.exe'
      - '\msedge.exe'
      - '\firefox.exe'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\mshta.exe'
      - '\msiexec.exe'
      - '\curl.exe'
      - '\rundll32.exe'
      - '\certutil.exe'
      - '\finger.exe'
      - '\bitsadmin.exe'
      - '\wscript.exe'
  option_padding:
    CommandLine|re|i: '\s{40}|#\s{8}|#.*(verif|cloudflare|account|anti-?bot|guest|security check)'
  option_calming:
    CommandLine|contains:
      - captcha
      - not a robot
      - I am human
      - human verification
      - verify you
      - '✅'
      - Ray ID
      - '\DavWWWRoot\'
  option_web:
    CommandLine|re|i: >-
      (?x)
      (iex|irm|iwr|invoke-|mshta|curl|finger|msiexec|webclient).*https?:|(https?:.*\|\s*(iex|
      cmd|powershell))|finger\ .*\|\s*cmd|\\\\\S+@(ssl|[0-9]+)\\
  condition: selection and 1 of option_*
falsepositives:
  - Administrators who paste commands into the Run dialog
level: high
---
title: Encoded executable or payload embedded in a command line
id: aa7b77a6-8c45-460e-a9b7-0d761e13e1b7
status: test
description: >
  A shell wrote a long encoded string or an executable header to a file. This creates a payload
  without a download.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - '4d5a9000'
      - echo
      - tvoaaaaa
      - tvpbulvi
      - tvpqaaia
      - tvqqaama
    CommandLine|re|i: >-
      (?x)
      \b(TVqQAAMA|TVpQAAIA|TVoAAAAA|TVpBUlVI|4D5A9000)|echo\s+["']?[a-z0-9+/]{100,}
  condition: selection
falsepositives:
  - Installers that write keys or certificates
level: high
---
title: Process created with WMIC
id: 6494dcea-1a31-4bae-be64-fc10d1509d8d
status: test
description: >
  WMIC started a process. Its parent is then the WMI service, which hides the real caller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\wmic.exe'
    - OriginalFileName: wmic.exe
  selection:
    CommandLine|contains|all:
      - process
      - call
      - create
  condition: program and selection
falsepositives:
  - Legacy deployment scripts
level: medium
---
title: WMI provider host spawned a shell
id: bdb3f0cd-9a5e-48e8-a6ef-5e184cce643c
status: test
description: >
  WmiPrvSE started a shell or script host. This indicates local or remote command execution through
  WMI.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith: '\wmiprvse.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\msbuild.exe'
  filter_management:
    CommandLine|contains:
      - '\Windows\CCM\'
      - '\ccmcache\'
      - '\Windows\ccmsetup'
      - 'Microsoft Monitoring Agent'
    IntegrityLevel:
      - System
      - S-1-16-16384
  condition: selection and not filter_management
falsepositives:
  - Inventory and deployment through WMI
level: low
---
title: Impacket-style remote command execution
id: ccf4ca4d-b0fd-4e2f-885d-8461f882db8e
status: test
description: >
  A shell redirected its output to its own host's administrative share or to a temporary file, as
  wmiexec, smbexec and atexec do. This indicates lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1047
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_share:
    CommandLine|contains:
      - '127.0.0.1\'
      - 'localhost\'
    CommandLine|re|i: 'cmd(\.exe)?"?\s+/q\s+/c.*(\\\\127\.0\.0\.1\\|\\\\localhost\\).*2>&1'
  option_share_write:
    CommandLine|re|i: '>\s*\\\\((127\.0\.0\.1|localhost)\\(admin|c|ipc)\$\\|\S+\\(admin|c|ipc)\$\\__)'
  option_task:
    CommandLine|contains: '\temp\'
    CommandLine|re|i: 'cmd(\.exe)?"?\s+/c.*>\s*(%windir%|c:\\windows)\\temp\\[a-z]{8}\.tmp\s+2>&1'
  condition: 1 of option_*
falsepositives:
  - In-house remote administration tools that work the same way
level: high
---
title: 'Web shell: server process ran discovery or download commands'
id: c76f3dcd-a66b-42a9-be89-ebfb53b91593
status: test
description: >
  A web, mail or application server started a discovery or download command. This is typical of web
  shells and remote code execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_server:
    ParentImage|endswith:
      - '\w3wp.exe'
      - '\httpd.exe'
      - '\nginx.exe'
      - '\php-cgi.exe'
      - '\php.exe'
      - '\tomcat.exe'
      - '\tomcat9.exe'
      - '\tomcat10.exe'
      - '\umworkerprocess.exe'
      - '\ws_tomcatservice.exe'
      - '\caddy.exe'
      - '\coldfusion.exe'
      - '\serv-u.exe'
      - '\moveitdmz.exe'
      - '\keytool.exe'
      - '\arcsoc.exe'
      - '\edgetransport.exe'
      - '\simplehelp.exe'
      - '\screenconnect.service.exe'
      - '\sysaidserver.exe'
      - '\wsusservice.exe'
      - '\crushftpservice.exe'
      - '\pc-app.exe'
    Image|endswith:
      - '\whoami.exe'
      - '\net.exe'
      - '\net1.exe'
      - '\systeminfo.exe'
      - '\ipconfig.exe'
      - '\tasklist.exe'
      - '\nltest.exe'
      - '\quser.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\hostname.exe'
      - '\wmic.exe'
      - '\netstat.exe'
      - '\arp.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
  option_runtime:
    ParentImage|endswith:
      - '\java.exe'
      - '\javaw.exe'
      - '\node.exe'
      - '\bun.exe'
      - '\python.exe'
      - '\ruby.exe'
    Image|endswith:
      - '\whoami.exe'
      - '\nltest.exe'
      - '\quser.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\mshta.exe'
  option_shell:
    ParentImage|endswith:
      - '\w3wp.exe'
      - '\httpd.exe'
      - '\nginx.exe'
      - '\php-cgi.exe'
      - '\php.exe'
      - '\tomcat9.exe'
      - '\tomcat10.exe'
      - '\umworkerprocess.exe'
      - '\caddy.exe'
      - '\java.exe'
      - '\javaw.exe'
      - '\node.exe'
      - '\bun.exe'
      - '\python.exe'
      - '\ruby.exe'
      - '\keytool.exe'
      - '\arcsoc.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\bash.exe'
    CommandLine|contains:
      - whoami
      - net user
      - net group
      - net localgroup
      - nltest
      - quser
      - 'type c:\'
      - '&cd&echo'
      - certutil
      - bitsadmin
      - ' -enc '
      - ' -encoded'
      - DownloadString
      - 'iwr '
      - ' irm '
      - '(irm '
      - '"irm '
  condition: 1 of option_*
falsepositives:
  - Build servers and management software
level: medium
---
title: 'Possible web shell: web server spawned a shell'
id: 586534fb-1e02-4a7b-a067-48f474c56b9e
status: test
description: >
  A web server process started a shell or interpreter. Web shells run their commands in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\w3wp.exe'
      - '\httpd.exe'
      - '\nginx.exe'
      - '\php-cgi.exe'
      - '\umworkerprocess.exe'
      - '\caddy.exe'
      - '\tomcat9.exe'
      - '\tomcat10.exe'
      - '\edgetransport.exe'
      - '\serv-u.exe'
      - '\arcsoc.exe'
      - '\screenconnect.service.exe'
      - '\wsusservice.exe'
      - '\crushftpservice.exe'
      - '\pc-app.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cscript.exe'
      - '\wscript.exe'
      - '\bash.exe'
      - '\perl.exe'
      - '\python.exe'
      - '\wmic.exe'
      - '\whoami.exe'
      - '\net.exe'
  filter_rotation:
    CommandLine|re|i: >-
      (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
      (c:\\program\ files)?([a-z0-9:.\\/]*[\\/])?(rotatelogs|appcmd)(\.exe)?"?\s[^&|]*$
  condition: selection and not filter_rotation
falsepositives:
  - Web applications that call scripts
level: medium
---
title: Database server spawned a shell
id: 7e231bf1-8c99-4ed3-9386-0e3a061a5776
status: test
description: >
  A database server started a shell or system tool, for example through xp_cmdshell. This can follow
  SQL injection or stolen credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\sqlservr.exe'
      - '\mysqld.exe'
      - '\postgres.exe'
      - '\oracle.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\bash.exe'
      - '\certutil.exe'
      - '\bitsadmin.exe'
      - '\whoami.exe'
      - '\net.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\wscript.exe'
  filter_jobs:
    ParentImage|endswith: '\postgres.exe'
    CommandLine|contains:
      - wal
      - archive
      - backup
    CommandLine|re|i: >-
      (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
      (copy|pgbackrest|wal-g|pg_archivecleanup)\s[^&|]*$
  condition: selection and not filter_jobs
falsepositives:
  - Database maintenance jobs
level: medium
---
title: Suspicious inline Python, Perl, Node or similar code on Windows
id: a640ecb2-9c7a-4a8c-b8e4-69aa50e5e378
status: test
description: >
  Python, Perl, Ruby, PHP, Node or Lua ran inline code that opens sockets, decodes data or starts
  programs. Reverse shells and stagers look like this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.006
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\python.exe'
      - '\pythonw.exe'
      - '\python3.exe'
      - '\perl.exe'
      - '\ruby.exe'
      - '\php.exe'
      - '\node.exe'
      - '\lua.exe'
      - '\bun.exe'
      - '\deno.exe'
      - '\py.exe'
    CommandLine|re|i: '\s(-c|-e|-r|-pe|eval|--eval)\s'
  selection_code:
    CommandLine|contains:
      - 'socket('
      - 'socket.create_connection'
      - 'use Socket'
      - subprocess
      - b64decode
      - 'exec('
      - os.system
      - pty.spawn
      - urlopen
      - urlretrieve
      - fsockopen
      - shell_exec
      - passthru
      - child_process
      - 'atob('
      - requests.get
      - '.decode('
      - execsync
      - 'spawn('
      - 'IO::Socket'
      - TCPSocket
      - 'eval('
      - http.get
  filter_packaging:
    ParentImage|endswith:
      - '\python.exe'
      - '\pip.exe'
    Image|endswith: '\python.exe'
    CommandLine|contains: 'setuptools'
  condition: selection and selection_code and not filter_packaging
falsepositives:
  - Build tools and editors
level: medium
---
title: Inline Python, Perl, Node or similar code run on Windows
id: ca319ee4-452f-4bf8-8028-f2df6714fb00
status: test
description: >
  Perl, Ruby, PHP, Python or Node ran code from its command line. Inline code leaves no script file
  to inspect.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_one:
    Image|endswith:
      - '\perl.exe'
      - '\ruby.exe'
      - '\php.exe'
      - '\lua.exe'
    CommandLine|contains:
      - ' -e'
      - ' -r '
  option_node:
    Image|endswith: '\node.exe'
    CommandLine|contains:
      - ' -e '
      - ' --eval '
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\explorer.exe'
  option_python:
    Image|endswith:
      - '\python.exe'
      - '\pythonw.exe'
      - '\python3.exe'
    CommandLine|contains: ' -c '
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\explorer.exe'
  condition: 1 of option_*
falsepositives:
  - Developers
level: low
---
title: Indirect command execution through WSL
id: 20ae20f8-1b98-4769-9b25-3261b03b7aba
status: test
description: >
  A command ran through the Windows Subsystem for Linux. This bypasses monitoring that covers only
  Windows shells.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1202
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_bash:
    Image|endswith:
      - '\System32\bash.exe'
      - '\SysWOW64\bash.exe'
    CommandLine|contains:
      - ' -c '
      - '.sh'
      - ' /mnt/'
  option_wsl:
    Image|endswith: '\wsl.exe'
    CommandLine|contains:
      - ' -e '
      - ' --exec '
      - ' --system'
      - ' -u root'
      - ' /mnt/c'
      - ' kali'
  option_child:
    ParentImage|endswith:
      - '\wsl.exe'
      - '\wslhost.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\calc.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\certutil.exe'
      - '\wscript.exe'
      - '\schtasks.exe'
  option_kali:
    Image|endswith: '\kali.exe'
  filter_docker:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: 1 of option_* and not filter_docker
falsepositives:
  - Developers who use WSL
level: low
---
title: Node or Python ran a command typical of a malicious package install script
id: 7d541d5a-bf3f-4304-ad48-ac4886b1e731
status: test
description: >
  A Node or Python process started a command that fetches a runtime, scans for secrets or posts to a
  webhook. Supply chain worms do this during installation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1195.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\node.exe'
      - '\bun.exe'
      - '\python.exe'
      - '\pip.exe'
    CommandLine|contains:
      - 'bun.sh/install'
      - setup_bun
      - bun_environment
      - trufflehog
      - noseyparker
      - webhook.site
      - 'discord.com/api/webhooks'
      - api.telegram.org
      - 'actions-runner-win'
  condition: selection
falsepositives:
  - In-house secret scanning
level: medium
---
title: Office application dropped an executable or script
id: 126c3156-43b4-4df2-9b42-225e628a87d7
status: test
description: >
  An Office application or PDF reader wrote an executable or script. Malicious documents drop their
  payloads in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    Image|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\msaccess.exe'
      - '\mspub.exe'
      - '\visio.exe'
      - '\eqnedt32.exe'
      - '\acrord32.exe'
      - '\wordpad.exe'
      - '\onenote.exe'
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.scr'
      - '.com'
      - '.js'
      - '.jse'
      - '.vbs'
      - '.vbe'
      - '.wsf'
      - '.hta'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.lnk'
      - '.pif'
      - '.cpl'
      - '.scf'
  filter_recent:
    - TargetFilename|re|i: '\\appdata\\roaming\\microsoft\\(office|windows)\\recent\\[^\\]+\.lnk$'
    - Image|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
      Image|endswith: '\onenote.exe'
      TargetFilename|re|i: 'onenote[^\\]*\.lnk$'
    - TargetFilename|re|i: >-
        (?x)
        \\microsoft\\office\\[0-9.]+\\webservicecache\\allusers\\
        [a-z0-9.-]+\.(microsoft|live|office)\.com$
  filter_add_ins:
    TargetFilename|re|i: >-
      (?x) \\appdata\\local\\(assembly\\(tmp|dl3)\\.*\.dll|
      (microsoft\\(office\\[0-9.]+\\wef|windows\\inetcache\\ie)|packages\\[^\\]+\\ac)\\.*\.js)$
  condition: selection and not 1 of filter_*
falsepositives:
  - Add-ins that unpack their components
level: high
---
title: Office application cached the code of an add-in
id: fc1e5882-7c01-48f3-9198-4bbb05400a35
status: test
description: >
  An Office application wrote a library or script to an add-in cache. Add-ins load in this way, but
  a malicious document can use the same directories.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    Image|endswith:
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\msaccess.exe'
      - '\mspub.exe'
      - '\visio.exe'
      - '\eqnedt32.exe'
      - '\acrord32.exe'
      - '\wordpad.exe'
      - '\onenote.exe'
    TargetFilename|re|i: >-
      (?x) \\appdata\\local\\(assembly\\(tmp|dl3)\\.*\.dll|
      (microsoft\\(office\\[0-9.]+\\wef|windows\\inetcache\\ie)|packages\\[^\\]+\\ac)\\.*\.js)$
  condition: selection
falsepositives:
  - Add-ins that start for the first time
level: low
---
title: Executable or script dropped by a LOLBin
id: 6f456ab9-e330-4320-8d35-6fcedcf5c237
status: test
description: >
  A Windows tool such as certutil or mshta wrote an executable or script. It has probably downloaded
  or decoded a payload.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    Image|endswith:
      - '\certutil.exe'
      - '\certoc.exe'
      - '\certreq.exe'
      - '\bitsadmin.exe'
      - '\mshta.exe'
      - '\regsvr32.exe'
      - '\cmstp.exe'
      - '\desktopimgdownldr.exe'
      - '\esentutl.exe'
      - '\finger.exe'
      - '\hh.exe'
      - '\findstr.exe'
      - '\eqnedt32.exe'
      - '\wordpad.exe'
      - '\ieexec.exe'
      - '\wmic.exe'
      - '\msdt.exe'
      - '\presentationhost.exe'
      - '\extrac32.exe'
      - '\print.exe'
      - '\replace.exe'
    TargetFilename|endswith:
      - '.exe'
      - '.dll'
      - '.scr'
      - '.com'
      - '.js'
      - '.jse'
      - '.vbs'
      - '.vbe'
      - '.wsf'
      - '.hta'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.lnk'
      - '.iso'
      - '.cpl'
      - '.sct'
      - '.msi'
  filter_system:
    TargetFilename|startswith:
      - 'C:\Windows\SoftwareDistribution\'
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: selection and not filter_system
falsepositives:
  - Deployment scripts that use these tools
level: medium
---
title: File type used in phishing (.msc, .xll) saved to a download or mail directory
id: ba1cc121-7674-49a4-8141-51be732dfcfc
status: test
description: >
  A file that can run commands when opened, such as .msc, .xll or .library-ms, was saved to a
  download or mail directory. Phishing campaigns use these types.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - '.settingcontent-ms'
      - '.library-ms'
      - '.search-ms'
      - '.url.lnk'
      - '.appinstaller'
      - '.msc'
      - '.rdp'
      - '.xll'
      - '.wll'
      - '.iqy'
      - '.slk'
      - '.vhdx'
      - '.one.lnk'
      - '.diagcab'
    TargetFilename|contains:
      - '\Downloads\'
      - '\Content.Outlook\'
      - '\INetCache\'
      - '\AppData\Local\Temp\'
  filter_remote_desktop:
    TargetFilename|endswith: '.rdp'
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\mstsc.exe'
      - '\msrdc.exe'
      - '\firefox.exe'
  filter_linux:
    TargetFilename|endswith: '\swap.vhdx'
    TargetFilename|contains: '\AppData\Local\Temp\'
    Image|startswith:
      - 'C:\Windows\System32\'
      - 'C:\Program Files\WSL\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Consoles and disk images that administrators download
level: medium
---
title: PowerShell execution policy bypass
id: 1abde24f-535d-4c00-b759-001d46ca04fe
status: test
description: >
  PowerShell was started from a shell or script host with the Bypass or Unrestricted policy. Malware
  does this to run unsigned scripts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: '(powershell|pwsh).*\s[-/]e(p|x[a-z0-9_]*)\s+["'']?(bypass|unrestricted)'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\explorer.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
  filter_management:
    CommandLine|contains|all:
      - NonInteractive
      - EncodedCommand
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
level: low
---
title: Possible obfuscation in a PowerShell command line
id: c8aef145-b0c1-49da-908b-b389a9370803
status: test
description: >
  A PowerShell command uses XOR, character codes, native functions, COM class IDs or unsigned
  packages. These constructs are common in obfuscated malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_shell:
    CommandLine|contains:
      - powershell
      - pwsh
  selection:
    CommandLine|contains:
      - ConvertTo-SecureString
      - 'X509Enrollment.'
      - '-bxor'
      - 'DllImport'
      - '[char[]]'
      - '[char]0x'
      - '[char]('
      - GetTypeFromCLSID
      - WindowsInstaller.Installer
      - '-AllowUnsigned'
      - UTF8.GetString
      - ASCII.GetString
      - Unicode.GetString
      - Add-PSSnapin
      - Invoke-ATH
      - '::ReadAllBytes'
      - '::WriteAllBytes'
      - InternetExplorer.Application
      - '-as [char]'
      - 'ToCharArray()'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: selection_shell and selection and not filter_system
falsepositives:
  - Administrators who write one-liners
level: low
