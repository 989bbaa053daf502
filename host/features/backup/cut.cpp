#include "host/features/backup/cut.hpp"

#include <string>
#include <utility>

namespace shoal::backup {
namespace {

using journal::TailEnds;

// Damage gives the same error each time, whereas a race with a deletion names other records.
constexpr std::size_t same_failures_max = 3;

// Returns whether two consecutive passes have found the same ends. After a failure, the next pass does not
// count as a repetition.
bool find_same_ends(journal::JournalTail& tail) {
  const Result<TailEnds> ends = tail.find_ends();
  return ends && ends.value() == TailEnds::same;
}

Result<bool> find_instant(journal::JournalTail& tail, Pause& pause) {
  static_cast<void>(tail.find_ends());  // the instant must be later than `prepare`
  if (find_same_ends(tail)) return true;
  SHOAL_TRYV(pause.begin());
  static_cast<void>(tail.find_ends());
  bool is_found = find_same_ends(tail);
  while (!is_found && !pause.has_expired()) is_found = find_same_ends(tail);
  pause.end();
  return is_found;
}

// Each read is shorter than the one before, so the one after the cut hardly competes with deletions.
Result<void> catch_up(journal::JournalTail& tail, journal::TailSink& sink, std::size_t& reads_left) {
  std::string last_failure;
  for (std::size_t repeats = 0;; --reads_left) {
    const Result<TailEnds> ends = tail.find_ends();
    Result<void> read = ends ? tail.read(sink) : Result<void>(ends.error());
    if (read) return read;
    repeats = std::exchange(last_failure, read.error().message) == read.error().message ? repeats + 1 : 1;
    if (repeats == same_failures_max || reads_left == 0) return read;
  }
}

}  // namespace

Result<void> copy_cut(journal::JournalTail& tail, journal::TailSink& sink, Pause& pause,
                      const CutOptions& options) {
  std::size_t reads_left = options.reads_max;
  for (std::size_t pauses = 0; pauses < options.pauses_max;) {
    SHOAL_TRYV(catch_up(tail, sink, reads_left));
    SHOAL_TRYV(catch_up(tail, sink, reads_left));
    SHOAL_TRYV(options.prepare());
    SHOAL_TRY(is_found, find_instant(tail, pause));
    if (!is_found) {
      ++pauses;
      continue;
    }
    Result<void> read = tail.read(sink);
    if (read || reads_left-- == 0) return read;
  }
  return error(ErrorCode::unavailable,
               "the journal kept growing during {} pauses: check that the host that was asked belongs to "
               "this journal's cluster and reaches all members, or allow a longer --pause",
               options.pauses_max);
}

}  // namespace shoal::backup
