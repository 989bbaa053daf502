{{/* What the hosts' pods and the maintenance pod have in common. */}}

{{- define "shoal.podAnnotations" -}}
checksum/config: {{ include "shoal.files" . | sha256sum }}
{{- with .Values.podAnnotations }}
{{ toYaml . }}
{{- end }}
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

{{- define "shoal.anyContainer" -}}
{{- $image := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true -}}
{{- $_ := set $security "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ list $image .Values.image.digest | compact | join "@" | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  {{- mergeOverwrite $security (.Values.securityContext | default dict) | toYaml | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

{{- define "shoal.container" -}}
{{ include "shoal.anyContainer" . }}
env:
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
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumeMounts:
  - {name: config, mountPath: /etc/shoal, readOnly: true}
  - {name: keys, mountPath: /run/secrets/shoal/keys, readOnly: true}
  - {name: tls, mountPath: /run/secrets/shoal/tls, readOnly: true}
  {{- if .Values.existingSecrets.tokens }}
  - {name: tokens, mountPath: /run/secrets/shoal/tokens, readOnly: true}
  {{- end }}
  - {name: data, mountPath: /var/lib/shoal}
  - {name: tmp, mountPath: /tmp}
  {{- with .Values.volumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* Takes a dict of `root` and `role`, which is "host" or "maintenance". */}}
{{- define "shoal.pod" -}}
{{- $isHost := eq .role "host" -}}
{{- with .root -}}
{{- $looksUpZone := and $isHost .Values.zones.lookup -}}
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
initContainers:
  - name: prepare
    command: [sh, /run/chart/prepare.sh]
    {{- include "shoal.anyContainer" . | nindent 4 }}
    env:
      - name: STATEFUL_SET
        value: {{ include "shoal.name" . }}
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
      {{- if $looksUpZone }}
      - {name: api, mountPath: /run/secrets/api, readOnly: true}
      {{- end }}
      - {name: config, mountPath: /etc/shoal}
      - {name: tmp, mountPath: /tmp}
  {{- with .Values.initContainers }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
volumes:
  - name: chart
    configMap:
      name: {{ include "shoal.name" . }}
  {{- $root := . }}
  {{- range list "keys" "tokens" "tls" }}
  - name: {{ . }}
    secret:
      secretName: {{ include "shoal.secretName" (list $root .) }}
      defaultMode: 288  # 0440: a host refuses a secret key that all users can read
  {{- end }}
  {{- if $looksUpZone }}
  - name: api
    projected:
      sources:
        - serviceAccountToken: {path: token, expirationSeconds: 600}
        - configMap: {name: kube-root-ca.crt}
        - downwardAPI:
            items:
              - {path: namespace, fieldRef: {fieldPath: metadata.namespace}}
  {{- end }}
  - name: config
    emptyDir: {medium: Memory, sizeLimit: 4Mi}
  - name: tmp
    emptyDir: {sizeLimit: 256Mi}
  {{- if not (and $isHost .Values.persistence.enabled) }}
  - name: data
    emptyDir: {}
  {{- end }}
  {{- with .Values.volumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
{{- end -}}
