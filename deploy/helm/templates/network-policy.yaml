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
    - ports: [{port: {{ include "shoal.ingressPort" . }}}]
      from:
        {{- range list "apply" "export" }}
        - podSelector:
            matchLabels:
              {{- include "shoal.roleSelector" (list $ .) | nindent 14 }}
        {{- end }}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
