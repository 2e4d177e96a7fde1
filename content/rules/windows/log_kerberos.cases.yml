- rule: 'Possible Kerberoasting: service ticket with weak encryption'
  fires:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: svc_sql, ServiceSid: S-1-5-21-1-2-3-1120, TicketEncryptionType: '0x17',
       Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: svc_sql, ServiceSid: S-1-5-21-1-2-3-1120, TicketEncryptionType: '0x12',
       Status: '0x0'}
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: FS1$, ServiceSid: S-1-5-21-1-2-3-1121, TicketEncryptionType: '0x17',
       Status: '0x0'}
- rule: 'Possible Kerberoasting: weak ticket that few accounts request'
  fires:
    - - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         ServiceName: svc_sql, ServiceSid: S-1-5-21-1-2-3-1120, TicketEncryptionType: '0x17',
         Status: '0x0'}
  quiet:
    - - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         ServiceName: svc_sql, ServiceSid: S-1-5-21-1-2-3-1120, TicketEncryptionType: '0x12',
         Status: '0x0'}
- rule: 'Kerberoasting: weakly encrypted tickets for multiple services'
  fires:
    - - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x17', Status: '0x0', ServiceName: svc_sql}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x17', Status: '0x0', ServiceName: svc_web}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x17', Status: '0x0', ServiceName: svc_bak}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x17', Status: '0x0', ServiceName: svc_mon}
  quiet:
    - - {times: 9, record: {Channel: Security, EventID: 4769, Computer: dc1.example,
         TargetUserName: 'kim@EXAMPLE', ServiceName: svc_sql, TicketEncryptionType: '0x17',
         Status: '0x0'}}
- rule: Kerberos ticket issued for a service that runs as a user account
  fires:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: svc_sql, Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: krbtgt, Status: '0x0'}
- rule: 'Kerberoasting: tickets for many services'
  fires:
    - - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: a}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: b}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: c}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: d}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: e}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: f}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: g}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: h}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: i}
      - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
         TicketEncryptionType: '0x12', Status: '0x0', ServiceName: j}
  quiet:
    - - {times: 20, record: {Channel: Security, EventID: 4769, Computer: dc1.example,
         TargetUserName: 'kim@EXAMPLE', ServiceName: svc_sql, Status: '0x0'}}
- rule: 'AS-REP roasting: ticket issued without pre-authentication'
  fires:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: lee, PreAuthType: 0,
       TicketEncryptionType: '0x17', Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: lee, PreAuthType: 2,
       TicketEncryptionType: '0x12', Status: '0x0'}
- rule: 'Possible overpass-the-hash: TGT with weak encryption'
  fires:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: lee, PreAuthType: 2,
       TicketEncryptionType: '0x17', Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: lee, PreAuthType: 2,
       TicketEncryptionType: '0x12', Status: '0x0'}
- rule: 'Possible golden ticket: Kerberos integrity check failed'
  fires:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: krbtgt, Status: '0x1F'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: krbtgt, Status: '0x20'}
- rule: 'Possible golden ticket: RC4 service ticket for access to a computer or krbtgt'
  fires:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: FS1$, TicketEncryptionType: '0x17', Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: dc1.example, TargetUserName: 'kim@EXAMPLE',
       ServiceName: FS1$, TicketEncryptionType: '0x12', Status: '0x0'}
- rule: Kerberos replay attack
  fires:
    - {Channel: Security, EventID: 4649, Computer: dc1.example, TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: dc1.example, TargetUserName: lee}
- rule: Rubeus logon process registered
  fires:
    - {Channel: Security, EventID: 4611, Computer: dc1.example,
       LogonProcessName: User32LogonProcesss}
  quiet:
    - {Channel: Security, EventID: 4611, Computer: dc1.example, LogonProcessName: Winlogon}
- rule: Computer account authenticated with a certificate
  fires:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: DC1$, Status: '0x0',
       CertIssuerName: example-CA, CertThumbprint: 0123456789ABCDEF0123456789ABCDEF01234567}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: DC1$, Status: '0x0',
       CertIssuerName: '', CertThumbprint: ''}
- rule: 'Possible SID history injection: SIDs filtered at a domain trust'
  fires:
    - {Channel: Security, EventID: 4675, Computer: dc1.example, TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: dc1.example, TargetUserName: lee}
- rule: 'Possible golden ticket: Administrator RID 500 with another user name'
  fires:
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 3,
       AuthenticationPackageName: Kerberos, TargetUserSid: S-1-5-21-1-2-3-500, TargetUserName: ghost}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 3,
       AuthenticationPackageName: Kerberos, TargetUserSid: S-1-5-21-1-2-3-500,
       TargetUserName: Administrator}
- rule: Kerberos pre-authentication failure
  fires:
    - {Channel: Security, EventID: 4771, Computer: dc1.example, TargetUserName: lee, Status: '0x18',
       IpAddress: 10.0.0.9}
  quiet:
    - {Channel: Security, EventID: 4771, Computer: dc1.example, TargetUserName: WS1$,
       Status: '0x18', IpAddress: 10.0.0.9}
