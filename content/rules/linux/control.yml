# Tunnels, scanners and exfiltration tools.
title: Tunneling tool executed on Linux
id: 5d3a6848-e565-459c-9a8b-982a7ed029e5
status: test
description: >
  A tool such as ngrok, chisel or frp was started. It exposes the host or its network through an
  outbound connection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_program:
    Image|endswith:
      - /ngrok
      - /chisel
      - /frpc
      - /bore
      - /gost
      - /iodine
      - /dnscat
      - /dnscat2
      - /ptunnel
      - /ptunnel-ng
      - /revsocks
      - /ligolo-agent
      - /pinggy
      - /gs-netcat
      - /wstunnel
  selection_options:
    CommandLine|re: '(\sclient\s.*\sR:(\S+:)?\d+|-connect\s+\S+:\d+\s.*-ignore-cert|gs-netcat|tcp\s+\d+\s+--authtoken)'
  condition: 1 of selection_*
falsepositives:
  - Developers who share a local service
level: medium
---
title: SSH reverse tunnel
id: baafe997-9bc0-4892-9d7f-a944d5faad64
status: test
description: >
  SSH was started with remote port forwarding, which lets the remote host reach into this network.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /ssh
      - /autossh
    CommandLine|re: '\s-(\w*R|o\s*RemoteForward[ =])\s*(\S+:)?\d+(:\S+:\d+)?\s'
  condition: selection
falsepositives:
  - Access to hosts behind NAT
level: low
---
title: Netcat listener started
id: 975434dd-3599-47c7-9141-4c8b9374b7f1
status: test
description: >
  Netcat is listening for connections. Attackers use listeners for bind shells and file transfers.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1095
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /nc
      - /ncat
      - /netcat
      - /nc.openbsd
      - /nc.traditional
    CommandLine|re: '\s(-\w*l\w*|--listen)(\s|$)'
  condition: selection
falsepositives:
  - Connectivity tests and ad hoc file copies
level: low
---
title: Proxychains or Tor executed
id: c6c644a5-c0fd-4346-b65e-bcf8efeb9cd5
status: test
description: >
  A tool that routes connections through proxies or Tor was started. Attackers use it to pivot or to
  hide their traffic.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1090.003
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /proxychains
      - /proxychains4
      - /torsocks
      - /torify
      - /tor
  filter_user:
    User:
      - debian-tor
      - tor
      - toranon
  condition: selection and not filter_user
falsepositives:
  - Users who protect their privacy
level: medium
---
title: Network scanner executed on Linux
id: 9c71b9be-71e0-4550-988d-b15fe4c87cd9
status: test
description: >
  A scanner such as nmap was run. Attackers scan from a compromised host to find further targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /nmap
      - /arp-scan
      - /netdiscover
      - /fping
      - /nbtscan
      - /zenmap
  condition: selection
falsepositives:
  - Administrators and monitoring
level: low
---
title: Network attack tool executed on Linux
id: 6101ad0e-ee5f-4604-88ab-3823353880c6
status: test
description: >
  An offensive tool such as masscan, sqlmap or Impacket was run. The host is being used to attack
  other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1595.002
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection_program:
    Image|endswith:
      - /masscan
      - /zmap
      - /rustscan
      - /naabu
      - /fscan
      - /nuclei
      - /nikto
      - /sqlmap
      - /gobuster
      - /ffuf
      - /feroxbuster
      - /wpscan
      - /responder
      - /bettercap
      - /ettercap
      - /msfconsole
      - /msfvenom
      - /crackmapexec
      - /netexec
      - /nxc
      - /evil-winrm
      - /sliver-server
  selection_script:
    CommandLine|re: '(sqlmap|secretsdump|psexec|wmiexec|smbexec|GetUserSPNs|GetNPUsers|ntlmrelayx|Responder|bloodhound)(-python)?(\.py)?\s'
  selection_script_run:
    Image|contains:
      - python
  condition: selection_program or (selection_script and selection_script_run)
falsepositives:
  - Authorized penetration tests
level: high
---
title: Packet capture on Linux
id: 03b1fd53-3e9a-4b51-821f-6d5ab0be1e8b
status: test
description: >
  A packet sniffer such as tcpdump was started. Captured traffic can contain credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /tcpdump
      - /tshark
      - /dumpcap
      - /ngrep
      - /dsniff
  condition: selection
falsepositives:
  - Network troubleshooting
level: low
---
title: File uploaded to a public sharing service
id: a83de044-60fb-4a7f-9995-3013c50f70af
status: test
description: >
  A command sent data to an anonymous file sharing site, paste site, chat webhook or request
  collector. Attackers use these services for exfiltration.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1567
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /curl
      - /wget
      - /bash
      - /dash
      - /sh
    CommandLine|re: '(\s(-T|--upload-file|-F|--form|-d|--data(-binary|-raw)?|--post-file|--post-data|--body-file)\b|\s-[a-zA-Z]*[TFd]\s?)'
    CommandLine|contains:
      - transfer.sh
      - file.io
      - 0x0.st
      - bashupload.com
      - temp.sh
      - gofile.io
      - anonfiles
      - pastebin.com
      - paste.ee
      - termbin.com
      - webhook.site
      - requestbin
      - burpcollaborator
      - oast.
      - interact.sh
      - api.telegram.org/bot
      - discord.com/api/webhooks
      - discordapp.com/api/webhooks
  filter_notice:
    CommandLine|contains:
      - /sendMessage
    CommandLine|re: '^[^@]*$'
  condition: selection and not filter_notice
falsepositives:
  - Scripts that post notifications to a chat
level: high
---
title: Exfiltration of Linux credential or system files
id: 91b4bdaf-79b7-47ac-a36c-ca5b3c5db015
status: test
description: >
  A command sent account files, keys or configuration to another host. The credentials in them
  should be considered stolen.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1048.003
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(curl|wget)\s.*(--post-file[ =]|--body-file[ =]|-T\s*|--upload-file[ =]|@)(/etc/(passwd|shadow|ssh|kubernetes)|\S*/\.(ssh|aws|kube|gnupg)/|/proc/self/environ)'
  selection_pipe:
    CommandLine|re: '(/etc/(passwd|shadow)|/\.ssh/|/\.aws/).*(\||<)\s*\S*.*(\b(nc|ncat|netcat)\s|/dev/tcp/)'
  condition: 1 of selection*
falsepositives:
  - Unlikely
level: high
---
title: Cloud transfer with rclone or MEGA tools on Linux
id: 8bff2ba0-8e50-4cd9-9267-4f0fab644dea
status: test
description: >
  A tool copied files to or from cloud storage. Ransomware groups commonly exfiltrate data with
  rclone.
author: Watchfire
date: 2026-12-22
tags:
  - attack.exfiltration
  - attack.t1567.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /rclone
      - /megacopy
      - /mega-put
      - /megatools
    CommandLine|re: '\s(copy|copyto|sync|move|moveto|put|megacopy)\s'
  condition: selection
falsepositives:
  - Backups
level: low
