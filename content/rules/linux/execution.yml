# Execution: web shells, reverse shells, interpreter one-liners, programs in world-writable
# directories, and miners.
title: 'Possible web shell: discovery command run by a Linux service'
id: 121cc308-04f5-42d0-b6a5-aa4bbdf93b57
status: test
description: >
  A web server or database ran a command such as whoami or id. This is typically the first step
  after remote code execution.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  asked:
    Image|endswith:
      - /whoami
      - /id
      - /w
      - /who
      - /last
      - /ifconfig
      - /arp
      - /lastlog
      - /netstat
  asked_by_shell:
    CommandLine|re: '(^|[;&|(\s])(whoami|id|uname -a|cat /etc/passwd|ifconfig|ip a(ddr)?|netstat -\w+)\s*([;&|)]|2>|$)'
  by_service:
    ParentImage|endswith:
      - /apache2
      - /httpd
      - /nginx
      - /lighttpd
      - /caddy
      - /java
      - /node
      - /postgres
      - /mysqld
      - /mariadbd
      - /mongod
      - /redis-server
      - /memcached
      - /named
      - /exim4
      - /smbd
      - /vsftpd
      - /tomcat
  by_php:
    ParentImage|contains: /php
  as_service:
    User:
      - www-data
      - apache
      - nginx
      - http
      - httpd
      - tomcat
      - mysql
      - postgres
      - redis
      - mongodb
      - confluence
      - jira
      - elasticsearch
      - solr
      - nobody
  as_web_server:
    uid:
      - 33
      - 48
  filter_own:
    CommandLine|re: '^([a-z/]*sh -c )?[a-z/]*id( -[ugn]+)+( [a-z0-9_-]+)?$'
  filter_person:
    auid|re: '^\d{1,6}$'
  filter_by_sudo:
    log: sudo
  filter_sudo:
    ParentImage|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/,
      /sbin/, /lib/, /snap/]
    ParentImage|endswith:
      - /sudo
      - /su
      - /runuser
  condition: (asked or asked_by_shell) and (by_service or by_php or as_service or as_web_server) and not 1 of filter_*
falsepositives:
  - Service startup scripts that check their account
level: medium
---
title: Web server or database ran a download or network command on Linux
id: a191f3e8-26b3-4f39-b2ab-a863f5af36c4
status: test
description: >
  A web server or database ran a command that downloads, decodes or connects out. Exploits fetch
  their payload in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  what:
    CommandLine|re: '(/dev/(tcp|udp)/|base64\s+(-d|--decode)|chmod\s+(\+x|[0-7]*7[0-7]*)\s+\S*/?(tmp|dev/shm)|(curl|wget)\s.*(/tmp/|/dev/shm/|\|\s*(ba|da)?sh\b))'
  by_service:
    ParentImage|endswith:
      - /apache2
      - /httpd
      - /nginx
      - /lighttpd
      - /caddy
      - /java
      - /node
      - /postgres
      - /mysqld
      - /mariadbd
      - /mongod
      - /redis-server
      - /memcached
      - /named
      - /exim4
      - /smbd
      - /vsftpd
      - /tomcat
  by_php:
    ParentImage|contains: /php
  as_service:
    User:
      - www-data
      - apache
      - nginx
      - http
      - httpd
      - tomcat
      - mysql
      - postgres
      - redis
      - mongodb
      - confluence
      - jira
      - elasticsearch
      - solr
      - nobody
  as_web_server:
    uid:
      - 33
      - 48
  condition: what and (by_service or by_php or as_service or as_web_server)
falsepositives:
  - Build server jobs
