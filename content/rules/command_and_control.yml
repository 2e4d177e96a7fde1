# Command and control: beaconing and persistent retries. Devices also poll their vendors hourly and
# use DNS, NTP and discovery protocols all day, so long intervals and those protocols are excluded.
title: C2 beaconing at a fixed interval
id: adce8068-da8f-57df-8dce-fe095d84a035
status: test
description: >
  A host contacted the same external service at least 20 times with nearly constant intervals and
  sizes. Malware checks in with its C2 server in this pattern.
references:
  - T1071
author: Watchfire
date: 2026-11-22
tags:
  - attack.command-and-control
  - attack.t1071
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    dst_internal: false
    window.pair.count|gte: 20
    window.pair.interval|gte: 5
    window.pair.interval_cv|lte: 0.12
    window.pair.bytes_cv|lte: 0.5
  selection_interval:
    window.pair.interval|lte: 1800
  filter_housekeeping:
    dst_port:
      - 53
      - 67
      - 68
      - 123
      - 137
      - 138
      - 546
      - 547
      - 1900
      - 3702
      - 5353
      - 5355
  filter_icmp:
    proto: icmp
  filter_kept_open: # no handshake: the sensor repeatedly reports one open connection
    conn_state: OTH
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_watcher: # monitoring systems also poll external services
    window.src.role: 6
  condition: selection and selection_interval and not 1 of filter_*
falsepositives:
  - Monitoring agents and clients that poll on a fixed timer
level: medium
---
title: C2 beaconing with jitter
id: 4f0e5a52-7d0b-5f6e-9a0e-2c9b1d3b6a17
status: test
description: >
  A host contacted the same external service for over 30 minutes at a similar interval, with jitter
  and occasional bursts. C2 frameworks add jitter to hide their check-ins.
references:
  - T1071
author: Watchfire
date: 2026-11-22
tags:
  - attack.command-and-control
  - attack.t1071
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    dst_internal: false
    window.pair.count|gte: 40
    window.pair.age|gte: 1800
    window.pair.interval|gte: 5
    window.pair.regularity|gte: 0.75
  selection_interval:
    window.pair.interval|lte: 1800
  filter_housekeeping:
    dst_port:
      - 53
      - 67
      - 68
      - 123
      - 137
      - 138
      - 546
      - 547
      - 1900
      - 3702
      - 5353
      - 5355
  filter_icmp:
    proto: icmp
  filter_kept_open: # no handshake: the sensor repeatedly reports one open connection
    conn_state: OTH
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_watcher: # monitoring systems also poll external services
    window.src.role: 6
  condition: selection and selection_interval and not 1 of filter_*
falsepositives:
  - Monitoring agents and clients that poll on a fixed timer
level: medium
---
title: Persistent retries to an unresponsive external service
id: 1ca4f894-0586-513b-a6cb-76b11cbfff97
status: test
description: >
  An internal host keeps connecting to the same external service without a response. Malware retries
  for hours after its C2 server goes offline.
references:
  - T1071
author: Watchfire
date: 2026-11-22
tags:
  - attack.command-and-control
  - attack.t1071
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    dst_internal: false
    conn_state:
      - S0
      - REJ
      - RSTOS0
      - SH
    window.pair.count|gte: 40
    window.pair.age|gte: 1800
    window.pair.interval|lte: 300
    window.pair.bytes_cv|lte: 0.1 # no attempt got a response
    src_internal: true
  filter_one_sided: # the sensor missed one side of a working connection
    window.flow.one_sided: 1
  filter_housekeeping:
    dst_port:
      - 53
      - 67
      - 68
      - 123
      - 137
      - 138
      - 546
      - 547
      - 1900
      - 3702
      - 5353
      - 5355
  filter_icmp:
    proto: icmp
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_watcher: # monitoring systems also poll external services
    window.src.role: 6
  condition: selection and not 1 of filter_*
falsepositives:
  - Software whose server has been decommissioned
level: medium
---
title: Sustained external traffic on an uncommon port
id: 6b8a9443-650f-506c-950d-17192233bbe1
status: test
description: >
  An internal host contacted the same external host many times in quick succession on a port that
  common applications do not use. C2 channels often use non-standard ports.
references:
  - T1571
author: Watchfire
date: 2026-11-22
tags:
  - attack.command-and-control
  - attack.t1571
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    dst_internal: false
    window.pair.count|gte: 60
    window.pair.age|gte: 600
    window.pair.interval|gte: 1
    window.pair.interval_cv|lte: 1.2
    src_internal: true
  selection_pace:
    window.pair.interval|lte: 120
  filter_common:
    dst_port:
      - 20
      - 21
      - 22
      - 25
      - 80
      - 110
      - 143
      - 389
      - 443
      - 465
      - 500
      - 587
      - 636
      - 853
      - 993
      - 995
      - 1194
      - 1883
      - 3478
      - 4500
      - 5060
      - 5061
      - 5222
      - 5223
      - 5228
      - 8000
      - 8080
      - 8443
      - 8883
  filter_housekeeping:
    dst_port:
      - 53
      - 67
      - 68
      - 123
      - 137
      - 138
      - 546
      - 547
      - 1900
      - 3702
      - 5353
      - 5355
  filter_icmp:
    proto: icmp
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_watcher: # monitoring systems also poll external services
    window.src.role: 6
  condition: selection and selection_pace and not 1 of filter_*
falsepositives:
  - Games, voice calls and peer-to-peer software
  - In-house applications on custom ports
