# Events that the rules in okta_accounts.yml must match, and events that they must not match.
- rule: 'Okta: super or organization administrator granted'
  fires:
  - {eventType: user.account.privilege.grant, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}, debugContext: {debugData: {privilegeGranted: Super administrator}}}
  quiet:
  - {eventType: user.account.privilege.grant, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS},
     debugContext: {debugData: {privilegeGranted: Report administrator}}}

- rule: 'Okta: administrator role granted'
  fires:
  - {eventType: group.privilege.grant, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS},
     debugContext: {debugData: {privilegeGranted: Help Desk administrator}}}
  quiet:
  - {eventType: user.account.privilege.grant, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: administrator role revoked'
  fires:
  - {eventType: user.account.privilege.revoke, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.account.privilege.revoke, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: API token created'
  fires:
  - {eventType: system.api_token.create, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: system.api_token.create, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: API token revoked'
  fires:
  - {eventType: system.api_token.revoke, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: system.api_token.revoke, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: token used from outside its network zone or reused'
  fires:
  - {eventType: system.api_token.request_outside_allowed_range,
     actor: {alternateId: ann@example.com}, outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.authentication.sso, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}

- rule: 'Okta: OAuth client given credentials or API scopes'
  fires:
  - {eventType: app.oauth2.credentials.lifecycle.create, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: app.oauth2.credentials.lifecycle.create, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: client secret read'
  fires:
  - {eventType: app.oauth2.client.read_client_secret, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: app.oauth2.client.read_client_secret, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: application password revealed'
  fires:
  - {eventType: application.user_membership.show_password, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: application.user_membership.show_password, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: all MFA factors of a user reset'
  fires:
  - {eventType: user.mfa.factor.reset_all, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.mfa.factor.reset_all, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: MFA factor removed or suspended'
  fires:
  - {eventType: user.mfa.factor.deactivate, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.mfa.factor.deactivate, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: MFA bypass attempted'
  fires:
  - {eventType: user.mfa.attempt_bypass, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.authentication.sso, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}

- rule: 'Okta: password reset by an administrator'
  fires:
  - {eventType: user.account.reset_password, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS},
     debugContext: {debugData: {requestUri: /api/v1/users/00u1/lifecycle/reset_password}}}
  quiet:
  - {eventType: user.account.reset_password, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}, debugContext: {debugData: {requestUri: /idp/idx/recover}}}

- rule: 'Okta: application username changed'
  fires:
  - {eventType: application.user_membership.change_username, actor: {alternateId: ann@example.com,
     type: User}}
  quiet:
  - {eventType: application.user_membership.change_username,
     actor: {alternateId: system@example.com, type: SystemPrincipal}}

- rule: 'Okta: support access or impersonation'
  fires:
  - {eventType: user.session.impersonation.grant, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.session.impersonation.grant, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: password or MFA reset by Okta Support'
  fires:
  - {eventType: user.account.reset_password, actor: {alternateId: system@okta.com},
     outcome: {result: SUCCESS}, transaction: {id: unknown}}
  quiet:
  - {eventType: user.account.reset_password, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}, transaction: {id: a1}}

- rule: 'Okta: report exported'
  fires:
  - {eventType: analytics.reports.export.download, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: analytics.reports.export.download, actor: {alternateId: ann@example.com},
     outcome: {result: FAILURE}}

- rule: 'Okta: user deactivated or deleted'
  fires:
  - {eventType: user.lifecycle.suspend, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.lifecycle.activate, actor: {alternateId: ann@example.com},
     outcome: {result: SUCCESS}}

- rule: 'Okta: mass deactivation of users'
  fires:
  - - {times: 20, record: {eventType: user.lifecycle.deactivate,
       actor: {alternateId: ann@example.com}, outcome: {result: SUCCESS}}}
  quiet:
  - - {times: 3, record: {eventType: user.lifecycle.deactivate,
       actor: {alternateId: ann@example.com}, outcome: {result: SUCCESS}}}

- rule: 'Okta: MFA factor enrolled'
  fires:
  - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
     client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
  quiet:
  - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
     client: {ipAddress: 203.0.113.9}, outcome: {result: FAILURE}}
  - {eventType: user.session.start, actor: {alternateId: ann@example.com},
     client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
