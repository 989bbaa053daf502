#include "host/api/event_time.hpp"

#include <algorithm>
#include <tuple>

namespace shoal::management {

namespace {

double in_seconds(std::int64_t time_ms) { return static_cast<double>(time_ms) / 1e3; }

std::optional<double> in_seconds(std::optional<std::int64_t> time_ms) {
  return time_ms ? std::optional(in_seconds(*time_ms)) : std::nullopt;
}

// Watermarks only rise, so the member with the highest value has the latest news.
void merge_watermark(WatermarkStatus& merged, const WatermarkStatus& other) {
  if (std::tie(other.watermark_ms, other.unchanged_ms) > std::tie(merged.watermark_ms, merged.unchanged_ms)) {
    merged.watermark_ms = other.watermark_ms;
    merged.unchanged_ms = other.unchanged_ms;
  }
  if (other.held_by && (!merged.held_by || precedes(*other.held_by, *merged.held_by)))
    merged.held_by = other.held_by;
  merged.is_held_elsewhere = merged.is_held_elsewhere && other.is_held_elsewhere;
}

void merge_source_time(SourceTimeStatus& merged, const SourceTimeStatus& other) {
  merged.disorder_max_ms = std::max(merged.disorder_max_ms, other.disorder_max_ms);
  merged.late_total += other.late_total;
  merged.no_time_total += other.no_time_total;
  merged.future_total += other.future_total;
  merged.idle_partitions += other.idle_partitions;
  merged.aligned_partitions += other.aligned_partitions;
}

}  // namespace

bool precedes(const WatermarkHold& left, const WatermarkHold& right) {
  return std::tie(left.time_ms, right.state, left.kind, left.about) <
         std::tie(right.time_ms, left.state, right.kind, right.about);
}

void EventTimeStatus::merge(const EventTimeStatus& other) {
  for (const WatermarkStatus& type : other.types) {
    const auto found = std::ranges::find(types, type.type, &WatermarkStatus::type);
    found == types.end() ? types.push_back(type) : merge_watermark(*found, type);
  }
  for (const SourceTimeStatus& source : other.sources) {
    const auto found = std::ranges::find(sources, source.source, &SourceTimeStatus::source);
    found == sources.end() ? sources.push_back(source) : merge_source_time(*found, source);
  }
}

void describe(Fields& fields, WatermarkHold& hold) {
  fields.name("WatermarkHold", "Something that a watermark cannot pass, in its own type or an upstream one.");
  fields.add("kind", hold.kind, "The kind of hold.")
      .one_of({"shard", "source", "partition", "alarm", "ask", "tell"});
  fields.add("time_ms", hold.time_ms, "The time that it holds. Null if it allows no watermark at all.");
  fields.add("about", hold.about, "The type, shard, partition or entity, as /v1/why takes it.");
  fields.add("cause", hold.cause, "A description for people. The wording may change.");
  fields.add("host", hold.host, "The host that reports it.");
  fields.add("state", hold.state, "Whether it is reported as `watermark_waiting` or `watermark_stuck`.")
      .one_of({"normal", "waiting", "stuck"});
}

void describe(Fields& fields, WatermarkStatus& watermark) {
  fields.name("Watermark", "The progress of a timed type in event time.");
  fields.add("type", watermark.type, "The entity type.").label("type");
  fields.add("watermark_ms", watermark.watermark_ms,
             "The lowest output watermark of its shards on all hosts. Null until each shard has one.");
  fields
      .add_metric_only(in_seconds(watermark.watermark_ms),
                       "The lowest output watermark of the type's shards on all hosts, as a Unix time.")
      .gauge("shoal_type_watermark_seconds");
  fields.add("unchanged_ms", watermark.unchanged_ms, "For how long the watermark has not changed.");
  fields.add_metric_only(in_seconds(watermark.unchanged_ms), "For how long the watermark has not changed.")
      .gauge("shoal_type_watermark_unchanged_seconds");
  fields.add("held_by", watermark.held_by, "The earliest hold on the hosts that have replied.");
  fields.add("held_elsewhere", watermark.is_held_elsewhere,
             "Whether the watermark is stalled because of an earlier hold on another host.");
  fields
      .add_metric_only(watermark.held_by && watermark.held_by->state == WatermarkHold::State::stuck,
                       "1 if this host reports the cause of the type's stuck watermark, otherwise 0.")
      .gauge("shoal_type_watermark_stuck");
}

void describe(Fields& fields, SourceTimeStatus& source) {
  fields.name("SourceTime", "The event times of a source's records, since the hosts opened the source.");
  fields.add("source", source.source, "The name of the source.").label("source");
  fields.add("type", source.type, "The entity type that receives its records.").label("type");
  fields.add("lateness_ms", source.lateness_ms, "The configured `lateness`.");
  fields.add_metric_only(in_seconds(source.lateness_ms), "The configured `lateness`.")
      .gauge("shoal_source_lateness_seconds");
  fields.add("idle_after_ms", source.idle_after_ms, "The configured `idle_after`. Null for \"never\".");
  constexpr std::string_view disorder = "The most that a record was behind an earlier one of its partition.";
  fields.add("disorder_max_ms", source.disorder_max_ms, disorder);
  fields.add_metric_only(in_seconds(source.disorder_max_ms), disorder)
      .gauge("shoal_source_disorder_max_seconds");
  fields
      .add("late_total", source.late_total,
           "Records whose time was below the watermark, even if an open window has taken them.")
      .counter("shoal_source_late_records_total");
  fields.add("no_time_total", source.no_time_total, "Records with a missing or negative time.")
      .counter("shoal_source_no_time_records_total");
  fields.add("future_total", source.future_total, "Records whose time was over a minute ahead of the clock.")
      .counter("shoal_source_future_records_total");
  fields.add("idle_partitions", source.idle_partitions, "Partitions that have been silent for `idle_after`.")
      .gauge("shoal_source_idle_partitions");
  fields.add("aligned_partitions", source.aligned_partitions, "Partitions that alignment has paused.")
      .gauge("shoal_source_aligned_partitions");
}

void describe(Fields& fields, PartitionTimeStatus& partition) {
  fields.name("PartitionTime", "The event time of a partition that this host consumes.");
  fields.add("watermark_ms", partition.watermark_ms, "The watermark before its oldest unfinished record.");
  fields
      .add_metric_only(in_seconds(partition.watermark_ms),
                       "The watermark before the partition's oldest unfinished record, as a Unix time.")
      .gauge("shoal_source_partition_watermark_seconds");
  fields.add("disorder_max_ms", partition.disorder_max_ms,
             "The most that a record was behind an earlier one.");
  fields.add("idle", partition.is_idle, "Whether the partition's watermark follows the clock.");
  fields.add("aligned", partition.is_aligned, "Whether alignment has paused the partition.")
      .gauge("shoal_source_partition_aligned");
}

void describe(Fields& fields, EventTimeStatus& status) {
  fields.name("EventTime", "Watermarks, and the disorder of the input.");
  fields.add("types", status.types, "The timed types, upstream ones first.");
  fields.add("sources", status.sources, "The sources with `time`.");
}

}  // namespace shoal::management
