# Theft of passwords, keys and tokens from a Linux host.
title: Password hashes read from /etc/shadow
id: 3d8acc64-a7dc-4bc7-8424-0c53949de216
status: test
description: >
  A command read or copied the shadow file. Attackers crack its password hashes offline.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.008
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_reading:
    Image|endswith:
      - /cat
      - /tac
      - /cp
      - /mv
      - /less
      - /more
      - /head
      - /tail
      - /nl
      - /strings
      - /xxd
      - /od
      - /hexdump
      - /base64
      - /scp
      - /rsync
      - /curl
      - /wget
      - /nc
      - /ncat
      - /tar
      - /zip
      - /dd
      - /vi
      - /vim
      - /nano
    CommandLine|re: '(\s|=|@|<)/etc/g?shadow-?([\s;&|"]|$)'
  selection_shell:
    CommandLine|re: '(^|[\s;&|/])(cat|tac|cp|head|tail|less|base64|xxd|scp|curl)\s+([^\s;&|]+\s+)*@?/etc/shadow-?([\s;&|"]|$)'
  selection_tools:
    CommandLine|re: '(^|[\s;&|/])unshadow\s'
  filter_aside: # a backup to a protected directory
    CommandLine|re: >-
      (?x) ^(/usr)?(/bin/)?cp(\ -[apf]+)*\ /etc/g?shadow-?
      \ ((/etc/)?g?shadow\.bak|/(root|var/backups)(/[A-Za-z0-9_][A-Za-z0-9_.-]*)*/?)$
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Migration of accounts to another host
level: medium
---
title: /etc/shadow copied to /root or /var/backups
id: 94b1d596-12ed-5b39-b67d-547910f43102
status: test
description: >
  The shadow file was copied to /root or /var/backups. The copy contains all password hashes.
references:
  - T1003.008
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.008
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(^|[\s/])cp\s+(-\S+\s+)*/etc/g?shadow-?\s+/(root|var/backups)/\S*$'
  condition: selection
falsepositives:
  - Administrators preparing a change
level: low
---
title: SSH private key accessed
id: 21d4dde8-2aa0-4d7e-846a-12e26e8cec95
status: test
description: >
  A command read or copied an SSH private key. The key gives access to every host that trusts it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /cat
      - /tac
      - /cp
      - /mv
      - /less
      - /more
      - /head
      - /tail
      - /nl
      - /strings
      - /xxd
      - /od
      - /hexdump
      - /base64
      - /scp
      - /rsync
      - /curl
      - /wget
      - /nc
      - /ncat
      - /tar
      - /zip
      - /dd
      - /vi
      - /vim
      - /nano
    CommandLine|re: '(/\.ssh/id_(rsa|dsa|ecdsa|ed25519)|/etc/ssh/ssh_host_\w+_key)([\s;&|"]|$)'
  selection_folder:
    Image|endswith:
      - /tar
      - /zip
      - /scp
    CommandLine|re: '/\.ssh/?(\s|$)'
  filter_used:
    CommandLine|re: '(-i|--key|IdentityFile=)\s*\S*(id_\w+|_key)'
    Image|endswith:
      - /scp
      - /rsync
      - /curl
  condition: 1 of selection* and not filter_used
falsepositives:
  - Users who move to a new computer
level: medium
---
title: File search for keys and passwords on Linux
id: 2505c633-6ff9-4f64-967d-6090162125eb
status: test
description: >
  A command searched the file system for private keys or passwords. Attackers collect credentials to
  reach other systems.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_names:
    CommandLine|re: 'find\s+(/|/home|/root|~|/var|/etc|/opt)\s[^;&|]*-i?name\s+["'']?\*?(id_(rsa|dsa|ed25519)|\.pem|\.ppk|\.kdbx|\.p12|\.pfx|credentials|\.aws|wp-config|\.htpasswd|\.git-credentials|authorized_keys|\.env)'
  selection_content:
    CommandLine|re: 'grep\s+(-\S+\s+)*-?-\w*[rR]\w*\s+(.*\s)?["'']?(passw(or)?d|BEGIN \S* ?PRIVATE KEY|AKIA|api_?key|secret)\S*["'']?\s+(-\S+\s+)*(/|/home|/root|/var/www|/opt|/etc|/var)/?(\s|$)'
  condition: 1 of selection_*
falsepositives:
  - Administrators looking for a setting
  - Secret scanners
