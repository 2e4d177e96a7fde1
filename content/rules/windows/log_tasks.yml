# Scheduled tasks in the Security and Task Scheduler logs.
title: Scheduled task created by a non-system account
id: 6fd3264b-593c-4b38-8983-a71db24876d5
status: test
description: >
  A user created a scheduled task. Tasks are a common mechanism for persistence and remote
  execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_services:
    SubjectUserSid:
      - S-1-5-19
      - S-1-5-20
  filter_updates:
    TaskName|startswith:
      - \Microsoft\
      - \Mozilla\
      - \GoogleUpdate
      - \GoogleSystem\
      - \MicrosoftEdgeUpdate
      - \OneDrive
      - \Adobe
      - \User_Feed
  program:
    TaskContent|contains: '<Exec'
  updater:
    TaskContent|re|i: >-
      (?x) <command>"?(c:\\program\ files(\ \(x86\))?\\|c:\\windows\\system32\\msfeedssync\.exe|
      (%localappdata%|c:\\users\\[^\\]+\\appdata\\local)\\microsoft\\onedrive\\([0-9.]+\\)?
      onedrive(standaloneupdater|launcher)\.exe)
  indirect:
    TaskContent|contains: ['<Command*<Command', '..\', pwsh, bash, node.exe, python]
  condition: >-
    selection and not filter_machine and not filter_services and (indirect or (program and not
    updater) or not filter_updates)
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: Scheduled task with an encoded or download command
id: 11b8b16e-9ebb-49c5-a051-0fab87af91f7
status: test
description: >
  A scheduled task decodes or downloads a payload, or redirects its output to a temporary file as
  atexec does.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4698
      - 4702
  selection_new:
    TaskContent|contains: &words
      - FromBase64String
      - ' -enc '
      - '>-enc '
      - -encodedcommand
      - ' -e JAB'
      - DownloadString
      - DownloadFile
      - Invoke-Expression
      - 'IEX('
      - 'IEX ('
      - \\127.0.0.1\
  selection_changed:
    TaskContentNew|contains: *words
  selection_output:
    - TaskContent|re|i: &output '(>|&gt;) (%windir%|C:\\Windows)\\Temp\\\w+(\.tmp)?[\s<]'
    - TaskContentNew|re|i: *output
  condition: selection and 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Scheduled task runs a shell or interpreter
id: 4301038f-ae3c-4b08-b9d0-c622fd0175d3
status: test
description: >
  A new scheduled task starts a shell, script host or LOLBin. Malware commonly persists in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
    TaskContent|contains:
      - cmd.exe
      - '<Command>cmd'
      - powershell
      - pwsh
      - wscript
      - cscript
      - mshta
      - rundll32
      - regsvr32
      - '%COMSPEC%'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_windows:
    TaskName|startswith: '\Microsoft\'
    SubjectUserSid:
      - S-1-5-18
      - S-1-5-19
      - S-1-5-20
  condition: selection and not 1 of filter_*
falsepositives:
  - Administration scripts
level: low
---
title: Scheduled task runs from a user-writable directory
id: 00cdfaa9-9b61-4fb7-938f-9adf8d78ebf6
status: test
description: >
  A new scheduled task runs a script from a user-writable directory, or a program that has no
  directory of its own there. Malware commonly persists in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
    TaskContent|contains:
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \Desktop\
      - \PerfLogs\
      - \AppData\Roaming\
  filter_machine:
    SubjectUserName|endswith: '$'
  application_directory:
    TaskContent|re|i: '\\(AppData\\Roaming|Temp)\\[^\\<]+\\[^<&]*\.exe"?(<|&lt;)/Command'
  condition: selection and not filter_machine and not application_directory
falsepositives:
  - Software that users install themselves
level: medium
---
title: Scheduled task runs a program from an application's user directory
id: 0fe89b2a-5591-4d32-b53d-71dba7521429
status: test
description: >
  A new scheduled task runs a program from a subdirectory of AppData\Roaming or Temp. Installers and
  per-user updaters do this, as does malware.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
    TaskContent|contains:
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \Desktop\
      - \PerfLogs\
      - \AppData\Roaming\
  filter_machine:
    SubjectUserName|endswith: '$'
  application_directory:
    TaskContent|re|i: '\\(AppData\\Roaming|Temp)\\[^\\<]+\\[^<&]*\.exe"?(<|&lt;)/Command'
  condition: selection and not filter_machine and application_directory
falsepositives:
  - Per-user updaters
level: low
---
title: Scheduled task created
id: f3f6512b-cc2d-4c64-b259-7c99fd38a217
name: windows_task_created
status: test
description: >
  A user created a scheduled task. This is a building block for the short-lived task correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Every new task
level: informational
---
title: Scheduled task created for a shell or a staged program
id: f7fb9049-9c98-4fd6-a789-cb73950a0231
name: windows_shell_task_created
status: test
description: >
  A user created a task that runs a shell, a script host or a program in a shared writable
  directory.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4698
  filter_machine:
    SubjectUserName|endswith: '$'
  command:
    TaskContent|re|i: >-
      (?x) \b(cmd|powershell|pwsh|mshta|[wc]script|rundll32|regsvr32|comspec|bat|ps1|vbs)\b|
      \\(Users\\Public|PerfLogs)\\|\\(Windows|Temp|ProgramData)\\\w+\.exe
  filter_explorer:
    TaskName: '\CreateExplorerShellUnelevatedTask'
  condition: selection and command and not 1 of filter_*
falsepositives:
  - Every new task
level: informational
---
title: Scheduled task deleted
id: 3f0018e2-d5a9-46ef-b8d5-f7db7d25fcd2
name: windows_task_deleted
status: test
description: >
  A scheduled task was deleted. This is a building block for the short-lived task correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4699
  condition: selection
falsepositives:
  - Every uninstalled program
level: informational
---
title: Scheduled task created and deleted within a minute
id: 8f3c607a-a6a7-4e47-b46b-f9c43d943deb
status: test
description: >
  A scheduled task for a shell or a staged program was created and deleted within a minute. Remote
  execution tools run one command and clean up in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_shell_task_created
    - windows_task_deleted
  group-by:
    - Computer
    - TaskName
  timespan: 1m
falsepositives:
  - Installers that run a step as a task
level: medium
---
title: Short-lived scheduled task
id: d745c383-bc50-4b12-ab2a-a4cedcefd149
status: test
description: >
  A scheduled task was created and deleted within a minute. Installers do this to start a program as
  another user, as do remote execution tools.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_task_created
    - windows_task_deleted
  group-by:
    - Computer
    - TaskName
  timespan: 1m
falsepositives:
  - Installers
level: low
---
title: Scheduled task modified by a non-system account
id: f1a91dcf-3d56-4c32-bca2-8212d58f74fe
status: test
description: >
  A user changed a scheduled task. Attackers hijack existing tasks to avoid creating new ones.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4702
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_services:
    SubjectUserSid:
      - S-1-5-19
      - S-1-5-20
  filter_updates:
    TaskName|startswith:
      - \Microsoft\
      - \OneDrive
      - \Mozilla\
  program:
    TaskContentNew|contains: '<Exec'
  updater:
    TaskContentNew|re|i: >-
      (?x) <command>"?(c:\\program\ files(\ \(x86\))?\\|c:\\windows\\system32\\msfeedssync\.exe|
      (%localappdata%|c:\\users\\[^\\]+\\appdata\\local)\\microsoft\\onedrive\\([0-9.]+\\)?
      onedrive(standaloneupdater|launcher)\.exe)
  indirect:
    TaskContentNew|contains: ['<Command*<Command', '..\', pwsh, bash, node.exe, python]
  condition: >-
    selection and not filter_machine and not filter_services and (indirect or (program and not
    updater) or not filter_updates)
falsepositives:
  - Administrators
  - Software updates
level: low
---
title: Scheduled task for Windows security or recovery deleted or disabled
id: bf1da428-91bd-4df3-a0ea-9090a5591a7b
status: test
description: >
  A user removed or disabled a task for Defender, Windows Update, System Restore or BitLocker. This
  weakens protection or recovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4699
      - 4701
    TaskName|startswith:
      - \Microsoft\Windows\Windows Defender\
      - \Microsoft\Windows\SystemRestore\
      - \Microsoft\Windows\ExploitGuard\
      - \Microsoft\Windows\WindowsUpdate\
      - \Microsoft\Windows\UpdateOrchestrator\
      - \Microsoft\Windows\BitLocker\
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators tuning a host
level: medium
---
title: Task registered by a non-system account (Task Scheduler log)
id: c120394e-74be-4cb4-bc4e-950b96ac3fd2
status: test
description: >
  The Task Scheduler log shows a new task outside the folders of Windows and common software. It may
  be persistence; this log needs no audit policy.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: taskscheduler
detection:
  selection:
    EventID: 106
  filter_system:
    UserContext|contains:
      - S-1-5-18
      - '$'
      - NT AUTHORITY
      - NT-AUTORIT
      - AUTORITE NT
      - AUTORIDADE NT
      - ZARZĄDZANIE NT
      - NT INSTANS
  filter_updates:
    TaskName|startswith:
      - \Microsoft\
      - \Mozilla\
      - \GoogleUpdate
      - \GoogleSystem\
      - \MicrosoftEdgeUpdate
      - \OneDrive
      - \Adobe
      - \User_Feed
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: Task registered (Task Scheduler log)
id: 9a59827f-9409-4c77-86de-0604b56b5b81
name: windows_task_registered
status: test
description: >
  A task was registered. This is a building block for the short-lived task correlation and harmless
  by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: taskscheduler
detection:
  selection:
    EventID: 106
  filter_system:
    UserContext|contains:
      - S-1-5-18
      - '$'
      - NT AUTHORITY
      - NT-AUTORIT
      - AUTORITE NT
      - AUTORIDADE NT
      - ZARZĄDZANIE NT
      - NT INSTANS
  condition: selection and not filter_system
falsepositives:
  - Every new task
level: informational
---
title: Task deleted (Task Scheduler log)
id: 2a395f95-46ae-4ef6-8d44-db61e3d376bb
name: windows_task_removed
status: test
description: >
  A task was deleted. This is a building block for the short-lived task correlation and harmless by
  itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: windows
  service: taskscheduler
detection:
  selection:
    EventID: 141
  condition: selection
falsepositives:
  - Every uninstalled program
level: informational
---
title: Task registered and deleted within a minute (Task Scheduler log)
id: 5e34cbdf-3d54-47d7-a8d7-6b33042c751d
status: test
description: >
  A task was registered and deleted within a minute. Installers and remote execution tools both do
  this, and this log does not record the command.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_task_registered
    - windows_task_removed
  group-by:
    - Computer
    - TaskName
  timespan: 1m
falsepositives:
  - Installers that run a step as a task
level: low
---
title: Task ran a program from a user-writable directory
id: 2d8be9ce-6c3c-4098-ba83-014d4e4407e3
status: test
description: >
  Task Scheduler started a program from a download or public directory, or directly from a temporary
  one. Malware commonly persists in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: taskscheduler
detection:
  selection:
    EventID:
      - 129
      - 200
  selection_action:
    ActionName|contains: &places
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \PerfLogs\
  selection_path:
    Path|contains: *places
  unpacked:
    - ActionName|re|i: &unpacked '\\Temp\\[^\\]+\\.*\.exe"?$'
    - Path|re|i: *unpacked
  condition: selection and 1 of selection_* and not unpacked
falsepositives:
  - Software that users install themselves
level: medium
---
title: Task ran an unpacked program
id: 8306e98d-867e-42f0-b01c-c781d7a6f0a1
status: test
description: >
  Task Scheduler started a program from a subdirectory of Temp. Installers and updaters do this to
  change their privileges or to resume after a restart.
author: Watchfire
date: 2027-01-04
tags:
  - attack.execution
  - attack.t1053.005
  - watchfire.dual-use
logsource:
  product: windows
  service: taskscheduler
detection:
  selection:
    EventID:
      - 129
      - 200
  selection_action:
    ActionName|contains: &places
      - \Temp\
      - \Users\Public\
      - \Downloads\
      - \PerfLogs\
  selection_path:
    Path|contains: *places
  unpacked:
    - ActionName|re|i: &unpacked '\\Temp\\[^\\]+\\.*\.exe"?$'
    - Path|re|i: *unpacked
  condition: selection and 1 of selection_* and unpacked
falsepositives:
  - Installers and updaters
level: low
