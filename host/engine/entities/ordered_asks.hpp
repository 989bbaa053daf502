#pragma once
// OrderedAsks is the reorder buffer for the asks that a shard's entities make with a `parallelism`. Each
// asker has a queue of such asks, oldest first. An ask is in the queue from the end of the turn (handler
// call) that made it, until its `on_reply` has run. It keeps the Kafka record of that turn, and a reply that
// arrives early. ordered_asks.md describes how the other components use the queues.
//
// Queues belong to entity ids, so they outlive an asker's incarnations. An instance is owned by the shard and
// used only on the shard's lane. Entries and their buffers are reused.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "host/engine/turns/ask_reply.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// A shard consumes no Kafka records while its ordered asks take this much memory.
inline constexpr std::size_t shard_ordered_bytes_max = 16 * 1024 * 1024;
// Nobody can ask while the ordered asks of all shards of a lane take this much.
inline constexpr std::size_t lane_ordered_bytes_max = 256 * 1024 * 1024;

class OrderedAsks {
 public:
  // `lane_bytes` is the sum of `bytes()` over the lane's shards, and must outlive this object.
  explicit OrderedAsks(std::size_t& lane_bytes) : lane_bytes_(lane_bytes) {}
  OrderedAsks(const OrderedAsks&) = delete;
  OrderedAsks& operator=(const OrderedAsks&) = delete;

  std::size_t size() const { return size_; }
  std::size_t bytes() const { return bytes_; }
  // The parallelism of the shard's latest ordered ask, or 0 if it has made none.
  std::uint32_t parallelism() const { return parallelism_; }
  // Whether the asker has as many asks as the parallelism of its latest one.
  bool is_full(std::string_view asker) const { return size_ != 0 && is_queue_full(asker); }
  // From now on, the records that wait for ordered asks do not run, but are left to the shard's next owner.
  void leave_records() { leaves_records_ = true; }
  bool leaves_records() const { return leaves_records_ && parallelism_ != 0; }
  // From now on, the asks that records have caused end without `on_reply`, since those records are read
  // again.
  void cut_off() { is_cut_off_ = true; }
  bool is_cut_off() const { return is_cut_off_; }
  // The number of asks whose record is from this partition. It takes linear time.
  std::size_t count_from(std::string_view topic, Partition partition) const;
  // Visits the ids of the entities that have asks.
  void for_each_asker(const std::function<void(std::string_view)>& visit) const;

  // These two functions append an ask to its asker's queue. `record` may be null, and `stored_record` (see
  // StoredRecord) may be empty.
  AskPlace add(std::string_view asker, std::uint32_t parallelism, const shoal_record* record);
  AskPlace add(std::string_view asker, std::uint32_t parallelism, std::string_view stored_record);

  // Whether all earlier asks of the same asker have ended.
  bool is_first(AskPlace place) const { return at(place).queue->second.first == place; }
  // Returns the ask's encoded Kafka record. The view is valid until the ask ends or gets its reply.
  std::string_view record_of(AskPlace place) const {
    return std::string_view(at(place).bytes).substr(0, at(place).record_size);
  }
  // Copies a reply that has to wait for earlier ones. Requires: `!is_first(reply.place)`.
  void keep(const AskReply& reply);
  // Removes an ask whose `on_reply` has run. Requires: `is_first(place)`.
  void end(AskPlace place);

  // Whether a kept reply has become the first of its queue.
  bool has_ready() const { return !ready_.empty(); }
  // Returns such a reply, only once, and without its record. The views are valid until the ask ends.
  // Requires: `has_ready()`.
  AskReply take_ready();
  // Visits the kept replies that `take_ready` has not returned.
  void for_each_kept(const std::function<void(const AskReply&)>& visit) const;

  void clear();

 private:
  struct Queue {
    AskPlace first{};
    AskPlace last{};
    std::uint32_t size = 0;
    std::uint32_t parallelism = 0;
  };
  struct IdHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view id) const { return std::hash<std::string_view>()(id); }
  };
  using Queues = std::unordered_map<std::string, Queue, IdHash, std::equal_to<>>;

  struct Entry {
    Queues::value_type* queue = nullptr;
    AskPlace next{};  // the next entry of the queue, or of the free list
    // The encoded record, followed by the continuation's payload and the body of a kept reply.
    std::string bytes;
    std::size_t record_size = 0;
    std::optional<AskReply> kept;  // only the sizes of its views are valid
  };

  Entry& at(AskPlace place) { return entries_[place.value - 1]; }
  const Entry& at(AskPlace place) const { return entries_[place.value - 1]; }
  bool is_queue_full(std::string_view asker) const;
  Queues::value_type& queue_of(std::string_view asker);
  AskPlace append(std::string_view asker, std::uint32_t parallelism);
  void count_record(Entry& entry);
  static AskReply reply_of(const Entry& entry);

  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
  std::uint32_t parallelism_ = 0;
  AskPlace free_{};
  bool leaves_records_ = false;
  bool is_cut_off_ = false;
  std::size_t& lane_bytes_;
  std::deque<Entry> entries_;  // they never move, because a turn reads one entry while it adds others
  Queues queues_;              // no queue is empty
  std::vector<Queues::node_type> spare_queues_;
  std::deque<AskPlace> ready_;
};

}  // namespace shoal::engine
