# A stranger comes from a network that is new to the site, and does things that are new to it too.
title: First-time Linux activity from a new network
id: 376277ef-1647-4e42-8b67-5145ee7ffa8b
status: test
description: >
  A host had a logon from a network that is new to the site. At least two of these followed, also
  new to the site: a program, an account or group, a refused sudo command.
references:
  - T1078
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection:
    window.first_seen.visit_kinds|gte: 3
  condition: selection
falsepositives:
  - A new administrator or contractor who sets something up
level: low
---
title: First-time Windows activity from a new network
id: afe5f78e-2714-45b3-9526-05c73452c37e
status: test
description: >
  A host had a logon from a network that is new to the site. At least two of these followed, also
  new to the site: a program, a change such as a service or task, an RDP target.
references:
  - T1078
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: windows
detection:
  selection:
    window.first_seen.visit_kinds|gte: 3
  condition: selection
falsepositives:
  - A new administrator or contractor who sets something up
level: low
---
title: First-time API activity from a new network
id: 45bb0d1a-5c1d-497b-a6c1-c45fafe2be6f
status: test
description: >
  A cloud account was used from a network that is new to the site. From there it made a change and
  a denied call, both also new to the site.
references:
  - T1078
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.first_seen.visit_kinds|gte: 3
  condition: selection
falsepositives:
  - A new administrator or contractor who sets something up
level: low
