#pragma once
// These functions parse the structured strings in the configuration section [[sources]], which defines the
// Kafka inputs. A `…_problem` function returns the error text that follows the key's name in a message, or an
// empty string if the input is valid. A `read_…` function returns nullopt for invalid input.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::config {

// The value of `start`, which is committed, earliest, latest or a timestamp.
struct StartValue {
  Start start = Start::committed;
  std::int64_t time_ms = 0;
};
std::string_view start_problem(std::string_view text);
std::optional<StartValue> read_start(std::string_view text);

// The value of `offsets`, which is group, none or module:ID.
struct OffsetsValue {
  OffsetStorage storage = OffsetStorage::group;
  std::string module;
};
std::string_view offsets_problem(std::string_view text);
std::optional<OffsetsValue> read_offsets(std::string_view text);

// The value of `listener` is module:ID or empty. The result is the id, or an empty string.
std::string_view listener_problem(std::string_view text);
std::optional<std::string> read_listener(std::string_view text);

std::string_view instance_id_problem(std::string_view text);

// The values of `lateness` and `idle_after` are durations. The latter may also be "never".
std::string_view lateness_problem(std::string_view text);
std::string_view idle_after_problem(std::string_view text);
std::optional<std::int64_t> read_time_span_ms(std::string_view text);

// These functions accept TOPIC/PARTITION=OFFSET.
std::string_view start_offset_problem(std::string_view text);
std::optional<StartOffset> read_start_offset(std::string_view text);

}  // namespace shoal::config
