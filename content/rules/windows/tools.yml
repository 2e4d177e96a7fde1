# Attack tools and their command lines, process injection, and rules that fit no other file.
title: Attack toolkit function in a command line (PowerSploit, Nishang)
id: bd98f267-054b-4aa7-bb1f-17fbbce9c125
status: test
description: >
  A command line contains a function from a public attack toolkit such as PowerSploit or Nishang.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - Invoke-AllChecks
      - Invoke-PowerShellTcp
      - Invoke-SMBExec
      - Invoke-ReflectivePEInjection
      - Invoke-Shellcode
      - Invoke-DllInjection
      - Invoke-CredentialInjection
      - Invoke-EventVwrBypass
      - Invoke-UserHunter
      - Invoke-Kerberoast
      - Invoke-BypassUAC
      - Invoke-WScriptBypassUAC
      - Invoke-PowerDPAPI
      - Invoke-WinPEAS
      - WinPwn
      - PowerSploit
      - 'PowerView.ps1'
      - PowerUp.ps1
      - nishang
      - Invoke-Nightmare
      - Invoke-SharpLoader
      - Invoke-Rubeus
      - Invoke-Certify
      - Invoke-Seatbelt
      - Invoke-ConPtyShell
      - 'powercat.ps1'
      - 'powercat -'
      - Invoke-PowerThIEf
      - Get-Keystrokes
      - Get-GPPPassword
      - New-ElevatedPersistenceOption
      - Add-Persistence
      - Invoke-EgressCheck
      - Invoke-MapDomainTrust
      - Find-LocalAdminAccess
      - Invoke-AtomicTest
      - Invoke-PassTheHash
      - Invoke-TheHash
      - Invoke-Obfuscation
      - Export-AADInt
      - Invoke-Vnc
      - Add-RemoteRegBackdoor
      - Invoke-WMImplant
      - Invoke-DomainPasswordSpray
      - Invoke-PetitPotam
      - HTTP-Backdoor
      - Invoke-Tater
  filter_reading:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\firefox.exe'
      - '\git.exe'
      - '\acrobat.exe'
      - '\acrord32.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\notepad.exe'
      - '\notepad++.exe'
  condition: selection and not filter_reading
falsepositives:
  - Authorized penetration tests
level: high
---
title: C2 framework command line (Cobalt Strike beacon, Empire, Metasploit)
id: 86b54bc8-4182-4a2e-87c0-0c148bcccde8
status: test
description: >
  A command line matches the way in which a public C2 framework launches its agents or commands. An
  attacker probably controls this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_shape:
    CommandLine|contains:
      - '-noni -ep bypass $'
      - '-nop'
      - '/am51'
      - '/q /c chcp'
      - '/q /c echo cd'
      - bypassuac
      - cmd
      - ntdll.dll
      - psinject
      - regsvr32
      - rundll32
      - spoof
    CommandLine|re|i: >-
      (?x)
      -nop[a-z0-9_]*\s+-sta\s+-w[a-z0-9_]*\s+(1|hidden)\s+-enc|-nop\ -noni\ -w\ hidden\ -c|
      -sta\ -nop\ -window\ hidden\ -(command|enc)|
      -noni\ -ep\ bypass\ \$|
      -nop\ -exec\ bypass\ -encodedcommand|/q\ /c\ echo\ cd|/q\ /c\ chcp.*&.*2>&1|
      -nop\ -nol\ -sta\ -noni\ -w\ hidden|/am51\ |psinject|bypassuac\b|
      \btype\s+\S*ntdll\.dll|ppid-?spoof|
      rundll32(\.exe)?"?\s.*,\s*startw\b|regsvr32(\.exe)?"?\s+/s\s+/n\s+/u\s+/i:http|
      cmd\.exe\ /c\ "?powershell\.exe\ -exec\ bypass\ -noni\ -nop\ -w\ 1\ -c
  option_words:
    CommandLine|contains:
      - meterpreter
      - cobaltstrike
      - '\beacon.exe'
      - '\beacon.dll'
      - sliver-client
      - GruntHTTP
      - GruntStager
      - Invoke-Empire
      - koadic
      - 'havoc-client'
      - merlinAgent
      - brute-ratel
      - poshc2
      - silenttrinity
      - SharpShooter
      - '--stager '
      - 'mythic_payload'
  filter_reading:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\firefox.exe'
      - '\git.exe'
      - '\acrobat.exe'
      - '\acrord32.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\powerpnt.exe'
      - '\notepad.exe'
      - '\notepad++.exe'
  condition: 1 of option_* and not filter_reading
falsepositives:
  - Authorized penetration tests
