#pragma once
// These functions set up the host's log output. spdlog's default logger writes to stderr, as plain text or as
// one JSON object per line.

#include <cstdint>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::process {

// Sets the level and format. Call this once, before other threads log; afterwards any thread may use spdlog.
// log_line.hpp describes the formats. Logging never blocks on stderr (see log_writer.hpp).
void start_logging(const config::Log& log);

// Changes level and format. [any-thread] Requires: start_logging was called.
void change_logging(const config::Log& log);

// Logs a line of the audit log as "info", whatever the configured level. [any-thread]
void log_audit(std::string_view line);

// Waits up to two seconds for the log to be written, and returns false on timeout. Call this before exiting.
// The function is async-signal-safe. [any-thread]
// Requires: start_logging was called.
bool await_log();

// The number of lines dropped since the process started. [any-thread]
std::uint64_t log_lines_lost();

}  // namespace shoal::process
