- rule: Scheduled task created by a non-system account
  fires:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly, TaskContent: '<Command>C:\tools\a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: '\OneDrive Update',
       TaskContent: '<Exec><Command>C:\Users\Public\a.exe</Command></Exec>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: WS1$,
       TaskName: \nightly, TaskContent: '<Command>C:\tools\a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \OneDrive Reporting, TaskContent: '<Command>a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: '\OneDrive Update',
       TaskContent: '<Exec><Command>%localappdata%\Microsoft\OneDrive\OneDriveStandaloneUpdater.exe</Command></Exec>'}
- rule: Scheduled task with an encoded or download command
  fires:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \aBcDeFgH,
       TaskContent: '<Arguments>/C whoami &gt; %windir%\Temp\aBcDeFgH.tmp 2&gt;&amp;1</Arguments>'}
    - {Channel: Security, EventID: 4702, Computer: fs1.example, SubjectUserName: kim, TaskName: \a,
       TaskContentNew: '<Arguments>-enc SQBFAFgA</Arguments>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly, TaskContent: '<Command>C:\tools\a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job',
       TaskContent: '<Command>cmd.exe</Command><Arguments>/c backup.cmd &gt;
         C:\Windows\Temp\backup.log</Arguments>'}
- rule: Scheduled task runs a shell or interpreter
  fires:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly, TaskContent: '<Command>powershell.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: '\Microsoft\Update', TaskContent: '<Command>powershell.exe</Command>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly, TaskContent: '<Command>C:\tools\a.exe</Command>'}
- rule: Scheduled task runs from a user-writable directory
  fires:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim, TaskName: \x,
       TaskContent: '<Command>C:\Users\Public\a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job', TaskContent: '<Command>C:\Users\kim\AppData\Roaming\a.exe</Command>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly, TaskContent: '<Command>C:\tools\a.exe</Command>'}
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job',
       TaskContent: '<Command>C:\Users\kim\AppData\Roaming\Meet\bin\Meet.exe</Command>'}
- rule: Scheduled task runs a program from an application's user directory
  fires:
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job',
       TaskContent: '<Command>C:\Users\kim\AppData\Roaming\Meet\bin\Meet.exe</Command>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job', TaskContent: '<Command>C:\Users\kim\AppData\Roaming\a.exe</Command>'}
- rule: Scheduled task created
  fires:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim, TaskName: \x}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: WS1$, TaskName: \x}
- rule: Scheduled task created for a shell or a staged program
  fires:
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job', TaskContent: '<Command>cmd.exe</Command><Arguments>/c whoami</Arguments>'}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
       TaskName: '\Job', TaskContent: '<Command>C:\Program Files\App\app.exe</Command>'}
- rule: Scheduled task deleted
  fires:
    - {Channel: Security, EventID: 4699, Computer: fs1.example, SubjectUserName: kim, TaskName: \x}
  quiet:
    - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim, TaskName: \x}
- rule: Scheduled task created and deleted within a minute
  fires:
    - - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
         TaskName: '\Job',
         TaskContent: '<Command>cmd.exe</Command><Arguments>/c whoami</Arguments>'}
      - {Channel: Security, EventID: 4699, Computer: ws1.example, TaskName: '\Job'}
  quiet:
    - - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \x}
      - {Channel: Security, EventID: 4699, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \y}
    - - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
         TaskName: '\Job', TaskContent: '<Command>C:\Program Files\App\app.exe</Command>'}
      - {Channel: Security, EventID: 4699, Computer: ws1.example, TaskName: '\Job'}
    - - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \x}
      - {Channel: Security, EventID: 4699, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \x}
- rule: Short-lived scheduled task
  fires:
    - - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
         TaskName: '\Job', TaskContent: '<Command>C:\Program Files\App\app.exe</Command>'}
      - {Channel: Security, EventID: 4699, Computer: ws1.example, TaskName: '\Job'}
    - - {Channel: Security, EventID: 4698, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \x}
      - {Channel: Security, EventID: 4699, Computer: fs1.example, SubjectUserName: kim,
         TaskName: \x}
  quiet:
    - - {Channel: Security, EventID: 4698, Computer: ws1.example, SubjectUserName: kim,
         TaskName: '\Job', TaskContent: '<Command>C:\Program Files\App\app.exe</Command>'}
