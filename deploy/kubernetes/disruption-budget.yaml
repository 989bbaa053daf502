# Draining nodes evicts one host at a time, and waits until its replacement has its shards.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shoal
  labels:
    app.kubernetes.io/name: shoal
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # a host that is not ready must not block a drain
  selector:
    matchLabels:
      app.kubernetes.io/name: shoal
