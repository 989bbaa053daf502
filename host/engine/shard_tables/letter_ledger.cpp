#include "host/engine/shard_tables/letter_ledger.hpp"

#include <algorithm>

namespace shoal::engine {

void LetterLedger::apply(const journal::LetterMark& mark) {
  if (mark.event == journal::LetterEvent::reset) {
    std::erase_if(ranges_, [](const auto& range) { return LetterId{range.first.first.second}.is_logged(); });
    return;
  }
  const auto previous = [](std::uint64_t number) { return number == 0 ? 0 : number - 1; };
  const Series series(mark.event, mark.series);
  std::uint64_t first = mark.first;
  std::uint64_t last = mark.last;
  auto at = ranges_.lower_bound({series, previous(first)});
  while (at != ranges_.end() && at->first.first == series && previous(at->second) <= last) {
    first = std::min(first, at->second);
    last = std::max(last, at->first.second);
    at = ranges_.erase(at);
  }
  ranges_.emplace_hint(at, Last(series, last), first);
}

bool LetterLedger::has(journal::LetterEvent event, const LetterId& id) const {
  const Series series(event, id.series);
  const auto found = ranges_.lower_bound({series, id.number});
  return found != ranges_.end() && found->first.first == series && found->second <= id.number;
}

bool LetterLedger::can_settle(const LetterId& id) const {
  return ranges() < ranges_max_ || has(journal::LetterEvent::settled, {id.series, id.number - 1}) ||
         has(journal::LetterEvent::settled, {id.series, id.number + 1});
}

std::vector<journal::LetterMark> LetterLedger::walk(std::size_t marks_max) {
  std::vector<journal::LetterMark> marks;
  if (!walked_through_) return marks;
  auto at = ranges_.upper_bound(*walked_through_);
  for (; at != ranges_.end() && marks.size() < marks_max; ++at) {
    const auto& [series, last] = at->first;
    marks.push_back({series.first, series.second, at->second, last});
    walked_through_ = at->first;
  }
  if (at == ranges_.end()) walked_through_.reset();
  return marks;
}

}  // namespace shoal::engine
