#pragma once
// SlowQueue holds the messages for entities that have a backlog of slow turns, so that the messages for other
// entities can overtake them. The shards take turns, and each shard's queue is first in, first out.
//
// Three orders are preserved: that of an entity's messages, that of a shard's reliable tells, and that of a
// flush behind its shard's messages. Nothing is refused. Instead, the lane starts no further batch while the
// queue is full.
//
// One lane owns and uses the object. It allocates only after slow turns.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/remote/routes.hpp"

namespace shoal::engine {

class SlowQueue {
 public:
  static constexpr std::size_t bytes_max = 2 * 1024 * 1024;

  // These functions report how long the turn of a message took. An entity is slow after two slow turns in a
  // row, since a single one may only have been preempted.
  void note_slow_turn(const Envelope& message);
  void note_fast_turn(const Envelope& message) { slow_turns_.erase(key_of(message)); }
  // Call this when there is no backlog, or turns are no longer timed.
  void forget_turns() {
    if (!slow_turns_.empty()) slow_turns_.clear();
  }

  // Called for an entity whose mailbox has outlasted a time slice. Its new messages are queued here, where
  // they cannot overflow the mailbox, and the queue must not be run before `release`.
  void hold(TypeNumber type, std::uint64_t id_hash);
  void release() { held_.clear(); }
  bool is_held() const { return !held_.empty(); }

  // Queues a copy of a message or flush, unless it may run now. Returns true if it was queued.
  [[gnu::always_inline]] bool defer(const Envelope& envelope) { return is_active_ && add_if_slow(envelope); }
  // Removes the next envelope, and returns it in a buffer of its own. Requires: the queue is not empty.
  EnvelopeBuffer take();
  // Moves all of the shard's envelopes to the end of `to`.
  void take_all(const ShardKey& shard, EnvelopeBuffer& to);

  bool empty() const { return shards_.empty(); }
  // Whether the queue has reached `bytes_max` since it was last empty. A queue that could be refilled earlier
  // might never drain, even though its entities have become fast again.
  bool is_full() const { return is_full_; }

 private:
  struct OfShard {
    std::deque<EnvelopeBuffer> envelopes;
    std::size_t reliable_tells = 0;
  };
  using Shards = std::map<ShardKey, OfShard>;

  // Entities whose keys collide only wait for each other.
  static std::uint64_t key_of(TypeNumber type, std::uint64_t id_hash) { return id_hash ^ type.value; }
  static std::uint64_t key_of(const Envelope& message) { return key_of(message.type(), message.hash()); }
  bool has_to_wait(const Envelope& envelope) const;
  bool add_if_slow(const Envelope& envelope);
  EnvelopeBuffer take_from(Shards::iterator shard);

  bool is_active_ = false;  // if false, all containers are empty
  bool is_full_ = false;
  std::size_t bytes_ = 0;
  Shards shards_;
  ShardKey last_taken_;
  std::unordered_map<std::uint64_t, std::size_t> queued_;        // the number of envelopes, by entity
  std::unordered_map<std::uint64_t, std::uint32_t> slow_turns_;  // consecutive slow turns, by entity
  std::unordered_set<std::uint64_t> held_;
};

}  // namespace shoal::engine
