# The service level objectives, over 30 days. alerts.yml alerts on their burn rates.
# Each objective has a rate of all and of bad units; docs/operations/monitoring.md defines them.
groups:
  - name: watchfire-objectives
    rules:
      - record: slo:watchfire_objective:ratio
        expr: vector(0.999)
        labels: { slo: availability }
      - record: slo:watchfire_objective:ratio
        expr: vector(0.99)
        labels: { slo: ingest_latency }
      - record: slo:watchfire_objective:ratio
        expr: vector(0.995)
        labels: { slo: delivery }

      - record: slo:watchfire_all:rate
        expr: vector(1)
        labels: { slo: availability }
      - record: slo:watchfire_bad:rate
        expr: 1 - (max(watchfire_serving * watchfire_durable) or vector(0))
        labels: { slo: availability }
      - record: slo:watchfire_all:rate
        expr: sum(rate(watchfire_ingest_to_finding_seconds_count[2m])) or vector(0)
        labels: { slo: ingest_latency }
      - record: slo:watchfire_bad:rate
        expr: sum(rate(watchfire_ingest_to_finding_seconds_count[2m]) - ignoring (le) rate(watchfire_ingest_to_finding_seconds_bucket{le=~"1|1.0"}[2m])) or vector(0)
        labels: { slo: ingest_latency }
      - record: slo:watchfire_all:rate
        expr: count(max by (channel) (watchfire_notification_channel_failing)) or vector(0)
        labels: { slo: delivery }
      - record: slo:watchfire_bad:rate
        expr: sum(max by (channel) (watchfire_notification_channel_failing)) or vector(0)
        labels: { slo: delivery }

      - record: slo:watchfire_burn_rate:5m
        expr: >
          sum_over_time(slo:watchfire_bad:rate[5m]) / clamp_min(sum_over_time(slo:watchfire_all:rate[5m]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_burn_rate:30m
        expr: >
          sum_over_time(slo:watchfire_bad:rate[30m]) / clamp_min(sum_over_time(slo:watchfire_all:rate[30m]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_burn_rate:1h
        expr: >
          sum_over_time(slo:watchfire_bad:rate[1h]) / clamp_min(sum_over_time(slo:watchfire_all:rate[1h]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_burn_rate:6h
        expr: >
          sum_over_time(slo:watchfire_bad:rate[6h]) / clamp_min(sum_over_time(slo:watchfire_all:rate[6h]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_burn_rate:3d
        expr: >
          sum_over_time(slo:watchfire_bad:rate[3d]) / clamp_min(sum_over_time(slo:watchfire_all:rate[3d]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_burn_rate:30d
        expr: >
          sum_over_time(slo:watchfire_bad:rate[30d]) / clamp_min(sum_over_time(slo:watchfire_all:rate[30d]), 1e-9)
          / (1 - slo:watchfire_objective:ratio)
      - record: slo:watchfire_budget_left:ratio
        expr: 1 - slo:watchfire_burn_rate:30d
