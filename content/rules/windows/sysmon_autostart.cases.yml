- rule: Time provider DLL registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\System32\w32time.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\w32tm.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\NtpClient\DllName',
       Details: 'C:\Windows\System32\w32time.dll'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\W32Time\TimeProviders\a\DllName',
       Details: 'C:\Users\Public\a.dll'}
- rule: Active Setup command registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe msiexec'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'msiexec /fu {2} /qn'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Active Setup\Installed Components\{1}\StubPath',
       Details: 'C:\Users\Public\a.exe', User: 'NT AUTHORITY\SYSTEM'}
- rule: LSA authentication package registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Authentication Packages',
       Details: 'Binary Data'}
- rule: LSASS extension DLL registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\WinSxS\amd64_servicingstack\TiWorker.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\NTDS\LsaDbExtPt',
       Details: 'C:\Users\Public\a.dll'}
- rule: Password filter DLL set in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Notification Packages',
       Details: 'Binary Data'}
- rule: Network provider DLL set in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\NetworkProvider\ProviderPath',
       Details: 'C:\Users\Public\a.dll'}
- rule: Print processor added through the spooler
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Environments\Windows x64\Print
         Processors\a\Driver', Details: a.dll}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Environments\Windows x64\Print
         Processors\a\Driver', Details: winprint.dll}
- rule: Office Test DLL registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Office
         test\Special\Perf\(Default)', Details: 'C:\Users\Public\a.dll'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Office\16.0\Common\Perf',
       Details: 'C:\Users\Public\a.dll'}
- rule: Terminal Services DLL replaced
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\TermService\Parameters\ServiceDll',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\TermService\Parameters\ServiceDll',
       Details: 'C:\Users\Public\System32\termsrv.dll'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\TermService\Parameters\ServiceDll',
       Details: '%SystemRoot%\System32\termsrv.dll'}
- rule: Application shim database registered
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\sdbinst.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\AppCompatFlags\InstalledSDB\{1}\DatabasePath',
       Details: 'C:\Windows\AppPatch\Custom\{1}.sdb', User: 'NT AUTHORITY\SYSTEM'}
- rule: Accessibility program hijacked in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Accessibility\ATs\a\StartExe', Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger',
       Details: 'C:\Users\Public\Program Files\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\services.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger',
       Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution Options\sethc.exe\Debugger',
       Details: cmd.exe, User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\app.exe\Debugger', Details: cmd.exe}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution Options\sethc.exe\Debugger',
       Details: cmd.exe, User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Tools\setup.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Accessibility\ATs\a\StartExe', Details: 'D:\Apps\Reader\reader.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger', Details: cmd.exe}
- rule: Handler of a common file type changed
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1 regedit.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Windows\System32\notepad.exe %1'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKCR\txtfile\shell\open\command\(Default)',
       Details: 'C:\Users\Public\a.exe %1'}
- rule: Control Panel item registered outside the program directories
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a',
       Details: 'C:\Users\Public\System32\a.cpl'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a',
       Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control Panel\Cpls\a',
       Details: 'C:\Users\Public\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Windows\System32\a.cpl'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control Panel\Cpls\a',
       Details: 'C:\Users\Public\a.dll', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1104\Software\Microsoft\Windows\CurrentVersion\Control
         Panel\Cpls\a', Details: 'C:\Users\Public\a.dll'}
