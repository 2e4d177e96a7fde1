# Discovery. A single command is ordinary, so most rules are low. Many different commands from one
# account within minutes are suspicious.
title: Windows discovery command
id: 9bce1c8c-c317-4a84-b55b-b867b6d57010
name: question_asked
status: test
description: >
  A command queried the host, its users or its network. This is a building block for the discovery
  burst correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_program:
    Image|endswith:
      - '\whoami.exe'
      - '\systeminfo.exe'
      - '\hostname.exe'
      - '\ipconfig.exe'
      - '\arp.exe'
      - '\netstat.exe'
      - '\tasklist.exe'
      - '\quser.exe'
      - '\qwinsta.exe'
      - '\qprocess.exe'
      - '\nltest.exe'
      - '\klist.exe'
      - '\nslookup.exe'
      - '\route.exe'
      - '\dsquery.exe'
      - '\gpresult.exe'
      - '\nbtstat.exe'
      - '\driverquery.exe'
      - '\csvde.exe'
      - '\ldifde.exe'
      - '\setspn.exe'
      - '\netdom.exe'
      - '\auditpol.exe'
      - '\cmdkey.exe'
      - '\vaultcmd.exe'
      - '\getmac.exe'
      - '\query.exe'
      - '\tracert.exe'
      - '\chcp.com'
  option_net:
    Image|endswith: '\net.exe'
    CommandLine|contains:
      - ' user'
      - ' group'
      - ' localgroup'
      - ' view'
      - ' accounts'
      - ' share'
      - ' session'
      - ' config'
      - ' start'
      - ' time'
  option_sc:
    Image|endswith: '\sc.exe'
    CommandLine|contains: ' query'
  option_reg:
    Image|endswith: '\reg.exe'
    CommandLine|contains: ' query'
  option_wmic:
    Image|endswith: '\wmic.exe'
    CommandLine|contains:
      - ' get '
      - ' list'
      - ' where '
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Routine administration
level: informational
---
title: Burst of Windows discovery commands
id: 577ae1b2-2e00-4dab-9ad4-b0324b255276
status: test
description: >
  One account ran at least eight different discovery tools on one host in ten minutes. Attackers
  survey a host right after gaining access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - question_asked
  group-by:
    - Computer
    - User
  timespan: '10m'
  condition:
    field: Image
    gte: 8
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Support scripts that collect diagnostics
level: medium
---
title: Whoami run as a service account or by a suspicious parent
id: be60ad99-4cf8-4d0e-82e2-e298ed85adf9
status: test
description: >
  Whoami ran as SYSTEM or a service account, or was started by a server, a script host or a
  downloaded program. Attackers check their privileges after an exploit.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1033
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\whoami.exe'
  option_system:
    User|contains:
      - SYSTEM
      - Système
      - NETWORK SERVICE
      - LOCAL SERVICE
      - IIS APPPOOL
      - MSSQL
    IntegrityLevel: System
  option_parent:
    ParentImage|endswith:
      - '\w3wp.exe'
      - '\services.exe'
      - '\mshta.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\wmiprvse.exe'
      - '\wsmprovhost.exe'
      - '\sqlservr.exe'
      - '\winword.exe'
      - '\excel.exe'
      - '\spoolsv.exe'
      - '\dllhost.exe'
      - '\php-cgi.exe'
      - '\tomcat9.exe'
      - '\java.exe'
  option_place:
    ParentImage|contains:
      - '\Users\Public\'
      - '\AppData\Local\Temp\'
      - '\Downloads\'
      - '\PerfLogs\'
  option_session:
    LogonId:
      - '0x3e4'
      - '0x3e5'
      - '0x3e7'
  installed_parent:
    - ParentImage: 'C:\Windows\CCM\CcmExec.exe'
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and 1 of option_* and (shell_parent or not installed_parent)
falsepositives:
  - Service tests
