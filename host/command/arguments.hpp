#pragma once
// Parsers for single arguments. An error is invalid_argument, and describes the expected form. Pure.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/command/client.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

// HOST:PORT, HOST or [IPv6]:PORT into `client.host` and `client.port`.
Result<void> read_management(std::string_view text, Client& client);

// 1ms to 24h.
Result<std::chrono::milliseconds> read_timeout(std::string_view text);

// An interval of 0.1 to 86,400 seconds, which may have a fraction.
Result<std::chrono::milliseconds> read_interval(std::string_view text);

// 1ms to 168h.
Result<std::chrono::milliseconds> read_pause(std::string_view text);

// Decimal digits only.
Result<std::uint64_t> read_number(std::string_view text);

// A positive number, which may have a fraction.
Result<double> read_rate(std::string_view text);

Result<std::filesystem::path> read_path(std::string_view text);

// text or json.
Result<Format> read_format(std::string_view text);

// NAME:PARTITIONS, 1 to 1000 partitions.
Result<std::pair<std::string, int>> read_topic(std::string_view text);

// KEY=VALUE.
Result<std::pair<std::string, std::string>> read_assignment(std::string_view text);

// active_entities_max=N or active_entities_max=none.
Result<std::optional<std::uint32_t>> read_type_setting(std::string_view text);

// Converts a strategy's setting to JSON: the text itself if it is valid JSON, otherwise a string.
std::string setting_json(std::string_view text);

// Checks that the text is one JSON value.
Result<void> check_json(std::string_view text);

// Decodes an id as commands print it: percent-encoded. A text that is not valid percent-encoding, such as
// "50%", is taken literally.
Result<std::string> read_entity_id(std::string_view text);

}  // namespace shoal::command
