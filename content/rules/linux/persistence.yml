# Persistence: cron jobs, systemd units, init scripts, profiles and libraries. Package managers
# routinely write the same files and are excluded.
title: Cron job created or modified
id: fafbb7cb-aa39-4c2b-8d6b-af10c4021f15
status: test
description: >
  A cron file was written by a program other than the package manager, or a crontab was replaced.
  Cron is a common persistence mechanism.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.003
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename|startswith:
      - /etc/cron
      - /var/spool/cron/
  selection_message:
    message|contains: ') REPLACE ('
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  filter_crontab:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: /crontab
  filter_stamps:
    TargetFilename|startswith:
      - /var/spool/cron/atspool
      - /var/spool/cron/atjobs/.SEQ
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Administrators and configuration management
level: low
---
title: Cron job runs downloaded, encoded or hidden code
id: a3fd6644-7948-40ef-a630-5fb7616e273d
status: test
description: >
  A cron job runs downloaded, decoded or hidden code. Miners and botnets reinstall themselves in
  this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.003
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  into_crontab:
    - CommandLine|contains: crontab
    - CommandLine|re: '(>|tee)\s*(-a\s+)?(/etc/cron|/var/spool/cron)'
  by_cron:
    ParentImage|endswith:
      - /cron
      - /crond
      - /CRON
  of_cron:
    log:
      - cron
      - crond
  content:
    CommandLine|re: '(/dev/tcp/|/dev/shm/|/tmp/\.|/var/tmp/\.|base64\s+(-d|--decode)|(curl|wget)\s.*\|\s*(ba|da|z)?sh\b)'
  condition: (into_crontab or by_cron or of_cron) and content
falsepositives:
  - Unlikely
level: high
---
title: Linux job scheduled with at(1) or batch(1)
id: c68027d2-90fd-4911-b92e-42e3f9a01259
status: test
description: >
  A command was scheduled with at or batch. Attackers use delayed jobs to run code after they
  disconnect.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1053.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /at
      - /batch
  filter_asking:
    CommandLine|re: '^[^ ]+ -[lrdcV]( [0-9]+)*$'
  condition: selection and not filter_asking
falsepositives:
  - Ordinary use of at
level: low
---
title: Systemd unit created or modified
id: be003c95-2f61-4ae3-9081-5077650b4551
status: test
description: >
  A systemd service, timer, socket or path unit was written by a program other than the package
  manager. Units are a common persistence mechanism.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.002
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - /systemd/system/
      - /systemd/user/
    TargetFilename|endswith:
      - .service
      - .timer
      - .socket
      - .path
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  filter_links:
    TargetFilename|contains: ['.wants/', '.requires/', /run/systemd/]
    Image|startswith: [/usr/lib/systemd/, /lib/systemd/, /usr/libexec/netplan/]
  filter_systemctl:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/systemctl, /systemd, /deb-systemd-helper]
  condition: selection and not 1 of filter_*
falsepositives:
  - New in-house services
  - Configuration management
level: low
---
title: Systemd unit started from a temporary directory
id: cac69a5c-5c32-4c0c-8b8b-fca86885be82
status: test
description: >
  A systemd unit was installed or started from a world-writable directory, which suggests malware
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith:
      - /systemctl
      - /systemd-run
    CommandLine|re: '\s(/tmp/|/var/tmp/|/dev/shm/)'
  condition: selection
falsepositives:
  - Developers testing a unit
level: high
---
title: Systemd generator created
id: 32531d1e-c773-4e85-94f6-092986f03943
status: test
description: >
  A file was written to a systemd generator directory. Generators run as root at boot, before
  logging starts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1543.002
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - /systemd/system-generators/
      - /systemd/user-generators/
      - /systemd/system-environment-generators/
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  condition: selection and not filter_packages
falsepositives:
  - Software that is installed without a package manager
level: high
---
title: Init script or rc.local modified
id: cd7d718f-56c4-4c49-b35a-15b7beaedf3e
status: test
description: >
  A legacy startup script was written. It runs as root at every boot, which makes it useful for
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1037.004
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename|startswith:
      - /etc/rc.local
      - /etc/rc.d/rc.local
      - /etc/init.d/
      - /etc/inittab
  selection_command:
    CommandLine|re: '(>>?\s*|tee\s+(-a\s+)?)/etc/(rc\.d/)?(rc\.local|init\.d/)'
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  filter_links:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith:
      - /update-rc.d
      - /insserv
      - /chkconfig
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Legacy software with its own installer
level: medium
---
title: System-wide shell profile modified
id: 2daa526a-b13d-44c8-afa1-30865ca05aa0
status: test
description: >
  A profile that every user's shell runs at startup was written. Attackers add commands there for
  persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.004
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|startswith:
      - /etc/profile
      - /etc/bash.bashrc
      - /etc/bashrc
      - /etc/zsh/
      - /etc/environment
      - /etc/skel/.
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  condition: selection and not filter_packages
falsepositives:
  - Configuration management
level: low
---
title: Backdoor added to a shell profile
id: f36fb710-61ef-4e55-8a41-c304ab04b7e6
status: test
description: >
  A command appended a network connection, download, sudo alias or LD_PRELOAD to a shell profile. It
  will run at each logon.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(>>|tee\s+-a|sed\s+-i).*(\.bashrc|\.bash_profile|\.profile|\.zshrc|/etc/profile)'
    CommandLine|contains:
      - /dev/tcp/
      - alias sudo=
      - alias su=
      - alias ssh=
      - LD_PRELOAD
      - 'curl '
      - 'wget '
      - 'nc '
      - 'nohup '
  condition: selection
