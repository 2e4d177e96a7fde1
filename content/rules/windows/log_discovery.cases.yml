- rule: Privileged domain group queried through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: SAM_GROUP, ObjectName: S-1-5-21-1-2-3-512}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: SAM_GROUP, ObjectName: S-1-5-21-1-2-3-513}
- rule: Local group queried through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: SAM_ALIAS, ObjectName: S-1-5-32-544}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: DC1$,
       ObjectType: SAM_ALIAS, ObjectName: S-1-5-32-544}
- rule: Enumeration of many local groups through SAMR
  fires:
    - - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-1}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-2}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-3}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-4}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-5}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-6}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-7}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-8}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-9}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_ALIAS, ObjectName: S-10}
  quiet:
    - - {times: 20, record: {Channel: Security, EventID: 4661, Computer: dc1.example,
         SubjectUserName: lee, ObjectType: SAM_ALIAS, ObjectName: S-1-5-32-544}}
- rule: User account queried through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: SAM_USER, ObjectName: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: DC1$,
       ObjectType: SAM_USER, ObjectName: S-1-5-21-1-2-3-1101}
- rule: Enumeration of many accounts through SAMR
  fires:
    - - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-1}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-2}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-3}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-4}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-5}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-6}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-7}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-8}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-9}
      - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
         ObjectType: SAM_USER, ObjectName: S-10}
  quiet:
    - - {times: 20, record: {Channel: Security, EventID: 4661, Computer: dc1.example,
         SubjectUserName: lee, ObjectType: SAM_USER, ObjectName: S-1-5-21-1-2-3-1101}}
- rule: Password policy discovery through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: SAM_DOMAIN, ObjectName: DC=example, AccessList: '%%1537 %%5392 %%5394'}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: dc1.example, SubjectUserName: DC1$,
       ObjectType: SAM_DOMAIN, ObjectName: DC=example, AccessList: '%%1537 %%5392 %%5394'}
- rule: Active Directory group object read
  fires:
    - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: '%{1}'}
  quiet:
    - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserName: DC1$,
       ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: '%{1}'}
- rule: Active Directory group enumeration
  fires:
    - - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: a}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: b}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: c}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: d}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: e}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: f}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: g}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: h}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: i}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: j}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: k}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: l}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: m}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: n}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: o}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: p}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: q}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: r}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: s}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: t}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: u}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: v}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: w}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: x}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: z}
  quiet:
    - - {times: 30, record: {Channel: Security, EventID: 4662, Computer: dc1.example,
         SubjectUserSid: S-1, ObjectType: '%{bf967a9c-0de6-11d0-a285-00aa003049e2}', ObjectName: a}}
- rule: Active Directory user object read
  fires:
    - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserName: lee,
       ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: '%{1}'}
  quiet:
    - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserName: DC1$,
       ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: '%{1}'}
- rule: Active Directory user enumeration
  fires:
    - - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: a}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: b}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: c}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: d}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: e}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: f}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: g}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: h}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: i}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: j}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: k}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: l}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: m}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: n}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: o}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: p}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: q}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: r}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: s}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: t}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: u}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: v}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: w}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: x}
      - {Channel: Security, EventID: 4662, Computer: dc1.example, SubjectUserSid: S-1,
         ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: z}
  quiet:
    - - {times: 30, record: {Channel: Security, EventID: 4662, Computer: dc1.example,
         SubjectUserSid: S-1, ObjectType: '%{bf967aba-0de6-11d0-a285-00aa003049e2}', ObjectName: a}}
- rule: Local administrators enumerated by a shell or script
  fires:
    - {Channel: Security, EventID: 4799, Computer: dc1.example, SubjectUserName: lee,
       TargetSid: S-1-5-32-544, CallerProcessName: 'C:\Windows\System32\net1.exe'}
  quiet:
    - {Channel: Security, EventID: 4799, Computer: dc1.example, SubjectUserName: WS1$,
       TargetSid: S-1-5-32-544, CallerProcessName: 'C:\Windows\System32\svchost.exe'}
