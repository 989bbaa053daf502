#include "host/management/overview/report_wire.hpp"

#include <algorithm>
#include <cmath>
#include <concepts>
#include <cstdint>
#include <utility>

#include "cluster/wire_fields.hpp"
#include "host/management/api/json_codec.hpp"

namespace shoal::management {
namespace {

constexpr std::uint8_t report_wire_version = 1;

// These structs are few in a report, and travel as JSON.
template <class T>
concept SentAsJson =
    std::same_as<T, HealthIssue> || std::same_as<T, WatermarkStatus> || std::same_as<T, SourceTimeStatus>;

// Each `transfer` lists the fields of a struct once, for both ReportWriter and ReportReader.
void transfer(auto& wire, Totals& totals) {
  wire.fields(totals.records_in, totals.records_done, totals.messages, totals.dead_letters, totals.lag,
              totals.lag_ms, totals.p99_us);
}

void transfer(auto& wire, SourceActivity& source) {
  wire.fields(source.name, source.type, source.state, source.records_in, source.lag, source.lag_ms);
}

void transfer(auto& wire, TypeActivity& type) {
  wire.fields(type.name, type.module, type.version, type.next_version, type.share, type.entities,
              type.parked);
}

void transfer(auto& wire, SinkActivity& sink) { wire.fields(sink.name, sink.topic, sink.emitted); }

void transfer(auto& wire, ShardActivity& shard) {
  wire.fields(shard.type, shard.shard, shard.lag, shard.lag_ms, shard.work_us, shard.entities);
}

void transfer(auto& wire, HostReport& report) {
  wire.fields(report.busy_percent, report.totals, report.sources, report.types, report.sinks, report.shards,
              report.issues, report.issues_omitted, report.event_time.types, report.event_time.sources);
}

void transfer(auto& wire, PeriodTotals& period) { wire.fields(period.period, period.totals); }

class ReportWriter {
 public:
  void fields(auto&... all) { (field(all), ...); }

  std::string bytes;

 private:
  void field(std::uint8_t& number) { writer_.put(number); }
  void field(std::uint32_t& number) { writer_.put(number); }
  void field(std::uint64_t& number) { writer_.put(number); }
  void field(double& rate) { writer_.put(static_cast<std::uint64_t>(std::llround(rate * 10))); }
  void field(std::string& text) {
    cluster::put_text(writer_, std::string_view(text).substr(0, cluster::wire_text_bytes_max));
  }
  void field(SentAsJson auto& object) {
    const std::string json = write_json(value_of(object));
    cluster::put_payload(writer_, json.size() <= cluster::wire_payload_bytes_max ? json : "{}");
  }
  template <class Item>
  void field(std::vector<Item>& list) {
    list.resize(std::min(list.size(), cluster::wire_list_max));
    cluster::put_count(writer_, list.size());
    for (Item& item : list) field(item);
  }
  void field(auto& object) { transfer(*this, object); }

  cluster::WireWriter writer_{bytes};
};

class ReportReader {
 public:
  explicit ReportReader(std::string_view bytes) : reader(bytes) {}

  void fields(auto&... all) { (field(all), ...); }

  cluster::WireReader reader;

 private:
  static constexpr std::size_t item_bytes_min = 6;  // a JSON object without fields

  void field(std::uint32_t& number) { number = reader.number<std::uint32_t>("a number"); }
  void field(std::uint64_t& number) { number = reader.number<std::uint64_t>("a number"); }
  void field(double& rate) { rate = static_cast<double>(reader.number<std::uint64_t>("a rate")) / 10; }
  void field(std::string& text) { text = reader.text("a text"); }
  void field(SentAsJson auto& object) {
    reader.require(read_reply(reader.payload("a JSON object"), value_of(object)).has_value(), "a JSON object",
                   "is invalid");
  }
  template <class Item>
  void field(std::vector<Item>& list) {
    list.resize(reader.count("a list", item_bytes_min));
    for (Item& item : list) field(item);
  }
  void field(auto& object) { transfer(*this, object); }
};

std::string encode_part(auto& part) {
  ReportWriter wire;
  std::uint8_t version = report_wire_version;
  wire.fields(version, part);
  return std::move(wire.bytes);
}

template <class Part>
Result<Part> decode_part(std::string_view bytes) {
  ReportReader wire(bytes);
  cluster::WireReader& reader = wire.reader;
  reader.require(reader.number<std::uint8_t>("the version") == report_wire_version, "the version",
                 "is not 1");
  Part part;
  wire.fields(part);
  if (!reader.ok()) return error(ErrorCode::invalid_argument, "malformed report: {}", reader.error());
  return part;
}

}  // namespace

std::string encode_report(HostReport report) { return encode_part(report); }

std::string encode_history(std::vector<PeriodTotals> history) { return encode_part(history); }

Result<HostReport> decode_report(std::string_view bytes) { return decode_part<HostReport>(bytes); }

Result<std::vector<PeriodTotals>> decode_history(std::string_view bytes) {
  return decode_part<std::vector<PeriodTotals>>(bytes);
}

}  // namespace shoal::management
