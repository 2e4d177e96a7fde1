# Principals whose API calls deviate from their own history, on any platform. People try something
# new every day, so one novelty alone is not reported.
title: New API operation from a new network and client
id: 0f2ad811-a8c9-5c98-b687-09649da99d19
status: test
description: >
  An account called an operation that it has never used, from a network and with client software
  that are both new to it. Its credentials may be stolen.
references:
  - T1078.004
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.new_network: 1
    window.api.new_user_agent: 1
    window.api.new_operation: 1
  filter_provider:
    provider_call: true
  condition: selection and not filter_provider
falsepositives:
  - A new device used while traveling
level: low
---
title: Unfamiliar API activity from a new network and client
id: 37e79fc7-44f8-532a-b196-12666354c460
status: test
description: >
  From a network and with client software that are both new to it, an account called several new
  operations, or a new one in a new region. This is typical of a stolen access key or token.
references:
  - T1078.004
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.new_network: 1
    window.api.new_user_agent: 1
    window.api.new_operation: 1
  unfamiliar_region:
    window.api.new_region: 1
  unfamiliar_operations:
    window.api.new_operations_10m|gte: 8
  filter_provider:
    provider_call: true
  condition: selection and 1 of unfamiliar_* and not filter_provider
falsepositives:
  - A job that moved to another platform and gained new tasks
level: medium
---
title: Compute resources started in a region new to the account
id: 95483411-7df7-5795-b72d-7aa4e6ed2512
status: test
description: >
  An account started machines or containers in a region that it has never used. Attackers choose
  unused regions because nobody monitors them.
references:
  - T1535
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1535
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.new_region: 1
    api.status: success
    api.operation|endswith:
      - RunInstances
      - RequestSpotInstances
      - RequestSpotFleet
      - CreateFleet
      - CreateCluster
      - CreateNotebookInstance
      - instances.insert
      - instances.bulkInsert
  condition: selection
falsepositives:
  - An expansion to another region
level: low
---
title: 'Cloud enumeration: burst of new read operations'
id: bad4b5f3-c7b7-5007-ad89-7183d3497f8f
status: test
description: >
  In ten minutes, an account called at least 30 operations that it has never used, across many
  services. Attackers take such an inventory after they obtain credentials.
references:
  - T1580
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.new_operations_10m|gte: 30
    window.api.services_10m|gte: 8
    api.operation|contains:
      - list
      - describe
      - get
  agent_console: # one page calls many services
    user_agent|contains:
      - Mozilla/
      - console
  agent_platform: # the provider's own inventory and security services
    user_agent|endswith:
      - '.amazonaws.com'
      - 'AWS Internal'
  filter_provider:
    provider_call: true
  # The caller chooses its user agent, which counts only from a known network.
  unfamiliar:
    window.api.new_network: 1
  condition: selection and not filter_provider and (unfamiliar or not 1 of agent_*)
falsepositives:
  - The first run of an audit or inventory tool
level: medium
---
title: Cloud enumeration by an account without history
id: 03724567-cb4b-5d5a-b0f9-c3b9405367a3
status: test
description: >
  Within an hour of its first call, an account read from at least ten services or regions in ten
  minutes. Attackers take such an inventory with new or long-unused credentials.
references:
  - T1580
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.age|lte: 3600
    api.operation|contains:
      - list
      - describe
      - get
  wide_services:
    window.api.operations_10m|gte: 30
    window.api.services_10m|gte: 10
  wide_regions:
    window.api.regions_10m|gte: 10
  filter_console: # one page calls many services
    user_agent|contains:
      - Mozilla/
      - console
  filter_platform: # the provider's own inventory and security services
    user_agent|endswith:
      - .amazonaws.com
      - AWS Internal
  filter_provider:
    provider_call: true
  condition: selection and 1 of wide_* and not 1 of filter_*
falsepositives:
  - Audit, inventory and infrastructure tools when their log is first analyzed
level: low
---
title: Cloud enumeration across regions
id: 4d4628bd-b794-5e9f-abca-79b0698dff38
status: test
description: >
  An account read from at least ten regions in ten minutes, including regions that it has never
  used. Attackers search all regions for resources and quotas.
references:
  - T1580
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1580
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    window.api.regions_10m|gte: 10
    window.api.new_region: 1
    api.operation|contains:
      - list
      - describe
      - get
  agent_console: # one page calls many services
    user_agent|contains:
      - Mozilla/
      - console
  agent_platform: # the provider's own inventory and security services
    user_agent|endswith:
      - '.amazonaws.com'
      - 'AWS Internal'
  filter_provider:
    provider_call: true
  # The caller chooses its user agent, which counts only from a known network.
  unfamiliar:
    window.api.new_network: 1
  condition: selection and not filter_provider and (unfamiliar or not 1 of agent_*)
falsepositives:
  - The first run of an audit or inventory tool
level: low
---
title: 'Permission probing: many different API calls denied'
id: 3db3a0be-e3d0-59d1-a367-d9e7e150e640
status: test
description: >
  At least 12 different operations were denied to an account in ten minutes. Attackers try
  operations in turn to learn what stolen credentials allow.
references:
  - T1526
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1526
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.status: denied
    window.api.denied_operations_10m|gte: 12
  recent_operation:
    window.api.new_operation: 1
  recent_account: # nothing is new during the first day
    window.api.age|lt: 86400
  agent_console: # one page calls many services
    user_agent|contains:
      - Mozilla/
      - console
  agent_platform: # the provider's own inventory and security services
    user_agent|endswith:
      - '.amazonaws.com'
      - 'AWS Internal'
  filter_provider:
    provider_call: true
  # The caller chooses its user agent, which counts only from a known network.
  unfamiliar:
    window.api.new_network: 1
  condition: >-
    selection and 1 of recent_* and not filter_provider and (unfamiliar or not 1 of agent_*)
falsepositives:
  - An audit tool or a deployment with too few permissions
level: medium
---
title: Many denied API calls
id: ddcbc39f-b31d-5bd7-a040-c642c53bdbc3
status: test
description: >
  At least 25 calls were denied to an account in ten minutes, and either the account, the operation
  or the network is new. Someone may be trying resources in turn. A job that keeps failing is
  reported only at first.
references:
  - T1078.004
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.status: denied
    window.api.denied_10m|gte: 25
  recent_operation:
    window.api.new_operation: 1
  recent_network:
    window.api.new_network: 1
  recent_account:
    window.api.age|lte: 3600
  agent_console: # one page calls many services
    user_agent|contains:
      - Mozilla/
      - console
  agent_platform: # the provider's own inventory and security services
    user_agent|endswith:
      - '.amazonaws.com'
      - 'AWS Internal'
  filter_provider:
    provider_call: true
  # The caller chooses its user agent, which counts only from a known network.
  unfamiliar:
    window.api.new_network: 1
  condition: >-
    selection and 1 of recent_* and not filter_provider and (unfamiliar or not 1 of agent_*)
falsepositives:
  - A new job that lacks a permission and retries
level: low
