# PowerShell downloads, obfuscation, in-memory loading and attack tools. The three PowerShell logs
# record commands in different fields; `ScriptBlockText` matches any of them.
title: PowerShell script downloads and executes code
id: 12a224a2-9a44-471c-be1b-ce15933268b8
status: test
description: >
  A script block fetched code from a server and ran it in memory. This leaves no file on disk to
  scan.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_run:
    ScriptBlockText|contains:
      - 'iex '
      - iex(
      - '|iex'
      - '| iex'
      - '| & '
      - '.Invoke('
  selection_fetch:
    ScriptBlockText|contains:
      - .DownloadString
      - .DownloadData
      - .OpenRead(
      - MSXML2.XMLHTTP
      - MSXML2.ServerXMLHTTP
      - WinHttp.WinHttpRequest
  selection_command:
    ScriptBlockText|contains:
      - iwr
      - irm
      - curl
      - wget
      - Invoke-WebRequest
      - Invoke-RestMethod
    ScriptBlockText|re:
      - '(?i)\b(iex|Invoke-Expression)\b[^\n]{0,80}\b(iwr|irm|curl|wget|Invoke-(Web|Rest))'
      - '(?i)\b(iwr|irm|curl|wget|Invoke-(Web|Rest)\w+)\b[^\n|]*\|\s*(iex|Invoke-Expression)\b'
  # Module logging puts the cmdlet's name in parentheses and quotes before the script that it ran.
  selection_cmdlet:
    ScriptBlockText|contains: Invoke-Expression
    ScriptBlockText|re|i: '(^|[^("])Invoke-Expression|Invoke-Expression[^)"]|[&.]\s*\(?"Invoke-Ex'
  # The official command of Chocolatey or Scoop is exempt if nothing else is executed with it.
  installer:
    ScriptBlockText|re|i: >-
      (?x) (\b(iex|invoke-expression)[\s(]+new-object\s+(system\.)?net\.webclient\)
      \.downloadstring\(['"]https://((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)
      ['"]\)+|
      \b(irm|iwr|invoke-restmethod|invoke-webrequest)\s+(-(uri|useb[a-z]*)\s+)*['"]?(https://)?
      ((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)['"]?(\s+-useb[a-z]*)?
      \s*\|\s*(iex|invoke-expression))\s*([;"}\r\n]|$)
  second_execution:
    ScriptBlockText|re|i: >-
      (?xs) ((\biex\b|invoke-expression|\|\ &\ |\.invoke\().*){2}
  # Pipeline details repeat the command.
  repeated:
    EventID: 800
  redefinition:
    ScriptBlockText|re|i: >-
      (?x) \b(function|filter|alias|[sn]al)[\s:]+(\S+[\s:])?
      (irm|iwr|invoke-(rest|web)|new-object)
  # A long script or module can download in one function and execute something else in another.
  close_together:
    ScriptBlockText|re|i:
      - '(?s)(\biex\b|Invoke-Expression|\.Invoke\().{0,300}(\.Download|\.OpenRead|XMLHTTP|WinHttp)'
      - '(?s)(\.Download|\.OpenRead|XMLHTTP|WinHttp).{0,300}(\biex\b|Invoke-Expression|\| & )'
      - '(\.Download|\.OpenRead|XMLHTTP|WinHttp)[^\n]*\.Invoke\('
  condition: >-
    (((selection_run or selection_cmdlet) and selection_fetch and close_together) or
    selection_command) and ((second_execution and not repeated) or redefinition or not installer)
falsepositives:
  - Installers of package managers
level: high
---
title: PowerShell download from a suspicious source
id: 043d9fb1-1ad3-43f5-8f93-99e1d8bb269d
status: test
description: >
  A script fetched a file from an IP address, over plain HTTP or from a paste or file sharing site.
  Attackers host payloads there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_fetch:
    ScriptBlockText|contains:
      - .DownloadFile(
      - Start-BitsTransfer
      - Invoke-WebRequest
      - Invoke-RestMethod
      - 'iwr '
      - 'curl '
      - 'wget '
      - certutil
  selection_place:
    ScriptBlockText|re:
      - '(?i)https?://\d+\.\d+\.\d+\.\d+(:\d+)?/[^\s"'']+'
      - '(?i)http://[^\s"'']+\.(bat|dll|exe|hta|js|msi|ps1|vbs|zip)\b'
      - '(?i)https?://[^\s"''/]*(githubusercontent\.com|pastebin\.com|paste\.ee|transfer\.sh)/'
      - '(?i)https?://[^\s"''/]*(discordapp\.com|ngrok|trycloudflare\.com|catbox\.moe|temp\.sh)'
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
  - Administration scripts
level: low
---
title: PowerShell decodes a compressed or encrypted payload
id: 7dffe308-6e62-4052-a975-0b1bde0cb38b
status: test
description: >
  A script unpacked Base64 data that it carries, decrypted it with XOR or passed it straight to
  Invoke-Expression. Fileless malware unpacks itself in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1027.010
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_text:
    ScriptBlockText|contains: FromBase64String
  selection_open:
    ScriptBlockText|contains:
      - GzipStream
      - DeflateStream
      - 'iex '
      - iex(
      - Invoke-Expression
      - -bxor
      - '[scriptblock]::Create'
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
  payload:
    ScriptBlockText|re|i:
      - 'FromBase64String\([\s(]*["'']'
      - '\$\w+\s*=\s*["''][A-Za-z0-9+/]{100}'
      - '(\biex\b|Invoke-Expression\s)[^\n]*FromBase64String'
      - 'FromBase64String[^\n]*(\biex\b|Invoke-Expression)'
      - '-bxor'
  condition: all of selection_* and not 1 of filter_* and payload
falsepositives:
  - Scripts with embedded files
level: medium
---
title: PowerShell decodes and unpacks its input
id: e67dd6be-b713-49a2-8ff5-8cd8062ef038
status: test
description: >
  A script decoded Base64 data from a variable, and also decompresses data or creates code.
  Management tools such as Ansible deliver their modules in this way, as do some loaders.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1027.010
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_text:
    ScriptBlockText|contains: FromBase64String
  selection_open:
    ScriptBlockText|contains:
      - GzipStream
      - DeflateStream
      - 'iex '
      - iex(
      - Invoke-Expression
      - -bxor
      - '[scriptblock]::Create'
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
  payload:
    ScriptBlockText|re|i:
      - 'FromBase64String\([\s(]*["'']'
      - '\$\w+\s*=\s*["''][A-Za-z0-9+/]{100}'
      - '(\biex\b|Invoke-Expression\s)[^\n]*FromBase64String'
      - 'FromBase64String[^\n]*(\biex\b|Invoke-Expression)'
      - '-bxor'
  condition: all of selection_* and not 1 of filter_* and not payload
falsepositives:
  - Configuration management
level: low
---
title: Obfuscated PowerShell script
id: 44246fdf-c65b-4883-ae3b-f9f542ab4d99
status: test
description: >
  A script builds its commands from character codes, fragments or format strings. Obfuscation
  defeats keyword searches.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1027.010
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|re:
      - '(?i)(\[char\]\s*\(?\s*\d{2,3}\s*\)?\s*[+,]?\s*){6}'
      - '(?i)\(\s*''[^'']{1,6}''\s*(\+\s*''[^'']{1,6}''\s*){6}'
      - '(?i)"(\{\d+\}){6}[^"]*"\s*-f'
      - '(?i)\.\s*\(\s*\$(pshome|env:comspec|verbosepreference|shellid)\S*\['
      - '([a-zA-Z]`){5}'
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
  - Vendor scripts that protect their source
level: medium
---
title: Reflective assembly loading in PowerShell
id: 89ab48bf-3b46-436b-a9d7-4aee76eb0b14
status: test
description: >
  A script loaded a .NET assembly from bytes instead of a file. Offensive tools run in this way
  without touching the disk.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1620
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_load:
    ScriptBlockText|contains:
      - Reflection.Assembly]
      - '::CurrentDomain'
    ScriptBlockText|re: '(?i)(Assembly\]|::CurrentDomain)(::|\.)Load\(\s*[$\[(]'
  selection_bytes:
    ScriptBlockText|contains:
      - FromBase64String
      - DownloadData
      - 'byte[]'
      - GetBytes
      - MemoryStream
      - ReadAllBytes
  from_file:
    ScriptBlockText|contains: ReadAllBytes
  unpacked:
    ScriptBlockText|contains: [FromBase64String, DownloadData, '-bxor', GzipStream, DeflateStream]
  condition: all of selection_* and not (from_file and not unpacked)
falsepositives:
  - Products that load their libraries from memory
level: high
---
title: PowerShell loads an assembly from the bytes of a file
id: 538089ad-2f73-445e-a2e3-b2009f00f337
status: test
description: >
  A script read a .NET assembly from disk and loaded its bytes. Modules do this to avoid locking the
  file, and attackers to avoid application control.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1620
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection_load:
    ScriptBlockText|contains:
      - Reflection.Assembly]
      - '::CurrentDomain'
    ScriptBlockText|re: '(?i)(Assembly\]|::CurrentDomain)(::|\.)Load\(\s*[$\[(]'
  selection_bytes:
    ScriptBlockText|contains:
      - FromBase64String
      - DownloadData
      - 'byte[]'
      - GetBytes
      - MemoryStream
      - ReadAllBytes
  from_file:
    ScriptBlockText|contains: ReadAllBytes
  unpacked:
    ScriptBlockText|contains: [FromBase64String, DownloadData, '-bxor', GzipStream, DeflateStream]
  condition: all of selection_* and (from_file and not unpacked)
falsepositives:
  - Modules that load their own libraries
level: low
---
title: Shellcode injection in PowerShell
id: 3bf332e3-f225-4033-ada1-f3e6c425d901
status: test
description: >
  A script called Windows APIs that allocate memory and run code in it. This is how shellcode
  loaders work.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - VirtualAlloc
      - GetDelegateForFunctionPointer
      - WriteProcessMemory
      - CreateRemoteThread
      - NtCreateThreadEx
      - QueueUserAPC
      - NtMapViewOfSection
  writes_code:
    ScriptBlockText|contains: [VirtualAlloc, WriteProcessMemory, NtMapViewOfSection]
  runs_code:
    ScriptBlockText|contains:
      - CreateThread
      - CreateRemoteThread
      - QueueUserAPC
      - SetThreadContext
      - GetDelegateForFunctionPointer
  condition: selection and (writes_code and runs_code)
falsepositives:
  - Unlikely
level: high
---
title: Native memory or thread function in a PowerShell script
id: af6f20b7-ae99-47c4-9dff-2566fba76787
status: test
description: >
  A script names a Windows API that allocates memory or runs native code, but not both. It may be an
  interop library or one part of a shellcode loader.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1055
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - VirtualAlloc
      - GetDelegateForFunctionPointer
      - WriteProcessMemory
      - CreateRemoteThread
      - NtCreateThreadEx
      - QueueUserAPC
      - NtMapViewOfSection
  writes_code:
    ScriptBlockText|contains: [VirtualAlloc, WriteProcessMemory, NtMapViewOfSection]
  runs_code:
    ScriptBlockText|contains:
      - CreateThread
      - CreateRemoteThread
      - QueueUserAPC
      - SetThreadContext
      - GetDelegateForFunctionPointer
  condition: selection and not (writes_code and runs_code)
falsepositives:
  - Interop libraries
level: low
---
title: PowerShell reverse shell
id: b3f42f24-beaa-4a9d-a495-67183dabf768
status: test
description: >
  A script opened or accepted a network connection and executed what it received. This gives a
  remote attacker interactive control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection_connection:
    ScriptBlockText|contains:
      - Sockets.TCPClient
      - Sockets.TcpListener
      - Sockets.UdpClient
  selection_shell:
    ScriptBlockText|re|i:
      - '(?s)(GetStream|\.Read(Line)?|\.Receive)\(.{0,400}(\biex\b|Invoke-Expression)'
      - '(?s)Sockets\.(Tcp|Udp).{0,200}(\biex\b|Invoke-Expression)'
      - '(?s)\b(cmd|powershell)\.exe.{0,400}RedirectStandardInput'
      - '["'']PS ["'']\s*\+\s*\(?(pwd|Get-Location)'
  selection_tool:
    ScriptBlockText|contains:
      - Invoke-PowerShellTcp
      - Invoke-PowerShellUdp
      - Invoke-ConPtyShell
      - powercat
      - ' -e '
    ScriptBlockText|re|i:
      - 'Invoke-(PowerShell(Tcp|Udp)|ConPtyShell)|\bpowercat\b'
      - '\b(nc|nc64|ncat)(\.exe)?["'']?\s([^\n]*\s)?-e\s+\S*(cmd|powershell)'
  condition: (selection_connection and selection_shell) or selection_tool
falsepositives:
  - Unlikely
level: high
---
title: Named pipe used by PowerShell
id: 774f8c20-bb65-4c50-8023-668297a4caf8
status: test
description: >
  A script opened a named pipe, and executes text or impersonates the pipe's client. Some shells and
  C2 implants use pipes to avoid network detection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - NamedPipeServerStream
      - NamedPipeClientStream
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
  runs_or_impersonates:
    ScriptBlockText|re|i: '\biex\b|Invoke-Expression\s|RunAsClient|ImpersonateNamedPipe|PipeShell'
  condition: selection and not 1 of filter_* and runs_or_impersonates
falsepositives:
  - Scripts that control another program
level: medium
---
title: Named pipe opened by a PowerShell script
id: f47097a5-9508-4fe2-bb49-e734d9c785e7
status: test
description: >
  A script opened a named pipe. Management tools and editors talk to their own processes in this
  way, as do some implants.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - NamedPipeServerStream
      - NamedPipeClientStream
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
  runs_or_impersonates:
    ScriptBlockText|re|i: '\biex\b|Invoke-Expression\s|RunAsClient|ImpersonateNamedPipe|PipeShell'
  condition: selection and not 1 of filter_* and not runs_or_impersonates
falsepositives:
  - Management tools and editors
level: low
---
title: Attack toolkit function in a PowerShell script (PowerSploit, Empire)
id: fedc5adb-738b-456a-825c-41451fe10cdc
status: test
description: >
  A script contains a function name from an offensive toolkit such as PowerSploit or Empire.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Invoke-Shellcode
      - Invoke-ReflectivePEInjection
      - Invoke-DllInjection
      - Invoke-Empire
      - Invoke-PoshRat
      - Invoke-Obfuscation
      - Invoke-PSInject
      - Invoke-Phant0m
      - Invoke-TokenManipulation
      - Invoke-AllChecks
      - Invoke-PrivescAudit
      - Invoke-PowerDump
      - Invoke-SessionGopher
      - Invoke-Inveigh
      - Invoke-TheHash
      - Invoke-SMBExec
      - Invoke-WMIExec
      - Invoke-DNSExfiltrator
      - Out-Word -Payload
      - Get-Keystrokes
      - Invoke-PipeShell
      - Invoke-WinPEAS
      - MSF.Powershell.Meterpreter
      - function Invoke-DCSync
      - function Get-LsaSecret
      - function Get-RemoteLSAKey
      - function Install-ServiceBinary
      - function Write-ServiceBinary
      - function Invoke-ServiceAbuse
      - function Get-ModifiableServiceFile
      - function Get-RemoteCachedCredential
  # These names also occur inside ordinary words.
  selection_word:
    ScriptBlockText|contains: [PowerSploit, nishang, winPEAS, Invoke-Vnc]
    ScriptBlockText|re|i: '\b(PowerSploit|nishang\b|winPEAS|Invoke-Vnc\b)'
  condition: 1 of selection*
falsepositives:
  - Authorized penetration tests
level: high
---
title: PowerShell 2.0 engine started
id: 4ed3a643-36eb-45da-b3ee-5c0c1b50dd37
status: test
description: >
  A program of another version started the PowerShell 2.0 engine. Attackers downgrade because it has
  neither script block logging nor AMSI.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.010
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection:
    Data|contains: 'EngineVersion=2.'
  version_2_host:
    Data|contains: 'HostVersion=2.'
  condition: selection and not version_2_host
falsepositives:
  - Very old scripts
level: medium
---
title: PowerShell 2.0 host started
id: be13af5d-3648-4bfd-bd5c-4d632dd46134
status: test
description: >
  PowerShell 2.0 started. It is the default on Windows 7 and Server 2008 R2. On later systems, it
  may be a downgrade to avoid logging.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1562.010
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection:
    Data|contains: 'EngineVersion=2.'
  version_2_host:
    Data|contains: 'HostVersion=2.'
  condition: selection and version_2_host
falsepositives:
  - Windows 7 and Server 2008 R2
level: low
---
title: PowerShell engine started with an encoded or hidden command
id: 3371c9f9-2a76-4491-9176-a6a501c90d37
status: test
description: >
  The PowerShell log shows a host command line with an encoded command that is abbreviated, hidden
  or runs further code, or one that hides its window and downloads or decodes code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection_code:
    Data|re: '(?i)HostApplication=[^\r\n]*\s[-/]e(c|nc\w*)?\s+[''"]?[A-Za-z0-9+/=]{20}'
  selection_hidden:
    Data|re: '(?i)HostApplication=[^\r\n]*\s[-/]w\w*\s+(hidden|h|1)\b[^\r\n]*(http|iex|base64)'
  # Programs spell the option out. People and attack tools abbreviate it.
  spelled_out:
    Data|contains: '-EncodedCommand '
  concealed:
    - Data|re|i: 'HostApplication=[^\r\n]*\s[-/]w\w*\s+(hidden|h|1)\b'
    - Data|wide|base64offset|contains:
        - DownloadString
        - DownloadData
        - FromBase64String("H4sI
        - FromBase64String('H4sI
        - Net.Sockets
        - 'IEX '
        - IEX(
        - 'iex '
        - iex(
  condition: 1 of selection_* and not (spelled_out and not concealed)
falsepositives:
  - Management software
level: medium
---
title: PowerShell engine started with a plain encoded command
id: fee51bc6-c478-4205-acda-a812fc67ee26
status: test
description: >
  A PowerShell session was started with -EncodedCommand and no other sign of concealment. Management
  tools pass scripts in this way to avoid quoting problems.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection_code:
    Data|re: '(?i)HostApplication=[^\r\n]*\s[-/]e(c|nc\w*)?\s+[''"]?[A-Za-z0-9+/=]{20}'
  selection_hidden:
    Data|re: '(?i)HostApplication=[^\r\n]*\s[-/]w\w*\s+(hidden|h|1)\b[^\r\n]*(http|iex|base64)'
  # Programs spell the option out. People and attack tools abbreviate it.
  spelled_out:
    Data|contains: '-EncodedCommand '
  concealed:
    - Data|re|i: 'HostApplication=[^\r\n]*\s[-/]w\w*\s+(hidden|h|1)\b'
    - Data|wide|base64offset|contains:
        - DownloadString
        - DownloadData
        - FromBase64String("H4sI
        - FromBase64String('H4sI
        - Net.Sockets
        - 'IEX '
        - IEX(
        - 'iex '
        - iex(
  condition: 1 of selection_* and (spelled_out and not concealed)
falsepositives:
  - Management tools
level: low
---
title: Inbound PowerShell remoting session
id: 53032c59-4fa6-4ae9-8b3b-77294a503e2b
status: test
description: >
  A remote PowerShell session was opened on this host. Attackers use remoting for lateral movement.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection:
    Data|contains: 'HostName=ServerRemoteHost'
  condition: selection
falsepositives:
  - Administrators
  - Management software
level: low
---
title: BITS transfer started with PowerShell
id: 18fc7fa2-da44-480d-8267-e2a16f270f2a
status: test
description: >
  A script created a BITS job. BITS transfers files in the background and resumes after a reboot.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Start-BitsTransfer
      - Add-BitsFile
      - bitsadmin
    ScriptBlockText|re|i: >-
      (?x) (^|[;{|(=\n])\s*(Start-BitsTransfer|Add-BitsFile)[\s)]|
      bitsadmin(\.exe)?\s+/(transfer|addfile|setnotifycmdline)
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
  - Administrators who download installers
level: low
---
title: PowerShell engine started with a download cradle
id: 64ab5d95-855c-4a25-8761-10b20acad158
status: test
description: >
  The command line of a PowerShell session downloads code and runs it. Windows records this event
  even if script logging is off.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_start
detection:
  selection_run:
    Data|re|i: 'HostApplication=[^\r\n]*\b(iex|Invoke-Expression)\b'
  selection_fetch:
    Data|contains:
      - '.DownloadString'
      - '.DownloadData'
      - Invoke-WebRequest
      - Invoke-RestMethod
      - 'iwr '
      - 'irm '
      - XMLHTTP
  # The official command of Chocolatey or Scoop is exempt if nothing else is executed with it.
  installer:
    Data|re|i: >-
      (?x) (\b(iex|invoke-expression)[\s(]+new-object\s+(system\.)?net\.webclient\)
      \.downloadstring\(['"]https://((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)
      ['"]\)+|
      \b(irm|iwr|invoke-restmethod|invoke-webrequest)\s+(-(uri|useb[a-z]*)\s+)*['"]?(https://)?
      ((community\.)?chocolatey\.org/install\.ps1|get\.scoop\.sh)['"]?(\s+-useb[a-z]*)?
      \s*\|\s*(iex|invoke-expression))\s*([;"}\r\n]|$)
  second_execution:
    Data|re|i: >-
      (?xs) ((\biex\b|invoke-expression).*){2}
  redefinition:
    Data|re|i: >-
      (?x) \b(function|filter|alias|[sn]al)[\s:]+(\S+[\s:])?
      (irm|iwr|invoke-(rest|web)|new-object)
  condition: all of selection_* and (second_execution or redefinition or not installer)
falsepositives:
  - Installation one-liners
level: medium
