#include "tests/sim/lanes/event_time/time_reset.hpp"

#include <algorithm>

#include "host/engine/inputs/inspection.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "host/features/repair/lane/source_commands.hpp"

namespace shoal::sim::event_time {

void TimeReset::visit(engine::Lane& lane, const engine::ShardKey& key) {
  const auto is_confirmed = [](const auto& entry) { return entry.second->unconfirmed == 0; };
  if (has_ended()) return;
  if (attempts_.size() == shard_count_ && std::ranges::all_of(attempts_, is_confirmed)) {
    attempts_.clear();
    step_ = static_cast<Step>(static_cast<int>(step_) + 1);
    return run_.trace("the reset is at step {}", static_cast<int>(step_));
  }
  std::shared_ptr<Attempt>& attempt = attempts_[key];
  if (attempt && (attempt->unconfirmed == 0 || run_.now_ms < attempt->expires_ms)) return;
  attempt = std::make_shared<Attempt>(Attempt{run_.now_ms + 200});
  const Expect expect = [this, &attempt] {
    ++attempt->unconfirmed;
    return [attempt, obstacle = obstacle_](const Result<void>& done) {
      if (done) {
        --attempt->unconfirmed;
      } else {
        *obstacle = done.error().message;
      }
    };
  };
  const Result<void> taken = take_step(lane, key, expect);
  expect()(taken);
}

Result<void> TimeReset::take_step(engine::Lane& lane, const engine::ShardKey& key,
                                  const Expect& expect) const {
  const auto [type, shard] = key;
  const engine::SourceCommands& commands = lane.part<engine::SourceCommands>();
  if (step_ == Step::inspect || step_ == Step::seek) return seek(lane, key, expect);
  if (step_ == Step::begin) commands.set_epoch(type, {shard, 1}, expect());
  if (step_ == Step::finish) commands.set_epoch(type, {shard, 2}, expect());
  if (step_ == Step::drain || step_ == Step::drain_again) commands.confirm_drained(type, shard, expect());
  if (step_ == Step::flush && lane.find_shard(type, shard)->journal()->emits().awaits_reports())
    return error(ErrorCode::unavailable, "outputs are in flight");
  if (step_ != Step::erase) return success();
  SHOAL_TRY(ids, commands.begin_reset(type, shard));
  for (engine::TagRange tags{0, std::uint64_t{1} << 32}; tags.first < tags.end;) {
    tags.first =
        engine::for_each_id_with_rows(*lane.find_shard(type, shard), tags,
                                      [&ids](std::uint64_t, std::string_view id) { ids.emplace_back(id); });
  }
  SHOAL_TRYV(engine::check_store(*lane.find_shard(type, shard)));
  for (const std::string& id : ids)
    engine::erase_entity(lane.core().ctx, lane.core().outflow, lane.find_shard(type, shard), id, expect());
  commands.set_epoch(type, {shard, 1}, expect());  // only waits for a commit
  return success();
}

Result<void> TimeReset::seek(engine::Lane& lane, const engine::ShardKey& key, const Expect& expect) const {
  for (engine::SourceIndex source{0}; source.value < run_.plan.topics.size(); ++source.value) {
    const Topic& topic = run_.plan.topics[source.value];
    if (type_of(topic.stage) != key.first) continue;
    const std::vector<engine::PartitionState> states = lane.part<engine::SourceCommands>().inspect(source);
    for (auto at = key.second.value; at < topic.grown_count; at += stages.at(topic.stage).shard_count) {
      const Partition number{static_cast<std::int32_t>(at)};
      const auto state = std::ranges::find(states, number, &engine::PartitionState::partition);
      if (state == states.end()) return error(ErrorCode::unavailable, "a partition has not started");
      if (!state->unseekable.empty()) return error(ErrorCode::unavailable, state->unseekable);
      if (step_ == Step::seek)
        lane.part<engine::SourceCommands>().seek(source, topic.name, number, Offset{0}, expect());
    }
  }
  return success();
}

}  // namespace shoal::sim::event_time
