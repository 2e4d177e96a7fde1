- rule: Local Windows account created
  fires:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: scanner, HomeDirectory: '%%1793'}
  quiet:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: scanner, HomeDirectory: '-'}
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: WS1$,
       TargetUserName: scanner, HomeDirectory: '%%1793'}
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       TargetUserName: krbtgt, TargetSid: S-1-5-21-1-2-3-502, HomeDirectory: '%%1793'}
- rule: Domain account created
  fires:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, HomeDirectory: '-'}
  quiet:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, HomeDirectory: '%%1793'}
- rule: New account with an administrator-like name
  fires:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: sqladmin2}
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee-adm}
  quiet:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       TargetUserName: krbtgt, TargetSid: S-1-5-21-1-2-3-502, HomeDirectory: '%%1793'}
- rule: User account disguised as a computer account
  fires:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: printer$}
  quiet:
    - {Channel: Security, EventID: 4741, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WS9$}
    - {Channel: Security, EventID: 4720, Computer: ws1.example, TargetUserName: 'HomeGroupUser$',
       SubjectUserName: 'WS1$'}
    - {Channel: Security, EventID: 4720, Computer: ws1.example, TargetUserName: 'PARTNER$',
       UserAccountControl: '%%2082 %%2086'}
- rule: Computer account created by a user account
  fires:
    - {Channel: Security, EventID: 4741, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WS9$}
  quiet:
    - {Channel: Security, EventID: 4741, Computer: dc1.example, SubjectUserName: DC1$,
       TargetUserName: WS9$}
    - {Channel: Security, EventID: 4741, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       PrimaryGroupId: '516'}
- rule: Right to add domain computers used (SeMachineAccountPrivilege)
  fires:
    - {Channel: Security, EventID: 4673, Computer: dc1.example, SubjectUserName: kim,
       PrivilegeList: SeMachineAccountPrivilege}
  quiet:
    - {Channel: Security, EventID: 4673, Computer: dc1.example, SubjectUserName: kim,
       PrivilegeList: SeTcbPrivilege}
- rule: Account created and deleted within an hour
  fires:
    - - {Channel: Security, EventID: 4720, Computer: dc1.example, TargetUserName: tmp1,
         TargetSid: S-1-5-21-1-2-3-1190}
      - {Channel: Security, EventID: 4722, Computer: dc1.example, TargetSid: S-1-5-21-1-2-3-1190}
      - {Channel: Security, EventID: 4726, Computer: dc1.example, TargetUserName: tmp1,
         TargetSid: S-1-5-21-1-2-3-1190}
  quiet:
    - - {Channel: Security, EventID: 4720, Computer: dc1.example, TargetUserName: tmp1,
         TargetSid: S-1-5-21-1-2-3-1190}
      - {Channel: Security, EventID: 4726, Computer: dc1.example, TargetUserName: old,
         TargetSid: S-1-5-21-1-2-3-1100}
    - - {Channel: Security, EventID: 4720, Computer: dc1.example, TargetUserName: tmp1,
         TargetSid: S-1-5-21-1-2-3-1190}
      - {Channel: Security, EventID: 4726, Computer: dc1.example, TargetUserName: tmp1,
         TargetSid: S-1-5-21-1-2-3-1190}
- rule: User or computer account created
  fires:
    - {Channel: Security, EventID: 4720, Computer: dc1.example, TargetUserName: tmp1}
  quiet:
    - {Channel: Security, EventID: 4722, Computer: dc1.example, TargetUserName: tmp1}
- rule: User or computer account enabled
  fires:
    - {Channel: Security, EventID: 4722, Computer: dc1.example}
  quiet:
    - {Channel: Security, EventID: 4725, Computer: dc1.example}
- rule: User or computer account deleted
  fires:
    - {Channel: Security, EventID: 4726, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4726, Computer: ws1.example, TargetUserName: defaultuser0,
       SubjectUserSid: S-1-5-18}
- rule: Account disabled or deleted, or its password reset
  fires:
    - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserName: DC1$,
       TargetUserName: lee}
- rule: Mass account disabling, deletion or password reset by one account
  fires:
    - - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-1}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-2}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-3}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-4}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-5}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-6}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-7}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-8}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-9}
      - {Channel: Security, EventID: 4725, Computer: dc1.example, SubjectUserSid: S-99,
         TargetSid: S-10}
  quiet:
    - - {times: 20, record: {Channel: Security, EventID: 4725, Computer: dc1.example,
         SubjectUserSid: S-99, TargetSid: S-1}}
