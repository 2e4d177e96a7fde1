# Accounts that are created, hidden, enabled or promoted from the command line or in the registry.
title: Windows account created from the command line
id: baa407e1-f4bf-4c13-84ea-943d2e33e398
status: test
description: >
  A command created a local or domain account. Attackers create accounts to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    CommandLine|contains: user
    CommandLine|re|i: '\bnet1?(\.exe)?"?\s+user\b.*\s/add\b'
  option_shell:
    CommandLine|contains:
      - New-LocalUser
      - New-ADUser
      - dsadd user
      - 'Win32_UserAccount", "Create'
      - New-ADServiceAccount
      - New-MsolUser
      - useraccount create
  option_tool:
    Image|contains:
      - createhiddenaccount
      - CreateHidden
  condition: 1 of option_*
falsepositives:
  - Administration scripts
level: medium
---
title: Hidden Windows account created from the command line
id: 7f7baae7-2af2-451d-9977-fc012a526ea2
status: test
description: >
  A command created an account whose name ends in $, or hid an account from the logon screen. This
  conceals a backdoor account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    CommandLine|contains: '/add'
    CommandLine|re|i: '\bnet1?(\.exe)?"?\s+(user|localgroup\s.*)\s+["'']?[^\s"''\\]+\$["'']?\s.*/add'
  option_list:
    CommandLine|contains: 'winlogon\specialaccounts'
    CommandLine|re|i: '\b(add|set-itemproperty|new-itemproperty|sp)\b.*winlogon\\specialaccounts'
  condition: 1 of option_*
falsepositives:
  - Non-interactive service accounts
level: high
---
title: Hidden Windows account added to the registry
id: a5364eb3-a225-46f2-bf43-fb8c24ea90a2
status: test
description: >
  An account whose name ends in $ was added to the SAM, or an account was hidden from the logon
  screen. This conceals a backdoor account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  option_name:
    TargetObject|contains: '\sam\domains\account\users\names\'
    TargetObject|re|i: '\\sam\\domains\\account\\users\\names\\[^\\]+\$(\\|$)'
  option_list:
    TargetObject|contains: '\Winlogon\SpecialAccounts\UserList\'
    Details: 'DWORD (0x00000000)'
  trusted_setup:
    Image:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\System32\svchost.exe'
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  filter_homegroup:
    Image: 'C:\Windows\System32\lsass.exe'
    TargetObject|contains: '\Names\HomeGroupUser$'
  condition: >-
    1 of option_* and not filter_homegroup and (remote_registry or script_host or not 1 of
    trusted_*)
falsepositives:
  - Backup and virtualization software that creates its own accounts
level: high
---
title: Account added to a privileged group from the command line
id: 9e799fec-fe46-4d93-98fb-2ac2167b11a6
status: test
description: >
  A command added an account to an administrators or Remote Desktop group. This can be privilege
  escalation or persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    CommandLine|contains: group
    CommandLine|re|i: >-
      (?x)
      \bnet1?(\.exe)?"?\s+(localgroup|groups?)\s.*(admin|remote|operator|schema|backup|
      dnsadmins|utenti|utilisateurs|hyper-v).*\s/add\b
  option_shell:
    CommandLine|contains:
      - '-addmbr'
      - adgroupmember
      - domaingroupmember
      - localgroupmember
    CommandLine|re|i: >-
      (?x)
      (add-localgroupmember|add-adgroupmember|add-domaingroupmember).*(admin|remote|operator|
      schema|dns)|dsmod\s+group.*-addmbr
  option_localized_net:
    CommandLine|contains: group
    CommandLine|re|i: >-
      (?x) \bnet1?(\.exe)?"?\s+(local)?group\s.*(
      админ|адмін|оператор|удал[её]нн|beheerder|järjestelmänvalvoj|rendszergazd|
      yönetici|správc|διαχειριστ|管理|관리자|opérateur|operador|bureau|escritorio|remot|
      s-1-5-32-5(44|48|49|5[0-2]|55|62|78|80)|s-1-5-21-[0-9-]+-5(1[2689]|2[067])\b ).*\s/add\b
  option_localized_shell:
    CommandLine|contains: groupmember
    CommandLine|re|i: >-
      (?x) add-(local|ad|domain)groupmember.*(
      админ|адмін|оператор|удал[её]нн|beheerder|järjestelmänvalvoj|rendszergazd|
      yönetici|správc|διαχειριστ|管理|관리자|opérateur|operador|bureau|escritorio|remot|
      s-1-5-32-5(44|48|49|5[0-2]|55|62|78|80)|s-1-5-21-[0-9-]+-5(1[2689]|2[067])\b )
  option_switch_first:
    CommandLine|contains: '/add'
    CommandLine|re|i: >-
      (?x) \bnet1?(\.exe)?"?\s+(local)?group\s+(\S+\s+)?/add\s.*(admin|админ)|
      \bnet1?(\.exe)?"?\s+localgroup\s+(admin|админ)\S*\s+/add\b
  condition: 1 of option_*
