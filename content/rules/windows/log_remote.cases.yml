- rule: Administrative share accessed
  fires:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\ADMIN$', IpAddress: 10.0.0.9}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\ADMIN$', RelativeTargetName: a.exe}
  quiet:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', IpAddress: 10.0.0.9}
    - {Channel: Security, EventID: 5140, Computer: fs1.example, SubjectUserName: WS1$,
       ShareName: '\\*\ADMIN$', IpAddress: 10.0.0.9}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\Data', RelativeTargetName: a.docx}
- rule: Administrative share access denied
  fires:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, Keywords: '0x8010000000000000',
       SubjectUserName: lee, ShareName: '\\*\ADMIN$'}
  quiet:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, Keywords: '0x8020000000000000',
       SubjectUserName: lee, ShareName: '\\*\ADMIN$'}
- rule: Network share accessed
  fires:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\public'}
  quiet:
    - {Channel: Security, EventID: 5140, Computer: fs1.example, SubjectUserName: WS1$,
       ShareName: '\\*\SYSVOL'}
- rule: 'Share enumeration: one account accessed shares on many hosts'
  fires:
    - - {Channel: Security, EventID: 5140, Computer: a, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: b, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: c, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: d, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: e, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: f, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: g, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: h, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: i, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: j, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: k, IpAddress: 10.0.0.9, SubjectUserName: lee}
      - {Channel: Security, EventID: 5140, Computer: l, IpAddress: 10.0.0.9, SubjectUserName: lee}
  quiet:
    - - {times: 20, record: {Channel: Security, EventID: 5140, Computer: fs1.example,
         IpAddress: 10.0.0.9, SubjectUserName: lee}}
- rule: Remote access to the SAMR pipe
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: samr}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: Remote access to the SRVSVC pipe
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: srvsvc}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: BloodHound-style account and session enumeration
  fires:
    - - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
         IpAddress: 10.0.0.9, ShareName: '\\*\IPC$', RelativeTargetName: samr}
      - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
         IpAddress: 10.0.0.9, ShareName: '\\*\IPC$', RelativeTargetName: srvsvc}
  quiet:
    - - {times: 5, record: {Channel: Security, EventID: 5145, Computer: fs1.example,
         SubjectUserName: lee, IpAddress: 10.0.0.9, ShareName: '\\*\IPC$',
         RelativeTargetName: srvsvc}}
- rule: Remote access to the Service Control Manager
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: svcctl}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: Burst of remote Service Control Manager access
  fires:
    - - {times: 40, record: {Channel: Security, EventID: 5145, Computer: fs1.example,
         SubjectUserName: lee, ShareName: '\\*\IPC$', RelativeTargetName: svcctl}}
  quiet:
    - - {times: 10, record: {Channel: Security, EventID: 5145, Computer: fs1.example,
         SubjectUserName: lee, ShareName: '\\*\IPC$', RelativeTargetName: svcctl}}
- rule: Remote access to the Task Scheduler
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: atsvc}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: Remote registry access
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: winreg}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: PetitPotam-style coerced authentication
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserSid: S-1-5-7,
       ShareName: '\\*\IPC$', RelativeTargetName: lsarpc}
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserSid: S-1-5-21-1-2-3-1101,
       ShareName: '\\*\IPC$', RelativeTargetName: efsrpc}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, ShareName: '\\*\IPC$',
       SubjectUserSid: S-1-5-7, RelativeTargetName: efsrpc}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserSid: S-1-5-21-1-2-3-1101,
       ShareName: '\\*\IPC$', RelativeTargetName: lsarpc}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, ShareName: '\\*\IPC$',
       SubjectUserSid: S-1-5-7, RelativeTargetName: NETLOGON}
- rule: Anonymous access to the Netlogon or SAMR pipe
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, ShareName: '\\*\IPC$',
       SubjectUserSid: S-1-5-7, RelativeTargetName: NETLOGON}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, ShareName: '\\*\IPC$',
       SubjectUserSid: S-1-5-7, RelativeTargetName: efsrpc}
