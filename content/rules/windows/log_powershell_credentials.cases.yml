- rule: Mimikatz or LSASS dump in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Invoke-Mimikatz -DumpCreds}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'rundll32 C:\Windows\System32\comsvcs.dll, MiniDump 624 a.dmp full'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '.\mimikatz.exe'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Get-Process lsass | Select CPU'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '# Protect lsass against credential dumping with tools such as Mimikatz'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: regsvr32 /s comsvcs.dll}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$native::MiniDumpWriteDump($app.Handle, $app.Id, $file, 2, 0, 0, 0)'}
- rule: SAM or SECURITY hive dumped with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'reg save HKLM\SAM C:\x\sam'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: reg query HKLM\SOFTWARE}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'icacls C:\Windows\System32\config\SAM'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Copy-Item .\config\security.xml D:\App'}
- rule: Active Directory database (ntds.dit) copied with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'ntdsutil ''ac i ntds'' ''ifm'' ''create full c:\x'' q q'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADDomainController}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '(Get-Item C:\Windows\NTDS\ntds.dit).Length'}
- rule: DCSync with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADReplAccount -All -Server dc1}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Invoke-DcSync {\n  <#
         .EXAMPLE\n    Invoke-DcSync\n  #>\n}\nInvoke-DcSync"}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-ADReplicationFailure -Target dc1}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: "function Invoke-DcSync {\n  <# .EXAMPLE\n    Invoke-DcSync\n  #>\n}"}
- rule: Kerberoasting or AS-REP roasting with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'New-Object System.IdentityModel.Tokens.KerberosRequestorSecurityToken ''HTTP/x'''}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: klist}
- rule: Saved credentials read with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh wlan show profile name=x key=clear}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'netsh wlan show profile name=x key=clear',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh wlan show interfaces}
- rule: Password search with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'findstr /si password *.txt *.xml'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'findstr /si password *.txt *.xml', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'findstr /si address *.txt'}
- rule: Credential prompt displayed by PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$host.ui.PromptForCredential(''Windows'', ''Please log on'', '''', '''')'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$host.ui.PromptForCredential(''Windows'', ''Please log on'', '''', '''')',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-Credential}
- rule: Keylogging or audio capture in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'if ($api::GetAsyncKeyState($key) -eq -32767) { $log += $key }'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Console]::ReadKey()'}
- rule: Screen capture in PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$g.CopyFromScreen($p, $q, $size)'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '$g.CopyFromScreen($p, $q, $size)', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Get-DisplayResolution}
- rule: Packet capture with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh trace start capture=yes tracefile=a.etl}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'netsh trace start capture=yes tracefile=a.etl',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh interface show interface}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: netsh trace show status}
- rule: Certificate and private key exported with PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Export-PfxCertificate -Cert $c -FilePath a.pfx -Password $p}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Export-PfxCertificate -Cert $c -FilePath a.pfx -Password $p',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Export-Certificate -Cert $c -FilePath a.cer}
- rule: Clipboard read by PowerShell
  fires:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Windows.Forms.Clipboard]::GetText()'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Windows.Forms.Clipboard]::GetText()', Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: Set-Clipboard x}
- rule: Kerberos ticket forged or injected with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'Invoke-Tool "kerberos::ptt a.kirbi"'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: klist tickets}
- rule: Access token theft or runas with PowerShell
  fires:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Native]::ImpersonateLoggedOnUser($token)'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Native]::ImpersonateLoggedOnUser($token)',
       Path: 'C:\Program Files 2\a.ps1'}
  quiet:
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       ScriptBlockText: '[Security.Principal.WindowsIdentity]::GetCurrent()'}
    - {Channel: 'Microsoft-Windows-PowerShell/Operational', EventID: 4104, Computer: ws1.example,
       Path: 'C:\Windows\ccmcache\1a\deploy.ps1',
       ScriptBlockText: '[Native]::ImpersonateLoggedOnUser($token)'}
    - {Channel: Microsoft-Windows-PowerShell/Operational, EventID: 4104, Computer: ws1.example,
       ScriptBlockText: 'namespace Ansible.AccessToken { static extern bool
         ImpersonateLoggedOnUser(IntPtr token); }'}
