#include "host/engine/entities/monitoring/captured_calls.hpp"

#include <functional>
#include <utility>

#include "host/engine/turns/turn_capture.hpp"

namespace shoal::engine {

namespace {

void capture_cause(TurnCapture& capture, const Turn& turn, const MessageBody& body) {
  if (turn.abi()->record != nullptr) capture.set_record(*turn.abi()->record);
  if (const modules::MessageType* message = turn.entity().type->find_message(body.message))
    capture.set_body(message->name, body.bytes, message->codec);
}
void capture_cause(TurnCapture& capture, const Turn&, const AskReply& reply) { capture.set_reply(reply); }
void capture_cause(TurnCapture& capture, const Turn&, const ScheduledTurn& scheduled) {
  capture.set_scheduled(scheduled);
}

BlockingCall captured_call(TurnCapture& capture, Turn& turn, BlockingCall call) {
  return [&capture, &turn, call = std::move(call)](const modules::EntityType& type, void* slot,
                                                   const shoal_turn* abi) {
    return capture.run(turn, type, slot, [&] { return call(type, slot, abi); });
  };
}

}  // namespace

std::shared_ptr<TurnCapture> begin_capture(const ShardContext& context, const Turn& turn,
                                           const Entity& entity, const Envelope* message) {
  EntityWatches& watches = context.shared_state->watches;
  if (!watches.may_have(entity.hash())) return nullptr;
  return watches.begin(context.type->name, entity.id(), message, turn.steady_now_ns());
}

template <class Cause>
[[gnu::noinline]] Handled handle_watched(const ShardContext& context, TurnReruns& reruns, Turn& turn,
                                         Entity& entity, bool is_new, Cause cause) {
  const std::shared_ptr<TurnCapture> capture = begin_capture(context, turn, entity, turn.message());
  const auto call = call_of(cause);
  const Generations& generations = context.generations();
  TurnReruns::Input input{
      std::cref(call),
      generations.has_fallback() && missing_handler(generations.fallback(), cause) == nullptr, is_new};
  if (!capture) return reruns.run(turn, entity, input);
  capture_cause(*capture, turn, cause);
  input.call = captured_call(*capture, turn, std::cref(call));
  const Handled handled = reruns.run(turn, entity, input);
  capture->set_outcome(turn, handled.status);
  context.shared_state->watches.end(*capture);
  return handled;
}
template Handled handle_watched(const ShardContext&, TurnReruns&, Turn&, Entity&, bool, MessageBody);
template Handled handle_watched(const ShardContext&, TurnReruns&, Turn&, Entity&, bool, AskReply);
template Handled handle_watched(const ShardContext&, TurnReruns&, Turn&, Entity&, bool, ScheduledTurn);

void capture_in_pool(const ShardContext& context, const Turn& turn, const Entity& entity,
                     BlockingTurn& next) {
  if (!next.call && (next.last_reason == 0 || !next.type->behaviour.takes_stops())) return;
  next.capture = begin_capture(context, turn, entity, turn.message());
  if (!next.capture || !next.call) return;
  if (next.input)
    visit_cause(context, **next.input, [&](const auto& cause) { capture_cause(*next.capture, turn, cause); });
  next.call = captured_call(*next.capture, next.turn, std::move(next.call));
}

void capture_batched(const ShardContext& context, Turn& turn, const Entity& entity,
                     const BlockingTurn& item) {
  const std::shared_ptr<TurnCapture> capture = begin_capture(context, turn, entity, turn.message());
  if (!capture) return;
  capture_cause(*capture, turn, context.body_of(**item.input));
  capture->run(turn, *item.type, nullptr, [&item] { return item.status; });
  capture->captured.shown.duration_ns = item.call_end_ns - item.call_start_ns;
  capture->set_outcome(turn, item.status);
  context.shared_state->watches.end(*capture);
}

}  // namespace shoal::engine
