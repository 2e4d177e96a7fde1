- rule: Service installed by a user account
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe',
       Security_UserID: S-1-5-21-1-2-3-1101}
    - {Channel: Security, EventID: 4697, Computer: fs1.example, ServiceName: Agent,
       SubjectUserSid: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe',
       Security_UserID: S-1-5-18}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: SysmonDrv,
       ImagePath: 'C:\Windows\SysmonDrv.sys', ServiceType: kernel mode driver,
       Security_UserID: S-1-5-21-1-2-3-1001}
    - {Channel: Security, EventID: 4697, Computer: ws1.example, SubjectUserName: kim,
       SubjectUserSid: S-1-5-21-1-2-3-1001, ServiceName: Sysmon64,
       ServiceFileName: 'C:\Windows\Sysmon64.exe'}
- rule: Service installed that runs a shell command
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab,
       ImagePath: '%COMSPEC% /Q /c echo dir ^> \\127.0.0.1\C$\out'}
    - {Channel: Security, EventID: 4697, Computer: fs1.example, ServiceName: ab,
       ServiceFileName: powershell -nop -w hidden}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'cmd.exe /c whoami & "C:\Program Files\App\start.bat"'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'cmd.exe /c "C:\Program Files\App\start.bat"'}
- rule: Service installed that runs an installed script
  fires:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'cmd.exe /c "C:\Program Files\App\start.bat"'}
  quiet:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'cmd.exe /c whoami & "C:\Program Files\App\start.bat"'}
- rule: Service installed with an encoded or download command
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: powershell -enc SQBFAFgA}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'rundll32.exe C:\Windows\Temp\a.dll,a /p:abcdef'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent,
       ImagePath: 'C:\Program Files\Agent\a.exe --encrypt'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'rundll32.exe "C:\Program Files\Printer\monitor.dll",Start'}
- rule: Service installed that runs rundll32
  fires:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'rundll32.exe C:\ProgramData\a.dll,Start'}
  quiet:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'rundll32.exe "C:\Program Files\Printer\monitor.dll",Start'}
- rule: Service installed from a user-writable directory
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'C:\Users\Public\a.exe'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Users\kim\AppData\Local\Temp\sensors64.sys', ServiceType: kernel mode driver}
- rule: Service installed from a non-standard directory
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'D:\x\a.exe',
       Security_UserID: S-1-5-21-1-2-3-1101}
    - {Channel: System, Provider_Name: 'Service Control Manager', EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'C:\ProgramData\a\a.exe',
       Security_UserID: S-1-5-21-1-2-3-1101}
    - {Channel: System, Provider_Name: 'Service Control Manager', EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'C:\a\a.exe C:\Windows\a',
       Security_UserID: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe',
       Security_UserID: S-1-5-21-1-2-3-1101}
- rule: Service installed with a random executable name
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Ktwz, ImagePath: '%systemroot%\qWeRtzUi.exe'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: PSEXESVC, ImagePath: '%SystemRoot%\PSEXESVC.exe'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: '%SystemRoot%\PSSDNSVC.EXE'}
- rule: PsExec service installed
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: PSEXESVC, ImagePath: '%SystemRoot%\PSEXESVC.exe'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
- rule: PsExec service started or stopped
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7036,
       Computer: fs1.example, param1: PSEXESVC, param2: running}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7036,
       Computer: fs1.example, param1: Windows Update, param2: running}
- rule: Credential dumper service installed
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: mimikatz driver (mimidrv), ImagePath: 'C:\x\mimidrv.sys',
       ServiceType: kernel mode driver}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
- rule: RDP session hijacking through a service
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'cmd.exe /k tscon 2 /dest:rdp-tcp#5'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Program Files\App\EventsConsumer.exe'}
- rule: Privilege escalation through named pipe impersonation (getsystem)
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: ab, ImagePath: 'cmd.exe /c echo ab > \\.\pipe\ab'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Program Files\containerd\containerd.exe --address \\.\pipe\containerd'}
- rule: Known vulnerable driver installed (BYOVD)
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: gdrv, ImagePath: 'C:\x\gdrv.sys',
       ServiceType: kernel mode driver}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceType: pilote en mode noyau,
       ImagePath: 'C:\Users\Public\RTCore64.sys'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Users\Public\RTCore64.sys'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: npcap, ImagePath: \SystemRoot\system32\DRIVERS\npcap.sys,
       ServiceType: kernel mode driver}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Program Files (x86)\MSI Afterburner\RTCore64.sys'}
- rule: Known vulnerable driver installed with its product
  fires:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Program Files (x86)\MSI Afterburner\RTCore64.sys'}
  quiet:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Users\Public\RTCore64.sys'}
