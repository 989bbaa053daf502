# Alerts for Shoal clusters. The annotation `command` explains the cause: run it against any host.
# deploy/prometheus/prometheus.yaml describes the labels that the rules need.
groups:
  - name: shoal
    rules:
      - alert: ShoalClusterDown
        expr: absent(up{job=~"shoal.*"} == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus reaches no Shoal host."
          command: "shoal why"

      - alert: ShoalHostDown
        expr: max by (job, host) (up{job=~"shoal.*"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.host }}."
          command: "shoal why"

      - alert: ShoalHostNotReady
        expr: max by (job, host) (shoal_ready) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.host }} is not ready."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalHostRestarting
        expr: max by (job, host) (changes(process_start_time_seconds{job=~"shoal.*"}[30m])) >= 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.host }} keeps restarting."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalHealthIssue
        expr: sum by (job, code) (shoal_health_issues{severity="error"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The cluster reports the error {{ $labels.code }}."
          command: "shoal why"

      # A partition that alignment pauses is ahead in event time, and waits on purpose.
      - alert: ShoalPartitionLate
        expr: max by (job, topic, partition) (shoal_source_partition_lag_seconds unless shoal_source_partition_aligned == 1) > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.topic }}/{{ $labels.partition }} is more than a minute late."
          command: "shoal why {{ $labels.topic }}/{{ $labels.partition }}"

      - alert: ShoalTurnStuck
        expr: max by (job, host) (shoal_lane_turn_seconds) > 30
        labels:
          severity: critical
        annotations:
          summary: "A turn is blocking a lane of {{ $labels.host }}."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalMemberUnreachable
        expr: max by (job) (shoal_cluster_unreachable_members) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A member is unreachable, and has not been downed."
          command: "shoal why"

      - alert: ShoalShardsUnassigned
        expr: max by (job) (shoal_sharding_homeless_shards) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Shards have no home."
          command: "shoal why"

      - alert: ShoalRecordsLost
        expr: sum by (job, source, type) (increase(shoal_source_lost_offsets_total[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "Kafka deleted records of the source {{ $labels.source }} before they were read."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalRecordsRejected
        expr: sum by (job, source, type) (increase(shoal_source_dead_letters_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Records of the source {{ $labels.source }} have become dead letters."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalMessagesDropped
        expr: sum by (job, host, reason) (increase(shoal_message_dead_letters_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.host }} has dropped messages: {{ $labels.reason }}."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalEntitiesParked
        expr: sum by (job, type) (shoal_type_parked_entities) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Entities of the type {{ $labels.type }} are parked."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalAsksRetrying
        expr: max by (job, type) (shoal_retrying_asks_oldest_seconds) > 300
        labels:
          severity: warning
        annotations:
          summary: "An ask of the type {{ $labels.type }} has been retrying for five minutes."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalDeploymentStuck
        expr: sum by (job, module) (shoal_deployment_stuck_entities) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Entities cannot switch to their generation of the module {{ $labels.module }}."
          command: "shoal why"

      - alert: ShoalMemoryLow
        expr: max by (job, host) (shoal_memory_used_bytes / (shoal_memory_limit_bytes > 0)) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.host }} uses more than 90 % of its memory limit."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalCertificateExpiring
        expr: min by (job, host) (shoal_ingress_certificate_expiry_seconds) - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.host }} expires within 14 days."
          command: "shoal why {{ $labels.host }}"

      - alert: ShoalWatermarkStuck
        expr: max by (job, type) (shoal_type_watermark_stuck) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The watermark of the type {{ $labels.type }} is stuck, so its windows do not close."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalRecordsLate
        expr: sum by (job, source, type) (increase(shoal_source_late_records_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Records of the source {{ $labels.source }} have arrived below the watermark."
          command: "shoal why {{ $labels.type }}"

      - alert: ShoalRecordsFromFuture
        expr: sum by (job, source, type) (increase(shoal_source_future_records_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Records of the source {{ $labels.source }} have event times in the future."
          command: "shoal why {{ $labels.type }}"
