# For three or more brokers, and nodes in several zones: helm install … --values values-production.yaml
resources:
  requests:
    cpu: 2
    memory: 4Gi
  limits:
    memory: 4Gi

persistence:
  size: 20Gi

zones:
  spread: DoNotSchedule

# Add Prometheus, and your clients in other namespaces, to networkPolicy.clients.
networkPolicy:
  enabled: true

# The hosts wait for three brokers, instead of creating topics with fewer replicas.
config:
  journal:
    kafka_replication_factor: 3
