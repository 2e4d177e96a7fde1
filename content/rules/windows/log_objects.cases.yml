- rule: Accessibility binary opened for writing (sticky keys backdoor)
  fires:
    - {Channel: Security, EventID: 4656, Computer: fs1.example, ObjectType: File,
       ObjectName: 'C:\Windows\System32\sethc.exe', AccessList: '%%1538 %%4417 %%4418',
       ProcessName: 'C:\Windows\System32\cmd.exe'}
    - {Channel: Security, EventID: 4656, Computer: fs1.example, ObjectType: File,
       ObjectName: 'C:\Windows\System32\sethc.exe', AccessList: '%%1538 %%4417 %%4418',
       ProcessName: 'C:\Users\Public\TrustedInstaller.exe'}
  quiet:
    - {Channel: Security, EventID: 4656, Computer: fs1.example, ObjectType: File,
       ObjectName: 'C:\Windows\System32\sethc.exe', AccessList: '%%1538 %%4416',
       ProcessName: 'C:\Windows\explorer.exe'}
- rule: Run key modified (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows\CurrentVersion\Run,
       ObjectValueName: x, NewValue: 'C:\x\a.exe'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\x, ObjectValueName: x, NewValue: 'C:\x\a.exe'}
- rule: Image File Execution Options debugger set (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution Options\sethc.exe,
       ObjectValueName: Debugger, NewValue: cmd.exe}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution Options\a.exe,
       ObjectValueName: GlobalFlag, NewValue: '0'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File
         Execution Options\a.exe',
       ObjectValueName: Debugger, NewValue: '-', OperationType: '%%1906'}
- rule: Winlogon shell or userinit changed (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon,
       ObjectValueName: Userinit, NewValue: 'userinit.exe,a.exe'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon,
       ObjectValueName: LastUsedUsername, NewValue: lee}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon',
       ObjectValueName: Shell, NewValue: explorer.exe}
- rule: LSA package added (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Lsa,
       ObjectValueName: Security Packages, NewValue: mimilib}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Lsa, ObjectValueName: LsaPid,
       NewValue: '700'}
- rule: Credential protection weakened (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\SecurityProviders\WDigest,
       ObjectValueName: UseLogonCredential, NewValue: '1'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Lsa', ObjectValueName: RunAsPPL,
       NewValue: '0'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\x, ObjectValueName: x, NewValue: '1'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System',
       ObjectValueName: LocalAccountTokenFilterPolicy, NewValue: '1'}
- rule: Remote UAC disabled (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System',
       ObjectValueName: LocalAccountTokenFilterPolicy, NewValue: '1'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Lsa', ObjectValueName: RunAsPPL,
       NewValue: '0'}
- rule: Account hidden from the logon screen (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\SpecialAccounts\UserList,
       ObjectValueName: lee, NewValue: '0'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\x, ObjectValueName: lee, NewValue: '0'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Winlogon\SpecialAccounts\UserList',
       ObjectValueName: kim, NewValue: '-', OperationType: '%%1906'}
- rule: RDP or session shadowing enabled (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Terminal Server,
       ObjectValueName: fDenyTSConnections, NewValue: '0'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Control\Terminal Server,
       ObjectValueName: fDenyTSConnections, NewValue: '1'}
- rule: Service binary changed (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\x, ObjectValueName: ImagePath,
       NewValue: a.exe, ProcessName: 'C:\Windows\System32\reg.exe'}
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: '\REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\x', ObjectValueName: ImagePath,
       NewValue: a.exe, ProcessName: 'C:\Users\Public\services.exe'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\x, ObjectValueName: ImagePath,
       NewValue: a.exe, ProcessName: 'C:\Windows\System32\services.exe'}
- rule: AppInit, AppCert or similar DLL registered (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\Microsoft\Netsh, ObjectValueName: x, NewValue: a.dll}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SOFTWARE\x, ObjectValueName: x, NewValue: a.dll}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows',
       ObjectValueName: AppInit_DLLs, NewValue: ''}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\USER\S-1-5-21-1-2-3-1001\Control Panel\Desktop',
       ObjectValueName: SCRNSAVE.EXE, NewValue: 'C:\Windows\system32\scrnsave.scr'}
- rule: Port proxy configured (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\PortProxy\v4tov4\tcp,
       ObjectValueName: 0.0.0.0/8080, NewValue: 10.0.0.9/3389}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: fs1.example,
       ObjectName: \REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\Tcpip, ObjectValueName: x,
       NewValue: '0'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example,
       ObjectName: '\REGISTRY\MACHINE\SYSTEM\ControlSet001\Services\PortProxy\v4tov4\tcp',
       ObjectValueName: '*/80', NewValue: '-', OperationType: '%%1906'}
