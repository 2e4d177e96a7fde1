# Logon service and kernel messages, other than password guessing.
title: Root password logon from the internet
id: 2baafc73-f892-4ec0-a4b7-ebf299d5cca3
status: test
description: >
  Root logged on with a password from a public address. This is a weak configuration, because
  exposed root passwords are guessed at constantly. Other rules report a logon after guessing.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1078.003
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection:
    auth_success: true
    auth_method:
      - password
      - keyboard-interactive/pam
    activity: logon
    user: root
    src_internal: false
  condition: selection
falsepositives:
  - Hosted servers that do not use SSH keys yet
level: low
---
title: SSH authentication timeout
id: 6cd378af-d632-4262-9320-e329b7e78cf1
name: ssh_timeout
status: test
description: >
  An SSH connection timed out before authentication. This is a building block for the regreSSHion
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1190
  - watchfire.dual-use
logsource:
  product: linux
  service: sshd
detection:
  selection:
    message|contains: Timeout before authentication
  condition: selection
falsepositives:
  - Internet scanners
level: informational
---
title: Possible regreSSHion exploitation (CVE-2024-6387)
id: 2f13f403-a015-449a-8f85-513dfd00d18e
status: test
description: >
  At least 150 SSH connections to one host timed out before authentication within an hour. This
  OpenSSH exploit needs thousands of timeouts to gain root.
author: Watchfire
date: 2026-12-22
tags:
  - attack.initial-access
  - attack.t1190
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - ssh_timeout
  group-by:
    - dst_ip
  timespan: 1h
  condition:
    gte: 150
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Scanners that leave connections open
level: medium
---
title: Suspicious Linux logon
id: 949a5115-fabd-4798-a942-e13eea8c159f
name: suspicious_linux_logon
status: test
description: >
  A logon followed password guessing, or deviated from the account's baseline. This is a building
  block for the correlation of sudo commands, and other rules report the logon itself.
author: Watchfire
date: 2026-12-31
tags:
  - attack.initial-access
  - attack.t1078
  - watchfire.dual-use
logsource:
  product: linux
detection:
  logon:
    activity: logon
    auth_success: true
  guessed_outside:
    - src_internal: false
      window.auth.successes_after_failures|gte: 10
    - src_internal: false
      window.auth.failures_before_logon|gte: 20
  guessed_anywhere:
    - window.auth.successes_after_failures|gte: 20
    - window.auth.failed_users_before_logon|gte: 8
  unusual:
    window.auth.account_risk|gte: 6
  filter_role: # monitoring, backup and jump hosts, and vulnerability scanners
    window.src.role: [6, 7, 9, 10]
  condition: logon and (1 of guessed_* or unusual) and not filter_role
falsepositives:
  - A change of role or workplace
level: informational
---
title: Command requested through sudo
id: 1fdd76a2-b0b0-40be-ac92-ecd806b232d6
name: sudo_command
status: test
description: >
  An account ran a command with sudo, or tried to. This is a building block for the correlation of
  sudo commands and harmless by itself.
author: Watchfire
date: 2026-12-31
tags:
  - attack.privilege-escalation
  - attack.t1548.003
  - watchfire.dual-use
logsource:
  product: linux
  service: sudo
detection:
  selection:
    message|contains: COMMAND=
  condition: selection
falsepositives:
  - Ordinary administration
level: informational
---
title: Sudo command after a suspicious logon
id: 03d69877-bed1-4158-b679-ea3e05ab4e4c
status: test
description: >
  An account used sudo within an hour of a suspicious logon to the same host. The commands show
  what a possible intruder did.
author: Watchfire
date: 2026-12-31
tags:
  - attack.privilege-escalation
  - attack.t1078
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - suspicious_linux_logon
    - sudo_command
  group-by:
    - dst_ip
    - user
  timespan: 1h
falsepositives:
  - An administrator who works from a new place
level: medium
