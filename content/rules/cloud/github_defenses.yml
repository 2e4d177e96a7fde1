# Changes that weaken the security settings of a GitHub organization or repository.
title: GitHub audit log streaming changed or removed
id: 616247ca-7a76-5a9b-b758-7ebd9d831a88
status: test
description: >
  An audit log stream was deleted, paused or redirected, or source addresses were hidden. Later
  activity may not reach monitoring.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.008
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - audit_log_streaming.destroy
      - audit_log_streaming.update
      - business.disable_source_ip_disclosure
      - org.disable_source_ip_disclosure
  condition: selection
falsepositives:
  - Migration to another log destination
level: medium
---
title: GitHub two-factor requirement disabled
id: 88a26ae9-95b4-5ecf-8f91-9fb73e741182
status: test
description: >
  An organization or enterprise no longer requires two-factor authentication. A stolen password is
  then enough to reach its code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556.006
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [org.disable_two_factor_requirement, business.disable_two_factor_requirement]
  condition: selection
falsepositives:
  - Migration to single sign-on
level: high
---
title: GitHub single sign-on disabled or changed
id: e2b72b78-d9ae-5687-8c96-ffb7cbcba0ab
status: test
description: >
  SAML or OIDC sign-on was turned off or its provider settings were changed. Members can then bypass
  the identity provider, or another provider can vouch for them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - org.disable_saml
      - business.disable_saml
      - business.disable_oidc
      - org.update_saml_provider_settings
      - business.update_saml_provider_settings
  condition: selection
falsepositives:
  - Migration to another provider
  - Certificate rotation
level: high
---
title: GitHub single sign-on recovery codes accessed
id: 6d835ded-1413-5f80-9608-387ce82bf0f8
status: test
description: >
  Recovery codes that bypass single sign-on were viewed, generated or used.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - org.recovery_code_used
      - business.recovery_code_used
      - org.recovery_codes_downloaded
      - business.recovery_codes_downloaded
      - org.recovery_codes_generated
      - business.recovery_codes_generated
      - org.recovery_codes_printed
      - business.recovery_codes_printed
      - org.recovery_codes_viewed
      - business.recovery_codes_viewed
  condition: selection
falsepositives:
  - An outage of the identity provider
level: medium
---
title: GitHub IP allow list disabled
id: edcbd5a6-9949-5bbc-90e4-d4329e818dcd
status: test
description: >
  The IP allow list was turned off. Stolen tokens then work from any network.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - ip_allow_list.disable
      - ip_allow_list.disable_for_installed_apps
      - ip_allow_list.disable_user_level_enforcement
  condition: selection
falsepositives:
  - Network changes
level: medium
---
title: GitHub IP allow list entry changed
id: 0e1a94c9-c11c-5306-a264-5e1be14fc9e8
status: test
description: >
  An entry of the IP allow list was added, changed or removed. An attacker can admit their own
  network in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.007
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [ip_allow_list_entry.create, ip_allow_list_entry.update, ip_allow_list_entry.destroy]
  condition: selection
falsepositives:
  - New offices and CI providers
level: low
---
title: GitHub security scanning disabled for an organization
id: 0663b8de-8b23-51b7-9142-aca06a2b0dbf
status: test
description: >
  Secret scanning, push protection, Dependabot or Advanced Security was turned off for an
  organization or an enterprise.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - secret_scanning.disable
      - secret_scanning_new_repos.disable
      - business_secret_scanning.disable
      - business_secret_scanning.disabled_for_new_repos
      - business_secret_scanning_push_protection.disable
      - business_secret_scanning_push_protection.disabled_for_new_repos
      - business_secret_scanning_custom_pattern_push_protection.disabled
      - org.secret_scanning_push_protection_disable
      - org.secret_scanning_push_protection_new_repos_disable
      - org.secret_scanning_custom_pattern_push_protection_disabled
      - business_advanced_security.disabled
      - business_advanced_security.disabled_for_new_repos
      - org.advanced_security_disabled_on_all_repos
      - org.advanced_security_disabled_for_new_repos
      - org.advanced_security_policy_selected_member_disabled
      - dependabot_alerts.disable
      - dependabot_alerts_new_repos.disable
      - dependabot_security_updates.disable
      - dependabot_security_updates_new_repos.disable
      - business_dependabot_alerts.disable
      - dependency_graph.disable
  condition: selection
falsepositives:
  - License changes
