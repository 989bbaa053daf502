#include "host/command/scaffold/topic_profile.hpp"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include "host/api/json_text.hpp"
#include "host/kafka/connect_envelope.hpp"
#include "host/kafka/json_key.hpp"
#include "host/kafka/key_format.hpp"
#include "shoal/abi/entity.h"
#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/utf8.hpp"
#include "shoal/detail/value_kinds.hpp"

namespace shoal::command {
namespace {

// Confluent's framing is a zero byte and a big-endian schema id, which is never 0.
constexpr std::size_t framing_bytes = 5;
constexpr unsigned schema_depth_max = 256;
// Further record types share one message.
constexpr std::size_t record_types_max = 32;
// Converted values can be far larger than their records. Beyond this total, only their schemas are used.
constexpr std::size_t converted_bytes_max = 32 * 1024 * 1024;

bool is_framed(std::string_view bytes) {
  return bytes.size() >= framing_bytes && bytes.front() == '\0' &&
         bytes.find_first_not_of('\0') < framing_bytes;
}

Error registry_is_needed(const std::string& topic, std::string_view parts) {
  return error(ErrorCode::refused, "topic {}: its {} are framed for a schema registry: add --registry URL",
               topic, parts);
}

Result<OrderedJson> parse_json_object(std::string_view text, unsigned depth_max) {
  auto parsed = management::read_ordered_json(detail::without_byte_order_mark(text), depth_max);
  if (!parsed || parsed.value().is_object()) return parsed;
  return error(ErrorCode::invalid_argument, "it is not an object with fields");
}

class ValueProfiler {
 public:
  ValueProfiler(ValueProfile& profile, const FormatCalls& formats) : profile_(profile), formats_(formats) {}

  // Fails with invalid_argument if the value would become a dead letter.
  Result<void> add(const kafka::SampledRecord& record) {
    return profile_.format.empty() ? add_json(*record.value) : add_converted(record);
  }

 private:
  Result<void> add_json(const std::string& bytes) {
    SHOAL_TRY(value, parse_json_object(bytes, detail::depth_max));
    profile_.shapes[""].add_value(retain(std::move(value)));
    return success();
  }

  Result<void> add_converted(const kafka::SampledRecord& record) {
    const FormatCall& convert = formats_.of(profile_.format);
    SHOAL_TRY(converted, convert(FormatRequest::value, record));
    SHOAL_TRY(value, parse_json_object(converted.json, detail::depth_max));
    const std::string& type = converted.type_name;
    const bool has_message = profile_.shapes.contains(type) || profile_.shapes.size() < record_types_max;
    Shape& shape = profile_.shapes[has_message ? type : ""];
    if (described_.insert(schema_id_of(record) + type).second) {
      SHOAL_TRY(described, convert(FormatRequest::value_schema, record));
      SHOAL_TRY(schema, parse_json_object(described.json, schema_depth_max));
      shape.add_schema(retain(std::move(schema)));
    }
    converted_bytes_ += converted.json.size();
    if (converted_bytes_ <= converted_bytes_max) shape.add_value(retain(std::move(value)));
    return success();
  }

  std::string schema_id_of(const kafka::SampledRecord& record) const {
    if (profile_.format == "connect") return std::string(kafka::connect_schema_of(*record.value));
    return record.value_schema_id.empty() ? record.value->substr(0, framing_bytes) : record.value_schema_id;
  }

  const OrderedJson& retain(OrderedJson document) {
    return *profile_.documents.emplace_back(std::make_shared<const OrderedJson>(std::move(document)));
  }

