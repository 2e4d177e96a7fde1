name: crowdstrike-falcon-telemetry
description: Process starts, connections and new programs of CrowdStrike Falcon, from Falcon Data Replicator.
references:
  - https://github.com/CrowdStrike/FDR
  - https://github.com/elastic/integrations/tree/main/packages/crowdstrike/data_stream/fdr
logsource: {product: crowdstrike, service: telemetry}
reader: json
match:
  - {event_simpleName: '*', aid: '*', timestamp: '*'}
  # The inventories of sensors and network interfaces, and host assessments.
  - {cid: '*', aid: '*', AgentVersion: '*', Time: '*'}
  - {cid: '*', MAC: '*', _time: '*'}
  - {cid: '*', aid: '*', event_type: ZeroTrustHostAssessment, scores.modified_time: '*'}
derive:
  # Falcon's `ParentProcessId` is the parent's `TargetProcessId`, and not the ID that the system gave it.
  # `absent` removes the field. Unlike `drop`, it leaves the stored record as it is.
  ParentProcessGuid: {from: ParentProcessId, extract: '^([1-9][0-9]*)$'}
  ParentProcessId: {value: '-'}
absent: ['', '-']
map:
  time: [timestamp, _time, Time, scores.modified_time]
  # Many records name the host only by the ID of its sensor.
  dst_ip: &host [ComputerName, aid]
  record_id: id
add:
  Computer: *host
