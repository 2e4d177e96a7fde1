- rule: Service created or modified with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\System\CurrentControlSet\services\x -Name ImagePath -Value a.exe'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-ItemProperty): name="Name"; value="ImagePath"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-Service a -SecurityDescriptorSddl $hidden'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\System\CurrentControlSet\services\x -Name ImagePath
         -Value a.exe',
       Path: 'C:\Program Files 2\a.ps1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Service -Name a -BinaryPathName C:\Users\Public\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-Service x}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Get-ItemProperty): name="Name"; value="ImagePath"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Service -Name agent -BinaryPathName "C:\Program
         Files\Agent\agent.exe"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(New-Service): name="Name"; value="a"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "$name = 'a'\nNew-Service $name a.exe"}
- rule: Service installed with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Service -Name agent -BinaryPathName "C:\Program
         Files\Agent\agent.exe"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(New-Service): name="Name"; value="a"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "$name = 'a'\nNew-Service $name a.exe"}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Service -Name a -BinaryPathName C:\Users\Public\a.exe'}
- rule: Scheduled task created with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: schtasks /create /tn x /tr a.exe /sc daily}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Register-ScheduledTask): name="TaskName"; value="a"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$action = New-ScheduledTaskAction -Execute a.exe'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'schtasks /create /tn x /tr a.exe /sc daily',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: schtasks /query}
- rule: WMI event subscription created with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Set-WmiInstance -Class CommandLineEventConsumer -Arguments $a}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-WmiObject Win32_Process}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-WmiObject -Namespace root\subscription -Class
         __FilterToConsumerBinding'}
- rule: Run key or Startup folder persistence with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-ItemProperty HKCU:\Software\Microsoft\Windows\CurrentVersion\Run -Name
         x -Value C:\Temp\a.exe',
       Path: 'C:\Program Files 2\a.ps1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\Software\Microsoft\Windows\CurrentVersion\Run
         -Name a -Value C:\Users\Public\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ItemProperty HKCU:\Software\Microsoft\Windows\CurrentVersion\Run'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\Software\Microsoft\Windows\CurrentVersion\Run
         -Name a -Value "C:\Program Files\Agent\tray.exe"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-ItemProperty HKCU:\Software\Microsoft\Windows\CurrentVersion\Run -Name x -Value a.exe'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-ItemProperty): name="Path";
         value="HKCU:\Software\Microsoft\Windows\CurrentVersion\Run"'}
- rule: Program added to a Run key or the Startup folder with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\Software\Microsoft\Windows\CurrentVersion\Run
         -Name a -Value "C:\Program Files\Agent\tray.exe"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-ItemProperty HKCU:\Software\Microsoft\Windows\CurrentVersion\Run -Name x -Value a.exe'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-ItemProperty): name="Path";
         value="HKCU:\Software\Microsoft\Windows\CurrentVersion\Run"'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\Software\Microsoft\Windows\CurrentVersion\Run
         -Name a -Value C:\Users\Public\a.exe'}
- rule: PowerShell profile modified by a script
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-Content $profile ''a.exe'''}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-Content $profile ''a.exe''', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Test-Path $profile}
- rule: IFEO debugger or accessibility backdoor set with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Copy-Item C:\Windows\System32\cmd.exe C:\Windows\System32\sethc.exe'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Item C:\Windows\System32\sethc.exe'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty "HKLM:\Software\Microsoft\Windows
         NT\CurrentVersion\Image File Execution Options\a.exe" MitigationOptions 256'}
- rule: COM hijack or DLL registration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh add helper a.dll}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'netsh add helper a.dll', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh show helper}
- rule: UAC bypass with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Item HKCU:\Software\Classes\ms-settings\Shell\Open\command -Value cmd.exe'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Start-Process powershell -Verb RunAs}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ItemProperty HKCU:\Software\Classes\ms-settings\shell\open\command'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\Software\Classes\Notes\shell\open\command
         DelegateExecute $id'}
- rule: Credential protection weakened with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\x\WDigest -Name UseLogonCredential -Value 1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty HKLM:\x\WDigest -Name UseLogonCredential -Value 1 #
         Get-ItemProperty a -eq 1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $lsa -Name RunAsPPL -Value 0'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ItemProperty HKLM:\x\WDigest -Name UseLogonCredential'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $policies -Name LocalAccountTokenFilterPolicy -Value 1'}
- rule: Remote UAC disabled with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $policies -Name LocalAccountTokenFilterPolicy -Value 1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $lsa -Name RunAsPPL -Value 0'}
- rule: Registry access through WMI in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-WmiObject -List StdRegProv -ComputerName fs1 -Namespace root/default}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-WmiObject -List StdRegProv -ComputerName fs1 -Namespace root/default',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-WmiObject Win32_Process}
- rule: ACL backdoor for remote registry, WMI or WinRM set with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Add-RemoteRegBackdoor -ComputerName fs1 -Trustee lee}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Acl HKLM:\SOFTWARE'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ItemProperty
         HKLM:\SYSTEM\CurrentControlSet\Control\SecurePipeServers\winreg\AllowedPaths'}
