- rule: Security event log cleared
  fires:
    - {Channel: Security, EventID: 1102, Computer: fs1.example, SubjectUserName: kim}
  quiet:
    - {Channel: Security, EventID: 1100, Computer: fs1.example}
- rule: Windows event log cleared
  fires:
    - {Channel: System, EventID: 104, Computer: fs1.example,
       Provider_Name: Microsoft-Windows-Eventlog, SubjectUserName: kim, BackupPath: ''}
  quiet:
    - {Channel: System, EventID: 105, Computer: fs1.example,
       Provider_Name: Microsoft-Windows-Eventlog}
- rule: Audit policy disabled for an event category
  fires:
    - {Channel: Security, EventID: 4719, Computer: fs1.example, SubjectUserName: kim,
       AuditPolicyChanges: '%%8448, %%8450'}
  quiet:
    - {Channel: Security, EventID: 4719, Computer: fs1.example, SubjectUserName: kim,
       AuditPolicyChanges: '%%8449'}
    - {Channel: Security, EventID: 4719, Computer: fs1.example, SubjectUserName: WS1$,
       AuditPolicyChanges: '%%8448, %%8450'}
- rule: Audit policy changed by a user
  fires:
    - {Channel: Security, EventID: 4719, Computer: fs1.example, SubjectUserName: kim,
       AuditPolicyChanges: '%%8449'}
    - {Channel: Security, EventID: 4885, Computer: ws1.example, SubjectUserName: kim,
       AuditFilter: 0}
  quiet:
    - {Channel: Security, EventID: 4719, Computer: fs1.example, SubjectUserName: WS1$,
       AuditPolicyChanges: '%%8449'}
- rule: Audit settings (SACL) of a file or other object changed by a user
  fires:
    - {Channel: Security, EventID: 4907, Computer: fs1.example, SubjectUserName: kim,
       ObjectName: 'C:\x', ProcessName: 'C:\Windows\explorer.exe'}
    - {Channel: Security, EventID: 4907, Computer: fs1.example, SubjectUserName: kim,
       ObjectName: 'C:\x', ProcessName: 'C:\Users\Public\TrustedInstaller.exe'}
    - {Channel: Security, EventID: 4907, Computer: fs1.example, SubjectUserName: kim,
       ObjectName: 'C:\x', ProcessName: 'C:\Users\Public\setup.exe'}
  quiet:
    - {Channel: Security, EventID: 4907, Computer: fs1.example, SubjectUserName: WS1$,
       ObjectName: 'C:\x', ProcessName: 'C:\Windows\servicing\TrustedInstaller.exe'}
- rule: List of groups with audited logons changed (Special Groups)
  fires:
    - {Channel: Security, EventID: 4908, Computer: fs1.example, SidList: '%{S-1-5-21-1-2-3-1613}'}
  quiet:
    - {Channel: Security, EventID: 4964, Computer: fs1.example, TargetUserName: lee}
- rule: Logging or security service disabled
  fires:
    - {Channel: System, EventID: 7040, Computer: fs1.example,
       Provider_Name: Service Control Manager, param1: Windows Event Log, param2: auto start, param3: disabled, param4: EventLog}
    - {Channel: System, EventID: 7040, Computer: ws1.example,
       Provider_Name: Service Control Manager, param3: 'Отключена', param4: EventLog}
  quiet:
    - {Channel: System, EventID: 7040, Computer: fs1.example,
       Provider_Name: Service Control Manager, param1: Background Transfer, param2: auto start, param3: demand start, param4: BITS}
- rule: System time changed by a user
  fires:
    - {Channel: Security, EventID: 4616, Computer: fs1.example, SubjectUserSid: S-1-5-21-1-2-3-1101,
       ProcessName: 'C:\Windows\System32\dllhost.exe'}
    - {Channel: Security, EventID: 4616, Computer: fs1.example, SubjectUserSid: S-1-5-21-1-2-3-1101,
       ProcessName: 'C:\Users\Public\VMware.exe'}
  quiet:
    - {Channel: Security, EventID: 4616, Computer: fs1.example, SubjectUserSid: S-1-5-19,
       ProcessName: 'C:\Windows\System32\svchost.exe'}
- rule: Windows Firewall profile disabled
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2003,
       Computer: fs1.example, Profiles: 1, SettingType: 1, SettingValue: '00000000',
       SettingValueString: 'No'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2003,
       Computer: fs1.example, Profiles: 1, SettingType: 1, SettingValue: '01000000',
       SettingValueString: 'Yes'}
- rule: Windows Firewall profile turned on or off by a user
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2003,
       Computer: fs1.example, SettingType: 1, SettingValue: '01000000',
       ModifyingUser: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2003,
       Computer: fs1.example, SettingType: 1, SettingValue: '01000000', ModifyingUser: S-1-5-18}
