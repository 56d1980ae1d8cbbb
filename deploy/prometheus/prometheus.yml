global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The alerts and the dashboard select members by job name.
  - job_name: balsa
    static_configs:
      - targets:
          - 127.0.0.1:2379
          - 127.0.0.1:22379
          - 127.0.0.1:32379
