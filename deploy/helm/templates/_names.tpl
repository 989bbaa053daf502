{{/* The name of the StatefulSet and the Service, and the beginning of all other names. */}}
{{- define "shoal.name" -}}
{{- $name := ternary .Release.Name (printf "%s-shoal" .Release.Name) (contains "shoal" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,50}$" $name) -}}
{{- fail (printf "%s must start with a letter, have no dot and at most 51 characters: %s" $name
                 "choose another name for the release") -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Unique within a Kubernetes cluster, and short enough for cluster.name. */}}
{{- define "shoal.clusterName" -}}
{{- $name := printf "%s.%s" .Release.Namespace .Release.Name -}}
{{- if gt (len $name) 64 -}}
{{- $name = printf "%s-%s" (trunc 55 $name) (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Prometheus' label `job`. The Grafana dashboard lists the jobs that begin with "shoal". */}}
{{- define "shoal.job" -}}
shoal.{{ include "shoal.clusterName" . }}
{{- end -}}

{{/* Takes (list ROOT KIND), where KIND is a key of existingSecrets. */}}
{{- define "shoal.secretName" -}}
{{- $root := first . -}}
{{- get $root.Values.existingSecrets (last .) | default (print (include "shoal.name" $root) "-" (last .)) -}}
{{- end -}}

{{- define "shoal.serviceAccountName" -}}
{{- $account := .Values.serviceAccount -}}
{{- $account.name | default (ternary (include "shoal.name" .) "default" $account.create) -}}
{{- end -}}

{{/* Selects the hosts' pods. */}}
{{- define "shoal.selector" -}}
app.kubernetes.io/name: shoal
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "shoal.labels" -}}
{{ include "shoal.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end -}}

{{/* The metadata of an object that has the StatefulSet's name. */}}
{{- define "shoal.metadata" -}}
name: {{ include "shoal.name" . }}
{{ include "shoal.namespaceAndLabels" . }}
{{- end -}}

{{- define "shoal.namespaceAndLabels" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "shoal.labels" . | nindent 2 }}
{{- end -}}
