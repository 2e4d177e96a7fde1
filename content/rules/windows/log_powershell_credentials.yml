# Credential theft and user surveillance with PowerShell.
title: Mimikatz or LSASS dump in PowerShell
id: 04266d4c-3e4e-48d5-b39f-6020a5aac4e0
status: test
description: >
  A script contains Mimikatz commands or dumps LSASS, which holds the credentials of logged-on
  users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Invoke-Mimikatz
      - 'sekurlsa::'
      - 'lsadump::'
      - 'privilege::debug'
      - Out-Minidump
      - Invoke-PowerDump
      - Get-PassHashes
      - Invoke-NanoDump
      - Invoke-Kekeo
      - '-DumpCreds'
  selection_program:
    ScriptBlockText|contains: mimikatz
    ScriptBlockText|re|i: '(^|[;&\n]|\.\\|value=")\s*([^\s"'']*\\)?mimikatz(\.exe)?(\s|$)'
  selection_library:
    ScriptBlockText|contains: comsvcs
    ScriptBlockText|re|i: 'comsvcs(\.dll)?["''`,\s]+(MiniDump|#[-+\d])'
  selection_api:
    ScriptBlockText|contains|all:
      - MiniDumpWriteDump
      - lsass
  selection_process:
    ScriptBlockText|contains: lsass
    ScriptBlockText|re|i:
      - '(procdump|rdrleakdiag|createdump)[^\n]*lsass'
      - 'lsass[\w.-]*\.dmp'
      - '\b(Get-Process|gps|ps)\s[^\n]*lsass[^\n]*(dump|\.dmp)'
  condition: 1 of selection*
falsepositives:
  - Authorized penetration tests
level: high
---
title: SAM or SECURITY hive dumped with PowerShell
id: af10116a-e1b9-4626-bf83-86a9f0348d76
status: test
description: >
  A script saved or read the registry hives that contain local password hashes and LSA secrets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - hklm
      - hkey_local_machine
      - config\
    ScriptBlockText|re:
      - '(?i)reg(\.exe)?\s+(save|export)\s+(hklm|hkey_local_machine)\\(sam|security|system)\b'
      - '(?i)(copy|\bcp\b|esentutl|Content|Read|Open)[^\n]*config\\(sam|security)([^\w.\\]|$)'
      - '(?i)ShadowCopy[^\n]*config\\(sam|security)\b'
      - '(?i)(Get-ItemProperty|Get-ChildItem|gci|dir)[^\n]*HKLM:\\(SAM|SECURITY)\\'
  condition: selection
falsepositives:
  - Backup scripts
level: high
---
title: Active Directory database (ntds.dit) copied with PowerShell
id: d3b3372a-5260-4e16-aa70-7a301e807092
status: test
description: >
  A script copied ntds.dit, directly or from a shadow copy. The file contains the password hashes of
  all domain accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'ac i ntds'
      - Invoke-NinjaCopy
      - Get-ADDBAccount
      - Copy-VSS
  selection_copy:
    ScriptBlockText|contains: ntds.dit
    ScriptBlockText|re|i: '(?s)(copy|\bcp\b|esentutl|ReadAllBytes|Compress-).{0,200}ntds\.dit'
  condition: 1 of selection*
falsepositives:
  - Preparing installation media for a domain controller
level: high
---
title: DCSync with PowerShell
id: 1be6c24d-0a25-4c55-a578-d5b947672510
status: test
description: >
  A script requested password hashes from a domain controller through replication.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.006
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-ADReplAccount
      - Invoke-DCSync
      - 'lsadump::dcsync'
      - Add-ADReplNgcKey
  # Loading a toolkit logs its functions without running them. The toolkit rule reports that.
  definition:
    ScriptBlockText|re|i: 'function\s+Invoke-DCSync'
  call:
    ScriptBlockText|re|i: '(\n|[;}] *)Invoke-DCSync'
  condition: selection and (call or not definition)
falsepositives:
  - Authorized password audits
level: high
---
title: Kerberoasting or AS-REP roasting with PowerShell
id: 51c69a85-38e5-4af5-8625-3457606b1675
status: test
description: >
  A script requested Kerberos tickets in a way that is typical of roasting tools. The tickets can be
  cracked offline to recover passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - KerberosRequestorSecurityToken
      - Invoke-Kerberoast
      - Request-SPNTicket
      - Get-DomainSPNTicket
      - Rubeus
      - Invoke-ASREPRoast
      - Get-ASREPHash
  condition: selection
falsepositives:
  - Kerberos troubleshooting scripts
level: high
---
title: Saved credentials read with PowerShell
id: 7c9a3e4e-f003-4510-87c7-8f10967be7bb
status: test
description: >
  A script read passwords from the Windows Vault, a browser, Wi-Fi profiles or LAPS. They can give
  access to other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Security.Credentials.PasswordVault
      - vaultcmd
      - 'cmdkey /list'
      - CredEnumerate
      - Get-VaultCredential
      - '\Login Data'
      - '\logins.json'
      - 'key=clear'
      - ms-Mcs-AdmPwd
      - msDS-ManagedPassword
      - SharpDPAPI
      - LaZagne
      - SessionGopher
      - BCKUPKEY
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
  - Administrators looking up a password