- rule: Scheduled task modified by a non-system account
  fires:
    - {Channel: Security, EventID: 4702, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \nightly}
    - {Channel: Security, EventID: 4702, Computer: fs1.example, SubjectUserName: kim,
       TaskName: '\OneDrive Update',
       TaskContentNew: '<Exec><Command>C:\Users\Public\a.exe</Command></Exec>'}
  quiet:
    - {Channel: Security, EventID: 4702, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \Microsoft\Windows\UpdateOrchestrator\Reboot}
    - {Channel: Security, EventID: 4702, Computer: fs1.example, SubjectUserName: kim,
       TaskName: '\OneDrive Update',
       TaskContentNew: '<Exec><Command>%localappdata%\Microsoft\OneDrive\OneDriveStandaloneUpdater.exe</Command></Exec>'}
- rule: Scheduled task for Windows security or recovery deleted or disabled
  fires:
    - {Channel: Security, EventID: 4701, Computer: fs1.example, SubjectUserName: kim,
       TaskName: \Microsoft\Windows\Windows Defender\Windows Defender Scheduled Scan}
  quiet:
    - {Channel: Security, EventID: 4701, Computer: fs1.example, SubjectUserName: WS1$,
       TaskName: \Microsoft\Windows\Windows Defender\Windows Defender Scheduled Scan}
- rule: Task registered by a non-system account (Task Scheduler log)
  fires:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
       TaskName: \nightly, UserContext: EXAMPLE\kim}
  quiet:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
       TaskName: \Microsoft\Windows\x, UserContext: EXAMPLE\kim}
    - {Channel: 'Microsoft-Windows-TaskScheduler/Operational', EventID: 106, Computer: ws1.example,
       TaskName: '\Backup', UserContext: 'NT-AUTORITÄT\SYSTEM'}
- rule: Task registered (Task Scheduler log)
  fires:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
       TaskName: \x, UserContext: EXAMPLE\kim}
  quiet:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
       TaskName: \x, UserContext: S-1-5-18}
    - {Channel: 'Microsoft-Windows-TaskScheduler/Operational', EventID: 106, Computer: ws1.example,
       TaskName: '\Backup', UserContext: 'NT-AUTORITÄT\SYSTEM'}
- rule: Task deleted (Task Scheduler log)
  fires:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 141, Computer: fs1.example,
       TaskName: \x}
  quiet:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
       TaskName: \x}
- rule: Task registered and deleted within a minute (Task Scheduler log)
  fires:
    - - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
         TaskName: \x, UserContext: EXAMPLE\kim}
      - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 141, Computer: fs1.example,
         TaskName: \x}
  quiet:
    - - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: fs1.example,
         TaskName: \x, UserContext: EXAMPLE\kim}
      - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 141, Computer: fs1.example,
         TaskName: \y}
    - - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 141, Computer: ws1.example,
         TaskName: '\Updater'}
      - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 106, Computer: ws1.example,
         TaskName: '\Updater', UserContext: 'CORP\kim'}
- rule: Task ran a program from a user-writable directory
  fires:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: fs1.example,
       TaskName: \x, ActionName: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: ws1.example,
       ActionName: 'C:\Windows\Temp\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: fs1.example,
       TaskName: \x, ActionName: 'C:\tools\a.exe'}
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: ws1.example,
       ActionName: 'C:\Windows\Temp\update-41\setup.exe'}
- rule: Task ran an unpacked program
  fires:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: ws1.example,
       ActionName: 'C:\Windows\Temp\update-41\setup.exe'}
  quiet:
    - {Channel: Microsoft-Windows-TaskScheduler/Operational, EventID: 200, Computer: ws1.example,
       ActionName: 'C:\Windows\Temp\a.exe'}
