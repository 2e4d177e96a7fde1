# Discovery of accounts, groups, trusts and hosts with PowerShell. Administrators use most of these
# commands, so only attack tools have a high level.
title: BloodHound or PowerView reconnaissance
id: 51f73e7d-8a0b-430a-a993-276c4f9f0e34
status: test
description: >
  A script contains functions of BloodHound or PowerView. These tools map a domain to find a path to
  its administrators.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Invoke-BloodHound
      - SharpHound
      - Invoke-UserHunter
      - Find-DomainUserLocation
      - Invoke-ShareFinder
      - Find-DomainShare
      - Find-LocalAdminAccess
      - Invoke-EnumerateLocalAdmin
      - Get-DomainObjectAcl
      - Invoke-ACLScanner
      - PowerView.ps1
      - Invoke-ADEnum
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: PowerView-style domain query in PowerShell
id: 19fcfca7-140a-4e83-ab3b-db249f6139c7
status: test
description: >
  A script uses a function name of PowerView or ADRecon that administrators also choose for their
  own functions, or run in audits.
author: Watchfire
date: 2027-01-04
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-DomainUser
      - Get-DomainComputer
      - Get-DomainGroupMember
      - Get-DomainTrust
      - Get-NetUser
      - Get-NetComputer
      - Get-NetGroupMember
      - Get-NetDomainController
      - Get-NetLocalGroup
      - Get-NetSession
      - Get-NetLoggedon
      - Get-ObjectAcl
      - Get-ADIDNSZone
      - ADRecon
    ScriptBlockText|re|i: >-
      (?x) \b(Get-Domain(User|Computer|GroupMember|Trust)(Event|Mapping)?|Get-ObjectAcl|ADRecon|
      Get-Net(User|Computer|GroupMember|DomainController|LocalGroup(Member)?|Session|Loggedon)|
      Get-ADIDNSZone)\b
  condition: selection
falsepositives:
  - Administrators' own functions
level: medium
---
title: Domain account enumeration with PowerShell
id: a5798140-9eb2-458e-88d7-8a7ea06b1487
status: test
description: >
  A script listed all domain accounts or those with SPNs. Attackers use the list for spraying and
  Kerberoasting.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-AD
      - net user
      - net1 user
      - net.exe user
      - setspn
      - samAccountType
    ScriptBlockText|re:
      - '(?i)Get-AD(User|ServiceAccount|Object)\b[^\n]*-(LDAP)?Filter\s+[''"{(]*\s*\*'
      - '(?i)Get-AD(User|ServiceAccount|Object)\b[^\n]*-(LDAP)?Filter\b[^\n]*(objectC|adminCount)'
      - '(?i)Get-ADUser[^\n]*ServicePrincipalName'
      - '(?i)\bnet1?(\.exe)?\s+users?\s+/do'
      - '(?i)setspn(\.exe)?\s+-[tq]\b'
      - '(?i)samAccountType=805306368'
      - '(?i)CommandInvocation\(Get-ADUser\)[\s\S]*name="Filter"; value="\*"'
  selection_search:
    ScriptBlockText|contains:
      - adsisearcher
      - DirectorySearcher
    ScriptBlockText|re|i: >-
      (?x)
      object(Category|Class)=(user|person)|servicePrincipalName=|adminCount=1|userAccountControl:1\.2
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
  - Administrators
  - Inventory tools
level: low
---
title: Local account enumeration with PowerShell
id: 4c686fa1-d7c2-47e1-bd37-9c1fa8836058
status: test
description: >
  A script listed the local accounts. Attackers use the list to choose targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-LocalUser
      - net user
      - net1 user
      - net.exe user
      - Win32_UserAccount
    ScriptBlockText|re:
      - '(?i)Get-LocalUser\b'
      - '(?i)\bnet1?(\.exe)?\s+users?\s*$'
      - '(?i)Win32_UserAccount'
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
  - Administrators
  - Inventory tools