level: medium
---
title: Password search with PowerShell
id: eaa5077a-9d3d-41fa-b5fc-507f7f324932
status: test
description: >
  A script searched files or Group Policy for passwords. Attackers collect credentials to reach
  other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Select-String
      - findstr
      - Get-ChildItem
      - gci
      - 'dir '
    ScriptBlockText|re:
      - '(?i)(Select-String|findstr)[^\n]*(passw|credential|secret)'
      - '(?i)(Get-ChildItem|gci|dir)\b[^\n]*(unattend\.xml|sysprep|web\.config|\.kdbx|\*pass)'
  selection_policy:
    ScriptBlockText|contains:
      - cpassword
      - Get-GPPPassword
      - Get-GPPAutologon
      - Find-InterestingFile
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
  - Administrators cleaning up stored passwords
level: low
---
title: Credential prompt displayed by PowerShell
id: 742f9c57-940a-4fa3-91b4-afeea7e2dd93
status: test
description: >
  A script displayed a Windows credential dialog. Attackers use fake prompts to phish passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1056.002
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - .PromptForCredential(
      - CredUIPromptForWindowsCredentials
      - Invoke-CredentialPhisher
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
  - Administration scripts
level: low
---
title: Keylogging or audio capture in PowerShell
id: 9da5eafd-414b-4efb-84c5-290fae64fe5d
status: test
description: >
  A script called APIs that record keystrokes or the microphone. This exposes passwords and
  conversations.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1056.001
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - GetAsyncKeyState
      - GetKeyboardState
      - Get-Keystrokes
      - SetWindowsHookEx
      - Get-MicrophoneAudio
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Screen capture in PowerShell
id: ed438471-3e86-477e-a400-971e52110177
status: test
description: >
  A script took a screenshot. Attackers do this to spy on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1113
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - .CopyFromScreen(
      - Get-TimedScreenshot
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
  - Help desk scripts
level: medium
---
title: Packet capture with PowerShell
id: a2b35e94-4edc-430c-a81f-6569c59ac385
status: test
description: >
  A script started a packet capture. Captured traffic can contain credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - New-NetEventSession
      - Add-NetEventPacketCaptureProvider
      - 'netsh trace start'
      - 'pktmon start'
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
level: low
---
title: Certificate and private key exported with PowerShell
id: 7ac739cb-4d8d-4cdb-9978-c439a318db02
status: test
description: >
  A script exported a certificate with its private key. A stolen key allows impersonation of its
  owner.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Export-PfxCertificate
      - 'certutil -exportpfx'
      - 'certutil.exe -exportpfx'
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
  - Administrators migrating a web server
level: medium
---
title: Clipboard read by PowerShell
id: 91bcf64e-68d3-4d53-a953-8205699c873c
status: test
description: >
  A script read the clipboard, which can contain passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1115
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - Get-Clipboard
      - Clipboard]::GetText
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
  - Personal automation scripts
level: low
---
title: Kerberos ticket forged or injected with PowerShell
id: 4d7cfcb9-08e9-4340-a53e-cb23553052d7
status: test
description: >
  A script contains commands that load a stolen or forged Kerberos ticket into a logon session
  (pass-the-ticket).
author: Watchfire
date: 2026-12-27
tags:
  - attack.lateral-movement
  - attack.t1550.003
  - watchfire.hostile
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - 'kerberos::ptt'
      - 'kerberos::ptc'
      - 'kerberos::golden'
      - ' ptt /ticket:'
      - KerbSubmitTicketMessage
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Access token theft or runas with PowerShell
id: 9580e7bf-91d2-4513-96e8-1a34d8b932cd
status: test
description: >
  A script calls the Windows functions that copy another process's token or start a process with it.
  Attackers use them to become SYSTEM or another user.
author: Watchfire
date: 2026-12-27
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: windows
  category: ps_text
detection:
  selection:
    ScriptBlockText|contains:
      - CreateProcessWithToken
      - ImpersonateNamedPipeClient
      - ImpersonateLoggedOnUser
      - Invoke-TokenManipulation
      - Invoke-RunasCs
      - PROC_THREAD_ATTRIBUTE_PARENT_PROCESS
  filter_managed:
    Path|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\Windows\CCM\SystemTemp\'
      - 'C:\Windows\CCM\ScriptStore\'
      - 'C:\Windows\ccmcache\'
      - 'C:\Windows\IMECache\'
      - 'C:\Windows\System32\WindowsPowerShell\'
  filter_managed_module:
    ContextInfo|contains:
      - 'Script Name = C:\Program Files\'
      - 'Script Name = C:\Program Files (x86)\'
      - 'Script Name = C:\Windows\CCM\SystemTemp\'
      - 'Script Name = C:\Windows\CCM\ScriptStore\'
      - 'Script Name = C:\Windows\ccmcache\'
      - 'Script Name = C:\Windows\IMECache\'
  # Ansible compiles these libraries for every task that runs as another user.
  filter_ansible:
    ScriptBlockText|contains: ['namespace Ansible.Become', 'namespace Ansible.AccessToken']
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Deployment scripts that show a window to the logged-on user
level: medium
