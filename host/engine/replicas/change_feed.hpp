#pragma once
// ChangeFeed is the home's side of replication for one shard. It holds the latest JSON of each entity, like a
// compacted topic, and answers pulls from it. It keeps no state for the hosts that pull.
//
// The feed includes changes that are not committed yet, so an answer must be held back like a turn's reply.
// The shard's journal owns the feed. [lane]

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/replicas/pull_wire.hpp"

namespace shoal::engine {

class ChangeFeed {
 public:
  // An answer ends once it has this size.
  static constexpr std::size_t answer_bytes = 256 * 1024;
  // A host that has missed an older erasure scans the shard again.
  static constexpr std::int64_t tombstone_retention_ms = 60'000;

  // `bytes_max` limits the ids and JSON of all entities. Requires: `epoch` is not 0.
  ChangeFeed(std::uint64_t epoch, std::size_t bytes_max) : epoch_(epoch), bytes_max_(bytes_max) {}
  ChangeFeed(const ChangeFeed&) = delete;
  ChangeFeed& operator=(const ChangeFeed&) = delete;

  std::size_t bytes() const { return bytes_; }
  std::size_t bytes_max() const { return bytes_max_; }
  // Whether the entity may have a state of this size. In a feed that is over its limit, states may not grow.
  bool has_capacity(std::string_view id, std::size_t json_bytes) const;
  // Does nothing if the entity is unchanged.
  void apply(const FeedChange& change);
  // Returns the next id in lexicographic order, which may be that of an erased entity.
  std::optional<std::string> id_after(std::string_view id) const {
    const auto next = items_.upper_bound(id);
    return next == items_.end() ? std::nullopt : std::optional(next->first);
  }
  // Drops the tombstones that are too old, or that exceed `bytes_max`. Call it periodically.
  void expire(std::int64_t now_ms);

  // Whether the shard has consumed the records that its sources had when it opened.
  bool is_caught_up() const { return is_caught_up_; }
  void mark_caught_up() { is_caught_up_ = true; }

  bool has_news(const FeedCursor& cursor) const {
    return cursor.epoch != epoch_ || cursor.scanned || cursor.number < last_number_;
  }
  // The result points into the feed, and is valid until the next change.
  PullAnswer answer(const FeedCursor& cursor) const;

 private:
  struct Item {
    FeedState state = FeedState::erased;
    std::uint64_t number = 0;
    std::string json;
  };
  using Items = std::map<std::string, Item, std::less<>>;
  // The changes up to `number` were made before `time_ms`.
  struct Age {
    std::uint64_t number;
    std::int64_t time_ms;
  };

  static FeedChange change_of(const Items::value_type& item) {
    return {item.second.state, item.first, item.second.json};
  }
  void scan(PullAnswer& answer) const;
  void list_changes(PullAnswer& answer) const;
  void unlist(Items::iterator item);

  const std::uint64_t epoch_;
  const std::size_t bytes_max_;
  Items items_;
  std::map<std::uint64_t, Items::iterator> by_number_;
  std::map<std::uint64_t, Items::iterator> tombstones_;
  std::deque<Age> ages_;  // at most one per call of `expire` within the retention
  std::size_t bytes_ = 0;
  std::size_t tombstone_bytes_ = 0;
  std::uint64_t last_number_ = 0;
  std::uint64_t forgotten_number_ = 0;  // the newest tombstone that has been dropped
  bool is_caught_up_ = false;
};

}  // namespace shoal::engine
