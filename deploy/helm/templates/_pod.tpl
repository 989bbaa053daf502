{{/* What the pods of all roles have in common: host, maintenance, secrets, apply and export. */}}

{{/* Takes (list ROOT ROLE). */}}
{{- define "shoal.podMetadata" -}}
{{- $root := first . -}}
{{- $selector := include "shoal.roleSelector" . -}}
{{- if eq (last .) "host" -}}
{{- $selector = include "shoal.selector" $root -}}
{{- end -}}
{{- $labels := fromYaml $selector -}}
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "shoal" -}}
{{- $_ := set $annotations "checksum/config" (include "shoal.files" $root | sha256sum) -}}
{{- range list (and (include "shoal.isJob" (last .)) $root.Values.jobs) $root.Values | compact -}}
{{- $labels = merge $labels (.podLabels | default dict) -}}
{{- $annotations = merge $annotations (.podAnnotations | default dict) -}}
{{- end -}}
labels:
  {{- merge $labels ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
annotations:
  {{- toYaml $annotations | nindent 2 }}
{{- end -}}

{{/* Takes ROLE, and is "true" or empty. */}}
{{- define "shoal.isJob" -}}
{{- if has . (list "secrets" "apply" "export") }}true{{ end -}}
{{- end -}}

{{- define "shoal.probes" -}}
{{- $scheme := include "shoal.scheme" . -}}
startup:
  httpGet: {path: /livez, port: {{ $scheme }}, scheme: {{ upper $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 150
# /livez fails only if a restart helps, so an outage of Kafka restarts nothing.
liveness:
  httpGet: {path: /livez, port: {{ $scheme }}, scheme: {{ upper $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 3
# A new host is ready once its shards are open, which paces a rolling update.
readiness:
  httpGet: {path: /readyz, port: {{ $scheme }}, scheme: {{ upper $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 2
{{- end -}}

{{/* Takes (list ROOT ROLE), and optionally an image other than the hosts'. */}}
{{- define "shoal.anyContainer" -}}
{{- $values := (first .).Values -}}
{{- $tag := $values.image.tag | default (first .).Chart.AppVersion -}}
{{- $image := list (print $values.image.repository ":" $tag) $values.image.digest | compact | join "@" -}}
{{- $resources := $values.resources -}}
{{- if include "shoal.isJob" (index . 1) -}}
{{- $resources = ($values.jobs).resources | default (dict "requests" (dict "cpu" "100m" "memory" "128Mi")) -}}
{{- end -}}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true -}}
{{- $_ := set $security "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ slice . 2 | first | default $image | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
resources:
  {{- toYaml $resources | nindent 2 }}
securityContext:
  {{- mergeOverwrite $security ($values.securityContext | default dict) | toYaml | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

{{/* The variables that complete the configuration file. */}}
{{- define "shoal.env" -}}
- name: SHOAL_NODE__NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: POD_IP
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
# Not the pod's DNS name, which caches keep resolving to the previous pod.
- name: SHOAL_CLUSTER__ADVERTISE
  value: "{{ ternary "[$(POD_IP)]" "$(POD_IP)" .Values.ipv6 }}:{{ include "shoal.clusterPort" . }}"
{{- if not (dig "node" "lanes" nil .Values.config) }}
# The default is a lane for each core of the node.
- name: SHOAL_NODE__LANES
  valueFrom:
    resourceFieldRef:
      resource: requests.cpu
{{- end }}
{{- with .Values.env }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* The variables with which a command calls the hosts. It needs the volume `client`. */}}
{{- define "shoal.clientEnv" -}}
{{- if not (or .Values.tokens.deploy .Values.existingSecrets.tokens) -}}
{{- fail "application.file and export.schedule need the token `deploy`: set tokens.deploy to [admin]" -}}
{{- end -}}
{{- $scheme := include "shoal.scheme" . -}}
- name: SHOAL_URL
  value: {{ $scheme }}://{{ include "shoal.name" . }}.{{ .Release.Namespace }}.svc:
    {{- include "shoal.ingressPort" . }}
- {name: SHOAL_TOKEN_FILE, value: /run/secrets/shoal/client/deploy.token}
{{- if eq $scheme "https" }}
- {name: SHOAL_CA_FILE, value: /run/secrets/shoal/client/ca.crt}
{{- end }}
{{- end -}}

{{/* What every script needs, and the user's mounts. */}}
{{- define "shoal.scriptMounts" -}}
- {name: chart, mountPath: /run/chart, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- with .Values.volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* The files of a host. */}}
{{- define "shoal.hostMounts" -}}
- {name: config, mountPath: /etc/shoal, readOnly: true}
- {name: keys, mountPath: /run/secrets/shoal/keys, readOnly: true}
- {name: tls, mountPath: /run/secrets/shoal/tls, readOnly: true}
{{- if .Values.existingSecrets.tokens }}
- {name: tokens, mountPath: /run/secrets/shoal/tokens, readOnly: true}
{{- end }}
- {name: data, mountPath: /var/lib/shoal}
{{ include "shoal.scriptMounts" . }}
{{- end -}}

{{/* Takes (list ROOT ROLE). The caller may append to the volumes. */}}
{{- define "shoal.pod" -}}
{{- $role := last . -}}
{{- $root := first . -}}
{{- with $root -}}
{{- $looksUpZone := and (eq $role "host") .Values.zones.lookup -}}
serviceAccountName: {{ include "shoal.serviceAccountName" . }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick .Values "nodeSelector" "affinity" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
volumes:
  - name: chart
    configMap:
      name: {{ include "shoal.name" . }}
  - name: tmp
    emptyDir: {sizeLimit: 256Mi}
  {{- range list "keys" "tokens" "tls" }}
  - name: {{ . }}
    secret:
      secretName: {{ include "shoal.secretName" (list $root .) }}
      defaultMode: 288  # 0440: a host refuses a secret key that all users can read
      {{- if eq $role "secrets" }}
      optional: true
      {{- end }}
  {{- end }}
  - name: config
    emptyDir: {medium: Memory, sizeLimit: 4Mi}
  {{- if not (and (eq $role "host") .Values.persistence.enabled) }}
  - name: data
    emptyDir: {}
  {{- end }}
  {{- if or $looksUpZone (has $role (list "secrets" "apply")) }}
  - name: api
    projected:
      sources:
        - serviceAccountToken: {path: token, expirationSeconds: 600}
        - configMap: {name: kube-root-ca.crt}
        - downwardAPI:
            items:
              - {path: namespace, fieldRef: {fieldPath: metadata.namespace}}
  {{- end }}
  {{- if has $role (list "apply" "export") }}
  - name: shoal-client
    projected:
      defaultMode: 288
      sources:
        - secret:
            name: {{ include "shoal.secretName" (list . "tokens") }}
            items: [{key: deploy.token, path: deploy.token}]
        {{- if eq (include "shoal.scheme" .) "https" }}
        - secret:
            name: {{ include "shoal.secretName" (list . "tls") }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
  {{- end }}
  {{- with .Values.volumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
{{- end -}}

{{/* Takes (list ROOT ROLE), for a pod with a host's files. */}}
{{- define "shoal.initContainers" -}}
{{- $root := first . -}}
- name: prepare
  command: [sh, /run/chart/prepare.sh]
  {{- include "shoal.anyContainer" . | nindent 2 }}
  env:
    - name: STATEFUL_SET
      value: {{ include "shoal.name" $root }}
    - name: NODE
      valueFrom:
        fieldRef:
          fieldPath: spec.nodeName
    # Kubernetes 1.35 and later copy this label from the node.
    - name: ZONE
      valueFrom:
        fieldRef:
          fieldPath: metadata.labels['topology.kubernetes.io/zone']
  volumeMounts:
    - {name: chart, mountPath: /run/chart, readOnly: true}
    - {name: keys, mountPath: /run/secrets/shoal/keys, readOnly: true}
    - {name: tokens, mountPath: /run/secrets/shoal/tokens, readOnly: true}
    {{- if and (eq (last .) "host") $root.Values.zones.lookup }}
    - {name: api, mountPath: /run/secrets/api, readOnly: true}
    {{- end }}
    - {name: config, mountPath: /etc/shoal}
    - {name: tmp, mountPath: /tmp}
{{- with $root.Values.initContainers }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Takes (list ROOT ROLE), for the container of a host or of the maintenance pod. */}}
{{- define "shoal.container" -}}
{{ include "shoal.anyContainer" . }}
env:
  {{- include "shoal.env" (first .) | nindent 2 }}
volumeMounts:
  {{- include "shoal.hostMounts" (first .) | nindent 2 }}
{{- end -}}
