# Events that the rules in windows_protocols.yml must match, and events that they must not match.
- rule: 'Lateral movement: service created on another host'
  fires:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "svcctl",
      operation: "CreateServiceW"}
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "svcctl",
      operation: "CreateServiceWOW64W"}
  quiet:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "svcctl",
      operation: "OpenServiceW"}

- rule: 'Lateral movement: task scheduled on another host'
  fires:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "atsvc",
      operation: "JobAdd"}
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint:
      "ITaskSchedulerService", operation: "SchRpcRegisterTask"}
  quiet:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint:
      "ITaskSchedulerService", operation: "SchRpcEnumTasks"}

- rule: 'Lateral movement: WMI method called on another host'
  fires:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "IWbemServices",
      operation: "ExecMethod"}
  quiet:
  - {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "IWbemServices",
      operation: "ExecQuery"}
  - window: {src.role: 6}
    record: {_path: "dce_rpc", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", endpoint: "IWbemServices",
      operation: "ExecMethod"}

- rule: 'Lateral movement: program on an administrative share'
  fires:
  - {_path: "smb_files", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", action: "SMB::FILE_OPEN",
      path: "\\\\fs1\\ADMIN$", name: "a.exe"}
  - {_path: "smb_files", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", action: "SMB::FILE_OPEN",
      name: "\\WINDOWS\\a.exe"}
  quiet:
  - {_path: "smb_files", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", action: "SMB::FILE_OPEN",
      path: "\\\\dc1\\netlogon", name: "logon.bat"}
  - {_path: "smb_files", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", action: "SMB::FILE_OPEN",
      path: "\\\\fs1\\C$", name: "notes.txt"}

- rule: 'Administrative share connected'
  fires:
  - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.1", path: "\\\\pc\\C$"}
  quiet:
  - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.1", path: "\\\\pc\\IPC$"}

- rule: 'Lateral movement: administrative shares of several hosts'
  fires:
  - - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.1", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.2", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.3", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.4", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.5", path: "\\\\pc\\C$"}
  quiet:
  - - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.1", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.2", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.3", path: "\\\\pc\\C$"}
    - {_path: "smb_mapping", id.orig_h: "10.0.0.5", id.resp_h: "10.0.1.4", path: "\\\\pc\\C$"}

- rule: 'Brute force over Kerberos on the network'
  fires:
  - window: {auth.failures_pair_1d: 100}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false,
      request_type: "AS", client: "ann/CORP"}
  quiet:
  - window: {auth.failures_pair_1d: 99}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false,
      request_type: "AS", client: "ann/CORP"}

- rule: 'Password spraying over Kerberos on the network'
  fires:
  - window: {auth.failed_users_src_1d: 15}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false,
      request_type: "AS", client: "ann/CORP"}
  quiet:
  - window: {auth.failed_users_src_1d: 15, auth.recovered_ratio_src_1d: 0.5}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false,
      request_type: "AS", client: "ann/CORP"}

- rule: 'Successful Kerberos authentication on the network after brute force'
  fires:
  - window: {auth.failed_users_before_logon: 8}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: true,
      request_type: "AS", client: "ann/CORP"}
  quiet:
  - window: {auth.failures_before_logon: 99}
    record: {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: true,
      request_type: "AS", client: "ann/CORP"}

- rule: 'Brute force over NTLM on the network'
  fires:
  - window: {auth.failures_pair_1d: 100}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false, username:
      "ann"}
  quiet:
  - window: {auth.failures_pair_1d: 99}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false, username:
      "ann"}

- rule: 'Password spraying over NTLM on the network'
  fires:
  - window: {auth.failed_users_src_1d: 15}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false, username:
      "ann"}
  quiet:
  - window: {auth.failed_users_src_1d: 15, auth.recovered_ratio_src_1d: 0.5}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: false, username:
      "ann"}

- rule: 'Successful NTLM authentication on the network after brute force'
  fires:
  - window: {auth.failed_users_before_logon: 8}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: true, username:
      "ann"}
  quiet:
  - window: {auth.failures_before_logon: 99}
    record: {_path: "ntlm", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", success: true, username:
      "ann"}

- rule: 'Kerberos ticket with weak encryption on the network'
  fires:
  - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
      client: "ann/CORP", success: true, service: "MSSQLSvc/db1", cipher: "rc4-hmac"}
  quiet:
  - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
      client: "ann/CORP", success: true, service: "MSSQLSvc/db1", cipher:
      "aes256-cts-hmac-sha1-96"}
  - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
      client: "ann/CORP", success: true, service: "cifs/fs1", cipher: "rc4-hmac"}

- rule: 'Kerberoasting on the network: weak tickets for several services'
  fires:
  - - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db0", cipher: "rc4-hmac"}
    - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db1", cipher: "rc4-hmac"}
    - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db2", cipher: "rc4-hmac"}
    - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db3", cipher: "rc4-hmac"}
  quiet:
  - - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db0", cipher: "rc4-hmac"}
    - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db1", cipher: "rc4-hmac"}
    - {_path: "kerberos", id.orig_h: "10.0.0.5", id.resp_h: "10.0.0.9", request_type: "TGS",
        client: "ann/CORP", success: true, service: "MSSQLSvc/db2", cipher: "rc4-hmac"}
