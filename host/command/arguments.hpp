#pragma once
// These functions parse single command-line arguments. On failure, they return `invalid_argument` with a
// message that describes the expected form.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/command/client.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

// Parses HOST:PORT, HOST or [IPv6]:PORT, and replaces the client's whole address.
Result<void> read_management(std::string_view text, Client& client);

// Like `read_management`, for http:// or https:// followed by an address.
Result<void> read_url(std::string_view text, Client& client);

// Sets the client's token. Surrounding whitespace is ignored. The error does not contain the text.
Result<void> read_token(std::string_view text, Client& client);

// Accepts a duration from 1ms to 24h.
Result<std::chrono::milliseconds> read_timeout(std::string_view text);

// Accepts a duration of 100ms to 24h.
Result<std::chrono::milliseconds> read_interval(std::string_view text);

// Accepts a duration from 1ms to 168h.
Result<std::chrono::milliseconds> read_pause(std::string_view text);

// Accepts decimal digits only.
Result<std::uint64_t> read_number(std::string_view text);

// Accepts a positive number, with an optional fraction.
Result<double> read_rate(std::string_view text);

Result<std::filesystem::path> read_path(std::string_view text);

// Accepts "text" or "json".
Result<Format> read_format(std::string_view text);

// Parses NAME:PARTITIONS, with 1 to 1000 partitions.
Result<std::pair<std::string, int>> read_topic(std::string_view text);

// Parses KEY=VALUE.
Result<std::pair<std::string, std::string>> read_assignment(std::string_view text);

// Converts the value of an allocation strategy's setting to JSON. The result is the text itself if that is
// valid JSON, and otherwise a JSON string.
std::string setting_json(std::string_view text);

// Checks that the text is one JSON value.
Result<void> check_json(std::string_view text);

// Decodes a percent-encoded entity id, which is how commands print ids. Text that is not valid
// percent-encoding, such as "50%", is taken literally.
Result<std::string> read_entity_id(std::string_view text);

}  // namespace shoal::command
