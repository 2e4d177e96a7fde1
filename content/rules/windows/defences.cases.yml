- rule: Defender disabled or exclusion added from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell.exe  -command "Set-MpPreference -EnableControlledFolderAccess
         Disabled"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" /Namespace:\\root\Microsoft\Windows\Defender class
         MSFT_MpPreference call Add ExclusionPath=\a\'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\Dism.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'Dism  /online /Disable-Feature /FeatureName:Windows-Defender /Remove
         /NoRestart /quiet'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell.exe  -command "Set-MpPreference -EnableControlledFolderAccess
         Disabled" # reg query'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Set-MpPreference -DisableRealtimeMonitoring:$true'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Set-MpPreference -DisableRealtimeMonitoring $false'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: powershell Get-MpPreference}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell (Get-MpPreference).DisableRealtimeMonitoring'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-Service WinDefend -ErrorAction SilentlyContinue'}
- rule: Defender feature disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\Exclusions\Paths\D:\SQL',
       Details: '0'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue,
       Image: 'C:\ProgramData\Microsoft\Windows Defender\Platform\4.18.1\MpDefenderCoreService.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows Defender\DisableAntiSpyware',
       Details: 'DWORD (0x00000001)'}
- rule: Defender exclusion added in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\ProgramData\Microsoft\Windows Defender\Platform\4.18.1-0\MsMpEng.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths\C:\Users\Public',
       Details: 'DWORD (0x00000000)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\ProgramData\Microsoft\Windows Defender\Platform\4.18.1-0\MsMpEng.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Signature
         Updates\AVSignatureVersion',
       Details: '1.2'}
- rule: Security service or driver disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WdNisDrv\Start',
       Details: 'DWORD (0x00000003)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WdNisDrv\Start',
       Details: 'DWORD (0x00000003)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WdNisDrv\Start',
       Details: 'DWORD (0x00000003)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WdNisDrv\Start',
       Details: 'DWORD (0x00000003)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\Spooler\Start',
       Details: 'DWORD (0x00000004)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WinDefend\Start',
       Details: 'DWORD (0x00000002)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\services.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\SecurityHealthService\Start',
       Details: 'DWORD (0x00000003)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\WdNisDrv\Start',
       Details: 'DWORD (0x00000003)'}
- rule: Security tool stopped or removed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  stop mpssvc'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\sc.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  config WinDefend start= disabled'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" service where "caption like ''%%Sophos%%''" call stopservice'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'sc  stop mpssvc & rem start=auto'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'sc  stop mpssvc'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'sc  stop mpssvc'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'D:\Program Files\Agent\agent.exe',
       CommandLine: 'sc  stop mpssvc', IntegrityLevel: High}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: sc stop spooler}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: sc query windefend}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\sc.exe', ParentImage: 'D:\Program Files\Agent\agent.exe',
       CommandLine: 'sc  stop mpssvc', IntegrityLevel: System}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell powercfg /setactive SCHEME_MIN; Set-Service bfe -StartupType
         Automatic'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c reg query HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Uninstall /s |
         findstr Sophos'}
- rule: Service stopped or disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net stop spooler}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" service where name=''vss'' call ChangeStartMode Manual'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'net stop spooler'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'net stop spooler'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Users\Public\setup.exe',
       CommandLine: 'net stop spooler', IntegrityLevel: High}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net start spooler}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\Temp\setup.exe',
       CommandLine: 'net stop spooler', IntegrityLevel: System}
- rule: AMSI tampering in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\regsvr32.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\AMSI\Providers\{00000000-DEAD-DEAD-DEAD-B2B2E0859059}\(Default)',
       Details: a}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable', Details: 'DWORD (0x00000000)',
       User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable', Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable', Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows Script\Settings\AmsiEnable',
       Details: 'DWORD (0x00000000)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\AMSI\Providers\{2781761E-28E0-4109-99FE-B9D127C57AFE}\(Default)',
       Details: a}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows Script\Settings\AmsiEnable',
       Details: 'DWORD (0x00000000)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-1001\Software\Microsoft\Windows
         Script\Settings\AmsiEnable', Details: 'DWORD (0x00000000)'}
