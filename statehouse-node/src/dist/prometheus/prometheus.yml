# Scrapes the three nodes of docker-compose.yml. With authentication, Prometheus needs a token:
#   authorization: { credentials_file: /etc/prometheus/token }
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: statehouse
    static_configs:
      - targets: ["n1:3030", "n2:3030", "n3:3030"]