- rule: User account renamed
  fires:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: lee, NewTargetUserName: lee.park}
  quiet:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: WS1$, NewTargetUserName: WS2$}
    - {Channel: Security, EventID: 4781, Computer: dc1.example, OldTargetUserName: Users,
       NewTargetUserName: Users}
- rule: Account renamed to an administrator-like name
  fires:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: lee, NewTargetUserName: sysadmin}
  quiet:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: adm-lee, NewTargetUserName: adm-park}
- rule: sAMAccountName spoofing (noPac, CVE-2021-42278)
  fires:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: WS9$, NewTargetUserName: dc1}
  quiet:
    - {Channel: Security, EventID: 4781, Computer: dc1.example, SubjectUserName: kim,
       OldTargetUserName: WS9$, NewTargetUserName: WS10$}
- rule: Password changed by another account
  fires:
    - {Channel: Security, EventID: 4723, Computer: dc1.example, SubjectUserSid: S-1-5-21-1-2-3-9,
       SubjectUserName: kim, TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4723, Computer: dc1.example, SubjectUserSid: S-1-5-21-1-2-3-9,
       SubjectUserName: lee, TargetUserName: lee}
    - {Channel: Security, EventID: 4723, Computer: dc1.example, SubjectUserSid: S-1-5-18,
       SubjectUserName: DC1$, TargetUserName: lee}
- rule: Password reset by another account
  fires:
    - {Channel: Security, EventID: 4724, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, TargetSid: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: Security, EventID: 4724, Computer: dc1.example, SubjectUserName: WS1$,
       TargetUserName: lee, TargetSid: S-1-5-21-1-2-3-1101}
- rule: Krbtgt password reset
  fires:
    - {Channel: Security, EventID: 4724, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: krbtgt, TargetSid: S-1-5-21-1-2-3-502}
  quiet:
    - {Channel: Security, EventID: 4724, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, TargetSid: S-1-5-21-1-2-3-1101}
- rule: DSRM password set
  fires:
    - {Channel: Security, EventID: 4794, Computer: dc1.example, SubjectUserName: kim,
       Workstation: DC1, Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4724, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
- rule: Built-in Guest or Administrator account enabled
  fires:
    - {Channel: Security, EventID: 4722, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: Guest, TargetSid: S-1-5-21-1-2-3-501}
  quiet:
    - {Channel: Security, EventID: 4722, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, TargetSid: S-1-5-21-1-2-3-1501}
- rule: Account restricted to DES encryption
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: "\r\n\t\t%%2095"}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: "\r\n\t\t%%2063"}
- rule: Kerberos pre-authentication disabled (AS-REP roasting)
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2096'}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2089'}
- rule: Password requirement removed from an account
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2082'}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2050'}
- rule: Reversible password encryption enabled
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2091'}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2089'}
- rule: Account password set to never expire
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2089'}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, UserAccountControl: '%%2050'}
- rule: Unconstrained delegation enabled
  fires:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WEB1$, UserAccountControl: '%%2093'}
    - {Channel: Security, EventID: 4741, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2087 %%2093'}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-21-1-2-3-1105,
       NewUacValue: '0x2100', UserAccountControl: '%%2093'}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: DC2$, UserAccountControl: '%%2088 %%2093'}
    - {Channel: Security, EventID: 4741, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2088 %%2093'}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       NewUacValue: '0x2100', UserAccountControl: '%%2093'}
- rule: Constrained delegation configured
  fires:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WEB1$, AllowedToDelegateTo: cifs/fs1.example}
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: svc_web, UserAccountControl: '%%2098'}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WEB1$, AllowedToDelegateTo: '-', UserAccountControl: '-'}
- rule: Computer account SPN changed by a user
  fires:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WEB1$, ServicePrincipalNames: HTTP/web1}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: WEB1$,
       TargetUserName: WEB1$, ServicePrincipalNames: HTTP/web1}
