#include "host/lanes/send/store_backlog.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace shoal::lanes {

void StoreBacklog::write() {
  if (ctx_.store == nullptr) return;
  if (!ctx_.shared_state.is_store_stuck &&
      ctx_.shared_state.store_backlog < ctx_.options.store_backlog_bytes_max)
    bytes_max_ = ctx_.options.store_backlog_bytes_max;
  for (const auto& [key, durable] : ctx_.shards.durable()) durable.shard->write_states();
  release_chunks();
}

void StoreBacklog::hold(const journal::ReadChunk& chunk) {
  write();
  chunks_.push_back(chunk);
}

void StoreBacklog::release_chunks() {
  if (chunks_.empty() || is_full()) return;
  for (const journal::ReadChunk& chunk : std::exchange(chunks_, {})) ctx_.log->give_back(chunk);
}

void StoreBacklog::store_stuck(const std::string& message) {
  ctx_.shared_state.is_store_stuck = true;
  bytes_max_ = std::max(unwritten_bytes_max_, ctx_.options.store_backlog_bytes_max);
  ctx_.counters.store_stuck.store(1, std::memory_order_relaxed);
  spdlog::error("lane {}: the state store cannot be written; keeping states in memory and retrying: {}",
                ctx_.options.index.value, message);
}

void StoreBacklog::store_goes_on() {
  ctx_.shared_state.is_store_stuck = false;
  ctx_.counters.store_stuck.store(0, std::memory_order_relaxed);
  spdlog::info("lane {}: the state store is writable again", ctx_.options.index.value);
}

}  // namespace shoal::lanes
