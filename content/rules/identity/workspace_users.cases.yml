# Events that the rules in workspace_users.yml must match, and events that they must not match.
- rule: 'Google Workspace: account hijacked or password leaked'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: account_disabled_hijacked}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: suspicious sign-in'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: suspicious_login}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: suspicious session cookie'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: user_signed_out_due_to_suspicious_session_cookie}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: user turned off 2-step verification'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com}, events: [{name: 2sv_disable}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: recovery details changed'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: recovery_email_edit}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: mail forwarded out of the domain'
  fires:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: email_forwarding_out_of_domain}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com},
     events: [{name: login_verification}]}

- rule: 'Google Workspace: application authorized to read mail or administer the domain'
  fires:
  - {id: {applicationName: token}, actor: {email: ann@example.com}, events: [{name: authorize,
     parameters: [{name: scope, multiValue: ['https://mail.google.com/']}]}]}
  quiet:
  - {id: {applicationName: token}, actor: {email: ann@example.com}, events: [{name: authorize,
     parameters: [{name: scope, multiValue: [openid]}]}]}

- rule: 'Google Workspace: file made public'
  fires:
  - {id: {applicationName: drive}, actor: {email: ann@example.com},
     events: [{name: change_document_visibility, parameters: [{name: visibility,
     value: public_on_the_web}]}]}
  quiet:
  - {id: {applicationName: drive}, actor: {email: ann@example.com},
     events: [{name: change_document_visibility, parameters: [{name: visibility,
     value: people_with_link}]}]}

- rule: 'Google Workspace: Takeout export started'
  fires:
  - {id: {applicationName: takeout}, actor: {email: ann@example.com},
     events: [{name: STARTED_USER_TAKEOUT}]}
  quiet:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, events: [{name: view}]}

- rule: 'Google Workspace: compromised mobile device'
  fires:
  - {id: {applicationName: mobile}, actor: {email: ann@example.com},
     events: [{name: DEVICE_COMPROMISED_EVENT, parameters: [{name: DEVICE_COMPROMISED_STATE,
     value: COMPROMISED}]}]}
  quiet:
  - {id: {applicationName: mobile}, actor: {email: ann@example.com},
     events: [{name: DEVICE_COMPROMISED_EVENT, parameters: [{name: DEVICE_COMPROMISED_STATE,
     value: NOT_COMPROMISED}]}]}

- rule: 'Google Workspace: file downloaded'
  fires:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, events: [{name: download}]}
  quiet:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, events: [{name: view}]}

- rule: 'Google Workspace: mass download of files'
  fires:
  - - {times: 200, record: {id: {applicationName: drive}, actor: {email: ann@example.com},
       events: [{name: download}]}}
  quiet:
  - - {times: 20, record: {id: {applicationName: drive}, actor: {email: ann@example.com},
       events: [{name: download}]}}

- rule: 'Google Workspace: file deleted permanently'
  fires:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, events: [{name: delete}]}
  quiet:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, events: [{name: trash}]}

- rule: 'Google Workspace: mass destruction of files'
  fires:
  - - {times: 200, record: {id: {applicationName: drive}, actor: {email: ann@example.com},
       events: [{name: delete}]}}
  quiet:
  - - {times: 20, record: {id: {applicationName: drive}, actor: {email: ann@example.com},
       events: [{name: delete}]}}

- rule: 'Google Workspace: 2-step verification or passkey enrolled'
  fires:
  - {id: {applicationName: user_accounts}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: 2sv_enroll}]}
  - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: passkey_enrolled}]}
  quiet:
  - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: login_verification}]}
