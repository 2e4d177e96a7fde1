# Rules for bulk changes to the directory. They select the API service `entra`, which both the Entra
# ID audit log and Microsoft 365 supply.
title: 'Entra ID: directory object deleted or disabled'
id: cc09c9f1-273e-5e9a-8e1f-9bb4670d3e3c
name: entra_object_removed
status: test
description: >
  An account, group, device or application was deleted or disabled. This is a building block for a
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Delete user
      - Disable account
      - Delete group
      - Delete device
      - Delete application
      - Remove service principal
    user|contains: '@'
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Entra ID: mass deletion of directory objects'
id: 6acc516d-2259-5159-bcda-fad952deb246
status: test
description: >
  One administrator deleted or disabled at least 20 accounts, groups, devices or applications in ten
  minutes. This can lock an organization out of its tenant.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - entra_object_removed
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A cleanup of stale objects
level: high
---
title: 'Entra ID: directory exported in bulk'
id: 9d589fb5-840e-5587-a893-dd58bcbc94e1
status: test
description: >
  The list of users, groups, devices or role assignments was downloaded from the admin center.
  Attackers use it to choose their next targets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1087.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    api.status: success
    api.operation:
      - Download users*
      - Download groups*
      - Download group members*
      - Download devices*
      - Download role assignments*
      - Download service principals*
      - Download user registration details*
  condition: selection
falsepositives:
  - Audits and reports
level: low
---
title: 'Entra ID: directory changed with an attack tool'
id: af9c7513-83f6-5c1b-9057-1403c0ee269d
status: test
description: >
  A directory change has the user agent of an offensive tool such as AADInternals or ROADtools.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.hostile
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: entra
    user_agent|contains:
      - azurehound
      - AADInternals
      - roadtools
      - roadrecon
      - roadtx
      - TeamFiltration
      - GraphRunner
      - TokenTactics
      - MSOLSpray
      - o365spray
      - Stormspotter
      - fasthttp
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
