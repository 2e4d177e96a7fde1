# Payload downloads and decoding with built-in tools.
title: File download with certutil
id: 749e64f4-f322-4f65-9257-d71595d6985f
status: test
description: >
  Certutil fetched a file from a URL or share. Attackers use this signed tool to download payloads.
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
  program:
    - Image|endswith: '\certutil.exe'
    - OriginalFileName: certutil.exe
  selection_switch:
    CommandLine|contains:
      - urlcache
      - verifyctl
      - '-URL '
      - '/URL '
      - '-ping'
      - '/ping'
  selection_address:
    CommandLine|contains:
      - http
      - 'ftp:'
      - '\\\\'
  filter_removal:
    CommandLine|re|i: '^[^ ]+ +[-/]urlcache +[^ ]+ +delete$'
  condition: program and selection_switch and selection_address and not filter_removal
falsepositives:
  - Administrators testing certificate revocation lists
level: medium
---
title: File encoded or decoded with certutil
id: 7f6cb816-3410-47a5-8d2d-77198f6ae98d
status: test
description: >
  Certutil converted a file to or from Base64 or hex. Encoding lets payloads pass content filters.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1140
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\certutil.exe'
    - OriginalFileName: certutil.exe
  selection:
    CommandLine|contains:
      - decode
      - encode
  condition: program and selection
falsepositives:
  - Administrators handling certificates
level: low
---
title: Executable or script encoded or decoded with certutil
id: 67a01f16-0da6-4b6f-9148-55a43e41eb66
status: test
description: >
  Certutil encoded or decoded an executable, a script or a file in a user directory. This typically
  unpacks a payload.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1140
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\certutil.exe'
    - OriginalFileName: certutil.exe
  selection:
    CommandLine|contains:
      - decode
      - encode
  selection_what:
    CommandLine|contains:
      - '.exe'
      - '.dll'
      - '.bat'
      - '.cmd'
      - '.ps1'
      - '.vbs'
      - '.js'
      - '.hta'
      - '.scr'
      - '.b64'
      - '.base64'
      - '\AppData\'
      - '\Users\Public\'
      - '\ProgramData\'
      - '\Temp\'
      - '%TEMP%'
      - '.zip'
      - '.png'
      - '.jpg'
  condition: program and selection and selection_what
falsepositives:
  - Deployment scripts that embed programs as text
level: medium
---
title: BITS download from the command line
id: 336dd4a9-5003-4caf-9a6f-49fcf00a5422
status: test
description: >
  Bitsadmin or PowerShell created a BITS download. The transfer then appears to come from a Windows
  service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith: '\bitsadmin.exe'
    CommandLine|contains:
      - '/transfer'
      - '/addfile'
      - '/create'
      - '-transfer'
      - '-addfile'
  option_renamed:
    OriginalFileName: bitsadmin.exe
    CommandLine|contains:
      - transfer
      - addfile
  option_shell:
    CommandLine|contains|all:
      - Start-BitsTransfer
      - http
  filter_intranet:
    window.process.internal_urls: 1
  condition: 1 of option_* and not filter_intranet
falsepositives:
  - Deployment scripts
level: low
---
title: BITS download of an executable or from an IP address
id: 4cb9fd72-6743-5826-b452-dd8b38e7bffc
status: test
description: >
  Bitsadmin or PowerShell used BITS to fetch an executable or script, or a file from a bare IP
  address. This typically delivers a payload.
references:
  - T1197
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1197
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - transfer
      - addfile
    CommandLine|re|i: >-
      (?x)
      (start-bitstransfer|[-/](transfer|addfile))\s.*(https?://[0-9.]+[:/]|
      \.(exe|dll|ps1|psm1|bat|cmd|vbs|js|jse|hta|scr|cpl|sct|msi)\b)
  condition: selection
falsepositives:
  - Deployment scripts
level: medium
---
title: BITS job persistence
id: f7bfcc85-515c-45ac-b7c4-034454cefc50
status: test
description: >
  A BITS job was configured to run a command when it completes. The job survives reboots and can
  restart malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1197
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - '/SetNotifyCmdLine'
      - '-SetNotifyCmdLine'
      - '-NotifyCmdLine'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: File download from the command line
