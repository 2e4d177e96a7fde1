name: apache-error
description: The error log of Apache 2.2 and 2.4, with failed basic and digest authentication and ModSecurity's messages.
references:
  - https://github.com/apache/httpd/blob/trunk/server/log.c
  - https://github.com/apache/httpd/tree/trunk/modules/aaa
logsource: {product: web, service: error}
reader: regex
contains: ['] [pid ', ' [error] ', ' [warn] ', ' [notice] ']
patterns:
  # 2.4 appends the port to an IPv6 address without brackets, and 2.2 logs no port.
  - '^(?:\[[A-Za-z]{3} (?<stamp>[A-Za-z]{3} [0-9 :.]+)\] )?\[(?<module>[A-Za-z0-9_-]*):(?<level>[a-z0-9]+)\] \[pid (?<pid>[0-9]+)(?::tid [0-9]+)?\] (?:[A-Za-z0-9_.]+\([0-9]+\): )?(?:(?<os_error>\([A-Z0-9 -]+\)[^:\[]*): )?(?:\[(?:client|remote) \[?(?<remote_addr>[0-9A-Fa-f.:]+?)\]?(?::(?<remote_port>[0-9]{1,5}))?\] )?(?:(?<code>AH[0-9]{5}): )?(?<error>.*)'
  - '^(?:\[[A-Za-z]{3} (?<stamp>[A-Za-z]{3} [0-9 :]+)\] )?\[(?<level>error|warn|notice)\] (?:\[client (?<remote_addr>[0-9A-Fa-f.:]+)\] )?(?<error>.*)'
match: [{stamp: '*'}, {syslog.program: ['httpd*', 'apache*']}]
map:
  time: {from: stamp, format: '%b %d %H:%M:%S%.f %Y'}
  src_ip: remote_addr
  src_port: remote_port
add:
  waf_rule: {from: error, extract: 'ModSecurity: .*\[id "([0-9]+)"\]'}
  waf_data: {from: error, extract: 'ModSecurity: .*\[data "(.*?)"\]'}
  waf_path: {from: error, extract: 'ModSecurity: .*\[uri "(.*?)"\]'}
events:
  - when:
      - {code: [AH01617, AH01618, AH01790, AH01792, AH01794]}
      - code: null
        remote_addr: '*'
        error: ['user * not found*', 'user *: authentication failure for *', 'Digest: user * not found*',
                'Digest: user *: password mismatch*']
    class: authentication
    map:
      user: {from: error, extract: '^(?:Digest: )?user (?:`(.*?)'' in realm|(.*?)(?: not found|: authentication failure|: password mismatch))'}
      service: {value: apache}
      auth_method: [{from: [module, error], values: {auth_digest: digest, 'Digest: *': digest}}, {value: basic}]
      status: {value: failure}
      invalid_user:
        - {from: code, values: {AH01618: true, AH01790: true, '*': false}}
        - {from: error, values: {'*password mismatch*': false, '*': true}}
tests:
  - record: '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "Matched Data: s&1"] [uri "/a.php"]'
    expect: {class: generic, src_ip: 10.0.0.5, waf_rule: '942100', waf_data: 'Matched Data: s&1', waf_path: /a.php}
  - record: '[Mon Jan 05 08:00:00.250000 2026] [auth_basic:error] [pid 812:tid 830] [client 2001:db8::9:5012] AH01617: user ann: authentication failure for "/private/": Password Mismatch'
    expect: {class: authentication, status: failure, time: '2026-01-05T08:00:00.25Z', user: ann, src_ip: '2001:db8::9', auth_method: basic, invalid_user: false}
  - record: '[Mon Jan 05 08:00:01 2026] [error] [client 2001:db8::9:5012] user [client 192.0.2.1] bob not found: /private/'
    expect: {class: authentication, user: '[client 192.0.2.1] bob', src_ip: '2001:db8::9:5012', invalid_user: true}
  - record: '[Mon Jan 05 08:00:02.000000 2026] [authz_core:error] [pid 812] [client 203.0.113.9:50112] AH01631: user ann: authorization failure for "/a not found": '
    expect: {class: generic, log: error, src_ip: 203.0.113.9, code: AH01631}
  - record: 'Jan  5 08:00:03 web1 app[77]: [error] [client 203.0.113.9] user ann not found: /'
    recognized: false
