#include "host/engine/inputs/reliable_tells.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "host/engine/context/beat.hpp"
#include "host/engine/inputs/kept_windows.hpp"
#include "host/engine/inputs/lane_breakers.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// Returns the last record whose tells may be retransmitted, or nullopt during an earlier owner's lease.
std::optional<std::uint64_t> resendable_through(const Shard& shard, std::int64_t now_ns) {
  if (!shard.is_durable()) return UINT64_MAX;
  return shard.journal()->may_reply(now_ns) ? std::optional(shard.journal()->committed()) : std::nullopt;
}

// The tell waits in the log until its type exists again. That is logged once for the tells in the window.
bool cannot_send(const Turn& turn, const Shard& shard, TellWindows::Window& window, const StoredTell& tell) {
  if (window.first >= window.undeliverable_below) {
    window.undeliverable_below = window.next();
    window.undeliverable_us = static_cast<std::uint64_t>(turn.abi()->now_ns / 1'000);
    spdlog::error(
        "type {} shard {}: {} tells are waiting for type {}, which is not open, is no longer durable, "
        "or has no message '{}': load a module that provides it",
        shard.type().name, shard.id().value, window.queue.size(), receiver_of(shard, window), tell.message);
  }
  return false;
}

bool may_take_refused(const Shard& shard) {
  return shard.may<Work::reliable_tell>() && shard.retained_message_bytes() < type_retained_bytes_max / 2;
}

// Whether the tell has data from before the reset that its receiver is in (see ../resetting.md).
bool precedes_reset(LaneContext& ctx, const Shard& shard, const Envelope& tell) {
  return shard.is_resetting() &&
         std::ranges::count(ctx.shards.find(shard.type_number())->plan.policy.pipeline,
                            tell.tell_mark().peer_type) > 0;
}

}  // namespace

const std::string& receiver_of(const Shard& sender, const TellWindows::Window& window) {
  return window.forwards() ? sender.type().log_name : window.type;
}

const modules::MessageType* find_receivable(const Catalogue& catalogue, const RemoteRouter* remote,
                                            const Shard& sender, const TellWindows::Window& window,
                                            const StoredTell& tell) {
  const Catalogue::Entry* entry = catalogue.find(journal::type_number(receiver_of(sender, window)));
  if (entry == nullptr) return nullptr;
  if (!entry->is_durable) {
    // The catalogue still has a type that was removed.
    const bool runs = entry->is_loaded ||
                      (remote != nullptr && remote->has_other_home({entry->type->number, window.shard}));
    if (!runs || !sender.is_durable() || window.forwards() || !are_tells_kept()) return nullptr;
  }
  return entry->type->find_any_message(modules::message_number(tell.message));
}

TellMark mark_of(const Shard& sender, const TellWindows::Window& window, std::uint64_t number) {
  return {window.source_at(number).source,
          sender.type_number(),
          sender.id(),
          false,
          number,
          window.first,
          sender.tells().windows().distance(),
          !sender.is_durable(),
          0,
          window.forwards()};
}

EnvelopeParts parts_of(const TellWindows::Window& window, const StoredTell& tell, const TellMark& mark) {
  EnvelopeParts parts;
  parts.type = window.forwards() ? mark.peer_type : journal::type_number(window.type);
  parts.shard = window.shard;
  parts.id = tell.id;
  parts.hash = hash_of(tell.id);
  parts.body = tell.body ? to_bytes(*tell.body) : null_bytes;
  parts.traceparent = tell.traceparent;
  parts.request_id = tell.request_id;
  parts.tell = &mark;
  parts.sender_id = tell.sender_id;
  parts.event_time_ms = tell.event_time_ms;
  parts.behind = tell.behind;
  return parts;
}

// Tells leave half of the type's limit to the messages for which they may be waiting.
bool awaits_stash_space(const Shard& shard, const Envelope& tell) {
  const TellMark mark = tell.tell_mark();
  return shard.retained_message_bytes() >= type_retained_bytes_max / (mark.is_forward ? 1 : 2) &&
         std::cmp_less(shard.tells().arrivals().low_of(mark).value, mark.number);
}

