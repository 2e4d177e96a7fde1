# Rules for auditing, mail protection and administrative roles in Microsoft 365.
title: 'Microsoft 365: unified audit log disabled'
id: 5bd9d2b6-07ca-55bd-84e9-ea30323f1427
status: test
description: >
  Audit logging was turned off for the whole organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: m365
detection:
  scope:
    Operation:
      - Set-AdminAuditLogConfig
      - Set-OrganizationConfig
  selection:
    - Parameters.UnifiedAuditLogIngestionEnabled: 'False'
    - Parameters.AdminAuditLogEnabled: 'False'
    - Parameters.AuditDisabled: 'True'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and selection and not 1 of filter_*
falsepositives:
  - Unlikely
level: high
---
title: 'Microsoft 365: mailbox auditing disabled or bypassed'
id: 805d1f0b-5621-586e-b99d-8abc3717d9a4
status: test
description: >
  Actions in a mailbox are no longer audited, or its audit records expire within a week.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_bypass:
    Operation: Set-MailboxAuditBypassAssociation
    Parameters.AuditBypassEnabled: 'True'
  selection_disabled:
    Operation: Set-Mailbox
    Parameters.AuditEnabled: 'False'
  selection_age:
    Operation:
      - Set-Mailbox
      - Set-AdminAuditLogConfig
    Parameters.AuditLogAgeLimit|re: ^(0*[0-7](\.|$)|[0-9]+:)
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Service accounts that create many records
level: high
---
title: 'Microsoft 365: audited mailbox actions or audit retention changed'
id: 6679b1a2-fd60-5146-adea-4c94f3712b87
status: test
description: >
  The list of audited actions or the retention of audit records was changed. Attackers remove the
  actions that would expose them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_actions:
    Operation: Set-Mailbox
    Parameters.Name:
      - AuditOwner
      - AuditDelegate
      - AuditAdmin
  selection_retention:
    Operation:
      - Set-UnifiedAuditLogRetentionPolicy
      - Remove-UnifiedAuditLogRetentionPolicy
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Extension of auditing
level: low
---
title: 'Microsoft 365: mail protection removed or disabled'
id: f54516bc-6a8a-55ff-93ef-a86460b5f7c4
status: test
description: >
  A policy against phishing, malware or spam was removed or switched off.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_removed:
    Operation:
      - Remove-AntiPhish*
      - Remove-SafeLinks*
      - Remove-SafeAttachment*
      - Remove-MalwareFilter*
      - Remove-HostedContentFilter*
      - Disable-AntiPhish*
      - Disable-SafeLinks*
      - Disable-SafeAttachment*
      - Disable-MalwareFilter*
      - Disable-HostedContentFilter*
      - Disable-ATPProtectionPolicyRule
      - Disable-EOPProtectionPolicyRule
  selection_phishing:
    Operation: Set-AntiPhishPolicy
    Parameters.Enabled: 'False'
  selection_links:
    Operation: Set-SafeLinksPolicy
    Parameters.EnableSafeLinksForEmail: 'False'
  selection_attachments:
    Operation: Set-SafeAttachmentPolicy
    Parameters.Enable: 'False'
  selection_malware:
    Operation: Set-MalwareFilterPolicy
    Parameters.ZapEnabled: 'False'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Replacement by preset policies
level: medium
---
title: 'Microsoft 365: sender exempted from mail filtering'
id: 5e6b5de5-edff-53d8-830f-3d94441fc9d4
status: test
description: >
  A sender, domain or address was put on an allow list. Its phishing then reaches inboxes
  unfiltered.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_policy:
    Operation:
      - Set-HostedContentFilterPolicy
      - Set-HostedConnectionFilterPolicy
    Parameters.Name:
      - AllowedSenders
      - AllowedSenderDomains
      - IPAllowList
  selection_list:
    Operation: New-TenantAllowBlockListItems
    Parameters.Allow: 'True'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Correction of false positives
level: low
---
title: 'Microsoft 365: DLP or alert policy removed'
id: 8d7dd4c6-3730-5857-b68d-a2cbbde63198
status: test
description: >
  A data loss prevention policy or an alert policy was removed. Data can then leave unnoticed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - Remove-DlpCompliancePolicy
      - Remove-DlpComplianceRule
      - Remove-DlpPolicy
      - Remove-ProtectionAlert
      - Remove-ActivityAlert
  filter_failed:
    api.status: failure
  filter_provider:
    provider_call: true
  condition: selection and not 1 of filter_*
falsepositives:
  - Consolidation of policies
level: medium
---
title: 'Microsoft 365: DKIM signing disabled'
id: fbb9d7da-926c-54f7-883e-528f1b371dcd
status: test
description: >
  Outgoing mail of a domain is no longer signed, which makes forged mail harder to recognize.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation: Set-DkimSigningConfig
    Parameters.Enabled: 'False'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - A change of mail provider
level: medium
---
title: 'Microsoft 365: hold or retention removed'
id: 2933b632-9a05-5dcd-bc29-61a33176b0b1
status: test
description: >
  A legal hold or retention policy no longer preserves deleted items, so that evidence can be
  destroyed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070.008
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_policy:
    Operation:
      - Remove-RetentionCompliancePolicy
      - Remove-CaseHoldPolicy
  selection_hold:
    Operation: Set-Mailbox
    Parameters.LitigationHoldEnabled: 'False'
  selection_recovery:
    Operation: Set-Mailbox
    Parameters.SingleItemRecoveryEnabled: 'False'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - The end of a legal case
level: low
---
title: 'Microsoft 365: mail purged by a compliance search'
id: ab92f291-c5aa-5a86-8a45-203cc3448ac7
status: test
description: >
  A compliance search deleted the messages that it found from all mailboxes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070.008
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation: New-ComplianceSearchAction
    Parameters|contains: Purge
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - Removal of a phishing campaign
level: medium
---
title: 'Microsoft 365: Exchange or compliance role granted'
id: 67a539fd-9abc-5703-bda4-6c4910f8205c
status: test
description: >
  A principal joined an administrative role group or received a management role. These roles do not
  appear in Entra ID.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - Add-RoleGroupMember
      - Update-RoleGroupMember
      - New-RoleGroup
      - New-ManagementRoleAssignment
      - Add-eDiscoveryCaseAdmin
      - CaseAdminAdded
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - A new administrator
level: medium
---
title: 'Microsoft 365: administrator removed from a role group'
id: 4df13403-5224-541c-98d5-9e88d24ad716
status: test
description: >
  A principal lost an Exchange or compliance role. Attackers remove other administrators so that
  no one can evict them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1531
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - Remove-RoleGroupMember
      - Remove-RoleGroup
      - Remove-ManagementRoleAssignment
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - An administrator who leaves or changes jobs
level: low
---
title: 'Microsoft 365: federated or accepted domain added'
id: 03ace5d9-f77d-5256-8feb-15aea652bb94
status: test
description: >
  Exchange trusts a new domain or organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - Add-FederatedDomain
      - New-FederationTrust
      - New-AcceptedDomain
      - New-OrganizationRelationship
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - A merger or a hybrid deployment
level: medium
---
title: 'Microsoft 365: Outlook add-in or Teams app installed by an administrator'
id: 383c1a02-2883-53ff-8c6a-e583bae50c5f
status: test
description: >
  An add-in was deployed to mailboxes, or an app was published to Teams. It can read the content of
  its users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1137.006
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - New-App
      - AppPublishedToCatalog
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - Rollout of an approved add-in
level: low
