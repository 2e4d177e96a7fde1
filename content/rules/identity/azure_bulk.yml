# Rules for bulk access to Azure resources.
title: 'Azure: data resource deleted'
id: dcd2815c-6e35-5d7e-9908-e58dc3ba80d9
name: azure_resource_deleted
status: test
description: >
  A machine, disk, database, storage account or resource group was deleted. This is a building block
  for a correlation and harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Compute/virtualMachines/delete
      - Microsoft.Compute/disks/delete
      - Microsoft.Compute/snapshots/delete
      - Microsoft.Storage/storageAccounts/delete
      - Microsoft.Sql/servers/databases/delete
      - Microsoft.KeyVault/vaults/delete
      - Microsoft.Resources/subscriptions/resourceGroups/delete
    api.status: success
  filter_provider:
    provider_call: true
  condition: selection and not filter_provider
falsepositives:
  - Ordinary use
level: informational
---
title: 'Azure: mass deletion of resources'
id: e09eea08-175d-58d7-bd22-38b8621f80d0
status: test
description: >
  One principal deleted at least 15 machines, disks, databases or storage accounts in ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - azure_resource_deleted
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 15
    field: api.resource
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Removal of an environment
level: medium
---
title: 'Azure: access keys listed'
id: 0c2f5580-9a96-5dd1-9ef8-e78682d7389a
name: azure_keys_listed
status: test
description: >
  The keys or credentials of a resource were read. This is a building block for a correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation|endswith:
      - /listKeys/action
      - /listCredentials/action
      - /listClusterAdminCredential/action
      - /publishxml/action
    user|contains: '@'
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: 'Azure: access keys of many resources listed'
id: 5aa4fb3f-bfa5-5a28-a0de-35fc4b9f6a2e
status: test
description: >
  One user read the keys of at least ten resources in ten minutes. Tools such as MicroBurst collect
  credentials in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - azure_keys_listed
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
    field: api.resource
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Terraform run by a person
level: medium