void ReliableTells::run(Shard& shard, Envelope& message, Entity* guess) {
  if (!shard.is_durable()) return run_kept(shard, message, guess);
  ShardTells& tells = shard.journal()->tells();
  const TellMark mark = message.tell_mark();
  const TellArrival arrival = tells.arrivals().classify(mark, message.sender().host);
  if (mark.is_forward && arrival == TellArrival::next) return queue_forwarded(shard, message);
  if (mark.again && arrival == TellArrival::out_of_turn && !tells.forwards().postpone_request(mark))
    tells.arrivals().want_again(mark);
  acknowledge_later(shard);
  if (arrival != TellArrival::next) return count(ctx_.counters.tells_repeated);
  if (precedes_reset(ctx_, shard, message) && shard.may<Work::upkeep>()) [[unlikely]] {
    tells.arrivals().taken(mark);
    return finish(shard, message, {});
  }
  if (!tells.windows().admits(mark.distance) || !shard.may<Work::reliable_tell>() ||
      awaits_stash_space(shard, message))
    return tells.arrivals().refused(mark);
  const TurnResult result = shard.run(ctx_.turn, message, guess);
  if (result.reason == DeadLetterReason::overloaded || result.reason == DeadLetterReason::no_shard)
    return tells.arrivals().refused(mark);
  count(ctx_.counters.messages);
  tells.arrivals().taken(mark);
  note_arrival(ctx_, shard, message.id(), result);
  finish(shard, message, result);
}

void ReliableTells::run_kept(Shard& shard, Envelope& tell, Entity* guess) {
  const TellMark mark = tell.tell_mark();
  // Any other tell was sent while the type was durable, and stays with its sender.
  if (mark.is_volatile || mark.is_forward || !are_tells_kept()) return;
  ShardTells& tells = shard.tells();
  const TellArrival arrival = tells.arrivals().classify(mark, tell.sender().host);
  tells.failures().confirm(mark);
  acknowledge_later(shard);
  if (arrival != TellArrival::next) return count(ctx_.counters.tells_repeated);
  if (!shard.may<Work::reliable_tell>() || tells.windows().holds() || ctx_.tell_holds.is_full() ||
      tells.failures().is_full(mark) || awaits_stash_space(shard, tell))
    return tells.arrivals().refused(mark);
  tell.set_hold_tag(ctx_.tell_holds.next_tag());
  const TurnResult result = shard.run(ctx_.turn, tell, guess);
  if (result.reason == DeadLetterReason::misplaced_key) return;  // its sender readdresses it
  if (result.reason == DeadLetterReason::overloaded || result.reason == DeadLetterReason::no_shard)
    return tells.arrivals().refused(mark);
  count(ctx_.counters.messages);
  tells.arrivals().taken(mark);
  note_arrival(ctx_, shard, tell.id(), result);
  finish(shard, tell, result);
}

void ReliableTells::queue_forwarded(Shard& shard, const Envelope& tell) {
  ForwardQueues& queues = shard.tells().forwards();
  std::vector<Shard*>& listed = ctx_.shared_state.lists[ShardList::forwarded_to];
  if (queues.empty() && std::ranges::count(listed, &shard) == 0) listed.push_back(&shard);
  if (queues.push(tell)) shard.tells().arrivals().taken(tell.tell_mark());
}

bool ReliableTells::run_forwarded(Shard& shard, const Envelope& tell, const ForwardedRecord& forwarded,
                                  Entity* guess) {
  if (shard.tells().arrivals().is_held(tell.tell_mark())) return true;  // its sender has skipped it
  if (shard.is_resetting()) [[unlikely]] {
    finish(shard, tell, {});
    return true;
  }
  const TurnResult result = shard.run(ctx_.turn, Input::of(tell, forwarded.record()), guess);
  if (result.reason == DeadLetterReason::overloaded) return false;
  note_arrival(ctx_, shard, tell.id(), result);
  finish(shard, tell, result);
  return true;
}

