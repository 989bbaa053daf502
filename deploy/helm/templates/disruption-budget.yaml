{{- if .Values.disruptionBudget.enabled }}
# Draining nodes evicts one host at a time, and waits until its replacement has its shards.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # a host that is not ready must not block a drain
  selector:
    matchLabels:
      {{- include "shoal.selector" . | nindent 6 }}
{{- end }}
