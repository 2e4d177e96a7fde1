# Brute force and password spraying. The rules count failures where the log records them, and
# sessions where the sensor sees only encrypted connections.
title: 'Brute force: repeated failed logons from one source'
id: 4c7a04a7-76d5-52f1-9277-2c00637ec611
status: test
description: >
  One source failed to authenticate at least 10 times in ten minutes (20 for an internal source).
  That is more than mistyping explains and suggests password guessing.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection_outside:
    status: failure
    src_internal: false
    window.auth.failures_src_10m|gte: 10
  selection_inside:
    status: failure
    window.auth.failures_src_10m|gte: 20
  filter_people: # several users behind one host who mistype passwords
    window.auth.success_ratio_src_10m|gte: 0.4
  filter_scanner: # reported by its own rule
    window.src.role: 10
  filter_old_password: # reported by its own rule
    src_internal: true
    window.auth.own_device: 1
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - A service with an expired password
  - A misconfigured client that retries
level: medium
---
title: 'Brute force: sustained password guessing from one source'
id: 75fe1800-30d2-59b5-9a9e-69517b92e479
status: test
description: >
  One source failed to authenticate at least 60 times in ten minutes. This rate indicates an
  automated brute force attack.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    status: failure
    window.auth.failures_src_10m|gte: 60
  filter_people: # several users behind one host who mistype passwords
    window.auth.success_ratio_src_10m|gte: 0.4
  filter_scanner: # reported by its own rule
    window.src.role: 10
  condition: selection and not 1 of filter_*
falsepositives:
  - A service that retries an expired password without a delay
level: high
---
title: Slow brute force from one external source
id: 7a1d3f0e-52b6-5c0e-8d8b-0f6b1f5c9a44
status: test
description: >
  An external source failed to authenticate at least 20 times in an hour. Attackers guess slowly to
  stay below short-term thresholds.
references:
  - T1110.001
author: Watchfire
date: 2026-11-25
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    status: failure
    src_internal: false
    window.auth.failures_src_1h|gte: 20
  filter_people: # many users behind one address, who log on after mistyping
    window.auth.recovered_ratio_src_1d|gte: 0.4
  condition: selection and not filter_people
falsepositives:
  - An external device with an expired password
level: medium
---
title: Brute force against one account
id: c76933ca-1a36-5962-828e-610993653f73
status: test
description: >
  One account had at least 15 failed logons in ten minutes, from any source. An attacker may be
  guessing its password.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    status: failure
    window.auth.failures_user_10m|gte: 15
  filter_scanner: # reported by its own rule
    window.src.role: 10
  filter_old_password: # reported by its own rule
    src_internal: true
    window.auth.own_device: 1
  condition: selection and not 1 of filter_*
falsepositives:
  - Devices that still use the account's previous password
level: medium
---
title: Distributed brute force against one host
id: d0b2a2bf-a069-5908-8e08-8fce4549aaa1
status: test
description: >
  At least eight sources failed to authenticate to one host in ten minutes. Botnets spread their
  guesses to stay below per-source limits.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    status: failure
    window.auth.failed_sources_dst_10m|gte: 8
  filter_owner: # a user who mistypes during the attack
    window.auth.recovered_ratio_src_1d|gte: 1
  condition: selection and not filter_owner
falsepositives:
  - A directory outage behind a busy service
level: medium
---
title: Password spraying from one source
id: dd798ba7-e533-5143-afef-e34177a706e3
status: test
description: >
  One source failed to log on to at least eight accounts in ten minutes. Password spraying tries a
  few common passwords against many accounts to avoid lockouts.
references:
  - T1110.003
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.003
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    status: failure
    window.auth.users_src_10m|gte: 8
    window.auth.failures_src_10m|gte: 8
    window.auth.failed_users_src_1d|gte: 6
  filter_people: # several users behind one host who mistype passwords
    window.auth.success_ratio_src_10m|gte: 0.4
  filter_scanner: # reported by its own rule
    window.src.role: 10
  condition: selection and not 1 of filter_*
falsepositives:
  - A shared gateway or terminal server during an authentication outage
