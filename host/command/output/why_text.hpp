#pragma once
// `why_frame` formats the output of `shoal why`.

#include "host/api/why.hpp"
#include "host/command/output/watch.hpp"

namespace shoal::command {

// The exit code is `exit_unhealthy` if there is an issue, or if a member has not answered.
Frame why_frame(const management::Why& why);

}  // namespace shoal::command