- rule: Windows Firewall rule allows all inbound traffic
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, Direction: 1, Protocol: 256,
       RemoteAddresses: '*', ApplicationPath: '', LocalPorts: ''}
    - {Channel: 'Microsoft-Windows-Windows Firewall With Advanced Security/Firewall', EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, Direction: 1, Protocol: 256,
       RemoteAddresses: '*', ApplicationPath: '', LocalPorts: '', EmbeddedContext: '@x',
       ModifyingUser: S-1-5-21-1-2-3-1105}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, Direction: 1, Protocol: 6,
       RemoteAddresses: '*', ApplicationPath: '', LocalPorts: '443'}
    - {Channel: 'Microsoft-Windows-Windows Firewall With Advanced Security/Firewall', EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, Direction: 1, Protocol: 256,
       RemoteAddresses: '*', ApplicationPath: '', LocalPorts: '', EmbeddedContext: Notes,
       ModifyingUser: S-1-5-80-3088073201-1464728630-1879813800-1107566885-823218052}
- rule: Windows Firewall rule changed manually
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 2, Direction: 2,
       ModifyingUser: S-1-5-21-1-2-3-1101,
       ModifyingApplication: 'C:\Windows\System32\wbem\WmiPrvSE.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, Direction: 1, ModifyingUser: S-1-5-18,
       ModifyingApplication: 'C:\Windows\System32\svchost.exe'}
- rule: Windows Firewall rule for a program in a user-writable directory
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, ApplicationPath: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: ws1.example, Action: 3, ApplicationPath: 'C:\Windows\Temp\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: fs1.example, RuleName: x, Action: 3, ApplicationPath: 'C:\Program Files\a\a.exe'}
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: ws1.example, Action: 3,
       ApplicationPath: 'C:\Users\kim\AppData\Local\Temp\7zS1A2B\setup.exe'}
- rule: Windows Firewall rule for a downloaded or unpacked program
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: ws1.example, Action: 3,
       ApplicationPath: 'C:\Users\kim\AppData\Local\Temp\7zS1A2B\setup.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2004,
       Computer: ws1.example, Action: 3, ApplicationPath: 'C:\Windows\Temp\a.exe'}
- rule: All Windows Firewall rules deleted or reset
  fires:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2033,
       Computer: fs1.example, ModifyingApplication: 'C:\Windows\System32\netsh.exe'}
    - {Channel: 'Microsoft-Windows-Windows Firewall With Advanced Security/Firewall', EventID: 2033,
       Computer: fs1.example, ModifyingApplication: 'C:\Users\Public\MsMpEng.exe',
       ModifyingUser: S-1-5-18}
  quiet:
    - {Channel: Microsoft-Windows-Windows Firewall With Advanced Security/Firewall, EventID: 2006,
       Computer: fs1.example, RuleName: x}
    - {Channel: 'Microsoft-Windows-Windows Firewall With Advanced Security/Firewall', EventID: 2033,
       Computer: fs1.example, ModifyingApplication: 'C:\Windows\System32\svchost.exe',
       ModifyingUser: S-1-5-18}
    - {Channel: 'Microsoft-Windows-Windows Firewall With Advanced Security/Firewall', EventID: 2033,
       Computer: fs1.example, ModifyingApplication: 'C:\Program Files\Windows Defender\MsMpEng.exe',
       ModifyingUser: S-1-5-18}
- rule: Windows Firewall setting changed
  fires:
    - {Channel: Security, EventID: 4950, Computer: fs1.example, ProfileChanged: Domain,
       SettingType: Enable Windows Firewall, SettingValue: 'No'}
  quiet:
    - {Channel: Security, EventID: 4948, Computer: fs1.example, RuleName: x}
- rule: Defender real-time protection disabled
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5001,
       Computer: fs1.example}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5000,
       Computer: fs1.example}
- rule: Broad or risky Defender exclusion added
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths\C:\Users\Public = 0x0'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths\D:\src = 0x0'}
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: HKLM\SOFTWARE\Microsoft\Windows Defender\Signature Updates\x = 0x1}
- rule: Defender protection setting disabled
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time Protection\DisableRealtimeMonitoring = 0x1}
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example,
       Old Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x5',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x0'}
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example,
       Old Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x5',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x4'}
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: ws1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time
         Protection\DisableScriptScanning = 0x1'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time Protection\DisableRealtimeMonitoring = 0x0}
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example,
       Old Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x1',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x0'}
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example, Old Value: 'Default\PUAProtection = 0x0',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\PUAProtection = 0x0'}
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: ws1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\SpyNet\SubmitSamplesConsent = 0x2'}
- rule: Optional Defender feature disabled
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: ws1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\SpyNet\SubmitSamplesConsent = 0x2'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: ws1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time
         Protection\DisableScriptScanning = 0x1'}
