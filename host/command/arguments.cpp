#include "host/command/arguments.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "host/config/duration.hpp"
#include "shoal/base/numbers.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::command {
namespace {

constexpr std::chrono::hours timeout_max{24};
constexpr std::uint16_t http_port = 80;
constexpr std::uint16_t https_port = 443;
constexpr int partitions_max = 1'000;
constexpr std::chrono::milliseconds interval_min{100};
constexpr std::chrono::hours interval_max{24};

Error wrong(std::string_view text, const char* expected) {
  return error(ErrorCode::invalid_argument, "'{}' is not {}", text, expected);
}

struct Authority {
  std::string_view host;
  std::uint16_t port = 0;
};

std::optional<Authority> authority_of(std::string_view text, std::uint16_t default_port) {
  std::string_view host = text.substr(0, text.find(':'));
  std::string_view rest = text.substr(host.size());
  if (text.starts_with('[')) {
    const std::size_t bracket = text.find(']');
    if (bracket == std::string_view::npos) return std::nullopt;
    host = text.substr(1, bracket - 1);
    rest = text.substr(bracket + 1);
  }
  if (host.empty()) return std::nullopt;
  if (rest.empty()) return Authority{host, default_port};
  const auto port = parse_number<std::uint16_t>(rest.substr(1));
  if (rest.front() != ':' || !port || *port == 0) return std::nullopt;
  return Authority{host, *port};
}

}  // namespace

Result<void> read_management(std::string_view text, Client& client) {
  if (text.find("://") != std::string_view::npos) return wrong(text, "HOST:PORT: pass a URL with --url");
  const auto authority = authority_of(text, management_port_default);
  if (!authority) return wrong(text, "a host: write HOST:PORT, such as 127.0.0.1:8558 or [::1]:8558");
  client.host = authority->host;
  client.port = authority->port;
  client.uses_tls = false;
  return success();
}

Result<void> read_url(std::string_view text, Client& client) {
  if (text.find('@') != std::string_view::npos)
    return error(ErrorCode::invalid_argument,
                 "the URL must not contain credentials: set SHOAL_TOKEN instead");
  constexpr const char* expected = "a host's URL without a path, such as https://shoal.example:8443";
  const bool uses_tls = text.starts_with("https://");
  if (!uses_tls && !text.starts_with("http://")) return wrong(text, expected);
  std::string_view address = text.substr(text.find("//") + 2);
  if (address.ends_with('/')) address.remove_suffix(1);
  const auto authority = authority_of(address, uses_tls ? https_port : http_port);
  if (!authority || address.find_first_of("/?#") != std::string_view::npos) return wrong(text, expected);
  client.host = authority->host;
  client.port = authority->port;
  client.uses_tls = uses_tls;
  return success();
}

Result<void> read_token(std::string_view text, Client& client) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  text = text.substr(0, text.find_last_not_of(blanks) + 1);
  if (text.empty() || !std::ranges::all_of(text, [](char symbol) { return symbol > ' ' && symbol < 0x7f; }))
    return error(ErrorCode::invalid_argument, "a token is one word, as 'shoal token add' prints it");
  client.token = text;
  return success();
}

Result<std::chrono::milliseconds> read_timeout(std::string_view text) {
  auto duration = config::read_duration(text);
  if (!duration) return duration;
  if (duration.value().count() == 0 || duration.value() > timeout_max)
    return wrong(text, "a timeout of 1ms to 24h");
  return duration;
}

Result<std::chrono::milliseconds> read_interval(std::string_view text) {
  SHOAL_TRY(duration, config::read_duration(text));
  if (duration < interval_min || duration > interval_max) return wrong(text, "an interval of 100ms to 24h");
  return duration;
}

Result<std::chrono::milliseconds> read_pause(std::string_view text) {
  SHOAL_TRY(duration, config::read_duration(text));
  const auto pause_ms = static_cast<std::uint64_t>(duration.count());
  if (pause_ms == 0 || pause_ms > sharding::pause_for_ms_max) return wrong(text, "a pause of 1ms to 168h");
  return duration;
}

Result<std::uint64_t> read_number(std::string_view text) {
  if (const auto number = parse_number<std::uint64_t>(text)) return *number;
  return wrong(text, "an integer, such as 17");
}

Result<double> read_rate(std::string_view text) {
  double rate = 0;  // unchanged if the text is not a number, or is out of range
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), rate).ptr;
  if (end == text.data() + text.size() && rate > 0 && std::isfinite(rate)) return rate;
  return wrong(text, "a positive number");
}

Result<std::filesystem::path> read_path(std::string_view text) { return std::filesystem::path(text); }

Result<Format> read_format(std::string_view text) {
  if (text == "text") return Format::text;
  if (text == "json") return Format::json;
  return wrong(text, "a format: write text or json");
}

Result<std::pair<std::string, int>> read_topic(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  const auto count =
      colon == std::string_view::npos ? std::nullopt : parse_number<int>(text.substr(colon + 1));
  if (!count || colon == 0 || *count < 1 || *count > partitions_max) {
    return wrong(text, "a topic: write NAME:PARTITIONS with 1 to 1000 partitions, such as flights:4");
  }
  return std::pair{std::string{text.substr(0, colon)}, *count};
}

Result<std::pair<std::string, std::string>> read_assignment(std::string_view text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) return wrong(text, "KEY=VALUE");
  return std::pair{std::string{text.substr(0, equals)}, std::string{text.substr(equals + 1)}};
}

std::string setting_json(std::string_view text) {
  // Longer text is not parsed: it is rejected later anyway, and may be nested too deeply to serialize.
  const bool is_json =
      text.size() <= sharding::choice_bytes_max && check_json(detail::without_byte_order_mark(text));
  const nlohmann::json value = is_json ? nlohmann::json::parse(text) : nlohmann::json(text);
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<void> check_json(std::string_view text) {
  const Result<void> checked = management::check_json(text, SIZE_MAX);
  if (checked) return success();
  return error(ErrorCode::invalid_argument, "{}: write one value, such as '{{\"minutes\": 5}}'",
               checked.error().message);
}

Result<std::string> read_entity_id(std::string_view text) {
  return management::percent_decode_leniently(text);
}

}  // namespace shoal::command
