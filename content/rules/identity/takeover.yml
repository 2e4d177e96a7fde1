# Account takeover in a cloud tenant: a sign-in from a new network, and what follows from the same
# address. The building blocks repeat parts of other rules, because a correlation silences its inputs.
title: Cloud sign-in from a network new to the account
id: d33ac2a1-245e-44ea-b300-48aa9efefdb1
name: cloud_new_network_sign_in
status: test
description: >
  An account with a history of sign-ins signed in from an external network that it has not used
  before. This is a building block for correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    service: [entra, okta, google]
    src_internal: false
    status: success
    activity: logon
    window.first_seen.network|gte: 1
  history_days: # sign-ins on three days
    window.auth.habits|gte: 1
  history_count: # set only after 20 sign-ins
    window.auth.new_source_for_user: 1
  condition: selection and 1 of history_*
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud sign-in from a network new to the organization
id: 43b6f9cd-1486-49e3-a8bd-4efdfaeffdc0
name: cloud_unknown_network_sign_in
status: test
description: >
  An account with a history of sign-ins signed in from an external network that no account has used
  before. This is a building block for correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1078.004
  - watchfire.dual-use
logsource:
  product: watchfire
  category: authentication
detection:
  selection:
    service: [entra, okta, google]
    src_internal: false
    status: success
    activity: logon
    window.first_seen.network: 2
  history_days: # sign-ins on three days
    window.auth.habits|gte: 1
  history_count: # set only after 20 sign-ins
    window.auth.new_source_for_user: 1
  condition: selection and 1 of history_*
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud second factor changed
id: de74b611-12f0-4e6b-9440-1ef86cee5ee3
name: cloud_factor_changed
status: test
description: >
  A second factor was added, changed or removed in Entra ID, Okta or Google Workspace. This is a
  building block for correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection_entra:
    api.service: entra
    api.status: success
    api.operation:
      - User registered security info
      - User updated security info
      - User deleted security info
      - User changed default security info
      - Admin registered security info
      - Admin updated security info
      - Admin deleted security info
  selection_okta:
    api.service: okta
    api.status: success
    api.operation:
      - user.mfa.factor.activate
      - user.mfa.factor.deactivate
      - user.mfa.factor.suspend
      - user.mfa.factor.reset_all
  selection_google:
    api.service: [login, user_accounts]
    api.operation: [2sv_enroll, 2sv_disable, passkey_enrolled, titanium_unenroll]
  condition: 1 of selection_*
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud mail forwarded or hidden
id: 6c8dee2e-256f-4785-83af-9be67c004d5f
name: cloud_mail_diverted
status: test
description: >
  A mailbox or an inbox rule was set to forward, delete or hide mail in Microsoft 365 or Google
  Workspace. This is a building block for correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.collection
  - attack.t1114.003
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection_rule:
    api.operation: [New-InboxRule, Set-InboxRule]
  action:
    - Parameters.ForwardTo|re: '.'
    - Parameters.ForwardAsAttachmentTo|re: '.'
    - Parameters.RedirectTo|re: '.'
    - Parameters.DeleteMessage: 'True'
    - Parameters.SoftDeleteMessage: 'True'
    - Parameters.MoveToFolder|contains: [RSS, Conversation History, Deleted Items, Junk]
    - Parameters.MoveToFolder|endswith: [Archive, Notes]
      Parameters.MarkAsRead: 'True'
    - Parameters.Name|re: '^[.,;:_-]{1,5}$'
  forward_outlook:
    api.operation: UpdateInboxRules
    OperationProperties.RuleActions|contains: [Forward, Redirect]
  forward_mailbox:
    - api.operation: Set-Mailbox
      Parameters.ForwardingSmtpAddress|re: '.'
    - api.operation: Set-Mailbox
      Parameters.ForwardingAddress|re: '.'
  forward_google:
    api.operation: email_forwarding_out_of_domain
  filter_failed:
    api.status: failure
  condition: ((selection_rule and action) or 1 of forward_*) and not filter_failed
falsepositives:
  - Ordinary use
