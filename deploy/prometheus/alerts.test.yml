# One firing case per alert. Run with `promtool test rules alerts.test.yml`.
rule_files: [alerts.yml, objectives.yml]
group_eval_order: [watchfire-objectives, watchfire]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="watchfire", instance="eu-1"}', values: '0x10' }
      - { series: 'up{job="watchfire", instance="us-1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireNodeDown
        exp_alerts:
          - exp_labels: { severity: critical, job: watchfire, instance: eu-1 }
            exp_annotations:
              summary: 'eu-1 is unreachable'
              description: 'Prometheus cannot scrape the node. Check `watchfire cluster status`.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_serving{instance="eu-1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireNotServing
        exp_alerts:
          - exp_labels: { severity: critical, instance: eu-1 }
            exp_annotations:
              summary: 'eu-1 is not serving'
  - interval: 1m
    input_series:
      - { series: 'watchfire_site_stalled{instance="eu-1", site="eu"}', values: '1x10' }
      - { series: 'watchfire_site_stalled{instance="us-1", site="eu"}', values: '0x10' }
      - { series: 'watchfire_site_stalled{instance="us-1", site="us"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireSiteStalled
        exp_alerts:
          - exp_labels: { severity: critical, site: eu }
            exp_annotations:
              summary: 'The events of site eu wait, and get no verdicts'
              description: '`watchfire cluster status` names the node and the actor.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_durable{instance="eu-1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireNotDurable
        exp_alerts:
          - exp_labels: { severity: critical, instance: eu-1 }
            exp_annotations:
              summary: 'eu-1 cannot reach a quorum'
              description: 'Too many voters are down or partitioned. Changes cannot commit until a quorum is restored.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_raft_is_leader{instance="eu-1"}', values: '0x10' }
      - { series: 'watchfire_raft_is_leader{instance="us-1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 'The cluster has no Raft leader'
  - interval: 1m
    input_series:
      - { series: 'watchfire_workloads_ownerless{instance="eu-1"}', values: '3x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireOwnerlessWorkloads
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: '3 workloads have no owner, so their events are not analyzed'
  - interval: 1m
    input_series:
      - { series: 'watchfire_events_total{instance="eu-1"}', values: '0+9x20 180x60' }
    alert_rule_test:
      - eval_time: 60m
        alertname: WatchfireNoEvents
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'The cluster has stopped analyzing events'
              description: 'Check the log shippers and their API keys.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_actor_up{instance="eu-1", actor="node/dealer"}', values: '0x15' }
    alert_rule_test:
      - eval_time: 10m
        alertname: WatchfireActorDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1, actor: node/dealer }
            exp_annotations:
              summary: 'Actor node/dealer on eu-1 is down'
  - interval: 1m
    input_series:
      - { series: 'watchfire_actor_restarts_total{instance="eu-1", actor="node/dealer"}', values: '0+1x20' }
    alert_rule_test:
      - eval_time: 15m
        alertname: WatchfireActorRestarts
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1, actor: node/dealer }
            exp_annotations:
              summary: 'Actor node/dealer on eu-1 is restarting repeatedly'
  - interval: 1m
    input_series:
      - { series: 'watchfire_detector_shards_out{instance="eu-1", detector="forest"}', values: '2x15' }
      - { series: 'watchfire_detector_shards_out{instance="eu-1", detector="bayes"}', values: '0x15' }
    alert_rule_test:
      - eval_time: 10m
        alertname: WatchfireDetectorOut
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1, detector: forest }
            exp_annotations:
              summary: 'Detector forest is unavailable on eu-1'
              description: 'The other detectors and the rules still apply.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_threats_equal{instance="eu-1", peer="us-1"}', values: '0x25' }
    alert_rule_test:
      - eval_time: 20m
        alertname: WatchfireThreatsDiffer
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1, peer: us-1 }
            exp_annotations:
              summary: 'Findings on eu-1 and us-1 are out of sync'
  - interval: 1m
    input_series:
      - { series: 'watchfire_threats_turned_away_total{instance="eu-1"}', values: '0 0 5x15' }
    alert_rule_test:
      - eval_time: 10m
        alertname: WatchfireThreatsTurnedAway
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1 }
            exp_annotations:
              summary: 'The finding store on eu-1 is full'
              description: 'New findings are dropped. Close triaged findings, or lower `retention.findings_days`.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_losses_total{instance="eu-1", kind="finding_store_full"}', values: '0 0 5x15' }
      - { series: 'watchfire_losses_total{instance="us-1", kind="finding_store_full"}', values: '0x17' }
    alert_rule_test:
      - eval_time: 10m
        alertname: WatchfireDataLoss
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1, kind: finding_store_full }
            exp_annotations:
              summary: 'eu-1 discarded data or reached a limit: finding_store_full'
              description: '`watchfire cluster status` shows the loss and its remedy.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_notification_channel_failing{instance="eu-1", channel="soc"}', values: '1x10' }
      - { series: 'watchfire_notification_channel_failing{instance="us-1", channel="soc"}', values: '0x10' }
      - { series: 'watchfire_notification_channel_failing{instance="eu-1", channel="siem"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 8m
        alertname: WatchfireNotificationsFail
        exp_alerts:
          - exp_labels: { severity: critical, channel: soc }
            exp_annotations:
              summary: 'Notifications to soc are not delivered'
              description: "`watchfire notify list` shows the service's error. Pending notifications are retried."
  - interval: 1m
    input_series:
      - { series: 'watchfire_certificate_expiry_timestamp_seconds{instance="eu-1"}', values: '86400x10' }
      - { series: 'watchfire_certificate_expiry_timestamp_seconds{instance="us-1"}', values: '8640000x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1 }
            exp_annotations:
              summary: 'The certificate of eu-1 expires in 23h 55m 0s'
  - interval: 1m
    input_series:
      - { series: 'watchfire_disk_free_bytes{instance="eu-1"}', values: '50e9-100e6x90' }
      - { series: 'watchfire_disk_free_bytes{instance="us-1"}', values: '50e9x90' }
    alert_rule_test:
      - eval_time: 60m
        alertname: WatchfireDiskFills
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1 }
            exp_annotations:
              summary: 'The data disk of eu-1 is almost full or will fill within a day'
  - interval: 1m
    input_series:
      - { series: 'watchfire_warnings{instance="eu-1"}', values: '1x25' }
    alert_rule_test:
      - eval_time: 20m
        alertname: WatchfireWarns
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1 }
            exp_annotations:
              summary: 'eu-1 has health warnings'
              description: '`watchfire cluster status` lists the warnings.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_threats_open{instance="eu-1", severity="critical"}', values: '2x25' }
    alert_rule_test:
      - eval_time: 20m
        alertname: WatchfireCriticalThreats
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: '2 critical findings are open'
  - interval: 1m
    input_series:
      - { series: 'watchfire_ingest_received_total{source="http:fw"}', values: '0+100x30' }
      - { series: 'watchfire_ingest_rejected_total{source="http:fw", reason="malformed"}', values: '0+99x30' }
      - { series: 'watchfire_ingest_received_total{source="http:ssh"}', values: '0+100x30' }
      - { series: 'watchfire_ingest_rejected_total{source="http:ssh", reason="malformed"}', values: '0+1x30' }
    alert_rule_test:
      - eval_time: 25m
        alertname: WatchfireRecordsRejected
        exp_alerts:
          - exp_labels: { severity: warning, source: 'http:fw' }
            exp_annotations:
              summary: 'Over 90% of the records from http:fw are rejected'
              description: '`watchfire cluster status` shows the reason.'
  - interval: 1m
    input_series:
      - { series: 'watchfire_nodes_needed{instance="eu-1"}', values: '2x10' }
      - { series: 'watchfire_serving{instance="eu-1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireCapacityLow
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'The load is close to the capacity of the cluster or of one node'
  - interval: 1m
    input_series:
      - { series: 'watchfire_disk_time_until_full_seconds{instance="eu-1"}', values: '259200x70' }
    alert_rule_test:
      - eval_time: 65m
        alertname: WatchfireDiskFillsThisWeek
        exp_alerts:
          - exp_labels: { severity: warning, instance: eu-1 }
            exp_annotations:
              summary: 'The data disk of eu-1 will fill within a week'
  - interval: 1m
    input_series:
      - { series: 'watchfire_incidents_overdue{instance="eu-1", milestone="close"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: WatchfireResponseOverdue
        exp_alerts:
          - exp_labels: { severity: warning, milestone: close }
            exp_annotations:
              summary: 'Incidents are past their target to close'
  - interval: 1m
    input_series:
      - { series: 'watchfire_serving{instance="eu-1"}', values: '1x60' }
      - { series: 'watchfire_durable{instance="eu-1"}', values: '1x60' }
      - { series: 'watchfire_ingest_to_finding_seconds_count{instance="eu-1"}', values: '0+100x60' }
      - { series: 'watchfire_ingest_to_finding_seconds_bucket{instance="eu-1", le="1.0"}', values: '0+80x60' }
    alert_rule_test:
      - eval_time: 60m
        alertname: WatchfireErrorBudgetBurns
        exp_alerts:
          - exp_labels: { severity: critical, slo: ingest_latency }
            exp_annotations:
              summary: 'The error budget for ingest_latency is being used up fast'
  - interval: 1m
    input_series:
      - { series: 'watchfire_serving{instance="eu-1"}', values: '1x199' }
      - { series: 'watchfire_durable{instance="eu-1"}', values: '1x199' }
      - { series: 'watchfire_notification_channel_failing{instance="eu-1", channel="soc"}', values: '1 1 0x197' }
    alert_rule_test:
      - eval_time: 199m
        alertname: WatchfireErrorBudgetErodes
        exp_alerts:
          - exp_labels: { severity: warning, slo: delivery }
            exp_annotations:
              summary: 'At this rate, the objective for delivery will be missed'
  # One minute of 2,000 without a quorum uses half of the budget of 0.1%.
  - interval: 1m
    input_series:
      - { series: 'watchfire_serving{instance="eu-1"}', values: '1x1999' }
      - { series: 'watchfire_durable{instance="eu-1"}', values: '0 1x1998' }
    promql_expr_test:
      - expr: round(slo:watchfire_budget_left:ratio * 100)
        eval_time: 1999m
        exp_samples:
          - { labels: '{slo="availability"}', value: 50 }
          - { labels: '{slo="ingest_latency"}', value: 100 }
          - { labels: '{slo="delivery"}', value: 100 }