- rule: Kerberos brute force against one account
  fires:
    - - {times: 20, record: {Channel: Security, EventID: 4771, Computer: dc1.example,
         TargetUserName: lee, Status: '0x18', IpAddress: 10.0.0.9}}
  quiet:
    - - {times: 6, record: {Channel: Security, EventID: 4771, Computer: dc1.example,
         TargetUserName: lee, Status: '0x18', IpAddress: 10.0.0.9}}
- rule: Kerberos password spraying
  fires:
    - - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: a}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: b}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: c}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: d}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: e}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: f}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: g}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: h}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: i}
      - {Channel: Security, EventID: 4771, Computer: dc1.example, Status: '0x18',
         IpAddress: 10.0.0.9, TargetUserName: j}
    - - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user1}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user2}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user3}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user4}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user5}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user6}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user7}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user8}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user9}
      - {Channel: Security, EventID: 4768, Computer: ws1.example, Status: '0x6',
         IpAddress: '10.0.0.7', TargetUserName: user10}
  quiet:
    - - {times: 12, record: {Channel: Security, EventID: 4771, Computer: dc1.example,
         TargetUserName: lee, Status: '0x18', IpAddress: 10.0.0.9}}
- rule: Kerberos request for an unknown account
  fires:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: nobody,
       Status: '0x6', IpAddress: 10.0.0.9}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: dc1.example, TargetUserName: lee, Status: '0x0',
       IpAddress: 10.0.0.9}
- rule: Kerberos user enumeration
  fires:
    - - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: a}
      - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: b}
      - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: c}
      - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: d}
      - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: e}
      - {Channel: Security, EventID: 4768, Computer: dc1.example, Status: '0x6',
         IpAddress: 10.0.0.9, TargetUserName: f}
  quiet:
    - - {times: 12, record: {Channel: Security, EventID: 4768, Computer: dc1.example,
         TargetUserName: nobody, Status: '0x6', IpAddress: 10.0.0.9}}
- rule: 'Possible noPac: ticket with an invalid PAC'
  fires:
    - {Channel: System, EventID: 38, Computer: dc1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
    - {Channel: System, EventID: 38, Computer: ws1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
  quiet:
    - {Channel: System, EventID: 16, Computer: dc1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
    - {Channel: System, EventID: 37, Computer: ws1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
- rule: Kerberos ticket without requester information
  fires:
    - {Channel: System, EventID: 37, Computer: ws1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
  quiet:
    - {Channel: System, EventID: 38, Computer: ws1.example,
       Provider_Name: Microsoft-Windows-Kerberos-Key-Distribution-Center}
- rule: Vulnerable Netlogon connection (Zerologon)
  fires:
    - {Channel: System, EventID: 5827, Computer: dc1.example, Provider_Name: NETLOGON}
  quiet:
    - {Channel: System, EventID: 5719, Computer: dc1.example, Provider_Name: NETLOGON}
- rule: Netlogon authentication failure
  fires:
    - {Channel: System, EventID: 5805, Computer: dc1.example, Provider_Name: NETLOGON,
       Data: [WS1, Access is denied.]}
  quiet:
    - {Channel: System, EventID: 5719, Computer: dc1.example, Provider_Name: NETLOGON}
- rule: 'Zerologon attempt: burst of Netlogon failures'
  fires:
    - - {times: 20, record: {Channel: System, EventID: 5805, Computer: dc1.example,
         Provider_Name: NETLOGON, Data: [WS1, Access is denied.]}}
  quiet:
    - - {times: 5, record: {Channel: System, EventID: 5805, Computer: dc1.example,
         Provider_Name: NETLOGON, Data: [WS1, Access is denied.]}}
- rule: Kerberos ticket issued to a user for a computer
  fires:
    - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
       TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS1$'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
       TargetUserName: 'WS9$@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS1$'}
- rule: 'Host enumeration: Kerberos tickets for many computers'
  fires:
    - - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS1$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS2$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS3$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS4$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS5$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS6$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS7$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS8$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS9$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS10$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS11$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS12$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS13$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS14$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS15$'}
  quiet:
    - - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS1$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS2$'}
      - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
         TargetUserName: 'kim@CORP.EXAMPLE', IpAddress: '10.0.0.7', ServiceName: 'WS3$'}
- rule: Kerberos delegation used by a user account (S4U2proxy)
  fires:
    - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
       TransmittedServices: 'web@CORP.EXAMPLE'}
  quiet:
    - {Channel: Security, EventID: 4769, Computer: ws1.example, Status: '0x0',
       TransmittedServices: '-'}
- rule: Kerberos request with the ticket options of an attack tool
  fires:
    - {Channel: Security, EventID: 4768, Computer: ws1.example, TicketOptions: '0x50800000'}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: ws1.example, TicketOptions: '0x40810010'}
