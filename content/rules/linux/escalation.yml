# Privilege escalation: SUID programs, capabilities, sudo abuse and known exploits.
title: SUID bit set on a shell or suspicious file
id: 4a9206d2-166e-41b3-ab5d-20a46942272d
status: test
description: >
  The SUID or SGID bit was set on a shell, an interpreter or a file in a temporary directory. This
  creates a lasting route to root.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: 'chmod\s+(-\S+\s+)*([ugoa]*\+\w*s\w*|[246][0-7]{3}|0[246][0-7]{3})\s+([^\s;&|]+\s+)*(/tmp/|/var/tmp/|/dev/shm/|/home/|\./|\S*/(ba|da|z|k)?sh\b|\S*/(find|vim?|nano|python\S*|perl|cp|less|awk|env|nmap|busybox)\b)'
  filter_folder:
    CommandLine|re: '^[a-z/]*chmod +(-[A-Za-z]+ +)*(g\+s|2[0-7]{3}) [^;&|`$\n]*$'
  condition: selection and not filter_folder
falsepositives:
  - Unlikely
level: high
---
title: Dangerous Linux capability granted with setcap
id: e89b77f1-ffae-429c-b026-048eba4a44cf
status: test
description: >
  A program was given a root-equivalent capability, such as cap_setuid or cap_sys_admin. This can
  serve as a backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith: /setcap
    CommandLine|contains:
      - cap_setuid
      - cap_sys_admin
      - cap_dac_override
      - cap_dac_read_search
      - cap_sys_ptrace
      - cap_sys_module
      - cap_chown
      - 'all+ep'
      - 'all=ep'
      - ' =ep '
  condition: selection
falsepositives:
  - Backup programs that run without root
level: medium
---
title: Shell started in privileged mode (-p)
id: a114d659-42d7-408e-8fc4-e3a8aaf3b3fe
status: test
description: >
  A shell was started with -p, which retains the effective user ID. This is how a SUID backdoor
  shell is used.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '^(\S*/)?(\.?\w*sh|rootbash|suid\w*) -p$'
  condition: selection
falsepositives:
  - Deliberate use of the option
level: medium
---
title: PwnKit exploitation (CVE-2021-4034)
id: 39690fa0-f394-49dd-a562-9209713061b4
status: test
description: >
  Pkexec ran without arguments or logged an environment error that is typical of the PwnKit exploit,
  which gives root.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.hostile
logsource:
  product: linux
detection:
  selection_message:
    log: pkexec
    message|contains:
      - The value for the SHELL variable was not found
      - contains suscipious content
      - contains suspicious content
  selection_record:
    type: EXECVE
    exe|endswith: /pkexec
    argc: 0
  condition: 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Sudo vulnerability exploitation
id: 9d8e3cec-bea5-44b3-9312-dab61b7c5083
status: test
description: >
  Sudo was invoked in a way that matches an exploit for root access: CVE-2019-14287, CVE-2021-3156,
  CVE-2023-22809 or CVE-2025-32463.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.hostile
logsource:
  product: linux
detection:
  selection_number:
    - USER:
        - '#-1'
        - '#4294967295'
    - CommandLine|re: 'sudo\s.*-u\s*["'']?#(-1|4294967295)'
  selection_backslash:
    CommandLine|re: 'sudoedit\s+(-\w+\s+)*-\w*s\w*\s.*\\\s*$'
  selection_editor:
    CommandLine|re: '(EDITOR|VISUAL)=["'']?\S+\s+--\s+/\S+.*sudoedit'
  selection_folder:
    CommandLine|re: 'sudo\s+(-\w+\s+)*(-R|--chroot)[ =]\S+\s+\S+'
  condition: 1 of selection_*
falsepositives:
  - Permitted use of sudo's chroot option
