# Events that the rules in takeover.yml must match, and events that they must not match.
- rule: Cloud sign-in from a network new to the account
  fires:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {eventType: user.session.start, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
  - window: {first_seen.network: 1, auth.new_source_for_user: 1}
    record:
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: login_success}]}
  quiet:
  - window: {first_seen.network: 0, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 50126}}

- rule: Cloud sign-in from a network new to the organization
  fires:
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
  quiet:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}

- rule: Cloud second factor changed
  fires:
  - {activityDisplayName: User registered security info, result: success,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
     client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
  - {id: {applicationName: user_accounts}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: 2sv_enroll}]}
  quiet:
  - {activityDisplayName: User registered security info, result: failure,
     initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
     client: {ipAddress: 203.0.113.9}, outcome: {result: FAILURE}}
  - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: login_verification}]}

- rule: Cloud mail forwarded or hidden
  fires:
  - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
     Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
     Parameters: [{Name: DeleteMessage, Value: 'True'}]}
  - {Workload: Exchange, Operation: Set-Mailbox, UserId: ann@example.com, ClientIP: 203.0.113.9,
     Parameters: [{Name: ForwardingSmtpAddress, Value: drop@example.net}]}
  - {Workload: Exchange, Operation: UpdateInboxRules, UserId: ann@example.com,
     ClientIP: 203.0.113.9, OperationProperties: [{Name: RuleActions,
     Value: '[{"ActionType":"Forward"}]'}]}
  - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: email_forwarding_out_of_domain}]}
  quiet:
  - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
     Parameters: [{Name: MoveToFolder, Value: News}]}
  - {Workload: Exchange, Operation: Set-Mailbox, UserId: ann@example.com, ClientIP: 203.0.113.9,
     Parameters: [{Name: ForwardingSmtpAddress, Value: ''}]}

- rule: Cloud file downloaded
  fires:
  - {Workload: SharePoint, Operation: FileDownloaded, UserId: ann@example.com,
     ClientIP: 203.0.113.9}
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: download}]}
  quiet:
  - {id: {applicationName: drive}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
     events: [{name: trash}]}

- rule: Many cloud files downloaded from one address
  fires:
  - - {times: 200, record: {Workload: SharePoint, Operation: FileDownloaded,
       UserId: ann@example.com, ClientIP: 203.0.113.9}}
  quiet:
  - - {times: 20, record: {Workload: SharePoint, Operation: FileDownloaded, UserId: ann@example.com,
       ClientIP: 203.0.113.9}}

- rule: Second factor changed from a network new to the account
  fires:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
    - {eventType: user.session.start, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
  quiet:
  - window: {first_seen.network: 0, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}

- rule: Second factor changed from a network new to the organization
  fires:
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {eventType: user.session.start, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
    - {eventType: user.mfa.factor.activate, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: login_success}]}
    - {id: {applicationName: user_accounts}, actor: {email: ann@example.com},
       ipAddress: 203.0.113.9, events: [{name: 2sv_enroll}]}
  quiet:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 198.51.100.7}}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: bob@example.com, ipAddress: 203.0.113.9}}}

- rule: Mail forwarded or hidden after a sign-in from a new network
  fires:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {eventType: user.session.start, actor: {alternateId: ann@example.com},
       client: {ipAddress: 203.0.113.9}, outcome: {result: SUCCESS}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: login_success}]}
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: email_forwarding_out_of_domain}]}
  quiet:
  - window: {first_seen.network: 0, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: MoveToFolder, Value: News}]}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com,
       ClientIP: 198.51.100.7, Parameters: [{Name: ForwardTo, Value: drop@example.net}]}

- rule: Mass download after a sign-in from a new network
  fires:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {times: 200, record: {Workload: SharePoint, Operation: FileDownloaded,
       UserId: ann@example.com, ClientIP: 203.0.113.9}}
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: login_success}]}
    - {times: 200, record: {id: {applicationName: drive}, actor: {email: ann@example.com},
       ipAddress: 203.0.113.9, events: [{name: download}]}}
  quiet:
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {times: 20, record: {Workload: SharePoint, Operation: FileDownloaded, UserId: ann@example.com,
       ClientIP: 203.0.113.9}}
  - window: {first_seen.network: 0, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {times: 200, record: {Workload: SharePoint, Operation: FileDownloaded,
       UserId: ann@example.com, ClientIP: 203.0.113.9}}

- rule: 'Account takeover: second factor changed and mail diverted from a new network'
  fires:
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: login_success}]}
    - {id: {applicationName: login}, actor: {email: ann@example.com}, ipAddress: 203.0.113.9,
       events: [{name: email_forwarding_out_of_domain}]}
    - {id: {applicationName: user_accounts}, actor: {email: ann@example.com},
       ipAddress: 203.0.113.9, events: [{name: 2sv_enroll}]}
  quiet:
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
  - window: {first_seen.network: 2, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 1, auth.habits: 1}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
  - window: {first_seen.network: 2, auth.habits: 0}
    record:
    - {userPrincipalName: ann@example.com, ipAddress: 203.0.113.9, status: {errorCode: 0}}
    - {activityDisplayName: User registered security info, result: success,
       initiatedBy: {user: {userPrincipalName: Ann@example.com, ipAddress: 203.0.113.9}}}
    - {Workload: Exchange, Operation: New-InboxRule, UserId: ann@example.com, ClientIP: 203.0.113.9,
       Parameters: [{Name: ForwardTo, Value: drop@example.net}]}
