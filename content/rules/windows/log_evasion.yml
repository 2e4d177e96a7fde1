# Cleared logs, reduced auditing and disabled protections.
title: Security event log cleared
id: 79959faf-5a2c-4f5c-9d9b-a20fb8d1f30f
status: test
description: >
  The Security log was cleared. Attackers do this to remove evidence, so earlier activity is visible
  only in forwarded logs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 1102
      - 517
  condition: selection
falsepositives:
  - Computer provisioning
level: high
---
title: Windows event log cleared
id: 873fdc11-f3a9-48ae-9d49-99f5160da1cb
status: test
description: >
  An event log was cleared. Attackers do this to remove evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Microsoft-Windows-Eventlog
    EventID: 104
  condition: selection
falsepositives:
  - Troubleshooting
level: medium
---
title: Audit policy disabled for an event category
id: 3a357143-7b7f-411d-ac08-03559b11334d
status: test
description: >
  A user turned off auditing for a category of events. This hides later activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4719
    AuditPolicyChanges|contains:
      - '%%8448'
      - '%%8450'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators reducing log volume
level: medium
---
title: Audit policy changed by a user
id: 785454d8-7152-42eb-904f-fb7f2090cc0a
status: test
description: >
  The audit policy was changed locally instead of through Group Policy. Attackers change it to hide
  their activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4715
      - 4719
      - 4906
      - 4912
      - 4817
      - 4885
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Administrators enabling more logging
level: low
---
title: Audit settings (SACL) of a file or other object changed by a user
id: 526537eb-61df-40a1-bb22-ce11368350d9
status: test
description: >
  The audit settings (SACL) of a file, key or object were changed. Removing them hides access to the
  object.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4907
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_setup:
    - ProcessName:
        - 'C:\Windows\servicing\TrustedInstaller.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ProcessName|startswith: 'C:\Windows\WinSxS\'
      ProcessName|endswith: '\TiWorker.exe'
  condition: selection and not 1 of filter_*
falsepositives:
  - Administrators enabling more logging
level: low
---
title: List of groups with audited logons changed (Special Groups)
id: f5de98c1-5a78-4f56-8b84-0264c3559f25
status: test
description: >
  The list of groups whose logons are specially audited was rewritten. Removing a group hides its
  members' logons.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4908
  condition: selection
falsepositives:
  - System startup
  - Policy administration
level: low
---
title: Logging or security service disabled
id: 8788830c-e4c5-4c11-bc4a-418f4afab8b2
status: test
description: >
  The start type of the event log, the firewall or a security product was set to disabled. It will
  not run after a reboot.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: system
detection:
  selection:
    Provider_Name: Service Control Manager
    EventID: 7040
    param3:
      - disabled
      - désactivé
      - deaktiviert
      - deshabilitado
      - disabilitato
      - desabilitado
      - desativado
      - uitgeschakeld
      - wyłączony
      - inaktiverad
      - 'отключена'
      - 'отключено'
      - '無効'
      - '已禁用'
      - '禁用'
    param4:
      - EventLog
      - MpsSvc
      - Sense
      - Sysmon
      - Sysmon64
      - WdNisSvc
      - WinDefend
      - wscsvc
      - SecurityHealthService
      - CSFalconService
      - SentinelAgent
      - osqueryd
      - WazuhSvc
      - winlogbeat
      - nxlog
      - SplunkForwarder
  condition: selection
falsepositives:
  - Migration to another security product
level: high
---
title: System time changed by a user
id: 9277235d-fcf8-4505-bcf1-7072159ac5e0
status: test
description: >
  A user changed the system clock. This falsifies the timestamps of later events.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.006
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4616
  filter_system:
    SubjectUserSid:
      - S-1-5-18
      - S-1-5-19
      - S-1-5-20
  filter_guest:
    ProcessName|startswith:
      - 'C:\Program Files\VMware\'
      - 'C:\Windows\System32\VBoxService.exe'
      - 'C:\Program Files\qemu-ga\'
  condition: selection and not 1 of filter_*
falsepositives:
  - Hosts without a time server
level: low
---
title: Windows Firewall profile disabled
id: 07ffec2d-1b78-47f0-bd85-c05cbee76b13
status: test
description: >
  A firewall profile was turned off, which exposes every listening service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2002
      - 2003
      - 2008
      - 2082
      - 2083
    SettingType: 1
    SettingValue: '00000000'
  condition: selection
