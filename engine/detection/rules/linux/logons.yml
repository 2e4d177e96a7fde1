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