- rule: AMSI, Credential Guard or code integrity disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"reg.exe" add "HKCU\Software\Microsoft\Windows Script\Settings" /v AmsiEnable
         /t REG_DWORD /d 0 /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: '"powershell.exe" -c "Set-ItemProperty -Path
         "HKLM:Software\Policies\Microsoft\Windows\DeviceGuard" -Name
         "EnableVirtualizationBasedSecurity" -Value 0"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\SecurityProviders\WDigest /v
         UseLogonCredential /t REG_DWORD /d 1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"reg.exe" add "HKCU\Software\Microsoft\Windows Script\Settings" /v AmsiEnable
         /t REG_DWORD /d 0 /f & rem RunAsPPL /d 1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\Lsa /v RunAsPPL /t REG_DWORD /d
         1 /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\SecurityProviders\WDigest /v
         UseLogonCredential /t REG_DWORD /d 0'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\Lsa /v LmCompatibilityLevel /d
         5'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Add-Type -AssemblyName a; Get-CimInstance Win32_DeviceGuard'}
- rule: Credential or kernel protection disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\a.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\SecurityProviders\WDigest\UseLogonCredential',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)', User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\svchost.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)', User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\RunAsPPL',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\DeviceGuard\Locked',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\wininit.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\Lsa\RunAsPPLBoot',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\DeviceGuard\Scenarios\HypervisorEnforcedCodeIntegrity\Enabled',
       Details: 'DWORD (0x00000000)'}
- rule: Registry entry of a security feature deleted
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\WINDOWS\system32\reg.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures',
       User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Users\Public\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'E:\Windows\System32\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures',
       User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\WINDOWS\system32\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures',
       User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Policies\Microsoft\Windows\DeviceGuard\RequirePlatformSecurityFeatures'}
- rule: PowerShell logging disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-1103\Software\Policies\Microsoft\Windows\PowerShell\ScriptBlockLogging\EnableScriptBlockLogging',
       Details: 'DWORD (0x00000000)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKLM\Software\Policies\Microsoft\Windows\PowerShell\ScriptBlockLogging\EnableScriptBlockLogging',
       Details: 'DWORD (0x00000001)'}
- rule: Event log or ETW disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\Microsoft-Windows-PowerShell/Operational\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\MiniNt', EventType: CreateKey}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\System32\regedit.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\EventLog\Security\CustomSD',
       Details: 'O:BAG:SYD:(D;;0x1;;;WD)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetObject:
         'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\Microsoft-Windows-PowerShell/Operational\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\Microsoft-Windows-PowerShell/Operational\Enabled',
       Details: 'DWORD (0x00000000)', User: 'EXAMPLE\ann'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\WMI\Autologger\EventLog-Application\Start',
       Details: 'DWORD (0x00000000)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\svchost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\a\Enabled',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\Microsoft-Windows-PowerShell/Operational\Enabled',
       Details: 'DWORD (0x00000000)', User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\netsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\WMI\Autologger\-NetTrace-EXAMPLE-ann\Start',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Services\EventLog\Security\MaxSize',
       Details: 'DWORD (0x40000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       EventType: SetValue, Image: 'C:\Windows\System32\reg.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\.NETFramework\ETWEnabled',
       Details: 'DWORD (0x00000001)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\WINEVT\Channels\Microsoft-Windows-PowerShell/Operational\Enabled',
       Details: 'DWORD (0x00000000)'}
- rule: Event log cleared from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\wevtutil.exe',
       ParentProcessName: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"C:\Windows\system32\wevtutil.exe"  cl Security'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wevtutil qe Security /c:1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: wevtutil gl Security}
- rule: Auditing or logging disabled from the command line
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\auditpol.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: '"C:\Windows\system32\auditpol.exe"  /set /category:* /success:disable
         /failure:disable'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\auditpol.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: '"C:\Windows\system32\auditpol.exe"  /set /category:* /success:disable
         /failure:disable & rem /d 1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\auditpol.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'auditpol /get /category:*'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\auditpol.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'auditpol /set /subcategory:"Logon" /success:enable'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Services\EventLog\Application\App /v
         EventMessageFile /d C:\App\a.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\WMI\Autologger\SQMLogger /v Start
         /d 0'}
- rule: Attack tool that disables event logging or EDR
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\EDRFreeze-gnu.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'EDRFreeze-gnu.exe 3472 10000'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\Backstab64.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'Backstab64.exe -k -n MsMpEng.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'findstr EDRSilencer'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c type backstabber.txt'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'findstr EDRSilencer report.txt'}
- rule: Windows Firewall disabled from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: netsh advfirewall set allprofiles state off}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add
         HKLM\SYSTEM\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy\DomainProfile
         /v EnableFirewall /d 0'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: netsh advfirewall show allprofiles}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add
         HKLM\SYSTEM\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy\DomainProfile
         /v EnableFirewall /d 1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Disable-NetFirewallRule -Name a'}
