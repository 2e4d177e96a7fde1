# Defense evasion: deleted logs, history and audit rules, disabled protections, and forged
# timestamps and names.
title: Linux authentication or system log wiped
id: fd274b5e-571a-490e-8669-84e944ec8552
status: test
description: >
  A log of logons or system activity was deleted, truncated or overwritten. Attackers do this to
  remove evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_removed:
    CommandLine|re: '(^|[\s;&|/])(rm|shred|unlink|truncate|srm|wipe)\s([^;&|]*\s)?/var/(log|run|adm)/(audit/)?(auth\.log|secure|syslog|messages|wtmp|btmp|utmp|lastlog|audit\.log|faillog|sulog|kern\.log|cron|\*)([\s;&|"]|$)'
  selection_emptied:
    CommandLine|re: '(^|[^>])>\s*/var/(log|run|adm)/(audit/)?(auth\.log|secure|syslog|messages|wtmp|btmp|utmp|lastlog|audit\.log|faillog|kern\.log|cron)([\s;&|"]|$)'
  selection_all:
    CommandLine|re: '(^|[\s;&|/])rm\s+(-\w+\s+)+/var/log(/\*|/)?([\s;&|"]|$)'
  condition: 1 of selection_*
falsepositives:
  - Cleanup of machine images
level: medium
---
title: Systemd journal purged
id: 8417861a-36ea-4993-8df3-f991ad23bc7c
status: test
description: >
  Journalctl deleted all but the most recent entries, which destroys evidence. Routine cleanup
  retains days of logs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: 'journalctl\s.*--vacuum-(time=\d{1,2}(s|sec|m|min)|size=\d{1,3}K?|files=[01])(\s|$)'
  condition: selection
falsepositives:
  - Cleanup of machine images
level: medium
---
title: Shell history cleared or disabled
id: 53919e8a-96a0-4d0d-9830-161af3c939f0
status: test
description: >
  The shell history was deleted or turned off. Attackers do this to hide their commands.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.003
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_file:
    CommandLine|re: '(^|[\s;&|/])(rm|shred|truncate|ln)\s[^;&|]*\.(bash|zsh|sh|ash|python|mysql|psql)_history'
  selection_emptied:
    CommandLine|re: '[^>]>\s*\S*\.(bash|zsh|sh|ash)_history'
  selection_setting:
    CommandLine|re: '(unset\s+HISTFILE|HISTFILE=(/dev/null|[\s;"'']|$)|HIST(FILE)?SIZE=0|history\s+-c|set\s+\+o\s+history)'
  condition: 1 of selection_*
falsepositives:
  - Cleanup of machine images
level: medium
---
title: Auditd stopped or its rules deleted
id: 2daeb26e-bd40-405d-bdf9-7e4283deb536
status: test
description: >
  The audit daemon was disabled or lost its rules, so later commands and file changes are not
  logged.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.012
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_off:
    CommandLine|re: 'auditctl\s+(.*\s)?(-D|-e\s*0|--reset-lost\s+-D)(\s|$)'
  selection_stopped:
    CommandLine|re: '((systemctl\s+(--\S+\s+)*(stop|disable|mask|kill)\s+(--now\s+)?(--\S+\s+)*auditd)|service\s+auditd\s+stop|(pkill|killall)\s+(-\w+\s+)*auditd)'
  condition: 1 of selection_*
falsepositives:
  - Manual changes to audit rules
level: high
---
title: Linux logging configuration modified
id: 168b2e20-24bd-41fd-ac5d-9866b83a8d57
status: test
description: >
  The configuration of auditd, syslog or journald was changed. Attackers change it to suppress or
  redirect logs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.006
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|startswith:
      - /etc/audit/
      - /etc/rsyslog
      - /etc/syslog-ng/
      - /etc/systemd/journald.conf
  filter_tools:
    Image|startswith: [/usr/bin/, /usr/sbin/, /usr/lib/, /usr/libexec/, /usr/local/, /bin/, /sbin/,
      /lib/, /snap/]
    Image|endswith: [/dpkg, /rpm, /dnf, /yum, /augenrules]
  condition: selection and not filter_tools
falsepositives:
  - Configuration management
level: low
---
title: SELinux or AppArmor disabled
id: 13e1ce82-1d41-46d9-aac3-e3bf9c79ec2e
status: test
description: >
  Mandatory access control was turned off, which removes the confinement of services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: linux
