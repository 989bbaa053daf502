#pragma once
// The process of a strategy: the host's own program, started as `shoal strategy-process NAME`. It loads one
// module and answers asks, until the host closes the channel or kills it. [strategy]

namespace shoal::strategies {

// The program that runs, also when its file was replaced or deleted.
inline constexpr const char* own_program = "/proc/self/exe";
inline constexpr const char* serve_word = "strategy-process";

// Returns at once unless the arguments are those above; then it ends the process. A program that runs a host
// calls it first.
void serve_if_asked(int argument_count, char** arguments);

}  // namespace shoal::strategies
