# Microsoft SQL Server in the Application log: its own messages, and audit event 33205, whose text
# has one line per field.
title: SQL Server command execution enabled (xp_cmdshell)
id: d8a9e35e-13a9-413a-b418-8f2e4b2c091c
status: test
description: >
  An option was changed that lets queries run operating system commands or custom code.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 15457
    Data|contains:
      - xp_cmdshell
      - Ole Automation Procedures
      - clr enabled
      - Ad Hoc Distributed Queries
      - external scripts enabled
  condition: selection
falsepositives:
  - Setup of software that needs these options
level: high
---
title: SQL Server query ran OS commands or accessed the registry
id: bb9e2b5a-a1b8-4ec5-9d81-e1157590edb2
status: test
description: >
  An audited query ran a program, loaded code or accessed the registry. This can follow SQL
  injection or stolen credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|contains:
      - xp_cmdshell
      - sp_OACreate
      - sp_OAMethod
      - xp_regwrite
      - sp_execute_external_script
      - 'CREATE ASSEMBLY'
      - sp_addextendedproc
      - sp_procoption
  # Management Studio reads the server's own settings whenever it connects.
  selection_read:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|contains: xp_regread
  own_settings:
    Data|contains: ['Microsoft SQL Server', 'MSSQLServer\', '\Services\MSSQL']
  condition: selection or (selection_read and not own_settings)
falsepositives:
  - Administrative jobs
level: high
---
title: SQL Server forced authentication (xp_dirtree)
id: 7e1d1c58-604f-4c3b-ab88-82c79ae2946c
status: test
description: >
  A query accessed a UNC path, which makes the server send its service account's NTLM response to
  that host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1187
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|contains:
      - xp_dirtree
      - xp_fileexist
      - xp_subdirs
    Data|re: 'xp_(dirtree|fileexist|subdirs)[^\n]*\\\\'
  condition: selection
falsepositives:
  - Scripts that look for backups on a share
level: high
---
title: SQL Server started in single-user mode
id: f27510e6-44f2-434b-a49b-ecc4731320df
status: test
description: >
  SQL Server started in single-user mode, in which any local administrator gets sysadmin access
  without a password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID:
      - 17115
      - 17114
    Data|re: '\s-m'
  # Setup and its updates reserve the only connection for themselves.
  filter_setup:
    Data|contains: SqlSetup
  condition: selection and not filter_setup
falsepositives:
  - Database repair
level: high
---
title: SQL Server sa account enabled
id: dc02c9dd-7004-42ff-a27c-ce72ac1744c8
status: test
description: >
  The built-in sa login was enabled. Its well-known name makes it a target for brute force and a
  convenient backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re: '(?i)ALTER\s+LOGIN\s+\[?sa\]?\s+ENABLE'
  condition: selection
falsepositives:
  - Legacy applications that need it
level: high
---
title: SQL Server login created
id: dec9d635-8546-43ac-a979-b907784da79f
status: test
description: >
  A new login was created on SQL Server. Attackers create logins to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re: '(?i)(CREATE\s+LOGIN\s|sp_addlogin|sp_grantlogin)'
  condition: selection
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: SQL Server privileged role granted
id: 9c03c72c-46cb-455f-8006-8eb3f35a43fd
status: test
description: >
  A login received a server role, the db_owner role or CONTROL SERVER. This can be privilege
  escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re:
      - '(?i)ALTER\s+SERVER\s+ROLE\s.*ADD\s+MEMBER'
      - '(?i)ALTER\s+ROLE\s+\[?db_owner\]?\s+ADD\s+MEMBER'
      - '(?i)sp_addsrvrolemember'
      - '(?i)GRANT\s+CONTROL\s+SERVER'
  condition: selection
falsepositives:
  - Administrators
  - Software installation
level: medium
---
title: SQL Server user or permission changed
id: c81b792f-d298-48b8-8d77-f3d4dfcba49a
status: test
description: >
  A database user, role, login or grant was created or changed. Attackers do this to gain access to
  data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re:
      - '(?i)statement:\s*(CREATE|ALTER)\s+USER\s'
      - '(?i)statement:\s*ALTER\s+(ROLE|LOGIN)\s'
      - '(?i)statement:\s*GRANT\s'
      - '(?i)sp_addrolemember'
  condition: selection
falsepositives:
  - Administrators
  - Software installation
level: low
---
title: SQL Server audit disabled
id: 76bad047-92f0-4874-8efa-5a99a290c3ca
status: test
description: >
  An audit or trace was stopped or dropped. This hides later database activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
  selection_off:
    Data|re: '(?i)ALTER\s+(SERVER|DATABASE)\s+AUDIT\s[\s\S]*STATE\s*=\s*OFF'
  selection_dropped:
    Data|re: '(?i)DROP\s+(SERVER|DATABASE)\s+AUDIT\s'
  selection_stopped:
    Data|re: '(?i)sp_trace_setstatus'
  condition: selection and 1 of selection_*
falsepositives:
  - Audit maintenance
level: high
---
title: SQL Server logon attempt with a disabled account
id: 25aee52c-c303-4637-9fee-b66bd9b9f4cb
status: test
description: >
  A logon was attempted with a disabled login, such as sa. Attackers try default accounts first.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection_audit:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|contains|all:
      - 'action_id:LGIF'
      - "Login failed for user 'sa'"
      - An error occurred while evaluating the password
  selection_disabled:
    Provider_Name|startswith: MSSQL
    EventID:
      - 18456
      - 18470
      - 33205
    Data|contains: account is disabled
  selection_message:
    Provider_Name|startswith: MSSQL
    EventID: 18470
  condition: 1 of selection_*
falsepositives:
  - Applications that still use an old account
level: medium
---
title: Failed SQL Server logon
id: 439aeef5-fc3a-40e5-abc9-49d5a0ac2669
name: windows_sql_failure
status: test
description: >
  A SQL Server logon failed. This is a building block for the SQL Server brute force correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection_message:
    Provider_Name|startswith: MSSQL
    EventID: 18456
  selection_audit:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|contains: 'action_id:LGIF'
  condition: 1 of selection_*
falsepositives:
  - Mistyped passwords
level: informational
---
title: SQL Server brute force
id: 25ebf8d3-6a05-4ec9-a5fe-aa59ef0124e8
status: test
description: >
  At least 20 SQL Server logons failed in five minutes, which indicates password guessing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110.001
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - windows_sql_failure
  group-by:
    - Computer
  timespan: 5m
  condition:
    gte: 20
falsepositives:
  - A web application with an old password
level: medium
---
title: SQL Server database dropped
id: 18c9762b-f288-4d28-8a08-435fce637406
status: test
description: >
  A whole database was deleted. Attackers do this for extortion or sabotage.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re: '(?i)statement:\s*DROP\s+DATABASE\s'
  filter_audit:
    Data|re: '(?i)statement:\s*DROP\s+DATABASE\s+AUDIT\s+SPECIFICATION\s'
  condition: selection and not filter_audit
falsepositives:
  - Administrators
  - Tests
level: medium
---
title: SQL Server database backed up to a file
id: 7427dc40-81aa-4ef7-948d-812b4c7d551c
status: test
description: >
  An audited statement backed up a database. An unplanned backup can be staging for data theft.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1005
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 33205
    Data|re: '(?i)statement:\s*BACKUP\s+DATABASE\s'
  condition: selection
falsepositives:
  - Backups
level: low
---
title: SQL Server logon as sa
id: 25311371-d575-471d-9a90-c797b006508e
status: test
description: >
  The built-in sa login was used. It has full control and cannot be attributed to a person.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name|startswith: MSSQL
    EventID: 18454
    Data:
      - sa
  condition: selection
falsepositives:
  - Legacy applications that need it
level: low
