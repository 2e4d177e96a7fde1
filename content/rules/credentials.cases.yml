# Events that the rules in credentials.yml must match, and events that they must not match.
# A quiet case without a comment is just below a threshold.
- rule: 'Brute force: repeated failed logons from one source'
  fires:
  - window: {auth.failures_src_10m: 10}
    record: &failure
      'Jan  5 08:00:01 db1 sshd[7]: Failed password for ann from 203.0.113.5 port 4000 ssh2'
  - window: {auth.failures_src_10m: 20}
    record: &internal_failure
      'Jan  5 08:00:01 db1 sshd[7]: Failed password for ann from 192.168.1.9 port 4000 ssh2'
  quiet:
  - {window: {auth.failures_src_10m: 9}, record: *failure}
  # Internal sources have a higher threshold.
  - {window: {auth.failures_src_10m: 10}, record: *internal_failure}
  # A known vulnerability scanner.
  - {window: {auth.failures_src_10m: 10, src.role: 10}, record: *failure}
- rule: 'Brute force: sustained password guessing from one source'
  fires:
  - {window: {auth.failures_src_10m: 60}, record: *failure}
  quiet:
  - {window: {auth.failures_src_10m: 59}, record: *failure}
  # Most logons from this source succeed.
  - {window: {auth.failures_src_10m: 60, auth.success_ratio_src_10m: 0.8}, record: *failure}
- rule: Slow brute force from one external source
  fires:
  - {window: {auth.failures_src_1h: 20}, record: *failure}
  quiet:
  - {window: {auth.failures_src_1h: 19}, record: *failure}
  # An internal source.
  - {window: {auth.failures_src_1h: 20}, record: *internal_failure}
- rule: Brute force against one account
  fires:
  - {window: {auth.failures_user_10m: 15}, record: *failure}
  quiet:
  - {window: {auth.failures_user_10m: 14}, record: *failure}
  # The user's own device retries an old password.
  - {window: {auth.failures_user_10m: 15, auth.own_device: 1}, record: *internal_failure}
- rule: Distributed brute force against one host
  fires:
  - {window: {auth.failed_sources_dst_10m: 8}, record: *failure}
  quiet:
  - {window: {auth.failed_sources_dst_10m: 7}, record: *failure}
- rule: Password spraying from one source
  fires:
  - window: {auth.users_src_10m: 8, auth.failures_src_10m: 8, auth.failed_users_src_1d: 8}
    record: *failure
  quiet:
  - window: {auth.users_src_10m: 7, auth.failures_src_10m: 8, auth.failed_users_src_1d: 8}
    record: *failure
  # Most logons from this source succeed.
  - window: {auth.users_src_10m: 8, auth.failures_src_10m: 8, auth.failed_users_src_1d: 8,
      auth.success_ratio_src_10m: 0.8}
    record: *failure
- rule: Successful logon after brute force
  fires:
  - window: {auth.successes_after_failures: 10}
    record: &logon
      'Jan  5 08:00:01 db1 sshd[7]: Accepted password for ann from 203.0.113.5 port 4000 ssh2'
  quiet:
  - {window: {auth.successes_after_failures: 9}, record: *logon}
  # Internal sources have a higher threshold.
  - window: {auth.successes_after_failures: 10}
    record: 'Jan  5 08:00:01 db1 sshd[7]: Accepted password for ann from 192.168.1.9 port 4000 ssh2'
- rule: Successful logon after brute force, delivered out of order
  fires:
  - window: {auth.failures_before_known_logon_10m: 10}
    record: &late_failure
      'Jan  5 08:00:01 db1 sshd[7]: Failed password for ann from 203.0.113.5 port 4000 ssh2'
  quiet:
  - {window: {auth.failures_before_known_logon_10m: 9}, record: *late_failure}
- rule: 'Possible SSH brute force: rapid sessions between two hosts'
  fires:
  - window: {pair.count: 20, pair.interval: 12}
    record: &session {_path: ssh, id.orig_h: 203.0.113.5, id.resp_h: 192.168.1.20, id.resp_p: 22}
  quiet:
  - {window: {pair.count: 19, pair.interval: 12}, record: *session}
  # The logon succeeded.
  - window: {pair.count: 20, pair.interval: 12}
    record: &successful_session {_path: ssh, id.orig_h: 203.0.113.5, id.resp_h: 192.168.1.20,
      id.resp_p: 22, auth_success: true}
- rule: SSH logon attempt with an unknown result
  fires:
  - *session
  quiet:
  # The logon succeeded.
  - *successful_session
  # A known vulnerability scanner.
  - {window: {src.role: 10}, record: *session}
- rule: 'Possible SSH brute force: session flood from one source'
  fires:
  # Twenty sessions within ten minutes.
  - - &first_half {times: 10, record: {ts: 1767225600, _path: ssh, id.orig_h: 203.0.113.5,
       id.resp_h: 192.168.1.20, id.resp_p: 22}}
    - {times: 10, record: {ts: 1767226175, _path: ssh, id.orig_h: 203.0.113.5,
       id.resp_h: 192.168.1.20, id.resp_p: 22}}
  quiet:
  - {times: 19, record: *session}
  # The logons succeeded.
  - {times: 24, record: *successful_session}
  # The sessions span more than ten minutes.
  - - *first_half
    - {times: 10, record: {ts: 1767226225, _path: ssh, id.orig_h: 203.0.113.5,
       id.resp_h: 192.168.1.20, id.resp_p: 22}}
