# Events that the rules in escalation.yml must match, and events that they must not match.
- rule: SUID bit set on a shell or suspicious file
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod, CommandLine: chmod
      u+s /bin/bash, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod, CommandLine: chmod
      4755 /tmp/sh, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/bash, CommandLine: bash
      -c cp /bin/sh /tmp/.s; chmod 4777 /tmp/.s, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod,
     CommandLine: 'chmod u+s /bin/bash; chmod g+s /srv', User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod, CommandLine: chmod
      g+s /home/shared, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod, CommandLine: chmod
      755 /tmp/a, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/chmod, CommandLine: chmod
      2775 /home/team, User: root}

- rule: Dangerous Linux capability granted with setcap
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/sbin/setcap, CommandLine: setcap
      cap_setuid+ep /usr/bin/python3.11, User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/sbin/setcap, CommandLine: setcap
      cap_net_bind_service=+ep /usr/bin/node, User: root}

- rule: Shell started in privileged mode (-p)
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /tmp/rootbash, CommandLine: ./rootbash
      -p, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /bin/bash, CommandLine: /bin/bash
      -p, User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/bash, CommandLine: bash
      --posix, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/mkdir, CommandLine: mkdir
      -p, User: root}

- rule: PwnKit exploitation (CVE-2021-4034)
  fires:
  - 'Dec 22 09:00:00 web1 pkexec[77]: bob: The value for the SHELL variable was not found the /etc/shells
    file [USER=root] [TTY=/dev/pts/1] [CWD=/tmp/x] [COMMAND=GCONV_PATH=./pwnkit.so:. PATH=GCONV_PATH=.]'
  quiet:
  - 'Dec 22 09:00:00 web1 pkexec[77]: alice: Executing command [USER=root] [TTY=unknown] [CWD=/home/alice]
    [COMMAND=/usr/lib/update-notifier/package-system-locked]'

- rule: Sudo vulnerability exploitation
  fires:
  - 'Dec 22 09:00:00 web1 sudo: bob : TTY=pts/0 ; PWD=/home/bob ; USER=#-1 ; COMMAND=/usr/bin/id'
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/sudoedit, CommandLine: sudoedit
      -s AAAA\, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/sudo, CommandLine: sudo
      -R woot woot, User: root}
  quiet:
  - 'Dec 22 09:00:00 web1 sudo: bob : TTY=pts/0 ; PWD=/home/bob ; USER=root ; COMMAND=/usr/bin/id'
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/sudoedit, CommandLine: sudoedit
      /etc/hosts, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/sudo, CommandLine: sudo
      -u postgres psql, User: root}

- rule: OverlayFS privilege escalation exploit
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/bash, CommandLine: 'bash
      -c unshare -rm sh -c ''mkdir l u w m && cp /u*/b*/p*3 l/; setcap cap_setuid+eip l/python3; mount
      -t overlay overlay -o rw,lowerdir=l,upperdir=u,workdir=w m''', User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/bash, CommandLine: bash
      -c unshare -rm mount -t overlay overlay -o lowerdir=a m, User: root}

- rule: Linux privilege escalation tool executed
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/bash, CommandLine: bash
      -c /tmp/linpeas.sh -a, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /tmp/pspy64, CommandLine: ./pspy64,
    User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /home/bob/dirtypipe, CommandLine: /home/bob/dirtypipe
      /etc/passwd, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /tmp/apt-get,
     CommandLine: 'bash -c /tmp/linpeas.sh -a', User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/grep, CommandLine: grep
      -r linpeas /var/log, User: root}

- rule: Shell escape from a privileged program (GTFOBins)
  fires:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/find, CommandLine: find
      . -exec /bin/sh ; -quit, User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/sudo, CommandLine: 'sudo
      vim -c '':!/bin/sh''', User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/tar, CommandLine: tar
      -cf /dev/null /dev/null --checkpoint=1 --checkpoint-action=exec=/bin/sh, User: root}
  quiet:
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/find, CommandLine: 'find
      /srv -exec /bin/sh -c echo {} ;', User: root}
  - {Channel: Linux-Sysmon/Operational, EventID: 1, Computer: web1, Image: /usr/bin/find, CommandLine: 'find
      . -exec chmod 644 {} +', User: root}

- rule: Process injection with ptrace
  fires:
  - |-
    node=web1 type=SYSCALL msg=audit(1767600000.1:9): arch=c000003e syscall=101 success=yes exit=0 a0=4 a1=5 a2=0 a3=3 items=0 ppid=1 pid=2 auid=0 uid=0 comm="inj" exe="/tmp/inj" key="tracing"
    node=web1 type=PROCTITLE msg=audit(1767600000.1:9): proctitle="inj"
  - |-
    node=web1 type=SYSCALL msg=audit(1767600000.1:9): arch=c000003e syscall=101 success=yes exit=0 a0=4 a1=5 a2=0 a3=3 items=0 ppid=1 pid=2 auid=0 uid=0 comm="inj" exe="/tmp/gdb" key="tracing"
    node=web1 type=PROCTITLE msg=audit(1767600000.1:9): proctitle="inj"
  quiet:
  - |-
    node=web1 type=SYSCALL msg=audit(1767600000.1:9): arch=c000003e syscall=101 success=yes exit=0 a0=4 a1=5 a2=0 a3=3 items=0 ppid=1 pid=2 auid=0 uid=0 comm="gdb" exe="/usr/bin/gdb" key="tracing"
    node=web1 type=PROCTITLE msg=audit(1767600000.1:9): proctitle="gdb"

- rule: Linux service account became another user with su
  fires:
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=33 auid=4294967295 ses=4294967295
    msg='op=PAM:session_open acct=\"kim\" exe=\"/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=success'"
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=113 auid=4294967295 ses=4294967295
    msg='op=PAM:session_open acct=\"root\" exe=\"/usr/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=success'"
  - 'Dec 22 09:00:00 web1 su[2795]: Successful su for kim by www-data'
  - 'Dec 22 09:00:00 web1 su[2795]: (to root) mysql on pts/1'
  - 'Dec 22 09:00:00 web1 su[2795]: pam_unix(su:session): session opened for user kim(uid=1002) by
    (uid=33)'
  quiet:
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=0 auid=4294967295 ses=4294967295
    msg='op=PAM:session_open acct=\"postgres\" exe=\"/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=success'"
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=113 auid=1002 ses=4294967295
    msg='op=PAM:session_open acct=\"root\" exe=\"/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=success'"
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=1002 auid=4294967295 ses=4294967295
    msg='op=PAM:session_open acct=\"root\" exe=\"/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=success'"
  - "type=USER_AUTH msg=audit(1766394000.627:29): pid=2795 uid=33 auid=4294967295 ses=4294967295
    msg='op=PAM:authentication acct=\"kim\" exe=\"/bin/su\" hostname=? addr=? terminal=/dev/pts/1
    res=failed'"
  - "type=USER_START msg=audit(1766394000.627:29): pid=2795 uid=33 auid=4294967295 ses=4294967295
    msg='op=PAM:session_open acct=\"kim\" exe=\"/usr/bin/sudo\" hostname=? addr=?
    terminal=/dev/pts/1 res=success'"
  - 'Dec 22 09:00:00 web1 su[2795]: Successful su for www-data by root'
  - 'Dec 22 09:00:00 web1 su[2795]: FAILED SU (to root) www-data on pts/1'
  - 'Dec 22 09:00:00 web1 su[2795]: (to root) postgres on pts/1'
  - 'Dec 22 09:00:00 web1 su[2795]: pam_unix(su:session): session opened for user nobody by (uid=0)'