  ValueProfile& profile_;
  const FormatCalls& formats_;
  std::set<std::string> described_;  // schema ids with type names
  std::size_t converted_bytes_ = 0;
};

// A key of 8 bytes can be both framed and a long.
std::string likely_key_format(const kafka::SampledRecord& record, const FormatCalls& formats) {
  if (!record.key_schema_id.empty()) return "registry";
  const std::string_view key = record.key;
  if (!kafka::connect_schema_of(key).empty()) return "connect";
  if (key.starts_with('{') || key.starts_with('"')) {
    if (std::string id; kafka::id_of_json_key(key, id)) return "json";
  }
  if (detail::is_utf8(key) && std::ranges::none_of(key, [](unsigned char byte) { return byte < ' '; }))
    return "string";
  if (is_framed(key) && (formats.registry || key.size() != 8)) return "registry";
  return key.size() == 4 ? "int" : key.size() == 8 ? "long" : key.size() == 16 ? "uuid" : "string";
}

// Returns 0 if the key is not in the format.
Result<std::size_t> id_size_of(const kafka::SampledRecord& record, const std::string& format,
                               const FormatCalls& formats) {
  std::string key = record.key;
  if (format == "registry" || format == "connect") {
    auto converted = formats.of(format)(FormatRequest::key, record);
    if (!converted && converted.error().code != ErrorCode::invalid_argument) return converted.error();
    key = converted ? std::move(converted).value().json : "";
  } else if (format != "json") {
    kafka::KeyBuffer buffer;
    return kafka::decode_key(*kafka::built_in_key_format(format), key, buffer).value_or("").size();
  }
  std::string id;
  return kafka::id_of_json_key(key, id) ? id.size() : 0;
}

Result<KeyProfile> keys_as(const std::string& format, const kafka::TopicSample& sample,
                           const FormatCalls& formats) {
  KeyProfile profile{format};
  for (const kafka::SampledRecord& record : sample.records) {
    SHOAL_TRY(size, id_size_of(record, format, formats));
    if (size == 0 || size > SHOAL_ENTITY_ID_BYTES_MAX) ++profile.without_id_count;
  }
  return profile;
}

}  // namespace

Result<ValueProfile> profile_values(const kafka::TopicSample& sample, const FormatCalls& formats) {
  ValueProfile profile;
  std::size_t framed_count = 0;
  std::size_t envelope_count = 0;
  for (const kafka::SampledRecord& record : sample.records) {
    if (!record.value) ++profile.tombstone_count;
    if (record.value && (is_framed(*record.value) || !record.value_schema_id.empty())) ++framed_count;
    if (record.value && !kafka::connect_schema_of(*record.value).empty()) ++envelope_count;
  }
  const std::size_t count = sample.records.size() - profile.tombstone_count;
  if (count == 0) {
    return error(ErrorCode::refused, "topic {} {}: produce some typical records first", sample.topic,
                 sample.records.empty() ? "is empty" : "has only tombstones in the sample");
  }
  profile.format = framed_count * 2 >= count ? "registry" : envelope_count * 2 >= count ? "connect" : "";
  if (profile.format == "registry" && !formats.registry) return registry_is_needed(sample.topic, "values");
  ValueProfiler profiler(profile, formats);
  std::size_t invalid_count = 0;
  std::string example;
  for (const kafka::SampledRecord& record : sample.records) {
    if (!record.value) continue;
    const Result<void> added = profiler.add(record);
    if (added) continue;
    const std::string located = fmt::format("partition {} offset {}: {}", record.partition.value,
                                            record.offset.value, added.error().message);
    if (added.error().code != ErrorCode::invalid_argument)
      return error(added.error().code, "topic {} {}", sample.topic, located);
    if (invalid_count++ == 0) example = located;
  }
  if (invalid_count * 2 > count) {
    return error(
        ErrorCode::refused,
        "topic {}: {} of {} sampled values are neither JSON objects nor records of a schema registry "
        "({})\nomit --from-topic, and receive them as shoal::Raw (in Python: bytes), or write a format "
        "(docs/guide/formats.md)",
        sample.topic, invalid_count, count, example);
  }
  if (invalid_count > 0)
    profile.warning =
        fmt::format("{} of {} sampled values will become dead letters ({})", invalid_count, count, example);
  return profile;
}

Result<KeyProfile> profile_keys(const kafka::TopicSample& sample, const FormatCalls& formats) {
  std::map<std::string, std::size_t> votes{{"string", 0}};
  bool could_be_longs = true;
  for (const kafka::SampledRecord& record : sample.records) {
    if (record.key.empty()) continue;
    ++votes[likely_key_format(record, formats)];
    could_be_longs = could_be_longs && record.key.size() == 8;
  }
  std::string format =
      std::ranges::max_element(votes, {}, [](const auto& vote) { return vote.second; })->first;
  if (format == "long" && !could_be_longs && votes.contains("registry")) format = "registry";
  if (format == "registry" && !formats.registry) return registry_is_needed(sample.topic, "keys");
  Result<KeyProfile> profile = keys_as(format, sample, formats);
  const bool fits = profile && profile.value().without_id_count * 2 <= sample.records.size();
  if (format == "registry" && could_be_longs && !fits) return keys_as("long", sample, formats);
  return profile;
}

}  // namespace shoal::command
