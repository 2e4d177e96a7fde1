# Events that the rules in aws_escalation.yml must match, and events that they must not match.
- rule: AWS user or role granted itself all permissions
  fires:
  - {eventSource: iam.amazonaws.com, eventName: PutUserPolicy, userIdentity: {userName: ann},
     requestParameters: {userName: ann,
     policyDocument: '{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}'}}
  - {eventSource: iam.amazonaws.com, eventName: AttachRolePolicy,
     userIdentity: {sessionContext: {sessionIssuer: {userName: web}}},
     requestParameters: {roleName: web, policyArn: 'arn:aws:iam::aws:policy/AdministratorAccess'}}
  quiet:
  - {eventSource: iam.amazonaws.com, eventName: PutUserPolicy, userIdentity: {userName: ann},
     requestParameters: {userName: ann,
     policyDocument: '{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}'},
     errorCode: AccessDenied}
  - {eventSource: iam.amazonaws.com, eventName: AttachUserPolicy, userIdentity: {userName: ann},
     requestParameters: {userName: bob, policyArn: 'arn:aws:iam::aws:policy/AdministratorAccess'}}
  - {eventSource: iam.amazonaws.com, eventName: AttachUserPolicy, userIdentity: {userName: ann},
     requestParameters: {userName: ann, policyArn: 'arn:aws:iam::aws:policy/ReadOnlyAccess'}}
