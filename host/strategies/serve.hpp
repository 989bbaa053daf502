#pragma once
// The strategy process: the host's own executable, started as `shoal strategy-process NAME`. It loads one
// module and serves plan requests until the host closes the channel or kills it. [strategy]

namespace shoal::strategies {

// The running executable, even if its file was replaced or deleted.
inline constexpr const char* own_program = "/proc/self/exe";
inline constexpr const char* serve_word = "strategy-process";

// If the arguments are those of a strategy process, serves requests and exits. Otherwise it returns. A
// program that runs a host must call it first.
void serve_if_asked(int argument_count, char** arguments);

}  // namespace shoal::strategies
