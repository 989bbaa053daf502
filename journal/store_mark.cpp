#include "journal/store_mark.hpp"

#include <algorithm>
#include <iterator>

namespace shoal::journal {

MarkVerdict judge(const StoreMark& mark, std::span<const OwnedEpoch> epochs) {
  const auto at = std::find_if(epochs.begin(), epochs.end(),
                               [&mark](const OwnedEpoch& each) { return each.epoch == mark.epoch; });
  if (at == epochs.end()) return MarkVerdict::unknown_epoch;
  if (at->owner != mark.owner) return MarkVerdict::other_owner;
  // An owner starts from the state before its epoch, so its first mark may refer to the record just before
  // its first own record.
  if (mark.committed.value + 1 < at->first.value) return MarkVerdict::unknown_epoch;
  if (mark.committed < at->end) return MarkVerdict::stands;
  // An owner's last commit may have been appended again in the next epoch, whose owner has not written its
  // own records yet.
  const auto next = std::next(at);
  const bool is_again = next != epochs.end() && std::next(next) == epochs.end() && mark.committed < next->end;
  return is_again ? MarkVerdict::stands : MarkVerdict::past_its_end;
}

std::string_view text_of(MarkVerdict verdict) {
  switch (verdict) {
    case MarkVerdict::stands:
      return "it matches the log";
    case MarkVerdict::unknown_epoch:
      return "its epoch is missing from the log or invalid";
    case MarkVerdict::other_owner:
      return "its epoch has another owner in this log: the journal was restored from a backup";
    case MarkVerdict::past_its_end:
      return "it is past the end of its epoch in the log";
  }
  return "";
}

}  // namespace shoal::journal