- rule: Defender tamper protection reset
  fires:
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example,
       Old Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x1',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x0'}
  quiet:
    - {Channel: 'Microsoft-Windows-Windows Defender/Operational', EventID: 5007,
       Computer: dc1.example,
       Old Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x0',
       New Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Features\TamperProtection = 0x1'}
- rule: Defender tamper protection blocked a change
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5013,
       Computer: fs1.example,
       Value: HKLM\SOFTWARE\Microsoft\Windows Defender\DisableAntiSpyware = 0x1}
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5013,
       Computer: ws1.example,
       Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time
         Protection\DisableRealtimeMonitoring = 0x1'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example}
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5013,
       Computer: ws1.example,
       Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\SpyNet\SpyNetReporting = 0x2'}
- rule: Defender tamper protection ignored a setting
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5013,
       Computer: ws1.example,
       Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\SpyNet\SpyNetReporting = 0x2'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5013,
       Computer: ws1.example,
       Value: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Real-Time
         Protection\DisableRealtimeMonitoring = 0x1'}
- rule: File restored from Defender quarantine
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1009,
       Computer: fs1.example, Threat Name: 'Trojan:Win32/X'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1011,
       Computer: fs1.example}
- rule: Defender detection history deleted
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1013,
       Computer: fs1.example, User: EXAMPLE\kim}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1013,
       Computer: fs1.example, User: NT AUTHORITY\SYSTEM}
- rule: Defender detected a credential dumper
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'HackTool:Win32/Mimikatz.D'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Adware:Win32/X'}
- rule: Defender detected a C2 implant
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Trojan:Win32/Meterpreter.A'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Adware:Win32/X'}
- rule: Defender detected ransomware
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Ransom:Win32/X'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Adware:Win32/X'}
- rule: Defender detected malware
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Trojan:Win32/X'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1001,
       Computer: fs1.example}
- rule: Defender failed to remove malware
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1119,
       Computer: fs1.example, Threat Name: 'Trojan:Win32/X'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1116,
       Computer: fs1.example, Threat Name: 'Trojan:Win32/X'}
- rule: Defender ASR rule triggered by LSASS access
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1121,
       Computer: fs1.example, ID: 9E6C4E1F-7D60-472F-BA1A-A39EF669E4B2, Path: 'C:\x\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 1121,
       Computer: fs1.example, ID: D4F940AB-401B-4EFC-AADC-AD5F3C50688A, Path: 'C:\x\a.exe'}
- rule: EDRSilencer network filter added
  fires:
    - {Channel: Security, EventID: 5447, Computer: fs1.example, FilterName: Custom Outbound Filter}
  quiet:
    - {Channel: Security, EventID: 5447, Computer: fs1.example,
       FilterName: Port Scanning Prevention Filter}
- rule: Security Center reports Defender as off
  fires:
    - {Channel: Application, EventID: 15, Computer: fs1.example, Provider_Name: SecurityCenter,
       Data: [Windows Defender, SECURITY_PRODUCT_STATE_OFF]}
  quiet:
    - {Channel: Application, EventID: 15, Computer: fs1.example, Provider_Name: SecurityCenter,
       Data: [Windows Defender, SECURITY_PRODUCT_STATE_ON]}
- rule: Defender path exclusion added
  fires:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: 'HKLM\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths\D:\src = 0x0'}
  quiet:
    - {Channel: Microsoft-Windows-Windows Defender/Operational, EventID: 5007,
       Computer: fs1.example,
       NewValue: HKLM\SOFTWARE\Microsoft\Windows Defender\Signature Updates\x = 0x1}
- rule: Security feature disabled (registry event 4657)
  fires:
    - {Channel: Security, EventID: 4657, Computer: ws1.example, SubjectUserName: kim,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Policies\Microsoft\Windows Defender',
       ObjectValueName: DisableAntiSpyware, NewValue: '1',
       ProcessName: 'C:\Windows\System32\reg.exe'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example, SubjectUserName: kim,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths',
       OperationType: '%%1904', ProcessName: 'C:\Windows\System32\reg.exe'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example, SubjectUserName: kim,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Policies\Microsoft\Windows Defender',
       ObjectValueName: DisableAntiSpyware, NewValue: '1',
       ProcessName: 'C:\Users\Public\svchost.exe'}
  quiet:
    - {Channel: Security, EventID: 4657, Computer: ws1.example, SubjectUserName: kim,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Policies\Microsoft\Windows Defender',
       ObjectValueName: DisableAntiSpyware, NewValue: '1',
       ProcessName: 'C:\Windows\System32\svchost.exe'}
    - {Channel: Security, EventID: 4657, Computer: ws1.example, SubjectUserName: kim,
       ObjectName: '\REGISTRY\MACHINE\SOFTWARE\Microsoft\Windows Defender\Exclusions\Paths',
       OperationType: '%%1906', ProcessName: 'C:\Windows\System32\reg.exe'}
