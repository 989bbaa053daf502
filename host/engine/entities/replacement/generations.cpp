#include "host/engine/entities/replacement/generations.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "host/modules/stored_shapes.hpp"

namespace shoal::engine {

std::shared_ptr<const modules::KnownType> known_type_of(const modules::Rollout& rollout,
                                                        const modules::KnownType* former) {
  std::vector<modules::MessageType> messages = rollout.old_type->messages();
  if (rollout.new_type) {
    for (const modules::MessageType& message : rollout.new_type->messages()) {
      if (rollout.old_type->find_message(message.number) == nullptr) messages.push_back(message);
    }
  }
  if (rollout.second()) {
    for (modules::MessageType& message : messages) message.index = modules::MessageType::no_index;
  }
  std::vector<modules::MessageType> removed;
  if (former != nullptr) removed = former->all_messages();
  for (const std::string& name : rollout.removed_messages) removed.push_back({name});
  return std::make_shared<const modules::KnownType>(*rollout.old_type, messages, removed);
}

void Generations::follow(const modules::Rollout& rollout) {
  if (rollout.old_type && sides_[new_side()].type == rollout.old_type) old_side_ = new_side();
  if (sides_[old_side_].type != rollout.old_type) sides_[old_side_] = {rollout.old_type, {}};
  if (sides_[new_side()].type != rollout.second()) {
    ended_ = std::exchange(sides_[new_side()], {rollout.second(), {}}).usage;
    if (rollout.second())
      before_ = rollout.trial == modules::Rollout::Trial::of_new ? usage(old_side_) : Usage{};
  }
  are_two_ = rollout.second() != nullptr;
  has_fallback_ = rollout.fallback != nullptr;
  is_standby_ = has_fallback_ && !rollout.new_type;
  trial_side_.reset();
  if (rollout.trial != modules::Rollout::Trial::none)
    trial_side_ = rollout.trial == modules::Rollout::Trial::of_old ? old_side_ : new_side();
  is_switching_ = are_two_ && rollout.stage == modules::Rollout::Stage::switching;
  resets_ = rollout.on_stuck == modules::Rollout::OnStuck::reset;
  share_ = rollout.new_type ? rollout.share : 0;
  has_stand_ins_ = needs_stand_ins();
  ++attempt_;
  if (rollout.new_type) ++replacements_;
  if (rollout.old_type) known_ = known_type_of(rollout, known_.get());
}

bool Generations::needs_stand_ins() const {
  return are_two_ && (!is_final() || is_standby_) && !stand_ins_.empty() &&
         (*this)[new_side()].declares_readiness();
}

bool Generations::store_alike() const {
  const modules::EntityType& one = (*this)[0];
  const modules::EntityType& other = (*this)[1];
  return one.behaviour.state_version() == other.behaviour.state_version() && one.generation &&
         other.generation &&
         modules::have_same_shapes(one.name, one.generation->stored_shapes(),
                                   other.generation->stored_shapes());
}

bool Generations::are_ready() const {
  return modules::Rollout{shared(old_side_), shared(new_side()), is_switching_ ? share_ : 0}.is_ready();
}

// One hot entity can dominate a canary's sample, so each turn is paired with those of its own part of the
// ids.
void Generations::sample_turn(const Entity& entity, std::int64_t duration_ns) {
  const std::size_t percent = entity.hash() % modules::full_share;
  base::TurnTimes sample;
  sample.add(duration_ns);
  Usage& own = usage(entity.side());
  own.times.add(sample);
  std::uint16_t& recent = own.recent_logs[percent];
  recent =
      static_cast<std::uint16_t>(recent == 0 ? sample.log_sum : (3ULL * recent + sample.log_sum + 2) / 4);
  const Usage& other = are_two_ ? usage(other_side(entity.side())) : ended_;
  if (!is_on_trial(entity.side()) || other.times.count == 0) return;
  const std::uint64_t former = other.recent_logs[percent];
  own.former_times.add({1, former != 0 ? former : other.times.log_sum / other.times.count});
}

Evidence Generations::evidence() const {
  if (!trial_side_) return {};
  const Usage& own = sides_[*trial_side_].usage;
  const Usage& other = are_two_ ? sides_[other_side(*trial_side_)].usage : ended_;
  return {own.turns,
          own.regressions,
          own.unverified,
          other.turns - std::min(other.turns, before_.turns),
          other.failed_turns - std::min(other.failed_turns, before_.failed_turns),
          own.example,
          own.times,
          other.times.since(before_.times),
          own.former_times,
          {own.growth, other.growth.since(before_.growth), other.growth}};
}

const modules::EntityType& Generations::with_newest_state() const {
  const bool is_new =
      are_two_ && (*this)[new_side()].behaviour.state_version() > old_type().behaviour.state_version();
  return (*this)[is_new ? new_side() : old_side_];
}

}  // namespace shoal::engine
