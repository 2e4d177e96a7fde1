- rule: LSASS handle opened with memory read access
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: \Device\HarddiskVolume2\Windows\System32\lsass.exe, AccessMask: '0x10',
       ProcessName: 'C:\x\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x10',
       ProcessName: 'C:\Program Files 2\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x10',
       ProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x10',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-21-1-2-3-500}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x1410',
       ProcessName: 'C:\Program Files\Agent\java.exe', SubjectUserSid: S-1-5-21-1-2-3-500}
    - {Channel: Security, EventID: 4656, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: Process, ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe',
       AccessMask: '0x1410',
       ProcessName: 'C:\WindowsAzure\GuestAgent_2.7.1\WindowsAzureGuestAgent.exe'}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: \Device\HarddiskVolume2\Windows\System32\lsass.exe, AccessMask: '0x10',
       ProcessName: 'C:\Program Files\Guard\a.exe'}
    - {Channel: Security, EventID: 4656, Computer: ws1.example, SubjectUserName: kim,
       ObjectType: Process, ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe',
       AccessMask: '0x1410', ProcessName: 'C:\Windows\Sysmon64.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x10',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-18}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x1410',
       ProcessName: 'C:\Program Files\Agent\java.exe', SubjectUserSid: S-1-5-18}
    - {Channel: Security, EventID: 4656, Computer: ws1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x1410',
       ProcessName: 'C:\WindowsAzure\GuestAgent_2.7.1\WindowsAzureGuestAgent.exe',
       SubjectUserSid: S-1-5-18}
    - {Channel: Security, EventID: 4656, Computer: ws1.example, ObjectType: Process,
       ObjectName: '\Device\HarddiskVolume2\Windows\System32\lsass.exe', AccessMask: '0x1410',
       ProcessName: 'C:\Windows\System32\Taskmgr.exe'}
- rule: SAM or LSA secrets registry keys accessed
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: \REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4,
       ProcessName: 'C:\x\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: '\REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4',
       ProcessName: 'C:\Users\Public\lsass.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: '\REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4',
       ProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: '\REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-21-1-2-3-500}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: \REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4,
       ProcessName: 'C:\Windows\System32\lsass.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, ObjectType: Key,
       ObjectName: '\REGISTRY\MACHINE\SAM\SAM\Domains\Account\Users\000001F4',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-18}
- rule: SAM or SECURITY hive file accessed
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: \Device\HarddiskVolumeShadowCopy1\Windows\System32\config\SAM,
       ProcessName: 'C:\x\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File,
       ObjectName: '\Device\HarddiskVolumeShadowCopy1\Windows\System32\config\SAM',
       ProcessName: 'C:\Program Files 2\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File,
       ObjectName: '\Device\HarddiskVolumeShadowCopy1\Windows\System32\config\SAM',
       ProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe'}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\System32\drivers\etc\hosts',
       ProcessName: 'C:\x\a.exe'}
- rule: Active Directory database (ntds.dit) accessed
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'C:\Windows\System32\ntdsutil.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'C:\Users\Public\lsass.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'C:\Program Files\PowerShell\7\pwsh.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-21-1-2-3-500}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: DC1$,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'C:\Windows\System32\lsass.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example, SubjectUserName: kim,
       ObjectType: File, ObjectName: 'C:\Windows\NTDS\ntds.dit',
       ProcessName: 'D:\Program Files\Agent\agent.exe', SubjectUserSid: S-1-5-18}
- rule: Copy of ntds.dit created outside its directory
  fires:
    - {Channel: Application, Provider_Name: ESENT, EventID: 325, Computer: dc1.example,
       Data: [NTDS, '7148', 'c:\x\Active Directory\ntds.dit']}
  quiet:
    - {Channel: Application, Provider_Name: ESENT, EventID: 325, Computer: dc1.example,
       Data: [lsass, '548', 'C:\Windows\NTDS\ntds.dit']}
