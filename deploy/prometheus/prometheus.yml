# Scrapes a cluster. Create the API key with `watchfire access key prometheus --role viewer`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml, objectives.yml]

scrape_configs:
  - job_name: watchfire
    authorization: { credentials_file: watchfire.key }
    # If the API uses TLS, add `scheme: https`.
    static_configs:
      - targets: ["127.0.0.1:8300", "127.0.0.1:8301", "127.0.0.1:8302"]
