#pragma once
// TellHolds tracks the kept tells that a lane's shards without a log have taken, but cannot acknowledge yet.
// Such a tell has one hold until its last turn has ended, and one for each unacknowledged emit and reliable
// tell of its turns. The mailboxes, the producer's queue and the tell windows bound the number of entries.
//
// The object does no I/O. One lane owns and uses it.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_map>
#include <utility>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/output_tag.hpp"
#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/shard_tables/tell_failures.hpp"

namespace shoal::engine {

class Shard;

class TellHolds {
 public:
  struct Held {
    Shard* shard = nullptr;
    TellMark mark;
    std::uint32_t count = 1;
    std::optional<TellFailure> failure{};
    std::optional<std::int64_t> rejected_ns{};  // when Kafka first rejected one of its emits
  };
  // An emit that Kafka has rejected. It keeps its hold.
  struct Retry {
    std::uint64_t tag = 0;
    std::int64_t due_ns = 0;
    RefusedEmits::Refused refused;
  };

  // Returns a tag for a tell's outputs that no entry has.
  std::uint32_t next_tag() {
    do {
      last_tag_ = static_cast<std::uint32_t>(kept_tell_bit | (last_tag_ + 1) % kept_tell_bit);
    } while (held_.contains(last_tag_));
    return last_tag_;
  }
  // Returns the tell's entry, which begins with the hold for its turn.
  Held& add(std::uint64_t tag, Shard& shard, const TellMark& mark) {
    return held_.try_emplace(ticket_of(tag), Held{&shard, mark}).first->second;
  }
  // Returns null if the tell has no entry, or its shard has closed.
  Held* find(std::uint64_t tag) {
    const auto found = held_.find(ticket_of(tag));
    return found == held_.end() ? nullptr : &found->second;
  }
  void erase(std::uint64_t tag) { held_.erase(ticket_of(tag)); }
  // Called when the shard closes. Its senders retransmit these tells.
  void forget(const Shard& shard) {
    std::erase_if(held_, [&shard](const auto& one) { return one.second.shard == &shard; });
  }

  // Requires: the retry is not due before the earlier ones.
  void add_retry(Retry retry) {
    retry_bytes_ += bytes_of(retry.refused.emit);
    retries_.push_back(std::move(retry));
  }
  const std::deque<Retry>& retries() const { return retries_; }
  void pop_retry() {
    retry_bytes_ -= bytes_of(retries_.front().refused.emit);
    retries_.pop_front();
  }
  // Whether so many emits await a retry that the lane takes no more kept tells.
  bool is_full() const { return retry_bytes_ >= retry_bytes_max; }

 private:
  static constexpr std::size_t retry_bytes_max = 8 * 1024 * 1024;

  std::deque<Retry> retries_;
  std::size_t retry_bytes_ = 0;
  std::unordered_map<std::uint64_t, Held> held_;  // by ticket
  std::uint32_t last_tag_ = 0;
};

}  // namespace shoal::engine