- rule: 'DCShadow: domain controller SPNs added to a computer'
  fires:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: WS1$, ServicePrincipalNames: "HOST/WS1\r\n\t\tGC/ws1.example/example"}
    - {Channel: Security, EventID: 5136, Computer: ws1.example, SubjectUserName: kim,
       ObjectClass: computer, AttributeLDAPDisplayName: servicePrincipalName,
       OperationType: '%%14674', AttributeValue: 'GC/ws1.corp.example'}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       ServicePrincipalNames: 'GC/dc1.example/example RPC/1._msdcs.example
         Dfsr-12F9A27C-BF97-4787-9364-D31B6C55EB04/dc2.example'}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       ServicePrincipalNames: GC/ws1.example/example, SamAccountName: DC2$}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: DC1$,
       TargetUserName: DC1$, ServicePrincipalNames: GC/dc1.example/example}
    - {Channel: Security, EventID: 5136, Computer: ws1.example, SubjectUserName: kim,
       ObjectClass: computer, AttributeLDAPDisplayName: servicePrincipalName,
       OperationType: '%%14674', AttributeValue: 'HTTP/ws1'}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       ServicePrincipalNames: 'GC/dc1.example/example RPC/1._msdcs.example
         Dfsr-12F9A27C-BF97-4787-9364-D31B6C55EB04/dc2.example', SamAccountName: DC2$}
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserName: kim,
       ServicePrincipalNames: 'GC/dc1.example/example RPC/1._msdcs.example
         Dfsr-12F9A27C-BF97-4787-9364-D31B6C55EB04/dc2.example', DnsHostName: dc2.example}
- rule: Computer account password set anonymously
  fires:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       TargetUserName: DC1$, PasswordLastSet: '12/22/2026 1:00:00 AM'}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
       TargetUserName: DC1$, PasswordLastSet: '-'}
- rule: 'Zerologon: Netlogon failure and anonymous password change'
  fires:
    - - {Channel: System, EventID: 5805, Computer: dc1.example, Provider_Name: NETLOGON}
      - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
         TargetUserName: DC1$, PasswordLastSet: '12/22/2026 1:00:00 AM'}
  quiet:
    - - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
         TargetUserName: DC1$, PasswordLastSet: '12/22/2026 1:00:00 AM'}
      - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
         TargetUserName: DC1$, PasswordLastSet: '12/22/2026 1:00:00 AM'}
    - - {Channel: System, EventID: 5805, Computer: dc2.example, Provider_Name: NETLOGON}
      - {Channel: Security, EventID: 4742, Computer: dc1.example, SubjectUserSid: S-1-5-7,
         TargetUserName: DC1$, PasswordLastSet: '12/22/2026 1:00:00 AM'}
- rule: SID history added to an account
  fires:
    - {Channel: Security, EventID: 4765, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, SourceSid: S-1-5-21-1-2-3-512}
    - {Channel: Security, EventID: 4738, Computer: ws1.example, SubjectUserName: kim,
       SidHistory: '%{S-1-5-21-1-2-3-512}'}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4738, Computer: ws1.example, SubjectUserName: kim,
       SidHistory: '-'}
- rule: User's primary group changed to a privileged domain group
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, PrimaryGroupId: 512}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, PrimaryGroupId: 513}
- rule: User logon script changed
  fires:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, ScriptPath: start.bat}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, ScriptPath: '-'}
    - {Channel: Security, EventID: 4738, Computer: dc1.example, SubjectUserName: kim,
       TargetUserName: lee, ScriptPath: '%%1793'}
- rule: Account protection removed (smart card, delegation or Protected Users)
  fires:
    - {Channel: Security, EventID: 4738, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2062'}
    - {Channel: Security, EventID: 4729, Computer: ws1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-525}
  quiet:
    - {Channel: Security, EventID: 4738, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2094'}
- rule: Computer account given domain controller status by a user
  fires:
    - {Channel: Security, EventID: 4742, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2055 %%2088'}
  quiet:
    - {Channel: Security, EventID: 4742, Computer: ws1.example, SubjectUserName: kim,
       UserAccountControl: '%%2087', PrimaryGroupId: 515}
- rule: User account created by SYSTEM
  fires:
    - {Channel: Security, EventID: 4720, Computer: ws1.example, SubjectUserName: 'WS1$',
       SubjectUserSid: S-1-5-18, TargetUserName: helper}
  quiet:
    - {Channel: Security, EventID: 4720, Computer: ws1.example, SubjectUserName: 'WS1$',
       SubjectUserSid: S-1-5-18, TargetUserName: defaultuser0}