level: medium
---
title: Long-lived outbound connection
id: 0b0a6c1e-52b5-5d3a-8f0b-6f5f5a3a9d21
status: test
description: >
  A connection to an external host stayed open for over six hours, and did not use TLS. C2 sessions
  and tunnels keep their connection open.
references:
  - T1071
author: Watchfire
date: 2026-11-22
tags:
  - attack.command-and-control
  - attack.t1071
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    dst_internal: false
    proto: tcp
    duration|gte: 21600
    src_internal: true
  filter_tls: # chat, mail and sync clients keep a session open all day
    service|contains:
      - ssl
      - tls
      - https
  filter_midstream: # without the handshake, the sensor cannot recognize TLS
    conn_state: OTH
    dst_port: 443
  tls_port: # many sensors do not name the service
    service: null
    dst_port: [443, 465, 636, 853, 993, 995, 5061, 8443, 8883]
  echo: # a heartbeat that is sent back, which rules out a TLS handshake
    orig_bytes|gte: 1
    orig_bytes|fieldref: resp_bytes
  filter_push:
    dst_port:
      - 22
      - 5222
      - 5223
      - 5228
  filter_popular: # widely installed software
    window.dst.followers|gte: 0.1
  condition: selection and (echo or not tls_port) and not 1 of filter_*
falsepositives:
  - VPNs and message brokers
level: medium
---
title: C2 beaconing to one server name over HTTP
id: 87939c27-0f76-5c23-bee2-84100c4a5fc0
status: test
description: >
  A host asked for the same rare external name for half an hour: 20 times at a fixed interval, or 40
  times at similar intervals. The name reveals check-ins that a proxy or changing addresses hide.
references:
  - T1071.001
author: Watchfire
date: 2026-12-27
tags:
  - attack.command-and-control
  - attack.t1071.001
logsource:
  product: watchfire
  category: http
detection:
  selection:
    window.dst.external_name: 1
    window.pair.age|gte: 1800
    window.pair.interval|gte: 5
  timer_fixed:
    window.pair.count|gte: 20
    window.pair.interval_cv|lte: 0.12
  timer_jitter:
    window.pair.count|gte: 40
    window.pair.regularity|gte: 0.75
  selection_interval:
    window.pair.interval|lte: 1800
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_connectivity: # operating systems and browsers test for a captive portal
    host:
      - captive.apple.com
      - conncheck.opensuse.org
      - connectivity-check.ubuntu.com
      - connectivity-check.ubuntu.com.
      - connectivitycheck.android.com
      - connectivitycheck.gstatic.com
      - detectportal.firefox.com
      - fedoraproject.org
      - ipv6.msftconnecttest.com
      - network-test.debian.org
      - nmcheck.gnome.org
      - ping.archlinux.org
      - www.msftconnecttest.com
      - www.msftncsi.com
  filter_vendor: # a forged name does not hide the connections from the rules for flows
    window.dst.vendor_service: 1
  filter_relay: # proxies relay for their clients, and monitoring systems poll external services
    window.src.role:
      - 3
      - 6
  condition: selection and selection_interval and 1 of timer_* and not 1 of filter_*
falsepositives:
  - Monitoring agents and clients that poll on a fixed timer
level: medium
---
title: C2 beaconing to one server name over TLS
id: 717ff704-b7a0-5feb-85b5-c872dee184f8
status: test
description: >
  A host asked for the same rare external name for half an hour: 20 times at a fixed interval, or 40
  times at similar intervals. The name reveals check-ins that a proxy or changing addresses hide.
references:
  - T1071.001
author: Watchfire
date: 2026-12-27
tags:
  - attack.command-and-control
  - attack.t1071.001
logsource:
  product: watchfire
  category: tls
detection:
  selection:
    window.dst.external_name: 1
    window.pair.age|gte: 1800
    window.pair.interval|gte: 5
  timer_fixed:
    window.pair.count|gte: 20
    window.pair.interval_cv|lte: 0.12
  timer_jitter:
    window.pair.count|gte: 40
    window.pair.regularity|gte: 0.75
  selection_interval:
    window.pair.interval|lte: 1800
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_vendor: # a forged name does not hide the connections from the rules for flows
    window.dst.vendor_service: 1
  filter_relay: # proxies relay for their clients, and monitoring systems poll external services
    window.src.role:
      - 3
      - 6
  condition: selection and selection_interval and 1 of timer_* and not 1 of filter_*
falsepositives:
  - Monitoring agents and clients that poll on a fixed timer
level: medium
---
title: C2 beaconing every few seconds
id: 917f10c6-30f7-5bef-8da9-5758e0748d90
status: test
description: >
  A host opened at least 100 connections to the same external service over three minutes, less than
  five seconds apart and of nearly the same size. An implant calls this often while its operator
  works.
author: Watchfire
date: 2027-01-04
tags:
  - attack.command-and-control
  - attack.t1071
logsource:
  product: watchfire
  category: flow
detection:
  selection:
    src_internal: true
    dst_internal: false
    proto: tcp
    window.pair.count|gte: 100
    window.pair.age|gte: 180
    window.pair.interval|lt: 5
    window.pair.regularity|gte: 0.75
    window.pair.bytes_cv|lte: 0.5
    resp_bytes|gte: 1
  filter_resolver:
    dst_port:
      - 53
      - 853
  filter_kept_open: # no handshake: the sensor repeatedly reports one open connection
    conn_state: OTH
  filter_popular: # widely installed software that contacts its vendor
    window.dst.followers|gte: 0.1
  filter_relay: # proxies relay for their clients, and monitoring systems poll external services
    window.src.role:
      - 3
      - 6
  condition: selection and not 1 of filter_*
falsepositives:
  - Applications that poll an API without keeping their connection open
level: medium
