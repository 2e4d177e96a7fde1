- rule: Logon denied by an account restriction
  fires:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       Status: '0xc000006e', SubStatus: '0x0', LogonType: 10}
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       Status: '0xc000006d', SubStatus: '0xc0000072', LogonType: 3}
  quiet:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       Status: '0xc000006d', SubStatus: '0xc000006a', LogonType: 3}
- rule: RDP logon denied by an account restriction
  fires:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       Status: '0xc000006e', SubStatus: '0x0', LogonType: 10}
  quiet:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       Status: '0xc000006e', SubStatus: '0x0', LogonType: 3}
    - {Channel: Security, EventID: 4625, Computer: dc1.example, TargetUserName: kim, LogonType: 10,
       Status: '0xc000006e', SubStatus: '0xc0000071'}
    - {Channel: Security, EventID: 4625, Computer: dc1.example, TargetUserName: kim, LogonType: 10,
       Status: '0xc0000193', SubStatus: '0x0'}
- rule: Kerberos ticket denied by an account restriction
  fires:
    - {Channel: Security, EventID: 4768, Computer: fs1.example, TargetUserName: lee, Status: '0x12'}
  quiet:
    - {Channel: Security, EventID: 4768, Computer: fs1.example, TargetUserName: lee, Status: '0x0'}
- rule: RDP logon denied for lack of permission
  fires:
    - {Channel: Security, EventID: 4825, Computer: fs1.example, AccountName: lee,
       ClientAddress: 10.0.0.9}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10}
- rule: Logon by a member of a monitored group (Special Groups)
  fires:
    - {Channel: Security, EventID: 4964, Computer: fs1.example, TargetUserName: lee,
       SidList: '%{S-1-5-21-1-2-3-1613}'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee}
- rule: Guest account logon
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: Guest,
       TargetUserSid: S-1-5-21-1-2-3-501, LogonType: 3}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee,
       TargetUserSid: S-1-5-21-1-2-3-1101, LogonType: 3}
- rule: RDP logon from the internet
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       IpAddress: 203.0.113.7}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10,
       IpAddress: '::ffff:203.0.113.7'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       IpAddress: 10.0.0.9}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10, IpAddress: '0.0.0.0'}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10, IpAddress: '::'}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10,
       IpAddress: 'fe80::1%12'}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10,
       IpAddress: '::ffff:10.0.0.7'}
- rule: RDP authentication succeeded
  fires:
    - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
       EventID: 1149, Computer: fs1.example, Param1: lee, Param3: 10.0.0.9}
  quiet:
    - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
       EventID: 261, Computer: fs1.example}
- rule: RDP logons to many hosts by one user
  fires:
    - - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: a}
      - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: b}
      - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: c}
      - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: d}
      - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: e}
      - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: f}
  quiet:
    - - {times: 9,
         record: {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
         EventID: 1149, Param1: lee, Param3: 10.0.0.9, Computer: fs1.example}}
- rule: Inbound RDP connection
  fires:
    - {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational, EventID: 131,
       Computer: fs1.example, ConnType: TCP, ClientIP: '10.0.0.9:41234'}
  quiet:
    - {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational, EventID: 103,
       Computer: fs1.example}
- rule: RDP scan or brute force against one host
  fires:
    - - {times: 30, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 131, Computer: fs1.example, ConnType: TCP, ClientIP: '10.0.0.9:41234'}}
  quiet:
    - - {times: 5, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 131, Computer: fs1.example, ConnType: TCP, ClientIP: '10.0.0.9:41234'}}
- rule: RDP scan or brute force from one address
  fires:
    - - {times: 30, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 131, ClientIP: '10.0.0.9:41234', Computer: a}}
      - {times: 30, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 131, ClientIP: '10.0.0.9:41235', Computer: b}}
  quiet:
    - - {times: 20, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 131, ClientIP: '10.0.0.9:41234', Computer: a}}
