- rule: Windows discovery command
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: whoami /all}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net view}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'whoami /all'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe', CommandLine: 'whoami /all'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'whoami /all'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\ipconfig.exe',
       ParentImage: 'C:\Program Files\Agent\agent.exe', CommandLine: ipconfig /all}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net use}
- rule: Burst of Windows discovery commands
  fires:
    - - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: whoami}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\systeminfo.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: systeminfo}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\hostname.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: hostname}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\ipconfig.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: ipconfig}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\tasklist.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: tasklist}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\quser.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: quser}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\nltest.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: 'nltest /dclist:'}
      - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: net view}
  quiet:
    - {times: 20, record:
        {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
         Image: 'C:\Windows\System32\ipconfig.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
         CommandLine: ipconfig}}
- rule: Whoami run as a service account or by a suspicious parent
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Windows\System32\wscript.exe',
       CommandLine: whoami /priv}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', User: 'NT AUTHORITY\SYSTEM',
       IntegrityLevel: System}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', CommandLine: whoami, User: 'NT AUTHORITY\СИСТЕМА',
       LogonId: '0x3e7'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', User: 'NT AUTHORITY\SYSTEM', IntegrityLevel: System,
       ParentImage: 'C:\Program Files 2\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', User: 'NT AUTHORITY\SYSTEM', IntegrityLevel: System,
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: whoami}
- rule: User discovery (whoami, quser)
  fires:
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\whoami.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\whoami.exe',
       ParentProcessName: 'C:\Program Files 2\a.exe'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\whoami.exe',
       ParentProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\whoami.exe', ParentImage: 'C:\Program Files\Agent\agent.exe'}
- rule: Account discovery from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user /domain}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" useraccount get /ALL /format:csv'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\setspn.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: setspn -L web}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'powershell Get-LocalUser # /add'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net user bob secret /add}
- rule: Group discovery from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net localgroup administrators}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" group list full /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'powershell Get-LocalGroup # /add'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net localgroup administrators bob /add}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', CommandLine: net localgroup,
       User: 'NT AUTHORITY\СИСТЕМА', LogonId: '0x3e7'}
- rule: Privileged domain group enumeration from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net group "Domain Admins" /domain'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe',
       CommandLine: 'net group "Администраторы домена" /domain'}
    - {Channel: 'Microsoft-Windows-Sysmon/Operational', EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\powershell.exe',
       CommandLine: powershell Get-ADGroupMember S-1-5-21-1-2-3-512}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-ADGroupMember "Domain Admins" # /add'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net group "Sales" /domain'}
- rule: Domain trust or domain controller discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\nltest.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: nltest /domain_trusts /all_trusts}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\nltest.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'nltest /sc_query:example'}
- rule: Active Directory enumeration tool (AdFind, BloodHound)
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\a\AdFind.exe', OriginalFileName: AdFind.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'AdFind.exe  -s trustdmp'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\a\b.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: b.exe --CollectionMethods All}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\csvde.exe', OriginalFileName: AdFind.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'AdFind.exe  -s trustdmp'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\dsquery.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: dsquery computer -name srv1}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net accounts /lockoutthreshold:5'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'powershell .\Get-DownloadInfo.ps1'}
- rule: Active Directory export with built-in tools
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\csvde.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: csvde -f a.csv}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\ldifde.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: ldifde -i -f a.ldf}
- rule: Network share or host discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net view \\srv1 /all'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\net.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe', CommandLine: 'net  share'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net start}
- rule: Network configuration discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'netsh advfirewall firewall show rule name=all'}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\Windows\System32\auditpol.exe',
       ParentProcessName: 'C:\Windows\System32\cmd.exe',
       CommandLine: '"C:\Windows\system32\auditpol.exe"  /get /category:*'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'netsh advfirewall firewall show rule name=all'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'netsh advfirewall firewall show rule name=all'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\netsh.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: netsh winsock reset}
- rule: System information discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic  qfe get description,installedOn /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg  query "HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion" /v
         CurrentBuildNumber'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'wmic  qfe get description,installedOn /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'wmic  qfe get description,installedOn /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'wmic  qfe get description,installedOn /format:csv'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\systeminfo.exe',
       ParentImage: 'C:\Program Files\Agent\agent.exe', CommandLine: systeminfo}
