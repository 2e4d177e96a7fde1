- rule: DNS server loaded a plugin DLL
  fires:
    - {Channel: DNS Server, EventID: 770, Computer: dc1.example, param1: \\fs9\x\a.dll}
  quiet:
    - {Channel: DNS Server, EventID: 2, Computer: dc1.example}
- rule: DNS ServerLevelPluginDll setting changed
  fires:
    - {Channel: Microsoft-Windows-DNS-Server/Audit, EventID: 541, Computer: dc1.example,
       Setting: serverlevelplugindll, NewValue: \\fs9\x\a.dll}
  quiet:
    - {Channel: Microsoft-Windows-DNS-Server/Audit, EventID: 541, Computer: dc1.example,
       Setting: EventLogLevel, NewValue: '4'}
- rule: Permanent WMI event subscription registered
  fires:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5861, Computer: fs1.example,
       Namespace: //./root/subscription, ESS: Evil, CONSUMER: 'CommandLineEventConsumer="x"',
       PossibleCause: Binding EventFilter}
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5861, Computer: fs1.example,
       Namespace: //./root/subscription, ESS: Evil, CONSUMER: 'CommandLineEventConsumer="x"',
       PossibleCause: 'Binding EventFilter BVTFilter'}
  quiet:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5861, Computer: fs1.example,
       Namespace: //./root/subscription, ESS: SCM Event Log Filter,
       CONSUMER: 'NTEventLogEventConsumer="SCM Event Log Consumer"'}
- rule: Failed process creation through WMI
  fires:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5858, Computer: fs1.example,
       ClientMachine: WS1,
       Operation: 'Start IWbemServices::ExecMethod - root\cimv2 : Win32_Process::Create'}
  quiet:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5858, Computer: fs1.example,
       ClientMachine: WS1,
       Operation: 'Start IWbemServices::ExecQuery - root\cimv2 : select * from Win32_Process'}
- rule: BITS transfer from a suspicious source
  fires:
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 59, Computer: fs1.example,
       name: x, url: 'http://203.0.113.7/a.exe'}
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 59, Computer: fs1.example,
       name: x, url: 'http://203.0.113.9/SMS_DP/a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 59, Computer: fs1.example,
       name: x, url: 'https://download.windowsupdate.com/a.cab'}
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 59, Computer: ws1.example,
       url: 'http://10.0.0.20:8530/Content/4F/update.cab'}
- rule: BITS job created by a script or bitsadmin
  fires:
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 3, Computer: fs1.example,
       jobTitle: x, processPath: 'C:\Windows\System32\bitsadmin.exe'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 3, Computer: ws1.example,
       processPath: 'C:\Windows\System32\wscript.exe'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 59, Computer: ws1.example,
       name: BITS Transfer, url: 'https://x.example/a'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 3, Computer: ws1.example,
       string: 'BITS Transfer'}
  quiet:
    - {Channel: Microsoft-Windows-Bits-Client/Operational, EventID: 3, Computer: fs1.example,
       jobTitle: Font Download, processPath: 'C:\Windows\System32\svchost.exe'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 3, Computer: ws1.example,
       string: 'WU Client Download'}
- rule: MSI package installed from a URL
  fires:
    - {Channel: Application, Provider_Name: MsiInstaller, EventID: 1040, Computer: fs1.example,
       Data: ['http://203.0.113.7/a.msi', '4711', (NULL)]}
  quiet:
    - {Channel: Application, Provider_Name: MsiInstaller, EventID: 1040, Computer: fs1.example,
       Data: ['C:\x\a.msi', '4711', (NULL)]}
- rule: Backup catalog deleted
  fires:
    - {Channel: Application, Provider_Name: Microsoft-Windows-Backup, EventID: 524,
       Computer: fs1.example}
  quiet:
    - {Channel: Application, Provider_Name: Microsoft-Windows-Backup, EventID: 4,
       Computer: fs1.example}