id: 96601a5e-3c4f-4772-9f70-dd47ef49be02
status: test
description: >
  Curl, wget or PowerShell saved a file from the web. Attackers download their tools in this way.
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
  option_curl:
    Image|endswith:
      - '\curl.exe'
      - '\wget.exe'
    CommandLine|contains:
      - ' -O'
      - ' --output'
      - ' -o '
      - ' --remote-name'
      - ' http'
  option_shell:
    CommandLine|contains:
      - Invoke-WebRequest
      - 'iwr '
      - 'DownloadFile('
      - Invoke-RestMethod
      - Start-BitsTransfer
      - MSXML2.XMLHTTP
      - WinHttp.WinHttpRequest
    CommandLine|re|i: 'https?:'
  filter_here:
    CommandLine|re|i: >-
      (?x) ^("[a-z0-9:\\\ ]*curl\.exe"|[a-z0-9:\\]*curl(\.exe)?)(\s+(-[fsilv]+|(?-i:-X)\s[a-z]+))*
      \s+"?https?://(localhost|127\.0\.0\.1)(:[0-9]+)?(/[a-z0-9_./?=-]*)?"?$
  filter_api_client: # one request for data, to a server that other hosts use too
    window.process.popular_urls: 1
    CommandLine|re: '^\S*curl\S*( -[fsSL]+)* https://\S+( -H "[^"]+")* -o [\w-]+\.json$'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Developers and deployment scripts
level: low
---
title: Command-line download from an IP address
id: da2ca4e4-0f1a-4f6d-a97a-cf76ac1b3098
status: test
description: >
  A command-line tool fetched a URL with a public IP address instead of a host name. Attackers host
  payloads on short-lived servers.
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
    CommandLine|contains: '://'
    CommandLine|re|i: '(https?|ftp)://[\[0-9][0-9.:a-f\]]{6,}([:/]|\b)'
  selection_tool:
    - Image|endswith:
        - '\certutil.exe'
        - '\bitsadmin.exe'
        - '\curl.exe'
        - '\wget.exe'
        - '\msiexec.exe'
        - '\mshta.exe'
        - '\regsvr32.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\certoc.exe'
        - '\certreq.exe'
        - '\rundll32.exe'
        - '\wscript.exe'
        - '\cscript.exe'
    - OriginalFileName:
        - curl.exe
        - wget.exe
        - CertUtil.exe
        - bitsadmin.exe
  benign_inside:
    CommandLine|re|i: >-
      (?x) ://(10\.|127\.|192\.168\.|172\.(1[6-9]|2[0-9]|3[01])\.|169\.254\.|\[::1|\[f[cde]|
      168\.63\.129\.16[:/]|100\.(6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7])\.)
  second_url:
    CommandLine|re: '://.*://|://[^/ ]*@'
  condition: selection and selection_tool and (second_url or not benign_inside)
falsepositives:
  - Monitoring by IP address
level: medium
---
title: Command-line download from a paste or file sharing site
id: e4908c3e-d028-4b5a-96f5-b54963d9da03
status: test
description: >
  A command-line tool fetched content from a paste site, file sharing service or tunnel. Attackers
  host payloads there.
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
    CommandLine|contains:
      - pastebin.com
      - paste.ee
      - hastebin
      - ghostbin
      - rentry.co
      - cdn.discordapp.com
      - media.discordapp.net
      - transfer.sh
      - gofile.io
      - anonfiles
      - catbox.moe
      - mega.nz
      - mega.co.nz
      - mediafire.com
      - sendspace.com
      - ufile.io
      - wetransfer.com
      - trycloudflare.com
      - ngrok
      - ngrok-free.app
      - workers.dev
      - pages.dev
      - storjshare
      - privatlab
      - termbin.com
      - '0x0.st'
      - dpaste
      - onrender.com
      - serveo.net
      - ipfs.io
      - bashupload
      - filebin.net
      - github.io
      - glitch.me
      - mockbin.org
      - webhook.site
      - requestbin
      - pipedream.net
      - qaz.im
      - dropmefiles
      - siasky.net
      - ddns.net
      - duckdns.org
      - api.telegram.org
      - localtonet
      - loca.lt
  selection_tool:
    - Image|endswith:
        - '\certutil.exe'
        - '\bitsadmin.exe'
        - '\curl.exe'
        - '\wget.exe'
        - '\msiexec.exe'
        - '\mshta.exe'
        - '\regsvr32.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\cmd.exe'
        - '\rundll32.exe'
        - '\wscript.exe'
        - '\cscript.exe'
        - '\finger.exe'
    - CommandLine|contains:
        - '--headless'
        - 'headless=new'
  short_name:
    CommandLine|re|i: '[/.\s"''](temp\.sh|file\.io|ix\.io|web\.app)([/:\s"'']|$)'
  condition: (selection or short_name) and selection_tool
