# Container escapes and theft of Kubernetes credentials.
title: Container escape through release_agent or core_pattern
id: 32b71214-7db6-49d4-86da-690cf47d4c4a
status: test
description: >
  A kernel setting that names a program to run as root on the host was written. Privileged
  containers can escape in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_command:
    CommandLine|re: '(>|tee|echo.*)\s*\S*(/release_agent|/proc/sys/kernel/(core_pattern|modprobe|hotplug)|/sys/kernel/uevent_helper|/proc/sys/fs/binfmt_misc/register)'
  selection_written:
    TargetFilename|endswith:
      - /release_agent
      - /sys/kernel/uevent_helper
      - /proc/sys/kernel/modprobe
  filter_system:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/, /usr/share/apport/]
    Image|endswith: [/systemd, /systemd-sysctl, /systemd-binfmt, /sysctl, /apport, /update-binfmts]
  condition: 1 of selection_* and not filter_system
falsepositives:
  - Containers that register emulators for other CPU architectures
level: high
---
title: Container escape with nsenter or chroot
id: 8cdfd986-da54-4510-a8e5-128d9db6a8bc
status: test
description: >
  A command opened a shell in the host's namespaces or root file system. From inside a container,
  this gives control of the host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_enter:
    CommandLine|re: 'nsenter\s.*(-t\s*1\b|--target[ =]1\b|/proc/1/ns/mnt).*\s(\S*/)?(ba|da|z|a)?sh\b'
  selection_root:
    CommandLine|re: '(^|[\s;&|/])chroot\s+/?(host|hostfs|rootfs|mnt/host|hostroot|host-root|proc/1/root)/?(\s+(\S*/)?(ba|da|z|a)?sh\b|\s*$)'
  condition: 1 of selection_*
falsepositives:
  - Cluster administrators who debug a node through a container
level: medium
---
title: Container started with the host's root file system mounted
id: 88f6b9d0-7260-4e83-bc57-555d4a76f012
status: test
description: >
  A container was started with the host's root file system mounted, and ran a shell or chroot. This
  gives root access to the host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(docker|podman|nerdctl|ctr)\s.*(-v|--volume|--mount)[ =]["'']?/:/\S+.*\s(chroot|(ba|da|a)?sh|cat /\S*/etc/shadow)\b'
  condition: selection
falsepositives:
  - Host repair through a container
level: high
---
title: Privileged container started
id: 73e0a6ff-989c-4862-bcdb-1f8e2e2e1170
status: test
description: >
  A container was started with --privileged or equivalent capabilities. Such a container can take
  over its host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1610
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(docker|podman|nerdctl)\s+(container\s+)?(run|create)\s.*(--privileged|--cap-add[ =](ALL|SYS_ADMIN|SYS_MODULE|SYS_PTRACE)|--security-opt[ =]apparmor[=:]unconfined)'
  condition: selection
falsepositives:
  - Monitoring, storage and build containers
level: low
---
title: Direct access to the Docker socket
id: ce881fa7-616a-4c87-a36b-420b856b86a8
status: test
description: >
  A generic tool such as curl accessed a container runtime's socket. A container with access to the
  socket can start a privileged container and escape.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(curl|wget|nc|socat)\s.*(docker|containerd|podman|crio)\.sock'
  condition: selection
falsepositives:
  - Monitoring scripts that do not use the Docker client
level: low
---
title: Container runtime binary overwritten (CVE-2019-5736)
id: 06701108-dc6e-402e-8409-52d4ec960ac7
status: test
description: >
  The runc binary or a similar runtime was written by a program other than a package manager. This
  exploit gives root on the host when the next container starts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - /bin/runc
      - /sbin/runc
      - /bin/docker-runc
      - /bin/crun
      - /bin/containerd-shim-runc-v2
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith:
      - /dpkg
      - /rpm
      - /dnf
      - /yum
      - /snapd
  condition: selection and not filter_packages
falsepositives:
  - Installers that do not use a package manager
level: high
---
title: Kubernetes service account token read by a shell command
id: fd0dfdc7-c668-4d22-806c-e46016584305
status: test
description: >
  A command read or sent a pod's service account token. Attackers use the token to access the
  Kubernetes API.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /cat
      - /curl
      - /wget
      - /cp
      - /head
      - /base64
      - /bash
      - /dash
      - /sh
      - /busybox
    CommandLine|contains: secrets/kubernetes.io/serviceaccount
  condition: selection
falsepositives:
  - Container startup scripts that query the cluster
level: low
---
title: Kubernetes secrets dumped with kubectl
id: 5b5bf3a0-31e1-41c9-80ec-ea14151aba93
status: test
description: >
  A command printed the contents of Kubernetes secrets or listed them in all namespaces. Secrets
  hold credentials for other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(kubectl|oc)\s.*get\s+secrets?\b.*(-A\b|--all-namespaces|-o[ =]?(yaml|json))'
  condition: selection
falsepositives:
  - Cluster administrators and backups
level: low
