# Scrapes the Helm release "statehouse" in the namespace "default", without the Prometheus Operator.
# Mount ca.pem and a token (statehousectl token create prometheus --grant 'reader:*') into Prometheus.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: statehouse
    scheme: https
    tls_config: { ca_file: /etc/prometheus/statehouse/ca.pem }
    authorization: { credentials_file: /etc/prometheus/statehouse/token }
    # By name, because the certificates have no pod addresses. A static list also keeps a deleted pod visible as down.
    static_configs:
      - labels: { cluster: default }
        targets:
          - statehouse-0.statehouse.default.svc.cluster.local:3030
          - statehouse-1.statehouse.default.svc.cluster.local:3030
          - statehouse-2.statehouse.default.svc.cluster.local:3030
