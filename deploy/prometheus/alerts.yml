# Alerting rules for a Watchfire cluster. alerts.test.yml tests each of them.
# The scrape job must be named watchfire, as in prometheus.yml.
# Each alert has a runbook in docs/operations/runbooks.md.
groups:
  - name: watchfire
    rules:
      - alert: WatchfireNodeDown
        expr: up{job="watchfire"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          description: Prometheus cannot scrape the node. Check `watchfire cluster status`.

      - alert: WatchfireNotServing
        expr: watchfire_serving == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not serving"

      - alert: WatchfireNotDurable
        expr: watchfire_durable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach a quorum"
          description: Too many voters are down or partitioned. Changes cannot commit until a quorum is restored.

      - alert: WatchfireNoLeader
        expr: sum(watchfire_raft_is_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no Raft leader

      - alert: WatchfireOwnerlessWorkloads
        expr: max(watchfire_workloads_ownerless) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} workloads have no owner, so their events are not analyzed"

      - alert: WatchfireSiteStalled
        expr: max by (site) (watchfire_site_stalled) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The events of site {{ $labels.site }} wait, and get no verdicts"
          description: "`watchfire cluster status` names the node and the actor."

      - alert: WatchfireNoEvents
        expr: sum(rate(watchfire_events_total[15m])) == 0 and sum(rate(watchfire_events_total[1d])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The cluster has stopped analyzing events
          description: Check the log shippers and their API keys.

      - alert: WatchfireActorDown
        expr: watchfire_actor_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Actor {{ $labels.actor }} on {{ $labels.instance }} is down"

      - alert: WatchfireActorRestarts
        expr: increase(watchfire_actor_restarts_total[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "Actor {{ $labels.actor }} on {{ $labels.instance }} is restarting repeatedly"

      - alert: WatchfireDetectorOut
        expr: watchfire_detector_shards_out > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Detector {{ $labels.detector }} is unavailable on {{ $labels.instance }}"
          description: The other detectors and the rules still apply.

      - alert: WatchfireThreatsDiffer
        expr: watchfire_threats_equal == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Findings on {{ $labels.instance }} and {{ $labels.peer }} are out of sync"

      - alert: WatchfireThreatsTurnedAway
        expr: increase(watchfire_threats_turned_away_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The finding store on {{ $labels.instance }} is full"
          description: New findings are dropped. Close triaged findings, or lower `retention.findings_days`.

      - alert: WatchfireDataLoss
        expr: increase(watchfire_losses_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} discarded data or reached a limit: {{ $labels.kind }}"
          description: "`watchfire cluster status` shows the loss and its remedy."

      - alert: WatchfireRecordsRejected
        expr: >-
          sum by (source) (rate(watchfire_ingest_rejected_total{reason!="duplicate"}[15m]))
          > 0.9 * sum by (source) (rate(watchfire_ingest_received_total[15m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Over 90% of the records from {{ $labels.source }} are rejected"
          description: "`watchfire cluster status` shows the reason."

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
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"

      - alert: WatchfireDiskFills
        expr: predict_linear(watchfire_disk_free_bytes[6h], 86400) < 0 or watchfire_disk_free_bytes < 1e9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The data disk of {{ $labels.instance }} is almost full or will fill within a day"

      - alert: WatchfireWarns
        expr: watchfire_warnings > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has health warnings"
          description: "`watchfire cluster status` lists the warnings."

      - alert: WatchfireCriticalThreats
        expr: max(watchfire_threats_open{severity="critical"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} critical findings are open"

      - alert: WatchfireCapacityLow
        expr: max(watchfire_nodes_needed) > count(watchfire_serving == 1) or max(watchfire_node_utilization_ratio) > 0.7
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The load is close to the capacity of the cluster or of one node

      - alert: WatchfireDiskFillsThisWeek
        expr: watchfire_disk_time_until_full_seconds < 7 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The data disk of {{ $labels.instance }} will fill within a week"

      - alert: WatchfireResponseOverdue
        expr: max by (milestone) (watchfire_incidents_overdue) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Incidents are past their target to {{ $labels.milestone }}"

      # These windows and rates are those of Google's SRE workbook: 2% of a 30-day budget in an
      # hour, or 5% in six hours. The short window ends the alert soon after the errors do.
      - alert: WatchfireErrorBudgetBurns
        expr: >
          (slo:watchfire_burn_rate:1h > 14.4 and slo:watchfire_burn_rate:5m > 14.4)
          or (slo:watchfire_burn_rate:6h > 6 and slo:watchfire_burn_rate:30m > 6)
        labels: { severity: critical }
        annotations:
          summary: "The error budget for {{ $labels.slo }} is being used up fast"

      - alert: WatchfireErrorBudgetErodes
        expr: slo:watchfire_burn_rate:3d > 1 and slo:watchfire_burn_rate:6h > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "At this rate, the objective for {{ $labels.slo }} will be missed"
