#include "host/api/issue_text.hpp"

#include <fmt/core.h>

#include <array>
#include <ctime>

#include "host/api/percent.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::management {

std::string issue_line(const HealthIssue& issue) {
  std::string line;
  for (const std::string* part : {&issue.message, &issue.cause, &issue.next_step}) {
    if (!part->empty()) line.append(line.empty() ? "" : ": ").append(*part);
  }
  return line;
}

std::string duration_text(std::int64_t duration_ms) {
  const std::int64_t seconds = duration_ms / 1'000;
  if (seconds < 1) return fmt::format("{} ms", duration_ms);
  if (seconds < 120) return fmt::format("{} s", seconds);
  if (seconds < 120 * 60) return fmt::format("{} min", seconds / 60);
  if (seconds < 48 * 3'600) return fmt::format("{} h", seconds / 3'600);
  return fmt::format("{} days", seconds / (24 * 3'600));
}

std::string utc_text(std::int64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1'000);
  std::tm utc{};
  std::array<char, 64> text{};
  if (gmtime_r(&seconds, &utc) == nullptr) return "-";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &utc)};
}

std::string entity_subject(std::string_view type, std::uint32_t shard, std::string_view id,
                           std::size_t id_bytes) {
  if (id.empty() || id.size() < id_bytes) return fmt::format("{}/{}", type, shard);
  return fmt::format("{} {}", type, percent_encode(id));
}

// The command line's parser takes a word with a leading "-" for an option, and "++" for a separator.
std::string id_word(std::string_view encoded_id) {
  if (encoded_id != "++" && !encoded_id.starts_with('-')) return shell_word(encoded_id);
  return shell_word(fmt::format("%{:02X}{}", int{encoded_id.front()}, encoded_id.substr(1)));
}

std::string why_command(std::string_view subject) {
  const std::size_t space = subject.find(' ');
  if (space == std::string_view::npos) return "shoal why " + shell_word(subject);
  return fmt::format("shoal why {} {}", shell_word(subject.substr(0, space)),
                     id_word(subject.substr(space + 1)));
}

}  // namespace shoal::management