level: low
---
title: Domain group enumeration with PowerShell
id: 5107b4a6-44a0-42ad-a997-f13e0e475891
status: test
description: >
  A script listed domain groups or the members of privileged groups. Attackers target these accounts
  next.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-AD
      - net group
      - net1 group
      - net.exe group
    ScriptBlockText|re:
      - '(?i)Get-ADGroupMember\b[^\n]*admin'
      - '(?i)Get-ADGroup\b[^\n]*-(Filter|LDAPFilter)'
      - '(?i)Get-ADPrincipalGroupMembership\b'
      - '(?i)CommandInvocation\(Get-ADGroup(Member)?\)[\s\S]*admin'
      - '(?i)\bnet1?(\.exe)?\s+group\b[^\n]*/do'
  selection_search:
    ScriptBlockText|contains:
      - adsisearcher
      - DirectorySearcher
      - Get-ADGroup
    ScriptBlockText|re|i: >-
      (?x) object(Category|Class)=group\b|Get-ADGroupMember\b[^\n]*(-Recursive|-51[289]\b|админ)|
      Get-ADGroup\s[^\n]*admin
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
  - Administrators
  - Inventory tools
level: low
---
title: Local group enumeration with PowerShell
id: 04b3985d-0499-48ce-abeb-8e13fa3c1ba4
status: test
description: >
  A script listed local groups or their members. Attackers look for privileged accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1069.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-LocalGroup
      - localgroup
      - Win32_Group
    ScriptBlockText|re:
      - '(?i)Get-LocalGroup(Member)?\b'
      - '(?i)\bnet1?(\.exe)?\s+localgroup\b'
      - '(?i)Win32_Group(User)?\b'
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
  - Administrators
  - Inventory tools
level: low
---
title: Domain trust discovery with PowerShell
id: c6777d2b-4bf7-403f-9604-677faaf5ad15
status: test
description: >
  A script listed domain trusts or the forest's structure. Attackers look for routes into other
  domains.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1482
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-ADTrust
      - Get-ADForest
      - ActiveDirectory.Forest]
      - ActiveDirectory.Domain]
      - GetAllTrustRelationships
      - 'nltest /domain_trusts'
      - 'nltest /trusted_domains'
      - 'nltest.exe /domain_trusts'
      - DSEnumerateDomainTrusts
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
  - Administrators
  - Inventory tools
level: low
---
title: Domain computer discovery with PowerShell
id: 478368dc-5801-480f-89fe-b1d087403a6b
status: test
description: >
  A script listed computers or domain controllers. Attackers look for lateral movement targets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1018
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-ADComputer
      - Get-ADDomainController
      - net view
      - net.exe view
      - nltest
      - '..25'
    ScriptBlockText|re:
      - '(?i)Get-ADComputer\b[^\n]*-(Filter|LDAPFilter)'
      - '(?i)Get-ADDomainController\b[^\n]*-Filter'
      - '(?i)\bnet1?(\.exe)?\s+view\b'
      - '(?i)nltest(\.exe)?\s+/dclist'
      - '(?i)\d+\.\.25\d[^\n]*(Test-Connection|ping)\b'
  selection_module:
    ScriptBlockText|contains:
      - '(Get-ADComputer): name="Filter"'
      - '(Get-ADDomainController): name="Filter"'
      - 'objectCategory=computer'
      - '.FindAllDomainControllers('
      - '.FindAllGlobalCatalogs('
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
  - Administrators
  - Inventory tools
level: low
---
title: Port scan with PowerShell
id: 33de7e2b-65c3-4bd3-b4e6-32bb9825699a
status: test
description: >
  A script connected to a series of ports. Attackers scan in this way without installing a tool.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - TcpClient
      - Test-NetConnection
      - Test-Port
      - Portscan
    ScriptBlockText|re:
      - '(?i)(\d\.\.\d{2}|foreach[^\n]*\$ports?\b)[\s\S]{0,200}(TcpClient|Test-(NetConn|Port))'
      - '(?i)Invoke-Portscan'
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
  - Network troubleshooting
level: medium
---
title: Password policy discovery with PowerShell
id: cf77177c-3f52-4af4-bcca-4a72fbb410de
status: test
description: >
  A script queried the password and lockout policy. Attackers use it to tune password spraying.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1201
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - PasswordPolicy
      - net accounts
      - net.exe accounts
      - Get-DomainPolicy
    ScriptBlockText|re:
      - '(?i)Get-ADDefaultDomainPasswordPolicy'
      - '(?i)Get-ADFineGrainedPasswordPolicy'
      - '(?i)\bnet1?(\.exe)?\s+accounts\b'
      - '(?i)Get-DomainPolicy'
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
  - Administrators
  - Inventory tools
