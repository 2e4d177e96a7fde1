# Falco alerts. The rules by priority report every alert of priority Notice or above. The others
# name the technique, from the ATT&CK tags of Falco's rule.
title: 'Falco alert: critical priority'
id: 3d50055d-a99f-535a-89fd-af3a47fe2e67
status: test
description: >
  Falco raised an alert of priority Critical, Alert or Emergency. The name of its rule identifies
  the activity.
author: Watchfire
date: 2026-12-28
tags:
  - watchfire.signature
logsource:
  product: falco
detection:
  selection:
    severity_id: 5
  condition: selection
falsepositives:
  - Depends on the Falco rule
level: high
---
title: 'Falco alert: error priority'
id: 3176d458-0279-5820-ab79-4f91ffce9fdf
status: test
description: >
  Falco raised an alert of priority Error. The name of its rule identifies the activity.
author: Watchfire
date: 2026-12-28
tags:
  - watchfire.signature
logsource:
  product: falco
detection:
  selection:
    severity_id: 4
  condition: selection
falsepositives:
  - Depends on the Falco rule
level: medium
---
title: 'Falco alert: warning or notice priority'
id: 46a06860-2720-5bca-8f15-4a4506089272
status: test
description: >
  Falco raised an alert of priority Warning or Notice. Such alerts mainly add context to other
  findings.
author: Watchfire
date: 2026-12-28
tags:
  - watchfire.signature
logsource:
  product: falco
detection:
  selection:
    severity_id:
      - 2
      - 3
  condition: selection
falsepositives:
  - Depends on the Falco rule
level: low
---
title: Falco detected suspicious command execution
id: 09b4a15a-aad4-5f73-a1dc-96a6bd0f3b0d
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Attackers start
  shells and tools after exploiting a workload.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1059
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1059
      - T1609
  condition: selection
falsepositives:
  - Administrators who debug a workload
level: medium
---
title: Falco detected exploitation of an application
id: 7c7373c6-1ce3-5df8-b1f6-90a34c2576ff
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. The workload
  may be compromised.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1190
      - T1505
      - T1203
  condition: selection
falsepositives:
  - Applications that start shells by design
level: medium
---
title: Falco detected container escape
id: 58d2bf39-7cde-56c5-8e67-bd0f00a170db
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. An escape gives
  control of the node and its other containers.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1611
  condition: selection
falsepositives:
  - Node agents and storage drivers
level: medium
---
title: Falco detected suspicious container deployment
id: f8b101b3-ba3f-5e6a-9425-1467a9aff798
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Attackers start
  privileged containers to take over a node.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1610
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1610
  condition: selection
falsepositives:
  - Node agents and network plugins
level: medium
---
title: Falco detected privilege escalation
id: 4e9db673-9762-5313-836b-c9e45f3065a9
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. The process may
  now run as root.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1548
      - T1068
  condition: selection
falsepositives:
  - Installers and configuration management
level: medium
---
title: Falco detected process injection
id: 032a8614-6171-5121-82ee-70a91ebb229d
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Injected code
  runs with the rights of its target.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1055
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1055
  condition: selection
falsepositives:
  - Debuggers and profilers
level: medium
---
title: Falco detected access to credentials
id: bc107103-4a41-5dbe-8e90-7d772d1c0713
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Stolen
  credentials give access to other systems.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1552
      - T1555
      - T1003
      - T1528
  condition: selection
falsepositives:
  - Backup and compliance agents
level: medium
---
title: Falco detected persistence
id: 0b0fb6a6-ac22-5356-beb4-043d45db56ef
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Attackers
  change startup files and accounts to keep access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1543
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1543
      - T1546
      - T1547
      - T1053
      - T1037
      - T1574
      - T1098
      - T1136
      - T1556
  condition: selection
falsepositives:
  - Configuration management
level: medium
---
title: Falco detected removal of traces
id: 16eefcbb-219b-5c3c-b580-9859078d5276
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Attackers clear
  logs and histories to hide their activity.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1070
  condition: selection
falsepositives:
  - Log rotation
level: medium
---
title: Falco detected tampering with defenses
id: 4e8e8db0-2fc8-500a-9122-bc0c406ea067
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Later activity
  may go unnoticed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1562
      - T1014
  condition: selection
falsepositives:
  - Upgrades of agents
level: medium
---
title: Falco detected fileless execution
id: 6cf50956-fdbe-5c97-b7b4-83a5ad350bf5
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Code that runs
  from memory leaves no file to examine.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1620
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1620
  condition: selection
falsepositives:
  - Runtimes that start programs from memory
level: medium
---
title: Falco detected network discovery
id: 7457610b-acd6-5c3e-a671-e78fa24b4cec
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Attackers map
  the environment before they move on.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1046
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1046
      - T1613
  condition: selection
falsepositives:
  - Troubleshooting
level: medium
---
title: Falco detected command and control
id: 72916a09-6169-50c9-8fc8-cd06fd60837c
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. The workload
  may be under remote control.
author: Watchfire
date: 2026-12-28
tags:
  - attack.command-and-control
  - attack.t1071
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1071
      - T1095
      - T1105
      - T1219
      - T1571
      - T1572
  condition: selection
falsepositives:
  - Administrators who download tools
level: medium
---
title: Falco detected exfiltration
id: aef589e8-c1a4-5dbd-a8b8-5edff0272856
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Data may be
  leaving the environment.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1048
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1048
      - T1041
      - T1020
      - T1567
  condition: selection
falsepositives:
  - Backups
level: medium
---
title: Falco detected cryptomining
id: 6b921deb-31d1-530f-8974-28107648910f
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Miners are the
  usual payload of automated attacks on containers.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1496
  condition: selection
falsepositives:
  - Services that use the ports of mining pools
level: medium
---
title: Falco detected data destruction
id: e742b224-0576-5661-a7de-240786e60902
status: test
description: >
  A Falco rule of priority Warning or above is tagged with a technique of this kind. Data may be
  lost.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: falco
detection:
  selection:
    severity_id|gte: 3
    tags|startswith:
      - T1485
      - T1486
      - T1561
  condition: selection
falsepositives:
  - Cleanup jobs
level: medium
