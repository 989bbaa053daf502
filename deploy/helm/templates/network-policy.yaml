{{- if .Values.networkPolicy.enabled }}
# Outgoing traffic is not restricted, because the chart does not know which services the modules call.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "shoal.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: {{ include "shoal.clusterPort" . }}}]
      from:
        - podSelector:
            matchLabels:
              {{- include "shoal.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - ports: [{port: {{ include "shoal.ingressPort" $ }}}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
