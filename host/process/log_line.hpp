#pragma once
// These functions format one line of the host's log output.

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

namespace shoal::process {

struct LogEvent {
  std::chrono::system_clock::time_point time;
  std::string_view level;  // "debug", "info", "warning" or "error"
  std::size_t thread = 0;  // the kernel's thread id
  std::string_view text;   // may contain any bytes
};

// Returns `2026-11-21T09:30:00.125Z info    text` and a newline. Control characters and invalid UTF-8 are
// escaped, so that a Kafka record's content can neither forge a log line nor control a terminal. Credentials
// in URLs are masked.
std::string text_log_line(const LogEvent& event);

// Returns {"time":…,"level":…,"thread":…,"message":…} and a newline. The result is always valid JSON, because
// invalid UTF-8 is replaced. Credentials in URLs are masked.
std::string json_log_line(const LogEvent& event);

}  // namespace shoal::process
