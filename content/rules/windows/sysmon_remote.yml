# Remote access and outbound traffic in Sysmon network and named pipe events.
title: SMB connection that bypasses the Windows client
id: e20fd7a8-ba11-4c60-9ebf-f1155ced0469
status: test
description: >
  A script host or a program in a public directory connected to the SMB port. Windows does this from
  the kernel, whereas attack tools bring their own client.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort: 445
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\Users\Public\'
      - '\Windows\Temp\'
      - ':\PerfLogs\'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  condition: selection and not filter_self
falsepositives:
  - Port checks by administrators
level: low
---
title: RDP connection from a program that is no RDP client
id: 317f5edc-ef43-4989-a346-328b7965ab3b
status: test
description: >
  A script host, a tunneling tool or a program in a public directory connected to Remote Desktop on
  another host.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.001
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort: 3389
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\Users\Public\'
      - '\Windows\Temp\'
      - ':\PerfLogs\'
      - '\plink.exe'
      - '\ssh.exe'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  condition: selection and not filter_self
falsepositives:
  - Port checks by administrators
level: low
---
title: Remote WMI connection from wmic
id: 2b572178-16b0-4f1f-8bf3-15235ce238ed
status: test
description: >
  Wmic connected to the RPC endpoint mapper of another host. Attackers use it to query hosts and
  start processes on them.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1047
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort: 135
    Image|endswith: '\wmic.exe'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  filter_same:
    SourceIp|fieldref: DestinationIp
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
  - Inventory scripts
level: low
---
title: LLMNR or NetBIOS traffic handled by a script or user-writable program
id: 4f46a213-8f88-441f-a85d-4f5f4e5ef2a7
status: test
description: >
  A script host or a program in a public directory used the LLMNR or NetBIOS name port. Poisoning
  tools answer these queries to capture NTLM responses.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1557.001
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Protocol: udp
    SourcePort:
      - 137
      - 5355
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\Users\Public\'
      - '\Windows\Temp\'
      - ':\PerfLogs\'
  selection_inbound:
    Protocol: udp
    Initiated: 'false'
    DestinationPort:
      - 137
      - 5355
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\Users\Public\'
      - '\Windows\Temp\'
      - ':\PerfLogs\'
  condition: 1 of selection*
falsepositives:
  - Authorized penetration tests
  - Network scanners
level: medium
---
title: Internet connection from rundll32
id: e41521aa-ad15-464c-a271-9d230adc7dbd
status: test
description: >
  Rundll32 connected to a public address. Implants often run in it because it is signed by
  Microsoft.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1218.011
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    Image|endswith: '\rundll32.exe'
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
  filter_system:
    User|endswith: '\SYSTEM'
    DestinationPort:
      - 80
      - 443
  condition: selection and not 1 of filter_*
falsepositives:
  - Printer software
  - Windows components that check for updates
level: low
---
title: Web connection from a program in a public directory
id: e77a0c45-2f75-40a6-8399-594e0b80fced
status: test
description: >
  A program in a directory that every user can write to connected to a web port on the internet.
  Implants blend in with web traffic in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.command-and-control
  - attack.t1071.001
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort:
      - 80
      - 443
      - 8080
      - 8443
    Image|contains:
      - '\Users\Public\'
      - ':\PerfLogs\'
      - '\Windows\Tasks\'
      - '\$Recycle.Bin\'
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
  condition: selection and not filter_inside
falsepositives:
  - Portable programs
  - Games
level: low
---
title: FTP or mail connection to the internet from a script
id: d3d905eb-9338-4dd7-a03c-1238e1db2097
status: test
description: >
  A script host or a program in a public directory connected to an FTP, TFTP or SMTP server on the
  internet. Stealers send data out in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.exfiltration
  - attack.t1048.003
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort:
      - 21
      - 25
      - 69
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\Users\Public\'
      - '\Windows\Temp\'
      - ':\PerfLogs\'
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
  condition: selection and not filter_inside
falsepositives:
  - Scripts that send reports
level: low
---
title: Internet connection from a cloud storage transfer tool
id: 10deb535-898e-4d0c-97b3-e21d3a71fa38
status: test
description: >
  Rclone or a MEGA client connected to a public address. Ransomware groups use them to copy data out
  before encryption.
author: Watchfire
date: 2026-12-27
tags:
  - attack.exfiltration
  - attack.t1567.002
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    Image|endswith:
      - '\rclone.exe'
      - '\MEGAsync.exe'
      - '\MEGAcmdServer.exe'
  filter_inside:
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '127.0.0.0/8'
      - '169.254.0.0/16'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
      - '::1/128'
      - 'fc00::/7'
      - 'fe80::/10'
  condition: selection and not filter_inside
falsepositives:
  - Backups to cloud storage
level: low
---
title: Service Control Manager pipe opened over SMB
id: fee49746-1dfb-44c4-8848-4ae9a2b7759b
status: test
description: >
  The SMB server connected a client to the Service Control Manager. Attackers create services
  remotely to run commands.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1569.002
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    EventID: 18
    Image: System
    PipeName: '\ntsvcs'  # svcctl is an alias, which Sysmon does not log
  condition: selection
falsepositives:
  - Administrators
  - Monitoring tools
level: low
---
title: Task Scheduler pipe opened over SMB
id: 22464752-5d75-4129-b846-f7aa6a8010bd
status: test
description: >
  The SMB server connected a client to the Task Scheduler. Attackers create tasks remotely to run
  commands.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    EventID: 18
    Image: System
    PipeName: '\atsvc'
  condition: selection
falsepositives:
  - Administrators
level: low