detection:
  selection_command:
    CommandLine|re: '((^|[\s;&|/])setenforce\s+(0|permissive)|aa-teardown|(systemctl\s+(stop|disable|mask)\s+(--now\s+)?apparmor)|SELINUX=(disabled|permissive).*(/etc/selinux|/etc/sysconfig)|>\s*/sys/fs/selinux/enforce)'
  selection_record:
    type: MAC_STATUS
    enforcing: 0
    old_enforcing: 1
  condition: 1 of selection_*
falsepositives:
  - Troubleshooting
level: low
---
title: Linux firewall disabled or flushed
id: 96e4465b-6dda-4463-b932-e79fafad50e5
status: test
description: >
  The host firewall was stopped or all its rules were removed, which exposes every listening
  service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_rules:
    CommandLine|re: '(^|[\s;&|/])(ip6?tables(-\w+)?\s+(-F|--flush|-X|-P\s+(INPUT|FORWARD|OUTPUT)\s+ACCEPT)\s*([;&|]|$)|nft\s+flush\s+ruleset|ufw\s+(--force\s+)?(disable|reset))'
  selection_stopped:
    CommandLine|re: '(systemctl\s+(stop|disable|mask)\s+(--now\s+)?|service\s+)(firewalld|ufw|iptables|ip6tables|nftables|netfilter-persistent)(\.service)?(\s+stop)?$'
  filter_service:
    CommandLine|re: '^[a-z/]*service +[a-z0-9-]+$'
  condition: 1 of selection_* and not filter_service
falsepositives:
  - Troubleshooting
  - Migration to another firewall
level: low
---
title: Linux security agent disabled
id: bbbf79bd-ec1c-4dd0-b2a9-e9938d693acf
status: test
description: >
  An EDR or monitoring agent was killed, disabled or removed. Attackers do this before noisy
  activity.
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
  selection_command:
    CommandLine|re: '(systemctl\s+(--\S+\s+)*(disable|mask|kill)|chkconfig\s+--del|(pkill|killall)\b|apt(-get)?\s+(-\S+\s+)*(remove|purge)|(yum|dnf)\s+(-\S+\s+)*(remove|erase))\s'
    CommandLine|contains:
      - falcon-sensor
      - wazuh
      - ossec
      - osqueryd
      - auditbeat
      - sysmon
      - mdatp
      - cbagentd
      - ds_agent
      - sentinelone
      - clamav
      - aliyun
      - aegis
      - qcloud
      - YDService
      - fail2ban
      - rkhunter
  condition: selection_command
falsepositives:
  - Migration to another product
level: medium
---
title: Timestomping of a Linux system file
id: dd53c884-9735-4043-986a-e49bd6e6f756
status: test
description: >
  The timestamp of a system file was set manually or copied from another file. This hides a planted
  or modified file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|endswith: /touch
    CommandLine|re: '\s(-\w*[rdt]|--reference|--date)[ =].*\s(/bin/|/sbin/|/usr/s?bin/|/lib|/usr/lib|/etc/(cron|ssh|pam\.d|systemd|init)|/var/www/)'
  condition: selection
falsepositives:
  - Software packaging
level: medium
---
title: Immutable attribute set on a sensitive file
id: 4340aff4-7e9e-4dbf-b337-bd14c815b52c
status: test
description: >
  Chattr made a cron job, SSH key, temporary file or system binary immutable. Cryptominers protect
  their persistence in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.002
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: 'chattr\s+(-\w+\s+)*\+\w*[ia]\w*\s[^;&|]*(/cron|\.ssh|ld\.so\.preload|/tmp/|/dev/shm/|/var/spool/|/etc/(passwd|shadow|rc\.local|hosts)|/usr/s?bin/)'
  condition: selection
falsepositives:
  - System hardening
level: medium
---
title: Process masquerading as a kernel thread
id: 52b40ba1-88af-4eff-a58c-ba679c33c49f
status: test
description: >
  A process was started with the name of a kernel thread. Real kernel threads are never executed
  from a file.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1036.004
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '^\[(kworker|kthread|ksoftirqd|migration|rcu|watchdog|kswapd|khugepaged|scsi|kdevtmpfs|jbd2|md|cpuhp|bioset|netns|kcompactd|card|irq)[^ ]*\]?'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Execution from a directory named with only dots or spaces
id: 0b0996a5-0221-49f2-b130-dfc71df34595
status: test
description: >
  A program ran from a directory whose name consists of dots or spaces. Such names hide files from
  casual inspection.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1564.001
  - watchfire.hostile
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    Image|contains:
      - '/.../'
      - '/.. /'
      - '/. /'
      - '/ /'
      - '/..../'
  condition: selection
falsepositives:
  - Unlikely
level: high