level: high
---
title: Linux reverse shell
id: c2e101b0-92b6-4437-b658-fe34610cbaf1
status: test
description: >
  A command attached a shell to a network connection, which gives a remote attacker interactive
  control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection_bash:
    CommandLine|contains:
      - /dev/tcp/
      - /dev/udp/
    CommandLine|re: '(sh\s+(-l\s+)?-i|0>&1|0<&\d|<&\d+\s+>&\d+|\|\s*/?(\S*/)?(ba|da|z|k)?sh\b|while read .*<&)'
  selection_netcat:
    CommandLine|re: '\b(nc|ncat|netcat|nc\.traditional)\b.*\s(-\w*[ec]|--exec|--sh-exec)[ =]\S*(sh|python\d?|cmd)\b'
  selection_pipe:
    CommandLine|re: '(mkfifo|mknod)\s.*\b(nc|ncat|netcat|telnet|openssl\s+s_client)\b.*'
    CommandLine|contains:
      - /sh
      - /bash
      - 'sh -i'
  selection_socat:
    Image|endswith: /socat
    CommandLine|re: '(?i)(exec|system):["'']?\S*(ba|da)?sh'
  selection_telnet:
    CommandLine|re: 'telnet\s+\S+\s+\d+\s*\|\s*(/bin/)?(ba)?sh'
  condition: 1 of selection_*
falsepositives:
  - Security training and authorized penetration tests
level: high
---
title: Reverse shell through a script interpreter
id: 2f8b0792-a0e5-48ca-9b69-a5e0ea492099
status: test
description: >
  Python, Perl, Ruby, PHP or a similar interpreter ran a one-liner that opens a socket and starts a
  shell.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection_python:
    CommandLine|contains|all:
      - python
      - socket
    CommandLine|contains:
      - subprocess
      - pty.spawn
      - os.dup2
      - /bin/sh
      - /bin/bash
  selection_perl:
    CommandLine|re: 'perl\b.*\s-\w*e\b.*(socket|INET).*(exec|system|fdopen)'
  selection_ruby:
    CommandLine|re: 'ruby\b.*(-rsocket|TCPSocket).*(exec|popen|spawn|dup)'
  selection_php:
    CommandLine|re: 'php\d*(\.\d)?\b.*\s-r\b.*fsockopen.*(exec|system|popen|proc_open)'
  selection_others:
    CommandLine|re: '(awk\b.*/inet/(tcp|udp)/|lua\b.*socket.*(execute|popen)|node\b.*-e.*(net\.|require\(.net).*(spawn|exec))'
  condition: 1 of selection_*
falsepositives:
  - Security training and authorized penetration tests
level: high
---
title: 'Possible reverse shell: shell connected to a public address'
id: a49bd940-d6d2-4e36-abb4-b0fc4fb1ce4a
status: test
description: >
  A shell process itself opened a connection to a public address. Shells rarely do this except as a
  reverse shell.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.dual-use
logsource:
  product: linux
  category: network_connection
detection:
  selection:
    Image|endswith:
      - /bash
      - /dash
      - /sh
      - /zsh
      - /ksh
  filter_inside:
    DestinationIp|cidr:
      - 127.0.0.0/8
      - 10.0.0.0/8
      - 172.16.0.0/12
      - 192.168.0.0/16
      - 169.254.0.0/16
      - 100.64.0.0/10
      - 0.0.0.0/8
      - ::1/128
      - fc00::/7
      - fe80::/10
  condition: selection and not filter_inside
falsepositives:
  - Scripts that check external services
