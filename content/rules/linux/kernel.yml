# Kernel modules, eBPF programs and kernel hardening settings.
title: Kernel module loaded from a suspicious directory
id: 02cc39b5-d6a6-4b01-99f7-ad25cef03664
status: test
description: >
  A kernel module was loaded from a home, web or temporary directory instead of /lib/modules. It may
  be a rootkit.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.006
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(insmod|modprobe|kmod)\s([^;&|]*[\s=])?(/tmp/|/var/tmp/|/dev/shm/|/home/|/root/|/var/www/)\S*'
  condition: selection
falsepositives:
  - Driver development
level: high
---
title: Kernel module loaded with insmod
id: 1194dc88-e0d0-4e48-a09d-242d6dc4a88f
status: test
description: >
  A kernel module was loaded by file path instead of by name. Rootkits are usually installed in this
  way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.006
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    - Image|endswith: /insmod
    - CommandLine|re: '^(\S*/)?insmod\s'
  condition: selection
falsepositives:
  - Drivers that are built on the host
level: low
---
title: Kernel module loaded by an unusual program
id: 1cefda3f-05dd-420a-9fbd-a5568f1b8afe
status: test
description: >
  A program other than the module tools asked the kernel to load a module. Rootkits bring their own
  loaders.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1547.006
  - watchfire.dual-use
logsource:
  product: linux
  service: auditd
detection:
  selection:
    SYSCALL:
      - init_module
      - finit_module
    success: 'yes'
  filter_tools:
    exe|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    exe|endswith: [/kmod, /modprobe, /insmod, /busybox, /systemd, /systemd-udevd,
      /systemd-modules-load, /udevadm]
  condition: selection and not filter_tools
falsepositives:
  - Security agents with their own modules
level: high
---
title: Possible eBPF rootkit loaded
id: 157657a6-1fc2-469f-965a-b56ec4a93035
status: test
description: >
  An eBPF program that can write to process memory was loaded, or one was loaded from a
  user-writable directory. Rootkits use eBPF to falsify the output of system tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1014
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection:
    - message|contains: bpf_probe_write_user
    - CommandLine|re: 'bpftool\s+prog\s+load(all)?\s+(/tmp/|/var/tmp/|/dev/shm/|/home/|/root/)'
  condition: selection
falsepositives:
  - Tracing tools
level: high
---
title: Linux kernel hardening disabled
id: 64d45df8-d726-40e2-9adf-32800c99a0c0
status: test
description: >
  A protection such as ASLR or the ptrace restriction was turned off, which makes exploitation
  easier.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_sysctl:
    CommandLine|re: '(randomize_va_space|yama[./]ptrace_scope|kptr_restrict|dmesg_restrict|mmap_min_addr|protected_symlinks|protected_hardlinks|unprivileged_bpf_disabled)\s*=\s*["'']?0'
  selection_written:
    CommandLine|re: 'echo\s+["'']?0["'']?\s*(>|\|\s*(sudo\s+)?tee)\s*/proc/sys/(kernel|vm|fs)/(randomize_va_space|yama/ptrace_scope|kptr_restrict|mmap_min_addr|protected_\w+links)'
  condition: 1 of selection_*
falsepositives:
  - Debugging
level: medium