- rule: Windows Firewall rule changed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow protocol=TCP
         localport=4444'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow protocol=TCP
         localport=4444'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow protocol=TCP
         localport=4444'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Users\Public\setup.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow protocol=TCP localport=4444',
       IntegrityLevel: High}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall add rule dir=in action=allow name=\Zoom\bin\a'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe',
       ParentImage: 'C:\Users\ann\AppData\Roaming\Zoom\bin\Installer.exe',
       CommandLine: 'netsh advfirewall firewall add rule dir=in action=allow name=\AppData\Roaming\Zoom\bin\'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Disable-NetFirewallRule -Name a'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe',
       ParentImage: 'C:\Users\ann\AppData\Roaming\Zoom\bin\Installer.exe',
       CommandLine: 'netsh advfirewall firewall add rule dir=in action=allow name=Zoom program=C:\Users\ann\AppData\Roaming\Zoom\bin\Zoom.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\msiexec.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=App dir=in action=allow'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\Temp\setup.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow protocol=TCP localport=4444',
       IntegrityLevel: System}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-NetFirewallSetting'}
- rule: Windows Firewall opened for remote access or a suspicious program
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall set rule group="remote desktop" new enable=Yes'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall add rule name="action=block" dir=in action=allow
         protocol=tcp localport=3389'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Users\Public\a.tmp',
       CommandLine: 'netsh advfirewall firewall set rule group="remote desktop" new enable=Yes'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall add rule name=a dir=in action=allow
         program="C:\Program Files\App\a.exe"'}
- rule: Windows Firewall disabled in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy\PublicProfile\EnableFirewall',
       Details: 'DWORD (0x00000000)'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\omadmclient.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy\PublicProfile\EnableFirewall',
       Details: 'DWORD (0x00000000)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKLM\System\CurrentControlSet\Services\SharedAccess\Parameters\FirewallPolicy\PublicProfile\EnableFirewall',
       Details: 'DWORD (0x00000001)'}
- rule: Safe Mode configuration changed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg  copy hklm\system\CurrentControlSet\services\acpi
         hklm\system\CurrentControlSet\control\safeboot\network\nas /s /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Users\Public\msiexec.exe',
       CommandLine: 'reg  copy hklm\system\CurrentControlSet\services\acpi
         hklm\system\CurrentControlSet\control\safeboot\network\nas /s /f'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query HKLM\SYSTEM\CurrentControlSet\Control\SafeBoot'}
- rule: Service registered for Safe Mode
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Program Files\PowerShell\7\pwsh.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Users\Public\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'E:\Windows\System32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service, User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\msiexec.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service, User: 'NT AUTHORITY\SYSTEM'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\servicing\TrustedInstaller.exe',
       TargetObject: 'HKLM\System\CurrentControlSet\Control\SafeBoot\Minimal\a\(Default)',
       Details: Service}
- rule: Sysmon configuration changed
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 16, Computer: ws1.example,
       Configuration: 'C:\Users\ann\Downloads\a.xml', ConfigurationFileHash: 'SHA256=AB'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 16, Computer: ws1.example,
       Configuration: 'C:\Program Files 2\a.xml', ConfigurationFileHash: 'SHA256=AB'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 16, Computer: ws1.example,
       Configuration: 'C:\ProgramData\Sysmon.xml'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 4, Computer: ws1.example,
       State: Started, Version: '15.0'}
- rule: Sysmon service stopped
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 4, Computer: ws1.example,
       State: Stopped, Version: '15.0'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 4, Computer: ws1.example,
       State: Started, Version: '15.0'}
- rule: Sysmon driver or configuration error
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 255, Computer: ws1.example,
       Description: Failed to connect to the driver to update configuration,
       ID: DriverCommunication}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 255, Computer: ws1.example,
       Description: Failed to find process image name, ID: GetImageName}
