apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
  {{- if include "shoal.appliesApplication" . }}
  annotations:
    # The Job of an earlier change gives up when it sees another name.
    shoal/apply-job: {{ include "shoal.jobName" (list . "apply") }}
  {{- end }}
spec:
  {{- if .Values.maintenance }}
  replicas: 0
  {{- else if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  serviceName: {{ include "shoal.name" . }}-members
  # With the default policy, one pod that is not ready keeps all later pods from being created or replaced.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      {{- include "shoal.selector" . | nindent 6 }}
  template:
    metadata:
      {{- include "shoal.podMetadata" (list . "host") | nindent 6 }}
    spec:
      {{- include "shoal.pod" (list . "host") | nindent 6 }}
      terminationGracePeriodSeconds: {{ include "shoal.gracePeriodSeconds" . }}
      topologySpreadConstraints:
        {{- $hosts := dict "labelSelector" (dict "matchLabels" (include "shoal.selector" . | fromYaml)) }}
        {{- $zones := dict "topologyKey" "topology.kubernetes.io/zone" "maxSkew" 1 }}
        {{- $_ := set $zones "whenUnsatisfiable" .Values.zones.spread }}
        {{- range .Values.topologySpreadConstraints | default (list $zones) }}
        - {{ hasKey . "labelSelector" | ternary . (merge (dict) . $hosts) | toJson }}
        {{- end }}
      {{- if not .Values.affinity }}
      # Not a second spread constraint, which the scheduler would ignore on nodes without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "shoal.selector" . | nindent 20 }}
      {{- end }}
      initContainers:
        {{- include "shoal.initContainers" (list . "host") | nindent 8 }}
      containers:
        - name: shoal
          args: [run, --config, /etc/shoal/shoal.toml]
          {{- include "shoal.container" (list . "host") | nindent 10 }}
          ports:
            - {name: cluster, containerPort: {{ include "shoal.clusterPort" . }}}
            - {name: {{ include "shoal.scheme" . }}, containerPort: {{ include "shoal.ingressPort" . }}}
          {{- range $kind, $probe := include "shoal.probes" . | fromYaml }}
          {{- $timings := get ($.Values.probes | default dict) $kind | default dict }}
          {{ $kind }}Probe:
            {{- mergeOverwrite $probe $timings | toYaml | nindent 12 }}
          {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