- rule: Hosts file written (file event 4663)
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Windows\System32\drivers\etc\hosts', AccessList: '%%4417',
       ProcessName: 'C:\Windows\notepad.exe'}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Windows\System32\drivers\etc\hosts', AccessList: '%%4416',
       ProcessName: 'C:\Windows\notepad.exe'}
- rule: File or registry key permissions changed by a user
  fires:
    - {Channel: Security, EventID: 4670, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\x', ProcessName: 'C:\Windows\System32\icacls.exe'}
    - {Channel: Security, EventID: 4670, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\x', ProcessName: 'C:\Users\Public\msiexec.exe'}
    - {Channel: Security, EventID: 4670, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\x', ProcessName: 'C:\Users\Public\setup.exe'}
  quiet:
    - {Channel: Security, EventID: 4670, Computer: fs1.example, SubjectUserName: WS1$,
       ObjectType: Token, ProcessName: 'C:\Windows\System32\svchost.exe'}
- rule: Windows privilege (user right) granted to an account
  fires:
    - {Channel: Security, EventID: 4704, Computer: fs1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-1101, PrivilegeList: SeDebugPrivilege}
  quiet:
    - {Channel: Security, EventID: 4705, Computer: fs1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-1101, PrivilegeList: SeDebugPrivilege}
- rule: Sensitive Windows privilege (user right) granted to an account
  fires:
    - {Channel: Security, EventID: 4704, Computer: fs1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-1101, PrivilegeList: SeDebugPrivilege}
  quiet:
    - {Channel: Security, EventID: 4704, Computer: fs1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-1101, PrivilegeList: SeCreateSymbolicLinkPrivilege}
- rule: Logon right granted to an account
  fires:
    - {Channel: Security, EventID: 4717, Computer: fs1.example, SubjectUserName: kim,
       TargetSid: S-1-5-21-1-2-3-1101, AccessGranted: SeServiceLogonRight}
    - {Channel: Security, EventID: 4718, Computer: ws1.example, SubjectUserName: kim,
       AccessRemoved: SeDenyRemoteInteractiveLogonRight}
  quiet:
    - {Channel: Security, EventID: 4717, Computer: fs1.example, SubjectUserName: WS1$,
       TargetSid: S-1-5-21-1-2-3-1101, AccessGranted: SeServiceLogonRight}
- rule: Sensitive privilege used by a program in a user-writable directory
  fires:
    - {Channel: Security, EventID: 4673, Computer: fs1.example, SubjectUserName: lee,
       PrivilegeList: SeDebugPrivilege, ProcessName: 'C:\Users\Public\a.exe'}
    - {Channel: Security, EventID: 4703, Computer: ws1.example, SubjectUserName: kim,
       EnabledPrivilegeList: SeDebugPrivilege, ProcessName: 'C:\Users\Public\a.exe'}
    - {Channel: Security, EventID: 4673, Computer: ws1.example, PrivilegeList: SeTcbPrivilege,
       ProcessName: 'C:\Windows\Temp\m.exe'}
  quiet:
    - {Channel: Security, EventID: 4673, Computer: fs1.example, SubjectUserName: lee,
       PrivilegeList: SeDebugPrivilege, ProcessName: 'C:\Windows\System32\Taskmgr.exe'}
    - {Channel: Security, EventID: 4673, Computer: ws1.example, PrivilegeList: SeTcbPrivilege,
       ProcessName: 'C:\Users\kim\AppData\Local\Temp\is-4F2K1.tmp\setup.tmp'}
- rule: Sensitive privilege used by an unpacked program
  fires:
    - {Channel: Security, EventID: 4673, Computer: ws1.example, PrivilegeList: SeTcbPrivilege,
       ProcessName: 'C:\Users\kim\AppData\Local\Temp\is-4F2K1.tmp\setup.tmp'}
  quiet:
    - {Channel: Security, EventID: 4673, Computer: ws1.example, PrivilegeList: SeTcbPrivilege,
       ProcessName: 'C:\Windows\Temp\m.exe'}
- rule: Service opened to change its permissions
  fires:
    - {Channel: Security, EventID: 4674, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SERVICE OBJECT, AccessMask: '%%1539'}
    - {Channel: Security, EventID: 4674, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: 'SERVICE OBJECT', AccessMask: '262144'}
  quiet:
    - {Channel: Security, EventID: 4674, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: SERVICE OBJECT, AccessMask: '%%1538'}
    - {Channel: Security, EventID: 4674, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: 'SERVICE OBJECT', AccessMask: '131072'}
- rule: SYSTEM process started from a user's session
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104, NewProcessName: 'C:\Windows\System32\cmd.exe',
       TargetLogonId: '0x3e7'}
  quiet:
    - {Channel: Security, EventID: 4688, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104, NewProcessName: 'C:\Windows\System32\cmd.exe',
       TargetLogonId: '0x0'}