- rule: Active Directory database (ntds.dit) mounted from a snapshot
  fires:
    - {Channel: Application, Provider_Name: ESENT, EventID: 327, Computer: dc1.example,
       Data: [NTDS, '7148', 'C:\$SNAP_202612220100_VOLUMEC$\Windows\NTDS\ntds.dit']}
  quiet:
    - {Channel: Application, Provider_Name: ESENT, EventID: 327, Computer: dc1.example,
       Data: [lsass, '548', 'C:\Windows\NTDS\ntds.dit']}
- rule: Browser credential store read by another process
  fires:
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\lee\AppData\Local\Google\Chrome\User Data\Default\Login Data',
       ProcessName: 'C:\x\a.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\lee\AppData\Local\Google\Chrome\User Data\Default\Login Data',
       ProcessName: 'C:\Users\Public\brave.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\lee\AppData\Local\Google\Chrome\User Data\Default\Login Data',
       ProcessName: 'C:\Users\Public\opera.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\ann\AppData\Roaming\Mozilla\Firefox\Profiles\a\key4.db',
       ProcessName: 'C:\Users\ann\AppData\Local\Google\Chrome\Application\chrome.exe'}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\lee\AppData\Local\Google\Chrome\User Data\Default\Login Data',
       ProcessName: 'C:\Program Files\Google\Chrome\Application\chrome.exe'}
    - {Channel: Security, EventID: 4663, Computer: fs1.example,
       ObjectName: 'C:\Users\ann\AppData\Local\Google\Chrome\User Data\Default\Login Data',
       ProcessName: 'C:\Users\ann\AppData\Local\Google\Chrome\Application\chrome.exe'}
- rule: Browser credential store read by an unverified browser
  fires:
    - {Channel: Security, EventID: 4663, Computer: ws1.example,
       ObjectName: 'C:\Users\ann\AppData\Roaming\Opera Software\Opera Stable\Login Data',
       ProcessName: 'C:\Users\Public\opera.exe'}
  quiet:
    - {Channel: Security, EventID: 4663, Computer: ws1.example,
       ObjectName: 'C:\Users\ann\AppData\Roaming\Opera Software\Opera Stable\Login Data',
       ProcessName: 'C:\Program Files\Opera\opera.exe'}
- rule: Web passwords read from the Windows Vault
  fires:
    - {Channel: Security, EventID: 5382, Computer: fs1.example, SubjectUserName: lee,
       SchemaFriendlyName: Windows Web Password Credential}
  quiet:
    - {Channel: Security, EventID: 5382, Computer: fs1.example, SubjectUserName: lee,
       SchemaFriendlyName: Windows Domain Password}
- rule: Third-party security package loaded into LSASS
  fires:
    - {Channel: Security, EventID: 4622, Computer: fs1.example,
       SecurityPackageName: 'C:\Windows\system32\mimilib.dll : KiwiSSP'}
    - {Channel: Security, EventID: 4622, Computer: fs1.example,
       SecurityPackageName: 'C:\Users\Public\system32\kerberos.dll : Kerberos'}
  quiet:
    - {Channel: Security, EventID: 4622, Computer: fs1.example,
       SecurityPackageName: 'C:\Windows\system32\kerberos.DLL : Kerberos'}
- rule: Third-party password filter loaded
  fires:
    - {Channel: Security, EventID: 4614, Computer: fs1.example, NotificationPackageName: mimilib}
    - {Channel: Security, EventID: 4614, Computer: fs1.example, NotificationPackageName: scecli2}
  quiet:
    - {Channel: Security, EventID: 4614, Computer: fs1.example, NotificationPackageName: scecli}
- rule: DPAPI master key of another user recovered
  fires:
    - {Channel: Security, EventID: 4693, Computer: fs1.example, SubjectUserName: lee,
       MasterKeyId: x}
  quiet:
    - {Channel: Security, EventID: 4692, Computer: fs1.example, SubjectUserName: lee,
       MasterKeyId: x}
- rule: Credential Manager backed up or restored
  fires:
    - {Channel: Security, EventID: 5376, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104}
  quiet:
    - {Channel: Security, EventID: 5379, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1104}
