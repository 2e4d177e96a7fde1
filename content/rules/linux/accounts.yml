# Persistence through accounts, groups and SSH keys. Most of this is also routine administration;
# the rules for the rest are medium or high.
title: Additional account with UID 0
id: 0b91bd60-b76b-492f-add3-e861df5d4b1b
status: test
description: >
  An account was given UID 0, which grants it root privileges. Attackers create such accounts as
  backdoors.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.hostile
logsource:
  product: linux
detection:
  selection_command:
    Image|endswith:
      - /useradd
      - /usermod
      - /adduser
    CommandLine|re: '\s(-u|--uid)[ =]?0(\s|$)'
  selection_message:
    message|startswith: 'new user: name='
    message|contains: ', UID=0,'
  selection_written:
    CommandLine|re: '(echo|printf).*:0:0:.*>\s*/etc/passwd'
  condition: 1 of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Linux user account created
id: 5c1b8206-20d1-4ea7-83ba-c4e58c9212c2
status: test
description: >
  An interactive user account was created. Attackers create accounts to keep their access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_command:
    Image|endswith:
      - /useradd
      - /adduser
    CommandLine|exists: true
  selection_message:
    message|startswith: 'new user: name='
  filter_system:
    CommandLine|re: '\s(-r|--system|-D|--defaults|--help)(\s|$)'
  filter_group:
    CommandLine|re: '^\S*adduser (-\S+ )*[a-z_]\S* [a-z_]\S*$'
  filter_without_shell:
    - message|contains:
        - /nologin
        - /bin/false
    - CommandLine|contains:
        - /nologin
        - /bin/false
  login_shell:
    CommandLine|re: '(-s|--shell)[ =]*[a-z/]*sh( |$)'
  condition: 1 of selection_* and (login_shell or not 1 of filter_*)
falsepositives:
  - New employees and initial host setup
level: low
---
title: Account added to a privileged Linux group
id: e417e6e3-e18c-4bc4-ada1-d8e8b871ce29
status: test
description: >
  An account joined a group with root-equivalent access, such as sudo, wheel, docker or disk. This
  can be privilege escalation or persistence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1098.007
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_usermod:
    Image|endswith: /usermod
    CommandLine|re: '\s(-aG|-G|-a -G|--append --groups|--groups)[ =](\S+,)?(sudo|wheel|root|admin|docker|lxd|libvirt|disk|shadow)(,|\s|$)'
  selection_gpasswd:
    Image|endswith: /gpasswd
    CommandLine|re: '\s(-a|--add|-M)\s.*\s(sudo|wheel|root|admin|docker|lxd|libvirt|disk|shadow)$'
  selection_adduser:
    CommandLine|re: 'adduser [a-z_]\S* (sudo|wheel|root|admin|docker|lxd|libvirt|disk|shadow)$'
  selection_message:
    message|re: "^add '.*' to (shadow )?group '(sudo|wheel|root|admin|docker|lxd|libvirt|disk|shadow)'"
  condition: 1 of selection_*
falsepositives:
  - A new administrator
level: low
---
title: Password set for a Linux service account
id: affbad3b-a433-4863-adce-049d689844ee
status: test
description: >
  A service account, which normally has no password, was given one. This turns it into an
  inconspicuous backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: linux
detection:
  changed:
    - message|contains: password changed for
    - Image|endswith: /passwd
  of_service:
    - message|endswith: &services
        - ' daemon'
        - ' bin'
        - ' sys'
        - ' games'
        - ' man'
        - ' lp'
        - ' mail'
        - ' news'
        - ' www-data'
        - ' apache'
        - ' nginx'
        - ' nobody'
        - ' sshd'
        - ' redis'
        - ' tomcat'
        - ' ftp'
        - ' operator'
    - CommandLine|endswith: *services
  filter_lock:
    CommandLine|re: '\s(-[lSeu]|--lock|--status|--expire|--unlock)\s'
  condition: changed and of_service and not filter_lock
falsepositives:
  - Legacy software whose service logs on with a password
level: medium
---
title: Login shell assigned to a Linux service account
id: 19c6606f-8fe2-46e5-9ee1-1b0594b38956
status: test
description: >
  A service account was given an interactive shell. This turns it into an inconspicuous backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(chsh|usermod)\s.*(-s|--shell)[ =]?/\S*/(ba|da|z|k)?sh\s'
    CommandLine|endswith:
      - ' daemon'
      - ' bin'
      - ' sys'
      - ' games'
      - ' man'
      - ' lp'
      - ' mail'
      - ' news'
      - ' www-data'
      - ' apache'
      - ' nginx'
      - ' nobody'
      - ' sshd'
      - ' redis'
      - ' tomcat'
      - ' ftp'
  condition: selection
falsepositives:
  - Troubleshooting as the service account
