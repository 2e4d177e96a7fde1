- rule: NTLMv1 or SMBv1 enabled in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\LanmanServer\Parameters\SMB1',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000005)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\LmCompatibilityLevel',
       Details: 'DWORD (0x00000002)'}
- rule: Event log redirected or Sysmon rules replaced in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\EventLog\Security\File',
       Details: 'C:\Temp\a.evtx'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\EventLog\Security\File',
       Details: 'D:\Security.evtx'}
- rule: Driver signing policy changed in the registry
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\12000004\Element', Details: Windows}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\BCD00000000\Objects\{1}\Elements\16000049\Element',
       Details: 'Binary Data', User: 'NT AUTHORITY\SYSTEM'}
- rule: Hidden files concealed in Explorer by a script
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         "HKU\\S-1-5-21-1-2-3-1104\\Software\\Microsoft\\Windows\\CurrentVersion\\Explorer\\\
         Advanced\\Hidden",
       Details: 'DWORD (0x00000002)'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         "HKU\\S-1-5-21-1-2-3-1104\\Software\\Microsoft\\Windows\\CurrentVersion\\Explorer\\\
         Advanced\\Hidden",
       Details: 'DWORD (0x00000001)'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetObject:
         "HKU\\S-1-5-21-1-2-3-1104\\Software\\Microsoft\\Windows\\CurrentVersion\\Explorer\\\
         Advanced\\Hidden",
       Details: 'DWORD (0x00000002)'}
- rule: Ransom note set as the logon message
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System\LegalNoticeText',
       Details: 'Your files are encrypted'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System\LegalNoticeText',
       Details: 'Your files are encrypted. Pay bitcoin to our authorized agent.'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System\LegalNoticeText',
       Details: 'Authorized use only. Report ransomware.'}
- rule: Browser extension forced by a script
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Google\Chrome\ExtensionInstallForcelist\1',
       Details: abcdefgh}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Google\Chrome\ExtensionInstallForcelist\1',
       Details: abcdefgh}
- rule: Camera used by a script or a program in a public directory
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         "HKLM\\SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\CapabilityAccessManager\\\
         ConsentStore\\webcam\\NonPackaged\\C:#Users#Public#a.exe\\LastUsedTimeStart",
       Details: 'QWORD (0x01db0000-0x00000001)'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         "HKLM\\SOFTWARE\\Microsoft\\Windows\\CurrentVersion\\CapabilityAccessManager\\\
         ConsentStore\\webcam\\NonPackaged\\C:#Apps#meet.exe\\LastUsedTimeStart",
       Details: 'QWORD (0x01db0000-0x00000001)'}
- rule: Performance DLL of a service set to a user-writable path
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\Performance\Library',
       Details: 'C:\Users\Public\a.dll'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\Performance\Library',
       Details: 'C:\Windows\System32\a.dll'}
