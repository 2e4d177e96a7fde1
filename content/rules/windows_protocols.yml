# Windows protocols in Zeek's logs: remote execution, administrative shares and password checks.
title: 'Lateral movement: service created on another host'
id: e00f3357-3fdb-5b72-9431-b984b947ad1a
status: test
description: >
  A host created a Windows service on another host. PsExec, Impacket and many worms run their
  programs in this way.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: zeek
  service: dce_rpc
detection:
  selection:
    endpoint: svcctl
    operation|startswith: CreateService
  condition: selection
falsepositives:
  - Software deployment and administration with PsExec
level: high
---
title: 'Lateral movement: task scheduled on another host'
id: ec57ddc4-2bb3-52ca-a154-5cb51f6db9df
status: test
description: >
  A host registered a scheduled task on another host. Attackers run their programs in this way.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: zeek
  service: dce_rpc
detection:
  selection_at:
    endpoint: atsvc
    operation|endswith: JobAdd
  selection_scheduler:
    endpoint: ITaskSchedulerService
    operation: SchRpcRegisterTask
  condition: 1 of selection_*
falsepositives:
  - Software deployment, and remote updates of group policy
level: high
---
title: 'Lateral movement: WMI method called on another host'
id: 8b93891a-4788-5ebe-9c5f-06f09422454e
status: test
description: >
  A host called a WMI method on another host, as it does to start a process there. Queries are not
  reported.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.003
  - watchfire.dual-use
logsource:
  product: zeek
  service: dce_rpc
detection:
  selection:
    endpoint: IWbemServices
    operation|startswith: ExecMethod
  filter_fleet: # monitoring, backup and authorized scanners
    window.src.role:
      - 6
      - 7
      - 10
  condition: selection and not filter_fleet
falsepositives:
  - Inventory tools that read the registry through WMI
level: medium
---
title: 'Lateral movement: program on an administrative share'
id: 4235bf58-0fd8-50d2-b75f-3ef246ed694d
status: test
description: >
  A host opened or wrote a program or script on a share such as C$ or ADMIN$. Attackers copy their
  tools there before they start them remotely.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1570
  - watchfire.dual-use
logsource:
  product: zeek
  service: smb_files
detection:
  selection:
    name|re: '(?i)\.(exe|dll|bat|cmd|ps1|vbs|scr|hta)$'
  share_administrative:
    path|re: '(?i)\\(admin|[a-z])\$$'
  share_unknown: # the sensor does not always know the share of an SMB1 request
    path: null
    name|re: '(?i)^\\?windows\\'
  filter_fleet: # monitoring, backup and authorized scanners
    window.src.role:
      - 6
      - 7
      - 10
  condition: selection and 1 of share_* and not filter_fleet
falsepositives:
  - Software deployment, and administrators who browse such a share
level: medium
---
title: Administrative share connected
id: d24ae574-937d-5349-b29f-35daec4e00fd
name: zeek_administrative_share
status: test
description: >
  A host connected to a share such as C$ or ADMIN$. This is a building block for a correlation and
  common among administrators.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
logsource:
  product: zeek
  service: smb_mapping
detection:
  selection:
    path|re: '(?i)\\(admin|[a-z])\$$'
  filter_fleet: # monitoring, backup and authorized scanners
    window.src.role:
      - 6
      - 7
      - 10
  condition: selection and not filter_fleet
falsepositives:
  - Administrators
level: informational
---
title: 'Lateral movement: administrative shares of several hosts'
id: b2fa38ff-f3ee-583e-b3e2-dea65d6579b0
status: test
description: >
  One host connected to the administrative shares of at least five hosts in ten minutes. Attackers
  look for the hosts on which a stolen account is an administrator.
author: Watchfire
date: 2027-01-04
tags:
  - attack.lateral-movement
  - attack.t1021.002
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - zeek_administrative_share
  group-by:
    - src_ip
  timespan: 10m
  condition:
    field: dst_ip
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Software deployment
level: medium
---
title: Brute force over Kerberos on the network
id: 42253a5b-f462-5e03-a49d-3e2d3ed99705
status: test
description: >
  One client failed Kerberos authentication of one account at least 100 times in a day, without a
  success in between.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: zeek
  service: kerberos
detection:
  selection:
    window.auth.failures_pair_1d|gte: 100
  filter_success:
    success: true
  condition: selection and not filter_success