falsepositives:
  - Installers that add a curl command to a profile
level: high
---
title: Modification of /etc/ld.so.preload
id: b5136258-3d1a-40ba-a8dd-ea9ebedff1c1
status: test
description: >
  The list of libraries that are loaded into every program was written. Userland rootkits use it to
  hide files and processes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1574.006
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename: /etc/ld.so.preload
  selection_command:
    CommandLine|re: '(>>?\s*|tee\s+(-a\s+)?|\s(cp|mv)\s[^;&|]*\s)/etc/ld\.so\.preload'
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  condition: 1 of selection_* and not filter_packages
falsepositives:
  - Command logging agents
  - Raspberry Pi system libraries
level: high
---
title: LD_PRELOAD from a temporary directory
id: a10e1ec8-6ccf-41ac-b763-0efd5a6d238e
status: test
description: >
  A program was started with a library from a world-writable directory. This injects code into the
  program.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1574.006
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: 'LD_(PRELOAD|AUDIT|LIBRARY_PATH)=["'']?(/tmp/|/var/tmp/|/dev/shm/|\./)'
  condition: selection
falsepositives:
  - Developers testing a library
level: high
---
title: PAM module replaced
id: 30ec99f2-d6c5-47d2-a44f-cb52d7c0ee25
status: test
description: >
  A PAM module was written by a program other than the package manager. A backdoored module can
  accept a master password or record credentials.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.003
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename|re: '^(/usr)?/lib(64)?/([a-z0-9_-]+/)?security/pam_\w+\.so$'
  selection_command:
    CommandLine|re: '(cp|mv|install|wget|curl)\s.*(/usr)?/lib(64)?/([a-z0-9_-]+/)?security/pam_\w+\.so'
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  condition: 1 of selection_* and not filter_packages
falsepositives:
  - Modules that are built on the host
level: high
---
title: PAM configuration modified
id: 34fcd49b-840d-4fd1-9f27-b3bb83ac1168
status: test
description: >
  A file in /etc/pam.d was written. Changes there can weaken or bypass authentication.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.003
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|startswith: /etc/pam.d/
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  filter_tools:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/pam-auth-update, /authselect, /authconfig]
  condition: selection and not 1 of filter_*
falsepositives:
  - System hardening
  - Joining a directory service
level: low
---
title: PAM authentication backdoor
id: 5c3f0d3e-0b65-49f5-b7e8-74e37cb6d4ca
status: test
description: >
  A command added a PAM rule that accepts every logon or passes each password to a program.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556.003
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|contains: /etc/pam.d/
    CommandLine|re: '(pam_permit\.so|pam_exec\.so|sufficient\s+pam_).*(>>?|sed\s+-i|tee)|(sed\s+-i|tee).*(pam_permit\.so|pam_exec\.so|sufficient\s+pam_)'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: 'Possible persistence: udev, MOTD, network or package hook written'
id: 76823108-42db-4074-99e0-cdabc5db6ca6
status: test
description: >
  A udev rule, MOTD script, network dispatcher script or package manager hook was written. These
  hooks run as root and can provide persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|contains:
      - /udev/rules.d/
      - /etc/update-motd.d/
      - /etc/NetworkManager/dispatcher.d/
      - /etc/network/if-up.d/
      - /etc/apt/apt.conf.d/
      - /etc/yum/pluginconf.d/
      - /etc/dnf/plugins/
      - /usr/lib/python3/dist-packages/usercustomize
      - /etc/logrotate.d/
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /dpkg-deb, /rpm, /dnf, /yum, /zypper, /pacman, /apk, /snapd, /dockerd,
      /containerd]
  condition: selection and not filter_packages
falsepositives:
  - Configuration management
level: low
---
title: Command added to a udev rule or APT hook
id: a2cf799c-dc76-4c64-9ecc-5ba063127838
status: test
description: >
  A command line wrote a udev rule or APT hook that runs a program as root. This is a persistence
  technique.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_devices:
    CommandLine|re: 'RUN\+?=.*(>|tee).*/udev/rules\.d/'
  selection_packages:
    CommandLine|re: 'APT::Update::(Pre|Post)-Invoke.*(>|tee).*/etc/apt/'
  condition: 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Possible web shell in an upload directory
id: c45954ec-d825-429c-9cbe-2a150ff588ce
status: test
description: >
  A server-side script appeared in a directory for user uploads. A web shell lets its uploader run
  commands through the website.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|re: '/(uploads?|files|images|media|avatars|attachments|userfiles)/.*\.(php[3-8]?|phtml|phar|jspx?|aspx?|cgi)$'
  # The next rule reports the exempted events that an attacker could imitate.
  filter_empty:
    TargetFilename|endswith:
      - /index.php
  filter_tools:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith:
      - /tar
      - /rsync
      - /git
      - /unzip
      - /dpkg
  condition: selection and not 1 of filter_*
falsepositives:
  - CMS extensions that store code there
level: high
---
title: Index page or unpacked script in an upload directory
id: b2975d0a-6f9c-497f-9378-bc6257c4194b
status: test
description: >
  An index.php appeared in an upload directory, or an archive tool put a script there. Plugins and
  deployments do both, but a web shell can arrive in the same ways.
author: Watchfire
date: 2026-12-31
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|re: '/(uploads?|files|images|media|avatars|attachments|userfiles)/.*\.(php[3-8]?|phtml|phar|jspx?|aspx?|cgi)$'
  option_index:
    TargetFilename|endswith: /index.php
  option_unpacked:
    Image|endswith: [/tar, /rsync, /git, /unzip]
  condition: selection and 1 of option_*
falsepositives:
  - Plugins that prevent directory listings, and deployments
level: low
