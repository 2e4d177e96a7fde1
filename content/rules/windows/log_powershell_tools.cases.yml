- rule: Pass-the-hash with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-SMBExec -Target ws2 -Hash $h'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-FileHash a.zip'}
- rule: LLMNR poisoning or NTLM relay with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Inveigh -NBNS Y'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Resolve-DnsName fs1 -LlmnrOnly'}
- rule: Password spraying with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-DomainPasswordSpray -Password $p'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDefaultDomainPasswordPolicy}
- rule: LSA secrets dumped with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-LsaSecret}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Get-LsaSecret {\n  <#
         .EXAMPLE\n    Get-LsaSecret\n  #>\n}\nGet-LsaSecret"}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Secret -Name app'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Get-LsaSecret {\n  <# .EXAMPLE\n    Get-LsaSecret\n  #>\n}"}
- rule: Golden ticket forged with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Mimikatz -Command "kerberos::golden /user:a"'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'klist tgt'}
- rule: DCShadow with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Set-DCShadowPermissions -FakeDC ws1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDomainController}
- rule: SID history injection with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Add-ADDBSidHistory -SamAccountName kim'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-ADUser kim -Properties SIDHistory'}
- rule: Skeleton key installed with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Mimikatz -Command misc::skeleton'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Item skeleton.txt'}
- rule: Service hijacked with PowerUp
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Install-ServiceBinary -Name a'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Invoke-ServiceAbuse {\n  <#
         .EXAMPLE\n    Invoke-ServiceAbuse\n  #>\n}\nInvoke-ServiceAbuse"}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Service a'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Invoke-ServiceAbuse {\n  <#
         .EXAMPLE\n    Invoke-ServiceAbuse\n  #>\n}"}
- rule: AD FS signing key exported with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Export-AADIntADFSCertificates}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-AdfsCertificate}
- rule: Cached domain logons dumped with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-RemoteCachedCredential -ComputerName ws2'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Get-RemoteCachedCredential {\n  <#
         .EXAMPLE\n    Get-RemoteCachedCredential\n  #>\n}\nGet-RemoteCachedCredential"}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-Credential}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Get-RemoteCachedCredential {\n  <#
         .EXAMPLE\n    Get-RemoteCachedCredential\n  #>\n}"}
