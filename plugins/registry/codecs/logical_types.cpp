#include "logical_types.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>

namespace shoal::registry::codecs {
namespace {

// The Gregorian calendar repeats after an era.
constexpr std::int64_t years_per_era = 400;
constexpr std::int64_t seconds_per_era = 146'097 * detail::seconds_per_day;

struct TemporalType {
  std::string_view name;
  AvroKind underlying;
  AvroKind kind;
  detail::TickLength tick{};
};

constexpr detail::TickLength days{.seconds = detail::seconds_per_day};
constexpr detail::TickLength millis{.per_second = 1'000};
constexpr detail::TickLength micros{.per_second = 1'000'000};
constexpr detail::TickLength nanos{.per_second = 1'000'000'000};

// host/kafka/connect_envelope.cpp also lists those of Kafka Connect and Debezium that are numbers.
constexpr TemporalType temporal_types[] = {
    {"date", AvroKind::int32, AvroKind::date, days},
    {"time-millis", AvroKind::int32, AvroKind::time_of_day, millis},
    {"time-micros", AvroKind::int64, AvroKind::time_of_day, micros},
    {"timestamp-millis", AvroKind::int64, AvroKind::timestamp, millis},
    {"timestamp-micros", AvroKind::int64, AvroKind::timestamp, micros},
    {"timestamp-nanos", AvroKind::int64, AvroKind::timestamp, nanos},
    {"local-timestamp-millis", AvroKind::int64, AvroKind::local_timestamp, millis},
    {"local-timestamp-micros", AvroKind::int64, AvroKind::local_timestamp, micros},
    {"local-timestamp-nanos", AvroKind::int64, AvroKind::local_timestamp, nanos},
    {"org.apache.kafka.connect.data.Date", AvroKind::int32, AvroKind::date, days},
    {"org.apache.kafka.connect.data.Time", AvroKind::int32, AvroKind::time_of_day, millis},
    {"org.apache.kafka.connect.data.Timestamp", AvroKind::int64, AvroKind::timestamp, millis},
    {"io.debezium.time.Date", AvroKind::int32, AvroKind::date, days},
    {"io.debezium.time.IsoDate", AvroKind::string, AvroKind::zoned_date},
    {"io.debezium.time.Time", AvroKind::int32, AvroKind::time_of_day, millis},
    {"io.debezium.time.MicroTime", AvroKind::int64, AvroKind::time_of_day, micros},
    {"io.debezium.time.NanoTime", AvroKind::int64, AvroKind::time_of_day, nanos},
    {"io.debezium.time.MicroDuration", AvroKind::int64, AvroKind::elapsed, micros},
    {"io.debezium.time.NanoDuration", AvroKind::int64, AvroKind::elapsed, nanos},
    {"io.debezium.time.Timestamp", AvroKind::int64, AvroKind::local_timestamp, millis},
    {"io.debezium.time.MicroTimestamp", AvroKind::int64, AvroKind::local_timestamp, micros},
    {"io.debezium.time.NanoTimestamp", AvroKind::int64, AvroKind::local_timestamp, nanos},
};

void apply_temporal_type(std::string_view name, AvroType& type) {
  for (const TemporalType& known : temporal_types) {
    if (known.name != name || known.underlying != type.kind) continue;
    type.kind = known.kind;
    type.tick = known.tick;
  }
}

bool has_field(const AvroType& record, std::size_t index, std::string_view name, AvroKind kind) {
  return record.fields[index].name.text == name && record.fields[index].type->kind == kind;
}

void append_padded(std::uint64_t number, std::size_t width, std::string& text) {
  char digits[20];
  const std::string_view plain(digits, std::to_chars(digits, std::end(digits), number).ptr);
  text.append(width - std::min(plain.size(), width), '0').append(plain);
}

// MySQL's TIME may be negative, or longer than a day.
void format_span(const AvroType& type, std::int64_t ticks, std::string& text) {
  const auto magnitude =
      ticks < 0 ? 0 - static_cast<std::uint64_t>(ticks) : static_cast<std::uint64_t>(ticks);
  const auto per_second = static_cast<std::uint64_t>(type.tick.per_second);
  const std::uint64_t seconds = magnitude / per_second;
  text = ticks < 0 ? "-" : "";
  if (type.kind == AvroKind::elapsed) {
    append_padded(seconds, 1, text += "PT");
  } else {
    append_padded(seconds / 3600, 2, text);
    append_padded(seconds / 60 % 60, 2, text += ':');
    append_padded(seconds % 60, 2, text += ':');
  }
  if (magnitude % per_second != 0) {
    append_padded(magnitude % per_second * (detail::ns_per_second / per_second), 9, text += '.');
    while (text.ends_with("000")) text.resize(text.size() - 3);
  }
  if (type.kind == AvroKind::elapsed) text += 'S';
}

}  // namespace

void apply_avro_logical_type(const Node& schema, AvroType& type) {
  const Node* const logical = schema.find("logicalType");
  if (logical == nullptr) return;
  const std::string_view name = logical->text;
  if (type.kind != AvroKind::bytes) return apply_temporal_type(name, type);
  type.precision = count_attribute(schema, "precision").value_or(0);
  const auto scale = schema.find("scale") == nullptr ? 0 : count_attribute(schema, "scale");
  if (name == "decimal" && type.precision > 0 && scale && *scale <= type.precision) {
    type.kind = AvroKind::decimal;
    type.scale = static_cast<std::int32_t>(*scale);
  }
  if (name == "big-decimal" && !type.size) type.kind = AvroKind::big_decimal;
  if (name == "uuid" && type.size == 16U) type.kind = AvroKind::uuid;
  if (name == "duration" && type.size == 12U) type.kind = AvroKind::duration;
}

void apply_connect_name(std::string_view name, AvroType& type) {
  if (name.find('.') == std::string_view::npos) return;  // such as a user's schema named "date"
  apply_temporal_type(name, type);
  type.is_time_text = name == "io.debezium.time.ZonedTimestamp" || name == "io.debezium.time.IsoTimestamp";
  if (name == "io.debezium.data.VariableScaleDecimal" && type.fields.size() == 2 &&
      has_field(type, 0, "scale", AvroKind::int32) && has_field(type, 1, "value", AvroKind::bytes))
    type.kind = AvroKind::variable_decimal;
}

std::string_view format_time(const AvroType& type, std::int64_t ticks, std::string& text) {
  if (type.counts_span()) return format_span(type, ticks, text), text;
  text = detail::IsoTimeText(ticks, type.tick).view();
  if (text.empty()) {
    // This does not overflow, because nanoseconds cannot reach such a year.
    const std::int64_t ticks_per_era = seconds_per_era / type.tick.seconds * type.tick.per_second;
    const detail::IsoTimeText near_1970(ticks % ticks_per_era, type.tick);
    std::int64_t year = 0;
    std::from_chars(near_1970.view().data(), near_1970.view().data() + 4, year);
    year += ticks / ticks_per_era * years_per_era;
    append_padded(static_cast<std::uint64_t>(std::abs(year)), 4, text += year < 0 ? '-' : '+');
    text += near_1970.view().substr(4);
  }
  if (type.kind == AvroKind::local_timestamp) text.pop_back();
  if (type.kind == AvroKind::date) text.resize(text.find('T'));
  return text;
}

}  // namespace shoal::registry::codecs
