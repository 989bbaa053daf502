#include "tests/sim/sharding/ailments.hpp"

namespace shoal::sim::shards {

sharding::Waits Symptoms::of(const Ailments& ailments, const RunningShards& shards, std::int64_t now_ms) {
  using sharding::Stall;
  auto before = std::exchange(since_ms_, {});
  const auto lasted_ms = [&](Stall stall, std::optional<ShardKey> of_shard) {
    return now_ms - since_ms_.insert(*before.try_emplace({stall, of_shard}, now_ms).first).first->second;
  };
  sharding::Waits waits;
  has_pool_ = has_pool_ || ailments.calls_hang;
  if (ailments.journal_is_silent) waits.journal_ms = lasted_ms(Stall::journal, std::nullopt);
  if (ailments.source_is_silent) waits.source_ms = lasted_ms(Stall::source, std::nullopt);
  for (const auto& [key, shard] : shards) {
    const Stall stall = ailments.hanging == key ? Stall::own : ailments.shards_wait_for;
    if (stall != Stall::none) waits.shards[key] = {stall, lasted_ms(stall, key)};
    if (ailments.calls_hang && key.type.value == 0)
      waits.oldest_turns_ms[key] = now_ms - lasted_ms(Stall::pool, key);
    else if (has_pool_ && key.type.value == 0)
      waits.oldest_turns_ms[key] = sharding::never_ms;
    if (stall == Stall::own) waits.lane_ms = waits.shards[key].for_ms;
  }
  return waits;
}

}  // namespace shoal::sim::shards
