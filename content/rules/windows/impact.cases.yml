- rule: Shadow copies or backups deleted
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic  shadowcopy delete /nointeractive'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\vssadmin.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: vssadmin.exe delete shadows /all /quiet}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbadmin.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: wbadmin delete catalog -quiet}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic  shadowcopy delete /nointeractive & rem /oldest'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\vssadmin.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: vssadmin list shadows}
- rule: Windows recovery disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit.exe /set {default} recoveryenabled no'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\ReAgentc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: reagentc.exe /disable}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: bcdedit /enum}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit /set {bootmgr} bootems yes'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit /deletevalue {current} safeboot'}
- rule: Boot configuration tampering
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit /set {current} safeboot network'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: bcdedit /enum all}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit /set hypervisorlaunchtype off'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\bcdedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'bcdedit /set {default} integrityservices enable'}
- rule: System Restore or backup disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows NT\SystemRestore\DisableSR',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\SYSTEM'}
- rule: Secure deletion or disk wipe on Windows
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cipher.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cipher.exe  /w:C:'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\sdelete64.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: sdelete64 -p 3 a.txt}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cipher.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cipher /e C:\Private'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\diskpart.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'diskpart /s C:\Setup\extend.txt'}
- rule: Disk formatted or partitioned from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\diskpart.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'diskpart /s C:\Setup\extend.txt'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-Volume | Format-Table'}
- rule: Bulk file deletion from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c del /s /f /q c:\*.VHD c:\*.bac c:\*.bak c:\*.wbcat'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c rd /s /q D:\build\out'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c del /q C:\Temp\*.log'}
- rule: Self-deletion after a delay
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Users\ann\a.exe',
       CommandLine: 'cmd.exe /c ping 127.0.0.1 -n 5 > nul & del "C:\Users\ann\a.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Users\ann\a.exe',
       CommandLine: 'cmd.exe /c ping 127.0.0.1 -n 5 > nul & del "C:\Users\ann\a.exe" & rem
         uninstall'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: cmd.exe /c ping 127.0.0.1 -n 5}
- rule: Ransom note created on Windows
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Users\ann\Desktop\HOW_TO_DECRYPT.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Users\ann\restore-my-files.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Users\ann\Desktop\Program Files - how to decrypt.txt'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\notepad.exe',
       TargetFilename: 'C:\Users\ann\Desktop\readme.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'D:\Program Files\Backup\how_to_restore.html'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\Users\ann\Documents\How to restore a mailbox.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', TargetFilename: 'C:\Tools\driver.readme.txt'}
- rule: Possible ransom note created on Windows
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Users\ann\Desktop\how_to_restore.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Users\ann\HLJkNskOq.README.txt'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\Users\ann\Documents\How to restore a mailbox.txt'}
- rule: BitLocker abuse from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\manage-bde.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'manage-bde -on D: -password'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\manage-bde.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: manage-bde -status}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\manage-bde.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'manage-bde -on C: -RecoveryPassword'}
- rule: Shutdown, restart or logoff from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\shutdown.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: shutdown /r /t 0}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\shutdown.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'shutdown /r /t 0'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\shutdown.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe', CommandLine: 'shutdown /r /t 0'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\shutdown.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: shutdown /a}
- rule: Broad file ownership or permission change
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'icacls C:\* /grant Everyone:F /T /C /Q'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\takeown.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'takeown /f C:\Data /r /d y'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', CommandLine: 'icacls D:\Data /grant Все:F /t'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', ParentImage: 'C:\Users\Public\a.tmp',
       CommandLine: 'icacls C:\* /grant Everyone:F /T /C /Q'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'icacls D:\App'}
- rule: Hosts file modified
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Program Files (x86)\Notepad++\notepad++.exe',
       TargetFilename: 'C:\Windows\System32\drivers\etc\hosts'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\TiWorker.exe',
       TargetFilename: 'C:\Windows\System32\drivers\etc\hosts'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\Windows\System32\drivers\etc\hosts'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetFilename: 'C:\Windows\System32\drivers\etc\hosts'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\$WINDOWS.~BT\NewOS\Windows\System32\drivers\etc\hosts'}
- rule: Hosts file modified from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c echo 203.0.113.9 bank.example >>
         C:\Windows\System32\drivers\etc\hosts'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c type C:\Windows\System32\drivers\etc\hosts'}
- rule: Cryptominer executed on Windows
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\a.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'a.exe -o stratum+tcp://pool.example:3333 -u wallet'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\a.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: a.exe -o out.txt}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\msys64\bin\gcc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'gcc -c pool.c -o pool.o'}
- rule: Wallpaper or logon message changed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKCU\Control Panel\Desktop" /v Wallpaper /t REG_SZ /d C:\a.jpg /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Users\Public\gpscript.exe',
       CommandLine: 'reg add "HKCU\Control Panel\Desktop" /v Wallpaper /t REG_SZ /d C:\a.jpg /f'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query "HKCU\Control Panel\Desktop"'}
