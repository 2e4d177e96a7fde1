- rule: BloodHound or PowerView reconnaissance
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DomainUser -SPN}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
- rule: Domain account enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADUser -Filter * -Properties *'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'setspn -T example -Q */*'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '([adsisearcher]''(servicePrincipalName=*)'').FindAll()'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '([adsisearcher]''(cn=printer1)'').FindOne()'}
- rule: Local account enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalUser}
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
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADGroupMember Sales}
- rule: Local group enumeration with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalGroupMember Administrators}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LocalUser}
- rule: Domain trust discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[System.DirectoryServices.ActiveDirectory.Forest]::GetCurrentForest()'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
- rule: Domain computer discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADComputer -Filter *'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4103, Computer: ws1.example,
       Payload: 'ParameterBinding(Get-ADComputer): name="Filter"; value="*"'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADComputer ws1}
- rule: Port scan with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '1..1024 | % { (New-Object Net.Sockets.TcpClient).Connect(''fs1'', $_) }'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Test-NetConnection fs1 -Port 445}
- rule: Password policy discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDefaultDomainPasswordPolicy}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADUser lee}
- rule: Share discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbShare}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-SmbConnection}
- rule: Group Policy discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-GPOReport -All -ReportType Html}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: gpupdate}
- rule: Security software discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-CimInstance -Namespace root/SecurityCenter2 -ClassName AntiVirusProduct}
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
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: ipconfig /flushdns}
- rule: Network connection discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netstat -ano}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-NetAdapter}
- rule: User discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: whoami /all}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$env:USERNAME'}
- rule: System information discovery with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: systeminfo}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: hostname}
