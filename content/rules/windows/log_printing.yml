# The print spooler loads DLLs as SYSTEM, and its logs record their origin.
title: 'Possible PrintNightmare: spooler failed to load a DLL'
id: 230ec2c0-3308-41de-a3df-21a549102d5b
status: test
description: >
  The print spooler failed to load a DLL from its driver directory. Exploits leave this error after
  their DLL has run as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: printservice-admin
detection:
  selection:
    EventID: 808
    PluginDllName|contains: \spool\DRIVERS\
  condition: selection
falsepositives:
  - Broken printer drivers
level: medium
---
title: 'Possible PrintNightmare: printer driver loaded from a share'
id: 55d2361e-5d37-4cca-bd10-6a03b02271a0
status: test
description: >
  The spooler tried to load a driver DLL from another host. Exploits use this to run code as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: printservice-admin
detection:
  selection:
    EventID: 354
    Param2|startswith: \\
  condition: selection
falsepositives:
  - Print servers with a missing file
level: medium
---
title: 'PrintNightmare: suspicious printer driver installed'
id: bbf07aff-4185-4e72-b3e4-bc4eeff36746
status: test
description: >
  A printer driver was installed with files in an unusual location or with the names that known
  exploits use. Drivers run as SYSTEM.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: printservice-operational
detection:
  selection:
    EventID: 316
    Param4|contains:
      - mimispool
      - kernelbase.dll
      - '\\'
      - \Temp\
      - \Users\
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Printer driver installed
id: 85617fb0-5ad9-4efb-9a43-8dd3faec7ef2
status: test
description: >
  A printer driver was added. Its DLLs run as SYSTEM, which attackers abuse for privilege
  escalation.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1574.001
  - watchfire.dual-use
logsource:
  product: windows
  service: printservice-operational
detection:
  selection:
    EventID: 316
  condition: selection
falsepositives:
  - New printers
level: low
