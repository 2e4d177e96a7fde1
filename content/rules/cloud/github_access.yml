# Persistence, exfiltration and destruction in GitHub.
title: GitHub owner or site administrator added
id: 463d00f9-072e-5b64-ac4a-5551fd582415
status: test
description: >
  A user became an owner of an organization or an enterprise, or a site administrator. Owners
  control all repositories and settings.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection_enterprise:
    action: [business.add_admin, business.invite_admin, user.promote]
  selection_organization:
    action: [org.add_member, org.update_member, org.invite_member]
    permission: [admin, owner]
  condition: 1 of selection_*
falsepositives:
  - Appointment of an owner
level: medium
---
title: GitHub organization member role changed
id: 98dcfd03-a438-562a-a9eb-0cdc5dc57f11
status: test
description: >
  A member's role in an organization was changed to something other than owner. Attackers demote the
  other owners to keep control.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: org.update_member
  filter_owner:
    permission: [admin, owner]
  condition: selection and not filter_owner
falsepositives:
  - Changes of responsibility
level: low
---
title: GitHub repository administrator or organization role granted
id: d7f4e7e4-a014-5354-bd0f-4a0b8198613a
status: test
description: >
  A user or a team was given admin access to a repository, or an organization-wide role. Repository
  administrators can lift branch protection.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.003
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection_added:
    action: [repo.add_member, team.add_repository]
    permission: admin
  selection_changed:
    action: [repo.update_member, team.update_repository_permission]
    new_repo_permission: admin
  selection_role:
    action:
      - organization_role.assign
      - org.add_security_manager
      - organization_moderators.add_user
      - org.add_billing_manager
      - org.update_default_repository_permission
  filter_creator:
    target_user|fieldref: actor
    action: repo.add_member
  condition: 1 of selection_* and not filter_creator
falsepositives:
  - Changes of responsibility
level: low
---
title: GitHub outside collaborator added
id: 54b10c03-b662-57df-b7f8-021188038a24
status: test
description: >
  A user outside the organization was given access to repositories. Such users are not removed by
  the identity provider.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: org.add_outside_collaborator
  condition: selection
falsepositives:
  - Contractors
level: low
---
title: GitHub app installed or approved
id: 5c5bf3fa-8b6e-59ff-b630-9f37de8d9154
status: test
description: >
  A GitHub App was installed or an OAuth app was approved for the organization. Its access does not
  depend on any user's session.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [integration_installation.create, org.oauth_app_access_approved]
  condition: selection
falsepositives:
  - Adoption of a tool
level: low
---
title: GitHub app credential created or app transferred
id: 010dc4df-3f22-5e4c-8b88-bff41c9e2b7f
status: test
description: >
  A client secret was generated for an app, or the app has a new owner or manager. The secret acts
  with the app's access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - integration.generate_client_secret
      - oauth_application.generate_client_secret
      - integration.transfer
      - oauth_application.transfer
      - integration.manager_added
  condition: selection
falsepositives:
  - Rotation of credentials
level: low
---
title: GitHub deploy key with write access added
id: 79874f61-6ba2-5913-b488-7570021a1283
status: test
description: >
  A deploy key that can push was added to a repository. It keeps working after its creator loses
  access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: public_key.create
    repo|exists: true
    read_only: [false, 'false']
  condition: selection
falsepositives:
  - Setup of release automation
level: low
---
title: GitHub SSH certificate authority changed
id: 05b58a33-f10c-573d-8e69-2ae7b0a424a5
status: test
description: >
  An SSH certificate authority was added, or certificates are no longer required. An authority can
  issue access as any member.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.004
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [ssh_certificate_authority.create, ssh_certificate_requirement.disable]
  condition: selection
falsepositives:
  - Setup of SSH certificates
level: medium
---
title: GitHub self-hosted runner registered for a repository
id: 0ae7eabb-65c6-5388-a380-f19a5cfcf4c7
status: test
description: >
  A user registered a self-hosted runner for a repository. It receives workflow jobs with their
  secrets, and can serve as a backdoor.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1195.002
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: repo.register_self_hosted_runner
  filter_bot:
    actor|endswith: '[bot]'
  condition: selection and not filter_bot
falsepositives:
  - CI administration
level: low
---
title: GitHub Enterprise Server user impersonated
id: 6dab819f-c07c-556f-8ae6-d1a9833e8f2f
status: test
description: >
  A site administrator signed in as another user or unlocked a private repository.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [staff.fake_login, repo.staff_unlock]
  condition: selection
falsepositives:
  - Support cases
