#pragma once
// ReplayHolds counts the unacknowledged emits, reliable tells and asks of dead letters that shards without a
// log have replayed. It does for such a letter what an OffsetLedger does for a Kafka record.
//
// The object does no I/O. One lane owns and uses it.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "host/engine/messages/output_tag.hpp"

namespace shoal::engine {

class ReplayHolds {
 public:
  enum class End : std::uint8_t { acknowledged, rejected };
  using Done = std::function<void(End)>;

  // Returns the tag for a letter's outputs. It has no origin, and is never 0.
  std::uint64_t next_tag() {
    last_ticket_ = last_ticket_ % (kept_tell_bit - 1) + 1;
    return tag_of(0, last_ticket_);
  }
  bool is_full() const { return letters_.size() >= letters_max; }

  // Adds the holds of one of the letter's turns. `done` is empty unless that turn is the last.
  void add(std::uint64_t tag, std::uint32_t holds, Done done) {
    Held& held = letters_[ticket_of(tag)];
    held.done = std::move(done);
    ++held.count;
    release(tag, holds);
  }
  // Replaces one hold with `more` new ones. Like `reject`, it ignores a tag that is not a letter's.
  void release(std::uint64_t tag, std::uint32_t more = 0) {
    const auto found = find(tag);
    if (found == letters_.end()) return;
    Held& held = found->second;
    held.count = held.count + more - 1;
    held.idle_ticks = 0;
    if (held.count > 0 || (!held.done && held.end == End::rejected)) return;
    if (held.done) held.done(held.end);
    letters_.erase(found);
  }
  // Releases a hold whose emit Kafka has rejected. Returns whether the tag is a letter's.
  bool reject(std::uint64_t tag) {
    const auto found = find(tag);
    if (found == letters_.end()) return false;
    found->second.end = End::rejected;
    release(tag);
    return true;
  }
  // Gives up on letters whose outputs are never acknowledged, for example because their shard has closed.
  void tick() {
    for (auto& [ticket, held] : letters_) ++held.idle_ticks;
    std::erase_if(letters_, [](const auto& one) { return one.second.idle_ticks > idle_ticks_max; });
  }

 private:
  static constexpr std::size_t letters_max = 4'096;
  static constexpr std::uint32_t idle_ticks_max = 3'000;  // five minutes

  struct Held {
    std::uint32_t count = 0;
    std::uint32_t idle_ticks = 0;
    End end = End::acknowledged;
    Done done;
  };
  using Letters = std::map<std::uint64_t, Held>;

  Letters::iterator find(std::uint64_t tag) {
    return origin_number_of(tag) == 0 ? letters_.find(ticket_of(tag)) : letters_.end();
  }

  Letters letters_;
  std::uint64_t last_ticket_ = 0;
};

}  // namespace shoal::engine
