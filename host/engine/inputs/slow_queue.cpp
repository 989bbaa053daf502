#include "host/engine/inputs/slow_queue.hpp"

#include <utility>

namespace shoal::engine {

namespace {

constexpr std::uint32_t slow_turns_to_defer = 2;
constexpr std::size_t slow_entities_max = 1'024;

}  // namespace

void SlowQueue::note_slow_turn(const Envelope& message) {
  if (slow_turns_.size() >= slow_entities_max) forget_turns();
  ++slow_turns_[key_of(message)];
  is_active_ = true;
}

void SlowQueue::hold(TypeNumber type, std::uint64_t id_hash) {
  held_.insert(key_of(type, id_hash));
  is_active_ = true;
}

bool SlowQueue::has_to_wait(const Envelope& envelope) const {
  if (!envelope.is_message()) return shards_.contains(shard_key_of(envelope));
  if (envelope.has_tell_mark()) {
    const auto shard = shards_.find(shard_key_of(envelope));
    if (shard != shards_.end() && shard->second.reliable_tells > 0) return true;
  }
  const std::uint64_t key = key_of(envelope);
  const auto slow = slow_turns_.find(key);
  return queued_.contains(key) || held_.contains(key) ||
         (slow != slow_turns_.end() && slow->second >= slow_turns_to_defer);
}

bool SlowQueue::add_if_slow(const Envelope& envelope) {
  is_active_ = !empty() || !slow_turns_.empty() || is_held();
  if (!has_to_wait(envelope)) return false;
  OfShard& shard = shards_[shard_key_of(envelope)];
  shard.envelopes.emplace_back().add(envelope);
  if (envelope.has_tell_mark()) ++shard.reliable_tells;
  ++queued_[key_of(envelope)];
  bytes_ += envelope.size();
  is_full_ = is_full_ || bytes_ >= bytes_max;
  return true;
}

EnvelopeBuffer SlowQueue::take() {
  auto next = shards_.upper_bound(last_taken_);
  if (next == shards_.end()) next = shards_.begin();
  last_taken_ = next->first;
  return take_from(next);
}

void SlowQueue::take_all(const ShardKey& shard, EnvelopeBuffer& to) {
  while (shards_.contains(shard)) to.add(take_from(shards_.find(shard)).at(0));
}

EnvelopeBuffer SlowQueue::take_from(Shards::iterator shard) {
  EnvelopeBuffer taken = std::move(shard->second.envelopes.front());
  shard->second.envelopes.pop_front();
  const Envelope& envelope = taken.at(0);
  if (envelope.has_tell_mark()) --shard->second.reliable_tells;
  if (shard->second.envelopes.empty()) shards_.erase(shard);
  if (--queued_[key_of(envelope)] == 0) queued_.erase(key_of(envelope));
  bytes_ -= envelope.size();
  is_full_ = is_full_ && !empty();
  return taken;
}

}  // namespace shoal::engine
