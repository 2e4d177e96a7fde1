- rule: Renamed Windows system binary
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe', OriginalFileName: wscript.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\get.exe', OriginalFileName: curl.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: get.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files 2\a.exe', OriginalFileName: wscript.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\whoami.exe', OriginalFileName: PowerShell.EXE,
       CommandLine: whoami.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       OriginalFileName: PowerShell.EXE, ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: powershell}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\nltest.exe', OriginalFileName: nltestrk.exe,
       CommandLine: nltest.exe}
- rule: Renamed administration or remote access tool
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe', OriginalFileName: AdFind.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files 2\a.exe', OriginalFileName: AdFind.exe,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\code\a.exe', OriginalFileName: AnyDesk.exe, CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\node.exe', OriginalFileName: psexec.c, CommandLine: node.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\PsExec64.exe', OriginalFileName: psexec.c,
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: 'PsExec64.exe \\srv'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Tools\tool.exe', ParentImage: 'C:\Windows\explorer.exe', CommandLine: 'tool.exe',
       OriginalFileName: 'node.exe'}
- rule: System process name outside the system directories
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\Downloads\taskhost.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: taskhost.exe}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\ProgramData\svchost.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\Temp\svchost.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: taskhost.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\wine\svchost.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: taskhost.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: svchost.exe -k netsvcs}
- rule: Core Windows process name in a user or temporary directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\svchost.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'svchost.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: 'svchost.exe -k netsvcs'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\ProgramData\Docker\windowsfilter\1f\Files\Windows\System32\svchost.exe',
       ParentImage: 'C:\Windows\System32\services.exe', CommandLine: 'svchost.exe -k netsvcs'}
- rule: System process with an unexpected parent
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Users\ann\a.exe',
       CommandLine: svchost.exe -k netsvcs}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: lsass.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Users\Public\services.exe',
       CommandLine: 'svchost.exe -k netsvcs'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: svchost.exe -k netsvcs}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\lsass.exe', ParentImage: 'C:\Windows\System32\wininit.exe'}
- rule: 'Possible process injection: svchost started without -k'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Users\ann\a.exe',
       CommandLine: 'C:\Windows\System32\svchost.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Users\Public\MsMpEng.exe',
       CommandLine: 'C:\Windows\System32\svchost.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\svchost.exe', ParentImage: 'C:\Windows\System32\services.exe',
       CommandLine: svchost.exe -k netsvcs -p -s Schedule}
- rule: Executable with a double extension
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\Downloads\invoice.pdf.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: invoice.pdf.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\wscript.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'wscript.exe "C:\Users\ann\bill.docx.js"'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\setup.1.2.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: setup.1.2.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\Downloads\PortableGit.7z.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'PortableGit.7z.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files\nodejs\node.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'node export.csv.js'}
- rule: File with a double extension created
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', TargetFilename: 'C:\Users\ann\Downloads\a.pdf.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', TargetFilename: 'C:\Users\Public\Recent\a.pdf.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\Users\ann\AppData\Roaming\Microsoft\Windows\Recent\a.pdf.lnk'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Program Files\nodejs\node.exe',
       TargetFilename: 'C:\src\app\node_modules\table\export.pdf.js'}
- rule: Right-to-left override in a file name
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: "D:\\Ann\u202egepj.exe", ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: Ann.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\Anna.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: Anna.exe}
- rule: Execution from a suspicious directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\a.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: a.exe}
    - {Channel: Security, EventID: 4688, Computer: ws1.example,
       NewProcessName: 'C:\PerfLogs\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\Program Files\a.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: a.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files\App\a.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: a.exe}
- rule: Executable with a non-executable extension
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\a.jpg', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: a.jpg}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\Public\Packages\a.jpg', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: a.jpg}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\is-1.tmp\setup.tmp',
       ParentImage: 'C:\Windows\System32\cmd.exe', CommandLine: setup.tmp}
- rule: System binary copied
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c copy C:\Windows\System32\certutil.exe C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c copy C:\Windows\System32\certutil.exe C:\Users\Public\a.exe & rem
         C:\Windows\System32'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd /c copy C:\Temp\a.txt D:\'}