falsepositives:
  - Troubleshooting
level: medium
---
title: Windows Firewall profile turned on or off by a user
id: 27cd0275-c417-479b-99f9-591d0ef59611
status: test
description: >
  A user or script turned a firewall profile on or off. Either way, the host was unprotected for
  some time.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2002
      - 2003
      - 2008
      - 2082
      - 2083
    SettingType: 1
    ModifyingUser|startswith: S-1-5-21-
  condition: selection
falsepositives:
  - Troubleshooting
level: low
---
title: Windows Firewall rule allows all inbound traffic
id: 604d33fb-29b7-4f5c-a4aa-060af8cddce1
status: test
description: >
  A firewall rule allows connections from any address to any program and port. This effectively
  disables the firewall.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2004
      - 2005
      - 2071
      - 2073
      - 2097
      - 2099
    Action: 3
    Direction: 1
    RemoteAddresses: '*'
  filter_program:
    ApplicationPath|contains:
      - \
      - System
  filter_service:
    ServiceName|re: '.'
  filter_ports:
    LocalPorts|re: '\d'
  filter_protocol:
    Protocol:
      - 1
      - 2
      - 58
  # The firewall service adds the rules of packaged apps under its own SID.
  filter_package:
    ModifyingUser: S-1-5-80-3088073201-1464728630-1879813800-1107566885-823218052
  filter_builtin:
    EmbeddedContext|startswith: '@'
    ModifyingUser: S-1-5-18
  condition: selection and not 1 of filter_*
falsepositives:
  - Troubleshooting
level: medium
---
title: Windows Firewall rule changed manually
id: f57d97da-975c-4feb-8952-b85818f8138a
status: test
description: >
  A firewall rule was added, changed or deleted with an administration tool or script. Attackers
  open ports for remote access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2004
      - 2005
      - 2006
      - 2052
      - 2071
      - 2073
      - 2097
      - 2099
    ModifyingUser|startswith: S-1-5-21-
    ModifyingApplication|endswith:
      - \mmc.exe
      - \netsh.exe
      - \powershell.exe
      - \pwsh.exe
      - \WmiPrvSE.exe
      - \reg.exe
  condition: selection
falsepositives:
  - Administrators
  - Deployment scripts
