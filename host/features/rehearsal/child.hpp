#pragma once
// These functions are the two ends of a rehearsal's child process. The parent sends the sample. The child
// answers in lines: a Step before each call into a module, a report in JSON after each entity, and finally an
// empty line.

#include <cstdint>
#include <functional>

#include "host/api/rehearsal.hpp"
#include "host/features/rehearsal/sample.hpp"
#include "shoal/base/result.hpp"

namespace shoal::rehearsal {

// Connects the steps of a rehearsal to whoever waits for it.
struct Progress {
  std::function<void(const management::Rehearsal&)> report;  // receives the parts of the report
  std::function<bool()> is_cancelled;
};

struct ChildLimits {
  std::int64_t turn_timeout_ms = 0;
  std::uint64_t memory_bytes_max = 0;
};

// Blocks until the child has ended. A crash or a hang in an entity is reported as a finding, and one during
// the load is an error. Requires: this program calls `rehearse_if_asked`. [any-thread]
Result<void> rehearse_in_child(Sample sample, const ChildLimits& limits, const Progress& progress);

// If the arguments are those of a rehearsal's child, runs the rehearsal and exits. Otherwise it returns.
void rehearse_if_asked(int argument_count, char** arguments);

}  // namespace shoal::rehearsal
