# ModSecurity's warnings, by the IDs of the OWASP Core Rule Set. Its denials are in floods.yml.
title: 'ModSecurity warning: file access from an internal host'
id: 5379de4f-df1c-5224-ab80-f6daa55eee92
status: test
description: >
  The Core Rule Set found a path traversal or a system file in a request, and logged a warning. It
  blocks only if the engine is on and the request's total score is high enough.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: error
detection:
  selection:
    error|contains: 'ModSecurity: Warning.'
    waf_rule|startswith:
      - '930'
  filter_external: # public servers get such requests all day
    src_internal: false
  condition: selection and not filter_external
falsepositives:
  - Untargeted internet scanners
  - Rules that are not tuned to the application
level: low
---
title: 'ModSecurity warning: command from an internal host'
id: 9f109895-44ac-5657-b834-aef5ea7c32ad
status: test
description: >
  The Core Rule Set found a shell command or PHP code in a request, and logged a warning. It blocks
  only if the engine is on and the request's total score is high enough.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: error
detection:
  selection:
    error|contains: 'ModSecurity: Warning.'
    waf_rule|startswith:
      - '932'
      - '933'
  filter_external: # public servers get such requests all day
    src_internal: false
  filter_file: # the list of shell code also has the names of system files
    waf_rule: '932160'
    waf_data|startswith: 'Matched Data: etc/'
  condition: selection and not 1 of filter_*
falsepositives:
  - Untargeted internet scanners
  - Rules that are not tuned to the application
level: low
---
title: 'ModSecurity warning: SQL injection from an internal host'
id: 07e36190-3e04-562c-9b6c-8ad5986430cc
status: test
description: >
  The Core Rule Set found SQL in a request, and logged a warning. It blocks only if the engine is on
  and the request's total score is high enough.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: error
detection:
  selection:
    error|contains: 'ModSecurity: Warning.'
    waf_rule|startswith:
      - '942'
  filter_external: # public servers get such requests all day
    src_internal: false
  condition: selection and not filter_external
falsepositives:
  - Untargeted internet scanners
  - Rules that are not tuned to the application
level: low
---
title: ModSecurity warning about an attack
id: 60606d01-e3e7-56e6-84be-b67539ef6d2b
name: web_waf_warning
status: test
description: >
  The Core Rule Set found a file access, a command, code or SQL in a request. This is a building
  block for correlations and common on public servers.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: error
detection:
  selection:
    error|contains: 'ModSecurity: Warning.'
    waf_rule|startswith:
      - '930'
      - '931'
      - '932'
      - '933'
      - '934'
      - '942'
      - '944'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Rules that are not tuned to the application
level: informational
---
title: Request that ModSecurity would have denied
id: fff01e31-c95f-5178-bd9c-11ba6ece899a
name: web_waf_passed
status: test
description: >
  A request exceeded the anomaly threshold of the Core Rule Set, but ModSecurity only logs. This is
  a building block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: error
detection:
  selection:
    error|contains: 'ModSecurity: Warning.'
    waf_rule: '949110'
  condition: selection
falsepositives:
  - Rules that are not tuned to the application
level: informational
---
title: Many ModSecurity warnings for one web page
id: 5fabd6ce-24e2-5f7d-ba43-78873e565e3f
name: web_waf_sustained
status: test
description: >
  ModSecurity found at least ten different payloads in the requests of one source to one page in ten
  minutes. This is a building block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: value_count
  rules:
    - web_waf_warning
  group-by:
    - src_ip
    - waf_path
  timespan: 10m
  condition:
    field: waf_data
    gte: 10
falsepositives:
  - Untargeted internet scanners
level: informational
---
title: Sustained web attack that ModSecurity did not block
id: d37b82bd-e0c7-59c3-8c8d-8501c9864e9f
status: test
description: >
  One source sent at least ten different payloads to one page, and ModSecurity let its requests
  pass. Unlike an access log, its warnings also cover the data in a form.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: temporal
  rules:
    - web_waf_sustained
    - web_waf_passed
  group-by:
    - src_ip
    - waf_path
  timespan: 10m
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Authorized penetration tests
  - Editors who post source code
level: medium