level: high
---
title: Successful logon after brute force
id: 790ddac1-4004-51d8-8385-0f7106b1405f
status: test
description: >
  A logon succeeded from a source that had just failed at least 10 times (20 for an internal
  source). The password may have been guessed.
references:
  - T1110.001
  - T1078
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.initial-access
  - attack.t1110.001
  - attack.t1078
logsource:
  product: watchfire
  category: authentication
detection:
  selection_outside:
    status: success
    src_internal: false
    window.auth.successes_after_failures|gte: 10
  selection_inside:
    status: success
    window.auth.successes_after_failures|gte: 20
  other_account: # the failures were for another account, and nobody else logs on from there
    status: success
    src_internal: false
    window.auth.failures_src_10m|gte: 60
    window.auth.success_ratio_src_10m|lte: 0
    window.auth.recovered_ratio_src_1d|lt: 0.4
  filter_people: # several users behind one host who mistype passwords
    window.auth.success_ratio_src_10m|gte: 0.4
  filter_own_device: # the account was already in use there, and the pace is not that of a tool
    window.auth.own_device: 1
    window.auth.failures_src_10m|lt: 60
  condition: (1 of selection_* or other_account) and not 1 of filter_*
falsepositives:
  - A user who eventually remembered the password
level: critical
---
title: Successful logon after brute force, delivered out of order
id: 6d0b1f0e-52c7-4b8e-9d51-3f6a0c7be214
status: test
description: >
  An account logged on from a source after many failures from there. The logon was delivered before
  the failures, so they report it. The password may have been guessed.
references:
  - T1110.001
  - T1078
author: Watchfire
date: 2027-01-03
tags:
  - attack.credential-access
  - attack.initial-access
  - attack.t1110.001
  - attack.t1078
logsource:
  product: watchfire
  category: authentication
detection:
  selection_outside:
    - src_internal: false
      window.auth.failures_before_known_logon_10m|gte: 10
    - src_internal: false
      window.auth.failures_before_known_logon_1d|gte: 20
  selection_inside:
    - window.auth.failures_before_known_logon_10m|gte: 20
    - window.auth.failures_before_known_logon_1d|gte: 100
  filter_people: # several users behind one host who mistype passwords
    window.auth.success_ratio_src_10m|gte: 0.4
  filter_scanner: # reported by its own rule
    window.src.role: 10
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - A user who eventually remembered the password
level: critical
---
title: 'Possible SSH brute force: rapid sessions between two hosts'
id: 22bc9d11-1d79-5a63-b974-8748e1be246f
status: test
description: >
  One source opened at least 20 SSH sessions to the same host in quick succession. The sensor cannot
  see the outcome, but password guessing produces this pattern.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    dst_port: 22
    window.pair.count|gte: 20
    window.pair.interval|lte: 60
  filter_success:
    status: success
  filter_scanner: # reported by its own rule
    window.src.role: 10
  condition: selection and not 1 of filter_*
falsepositives:
  - Configuration management and backups over SSH
level: medium
---
title: SSH logon attempt with an unknown result
id: c8f4372d-d6cd-529a-9593-ae872b056667
name: ssh_session
status: test
description: >
  The sensor could not determine whether an SSH logon succeeded. This is a building block for the
  SSH session flood correlation and harmless by itself.
references:
  - T1110
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    dst_port: 22
  filter_success:
    status: success
  filter_scanner: # reported by its own rule
    window.src.role: 10
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary SSH sessions
level: informational
---
title: 'Possible SSH brute force: session flood from one source'
id: 1c7b6e1f-79ba-51e7-84c3-5b157dbd90d1
status: test
description: >
  One source opened at least 20 SSH sessions in ten minutes, none of them known to have succeeded.
  Password guessing tools reconnect after a few attempts.
references:
  - T1110.001
author: Watchfire
date: 2026-11-22
tags:
  - attack.credential-access
  - attack.t1110.001
correlation:
  type: event_count
  rules:
    - ssh_session
  group-by:
    - src_ip
  timespan: 10m
  condition:
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Configuration management and backups over SSH
level: medium
