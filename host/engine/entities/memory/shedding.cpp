#include "host/engine/entities/memory/shedding.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

void Shedding::count(std::vector<Shard*> shards, std::uint32_t now_tick, OnCensus done) {
  *this = {};
  shards_ = std::move(shards);
  command_.now_tick = now_tick;
  on_census_ = std::move(done);
}

void Shedding::shed(std::vector<Shard*> shards, const ShedCommand& command, Shed done) {
  *this = {};
  shards_ = std::move(shards);
  command_ = command;
  on_shed_ = std::move(done);
}

void Shedding::step(Turn& turn, const LaneClock& clock) {
  if (on_census_) count_step();
  if (on_shed_) shed_step(turn, clock);
}

void Shedding::forget(const Shard& shard) {
  const auto at = std::find(shards_.begin(), shards_.end(), &shard);
  if (at == shards_.end()) return;
  const auto number = static_cast<std::size_t>(at - shards_.begin());
  if (number == next_shard_) next_block_ = 0;
  if (number < next_shard_) --next_shard_;
  shards_.erase(at);
}

const IdleSweep* Shedding::at_hand() {
  while (next_shard_ < shards_.size()) {
    const IdleSweep* idle = shards_[next_shard_]->passivation().shed_candidates();
    if (next_block_ < idle->block_count()) return idle;
    ++next_shard_;
    next_block_ = 0;
  }
  return nullptr;
}

void Shedding::count_step() {
  for (std::uint32_t i = 0; i < scanned_at_once; ++i) {
    const IdleSweep* idle = at_hand();
    if (idle == nullptr) {
      for (const Shard* shard : shards_) candidates_.reusable_bytes += shard->passivation().reusable_bytes();
      return std::exchange(on_census_, {})(candidates_);
    }
    if (const auto ticks = idle->idle_ticks(next_block_++, command_.now_tick)) candidates_.idle.add(*ticks);
  }
}

bool Shedding::takes(std::uint32_t idle_ticks) {
  if (idle_ticks >= command_.all_from_ticks) return true;
  if (idle_ticks < command_.some_from_ticks || command_.some_max == 0) return false;
  --command_.some_max;
  return true;
}

// Scans no more blocks than a census step, and passivates far fewer.
void Shedding::shed_step(Turn& turn, const LaneClock& clock) {
  const std::int64_t until_ns = clock.steady_ns() + step_ns_max;
  std::uint32_t count = 0;
  for (std::uint32_t i = 0; i < scanned_at_once && count < shed_at_once; ++i) {
    const IdleSweep* idle = at_hand();
    if (idle == nullptr) return std::exchange(on_shed_, {})(shed_);
    const std::uint32_t block = next_block_++;
    const auto ticks = idle->idle_ticks(block, command_.now_tick);
    if (!ticks || !takes(*ticks)) continue;
    Shard& shard = *shards_[next_shard_];
    if (!shard.passivation().shed(turn, block)) continue;
    ++shed_[shard.type_number()];
    ++count;
    if (clock.steady_ns() >= until_ns) return;
  }
}

}  // namespace shoal::engine
