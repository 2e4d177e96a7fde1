# Rules for the forwarding, hiding and collection of mail in Exchange Online.
title: 'Microsoft 365: inbox rule forwards mail'
id: 5792b415-4a45-5aa9-ada2-c9276284c5b9
status: test
description: >
  An inbox rule forwards or redirects messages. Attackers use such rules to keep reading a mailbox
  after its password is changed.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation:
      - New-InboxRule
      - Set-InboxRule
  selection:
    - Parameters.ForwardTo|re: .
    - Parameters.ForwardAsAttachmentTo|re: .
    - Parameters.RedirectTo|re: .
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and selection and not 1 of filter_*
falsepositives:
  - Forwarding to a colleague or a ticket system
level: medium
---
title: 'Microsoft 365: Outlook rule forwards mail'
id: 88783d12-d1f8-5fea-b0ec-4b86c8aaf3fc
status: test
description: >
  A desktop client saved an inbox rule that forwards or redirects messages.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation: UpdateInboxRules
    OperationProperties.RuleActions|contains:
      - Forward
      - Redirect
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - Forwarding to a colleague or a ticket system
level: medium
---
title: 'Microsoft 365: mailbox forwarding enabled'
id: 7c94a9dd-0581-5248-8609-a4c394e27fc9
status: test
description: >
  All mail for a mailbox is now forwarded to another address.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation: Set-Mailbox
  selection:
    - Parameters.ForwardingSmtpAddress|re: .
    - Parameters.ForwardingAddress|re: .
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and selection and not 1 of filter_*
falsepositives:
  - Cover for an absent or former employee
level: medium
---
title: 'Microsoft 365: transport or journal rule copies mail'
id: 8593e0e5-0d59-51fc-b17e-aca6646cbff2
status: test
description: >
  A rule for the whole organization copies or redirects messages to another recipient.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_transport:
    Operation:
      - New-TransportRule
      - Set-TransportRule
    Parameters|re: '"(BlindCopyTo|CopyTo|RedirectMessageTo|AddToRecipients)"'
  selection_journal:
    Operation:
      - New-JournalRule
      - Set-JournalRule
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Archiving and compliance products
level: high
---
title: 'Microsoft 365: automatic forwarding to other domains allowed'
id: 980e3ac2-d38e-5a0a-a00c-b34379c4e51a
status: test
description: >
  The organization now lets mailboxes forward mail to external addresses.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_policy:
    Operation:
      - Set-HostedOutboundSpamFilterPolicy
      - New-HostedOutboundSpamFilterPolicy
    Parameters.AutoForwardingMode: 'On'
  selection_domain:
    Operation: Set-RemoteDomain
    Parameters.AutoForwardEnabled: 'True'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - An approved exception
level: medium
---
title: 'Microsoft 365: inbox rule deletes or hides mail'
id: 629f88a7-c2b5-5b6e-af75-d3abd6620f73
status: test
description: >
  An inbox rule deletes messages or moves them to a folder that no one reads. Attackers hide
  warnings and the replies to their fraud in this way. Descriptively named rules for one sender are
  ignored.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1564.008
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation:
      - New-InboxRule
      - Set-InboxRule
  selection_delete:
    - Parameters.DeleteMessage: 'True'
    - Parameters.SoftDeleteMessage: 'True'
  selection_folder:
    Parameters.MoveToFolder|contains:
      - RSS
      - Conversation History
      - Deleted Items
      - Junk
  selection_archive:
    Parameters.MoveToFolder|endswith:
      - Archive
      - Notes
    Parameters.MarkAsRead: 'True'
  filter_sender:
    Parameters.From|contains: '@'
    Parameters.Name|re: \w{3} \w
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Rules against unwanted newsletters
level: medium
---
title: 'Microsoft 365: inbox rule with a meaningless name or security keywords'
id: 7fe2e7bd-a84d-53db-96e2-89b616012f12
status: test
description: >
  An inbox rule has a name such as a single dot, or selects messages about payments or account
  security. Both are typical of business email compromise.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1564.008
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation:
      - New-InboxRule
      - Set-InboxRule
  selection_name:
    Parameters.Name|re: ^[.,;:_-]{1,5}$
  selection_words:
    - Parameters.SubjectContainsWords|re: (?i)phish|hack|fraud|password|payment|wire
    - Parameters.BodyContainsWords|re: (?i)phish|hack|fraud|password|payment|wire
    - Parameters.SubjectOrBodyContainsWords|re: (?i)phish|hack|fraud|password|payment|wire
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Rules that file invoices
level: low
---
title: 'Microsoft 365: transport rule deletes mail or bypasses filtering'
id: 2a86a793-babf-5d3f-82bc-16bd0e752a01
status: test
description: >
  A rule for the whole organization silently drops messages or exempts them from spam filtering.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1564.008
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation:
      - New-TransportRule
      - Set-TransportRule
  selection:
    - Parameters.DeleteMessage: 'True'
    - Parameters.SetSCL: '-1'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and selection and not 1 of filter_*
falsepositives:
  - Phishing simulations
  - Blocking of a spam campaign