level: medium
---
title: User discovery (whoami, quser)
id: fc1d9fde-0e47-45ea-99d3-5d556c6ddaa1
status: test
description: >
  A command queried the current user, its privileges or the logged-on sessions. This is a common
  early step in an intrusion.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1033
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith: '\whoami.exe'
  option_renamed:
    OriginalFileName: whoami.exe
  option_word:
    CommandLine|contains: whoami
  option_users:
    CommandLine|contains:
      - computersystem
      - session
      - uery
      - user
      - winsta
    CommandLine|re|i: >-
      (?x)
      \b(quser|query(\.exe)?"?\s+user|qwinsta|query(\.exe)?"?\s+session)\b|
      \becho\s+%username%|computersystem.*username
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Administrators
level: low
---
title: Account discovery from the command line
id: 86911fbc-7cef-4417-98a7-bfe1821e305b
status: test
description: >
  A command listed local or domain accounts. Attackers use the list to choose targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
    CommandLine|re|i: >-
      (?x)
      \b(users?|accounts)(\s+/domain|\s*$)|\busers?\s+["']?[a-z0-9_.-]+["']?\s+/domain?\s*$|
      \busers?\s+["']?[a-z0-9_.-]+["']?\s*$
  option_wmic:
    CommandLine|contains:
      - sysaccount
      - useraccount
    CommandLine|re|i: '\b(useraccount|sysaccount)\b.*(get|list)|useraccount\s*$|win32_useraccount'
  option_shell:
    CommandLine|contains:
      - Microsoft.ActiveDirectory.Management
      - Get-LocalUser
      - Get-ADUser
      - Get-DomainUser
      - dsquery user
      - dsget user
      - Get-NetUser
  option_folder:
    CommandLine|contains: 'c:\users'
    CommandLine|re|i: '(dir|get-childitem|gci)\s+["'']?c:\\users\\?["'']?\s*$'
  option_spn:
    Image|endswith: '\setspn.exe'
    CommandLine|re|i: '\s[-/][lqx]\b'
  filter_write:
    CommandLine|re|i: '/(add|del|delete|active)'
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Administrators
level: low
---
title: Group discovery from the command line
id: ca55944d-557d-49fc-82e4-549cf5204ea2
status: test
description: >
  A command listed local or domain groups or their members. Attackers look for privileged accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
    CommandLine|re|i: '\b(localgroup|group)\b'
  option_wmic:
    CommandLine|contains: group
    CommandLine|re|i: 'wmic(\.exe)?"?\s+.*\bgroup\b|win32_group'
  option_shell:
    CommandLine|contains:
      - Get-LocalGroupMember
      - Get-LocalGroup
      - Get-ADGroupMember
      - Get-ADPrincipalGroupMembership
      - Get-DomainGroup
      - Get-NetGroup
      - Get-NetLocalGroup
      - dsquery group
      - 'whoami /groups'
      - 'whoami /all'
  option_tool:
    Image|endswith: '\whoami.exe'
    CommandLine|contains:
      - group
      - '/all'
      - '-all'
  filter_write:
    CommandLine|re|i: '/(add|del|delete)\b'
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Administrators
level: low
---
title: Privileged domain group enumeration from the command line
id: e90c99d4-134d-4b6e-bb1e-9e03eeedd8b7
status: test
description: >
  A command listed the members of Domain Admins or a similar group. Attackers target these accounts
  next.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - admins du domaine
      - domain admins
      - domain controllers
      - enterprise admins
      - exchange trusted
      - nen-admins
      - organization management
      - schema admins
    CommandLine|re|i: >-
      (?x)
      (net1?(\.exe)?"?\s+group\s|get-adgroupmember|get-domaingroupmember|
      dsquery\s+group).*(domain\ admins|enterprise\ admins|schema\ admins|exchange\ trusted|
      domänen-admins|admins\ du\ domaine|domain\ controllers|organization\ management)
  selection_localized:
    CommandLine|contains: group
    CommandLine|re|i: >-
      (?x) (net1?(\.exe)?"?\s+group\s|get-adgroupmember|get-domaingroupmember).*(
      администраторы\s(домена|предприятия|схемы)|admin\w*\.?\s(del?|do)\s(dom[ií]nio|empresas?)|
      administrateurs\sd|administratorzy\s|(organisations|schema)-admins|domeinadmin|domänadmin|
      tartománygazd|s-1-5-21-[0-9-]+-5(1[2689])\b)
  filter_write:
    CommandLine|re|i: '/(add|del|delete)\b'
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
  condition: 1 of selection* and not filter_write
falsepositives:
  - Domain administrators
level: low
---
title: Domain trust or domain controller discovery
id: f73d5b6a-7f4e-4074-83a7-add2eea2c657
status: test
description: >
  A command such as nltest listed domain trusts or controllers. Ransomware operators do this before
  moving laterally.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1482
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_nltest:
    Image|endswith:
      - '\nltest.exe'
      - '\nltestrk.exe'
    CommandLine|re|i: domain_trusts|all_trusts|trusted_domains|dclist|dsgetdc|parentdomain|finduser|dsgetsite
  option_query:
    CommandLine|contains:
      - dsquery
      - get-adtrust
      - get-domaintrust
      - get-foresttrust
      - get-netforest
      - getalltrustrelationships
      - netdom
      - trusteddomain
    CommandLine|re|i: >-
      (?x)
      trusteddomain|get-adtrust|get-domaintrust|get-foresttrust|getalltrustrelationships|
      get-netforest|dsquery.*-filter.*trust|netdom(\.exe)?"?\s+(query|trust)\s
  condition: 1 of option_*
falsepositives:
  - Domain administrators
level: low
---
title: Active Directory enumeration tool (AdFind, BloodHound)
id: 25f5bc77-c59c-4958-9c5c-057d68ffb7d8
status: test
description: >
  A tool or broad LDAP query collected accounts, computers or permissions from Active Directory. The
  data reveals attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_adfind:
    Image|endswith: '\adfind.exe'
  option_original:
    OriginalFileName:
      - AdFind.exe
      - ADExplorer.exe
      - AdExp
      - SharpHound.exe
      - SOAPHound.exe
      - PingCastle.exe
  option_words:
    CommandLine|contains:
      - '--ldap'
      - adinfo
      - adrecon
      - azurehound
      - bloodhound
      - collectionmethod
      - computers_pwdnotreqd
      - dcmodes
      - domainpasswordspray
      - ldapdomaindump
      - lockout
      - 'objectcategory='
      - sharphound
      - sharpview
      - soaphound
      - trustdmp
    CommandLine|re|i: >-
      (?x)
      trustdmp|dcmodes|\badinfo\b|computers_pwdnotreqd|-default\s.*lockout(duration|threshold)|
      objectcategory=(person|computer|group|trusteddomain|organizationalunit|subnet)|
      collectionmethod|invoke-bloodhound|get-bloodhounddata|bloodhound|sharphound|soaphound|
      adrecon|azurehound|ldapdomaindump|sharpview|-u:.*--ldap|domainpasswordspray
  option_explorer:
    Image|endswith:
      - '\adexplorer.exe'
      - '\adexplorer64.exe'
    CommandLine|contains: snapshot
  filter_windows:
    Image:
      - 'C:\Windows\System32\csvde.exe'
      - 'C:\Windows\System32\ldifde.exe'
      - 'C:\Windows\System32\dsquery.exe'
      - 'C:\Windows\System32\mmc.exe'
  condition: 1 of option_* and not filter_windows
falsepositives:
  - Domain administrators who use these tools
level: high
---
title: Active Directory export with built-in tools
id: b4df3bae-8a27-4801-9407-5ec770472800
status: test
description: >
  Csvde, ldifde, dsquery or an AD cmdlet exported a large part of the directory. The data reveals
  attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_export:
    Image|endswith:
      - '\csvde.exe'
      - '\ldifde.exe'
    CommandLine|contains:
      - '-f'
      - '/f'
  option_query:
    CommandLine|contains:
      - dsquery
      - get-ad
    CommandLine|re|i: >-
      (?x)
      dsquery(\.exe)?"?\s+(\*|computer|subnet|site|server|user|group).*(-limit\s+0|-attr|
      -filter)|get-ad(computer|user|group|object)\s.*(-filter\s+["']?\*|-properties\s+\*)
  filter_import:
    CommandLine|contains:
      - ' -i'
      - ' /i'
  condition: 1 of option_* and not filter_import
falsepositives:
  - Domain administrators
level: low
---
title: Network share or host discovery
id: 99c3e4f3-13d8-4aac-b826-cf1f0bdd2374
status: test
description: >
  A command listed other hosts or their shares. Attackers look for data and for lateral movement
  targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
    CommandLine|re|i: '\b(view|session|file)\b|\b(share|use)\s*$'
  option_shell:
    CommandLine|contains:
      - Get-SmbShare
      - Get-NetShare
      - Invoke-ShareFinder
      - Find-DomainShare
      - Win32_Share
      - Get-NetComputer
      - Get-DomainComputer
      - Get-ADComputer
      - wmic share
      - share get
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not filter_system
falsepositives:
  - Administrators
level: low
---
title: Network configuration discovery
id: 726e31b1-23fb-4b94-a210-4f92d31be27f
status: test
description: >
  A command listed network, DNS, firewall or audit settings. Attackers use them to map the
  environment.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1016
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_firewall:
    CommandLine|contains:
      - get-netfirewallrule
      - netsh
    CommandLine|re|i: >-
      (?x)
      netsh.*(firewall.*show|show.*firewall|wlan\s+show|interface\s.*show)|
      get-netfirewallrule|netsh.*dump
  option_net:
    Image|endswith:
      - '\arp.exe'
      - '\route.exe'
      - '\nbtstat.exe'
      - '\getmac.exe'
    CommandLine|re|i: '\s(-a|/a|print|-n|-r|/v)'
  option_dns:
    CommandLine|contains:
      - dnscmd
      - ipconfig
      - nslookup
    CommandLine|re|i: >-
      (?x)
      dnscmd.*(/enumzones|/enumrecords|/zoneprint|/info)|nslookup.*_ldap\._tcp|
      ipconfig.*displaydns
  option_audit:
    Image|endswith: '\auditpol.exe'
    CommandLine|contains:
      - '/get'
      - '/list'
      - '/backup'
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Administrators
level: low
---
title: System information discovery
id: f8a8fdcb-347b-43f7-b463-62d6f45b282d
status: test
description: >
  A command listed the Windows version, patches or hardware. Attackers use this to choose exploits
  and detect sandboxes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith:
      - '\systeminfo.exe'
      - '\driverquery.exe'
      - '\msinfo32.exe'
      - '\fsutil.exe'
    CommandLine|contains:
      - systeminfo
      - driverquery
      - '/report'
      - fsinfo
      - volumeinfo
      - drives
  option_host:
    Image|endswith: '\hostname.exe'
  option_wmic:
    CommandLine|contains:
      - stdregprov
      - wmic
    CommandLine|re|i: >-
      (?x)
      wmic.*\b(qfe|csproduct|computersystem|os|bios|volume|logicaldisk|diskdrive|cpu|
      memorychip|baseboard|environment|startup|nic|nicconfig|ntdomain|timezone|desktop|
      sysdriver|memphysical|partition|netuse|volumename)\b|stdregprov
  option_reg:
    CommandLine|contains: query
    CommandLine|re|i: >-
      (?x)
      reg(\.exe)?"?\s+query.*(currentversion["']?\s+/v\s+(currentbuild|productname|releaseid|
      currentversion|ubr)|machineguid|control\\nls\\language|systeminformation|bios|
      hardware\\description|\\disk\\enum)
  option_script:
    CommandLine|contains:
      - gatherNetworkInfo.vbs
      - Get-HotFix
      - Get-ComputerInfo
      - Win32_OperatingSystem
      - Win32_ComputerSystem
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Inventory tools and administrators
level: low
---
title: Process, service or software discovery
id: 58108601-629a-45e0-ac31-346a75b05b47
status: test
description: >
  A command listed running processes, services or installed software. Attackers look for security
  products and valuable applications.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1057
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_wmic:
    CommandLine|contains: wmic
    CommandLine|re|i: 'wmic.*\b(process|service|product|startup|job|sysdriver|softwarefeature)\b'
  option_list:
    Image|endswith: '\tasklist.exe'
    CommandLine|re|i: '[-/](svc|v|m|s|fi)\b'
  option_services:
    Image|endswith: '\sc.exe'
    CommandLine|re|i: >-
      (?x)
      \bquery(ex)?\b.*(type|state|bufsize|termservice|windefend|sense|eventlog|lanmanserver|
      vss)
  option_shell:
    CommandLine|contains:
      - 'Get-Process |'
      - 'Get-Service |'
      - Win32_Process
      - Win32_Service
      - Win32_Product
  filter_write:
    CommandLine|re|i: '\bcall\b|\bdelete\b'
    Image|endswith: '\wmic.exe'
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Inventory tools and administrators
level: low
---
title: Security software discovery
id: 211d60a2-57f2-4326-8967-2e6bc6638a1f
status: test
description: >
  A command searched for antivirus or EDR products. Attackers do this before evading or disabling
  them.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1518.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_center:
    CommandLine|contains:
      - 'antivirusproduct'
      - 'securitycenter'
    CommandLine|re|i: 'securitycenter2?\b.*(antivirus|antispyware|firewall)product|antivirusproduct.*get'
  option_words:
    CommandLine|contains:
      - antivirusproduct
      - find
      - name like
      - select-string
      - tasklist
    CommandLine|re|i: >-
      (?x)
      (find(str)?(\.exe)?"?\s+.*|select-string\s.*|tasklist.*/fi.*|
      where\s+["']?name\ like.*)(virus|defender|cylance|carbon\ ?black|crowdstrike|csfalcon|
      sentinel|sophos|symantec|mcafee|kaspersky|\beset|avast|avg\b|bitdefender|trend\ ?micro|
      msmpeng|sysmon|385201|fireeye|cortex|malwarebytes|antivir|aurora|elastic|avira|
      ccsvchst|nortonsec|cyserver)|antivirusproduct
  filter_agents:
    - ParentImage:
        - 'C:\Windows\CCM\CcmExec.exe'
        - 'C:\Windows\System32\svchost.exe'
      IntegrityLevel:
        - System
        - S-1-16-16384
    - ParentImage|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      IntegrityLevel:
        - System
        - S-1-16-16384
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ParentImage|endswith: '\MsMpEng.exe'
      IntegrityLevel:
        - System
        - S-1-16-16384
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
        - 'C:\Program Files\Windows Defender Advanced Threat Protection\'
      ParentImage|endswith:
        - '\MsSense.exe'
        - '\SenseIR.exe'
      IntegrityLevel:
        - System
        - S-1-16-16384
  condition: 1 of option_* and not filter_agents
falsepositives:
  - Security software inventory
level: medium
---
title: Defender status or filter drivers queried
id: 5d50dcba-0eca-4fb2-891e-19be8a941b21
status: test
description: >
  A command read the settings of Defender or ran fltmc. Health checks and installers do this, and so
  do attackers who look for security products.
author: Watchfire
date: 2027-01-04
tags:
  - attack.discovery
  - attack.t1518.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_defender:
    CommandLine|contains:
      - 'Get-MpComputerStatus'
      - 'Get-MpPreference'
  option_driver:
    Image|endswith: '\fltmc.exe'
  filter_agents:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\'
      - 'C:\ProgramData\Microsoft\Windows Defender'
    IntegrityLevel:
      - 'System'
      - 'S-1-16-16384'
  condition: 1 of option_* and not filter_agents
falsepositives:
  - Compliance scripts, and batch files that test for administrator rights
level: low
---
title: 'Privilege escalation check: search for weak Windows permissions'
id: f4fdbcd7-9fcf-4d0b-bf53-bef11cfc6e9a
status: test
description: >
  A command or tool searched for writable services, paths or files. These allow privilege
  escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1083
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_find:
    CommandLine|contains: find
    CommandLine|re|i: >-
      (?x)
      find(str)?(\.exe)?"?\s.*["']?(everyone|builtin\\users|\(m\)|\(f\)|\(w\)|
      authenticated\ users|jeder)
  option_accesschk:
    Image|endswith:
      - '\accesschk.exe'
      - '\accesschk64.exe'
    CommandLine|contains: ' '
  option_original:
    OriginalFileName:
      - accesschk.exe
      - AccessChk
  option_path:
    CommandLine|contains:
      - beroot
      - findstr
      - invoke-allchecks
      - jaws-enum
      - powerup
      - privesccheck
      - seatbelt
      - service
      - sharpup
      - sherlock
      - watson.exe
      - windows-exploit-suggester
      - winpeas
    CommandLine|re|i: >-
      (?x)
      wmic.*service.*(pathname|startmode).*(findstr|auto)|findstr.*/v.*(c:\\windows\\|"""|
      \\")|powerup\.ps1|invoke-allchecks|winpeas|seatbelt|sharpup|privesccheck|watson\.exe|
      sherlock\.ps1|jaws-enum|beroot|windows-exploit-suggester
  condition: 1 of option_*
falsepositives:
  - Permission audits
level: medium
---
title: Password policy discovery from the command line
id: 12840917-dab3-4964-af96-060ead627d46
status: test
description: >
  A command queried the password and lockout policy. Attackers use it to tune password spraying.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1201
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
    CommandLine|re|i: '\baccounts\b'
  option_shell:
    CommandLine|contains:
      - Get-ADDefaultDomainPasswordPolicy
      - Get-DomainPolicy
      - Get-ADFineGrainedPasswordPolicy
      - Get-PassPol
  option_export:
    CommandLine|contains: secedit
    CommandLine|re|i: 'secedit(\.exe)?"?\s+/export'
  filter_write:
    CommandLine|re|i: '/(minpwlen|maxpwage|lockout[a-z0-9_]+|uniquepw):'
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Administrators
level: low
---
title: Group Policy discovery
id: 029ebc3b-6d76-4815-b18d-cfb336139847
status: test
description: >
  A command listed the applied Group Policy objects. They reveal security settings and attack paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1615
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    Image|endswith: '\gpresult.exe'
    CommandLine|re|i: '/(z|v|r|h|x|scope)\b'
  option_shell:
    CommandLine|contains:
      - 'Get-GPO '
      - Get-GPOReport
      - Get-DomainGPO
      - Get-NetGPO
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not filter_system
falsepositives:
  - Support staff
level: low
---
title: System language discovery with chcp
id: 850e98be-3084-4dda-80d3-6222ce58de5c
status: test
description: >
  Chcp was run outside a build. Some malware checks the code page to avoid certain countries.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1614.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\chcp.com'
  filter_tools:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_other:
    CommandLine|re|i: 'chcp(\.com)?"?\s+(65001|1252)'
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
  - Scripts that print non-English text
level: low
---
title: System time discovery
id: 83b2184d-ee97-4db5-ba98-d0f86b5a2daf
status: test
description: >
  A command queried a host's time. Attackers do this before scheduling a remote task or forging a
  ticket.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1124
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    Image|endswith:
      - '\net.exe'
      - '\net1.exe'
    CommandLine|re|i: '\btime\b'
  option_time:
    Image|endswith: '\w32tm.exe'
    CommandLine|contains:
      - '/tz'
      - '/stripchart'
      - '/computer'
  filter_set:
    CommandLine|contains: '/set'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Administrators
level: low
---
title: Browser data or peripheral discovery
id: cc5d1989-26e4-4123-9fea-68b579cdbfd4
status: test
description: >
  A command searched for bookmarks, browser history or attached devices. They reveal internal
  systems and removable storage.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1217
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_where:
    CommandLine|contains:
      - '\history'
      - bookmarks
      - favorites
      - places.sqlite
    CommandLine|re|i: >-
      (?x)
      (where|dir|get-childitem|gci)\s.*(bookmarks|places\.sqlite|\\history|favorites)
  option_device:
    CommandLine|contains:
      - Get-PnpDevice
      - Win32_PnPEntity
      - fsutil fsinfo drives
      - Win32_DiskDrive
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not filter_system
falsepositives:
  - Support staff
level: low
---
title: Ping sweep or port scan in a shell loop
id: 2b93c738-ba6f-4137-bc4f-37e46b8894f8
status: test
description: >
  A shell loop pinged or connected to many addresses. Attackers map networks in this way without
  installing a scanner.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_loop:
    CommandLine|contains:
      - nslookup
      - ping
      - tcpclient
      - test-connection
      - test-netconnection
      - view
    CommandLine|re|i: >-
      (?x)
      (for\s+/[lf]|\bfor\s|foreach|1\.\.25[45]|%%?i\s+in).*\b(ping\b|nslookup|test-connection|
      test-netconnection|net\s+view|tcpclient)
  option_sweep:
    CommandLine|contains:
      - ping
      - tcpclient
      - test-connection
    CommandLine|re|i: '\|\s*%\s*\{.*\b(ping\b|test-connection|tcpclient)'
  condition: 1 of option_*
falsepositives:
  - Scripts that look for unused addresses
level: medium
---
title: Network scanner executed on Windows
id: bf043688-90e4-49e1-b009-913b15b6739f
status: test
description: >
  A scanner such as Advanced IP Scanner or nmap was started. Ransomware operators use these tools to
  find targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_described:
    Product|contains:
      - Advanced IP Scanner
      - Advanced Port Scanner
      - Network Scanner
    Description|contains:
      - Scanner
      - Application
  option_name:
    Image|contains: '.exe'
    Image|re|i: >-
      (?x)
      \\(nimscan|advanced_(ip|port)_scanner(_console)?|nmap|zenmap|masscan|netscan|netscan64|
      softperfect[^\\]*|angryip[^\\]*|ipscan[0-9]*|nbtscan|fscan[a-z0-9_]*|rustscan|naabu|
      kportscan[a-z0-9_]*|portscan[a-z0-9_]*|xray|nuclei|smbscan[a-z0-9_]*|lanscan[a-z0-9_]*|
      famatech[^\\]*|zmap|nmapwin|goscan|ladon[a-z0-9_]*|dirlister|sharpshares|netping|
      portqry)\.exe$
  option_original:
    OriginalFileName:
      - advanced_port_scanner.exe
      - advanced_ip_scanner.exe
      - netscan.exe
      - nmap.exe
      - zenmap.exe
      - DirLister.exe
  option_folder:
    CommandLine|contains:
      - Advanced IP Scanner 2
      - Advanced Port Scanner 2
      - '/portable /lng'
      - Invoke-Portscan
      - Invoke-ARPScan
  condition: 1 of option_*
falsepositives:
  - Network administrators
level: low
---
title: Network scanner installed or unpacked
id: d2050375-16cc-4d51-a3c0-1b1b5e3218a3
status: test
description: >
  The files of a network scanner were written to disk. Ransomware operators use these tools to find
  targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - '\Advanced IP Scanner'
      - '\Advanced Port Scanner'
      - '\SoftPerfect Network Scanner'
      - '\nmap-'
      - '\netscan.exe'
      - '\masscan'
      - '\Zenmap'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: selection and not filter_system
falsepositives:
  - Network administrators
level: low
---
title: Findstr search of files or command output
id: 44aa8e4a-3d83-42e2-bb44-56d4f657ce51
status: test
description: >
  Findstr searched a directory tree or filtered the output of a discovery command. This is typical
  of hands-on-keyboard reconnaissance.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1057
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: find
    CommandLine|re|i: >-
      (?x)
      find(str)?(\.exe)?"?\s.*([-/]s\b|\.lnk)|(tasklist|net1?\s|ipconfig|netstat|systeminfo|
      wmic|nltest|whoami|sc\s+query|reg\s+query)[^|]*\|\s*find(str)?\b
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Administration scripts
level: low
---
title: Registry query from the command line
id: fdf165d8-d4ba-470e-a20f-654d6c454a94
status: test
description: >
  Reg.exe queried the registry. Attackers read it to learn about settings and installed software.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1012
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith: '\reg.exe'
    CommandLine|re|i: '\bquery\b.*(hklm|hkcu|hkey_|hku)'
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Scripts and installers
level: low
---
title: Recursive listing of a drive or user directories
id: 8ad22da9-950c-4f56-ac17-1bbd5b3c8b7d
status: test
description: >
  A command listed all files on a drive or in the user profiles. Attackers do this to locate
  valuable data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1083
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tree:
    Image|endswith: '\tree.com'
  option_dir:
    CommandLine|contains: dir
    CommandLine|re|i: >-
      (?x)
      \bdir\b\s+.*(/s.*\s["']?[a-z]:\\(users)?\\?["']?\s*(>|$)|
      ["']?[a-z]:\\(users)?\\?["']?\s+.*/s)
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  condition: 1 of option_* and not filter_system
falsepositives:
  - Users searching for a file
level: low
---
title: Event log query from the command line
id: db7d095a-bafb-4c13-ac7a-ac9744d98fda
status: test
description: >
  A command searched or exported Windows event logs. They contain account names, addresses and
  sometimes passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1654
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - eventlog
      - wevtutil
      - win32_ntlogevent
      - winevent
    CommandLine|re|i: >-
      (?x)
      wevtutil(\.exe)?"?\s+(qe|query-events|epl|export-log)|get-(winevent|eventlog)\s|
      win32_ntlogevent|win32_nteventlogfile
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  filter_system:
    - IntegrityLevel:
        - System
        - S-1-16-16384
    - User|endswith:
        - '$'
        - '\SYSTEM'
    - LogonId: '0x3e7'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Support staff
level: low
