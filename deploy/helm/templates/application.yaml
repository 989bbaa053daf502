{{- if include "shoal.appliesApplication" . }}
{{- $name := include "shoal.name" . }}
{{- $application := .Values.application }}
{{- $modules := $application.modules | default dict }}
{{- if and $modules.image $modules.configMap }}
{{- fail "application.modules has both an image and a configMap: choose one" }}
{{- end }}
{{- $job := include "shoal.jobName" (list . "apply") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-application
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
data:
  app.toml: {{ toJson $application.file }}
---
# Helm and Flux run this as a hook, Argo CD as a PostSync hook, and kubectl as an ordinary Job.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $job }}
  {{- include "shoal.namespaceAndLabels" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  ttlSecondsAfterFinished: 86400
  # A refusal is final. Only a pod that Kubernetes has evicted is replaced.
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  template:
    metadata:
      {{- include "shoal.podMetadata" (list . "apply") | nindent 6 }}
    spec:
      {{- include "shoal.pod" (list . "apply") | nindent 6 }}
        - {name: shoal-file, configMap: {name: {{ $name }}-application}}
        - name: shoal-modules
          {{- with $modules.configMap }}
          configMap: {name: {{ quote . }}}
          {{- else }}
          emptyDir: {}
          {{- end }}
      restartPolicy: Never
      terminationGracePeriodSeconds: 1  # as PID 1, sh ignores SIGTERM
      {{- if or $modules.image .Values.initContainers }}
      initContainers:
      {{- end }}
      {{- with .Values.initContainers }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $modules.image }}
        - name: shoal-modules
          command: [cp, -RL, {{ print ($modules.directory | default "/modules") "/." | quote }}, /run/modules]
          {{- include "shoal.anyContainer" (list $ "apply" .) | nindent 10 }}
          volumeMounts:
            - {name: shoal-modules, mountPath: /run/modules}
      {{- end }}
      containers:
        - name: shoal
          command: [sh, /run/chart/apply.sh]
          {{- $options := $application.options | default list }}
          {{- range $application.allow }}
          {{- $options = append $options (print "--allow=" .) }}
          {{- end }}
          args: {{ toJson $options }}
          {{- include "shoal.anyContainer" (list . "apply") | nindent 10 }}
          env:
            - {name: STATEFUL_SET, value: {{ $name }}}
            - {name: JOB, value: {{ $job }}}
            {{- include "shoal.clientEnv" . | nindent 12 }}
          volumeMounts:
            - {name: api, mountPath: /run/secrets/api, readOnly: true}
            - {name: shoal-client, mountPath: /run/secrets/shoal/client, readOnly: true}
            - {name: shoal-file, mountPath: /run/file, readOnly: true}
            - {name: shoal-modules, mountPath: /run/modules, readOnly: true}
            - {name: config, mountPath: /run/application}
            {{- include "shoal.scriptMounts" . | nindent 12 }}
{{- end }}
