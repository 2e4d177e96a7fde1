# Matches in the archive for a subscription's new indicators, and for a backtest with `--raise`.
title: 'Look-back alert: high severity'
id: 7d0c52f4-6a1e-4b0b-9c57-2f3b8e41a6d0
status: test
description: >
  A host reached an address or ran a file that a subscribed list has added since, or a backtest
  of a High or Critical rule has matched.
author: Watchfire
date: 2027-01-04
tags:
  - watchfire.signature
logsource:
  product: watchfire_look_back
  service: matches
detection:
  selection:
    severity_id:
      - 4
      - 5
  condition: selection
falsepositives:
  - A list that includes shared hosting or a popular service
level: high
---
title: 'Look-back alert: medium severity'
id: 7d0c52f4-6a1e-4b0b-9c57-2f3b8e41a6d1
status: test
description: >
  A host looked up or tried to reach a destination that a subscribed list has added since, or a
  backtest of a Medium rule has matched.
author: Watchfire
date: 2027-01-04
tags:
  - watchfire.signature
logsource:
  product: watchfire_look_back
  service: matches
detection:
  selection:
    severity_id: 3
  condition: selection
falsepositives:
  - A list that includes shared hosting or a popular service
level: medium
---
title: 'Look-back alert: low severity'
id: 7d0c52f4-6a1e-4b0b-9c57-2f3b8e41a6d2
status: test
description: >
  An archived event has an indicator that a subscribed list has added with low confidence, or a
  backtest of a Low rule has matched.
author: Watchfire
date: 2027-01-04
tags:
  - watchfire.signature
logsource:
  product: watchfire_look_back
  service: matches
detection:
  selection:
    severity_id: 2
  condition: selection
falsepositives:
  - A list that includes shared hosting or a popular service
level: low