level: high
---
title: Known attack tool executed (Mimikatz, Rubeus, SharpHound)
id: f1e393bc-48cb-495a-9f10-9d0c36969556
status: test
description: >
  A program's name or metadata identifies it as a public attack tool. An attacker is probably active
  on this host.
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
  option_described:
    Description|contains:
      - SharpHound
      - Rubeus
      - mimikatz
      - SharpUp
      - SharpEvtMute
      - st2stager
      - Seatbelt
      - SharpView
      - SharpDPAPI
      - Akagi
      - UACMe
      - SharpLdapWhoami
      - Inveigh
      - Cobalt Strike
  option_maker:
    Company|contains:
      - Cube0x0
      - SecurityXploded
      - gentilkiwi
      - Benjamin DELPY
      - SpecterOps
      - GhostPack
  option_product:
    Product|contains:
      - SharpHound
      - UACMe
      - mimikatz
      - Rubeus
      - SharpUp
      - SharpEvtMute
      - Sharpview
  option_hole:
    Image|contains: '.exe'
    Image|re|i: '\\[^\\]*(shellcode|reverse_?shell|artifact64|artifact32)[^\\]*\.exe$'
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x) \\(sharpersist|sharpevtmute|sharpldapwhoami|trufflesnout|sysmoneop|defendercheck|
      nimgrab|sharpwsus|hackbrowserdata|dinjector|goldenpac|karmasmb|mimipenguin|opdump|
      sambapipe|smbrelayx|ticketconverter|wmipersist|esentutl_x|mimikatz|mimi(32|64)?|
      rubeus|certipy|sharp(hound|up|view|wmi|sploit|chisel|dpapi|
      gpo[a-z0-9_]*|sccm|exec|move|edr[a-z0-9_]*|ldap[a-z0-9_]*|persist|wsus|
      kerberos[a-z0-9_]*|rdp|chrome|cloud|mapexec|spray|stay|secdump|successor)|seatbelt|
      winpeas[a-z0-9_]*|lazagne|safetykatz|pypykatz|crackmapexec|nxc|netexec|kerbrute|
      krbrelay(up)?|inveigh|inveighzero|wmiexec|smbexec|atexec|dcomexec|secretsdump|
      ntlmrelayx|getuserspns|getnpusers|gettgt|lookupsid|samrdump|evil-winrm|petitpotam|
      adcspwn|coercer|purplesharp|nanodump|dumpert|handlekatz|edrsilencer|
      edrfreeze[a-z0-9_]*|edrsandblast|edrkill[a-z0-9_]*|killav[a-z0-9_]*|avkill[a-z0-9_]*|
      defeat-defender|wsass|xordump|mirrordump|ppldump|pplfault|pplblade|hollowreaper|
      zerologon[a-z0-9_]*|nopac|snaffler|ladon|fscan|pywhisker|stracciatella|
      nimcrypt[a-z0-9_]*|beroot|accesschk_x|gsecdump|pwdumpx?|fgdump|quarkspwdump|
      localpotato|efspotato|uacme|akagi(32|64)?|selectmyparent|grb_net)
      (-gnu|64|32|_x64|_x86)?\.exe$
  option_original:
    OriginalFileName:
      - mimikatz.exe
      - Rubeus.exe
      - Certify.exe
      - Seatbelt.exe
      - SharpUp.exe
      - SharpDPAPI.exe
      - Inveigh.exe
      - SharpView.exe
      - winPEAS.exe
      - Akagi.exe
      - Akagi64.exe
      - SafetyKatz.exe
      - SharpChrome.exe
      - KrbRelay.exe
      - KrbRelayUp.exe
      - StandIn.exe
      - Snaffler.exe
      - Whisker.exe
      - WSASS.exe
      - GRB_NET.exe
      - SharpGPOAbuse.exe
      - Backstab.exe
  filter_names:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: option_original or (1 of option_* and not filter_names)
falsepositives:
  - Authorized penetration tests
  - Administrators who use these tools
level: high
---
title: Security testing or password recovery tool executed
id: dcc8db54-9823-49f9-90b0-08ed4153f112
status: test
description: >
  A program or PowerShell module has the name of an audit, removal or password recovery tool, or a
  name that suggests an exploit. Attackers and administrators use the same tools.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x) \\(doppelganger|crassus|memprocfs|powertool(64|32)?|sepremovaltool[a-z0-9_]*|
      invoke-[a-z0-9_]+|csexec|gethttpstatus|mssqlclient|certify|bloodhound|cme|hashcat|
      john|hydra|medusa|responder|pingcastle|defendercontrol|dcontrol|dfcontrol|gmer|
      pchunter[a-z0-9_]*|whisker|standin|confuserex|donut|scarecrow|backstab|wce|getst|
      ticketer|ditsnap|createminidump|webbrowserpassview|mailpassview|mailpv|netpass|
      vncpassview|bulletspassview|routerpassview|pspv|cleanwipe|psexec_[a-z0-9_]+)
      (-gnu|64|32|_x64|_x86)?\.exe$
  option_hole:
    Image|contains: '.exe'
    Image|re|i: '\\[^\\]*(cve-?20[0-9][0-9]|exploit|keylog)[^\\]*\.exe$'
  original:
    OriginalFileName: 'WebBrowserPassView.exe'
  module:
    CommandLine|contains:
      - 'Invoke-PsExec'
      - 'Invoke-AADInt'
      - 'AADInternals'
      - 'Add-AADInt'
      - 'Get-AADInt'
      - 'DSInternals'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
  filter_names:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: original or module or (1 of option_* and not filter_names)
