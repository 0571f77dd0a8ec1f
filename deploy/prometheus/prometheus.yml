# Scrapes the nodes of this machine: docs/operate/monitoring.md
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - potoroo.rules.yml
scrape_configs:
  - job_name: potoroo
    static_configs:
      - targets: ["127.0.0.1:9100"]
  # Servicers, gateways and fishermen that run as separate processes. Set the metrics_port of each role to these
  # ports, and uncomment the targets that you run. Inside a node, they are scraped with the node.
  - job_name: potoroo-relays
    static_configs:
      - targets:
          # - "127.0.0.1:9101" # servicer
          # - "127.0.0.1:9102" # gateway
          # - "127.0.0.1:9103" # fisherman
          # - "127.0.0.1:9104" # IBC relayer: telemetry.port in ibc.json