- rule: PsExec-style named pipe accessed
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: PSEXESVC-WS1-4711-stdin}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: update-WS2-4312-stdin}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: wkssvc}
- rule: C2 framework named pipe accessed over SMB
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: MSSE-1234-server}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\IPC$', RelativeTargetName: svcctl}
- rule: Impacket command output on an administrative share
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\ADMIN$', RelativeTargetName: __1766361600.12}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\ADMIN$', RelativeTargetName: notes.txt}
- rule: Impacket secretsdump hive retrieval
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\ADMIN$', RelativeTargetName: SYSTEM32\kQzTwLpe.tmp}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\ADMIN$', RelativeTargetName: SYSTEM32\drivers\etc\hosts}
- rule: NTDS.dit, registry hive or LSASS dump accessed over SMB
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\C$', RelativeTargetName: Windows\NTDS\ntds.dit}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: 'Temp\sam.save'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\C$', RelativeTargetName: Windows\win.ini}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\Data', RelativeTargetName: security.docx}
- rule: Saved user credentials accessed over SMB
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: Users\lee\AppData\Local\Microsoft\Credentials}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$',
       RelativeTargetName: 'Users\ann\AppData\Roaming\FileZilla\sitemanager.xml'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: Users\lee\Desktop}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\profiles$',
       RelativeTargetName: 'kim.V6\AppData\Roaming\Microsoft\Crypto\RSA', AccessList: '%%4416'}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\home$', RelativeTargetName: 'kim\passwords.kdbx', AccessList: '%%4416'}
- rule: Executable written to an administrative share
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\ADMIN$', RelativeTargetName: a.exe, AccessList: '%%4417 %%4418'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\ADMIN$', RelativeTargetName: a.exe, AccessList: '%%4416'}
- rule: Group Policy Preferences file accessed on SYSVOL
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\SYSVOL',
       RelativeTargetName: 'example\Policies\{1}\MACHINE\Preferences\Groups\Groups.xml'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: WS1$,
       ShareName: '\\*\SYSVOL',
       RelativeTargetName: 'example\Policies\{1}\MACHINE\Preferences\Groups\Groups.xml'}
- rule: Group Policy task or script written to SYSVOL
  fires:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\SYSVOL', AccessList: '%%4417',
       RelativeTargetName: 'example\Policies\{1}\MACHINE\Preferences\ScheduledTasks\ScheduledTasks.xml'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: fs1.example, SubjectUserName: lee,
       ShareName: '\\*\SYSVOL', AccessList: '%%4416',
       RelativeTargetName: 'example\Policies\{1}\MACHINE\Preferences\ScheduledTasks\ScheduledTasks.xml'}
- rule: Network share created
  fires:
    - {Channel: Security, EventID: 5142, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\tools', ShareLocalPath: 'C:\tools'}
  quiet:
    - {Channel: Security, EventID: 5142, Computer: fs1.example, SubjectUserName: WS1$,
       ShareName: '\\*\ADMIN$', ShareLocalPath: 'C:\Windows'}
- rule: Network share deleted
  fires:
    - {Channel: Security, EventID: 5144, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\tools', ShareLocalPath: 'C:\tools'}
  quiet:
    - {Channel: Security, EventID: 5144, Computer: fs1.example, SubjectUserName: WS1$,
       ShareName: '\\*\tools', ShareLocalPath: 'C:\tools'}
- rule: Network share permissions changed
  fires:
    - {Channel: Security, EventID: 5143, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\tools', OldSD: 'D:(A;;0x1200a9;;;WD)', NewSD: 'D:(A;;FA;;;WD)'}
  quiet:
    - {Channel: Security, EventID: 5143, Computer: fs1.example, SubjectUserName: kim,
       ShareName: '\\*\tools', OldSD: 'D:(A;;FA;;;WD)', NewSD: 'D:(A;;FA;;;WD)'}
- rule: NTLM authentication sent to an internet host
  fires:
    - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: lee,
       ProcessId: '0x4', TargetServerName: files.example.net, IpAddress: 203.0.113.7}
  quiet:
    - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: lee,
       ProcessId: '0x4', TargetServerName: fs1.example, IpAddress: 10.0.0.9}
- rule: Connection to a shared printer added
  fires:
    - {Channel: Security, EventID: 6416, Computer: fs1.example, DeviceId: 'SWD\PRINTENUM\{1}',
       DeviceDescription: \\print.example\Second floor}
  quiet:
    - {Channel: Security, EventID: 6416, Computer: fs1.example, DeviceId: 'SWD\PRINTENUM\{1}',
       DeviceDescription: Print to file}
- rule: Printer added from a print server on the internet
  fires:
    - - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: lee,
         ProcessId: '0x4', TargetServerName: print.example.net, IpAddress: 203.0.113.7}
      - {Channel: Security, EventID: 6416, Computer: fs1.example, DeviceId: 'SWD\PRINTENUM\{1}',
         DeviceDescription: \\print.example.net\Good printer}
  quiet:
    - - {Channel: Security, EventID: 4648, Computer: fs1.example, SubjectUserName: lee,
         ProcessId: '0x4', TargetServerName: print.example.net, IpAddress: 203.0.113.7}
