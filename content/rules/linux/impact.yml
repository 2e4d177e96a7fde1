# Impact: deleted, overwritten or encrypted data.
title: Recursive deletion of the root or a system directory
id: 901cc4d0-a0eb-4ca1-8273-c7cd8505d251
status: test
description: >
  A command deleted the root file system or a top-level directory such as /home or /etc. Wipers
  destroy hosts in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection_root:
    CommandLine|re: '(^|[\s;&|/])rm\s+(-\S+\s+)*(--no-preserve-root\s+)?(-\S+\s+)*(/|/\*|/(home|etc|var|usr|boot|srv|root)/?\*?)(\s|[;&|]|$)'
  selection_told:
    CommandLine|contains: '--no-preserve-root'
  benign_not_all:
    CommandLine|re: '^(\S*/)?rm(\s+-[^rR\s]+)*\s+[^-]'
  recursive:
    CommandLine|re: ' -([a-z]*[rR]|-rec)'
  condition: 1 of selection_* and (recursive or not benign_not_all)
falsepositives:
  - Decommissioning of a host
level: high
---
title: Linux disk wiped
id: 3e467056-cc6d-461f-87ca-23ac3a4f431c
status: test
description: >
  A command overwrote a whole disk or partition, which destroys its data.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1561.001
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(dd\s.*if=/dev/(zero|u?random).*of=/dev/(sd|nvme|vd|xvd|hd|mapper|dm-)|(shred|wipefs\s+(-\S+\s+)*(-a|--all)|blkdiscard)\s.*/dev/(sd|nvme|vd|xvd|hd|mapper|dm-))'
  condition: selection
falsepositives:
  - Disk disposal
level: medium
---
title: 'Possible ransomware: bulk file encryption on Linux'
id: 3f2f4cad-c892-4629-ae48-a0623cca9e02
status: test
description: >
  A command looped over files and encrypted each one. Script-based ransomware works in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: linux
  category: process_creation
detection:
  selection:
    CommandLine|re: '(find\s|for\s+\w+\s+in\s|while\s+read|xargs).*(openssl\s+enc\s+(-e\s+)?-(aes|chacha|des)|gpg\s.*(-c\b|--symmetric|--encrypt|-e\b)|zip\s.*(-P|--password)|7z\s+a\s.*-p)'
  filter_decrypt:
    CommandLine|re: 'openssl\s+enc(\s+-[a-z0-9-]+)*\s+-d\s'
  condition: selection and not filter_decrypt
falsepositives:
  - Backups that encrypt file by file
level: high
---
title: Ransom note created on Linux
id: b22ef3b4-eabd-437f-99d4-253db8fc4a17
status: test
description: >
  A file was created with a name that is typical of ransom notes. Ransomware may have encrypted the
  host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.dual-use
logsource:
  product: linux
  category: file_event
detection:
  selection:
    TargetFilename|re: '(?i)/[^/]*((how[_ -]*to[_ -]*(decrypt|restore|recover|back)|decrypt[_ -]*(instructions?|my[_ -]*files|files)|restore[_ -]*(my[_ -]*)?files|recover[_ -]*(my|your)[_ -]*files|read[_ -]*me[_ -]*(to[_ -]*)?(restore|decrypt|recover|unlock))[^/]*|ransom[_ -]?note[^/]*)\.(txt|html?|hta|md)$'
  condition: selection
falsepositives:
  - Documents about ransomware
level: high
