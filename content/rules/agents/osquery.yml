# Rows that osquery added to the results of a scheduled query. Query names are chosen by the site,
# so the rules recognize most tables by their columns. A counter of 0 marks the first run, which
# lists everything that already exists.
title: osquery found a known malware artifact
id: 1f7ea1bd-bdda-5879-b023-c34464aa650e
status: test
description: >
  A query of osquery's attack or rootkit packs returned a row. These queries look for the files and
  settings of specific malware.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    query_name|re: '(?i)^pack.(osx-attacks|windows-attacks|ossec.rootkit).'
  condition: selection
falsepositives:
  - Legitimate files with the same path
level: high
---
title: osquery found a YARA match
id: 8efd7a7d-8200-59e1-b190-c308ab6d0fa2
status: test
description: >
  A file matched one of the site's YARA signatures.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.matches|re: .
    columns.count|re: '^[1-9]'
  condition: selection
falsepositives:
  - Broad signatures
level: medium
---
title: osquery found a second account with UID 0
id: 06c650ba-c63a-52a9-9438-2b227f80fe5b
status: test
description: >
  An account other than root has user ID 0, and therefore all rights. Attackers add such accounts as
  backdoors.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.uid: '0'
    columns.username|exists: true
    columns.shell|startswith: /
  filter_root:
    columns.username:
      - root
      - toor
  condition: selection and not filter_root
falsepositives:
  - Emergency accounts
level: high
---
title: osquery found a new authorized SSH key
id: 6fbb0de1-c853-58a4-b4ba-713164d459c4
status: test
description: >
  A key was added to an authorized_keys file. Attackers add keys to keep access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.key_file|contains: authorized_keys
  filter_first_run:
    counter: 0
  condition: selection and not filter_first_run
falsepositives:
  - Users and configuration management that add keys
level: low
---
title: osquery found a cron job that downloads or hides code
id: 5c2fd58d-d57a-58b2-9a7f-83769c57086e
status: test
description: >
  A cron job pipes a download or decoded text into a shell, opens a raw connection or runs from a
  temporary directory. Miners and backdoors persist in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1053.003
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.minute|exists: true
    columns.command|re: '(curl|wget|base64) .*\| *(ba|da)?sh|/dev/tcp/|(^|[;&] *|sh +)(/var)?/(tmp|dev/shm)/'
  condition: selection
falsepositives:
  - Update scripts that pipe a download into a shell
level: medium
---
title: osquery found a process whose temporary executable was deleted
id: 8beb75b0-6989-5fcf-bfb8-165d8272ef35
status: test
description: >
  A running process was started from a temporary directory or from memory, and its file no longer
  exists. Malware deletes itself to avoid analysis.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070.004
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.on_disk: '0'
    columns.path|startswith:
      - /tmp/
      - /var/tmp/
      - /dev/shm/
      - '/memfd:'
  condition: selection
falsepositives:
  - Installers and test runs
level: medium
---
title: osquery found a reverse shell
id: 364fd983-51f8-5320-ad7e-7e77e285ed8b
status: test
description: >
  The standard input or output of a shell is a network connection. This gives a remote party
  interactive control.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.hostile
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.name:
      - sh
      - bash
      - dash
      - zsh
      - ash
    columns.fd:
      - '0'
      - '1'
    columns.remote_port|re: '^[1-9]'
  condition: selection
falsepositives:
  - Services that inetd starts as shell scripts
level: high
---
title: osquery found a preloaded library in a writable directory
id: b924f214-ca3d-56a0-ab31-14be779931d0
status: test
description: >
  A process preloads a library from a temporary or hidden path. Rootkits use this to hide files and
  steal passwords.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1574.006
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.key:
      - LD_PRELOAD
      - DYLD_INSERT_LIBRARIES
    columns.value|re: '/(tmp|dev/shm)/|/\.[^/]+$'
  condition: selection
falsepositives:
  - Debugging and profiling
level: medium
---
title: osquery found a setuid shell or interpreter
id: d8824951-d548-5bac-a984-b0069e57fe1f
status: test
description: >
  A shell, an interpreter or a file in a temporary directory has the setuid bit. Any local user can
  become its owner.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.001
  - watchfire.hostile
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.permissions:
      - S
      - SG
    columns.path|re: '/((ba|da|z)?sh|python[0-9.]*|perl|find|vim?|env)$|^(/var)?/(tmp|dev/shm)/'
  condition: selection
falsepositives:
  - Training systems
level: high
---
title: osquery found a new sudo rule without a password
id: b5560e63-7718-51e2-98c8-11b652ad5570
status: test
description: >
  A new sudoers entry allows every command without a password. Attackers add one to keep root
  access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1548.003
  - watchfire.dual-use
logsource:
  product: osquery
detection:
  selection:
    action: added
    columns.rule_details|re: 'NOPASSWD: *ALL'
  filter_first_run:
    counter: 0
  condition: selection and not filter_first_run
falsepositives:
  - Provisioning of automation accounts
level: low
