#include "host/engine/context/type_rollout.hpp"

#include <utility>

namespace shoal::engine {

namespace {

void add_to(RolloutProgress::Generation& sum, const RolloutProgress::Generation& part) {
  sum.entities += part.entities;
  sum.turns += part.turns;
  sum.failed_turns += part.failed_turns;
}

}  // namespace

std::shared_ptr<const modules::Rollout> TypeRollout::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

std::shared_ptr<const modules::KnownType> TypeRollout::known() const {
  const std::lock_guard lock(mutex_);
  return known_;
}

std::uint64_t TypeRollout::number() const {
  const std::lock_guard lock(mutex_);
  return number_;
}

RolloutProgress TypeRollout::progress() const {
  RolloutProgress sum;
  sum.is_applied = true;
  const std::lock_guard lock(mutex_);
  for (const auto& [number, part] : lanes_) {
    if (number != number_) {
      sum.is_applied = false;
      continue;
    }
    add_to(sum.old_type, part.old_type);
    add_to(sum.new_type, part.new_type);
    sum.evidence.add(part.evidence);
    sum.switching_shards += part.switching_shards;
    sum.finished_shards.insert(sum.finished_shards.end(), part.finished_shards.begin(),
                               part.finished_shards.end());
    sum.stuck_count += part.stuck_count;
    sum.add_stuck(part.stuck);
  }
  return sum;
}

void TypeRollout::set(std::shared_ptr<const modules::Rollout> rollout,
                      std::shared_ptr<const modules::KnownType> known) {
  const std::lock_guard lock(mutex_);
  current_.swap(rollout);
  known_ = std::move(known);
  ++number_;
}

void TypeRollout::show(LaneIndex lane, std::uint64_t number, RolloutProgress progress) {
  const std::lock_guard lock(mutex_);
  lanes_[lane.value] = {number, std::move(progress)};
}

}  // namespace shoal::engine