- rule: Failed RDP logon
  fires:
    - {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational, EventID: 140,
       Computer: fs1.example, IPString: 10.0.0.9}
  quiet:
    - {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational, EventID: 131,
       Computer: fs1.example, ClientIP: '10.0.0.9:41234'}
- rule: RDP brute force
  fires:
    - - {times: 15, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 140, Computer: fs1.example, IPString: 10.0.0.9}}
  quiet:
    - - {times: 5, record: {Channel: Microsoft-Windows-RemoteDesktopServices-RdpCoreTS/Operational,
         EventID: 140, Computer: fs1.example, IPString: 10.0.0.9}}
- rule: Failed Windows logon with an unknown user name
  fires:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: nobody,
       SubStatus: '0xc0000064'}
  quiet:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       SubStatus: '0xc000006a'}
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: WS9$,
       SubStatus: '0xc0000064'}
- rule: Repeated Windows logons with unknown user names
  fires:
    - - {times: 5, record: {Channel: Security, EventID: 4625, Computer: fs1.example,
         TargetUserName: nobody, SubStatus: '0xc0000064', IpAddress: '-', ProcessName: sshd.exe}}
  quiet:
    - - {times: 3, record: {Channel: Security, EventID: 4625, Computer: fs1.example,
         TargetUserName: nobody, SubStatus: '0xc0000064', IpAddress: '-', ProcessName: sshd.exe}}
- rule: Failed Windows logon
  fires:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: lee,
       IpAddress: 10.0.0.9}
  quiet:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, TargetUserName: WS1$,
       IpAddress: 10.0.0.9}
    - {Channel: Security, EventID: 4625, Computer: dc1.example, TargetUserName: kim, LogonType: 10,
       Status: '0xc000006e', SubStatus: '0xc0000071'}
    - {Channel: Security, EventID: 4625, Computer: dc1.example, TargetUserName: kim, LogonType: 10,
       Status: '0xc0000133', SubStatus: '0x0'}
- rule: Windows password spraying
  fires:
    - - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: a}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: b}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: c}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: d}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: e}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: f}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: g}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: h}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: i}
      - {Channel: Security, EventID: 4625, Computer: fs1.example, IpAddress: 10.0.0.9,
         WorkstationName: X, TargetUserName: j}
  quiet:
    - - {times: 9, record: {Channel: Security, EventID: 4625, Computer: fs1.example,
         TargetUserName: lee, IpAddress: 10.0.0.9, WorkstationName: X}}
- rule: Windows brute force against one account
  fires:
    - - {times: 25, record: {Channel: Security, EventID: 4625, Computer: fs1.example,
         TargetUserName: lee, IpAddress: '-'}}
  quiet:
    - - {times: 6, record: {Channel: Security, EventID: 4625, Computer: fs1.example,
         TargetUserName: lee, IpAddress: '-'}}
- rule: NTLM authentication failure
  fires:
    - {Channel: Security, EventID: 4776, Computer: fs1.example, TargetUserName: lee,
       Workstation: WS1, Status: '0xc000006a'}
  quiet:
    - {Channel: Security, EventID: 4776, Computer: fs1.example, TargetUserName: lee,
       Workstation: WS1, Status: '0x0'}
- rule: NTLM authentication failure of a user account
  fires:
    - {Channel: Security, EventID: 4776, Computer: dc1.example, Status: '0xc000006a',
       Workstation: WS9, TargetUserName: kim}
  quiet:
    - {Channel: Security, EventID: 4776, Computer: dc1.example, Status: '0xc000006a',
       Workstation: WS9, TargetUserName: WS9$}
- rule: NTLM password spraying
  fires:
    - - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: a}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: b}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: c}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: d}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: e}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: f}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: g}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: h}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: i}
      - {Channel: Security, EventID: 4776, Computer: fs1.example, Workstation: X,
         Status: '0xc000006a', TargetUserName: j}
  quiet:
    - - {times: 9, record: {Channel: Security, EventID: 4776, Computer: fs1.example,
         TargetUserName: lee, Workstation: X, Status: '0xc000006a'}}
