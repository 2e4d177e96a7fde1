# Files whose access over SMB identifies a technique (event 5145).
title: File that forces authentication written to a share
id: 8bbaf894-27da-4a52-a3dd-e4c5bf929369
status: test
description: >
  A user wrote a type of file whose icon or location Explorer loads automatically. It can send the
  NTLM response of everyone who opens the directory to an attacker.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    AccessList|contains: '%%4417'
    RelativeTargetName|endswith:
      - '.scf'
      - '.searchConnector-ms'
      - '.library-ms'
  filter_profile:
    RelativeTargetName|contains:
      - '\AppData\'
      - '\Searches\'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not 1 of filter_*
falsepositives:
  - Profile migrations
level: low
---
title: Logon script written to NETLOGON
id: 80ea963b-4c6e-4944-9254-da41252e8117
status: test
description: >
  A user wrote a script or program to the share from which domain members run logon scripts.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1037.003
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\NETLOGON'
    AccessList|contains: '%%4417'
    RelativeTargetName|endswith:
      - '.bat'
      - '.cmd'
      - '.exe'
      - '.ps1'
      - '.vbs'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Logon script maintenance
level: low
---
title: Scheduled task file written over SMB
id: 5573748b-04b4-4069-af4a-90c1486f9362
status: test
description: >
  A remote user wrote to the task directory through an administrative share. Normally only the Task
  Scheduler writes there.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    AccessList|contains: '%%4417'
    RelativeTargetName|contains:
      - 'System32\Tasks\'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Manual restores of tasks
level: medium
---
title: Accessibility program replaced over SMB
id: 16f2f5d8-175b-4633-badd-88c79a8c4fcd
status: test
description: >
  A remote user overwrote a program that runs as SYSTEM on the logon screen (sticky keys backdoor).
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1546.008
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    AccessList|contains: '%%4417'
    RelativeTargetName|endswith:
      - 'System32\sethc.exe'
      - 'System32\utilman.exe'
      - 'System32\osk.exe'
      - 'System32\magnify.exe'
      - 'System32\narrator.exe'
      - 'System32\displayswitch.exe'
      - 'System32\atbroker.exe'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Unlikely
level: high
---
title: DLL written to System32 over SMB
id: 5ea3d6e8-b618-4a6f-9ded-9e9a1eeaf100
status: test
description: >
  A remote user wrote a DLL to a directory that Windows services search. A service may load it in
  place of a missing library.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    AccessList|contains: '%%4417'
    RelativeTargetName|endswith: '.dll'
    RelativeTargetName|re|i: '^(windows\\)?system32\\(wbem\\)?[^\\]+$'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Manual repairs
level: medium
---
title: File with stored passwords read through an administrative share
id: 361ca360-7f71-4551-950a-49acbae76025
status: test
description: >
  A remote user read a setup answer file, a shell history or a cloud credentials file. These often
  contain plaintext passwords.
author: Watchfire
date: 2026-12-27
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    AccessList|contains: '%%4416'
    RelativeTargetName|endswith:
      - '\unattend.xml'
      - '\sysprep.inf'
      - '\ConsoleHost_history.txt'
      - '\.aws\credentials'
      - '\.git-credentials'
      - '\WinSCP.ini'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Deployment troubleshooting
  - Profile migrations
level: low
---
title: Outlook data file read through an administrative share
id: 9095e0ee-fbca-4458-8cf5-ff972c4438b8
status: test
description: >
  A remote user read a mailbox file on another computer. Attackers collect email in this way.
author: Watchfire
date: 2026-12-27
tags:
  - attack.collection
  - attack.t1114.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith:
      - '\C$'
      - '\D$'
      - '\ADMIN$'
    AccessList|contains: '%%4416'
    RelativeTargetName|endswith:
      - '.pst'
      - '.ost'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Mailbox and profile migrations
level: low
---
title: Remote shutdown pipe opened
id: f7d08b17-d254-4fca-8e8f-77ba197875ef
status: test
description: >
  A user opened the pipe that shuts down or restarts this host. Attackers restart hosts to finish a
  destructive attack.
author: Watchfire
date: 2026-12-27
tags:
  - attack.impact
  - attack.t1529
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5145
    ShareName|endswith: '\IPC$'
    RelativeTargetName: InitShutdown
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators
level: low
