#include "host/config/source_values.hpp"

#include "host/config/duration.hpp"
#include "host/config/names.hpp"
#include "host/config/timestamp.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::config {
namespace {

constexpr std::string_view module_prefix = "module:";
constexpr std::uint32_t partition_max = 65'535;
constexpr std::chrono::days time_span_max{36'500};

}  // namespace

std::optional<StartValue> read_start(std::string_view text) {
  if (text == "committed") return StartValue{Start::committed, 0};
  if (text == "earliest") return StartValue{Start::earliest, 0};
  if (text == "latest") return StartValue{Start::latest, 0};
  const auto time_ms = read_timestamp(text);
  if (!time_ms) return std::nullopt;
  return StartValue{Start::time, *time_ms};
}

std::string_view start_problem(std::string_view text) {
  return read_start(text) ? ""
                          : "must be committed, earliest, latest or a timestamp from 1970 on, such as "
                            "2026-03-01T00:00:00Z";
}

std::optional<OffsetsValue> read_offsets(std::string_view text) {
  if (text == "group") return OffsetsValue{OffsetStorage::group, {}};
  if (text == "none") return OffsetsValue{OffsetStorage::none, {}};
  if (!text.starts_with(module_prefix)) return std::nullopt;
  const std::string_view module = text.substr(module_prefix.size());
  if (!type_name_problem(module).empty()) return std::nullopt;
  return OffsetsValue{OffsetStorage::module, std::string{module}};
}

std::string_view offsets_problem(std::string_view text) {
  return read_offsets(text) ? "" : "must be group, none or module:ID";
}

std::optional<std::string> read_listener(std::string_view text) {
  if (text.empty()) return "";
  const auto offsets = read_offsets(text);
  return offsets && offsets->storage == OffsetStorage::module ? std::optional(offsets->module) : std::nullopt;
}

std::string_view listener_problem(std::string_view text) {
  return read_listener(text) ? "" : "must be module:ID or empty";
}

// Kafka validates an instance id like a topic name.
std::string_view instance_id_problem(std::string_view text) {
  return text.empty() || topic_problem(text).empty() ? ""
                                                     : "must be at most 249 letters, digits, '.', '_' or '-'";
}

std::optional<std::int64_t> read_time_span_ms(std::string_view text) {
  const auto span = read_duration(text, time_span_max);
  return span ? std::optional(span.value().count()) : std::nullopt;
}

std::string_view lateness_problem(std::string_view text) {
  if (read_time_span_ms(text)) return "";
  return R"(must be a duration from "0s" to "36500d": an integer followed by ms, s, m, h or d)";
}

std::string_view idle_after_problem(std::string_view text) {
  if (text == "never" || read_time_span_ms(text).value_or(0) >= 1'000) return "";
  return R"(must be "never" or a duration from "1s" to "36500d": an integer followed by ms, s, m, h or d)";
}

std::optional<StartOffset> read_start_offset(std::string_view text) {
  const auto slash = text.rfind('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto equals = text.find('=', slash);
  if (equals == std::string_view::npos) return std::nullopt;
  const auto partition = parse_number<std::uint32_t>(text.substr(slash + 1, equals - slash - 1));
  const auto offset = parse_number<std::int64_t>(text.substr(equals + 1));
  const std::string_view topic = text.substr(0, slash);
  if (!topic_problem(topic).empty() || !partition || *partition > partition_max || !offset || *offset < 0) {
    return std::nullopt;
  }
  return StartOffset{std::string{topic}, *partition, *offset};
}

std::string_view start_offset_problem(std::string_view text) {
  return read_start_offset(text) ? "" : "must be TOPIC/PARTITION=OFFSET, such as flights/0=1200";
}

}  // namespace shoal::config