falsepositives:
  - Developers who share files through these services
level: medium
---
title: Download from GitHub or a similar site with a built-in Windows tool
id: 09d3a003-0ff3-443e-96d3-e0c3591ab79f
status: test
description: >
  A Windows tool fetched a script or executable directly from GitHub or a similar site. Offensive
  scripts are often loaded in this way.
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
    CommandLine|contains:
      - raw.githubusercontent.com
      - gist.githubusercontent.com
      - 'github.com/'
      - 'gitlab.com/'
      - 'bitbucket.org/'
      - objects.githubusercontent.com
  selection_tool:
    - Image|endswith:
        - '\certutil.exe'
        - '\bitsadmin.exe'
        - '\mshta.exe'
        - '\regsvr32.exe'
        - '\msiexec.exe'
        - '\rundll32.exe'
        - '\wscript.exe'
        - '\cscript.exe'
    - Image|endswith:
        - '\curl.exe'
        - '\wget.exe'
        - '\powershell.exe'
        - '\pwsh.exe'
        - '\cmd.exe'
      CommandLine|re|i: '(github|gitlab|bitbucket).*\.(ps1|bat|vbs|hta|dll|exe|sct)\b|\biex\b|invoke-expression'
  official_installer:
    CommandLine|re|i: >-
      (?x)
      https://(get\.scoop\.sh[/\s"')]|(community\.)?chocolatey\.org/install\.ps1|
      repo\.anaconda\.com/|raw\.githubusercontent\.com/scoopinstaller/install/master/|
      github\.com/(chocolatey/choco|coreybutler/nvm-windows|conda-forge/miniforge|
      microsoft/(winget-cli|vcpkg-tool))/releases/)
  other_source:
    CommandLine|re|i: 'https?:.*https?:|\.\.|%2e|[\s"''=][\w.]*(github|gitlab|bitbucket)\w*\.'
  only_clone:
    CommandLine|re|i: '^\S+ (/c|-c\w*) "?git clone [\w :/.\\-]+"?$'
  condition: >-
    selection and selection_tool and (other_source or not official_installer) and not only_clone
falsepositives:
  - Developer tools that install themselves
level: medium
---
title: Curl run with a proxy, cookies, custom user agent or --insecure
id: 49766a9e-c6c4-4dc9-8157-625f7416cbcd
status: test
description: >
  Curl ran with a custom user agent, a proxy, cookies or certificate checks disabled. Malware uses
  these options to reach its server.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1071.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\curl.exe'
    - OriginalFileName: curl.exe
  selection:
    CommandLine|re|i: >-
      (?x)
      (\s-[a-z]*k\b|--insecure|--proxy-insecure|--doh-insecure|user-agent|\s-A\s|\s-x\s|
      --proxy\s|--socks|--cookie|\s-c\s|\s-b\s)
  condition: program and selection
falsepositives:
  - Tests of servers without a valid certificate
level: low
---
title: Curl used file:// URLs, stored cookies or the user's NTLM credentials
id: 4fc46b8e-4812-460b-b8f2-e55107649618
status: test
description: >
  Curl read a local file or browser cookies, or authenticated as the current user. This can leak
  data or the user's NTLM hash.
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
  program:
    - Image|endswith: '\curl.exe'
    - OriginalFileName: curl.exe
  selection:
    CommandLine|re|i: >-
      (?x)
      (file:/{2,3}|--ntlm|--negotiate|(\s-c\s|\s-b\s|
      --cookie(-jar)?\s).*(\\appdata\\|cookies|\.sqlite)|-u\s*:\s)
  condition: program and selection
falsepositives:
  - Scripts that sign in to intranet sites