level: medium
---
title: GitHub security scanning disabled for a repository
id: f6ea1765-0865-5cb1-821e-7f6de116ac75
status: test
description: >
  Secret scanning, push protection, code scanning or vulnerability alerts were turned off for one
  repository.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - repository_secret_scanning.disable
      - repository_secret_scanning_push_protection.disable
      - repo.advanced_security_disabled
      - repo.codeql_disabled
      - repository_vulnerability_alerts.disable
      - repository_dependency_graph.disable
  condition: selection
falsepositives:
  - Archived or experimental repositories
level: low
---
title: GitHub branch protection or ruleset removed
id: 22aef19f-54c7-51c8-ae97-9f7ef2637219
status: test
description: >
  A branch protection rule, ruleset or deployment protection rule was deleted. Code can then be
  merged or deployed without review.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - protected_branch.destroy
      - repository_ruleset.destroy
      - environment.remove_protection_rule
      - required_status_check.destroy
  condition: selection
falsepositives:
  - Migration from branch protection to rulesets
level: low
---
title: GitHub branch protection overridden
id: 80449b6c-fc64-5f49-91c0-173ff0505828
status: test
description: >
  An administrator pushed or merged a change that did not meet the branch's requirements. Unreviewed
  code can reach releases in this way.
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
    action: protected_branch.policy_override
  condition: selection
falsepositives:
  - Urgent fixes
level: low
---
title: GitHub ruleset or branch protection weakened
id: 54be4d41-f166-552a-9158-4c62602184cd
status: test
description: >
  A ruleset was switched off or lost rules, or a protected branch now allows force pushes or exempts
  administrators.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection_off:
    action: repository_ruleset.update
    ruleset_enforcement: [disabled, evaluate]
  selection_rules:
    action: repository_ruleset.update
    ruleset_rules_deleted.type|exists: true
  selection_admins:
    action: protected_branch.update_admin_enforced
    admin_enforced: false
  selection_force:
    action: protected_branch.update_allow_force_pushes_enforcement_level
    allow_force_pushes_enforcement_level: [1, 2]
  condition: 1 of selection_*
falsepositives:
  - Repository administration
level: low
---
title: GitHub application or token restrictions disabled
id: f1717fb4-1b6e-5083-8bb2-e366c7ffc375
status: test
description: >
  OAuth apps or personal access tokens no longer need approval to access the organization.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - org.disable_oauth_app_restrictions
      - personal_access_token.access_restriction_disabled
      - personal_access_token.auto_approve_grant_requests_enabled
  condition: selection
falsepositives:
  - A policy change
level: medium
---
title: GitHub Actions policy changed
id: a88310d6-b355-588d-b680-ba4f98cbe9b7
status: test
description: >
  The organization changed which actions may run, the default token permissions, or the rules for
  workflows from forks. Weak settings let untrusted code reach secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action:
      - org.set_default_workflow_permissions
      - org.set_workflow_permission_can_approve_pr
      - org.set_fork_pr_workflows_policy
      - org.set_actions_fork_pr_approvals_policy
      - org.update_actions_settings
      - business.set_fork_pr_workflows_policy
      - business.update_actions_settings
  condition: selection
falsepositives:
  - CI administration
level: low
---
title: GitHub security alert dismissed
id: cf7c4382-4ebb-594a-8f97-9e09f48cb04f
status: test
description: >
  A user dismissed an alert about a vulnerable dependency. This can hide a weakness that was
  introduced on purpose.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: repository_vulnerability_alert.dismiss
  filter_bot:
    actor|endswith: '[bot]'
  condition: selection and not filter_bot
falsepositives:
  - Triage of alerts
level: low
---
title: GitHub workflow run deleted
id: 3afbaf79-2f39-58a5-8b9e-9a2756d5d423
name: github_run_deleted
status: test
description: >
  A user deleted a workflow run or its logs. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: github
  service: audit
detection:
  selection:
    action: [workflows.delete_workflow_run, checks.delete_logs]
  filter_bot:
    actor|endswith: '[bot]'
  condition: selection and not filter_bot
falsepositives:
  - Ordinary use
level: informational
---
title: GitHub workflow runs deleted in bulk
id: 4c50df35-4857-5c7f-8e48-293dcb1bb7ae
status: test
description: >
  One user deleted at least five workflow runs within ten minutes. Attackers delete the runs that
  extracted secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - github_run_deleted
  group-by:
    - user
  timespan: 10m
  condition:
    gte: 5
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Cleanup of old runs
level: low
