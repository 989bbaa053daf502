#include "host/engine/entities/blocking/blocking_turn.hpp"

#include <vector>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/last_turn.hpp"
#include "host/modules/bounded_writer.hpp"

namespace shoal::engine {

namespace {

Turn::Options with_buffers(Turn::Options options, Outbox& records, OutgoingMessages& outgoing) {
  options.outbox = &records;
  options.outgoing = &outgoing;
  return options;
}

}  // namespace

Result<std::string> describe_slot(const modules::EntityType& type, const void* slot) {
  if (!type.behaviour.describes()) {
    return error(ErrorCode::refused, "type {} does not describe its state: add a `describe` function to it",
                 type.name);
  }
  modules::BoundedWriter text(description_bytes_max);
  const shoal_status status = type.behaviour.describe(slot, text.abi());
  if (status == SHOAL_STATUS_TOO_LARGE) {
    return error(
        ErrorCode::failed,
        "the state's JSON exceeds {} MiB, so it cannot be shown or patched: ask the entity for a part of it",
        description_bytes_max >> 20);
  }
  if (status != SHOAL_STATUS_OK) {
    return error(ErrorCode::failed, "the `describe` function of type {} failed in module {}", type.name,
                 type.module_id);
  }
  return std::string(text.text());
}

BlockingTurn::BlockingTurn(Turn::Options options) : turn(with_buffers(options, records, outgoing)) {}

void BlockingTurn::run(std::int64_t wall_clock_ns, std::int64_t steady_ns, TurnWatch& watch) {
  if (on_described) {
    description = describe_slot(*type, slot);
    return;
  }
  if (!items.empty()) return run_batch(wall_clock_ns, steady_ns);
  turn.begin_batch(wall_clock_ns, steady_ns);
  run_calls(steady_ns, watch);
  effect_bytes = records.bytes() + outgoing.bytes();
}

void BlockingTurn::run_calls(std::int64_t steady_ns, TurnWatch& watch) {
  if (switches_to.type != nullptr) {
    std::vector<std::uint8_t> buffer;
    const Result<void> made = transfer_object(turn, {type, slot}, switches_to, without_state, buffer);
    if (!made) switch_failure = made.error().message;
    return;
  }
  if (edit.run) {
    is_edited = edit.run(turn, slot, constructs ? nullptr : slot);
    return;
  }
  if (is_unhandled) {
    end = BlockingEnd::unhandled;
    return;
  }
  if (!call) return last_turn(last_reason, watch);
  if (deadline_ns != 0 && steady_ns >= deadline_ns) {
    end = BlockingEnd::too_late;
    return;
  }
  if (constructs) {
    const shoal_phase phase = turn.abi()->phase;
    turn.enter(SHOAL_PHASE_CONSTRUCT);
    status = type->behaviour.construct(slot, turn.abi());
    if (status != SHOAL_STATUS_OK) {
      turn.roll_back();
      end = BlockingEnd::construct_failed;
      return;
    }
    turn.enter(phase);
  }
  call_start_ns = engine::steady_ns();
  status = turn.outcome(call(*type, slot, turn.abi()));
  call_end_ns = engine::steady_ns();
  if (status != SHOAL_STATUS_OK) {
    turn.roll_back();
    if (status == SHOAL_STATUS_UNDECODABLE && !input) status = SHOAL_STATUS_FAILED;
    // An undecodable body never reached the behaviour: the entity is as it was before.
    const bool is_intact =
        status == SHOAL_STATUS_UNDECODABLE || (status == SHOAL_STATUS_RETRY && !turn.is_delayed());
    if (!is_intact || constructs) type->behaviour.destroy(slot);
    return;
  }
  const shoal_stop_reason reason = turn.changes().stop_reason;
  if (reason != 0 && rule.of(reason) == Leaving::ends) last_turn(rule.reason_of_end(reason), watch);
}

// Each item is charged an equal share of the call's duration.
void BlockingTurn::run_batch(std::int64_t wall_clock_ns, std::int64_t steady_ns) {
  std::vector<BlockingTurn*> taken;
  std::vector<shoal_batch_item> arguments;
  for (const auto& item : items) {
    item->turn.begin_batch(wall_clock_ns, steady_ns);
    if (item->deadline_ns != 0 && steady_ns >= item->deadline_ns) item->end = BlockingEnd::too_late;
    if (item->end != BlockingEnd::ran) continue;
    taken.push_back(item.get());
    arguments.push_back({item->turn.abi(), item->body, SHOAL_STATUS_OK, 0});
  }
  if (taken.empty()) return;
  Turn& first = taken.front()->turn;
  status =
      type->behaviour.receive_batch(type->find_message(*first.input().message_number())->index, arguments);
  const std::int64_t share_ns = (engine::steady_ns() - steady_ns) / std::ssize(taken);
  if (items.size() == 1) status = first.outcome(status);
  if (status != SHOAL_STATUS_OK) turn.set_error(first.error());
  for (std::size_t i = 0; i < taken.size(); ++i) {
    BlockingTurn& item = *taken[i];
    item.call_start_ns = steady_ns;
    item.call_end_ns = steady_ns + share_ns;
    item.status = status;
    if (status == SHOAL_STATUS_OK && arguments[i].status != SHOAL_STATUS_OK)
      item.status = SHOAL_STATUS_UNDECODABLE;
    item.effect_bytes = item.records.bytes() + item.outgoing.bytes();
    if (item.status != SHOAL_STATUS_OK) item.turn.roll_back();
  }
}

void BlockingTurn::clear() {
  catalogue.reset();
  replicas.reset();
  constructs = false;
  call = nullptr;
  rule = {};
  last_reason = 0;
  input.reset();
  deadline_ns = 0;
  on_described = nullptr;
  edit = {};
  is_unhandled = false;
  switches_to = {};
  capture.reset();
  switch_failure.clear();
  end = BlockingEnd::ran;
  status = SHOAL_STATUS_OK;
  left = false;
  description.reset();
  effect_bytes = 0;
}

void BlockingTurn::last_turn(shoal_stop_reason reason, TurnWatch& watch) {
  if (reason != 0) run_last_turn(*type, slot, turn, reason, watch, call ? nullptr : capture.get());
  type->behaviour.destroy(slot);
  left = true;
}

}  // namespace shoal::engine
