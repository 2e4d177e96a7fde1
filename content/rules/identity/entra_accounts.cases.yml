# Events that the rules in entra_accounts.yml must match, and events that they must not match.
- rule: 'Entra ID: highly privileged role assigned'
  fires:
  - {activityDisplayName: Add member to role, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Role.DisplayName,
     newValue: '"Global Administrator"'}]}]}
  - {Workload: AzureActiveDirectory, Operation: Add member to role., UserId: ann@example.com,
     ModifiedProperties: [{Name: Role.DisplayName, NewValue: Company Administrator}]}
  - {activityDisplayName: Add eligible member to role in PIM completed (permanent), result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{displayName: Privileged Role Administrator}]}
  quiet:
  - {activityDisplayName: Add member to role, result: success,
     initiatedBy: {app: {displayName: MS-PIM}},
     targetResources: [{modifiedProperties: [{displayName: Role.DisplayName,
     newValue: '"Global Administrator"'}]}]}
  - {activityDisplayName: Add member to role, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Role.DisplayName,
     newValue: '"Reports Reader"'}]}]}

- rule: 'Entra ID: directory role assigned'
  fires:
  - {activityDisplayName: Add member to role, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Role.DisplayName,
     newValue: '"Exchange Administrator"'}]}]}
  quiet:
  - {activityDisplayName: Add member to role completed (PIM activation), result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: custom role created or changed'
  fires:
  - {activityDisplayName: Add role definition, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: Add role definition, result: failure,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: administrator role removed'
  fires:
  - {Workload: AzureActiveDirectory, Operation: Remove member from role., UserId: ann@example.com,
     ModifiedProperties: [{Name: Role.DisplayName, NewValue: Global Administrator}]}
  quiet:
  - {activityDisplayName: Remove member from role, result: success,
     initiatedBy: {app: {displayName: MS-PIM}}}

- rule: 'Entra ID: PIM settings or alerts changed'
  fires:
  - {activityDisplayName: Update role setting in PIM, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: Update role setting in PIM, result: failure,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: Global Administrator elevated to manage all Azure subscriptions'
  fires:
  - {activityDisplayName: User has elevated their access to User Access Administrator,
     result: success, initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: User has elevated their access to User Access Administrator,
     result: failure, initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: member or owner added to an administrator group'
  fires:
  - {activityDisplayName: Add member to group, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Group.DisplayName,
     newValue: '"Cloud Admins"'}]}]}
  quiet:
  - {activityDisplayName: Add member to group, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Group.DisplayName,
     newValue: '"Sales"'}]}]}

- rule: 'Entra ID: restricted or hidden administrative unit used'
  fires:
  - {activityDisplayName: Add member to restricted management administrative unit, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  - {activityDisplayName: Add administrative unit, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: Visibility,
     newValue: '["HiddenMembership"]'}]}]}
  quiet:
  - {activityDisplayName: Add administrative unit, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: user created by an administrator'
  fires:
  - {activityDisplayName: Add user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  - {Workload: AzureActiveDirectory, Operation: Add user., UserId: ann@example.com}
  quiet:
  - {activityDisplayName: Add user, result: success,
     initiatedBy: {app: {displayName: HR provisioning}}}
  - {activityDisplayName: Add user, result: success,
     initiatedBy: {user: {userPrincipalName: Sync_DC1_1@example.com}}}

- rule: 'Entra ID: guest invited by a guest or with a personal address'
  fires:
  - {activityDisplayName: Invite external user, result: success,
     initiatedBy: {user: {userPrincipalName: eve_example.net#EXT#@example.com}}}
  - {activityDisplayName: Invite external user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{displayName: example_gmail.com#EXT#@example.com}]}
  quiet:
  - {activityDisplayName: Invite external user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{displayName: eve_example.net#EXT#@example.com}]}

- rule: 'Entra ID: guest converted to a member'
  fires:
  - {activityDisplayName: Update user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: UserType, oldValue: '["Guest"]',
     newValue: '["Member"]'}]}]}
  quiet:
  - {activityDisplayName: Update user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: UserType, oldValue: '["Member"]',
     newValue: '["Guest"]'}]}]}

- rule: 'Entra ID: password reset by an administrator'
  fires:
  - {Workload: AzureActiveDirectory, Operation: Reset user password., UserId: ann@example.com}
  quiet:
  - {activityDisplayName: Reset password (self-service), result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  - {activityDisplayName: Reset user password, result: success,
     initiatedBy: {user: {userPrincipalName: fim_password_service@example.com}}}

- rule: 'Entra ID: MFA disabled for a user'
  fires:
  - {Workload: AzureActiveDirectory, Operation: Disable Strong Authentication.,
     UserId: ann@example.com}
  - {activityDisplayName: Update user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: StrongAuthenticationRequirement,
     newValue: '[]'}]}]}
  quiet:
  - {activityDisplayName: Update user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     targetResources: [{modifiedProperties: [{displayName: StrongAuthenticationRequirement,
     newValue: '[{"State":1}]'}]}]}

- rule: 'Entra ID: MFA method changed by an administrator'
  fires:
  - {activityDisplayName: Admin registered security info, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: Admin registered security info, result: failure,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: Temporary Access Pass issued'
  fires:
  - {activityDisplayName: Admin registered security info, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     resultReason: Admin registered temporary access pass method for user}
  quiet:
  - {activityDisplayName: Admin registered security info, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}},
     resultReason: Admin registered phone method for user}

- rule: 'Entra ID: app password created'
  fires:
  - {activityDisplayName: Create application password for user, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: Create application password for user, result: failure,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: user reported a fraudulent MFA prompt'
  fires:
  - {activityDisplayName: Suspicious activity reported, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: User reviewed security info, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: BitLocker key or LAPS password read'
  fires:
  - {activityDisplayName: Read BitLocker key, result: success,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}
  quiet:
  - {activityDisplayName: Read BitLocker key, result: failure,
     initiatedBy: {user: {userPrincipalName: ann@example.com}}}

- rule: 'Entra ID: user deleted by an administrator'
  fires:
  - {Workload: AzureActiveDirectory, Operation: Delete user., UserId: ann@example.com}
  quiet:
  - {activityDisplayName: Delete user, result: success,
     initiatedBy: {app: {displayName: HR provisioning}}}

- rule: 'Entra ID: MFA method changed by a user'
  fires:
  - {activityDisplayName: User registered security info, result: success,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - {activityDisplayName: User deleted security info, result: success,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  quiet:
  - {activityDisplayName: User started security info registration, result: success,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - {activityDisplayName: User registered security info, result: failure,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
