#include "host/engine/counters/frontier_board.hpp"

#include <utility>

namespace shoal::engine {

bool FrontierBoard::post(std::span<const Frontier> frontiers, std::int64_t now_ns) {
  const std::lock_guard lock(mutex_);
  bool has_news = false;
  for (const Frontier& frontier : frontiers) {
    const std::tuple key(frontier.type, frontier.source_number, frontier.partition);
    if (entries_.size() >= entries_max && !entries_.contains(key)) continue;
    Entry& entry = entries_[key];
    has_news |= now_ns - std::exchange(entry.received_ns, now_ns) > frontier_lifetime_ns;
    if (entry.frontier != nullptr && *entry.frontier == frontier) continue;
    entry.frontier = std::make_shared<const Frontier>(frontier);
    has_news = true;
  }
  version_.fetch_add(1, std::memory_order_release);
  return has_news;
}

std::vector<FrontierBoard::Entry> FrontierBoard::entries_of(TypeNumber type) const {
  const std::lock_guard lock(mutex_);
  std::vector<Entry> found;
  for (auto at = entries_.lower_bound({type, 0, Partition{0}});
       at != entries_.end() && at->second.frontier->type == type; ++at)
    found.push_back(at->second);
  return found;
}

}  // namespace shoal::engine