level: medium
---
title: GitHub secret pushed to a repository
id: 8db5fc01-d686-557a-9ef1-83d55d80f4bf
status: test
description: >
  Secret scanning found a credential, or a user bypassed push protection. Every reader of the
  repository can use it.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - secret_scanning_alert.create
      - secret_scanning_push_protection.bypass
      - secret_scanning_alert.public_leak
  condition: selection
falsepositives:
  - Test credentials
level: low
---
title: GitHub repository made public
id: 7016fdc1-cd65-5cfb-92a1-8ae4a8fcece4
status: test
description: >
  A repository's visibility was changed to public. Its code and its whole history can be copied by
  any visitor.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: repo.access
    visibility: public
  condition: selection
falsepositives:
  - Open source releases
level: medium
---
title: GitHub repository visibility or forking policy changed
id: a83c9604-bafc-5fad-9709-a9463c9be806
status: test
description: >
  A repository's visibility changed without becoming private or public, a Pages site became public,
  or private repositories may now be forked. More users can copy the contents.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - repo.access
      - repo.pages_public
      - private_repository_forking.enable
      - private_repository_forking.clear
      - repository_visibility_change.enable
  filter_visibility:
    action: repo.access
    visibility: [private, public]
  condition: selection and not filter_visibility
falsepositives:
  - Repository administration
level: low
---
title: GitHub repository or organization transferred
id: ce2cacde-9f87-55e2-bdc8-08a8ad4e7055
status: test
description: >
  A repository was transferred to another owner, or an organization left its enterprise. The
  previous owner loses control of the code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1537
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - repo.transfer_outgoing
      - repo.transfer_start
      - repo.transfer
      - org.transfer
      - org.transfer_outgoing
      - business.remove_organization
  condition: selection
falsepositives:
  - Reorganizations
level: medium
---
title: GitHub migration archive created or downloaded
id: fb02605e-66f0-5af1-8a70-ff938f8a86bc
status: test
description: >
  A migration exported repositories with their issues and pull requests as one archive.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.003
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [migration.create, migration.download]
  condition: selection
falsepositives:
  - Migrations and backups
level: medium
---
title: GitHub webhook created manually
id: 549ea706-e560-5a3b-83ce-b99a537191b7
status: test
description: >
  A user created a webhook or changed its address. It sends commits and other events to an outside
  server.
author: Watchfire
date: 2026-12-28
tags:
  - attack.exfiltration
  - attack.t1567.004
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [hook.create, hook.config_changed]
  filter_bot:
    actor|endswith: '[bot]'
  filter_app:
    oauth_application_id|gt: 0
  condition: selection and not 1 of filter_*
falsepositives:
  - Setup of CI and chat integrations
level: low
---
title: GitHub repository cloned or downloaded by a user
id: 6e00ff71-532a-5c03-a057-4bc3d63cbe67
name: github_repository_copied
status: test
description: >
  A user cloned a repository or downloaded it as an archive. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.003
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [git.clone, repo.download_zip]
    actor|exists: true
  filter_bot:
    actor|endswith: ['[bot]', deploy_key]
  filter_public:
    repository_public: true
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary use
level: informational
---
title: GitHub mass cloning of repositories
id: 48610588-395d-5206-ad57-7333815f626a
status: test
description: >
  One user copied at least 25 private repositories within 15 minutes. Attackers with a stolen token
  take all the code that it can read.
author: Watchfire
date: 2026-12-28
tags:
  - attack.collection
  - attack.t1213.003
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - github_repository_copied
  group-by:
    - user
  timespan: 15m
  condition:
    field: api.resource
    gte: 25
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Setup of a new workstation
  - Backup and code search tools
level: medium
---
title: GitHub repository deleted
id: 682f9fe8-9086-5804-8e5f-7e93348a595c
status: test
description: >
  A repository was deleted. It can normally be restored for 90 days.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: repo.destroy
  condition: selection
falsepositives:
  - Cleanup
level: low
---
title: GitHub repository, package or member removed
id: 9b73e7c1-6c6c-528f-83b6-f488e4913049
name: github_removal
status: test
description: >
  A repository, a package, a team or a member was removed by a user. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [repo.destroy, packages.package_deleted, team.destroy, org.remove_member]
  filter_bot:
    actor|endswith: '[bot]'
  condition: selection and not filter_bot
falsepositives:
  - Ordinary use
level: informational
---
title: GitHub mass deletion
id: 33e56d42-fc3e-59f8-9c89-d966810d91a7
status: test
description: >
  One user removed at least ten repositories, packages, teams or members within ten minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - github_removal
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Planned cleanup
level: high
---
title: GitHub organization deleted
id: 257379b8-1596-5e33-a00e-27ab9ea92829
status: test
description: >
  An organization or an enterprise was deleted with all its repositories.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [org.delete, org.async_delete, business.delete]
  condition: selection
falsepositives:
  - Retirement of an organization
level: high
