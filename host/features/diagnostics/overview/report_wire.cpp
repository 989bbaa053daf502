#include "host/features/diagnostics/overview/report_wire.hpp"

#include <cmath>
#include <cstdint>

#include "cluster/codec.hpp"
#include "host/api/json_codec.hpp"

namespace shoal::management {
namespace {

using cluster::Codec;

constexpr cluster::Version stored_activity_version = 4;

void rate_field(Codec& codec, double& rate) {
  auto tenths = static_cast<std::uint64_t>(std::llround(rate * 10));
  codec.number("a rate", tenths);
  if (codec.is_reading()) rate = static_cast<double>(tenths) / 10;
}

// For the structs of which a report has few.
template <class Object>
void json_field(Codec& codec, Object& object) {
  std::string json = codec.is_reading() ? "" : write_json(value_of(object));
  codec.text("a JSON object", json, Codec::any_size);
  if (codec.is_reading())
    codec.require(read_reply(json, value_of(object)).has_value(), "a JSON object", "is invalid");
}

void wire_fields(Codec& codec, Totals& totals) {
  rate_field(codec, totals.records_in);
  rate_field(codec, totals.records_done);
  rate_field(codec, totals.messages);
  rate_field(codec, totals.dead_letters);
  codec.number("lag", totals.lag);
  codec.number("lag_ms", totals.lag_ms);
  codec.number("p99_us", totals.p99_us);
}

void wire_fields(Codec& codec, SourceActivity& source) {
  codec.note("name", source.name);
  codec.note("type", source.type);
  codec.note("state", source.state);
  rate_field(codec, source.records_in);
  codec.number("lag", source.lag);
  codec.number("lag_ms", source.lag_ms);
  if (codec.since(2)) codec.list("topics", source.topics, Codec::any_size);
}

void wire_fields(Codec& codec, TypeActivity& type) {
  codec.note("name", type.name);
  codec.note("module", type.module);
  codec.note("version", type.version);
  codec.note("next_version", type.next_version);
  codec.number("share", type.share);
  codec.number("entities", type.entities);
  codec.number("parked", type.parked);
  if (!codec.since(3)) return;
  codec.number("memory_bytes", type.memory_bytes);
  codec.number("disk_bytes", type.disk_bytes);
  if (!codec.since(stored_activity_version)) return;
  codec.number("stored_entities", type.stored_entities);
  codec.number("journal_bytes", type.journal_bytes);
}

void wire_fields(Codec& codec, SinkActivity& sink) {
  codec.note("name", sink.name);
  codec.note("topic", sink.topic);
  rate_field(codec, sink.emitted);
}

void wire_fields(Codec& codec, EdgeActivity& activity) {
  codec.note("from", activity.edge.from);
  codec.choice("kind", activity.edge.kind, Edge::Kind::dead_letters);
  codec.note("to", activity.edge.to);
  rate_field(codec, activity.rate);
}

void wire_fields(Codec& codec, ShardActivity& shard) {
  codec.note("type", shard.type);
  codec.number("shard", shard.shard);
  codec.number("lag", shard.lag);
  codec.number("lag_ms", shard.lag_ms);
  codec.number("work_us", shard.work_us);
  codec.number("entities", shard.entities);
}

void wire_fields(Codec& codec, HostReport& report) {
  codec.number("busy_percent", report.busy_percent);
  codec.element("totals", report.totals, wire_fields);
  codec.list("sources", report.sources, Codec::any_size, wire_fields);
  codec.list("types", report.types, Codec::any_size, wire_fields);
  codec.list("sinks", report.sinks, Codec::any_size, wire_fields);
  codec.list("shards", report.shards, Codec::any_size, wire_fields);
  codec.list("issues", report.issues, cluster::wire_list_max, json_field);
  codec.number("issues_omitted", report.issues_omitted);
  codec.list("watermarks", report.event_time.types, cluster::wire_list_max, json_field);
  codec.list("source times", report.event_time.sources, cluster::wire_list_max, json_field);
  if (codec.since(2)) codec.list("edges", report.edges, Codec::any_size, wire_fields);
  if (codec.since(stored_activity_version)) codec.flag("is_rejecting", report.is_rejecting);
}

void wire_fields(Codec& codec, PeriodTotals& period) {
  codec.number("period", period.period);
  codec.element("totals", period.totals, wire_fields);
}

void wire_fields(Codec& codec, std::vector<PeriodTotals>& history) {
  codec.list("periods", history, Codec::any_size, wire_fields);
}

}  // namespace

std::string encode_report(const HostReport& report) { return Codec::encode(report, wire_fields); }

std::string encode_history(const std::vector<PeriodTotals>& history) {
  return Codec::encode(history, wire_fields);
}

Result<HostReport> decode_report(std::string_view bytes) {
  return Codec::decode<HostReport>("report", bytes, wire_fields);
}

Result<std::vector<PeriodTotals>> decode_history(std::string_view bytes) {
  return Codec::decode<std::vector<PeriodTotals>>("history", bytes, wire_fields);
}

}  // namespace shoal::management