- rule: Kernel driver installed from an unusual directory
  fires:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: SysmonDrv,
       ImagePath: 'C:\Users\Public\SysmonDrv.sys', ServiceType: kernel mode driver}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceType: pilote en mode noyau,
       ImagePath: 'C:\Users\Public\a.sys'}
    - {Channel: System, Provider_Name: 'Service Control Manager', EventID: 7045,
       Computer: fs1.example, ServiceName: x, ImagePath: 'C:\Users\Public\System32\a.sys',
       ServiceType: 'kernel mode driver'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: 'Service Control Manager', ServiceName: x,
       ImagePath: 'C:\Windows\System32\..\Temp\x.sys', ServiceType: 'kernel mode driver'}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Windows\Temp\k.sys', ServiceType: kernel mode driver}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: x, ImagePath: 'C:\Windows\System32\drivers\x.sys',
       ServiceType: kernel mode driver}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: SysmonDrv,
       ImagePath: 'C:\Windows\SysmonDrv.sys', ServiceType: kernel mode driver,
       Security_UserID: S-1-5-21-1-2-3-1001}
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Users\kim\AppData\Local\Temp\sensors64.sys', ServiceType: kernel mode driver}
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: x, ImagePath: 'C:\x\x.sys',
       ServiceType: kernel mode driver}
- rule: Kernel driver installed from an application's directory
  fires:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Users\kim\AppData\Local\Temp\sensors64.sys', ServiceType: kernel mode driver}
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: x, ImagePath: 'C:\x\x.sys',
       ServiceType: kernel mode driver}
  quiet:
    - {Channel: System, EventID: 7045, Computer: ws1.example,
       Provider_Name: Service Control Manager, ServiceName: Agent,
       ImagePath: 'C:\Windows\Temp\k.sys', ServiceType: kernel mode driver}
- rule: Packet capture driver installed
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: npcap, ImagePath: \SystemRoot\system32\DRIVERS\npcap.sys,
       ServiceType: kernel mode driver}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: x, ImagePath: 'C:\Windows\System32\drivers\x.sys',
       ServiceType: kernel mode driver}
- rule: Remote access software installed as a service
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: AnyDesk Service,
       ImagePath: 'C:\Program Files\AnyDesk\AnyDesk.exe'}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent, ImagePath: 'C:\Program Files\Agent\a.exe'}
- rule: Service start type changed by a user
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7040,
       Computer: fs1.example, param1: Agent, param2: demand start, param3: auto start, param4: agent,
       Security_UserID: S-1-5-21-1-2-3-1101}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7040,
       Computer: fs1.example, param1: Agent, param2: demand start, param3: auto start, param4: BITS,
       Security_UserID: S-1-5-18}
- rule: Service installed
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
       Computer: fs1.example, ServiceName: Agent}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7036,
       Computer: fs1.example, param1: Agent}
- rule: Burst of service installations
  fires:
    - - {times: 40, record: {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
         Computer: fs1.example, ServiceName: Agent}}
  quiet:
    - - {times: 12, record: {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
         Computer: fs1.example, ServiceName: Agent}}
- rule: Service failed to start
  fires:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7009,
       Computer: fs1.example, param1: '30000', param2: Agent}
  quiet:
    - {Channel: System, Provider_Name: Service Control Manager, EventID: 7036,
       Computer: fs1.example, param1: Agent}
- rule: New service failed to start right after installation
  fires:
    - - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
         Computer: fs1.example, ServiceName: Agent}
      - {Channel: System, Provider_Name: Service Control Manager, EventID: 7009,
         Computer: fs1.example, param1: '30000', param2: Agent}
  quiet:
    - - {Channel: System, Provider_Name: Service Control Manager, EventID: 7009,
         Computer: fs1.example, param1: '30000', param2: Agent}
      - {Channel: System, Provider_Name: Service Control Manager, EventID: 7045,
         Computer: fs1.example, ServiceName: Agent}
    - - {Channel: System, EventID: 7045, Computer: ws1.example,
         Provider_Name: Service Control Manager, ServiceName: Agent}
      - {Channel: System, EventID: 7009, Computer: ws1.example,
         Provider_Name: Service Control Manager, param1: '30000', param2: Print Spooler}
    - - {Channel: System, EventID: 7045, Computer: ws1.example,
         Provider_Name: Service Control Manager, ServiceName: Agent}
      - {Channel: System, EventID: 7000, Computer: ws1.example,
         Provider_Name: Service Control Manager, param1: Agent, param2: '%%1058'}