void ReliableTells::report_letter(const Shard& shard, const Envelope& tell, DeadLetterReason reason) {
  if (!tell.is_forward())
    return outflow_.messages().drop(ctx_.turn.outgoing(), tell, reason, ctx_.turn.error());
  const Input& input = ctx_.turn.input();
  if (const auto framing = framing_error(message_body_of(*input.record()));
      framing && reason == DeadLetterReason::undecodable)
    ctx_.turn.set_error(*framing);
  const modules::MessageType* message = shard.generations().known().find_any_message(tell.message());
  outflow_.messages().dead_letters().add(input,
                                         {.type = shard.type().name,
                                          .message = message == nullptr ? std::string_view() : message->name,
                                          .reason = reason,
                                          .detail = ctx_.turn.error(),
                                          .source = tell.sender_id()});
}

void ReliableTells::settle(Shard& shard, const Envelope& message, const TurnResult& result) {
  if (result.reason == DeadLetterReason::no_shard) return;
  note_dequeued(ctx_, shard, message.id(), result);
  finish(shard, message, result);
}

void ReliableTells::finish(Shard& shard, const Envelope& message, const TurnResult& result) {
  if (!shard.is_durable()) {
    if (result.reason != DeadLetterReason::none) report_letter(shard, message, result.reason);
    return settle_kept_tell(ctx_, shard, message, result);
  }
  if (result.retained) return;
  if (result.reason != DeadLetterReason::none) {
    report_letter(shard, message, result.reason);
    // The record of a turn that has refused the tell has the letter already.
    if (!shard.tells().arrivals().is_held(message.tell_mark()))
      shard.journal()->dead_letters().add(ctx_.turn, result.reason);
  }
  shard.journal()->schedule().bytes += message.size();
  shard.journal()->end_tell(message.tell_mark());
  acknowledge_later(shard);
}

void ReliableTells::run_acknowledgement(const Envelope& acknowledgement) {
  Shard* shard = ctx_.shards.find(acknowledgement.type(), acknowledgement.shard());
  if (shard == nullptr || !shard->is_open()) return;
  TellMark mark = acknowledgement.tell_mark();
  note_waiter(ctx_, shard->type_number(), mark.unawaited_s);
  const Catalogue::Entry& receiver = ctx_.catalogue.at(mark.peer_type);
  const auto found = mark.is_forward ? shard->tells().windows().forward_target(mark)
                                     : TellTarget{number_of_sink(receiver.type->log_name), mark.peer_shard};
  if (!found) return;
  const TellTarget target = *found;
  if (acknowledgement.body().size > 0) [[unlikely]]
    log_failed_tells(ctx_, *shard, target, to_view(acknowledgement.body()), mark);
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  TellWindows::Window* window = shard->tells().windows().acknowledge(
      target, mark, now_ns, [this](std::uint64_t tag) { release_message(ctx_, tag); });
  if (!receiver.is_durable) shard->tells().windows().expedite_notes();
  // Acknowledgements clock a retransmission, as in TCP.
  if (window == nullptr || !window->resend_from || *window->resend_from >= window->first + tell_window_max)
    return;
  if (const auto through = resendable_through(*shard, now_ns))
    TellWindows::resend_burst(*window, *through,
                              std::bind_front(&ReliableTells::send, this, std::cref(*shard)));
}

void ReliableTells::send_again() {
  const Outflow::Turns turns(outflow_);
  std::size_t pending = 0;
  std::string stall;
  ctx_.shards.for_each_awake([&](Shard& shard) {
    if (!shard.may<Work::upkeep>()) return;
    ShardTells& tells = shard.tells();
    pending += tells.windows().size();
    tells.windows().note_time(ctx_.turn.steady_now_ns());
    if (stall.empty()) stall = describe_stall(shard);
    if (ctx_.is_draining()) return;
    if (!shard.is_durable()) return tick_without_log(shard);
    send_again(shard);
    if (tells.windows().has_urgent_notes()) shard.journal()->flush_acknowledgements();
    if (!may_take_refused(shard)) return;
    const bool has_news = tells.windows().admits(cycle_distance)
                              ? tells.arrivals().want_refused()
                              : tells.has_new_distance() && tells.arrivals().notify_refused();
    if (has_news) acknowledge_later(shard);
  });
  ctx_.counters.waiting.tells = pending;
  ctx_.counters.stalled_tells.show(std::move(stall));
}