falsepositives:
  - Security audits, and unrelated programs with the same name
level: high
---
title: Sysinternals tool EULA accepted in the registry
id: d4ecfd4f-60d0-4a69-b8a4-e4a26ce00c7f
status: test
description: >
  The license of a Sysinternals tool was accepted on this host. Attackers bring tools such as PsExec
  and ProcDump with them.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  selection:
    TargetObject|contains: '\sysinternals\'
    TargetObject|re|i: '\\sysinternals\\[^\\]+\\eulaaccepted$'
  filter_looking:
    TargetObject|contains:
      - '\Process Explorer\'
      - '\Process Monitor\'
      - '\TCPView\'
      - '\ZoomIt\'
      - '\BGInfo\'
      - '\RDCMan\'
      - '\Sysmon'
      - '\System Monitor\'
  condition: selection and not filter_looking
falsepositives:
  - Administrators
level: low
---
title: Process injection with a remote thread
id: ba9d0fdd-ac8c-4b07-99e9-8d40dc0c8aa9
status: test
description: >
  A script host or a program in a user-writable directory created a thread in another process.
  Malware hides in trusted processes in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055
  - watchfire.dual-use
logsource:
  product: windows
  category: create_remote_thread
detection:
  option_source:
    SourceImage|contains:
      - '\Users\Public\'
      - '\AppData\Local\Temp\'
      - '\Downloads\'
      - '\Desktop\'
      - '\PerfLogs\'
      - '\ProgramData\'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\outlook.exe'
      - '\msbuild.exe'
      - '\installutil.exe'
      - '\mavinject.exe'
      - '\notepad.exe'
      - '\certutil.exe'
      - '\werfault.exe'
      - '\python.exe'
      - '\bash.exe'
      - '\hh.exe'
      - '\cmstp.exe'
      - '\calc.exe'
      - '\ttdinject.exe'
      - '\schtasks.exe'
      - '\spoolsv.exe'
      - '\wmic.exe'
  option_target:
    TargetImage|endswith:
      - '\lsass.exe'
      - '\winlogon.exe'
      - '\services.exe'
    StartModule|startswith:
      - '-'
      - Unknown
  installed:
    - SourceImage: ['C:\Windows\System32\csrss.exe', 'C:\Windows\System32\wininit.exe',
        'C:\Windows\System32\svchost.exe', 'C:\Windows\Sysmon.exe', 'C:\Windows\Sysmon64.exe',
        'C:\Windows\Sysmon64a.exe']
    - SourceImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - SourceImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      SourceImage|endswith: '\MsMpEng.exe'
  filter_self:
    SourceImage: ['C:\Windows\System32\WerFault.exe', 'C:\Windows\SysWOW64\WerFault.exe']
    TargetImage: ['C:\Windows\System32\WerFault.exe', 'C:\Windows\SysWOW64\WerFault.exe']
  script_host:
    SourceImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Debuggers and accessibility software
level: medium
---
title: Process hollowing or image tampering
id: 41a949b9-d119-426b-a8f8-75038e0b05f7
status: test
description: >
  A process's image in memory no longer matches its file. Malware runs under the name of a trusted
  program in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055.012
  - watchfire.dual-use
logsource:
  product: windows
  category: process_tampering
detection:
  selection:
    Type: Image is replaced
  # The next rule reports the exempted events that an attacker could imitate.
  filter_browser:
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
        - 'C:\ProgramData\Microsoft\Windows Defender\'
    - Image:
        - 'C:\Windows\System32\wbem\WMIADAP.exe'
        - MemCompression
    - Image|contains: '\AppData\Local\'
      Image|endswith: ['\chrome.exe', '\firefox.exe', '\opera.exe', '\Code.exe', '\Teams.exe',
        '\slack.exe', '\git.exe']
  condition: selection and not filter_browser
falsepositives:
  - Browsers and copy-protected software
level: medium
---
title: Image tampering in an application installed for one user
id: 351e7f63-cfef-4c08-b106-5d23fc17c718
status: test
description: >
  The image of a browser or a similar application in a user's directory no longer matches its file.
  These applications cause the event themselves, but malware can take their names.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1055.012
  - watchfire.dual-use
logsource:
  product: windows
  category: process_tampering
detection:
  selection:
    Type: Image is replaced
  named:
    Image|contains: '\AppData\Local\'
    Image|endswith: ['\chrome.exe', '\firefox.exe', '\opera.exe', '\Code.exe', '\Teams.exe',
      '\slack.exe', '\git.exe']
  condition: selection and named
falsepositives:
  - Browsers, Electron applications and Git
level: low
---
title: PowerShell or .NET runtime loaded by an unusual process
id: 0c7b7e29-de5d-4ecd-af07-1ac7a9074082
status: test
description: >
  A script host, Office application or program in a user directory loaded the PowerShell or .NET
  runtime. Attackers run code in this way without starting powershell.exe.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: image_load
