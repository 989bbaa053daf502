{{- if .Values.maintenance }}
# An idle pod with the hosts' files. Its labels keep it out of the Services.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "shoal.name" . }}-maintenance
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "shoal.maintenanceSelector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "shoal.podLabels" (list . "shoal.maintenanceSelector") | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: shoal
        {{- include "shoal.podAnnotations" . | nindent 8 }}
    spec:
      {{- include "shoal.pod" (dict "root" . "role" "maintenance") | nindent 6 }}
      terminationGracePeriodSeconds: 1  # as PID 1, sleep ignores SIGTERM
      containers:
        - name: shoal
          command: [sleep, infinity]
          {{- include "shoal.container" . | nindent 10 }}
{{- end }}
