# Attack tool commands in PowerShell logs that identify one technique.
title: Pass-the-hash with PowerShell
id: 0b2fd7bd-1335-4213-8cad-2900f23283a0
status: test
description: >
  A script contains commands that authenticate with an NTLM hash instead of a password.
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1550.002
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'sekurlsa::pth'
      - Invoke-TheHash
      - Invoke-SMBExec
      - Invoke-WMIExec
      - Invoke-SMBClient
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: LLMNR poisoning or NTLM relay with PowerShell
id: fa7597fd-5fc6-4a0b-879c-f1b7c37aa139
status: test
description: >
  A script contains Inveigh, which answers name queries to capture or relay NTLM authentication.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1557.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Invoke-Inveigh
      - Inveigh.ps1
      - Inveigh-Relay
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Password spraying with PowerShell
id: 360b07e1-863e-44b4-b06e-692e8d48f12e
status: test
description: >
  A script contains a tool that tries one password against many accounts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - DomainPasswordSpray
      - LocalPasswordSpray
      - Invoke-PasswordSpray
      - Invoke-MSOLSpray
      - Invoke-SMBAutoBrute
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: LSA secrets dumped with PowerShell
id: 3cd6c31d-8df3-4107-8cab-df0db49d3ee2
status: test
description: >
  A script contains commands that extract service passwords from the SECURITY hive.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1003.004
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'lsadump::secrets'
      - Get-LsaSecret
      - Get-RemoteLSAKey
  # Loading a toolkit logs its functions without running them. The toolkit rule reports that.
  definition:
    ScriptBlockText|re|i: 'function\s+Get-(LsaSecret|RemoteLSAKey)'
  call:
    ScriptBlockText|re|i: '(\n|[;}] *)Get-(LsaSecret|RemoteLSAKey)'
  condition: selection and (call or not definition)
falsepositives:
  - Authorized penetration tests
level: high
---
title: Golden ticket forged with PowerShell
id: 036fdb59-ab8d-49ce-a954-c11d00e78990
status: test
description: >
  A script contains commands that forge a Kerberos ticket with a stolen key.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1558.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'kerberos::golden'
      - ' golden /aes256:'
      - ' golden /rc4:'
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: DCShadow with PowerShell
id: c768e23d-9a72-4dd9-b6d8-bdb01e7c99c0
status: test
description: >
  A script contains commands that register a rogue domain controller or grant the rights for one.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'lsadump::dcshadow'
      - Set-DCShadowPermissions
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: SID history injection with PowerShell
id: 48db9049-a754-4507-b73b-efad5abd453d
status: test
description: >
  A script contains commands that add the SID of a privileged account to another account.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1134.005
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Add-ADDBSidHistory
      - 'sid::add'
      - 'misc::addsid'
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Skeleton key installed with PowerShell
id: 9b51c0b3-85dd-416a-8cfc-9e5247366f5a
status: test
description: >
  A script contains the command that patches a domain controller to accept a master password.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1556.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: 'misc::skeleton'
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Service hijacked with PowerUp
id: 7e3ca7ee-a05d-420b-9c70-132c65eda4a6
status: test
description: >
  A script contains PowerUp functions that replace the program or command of a service with weak
  permissions.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1574.010
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Install-ServiceBinary
      - Write-ServiceBinary
      - Invoke-ServiceAbuse
      - Get-ModifiableServiceFile
  # Loading a toolkit logs its functions without running them. The toolkit rule reports that.
  definition:
    ScriptBlockText|re|i: 'function\s+(\w+-Service(Binary|Abuse)|Get-ModifiableServiceFile)'
  call:
    ScriptBlockText|re|i: '(\n|[;}] *)(\w+-Service(Binary|Abuse)|Get-ModifiableServiceFile)'
  condition: selection and (call or not definition)
falsepositives:
  - Authorized penetration tests
level: high
---
title: AD FS signing key exported with PowerShell
id: c4497fa3-fd9f-407f-8534-4f994636e2ed
status: test
description: >
  A script contains AADInternals functions that export the token signing key of AD FS. The key can
  forge SAML tokens.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains: Export-AADIntADFS
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Cached domain logons dumped with PowerShell
id: 7f7eb8ec-4b42-49c6-9fa4-a81e5a21c500
status: test
description: >
  A script contains commands that extract the cached password hashes of domain users for offline
  cracking.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1003.005
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'lsadump::cache'
      - Get-RemoteCachedCredential
  # Loading a toolkit logs its functions without running them. The toolkit rule reports that.
  definition:
    ScriptBlockText|re|i: 'function\s+Get-RemoteCachedCredential'
  call:
    ScriptBlockText|re|i: '(\n|[;}] *)Get-RemoteCachedCredential'
  condition: selection and (call or not definition)
falsepositives:
  - Authorized penetration tests
level: high
