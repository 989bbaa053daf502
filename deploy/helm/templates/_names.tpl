{{/* The name of the StatefulSet and the Service, and the beginning of all other names. */}}
{{- define "shoal.name" -}}
{{- $name := ternary .Release.Name (printf "%s-shoal" .Release.Name) (contains "shoal" .Release.Name) -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,50}$" $name) -}}
{{- fail (printf "%s must start with a letter, have no dot and at most 51 characters: %s" $name
                 "choose another name for the release, or another fullnameOverride") -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Unique within a namespace. A parent chart's aliases share one release, but must not share a journal. */}}
{{- define "shoal.instance" -}}
{{- ne .Chart.Name "shoal" | ternary .Values.fullnameOverride "" | default .Release.Name -}}
{{- end -}}

{{/* Unique within a Kubernetes cluster, and short enough for cluster.name. */}}
{{- define "shoal.clusterName" -}}
{{- $name := printf "%s.%s" .Release.Namespace (include "shoal.instance" .) -}}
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
app.kubernetes.io/instance: {{ include "shoal.instance" . | quote }}
{{- end -}}

{{/* Takes (list ROOT ROLE), and selects the pods of a role other than "host". No Service selects them. */}}
{{- define "shoal.roleSelector" -}}
app.kubernetes.io/name: shoal-{{ last . }}
app.kubernetes.io/instance: {{ include "shoal.instance" (first .) | quote }}
{{- end -}}

{{/* Takes (list ROOT ROLE). A Job cannot be changed, so other values make another Job. */}}
{{- define "shoal.jobName" -}}
{{- $root := first . -}}
{{- $values := omit $root.Values "terminationGracePeriodSeconds" -}}{{/* Helm 4 drops its null */ -}}
{{- $inputs := list $values $root.Chart.Version $root.Release.Name $root.Release.Revision -}}
{{- $inputs = concat $inputs (list (include "shoal.pod" .) (include "shoal.anyContainer" .)) -}}
{{- $hash := append $inputs (include "shoal.files" $root) | toJson | sha256sum | trunc 8 -}}
{{- printf "%s-%s-%s" (include "shoal.name" $root | trunc 45) (last .) $hash -}}
{{- end -}}

{{- define "shoal.cronJobName" -}}
{{- include "shoal.name" . | trunc 45 }}-export
{{- end -}}

{{/* Takes (list ROOT LABELS), and adds LABELS to those that all objects have. */}}
{{- define "shoal.labels" -}}
{{- $root := first . -}}
{{- $labels := include "shoal.selector" $root | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- /* Flux appends +REVISION to the version. */ -}}
{{- $chart := printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 -}}
{{- $_ = set $labels "helm.sh/chart" (trimAll "-_." $chart) -}}
{{- merge $labels (last . | default dict) ($root.Values.commonLabels | default dict) | toYaml -}}
{{- end -}}

{{/* The metadata of an object that has the StatefulSet's name. */}}
{{- define "shoal.metadata" -}}
name: {{ include "shoal.name" . }}
{{ include "shoal.namespaceAndLabels" . }}
{{- end -}}

{{- define "shoal.namespaceAndLabels" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "shoal.labels" (list . dict) | nindent 2 }}
{{- end -}}
