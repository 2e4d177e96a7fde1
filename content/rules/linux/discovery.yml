# Host discovery. One command is harmless, but many different ones within a minute are suspicious.
title: Linux discovery command
id: d308427b-ee4f-4432-abf0-9158f61a67de
name: question_about_host
status: test
description: >
  A command queried the current user, system, sessions or network. This is a building block for the
  discovery burst correlation and harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /whoami
      - /id
      - /groups
      - /uname
      - /hostname
      - /lsb_release
      - /w
      - /who
      - /last
      - /lastlog
      - /ifconfig
      - /ip
      - /arp
      - /route
      - /netstat
      - /ss
      - /ps
      - /lscpu
      - /mount
      - /lsblk
      - /env
      - /printenv
      - /getcap
  selection_files:
    Image|endswith:
      - /cat
      - /less
      - /head
    CommandLine|contains:
      - /etc/passwd
      - /etc/group
      - /etc/issue
      - /etc/os-release
      - /proc/version
      - /etc/sudoers
      - /etc/crontab
  filter_scripts:
    CommandLine|re: '^\S*(id -\w+|ps -?\w*o|uname -[srmpn]+|ip (-\w+ )*(link|route|addr|-j|netns|rule))\b'
  condition: 1 of selection* and not filter_scripts
falsepositives:
  - Ordinary use
level: informational
---
title: Burst of Linux discovery commands
id: 37d3f92b-9cd6-4aaf-9c44-d3fdfa6fed0b
status: test
description: >
  One user ran at least nine different discovery commands within a minute. Attackers survey a host
  right after gaining access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1082
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - question_about_host
  group-by:
    - dst_ip
    - User
  timespan: 1m
  condition:
    field: Image
    gte: 9
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Inventory tools and support scripts
level: medium
---
title: Search for SUID binaries or capabilities
id: 3c89bc98-f8cd-44d3-a9d2-d6c1a8de59de
status: test
description: >
  A command searched the whole file system for SUID programs or file capabilities. Attackers look
  for them to escalate privileges.
author: Watchfire
date: 2026-12-22
tags:
  - attack.discovery
  - attack.t1083
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_find:
    CommandLine|re: 'find\s+/\s[^;&|]*-perm\s+["'']?[-/]?(\+|u=s|g=s|[246]000|0?4000|u\+s)'
  selection_rights:
    CommandLine|re: 'getcap\s+(-\w+\s+)*-r\s+/(\s|$)'
  filter_check:
    - CommandLine|contains:
        - '-xdev'
        - '-fstype'
      User: root
    - CommandLine|contains:
        - '-xdev'
        - '-fstype'
      uid: 0
  condition: 1 of selection_* and not filter_check
falsepositives:
  - Compliance checks
level: medium