- rule: Local administrators enumerated remotely or by a suspicious program
  fires:
    - {Channel: Security, EventID: 4799, Computer: dc1.example, SubjectUserName: lee,
       TargetSid: S-1-5-32-544, CallerProcessId: '0x0', CallerProcessName: '-'}
  quiet:
    - {Channel: Security, EventID: 4799, Computer: dc1.example, SubjectUserName: lee,
       TargetSid: S-1-5-32-544, CallerProcessId: '0x9c',
       CallerProcessName: 'C:\Windows\System32\mmc.exe'}
- rule: Groups of a local account enumerated by a shell or script
  fires:
    - {Channel: Security, EventID: 4798, Computer: dc1.example, SubjectUserName: lee,
       TargetUserName: Administrator, CallerProcessName: 'C:\Windows\System32\net1.exe'}
  quiet:
    - {Channel: Security, EventID: 4798, Computer: dc1.example, SubjectUserName: lee,
       TargetUserName: lee, CallerProcessName: 'C:\Windows\explorer.exe'}
- rule: LDAP search for vulnerable accounts
  fires:
    - {Channel: Microsoft-Windows-LDAP-Client/Debug, EventID: 30, Computer: fs1.example,
       SearchFilter: '(&(samAccountType=805306368)(servicePrincipalName=*))'}
  quiet:
    - {Channel: Microsoft-Windows-LDAP-Client/Debug, EventID: 30, Computer: fs1.example,
       SearchFilter: (sAMAccountName=lee)}
- rule: Inbound connection blocked by Windows Firewall
  fires:
    - {Channel: Security, EventID: 5152, Computer: fs1.example, Direction: '%%14592',
       SourceAddress: 10.0.0.9, DestPort: '22'}
  quiet:
    - {Channel: Security, EventID: 5152, Computer: fs1.example, Direction: '%%14593',
       SourceAddress: 10.0.0.9, DestPort: '22'}
    - {Channel: Security, EventID: 5152, Computer: ws1.example, Direction: '%%14592', Protocol: 17,
       SourcePort: '53', DestPort: '51234'}
- rule: Port scan blocked by Windows Firewall
  fires:
    - - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '1'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '2'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '3'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '4'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '5'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '6'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '7'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '8'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '9'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '10'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '11'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '12'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '13'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '14'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '15'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '16'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '17'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '18'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '19'}
      - {Channel: Security, EventID: 5152, Computer: dc1.example, Direction: '%%14592',
         SourceAddress: 10.0.0.9, DestPort: '20'}
  quiet:
    - - {times: 30, record: {Channel: Security, EventID: 5152, Computer: dc1.example,
         Direction: '%%14592', SourceAddress: 10.0.0.9, DestPort: '22'}}
- rule: Domain trust object read by a user
  fires:
    - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: '%{bf967ab8-0de6-11d0-a285-00aa003049e2}'}
  quiet:
    - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: 'DC1$',
       ObjectType: '%{bf967ab8-0de6-11d0-a285-00aa003049e2}'}
- rule: Active Directory computer object read
  fires:
    - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws1,
       ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
  quiet:
    - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: 'DC1$',
       SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws1,
       ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
- rule: Active Directory computer enumeration
  fires:
    - - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws1,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws2,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws3,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws4,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws5,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws6,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws7,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws8,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws9,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws10,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws11,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws12,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws13,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws14,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws15,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
  quiet:
    - - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws1,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
      - {Channel: Security, EventID: 4662, Computer: ws1.example, SubjectUserName: kim,
         SubjectUserSid: S-1-5-21-1-2-3-1001, ObjectName: ws2,
         ObjectType: '%{bf967a86-0de6-11d0-a285-00aa003049e2}'}
- rule: Built-in Administrator or krbtgt account queried through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SAM_USER, ObjectName: S-1-5-21-1-2-3-500}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SAM_USER, ObjectName: S-1-5-21-1-2-3-1104}
- rule: Privileged local group queried through SAMR
  fires:
    - {Channel: Security, EventID: 4661, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SAM_ALIAS, ObjectName: S-1-5-32-544}
  quiet:
    - {Channel: Security, EventID: 4661, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SAM_ALIAS, ObjectName: S-1-5-32-545}
