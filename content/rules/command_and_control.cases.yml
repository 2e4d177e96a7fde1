# Events that the rules in command_and_control.yml must match, and events that they must not match.
- rule: C2 beaconing at a fixed interval
  fires:
  - window: {pair.count: 25, pair.interval: 60, pair.interval_cv: 0.04}
    record: &https {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 443, proto: tcp,
      conn_state: SF}
  quiet:
  # Too much jitter.
  - {window: {pair.count: 25, pair.interval: 60, pair.interval_cv: 0.13}, record: *https}
  # Many internal hosts use this destination.
  - window: {pair.count: 25, pair.interval: 60, pair.interval_cv: 0.04, dst.followers: 0.6}
    record: *https
  # Time synchronization.
  - window: {pair.count: 25, pair.interval: 60, pair.interval_cv: 0.04}
    record: {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 123, proto: udp,
      conn_state: SF}
- rule: C2 beaconing with jitter
  fires:
  - window: {pair.count: 45, pair.age: 2700, pair.interval: 60, pair.interval_cv: 0.6,
      pair.regularity: 0.8}
    record: *https
  quiet:
  # Too irregular.
  - window: {pair.count: 45, pair.age: 2700, pair.interval: 60, pair.interval_cv: 0.6,
      pair.regularity: 0.7}
    record: *https
  # A monitoring server.
  - window: {pair.count: 45, pair.age: 2700, pair.interval: 60, pair.interval_cv: 0.6,
      pair.regularity: 0.8, src.role: 6}
    record: *https
- rule: Persistent retries to an unresponsive external service
  fires:
  - window: {pair.count: 400, pair.interval: 20, pair.age: 8000}
    record: &retry {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 443, proto: tcp,
      conn_state: S0}
  quiet:
  # The service responds.
  - {window: {pair.count: 400, pair.interval: 20, pair.age: 8000}, record: *https}
  # The sensor sees only one direction.
  - window: {pair.count: 400, pair.interval: 20, pair.age: 8000, flow.one_sided: 1}
    record: *retry
- rule: Sustained external traffic on an uncommon port
  fires:
  - window: {pair.count: 400, pair.interval: 3.3, pair.interval_cv: 0.76, pair.age: 1300}
    record: {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 4975, proto: tcp,
      conn_state: S3}
  quiet:
  # A common port.
  - window: {pair.count: 400, pair.interval: 3.3, pair.interval_cv: 0.76, pair.age: 1300}
    record: *https
- rule: Long-lived outbound connection
  fires:
  - {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 81, proto: tcp, conn_state: SF,
     duration: 40000}
  quiet:
  # Under six hours.
  - {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 81, proto: tcp, conn_state: SF,
     duration: 21599}
  # Mail clients keep IMAP connections open.
  - {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 993, proto: tcp, conn_state: SF,
     duration: 40000}
- rule: C2 beaconing to one server name over HTTP
  fires:
  - window: {dst.external_name: 1, pair.count: 45, pair.age: 2700, pair.interval: 60,
      pair.interval_cv: 0.6, pair.regularity: 0.8}
    record: &request {_path: http, id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 80,
      host: c2.example.org, uri: /a}
  # A fixed interval needs fewer events.
  - window: {dst.external_name: 1, pair.count: 20, pair.age: 2700, pair.interval: 60,
      pair.regularity: 0.8}
    record: *request
  quiet:
  # A connectivity check.
  - window: {dst.external_name: 1, pair.count: 45, pair.age: 2700, pair.interval: 60,
      pair.interval_cv: 0.6, pair.regularity: 0.8}
    record: {_path: http, id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 80,
      host: captive.apple.com, uri: /a}
- rule: C2 beaconing to one server name over TLS
  fires:
  - window: {dst.external_name: 1, pair.count: 45, pair.age: 2700, pair.interval: 60,
      pair.interval_cv: 0.6, pair.regularity: 0.8}
    record: &handshake {_path: ssl, id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 443,
      server_name: c2.example.org}
  # A fixed interval needs fewer events.
  - window: {dst.external_name: 1, pair.count: 20, pair.age: 2700, pair.interval: 60,
      pair.regularity: 0.8}
    record: *handshake
  quiet:
  # A vendor's update service.
  - window: {dst.external_name: 1, pair.count: 45, pair.age: 2700, pair.interval: 60,
      pair.interval_cv: 0.6, pair.regularity: 0.8, dst.vendor_service: 1}
    record: *handshake
- rule: C2 beaconing every few seconds
  fires:
  - window: {pair.count: 100, pair.age: 200, pair.interval: 2, pair.regularity: 0.9}
    record: &answered {id.orig_h: 192.168.1.9, id.resp_h: 198.51.100.7, id.resp_p: 8443, proto: tcp,
      conn_state: SF, resp_bytes: 900}
  quiet:
  # A browser's bursts.
  - window: {pair.count: 100, pair.age: 200, pair.interval: 2, pair.regularity: 0.3}
    record: *answered
