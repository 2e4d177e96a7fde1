- rule: Service created from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\sc.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  create a binPath="a.exe" '}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\sc.exe',
       ParentProcessName: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'sc  create a binPath="a.exe" '}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: sc query a}
- rule: Service configured to run a shell or user-writable program
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc create a binPath= "cmd /c C:\a.bat"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc create a binPath= "C:\Program Files\App\a.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c sc create a binPath= "C:\Program Files\App\a.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell New-Service a -BinaryPathName C:\App\a.exe'}
- rule: Service binary path or failure command changed from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\sc.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  config a binPath= "C:\windows\system32\b.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  failure W32Time command= "\"c:\a.exe\""'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg  add "HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Services\a" /v
         ImagePath /t REG_SZ /d "C:\a.exe"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc config a start= auto'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc failure a reset= 86400 actions= restart/60000'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell (Get-CimInstance Win32_Service).PathName'}
- rule: Service permissions changed
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\sc.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  sdset a "D:(A;;CCLCSWRPWPDTLOCRRC;;;SY)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg  add "HKEY_LOCAL_MACHINE\SYSTEM\CurrentControlSet\Services\a\Security" /v
         Security /t REG_BINARY /d fe34'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\msiexec.exe',
       CommandLine: 'sc sdset a D:(D;;DCLCWPDTSD;;;IU)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: sc sdshow a}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\msiexec.exe',
       CommandLine: 'sc sdset a D:(A;;CCLCSWRPWPDTLOCRRC;;;SY)'}
- rule: Service registry entry points to a shell or suspicious path
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: '%COMSPEC% /Q /c echo whoami'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: '%COMSPEC% /Q /c echo whoami MpKsl'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: '\??\C:\Users\Public\mpksl.sys'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\FailureCommand',
       Details: '"C:\Program Files\PowerShell\7\pwsh.exe" -enc AAAA'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: 'C:\Program Files\App\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath',
       Details: '\??\C:\Users\ann\AppData\Local\Temp\cpuz154\cpuz154_x64.sys'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\FailureCommand',
       Details: '"C:\Program Files\App\recover.exe" /restart'}
- rule: Service registry entry changed by a shell or script
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath', Details: 'C:\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\a\ImagePath', Details: 'C:\a.exe'}
- rule: Service Control Manager spawned a shell
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\cmd.exe',
       ParentProcessName: 'C:\Windows\System32\services.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'cmd.exe /c echo a > \\.\pipe\a'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\cmd.exe',
       ParentProcessName: 'C:\Windows\System32\services.exe',
       CommandLine: ' & rem C:\Program Files'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\rundll32.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'rundll32.exe C:\Users\ann\AppData\Local\Temp\a.dll,a /p:a'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\rundll32.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: rundll32.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'cmd.exe /c "C:\Program Files\App\run.bat"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\rundll32.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'C:\Windows\System32\rundll32.exe /d srrstr.dll,ExecuteScheduledSPPCreation'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\rundll32.exe',
       ParentProcessName: 'C:\Windows\System32\services.exe'}
- rule: Service Control Manager called a system library with rundll32
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\rundll32.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'rundll32.exe a.dll,Start'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\rundll32.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'rundll32.exe a.dll,Start'}
- rule: Scheduled task created from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily',
       ParentImage: 'C:\Users\Public\OneDriveSetup.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: schtasks /query}
- rule: Suspicious scheduled task created from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn a /tr "powershell -w hidden -c calc" /sc onlogon'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn a /tr "powershell -w hidden -c calc" /sc onlogon /tn
         OneDrive'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn "a /tr ''C:\Program Files\a" /sc daily /tr C:\Users\Public\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn Backup /tr "C:\Program Files\Backup\run.exe" /sc daily'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\msiexec.exe',
       CommandLine: 'schtasks /create /tn App /xml C:\Users\ann\AppData\Local\Temp\task.xml'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell -Command Register-ScheduledTask -TaskName App -Action $a'}
- rule: Scheduled task created or run on a remote host
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\schtasks.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks  /create /s srv2 /tn a /tr a.exe /sc daily & rem /s localhost'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: schtasks /query /s srv2}
- rule: Job scheduled with at.exe
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\at.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'at \\srv1 13:20 /interactive cmd'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\at.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: at}
- rule: Scheduled task hidden by deleting its registry values
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index',
       User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\system32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index',
       User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index'}
- rule: Scheduled task written directly to the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\SD',
       Details: Binary Data}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\Microsoft\Windows\UpdateOrchestrator\a\Id',
       Details: 'Binary Data'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index',
       Details: 'DWORD (0x00000003)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows
         NT\CurrentVersion\Schedule\TaskCache\Tree\a\Index', Details: 'DWORD (0x00000000)',
       User: 'NT AUTHORITY\SYSTEM'}
- rule: Scheduled task for security or recovery disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /Change /TN "\Microsoft\Windows\SystemRestore\SR" /disable'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: schtasks /delete /tn Backup /f}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /Change /TN "\Microsoft\Windows\Application Experience\Microsoft
         Compatibility Appraiser" /DISABLE'}
- rule: Task Scheduler ran a script from a user-writable directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wscript.exe',
       CommandLine: 'wscript C:\Users\ann\AppData\Roaming\a.vbs',
       ParentImage: 'C:\Windows\System32\svchost.exe',
       ParentCommandLine: 'C:\Windows\system32\svchost.exe -k netsvcs -p -s Schedule'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wscript.exe',
       CommandLine: 'wscript C:\Users\ann\AppData\Roaming\a.vbs OneDrive',
       ParentImage: 'C:\Windows\System32\svchost.exe',
       ParentCommandLine: 'C:\Windows\system32\svchost.exe -k netsvcs -p -s Schedule'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', CommandLine: 'cmd /c D:\Scripts\night.bat',
       ParentImage: 'C:\Windows\System32\svchost.exe',
       ParentCommandLine: 'C:\Windows\system32\svchost.exe -k netsvcs -p -s Schedule'}
- rule: Command line created a scheduled task that runs a shell or script
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn a /tr "powershell -File C:\Scripts\a.ps1" /sc daily'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\schtasks.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'schtasks /create /tn Backup /tr "C:\Program Files\Backup\run.exe" /sc daily'}
- rule: Service created or started on a remote host with sc.exe
  fires:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc \\fs1 start a'}
  quiet:
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc \\fs1 query a'}
