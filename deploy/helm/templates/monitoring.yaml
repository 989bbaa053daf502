{{- if .Values.monitoring.enabled }}
{{- if not (or .Values.tokens.prometheus .Values.existingSecrets.tokens) }}
{{- fail "monitoring.enabled needs the token `prometheus`: set tokens.prometheus to [monitor]" }}
{{- end }}
{{- $job := include "shoal.job" . }}
{{- $scheme := include "shoal.scheme" . }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "shoal.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shoal.labels" (list . .Values.monitoring.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "shoal.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: {{ $scheme }}
      scheme: {{ $scheme }}
      interval: 15s
      authorization:
        credentials:
          name: {{ include "shoal.secretName" (list . "tokens") }}
          key: prometheus.token
      {{- if eq $scheme "https" }}
      tlsConfig:
        # The certificate has the Service's names, not the pods' addresses.
        serverName: {{ include "shoal.name" . }}.{{ .Release.Namespace }}.svc
        ca:
          secret:
            name: {{ include "shoal.secretName" (list . "tls") }}
            key: ca.crt
      {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: host, sourceLabels: [__meta_kubernetes_pod_name]}
        # A pod's series continue when it returns with another address.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- if .Values.monitoring.alerts }}
{{- /* Each release has its own copy of the rules, so every selector is restricted to its job. */}}
{{- $alerts := .Files.Get "alerts.yaml" | fromYaml }}
{{- $matcher := printf "job=%q" $job }}
{{- range $alerts.groups }}
{{- range .rules }}
{{- $query := regexReplaceAll `\b(shoal_\w+)\{` .expr (printf "${1}{%s," $matcher) }}
{{- $query = regexReplaceAll `\b(shoal_\w+)([^\w{]|$)` $query (printf "${1}{%s}${2}" $matcher) }}
{{- $_ := set . "expr" (replace `job=~"shoal.*"` $matcher $query) }}
{{- end }}
{{- end }}
{{- if (.Values.export).schedule }}
{{- $alerts = dict "groups" (append $alerts.groups (include "shoal.exportAlerts" . | fromYaml)) }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "shoal.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shoal.labels" (list . .Values.monitoring.labels) | nindent 4 }}
spec:
  {{- toYaml $alerts | nindent 2 }}
{{- end }}
{{- end }}

{{/* The metrics are those of kube-state-metrics. Without them, the alert fires too. */}}
{{- define "shoal.exportAlerts" -}}
{{- $cronJob := printf "{namespace=%q, cronjob=%q}" .Release.Namespace (include "shoal.cronJobName" .) -}}
name: shoal-export
rules:
  - alert: ShoalExportOld
    expr: >-
      time() - (max(kube_cronjob_status_last_successful_time{{ $cronJob }})
      or max(kube_cronjob_created{{ $cronJob }}) or vector(0)) > {{ include "shoal.exportAgeSeconds" . }}
    for: 5m
    labels:
      severity: critical
      job: {{ include "shoal.job" . }}
    annotations:
      summary: The last good export of the journal is too old.
      command: >-
        kubectl --namespace {{ .Release.Namespace }} logs --all-containers --selector
        app.kubernetes.io/name=shoal-export,app.kubernetes.io/instance={{ include "shoal.instance" . }}
{{- end -}}
