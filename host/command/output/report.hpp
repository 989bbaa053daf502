#pragma once
// These functions report errors and notes on stderr.

#include <string_view>

#include "host/process/exit_code.hpp"

namespace shoal::command {

// Prints each line of the message as `shoal: …`. Secrets in URLs are masked, and control characters escaped.
void report(std::string_view message);

// Reports the error, and returns the matching exit code.
process::ExitCode fail(const Error& error);

}  // namespace shoal::command
