{{/* The chart's settings, which the value `config` overrides. The pods add their names and addresses. */}}
{{- define "shoal.settings" -}}
{{- $any := ternary "[::]" "0.0.0.0" .Values.ipv6 -}}
{{- $keys := ternary "/etc/shoal" "/run/secrets/shoal/keys" (empty .Values.existingSecrets.keys) -}}
{{- $tokens := ternary "/etc/shoal" "/run/secrets/shoal/tokens" (empty .Values.existingSecrets.tokens) -}}
node:
  data_dir: /var/lib/shoal/data  # below the volume's root, whose permissions belong to Kubernetes
  accept_modules: true
  module_key_file: /run/secrets/shoal/keys/module.key
log:
  format: json
cluster:
  name: {{ include "shoal.clusterName" . | quote }}
  bind: "{{ $any }}:{{ include "shoal.clusterPort" . }}"
  seeds: ["{{ include "shoal.name" . }}-members:{{ include "shoal.clusterPort" . }}"]
  key_file: {{ $keys }}/cluster.key
  allow_list: {{ $keys }}/allowed-keys
ingress:
  bind: "{{ $any }}:{{ include "shoal.ingressPort" . }}"
  {{- if eq (include "shoal.scheme" .) "https" }}
  certificate_file: /run/secrets/shoal/tls/tls.crt
  key_file: /run/secrets/shoal/tls/tls.key
  {{- end }}
  token_file: {{ $tokens }}/tokens
journal:
  log: kafka
  kafka_topic_prefix: shoal.{{ include "shoal.clusterName" . }}.journal-
kafka:
  bootstrap_servers: {{ .Values.kafka.bootstrapServers | quote }}
{{- end -}}

{{/*
Takes (list PREFIX TABLE), and writes a line with a dotted key for each value. Helm's toToml would write
the integers of a values file as floats.
*/}}
{{- define "shoal.toml" -}}
{{- $prefix := first . -}}
{{- range $key, $value := last . -}}
{{- if kindIs "map" $value -}}
{{- include "shoal.toml" (list (print $prefix $key ".") $value) -}}
{{- else if not (kindIs "invalid" $value) -}}
{{- printf "%s%s = %s\n" $prefix $key (toRawJson $value) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The files of the ConfigMap. */}}
{{- define "shoal.files" -}}
{{- include "shoal.refuseContradictions" . -}}
{{- $settings := mergeOverwrite (include "shoal.settings" . | fromYaml) (deepCopy .Values.config) -}}
shoal.toml: |
  {{- include "shoal.toml" (list "" $settings) | trim | nindent 2 }}
{{- if not .Values.existingSecrets.tokens }}
rights: |
  {{- range $name, $rights := .Values.tokens }}
  {{- if $rights }}
  {{ $name }} {{ join " " $rights }}
  {{- end }}
  {{- end }}
{{- end }}
{{ (.Files.Glob "scripts/*").AsConfig }}
{{- end -}}