- rule: RDP session shadowing
  fires:
    - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
       EventID: 20503, Computer: fs1.example, Param1: EXAMPLE\kim, Param2: EXAMPLE\lee}
  quiet:
    - {Channel: Microsoft-Windows-TerminalServices-RemoteConnectionManager/Operational,
       EventID: 1149, Computer: fs1.example, Param1: lee}
- rule: Inbound WinRM shell
  fires:
    - {Channel: Microsoft-Windows-WinRM/Operational, EventID: 91, Computer: fs1.example,
       resourceUri: 'http://schemas.microsoft.com/powershell/Microsoft.PowerShell'}
    - {Channel: 'Microsoft-Windows-WinRM/Operational', EventID: 81, Computer: ws1.example,
       operationName: CreateShell}
  quiet:
    - {Channel: Microsoft-Windows-WinRM/Operational, EventID: 142, Computer: fs1.example}
    - {Channel: 'Microsoft-Windows-WinRM/Operational', EventID: 81, Computer: ws1.example,
       operationName: Enumeration}
- rule: Outbound WinRM session
  fires:
    - {Channel: Microsoft-Windows-WinRM/Operational, EventID: 6, Computer: fs1.example,
       connection: 'fs2.example/wsman?PSVersion=5.1'}
    - {Channel: Microsoft-Windows-WinRM/Operational, EventID: 6, Computer: fs1.example,
       connection: 'srv1/wsman?localhost'}
  quiet:
    - {Channel: Microsoft-Windows-WinRM/Operational, EventID: 6, Computer: fs1.example,
       connection: 'localhost/wsman?PSVersion=5.1'}
- rule: Service executed through a PsExec-style pipe
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: PSEXESVC-WS2-4312-stdin}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: srvsvc}
- rule: Remote access to a pipe used for coerced authentication
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: FssagentRpc}
    - {Channel: Security, EventID: 5145, Computer: dc1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: spoolss}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: spoolss}
- rule: Remote enumeration of logged-on users
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: LSM_API_service}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: spoolss}
- rule: File written to a Startup folder over SMB
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$',
       RelativeTargetName: 'ProgramData\Microsoft\Windows\Start Menu\Programs\Startup\a.bat',
       AccessList: '%%4417'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$',
       RelativeTargetName: 'ProgramData\Microsoft\Windows\Start Menu\Programs\Startup\a.bat',
       AccessList: '%%4416'}
- rule: Web page written to a web server through an administrative share
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: 'inetpub\wwwroot\a.aspx', AccessList: '%%4417'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: 'inetpub\wwwroot\a.aspx', AccessList: '%%4416'}
- rule: Impacket smbexec service
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: '__output'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: a,
       ImagePath: '%COMSPEC% /Q /c echo dir ^> out.txt > a.bat & a.bat'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\C$', RelativeTargetName: output.txt}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: a, ImagePath: 'C:\Tools\start.bat'}
- rule: 'Share enumeration: one account accessed many shares on a host'
  fires:
    - - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share1'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share2'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share3'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share4'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share5'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share6'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share7'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share8'}
  quiet:
    - - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share1'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share2'}
      - {Channel: Security, EventID: 5140, Computer: ws1.example, SubjectUserName: kim,
         IpAddress: '10.0.0.7', ShareName: '\\*\Share3'}
- rule: Named pipe accessed over SMB
  fires:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: pipe1, IpAddress: '10.0.0.7'}
  quiet:
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\Data', RelativeTargetName: a.docx}
    - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
       ShareName: '\\*\IPC$', RelativeTargetName: PSEXESVC-WS7-4120-stdout, AccessList: '%%4416'}
- rule: Named pipe scan over SMB
  fires:
    - - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe1, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe2, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe3, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe4, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe5, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe6, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe7, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe8, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe9, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe10, IpAddress: '10.0.0.7'}
  quiet:
    - - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe1, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe2, IpAddress: '10.0.0.7'}
      - {Channel: Security, EventID: 5145, Computer: ws1.example, SubjectUserName: kim,
         ShareName: '\\*\IPC$', RelativeTargetName: pipe3, IpAddress: '10.0.0.7'}