- rule: Command history or execution artifacts deleted
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg delete HKCU\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU /f'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\fsutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'fsutil usn deletejournal /D C:'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c del C:\Temp\a.txt'}
- rule: Run dialog or RDP history deleted from the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteKey, Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteKey, Image: 'C:\Users\Public\explorer.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteKey, Image: 'C:\Windows\System32\svchost.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU',
       User: 'NT AUTHORITY\LOCAL SERVICE'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteKey, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU',
       User: 'EXAMPLE\ann'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteValue, Image: 'C:\Windows\explorer.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU\a'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 12, Computer: ws1.example,
       EventType: DeleteKey, Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetObject: 'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\RunMRU',
       User: 'NT AUTHORITY\SYSTEM'}
- rule: Log or forensic artifact file deleted
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe',
       TargetFilename: 'C:\Windows\System32\winevt\Logs\Security.evtx'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe',
       TargetFilename: 'C:\Windows\System32\winevt\Logs\Security.evtx'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\Windows\System32\winevt\Logs\Security.evtx'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Users\Public\java.exe',
       TargetFilename: 'C:\Windows\System32\winevt\Logs\Security.evtx'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetFilename: 'C:\Windows\Prefetch\A.EXE-1.pf'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe',
       TargetFilename: 'C:\$WINDOWS.~BT\NewOS\Windows\System32\winevt\Logs\Security.evtx'}
- rule: Web server log deleted by Java or Apache
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Users\Public\java.exe', TargetFilename: 'C:\tomcat\logs\access.log'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\jre\bin\java.exe', TargetFilename: 'C:\tomcat\temp\a.tmp'}
- rule: Event log file created in an unusual location
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', TargetFilename: 'C:\Users\ann\Documents\a.evtx'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', TargetFilename: 'C:\Users\Public\memory.evtx'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetFilename: 'C:\Windows\System32\winevt\Logs\Security.evtx'}
- rule: Windows security setting weakened from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SOFTWARE\Policies\Microsoft\Windows\WindowsUpdate\AU /v
         NoAutoUpdate /t REG_DWORD /d 1 /f'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\Lsa /v DsrmAdminLogonBehavior /d
         2'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Users\Public\gpscript.exe',
       CommandLine: 'reg add HKLM\SOFTWARE\Policies\Microsoft\Windows\WindowsUpdate\AU /v
         NoAutoUpdate /t REG_DWORD /d 1 /f'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKCU\Software\App /v Theme /d dark'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add HKLM\SYSTEM\CurrentControlSet\Control\Lsa /v LimitBlankPasswordUse /d
         1'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Set-ExecutionPolicy Bypass -Force'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKCU\Control Panel\Desktop" /v Wallpaper /d C:\a.jpg'}
- rule: Execution policy or desktop setting changed from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell -c "Set-ExecutionPolicy Bypass -Force"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg add "HKCU\Control Panel\Desktop" /v ScreenSaveActive /d 0'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Set-ExecutionPolicy Bypass -Scope Process -Force'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query "HKCU\Control Panel\Desktop" /v Wallpaper'}
- rule: Registry import or export with regedit, reg or regini
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\regedit.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: regedit /s a.reg}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\regedit.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: regedit.exe}
- rule: Sysmon reconfigured from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\Sysmon64.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: Sysmon64.exe -c a.xml}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\Sysmon64.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: Sysmon64.exe -s}
- rule: Explorer, browser or Office security setting weakened in the registry
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\system32\reg.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\Advanced\HideFileExt',
       Details: 'DWORD (0x00000001)'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 13, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetObject:
         'HKU\S-1-5-21-1-2-3-500\Software\Microsoft\Windows\CurrentVersion\Explorer\Advanced\HideFileExt',
       Details: 'DWORD (0x00000000)'}
- rule: WDAC policy written by a script or shell
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe',
       TargetFilename: 'C:\Windows\System32\CodeIntegrity\SiPolicy.p7b'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe',
       TargetFilename: 'C:\Windows\System32\CodeIntegrity\SiPolicy.p7b'}
- rule: Mark of the Web removed
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Users\ann\Downloads\a.exe:Zone.Identifier'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 23, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\Users\ann\Downloads\a.exe:Zone.Identifier'}
- rule: Many services stopped or disabled on one host
  fires:
    - - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a1 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a2 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a3 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a4 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a5 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a6 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a7 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a8 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a9 /y}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop a10 /y}
  quiet:
    - {times: 20, record:
        {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net stop spooler}}
- rule: Multiple event logs cleared
  fires:
    - - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: wevtutil cl System}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: wevtutil cl Security}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: wevtutil cl Setup}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: wevtutil cl Application}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: 'wevtutil cl "Windows PowerShell"'}
  quiet:
    - {times: 9, record:
        {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: wevtutil cl System}}