level: low
---
title: Windows Firewall rule for a program in a user-writable directory
id: 8f0b4b03-41fd-4441-b774-edfca1bdb454
status: test
description: >
  A firewall rule allows a program in a public directory or directly in a temporary directory.
  Malware adds such rules for itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2004
      - 2071
      - 2097
    Action: 3
    ApplicationPath|contains:
      - \Temp\
      - \Users\Public\
      - \PerfLogs\
      - \Downloads\
  installer_directory:
    ApplicationPath|re|i: '\\Downloads\\|\\Temp\\[^\\]+\\'
  shared_directory:
    ApplicationPath|contains: ['\Users\Public\', '\PerfLogs\']
  condition: selection and not (installer_directory and not shared_directory)
falsepositives:
  - Tools that administrators copy to a shared directory
level: medium
---
title: Windows Firewall rule for a downloaded or unpacked program
id: 9c59852c-cb59-47ee-909a-e02003894dbd
status: test
description: >
  A firewall rule allows a program in Downloads or in a subdirectory of Temp. Installers and
  portable programs ask for such rules, as does malware.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2004
      - 2071
      - 2097
    Action: 3
    ApplicationPath|contains:
      - \Temp\
      - \Users\Public\
      - \PerfLogs\
      - \Downloads\
  installer_directory:
    ApplicationPath|re|i: '\\Downloads\\|\\Temp\\[^\\]+\\'
  shared_directory:
    ApplicationPath|contains: ['\Users\Public\', '\PerfLogs\']
  condition: selection and (installer_directory and not shared_directory)
falsepositives:
  - Installers and portable programs
level: low
---
title: All Windows Firewall rules deleted or reset
id: 6b36029e-f332-4850-b42e-99026c8da27e
status: test
description: >
  The firewall's rules were deleted or reset to their defaults, which removes any custom
  restrictions.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: firewall-as
detection:
  selection:
    EventID:
      - 2032
      - 2033
      - 2059
      - 2060
  filter_service:
    ModifyingUser|startswith:
      - S-1-5-18
      - S-1-5-19
      - S-1-5-80-
    ModifyingApplication|re|i: >-
      (?x) ^c:\\(windows\\system32\\svchost|program\ files\\windows\ defender\\msmpeng|
      programdata\\microsoft\\windows\ defender\\platform\\[^\\]+\\msmpeng)\.exe$
  condition: selection and not filter_service
falsepositives:
  - Troubleshooting
level: medium
---
title: Windows Firewall setting changed
id: 3a4758b6-0fd2-4f51-9ef3-856d8d2a1093
status: test
description: >
  The Security log recorded a change to a firewall profile. The firewall may have been turned off
  temporarily.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4950
  condition: selection
falsepositives:
  - Troubleshooting
  - Policy administration
level: low
---
title: Defender real-time protection disabled
id: 185613e9-66f9-4965-8b2e-f57f81d2f124
status: test
description: >
  Microsoft Defender reported that real-time protection or scanning is off. Attackers disable it
  before running malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 5001
      - 5010
      - 5012
  condition: selection
falsepositives:
  - Installation of another antivirus product
level: medium
---
title: Broad or risky Defender exclusion added
id: 111a21c1-bad6-4e7a-a543-b769005e198f
status: test
description: >
  A drive, system or user directory, process or file type was excluded from Microsoft Defender.
  Malware can run there undetected.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5007
    NewValue|contains: \Windows Defender\Exclusions\
  selection_broad: # user-writable directories, whole drives and processes
    NewValue|re: '(?i)([A-Za-z]:\\?[''"\s=,)]|[A-Za-z]:\\?$|\\Users|\\ProgramData|\\Windows(\\|["'']|$| =)|\\PerfLogs|\\Temp|%|\$env|\.(exe|dll|ps1)|\\(Extensions|Processes|IpAddresses)\\|-Exclusion(Extension|Process|IpAddress))'
  condition: all of selection*
falsepositives:
  - Vendor-recommended exclusions for databases and mail servers
level: medium
---
title: Defender path exclusion added
id: d6316fa0-7369-52b2-993e-4ab26a682d58
status: test
description: >
  A directory was excluded from Microsoft Defender scans. Malware can run there undetected.
references:
  - T1562.001
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5007
    NewValue|contains: \Windows Defender\Exclusions\Paths\
  condition: selection
falsepositives:
  - Developers
  - Setup of databases and mail servers
level: low
---
title: Defender protection setting disabled
id: 3dadb896-c8a0-4740-9500-97c06ad7920b
status: test
description: >
  A Microsoft Defender setting was changed to stop monitoring, blocking or tamper protection.
  Attackers do this before running malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5007
    NewValue|contains:
      - \DisableAntiSpyware = 0x1
      - \DisableAntiVirus = 0x1
      - \DisableRealtimeMonitoring = 0x1
      - \DisableBehaviorMonitoring = 0x1
      - \DisableIOAVProtection = 0x1
      - \DisableOnAccessProtection = 0x1
      - \DisableScriptScanning = 0x1
      - \DisableBlockAtFirstSeen = 0x1
      - \SpyNetReporting = 0x0
      - \SpynetReporting = 0x0
      - \SubmitSamplesConsent = 0x2
      - \EnableNetworkProtection = 0x0
      - \EnableControlledFolderAccess = 0x0
      - \PUAProtection = 0x0
      - \TamperProtection = 0x4
  # Setup resets tamper protection from 0x1 or 0x2 to 0x0.
  selection_tamper:
    EventID: 5007
    OldValue|endswith: \TamperProtection = 0x5
    NewValue|endswith: \TamperProtection = 0x0
  # Defender logs a change when it first stores a default.
  filter_unchanged:
    OldValue|endswith: ' = 0x0'
    NewValue|endswith: ' = 0x0'
  optional_feature:
    NewValue|contains:
      - \SpyNetReporting =
      - \SubmitSamplesConsent =
      - \EnableNetworkProtection =
      - \EnableControlledFolderAccess =
      - \PUAProtection =
  condition: 1 of selection* and not filter_unchanged and not optional_feature
falsepositives:
  - Installation of another antivirus product
level: medium
---
title: Optional Defender feature disabled
id: 42e9e61b-07bd-438d-a1cc-88ff6bce155e
status: test
description: >
  Cloud reporting, sample submission or a feature that is off by default was turned off in Microsoft
  Defender. Privacy settings and policies do this, as do attackers.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5007
    NewValue|contains:
      - \DisableAntiSpyware = 0x1
      - \DisableAntiVirus = 0x1
      - \DisableRealtimeMonitoring = 0x1
      - \DisableBehaviorMonitoring = 0x1
      - \DisableIOAVProtection = 0x1
      - \DisableOnAccessProtection = 0x1
      - \DisableScriptScanning = 0x1
      - \DisableBlockAtFirstSeen = 0x1
      - \SpyNetReporting = 0x0
      - \SpynetReporting = 0x0
      - \SubmitSamplesConsent = 0x2
      - \EnableNetworkProtection = 0x0
      - \EnableControlledFolderAccess = 0x0
      - \PUAProtection = 0x0
      - \TamperProtection = 0x4
  # Setup resets tamper protection from 0x1 or 0x2 to 0x0.
  selection_tamper:
    EventID: 5007
    OldValue|endswith: \TamperProtection = 0x5
    NewValue|endswith: \TamperProtection = 0x0
  # Defender logs a change when it first stores a default.
  filter_unchanged:
    OldValue|endswith: ' = 0x0'
    NewValue|endswith: ' = 0x0'
  optional_feature:
    NewValue|contains:
      - \SpyNetReporting =
      - \SubmitSamplesConsent =
      - \EnableNetworkProtection =
      - \EnableControlledFolderAccess =
      - \PUAProtection =
  condition: 1 of selection* and not filter_unchanged and optional_feature
falsepositives:
  - Privacy settings
level: low
---
title: Defender tamper protection reset
id: 2b5554ee-e5bc-44bd-b024-efed7772ae65
status: test
description: >
  Tamper protection went from its initial state to off, which leaves Defender's settings open to
  changes.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5007
    OldValue|endswith: \TamperProtection = 0x1
    NewValue|endswith: \TamperProtection = 0x0
  condition: selection
falsepositives:
  - Windows setup
level: low
---
title: Defender tamper protection blocked a change
id: ea11d99b-1d0e-4951-a512-08ea6f1df494
status: test
description: >
  Tamper protection blocked an attempt to turn off a Microsoft Defender protection or to add an
  exclusion. An attacker may be preparing to run malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5013
  weakening:
    Value|re|i: '\\(Disable\w+|TamperProtection|Exclusions\\.*)( = .*)?$'
  protection_on:
    Value|re|i: '\\Disable\w+ = (0x0|\(\))\s*$'
  condition: selection and (weakening and not protection_on)
falsepositives:
  - Policies that still set protected values
level: medium
---
title: Defender tamper protection ignored a setting
id: 5f8075b5-5018-4ce2-bb71-b3e98c29b0df
status: test
description: >
  Tamper protection ignored a change that turns no protection off. Group Policy and management
  agents cause this whenever they apply their settings.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 5013
  weakening:
    Value|re|i: '\\(Disable\w+|TamperProtection|Exclusions\\.*)( = .*)?$'
  protection_on:
    Value|re|i: '\\Disable\w+ = (0x0|\(\))\s*$'
  condition: selection and not (weakening and not protection_on)
falsepositives:
  - Group Policy and management agents
level: low
---
title: File restored from Defender quarantine
id: 6931f919-8380-4741-862f-4737affbaff8
status: test
description: >
  A quarantined file was restored. Attackers restore their tools after they are detected.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 1009
  condition: selection
falsepositives:
  - Legitimate files that were quarantined in error
level: medium
---
title: Defender detection history deleted
id: 9bd801f9-97e1-49e4-a595-a21b2eb82372
status: test
description: >
  Microsoft Defender's detection history was deleted, which removes evidence of earlier malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID: 1013
  filter_system:
    User|contains: SYSTEM
  condition: selection and not filter_system
falsepositives:
  - Automatic expiry of the history
level: low
---
title: Defender detected a credential dumper
id: 2293d5d8-ae0b-4638-9c47-e87fc2cfad16
status: test
description: >
  Microsoft Defender detected a tool such as Mimikatz or LaZagne. An attacker is probably active on
  the host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003
  - watchfire.hostile
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1006
      - 1015
      - 1116
      - 1117
    ThreatName|contains:
      - Mimikatz
      - Mikatz
      - LsassDump
      - DumpLsass
      - Dumpert
      - PWDump
      - PwDump
      - Lazagne
      - SharpDPAPI
      - Kekeo
      - Rubeus
      - SecretsDump
      - NanoDump
      - CredDump
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Defender detected a C2 implant
id: 5cbc67d0-ad5e-4e7b-96dc-f30a3c3117b1
status: test
description: >
  Microsoft Defender detected an implant such as Cobalt Strike or Meterpreter. An attacker is
  probably active on the host.
author: Watchfire
date: 2026-12-22
tags:
  - attack.command-and-control
  - attack.t1219
  - watchfire.hostile
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1006
      - 1015
      - 1116
      - 1117
    ThreatName|contains:
      - Meterpreter
      - Cobalt
      - Bruterat
      - Sliver
      - Empire
      - Covenant
      - PoshC2
      - Havoc
      - Metasploit
      - Backdoor
  condition: selection
falsepositives:
  - Authorized penetration tests
level: high
---
title: Defender detected ransomware
id: 9f8d7d1c-d2c7-4d35-a539-966f2d2a4e7b
status: test
description: >
  Microsoft Defender detected ransomware. Other hosts may be affected as well.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1486
  - watchfire.hostile
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1006
      - 1015
      - 1116
      - 1117
    ThreatName|startswith: 'Ransom:'
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Defender detected malware
id: 2bf79bc2-2878-4644-925a-15490eb737dd
status: test
description: >
  Microsoft Defender detected a malicious file. Its origin shows how the host was exposed.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1006
      - 1015
      - 1116
  condition: selection
falsepositives:
  - Legitimate files that were misclassified
level: low
---
title: Defender failed to remove malware
id: b50042a0-b5f5-4c92-a4e0-3ca9178602f4
status: test
description: >
  Microsoft Defender detected malware but could not remediate it, so it may still be active.
author: Watchfire
date: 2026-12-22
tags:
  - attack.execution
  - attack.t1204.002
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1008
      - 1118
      - 1119
  condition: selection
falsepositives:
  - Files on read-only media
level: medium
---
title: Defender ASR rule triggered by LSASS access
id: c525274a-a548-4191-b061-098fef3780d3
status: test
description: >
  An attack surface reduction rule blocked or audited a process reading LSASS. It may have attempted
  credential dumping.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.001
  - watchfire.dual-use
logsource:
  product: windows
  service: windefend
detection:
  selection:
    EventID:
      - 1121
      - 1122
    ID|contains: 9e6c4e1f-7d60-472f-ba1a-a39ef669e4b2
  condition: selection
falsepositives:
  - Programs that inspect all processes
level: low
---
title: EDRSilencer network filter added
id: 653e9db5-bf21-40ed-b7c4-e3c48570437c
status: test
description: >
  A Windows Filtering Platform filter has the name that EDRSilencer uses. It blocks the telemetry of
  security products.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 5441
      - 5447
    FilterName: Custom Outbound Filter
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: Security Center reports Defender as off
id: 2a1d3542-7ea1-4071-bb84-51fd8c61564a
status: test
description: >
  Windows Security Center reported that Microsoft Defender is off, so the host may be unprotected.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: application
detection:
  selection:
    Provider_Name: SecurityCenter
    EventID: 15
    Data|contains: SECURITY_PRODUCT_STATE_OFF
  condition: selection
falsepositives:
  - Installation of another antivirus product
level: low
---
title: Security feature disabled (registry event 4657)
id: d8bfd06d-0adb-4642-8b69-27d05b818e8f
status: test
description: >
  A program other than Group Policy or Defender itself turned off a Defender feature, added an
  exclusion or disabled a security service.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_defender:
    EventID: 4657
    ObjectName|contains: '\Windows Defender'
    ObjectValueName|startswith: Disable
    NewValue: 1
  selection_exclusion:
    EventID: 4657
    ObjectName|contains: '\Windows Defender\Exclusions\'
  selection_service:
    EventID: 4657
    ObjectName|endswith:
      - '\Services\WinDefend'
      - '\Services\Sense'
      - '\Services\EventLog'
      - '\Services\MpsSvc'
      - '\Services\SysmonDrv'
    ObjectValueName: Start
    NewValue: 4
  filter_system:
    - ProcessName:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - ProcessName|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ProcessName|endswith: '\MsMpEng.exe'
    - ProcessName|startswith: 'C:\Windows\WinSxS\'
      ProcessName|endswith: '\TiWorker.exe'
  filter_deleted:
    OperationType: '%%1906'
  condition: 1 of selection_* and not 1 of filter_*
falsepositives:
  - Setup of another antivirus product
level: medium
