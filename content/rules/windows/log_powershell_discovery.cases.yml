- rule: BloodHound or PowerView reconnaissance
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Find-LocalAdminAccess}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DomainComputer}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Enable-SPFeature PowerView}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DomainUser -SPN}
- rule: PowerView-style domain query in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DomainUser -SPN}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-DomainUserCount; Start-ADReconciliation'}
- rule: Domain account enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADUser -Filter * -Properties *'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'setspn -T example -Q */*'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '([adsisearcher]''(servicePrincipalName=*)'').FindAll()'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADUser -Filter * -Properties *', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '([adsisearcher]''(cn=printer1)'').FindOne()'}
- rule: Local account enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalUser}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalUser, Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalGroupMember Users}
- rule: Domain group enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADGroupMember ''Domain Admins'''}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '([adsisearcher]''(objectCategory=group)'').FindAll()'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADGroupMember S-1-5-21-1-2-3-512}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADGroupMember ''Domain Admins''', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADGroupMember Sales}
- rule: Local group enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalGroupMember Administrators}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-LocalGroupMember Administrators', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalUser}
- rule: Domain trust discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[System.DirectoryServices.ActiveDirectory.Forest]::GetCurrentForest()'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[System.DirectoryServices.ActiveDirectory.Forest]::GetCurrentForest()',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
- rule: Domain computer discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADComputer -Filter *'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Get-ADComputer): name="Filter"; value="*"'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADComputer -Filter *', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADComputer ws1}
- rule: Port scan with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '1..1024 | % { (New-Object Net.Sockets.TcpClient).Connect(''fs1'', $_) }'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '1..1024 | % { (New-Object Net.Sockets.TcpClient).Connect(''fs1'', $_) }',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Test-NetConnection fs1 -Port 445}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'foreach ($server in Import-Csv servers.csv) { Test-NetConnection
         $server.Name }'}
- rule: Password policy discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDefaultDomainPasswordPolicy}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDefaultDomainPasswordPolicy, Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
- rule: Share discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbShare}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbShare, Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbConnection}
- rule: Group Policy discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-GPOReport -All -ReportType Html}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-GPOReport -All -ReportType Html', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: gpupdate}
- rule: Security software discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-CimInstance -Namespace root/SecurityCenter2 -ClassName AntiVirusProduct}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-CimInstance -Namespace root/SecurityCenter2 -ClassName
         AntiVirusProduct',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-MpThreat}
- rule: Active Directory PowerShell module loaded
  fires:
    - {Channel: Windows PowerShell, EventID: 600, Computer: ws1.example,
       Data: [ActiveDirectory, Started, "ProviderName=ActiveDirectory\r\n"]}
  quiet:
    - {Channel: Windows PowerShell, EventID: 600, Computer: ws1.example,
       Data: [Registry, Started, "ProviderName=Registry\r\n"]}
- rule: Network configuration discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: ipconfig /all}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DnsServerZone -ComputerName dc1}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'ipconfig /all', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: ipconfig /flushdns}
- rule: Network connection discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netstat -ano}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'netstat -ano', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-NetAdapter}
- rule: User discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: whoami /all}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'whoami /all', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$env:USERNAME'}
- rule: System information discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: systeminfo}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: systeminfo, Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: hostname}