- rule: Account created with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'net user lee Secret1! /add'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(New-LocalUser): name="Name"; value="helper"'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$computer.Create("User", "helper")'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'net user lee Secret1! /add', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: net user lee}
- rule: Group member added with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: net localgroup Administrators lee /add}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Add-ADGroupMember): name="Identity"; value="Domain Admins"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'net localgroup Administrators lee /add', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: net localgroup Administrators}
- rule: Risky Active Directory account or ACL change with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Set-ADAccountControl lee -DoesNotRequirePreAuth $true}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-ADAccountControl): name="DoesNotRequirePreAuth";
         value="True"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ADAccountControl lee -DoesNotRequirePreAuth $true',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Set-ADUser lee -Office 3}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-ADUser): name="Office"; value="12"'}
- rule: Outbound PowerShell remoting
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Command -ComputerName fs1 { hostname }'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Enter-PSSession): name="ComputerName"; value="fs1"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Command -ComputerName fs1 { hostname }',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Command { hostname }'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Invoke-Command): name="ScriptBlock"; value="dir"'}
- rule: DCOM lateral movement with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Activator]::CreateInstance([type]::GetTypeFromProgID(''MMC20.Application.1'', ''fs1''))'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Activator]::CreateInstance([type]::GetTypeFromProgID(''Excel.Application''))'}
- rule: Process created through WMI with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-WmiMethod -Class Win32_Process -Name Create -ArgumentList ''a.exe'' -ComputerName fs1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-WmiMethod -Class Win32_Process -Name Create -ArgumentList ''a.exe''
         -ComputerName fs1',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-WmiObject Win32_Process}
- rule: 'PrintDemon: printer port that points to a file (CVE-2020-1048)'
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-PrinterPort -Name C:\Windows\System32\a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Add-PrinterPort -Name IP_10.0.0.9 -PrinterHostAddress 10.0.0.9}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-PrinterPort -Name D:\Scans\output.pdf'}
- rule: RDP or session shadowing enabled with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty ''HKLM:\System\CurrentControlSet\Control\Terminal
         Server'' -Name fDenyTSConnections -Value 0; mstsc /shadow:2',
       Path: 'C:\Program Files 2\a.ps1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'mstsc /v:ws2 /shadow:2 /noconsentprompt'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'mstsc /v:fs1'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $server -Name fDenyTSConnections -Value 0'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty ''HKLM:\System\CurrentControlSet\Control\Terminal Server'' -Name fDenyTSConnections -Value 0'}
- rule: Remote Desktop enabled with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty $server -Name fDenyTSConnections -Value 0'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-ItemProperty ''HKLM:\System\CurrentControlSet\Control\Terminal Server'' -Name fDenyTSConnections -Value 0'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'mstsc /v:ws2 /shadow:2 /noconsentprompt'}
- rule: Port forwarding set up with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh interface portproxy add v4tov4 listenport=8080 connectport=3389 connectaddress=10.0.0.9}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh interface portproxy show all}
- rule: Hosts file modified with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-Content C:\Windows\System32\drivers\etc\hosts ''203.0.113.7 mail.example'''}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-Content C:\Windows\System32\drivers\etc\hosts ''203.0.113.7
         mail.example''',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Content C:\Windows\System32\drivers\etc\hosts'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Content C:\Windows\System32\drivers\etc\hosts | Select-String example'}
- rule: File, registry or service permissions changed with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'icacls C:\x /grant lee:F'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Set-Acl): name="Path"; value="C:\Data"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'icacls C:\x /grant lee:F', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'icacls C:\x'}
- rule: Exchange transport agent installed or xp_cmdshell used in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Sqlcmd "EXEC xp_cmdshell ''whoami''"'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Sqlcmd "SELECT 1"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Sqlcmd "SELECT value FROM sys.configurations WHERE name =
         ''xp_cmdshell''"'}
- rule: Print monitor, time provider or LSA package registered with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Item HKLM:\SYSTEM\CurrentControlSet\Control\Print\Monitors\a'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Item HKLM:\SYSTEM\CurrentControlSet\Control\Print\Monitors\a',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Item HKLM:\SYSTEM\CurrentControlSet\Control\Print\Monitors'}
- rule: Network share created with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-SmbShare -Name a -Path C:\ -FullAccess Everyone'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-SmbMapping -RemotePath \\fs1\C$'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-SmbShare -Name a -Path C:\ -FullAccess Everyone',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbShare}
- rule: OpenSSH server installed or started with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-WindowsCapability -Online -Name OpenSSH.Server~~~~0.0.1.0'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Start-Service): name="Name"; value="sshd"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-WindowsCapability -Online -Name OpenSSH.Server~~~~0.0.1.0',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-Service sshd}
- rule: Group Policy object modified with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-GPO Update | New-GPLink -Target "DC=corp,DC=example"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-GPO Update | New-GPLink -Target "DC=corp,DC=example"',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-GPO -Name Update}