level: medium
---
title: Shell upgraded to an interactive TTY
id: 875ad24f-7e6b-4c59-becd-8879f639dde4
status: test
description: >
  A command used pty.spawn or script to obtain a terminal. Attackers do this to make a reverse shell
  usable.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.006
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    - CommandLine|contains: pty.spawn(
    - CommandLine|re: '\bscript\s.*(-qc\s+\S*sh|\S*sh\s.*)\s/dev/null$'
  condition: selection
falsepositives:
  - Scripts that wrap programs which require a terminal
level: medium
---
title: Encoded command decoded and executed on Linux
id: cf5590de-c18d-4d04-8e11-8f3e58179ddd
status: test
description: >
  A command line decoded Base64 or hex data and ran it. Encoding hides commands from reviewers and
  simple searches.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1140
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_pipe:
    CommandLine|re: '(base64\s+(-d|-D|--decode|-di)|base32\s+-d|xxd\s+-\w*r|openssl\s+enc\s.*-d).*\|\s*(sudo\s+)?(\S*/)?((ba|da|z|k)?sh|python\d?|perl|php)\b'
  selection_substituted:
    CommandLine|re: '((ba|da|z)?sh\s+-c|eval)\s.*(\$\(|`|<\().*base64\s+(-d|--decode)'
  selection_file:
    CommandLine|re: '(base64\s+(-d|--decode)|xxd\s+-\w*r).*>\s*(/tmp/|/var/tmp/|/dev/shm/)\S+.*chmod\s'
  selection_python:
    CommandLine|re: 'python\S*\s+-c\s.*exec\(.*(b64decode|fromhex|zlib\.decompress)'
  condition: 1 of selection_*
falsepositives:
  - Deployment tools that encode scripts
level: medium
---
title: Script downloaded from an IP address and piped to a shell
id: ba9aaed8-121d-487d-a146-5f181be8bcaa
status: test
description: >
  Curl or wget fetched a script from a bare IP address and piped it to an interpreter. Botnets and
  miners install themselves in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1059.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(curl|wget)\s.*(https?://)?\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}[:/].*\|\s*(sudo\s+)?(\S*/)?((ba|da|z|k)?sh|python\d?|perl)\b'
  filter_inside:
    CommandLine|re: >-
      (?x) ^([a-z/]*sh\ -c\ ["']?)?(curl|wget)(\ -[A-Za-z-]*)*\ (https?://)?
      (10|127|192\.168|172\.(1[6-9]|2[0-9]|3[01]))\.[0-9.:]+/[A-Za-z0-9_./-]*
      \ *\|\ *(sudo\ )?[a-z0-9/]+["']?$
  condition: selection and not filter_inside
falsepositives:
  - Provisioning from an in-house server with a public address
level: medium
---
title: Download to /dev/shm or a hidden temporary directory
id: bb3788f7-a305-4079-88b1-7f25ae875af9
status: test
description: >
  A download tool wrote a file to /dev/shm or a hidden temporary directory. Attackers stage their
  tools there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /curl
      - /wget
      - /fetch
      - /aria2c
      - /scp
      - /tftp
      - /ftpget
    CommandLine|re: '(\s|=)(/dev/shm/|/run/shm/|/tmp/\.|/var/tmp/\.|/var/run/\.)'
  condition: selection
falsepositives:
  - Scripts that keep temporary files in memory
level: medium
---
title: File downloaded, made executable and run
id: fe9917a3-8add-400f-82f8-169c79229fb6
status: test
description: >
  One command line downloaded a file, made it executable and started it. This is a common dropper
  pattern.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1105
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(curl|wget|tftp|ftpget)\s.*chmod\s+(\S*\+x|0?[0-7]*[157][0-7]*)\s.*[;&]\s*(\./|/tmp/|/var/tmp/|/dev/shm/|nohup|sh\s)'
  condition: selection
falsepositives:
  - Installers of developer tools
level: medium
---
title: Execution from /dev/shm or a hidden temporary directory
id: fd005cb8-95a1-41f0-a479-08cf882051c7
status: test
description: >
  A program or script ran from /dev/shm or a hidden temporary directory. Malware hides there.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    - Image|startswith:
        - /dev/shm/
        - /run/shm/
        - /dev/mqueue/
    - Image|re: '^/(tmp|var/tmp|var/run|run/lock)/(.*/)?\.[^/]'
    - CommandLine|re: '^(\S*/)?((ba|da|z)?sh|python\d?|perl)\s+(/dev/shm/|/tmp/\.|/var/tmp/\.)'
  # "Execution from /tmp or /var/tmp" reports these, because anyone can create such a directory.
  filter_own:
    Image|re: >-
      (?x) ^(/var)?/tmp/(\.mount_[^/]+/|(.*/)?\.(ansible[^/]*/tmp|cache/[^/]+/[^/]+|
      cargo/(bin|registry|git)|npm/_[a-z]+)/)
  condition: selection and not filter_own
falsepositives:
  - Browsers and databases that unpack themselves there
level: high
---
title: Execution from /tmp or /var/tmp
id: 8c07aa25-97a5-411c-aa58-f3006dddb05f
status: test
description: >
  A program ran from a world-writable temporary directory, where attackers often drop their tools.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|startswith:
      - /tmp/
      - /var/tmp/
  filter_own:
    ParentImage: [/usr/bin/dpkg, /usr/bin/rpm, /usr/bin/cargo, /usr/bin/go, '/usr/lib/go*/bin/go',
      /usr/local/go/bin/go]
  condition: selection and not filter_own
falsepositives:
  - Installers and software builds
level: low
---
title: Fileless execution on Linux
id: 1e04e166-26c9-4456-88c0-b20448a9a113
status: test
description: >
  A program ran from a memory file descriptor or a deleted file. This leaves nothing on disk to
  scan.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1620
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    - Image|startswith:
        - '/memfd:'
        - 'memfd:'
    - Image|re: '^/proc/(self|\d+)/fd/\d+$'
    - exe|startswith: '/memfd:'
    - Image|endswith: ' (deleted)'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_containers:
    - Image|contains:
        - 'memfd:runc_cloned:/proc/self/exe'
        - 'memfd:crun_cloned:/proc/self/exe'
    - exe|contains:
        - 'memfd:runc_cloned:/proc/self/exe'
        - 'memfd:crun_cloned:/proc/self/exe'
  filter_updated:
    Image|re: '^/(usr/|opt/|snap/).* \(deleted\)$'
  runtime:
    - User: root
    - euid: 0
    - ParentImage: ['/usr/bin/runc', '/usr/sbin/runc', '/usr/bin/conmon', '/usr/bin/podman',
        '/usr/bin/containerd-shim-runc-v2']
    - window.first_seen.parent|lt: 2
  condition: selection and not filter_updated and not (filter_containers and runtime)
falsepositives:
  - Container runtimes that copy themselves into memory
level: high
---
title: Fileless program named like a container runtime
id: 1b62148a-6e84-4237-a0ed-4f0d7438d0ec
status: test
description: >
  A program ran from memory under the name that runc and crun give their copies, but the log does
  not show a container runtime as its parent. A program can choose that name freely.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1620
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    - Image|contains:
        - 'memfd:runc_cloned:/proc/self/exe'
        - 'memfd:crun_cloned:/proc/self/exe'
    - exe|contains:
        - 'memfd:runc_cloned:/proc/self/exe'
        - 'memfd:crun_cloned:/proc/self/exe'
  filter_runtime:
    ParentImage: [/usr/bin/runc, /usr/sbin/runc, /usr/bin/conmon, /usr/bin/podman,
      /usr/bin/containerd-shim-runc-v2, '/usr/local/*bin/runc',
      /usr/local/bin/containerd-shim-runc-v2]
  condition: selection and not filter_runtime
falsepositives:
  - Container hosts whose audit records do not name the parent
level: low
---
title: Cryptominer executed on Linux
id: 85bf6bb3-8e41-4349-a288-2a60e45d8c23
status: test
description: >
  A known miner ran, or a command line names a mining pool or option. Mining usually means that the
  host is compromised.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1496.001
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection_options:
    CommandLine|contains:
      - stratum+tcp://
      - stratum+ssl://
      - stratum2+tcp://
      - '--donate-level'
      - '--randomx'
      - '--nicehash'
      - '--cpu-max-threads-hint'
      - '--algo=rx'
      - '-a cryptonight'
      - 'pool.minexmr'
      - 'supportxmr.com'
      - 'nanopool.org'
  selection_program:
    Image|endswith:
      - /xmrig
      - /minerd
      - /cpuminer
      - /kinsing
      - /kdevtmpfsi
      - /t-rex
      - /nbminer
      - /ethminer
  condition: 1 of selection_*
falsepositives:
  - Authorized mining
level: high
