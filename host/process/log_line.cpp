#include "host/process/log_line.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>

#include "host/config/secrets.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::process {
namespace {

// ISO 8601 in UTC with milliseconds.
std::string time_text(std::chrono::system_clock::time_point time) {
  const auto since_epoch = std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch());
  const auto seconds = std::chrono::floor<std::chrono::seconds>(since_epoch);
  const std::time_t whole = static_cast<std::time_t>(seconds.count());
  std::tm parts{};
  ::gmtime_r(&whole, &parts);
  char text[64];
  const std::size_t size = std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &parts);
  std::snprintf(text + size, sizeof(text) - size, ".%03dZ",
                static_cast<int>((since_epoch - seconds).count()));
  return text;
}

void append_escape(std::string& line, char byte) {
  if (byte == '\n') {
    line += "\\n";
  } else if (byte == '\t') {
    line += "\\t";
  } else {
    char escape[8];
    std::snprintf(escape, sizeof(escape), "\\x%02x", static_cast<unsigned char>(byte));
    line += escape;
  }
}

// The second byte of a control character above ASCII is no UTF-8 by itself, so it gets an escape, too.
void append_escaped(std::string& line, std::string_view text) {
  while (!text.empty()) {
    const std::size_t plain_bytes = detail::starts_with_control(text) ? 0 : detail::utf8_sequence_bytes(text);
    if (plain_bytes == 0) append_escape(line, text[0]);
    line += text.substr(0, plain_bytes);
    text.remove_prefix(std::max<std::size_t>(plain_bytes, 1));
  }
}

}  // namespace

std::string text_log_line(const LogEvent& event) {
  constexpr std::size_t level_width = 8;
  std::string line = time_text(event.time) + " ";
  line += event.level;
  line.append(event.level.size() < level_width ? level_width - event.level.size() : 1, ' ');
  append_escaped(line, config::mask_urls(event.text));
  return line + "\n";
}

std::string json_log_line(const LogEvent& event) {
  using Json = nlohmann::ordered_json;
  const Json line = {{"time", time_text(event.time)},
                     {"level", event.level},
                     {"thread", event.thread},
                     {"message", config::mask_urls(event.text)}};
  return line.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace shoal::process
