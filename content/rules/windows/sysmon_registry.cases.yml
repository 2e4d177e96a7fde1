- rule: Authentication setting weakened in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\Parameters\LDAPServerIntegrity',
       Details: 'DWORD (0x00000001)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         "HKLM\\SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\Policies\\System\\CredSSP\\\
         Parameters\\AllowEncryptionOracle",
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\SecurityProviders\WDigest\UseLogonCredential',
       Details: 'DWORD (0x00000000)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LimitBlankPasswordUse',
       Details: 'DWORD (0x00000000)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\Parameters\LDAPServerIntegrity',
       Details: 'DWORD (0x00000002)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         "HKLM\\SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\Policies\\System\\CredSSP\\\
         Parameters\\AllowEncryptionOracle",
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\DsrmAdminLogonBehavior',
       Details: 'DWORD (0x00000002)'}
- rule: LSASS prepared for credential dumping in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\Windows Error
         Reporting\LocalDumps\app.exe\DumpType', Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\Windows Error
         Reporting\LocalDumps\lsass.exe\DumpType', Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\SilentProcessExit\lsass.exe\ReportingMode',
       Details: 'DWORD (0x00000001)'}
- rule: Crash dumps or debugging enabled for LSASS
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\Windows Error
         Reporting\LocalDumps\lsass.exe\DumpType', Details: 'DWORD (0x00000002)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\Windows Error
         Reporting\LocalDumps\app.exe\DumpType', Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\Windows Error
         Reporting\LocalDumps\lsass.exe\DumpType', Details: 'DWORD (0x00000002)'}
- rule: Local account added to the SAM registry hive
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\helper\(Default)',
       Details: Binary Data}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\Names\defaultuser0\(Default)',
       Details: Binary Data}
- rule: Local Administrators group changed in the SAM registry hive
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Builtin\Aliases\00000220\C', Details: Binary Data}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Builtin\Aliases\00000221\C', Details: Binary Data}
- rule: 'RID hijacking: account record edited outside LSASS'
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data',
       User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data',
       User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'D:\Windows\System32\lsass.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SAM\SAM\Domains\Account\Users\000001F5\F', Details: 'Binary Data'}
- rule: Boot or logon autostart entry outside the Run keys
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'C:\Users\Public\Program Files\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\AlternateShell',
       Details: 'C:\Program Files\App\setup.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Program Files\Antivirus\service.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session Manager\BootExecute',
       Details: 'Binary Data'}
- rule: Print monitor added through the spooler
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: a.dll}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: tcpmon.dll}
- rule: Remote execution service added to the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\PSEXESVC\ImagePath',
       Details: '%SystemRoot%\PSEXESVC.exe'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\Spooler\ImagePath',
       Details: spoolsv.exe}
- rule: Service registered with a program in an unusual directory
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: 'C:\Tools\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: 'C:\ProgramData\a\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: 'C:\a\a.exe C:\Windows\a'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: 'C:\Program Files\App\a.exe'}
- rule: Network share added to the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\LanmanServer\Shares\a',
       Details: Binary Data}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\LanmanServer\Parameters\Guid',
       Details: Binary Data}
- rule: Inbound firewall rule for remote access added to the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         "HKLM\\System\\CurrentControlSet\\Services\\SharedAccess\\Parameters\\FirewallPolicy\\\
         FirewallRules\\{1}",
       Details: 'v2.30|Action=Allow|Active=TRUE|Dir=In|LPort=3389|'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         "HKLM\\System\\CurrentControlSet\\Services\\SharedAccess\\Parameters\\FirewallPolicy\\\
         FirewallRules\\{1}",
       Details: 'v2.30|Action=Block|Active=TRUE|Dir=In|LPort=3389|'}