detection:
  option_shell:
    ImageLoaded|endswith:
      - '\System.Management.Automation.dll'
      - '\System.Management.Automation.ni.dll'
    Image|contains:
      - '\Users\Public\'
      - '\AppData\Local\Temp\'
      - '\Downloads\'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\installutil.exe'
      - '\msbuild.exe'
      - '\notepad.exe'
      - '\PerfLogs\'
  option_net:
    ImageLoaded|endswith:
      - '\clr.dll'
      - '\mscorlib.ni.dll'
      - '\mscorlib.dll'
    Image|endswith:
      - '\wscript.exe'
      - '\mshta.exe'
      - '\cmstp.exe'
      - '\wmic.exe'
      - '\notepad.exe'
      - '\certutil.exe'
      - '\eqnedt32.exe'
      - '\msxsl.exe'
  filter_setup:
    Image|startswith:
      - 'C:\Program Files\Microsoft\'
      - 'C:\Program Files (x86)\Microsoft\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
      - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
      - 'C:\ProgramData\Package Cache\'
  condition: 1 of option_* and not filter_setup
falsepositives:
  - Scripts that use .NET objects
level: medium
---
title: Credential access DLL loaded by an unusual process
id: 038060f9-8cc5-4ef7-8283-d743e66eafa0
status: test
description: >
  A suspicious process loaded a library for the Windows Vault, the SAM, memory dumps or shadow
  copies. Credential dumpers use these libraries.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.dual-use
logsource:
  product: windows
  category: image_load
detection:
  option_dump:
    ImageLoaded|endswith:
      - '\dbgcore.dll'
      - '\comsvcs.dll'
    Image|endswith:
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\notepad.exe'
      - '\certutil.exe'
  option_secret:
    ImageLoaded|endswith:
      - '\vaultcli.dll'
      - '\samlib.dll'
      - '\vss_ps.dll'
      - '\vssapi.dll'
    Image|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
      - '\Downloads\'
      - '\ProgramData\'
      - '\Windows\Temp\'
  filter_known:
    Image|startswith:
      - 'C:\Program Files\Microsoft\'
      - 'C:\Program Files (x86)\Microsoft\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
      - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
      - 'C:\ProgramData\Package Cache\'
  condition: 1 of option_* and not filter_known
falsepositives:
  - Portable backup programs
level: medium
---
title: 'Possible NTLM leak: app link (search-ms, ms-word) with a remote path'
id: e76f55a6-810d-444c-80b2-a532a24c4ffd
status: test
description: >
  A link started a Windows application with a remote path. This can leak the user's NTLM hash or
  deliver a file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_app:
    CommandLine|contains:
      - 'ms-'
      - search
      - stickynotes
    CommandLine|re|i: >-
      (?x)
      \b(ms-(screensketch|officecmd|photos|paint|appinstaller|search|word|excel|powerpoint|
      visio|access|project|publisher|msdt|cxh|gamebar[a-z0-9_]*|availablenetworks)|search-ms|
      search|stickynotes):\S*((filepath|source|location|crumb|url|sharedaccesstoken|u)(=|:|
      %3a|%3d)\S*)(%+5c%+5c|\\\\|https?(:|%3a))
  filter_office:
    CommandLine|re|i: >-
      (?x) ^[^:]*(:\\[^:]*)?(ms-[a-z]+:of[ev](\||%7c)u(\||%7c))?
      https://[a-z0-9.-]+\.(sharepoint|office|officeapps\.live)\.com/[^:\\]*$
  condition: option_app and not filter_office
falsepositives:
  - Links to the organization's own files
level: medium
---
title: Obfuscated IP address or homoglyphs in a command line
id: 867dcca9-1886-4912-92ac-8e31bb148a71
status: test
description: >
  A command line uses a decimal, octal or hex IP address, or lookalike Unicode characters.
  Obfuscation defeats keyword searches.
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
  option_address:
    CommandLine|re|i: >-
      (?x)
      (https?://|ping\s+|\\\\)(0x[0-9a-f]{6,8}|[0-9]{8,10}|0[0-9]{1,3}\.0[0-9]{1,3}\.|
      0x[0-9a-f]{1,2}\.0x)(/|\s|:|\.|\\|$)
  option_letters:
    CommandLine|re|i: "[ˣ˪ˢ∕⁄―¯®¶\\x{0400}-\\x{045f}][a-z]+.*(powershell|cmd|http|\\s-)|\\s[–—―](e|enc|w|c|nop|ep|exec|i|s|u)[a-z0-9_]*\\s"
  filter_text:
    - Image:
        - 'C:\Windows\System32\notepad.exe'
        - 'C:\Windows\notepad.exe'
        - 'C:\Windows\explorer.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith: ['\winword.exe', '\excel.exe', '\outlook.exe', '\powerpnt.exe', '\chrome.exe',
        '\msedge.exe', '\firefox.exe', '\acrobat.exe', '\acrord32.exe']
    - Image|startswith: 'C:\Program Files\WindowsApps\'
      Image|endswith: '\notepad.exe'
  filter_language:
    CommandLine|re|i: '[\x{0400}-\x{045f}]{4}'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Commands that were copied from documents
