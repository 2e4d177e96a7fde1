# Rules for changes to Azure resources.
title: 'Azure: access elevated to the root scope'
id: 3c9bf367-6cd8-5c54-b980-9ad4767b9627
status: test
description: >
  A Global Administrator took the User Access Administrator role for all subscriptions.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Authorization/elevateAccess/action
    api.status: success
  condition: selection
falsepositives:
  - Recovery of an orphaned subscription
level: high
---
title: 'Azure: request to assign the Owner or access administrator role'
id: 3d68fd0c-ade1-54e6-bf1a-d166f7d06a29
status: test
description: >
  A principal is to receive a role that can grant any other access in its scope. A later record with
  the same correlation ID says whether the request succeeded.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation: Microsoft.Authorization/roleAssignments/write
    properties.requestbody|contains:
      - 8e3af657-a8ff-443c-a75c-2fe8c4bcb635
      - 18d7d88d-d35e-4fb5-a5c3-7773c20a72d9
      - f58310d9-a9f6-439a-9e8d-f62e7b41a168
  filter_failed: # the body is in the record of the start, which has no status yet
    api.status: [failure, denied]
  condition: selection and not filter_failed
falsepositives:
  - A new subscription or administrator
level: medium
---
title: 'Azure: custom role or classic administrator changed'
id: 45e392de-1e07-5a57-9e89-135e10cbe771
status: test
description: >
  A role definition or co-administrator was written. Either can hide broad access from a review of
  role assignments.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Authorization/roleDefinitions/write
      - Microsoft.Authorization/classicAdministrators/write
    api.status: success
  condition: selection
falsepositives:
  - Infrastructure as code
level: low
---
title: 'Azure: delegation to another tenant registered'
id: 8dbcbb3f-c481-520b-91eb-e6c3674a032b
status: test
description: >
  Azure Lighthouse gave the accounts of another tenant access to a subscription or resource group.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1199
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.ManagedServices/registrationAssignments/write
    api.status: success
  condition: selection
falsepositives:
  - A new service provider
level: medium
---
title: 'Azure: federated credential added to a managed identity'
id: 90d581cc-02d1-553a-8857-8c663913393d
status: test
description: >
  A managed identity now trusts the tokens of an external issuer, whose owner can act as that
  identity.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.ManagedIdentity/*/federatedIdentityCredentials/write
    api.status: success
  condition: selection
falsepositives:
  - Setup of a CI pipeline or Kubernetes workload
level: low
---
title: 'Azure: log collection removed'
id: 7a1cb080-e91a-5bc4-ae52-2005840dc3cd
status: test
description: >
  A diagnostic setting, flow log, workspace or Sentinel connector was deleted. Later activity may
  not be recorded.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Insights/diagnosticSettings/delete
      - Microsoft.Insights/logProfiles/delete
      - Microsoft.Insights/dataCollectionRules/delete
      - Microsoft.Network/networkWatchers/delete
      - Microsoft.Network/networkWatchers/flowLogs/delete
      - Microsoft.OperationalInsights/workspaces/delete
      - Microsoft.SecurityInsights/dataConnectors/delete
    api.status: success
  condition: selection
falsepositives:
  - Removal of an environment
level: medium
---
title: 'Azure: alerts or security monitoring changed'
id: bb43e29c-ab79-5c7c-9720-47f7fb0105b2
status: test
description: >
  An alert rule was deleted, alerts were suppressed or a Defender plan was changed. Attackers do
  this to stay unnoticed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Security/alertsSuppressionRules/write
      - Microsoft.Security/pricings/write
      - Microsoft.Security/securityContacts/delete
      - Microsoft.SecurityInsights/alertRules/delete
      - Microsoft.Insights/activityLogAlerts/delete
      - Microsoft.Insights/actionGroups/delete
      - Microsoft.Insights/metricAlerts/delete
      - Microsoft.Insights/scheduledQueryRules/delete
      - Microsoft.EventHub/namespaces/eventhubs/delete
    api.status: success
  condition: selection
falsepositives:
  - Tuning of alerts
level: low
---
title: 'Azure: resource lock or policy removed'
id: a4c4fefb-8088-536a-9d27-fbe7a98e1066
status: test
description: >
  A lock or policy assignment was deleted, or an exemption was created. This often precedes
  destructive or forbidden changes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Authorization/locks/delete
      - Microsoft.Authorization/policyAssignments/delete
      - Microsoft.Authorization/policyExemptions/write
    api.status: success
  condition: selection
falsepositives:
  - Planned removal of resources
level: low
---
title: 'Azure: firewall or network security group deleted'
id: 17d7a515-5662-568e-b19f-54687eba39db
status: test
description: >
  A firewall, its policy or a network security group was deleted, which can expose the resources
  behind it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Network/azureFirewalls/delete
      - Microsoft.Network/firewallPolicies/delete
      - Microsoft.Network/networkSecurityGroups/delete
      - Microsoft.Network/*WebApplicationFirewallPolicies/delete
    api.status: success
  condition: selection
falsepositives:
  - Removal of an environment
level: low
---
title: 'Azure: request to open a remote administration port to the internet'
id: 8d55a5d2-9505-5c09-9fd3-7d99bfc3b0a6
status: test
description: >
  A network security rule is to allow SSH, RDP, WinRM or all ports from any address. A later record
  with the same correlation ID says whether the request succeeded.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation: Microsoft.Network/networkSecurityGroups/securityRules/write
    properties.requestbody|re|all:
      - '"sourceAddressPrefix":\s*"(\*|0\.0\.0\.0/0|Internet)"'
      - '"destinationPortRange":\s*"(\*|22|3389|598[56])"'
      - '"access":\s*"Allow"'
      - '"direction":\s*"Inbound"'
  filter_failed: # the body is in the record of the start, which has no status yet
    api.status: [failure, denied]
  condition: selection and not filter_failed
falsepositives:
  - Test machines
level: medium
---
title: 'Azure: command run on a virtual machine'
id: 776838ee-f5d8-52f1-a27b-50085feee0e4
status: test
description: >
  The control plane ran a script on a virtual machine, as SYSTEM or root and without a logon.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1651
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Compute/virtualMachines/runCommand/action
      - Microsoft.Compute/virtualMachines/runCommands/write
      - Microsoft.Compute/virtualMachineScaleSets/*/runCommand/action
      - Microsoft.HybridCompute/machines/runCommands/write
      - Microsoft.ContainerService/managedClusters/runCommand/action
    api.status: success
  condition: selection
