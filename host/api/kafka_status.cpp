#include "host/api/kafka_status.hpp"

namespace shoal::management {

void describe(Fields& fields, PartitionStatus& partition) {
  fields.name(
      "Partition",
      "A partition that this host consumes. An offset that is not known yet is null, and has no sample.");
  fields.add("topic", partition.topic, "The name of the topic.").label("topic");
  fields.add("partition", partition.partition, "The partition number.").label("partition");
  fields.add("committed", partition.committed, "The offset committed to the consumer group.")
      .gauge("shoal_source_partition_committed_offset");
  fields.add("position", partition.position, "The next offset to read.")
      .gauge("shoal_source_partition_position_offset");
  fields.add("high_watermark", partition.high_watermark, "The offset after the partition's last record.")
      .gauge("shoal_source_partition_high_watermark_offset");
  fields.add("lag", partition.lag, "The high watermark minus the oldest unfinished offset.")
      .gauge("shoal_source_partition_lag_records");
  fields.add("lag_seconds", partition.lag_seconds, "The age of the oldest unfinished record, or 0.")
      .gauge("shoal_source_partition_lag_seconds");
  fields.add("event_time", partition.event_time, "Absent unless the source has `time`.").optional();
}

void describe(Fields& fields, SourceStatus& source) {
  fields.name("Source",
              "A Kafka source. The records read always equal the sum of those processed, dead-lettered and "
              "in flight.");
  fields.add("name", source.name, "The name of the source.").label("source");
  fields.add("type", source.type, "The entity type that receives its records.").label("type");
  fields.add("topics", source.topics, "The topics that it consumes.");
  fields
      .add("state", source.state,
           "Whether the source is consuming, waiting to start, blocked, or paused by an operator.")
      .one_of({"running", "waiting", "held", "paused"});
  fields.add_metric_only(source.state == "running", "1 if the source is consuming, otherwise 0.")
      .gauge("shoal_source_running");
  fields.add("reason", source.reason, "Why the source is not making progress, or null if it is.")
      .null_if_empty();
  fields.add("warnings", source.warnings, "Problems that do not stop the source.");
  fields
      .add("lag", source.lag,
           "The consumer lag in records. It is unknown until every partition's lag is known.")
      .gauge("shoal_source_lag_records");
  fields.add("in_total", source.in_total, "Records read from Kafka.").counter("shoal_source_records_total");
  fields.add("done_total", source.done_total, "Records processed successfully.")
      .counter("shoal_source_records_done_total");
  fields
      .add("dead_letters_total", source.dead_letters_total,
           "Records that became dead letters, counted when Kafka has acknowledged the dead letter.")
      .counter("shoal_source_dead_letters_total");
  fields.add("in_flight", source.in_flight, "Records read but not yet completed.")
      .gauge("shoal_source_records_in_flight");
  fields
      .add("lost_total", source.lost_total,
           "Offsets skipped because Kafka deleted their records before they were read.")
      .counter("shoal_source_lost_offsets_total");
  fields
      .add("forwarded_total", source.forwarded_total,
           "Records forwarded to another shard. They also count as processed.")
      .counter("shoal_source_records_forwarded_total");
  fields
      .add("forwards_pending", source.forwards_pending,
           "Forwarded records that their entities have not acknowledged. They count as lag.")
      .gauge("shoal_source_forwards_pending");
  fields.add("forwarding_cause", source.forwarding_cause, "Why records are forwarded, or null if none are.")
      .null_if_empty();
  fields.add("partitions", source.partitions, "The partitions that this host consumes.")
      .without_label("type");
}

void describe(Fields& fields, SinkStatus& sink) {
  fields.name(
      "Sink",
      "A Kafka sink. The records emitted always equal the sum of those acknowledged, failed and in flight.");
  fields.add("name", sink.name, "The name of the sink.").label("sink");
  fields.add("topic", sink.topic, "The topic that it produces to.").label("topic");
  fields.add("emitted_total", sink.emitted_total, "Records passed to the Kafka producer.")
      .counter("shoal_sink_records_emitted_total");
  fields.add("acknowledged_total", sink.acknowledged_total, "Records acknowledged by Kafka.")
      .counter("shoal_sink_records_acknowledged_total");
  fields.add("failed_total", sink.failed_total, "Failed attempts to deliver a record, which is then retried.")
      .counter("shoal_sink_records_failed_total");
  fields.add("in_flight", sink.in_flight, "Records emitted but not yet acknowledged or failed.")
      .gauge("shoal_sink_records_in_flight");
  fields
      .add("in_flight_bytes", sink.in_flight_bytes,
           "The size of the keys and values of the records in flight.")
      .gauge("shoal_sink_in_flight_bytes");
}

}  // namespace shoal::management