- rule: NTLM brute force against one account
  fires:
    - - {times: 30, record: {Channel: Security, EventID: 4776, Computer: fs1.example,
         TargetUserName: lee, Workstation: X, Status: '0xc000006a'}}
  quiet:
    - - {times: 9, record: {Channel: Security, EventID: 4776, Computer: fs1.example,
         TargetUserName: lee, Workstation: X, Status: '0xc000006a'}}
    - - times: 30
        record: {Channel: Security, EventID: 4776, Computer: dc1.example, Status: '0xc000006a',
                 Workstation: WS9, TargetUserName: WS9$}
- rule: NTLM authentication for an unknown account
  fires:
    - {Channel: Security, EventID: 4776, Computer: fs1.example, TargetUserName: nobody,
       Workstation: WS1, Status: '0xc0000064'}
  quiet:
    - {Channel: Security, EventID: 4776, Computer: fs1.example, TargetUserName: lee,
       Workstation: WS1, Status: '0xc000006a'}
    - {Channel: Security, EventID: 4776, Computer: fs1.example, TargetUserName: WS9$,
       Workstation: WS1, Status: '0xc0000064'}
- rule: NTLM user enumeration
  fires:
    - - {times: 10, record: {Channel: Security, EventID: 4776, Computer: fs1.example,
         TargetUserName: nobody, Workstation: X, Status: '0xc0000064'}}
  quiet:
    - - {times: 3, record: {Channel: Security, EventID: 4776, Computer: fs1.example,
         TargetUserName: nobody, Workstation: X, Status: '0xc0000064'}}
- rule: Account locked out
  fires:
    - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4767, Computer: fs1.example, TargetUserName: lee}
- rule: Mass account lockout
  fires:
    - - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: a}
      - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: b}
      - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: c}
      - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: d}
      - {Channel: Security, EventID: 4740, Computer: fs1.example, TargetUserName: e}
  quiet:
    - - {times: 5, record: {Channel: Security, EventID: 4740, Computer: fs1.example,
         TargetUserName: lee}}
- rule: Process started with another user's credentials (runas)
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, SubjectUserName: kim,
       TargetUserName: lee, LogonType: 2, LogonProcessName: seclogo}
    - {Channel: Security, EventID: 4648, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104, ProcessName: 'C:\Windows\System32\svchost.exe',
       TargetServerName: localhost, IpAddress: '::1', TargetUserName: admin}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, SubjectUserName: WS1$,
       TargetUserName: lee, LogonType: 2, LogonProcessName: 'User32 '}
    - {Channel: Security, EventID: 4648, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104, ProcessName: 'C:\Windows\System32\svchost.exe',
       TargetServerName: localhost, IpAddress: '::1', TargetUserName: kim}
- rule: Possible pass-the-hash (logon type 9)
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, SubjectUserName: kim,
       TargetUserName: kim, LogonType: 9, LogonProcessName: seclogo}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, SubjectUserName: kim,
       TargetUserName: kim, LogonType: 9, LogonProcessName: 'Advapi  '}
- rule: Possible pass-the-hash over RDP (Restricted Admin mode)
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       RestrictedAdminMode: '%%1842'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       RestrictedAdminMode: '%%1843'}
- rule: Outbound RDP connection
  fires:
    - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
       Computer: ws1.example, Name: Server Name, Value: fs1}
  quiet:
    - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1026,
       Computer: ws1.example}
- rule: Outbound RDP connections to many hosts
  fires:
    - - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: a}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: b}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: c}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: d}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: e}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1024,
         Computer: ws1.example, Name: Server Name, Value: f}
  quiet:
    - - {times: 9, record: {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational,
         EventID: 1024, Computer: ws1.example, Name: Server Name, Value: fs1}}
