# Techniques whose only trace may be a Sysmon network or named pipe event.
title: RDP connection through a local tunnel
id: 1ffdd618-f4af-43de-870d-4622dc567a9a
status: test
description: >
  A program connected to the Remote Desktop port over the loopback address. A tunnel on the host is
  forwarding the connection past the firewall.
author: Watchfire
date: 2026-12-27
tags:
  - attack.command-and-control
  - attack.t1572
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    DestinationPort: 3389
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  installed:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_listener:
    Initiated: 'false'
  script_host:
    Image|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe', '\python.exe',
      '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe', '\winword.exe',
      '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Remote support gateways
  - Monitoring checks
level: medium
---
title: Kerberos traffic from a script or user-writable program
id: 3ec1197c-56db-4ed9-96f3-927d8d807002
status: test
description: >
  A program contacted a domain controller on the Kerberos port. Windows does this through LSASS,
  whereas tools such as Rubeus request tickets directly.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1558
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort: 88
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\Users\Public\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Temp\'
      - ':\PerfLogs\'
  condition: selection
falsepositives:
  - Programs with their own Kerberos library
level: medium
---
title: Directory query from a script or user-writable program
id: fe753031-5ccf-4d53-b23c-8b137e4ccd9b
status: test
description: >
  A script host or a program in a user-writable directory connected to LDAP or Active Directory Web
  Services. Enumeration tools list accounts and groups in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort:
      - 389
      - 636
      - 3268
      - 3269
      - 9389
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\Users\Public\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Temp\'
      - ':\PerfLogs\'
  filter_system:
    User|endswith: '\SYSTEM'
  condition: selection and not filter_system
falsepositives:
  - Administration and logon scripts
level: low
---
title: WinRM connection from a shell or script
id: 3bff15e0-202f-4932-8cc5-e76d211d662a
status: test
description: >
  A shell, a script host or a program in a user-writable directory connected to WinRM on another
  host. Attackers use WinRM for lateral movement.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.006
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    DestinationPort:
      - 5985
      - 5986
    Image|contains:
      - '\winrs.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\Users\Public\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Temp\'
      - ':\PerfLogs\'
  filter_self:
    DestinationIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  condition: selection and not filter_self
falsepositives:
  - Administrators
level: low
---
title: Inbound connection to a DCOM application used for lateral movement
id: 94aaebe9-6963-488e-8830-8457007f2fc1
status: test
description: >
  Another host connected to MMC, mshta or an Office application on an RPC port. These programs run
  commands for remote DCOM clients.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1021.003
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'false'
    Protocol: tcp
    DestinationPort|gte: 49152
    Image|endswith:
      - '\mmc.exe'
      - '\mshta.exe'
      - '\excel.exe'
      - '\winword.exe'
      - '\visio.exe'
  filter_self:
    SourceIp|cidr:
      - '127.0.0.0/8'
      - '::1/128'
  filter_same:
    SourceIp|fieldref: DestinationIp
  condition: selection and not 1 of filter_*
falsepositives:
  - Remote Office automation
level: medium
---
title: Connection from a script or user-writable program
id: 3dc85afd-ec19-40d3-ac6e-9cb92a3272fa
name: windows_tool_connection
status: test
description: >
  A script host or a program in a user-writable directory connected to a private address. This is a
  building block for the scan correlations and harmless by itself.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  category: network_connection
detection:
  selection:
    Initiated: 'true'
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\Users\Public\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Temp\'
      - ':\PerfLogs\'
      - '\nmap.exe'
    DestinationIp|cidr:
      - '10.0.0.0/8'
      - '100.64.0.0/10'
      - '172.16.0.0/12'
      - '192.168.0.0/16'
  filter_dynamic:
    DestinationPort|gte: 49152
  condition: selection and not filter_dynamic
falsepositives:
  - Administration scripts
level: informational
---
title: Port scan by a Windows process
id: 8004b0e5-eadf-4747-95fd-ab82b6404082
status: test
description: >
  One program connected to at least 15 ports of an internal host in a minute.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_tool_connection
  group-by:
    - Computer
    - Image
    - DestinationIp
  timespan: 1m
  condition:
    field: DestinationPort
    gte: 15
falsepositives:
  - Authorized scanners
level: medium
---
title: Host sweep by a Windows process
id: 9f907646-ff40-44dc-b422-2b0bda282a31
status: test
description: >
  One program connected to the same port on at least 15 internal hosts in a minute. Attackers do
  this to find targets.
author: Watchfire
date: 2026-12-27
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - windows_tool_connection
  group-by:
    - Computer
    - Image
    - DestinationPort
  timespan: 1m
  condition:
    field: DestinationIp
    gte: 15
falsepositives:
  - Administration scripts
  - Inventory tools
level: low
---
title: Named pipe impersonation (PrintSpoofer, Potato)
id: 57e8236a-a335-4856-9eb4-379fd9e30a8b
status: test
description: >
  A pipe has the name of a Windows service's pipe nested under another name. Exploits lure a SYSTEM
  service to such a pipe and take its token.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1134.001
  - watchfire.hostile
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|endswith:
      - '\pipe\spoolss'
      - '\pipe\srvsvc'
      - '\pipe\epmapper'
      - '\pipe\efsrpc'
      - '\pipe\lsarpc'
    PipeName|re|i: '[^\\.]\\pipe\\[a-z]+$'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Named pipe of a credential dumper
id: d53d5305-4a03-4831-8b32-fabf6ed748b2
status: test
description: >
  A pipe has a name that password dumping tools use to return the hashes that they extracted.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.hostile
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|startswith:
      - '\lsadump'
      - '\cachedump'
      - '\wceservicepipe'
      - '\pwdump'
      - '\fgdump'
      - '\mimikatz'
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: PowerShell hosted by an unusual process
id: 6699fda5-aac2-42da-bf11-4290a3b31b7b
status: test
description: >
  A Windows utility or a program in a public directory created the pipe of a PowerShell host.
  Attackers run scripts in this way to avoid powershell.exe.
author: Watchfire
date: 2026-12-27
tags:
  - attack.execution
  - attack.t1059.001
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|startswith: '\PSHost.'
    Image|contains:
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\msbuild.exe'
      - '\installutil.exe'
      - '\notepad.exe'
      - '\spoolsv.exe'
      - '\werfault.exe'
      - '\Users\Public\'
      - '\PerfLogs\'
  condition: selection
falsepositives:
  - Portable administration tools
level: medium
---
title: AD FS database accessed by a script or user-writable program
id: 6f8b834c-3aea-4b32-a94a-e7bd7ed4e3e0
status: test
description: >
  A program connected to the Windows Internal Database, where AD FS stores its token signing key.
  The key can forge SAML tokens.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: windows
  category: pipe_created
detection:
  selection:
    PipeName|contains: '\MICROSOFT##WID\tsql\query'
    Image|contains:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\powershell_ise.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\Users\Public\'
      - '\Downloads\'
      - '\Desktop\'
      - '\Temp\'
      - ':\PerfLogs\'
  condition: selection
falsepositives:
  - AD FS and WSUS maintenance scripts
level: low