level: medium
---
title: 'Microsoft 365: mail connector created or changed'
id: 2e3ca2fb-2dd0-5f37-a581-aabe9f2e9db2
status: test
description: >
  A connector was changed. Attackers add one to relay spam through the tenant or to divert its mail.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation:
      - New-InboundConnector
      - Set-InboundConnector
      - New-OutboundConnector
      - Set-OutboundConnector
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - A new mail gateway
level: low
---
title: 'Microsoft 365: mailbox delegation granted'
id: 18a04cca-451d-542c-ba30-4626c394ec7f
status: test
description: >
  An account may now open another mailbox or send mail in its name. Attackers use delegation to read
  mail without the owner's password.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_permission:
    Operation:
      - Add-MailboxPermission
      - Add-RecipientPermission
  selection_behalf:
    Operation: Set-Mailbox
    Parameters.GrantSendOnBehalfTo|re: .
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Shared mailboxes and assistants
level: low
---
title: 'Microsoft 365: mailbox folder opened to everyone'
id: 7aa23288-ec2d-51e5-9249-cb564d8e9c5d
status: test
description: >
  A folder other than the calendar can now be read by every account or anonymously. Any foothold in
  the tenant then gives access to its mail.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_cmdlet:
    Operation:
      - Add-MailboxFolderPermission
      - Set-MailboxFolderPermission
    Parameters.User:
      - Default
      - Anonymous
  selection_client:
    Operation:
      - AddFolderPermissions
      - ModifyFolderPermissions
    Item.ParentFolder.MemberUpn:
      - Everyone
      - Default
      - Anonymous
    Item.ParentFolder.MemberRights|contains: ReadAny
    Item.ParentFolder.Name:
      - Inbox
      - Top of Information Store
      - Sent Items
  filter_calendar:
    Parameters.Identity|contains: Calendar
  filter_closed:
    Parameters.AccessRights:
      - None
      - AvailabilityOnly
      - LimitedDetails
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Shared folders that were set up carelessly
level: high
---
title: 'Microsoft 365: impersonation or export role assigned'
id: 4fbb8f8c-74b4-5cd1-950d-3d446e6c2947
status: test
description: >
  A principal received an Exchange role that can open, search or export every mailbox.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection:
    Operation:
      - New-ManagementRoleAssignment
      - New-RoleGroup
    Parameters.Value|contains:
      - ApplicationImpersonation
      - Mailbox Import Export
      - Mailbox Search
      - Application Mail.
      - Application EWS.
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: selection and not 1 of filter_*
falsepositives:
  - Migration and backup products
level: high
---
title: 'Microsoft 365: legacy mail protocol enabled'
id: e8438ec9-cfb4-53b3-9cd2-ec74199c5ff0
status: test
description: >
  POP, IMAP, SMTP authentication or basic authentication was enabled. Attackers use these protocols
  to download mail and avoid MFA.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  selection_pop:
    Operation|startswith: Set-CASMailbox
    Parameters.PopEnabled: 'True'
  selection_imap:
    Operation|startswith: Set-CASMailbox
    Parameters.ImapEnabled: 'True'
  selection_smtp:
    Operation:
      - Set-CASMailbox
      - Set-TransportConfig
    Parameters.SmtpClientAuthenticationDisabled: 'False'
  selection_basic:
    Operation|endswith: -AuthenticationPolicy
    Parameters|contains: AllowBasicAuth
    Parameters.Value: 'True'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Scanners and old applications
level: low
---
title: 'Microsoft 365: mailbox or eDiscovery search exported'
id: cbfeec24-6807-5841-b4d7-81af164c8e74
status: test
description: >
  The contents of mailboxes or the results of a compliance search were exported.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection_operation:
    Operation:
      - New-MailboxExportRequest
      - Search-Mailbox
      - SearchExported
      - SearchExportDownloaded
      - SearchResultDownloaded
      - PurviewSearchExportJobSubmitted
      - ReviewSetExportJobSubmitted
  selection_action:
    Operation: New-ComplianceSearchAction
    Parameters|contains: Export
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Legal and compliance work
level: medium
---
title: 'Microsoft 365: eDiscovery search started'
id: b026ff50-c810-5005-a70e-4414bed9c1ea
status: test
description: >
  A compliance search was run. It can read all mailboxes and sites, and attackers use it to find
  secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: m365
detection:
  selection:
    Operation:
      - New-ComplianceSearch
      - Start-ComplianceSearch
      - SearchStarted
      - PurviewSearchAdded
      - PurviewSearchStatisticsJobSubmitted
      - New-MailboxSearch
  filter_failed:
    api.status: failure
  condition: selection and not filter_failed
falsepositives:
  - Legal and compliance work
level: low
---
title: 'Microsoft 365: mail read by an application with a script'
id: 1def49d1-27e1-540c-93c6-2479558888df
status: test
description: >
  An application read mail through Graph or EWS with a scripting client, or read so much that
  auditing was throttled.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: m365
  service: audit
detection:
  scope:
    Operation: MailItemsAccessed
  selection_client:
    ClientInfoString|contains:
      - PowerShell
      - python
      - curl/
  selection_volume:
    OperationProperties.IsThrottled: 'True'
  filter_failed:
    api.status: failure
  filter_datacenter:
    user|startswith:
      - NT AUTHORITY\
      - NT SERVICE\
  condition: scope and 1 of selection_* and not 1 of filter_*
falsepositives:
  - Integrations and backups
level: low