level: medium
---
title: File download with a LOLBin
id: 34783f5a-e177-4e95-a0e0-849549b64a50
status: test
description: >
  A signed Windows program with another purpose, such as MpCmdRun or certreq, fetched a remote file.
  This evades download monitoring.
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
    - Image|endswith: '\desktopimgdownldr.exe'
      CommandLine|contains: '/lockscreenurl:'
    - Image|endswith: '\certreq.exe'
      CommandLine|contains: http
      CommandLine|contains|all:
        - '-Post'
        - '-config'
    - Image|endswith: '\certoc.exe'
      CommandLine|contains: GetCACAPS
    - Image|endswith: '\mpcmdrun.exe'
      CommandLine|contains|all:
        - DownloadFile
        - url
    - Image|endswith: '\configsecuritypolicy.exe'
      CommandLine|contains:
        - http
        - 'ftp:'
    - Image|endswith:
        - '\imewdbld.exe'
        - '\ieexec.exe'
        - '\msohtmed.exe'
        - '\protocolhandler.exe'
        - '\gfxdownloadwrapper.exe'
        - '\installutil.exe'
        - '\cmdl32.exe'
        - '\xwizard.exe'
        - '\presentationhost.exe'
        - '\squirrel.exe'
        - '\appinstaller.exe'
        - '\msedge_proxy.exe'
        - '\regedit.exe'
      CommandLine|contains:
        - 'http:'
        - 'https:'
        - 'ftp:'
    - Image|endswith:
        - '\winword.exe'
        - '\excel.exe'
        - '\powerpnt.exe'
        - '\mspub.exe'
        - '\msaccess.exe'
      CommandLine|contains: http
      ParentImage|endswith:
        - '\cmd.exe'
        - '\powershell.exe'
        - '\wscript.exe'
    - Image|endswith:
        - '\esentutl.exe'
        - '\expand.exe'
        - '\extrac32.exe'
        - '\makecab.exe'
        - '\diantz.exe'
        - '\replace.exe'
        - '\print.exe'
        - '\findstr.exe'
        - '\printbrm.exe'
      CommandLine|re|i: '\s"?\\\\([0-9]|[a-z0-9_.-]+@|live\.sysinternals|webdav)'
    - Image|endswith: '\desktopimgdownldr.exe'
      CommandLine|contains: http
    - Image|endswith: '\cmdl32.exe'
      CommandLine|contains|all:
        - '/vpn'
        - '/lan'
    - CommandLine|contains: '/lockscreenurl:http'
  filter_office:
    CommandLine|contains:
      - sharepoint.com
      - officeapps
      - 'ofv|u|'
      - 'ofe|u|'
    Image|endswith: ['\winword.exe', '\excel.exe', '\powerpnt.exe', '\protocolhandler.exe',
      '\msohtmed.exe', '\mspub.exe', '\msaccess.exe', '\visio.exe', '\winproj.exe']
  filter_own_use:
    Image|endswith:
      - '\msedge_proxy.exe'
      - '\appinstaller.exe'
      - '\squirrel.exe'
      - '\gfxdownloadwrapper.exe'
      - '\desktopimgdownldr.exe'
      - '\msohtmed.exe'
      - '\protocolhandler.exe'
    ParentImage|contains: '\'
  scripted:
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\wmiprvse.exe'
  condition: selection and not filter_office and (scripted or not filter_own_use)
falsepositives:
  - Unlikely
level: high
---
title: File copy with a LOLBin (esentutl, findstr, print)
id: 29c777bd-d585-4d4a-8609-e88b42b165c6
status: test
description: >
  A Windows tool that is not meant for copying files copied an executable or a locked file. This
  evades monitoring of the usual copy commands.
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
    - Image|endswith: '\esentutl.exe'
      CommandLine|contains|all:
        - '/y'
        - '/d'
    - CommandLine|contains: 'findstr'
      CommandLine|re|i: 'findstr.*[-/]v\b.*[-/]l\b.*>.*\.(exe|dll)\b'
    - Image|endswith: '\print.exe'
      CommandLine|contains: '/D:'
      CommandLine|re|i: '/d:\s*[a-z]:\\'
    - Image|endswith:
        - '\extrac32.exe'
        - '\replace.exe'
        - '\printbrm.exe'
      CommandLine|contains:
        - ' /C'
        - ' /A'
        - ' -A'
        - ' -f '
        - ' -b '
    - CommandLine|contains: 'type'
      CommandLine|re|i: '\btype\s.*(\\\\\S+\s*>|>\s*\\\\).*\.(exe|dll|ps1|bat|vbs)\b'
    - CommandLine|contains: findstr
      CommandLine|re|i: 'findstr.*[-/]v\b.*[-/]l\b.*\\\\'
  condition: selection
falsepositives:
  - Database repair