falsepositives:
  - A device or job that retries an expired password
level: medium
---
title: Password spraying over Kerberos on the network
id: a75eeace-ed84-5b94-aa33-566c65486d5f
status: test
description: >
  At least 15 accounts failed Kerberos authentication from one client in a day, and most never
  succeeded.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1110.003
logsource:
  product: zeek
  service: kerberos
detection:
  selection:
    window.auth.failed_users_src_1d|gte: 15
  filter_success:
    success: true
  filter_people: # many users behind one address, who log on after mistyping
    window.auth.recovered_ratio_src_1d|gte: 0.4
  condition: selection and not 1 of filter_*
falsepositives:
  - A shared server during a long authentication outage
level: high
---
title: Successful Kerberos authentication on the network after brute force
id: 36c0d61a-bf4c-545f-8f0d-723c733052e1
status: test
description: >
  An account authenticated for the first time from a client where it had failed at least 100 times
  in a day, or where at least eight more accounts had only failed than had succeeded.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.initial-access
  - attack.t1110
  - attack.t1078
logsource:
  product: zeek
  service: kerberos
detection:
  after_guessing:
    window.auth.failures_before_logon|gte: 100
  after_spraying:
    window.auth.failed_users_before_logon|gte: 8
  condition: 1 of after_*
falsepositives:
  - A device whose expired password was finally updated
level: critical
---
title: Brute force over NTLM on the network
id: 4c8c6c60-dc7c-562b-95b3-a63955aae19d
status: test
description: >
  One client failed NTLM authentication of one account at least 100 times in a day, without a success
  in between.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1110.001
logsource:
  product: zeek
  service: ntlm
detection:
  selection:
    window.auth.failures_pair_1d|gte: 100
  filter_success:
    success: true
  condition: selection and not filter_success
falsepositives:
  - A device or job that retries an expired password
level: medium
---
title: Password spraying over NTLM on the network
id: 068b3636-8a02-5607-b7bc-0fd7855017fe
status: test
description: >
  At least 15 accounts failed NTLM authentication from one client in a day, and most never
  succeeded.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1110.003
logsource:
  product: zeek
  service: ntlm
detection:
  selection:
    window.auth.failed_users_src_1d|gte: 15
  filter_success:
    success: true
  filter_people: # many users behind one address, who log on after mistyping
    window.auth.recovered_ratio_src_1d|gte: 0.4
  condition: selection and not 1 of filter_*
falsepositives:
  - A shared server during a long authentication outage
level: high
---
title: Successful NTLM authentication on the network after brute force
id: 83fd24e0-0b50-5607-87be-fbb10f4eefa1
status: test
description: >
  An account authenticated for the first time from a client where it had failed at least 100 times
  in a day, or where at least eight more accounts had only failed than had succeeded.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.initial-access
  - attack.t1110
  - attack.t1078
logsource:
  product: zeek
  service: ntlm
detection:
  after_guessing:
    window.auth.failures_before_logon|gte: 100
  after_spraying:
    window.auth.failed_users_before_logon|gte: 8
  condition: 1 of after_*
falsepositives:
  - A device whose expired password was finally updated
level: critical
---
title: Kerberos ticket with weak encryption on the network
id: a488a7e5-8afd-5f0b-a898-165f95c68a48
name: zeek_weak_ticket
status: test
description: >
  A user obtained a service ticket with RC4 or DES. This is a building block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
logsource:
  product: zeek
  service: kerberos
detection:
  selection:
    request_type: TGS
    success: true
    cipher|startswith:
      - rc4-
      - des-
  filter_machine:
    user|endswith: '$'
  filter_common: # tickets for computers and for the domain itself
    service|re: '(?i)^(krbtgt|cifs|host|ldap|rpcss|dns)/|\$(@|$)'
  condition: selection and not 1 of filter_*
falsepositives:
  - Services whose accounts support only legacy encryption
level: informational
---
title: 'Kerberoasting on the network: weak tickets for several services'
id: c4204db9-af40-5227-9c58-339cd79d22e1
status: test
description: >
  One host obtained weakly encrypted tickets for at least four services in ten minutes.
  Kerberoasting tools collect them for offline cracking.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1558.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - zeek_weak_ticket
  group-by:
    - src_ip
  timespan: 10m
  condition:
    field: service
    gte: 4
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A terminal server in a domain with legacy services
level: high
