# Rules for SharePoint, OneDrive and Teams.
title: 'Microsoft 365: anonymous sharing link created'
id: 5036a001-65e6-5092-9738-e034e7563195
name: m365_anonymous_link
status: test
description: >
  A file or folder can now be opened by anyone who has the link. This is a building block for a
  correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: AnonymousLinkCreated
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Microsoft 365: many anonymous sharing links created'
id: 6f1d9b4b-63a7-55b7-9b8b-701cac0bbe3d
status: test
description: >
  One account created at least ten links that need no sign-in within an hour. Attackers and
  departing employees take files out in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - m365_anonymous_link
  group-by:
    - user
  timespan: 1h
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Distribution of material to customers
level: medium
---
title: 'Microsoft 365: site collection administrator added'
id: 55a1f039-2ff4-5008-92e6-7cd596b8b285
status: test
description: >
  An account gained full control of a SharePoint site or another user's OneDrive.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: SiteCollectionAdminAdded
  filter_system:
    user:
      - app@sharepoint
      - SHAREPOINT\system
  filter_failed:
    api.status: failure
  condition: selection and not 1 of filter_*
falsepositives:
  - Handover of the files of a former employee
level: low
---
title: 'Microsoft 365: external access to SharePoint or Teams changed'
id: 0e32d3ed-6ccc-5a7c-80e6-d4ae882b0a4c
status: test
description: >
  The tenant's settings for external sharing, guests or unmanaged devices were changed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_sharepoint:
    Operation:
      - SharingPolicyChanged
      - DeviceAccessPolicyChanged
      - NetworkAccessPolicyChanged
  selection_teams:
    Operation:
      - Set-CsTenantFederationConfiguration
      - Set-CsExternalAccessPolicy
  filter_failed:
    api.status: failure
  condition: 1 of selection_* and not filter_failed
falsepositives:
  - A policy review
level: low
---
title: 'Microsoft 365: malware found in SharePoint or OneDrive'
id: 66a2a595-5a1d-55ac-a0cb-15b65eb06d34
status: test
description: >
  Microsoft found malware in a stored file. Other users may have opened or synchronized it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1080
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation:
      - FileMalwareDetected
  filter_failed:
    api.status: failure
  condition: selection and not filter_failed
falsepositives:
  - Security test files
level: medium
---
title: 'Microsoft 365: search for credentials'
id: 25b87b91-f85c-524f-9f5f-2f45e0ef0593
status: test
description: >
  A user searched SharePoint or mail for passwords or keys. Attackers do this soon after they take
  over an account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation|startswith: SearchQuery
  selection:
    - SearchQueryText|re: (?i)passwords?\b|credential|secret|private key|\.kdbx|\.pem
    - QueryText|re: (?i)passwords?\b|credential|secret|private key|\.kdbx|\.pem
  filter_failed:
    api.status: failure
  condition: scope and selection and not filter_failed
falsepositives:
  - A search for the password policy
level: low
---
title: 'Microsoft 365: file downloaded'
id: d1328d5e-38d3-5229-be6d-9243183ca994
name: m365_file_downloaded
status: test
description: >
  A user downloaded a file other than by synchronization. This is a building block for a correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: FileDownloaded
  filter_system:
    user:
      - app@sharepoint
      - SHAREPOINT\system
  condition: selection and not filter_system
falsepositives:
  - Ordinary use
level: informational
---
title: 'Microsoft 365: mass download of files'
id: da3f6ea7-102c-52b6-a9fb-004de2495be7
status: test
description: >
  One account downloaded at least 200 files from SharePoint or OneDrive in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.002
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - m365_file_downloaded
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Download of a large folder
level: medium
---
title: 'Microsoft 365: file deleted permanently'
id: 8e998d07-3e16-52ac-8ecc-8894ca4452a2
name: m365_file_purged
status: test
description: >
  A file or its versions were removed beyond recovery. This is a building block for a correlation
  and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation:
      - FileDeletedFirstStageRecycleBin
      - FileDeletedSecondStageRecycleBin
      - FileVersionsAllDeleted
  filter_system:
    user:
      - app@sharepoint
      - SHAREPOINT\system
  condition: selection and not filter_system
falsepositives:
  - Ordinary use
level: informational
---
title: 'Microsoft 365: mass destruction of files'
id: c86b3c73-b3f3-5f2c-9e1b-d9c75ff469a2
status: test
description: >
  One account permanently deleted at least 200 files or version histories in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - m365_file_purged
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A user who empties a large recycle bin
level: medium