level: medium
---
title: Finger.exe executed
id: 43e839c1-5db8-4f8f-bcb7-307b21ed432a
status: test
description: >
  The obsolete finger client queried a remote server. Malware uses it to retrieve commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  program:
    - Image|endswith: '\finger.exe'
    - OriginalFileName: finger.exe
  selection:
    CommandLine|contains: '@'
  condition: program and selection
falsepositives:
  - Unlikely
level: high
---
title: Download and execute in one command
id: 16f3da37-9499-43e6-b0c0-8be9737a0c28
status: test
description: >
  One command line downloaded a file and then started a program. This is a common dropper pattern.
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
    CommandLine|contains: http
    CommandLine|re|i: >-
      (?x)
      \b(curl|certutil|bitsadmin|wget|iwr|invoke-webrequest|mpcmdrun|
      downloadfile)\b.*https?:.*(&|;|\|).*(start|\.exe|\.bat|\.ps1|\.vbs|\.msi|rundll32|
      regsvr32|powershell|cmd|iex)|cmd.*https?:.*%(appdata|temp|localappdata)%
  official_installer:
    CommandLine|re|i: >-
      (?x)
      https://(get\.scoop\.sh[/\s"')]|(community\.)?chocolatey\.org/install\.ps1|
      repo\.anaconda\.com/|raw\.githubusercontent\.com/scoopinstaller/install/master/|
      github\.com/(chocolatey/choco|coreybutler/nvm-windows|conda-forge/miniforge|
      microsoft/(winget-cli|vcpkg-tool))/releases/)
  other_source:
    CommandLine|re|i: 'https?:.*https?:|\.\.|%2e'
  condition: selection and (other_source or not official_installer)
falsepositives:
  - Installers of developer tools
level: medium
---
title: Browser launched by a script to download a payload
id: b8927054-92cb-4835-9f2a-295ee69f1722
status: test
description: >
  A shell or script opened a browser at the URL of an executable or archive. The download then
  appears to be the user's.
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
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\firefox.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
      - '\iexplore.exe'
    CommandLine|re|i: >-
      (?x)
      https?://\S+\.(7z|zip|rar|exe|dll|scr|hta|vbs|js|ps1|bat|msi|iso|dat|lnk|jar|cab|vhdx?|
      one|xll)\b
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\winword.exe'
      - '\excel.exe'
  condition: selection
falsepositives:
  - Administrators
level: low
---
title: Winget install from a custom source or manifest
id: b9302c63-fffa-44b7-b430-46bb18f05b48
status: test
description: >
  Winget was given an additional source or a local manifest. This can install arbitrary software
  through a trusted tool.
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
    Image|endswith: '\winget.exe'
    CommandLine|re|i: 'source\s+add|--manifest|\s-m\s|localmanifestfiles'
  condition: selection
falsepositives:
  - Developers
  - Organizations with their own package source
level: low
---
title: Headless browser started by a shell
id: 798e586a-4acb-4aa3-98cc-d0d13b92848c
status: test
description: >
  A shell or script started a browser without a window. Attackers use this to download content
  through a trusted process.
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
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\firefox.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
    CommandLine|contains:
      - '--headless'
      - ' -headless'
      - '--dump-dom'
    ParentImage|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\explorer.exe'
  condition: selection
falsepositives:
  - Web tests and printing of pages to files
level: low
---
title: File download with a headless browser
id: 2ebf24be-eeae-44dc-8030-aa42c566a3e4
status: test
description: >
  A headless browser dumped the content of a URL. Attackers use this to download payloads through a
  trusted process.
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
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
    CommandLine|contains|all:
      - headless
      - dump-dom
      - http
  condition: selection
falsepositives:
  - Web tests
level: medium
---
title: Browser extension sideloaded from the command line
id: 957f44f4-78ce-4969-abf4-69096855463b
status: test
description: >
  A browser was started with an unpacked extension. A malicious extension can read everything that
  the user does.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1176.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
    CommandLine|contains: '--load-extension='
  # The next rule reports the exempted events that an attacker could imitate.
  filter_tests:
    ParentImage|endswith:
      - '\node.exe'
      - '\chromedriver.exe'
      - '\msedgedriver.exe'
      - '\python.exe'
      - '\java.exe'
    window.first_seen.parent|lt: 2
  condition: selection and not filter_tests
falsepositives:
  - Extension developers
