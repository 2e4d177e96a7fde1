# Credential theft, as recorded by object auditing and the database engine's log.
title: LSASS handle opened with memory read access
id: d7d59763-a5c4-4a01-81bf-380094774b64
status: test
description: >
  The Security log recorded a process opening LSASS with rights to read its memory, which holds the
  credentials of logged-on users.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectType: Process
    ObjectName|endswith: \lsass.exe
    AccessMask:
      - '0x10'
      - '0x1010'
      - '0x1410'
      - '0x1418'
      - '0x1438'
      - '0x143a'
      - '0x1f0fff'
      - '0x1f1fff'
      - '0x1f3fff'
      - '0x1fffff'
  installed:
    - ProcessName|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\',
        'C:\ProgramData\Microsoft\Windows Defender\']
    - ProcessName|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SubjectUserSid: S-1-5-18
  filter_system:
    ProcessName:
      - 'C:\Windows\System32\csrss.exe'
      - 'C:\Windows\System32\lsass.exe'
      - 'C:\Windows\System32\lsm.exe'
      - 'C:\Windows\System32\services.exe'
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\wininit.exe'
      - 'C:\Windows\System32\wbem\WmiPrvSE.exe'
      - 'C:\Windows\SysWOW64\wbem\WmiPrvSE.exe'
      - 'C:\Windows\System32\MRT.exe'
  filter_sysmon:
    ProcessName:
      - 'C:\Windows\Sysmon.exe'
      - 'C:\Windows\Sysmon64.exe'
      - 'C:\Windows\Sysmon64a.exe'
  filter_cloud:
    SubjectUserSid: S-1-5-18
    AccessMask:
      - '0x10'
      - '0x1010'
      - '0x1410'
    ProcessName|re|i: >-
      (?x)
      ^c:\\(windowsazure|packages\\plugins\\microsoft\.[^\\]+|programdata\\(amazon|aliyun|google))\\
      (.*\\)?(windowsazure(guest|network|net|telemetry)[a-z]*|waappagent|wasecagentprov|
      collectguestlogs|monagent[a-z]+|amaext[a-z]+|metricsextension\.native|gc_(service|worker)|
      networkwatcheragent|amazon-ssm-agent|ssm-agent-worker|aliyun_assist_service|
      google_osconfig_agent|gcewindowsagent)\.exe$
  script_host:
    ProcessName|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  filter_agent:
    ProcessName|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
    ProcessName|endswith: ['\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\node.exe']
    SubjectUserSid: S-1-5-18
    AccessMask: ['0x410', '0x1010', '0x1410']
  # These programs list all processes. A dump needs a handle with more rights.
  filter_listing:
    ProcessName:
      - 'C:\Windows\System32\Taskmgr.exe'
      - 'C:\Windows\System32\perfmon.exe'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
    AccessMask: ['0x1010', '0x1410']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Antivirus software
  - Process monitoring tools
level: medium
---
title: SAM or LSA secrets registry keys accessed
id: 802b833a-7717-4dcc-a0a4-f4a100b999ab
status: test
description: >
  A process other than LSASS opened the registry keys that hold local password hashes or service
  secrets. This indicates credential dumping.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectType: Key
    ObjectName|contains:
      - \SAM\SAM\Domains\Account\Users
      - \SECURITY\Policy\Secrets
      - \SECURITY\Cache
      - \Control\Lsa\JD
      - \Control\Lsa\Skew1
      - \Control\Lsa\GBG
      - \Control\Lsa\Data
  filter_owner:
    - ProcessName:
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\services.exe'
    - ProcessName|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ProcessName|endswith: '\MsMpEng.exe'
  installed:
    - ProcessName|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
    - ProcessName|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SubjectUserSid: S-1-5-18
  script_host:
    ProcessName|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Backups
level: high
---
title: SAM or SECURITY hive file accessed
id: b88bc026-3244-4246-bb4b-9148dea802a7
status: test
description: >
  A hive file with local password hashes was read from a shadow copy or by a user process. This
  indicates credential dumping.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectType: File
    ObjectName|endswith:
      - \System32\config\SAM
      - \System32\config\SECURITY
  filter_system:
    ProcessName:
      - 'C:\Windows\System32\lsass.exe'
      - 'C:\Windows\System32\svchost.exe'
      - 'C:\Windows\System32\vssvc.exe'
      - 'C:\Windows\System32\wbengine.exe'
    SubjectUserName|endswith: '$'
  installed:
    ProcessName|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    ProcessName|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Backups
level: high
---
title: Active Directory database (ntds.dit) accessed
id: 22c39ac8-3be8-455c-8601-75c32d09bd6d
status: test
description: >
  A process other than the directory service opened ntds.dit, which holds the password hashes of all
  domain accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectName|endswith: \ntds.dit
  filter_system:
    - ProcessName:
        - 'C:\Windows\System32\lsass.exe'
        - 'C:\Windows\System32\wbengine.exe'
        - 'C:\Windows\System32\vssvc.exe'
    - ProcessName|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ProcessName|endswith: '\MsMpEng.exe'
  installed:
    - ProcessName|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
    - ProcessName|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      SubjectUserSid: S-1-5-18
  script_host:
    ProcessName|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (script_host or not installed)
falsepositives:
  - Domain controller backups
level: high
---
title: Copy of ntds.dit created outside its directory
id: 87eb69ef-91c0-4fac-b584-8bc1e786391b
status: test
description: >
  The database engine created a new ntds.dit in an unusual location. The copy holds the password
  hashes of all domain accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name: ESENT
    EventID: 325
    Data|contains: ntds.dit
  filter_place:
    Data|contains: \Windows\NTDS\ntds.dit
  condition: selection and not filter_place