- rule: Shadow copy created by a command-line tool
  fires:
    - {Channel: Security, Provider_Name: VSSAudit, EventID: 8222, Computer: dc1.example,
       Data: [S-1-5-21-1-2-3-1101, EXAMPLE\kim, '0x9c', 'C:\Windows\System32\ntdsutil.exe']}
  quiet:
    - {Channel: Security, Provider_Name: VSSAudit, EventID: 8222, Computer: dc1.example,
       Data: [S-1-5-18, NT AUTHORITY\SYSTEM, '0x9c', 'C:\Program Files\Backup\agent.exe']}
- rule: Volume Shadow Copy Service used by a non-machine account
  fires:
    - {Channel: Security, EventID: 4904, Computer: dc1.example, SubjectUserName: kim,
       AuditSourceName: VSSAudit, ProcessName: 'C:\Windows\System32\VSSVC.exe'}
  quiet:
    - {Channel: Security, EventID: 4904, Computer: dc1.example, SubjectUserName: DC1$,
       AuditSourceName: VSSAudit, ProcessName: 'C:\Windows\System32\VSSVC.exe'}
- rule: USB storage device connected
  fires:
    - {Channel: Security, EventID: 6416, Computer: ws1.example, SubjectUserName: WS1$,
       DeviceId: 'USBSTOR\Disk&Ven_X&Prod_Y\1', ClassName: DiskDrive}
  quiet:
    - {Channel: Security, EventID: 6416, Computer: ws1.example, SubjectUserName: WS1$,
       DeviceId: 'HID\VID_1&PID_2\1', ClassName: Mouse}
- rule: sAMAccountName spoofing blocked (CVE-2021-42278)
  fires:
    - {Channel: System, Provider_Name: Microsoft-Windows-Directory-Services-SAM, EventID: 16990,
       Computer: dc1.example}
  quiet:
    - {Channel: System, Provider_Name: Microsoft-Windows-Directory-Services-SAM, EventID: 16962,
       Computer: dc1.example}
- rule: Execution blocked by AppLocker
  fires:
    - {Channel: Microsoft-Windows-AppLocker/EXE and DLL, EventID: 8004, Computer: fs1.example,
       FilePath: '%OSDRIVE%\USERS\LEE\A.EXE'}
  quiet:
    - {Channel: Microsoft-Windows-AppLocker/EXE and DLL, EventID: 8002, Computer: fs1.example,
       FilePath: '%PROGRAMFILES%\A\A.EXE'}
- rule: Driver or executable with a revoked signature loaded
  fires:
    - {Channel: Microsoft-Windows-CodeIntegrity/Operational, EventID: 3023, Computer: fs1.example,
       FileNameBuffer: \Device\HarddiskVolume2\x\gdrv.sys}
  quiet:
    - {Channel: Microsoft-Windows-CodeIntegrity/Operational, EventID: 3085, Computer: fs1.example}
- rule: IIS module installed
  fires:
    - {Channel: Microsoft-IIS-Configuration/Operational, EventID: 29, Computer: web1.example,
       Configuration: '/system.webServer/globalModules/add[@name=''x'']'}
  quiet:
    - {Channel: Microsoft-IIS-Configuration/Operational, EventID: 29, Computer: web1.example,
       Configuration: /system.applicationHost/sites}
- rule: DHCP server loaded a callout DLL
  fires:
    - {Channel: System, Provider_Name: Microsoft-Windows-DHCP-Server, EventID: 1033,
       Computer: dc1.example}
  quiet:
    - {Channel: System, Provider_Name: Microsoft-Windows-DHCP-Server, EventID: 1020,
       Computer: dc1.example}
- rule: Attempt to load an improperly signed DLL into LSASS
  fires:
    - {Channel: Microsoft-Windows-CodeIntegrity/Operational, EventID: 3033, Computer: fs1.example,
       FileNameBuffer: \Device\HarddiskVolume2\x\a.dll,
       ProcessNameBuffer: \Device\HarddiskVolume2\Windows\System32\lsass.exe}
  quiet:
    - {Channel: Microsoft-Windows-CodeIntegrity/Operational, EventID: 3033, Computer: fs1.example,
       FileNameBuffer: \Device\HarddiskVolume2\x\a.dll,
       ProcessNameBuffer: \Device\HarddiskVolume2\x\a.exe}