level: medium
---
title: Cloud or developer credentials file accessed
id: dcea5845-0bdd-4198-a22b-8e1dbd075fba
status: test
description: >
  A command read a file with credentials for a cloud, registry or database. Stolen tokens give
  access beyond this host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /cat
      - /tac
      - /cp
      - /mv
      - /less
      - /more
      - /head
      - /tail
      - /nl
      - /strings
      - /xxd
      - /od
      - /hexdump
      - /base64
      - /scp
      - /rsync
      - /curl
      - /wget
      - /nc
      - /ncat
      - /tar
      - /zip
      - /dd
      - /vi
      - /vim
      - /nano
    CommandLine|contains:
      - /.aws/credentials
      - /.config/gcloud/
      - /.azure/accessTokens
      - /.azure/msal_token
      - /.docker/config.json
      - /.git-credentials
      - /.netrc
      - /.pgpass
      - /.my.cnf
      - /etc/krb5.keytab
      - /etc/kubernetes/admin.conf
      - /.vault-token
  condition: selection
falsepositives:
  - Users who inspect their own configuration
level: low
---
title: Cloud instance credentials requested from the metadata service
id: c2556e5c-fe3e-4f9c-ab3a-d4d38d5c5674
status: test
description: >
  A command requested role credentials from the instance metadata service. Applications normally use
  an SDK, so a manual request suggests theft.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|contains:
      - 169.254.169.254/latest/meta-data/iam/security-credentials
      - 169.254.169.254/latest/meta-data/identity-credentials
      - 169.254.169.254/metadata/identity
      - metadata.google.internal/computeMetadata/v1/instance/service-accounts
      - 169.254.169.254/computeMetadata/v1/instance/service-accounts
      - 169.254.170.2/v2/credentials
      - 100.100.100.200/latest/meta-data/ram
  condition: selection
falsepositives:
  - Scripts that do not use a cloud SDK
level: medium
---
title: SSH agent hijacking
id: b0974a6f-d685-42ce-9fac-ed4dc67d3abc
status: test
description: >
  A command used an SSH agent socket by its explicit path. Root can use another user's unlocked keys
  in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1563.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: 'SSH_AUTH_SOCK=["'']?(/tmp/ssh-|/run/user/|/var/run/)\S+\s+(\S*/)?(ssh|scp|ssh-add|sftp|rsync)\b'
  condition: selection
falsepositives:
  - Scripts that use their own user's agent
level: medium
---
title: Credential dumping from Linux process memory
id: d7bfb448-a372-461b-9f1f-0b9db7969fbd
status: test
description: >
  A credential dumper such as MimiPenguin ran, or the memory of a process that handles passwords was
  read.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.007
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_tools:
    CommandLine|re: '(?i)(mimipenguin|lazagne|swapdigger|3snake|sshlooter|linikatz)'
  selection_memory:
    CommandLine|re: '(dd|cat|strings|xxd|grep|cp)\s[^;&|]*/proc/\d+/mem\b'
  selection_dump:
    CommandLine|re: '(gcore|gdb|procdump)\s[^;&|]*(sshd|ssh-agent|gpg-agent|gnome-keyring|sssd|vsftpd)'
  selection_trace:
    CommandLine|re: 'strace\s.*-p\s*.*(sshd|pgrep\s+\S*ssh|pidof\s+\S*ssh)'
  condition: 1 of selection_*
falsepositives:
  - Developers debugging these services
level: high
---
title: Keylogging on Linux
id: e11a0c09-5b34-4994-89fb-9fa5bb6e184e
status: test
description: >
  A program read keystrokes from an input device, which exposes typed passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1056.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '((cat|dd|xxd|hexdump|tee)\s.*/dev/input/event\d|\blogkeys\b|xinput\s+(--)?test(-xi2)?\s)'
  condition: selection
falsepositives:
  - Keyboard tests
level: high
---
title: Password cracking or brute force tool executed on Linux
id: 1bc06737-d3c5-4668-8b29-e4d6a0ab7cd8
status: test
description: >
  A tool such as John the Ripper, hashcat or Hydra was run to recover or guess passwords.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1110
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /john
      - /hashcat
      - /hydra
      - /medusa
      - /ncrack
      - /patator
      - /crowbar
      - /brutespray
      - /kerbrute
  condition: selection
falsepositives:
  - Authorized password audits
level: high