falsepositives:
  - Preparing installation media for a domain controller
level: high
---
title: Active Directory database (ntds.dit) mounted from a snapshot
id: 707c24f6-79e1-4b12-aa26-593de7f5f6f7
status: test
description: >
  The database engine attached or detached ntds.dit in a volume snapshot. This happens when the
  domain's password hashes are copied.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.003
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name: ESENT
    EventID:
      - 326
      - 327
    Data|contains: ntds.dit
  selection_snapshot:
    Data|contains:
      - \$SNAP_
      - HarddiskVolumeShadowCopy
  filter_directory:
    Data: lsass
  condition: selection and selection_snapshot and not filter_directory
falsepositives:
  - Preparing installation media for a domain controller
level: medium
---
title: Browser credential store read by another process
id: 13fd04d3-7607-4b8d-9d1d-ab411deb9dd0
status: test
description: >
  A process other than a browser opened a browser's password or cookie database. Infostealers do
  this to take over accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectName|endswith:
      - \Login Data
      - \Network\Cookies
      - \logins.json
      - \key4.db
  # The next rule reports the exempted events that an attacker could imitate.
  filter_browser:
    - ProcessName: 'C:\Windows\System32\SearchProtocolHost.exe'
    - ProcessName|startswith:
        - 'C:\Program Files\'
        - 'C:\Program Files (x86)\'
      ProcessName|endswith:
        - '\brave.exe'
        - '\chrome.exe'
        - '\firefox.exe'
        - '\msedge.exe'
    - ProcessName|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ProcessName|endswith: '\MsMpEng.exe'
    - ProcessName|endswith: '\opera.exe'
      ObjectName|contains: '\Opera Software\'
    - ProcessName|endswith: '\AppData\Local\Google\Chrome\Application\chrome.exe'
      ObjectName|contains: '\Google\Chrome\User Data\'
  condition: selection and not filter_browser
falsepositives:
  - Backups
  - Antivirus software
level: medium
---
title: Browser credential store read by an unverified browser
id: 9e953167-f5ee-49fa-9bef-f497362f327f
status: test
description: >
  A program with the name of a browser, but outside Program Files, read saved passwords or cookies.
  Any program of the user can take that name and place.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1555.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4656
      - 4663
    ObjectName|endswith:
      - \Login Data
      - \Network\Cookies
      - \logins.json
      - \key4.db
  named:
    - ProcessName|endswith: '\opera.exe'
      ObjectName|contains: '\Opera Software\'
    - ProcessName|endswith: '\AppData\Local\Google\Chrome\Application\chrome.exe'
      ObjectName|contains: '\Google\Chrome\User Data\'
  filter_installed:
    ProcessName|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
  condition: selection and named and not filter_installed
falsepositives:
  - A browser that is installed for one user
level: low
---
title: Web passwords read from the Windows Vault
id: 8e359880-c24d-4959-b5f0-b666aa2c60c7
status: test
description: >
  A process retrieved saved website passwords from the Windows Vault. Credential stealers do this.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5382
    SchemaFriendlyName|contains: Web Password
  condition: selection
falsepositives:
  - Microsoft browsers
level: low
---
title: Third-party security package loaded into LSASS
id: 6e80b983-97ef-45a9-8048-0360fa1160f5
status: test
description: >
  LSASS loaded an authentication or security package that is not part of Windows. Such a package can
  capture every logon password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4610
      - 4622
  selection_name:
    SecurityPackageName|contains: '\'
  selection_first:
    AuthenticationPackageName|contains: '\'
  filter_known:
    SecurityPackageName|startswith:
      - 'C:\Windows\system32\cloudap.dll'
      - 'C:\Windows\system32\credssp.dll'
      - 'C:\Windows\system32\kerberos.dll'
      - 'C:\Windows\system32\livessp.dll'
      - 'C:\Windows\system32\lsasrv.dll'
      - 'C:\Windows\system32\msv1_0.dll'
      - 'C:\Windows\system32\negoexts.dll'
      - 'C:\Windows\system32\pku2u.dll'
      - 'C:\Windows\system32\schannel.dll'
      - 'C:\Windows\system32\tspkg.dll'
      - 'C:\Windows\system32\wdigest.dll'
  filter_known_first:
    AuthenticationPackageName|startswith:
      - 'C:\Windows\system32\cloudap.dll'
      - 'C:\Windows\system32\kerberos.dll'
      - 'C:\Windows\system32\msv1_0.dll'
      - 'C:\Windows\system32\negoexts.dll'
      - 'C:\Windows\system32\schannel.dll'
  condition: selection and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Smart card and one-time password products
level: high
---
title: Third-party password filter loaded
id: 5c79a0ea-116d-458c-bae8-45aefb36d6cb
status: test
description: >
  A notification package was loaded into LSASS. It receives every new password in plaintext.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4614
  filter_known:
    NotificationPackageName: [scecli, rassfm, kdcpw, fpnwclnt, kdcsvc, 'AzureADPasswordProtection*']
  condition: selection and not filter_known
falsepositives:
  - Password policy products
level: high
---
title: DPAPI master key of another user recovered
id: a77c5f7d-66ac-45e5-b9d1-5973424bd2ce
status: test
description: >
  A DPAPI master key was recovered through a domain controller. The key decrypts a user's saved
  passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4693
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Users whose password was reset
level: low
---
title: Credential Manager backed up or restored
id: 3ce6eae9-764a-4065-860c-53be929da5cc
status: test
description: >
  A user's saved credentials were exported to a file or imported from one. The file can be opened on
  another computer.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1555.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 5376
      - 5377
  condition: selection
falsepositives:
  - Moving to a new computer
level: medium
