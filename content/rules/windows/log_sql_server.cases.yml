- rule: SQL Server command execution enabled (xp_cmdshell)
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 15457, Computer: sql1.example,
       Data: [xp_cmdshell, '0', '1']}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 15457, Computer: sql1.example,
       Data: [max degree of parallelism, '0', '4']}
- rule: SQL Server query ran OS commands or accessed the registry
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:EX  \nstatement:EXEC xp_cmdshell 'whoami'\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:SL  \nstatement:SELECT 1\n"}
    - {Channel: Application, EventID: 33205, Computer: ws1.example, Provider_Name: MSSQLSERVER,
       Data: ['statement:EXEC xp_regread ''HKEY_LOCAL_MACHINE'', ''SOFTWARE\Microsoft\Microsoft
         SQL Server''']}
- rule: SQL Server forced authentication (xp_dirtree)
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:EX  \nstatement:EXEC xp_dirtree '\\\\203.0.113.7\\x'\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:EX  \nstatement:EXEC xp_dirtree 'C:\\backup'\n"}
- rule: SQL Server started in single-user mode
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 17115, Computer: sql1.example,
       Data: "\r\n\t -s \"X\"\r\n\t -m"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 17115, Computer: sql1.example,
       Data: "\r\n\t -s \"X\""}
    - {Channel: Application, EventID: 17115, Computer: ws1.example, Provider_Name: MSSQLSERVER,
       Data: ['-s "MSSQLSERVER" -m "SqlSetup"']}
- rule: SQL Server sa account enabled
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:LGEA\nstatement:ALTER LOGIN [sa] ENABLE\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:LGDA\nstatement:ALTER LOGIN [sa] DISABLE\n"}
- rule: SQL Server login created
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:CR  \nclass_type:SL\nstatement:CREATE LOGIN [lee] WITH PASSWORD=N'******'\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:SL  \nstatement:SELECT 1\n"}
- rule: SQL Server privileged role granted
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:APRL\nobject_name:sysadmin\nstatement:ALTER SERVER ROLE [sysadmin] ADD MEMBER [lee]\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:APRL\nstatement:ALTER ROLE [db_datareader] ADD MEMBER [lee]\n"}
- rule: SQL Server user or permission changed
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:CR  \nclass_type:SU\nstatement:CREATE USER [lee] FOR LOGIN [lee]\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:SL  \nstatement:SELECT 1\n"}
- rule: SQL Server audit disabled
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:AL  \nclass_type:SA\nstatement:ALTER SERVER AUDIT SPECIFICATION [x]\r\nWITH (STATE = OFF)\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:AL  \nclass_type:SA\nstatement:ALTER SERVER AUDIT SPECIFICATION [x]\r\nWITH (STATE = ON)\n"}
- rule: SQL Server logon attempt with a disabled account
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:LGIF\nstatement:Login failed for user 'sa'. Reason: An error occurred while evaluating the password. [CLIENT: 10.0.0.9]\n"}
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18470, Computer: sql1.example,
       Data: [sa, '', '[CLIENT: 10.0.0.9]']}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:LGIF\nstatement:Login failed for user 'lee'. Reason: Password did not match that for the login provided. [CLIENT: 10.0.0.9]\n"}
- rule: Failed SQL Server logon
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18456, Computer: sql1.example,
       Data: [lee, ' Reason: Password did not match', ' [CLIENT: 10.0.0.9]']}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18454, Computer: sql1.example,
       Data: [lee, '', ' [CLIENT: 10.0.0.9]']}
- rule: SQL Server brute force
  fires:
    - - {times: 20, record: {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18456,
         Computer: sql1.example,
         Data: [lee, ' Reason: Password did not match', ' [CLIENT: 10.0.0.9]']}}
  quiet:
    - - {times: 5, record: {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18456,
         Computer: sql1.example,
         Data: [lee, ' Reason: Password did not match', ' [CLIENT: 10.0.0.9]']}}
- rule: SQL Server database dropped
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:DR  \nclass_type:DB\nstatement:DROP DATABASE [shop]\n"}
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:DR  \nclass_type:DB\nstatement:DROP DATABASE [shop]\n -- DROP DATABASE
         AUDIT x"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:DR  \nclass_type:U \nstatement:DROP TABLE [x]\n"}
- rule: SQL Server database backed up to a file
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:BA  \nclass_type:DB\nstatement:BACKUP DATABASE [shop] TO DISK = N'C:\\x\\shop.bak'\n"}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 33205, Computer: sql1.example,
       Data: "action_id:SL  \nstatement:SELECT 1\n"}
- rule: SQL Server logon as sa
  fires:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18454, Computer: sql1.example,
       Data: [sa, '', ' [CLIENT: 10.0.0.9]']}
  quiet:
    - {Channel: Application, Provider_Name: MSSQLSERVER, EventID: 18454, Computer: sql1.example,
       Data: [lee, '', ' [CLIENT: 10.0.0.9]']}