level: medium
---
title: Emoji in a command line
id: e1e5de3d-7a48-479a-8bb3-e4b72c919b83
status: test
description: >
  A command line contains emoji, which some malicious scripts use for obfuscation.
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
    CommandLine|re|i: '[\x{1F300}-\x{1FAFF}\x{2700}-\x{27BF}]'
  filter_files:
    - Image:
        - 'C:\Windows\explorer.exe'
        - 'C:\Windows\System32\notepad.exe'
        - 'C:\Windows\notepad.exe'
    - Image|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      Image|endswith: ['\chrome.exe', '\msedge.exe', '\firefox.exe', '\winword.exe', '\excel.exe',
        '\vlc.exe', '\acrobat.exe', '\outlook.exe']
    - Image|startswith: 'C:\Program Files\WindowsApps\'
      Image|endswith: '\notepad.exe'
  condition: selection and not filter_files
falsepositives:
  - Files with emoji in their names
level: low
---
title: CI runner or cloud management agent registered
id: 26fcd019-d252-4cb7-a80a-849f780563bc
status: test
description: >
  A host was enrolled with a service such as GitHub Actions, AWS Systems Manager or Azure Arc. The
  owner of that account can run commands on it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1102.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_runner:
    CommandLine|contains:
      - config.cmd
      - gitlab-runner
      - runner.listener
    CommandLine|re|i: >-
      (?x)
      (runner\.listener|config\.cmd|gitlab-runner)\S*\s.*(configure|--url|
      register).*(--token|--registration-token|--unattended)
  option_manager:
    CommandLine|contains:
      - '-register'
      - azcmagent
      - velociraptor
    CommandLine|re|i: >-
      (?x)
      (amazon-ssm-agent|ssm-setup-cli)\S*\s.*-register|azcmagent\S*\s+connect|
      velociraptor\S*\s.*(--config\s+http|service\ install)
  condition: 1 of option_*
falsepositives:
  - Administrators of build servers and clouds
level: medium
---
title: AI agent skill or MCP server installed
id: 2eb5ab42-d7a4-4a29-8cbf-df8d5906c142
status: test
description: >
  A skill or MCP server for a coding agent was installed from a public source. A malicious one can
  run commands as the user.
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
    CommandLine|contains:
      - clawhub
      - mcp
      - skill
    CommandLine|re|i: >-
      (?x)
      \b(npx|npx-cli\.js|bunx|pnpm|uvx|clawhub)\b.*\b(skills?(@\S+)?\s+(add|install)|
      clawhub\S*\s+install|mcp\S*\s+add)
  condition: selection
falsepositives:
  - Developers
level: low
---
title: 'Possible UAC bypass: Explorer started with /NOUACCHECK'
id: a509235a-a2ea-48e9-9f78-6948775c9ced
status: test
description: >
  Explorer was started in a mode in which the programs that it launches stay elevated without a UAC
  prompt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\explorer.exe'
    CommandLine|contains: '/NOUACCHECK'
  filter_scheduler:
    ParentImage:
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\taskeng.exe'
      - 'C:\Windows\System32\taskhostw.exe'
  condition: selection and not filter_scheduler
falsepositives:
  - Administrators
level: medium
---
title: Task Manager spawned a shell
id: 9aabddda-bc94-41aa-b01e-bf46083bea37
status: test
description: >
  Task Manager started a shell or script host. Attackers use it to escape kiosks or to obtain an
  elevated prompt.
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
    ParentImage|endswith: '\taskmgr.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
  condition: selection
falsepositives:
  - Support staff
level: low
---
title: Archive tool, updater or similar program spawned a shell
id: d3e3b49a-f367-4583-91f7-432a003e4276
status: test
description: >
  An archive tool, updater or similar program started a shell or script host. This can be a script
  inside a malicious archive, or a hijacked program.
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
  option_archive:
    ParentImage|endswith:
      - '\winrar.exe'
      - '\7zfm.exe'
      - '\7zg.exe'
      - '\winzip64.exe'
      - '\peazip.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
  option_tools:
    ParentImage|endswith:
      - '\keyscrambler.exe'
      - '\googleupdate.exe'
      - '\baaupdate.exe'
      - '\logonui.exe'
      - '\wlanext.exe'
      - '\dashost.exe'
      - '\onedrivestandaloneupdater.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
  filter_known:
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)
        ("\s+[-/]*[a-z]+)?"*$
  condition: 1 of option_* and not filter_known
falsepositives:
  - Logon scripts
  - Users who open scripts inside archives
level: medium
---
title: Dual-use administration tool executed (Process Hacker, NirCmd, Sysinternals)
id: b18fb394-e484-4f1c-8834-990a0773c4c5
status: test
description: >
  A tool such as Process Hacker, NirCmd or a Sysinternals program was started. Attackers use the
  same tools to kill security products and dump credentials.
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
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x)
      \\(processhacker[^\\]*|systeminformer|hashcat|john|pingcastle|mousejiggler|
      mouse\ ?lock[^\\]*|nircmdc?|rcedit[^\\]*|autohotkey[^\\]*|autoit3[^\\]*|kiwi|ditsnap|
      psloglist(64)?|psservice(64)?|pskill(64)?|psinfo(64)?|psloggedon(64)?|accessenum|
      sdelete(64)?|livekd(64)?|adexplorer(64)?|advancedrun|wirelesskeyview|produkey)\.exe$
  option_described:
    Product|contains:
      - Process Hacker
      - System Informer
      - Mouse Lock
      - AutoHotkey
  option_licence:
    CommandLine|contains:
      - '-accepteula'
      - '/accepteula'
  filter_shipped:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  condition: 1 of option_* and not filter_shipped
