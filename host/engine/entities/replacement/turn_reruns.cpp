#include "host/engine/entities/replacement/turn_reruns.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/engine/entities/replacement/constructor_turn.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/modules/bounded_writer.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::engine {

namespace {

// Beyond the first 4 KiB of each state, a lane copies 40 MB a second for a type, in bursts of up to 40 MB.
constexpr std::size_t free_copy_bytes = 4 * 1024;
constexpr std::int64_t copy_ns_per_byte = 25;
constexpr std::int64_t copy_burst_ns = 1'000 * ns_per_ms;
constexpr std::size_t example_id_bytes_max = 128;

bool has_failed(shoal_status status) { return status != SHOAL_STATUS_OK && status != SHOAL_STATUS_RETRY; }

std::string cause_of(const Turn& turn, const modules::KnownType& type) {
  if (turn.ask_reply() != nullptr) return "a reply";
  if (const shoal_record* record = turn.abi()->record)
    return fmt::format("record {} of {}/{}", record->offset, to_view(record->topic), record->partition);
  if (turn.message() != nullptr) return "message " + type.message(turn.message()->message()).name;
  switch (turn.abi()->phase) {
    case SHOAL_PHASE_TIMER:
      return "a timer";
    case SHOAL_PHASE_RECEIVE_TIMEOUT:
      return "the receive timeout";
    case SHOAL_PHASE_REMINDER:
      return "a reminder";
    case SHOAL_PHASE_ALARM:
      return "an alarm";
    default:
      return "its start or stop";
  }
}

}  // namespace

// A worker that follows a replica needs its change messages, which a temporary object has not received.
bool TurnReruns::may_rerun(const Turn& turn, Side side) const {
  const Generations& generations = context_.generations();
  const std::string_view id = to_view(turn.abi()->entity_id);
  return generations.has_fallback() && generations.is_on_trial(side) &&
         can_fall_back(generations[side], generations.fallback()) && !context_.needs_stand_in(id) &&
         generations.fallback().is_ready() && !context_.policy.change_message &&
         !context_.guard().bars_fallback(id);
}

shoal_status TurnReruns::attempt(Turn& turn, Entity& entity, const TypedSlot& object,
                                 const Input& input) const {
  const shoal_status status = turn.outcome(input.call(*object.type, object.slot, turn.abi()));
  if (status != SHOAL_STATUS_OK || !context_.journal) return status;
  return context_.journal->turn_ended(turn, entity.id(), object.slot, ShardEntities::durable(entity),
                                      &context_.generations().usage(entity.side()).growth);
}

Handled TurnReruns::run(Turn& turn, Entity& entity, const Input& input) {
  const Generations& generations = context_.generations();
  const TypedSlot own{&context_.type_of(entity), ShardEntities::slot(entity)};
  if (context_.journal && generations.has_fallback() && generations.is_standby() &&
      !generations.is_on_trial(entity.side()))
    turn.durable()->log_state();
  if (!input.fallback_has_handler || !may_rerun(turn, entity.side()))
    return {&entity, attempt(turn, entity, own, input)};
  Before before = input.is_new ? Before::unknown : copy_in_advance(turn, entity);
  const shoal_status status = attempt(turn, entity, own, input);
  if (!has_failed(status)) return {&entity, status};
  if (before == Before::unknown) before = find_state(turn, entity, input, status);
  if (before != Before::unknown) return rerun(turn, entity, input, before, status);
  return {&entity, awaits_state_ ? shoal_status{SHOAL_STATUS_RETRY} : status};
}

// The log has a durable entity's state, but reading it is slow if many turns fail, and an entity that is
// stopping cannot wait for that.
TurnReruns::Before TurnReruns::copy_in_advance(const Turn& turn, Entity& entity) {
  Generations::Usage& usage = context_.generations().usage(entity.side());
  if (entities_.is_stopping(entity)) return copy_state(entity);
  if ((context_.journal && usage.regressions == 0) || turn.steady_now_ns() < usage.next_copy_ns)
    return Before::unknown;
  const Before before = copy_state(entity);
  if (buffer_.size() > free_copy_bytes) {
    usage.next_copy_ns = std::max(usage.next_copy_ns, turn.steady_now_ns() - copy_burst_ns) +
                         static_cast<std::int64_t>(buffer_.size() - free_copy_bytes) * copy_ns_per_byte;
  }
  return before;
}