level: medium
---
title: Browser extension sideloaded by a test driver or interpreter
id: bbdbb024-34a9-41cf-bc39-7a9b16677d92
status: test
description: >
  A program with the name of a test driver or an interpreter started a browser with an unpacked
  extension. Automated tests do so, and so does malware in those languages.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1176.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\chrome.exe'
      - '\msedge.exe'
      - '\brave.exe'
      - '\opera.exe'
      - '\vivaldi.exe'
    CommandLine|contains: '--load-extension='
  driver:
    ParentImage|endswith: ['\node.exe', '\chromedriver.exe', '\msedgedriver.exe', '\python.exe',
      '\java.exe']
    window.first_seen.parent|lt: 2
  condition: selection and driver
falsepositives:
  - Automated browser tests
level: low
---
title: Command retrieved from a DNS TXT record
id: 197dd18b-6bb5-4583-93f3-17cfb7777071
status: test
description: >
  Nslookup queried a TXT record as part of a shell command. Malware fetches commands over DNS to
  bypass web filters.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1071.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: nslookup
    CommandLine|re|i: 'nslookup.*-(q|querytype|type|qt)=txt'
  selection_shell:
    CommandLine|contains:
      - powershell
      - cmd
      - iex
      - '[-1]'
      - 'for /f'
  condition: selection and selection_shell
falsepositives:
  - Scripts that check mail settings
level: medium
---
title: DNS query for a tunneling, mining, Tor or exploit callback domain
id: b66c3783-0d8d-4f67-81e6-1baeb04a3d76
status: test
description: >
  A process resolved a domain of an out-of-band testing service, tunnel, mining pool or Tor gateway.
  This often follows exploitation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1071.004
  - watchfire.dual-use
logsource:
  product: windows
  category: dns_query
detection:
  selection:
    QueryName|endswith:
      - '.interact.sh'
      - '.oast.pro'
      - '.oast.live'
      - '.oast.fun'
      - '.oast.me'
      - '.oast.site'
      - '.oast.online'
      - '.oastify.com'
      - '.burpcollaborator.net'
      - '.dnslog.cn'
      - '.ceye.io'
      - '.canarytokens.com'
      - '.requestbin.net'
      - '.onion'
      - '.onion.to'
      - '.onion.ws'
      - '.tor2web.org'
      - '.ngrok.io'
      - '.ngrok-free.app'
      - '.ngrok.app'
      - '.trycloudflare.com'
      - '.serveo.net'
      - '.portmap.io'
      - '.portmap.host'
      - '.loca.lt'
      - '.pagekite.me'
      - '.minexmr.com'
      - '.supportxmr.com'
      - '.nanopool.org'
      - '.moneroocean.stream'
      - '.hashvault.pro'
      - '.2miners.com'
      - '.c3pool.com'
      - '.xmrpool.eu'
      - '.devtunnels.ms'
  condition: selection
falsepositives:
  - Developers who tunnel to their own machine
level: medium
---
title: External DNS query by a LOLBin
id: 6d77d6c0-9661-48bb-b1d9-6f955e92e40b
status: test
description: >
  A Windows program that normally needs no network, such as regsvr32 or mshta, resolved an external
  name. It may be fetching a payload.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1071.004
  - watchfire.dual-use
logsource:
  product: windows
  category: dns_query
detection:
  selection:
    Image|endswith:
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\cmstp.exe'
      - '\installutil.exe'
      - '\regasm.exe'
      - '\regsvcs.exe'
      - '\odbcconf.exe'
      - '\finger.exe'
      - '\notepad.exe'
      - '\certoc.exe'
      - '\hh.exe'
      - '\eqnedt32.exe'
      - '\forfiles.exe'
      - '\xwizard.exe'
      - '\presentationhost.exe'
      - '\desktopimgdownldr.exe'
      - '\ieexec.exe'
      - '\dialer.exe'
    QueryName|contains: '.'
  filter_local:
    QueryName|endswith:
      - '.local'
      - '.lan'
      - '.internal'
      - '.corp'
      - '.arpa'
      - '.microsoft.com'
      - '.digicert.com'
      - '.windowsupdate.com'
  filter_store:
    Image|startswith: 'C:\Program Files\WindowsApps\Microsoft.WindowsNotepad_'
  condition: selection and not 1 of filter_*
falsepositives:
  - Intranet HTML applications
level: medium
