{{/* What the manifests derive from `config`. The defaults are those of the chart and of the host. */}}

{{/* Takes (list ROOT SECTION DEFAULT). */}}
{{- define "shoal.port" -}}
{{- $section := index . 1 -}}
{{- $bind := dig $section "bind" (print "0.0.0.0:" (last .)) (first .).Values.config | toString -}}
{{- if not (regexMatch `^(0\.0\.0\.0|\[::\]):[1-9]\d*$` $bind) -}}
{{- fail (printf "config.%s.bind is %q, but other pods and the kubelet must reach it: %s" $section $bind
                 "use 0.0.0.0:PORT, or [::]:PORT with ipv6") -}}
{{- end -}}
{{- splitList ":" $bind | last -}}
{{- end -}}

{{- define "shoal.clusterPort" -}}
{{- include "shoal.port" (list . "cluster" 25520) -}}
{{- end -}}

{{- define "shoal.ingressPort" -}}
{{- include "shoal.port" (list . "ingress" 8443) -}}
{{- end -}}

{{/* "https" or "http", which is also the name of the ingress's port. */}}
{{- define "shoal.scheme" -}}
{{- eq (dig "ingress" "tls" true .Values.config | toString) "false" | ternary "http" "https" -}}
{{- end -}}

{{/* Takes (list ROOT SECTION KEY DEFAULT), and rounds that duration up to seconds. */}}
{{- define "shoal.seconds" -}}
{{- $text := dig (index . 1) (index . 2) "" (first .).Values.config | default (last .) | toString -}}
{{- $unitMs := get (dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000) (regexFind `[a-z]+$` $text) -}}
{{- if not (and $unitMs (regexMatch `^\d+[a-z]+$` $text)) -}}
{{- fail (printf "config.%s.%s is %q: write an integer and a unit, such as 30s"
                 (index . 1) (index . 2) $text) -}}
{{- end -}}
{{- div (regexFind `^\d+` $text | atoi | mul $unitMs | add 999) 1000 -}}
{{- end -}}

{{- define "shoal.gracePeriodSeconds" -}}
{{- $drain := include "shoal.seconds" (list . "ingress" "drain_period" "5s") -}}
{{- $needed := include "shoal.seconds" (list . "node" "shutdown_grace" "20s") | add $drain -}}
{{- $given := .Values.terminationGracePeriodSeconds -}}
{{- if kindIs "invalid" $given -}}
{{- add $needed 15 -}}
{{- else if gt (int64 $given) $needed -}}
{{- int64 $given -}}
{{- else -}}
{{- fail (printf "terminationGracePeriodSeconds is %d, so Kubernetes would kill a host that leaves: %s %d s"
                 (int64 $given) "remove it, or exceed ingress.drain_period plus node.shutdown_grace,"
                 $needed) -}}
{{- end -}}
{{- end -}}

{{- define "shoal.exportAgeSeconds" -}}
{{- .Values.export.maxAgeHours | default 26 | mul 3600 -}}
{{- end -}}

{{/* The environment overrides a host's file, so it must not set what the manifests depend on. */}}
{{- define "shoal.refuseContradictions" -}}
{{- range list "node.name" "cluster.advertise" -}}
{{- if dig (splitList "." . | first) (splitList "." . | last) "" $.Values.config -}}
{{- fail (printf "config.%s has no effect, because each pod sets its own: remove it" .) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "cluster.bind" "ingress.bind" "ingress.tls" "ingress.drain_period"
                       "node.shutdown_grace" -}}
{{- range $.Values.env -}}
{{- if eq .name (print "SHOAL_" ($key | replace "." "__" | upper)) -}}
{{- fail (printf "env sets %s, on which the manifests depend: set config.%s instead" .name $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The following three are "true" or empty. */}}

{{- define "shoal.hasKafkaJournal" -}}
{{- $journal := .Values.config.journal | default dict -}}
{{- $isOn := ne ($journal.mode | toString) "off" -}}
{{- if and $isOn (eq ($journal.log | default "kafka") "kafka") }}true{{ end -}}
{{- end -}}

{{- define "shoal.generatesSecrets" -}}
{{- with .Values.existingSecrets }}{{ if not (and .keys .tokens .tls) }}true{{ end }}{{ end -}}
{{- end -}}

{{- define "shoal.appliesApplication" -}}
{{- $hasHosts := and (or .Values.replicas .Values.autoscaling.enabled) (not .Values.maintenance) -}}
{{- if and $hasHosts (.Values.application).file }}true{{ end -}}
{{- end -}}
