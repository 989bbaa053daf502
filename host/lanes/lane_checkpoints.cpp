// The checkpoints of a lane's durable shards: in steps, and for the sake of the log that the shards share.

#include <algorithm>

#include "host/lanes/lane.hpp"
#include "host/lanes/ledgers/log_keepers.hpp"

namespace shoal::lanes {

namespace {

// Of a shard, and of all together.
constexpr std::size_t shard_bytes_a_tick = 256 * 1024;
constexpr std::size_t lane_bytes_a_tick = 4 * 1024 * 1024;

}  // namespace

// A bit of the checkpoints that are under way. Requires: no batch is open.
void Lane::checkpoint() {
  write_states();
  if (log_ == nullptr || !log_->has_room() || store_is_full()) return;
  want_checkpoint();
  const auto busy = std::count_if(shards_.durable().begin(), shards_.durable().end(), [](const auto& entry) {
    const ShardJournal& journal = *entry.second.shard->journal();
    return journal.checkpoint().is_under_way() || journal.checkpoint().is_due();
  });
  const std::size_t share = lane_bytes_a_tick / std::max(static_cast<std::size_t>(busy), std::size_t{1});
  const std::int64_t now_ns = steady_ns();  // before, as in commit_batch
  std::uint64_t growing = 0;
  for (const auto& [key, durable] : shards_.durable()) {
    Shard* shard = durable.shard;
    if (!shard->is_open()) continue;
    shard->journal()->append_unlogged(now_ns);
    shard->checkpoint().write(std::min(share, shard_bytes_a_tick));
    if (shard->unrecovered().needs_whole_log()) ++growing;
  }
  counters_.shards_growing.store(growing, std::memory_order_relaxed);
  log_->commit();
  for (const auto& [key, durable] : shards_.durable()) {
    Shard* shard = durable.shard;
    if (shard->is_open()) shard->journal()->log_ownership().handed_over(now_ns);
  }
}

void Lane::make_checkpoint(const journal::LogShard& shard) {
  const Shard* found = shards_.find(shard);
  if (found != nullptr && found->is_open()) found->journal()->checkpoint().request();
}

// Of the shard for whose sake too much of the log stays.
void Lane::want_checkpoint() {
  LogKeepers keepers(options_.checkpoint_bytes);
  Shard* next = nullptr;
  for (const auto& [key, durable] : shards_.durable()) {
    Shard* shard = durable.shard;
    if (shard->is_open() && keepers.add(log_->kept_bytes(key), shard->journal()->checkpoint().bytes()))
      next = shard;
  }
  if (keepers.wants_checkpoint()) next->journal()->checkpoint().request();
}

}  // namespace shoal::lanes