void ReliableTells::tick_without_log(Shard& shard) {
  ShardTells& tells = shard.tells();
  tells.arrivals().has_waiting_senders() ? tells.windows().relay_distance() : tells.windows().end_relay();
  send_again(shard);
  bool has_news = tells.has_new_distance() && tells.arrivals().notify_all();
  if (may_take_refused(shard) && !tells.windows().holds() && !ctx_.tell_holds.is_full())
    has_news |= tells.arrivals().want_refused();
  if (has_news) acknowledge_later(shard);
}

// Empty if the shard's tells are making progress.
std::string ReliableTells::describe_stall(const Shard& shard) const {
  const TellWindows::Window* window = shard.tells().windows().oldest();
  if (window == nullptr) return "";
  const std::chrono::nanoseconds waited(ctx_.turn.steady_now_ns() - window->moved_ns);
  if (waited < ctx_.options.progress_warning) return "";
  return fmt::format(
      "type {} shard {} has not acknowledged {} tells of type {} shard {} for {} s: find its home with "
      "'shoal shard list', and check whether its entities are slow or stash the tells, or it is under "
      "back-pressure itself; 'shoal skip {}' lists what blocks it",
      receiver_of(shard, *window), window->shard.value, window->queue.size(), shard.type().name,
      shard.id().value, std::chrono::duration_cast<std::chrono::seconds>(waited).count(),
      receiver_of(shard, *window));
}

void ReliableTells::hurry(const std::set<ShardKey>& targets) {
  ctx_.shards.for_each([&targets](const Shard& shard) {
    shard.tells().windows().hurry([&](const TellWindows::Window& window) {
      return targets.contains({journal::type_number(receiver_of(shard, window)), window.shard});
    });
  });
  send_again();
}

void ReliableTells::send_again(Shard& shard) {
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  const auto through = resendable_through(shard, now_ns);
  if (!through) return;
  TellWindows& windows = shard.tells().windows();
  windows.resend(now_ns, *through, std::bind_front(&ReliableTells::send, this, std::cref(shard)));
  if (!shard.is_durable() || windows.size() == 0) return;
  // A retransmission stops at a misaddressed tell.
  for (const auto& [target, window] : windows.all()) {
    if (window.resend_from && !window.forwards()) readdress_tells(ctx_, shard, target, window);
  }
}

bool ReliableTells::send(const Shard& shard, TellWindows::Window& window, const StoredTell& tell,
                         std::uint64_t number) {
  if (shard.is_durable() && !window.forwards()) {
    const Catalogue::Entry* receiver = ctx_.catalogue.find(journal::type_number(window.type));
    if (receiver != nullptr && is_misaddressed(*receiver->placement, window, tell.id)) return false;
  }
  const modules::MessageType* message =
      find_receivable(ctx_.catalogue, outflow_.messages().remote(), shard, window, tell);
  if (message == nullptr) return cannot_send(ctx_.turn, shard, window, tell);
  // Half of the outgoing buffer stays free for turns.
  if (ctx_.outgoing().bytes() >= outgoing_bytes_max / 2) return false;
  TellMark mark = mark_of(shard, window, number);
  mark.again = !window.resend_from;
  EnvelopeParts parts = parts_of(window, tell, mark);
  parts.message = message->number;
  parts.codec = message->codec;
  ctx_.outgoing().add_unbounded(parts);
  count(ctx_.counters.tells_resent);
  return true;
}

}  // namespace shoal::engine