- rule: Process, service or software discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic  process get caption,executablepath,commandline /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       CommandLine: '"WMIC.exe" service get name,displayname,pathname,startmode'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c wmic process list & rem call'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'wmic  process get caption,executablepath,commandline /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'wmic  process get caption,executablepath,commandline /format:csv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'wmic  process get caption,executablepath,commandline /format:csv'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: wmic process call create calc}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\tasklist.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: tasklist}
- rule: Security software discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'findstr  virus'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wbem\WMIC.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wmic /namespace:\\root\SecurityCenter2 path AntiVirusProduct get displayName'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'findstr  virus'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe', CommandLine: 'findstr  virus'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: findstr error}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'powershell Get-MpComputerStatus'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\fltmc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'fltmc'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'findstr reset app.log'}
- rule: Defender status or filter drivers queried
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'powershell Get-MpComputerStatus'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\fltmc.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'fltmc'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\CCM\CcmExec.exe', CommandLine: 'powershell Get-MpComputerStatus',
       IntegrityLevel: 'System'}
- rule: 'Privilege escalation check: search for weak Windows permissions'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\findstr.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'findstr  "Everyone"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\a.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: winPEASx64.exe quiet}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\icacls.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'icacls D:\App'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files\Vendor\PowerUpdater.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'PowerUpdater.exe /check'}
- rule: Password policy discovery from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: net accounts /domain}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-DomainPolicy # /minpwlen:1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net accounts /minpwlen:12'}
- rule: Group Policy discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\gpresult.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: gpresult /z}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\gpupdate.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: gpupdate /force}
- rule: System language discovery with chcp
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\chcp.com', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: chcp}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\chcp.com', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: chcp}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\chcp.com', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: chcp 65001}
- rule: System time discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\net.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'net time \\dc1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\w32tm.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: w32tm /resync}
- rule: Browser data or peripheral discovery
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\where.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'where /R C:\Users\ Bookmarks'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\where.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: where git}
- rule: Ping sweep or port scan in a shell loop
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c for /l %i in (1,1,254) do ping -n 1 192.168.1.%i'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\ping.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: ping srv1}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell foreach ($d in $drives) { Remove-SmbMapping $d }'}
- rule: Network scanner executed on Windows
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\2\Advanced Port Scanner
         2\advanced_port_scanner.exe',
       OriginalFileName: advanced_port_scanner.exe, ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: '"advanced_port_scanner.exe" /portable "C:/a/" /lng en_us'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\ping.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: ping srv1}
- rule: Network scanner installed or unpacked
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\is-1.tmp\a.tmp',
       TargetFilename: 'C:\Users\ann\AppData\Local\Temp\Advanced IP Scanner
         2\platforms\qwindows.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\a.exe', TargetFilename: 'C:\Program Files\Scanner\a.dll'}
- rule: Findstr search of files or command output
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd  /c "tasklist | findstr app"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'cmd  /c "tasklist | findstr app"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'cmd  /c "tasklist | findstr app"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c dir | findstr a'}
- rule: Registry query from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'reg query "HKLM\SOFTWARE\Microsoft\Windows Defender"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'reg query "HKLM\SOFTWARE\Microsoft\Windows Defender"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'reg query "HKLM\SOFTWARE\Microsoft\Windows Defender"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'reg query "HKLM\SOFTWARE\Microsoft\Windows Defender"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\reg.exe', ParentImage: 'C:\Program Files\App\a.exe',
       CommandLine: 'reg query HKLM\SOFTWARE\App'}
- rule: Recursive listing of a drive or user directories
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\tree.com', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'tree C:\ /F'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd /c dir c:\ /s /b > a.txt'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: cmd /c dir}
- rule: Event log query from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'wevtutil qe Security /rd:true /f:text /q:*[System[(EventID=4624)]]'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Program Files 2\a.exe',
       CommandLine: 'wevtutil qe Security /rd:true /f:text /q:*[System[(EventID=4624)]]'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe',
       ParentImage: 'C:\Program Files\PowerShell\7\pwsh.exe',
       CommandLine: 'wevtutil qe Security /rd:true /f:text /q:*[System[(EventID=4624)]]'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\svchost.exe',
       CommandLine: 'wevtutil qe Security /rd:true /f:text /q:*[System[(EventID=4624)]]'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wevtutil.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: wevtutil gl Security}
