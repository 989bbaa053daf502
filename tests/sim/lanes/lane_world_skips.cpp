// The operator and the invariants of runs in which the sink always rejects some emits, and the dead-letter
// topic some of their letters.
#include "host/features/repair/lane/skip_run.hpp"
#include "tests/sim/lanes/lane_host.hpp"
#include "tests/sim/lanes/lane_world.hpp"

namespace shoal::sim {

void LaneWorld::begin_skips() {
  if (!plan_.is_exactly_once) oracle_.let_emits_overtake();
  topics_.is_invalid = [this](const SunkRecord& record) {
    if (record.reason) return false;
    const std::size_t kind = std::hash<std::string>()(record.value) % 12;
    if (record.is_skipped && kind > 1) oracle_.breach("a valid emit was skipped: " + record.id);
    if (kind > (record.is_skipped ? 0U : 1U)) return false;
    const std::size_t log_end = record.id.rfind('/', record.id.rfind('/') - 1);
    if (std::stoul(record.id.substr(log_end + 1)) <= skipped_earlier_[record.id.substr(0, log_end)])
      oracle_.breach("a skipped emit blocks again: " + record.id);
    return true;
  };
}

// The operator repeats each request, at any host, until it is confirmed.
void LaneWorld::step_skips() {
  if (hosts_.empty() || !chance_.once_in(20)) return;
  Host& host = *hosts_[chance_.below(hosts_.size())];
  if (!host.has_lane()) return;
  const engine::TypeNumber type = types_[chance_.below(lane_types.size())]->number;
  const ShardId number{static_cast<std::uint32_t>(chance_.below(lane_shards))};
  host.run_on_lane([this, &host, type, number](engine::Lane& lane) {
    constexpr auto emits = engine::BlockageName::Kind::emits;
    const engine::Shard* shard = lane.find_shard(type, number);
    if (shard == nullptr || !shard->is_open() || host.is_dead()) return;
    const std::string log(shard->journal()->emits().log_name());
    for (const engine::Blockage& one : lane.part<engine::SkipRun>().find(type, engine::BlockageSearch::all)) {
      if (one.name.kind == emits && one.name.shard == number) skipping_.try_emplace(log, one.name.number);
    }
    if (!skipping_.contains(log)) return;
    const std::uint64_t through = skipping_.at(log);
    trace(host.number(), "skips " + log + " through " + std::to_string(through));
    lane.part<engine::SkipRun>().skip(type, {emits, number, through},
                                      [this, &host, log, through](const auto& progress) {
                                        if (!progress || progress->remaining > 0 || host.is_dead()) return;
                                        skips_ += skipping_.erase(log);
                                        skipped_[log] = std::max(skipped_[log], through);
                                      });
  });
}

void LaneWorld::read_retained_letters(Host& host) {
  oracle_.let_emits_overtake();
  host.run_on_lane([this](engine::Lane& lane) {
    for (const auto& type : types_) {
      lane.for_each_shard(type->number, [this](const engine::Shard& shard) {
        std::string previous;  // with exactly-once output, a turn emits its value twice
        for (const auto& [id, letter] : shard.journal()->emits().retained_letters()) {
          if (std::exchange(previous, *letter.record.value) != *letter.record.value)
            oracle_.sunk({*letter.record.headers.back().second, previous, "", {}});
        }
      });
    }
  });
}

}  // namespace shoal::sim