TurnReruns::Before TurnReruns::copy_state(Entity& entity) {
  const modules::Behaviour& behaviour = context_.type_of(entity).behaviour;
  buffer_.clear();
  if (behaviour.save(ShardEntities::slot(entity), SIZE_MAX, buffer_) != SHOAL_STATUS_OK)
    return Before::unknown;
  before_.version = behaviour.state_version();
  before_.bytes.assign(reinterpret_cast<const char*>(buffer_.data()), buffer_.size());
  return Before::copied;
}

// A retry reloads a changed entity, so its next attempt has a new object.
TurnReruns::Before TurnReruns::find_state(const Turn& turn, Entity& entity, const Input& input,
                                          shoal_status status) {
  if (input.is_new) {
    if (activated_with_ == nullptr) return Before::empty;
    before_ = *activated_with_;
    return Before::copied;
  }
  if (status == SHOAL_STATUS_UNDECODABLE) return copy_state(entity);
  if (!context_.journal || entities_.is_stopping(entity)) return Before::unknown;
  awaits_state_ = snapshots_.is_changed(turn, entity);
  return awaits_state_ ? Before::unknown : copy_state(entity);
}

// An entity that is only read must not be stored merely because the fallback has another format.
shoal_status TurnReruns::attempt_on_fallback(Turn& turn, Entity& entity, const TypedSlot& object,
                                             const Input& input) const {
  if (!context_.journal) return attempt(turn, entity, object, input);
  context_.journal->enter(turn, object.slot);
  turn.durable()->log_state();
  DurableState& state = ShardEntities::durable(entity);
  const std::uint64_t own_hash = state.saved_hash;
  if (own_hash != 0) context_.journal->entity_activated(turn, object.slot, state);
  const shoal_status status = attempt(turn, entity, object, input);
  if (status != SHOAL_STATUS_OK) state.saved_hash = own_hash;
  return status;
}

// The failed object stays until the rerun has succeeded, so a failure on both is like any other.
Handled TurnReruns::rerun(Turn& turn, Entity& entity, const Input& input, Before before,
                          shoal_status status) {
  const std::string error = turn.error();
  turn.restart();
  ConstructorTurn aside(context_, turn, entity.id());
  context_.prepare(aside.get(), entity, nullptr);
  const TypedSlot object{&context_.generations().fallback(), entities_.begin_move(entity)};
  if (make_fallback(turn, aside.get(), object, input, before)) {
    const shoal_status again = attempt_on_fallback(turn, entity, object, input);
    if (again == SHOAL_STATUS_OK && !turn.dead_lettered()) count_regression(turn, error);
    if (!has_failed(again)) {
      Entity& back = hand_back(turn, aside.get(), entity, object, again);
      if (again == SHOAL_STATUS_OK && context_.journal)
        context_.journal->entity_activated(turn, ShardEntities::slot(back), ShardEntities::durable(back));
      return {&back, again};
    }
    // Input that only the generation on trial can decode has not reached the fallback's handler.
    fails_on_both_ = again != SHOAL_STATUS_UNDECODABLE || status == SHOAL_STATUS_UNDECODABLE;
    object.type->behaviour.destroy(object.slot);
  }
  entities_.cancel_move(entity);
  turn.restart();
  turn.entity().type = &context_.type_of(entity);
  turn.set_error(error);
  return {&entity, status};
}

// Returns false if the fallback cannot take the state. The effects of the constructor count only if this turn
// activates the entity.
bool TurnReruns::make_fallback(Turn& turn, Turn& aside, const TypedSlot& object, const Input& input,
                               Before before) const {
  Result<journal::ReadState> state = before_;
  if (before == Before::copied && before_.version > object.type->behaviour.state_version())
    state = convert_state(aside, *turn.entity().type, *object.type, before_);
  if (!state) return false;
  const modules::Behaviour& behaviour = object.type->behaviour;
  turn.entity().type = aside.entity().type = object.type;
  if (run_constructor(input.is_new ? turn : aside, object) != SHOAL_STATUS_OK) return false;
  if (before == Before::empty ||
      behaviour.load(object.slot, state.value().version, to_bytes(state.value().bytes)) == SHOAL_STATUS_OK)
    return true;
  behaviour.destroy(object.slot);
  return false;
}

