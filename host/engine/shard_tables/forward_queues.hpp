#pragma once
// ForwardQueues holds the forwarded records that a shard has accepted but not started, in one queue for each
// window that sends them (see ../forwarding.md). They are not acknowledged, so they need not survive a crash.
//
// When the queues are full, a record is refused if its sender's queue exceeds its share. The sender is asked
// to retransmit it once that queue has drained. The object does no I/O, and is owned by the shard. [lane]

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "host/engine/messages/envelope.hpp"

namespace shoal::engine {

inline constexpr std::size_t forward_queue_bytes_max = 8 * 1024 * 1024;

class ForwardQueues {
 public:
  // A double buffer, so that a queue in a steady state neither allocates nor moves its records.
  struct Queue {
    bool empty() const { return older.empty(); }
    std::size_t bytes() const { return older.bytes() - front_at + newer.bytes(); }
    const Envelope& front() const { return older.at(front_at); }
    // The records are at the byte offsets from `front_at` to `end`. Popping others does not move a record.
    std::size_t end() const { return older.bytes() + newer.bytes(); }
    const Envelope& at(std::size_t offset) const {
      return offset < older.bytes() ? older.at(offset) : newer.at(offset - older.bytes());
    }

    EnvelopeBuffer older;
    EnvelopeBuffer newer;
    std::size_t front_at = 0;
    bool lacks_records = false;                  // later records were refused or lost
    bool is_idle = false;                        // nothing was added since the last `free_idle`
    bool has_moved = false;                      // a record was popped since the last tick
    bool was_refused = false;                    // the first record has found its entity's mailbox full
    ForwardWait wait = ForwardWait::none;        // as of the last merge
    std::optional<std::uint64_t> awaited;        // the `forward_cause` of the partition for which it is gated
    std::optional<std::int64_t> gated_since_ns;  // set at a tick, if it is gated and has not moved
  };
  using Queues = std::map<std::pair<std::uint32_t, ShardId>, Queue>;  // by TellMark::source and sender

  bool empty() const { return bytes_ == 0; }
  Queues& all() { return queues_; }

  // Returns false if the record is refused.
  bool push(const Envelope& tell) {
    const TellMark mark = tell.tell_mark();
    Queue& queue = queues_[{mark.source, mark.peer_shard}];
    queue.lacks_records =
        bytes_ >= forward_queue_bytes_max && queue.bytes() > forward_queue_bytes_max / queues_.size();
    if (queue.lacks_records) return false;
    (queue.front_at == 0 && queue.newer.empty() ? queue.older : queue.newer).add(tell);
    queue.is_idle = false;
    bytes_ += tell.size();
    return true;
  }
  // Notes that the sender has to retransmit when its queue has drained. Returns false if it is empty already.
  bool postpone_request(const TellMark& mark) {
    Queue& queue = queues_[{mark.source, mark.peer_shard}];
    queue.lacks_records = !queue.empty();
    return queue.lacks_records;
  }
  void pop(Queue& queue) {
    bytes_ -= queue.front().size();
    queue.front_at += queue.front().size();
    queue.has_moved = true;
    if (queue.front_at < queue.older.bytes()) return;
    queue.older.clear();
    queue.front_at = 0;
    if (!queue.newer.empty()) std::swap(queue.older, queue.newer);
  }
  // Frees the queues that have been empty since the last call.
  void free_idle() {
    std::erase_if(queues_, [](const auto& entry) { return entry.second.is_idle; });
    for (auto& [sender, queue] : queues_) queue.is_idle = queue.empty();
  }
  void clear() {
    queues_.clear();
    bytes_ = 0;
  }

 private:
  Queues queues_;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::engine
