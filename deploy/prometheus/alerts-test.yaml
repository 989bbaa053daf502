# Goal: each alert fires for its fault and names the right command, but not for a healthy cluster, a short
# restart or a counter's reset. Method: `promtool test rules`, with a fault that begins in the 11th minute.
rule_files:
  - alerts.yaml

tests:
  - interval: 1m
    input_series:
      - series: 'up{job="shoal",host="h1"}'
        values: 1x10 0x30
    alert_rule_test:
      - {alertname: ShoalClusterDown, eval_time: 3m}
      - {alertname: ShoalClusterDown, eval_time: 12m}
      - alertname: ShoalClusterDown
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Prometheus reaches no Shoal host."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'up{job="shoal",host="h1"}'
        values: 1x10 0x30
      - series: 'up{job="shoal",host="h2"}'
        values: 1 0 0 0 1x36
      - series: 'up{job="other",host="h3"}'
        values: 0x40
    alert_rule_test:
      - {alertname: ShoalHostDown, eval_time: 3m}
      - {alertname: ShoalHostDown, eval_time: 15m}
      - alertname: ShoalHostDown
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: warning}
            exp_annotations:
              summary: "Prometheus cannot scrape h1."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'shoal_ready{job="shoal",host="h1"}'
        values: 1x10 0x30
      - series: 'shoal_ready{job="shoal",host="h2"}'
        values: 1 0 0 0 1x36
    alert_rule_test:
      - {alertname: ShoalHostNotReady, eval_time: 3m}
      - {alertname: ShoalHostNotReady, eval_time: 15m}
      - alertname: ShoalHostNotReady
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: warning}
            exp_annotations:
              summary: "h1 is not ready."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="shoal",host="h1"}'
        values: 1x10 2+1x30
      - series: 'process_start_time_seconds{job="shoal",host="h2"}'
        values: 1x5 2x35
    alert_rule_test:
      - {alertname: ShoalHostRestarting, eval_time: 3m}
      - {alertname: ShoalHostRestarting, eval_time: 10m}
      - alertname: ShoalHostRestarting
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: warning}
            exp_annotations:
              summary: "h1 keeps restarting."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'shoal_health_issues{job="shoal",host="h1",code="no_home",severity="error"}'
        values: _x11 1x30
      - series: 'shoal_health_issues{job="shoal",host="h2",code="no_home",severity="error"}'
        values: _x11 1x30
      - series: 'shoal_health_issues{job="shoal",host="h2",code="hot_entity",severity="warning"}'
        values: 1x40
    alert_rule_test:
      - {alertname: ShoalHealthIssue, eval_time: 3m}
      - {alertname: ShoalHealthIssue, eval_time: 15m}
      - alertname: ShoalHealthIssue
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, code: no_home, severity: critical}
            exp_annotations:
              summary: "The cluster reports the error no_home."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'shoal_source_partition_lag_seconds{job="shoal",host="h1",topic="flights",partition="17"}'
        values: 0x10 90 150 210 stale
      - series: 'shoal_source_partition_lag_seconds{job="shoal",host="h2",topic="flights",partition="17"}'
        values: _x14 270+60x26
      - series: 'shoal_source_partition_lag_seconds{job="shoal",host="h1",topic="flights",partition="3"}'
        values: 30x40
      - series: 'shoal_source_partition_lag_seconds{job="shoal",host="h1",topic="flights",partition="4"}'
        values: 900x40
      - series: 'shoal_source_partition_aligned{job="shoal",host="h1",topic="flights",partition="4"}'
        values: 1x40
    alert_rule_test:
      - {alertname: ShoalPartitionLate, eval_time: 3m}
      - {alertname: ShoalPartitionLate, eval_time: 15m}
      - alertname: ShoalPartitionLate
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, topic: flights, partition: "17", severity: critical}
            exp_annotations:
              summary: "flights/17 is more than a minute late."
              command: shoal why flights/17

  - interval: 1m
    input_series:
      - series: 'shoal_lane_turn_seconds{job="shoal",host="h1",lane="1"}'
        values: 0x10 45+60x30
      - series: 'shoal_lane_turn_seconds{job="shoal",host="h2",lane="0"}'
        values: 2x40
    alert_rule_test:
      - {alertname: ShoalTurnStuck, eval_time: 3m}
      - {alertname: ShoalTurnStuck, eval_time: 10m}
      - alertname: ShoalTurnStuck
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: critical}
            exp_annotations:
              summary: "A turn is blocking a lane of h1."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'shoal_cluster_unreachable_members{job="shoal",host="h1"}'
        values: 0 1 0x8 1x30
      - series: 'shoal_cluster_unreachable_members{job="shoal",host="h2"}'
        values: 0x10 1x30
    alert_rule_test:
      - {alertname: ShoalMemberUnreachable, eval_time: 3m}
      - {alertname: ShoalMemberUnreachable, eval_time: 12m}
      - alertname: ShoalMemberUnreachable
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: shoal, severity: warning}
            exp_annotations:
              summary: "A member is unreachable, and has not been downed."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'shoal_sharding_homeless_shards{job="shoal",host="h1"}'
        values: 0 8 0x8 8x30
    alert_rule_test:
      - {alertname: ShoalShardsUnassigned, eval_time: 3m}
      - {alertname: ShoalShardsUnassigned, eval_time: 12m}
      - alertname: ShoalShardsUnassigned
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: shoal, severity: critical}
            exp_annotations:
              summary: "Shards have no home."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'shoal_source_lost_offsets_total{job="shoal",host="h1",source="flights",type="aircraft"}'
        values: 0x10 500x30
    alert_rule_test:
      - {alertname: ShoalRecordsLost, eval_time: 3m}
      - {alertname: ShoalRecordsLost, eval_time: 10m}
      - alertname: ShoalRecordsLost
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, source: flights, type: aircraft, severity: critical}
            exp_annotations:
              summary: "Kafka deleted records of the source flights before they were read."
              command: shoal why aircraft

  - interval: 1m
    input_series:
      - series: 'shoal_source_dead_letters_total{job="shoal",host="h1",source="flights",type="aircraft"}'
        values: 7x5 0x4 1+1x30
    alert_rule_test:
      - {alertname: ShoalRecordsRejected, eval_time: 3m}
      - {alertname: ShoalRecordsRejected, eval_time: 10m}
      - alertname: ShoalRecordsRejected
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, source: flights, type: aircraft, severity: warning}
            exp_annotations:
              summary: "Records of the source flights have become dead letters."
              command: shoal why aircraft

  - interval: 1m
    input_series:
      - series: 'shoal_message_dead_letters_total{job="shoal",host="h1",reason="failed"}'
        values: 7x10 8+1x30
    alert_rule_test:
      - {alertname: ShoalMessagesDropped, eval_time: 3m}
      - {alertname: ShoalMessagesDropped, eval_time: 10m}
      - alertname: ShoalMessagesDropped
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, reason: failed, severity: warning}
            exp_annotations:
              summary: "h1 has dropped messages: failed."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'shoal_type_parked_entities{job="shoal",host="h1",type="aircraft"}'
        values: 0x10 2x30
    alert_rule_test:
      - {alertname: ShoalEntitiesParked, eval_time: 3m}
      - {alertname: ShoalEntitiesParked, eval_time: 15m}
      - alertname: ShoalEntitiesParked
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, type: aircraft, severity: warning}
            exp_annotations:
              summary: "Entities of the type aircraft are parked."
              command: shoal why aircraft

  - interval: 1m
    input_series:
      - series: 'shoal_retrying_asks_oldest_seconds{job="shoal",host="h1",type="order"}'
        values: 0x5 60+60x35
    alert_rule_test:
      - {alertname: ShoalAsksRetrying, eval_time: 3m}
      - {alertname: ShoalAsksRetrying, eval_time: 10m}
      - alertname: ShoalAsksRetrying
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, type: order, severity: warning}
            exp_annotations:
              summary: "An ask of the type order has been retrying for five minutes."
              command: shoal why order

  - interval: 1m
    input_series:
      - series: 'shoal_deployment_stuck_entities{job="shoal",host="h1",module="bank"}'
        values: 0x10 3x30
    alert_rule_test:
      - {alertname: ShoalDeploymentStuck, eval_time: 3m}
      - {alertname: ShoalDeploymentStuck, eval_time: 15m}
      - alertname: ShoalDeploymentStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, module: bank, severity: warning}
            exp_annotations:
              summary: "Entities cannot switch to their generation of the module bank."
              command: shoal why

  - interval: 1m
    input_series:
      - series: 'shoal_memory_used_bytes{job="shoal",host="h1"}'
        values: 80x10 95x30
      - series: 'shoal_memory_limit_bytes{job="shoal",host="h1"}'
        values: 100x40
      - series: 'shoal_memory_used_bytes{job="shoal",host="h2"}'
        values: 95x40
      - series: 'shoal_memory_limit_bytes{job="shoal",host="h2"}'
        values: 0x40
    alert_rule_test:
      - {alertname: ShoalMemoryLow, eval_time: 3m}
      - {alertname: ShoalMemoryLow, eval_time: 15m}
      - alertname: ShoalMemoryLow
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: warning}
            exp_annotations:
              summary: "h1 uses more than 90 % of its memory limit."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'shoal_ingress_certificate_expiry_seconds{job="shoal",host="h1"}'
        values: 1210230x40
    alert_rule_test:
      - {alertname: ShoalCertificateExpiring, eval_time: 3m}
      - {alertname: ShoalCertificateExpiring, eval_time: 10m}
      - alertname: ShoalCertificateExpiring
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, host: h1, severity: warning}
            exp_annotations:
              summary: "The certificate of h1 expires within 14 days."
              command: shoal why h1

  - interval: 1m
    input_series:
      - series: 'shoal_type_watermark_stuck{job="shoal",host="h1",type="driver"}'
        values: 0 1 0x8 1x30
    alert_rule_test:
      - {alertname: ShoalWatermarkStuck, eval_time: 3m}
      - {alertname: ShoalWatermarkStuck, eval_time: 12m}
      - alertname: ShoalWatermarkStuck
        eval_time: 13m
        exp_alerts:
          - exp_labels: {job: shoal, type: driver, severity: critical}
            exp_annotations:
              summary: "The watermark of the type driver is stuck, so its windows do not close."
              command: shoal why driver

  - interval: 1m
    input_series:
      - series: 'shoal_source_late_records_total{job="shoal",host="h1",source="fares",type="driver"}'
        values: 7 7 0x8 3x30
    alert_rule_test:
      - {alertname: ShoalRecordsLate, eval_time: 3m}
      - {alertname: ShoalRecordsLate, eval_time: 10m}
      - alertname: ShoalRecordsLate
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, source: fares, type: driver, severity: warning}
            exp_annotations:
              summary: "Records of the source fares have arrived below the watermark."
              command: shoal why driver

  - interval: 1m
    input_series:
      - series: 'shoal_source_future_records_total{job="shoal",host="h1",source="fares",type="driver"}'
        values: 7 7 0x8 3x30
    alert_rule_test:
      - {alertname: ShoalRecordsFromFuture, eval_time: 3m}
      - {alertname: ShoalRecordsFromFuture, eval_time: 10m}
      - alertname: ShoalRecordsFromFuture
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shoal, source: fares, type: driver, severity: warning}
            exp_annotations:
              summary: "Records of the source fares have event times in the future."
              command: shoal why driver
