#pragma once
// This file implements the child process that runs a shard allocation strategy. That process is the host's
// own executable, started as `shoal strategy-process NAME`. It loads one module and answers requests for
// shard placements until the host closes the channel or kills the process. [strategy]

namespace shoal::strategies {

// This path refers to the running executable, even if its file was replaced or deleted.
inline constexpr const char* own_program = "/proc/self/exe";
inline constexpr const char* serve_word = "strategy-process";

// If the arguments are those of a strategy process, serves requests and exits. Otherwise the function
// returns. A program that runs a host must call this function first.
void serve_if_asked(int argument_count, char** arguments);

}  // namespace shoal::strategies
