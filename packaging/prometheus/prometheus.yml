# What Prometheus needs to watch a cluster. Add these parts to your own prometheus.yml, or start with this file.
rule_files:
  - /usr/share/namingo/alerts.yml

scrape_configs:
  # One job for each cluster. Its name must begin with "namingo".
  - job_name: namingo
    scrape_interval: 10s
    static_configs:
      # the address `metrics` of every node; list this machine in access.metrics of their cluster.toml
      - targets: ["192.0.2.1:7090", "192.0.2.2:7090", "192.0.2.3:7090"]
