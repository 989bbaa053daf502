# Scrapes the pods of the Helm release `orders`, for a Prometheus without the operator. Prometheus needs the
# right to list and watch pods in their namespace.
rule_files:
  - alerts.yaml

scrape_configs:
  - job_name: shoal
    scrape_interval: 15s
    scheme: https
    authorization:
      credentials_file: shoal-token  # prometheus.token of the Secret orders-shoal-tokens
    tls_config:
      ca_file: shoal-ca.crt  # ca.crt of the Secret orders-shoal-tls
      server_name: orders-shoal  # the certificate has the Service's name, not the pods' addresses
    kubernetes_sd_configs:
      - role: pod
        namespaces:
          names: [default]
    relabel_configs:
      - source_labels:
          - __meta_kubernetes_pod_label_app_kubernetes_io_name
          - __meta_kubernetes_pod_label_app_kubernetes_io_instance
          - __meta_kubernetes_pod_container_port_name
        regex: shoal;orders;https
        action: keep
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: host
      # A pod's series continue when it returns with another address.
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
