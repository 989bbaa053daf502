{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "shoal.serviceAccountName" . }}
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- $generates := include "shoal.generatesSecrets" . }}
{{- $applies := include "shoal.appliesApplication" . }}
{{- if and $generates (eq (include "shoal.serviceAccountName" .) "default") }}
{{- fail (print "the service account `default` would let all pods of the namespace read the Secrets: "
                "set serviceAccount.create, another serviceAccount.name, or all existingSecrets") }}
{{- end }}
{{- if or .Values.zones.lookup $generates $applies }}
---
# The Jobs share the hosts' account, because Kafka may know its cloud identity. No container that runs a
# module has its token.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
rules:
  {{- if .Values.zones.lookup }}
  # The init container reads the pod's zone from the EndpointSlices of the headless Service.
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  {{- end }}
  {{- $name := include "shoal.name" . }}
  {{- if $generates }}
  - {apiGroups: [""], resources: [secrets], verbs: [create]}  # which cannot be restricted to names
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $name }}-keys, {{ $name }}-tokens, {{ $name }}-tls]
    verbs: [get, patch]
  {{- end }}
  {{- if $applies }}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "shoal.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "shoal.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
