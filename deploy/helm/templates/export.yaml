{{- if (.Values.export).schedule }}
{{- $export := .Values.export }}
{{- $copy := $export.copy | default dict }}
{{- if not (or $export.claim $copy.command) }}
{{- fail "export.schedule needs a place for the exports: set export.claim or export.copy.command" }}
{{- end }}
{{- if not (include "shoal.hasKafkaJournal" .) }}
{{- fail "export.schedule needs a journal in Kafka, which another pod can read: check config.journal" }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "shoal.cronJobName" . }}
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
spec:
  schedule: {{ quote $export.schedule }}
  timeZone: {{ $export.timeZone | default "Etc/UTC" | quote }}
  # During a restore, an export of the incomplete journal would displace a good one.
  suspend: {{ .Values.maintenance }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      {{- if $copy.command }}
      # Another attempt would export again, and displace one more of the former exports.
      podFailurePolicy:
        rules:
          - {action: FailJob, onExitCodes: {containerName: copy, operator: NotIn, values: [0]}}
      {{- end }}
      activeDeadlineSeconds: {{ include "shoal.exportAgeSeconds" . }}  # or a hung run would block all others
      template:
        metadata:
          {{- include "shoal.podMetadata" (list . "export") | nindent 10 }}
        spec:
          {{- include "shoal.pod" (list . "export") | nindent 10 }}
            - name: shoal-exports
              {{- with $export.claim }}
              persistentVolumeClaim: {claimName: {{ quote . }}}
              {{- else }}
              emptyDir: {}
              {{- end }}
          restartPolicy: Never
          terminationGracePeriodSeconds: 1  # as PID 1, sh ignores SIGTERM
          initContainers:
            {{- include "shoal.initContainers" (list . "export") | nindent 12 }}
          {{- if not $copy.command }}
          containers:
          {{- end }}
            - name: shoal
              command: [sh, /run/chart/export.sh]
              {{- include "shoal.anyContainer" (list . "export") | nindent 14 }}
              env:
                - {name: KEEP, value: {{ $export.keep | default 7 | int64 | quote }}}
                {{- include "shoal.clientEnv" . | nindent 16 }}
                {{- include "shoal.env" . | nindent 16 }}
              volumeMounts:
                - {name: shoal-client, mountPath: /run/secrets/shoal/client, readOnly: true}
                - {name: shoal-exports, mountPath: /exports}
                {{- include "shoal.hostMounts" . | nindent 16 }}
          {{- if $copy.command }}
          containers:
            - name: copy
              command: {{ toJson $copy.command }}
              {{- include "shoal.anyContainer" (list . "export" $copy.image) | nindent 14 }}
              env: {{ $copy.env | default list | toJson }}
              volumeMounts:
                - {name: shoal-exports, mountPath: /exports, readOnly: true}
                {{- include "shoal.scriptMounts" . | nindent 16 }}
          {{- end }}
{{- end }}
