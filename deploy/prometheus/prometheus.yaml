# Scrapes hosts on fixed machines through their ingress. For pods, see kubernetes.yaml.
# The alerts and the Grafana dashboard need a job for each cluster whose name begins with "shoal", and the
# label `host` with the host's node.name.
rule_files:
  - alerts.yaml

scrape_configs:
  - job_name: shoal
    scrape_interval: 15s
    scheme: https
    authorization:
      credentials_file: shoal-token  # shoal token add prometheus --file tokens --allow monitor > shoal-token
    tls_config:
      ca_file: shoal-ca.crt
    static_configs:
      - targets: [host-1.example:8443]
        labels: {host: host-1}
      - targets: [host-2.example:8443]
        labels: {host: host-2}
      - targets: [host-3.example:8443]
        labels: {host: host-3}
