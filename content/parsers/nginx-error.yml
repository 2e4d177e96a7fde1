name: nginx-error
description: The error log of nginx, with failed basic authentication, rate limits and ModSecurity's messages.
logsource: {product: web, service: error}
reader: regex
contains: [' [error] ', ' [warn] ', ' [crit] ', ' [alert] ', ' [emerg] ', ' [notice] ', ' [info] ']
patterns:
  - '^(?<stamp>[0-9]{4}/[0-9]{2}/[0-9]{2} [0-9:]{8}) \[(?<level>[a-z]+)\] [0-9]+#[0-9]+: (?:\*[0-9]+ )?(?<error>.*?)(?:, client: (?<remote_addr>[^ ,]+), server: (?<server_name>[^ ,]*)(?:, request: "(?<request>.*?)")?(?:, subrequest: ".*?")?(?:, upstream: "(?<upstream>.*?)")?(?:, host: "(?<http_host>.*?)")?(?:, referrer: "(?<http_referer>.*)")?)?$'
map:
  time: stamp
  src_ip: remote_addr
add:
  waf_rule: {from: error, extract: 'ModSecurity: .*\[id "([0-9]+)"\]'}
  waf_data: {from: error, extract: 'ModSecurity: .*\[data "(.*?)"\]'}
  waf_path: {from: error, extract: 'ModSecurity: .*\[uri "(.*?)"\]'}
events:
  - when: {error: ['user "*": password mismatch', 'user "*" was not found in *']}
    class: authentication
    map:
      user: {from: error, extract: '^user "(.*?)"(?:: password| was not)'}
      dst_ip: server_name
      service: {value: nginx}
      auth_method: {value: basic}
      status: {value: failure}
      invalid_user: {from: error, values: {'*password mismatch': false, '*': true}}
  - when: {request: '*'}
    class: http
    map:
      method: {from: request, extract: '^([A-Z]+) '}
      host: [http_host, server_name]
      uri: {from: request, extract: '^[A-Z]+ +(.+?)(?: HTTP/[^ ]*)?$'}
      referrer: http_referer
tests:
  - record: '2026/01/05 08:00:00 [error] 812#812: *41 limiting requests, excess: 20.480 by zone "api", client: 203.0.113.9, server: www.example.com, request: "GET /search?q=1 HTTP/1.1", host: "www.example.com"'
    expect: {class: http, log: error, src_ip: 203.0.113.9, uri: '/search?q=1', host: www.example.com, time: '2026-01-05T08:00:00Z'}
  - record: '2026/01/05 08:00:01 [error] 812#812: *42 user "ann": password mismatch, client: 203.0.113.9, server: www.example.com, request: "GET /private/ HTTP/1.1", host: "www.example.com"'
    expect: {class: authentication, status: failure, user: ann, src_ip: 203.0.113.9}
  - record: '2026/01/05 08:00:02 [notice] 1#1: signal process started'
    expect: {class: generic, error: signal process started}
  - record: 'Jan  5 08:00:03 web1 app[77]: job 4 [error] disk full'
    recognized: false