falsepositives:
  - Administrators
level: low
---
title: PowerShell script run from a user-writable directory
id: d394826c-0c78-41d2-840e-7ed62b2dc98f
status: test
description: >
  PowerShell ran a script from a download, temporary or public directory. Attackers stage their
  scripts there.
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
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
  selection:
    CommandLine|re|i: >-
      (?x)
      (-f(i|il|ile)?\s|&\s|\.\s|import-module\s|ipmo\s|
      \s)["']?(c:\\users\\public\\|c:\\windows\\temp\\|\$env:(temp|public|appdata)|%temp%|
      c:\\users\\[^\\]+\\(appdata\\(local|roaming)|downloads|
      desktop)\\|c:\\perflogs\\).*\.psm?1|(iex|invoke-expression).*(get-content|\bgc\b|
      \bcat\b|\btype\b)|(get-content|\bgc\b|\bcat\b).*\|\s*(iex|invoke-expression)|-stream\s
  installed_parent:
    - ParentImage:
        - 'C:\Windows\CCM\CcmExec.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
        - 'C:\Program Files\Windows Defender Advanced Threat Protection\'
      ParentImage|endswith:
        - '\MsSense.exe'
        - '\SenseIR.exe'
    - ParentImage|endswith: '\Microsoft VS Code\Code.exe'
      window.first_seen.parent|lt: 2
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection_shell and selection and (shell_parent or not installed_parent)
falsepositives:
  - Users who download scripts
  - Installers
level: low
---
title: Core system process spawned a shell
id: 0595de24-7270-45f0-8b5c-901616d4cf59
status: test
description: >
  A process such as LSASS or CSRSS started a shell. This indicates injected code or an exploit.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    ParentImage|endswith:
      - '\lsass.exe'
      - '\csrss.exe'
      - '\smss.exe'
      - '\wininit.exe'
      - '\lsm.exe'
      - '\dwm.exe'
      - '\fontdrvhost.exe'
      - '\searchindexer.exe'
      - '\audiodg.exe'
      - '\ctfmon.exe'
      - '\werfaultsecure.exe'
      - '\smartscreen.exe'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\whoami.exe'
      - '\net.exe'
      - '\calc.exe'
      - '\notepad.exe'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Program in a public or temporary directory spawned a shell
