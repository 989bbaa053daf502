#pragma once
// EpochCheck decides when a consumer must validate its position in a partition before it reads on (KIP-320).
//
// Each record batch carries the epoch of the leader that appended it. If a partition is truncated, the
// records that replace the lost ones have a newer epoch than any that was read. A batch with a newer epoch is
// therefore admitted only after the leader has confirmed that the previous epoch extends to the position.
//
// The class does no I/O. In all its functions, `next` is the offset of the first record that has not been
// consumed. Only this folder uses it. [lane]

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "shoal/base/ids.hpp"

namespace shoal::kafka {

// The log is intact if its records up to and including the leader epoch `epoch` end at `offset` or later.
struct EpochPosition {
  Offset offset;
  std::int32_t epoch = -1;
};

class EpochCheck {
 public:
  // Whether a batch with this epoch, or -1 for none, may be consumed. During a validation, the arrival of a
  // batch means that the validation has succeeded.
  bool admits(std::int32_t epoch, Offset next) {
    if (validating_) epoch_ = *std::exchange(validating_, std::nullopt);
    if (epoch_ >= 0 && epoch > epoch_ && records_end(next).value > 0) return false;
    epoch_ = std::max(epoch_, epoch);
    return true;
  }

  // Returns the position to validate. `newest` is the newest epoch that has been fetched. Any later
  // truncation leads to a still newer one, so a backlog needs no validation for the epochs up to it.
  EpochPosition begin_validation(std::int32_t newest, Offset next) {
    validating_ = newest;
    return {records_end(next), epoch_};
  }
  // Fetching starts again, which abandons a validation.
  void fetch_stopped() { validating_.reset(); }

  // The offsets from `next` up to `end` hold no record.
  void end_reached(Offset next, Offset end) {
    gap_first_ = records_end(next);
    gap_end_ = end;
  }
  // The offset up to which the lane may have passed the log.
  Offset reached(Offset next) const { return std::max(next, gap_end_); }

  // The lane has been told that the log lacks `offset`. It now knows of a truncation, or the leader does not
  // know the epoch. In both cases, another validation would only keep it from continuing.
  void failure_reported(Offset offset, Offset next) {
    if (validating_ || offset < reached(next)) *this = {};
  }

 private:
  // A transaction marker after the last record may already belong to the next epoch.
  Offset records_end(Offset next) const { return next >= gap_first_ && next <= gap_end_ ? gap_first_ : next; }

  std::int32_t epoch_ = -1;                 // batches up to this epoch belong to the log that was read
  std::optional<std::int32_t> validating_;  // replaces `epoch_` if the validation succeeds
  Offset gap_first_{-1};
  Offset gap_end_{-1};
};

}  // namespace shoal::kafka