events:
  - when: {event_simpleName: &starts [ProcessRollup2, SyntheticProcessRollup2], event_platform: Win}
    class: generic
    logsource: &windows {product: windows, service: falcon}
    map:
      # The sensor's times keep a parent ahead of its children. A synthetic record describes a process that may have
      # started long ago, so the time of its observation comes first.
      time: &sensor_time [{from: [ContextTimeStamp, ProcessStartTime], extract: '^([0-9]{10}(?:\.[0-9]+)?)$'}, timestamp]
      user: &account
        - from: [UserSid, FileOperatorSid]
          values:
            S-1-5-18: 'NT AUTHORITY\SYSTEM'
            S-1-5-19: 'NT AUTHORITY\LOCAL SERVICE'
            S-1-5-20: 'NT AUTHORITY\NETWORK SERVICE'
        - {from: [UserName, UserSid, FileOperatorSid]}
    add:
      # The channel and the event ID select the rules for the equivalent Sysmon event.
      Channel: &sysmon {value: sysmon}
      EventID: {value: 1}
      User: *account
      # No record gives the letter of a volume, so each one becomes `C:`. The `|`, which no path contains, marks the
      # start for `replace`. `\Device\Mup\server` becomes `\\server`.
      Image:
        - {template: 'C|{ImageFileName}', replace: &volume ['\|\\Device\\HarddiskVolume[0-9]+', ':'], extract: &drive '^(C:\\.*)'}
        - {from: ImageFileName, replace: &share ['^\\Device\\Mup', '\']}
      # `SHA1HashData` holds only zeros.
      Hashes: &hashes [{template: 'MD5={MD5HashData},SHA256={SHA256HashData}'}, {template: 'SHA256={SHA256HashData}'}]
      IntegrityLevel: {from: IntegrityLevel, values: {0: Untrusted, 4096: Low, 8192: Medium, 8448: Medium, 12288: High, 16384: System}}
      # Rules name the sessions of the service accounts in hexadecimal. Other IDs stay decimal.
      LogonId: [{from: AuthenticationId, values: {999: '0x3e7', 997: '0x3e5', 996: '0x3e4'}}, AuthenticationId]
      ProcessId: RawProcessId
      ProcessGuid: TargetProcessId
      # Falcon logs only the parent's file name, but rules exclude these system programs by their path. Most impostors
      # with these names are reported when they start, by "System process name outside the system directories".
      ParentImage:
        - from: ParentBaseFileName
          values:
            ccmexec.exe: 'C:\Windows\CCM\CcmExec.exe'
            cmd.exe: 'C:\Windows\System32\cmd.exe'
            dllhost.exe: 'C:\Windows\System32\dllhost.exe'
            explorer.exe: 'C:\Windows\explorer.exe'
            gpscript.exe: 'C:\Windows\System32\gpscript.exe'
            mrt.exe: 'C:\Windows\System32\MRT.exe'
            msiexec.exe: 'C:\Windows\System32\msiexec.exe'
            msmpeng.exe: 'C:\Program Files\Windows Defender\MsMpEng.exe'
            powershell.exe: 'C:\Windows\System32\WindowsPowerShell\v1.0\powershell.exe'
            searchindexer.exe: 'C:\Windows\System32\SearchIndexer.exe'
            services.exe: 'C:\Windows\System32\services.exe'
            sihost.exe: 'C:\Windows\System32\sihost.exe'
            smss.exe: 'C:\Windows\System32\smss.exe'
            svchost.exe: 'C:\Windows\System32\svchost.exe'
            taskhostw.exe: 'C:\Windows\System32\taskhostw.exe'
            userinit.exe: 'C:\Windows\System32\userinit.exe'
            werfault.exe: 'C:\Windows\System32\WerFault.exe'
            werfaultsecure.exe: 'C:\Windows\System32\WerFaultSecure.exe'
            wermgr.exe: 'C:\Windows\System32\wermgr.exe'
            wininit.exe: 'C:\Windows\System32\wininit.exe'
            winlogon.exe: 'C:\Windows\System32\winlogon.exe'
            wmiprvse.exe: 'C:\Windows\System32\wbem\WmiPrvSE.exe'
        - {template: '\{ParentBaseFileName}'}
        # Sysmon writes `-` for an unknown parent.
        - {value: '-'}
  - when: {event_simpleName: *starts, event_platform: Lin}
    class: generic
    logsource: &linux {product: linux, service: falcon}
    map:
      time: *sensor_time
      user: &linux_account [UserName, {from: UID, values: {0: root}}]
    add:
      User: *linux_account
      Image: ImageFileName
      CommandLine: [CommandLine, ImageFileName]
      Hashes: *hashes
      ProcessId: RawProcessId
      ProcessGuid: TargetProcessId
      ParentImage: {template: '/{ParentBaseFileName}'}
  # Rules for connections depend on the program, which older sensors do not name.
  - when: {event_simpleName: &connections [NetworkConnectIP4, NetworkConnectIP6], ConnectionDirection: 0, ContextBaseFileName: '*', event_platform: Win}
    class: generic
    logsource: *windows
    map:
      time: *sensor_time
      # An unbound socket has an address of zeros. Without a source, the event would count as activity of the destination.
      src_ip: [&local_ip {from: [LocalAddressIP6, LocalAddressIP4], extract: '^([0:.]*[^0:.].*)$'}, ComputerName, aid]
      src_port: {from: LocalPort, extract: '^([1-9][0-9]*)$'}
      dst_ip: &remote_ip [RemoteAddressIP6, RemoteAddressIP4]
      dst_port: RemotePort
    add:
      Channel: *sysmon
      EventID: {value: 3}
      Image: {template: '\{ContextBaseFileName}'}
      ProcessGuid: ContextProcessId
      Initiated: {value: true}
      Protocol: &protocol {from: Protocol, values: {6: tcp, 17: udp}}
      SourceIp: *local_ip
      SourcePort: LocalPort
      DestinationIp: *remote_ip
      DestinationPort: RemotePort
  - when: {event_simpleName: *connections, ConnectionDirection: 0, ContextBaseFileName: '*', event_platform: Lin}
    class: generic
    logsource: *linux
    # The destination of a Linux event is the host that logged it.
    map:
      time: *sensor_time
    add:
      Image: {template: '/{ContextBaseFileName}'}
      ProcessGuid: ContextProcessId
      Initiated: {value: true}
      Protocol: *protocol
      SourceIp: *local_ip
      SourcePort: LocalPort
      DestinationIp: *remote_ip
      DestinationPort: RemotePort
  # File rules exclude installers by their path, so they apply only if that of the writing program is known.
  - when: {event_simpleName: [PeFileWritten, NewExecutableWritten, NewScriptWritten], ContextImageFileName: '*', event_platform: Win}
    class: generic
    logsource: *windows
    map:
      time: *sensor_time
      user: *account
    add:
      Channel: *sysmon
      EventID: {value: 11}
      User: *account
      Image:
        - {template: 'C|{ContextImageFileName}', replace: *volume, extract: *drive}
        - {from: ContextImageFileName, replace: *share}
      ProcessGuid: ContextProcessId
      TargetFilename:
        - {template: 'C|{TargetFileName}', replace: *volume, extract: *drive}
        - {from: TargetFileName, replace: *share}
      Hashes: *hashes
tests:
  - record:
      event_simpleName: ProcessRollup2
      event_platform: Win
      aid: a1
      ComputerName: ws1
      timestamp: '1767600002000'
      ProcessStartTime: '1767600000.000'
      ImageFileName: '\Device\HarddiskVolume3\Windows\System32\whoami.exe'
      CommandLine: whoami /all
      MD5HashData: b2
      SHA256HashData: c3
      IntegrityLevel: '8192'
      UserName: ann
      UserSid: S-1-5-21-1-2-3-1104
      AuthenticationId: '70001'
      RawProcessId: '5120'
      TargetProcessId: '9002'
      ParentProcessId: '9001'
      ParentBaseFileName: EXCEL.EXE
    expect: {class: process, product: windows, log: falcon, EventID: 1, time: '2026-01-05T08:00:00Z', dst_ip: ws1,
             Computer: ws1, user: ann, User: ann, Image: 'C:\Windows\System32\whoami.exe', CommandLine: whoami /all,
             Hashes: 'MD5=b2,SHA256=c3', IntegrityLevel: Medium, LogonId: '70001', ProcessId: '5120', ProcessGuid: '9002',
             ParentProcessId: null, ParentProcessGuid: '9001', ParentImage: '\EXCEL.EXE'}
  - record: {event_simpleName: ProcessRollup2, event_platform: Win, aid: a1, timestamp: '1767600000000', ImageFileName: '\Device\Mup\fs1\tools\a.exe', CommandLine: a.exe, UserName: WS1$, UserSid: S-1-5-18, AuthenticationId: '999', ParentBaseFileName: services.exe}
    expect: {dst_ip: a1, Computer: a1, Image: '\\fs1\tools\a.exe', User: 'NT AUTHORITY\SYSTEM', LogonId: '0x3e7',
             ParentImage: 'C:\Windows\System32\services.exe'}
  - record: {event_simpleName: SyntheticProcessRollup2, event_platform: Win, aid: a1, timestamp: '1767600002000', ContextTimeStamp: '1767600000.000', ProcessStartTime: '1767000000.000', ImageFileName: '\Device\HarddiskVolume3\Device\HarddiskVolume1\Windows\a.exe', CommandLine: a.exe, UserSid: S-1-5-21-1-2-3-1104, ParentProcessId: '0'}
    expect: {EventID: 1, time: '2026-01-05T08:00:00Z', Image: 'C:\Device\HarddiskVolume1\Windows\a.exe',
             user: S-1-5-21-1-2-3-1104, ParentImage: '-', ParentProcessGuid: null}
  - record: {event_simpleName: ProcessRollup2, event_platform: Win, aid: a1, timestamp: '1767600000000', ImageFileName: '\Device\HarddiskVolumeShadowCopy2\Windows\a.exe', CommandLine: a.exe}
    expect: {Image: '\Device\HarddiskVolumeShadowCopy2\Windows\a.exe'}
  - record: {event_simpleName: ProcessRollup2, event_platform: Lin, aid: a2, timestamp: '1767600000000', ImageFileName: /usr/bin/id, CommandLine: id -u, UID: '0', RawProcessId: '812', TargetProcessId: '7002', ParentProcessId: '7001', ParentBaseFileName: dash}
    expect: {product: linux, user: root, Image: /usr/bin/id, CommandLine: id -u, ProcessId: '812', ProcessGuid: '7002',
             ParentProcessGuid: '7001', ParentImage: /dash}
  - record: {event_simpleName: ProcessRollup2, event_platform: Mac, aid: a3, timestamp: '1767600000000', ImageFileName: /usr/bin/id, CommandLine: id -u}
    expect: {product: crowdstrike, log: telemetry, dst_ip: a3}
  - record: {event_simpleName: NetworkConnectIP4, event_platform: Win, aid: a1, timestamp: '1767600000000', ConnectionDirection: '0', Protocol: '6', LocalAddressIP4: 192.0.2.10, LocalPort: '50100', RemoteAddressIP4: 198.51.100.7, RemotePort: '443', ContextBaseFileName: mshta.exe, ContextProcessId: '9003'}
    expect: {product: windows, EventID: 3, Computer: a1, src_ip: 192.0.2.10, dst_ip: 198.51.100.7, dst_port: 443,
             Protocol: tcp, Initiated: true, Image: '\mshta.exe', ProcessGuid: '9003'}
  - record: {event_simpleName: NetworkConnectIP6, event_platform: Lin, aid: a2, timestamp: '1767600000000', ConnectionDirection: '0', LocalAddressIP6: '0:0:0:0:0:0:0:0', LocalPort: '0', RemoteAddressIP6: '2001:db8::7', RemotePort: '443', ContextBaseFileName: bash}
    expect: {product: linux, dst_ip: a2, SourceIp: null, DestinationIp: '2001:db8::7', Image: /bash}
  - record: {event_simpleName: PeFileWritten, event_platform: Win, aid: a1, timestamp: '1767600000000', TargetFileName: '\Device\HarddiskVolume3\Users\Public\a.exe', ContextImageFileName: '\Device\HarddiskVolume3\Windows\System32\curl.exe'}
    expect: {product: windows, EventID: 11, dst_ip: a1, TargetFilename: 'C:\Users\Public\a.exe', Image: 'C:\Windows\System32\curl.exe'}
  - record: {event_simpleName: ProcessRollup2Stats, event_platform: Lin, aid: a2, timestamp: '1767600000000', CommandLine: id -u}
    expect: {class: generic, product: crowdstrike, log: telemetry}
  - record: {cid: c1, aid: a1, ComputerName: ws1, AgentVersion: 7.1.0, Time: '1767600000.000'}
    expect: {log: telemetry, dst_ip: ws1, time: '2026-01-05T08:00:00Z'}
  - record: {composite_id: 'c1:ind:a1:2', cid: c1, aid: a1, created_timestamp: '2026-01-05T08:01:00Z', timestamp: '2026-01-05T08:00:00Z'}
    recognized: false