- rule: Outbound RDP session established
  fires:
    - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
       Computer: dc1.example, Name: ServerAddress, Value: '10.0.0.8'}
  quiet:
    - {Channel: Security, EventID: 1102, Computer: dc1.example}
- rule: RDP logon through a tunnel
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       IpAddress: 127.0.0.1}
    - {Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational', EventID: 21,
       Computer: ws1.example, Address: '::%16777216'}
    - {Channel: 'Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational',
       EventID: 1149, Computer: ws1.example, Param3: '127.0.0.1'}
    - {Channel: Security, EventID: 4778, Computer: ws1.example, AccountName: kim,
       ClientAddress: '::ffff:127.0.0.1'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 10,
       IpAddress: 10.0.0.9}
    - {Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational', EventID: 21,
       Computer: ws1.example, Address: LOCAL}
- rule: Logon through WMI
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: lee, LogonType: 3,
       ProcessName: 'C:\Windows\System32\wbem\WmiPrvSE.exe'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserName: WS1$, LogonType: 3,
       ProcessName: 'C:\Windows\System32\wbem\WmiPrvSE.exe'}
- rule: Logon with explicit credentials
  fires:
    - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: kim,
       TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: WS1$,
       TargetUserName: lee}
- rule: Password spraying with explicit credentials
  fires:
    - - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: a}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: b}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: c}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: d}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: e}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: f}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: g}
      - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserSid: S-1,
         TargetUserName: h}
  quiet:
    - - {times: 9, record: {Channel: Security, EventID: 4648, Computer: fs1.example,
         SubjectUserSid: S-1, TargetUserName: lee}}
- rule: 'Potato privilege escalation: anonymous NTLM logon from loopback'
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserSid: S-1-5-7,
       LogonType: 3, AuthenticationPackageName: NTLM, IpAddress: 127.0.0.1}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, TargetUserSid: S-1-5-7,
       LogonType: 3, AuthenticationPackageName: NTLM, IpAddress: 10.0.0.9}
- rule: Logon from a host named after an attack tool (Kali, Parrot)
  fires:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, LogonType: 3, WorkstationName: kali,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4776, Computer: ws1.example, TargetUserName: kim,
       Workstation: kali, Status: '0x0'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: fs1.example, LogonType: 3, WorkstationName: WS1,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4776, Computer: ws1.example, TargetUserName: kim,
       Workstation: kali, Status: '0xc000006a'}
- rule: Failed logon from a host named after an attack tool (Kali, Parrot)
  fires:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, LogonType: 3, WorkstationName: kali,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4776, Computer: dc1.example, Workstation: kali,
       TargetUserName: lee}
  quiet:
    - {Channel: Security, EventID: 4625, Computer: fs1.example, LogonType: 3, WorkstationName: WS1,
       TargetUserName: lee}
    - {Channel: Security, EventID: 4776, Computer: ws1.example, TargetUserName: kim,
       Workstation: kali, Status: '0x0'}
- rule: SSH logon to Windows
  fires:
    - {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example, process: sshd,
       payload: Accepted password for lee from 10.0.0.9 port 50022 ssh2}
  quiet:
    - {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example, process: sshd,
       payload: Server listening on 0.0.0.0 port 22.}
- rule: Failed SSH logon to Windows
  fires:
    - {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example, process: sshd,
       payload: Failed password for lee from 10.0.0.9 port 50022 ssh2}
  quiet:
    - {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example, process: sshd,
       payload: Accepted password for lee from 10.0.0.9 port 50022 ssh2}
- rule: SSH brute force against Windows
  fires:
    - - {times: 10, record: {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example,
         process: sshd, payload: Failed password for lee from 10.0.0.9 port 50022 ssh2}}
  quiet:
    - - {times: 3, record: {Channel: OpenSSH/Operational, EventID: 4, Computer: fs1.example,
         process: sshd, payload: Failed password for lee from 10.0.0.9 port 50022 ssh2}}