// The entity stays on the fallback during a rollback, or if the generation on trial cannot take its state.
Entity& TurnReruns::hand_back(Turn& turn, Turn& aside, Entity& entity, const TypedSlot& object,
                              shoal_status status) {
  Generations& generations = context_.generations();
  const TypedSlot own{&context_.type_of(entity), ShardEntities::slot(entity)};
  turn.entity().type = own.type;
  own.type->behaviour.destroy(own.slot);
  if (generations.side_of(entity.hash()) == entity.side()) {
    if (transfer_object(aside, object, own, WithoutState::fail, buffer_, Verify::save)) {
      entities_.cancel_move(entity);
      return entity;
    }
    switches_.note_stray();
  }
  turn.entity().type = object.type;
  if (status == SHOAL_STATUS_OK) generations.attribute_turn_to(entity.side());
  return switches_.finish_switch(aside, entity);
}

Handled TurnReruns::construct_again(Turn& turn, Entity& entity, shoal_status status) {
  const Side side = entity.side();
  if (!has_failed(status) || !may_rerun(turn, side)) return {&entity, status};
  if (context_.journal && snapshots_.adapt(turn, entity, other_side(side)) == side) return {&entity, status};
  const std::string error = turn.error();
  turn.restart();
  const TypedSlot object{&context_.generations().fallback(), entities_.begin_move(entity)};
  turn.entity().type = object.type;
  const shoal_status again = run_constructor(turn, object);
  if (again == SHOAL_STATUS_OK) {
    ++context_.generations().usage(side).turns;
    count_regression(turn, error);
    switches_.note_stray();
    return {&entities_.move(entity), again};
  }
  entities_.cancel_move(entity);
  turn.entity().type = &context_.type_of(entity);
  fails_on_both_ = has_failed(again);
  if (fails_on_both_) turn.set_error(error);
  return {&entity, again};
}

bool TurnReruns::admit_again(Turn& turn, Side side) const {
  Generations& generations = context_.generations();
  ++generations.usage(side).turns;
  shoal_status status = SHOAL_STATUS_FAILED;
  if (may_rerun(turn, side)) {
    const modules::Behaviour& fallback = generations.fallback().behaviour;
    const modules::BoundedWriter reason(Evidence::example_bytes_max);
    turn.entity().type = &generations.fallback();
    status = fallback.can_admit() ? fallback.admit(*turn.abi()->record, reason.abi())
                                  : shoal_status{SHOAL_STATUS_OK};
    turn.entity().type = &generations[side];
  } else if (generations.is_on_trial(side)) {
    count_unverified(turn);
  }
  if (status != SHOAL_STATUS_OK) {
    ++generations.usage(side).failed_turns;
    return false;
  }
  count_regression(turn, turn.error());
  turn.set_error({});
  return true;
}

// A loader gets a bad record again after each failure, so it is judged by its generation's readiness instead.
void TurnReruns::count_failure(const Turn& turn, Side side) {
  Generations& generations = context_.generations();
  ++generations.usage(side).failed_turns;
  const bool is_loader = context_.policy.has_local_workers() && context_.policy.change_message &&
                         generations[side].declares_readiness();
  if (!std::exchange(fails_on_both_, false) && generations.is_on_trial(side) && !is_loader)
    count_unverified(turn);
}

void TurnReruns::count_regression(const Turn& turn, std::string_view error) const {
  Generations::Usage& usage = context_.generations().usage_on_trial();
  ++usage.failed_turns;
  ++usage.regressions;
  usage.example = example_of(turn, error);
}

void TurnReruns::count_unverified(const Turn& turn) const {
  Generations::Usage& usage = context_.generations().usage_on_trial();
  ++usage.unverified;
  if (usage.regressions == 0) usage.example = example_of(turn, turn.error());
}

std::string TurnReruns::example_of(const Turn& turn, std::string_view error) const {
  const std::string text =
      fmt::format("type {}, entity {}, {}: {}", context_.type->name,
                  detail::utf8_prefix(to_view(turn.abi()->entity_id), example_id_bytes_max),
                  cause_of(turn, context_.generations().known()), error);
  return std::string(detail::utf8_prefix(text, Evidence::example_bytes_max));
}

}  // namespace shoal::engine
