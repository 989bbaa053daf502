apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
data:
  {{- include "shoal.files" . | nindent 2 }}
