{{/*
Each Secret takes its content from the one that exists, and survives `helm uninstall`: the journal survives
it too, and is signed with the module key. `lookup` finds nothing in `helm template`.
*/}}
{{- $name := include "shoal.name" . }}
{{- $namespace := .Release.Namespace }}

{{- if not .Values.existingSecrets.keys }}
{{- $old := (lookup "v1" "Secret" $namespace (print $name "-keys")).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-keys
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range list "cluster.secret" "module.key" }}
  {{ . }}: {{ get $old . | default (randBytes 32 | sha256sum | b64enc) }}
  {{- end }}
{{- end }}

{{- if not .Values.existingSecrets.tokens }}
{{- $old := (lookup "v1" "Secret" $namespace (print $name "-tokens")).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-tokens
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range $holder, $rights := .Values.tokens }}
  {{- if $rights }}
  {{- $key := print $holder ".token" }}
  {{ $key }}: {{ get $old $key | default (randBytes 32 | sha256sum | print "shoal_" | b64enc) }}
  {{- end }}
  {{- end }}
{{- end }}

{{- if not .Values.existingSecrets.tls }}
{{- $service := printf "%s.%s.svc" $name $namespace }}
{{- $names := list $name (print $name "." $namespace) $service (print $service "." .Values.clusterDomain) }}
{{- $names = concat $names (list "localhost") .Values.tls.extraNames }}
{{- $old := lookup "v1" "Secret" $namespace (print $name "-tls") }}
{{- $data := $old.data }}
{{- if ne (dig "metadata" "annotations" "shoal/names" "" $old) (join "," $names) }}
{{- $new := genSelfSignedCertWithKey $name (list "127.0.0.1") $names 3650 (genPrivateKey "ecdsa") }}
{{- $data = dict "tls.crt" (b64enc $new.Cert) "tls.key" (b64enc $new.Key) "ca.crt" (b64enc $new.Cert) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-tls
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    shoal/names: {{ join "," $names | quote }}
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