level: informational
---
title: Cloud file downloaded
id: 5d0297f2-de33-4ad3-a98c-0224b9e81ed1
name: cloud_file_downloaded
status: test
description: >
  A file was downloaded from SharePoint, OneDrive or Google Drive. This is a building block for
  correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection_microsoft:
    api.operation: FileDownloaded
  selection_google:
    api.service: drive
    api.operation: download
  condition: 1 of selection_*
falsepositives:
  - Ordinary use
level: informational
---
title: Many cloud files downloaded from one address
id: f115bc38-7c05-4f33-908d-7ed417871617
name: cloud_many_downloads
status: test
description: >
  One account downloaded at least 200 files from one address in an hour. This is a building block
  for correlations.
author: Watchfire
date: 2027-01-04
tags:
  - attack.collection
  - attack.t1530
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - cloud_file_downloaded
  group-by:
    - user
    - src_ip
  timespan: 1h
  condition:
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Download of a large folder
level: informational
---
title: Second factor changed from a network new to the account
id: 06c8d7ff-b6b2-4606-8d0c-b20abf04ea7d
status: test
description: >
  An established account signed in from a network that is new to it, and changed a second factor
  from the same address within four hours. Either may be logged first, because enrollment can
  interrupt a sign-in.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: temporal
  rules:
    - cloud_new_network_sign_in
    - cloud_factor_changed
  group-by:
    - user
    - src_ip
  timespan: 4h
  condition:
    gte: 2
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A new phone that is enrolled at home or on a mobile network
level: low
---
title: Second factor changed from a network new to the organization
id: 2ef730a8-e4e6-4244-8ebf-e0bd3a36db59
name: cloud_factor_from_unknown_network
status: test
description: >
  An established account signed in from a network that no account has used before, and changed a
  second factor from the same address within four hours. An attacker with the password or a session
  may be securing lasting access.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: temporal
  rules:
    - cloud_unknown_network_sign_in
    - cloud_factor_changed
  group-by:
    - user
    - src_ip
  timespan: 4h
  condition:
    gte: 2
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A new phone that is enrolled while traveling
level: medium
---
title: Mail forwarded or hidden after a sign-in from a new network
id: e6810e52-d20b-4278-ac1e-fbed027a5999
name: cloud_mail_from_new_network
status: test
description: >
  An established account signed in from a network that is new to it. Within four hours, the same
  address set its mail to be forwarded, deleted or hidden. This is typical of business email
  compromise.
author: Watchfire
date: 2027-01-04
tags:
  - attack.collection
  - attack.t1114.003
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - cloud_new_network_sign_in
    - cloud_mail_diverted
  group-by:
    - user
    - src_ip
  timespan: 4h
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A traveler who forwards mail to a colleague
level: high
---
title: Mass download after a sign-in from a new network
id: 626f8168-a48b-4d4f-ad93-e1f1e1e689e0
status: test
description: >
  An established account signed in from a network that is new to it. Within four hours, the same
  address downloaded at least 200 files in an hour.
author: Watchfire
date: 2027-01-04
tags:
  - attack.collection
  - attack.t1530
  - attack.t1078.004
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - cloud_new_network_sign_in
    - cloud_many_downloads
  group-by:
    - user
    - src_ip
  timespan: 4h
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A traveler who downloads a large folder
level: high
---
title: 'Account takeover: second factor changed and mail diverted from a new network'
id: 36eec597-3b5f-4812-b3a1-3e83ee462369
status: test
description: >
  An established account signed in from a network that no account has used before. From that
  address, it both changed a second factor and set its mail to be forwarded, deleted or hidden.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1098.005
  - attack.t1114.003
  - attack.t1078.004
  - watchfire.hostile
correlation:
  type: temporal
  rules:
    - cloud_factor_from_unknown_network
    - cloud_mail_from_new_network
  group-by:
    - user
    - src_ip
  timespan: 4h
  condition:
    gte: 2
  generate: true
custom_attributes:
  rsigma.action: reset
falsepositives:
  - A traveler who replaces a phone and arranges mail cover in one sitting
level: high
