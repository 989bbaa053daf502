#pragma once
// `show` polls and prints periodically, for --watch and `shoal top`. [main]

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::command {

enum class Format { text, json };

// The interval between polls, or nullopt to poll only once.
using Watch = std::optional<std::chrono::milliseconds>;

// The output of one poll.
struct Frame {
  std::string page;    // ends with a line break
  int exit_code = 0;   // the command's exit code, if this frame is the last
  std::string note{};  // printed to stderr; may be empty
};

// Prints the result of `poll` once, or periodically until SIGINT, SIGTERM or the key q. On a terminal, each
// text frame replaces the previous frame; otherwise frames are appended. If the first poll fails, the command
// ends. A later failure is reported and retried. Returns the exit code of the last poll.
int show(const Watch& watch, Format format, const std::function<Result<Frame>()>& poll);

}  // namespace shoal::command
