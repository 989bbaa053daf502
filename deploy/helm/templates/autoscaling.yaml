{{- if and .Values.autoscaling.enabled (not .Values.maintenance) }}
{{- if not (and .Values.monitoring.enabled .Values.autoscaling.prometheusUrl) }}
{{- fail "autoscaling.enabled needs monitoring.enabled and autoscaling.prometheusUrl" }}
{{- end }}
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: {{ include "shoal.name" . }}
  minReplicaCount: {{ .Values.autoscaling.minReplicas }}
  maxReplicaCount: {{ .Values.autoscaling.maxReplicas }}
  advanced:
    horizontalPodAutoscalerConfig:
      # Each change moves shards, which raises the lag for a moment.
      behavior:
        scaleUp:
          stabilizationWindowSeconds: 120
        scaleDown:
          stabilizationWindowSeconds: 600
          policies:
            - {type: Pods, value: 1, periodSeconds: 300}
  triggers:
    - type: prometheus
      metadata:
        serverAddress: {{ .Values.autoscaling.prometheusUrl | quote }}
        query: 'sum(shoal_source_partition_lag_records{job="{{ include "shoal.job" . }}"})'
        threshold: {{ .Values.autoscaling.lagRecordsPerHost | int64 | quote }}
{{- end }}