level: high
---
title: OverlayFS privilege escalation exploit
id: dcf47509-e5d0-4705-9e9b-a7860e3ccb6c
status: test
description: >
  One command line combined unshare, an overlay mount and setcap. On vulnerable kernels this gives
  root (CVE-2021-3493, CVE-2023-2640).
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|contains|all:
      - unshare
      - overlay
      - setcap
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Linux privilege escalation tool executed
id: d703bc1d-916e-4050-a4d8-14f3fc50f22b
status: test
description: >
  A known enumeration tool or exploit, such as LinPEAS or Dirty Pipe, was run. An attacker with a
  shell is looking for root access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1068
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(?i)(linpeas|linenum|linux-exploit-suggester|linux-smart-enumeration|\blse\.sh|\bles\d?\.sh|\bpspy(32|64)|dirty_?(cow|pipe|frag|cred)|pwnkit|traitor-amd64|\bdeepce|unix-privesc-check|gtfonow|sudo_killer|peirates|\bcdk_linux)'
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith:
      - /apt-get
      - /dpkg
      - /grep
  condition: selection and not filter_packages
falsepositives:
  - Authorized penetration tests
level: high
---
title: Shell escape from a privileged program (GTFOBins)
id: f49e3f7b-9d13-46be-92a3-1fbed3fe28b7
status: test
description: >
  A utility such as find, tar or awk was made to start a shell. Under sudo or SUID, that shell runs
  as root.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.003
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(--checkpoint-action=exec|:\s*!\s*/?(bin/)?(ba)?sh|system\(["'']+/?(bin/)?(ba)?sh|-exec\s+/?(bin/)?(ba|da)?sh(\s+-p)?\s*(\\?;|\+)|os\.(setuid|execl)\(.*(/sh|/bash)|--eval=.*exec.*/sh|GTFO|apt(-get)?\s.*Pre-Invoke::?=)'
  condition: selection
falsepositives:
  - Security training
level: medium
---
title: Process injection with ptrace
id: 3f2e7596-3680-40cf-a16d-4811be3d9cd4
status: test
description: >
  A program wrote to the memory or registers of another process. Attackers inject code into services
  in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1055.008
  - watchfire.dual-use
logsource:
  product: linux
  service: auditd
detection:
  selection:
    SYSCALL: ptrace
    success: 'yes'
    a0:
      - '4'
      - '5'
      - 'd'
  filter_debuggers:
    exe|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    exe|endswith: [/gdb, /strace, /ltrace, /lldb, /lldb-server, /gdbserver, /criu, /dlv, /rr, /perf]
  condition: selection and not filter_debuggers
falsepositives:
  - Renamed debuggers and crash reporters
level: medium
---
title: Linux service account became another user with su
id: 340dd3f1-e0b5-4abe-a266-56ae03a9165a
status: test
description: >
  The account of a web server, database or similar service became a user or root with su. Services
  do not know passwords, so an intruder probably controls the service and has found one.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1078.003
  - watchfire.hostile
logsource:
  product: linux
detection:
  selection_audit:
    type: USER_START
    exe|endswith: /su
    res: success
    uid|re: '^([1-9]\d{0,2}|65534)$'
    auid: [4294967295, -1, unset] # no person's logon started the process
  su:
    log: su
  # Administrators work in the shells of accounts such as postgres, and syslog has no login UID to
  # tell them apart. These accounts normally have no shell.
  caller_name:
    message|re: >-
      (?x) (^Successful\ su\ for\ \S+\ by|^\(to\ \S+\)|session\ opened\ for\ user\ \S+\ by)\s
      (www-data|wwwrun|apache|nginx|httpd?|tomcat\d*|mysql|redis|mongodb?|memcached?|
      elasticsearch|solr|nobody)(\ on\ |\(uid=[1-9]|$)
  caller_web_server:
    message|re: 'session opened for user \S+ by \(uid=(33|48)\)$'
  condition: selection_audit or (su and 1 of caller_*)
falsepositives:
  - A web console that checks passwords with su
level: high