- rule: Path traversal in a command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd.exe /c "127.0.0.1/../../../../../windows/system32/calc.exe"'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd.exe /c "127.0.0.1/../../../../../windows/system32/calc.exe" & rem cmake'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', CommandLine: 'cmd.exe /c a\..\..\b.exe cmake'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\explorer.exe',
       CommandLine: 'cmd.exe /c ..\build.bat'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd.exe /c ..\..\..\node_modules\.bin\tsc'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'cmd.exe /c copy app.dll ..\..\..\dist\app.dll'}
- rule: 'Phantom DLL hijacking: file created with the name of a missing system DLL'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', TargetFilename: 'C:\Windows\System32\WLBSCTRL.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', TargetFilename: 'C:\Users\Public\oracle\wlbsctrl.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\TiWorker.exe', TargetFilename: 'C:\Windows\System32\WLBSCTRL.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe', TargetFilename: 'C:\Program Files\App\oci.dll'}
- rule: Oracle client library written outside Program Files
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\cmd.exe', TargetFilename: 'C:\oracle\bin\oci.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\System32\msiexec.exe', TargetFilename: 'C:\Program Files\Oracle\oci.dll'}
- rule: 'Possible DLL side-loading: system-named DLL outside system directories'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\tdh.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\Program Files 2\tdh.dll'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\$WINDOWS.~BT\version.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe', TargetFilename: 'C:\Program Files\App\version.dll'}
- rule: 'DLL side-loading: unsigned DLL with a system name loaded'
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 7, Computer: ws1.example,
       Image: 'C:\Users\ann\a.exe', ImageLoaded: 'C:\Users\ann\version.dll', Signed: 'false'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 7, Computer: ws1.example,
       Image: 'C:\Program Files\App\a.exe', ImageLoaded: 'C:\Windows\System32\version.dll',
       Signed: 'true'}
- rule: Executable dropped in a suspicious directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\RECYCLERS.BIN\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\system32\cmd.exe', TargetFilename: 'C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Users\Public\TiWorker.exe', TargetFilename: 'C:\RECYCLERS.BIN\a.exe'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 11, Computer: ws1.example,
       Image: 'C:\Windows\explorer.exe',
       TargetFilename: 'C:\$Recycle.Bin\S-1-5-21-1-2-3-1001\$R1.exe'}
- rule: Hidden or system attribute set on files
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\attrib.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'attrib +h +s C:\Users\Public\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\attrib.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'attrib +h +s C:\Users\Public\a.exe & rem desktop.ini'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\attrib.exe', ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: attrib -r a.txt}
- rule: Timestomping from the command line
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell (Get-Item C:\a.exe).LastWriteTime = ''01/01/2019'''}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell (Get-Item C:\a.exe).LastWriteTime = ''01/01/2019'' # -eq 1'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       ParentImage: 'C:\Windows\System32\cmd.exe',
       CommandLine: 'powershell Get-ChildItem | Sort-Object LastWriteTime'}
- rule: Executable creation time changed by a script
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Users\ann\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\inetpub\wwwroot\Modules\a.aspx'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Program Files\Google\Chrome\Application\chrome.exe',
       TargetFilename: 'C:\Users\ann\Downloads\a.exe'}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Program Files\WindowsPowerShell\Modules\Az\a.dll'}
- rule: Creation time changed in a PowerShell module directory
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Users\Public\PowerShell\Modules\a.dll'}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 2, Computer: ws1.example,
       Image: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe',
       TargetFilename: 'C:\Program Files\WindowsPowerShell\Modules\Az\a.dll'}
- rule: Execution from an archive or mounted image
  fires:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\Temp1_a.zip\a.exe',
       ParentImage: 'C:\Windows\explorer.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\Temp1_invoice.zip\setup.exe',
       ParentImage: 'C:\Windows\explorer.exe', CommandLine: a.exe}
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Users\ann\AppData\Local\Temp\7zS4A\setup.exe',
       ParentImage: 'C:\Windows\explorer.exe', CommandLine: setup.exe}
  quiet:
    - {Channel: Microsoft-Windows-Sysmon/Operational, EventID: 1, Computer: ws1.example,
       Image: 'C:\Program Files\7-Zip\7zG.exe', CommandLine: '7zG.exe'}