- rule: SMB authentication failure
  fires:
    - {Channel: Microsoft-Windows-SMBServer/Security, EventID: 551, Computer: fs1.example,
       ClientName: \\10.0.0.9, Status: '0xc000006d'}
  quiet:
    - {Channel: Microsoft-Windows-SMBServer/Security, EventID: 1006, Computer: fs1.example}
- rule: SMB brute force
  fires:
    - - {times: 30, record: {Channel: Microsoft-Windows-SMBServer/Security, EventID: 551,
         Computer: fs1.example, ClientName: \\10.0.0.9}}
  quiet:
    - - {times: 9, record: {Channel: Microsoft-Windows-SMBServer/Security, EventID: 551,
         Computer: fs1.example, ClientName: \\10.0.0.9}}
- rule: 'Possible pass-the-hash: built-in Administrator used over NTLM'
  fires:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LogonType: 3,
       AuthenticationPackageName: NTLM, TargetUserSid: S-1-5-21-1-2-3-500}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LogonType: 3,
       AuthenticationPackageName: NTLM, TargetUserSid: S-1-5-21-1-2-3-1104}
- rule: Logon session created with other network credentials (make_token)
  fires:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, SubjectUserName: kim, LogonType: 9,
       LogonProcessName: Advapi, ProcessName: 'C:\Windows\System32\rundll32.exe'}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, SubjectUserName: kim, LogonType: 9,
       LogonProcessName: Advapi, ProcessName: 'C:\Windows\System32\svchost.exe'}
- rule: Command-line tool used another account's credentials
  fires:
    - {Channel: Security, EventID: 4648, Computer: ws1.example, SubjectUserName: kim,
       ProcessName: 'C:\Windows\System32\wbem\WMIC.exe', TargetUserName: admin}
  quiet:
    - {Channel: Security, EventID: 4648, Computer: ws1.example, SubjectUserName: kim,
       ProcessName: 'C:\Windows\System32\wbem\WMIC.exe', TargetUserName: kim}
- rule: NTLMv1 logon
  fires:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LmPackageName: NTLM V1,
       TargetUserSid: S-1-5-21-1-2-3-1104}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LmPackageName: NTLM V1,
       TargetUserSid: S-1-5-7}
- rule: RDP session from the internet (Terminal Services log)
  fires:
    - {Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational', EventID: 21,
       Computer: ws1.example, Address: '203.0.113.7'}
  quiet:
    - {Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational', EventID: 21,
       Computer: ws1.example, Address: '10.0.0.7'}
    - {Channel: 'Microsoft-Windows-TerminalServices-LocalSessionManager/Operational', EventID: 21,
       Computer: ws1.example, Address: LOCAL}
- rule: RDP logon or session from a public address
  fires:
    - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
       Computer: dc1.example, Address: '203.0.113.7'}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10, TargetUserName: kim,
       IpAddress: '203.0.113.7'}
  quiet:
    - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
       Computer: dc1.example, Address: '10.0.0.7'}
    - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10, TargetUserName: kim,
       IpAddress: '0.0.0.0'}
- rule: Outbound RDP after an RDP session from the internet
  fires:
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
         Computer: dc1.example, Name: ServerAddress, Value: '10.0.0.8'}
    - - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10,
         TargetUserName: kim, IpAddress: '203.0.113.7'}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
         Computer: dc1.example, Name: ServerAddress, Value: '10.0.0.8'}
  quiet:
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '10.0.0.7'}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
         Computer: dc1.example, Name: ServerAddress, Value: '10.0.0.8'}
    - - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
         Computer: dc1.example, Name: ServerAddress, Value: '10.0.0.8'}
      - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
      - {Channel: Microsoft-Windows-TerminalServices-RDPClient/Operational, EventID: 1102,
         Computer: ws2.example, Name: ServerAddress, Value: '10.0.0.8'}