id: ea6b393d-8f07-418b-8f72-f73485183040
status: test
description: >
  A program in a user-writable directory started a shell or LOLBin. Droppers and implants run their
  commands in this way.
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
    ParentImage|contains:
      - '\Users\Public\'
      - '\PerfLogs\'
      - '\Windows\Temp\'
      - '\ProgramData\Temp'
      - ':\Temp\'
      - '\Downloads\'
      - '\Recycle'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\bitsadmin.exe'
      - '\certutil.exe'
      - '\mshta.exe'
      - '\schtasks.exe'
      - '\net.exe'
      - '\sc.exe'
  filter_setup:
    ParentImage|endswith:
      - '.tmp'
      - '\setup.exe'
    IntegrityLevel:
      - High
      - System
      - S-1-16-12288
      - S-1-16-16384
  filter_programs:
    - CommandLine|re|i: >-
        (?x) ^[^\s&|]+(\s+/[dsq])*\s+/c\s+"*
        c:\\program\ files(\ \(x86\))?(\\[^.\\/"&|][^\\/"&|]*)+\.(exe|bat|cmd)
        ("\s+[-/]*[a-z]+)?"*$
    - CommandLine|re|i: '^[^ ]*regsvr32[.ex"]*( +/[su])* +"c:\\program files( \(x86\))?\\[^"]+"$'
  filter_installers:
    ParentImage|contains:
      - '\is-'
      - install
      - setup
      - update
    IntegrityLevel:
      - High
      - System
      - S-1-16-12288
      - S-1-16-16384
  condition: selection and not 1 of filter_*
falsepositives:
  - Installers
level: low
---
title: Command output redirected to a temporary or public directory
id: fcc351c7-ecda-482e-b793-a49956556d98
status: test
description: >
  A shell wrote command output to a temporary or shared directory. Attackers stage collected data
  there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1074.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - '%appdata%'
      - '%public%'
      - '%temp%'
      - '%tmp%'
      - 'c:\perflogs\'
      - 'c:\users\'
      - 'c:\windows\'
    CommandLine|re|i: >-
      (?x)
      cmd.*>\s*["']?(%temp%|%tmp%|%appdata%|%public%|
      c:\\users\\public\\|c:\\perflogs\\|c:\\windows\\(temp|
      tasks)\\|c:\\users\\[^\\]+\\appdata\\)
  installed_parent:
    - ParentImage:
        - 'C:\Windows\CCM\CcmExec.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\services.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - ParentImage|contains: ['.tmp', setup, '\node.exe', '\Code.exe']
      IntegrityLevel: [System, S-1-16-16384]
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - Installer scripts
level: low
---
title: Forced file deletion from the command line
id: 0972c3ea-2e1a-472d-854b-3cb364ffb01f
status: test
description: >
  A shell deleted files forcibly or recursively. Attackers remove their tools in this way.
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
    CommandLine|re|i: 'cmd.*\b(del|erase|rmdir|rd)\b.*\s/(f|s|q)\b'
    ParentImage|endswith:
      - '\explorer.exe'
      - '\cmd.exe'
      - '\powershell.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\winword.exe'
  # The command must delete a single path.
  benign_setup:
    CommandLine|contains: ['\Program Files', uninst, '\is-', '~nsu', '\node_modules', '\build',
      '\obj']
    CommandLine|re|i: '^\S+( +/\w)* +"?(del|erase|rmdir|rd)( +/\w)* +("[^"]+"|\S+)( +/\w)*"?$'
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
  condition: selection and (chained or not benign_setup)
falsepositives:
  - Cleanup scripts
level: low
---
title: Driver installed with pnputil
id: 003aed41-e4a5-4a7c-9fc8-7d96251b9d87
status: test
description: >
  A command added a driver to Windows. A malicious or vulnerable driver gives kernel access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\pnputil.exe'
    CommandLine|re|i: '[-/](add-driver|a|i)\b'
  installed_parent:
    - ParentImage:
        - 'C:\Windows\CCM\CcmExec.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - ParentImage|contains: setup
      IntegrityLevel: [System, S-1-16-16384]
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - Driver deployment
level: low
---
title: Exploit or attack tool cloned with Git
id: 2a58b894-4058-449f-afa7-b9ad63bb2dcd
status: test
description: >
  Git cloned a repository whose name suggests an exploit or offensive tool. An attacker may be
  fetching tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\git.exe'
      - '\git-remote-https.exe'
      - '\gh.exe'
    CommandLine|re|i: >-
      (?x)
      clone.*(exploit|vulns|vulnerab|cve-?20|payload|redteam|red-team|offensive|bypass|
      hacktool|invoke-|mimikatz|poc\b|keylog|ransom|c2\b)
  condition: selection
falsepositives:
  - Security researchers
level: medium
---
title: Program invoked by its 8.3 short name
id: 05c4748b-ef14-4175-a403-94ce8efc202b
status: test
description: >
  A program or script was referenced by its short file name. This evades searches for the real name.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|re|i: '[^\\\s]{1,6}~[0-9]\.(exe|dll|bat|cmd|ps1|vbs|js|scr|com|hta|msi)\b'
  installed_parent:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\explorer.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
    - ParentImage|contains: [setup, '.tmp', install]
      IntegrityLevel: [System, S-1-16-16384]
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and (shell_parent or not installed_parent)
falsepositives:
  - Legacy software
level: low
---
title: Attack tool or its output written to disk
id: e586cf60-ceb3-49cc-bd18-483a95ea699f
status: test
description: >
  A file was created with a name that is typical of attack tools or their output, such as BloodHound
  archives.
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
  option_name:
    TargetFilename|re|i: >-
      (?x)
      \\([0-9]{14}_?(_?bloodhound|_computers|_users|_groups|_domains|_gpos|_ous)[^\\]*|
      bloodhound\.zip|[^\\]*_bloodhound\.zip|nppspy\.(txt|dll)|inveigh[^\\]*\.(txt|log|exe|
      ps1)|mimilsa\.log|mimidrv\.sys|mimilib\.dll|kiwissp\.log|hive_(sam|system|
      security)[^\\]*|sam-[0-9]{4}-[0-9][0-9]-[0-9][0-9]|sam-haxx|sam\.save|
      dcerpc_?[a-z0-9_]*\.log|quarks-pw[^\\]*|lsremora[0-9]*\.dll|wceaux\.dll|
      hijackable[^\\]*|powerview\.ps1|powerup\.ps1|sharphound\.(ps1|exe)|
      invoke-(mimi|kerberoast|shellcode|reflective|dllinj|tokenmanip|ninjacopy|dcsync|smbexec|
      wmiexec|thehash|powershelltcp|powerdump|obfuscation|nightmare|rubeus)[a-z0-9_]*\.ps1|
      winpwn\.ps1|adrecon\.ps1|get-(gpppassword|keystrokes|vaultcredential|
      timedscreenshot)\.ps1|mimikatz[^\\]*|rubeus[^\\]*|cve-?20[0-9][0-9]-[0-9]+[^\\]*\.(exe|
      ps1|dll|py)|[^\\]*potato[^\\]*\.exe|seatbelt\.exe|winpeas[^\\]*|lazagne[^\\]*|
      crackmapexec[^\\]*|chisel[^\\]*\.exe|edrsandblast[^\\]*|pwndrop[^\\]*|
      temp\\debug\.bin)$
  option_output:
    TargetFilename|re|i: >-
      (?x)
      :\\windows\\__[0-9]{10}\.[0-9]+$|\\admin\$\\__[0-9]+|:\\windows\\temp\\[a-z]{8}\.tmp$
    Image|endswith:
      - '\cmd.exe'
      - '\System'
  filter_reader:
    - TargetFilename|startswith:
        - 'C:\Windows\Prefetch\'
        - 'C:\ProgramData\Microsoft\Windows Defender\'
    - TargetFilename|contains:
        - '\Recent\'
        - '\WER\'
        - '\INetCache\'
      TargetFilename|endswith:
        - '.lnk'
        - '.wer'
        - '.htm'
  condition: 1 of option_* and not filter_reader
falsepositives:
  - Authorized penetration tests
level: high
---
title: Executable or script dropped by a script host
id: 504e3872-b506-4de2-8cd2-16e597d9680f
status: test
description: >
  PowerShell, curl or a script host wrote an executable, DLL or script. It may have downloaded a
  payload.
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
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\curl.exe'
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
      - '.lnk'
      - '.sys'
      - '.iso'
      - '.msi'
      - '.ps1'
      - '.url'
      - '.xll'
    TargetFilename|contains:
      - '\Users\'
      - '\ProgramData\'
      - '\Temp\'
      - '\Windows\'
  filter_own:
    - TargetFilename|startswith: ['C:\Windows\CCM\', 'C:\Windows\ccmcache\', 'C:\Program Files\',
        'C:\Program Files (x86)\', 'C:\Windows\assembly\', 'C:\Windows\SoftwareDistribution\',
        'C:\ProgramData\chocolatey\', 'C:\ProgramData\Microsoft\Windows Defender\',
        'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\',
        'C:\ProgramData\Microsoft\Windows\Start Menu\']
    - TargetFilename|contains: '\__PSScriptPolicyTest_'
      TargetFilename|endswith: '.ps1'
  condition: selection and not filter_own
falsepositives:
  - Deployments and installers
level: low
---
title: PsExec, rclone, tunneling tool or private key file written to disk
id: a6334e20-c666-4caf-90e9-87855058fd04
status: test
description: >
  A file was created that belongs to PsExec, rclone or a tunneling tool, or that holds a private
  key. These files appear during lateral movement and exfiltration.
author: Watchfire
date: 2026-12-22
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - cloudflared
      - code_tunnel.json
      - csexecsvc.exe
      - kdbx
      - livekd
      - 'ngrok.'
      - p12
      - paexec
      - pfx
      - ppk
      - procexp152.sys
      - psexec
      - psexesvc.exe
      - rclone.conf
      - rclone.exe
      - remcomsvc.exe
      - tunnel-stable.json
      - vhd
      - winexesvc.exe
    TargetFilename|re|i: >-
      (?x)
      \\(psexesvc\.exe|psexec[^\\]*\.(key|exe)|remcomsvc\.exe|paexec[^\\]*\.exe|
      csexecsvc\.exe|winexesvc\.exe|rclone\.conf|rclone\.exe|code_tunnel\.json|
      tunnel-stable\.json|procexp152\.sys|livekdd?\.sys|ngrok\.(yml|exe)|
      cloudflared[^\\]*\.exe|[^\\]+\.(pfx|p12|kdbx|ppk|vhdx?))$
  filter_known:
    - TargetFilename|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\', 'C:\Windows\CSC\',
        'C:\Windows\WinSxS\']
    - TargetFilename|contains: ['\AppData\Local\Packages\', '\Hyper-V\', '\wsl\', '\Docker']
      TargetFilename|endswith: ['.vhd', '.vhdx']
  condition: selection and not filter_known
falsepositives:
  - Administrators
level: low
---
title: Backup files deleted by a shell or script
id: 1640d477-1f9b-432a-9deb-2020b996f07f
status: test
description: >
  A shell or script deleted backup files or virtual disks. Ransomware does this to prevent recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: file_delete
detection:
  selection:
    TargetFilename|endswith:
      - '.vhd'
      - '.vhdx'
      - '.bac'
      - '.wbcat'
      - '.bkf'
      - '.vbk'
      - '.vib'
      - '.vbm'
      - '.dsk'
      - '.tib'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\wt.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
  condition: selection
falsepositives:
  - Jobs that delete old backups
level: medium
---
title: File with a .bak extension deleted by a shell or script
id: c31b0596-5537-4d3a-9026-43695e85cd78
status: test
description: >
  A shell or script deleted a .bak file. Maintenance scripts remove old copies in this way, and
  ransomware removes database backups.
author: Watchfire
date: 2027-01-04
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: windows
  category: file_delete
detection:
  selection:
    TargetFilename|endswith: '.bak'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\wt.exe'
      - '\rundll32.exe'
      - '\mshta.exe'
  condition: selection
falsepositives:
  - Backup rotation and installers
level: low