falsepositives:
  - Administration and automation
level: low
---
title: 'Azure: script or password reset extension installed'
id: 6e05c6f8-a5a8-581c-a984-d9d785aca367
status: test
description: >
  A virtual machine received an extension that runs a script or resets its administrator
  credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1651
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation: Microsoft.Compute/virtualMachines/extensions/write
    api.status: success
    api.resource|contains:
      - CustomScript
      - VMAccess
  condition: selection
falsepositives:
  - Provisioning of machines
level: low
---
title: 'Azure: serial console or Bastion link opened'
id: 2eeeee62-8066-5c6b-81fa-f8fb095ccccb
status: test
description: >
  A serial console was opened, or a link was created that reaches a machine without an Azure
  sign-in. Both bypass network controls.
author: Watchfire
date: 2026-12-28
tags:
  - attack.lateral-movement
  - attack.t1021.008
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.SerialConsole/serialPorts/connect/action
      - Microsoft.Network/bastionHosts/createShareableLinks/action
    api.status: success
  condition: selection
falsepositives:
  - Repair of an unreachable machine
level: medium
---
title: 'Azure: Automation runbook or webhook changed'
id: 40d11e79-9278-5014-97dc-5eb61e1178d9
status: test
description: >
  A runbook was published or given a webhook. Runbooks act with the often broad rights of their
  account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1648
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Automation/automationAccounts/runbooks/publish/action
      - Microsoft.Automation/automationAccounts/runbooks/write
      - Microsoft.Automation/automationAccounts/webhooks/write
    api.status: success
  condition: selection
falsepositives:
  - Development of automation
level: low
---
title: 'Azure: disk or snapshot exported'
id: 923bf3b0-23c1-567f-ad84-b7e02b578642
status: test
description: >
  A download link was created for a disk or snapshot. Anybody with the link can copy all of its
  data.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Compute/disks/beginGetAccess/action
      - Microsoft.Compute/snapshots/beginGetAccess/action
    api.status: success
  filter_provider:
    provider_call: true
  condition: selection and not filter_provider
falsepositives:
  - Migration
  - Backup products
level: medium
---
title: 'Azure: packet capture started'
id: 6737082f-c8bc-54bb-adf4-738d7f9e4891
status: test
description: >
  Network Watcher began to record the traffic of a machine, which can contain credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1040
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.Network/networkWatchers/packetCaptures/write
    api.status: success
  condition: selection
falsepositives:
  - Network troubleshooting
level: low
---
title: 'Azure: Key Vault access policy changed'
id: 85af3523-1d19-52dd-8150-ba17baed8249
status: test
description: >
  The access policy of a key vault was changed. A contributor can grant itself all secrets in this
  way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1555.006
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.KeyVault/vaults/accessPolicies/write
    api.status: success
  condition: selection
falsepositives:
  - Deployment of an application
level: low
---
title: 'Azure: backups or key vault destroyed'
id: cac24fb7-7cf6-54cd-a5d1-543b9175de0f
status: test
description: >
  Backups, restore points or an immutability policy were deleted, or a key vault was purged.
  Ransomware operators do this to prevent recovery.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1490
  - watchfire.dual-use
logsource:
  product: azure
  service: activitylogs
detection:
  selection:
    api.operation:
      - Microsoft.RecoveryServices/vaults/delete
      - Microsoft.RecoveryServices/vaults/*/protectedItems/delete
      - Microsoft.DataProtection/backupVaults/delete
      - Microsoft.DataProtection/backupVaults/backupInstances/delete
      - Microsoft.Compute/restorePointCollections/delete
      - Microsoft.Storage/*/immutabilityPolicies/delete
      - Microsoft.KeyVault/locations/deletedVaults/purge/action
    api.status: success
  condition: selection
falsepositives:
  - Removal of an environment
level: medium
