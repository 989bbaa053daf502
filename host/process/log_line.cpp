#include "host/process/log_line.hpp"

#include <cstdio>
#include <ctime>
#include <nlohmann/json.hpp>

#include "host/config/secrets.hpp"
#include "shoal/detail/printable.hpp"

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

std::string escaped(std::string_view unprintable) {
  if (unprintable == "\n") return "\\n";
  if (unprintable == "\t") return "\\t";
  std::string text;
  for (const char byte : unprintable) {
    char escape[8];
    std::snprintf(escape, sizeof(escape), "\\x%02x", static_cast<unsigned char>(byte));
    text += escape;
  }
  return text;
}

}  // namespace

std::string text_log_line(const LogEvent& event) {
  constexpr std::size_t level_width = 8;
  std::string line = time_text(event.time) + " ";
  line += event.level;
  line.append(event.level.size() < level_width ? level_width - event.level.size() : 1, ' ');
  return line + detail::replace_unprintable(config::mask_urls(event.text), escaped) + "\n";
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