falsepositives:
  - Administration scripts
level: low
---
title: Built-in account enabled or modified from the command line
id: f2aeb90f-6c85-4632-8452-bed5b021fbac
status: test
description: >
  A command enabled a built-in account, set its password or made a password permanent. Attackers
  reuse these accounts as backdoors.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_builtin:
    CommandLine|contains: user
    CommandLine|re|i: >-
      (?x)
      \bnet1?(\.exe)?"?\s+user\s+["']?(administrator|guest|gast|invité|defaultaccount|
      administrateur|support)["']?\s+([^\s/|>&]|/[^d]|/del|/do\S*\s+[^\s|>&])
  option_never:
    CommandLine|contains:
      - '/active:yes'
      - '/passwordreq:no'
      - enable-localuser
      - set-localuser
      - useraccount
    CommandLine|re|i: >-
      (?x)
      useraccount.*passwordexpires\s*=\s*(false|0)|set-localuser.*-passwordneverexpires|
      enable-localuser|net1?(\.exe)?"?\s+user\s.*/active:yes|/passwordreq:no
  option_dsrm:
    CommandLine|contains:
      - dsrmadminlogonbehavior
      - ntdsutil
    CommandLine|re|i: 'ntdsutil.*set\s+dsrm|dsrmadminlogonbehavior'
  option_localized:
    CommandLine|contains: user
    CommandLine|re|i: >-
      (?x)
      \bnet1?(\.exe)?"?\s+user\s+["']?(администратор|гость|administrador|administratör|invitado|
      convidado|gość|järjestelmänvalvoja|vieras|rendszergazda|vendég)["']?\s+([^\s/]|/[^d])
  condition: 1 of option_*
falsepositives:
  - Computer provisioning
level: medium
---
title: Account deletion, disabling or password reset from the command line
id: 70ada0f9-b551-4676-94f3-20414143106f
status: test
description: >
  A command deleted or disabled an account or changed its password. Attackers do this to lock out
  users and responders.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_net:
    CommandLine|contains: user
    CommandLine|re|i: '\bnet1?(\.exe)?"?\s+user\s.*(/del|/delete|/active:no)'
  option_password:
    CommandLine|contains: user
    CommandLine|re|i: '\bnet1?(\.exe)?"?\s+user\s+\S+\s+["'']?[^\s/"'']+["'']?\s*(/domain)?\s*$'
  option_shell:
    CommandLine|contains:
      - Remove-LocalUser
      - Disable-LocalUser
      - Remove-ADUser
      - Disable-ADAccount
      - Set-ADAccountPassword
      - Set-LocalUser
      - 'ksetup /setcomputerpassword'
      - 'ksetup /changepassword'
  condition: 1 of option_*
falsepositives:
  - Administration scripts
level: low
---
title: Active Directory manipulation from the command line
id: cc96d3d2-6743-4e0d-8d49-02256915fd84
status: test
description: >
  A command changed trusts, delegation, SPNs, Group Policy or replication rights. These changes can
  lead to domain compromise.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_words:
    CommandLine|contains:
      - Set-DomainObject
      - Add-DomainObjectAcl
      - msDS-AllowedToActOnBehalfOfOtherIdentity
      - PrincipalsAllowedToDelegateToAccount
      - 'TrustedForDelegation $true'
      - Set-DomainUserPassword
      - Add-KeyCredentialLink
      - whisker
      - New-MachineAccount
      - Invoke-Standin
      - New-ADDCCloneConfigFile
      - 'lsadump::dcshadow'
      - SharpSuccessor
      - BadSuccessor
      - msDS-DelegatedManagedServiceAccount
  option_policy:
    CommandLine|contains:
      - gpme.msc
      - new-gplink
      - new-gpoimmediatetask
      - set-gpregistryvalue
      - sharpgpoabuse
    CommandLine|re|i: >-
      (?x)
      gpme\.msc.*31b2f340|new-gplink|set-gpregistryvalue|sharpgpoabuse|new-gpoimmediatetask
  option_tool:
    CommandLine|contains:
      - dsacls
      - ldifde
      - netdom
      - setspn
    CommandLine|re|i: >-
      (?x)
      ldifde(\.exe)?"?\s.*[-/]i\b|dsacls(\.exe)?"?\s.*/[gd]\s|setspn(\.exe)?"?\s+-[as]\s|
      netdom\s+trust.*(/add|sidhistory)
  condition: 1 of option_*
falsepositives:
  - Domain administrators
level: medium
---
title: DNS ServerLevelPluginDll configured with dnscmd
id: ffe86cbd-2f4d-426f-a600-10f19d0b3dd2
status: test
description: >
  The DNS server was configured to load a plugin DLL. The DLL runs as SYSTEM, usually on a domain
  controller.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains|all:
      - dnscmd
      - config
      - .dll
      - serverlevelplugindll
  condition: selection
falsepositives:
  - Unlikely
level: high
