- rule: Windows account created from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\net.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net  user bob secret /add'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: powershell New-LocalUser -Name bob}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user bob}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net use H: \\files\ann'}
- rule: Hidden Windows account created from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net user bob$ secret /add'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG  ADD "HKLM\Software\Microsoft\Windows
         NT\CurrentVersion\Winlogon\SpecialAccounts\Userlist" /v bob$ /t REG_DWORD /d 0'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user bob secret /add}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net localgroup Administrators EXAMPLE\sccm1$ /add'}
- rule: Hidden Windows account added to the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob$\(Default)',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob$\(Default)',
       Details: 'Binary Data', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob$\(Default)',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob$\(Default)',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob$\(Default)',
       Details: 'Binary Data'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\bob\(Default)',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\HomeGroupUser$\(Default)',
       Details: 'Binary Data'}
- rule: Account added to a privileged group from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net localgroup administrators bob /add}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       CommandLine: 'net groups "Domain Admins" bob /add /domain'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       CommandLine: 'net localgroup Администраторы helper /add'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       CommandLine: 'net localgroup Rendszergazdák helper /add'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       CommandLine: 'net localgroup Administratoren /add helper'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\powershell.exe',
       CommandLine: powershell Add-LocalGroupMember -SID S-1-5-32-544 -Member helper}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net localgroup administrators}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', CommandLine: 'net localgroup Пользователи helper /add'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\powershell.exe',
       CommandLine: powershell Add-LocalGroupMember -SID S-1-5-32-545 -Member helper}
- rule: Built-in account enabled or modified from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net user guest /active:yes'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic useraccount where name=''bob'' set passwordexpires=false'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', CommandLine: net user Администратор Winter2026}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user administrator}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', CommandLine: 'net user Администратор /domain'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net user administrator /domain'}
- rule: Account deletion, disabling or password reset from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user bob /delete}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net user bob N3w!pass'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user /domain}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user bob}
- rule: Active Directory manipulation from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Set-ADComputer a -PrincipalsAllowedToDelegateToAccount b$'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\setspn.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: setspn -A a/b c}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\setspn.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: setspn -L srv1}
- rule: DNS ServerLevelPluginDll configured with dnscmd
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\dnscmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'dnscmd dc1 /config /serverlevelplugindll \\a\b.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\dnscmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: dnscmd dc1 /info}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\dnscmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'dnscmd dc1 /info /serverlevelplugindll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\dnscmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'dnscmd dc1 /config /serverlevelplugindll'}
