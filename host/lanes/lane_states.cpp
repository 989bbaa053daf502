// The state store of a lane's durable shards: what came of what they asked for, and when nothing more is
// begun for want of room.

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/lanes/lane.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t backlog_bytes_max = 64 * 1024 * 1024;

}  // namespace

// So many states wait to be written that no turn is begun after which more may leave memory. Nobody waits for
// a store that cannot be written, as long as there is memory.
bool Lane::store_is_full() const {
  const std::size_t bytes_max =
      is_store_behind_ ? std::max(unwritten_bytes_max_, backlog_bytes_max) : backlog_bytes_max;
  return surroundings_.store_backlog >= bytes_max;
}

Shard* Lane::shard_in_store(const journal::StoreShard& of) const {
  Shard* shard = shards_.find(of.shard);
  return shard == nullptr || shard->journal()->ownership() != of.ownership ? nullptr : shard;
}

void Lane::store_opened(const journal::StoreOpened& outcome) {
  Shard* shard = shard_in_store(outcome.of);
  if (shard == nullptr) return;
  if (!outcome.dropped.empty()) {
    counters_.store_rebuilds.fetch_add(1, std::memory_order_relaxed);
    spdlog::warn("type {} shard {}: what the state store has of it is made again from its log: {}",
                 shard->type().name, outcome.of.shard.shard.value, outcome.dropped);
  }
  shard->states().store_opened(outcome.mark);
}

void Lane::states_written(const journal::StatesWritten& outcome) {
  if (Shard* shard = shard_in_store(outcome.of)) shard->states().written(outcome.number);
  give_chunks_back();
}

void Lane::states_read(const journal::StatesRead& outcome) {
  Shard* shard = shard_in_store(outcome.of);
  if (shard == nullptr) return;
  const bool was_open = shard->is_open();
  shard->states_fetched(turn_, outcome);
  if (!was_open && shard->journal()->is_recovering()) open(*shard);
}

void Lane::states_walked(const journal::StatesWalked& outcome) {
  if (Shard* shard = shard_in_store(outcome.of)) shard->checkpoint().states_walked(outcome);
}

void Lane::store_closed(const journal::StoreClosed& outcome) {
  if (const Shard* shard = shards_.find(outcome.of.shard)) shards_.durable(*shard).is_store_closed = true;
}

// The log has everything that the store had.
void Lane::store_failed(const journal::StoreFailed& outcome) {
  Shard* shard = shard_in_store(outcome.of);
  if (shard == nullptr) return;
  counters_.store_rebuilds.fetch_add(1, std::memory_order_relaxed);
  spdlog::error("type {} shard {}: what the state store has of it is made again from its log: {}",
                shard->type().name, outcome.of.shard.shard.value, outcome.message);
  recreate(*shard);
}

void Lane::store_stuck(const std::string& message) {
  surroundings_.is_store_stuck = is_store_behind_ = true;
  counters_.store_stuck.store(1, std::memory_order_relaxed);
  spdlog::error("lane {}: entities go on without the state store, which is tried again: {}",
                options_.index.value, message);
}

void Lane::store_goes_on() {
  surroundings_.is_store_stuck = false;
  counters_.store_stuck.store(0, std::memory_order_relaxed);
  spdlog::info("lane {}: the state store is written again", options_.index.value);
}

void Lane::write_states() {
  if (store_ == nullptr) return;
  if (!surroundings_.is_store_stuck && surroundings_.store_backlog < backlog_bytes_max)
    is_store_behind_ = false;
  for (const auto& [key, durable] : shards_.durable()) durable.shard->write_states();
  give_chunks_back();
}

void Lane::give_chunks_back() {
  if (chunks_.empty() || store_is_full()) return;
  for (const journal::ReadChunk& chunk : std::exchange(chunks_, {})) log_->give_back(chunk);
}

}  // namespace shoal::lanes
