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
      {{- include "shoal.roleSelector" (list . "maintenance") | nindent 6 }}
  template:
    metadata:
      {{- include "shoal.podMetadata" (list . "maintenance") | nindent 6 }}
    spec:
      {{- include "shoal.pod" (list . "maintenance") | nindent 6 }}
        {{- with (.Values.export).claim }}
        - {name: shoal-exports, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
      terminationGracePeriodSeconds: 1  # as PID 1, sleep ignores SIGTERM
      initContainers:
        {{- include "shoal.initContainers" (list . "maintenance") | nindent 8 }}
      containers:
        - name: shoal
          command: [sleep, infinity]
          {{- include "shoal.container" (list . "maintenance") | nindent 10 }}
            {{- if (.Values.export).claim }}
            - {name: shoal-exports, mountPath: /exports}
            {{- end }}
{{- end }}
