{{- if include "shoal.generatesSecrets" . }}
{{- $name := include "shoal.name" . }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $names := list $name (print $name "." .Release.Namespace) $service }}
{{- $names = concat $names (list (print $service "." .Values.clusterDomain) "localhost") }}
{{- $names = concat $names .Values.tls.extraNames }}
{{- /* Argo CD may prune what has the label app.kubernetes.io/instance. */}}
{{- $labels := omit (.Values.commonLabels | default dict) "app.kubernetes.io/instance" }}
{{- $_ := set $labels "app.kubernetes.io/name" "shoal" }}
# The Secrets are made in the cluster, so that rendering has no secret and is repeatable. They belong to no
# release, and survive it as the journal does. This is no hook, because the hosts' pods wait for it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "shoal.jobName" (list . "secrets") }}
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
spec:
  backoffLimit: 30  # about three hours, in case Kafka is installed at the same time
  template:
    metadata:
      {{- include "shoal.podMetadata" (list . "secrets") | nindent 6 }}
    spec:
      {{- include "shoal.pod" (list . "secrets") | nindent 6 }}
      restartPolicy: OnFailure
      terminationGracePeriodSeconds: 1  # as PID 1, sh ignores SIGTERM
      {{- with .Values.initContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: shoal
          command: [sh, /run/chart/secrets.sh]
          {{- include "shoal.anyContainer" (list . "secrets") | nindent 10 }}
          env:
            {{- range list "keys" "tokens" "tls" }}
            - name: {{ upper . }}
              value: {{ get $.Values.existingSecrets . | empty | ternary (print $name "-" .) "" | quote }}
            {{- end }}
            - {name: NAMES, value: {{ join "," $names | quote }}}
            - {name: LABELS, value: {{ toJson $labels | quote }}}
            - {name: CHECKS_JOURNAL, value: {{ include "shoal.hasKafkaJournal" . | quote }}}
            {{- include "shoal.env" . | nindent 12 }}
          volumeMounts:
            - {name: api, mountPath: /run/secrets/api, readOnly: true}
            {{- include "shoal.scriptMounts" . | nindent 12 }}
{{- end }}
