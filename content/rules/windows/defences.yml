# Tampering with security products and logging.
title: Defender disabled or exclusion added from the command line
id: 30364427-efa6-4e7f-bb8a-dd38acb472a3
status: test
description: >
  A command disabled a Microsoft Defender feature or added an exclusion. Attackers do this before
  running malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_preference:
    CommandLine|contains: '-mppreference'
    CommandLine|re|i: >-
      (?x)
      (set|add)-mppreference.*(disable[a-z0-9_]+\s+(1|\$?true)|exclusion[a-z0-9_]+|
      defaultaction[a-z0-9_]*\s+(6|allow)|controlledfolderaccess\s+(0|disabled)|
      puaprotection\s+(0|disabled?)|mapsreporting\s+(0|disabled?)|submitsamplesconsent\s+(2|
      never|neversend)|networkprotection\s+(0|disabled)|
      attacksurfacereduction[a-z0-9_]+\s+\S*(0|disabled)|threatid[a-z0-9_]+)
  option_cmdlet:
    CommandLine|contains:
      - Uninstall-WindowsFeature Windows-Defender
      - Uninstall-WindowsFeature -Name Windows-Defender
      - Remove-WindowsFeature Windows-Defender
      - MpPreference class
      - RemoveDefinitions
      - Get-MpPreference | Remove
  option_setting:
    CommandLine|contains:
      - DisableRealtimeMonitoring
      - DisableBehaviorMonitoring
      - DisableIOAVProtection
      - DisableScriptScanning
      - DisableBlockAtFirstSeen
    CommandLine|re|i: >-
      disable[a-z]+["']?(\s*[:=]\s*|\s+(/t\s+\S+\s+)?(/d\s+|-value\s+)?)\W?(1|true)
  option_feature:
    CommandLine|contains:
      - able-windowsoptionalfeature
      - disable-feature
    CommandLine|re|i: >-
      (?x)
      dism(\.exe)?"?\s.*disable-feature.*windows-defender|
      disable-windowsoptionalfeature.*windows-defender
  option_wmi:
    CommandLine|contains: microsoft
    CommandLine|re|i: 'microsoft[\\/]windows[\\/]defender.*(call|invoke|set-)'
  option_registry:
    CommandLine|contains:
      - 'contextmenuhandlers\epp'
      - defender
      - microsoft antimalware
      - securityhealthservice
      - windefend
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|new-itemproperty|sp|delete)\b.*(windows\ defender|windefend|
      microsoft\ antimalware|securityhealthservice|contextmenuhandlers\\epp|defender(api|
      audit)logger)
  option_settings:
    CommandLine|contains: systemsettingsadminflows
    CommandLine|re|i: 'systemsettingsadminflows.*(defender|turnondeveloper)'
  filter_read:
    - CommandLine|re|i: '^"?[a-z0-9:\\]*reg(\.exe)?"?\s+query\s[^&|;(\n]*$'
    - CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\.]*(powershell|pwsh)(\.exe)?"?(\s+-[a-z]+)*\s+"?
        set-mppreference(\s+-disable[a-z]+\s+(0|\$false))+"?$
  condition: 1 of option_* and not filter_read
falsepositives:
  - Migration to another product
  - Exclusions for databases
level: high
---
title: Defender feature disabled in the registry
id: 15e36e81-ca6c-4380-b175-b7f1e8d6f1d4
status: test
description: >
  A registry value was set that disables a Microsoft Defender protection. Attackers do this before
  running malware.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_off:
    TargetObject|contains:
      - '\Windows Defender\'
      - '\Microsoft Antimalware\'
      - '\Windows Defender Security Center\'
    TargetObject|re|i: >-
      (?x)
      \\(disable[a-z0-9_]+|dontreport[a-z0-9_]+|servicekeepalive0|notification_suppress|
      tamperprotectionsource0|uilockdown|hide[a-z0-9_]+|forcequarantine0)$
    Details: 'DWORD (0x00000001)'
  option_zero:
    TargetObject|contains:
      - '\Windows Defender\'
      - '\Microsoft Antimalware\'
      - '\WTDS\'
      - '\Windows Defender Exploit Guard\'
    TargetObject|re|i: >-
      (?x)
      \\(tamperprotection|enablecontrolledfolderaccess|enablenetworkprotection|
      spynetreporting|mpenablepus|puaprotection|mpcloudblocklevel|enablefilehashcomputation|
      serviceenabled|notifymalicious|servicekeepalive|submitsamplesconsent|
      allowfastservicestartup|enabled)$
    Details: 'DWORD (0x00000000)'
  option_exclusion:
    TargetObject|contains: '\windows defender\exclusions\'
    TargetObject|re|i: >-
      (?x)
      \\windows\ defender\\exclusions\\(paths|processes|extensions|temporarypaths|
      ipaddresses)\\
  option_action:
    TargetObject|contains: '\Threats\ThreatIDDefaultAction\'
    Details|contains:
      - '6'
      - '9'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\deviceenroller.exe'
        - 'C:\Windows\CCM\CcmExec.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      Image|endswith:
        - '\MsMpEng.exe'
        - '\MpCmdRun.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
        - 'C:\Program Files\Windows Defender Advanced Threat Protection\'
      Image|endswith: '\MsSense.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\Platform\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: 1 of option_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Setup scripts for servers that use another product
level: high
---
title: Defender exclusion added in the registry
id: 93e405e8-2dbf-4687-8c49-1930a576e0c5
status: test
description: >
  A path, process or extension was excluded from Microsoft Defender scans. Malware can run there
  undetected.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains: '\windows defender\exclusions\'
    TargetObject|re|i: '\\windows defender\\exclusions\\(paths|processes|extensions)\\'
  condition: selection
falsepositives:
  - Exclusions for databases and backups
level: low
---
title: Security service or driver disabled in the registry
id: 01e7d7eb-947f-49d6-93f7-682f12ca152f
status: test
description: >
  The start type of Defender, the firewall, the event log or an EDR was changed to manual or
  disabled. It will not run after a reboot.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\services\\(windefend|wdnisdrv|wdnissvc|wdfilter|wdboot|sense|securityhealthservice|
      wscsvc|mpssvc|bfe|mpsdrv|eventlog|sysmon(64|drv)?|csagent|csfalconservice|
      sentinelagent|ekrn|mdcoresvc|msseccore|webthreatdefsvc|sgrmagent|wuauserv|vss|
      wersvc)\\start$
    Details:
      - 'DWORD (0x00000003)'
      - 'DWORD (0x00000004)'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      Image|endswith: '\MsMpEng.exe'
  filter_updates:
    TargetObject|endswith:
      - '\wuauserv\Start'
      - '\vss\Start'
      - '\wersvc\Start'
      - '\sense\Start'
      - '\webthreatdefsvc\Start'
      - '\SecurityHealthService\Start'
      - '\mpsdrv\Start'
    Details: 'DWORD (0x00000003)'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: selection and not 1 of filter_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Migration to another product
