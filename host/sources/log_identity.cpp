#include "host/sources/log_identity.hpp"

namespace shoal::sources {

std::optional<std::int64_t> LogIdentity::question(std::optional<std::int64_t> last_ms, Offset next) {
  if (!least_ && last_ms) {
    asked_ms_ = *last_ms + 1;
    next_ = next;
  }
  return asked_ms_;
}

LogAnswer LogIdentity::answer(std::optional<Offset> first) {
  if (!asked_ms_) return LogAnswer::unknown;
  if (least_) {
    if (!first) return LogAnswer::unknown;  // no new record, or the records were deleted
    if (*first < *least_) return LogAnswer::another;
    least_ = first;
    return LogAnswer::same;
  }
  // If the lookup found no record, all records in the log are older, and the log extends at least to `next_`.
  const Offset least = first.value_or(next_);
  if (least.value == 0) return LogAnswer::unknown;  // offset 0 cannot distinguish two logs
  least_ = least;
  return LogAnswer::same;
}

}  // namespace shoal::sources
