apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "shoal.metadata" . | nindent 2 }}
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
      labels:
        {{- include "shoal.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: shoal
        {{- include "shoal.podAnnotations" . | nindent 8 }}
    spec:
      {{- include "shoal.pod" (dict "root" . "role" "host") | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.spread }}
          labelSelector:
            matchLabels:
              {{- include "shoal.selector" . | nindent 14 }}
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
      containers:
        - name: shoal
          args: [run, --config, /etc/shoal/shoal.toml]
          {{- include "shoal.container" . | nindent 10 }}
          ports:
            - {name: cluster, containerPort: 25520}
            - {name: https, containerPort: 8443}
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          # /livez fails only if a restart helps, so an outage of Kafka restarts nothing.
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # A new host is ready once its shards are open, which paces a rolling update.
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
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
