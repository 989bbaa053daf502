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

config:
  journal:
    kafka_replication_factor: 3
