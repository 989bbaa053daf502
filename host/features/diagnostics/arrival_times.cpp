#include "host/features/diagnostics/arrival_times.hpp"

#include <algorithm>
#include <iterator>

namespace shoal::control {

void ArrivalTimes::add(std::int64_t end, std::int64_t now_ms) {
  std::int64_t time_ms = now_ms;
  for (; !marks_.empty() && marks_.back().end > end; marks_.pop_back()) time_ms = marks_.back().time_ms;
  if (!marks_.empty() && marks_.back().end == end) return;
  if (marks_.size() == marks_max) thin_out(now_ms);
  marks_.push_back({end, time_ms});
}

// The records of a removed mark seem to have arrived with the next mark. This removes the mark for which that
// error is smallest in relation to its age.
void ArrivalTimes::thin_out(std::int64_t now_ms) {
  const auto relative_error = [now_ms](auto mark) {
    return static_cast<double>(std::next(mark)->time_ms - std::prev(mark)->time_ms) /
           static_cast<double>(now_ms - std::prev(mark)->time_ms + 1);
  };
  auto best = marks_.begin() + 1;
  for (auto mark = best + 1; mark + 1 != marks_.end(); ++mark) {
    if (relative_error(mark) < relative_error(best)) best = mark;
  }
  marks_.erase(best);
}

void ArrivalTimes::forget_before(std::int64_t offset) {
  const auto later = std::ranges::upper_bound(marks_, offset, {}, &Mark::end);
  if (later != marks_.begin()) marks_.erase(marks_.begin(), later - 1);
}

std::int64_t ArrivalTimes::age_ms(std::int64_t offset, std::int64_t now_ms) const {
  const auto arrival = std::ranges::upper_bound(marks_, offset, {}, &Mark::end);
  return arrival == marks_.end() ? 0 : now_ms - arrival->time_ms;
}

}  // namespace shoal::control
