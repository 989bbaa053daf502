#include "host/lanes/reliable_tells.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

// The tell waits in the log until there is such a type again. The host's log says so once for each window.
bool cannot_send(const Shard& shard, TellWindows::Window& window, const StoredTell& tell) {
  if (!std::exchange(window.is_told, true)) {
    spdlog::error(
        "type {} shard {}: {} tells wait for type {}, which is not open here, not durable, or has no message "
        "'{}': configure it, or load a module that has it, and restart the host",
        shard.type().name, shard.journal()->log_shard().shard.value, window.queue.size(), window.type(),
        tell.message);
  }
  return false;
}

}  // namespace

void ReliableTells::run(Shard& shard, const Envelope& message, Entity* guess) {
  ShardTells& tells = shard.journal()->tells();
  const TellMark mark = message.tell_mark();
  acknowledge_later(shard);
  const TellArrival arrival = tells.arrivals().look(mark);
  if (arrival != TellArrival::next) return count(ctx_.counters.tells_repeated);
  if (tells.windows().holds() || shard.journal()->holds()) return tells.arrivals().refused(mark);
  const TurnResult result = shard.run(ctx_.turn, message, guess);
  if (result.reason == DeadLetterReason::overloaded || result.reason == DeadLetterReason::no_shard)
    return tells.arrivals().refused(mark);
  count(ctx_.counters.messages);
  tells.arrivals().taken(mark);
  settle(shard, message, result);
}

void ReliableTells::settle(Shard& shard, const Envelope& message, const TurnResult& result) {
  if (result.retained) return;
  if (result.reason != DeadLetterReason::none)
    outflow_.messages().drop(ctx_.turn.mail(), message, result.reason, ctx_.turn.error());
  shard.journal()->end_tell(message.tell_mark());
  acknowledge_later(shard);
}

void ReliableTells::acknowledge_later(Shard& shard) {
  if (shard.journal()->tells().begin_acknowledging())
    ctx_.surroundings.lists.add(ShardList::acknowledging, shard);
}

void ReliableTells::run_acknowledgement(const Envelope& acknowledgement) {
  Shard* shard = ctx_.shards.find(acknowledgement.type(), acknowledgement.shard());
  if (shard == nullptr || !shard->is_durable() || !shard->is_open()) return;
  const TellMark mark = acknowledgement.tell_mark();
  const TellTarget target{number_of_sink(ctx_.catalogue.at(mark.peer_type).type->name), mark.peer_shard};
  shard->journal()->tells().windows().acknowledge(target, mark.source, mark.number, mark.again,
                                                  ctx_.steady_ns());
}

void ReliableTells::send_again() {
  if (ctx_.shards.durable().empty()) return ctx_.counters.waiting.tells.store(0, std::memory_order_relaxed);
  if (ctx_.is_draining()) return;
  const Outflow::Turns turns(outflow_);
  std::size_t pending = 0;
  for (const auto& [key, durable] : ctx_.shards.durable()) {
    Shard* shard = durable.shard;
    if (!shard->takes_messages()) continue;
    send_again(*shard);
    ShardTells& tells = shard->journal()->tells();
    pending += tells.windows().size();
    if (!tells.windows().holds() && !shard->journal()->holds() && tells.arrivals().want_refused())
      acknowledge_later(*shard);
  }
  ctx_.counters.waiting.tells = pending;
}

void ReliableTells::hurry(const std::set<ShardKey>& targets) {
  for (const auto& [key, durable] : ctx_.shards.durable()) {
    durable.shard->journal()->tells().windows().hurry([&targets](const TellWindows::Window& window) {
      return targets.contains({journal::type_number(window.type()), window.shard});
    });
  }
  send_again();
}

void ReliableTells::send_again(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  const auto send = [&](TellWindows::Window& window, const StoredTell& tell, std::uint64_t number) {
    const Catalogue::Entry* entry = ctx_.catalogue.find(window.type());
    const modules::MessageType* message =
        entry == nullptr || !entry->is_durable ? nullptr : entry->type->find_message(tell.message);
    if (message == nullptr) return cannot_send(shard, window, tell);
    TellMark mark{window.source, shard.type_number(), journal.log_shard().shard, false, number, window.first};
    EnvelopeParts parts;
    parts.type = entry->type->number;
    parts.shard = window.shard;
    parts.message = message->number;
    parts.codec = message->codec;
    parts.id = tell.id;
    parts.hash = hash_of(tell.id);
    parts.body = tell.body ? to_bytes(*tell.body) : null_bytes;
    parts.traceparent = tell.traceparent;
    parts.request_id = tell.request_id;
    parts.tell = &mark;
    if (!ctx_.mail().add(parts)) return false;
    count(ctx_.counters.tells_resent);
    return true;
  };
  const std::int64_t now_ns = ctx_.steady_ns();
  if (journal.may_speak(now_ns)) journal.tells().windows().resend(now_ns, journal.counted(), send);
}

}  // namespace shoal::lanes
