#pragma once
// copy_cut copies all logs of a running journal as they were at one instant. A restore from the copy is then
// the same as a restart after all hosts have crashed at that instant. README.md has the argument. The
// function uses no clock, thread or I/O of its own.

#include <cstddef>
#include <functional>

#include "journal/journal_tail.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

// Asks the hosts to stop writing for a moment. Nothing but the export's success depends on whether they do.
class Pause {
 public:
  virtual ~Pause() = default;
  virtual Result<void> begin() = 0;
  // Whether the pause has ended by itself.
  virtual bool has_expired() = 0;
  virtual void end() = 0;
};

struct CutOptions {
  // Runs before each attempt, when most of the journal has been copied. An error ends the export.
  std::function<Result<void>()> prepare = []() -> Result<void> { return success(); };
  std::size_t pauses_max = 5;  // that may expire before the logs stop growing
  std::size_t reads_max = 50;  // that may fail, because an owner has deleted what they needed
};

// Hosts are paused only if the logs keep growing. Fails with `unavailable` if they never stop, with
// the error of `pause`, or with a persistent error of `tail`.
Result<void> copy_cut(journal::JournalTail& tail, journal::TailSink& sink, Pause& pause,
                      const CutOptions& options);

}  // namespace shoal::backup
