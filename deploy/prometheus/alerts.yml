# Alerting rules for a Watchfire cluster. alerts.test.yml tests each of them.
# The scrape job must be named watchfire, as in prometheus.yml.
groups:
  - name: watchfire
    rules:
      - alert: WatchfireNodeDown
        expr: up{job="watchfire"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Its work has moved to other nodes. `watchfire cluster status` says who is missing.

      - alert: WatchfireNotServing
        expr: watchfire_serving == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses events"

      - alert: WatchfireNotDurable
        expr: watchfire_durable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No majority keeps what {{ $labels.instance }} is told"
          description: Too many voters are down or cut off. Changes wait until a majority is back.

      - alert: WatchfireNoLeader
        expr: sum(watchfire_raft_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node leads the cluster

      - alert: WatchfireOwnerlessWorkloads
        expr: max(watchfire_workloads_ownerless) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Nobody judges the events of {{ $value }} workloads"

      - alert: WatchfireNoEvents
        expr: sum(rate(watchfire_events_total[15m])) == 0 and sum(rate(watchfire_events_total[1d])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: No events arrive any more
          description: Look at what sends the logs.

      - alert: WatchfireActorDown
        expr: watchfire_actor_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actor }} on {{ $labels.instance }} is not up"

      - alert: WatchfireActorRestarts
        expr: increase(watchfire_actor_restarts_total[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.actor }} on {{ $labels.instance }} fails over and over"

      - alert: WatchfireDetectorOut
        expr: watchfire_detector_shards_out > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} judges without {{ $labels.detector }}"
          description: The other detectors and the rules go on.

      - alert: WatchfireThreatsDiffer
        expr: watchfire_threats_equal == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} and {{ $labels.peer }} know different threats"

      - alert: WatchfireThreatsTurnedAway
        expr: increase(watchfire_threats_turned_away_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no room for new threats"
          description: Close threats that are handled, or have closed ones kept for fewer days.

      - alert: WatchfireDataLoss
        expr: increase(watchfire_losses_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} discarded data or reached a limit: {{ $labels.kind }}"
          description: "`watchfire cluster status` says what was lost and what to do."

      - alert: WatchfireRecordsRejected
        expr: >-
          sum by (source) (rate(watchfire_ingest_rejected_total{reason!="duplicate"}[15m]))
          > 0.9 * sum by (source) (rate(watchfire_ingest_received_total[15m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Almost no records from {{ $labels.source }} are analyzed"
          description: "`watchfire cluster status` names the reason."

      - alert: WatchfireNotificationsFail
        expr: max by (channel) (watchfire_notification_channel_failing) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Notifications to {{ $labels.channel }} are not delivered"
          description: "`watchfire notify list` shows the service's error. Pending notifications are retried."

      - alert: WatchfireCertificateEnds
        expr: watchfire_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"

      - alert: WatchfireDiskFills
        expr: predict_linear(watchfire_disk_free_bytes[6h], 86400) < 0 or watchfire_disk_free_bytes < 1e9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full within a day"

      - alert: WatchfireWarns
        expr: watchfire_warnings > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} warns of something that will hurt it"
          description: "`watchfire cluster status` says what."

      - alert: WatchfireCriticalThreats
        expr: max(watchfire_threats_open{severity="critical"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} critical threats are open"
