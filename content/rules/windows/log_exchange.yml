# Exchange management cmdlets. An event's first value is the cmdlet, and its second the parameters.
title: Exchange transport agent installed
id: cc567232-566e-4cea-90c8-f948e84ca06d
status: test
description: >
  A transport agent was installed or enabled. It can read, change or drop every message, which makes
  it a powerful backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.002
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - Install-TransportAgent
      - Enable-TransportAgent
  condition: selection
falsepositives:
  - Anti-spam and antivirus products
level: high
---
title: Exchange mailbox permission granted
id: d5d1ddb4-3dc9-4106-a2df-82dc5401a329
status: test
description: >
  An account was allowed to read another mailbox or to send as another user. Attackers use this for
  lasting access to mail.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098.002
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - Add-MailboxPermission
      - Add-MailboxFolderPermission
      - Add-RecipientPermission
      - Add-ADPermission
      - ApplicationImpersonation
  condition: selection
falsepositives:
  - Holiday cover
  - Shared mailboxes
level: medium
---
title: Exchange administrator role assigned
id: 10336bb2-1035-459c-a19b-e50196534ff0
status: test
description: >
  An account received an Exchange management role, which can give access to all mailboxes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - New-ManagementRoleAssignment
      - Add-RoleGroupMember
      - Update-RoleGroupMember
  condition: selection
falsepositives:
  - A new administrator
level: medium
---
title: Exchange mail forwarding configured
id: d5209ffb-bd53-4d73-a1b1-63bd0744bfad
status: test
description: >
  A rule or mailbox setting forwards mail to another address. This is common in business email
  compromise.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - New-InboxRule
      - Set-InboxRule
      - Set-Mailbox
      - New-TransportRule
      - Set-TransportRule
  selection_where:
    Data|contains:
      - ForwardTo
      - RedirectTo
      - ForwardAsAttachmentTo
      - ForwardingSmtpAddress
      - ForwardingAddress
      - BlindCopyTo
      - CopyTo
  condition: selection and selection_where
falsepositives:
  - Mailboxes of former employees
level: medium
---
title: Exchange mailbox exported or searched in bulk
id: ee930f4c-7d7a-4007-bbae-3f53cc0d6c9d
status: test
description: >
  A mailbox was exported or searched in bulk. Attackers collect mail in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.collection
  - attack.t1114.002
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - New-MailboxExportRequest
      - New-MailboxSearch
      - New-ComplianceSearch
      - Search-Mailbox
  condition: selection
falsepositives:
  - Legal requests
  - Mailboxes of former employees
level: medium
---
title: Exchange mailbox export request removed
id: 88cd9751-91c2-4c7c-a0b4-8a9bad799a36
status: test
description: >
  The record of a mailbox export was deleted. Attackers do this to hide mail theft.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.008
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains: Remove-MailboxExportRequest
  condition: selection
falsepositives:
  - Administrative cleanup
level: medium
---
title: Web shell written through Exchange settings
id: 2795af24-dcda-42ba-9fe3-2bfeca9da1d6
status: test
description: >
  An Exchange cmdlet received script code or an .aspx path as a value. The ProxyLogon and ProxyShell
  exploits plant web shells in this way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1505.003
  - watchfire.hostile
logsource:
  product: windows
  service: msexchange-management
detection:
  selection_page:
    Data|contains:
      - Set-OabVirtualDirectory
      - Set-WebServicesVirtualDirectory
      - Set-ActiveSyncVirtualDirectory
      - New-ExchangeCertificate
      - New-MailboxExportRequest
  selection_code:
    Data|contains:
      - '<script'
      - 'runat='
      - .aspx
      - 'eval('
      - Request.Form
  condition: all of selection_*
falsepositives:
  - Unlikely
level: high
---
title: Exchange audit logging disabled
id: 86748a0d-9a4a-4842-a300-7024b784ae94
status: test
description: >
  Mailbox or administrator auditing was disabled or bypassed. This hides later access to mail.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: msexchange-management
detection:
  selection:
    Data|contains:
      - Set-AdminAuditLogConfig
      - Set-MailboxAuditBypassAssociation
      - Set-OrganizationConfig
      - Set-Mailbox
  selection_off:
    Data|re:
      - '(?i)(AuditLogEnabled|AuditEnabled) "?(False|0)'
      - '(?i)(AuditBypassEnabled|AuditDisabled) "?(True|1)'
  condition: selection and selection_off
falsepositives:
  - Unlikely
level: high