level: low
---
title: Share discovery with PowerShell
id: 5c8bed10-f4d9-483d-8d94-1f97c4c350b7
status: test
description: >
  A script listed local or remote shares. Attackers look for data to steal or encrypt.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1135
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-SmbShare
      - Win32_Share
      - net share
      - net.exe share
      - net view
      - net.exe view
    ScriptBlockText|re:
      - '(?i)Get-SmbShare(Access)?\b'
      - '(?i)Win32_Share\b'
      - '(?i)\bnet1?(\.exe)?\s+(share|view\s+\\\\)'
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
  - Administrators
  - Inventory tools
level: low
---
title: Group Policy discovery with PowerShell
id: 2f8e6479-447b-4f3f-9d81-841bf071c90e
status: test
description: >
  A script listed Group Policy objects or their settings. They reveal security settings and attack
  paths.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1615
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-GP
      - gpresult
      - Get-DomainGPO
    ScriptBlockText|re:
      - '(?i)Get-GPO\b[^\n]*-All'
      - '(?i)(Get-GPOReport|Get-GPResultantSetOfPolicy|gpresult\b|Get-DomainGPO)'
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
  - Administrators
  - Inventory tools
level: low
---
title: Security software discovery with PowerShell
id: 2ba55128-3d7e-4e7c-a956-41c8d9119303
status: test
description: >
  A script queried the installed antivirus product or its exclusions. Attackers do this before
  evading it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1518.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - AntiVirusProduct
      - AntiSpywareProduct
      - Get-MpPreference
      - Get-MpComputerStatus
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
  - Administrators
  - Inventory tools
level: low
---
title: Active Directory PowerShell module loaded
id: 30cab3d0-944e-4448-9c18-db457a77a001
status: test
description: >
  PowerShell loaded the Active Directory provider. On an ordinary workstation, this can indicate
  domain reconnaissance.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1087.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_classic_provider_start
detection:
  selection:
    Data|contains: 'ProviderName=ActiveDirectory'
  condition: selection
falsepositives:
  - Domain administrators
level: low
---
title: Network configuration discovery with PowerShell
id: 42851370-c3e7-416b-bdc3-8e27b1f02803
status: test
description: >
  A script listed addresses, routes, DNS servers or neighbors. Attackers use them to map the
  environment.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1016
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-NetIPConfiguration
      - Get-NetNeighbor
      - Get-DnsClientServerAddress
      - Get-NetRoute
      - 'ipconfig /all'
      - 'ipconfig.exe /all'
      - 'arp -a'
      - 'route print'
      - 'nbtstat -'
      - Get-DnsServerZone
      - Get-DnsServerResourceRecord
      - Get-DnsClientCache
      - firewall show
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
  - Administrators
  - Troubleshooting
level: low
---
title: Network connection discovery with PowerShell
id: 3f95caf8-f8cf-466f-8c93-0506345ab5df
status: test
description: >
  A script listed network connections or SMB sessions. They show attackers which other systems are
  in use.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1049
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-NetTCPConnection
      - Get-SmbSession
      - Get-SmbConnection
      - 'netstat -'
      - 'net session'
      - 'net use'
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
  - Administrators
  - Troubleshooting
level: low
---
title: User discovery with PowerShell
id: e086eb66-f9af-450e-8bf1-8daeb771ba84
status: test
description: >
  A script queried the current user, its privileges or the logged-on sessions. This is a common
  early step in an intrusion.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1033
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|re: '(?i)(^|[;{|(&=\n])\s*(whoami|quser|qwinsta|query\s+user)(\.exe)?\b'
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
  - Administrators
level: low
---
title: System information discovery with PowerShell
id: 52516118-2dd7-485e-8422-07144aa2ab86
status: test
description: >
  A script listed the Windows version, patches and hardware. Attackers use this to choose exploits.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|re: '(?i)(^|[;{|(&=\n])\s*(systeminfo|Get-ComputerInfo|msinfo32)(\.exe)?\b'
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
  - Administrators
  - Troubleshooting
level: low