- rule: Certificate exported with its private key
  fires:
    - {Channel: Microsoft-Windows-CertificateServicesClient-Lifecycle-System/Operational,
       EventID: 1007, Computer: fs1.example, SubjectNames: web1.example}
  quiet:
    - {Channel: Microsoft-Windows-CertificateServicesClient-Lifecycle-System/Operational,
       EventID: 1001, Computer: fs1.example}
- rule: Security or logging service terminated unexpectedly
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7034,
       Computer: fs1.example, param1: Windows Event Log, param2: '1'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7034,
       Computer: fs1.example, param1: Print Spooler, param2: '1'}
- rule: Event log cleared through WMI
  fires:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5858, Computer: fs1.example,
       ClientMachine: WS1,
       Operation: 'Start IWbemServices::ExecMethod - root\cimv2 : Win32_NTEventlogFile::ClearEventLog'}
  quiet:
    - {Channel: Microsoft-Windows-WMI-Activity/Operational, EventID: 5858, Computer: fs1.example,
       ClientMachine: WS1,
       Operation: 'Start IWbemServices::ExecQuery - root\cimv2 : select * from Win32_Process'}
- rule: Copy of the SAM or SECURITY hive loaded
  fires:
    - {Channel: System, Provider_Name: Microsoft-Windows-Kernel-General, EventID: 16,
       Computer: fs1.example, HiveName: '\??\C:\Users\lee\AppData\Local\Temp\SAM'}
    - {Channel: System, Provider_Name: Microsoft-Windows-Kernel-General, EventID: 16,
       Computer: fs1.example, HiveName: '\??\C:\Users\Public\Windows\System32\config\SAM'}
  quiet:
    - {Channel: System, Provider_Name: Microsoft-Windows-Kernel-General, EventID: 16,
       Computer: fs1.example, HiveName: \SystemRoot\System32\Config\SAM}
- rule: LSASS crashed
  fires:
    - {Channel: Application, Provider_Name: Application Error, EventID: 1000, Computer: fs1.example,
       Data: [lsass.exe, 10.0.1, a.dll]}
  quiet:
    - {Channel: Application, Provider_Name: Application Error, EventID: 1000, Computer: fs1.example,
       Data: [notepad.exe, 10.0.1, a.dll]}
- rule: Disk image mounted from a download directory
  fires:
    - {Channel: Microsoft-Windows-VHDMP-Operational, EventID: 1, Computer: ws1.example,
       VhdFileName: '\??\C:\Users\lee\Downloads\a.iso'}
  quiet:
    - {Channel: Microsoft-Windows-VHDMP-Operational, EventID: 1, Computer: ws1.example,
       VhdFileName: '\??\D:\vm\a.vhdx'}
- rule: BITS transfer of a script or to a public directory
  fires:
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 59, Computer: ws1.example,
       url: 'https://x.example/a.ps1'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 16403, Computer: ws1.example,
       LocalName: 'C:\Users\Public\a.exe'}
  quiet:
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 59, Computer: ws1.example,
       url: 'https://x.example/update.cab'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 59, Computer: ws1.example,
       url: 'http://cm1/SMS_DP_SMSPKG$/a/install.ps1'}
- rule: BITS job tried to run a command
  fires:
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 64, Computer: ws1.example,
       Pgm: 'C:\Windows\System32\cmd.exe'}
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 63, Computer: ws1.example,
       Job: a, Pgm: 'C:\Users\Public\a.exe'}
  quiet:
    - {Channel: 'Microsoft-Windows-Bits-Client/Operational', EventID: 64, Computer: ws1.example,
       Pgm: 'C:\Program Files\App\update.exe'}