level: medium
---
title: Linux account password removed
id: 94a57827-3c69-4ba0-a78e-c8f340bde42e
status: test
description: >
  The password of an account was deleted, so the account can be used without authentication.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith: /passwd
    CommandLine|re: '\s(-d|--delete)(\s|$)'
  condition: selection
falsepositives:
  - Demonstration machines and console-only images
level: medium
---
title: Direct modification of /etc/passwd, shadow or group
id: 5ee917f6-0ab2-4c29-b056-3283c52f3736
status: test
description: >
  An account database was written by a program other than the account management tools. Attackers
  edit these files to add backdoor accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1136.001
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename:
      - /etc/passwd
      - /etc/shadow
      - /etc/group
      - /etc/gshadow
  filter_tools:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/useradd, /userdel, /usermod, /groupadd, /groupdel, /groupmod, /gpasswd,
      /passwd, /chpasswd, /chgpasswd, /chage, /chfn, /chsh, /vipw, /vigr, /newusers, /pwconv,
      /pwunconv, /grpconv, /grpunconv, /pwck, /grpck, /update-passwd, /busybox, /systemd-sysusers,
      /accounts-daemon, /dpkg, /rpm, /dnf, /yum, /unix_chkpwd, /unix_update, /sshd, /su, /sudo,
      /login]
  selection_command:
    CommandLine|re: '(>\s*|tee\s+(-a\s+)?|sed\s+-i[^;&|]*\s)/etc/(passwd|shadow|group|gshadow)(\s|;|"|$)'
  condition: selection_command or (selection_written and not filter_tools)
falsepositives:
  - An administrator who edits the files without vipw
  - Container entrypoints that add their own account
level: medium
---
title: SSH authorized_keys modified
id: 8921af1f-44df-4b32-9c1a-4d25d61bd88c
status: test
description: >
  An authorized_keys file was written. An added key gives lasting access that survives a password
  change.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_written:
    TargetFilename|endswith:
      - /.ssh/authorized_keys
      - /.ssh/authorized_keys2
  selection_command:
    CommandLine|re: '(>>?\s*|tee\s+(-a\s+)?|cp\s[^;&|]*\s)\S*\.ssh/authorized_keys'
  condition: 1 of selection_*
falsepositives:
  - New keys for employees and deployments
level: low
---
title: SSH authorized_keys written by a service or for a service account
id: 8185f701-d597-489a-a1a7-8149e9c5bb75
status: test
description: >
  A web server or database wrote an authorized_keys file, or a service account received one.
  Exploits of Redis and web applications gain SSH access in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|endswith:
      - /.ssh/authorized_keys
      - /.ssh/authorized_keys2
  service_folder:
    TargetFilename|startswith:
      - /var/www/
      - /var/lib/redis/
      - /var/lib/mysql/
      - /var/lib/tomcat
      - /opt/tomcat
      - /var/cache/
      - /var/mail/
      - /usr/sbin/
      - /bin/
  service_program:
    Image|endswith:
      - /redis-server
      - /mysqld
      - /mariadbd
      - /postgres
      - /mongod
      - /apache2
      - /httpd
      - /nginx
      - /java
      - /memcached
  condition: selection and 1 of service_*
falsepositives:
  - Java-based Git servers that manage their users' keys
level: high
---
title: Sudoers configuration modified
id: 24bf13a4-fe8c-4ad4-b0bd-b1cf2cc8b176
status: test
description: >
  A sudoers file was written by a program other than the package manager. Attackers add rules to
  gain or keep root access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.003
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection:
    - TargetFilename|startswith: /etc/sudoers
    - CommandLine|re: '(>>?\s*|tee\s+(-a\s+)?)/etc/sudoers'
  filter_packages:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith:
      - /dpkg
      - /rpm
      - /dnf
      - /yum
  filter_lock:
    TargetFilename|endswith:
      - .tmp
      - .swp
  condition: selection and not 1 of filter_*
falsepositives:
  - A new administrator
  - Configuration management
level: low
---
title: Passwordless sudo granted from the command line
id: 313144dc-bd54-4b59-bbaf-13ce577a43de
status: test
description: >
  A command added a NOPASSWD: ALL rule to sudoers, which gives an account unrestricted root access.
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
    CommandLine|re: 'NOPASSWD:\s*ALL.*(>>?|tee).*/etc/sudoers'
  condition: selection
falsepositives:
  - Setup scripts for test machines
level: medium
---
title: Unauthorized sudo attempt
id: a4f00506-233a-49ad-897d-b7209406e6fc
status: test
description: >
  An account without sudo rights tried to use sudo. Attackers test the privileges of a stolen
  account early.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1548.003
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection:
    message|contains:
      - user NOT in sudoers
      - command not allowed
      - user NOT authorized on host
  condition: selection
falsepositives:
  - Users who try sudo on the wrong host
level: low