- rule: Service installed other than by Windows or an installer
  fires:
    - {Channel: System, EventID: 7045, Computer: dc1.example,
       Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
       ImagePath: 'C:\Windows\System32\helper.exe'}
    - {Channel: Security, EventID: 4697, Computer: dc1.example, SubjectUserSid: S-1-5-21-1-2-3-500}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Tools\containerd.exe --address \\.\pipe\containerd'}
  quiet:
    - {Channel: System, EventID: 7045, Computer: dc1.example,
       Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
       ImagePath: '"C:\Program Files\Backup\agent.exe"'}
    - {Channel: System, EventID: 7045, Computer: dc1.example,
       Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
       ImagePath: 'cmd.exe /c echo a > \\.\pipe\a'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'cmd.exe /c echo a > \\.\pipe\a'}
- rule: Service installed after an RDP session from the internet
  fires:
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
      - {Channel: System, EventID: 7045, Computer: dc1.example,
         Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
         ImagePath: 'C:\Windows\System32\helper.exe'}
    - - {Channel: Security, EventID: 4624, Computer: dc1.example, LogonType: 10,
         TargetUserName: kim, IpAddress: '203.0.113.7'}
      - {Channel: System, EventID: 7045, Computer: dc1.example,
         Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
         ImagePath: 'C:\Windows\System32\helper.exe'}
  quiet:
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '10.0.0.7'}
      - {Channel: System, EventID: 7045, Computer: dc1.example,
         Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
         ImagePath: 'C:\Windows\System32\helper.exe'}
    - - {Channel: System, EventID: 7045, Computer: dc1.example,
         Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
         ImagePath: 'C:\Windows\System32\helper.exe'}
      - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
    - - {Channel: Microsoft-Windows-TerminalServices-LocalSessionManager/Operational, EventID: 21,
         Computer: dc1.example, Address: '203.0.113.7'}
      - {Channel: System, EventID: 7045, Computer: ws2.example,
         Provider_Name: 'Service Control Manager', Security_UserID: S-1-5-18,
         ImagePath: 'C:\Windows\System32\helper.exe'}
- rule: RDP logon with the built-in Administrator
  fires:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LogonType: 10,
       TargetUserSid: S-1-5-21-1-2-3-500}
    - {Channel: 'Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational',
       EventID: 1149, Computer: ws1.example, Param1: Administrateur}
  quiet:
    - {Channel: Security, EventID: 4624, Computer: ws1.example, LogonType: 10,
       TargetUserSid: S-1-5-21-1-2-3-1104}
- rule: RDP session connected or disconnected
  fires:
    - {Channel: Security, EventID: 4778, Computer: ws1.example, SessionName: 'RDP-Tcp#3',
       ClientName: WS7, ClientAddress: '10.0.0.7', AccountName: kim}
  quiet:
    - {Channel: Security, EventID: 4778, Computer: ws1.example, SessionName: Console}
- rule: 'Possible RDP hijacking: one connection moved between sessions'
  fires:
    - - {Channel: Security, EventID: 4779, Computer: ws1.example, SessionName: 'RDP-Tcp#3',
         ClientName: WS7, ClientAddress: '10.0.0.7', AccountName: kim}
      - {Channel: Security, EventID: 4778, Computer: ws1.example, SessionName: 'RDP-Tcp#3',
         ClientName: WS7, ClientAddress: '10.0.0.7', AccountName: lee}
  quiet:
    - - {Channel: Security, EventID: 4779, Computer: ws1.example, SessionName: 'RDP-Tcp#3',
         ClientName: WS7, ClientAddress: '10.0.0.7', AccountName: kim}
      - {Channel: Security, EventID: 4778, Computer: ws1.example, SessionName: 'RDP-Tcp#3',
         ClientName: WS7, ClientAddress: '10.0.0.7', AccountName: kim}
