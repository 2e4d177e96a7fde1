# Password spraying that succeeds in a cloud tenant. Such sprays use fewer accounts per address than
# the general logon rules require.
title: Successful cloud sign-in after password spraying
id: 5cb41744-bede-50c1-baae-d05e96c322c3
status: test
description: >
  An account signed in for the first time in a day from an external source where at least four more
  accounts had only failed than had signed in. A sprayed password was probably correct.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.hostile
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    service: [entra, okta, google]
    src_internal: false
    status: success
    window.auth.failed_users_before_logon|gte: 4
  condition: selection
falsepositives:
  - A shared gateway after a round of password changes
level: high
---
title: Cloud sign-in from an unfamiliar source
id: 3fa2ece0-e517-5b3d-9cc9-548acd3ccbe3
name: cloud_unfamiliar_sign_in
status: test
description: >
  An account signed in from an external source that is not usual for it. This is a building block
  for a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    service: [entra, okta, google]
    src_internal: false
    status: success
    activity: logon
  filter_usual:
    window.auth.habits|gte: 3
    window.auth.new_source_for_user: 0
  condition: selection and not filter_usual
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud sign-in failed from a spraying source
id: 4fd011ca-f67d-5d86-aa3c-174da747f3d0
name: cloud_spray_failure
status: test
description: >
  A sign-in failed from an external source where at least five accounts failed in a day, and few of
  them succeeded. This is a building block for a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1110.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    service: [entra, okta, google]
    src_internal: false
    status: failure
    window.auth.failures_src_1h|gte: 5
    window.auth.failed_users_src_1d|gte: 5
  filter_people: # many users behind one address, who log on after mistyping
    window.auth.recovered_ratio_src_1d|gte: 0.4
  condition: selection and not filter_people
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud password spraying with a successful sign-in
id: 11da6924-83a1-5306-8d82-d41185bfd7aa
status: test
description: >
  At least five accounts failed from one source, and within an hour an account that does not usually
  use that source signed in from it. This also finds a correct password early in a spray.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1110.003
  - attack.t1078.004
  - watchfire.hostile
correlation:
  type: temporal
  rules:
    - cloud_unfamiliar_sign_in
    - cloud_spray_failure
  group-by:
    - src_ip
  timespan: 1h
  condition:
    gte: 2
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A shared gateway after a round of password changes
level: high