level: medium
---
title: Security tool stopped or removed from the command line
id: dfcafe11-99ec-4f58-928c-d969481de22e
status: test
description: >
  A command stopped, killed, unloaded or uninstalled a security product or logging service.
  Attackers do this before noisy activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_tool:
    CommandLine|contains:
      - '\services\'
      - changestartmode
      - config
      - delete
      - kill
      - msiexec
      - pause
      - pssuspend
      - remove-item
      - remove-service
      - set-service
      - stop
      - sysmon
      - terminate
      - uninstall
      - unload
    CommandLine|re|i: >-
      (?x)
      \b(sc(\.exe)?"?\s+(\\\\\S+\s+)?(stop|delete|config|pause)|net1?(\.exe)?"?\s+(stop|pause)|
      taskkill|stop-service|set-service[^;|]*(disabled|manual|stopped|paused|\s[34]\b)|
      remove-service|stop-process|kill\b|fltmc(\.exe)?"?\s+unload|
      wmic.*(call\s+(stopservice|uninstall|terminate|changestartmode)|\bdelete\b)|
      msiexec.*/(x|uninstall)|sysmon(64a?)?(\.exe)?"?\s+-u|pssuspend|reg(\.exe)?"?\s+delete|
      remove-item|\badd\b.*\\services\\.*start\b)|[^\\\w]uninstall([^s]|$)|
      \\uninstall\w*\.(exe|bat|cmd|ps1)
  selection_what:
    CommandLine|re|i: >-
      (?x)
      \b(windefend|wdnissvc|wdnisdrv|wdfilter|wdboot|sense|mssense|msmpeng|mpssvc|bfe|wscsvc|
      securityhealthservice|eventlog|sysmon(64|drv)?|csfalcon|csagent|crowdstrike|sentinel|
      carbonblack|cbdefense|cb\.exe|ekrn|eset|sophos|savservice|symantec|norton|
      sepmasterservice|smcservice|mcafee|mcshield|masvc|trendmicro|ntrtscan|tmlisten|
      kaspersky|avp|avast|avg|bitdefender|epsecurityservice|malwarebytes|mbam|cylance|
      cyserver|traps|cortex|webroot|wrsvc|huntress|elastic-?(agent|endpoint)|wazuh|osquery|
      splunkforwarder|nxlog|winlogbeat|filebeat|fortiedr|forticlient|cyberark|tanium|fireeye|
      xagt|acronis|ccsvchst|appidsvc|windowssensor|csuninstalltool|veeam|raccine|
      securityhealthsystray)
  filter_start:
    - CommandLine|re|i: '^"?[a-z0-9:\\]*sc(\.exe)?"? +config +[a-z0-9]+ +start= *(delayed-)?auto$'
    - CommandLine|re|i: >-
        (?x) ^"?[a-z0-9:\\.]*(powershell|pwsh)(\.exe)?"?(\s+-[a-z]+)*\s+"?
        set-service\s+(-name\s+)?[a-z0-9]+\s+-startuptype\s+automatic"?$
  filter_update:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\CCM\CcmExec.exe'
    - ParentImage|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      ParentImage|endswith: '\MsMpEng.exe'
  installed_parent:
    - ParentImage|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
    - ParentImage|startswith: ['?:\Program Files\', '?:\Program Files (x86)\']
      IntegrityLevel: [System, S-1-16-16384]
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: >-
    selection_tool and selection_what and not 1 of filter_* and (shell_parent or not
    installed_parent)
falsepositives:
  - Scripted upgrades of security software
level: high
---
title: Service stopped or disabled from the command line
id: d68a73cf-c6bd-4e8b-8cba-a4a58294ab7e
name: service_stopped
status: test
description: >
  A command stopped or disabled a service. Ransomware stops services to unlock their files before
  encryption.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1489
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_service:
    CommandLine|contains:
      - config
      - delete
      - set-service
      - stop
    CommandLine|re|i: >-
      (?x)
      \b(sc(\.exe)?"?\s+(\\\\\S+\s+)?(stop|config\s.*start\s*=\s*disabled|delete)|
      \breg(\.exe)?"?\s+delete\s.*\\services\\|net1?(\.exe)?"?\s+stop|stop-service|
      set-service.*disabled)\b
  option_wmic:
    CommandLine|contains:
      - service
      - terminate
      - uninstall
    CommandLine|re|i: >-
      (?x)
      wmic.*service.*call\s+(stopservice|changestartmode|pauseservice|delete)|
      wmic.*call\s+(terminate|uninstall)
  option_kill:
    Image|endswith: '\taskkill.exe'
    CommandLine|re|i: >-
      (?x)
      /im\s+\S*(sql|oracle|exchange|outlook|excel|winword|firefox|thunderbird|backup|veeam|
      mysql|vmware|vmwp)
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\services.exe'
    - ParentImage|endswith: ['\setup.exe', '.tmp']
      IntegrityLevel: [System, S-1-16-16384]
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: 1 of option_* and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Administrators, deployments and backups
level: low
---
title: AMSI tampering in the registry
id: f926bb21-a743-426c-a8a5-6383298644ae
status: test
description: >
  The Antimalware Scan Interface was disabled, or its provider was removed or hijacked. Scripts then
  run without being scanned.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  option_off:
    TargetObject|endswith: '\Windows Script\Settings\AmsiEnable'
    Details: 'DWORD (0x00000000)'
  option_provider:
    TargetObject|contains: '\Microsoft\AMSI\Providers\'
  option_detour:
    TargetObject|contains: '{fdb00e52-a214-4aa1-8fba-4357bb0072ec}\InProcServer32'
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      Image|endswith:
        - '\MsMpEng.exe'
        - '\MpCmdRun.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: 1 of option_* and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Antivirus installers
level: high
---
title: AMSI, Credential Guard or code integrity disabled from the command line
id: 3976632a-6065-414d-80f0-f351a56be27f
status: test
description: >
  A command changed a setting that disables AMSI, Credential Guard, LSA protection, HVCI or the
  vulnerable driver blocklist.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_key:
    CommandLine|contains:
      - '\amsi\'
      - amsienable
      - configciflags
      - deviceguard
      - disablecmd
      - disablerestrictedadmin
      - disabletaskmgr
      - enablesmartscreen
      - enablevirtualizationbasedsecurity
      - hypervisorenforcedcodeintegrity
      - lmcompatibilitylevel
      - lsacfgflags
      - nolmhash
      - runasppl
      - smartscreenenabled
      - tracingdisabled
      - uselogoncredential
      - vulnerabledriverblocklist
    CommandLine|re|i: >-
      (?x)
      amsienable|\\amsi\\|deviceguard|hypervisorenforcedcodeintegrity|lsacfgflags|
      enablevirtualizationbasedsecurity|vulnerabledriverblocklist|runasppl|enablesmartscreen|
      smartscreenenabled|disablerestrictedadmin|uselogoncredential|nolmhash|
      lmcompatibilitylevel|disablecmd|disabletaskmgr|tracingdisabled|configciflags
  selection_write:
    CommandLine|re|i: >-
      (?x)
      \b(add\s.*hk\w+|delete|set-itemproperty|new-itemproperty|remove-itemproperty|remove-item|sp|
      regwrite)\b
  benign_on:
    CommandLine|re|i: >-
      (?x)
      (runasppl|lsacfgflags|enablevirtualizationbasedsecurity|vulnerabledriverblocklist|
      smartscreenenabled|enablesmartscreen|nolmhash|deviceguard|disablerestrictedadmin|
      amsienable).*(/d|-value)\s+["']?[12]\b|lmcompatibilitylevel.*(/d|-value)\s+["']?[345]\b|
      (uselogoncredential|disablecmd|disabletaskmgr).*(/d|-value)\s+["']?0+\b
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
      - '#'
  condition: selection_key and selection_write and (chained or not benign_on)
falsepositives:
  - Tests of legacy drivers
level: high
---
title: Credential or kernel protection disabled in the registry
id: 36483f1c-f582-4492-a348-a52c3eb58776
status: test
description: >
  A registry value was set that disables Credential Guard, LSA protection or code integrity, or
  enables WDigest. This prepares credential theft or a malicious driver.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  option_zero:
    TargetObject|re|i: >-
      (?x)
      \\(deviceguard\\(.*\\)?(enablevirtualizationbasedsecurity|lsacfgflags|
      requireplatformsecurityfeatures|hypervisorenforcedcodeintegrity|enabled)|
      ci\\config\\vulnerabledriverblocklistenable|lsa\\(runasppl|lsacfgflags|
      disablerestrictedadmin|nolmhash|lmcompatibilitylevel|restrictanonymoussam)|
      explorer\\smartscreenenabled|windows\\system\\enablesmartscreen)$
    Details: 'DWORD (0x00000000)'
  option_one:
    TargetObject|re|i: >-
      (?x)
      \\(wdigest\\uselogoncredential|lsa\\disabledomaincreds0|bootmgrflags|
      ci\\protected\\unlock)$
    Details: 'DWORD (0x00000001)'
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\SecurityHealthService.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\lsass.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  condition: 1 of option_* and (remote_registry or not 1 of trusted_*)
falsepositives:
  - Tests of legacy drivers
level: high
---
title: Registry entry of a security feature deleted
id: 59f000fb-90bf-43f1-a41f-a06d2002d3fb
status: test
description: >
  A registry entry for LSA protection, Credential Guard, an AMSI provider, a security service or an
  event log was deleted, which turns that protection off.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_delete
detection:
  selection:
    TargetObject|contains:
      - 'currentversion\winevt\channels\'
      - 'deviceguard\'
      - lsacfgflags
      - 'microsoft\amsi\providers\{'
      - runasppl
      - 'services\'
    TargetObject|re|i: >-
      (?x)
      \\(deviceguard\\(.*\\)?(enablevirtualizationbasedsecurity|lsacfgflags|
      requireplatformsecurityfeatures)|lsa\\(runasppl|lsacfgflags)|
      microsoft\\amsi\\providers\\\{[^}]+\}|services\\(sysmon(64|drv)?|windefend|wdfilter|
      sense)|currentversion\\winevt\\channels\\.*)$
  trusted_policy:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\wevtutil.exe'
        - 'C:\Windows\SysWOW64\wevtutil.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
      - 'C:\ProgramData\Microsoft\Windows Defender\'
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains: ['\LOCAL SERVICE', '\LOKALER DIENST', '\SERVICE LOCAL', '\SERVICIO LOCAL']
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (remote_registry or script_host or not 1 of trusted_*)
falsepositives:
  - Removal of security software
level: high
---
title: PowerShell logging disabled in the registry
id: 86521caa-8e37-40ff-a459-2565dddcdba3
status: test
description: >
  Script block logging, module logging or transcription was turned off. This hides later PowerShell
  activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\powershell(core)?\\(scriptblocklogging\\enablescriptblock(invocation)?logging|
      modulelogging\\enablemodulelogging|transcription\\enabletranscripting|
      transcription\\enableinvocationheader)$
    Details: 'DWORD (0x00000000)'
  condition: selection
falsepositives:
  - Group Policy changes
level: medium
---
title: Event log or ETW disabled in the registry
id: 94bbe5ce-1241-4d71-989f-f76784a016fc
status: test
description: >
  A registry change disabled an event log channel, an ETW trace that security tools read, or the
  event log service. This hides later activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_event
detection:
  option_channel:
    TargetObject|contains:
      - '\WINEVT\Channels\'
      - '\Control\WMI\Autologger\EventLog-'
      - '\Control\WMI\Autologger\Defender'
      - '\Control\WMI\Autologger\Sense'
    TargetObject|endswith:
      - '\Enabled'
      - '\Start'
      - '\EnableProperty'
      - '\ChannelAccess'
    Details: 'DWORD (0x00000000)'
  option_mini:
    TargetObject|contains: '\Control\MiniNt'
  option_trace:
    - TargetObject|endswith:
        - '\COMPlus_ETWEnabled'
        - '\COMPlus_ETWFlags'
        - '\ETWEnabled'
      Details: ['0', 'DWORD (0x00000000)']
    - TargetObject|endswith: '\TracingDisabled'
      Details: 'DWORD (0x00000001)'
  option_file:
    TargetObject|re|i: >-
      (?x)
      \\services\\eventlog\\(security|system|application)\\(file|maxsize|retention|
      customsd)$
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\cmd.exe'
      - '\rundll32.exe'
  option_lock:
    TargetObject|endswith: '\Policies\System\Audit\ProcessCreationIncludeCmdLine_Enabled'
    Details: 'DWORD (0x00000000)'
  option_access:
    TargetObject|contains:
      - '\WINEVT\Channels\'
      - '\Services\EventLog\'
    TargetObject|endswith:
      - '\ChannelAccess'
      - '\CustomSD'
    Details|contains: '(D;'
  filter_system:
    - Image:
        - 'C:\Windows\System32\svchost.exe'
        - 'C:\Windows\System32\wevtutil.exe'
        - 'C:\Windows\SysWOW64\wevtutil.exe'
        - 'C:\Windows\System32\services.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\omadmclient.exe'
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\taskhostw.exe'
        - 'C:\Windows\CCM\CcmExec.exe'
        - 'C:\Windows\System32\mmc.exe'
        - 'C:\Windows\System32\diagtrackrunner.exe'
        - 'C:\Windows\System32\wbem\WmiPrvSE.exe'
        - 'C:\Windows\SysWOW64\wbem\WmiPrvSE.exe'
        - 'C:\Windows\System32\dism.exe'
        - 'C:\Windows\SysWOW64\dism.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      Image|endswith: '\MsMpEng.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender Advanced Threat Protection\'
        - 'C:\Program Files\Windows Defender Advanced Threat Protection\'
      Image|endswith: '\MsSense.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  filter_capacity:
    - TargetObject|endswith: '\MaxSize'
      Details|re|i: '^DWORD \(0x([1-9a-f].|0[1-9a-f])'
    - TargetObject|endswith: '\Retention'
      Details: 'DWORD (0x00000000)'
  condition: 1 of option_* and not 1 of filter_*
falsepositives:
  - Slimmed-down system images
level: medium
---
title: Event log cleared from the command line
id: db007f48-a842-4f1f-8549-139efd47a92e
name: log_cleared
status: test
description: >
  A command cleared a Windows event log. Attackers do this to remove evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_tool:
    CommandLine|contains: wevtutil
    CommandLine|re|i: 'wevtutil(\.exe)?"?\s+.*\b(cl|clear-log)\b'
  option_shell:
    CommandLine|contains:
      - Clear-EventLog
      - Remove-EventLog
      - Limit-EventLog
      - Clear-WinEvent
      - ClearEventLog
      - cleareventlog
      - 'EventLogSession]::GlobalSession.ClearLog'
      - '.ClearLog('
  option_wmic:
    CommandLine|contains: nteventlog
    CommandLine|re|i: 'wmic.*nteventlog.*(clear|backup|call)'
  condition: 1 of option_*
falsepositives:
  - Preparation of system images
level: medium
---
title: Auditing or logging disabled from the command line
id: 0adc950d-5caa-486c-b545-91676f28ab47
status: test
description: >
  A command disabled the audit policy, an event log, an ETW trace or PowerShell logging. This hides
  later activity.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_audit:
    CommandLine|contains: auditpol
    CommandLine|re|i: >-
      (?x)
      auditpol(\.exe)?"?\s+.*[-/](clear|remove|set.*(success|failure)\s*:\s*disable|restore)
  option_log:
    CommandLine|contains: wevtutil
    CommandLine|re|i: 'wevtutil(\.exe)?"?\s+(sl|set-log)\s.*/(e|enabled)\s*:\s*f'
  option_trace:
    CommandLine|contains:
      - complus_etwenabled
      - logman
      - remove-etwtraceprovider
      - set-etwtraceprovider
    CommandLine|re|i: >-
      (?x)
      logman(\.exe)?"?\s+(stop|delete|update).*(eventlog-|edr|defender|sysmon|threat)|
      remove-etwtraceprovider|set-etwtraceprovider.*0x11|complus_etwenabled\s*=\s*0
  option_registry:
    CommandLine|contains:
      - '\transcription'
      - autologger
      - 'control\minint'
      - modulelogging
      - processcreationincludecmdline
      - scriptblocklogging
      - 'services\eventlog'
      - 'winevt\channels'
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|new-itemproperty|sp|delete)\b.*(scriptblocklogging|
      modulelogging|\\transcription|control\\minint|autologger\\(eventlog-|defender|sense)|
      winevt\\channels|
      processcreationincludecmdline|
      services\\eventlog(\\(security|system|application))?["']?\s)
  option_variable:
    CommandLine|contains:
      - COMPlus_ETWEnabled
      - COMPlus_ETWFlags
      - 'DOTNET_EnableEventPipe=0'
  benign_on:
    CommandLine|re|i: '(/d|-value)\s+["'']?1\b'
  chained:
    CommandLine|contains:
      - '&'
      - '|'
      - ';'
      - '#'
  condition: 1 of option_* and (chained or not benign_on)
falsepositives:
  - Audit policy changes
level: high
---
title: Attack tool that disables event logging or EDR
id: 944df756-5132-4af0-8a05-afde75dcb888
status: test
description: >
  A tool such as Phant0m, EDRSilencer or Backstab was started. These tools suspend, mute or kill the
  event log service or a security agent.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.hostile
logsource:
  product: windows
  category: process_creation
detection:
  option_name:
    CommandLine|contains:
      - SharpEvtMute
      - EvtMuteHook
      - phant0m
      - EDRSilencer
      - EDRFreeze
      - edr-freeze
  option_word:
    CommandLine|contains: [backstab, killav]
    CommandLine|re|i: '\b(backstab(64)?|killav)(\.(exe|bat|ps1)\b|\s+-)'
  filter_search:
    Image|startswith: ['C:\Windows\System32\', 'C:\Program Files\', 'C:\Program Files (x86)\']
    Image|endswith: ['\findstr.exe', '\find.exe', '\rg.exe', '\git.exe', '\notepad.exe',
      '\chrome.exe', '\msedge.exe', '\firefox.exe']
  condition: 1 of option_* and not filter_search
falsepositives:
  - Security tests
level: high
---
title: Windows Firewall disabled from the command line
id: 94849d98-0623-4c05-85e5-fa2c35e38fe6
status: test
description: >
  A command turned off the firewall or allowed all inbound traffic, which exposes every listening
  service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_off:
    CommandLine|contains: firewall
    CommandLine|re|i: >-
      (?x)
      netsh.*(advfirewall.*state\s+off|firewall\s+set\s+opmode.*disable)|
      set-netfirewallprofile.*(-enabled\s+(false|\$false|0)|defaultinboundaction\s+allow)
  option_registry:
    CommandLine|contains: firewallpolicy
    CommandLine|re|i: >-
      (?x)
      \b(add|set-itemproperty|sp)\b.*firewallpolicy.*
      (enablefirewall[^;&|]*\s["']?(0x)?0+\b|/d\s+"?0+\b[^;&|]*enablefirewall|
      disablenotifications[^;&|]*\s["']?1\b|donotallowexceptions[^;&|]*\s["']?0\b)
  condition: 1 of option_*
falsepositives:
  - Connectivity troubleshooting
level: medium
---
title: Windows Firewall rule changed from the command line
id: be9775aa-251f-43c0-b983-6fb2a739c937
status: test
description: >
  A command added, changed or deleted a firewall rule. Attackers open ports for remote access.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: firewall
    CommandLine|re|i: >-
      (?x)
      netsh.*(advfirewall\s+firewall\s+(add|delete|set)|firewall\s+(add|delete|set))|
      new-netfirewallrule|remove-netfirewallrule|set-netfirewall(rule|setting)|
      disable-netfirewallrule
  filter_setup:
    - ParentImage:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\services.exe'
    - ParentImage|endswith: ['\setup.exe', '.tmp']
      IntegrityLevel: [System, S-1-16-16384]
  # The rule admits only Zoom's own program, at a site that has seen this installer do so before.
  filter_zoom:
    ParentImage|endswith: '\AppData\Roaming\Zoom\bin\Installer.exe'
    CommandLine|re|i: >-
      (?x)
      ^\S*netsh\S*\ advfirewall\ firewall\ add\ rule(\ \w+=(\w+|"[\w\ ]+"))*
      \ program="?c:\\users\\[^\\&|;]+\\appdata\\roaming\\zoom\\bin\\(zoom|airhost)\.exe"?
      (\ \w+=\w+)*$
    window.first_seen.parent|lt: 2
  installed_parent:
    ParentImage|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  shell_parent:
    ParentImage|endswith: ['\pwsh.exe', '\bash.exe', '\sh.exe', '\git.exe', '\node.exe',
      '\python.exe', '\pythonw.exe', '\java.exe', '\javaw.exe', '\WindowsTerminal.exe',
      '\winword.exe', '\excel.exe', '\powerpnt.exe', '\sqlservr.exe']
  condition: selection and not 1 of filter_* and (shell_parent or not installed_parent)
falsepositives:
  - Installers and administrators
level: low
---
title: Windows Firewall opened for remote access or a suspicious program
id: f2220346-bf11-43ca-b0f5-d755efe434e2
status: test
description: >
  A command allowed a remote administration port, or a program in a user-writable directory, through
  the firewall.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: firewall
    CommandLine|re|i: '(netsh.*firewall.*(add|set)|new-netfirewallrule|enable-netfirewallrule)'
  selection_what:
    CommandLine|contains:
      - '%appdata%'
      - '%temp%'
      - '135'
      - '3389'
      - '4444'
      - '445'
      - '5985'
      - '5986'
      - '\programdata\'
      - '\temp\'
      - '\users\public\'
      - file and printer sharing
      - network discovery
      - 'protocol=any'
      - remote administration
      - remote desktop
      - remotedesktop
    CommandLine|re|i: >-
      (?x)
      \\users\\public\\|\\temp\\|\\programdata\\|%temp%|%appdata%|\b(3389|5985|5986|445|135|
      4444)\b|remote\ desktop|remotedesktop|remote\ administration|
      file\ and\ printer\ sharing|network\ discovery|protocol=any
  benign_block:
    CommandLine|contains:
      - 'action=block'
      - '-Action Block'
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  allowing:
    CommandLine|contains:
      - allow
      - '&'
      - ';'
      - '#'
  condition: selection and selection_what and not 1 of filter_* and (allowing or not benign_block)
falsepositives:
  - Administrators enabling remote access
level: medium
---
title: Windows Firewall disabled in the registry
id: 487a2802-1fb0-4936-bf42-4d7b79f9cbd7
status: test
description: >
  A registry value was set that turns off a firewall profile, which exposes every listening service.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.004
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: '\\(firewallpolicy|windowsfirewall)\\[a-z0-9_]+profile\\enablefirewall$'
    Details: 'DWORD (0x00000000)'
  filter_policy:
    Image: 'C:\Windows\System32\omadmclient.exe'
  condition: selection and not filter_policy
falsepositives:
  - Connectivity troubleshooting
  - Group Policy
level: medium
---
title: Safe Mode configuration changed from the command line
id: c14dd982-1b25-46a6-ac35-b130d3f94062
status: test
description: >
  A command added or removed SafeBoot entries. Ransomware runs in Safe Mode, where security products
  do not start.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.009
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    CommandLine|contains: '\control\safeboot'
    CommandLine|re|i: >-
      (?x)
      \b(add|copy|delete|new-item|new-itemproperty|remove-item|
      import)\b.*\\control\\safeboot
  filter_setup:
    ParentImage:
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
  condition: selection and not filter_setup
falsepositives:
  - Remote support tools that work in Safe Mode
level: high
---
title: Service registered for Safe Mode
id: 3c7eba34-5b8d-43a6-862f-109f40dd22d4
status: test
description: >
  A service was added to the SafeBoot registry keys. Ransomware runs in Safe Mode, where security
  products do not start.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.009
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|contains:
      - '\Control\SafeBoot\Minimal\'
      - '\Control\SafeBoot\Network\'
    TargetObject|endswith: '\(Default)'
    Details: Service
  trusted_setup:
    - Image:
        - 'C:\Windows\System32\msiexec.exe'
        - 'C:\Windows\SysWOW64\msiexec.exe'
        - 'C:\Windows\System32\poqexec.exe'
        - 'C:\Windows\SysWOW64\poqexec.exe'
        - 'C:\Windows\System32\drvinst.exe'
    - Image: 'C:\Windows\servicing\TrustedInstaller.exe'
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|startswith:
        - 'C:\ProgramData\Microsoft\Windows Defender\'
        - 'C:\Program Files\Windows Defender\'
      Image|endswith: '\MsMpEng.exe'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  trusted_folder:
    Image|startswith:
      - 'C:\Program Files\'
      - 'C:\Program Files (x86)\'
  script_host:
    Image|re|i: '\\(pwsh|pythonw?|node|javaw?|winword|excel|powerpnt|sqlservr)\.exe$'
  condition: selection and (script_host or not 1 of trusted_*)
falsepositives:
  - Remote support tools that work in Safe Mode
level: medium
---
title: Sysmon configuration changed
id: 760a42f0-6485-4a13-b239-5c2ba4df0ae2
status: test
description: >
  Sysmon loaded a new configuration. An unplanned change may exclude an attacker's activity from the
  logs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: sysmon_status
detection:
  selection:
    EventID: 16
  filter_service:
    Configuration|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
  condition: selection and not filter_service
falsepositives:
  - Configuration updates
level: low
---
title: Sysmon service stopped
id: ccb63a45-b23d-44a5-b89e-ae4450879b4f
status: test
description: >
  The Sysmon service stopped, so process, network and file activity is no longer logged.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: sysmon_status
detection:
  selection:
    EventID: 4
    State: Stopped
  condition: selection
falsepositives:
  - Shutdowns and upgrades
level: low
---
title: Sysmon driver or configuration error
id: 131d9ab8-5b91-4099-a173-04a0b009bc78
status: test
description: >
  Sysmon reported dropped events or could not access its driver or configuration. Tampering causes
  these errors.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: sysmon_error
detection:
  selection:
    Description|contains:
      - Failed to open service configuration
      - Failed to connect to the driver
      - Events dropped
      - Failed to access the driver
  condition: selection
falsepositives:
  - Hosts under heavy load
level: low
---
title: Command history or execution artifacts deleted
id: 315af4fb-a811-4a3f-bdf4-83cfbd4f9261
status: test
description: >
  A command deleted the PowerShell history, the Run dialog history, Prefetch files or similar
  artifacts. Attackers do this to hinder forensics.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.003
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_history:
    CommandLine|contains:
      - '(get-psreadlineoption).historysavepath'
      - '.evtx'
      - '\appcompat\programs'
      - '\prefetch\'
      - '\recent\'
      - activitiescache
      - amcache
      - clear-history
      - consolehost_history
      - 'inetpub\logs'
      - set-psreadlineoption
    CommandLine|re|i: >-
      (?x)
      (\bdel|erase|remove-item|\brm|clear-content)\s.*(consolehost_history|
      \\recent\\|inetpub\\logs|\\prefetch\\|\\appcompat\\programs|amcache|\.evtx|
      activitiescache)|set-psreadlineoption.*historysavestyle\s+savenothing|clear-history|
      \(get-psreadlineoption\)\.historysavepath.*(remove|\brm\b|del)
  option_registry:
    CommandLine|contains:
      - delete
      - remove-item
    CommandLine|re|i: >-
      (?x)
      (delete|remove-item[a-z0-9_]*)\b.*(runmru|typedpaths|recentdocs|userassist|
      terminal\ server\ client|opensavepidlmru|shellbags|bagmru|appcompatcache|mountpoints2)
  option_journal:
    CommandLine|contains:
      - baseflushappcompatcache
      - fsutil
      - shimflushcache
    CommandLine|re|i: >-
      (?x)
      fsutil(\.exe)?"?\s+usn\s+(deletejournal|createjournal)|baseflushappcompatcache|
      shimflushcache
  condition: 1 of option_*
falsepositives:
  - Cleanup utilities
level: medium
---
title: Run dialog or RDP history deleted from the registry
id: 0b55f4e2-4c1d-4a6f-9004-163c5d5d5ccc
status: test
description: >
  The RunMRU, TypedPaths or Remote Desktop client history was deleted. This hides which commands
  were run and which hosts were reached.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.003
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_delete
detection:
  selection:
    TargetObject|contains:
      - 'explorer\'
      - 'terminal server client\'
    TargetObject|re|i: >-
      (?x)
      \\(explorer\\(runmru|typedpaths)|terminal\ server\ client\\(default|
      servers))(\\[^\\]+)?$
  trusted_program:
    - Image: ['C:\Windows\explorer.exe', 'C:\Windows\System32\svchost.exe',
        'C:\Windows\System32\mstsc.exe']
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  remote_registry:
    Image|endswith: '\svchost.exe'
    User|contains:
      - '\LOCAL SERVICE'
      - '\LOKALER DIENST'
      - '\SERVICE LOCAL'
      - '\SERVICIO LOCAL'
  condition: selection and (remote_registry or not trusted_program)
falsepositives:
  - Cleanup utilities
level: medium
---
title: Log or forensic artifact file deleted
id: c843b322-5e7d-44d2-9d78-338d3261f71a
status: test
description: >
  An event log, web server log, PowerShell history or Prefetch file was deleted by an unexpected
  process. This destroys evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.004
  - watchfire.dual-use
logsource:
  product: windows
  category: file_delete
detection:
  selection:
    TargetFilename|contains:
      - '\logs\'
      - '\windows\prefetch\'
      - consolehost_history.txt
      - teamviewer
    TargetFilename|re|i: >-
      (?x)
      \\winevt\\logs\\[^\\]+\.evtx$|\\inetpub\\logs\\logfiles\\.*\.log$|
      consolehost_history\.txt$|\\windows\\prefetch\\[^\\]+\.pf$|\\logs\\(catalina|access|
      localhost)[^\\]*\.(log|txt)$|teamviewer[0-9]*_logfile\.log$
  # The next rule reports the exempted events that an attacker could imitate.
  filter_owner:
    - Image: ['C:\Windows\System32\svchost.exe', 'C:\Windows\System32\inetsrv\w3wp.exe',
        'C:\Windows\SysWOW64\inetsrv\w3wp.exe', 'C:\Windows\System32\cleanmgr.exe', System,
        'C:\Windows\System32\dllhost.exe', 'C:\Windows\SysWOW64\dllhost.exe']
    - Image|startswith: ['C:\Program Files\', 'C:\Program Files (x86)\']
      Image|endswith: ['\tomcat9.exe', '\teamviewer_service.exe', '\teamviewer.exe']
    - Image|startswith: 'C:\Windows\WinSxS\'
      Image|endswith: '\TiWorker.exe'
    - Image|endswith: ['\java.exe', '\httpd.exe']
      TargetFilename|re|i: '\\logs\\(catalina|access|localhost)[^\\]*\.(log|txt)$'
    - Image: 'C:\$WINDOWS.~BT\Sources\SetupHost.exe'
      TargetFilename|startswith: 'C:\$WINDOWS.~BT\'
  condition: selection and not filter_owner
falsepositives:
  - Log rotation jobs
level: medium
---
title: Web server log deleted by Java or Apache
id: d02fd8c9-986d-4140-bd08-645a0f15fec5
status: test
description: >
  A program with the name of a web server deleted an access log. Log rotation does so, but so does a
  web shell that covers its tracks.
author: Watchfire
date: 2026-12-31
tags:
  - attack.defense-evasion
  - attack.t1070.004
  - watchfire.dual-use
logsource:
  product: windows
  category: file_delete
detection:
  selection:
    Image|endswith: ['\java.exe', '\httpd.exe']
    TargetFilename|re|i: '\\logs\\(catalina|access|localhost)[^\\]*\.(log|txt)$'
  condition: selection
falsepositives:
  - Log rotation
level: low
---
title: Event log file created in an unusual location
id: 94b8b15d-6dab-49e7-bb93-2a3d7273ca49
status: test
description: >
  An .evtx file was written outside the log directory. Attackers redirect logs or copy them for
  reconnaissance.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.002
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|endswith: '.evtx'
  filter_place:
    - TargetFilename|startswith: ['C:\Windows\System32\winevt\Logs\', 'C:\Windows\WinSxS\']
    - TargetFilename|contains: ['\winevt\Logs\', '\ProgramData\Microsoft\Windows\Containers\',
        '\CollectGuestLogs', '\WinSxS\', '\MEMORY', '\ProgramData\Microsoft\Diagnosis',
        '\MDMDiagnostics\', '\Windows\System32\LogFiles']
      User|endswith: ['\SYSTEM', '\Système', '\SISTEMA', '\СИСТЕМА']
  condition: selection and not filter_place
falsepositives:
  - Administrators exporting logs
level: low
---
title: Windows security setting weakened from the command line
id: f447eeaa-636b-4238-9320-2fae179f8937
status: test
description: >
  A command relaxed a setting for scripts, macros, downloads, UAC or updates. This makes malicious
  code easier to run.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_write:
    CommandLine|re|i: '\b(add|set|set-itemproperty|new-itemproperty|sp)\b'
  selection_key:
    CommandLine|contains:
      - '\security\trusted locations'
      - accessvbom
      - alwaysinstallelevated
      - consentpromptbehavior
      - depoff
      - disableexploreruntil
      - disableregistrytools
      - disablesr
      - disablewindowsupdate
      - enablelua
      - enablescripts
      - enableundockableprinters
      - executionpolicy
      - grouppolicyrefreshtime
      - localaccounttokenfilterpolicy
      - lowriskfiletypes
      - noautoupdate
      - nocontrolpanel
      - nowindowsupdate
      - promptonsecuredesktop
      - 'protectedview\disable'
      - pythonfunctionwarnings
      - restrictanonymous
      - savezoneinformation
      - symlinkevaluation
      - vbawarnings
      - 'zonemap\'
    CommandLine|re|i: >-
      (?x)
      symlinkevaluation|grouppolicyrefreshtime|pythonfunctionwarnings|depoff|
      [^-]executionpolicy["']?\s.*(bypass|unrestricted)|enablescripts|nocontrolpanel|
      zonemap\\(domains|protocoldefaults)|savezoneinformation|lowriskfiletypes|vbawarnings|
      accessvbom|protectedview\\disable|\\security\\trusted\ locations|disableregistrytools|
      nowindowsupdate|noautoupdate|disablewindowsupdate|localaccounttokenfilterpolicy|enablelua|
      consentpromptbehavior|promptonsecuredesktop|restrictanonymous|alwaysinstallelevated|
      disableexploreruntil|enableundockableprinters|disablesr
  option_authentication:
    CommandLine|contains:
      - uselogoncredential
      - disablerestrictedadmin
      - dsrmadminlogonbehavior
      - disablepasswordchange
      - limitblankpassworduse
    CommandLine|re|i: >-
      (?x)
      (uselogoncredential|dsrmadminlogonbehavior|disablepasswordchange).*(/d|-value)\s+"?(0x)?0*[12]\b|
      (disablerestrictedadmin|limitblankpassworduse).*(/d|-value)\s+"?(0x)?0+\b
  filter_gpo:
    ParentImage:
      - 'C:\Windows\System32\gpscript.exe'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\CCM\CcmExec.exe'
  # Install scripts relax the policy for their own process, which changes no setting.
  condition: selection_write and not filter_gpo and (selection_key or option_authentication)
falsepositives:
  - Computer setup scripts
level: medium
---
title: Execution policy or desktop setting changed from the command line
id: 04c69ef4-6eeb-4826-9f85-68db86c07bcb
status: test
description: >
  A command relaxed the PowerShell execution policy, or changed a setting such as the wallpaper, the
  screen lock or the display of hidden files. Setup scripts do this routinely, and so does malware.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection_write:
    CommandLine|re|i: '\b(add|set|set-itemproperty|new-itemproperty|sp)\b'
  option_desktop:
    CommandLine|contains:
      - disablefirstruncustomize
      - dontdisplaynetworkselectionui
      - hidefileext
      - ieharden
      - legalnotice
      - screensaveactive
      - screensaverissecure
      - screensavetimeout
      - showsuperhidden
      - wallpaper
      - write protection
      - writeprotect
  option_policy:
    CommandLine|contains: Set-ExecutionPolicy
    CommandLine|re|i: 'set-executionpolicy\s[^;]*(bypass|unrestricted)'
  process_scope:
    CommandLine|re|i: 'set-executionpolicy(\s+-?[a-z]+)*\s+-scope\s+process'
  second_policy:
    CommandLine|re|i: '(?s)set-executionpolicy.*set-executionpolicy'
  filter_gpo:
    ParentImage:
      - 'C:\Windows\System32\gpscript.exe'
      - 'C:\Windows\System32\msiexec.exe'
      - 'C:\Windows\SysWOW64\msiexec.exe'
      - 'C:\Windows\CCM\CcmExec.exe'
  condition: >-
    selection_write and not filter_gpo and
    (option_desktop or (option_policy and (second_policy or not process_scope)))
falsepositives:
  - Computer provisioning and logon scripts
level: low
---
title: Registry import or export with regedit, reg or regini
id: 21f5f09b-abe9-47c0-bae0-d4aa28db3a4e
status: test
description: >
  Registry data was imported from or exported to a file. An import keeps the changed keys off the
  command line.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  option_editor:
    Image|endswith: '\regedit.exe'
    CommandLine|re|i: '[-/]s\b|\.reg\b'
  option_reg:
    Image|endswith: '\reg.exe'
    CommandLine|re|i: '\bimport\b'
  option_ini:
    Image|endswith: '\regini.exe'
    CommandLine|contains: '.'
  option_export:
    Image|endswith: '\regedit.exe'
    CommandLine|re|i: '[-/](e|a)\s'
  condition: 1 of option_*
falsepositives:
  - Software deployment
level: low
---
title: Sysmon reconfigured from the command line
id: 6f791548-54c7-45c9-9dff-f148fcedc444
status: test
description: >
  A command gave Sysmon a new configuration, which may exclude an attacker's activity from the logs.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: process_creation
detection:
  selection:
    Image|endswith:
      - '\sysmon.exe'
      - '\sysmon64.exe'
      - '\sysmon64a.exe'
    CommandLine|re|i: '\s[-/](c|i|m)\b'
  condition: selection
falsepositives:
  - Configuration updates
level: low
---
title: Explorer, browser or Office security setting weakened in the registry
id: f7eb0562-d441-49ce-833e-65aadf8b823e
status: test
description: >
  A script or tool changed a setting that hides files, disables system tools or relaxes the handling
  of downloads. Malware does this to avoid discovery.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1112
  - watchfire.dual-use
logsource:
  product: windows
  category: registry_set
detection:
  selection:
    TargetObject|re|i: >-
      (?x)
      \\(hidefileext|hidden|showsuperhidden|start_tracked[a-z0-9_]*|disablecmd|
      disabletaskmgr|disableregistrytools|nocontrolpanel|norun|nofolderoptions|nologoff|
      noclose|nodesktop|disallowrun|disallowrun\\[0-9]+|disablelockworkstation|
      disablechangepassword|hideclock|hidesca[a-z0-9_]+|disablenotificationcenter|
      toastenabled|notification_suppress|savezoneinformation|lowriskfiletypes|
      moderiskfiletypes|hidezoneinfoonproperties|scanwithantivirus|defaultfiletyperisk|
      enabledohpolicy|dnsoverhttpsmode|enableautodoh|disablefirstruncustomize|ieharden|
      isinstalled|protocoldefaults\\https?|zones\\[0-9]\\[0-9]{4}|enablescripts|
      executionpolicy|schusestrongcrypto|autoshare(wks|server)|enablelinkedconnections|
      longpathsenabled|crashdumpenabled|fallowtogethelp|disablemacroruntimescanscope|
      macroruntimescanscope|dontupdatelinks|pythonfunctionwarnings|workbooklinkwarnings|
      allowdde|bypasscertificatepinning[a-z0-9_]*|enablelocalmanifestfiles|enabletestsigning|
      allowdevelopmentwithoutdevlicense|allowalltrustedapps|turnoffcheck|verifierflags|
      trustmodelevel|promptingmode|disableprivacyexperience|enableautobackup|
      enableperiodicbackup|lockscreenimage[a-z0-9_]*|tls\ 1\.[01]\\(server|client)\\enabled|
      ssl\ [23]\.0\\(server|client)\\enabled|altitude|legalnotice(text|caption)|wallpaper)$
  selection_writer:
    Image|endswith:
      - '\reg.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\cscript.exe'
      - '\mshta.exe'
      - '\regedit.exe'
      - '\rundll32.exe'
      - '\regsvr32.exe'
      - '\python.exe'
      - '\wmiprvse.exe'
  condition: selection and selection_writer
falsepositives:
  - Computer setup scripts
level: low
---
title: WDAC policy written by a script or shell
id: bc074de6-41c9-4d75-a269-33981cef3898
status: test
description: >
  A code integrity policy was written by an unusual process. A malicious policy can block security
  products from starting.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: windows
  category: file_event
detection:
  selection:
    TargetFilename|contains: '\System32\CodeIntegrity\'
    TargetFilename|endswith:
      - '.cip'
      - '.p7b'
    Image|endswith:
      - '\cmd.exe'
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\explorer.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
      - '\xcopy.exe'
      - '\dllhost.exe'
      - '\System'
  condition: selection
falsepositives:
  - Administrators deploying policies
level: medium
---
title: Mark of the Web removed
id: b1cdf600-5e53-4762-8467-9f53d610f8f8
status: test
description: >
  A shell deleted the Zone.Identifier stream of a file. Windows then opens the download without
  warnings or Protected View.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1553.005
  - watchfire.dual-use
logsource:
  product: windows
  category: file_delete
detection:
  selection:
    TargetFilename|endswith: ':Zone.Identifier'
    Image|endswith:
      - '\powershell.exe'
      - '\pwsh.exe'
      - '\cmd.exe'
      - '\wscript.exe'
      - '\mshta.exe'
      - '\rundll32.exe'
  condition: selection
falsepositives:
  - Users who unblock files
level: low
---
title: Many services stopped or disabled on one host
id: b376728f-49c9-49ff-a8ae-ac5239a2a2ba
status: test
description: >
  At least ten different commands stopped or disabled services on one host in ten minutes.
  Ransomware does this to unlock files before encryption.
author: Watchfire
date: 2026-12-22
tags:
  - attack.impact
  - attack.t1489
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - service_stopped
  group-by:
    - Computer
  timespan: '10m'
  condition:
    field: CommandLine
    gte: 10
generate: true
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Scripted shutdown of a large application
level: high
---
title: Multiple event logs cleared
id: 87a63f8a-51a8-4887-8717-101eb5f119e4
status: test
description: >
  Commands cleared at least five event logs on one host in ten minutes. Attackers do this to remove
  evidence.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1070.001
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - log_cleared
  group-by:
    - Computer
  timespan: '10m'
  condition:
    field: CommandLine
    gte: 5
generate: true
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Preparation of system images
level: high
