# Hosts find each other through this name.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "shoal.name" . }}-members
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # a host becomes ready only after it has joined
  selector:
    {{- include "shoal.selector" . | nindent 4 }}
  ports:
    - {name: cluster, port: {{ include "shoal.clusterPort" . }}, targetPort: cluster, appProtocol: tcp}
---
# Applications call entities here, through any ready host.
apiVersion: v1
kind: Service
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "shoal.selector" . | nindent 4 }}
  ports:
    - name: {{ include "shoal.scheme" . }}
      port: {{ include "shoal.ingressPort" . }}
      targetPort: {{ include "shoal.scheme" . }}
