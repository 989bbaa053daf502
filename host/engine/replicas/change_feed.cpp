#include "host/engine/replicas/change_feed.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t tombstone_overhead_bytes = 200;  // its nodes in three maps
constexpr std::size_t tombstones_dropped_at_once = 32'768;

}  // namespace

bool ChangeFeed::has_capacity(std::string_view id, std::size_t json_bytes) const {
  if (bytes_ + id.size() + json_bytes <= bytes_max_) return true;
  const auto item = items_.find(id);
  if (item == items_.end() || item->second.state == FeedState::erased) return false;
  const std::size_t former_bytes = item->second.json.size();
  return json_bytes <= former_bytes || bytes_ - former_bytes + json_bytes <= bytes_max_;
}

void ChangeFeed::apply(const FeedChange& change) {
  auto item = items_.lower_bound(change.id);
  if (item != items_.end() && item->first == change.id) {
    if (change_of(*item) == change) return;
    unlist(item);
  } else if (change.state == FeedState::erased) {
    return;
  } else {
    item = items_.emplace_hint(item, change.id, Item{});
  }
  item->second.state = change.state;
  item->second.number = ++last_number_;
  std::string(change.json).swap(item->second.json);  // unlike an assignment, this frees a larger buffer
  by_number_.emplace_hint(by_number_.end(), last_number_, item);
  if (change.state == FeedState::erased) {
    tombstones_.emplace_hint(tombstones_.end(), last_number_, item);
    tombstone_bytes_ += change.id.size() + tombstone_overhead_bytes;
  } else {
    bytes_ += change.id.size() + change.json.size();
  }
}

void ChangeFeed::unlist(Items::iterator item) {
  by_number_.erase(item->second.number);
  if (tombstones_.erase(item->second.number) > 0) {
    tombstone_bytes_ -= item->first.size() + tombstone_overhead_bytes;
  } else {
    bytes_ -= item->first.size() + item->second.json.size();
  }
}

void ChangeFeed::expire(std::int64_t now_ms) {
  if (tombstones_.empty()) return ages_.clear();
  const std::uint64_t newest = tombstones_.rbegin()->first;
  if (ages_.empty() || ages_.back().number < newest) ages_.push_back({newest, now_ms});
  for (std::size_t dropped = 0; dropped < tombstones_dropped_at_once && !tombstones_.empty(); ++dropped) {
    const auto [number, item] = *tombstones_.begin();
    while (ages_.front().number < number) ages_.pop_front();
    if (tombstone_bytes_ <= bytes_max_ && now_ms - ages_.front().time_ms < tombstone_retention_ms) return;
    forgotten_number_ = number;
    unlist(item);
    items_.erase(item);
  }
}

PullAnswer ChangeFeed::answer(const FeedCursor& cursor) const {
  const bool starts_scan = cursor.epoch != epoch_ || cursor.number < forgotten_number_;
  PullAnswer answer{starts_scan ? FeedCursor{epoch_, last_number_, ""} : cursor, starts_scan};
  answer.cursor.scanned ? scan(answer) : list_changes(answer);
  return answer;
}

// A scan goes by id, so it ends however fast the entities change. What changes meanwhile follows it.
void ChangeFeed::scan(PullAnswer& answer) const {
  std::size_t bytes = 0;
  for (auto item = items_.upper_bound(*answer.cursor.scanned); item != items_.end(); ++item) {
    if (bytes >= answer_bytes) {
      answer.cursor.scanned = answer.changes.back().id;
      return;
    }
    if (item->second.state != FeedState::erased)
      bytes += encoded_bytes(answer.changes.emplace_back(change_of(*item)));
  }
  answer.cursor.scanned.reset();
}

void ChangeFeed::list_changes(PullAnswer& answer) const {
  std::size_t bytes = 0;
  for (auto next = by_number_.upper_bound(answer.cursor.number); next != by_number_.end(); ++next) {
    if (bytes >= answer_bytes) return;
    bytes += encoded_bytes(answer.changes.emplace_back(change_of(*next->second)));
    answer.cursor.number = next->first;
  }
  answer.cursor.number = last_number_;
}

}  // namespace shoal::engine
