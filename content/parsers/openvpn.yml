name: openvpn
description: Logons to an OpenVPN 2 server that logs at verb 3 or above.
references:
  - https://github.com/OpenVPN/openvpn/blob/master/src/openvpn/ssl_verify.c
  - https://github.com/OpenVPN/openvpn/blob/master/src/openvpn/multi.c
  - https://github.com/OpenVPN/openvpn/blob/master/src/openvpn/push.c
logsource: {product: linux, service: openvpn}
reader: regex
contains: ['Username/Password', 'SENT CONTROL [', 'MULTI: ', 'VERIFY ', ' peer info: ', '[AF_INET', ' us=']
# The client may choose the name in front of its address. A result therefore counts only if it
# reaches the end of the line, and no name in it has a slash or a colon.
patterns:
  # A logon that replaces the account's open session is logged without the client in front.
  - '^(?:(?<stamp>[0-9-]{10} [0-9:]{8}|[A-Za-z ]{8}[ 0-9]{3}[0-9:]{8} [0-9]{4}) (?:us=[0-9]+ )?)?(?<message>(?<accepted>MULTI: primary virtual IP) for (?:(?<common_name>[^/:]+)/)?(?:(?:udp|tcp)[a-z46-]*:)?(?<peer>[0-9]+\.[0-9.]+(?::[0-9]+)?|\[[0-9a-f:]+\]:[0-9]+|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]+): (?<tunnel_ip>[0-9.]+))$'
  - '^(?:(?<stamp>[0-9-]{10} [0-9:]{8}|[A-Za-z ]{8}[ 0-9]{3}[0-9:]{8} [0-9]{4}) (?:us=[0-9]+ )?)?(?<message>(?:(?<common_name>[^/:]+)/)?(?:(?:udp|tcp)[a-z46-]*:)?(?<peer>[0-9]+\.[0-9.]+(?::[0-9]+)?|\[[0-9a-f:]+\]:[0-9]+|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]+) (?:(?<accepted>MULTI: primary virtual IP) for (?:[^/:]+/)?[^ /]+: (?<tunnel_ip>[0-9.]+)|(?<rejected>TLS Auth Error: Auth Username/Password|VERIFY ERROR)(?: verification failed for peer|: depth=[^/]*)|SENT CONTROL \[(?<refused>[^/:]+)\]: ''AUTH_FAILED'' \(status=[01]\)|TLS: Username/Password authentication [a-z]+ for username ''(?<account>[^/]*)''[^/]*|.*))$'
  # From verb 4, each line has microseconds, including the hundreds that list the settings.
  - '^(?<stamp>[0-9-]{10} [0-9:]{8}|[A-Za-z ]{8}[ 0-9]{3}[0-9:]{8} [0-9]{4}) us=[0-9]+ (?<message>.*)$'
match: [{syslog.program: ['*openvpn*', 'ovpn-*']}, {syslog.program: null, stamp: '*'}]
map:
  time: [{from: stamp, format: '%a %b %e %H:%M:%S %Y'}, stamp]
  src_ip: peer
  user: {from: [account, refused, common_name], extract: '^UNDEF$|(.+)'}
events:
  # `Peer Connection Initiated` also follows a wrong password, and a right one is logged again at
  # each renegotiation. Only an admitted client gets an address.
  - when: {accepted: '*'}
    class: authentication
    map: {service: &service {value: openvpn}, status: {value: success}}
  - when: {rejected: '*'}
    class: authentication
    map:
      service: *service
      auth_method: {from: rejected, values: {'VERIFY*': certificate, '*': password}}
      status: {value: failure}
  # Version 2.6 also sends the refusal to an unused session.
  - when: {refused: UNDEF}
    class: generic
  # This is the only trace of a deferred check. Without a method it is a second report of the
  # attempt, which does not add to the first.
  - when: {refused: '*'}
    class: authentication
    map: {service: *service, status: {value: failure}}
tests:
  - record: 'Jan  5 08:00:00 vpn1 ovpn-server[700]: 203.0.113.9:41000 TLS Auth Error: Auth Username/Password verification failed for peer'
    expect: {class: authentication, status: failure, src_ip: 203.0.113.9, src_port: 41000, dst_ip: vpn1}
  - record: "Mon Jan  5 08:00:01 2026 us=5120 udp6:[2001:db8::9]:41001 SENT CONTROL [ann]: 'AUTH_FAILED' (status=1)"
    expect: {status: failure, user: ann, src_ip: '2001:db8::9', time: '2026-01-05T08:00:01Z'}
  - record: '2026-01-05 08:00:02 Ann Lee/198.51.100.20:41002 MULTI: primary virtual IP for Ann Lee/198.51.100.20:41002: 10.8.0.6'
    expect: {status: success, user: Ann Lee, src_ip: 198.51.100.20, tunnel_ip: 10.8.0.6}
  - record: 'Jan  5 08:00:02 vpn1 ovpn-server[700]: MULTI: primary virtual IP for ann/203.0.113.9:41002: 10.8.0.6'
    expect: {status: success, user: ann, src_ip: 203.0.113.9, src_port: 41002, tunnel_ip: 10.8.0.6}
  - record: '2026-01-05 08:00:03 203.0.113.9:41003 peer info: IV_X=a/192.0.2.6:1 MULTI: primary virtual IP for a/192.0.2.6:1: 10.8.0.6'
    expect: {class: generic, src_ip: 203.0.113.9}
  - record: "2026-01-05 08:00:03 us=625344   local_port = '1194'"
    expect: {class: generic, time: '2026-01-05T08:00:03Z'}
  - record: 'Jan  5 08:00:04 web1 app[77]: 192.0.2.6:1 VERIFY ERROR: depth=0, error=certificate revoked'
    recognized: false
