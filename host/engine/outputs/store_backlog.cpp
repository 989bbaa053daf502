#include "host/engine/outputs/store_backlog.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

// A replay is under way for this long after its latest chunk.
constexpr std::int64_t replay_gap_ns_max = 200 * ns_per_ms;

}  // namespace

bool StoreBacklog::holds_replay() const {
  return ctx_.shared_state.are_rows_full ||
         (ctx_.shared_state.recovered_backlog >= ctx_.options.recovered_backlog_bytes_max &&
          bytes() >= bytes_max_);
}

bool StoreBacklog::postpones(const Shard& shard) const {
  return !shard.is_open() && ctx_.steady_ns() < postponed_until_ns_ &&
         2 * ctx_.shared_state.recovered_backlog < ctx_.options.recovered_backlog_bytes_max;
}

void StoreBacklog::write() {
  if (ctx_.store == nullptr) return;
  if (!ctx_.shared_state.is_store_stuck &&
      ctx_.shared_state.store_backlog < ctx_.options.store_backlog_bytes_max)
    bytes_max_ = ctx_.options.store_backlog_bytes_max;
  ctx_.shards.for_each_awake_durable([this](Shard& shard) {
    if (!postpones(shard)) shard.write_states();
  });
  release_chunks();
}

void StoreBacklog::written(Shard& shard, std::uint64_t number) {
  ++writes_;
  shard.states().written(number);
  if (shard.states().is_behind() && !postpones(shard)) shard.write_states();
}

void StoreBacklog::replayed(const journal::ReadChunk& chunk) {
  postponed_until_ns_ = ctx_.steady_ns() + replay_gap_ns_max;
  if (!holds_replay()) return ctx_.log->give_back(chunk);
  write();
  chunks_.push_back(chunk);
}

void StoreBacklog::release_chunks() {
  if (chunks_.empty() || holds_replay()) return;
  for (const journal::ReadChunk& chunk : std::exchange(chunks_, {})) ctx_.log->give_back(chunk);
}

void StoreBacklog::store_stuck(const std::string& message) {
  ctx_.shared_state.is_store_stuck = true;
  bytes_max_ = std::max(unwritten_bytes_max_, ctx_.options.store_backlog_bytes_max);
  ctx_.counters.store_stuck_cause.show(message);
  ctx_.counters.store_stuck.store(1, std::memory_order_relaxed);
  spdlog::error("lane {}: the state store cannot be written; keeping states in memory and retrying: {}",
                ctx_.options.index.value, message);
}

void StoreBacklog::store_goes_on() {
  ctx_.shared_state.is_store_stuck = false;
  ctx_.counters.store_stuck.store(0, std::memory_order_relaxed);
  spdlog::info("lane {}: the state store is writable again", ctx_.options.index.value);
}

}  // namespace shoal::engine
