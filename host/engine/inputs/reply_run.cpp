#include "host/engine/inputs/reply_run.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "host/base/backoff.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr Backoff retry_pauses{25, 1'000};
// A retry needs a tick to be sent. Closer to the deadline, the asker gets the reason instead of a timeout.
constexpr std::int64_t retry_margin_ns = 150 * ns_per_ms;

// Returns the error that an external caller gets for a status of the host, or nullopt for the status itself.
std::optional<ErrorCode> code_of(shoal_status status) {
  switch (status) {
    case SHOAL_STATUS_UNDECODABLE:
      return ErrorCode::invalid_argument;
    case SHOAL_STATUS_DEADLINE:
      return ErrorCode::deadline;
    case SHOAL_STATUS_OVERLOADED:
      return ErrorCode::overloaded;
    case SHOAL_STATUS_UNAVAILABLE:
    case SHOAL_STATUS_RETRY:
      return ErrorCode::unavailable;
    case SHOAL_STATUS_IN_DOUBT:
      return ErrorCode::unreachable;
    case SHOAL_STATUS_NOT_ACTIVE:
    case SHOAL_STATUS_NOT_FOUND:
      return ErrorCode::not_found;
    case SHOAL_STATUS_FAILED:
      return ErrorCode::failed;
    case SHOAL_STATUS_DEAD_LETTER:
      return ErrorCode::refused;
    default:
      return std::nullopt;
  }
}

// Whether the status says that the receiver has not carried out the ask, and never will.
bool is_definite_failure(shoal_status status) {
  return status == SHOAL_STATUS_FAILED || status == SHOAL_STATUS_NOT_FOUND ||
         status == SHOAL_STATUS_UNDECODABLE || status == SHOAL_STATUS_OVERLOADED ||
         status == SHOAL_STATUS_UNAVAILABLE || status == SHOAL_STATUS_NOT_ACTIVE;
}

}  // namespace

// Only the latest attempt's reply is accepted, since a turn without an effect may run again with another
// result. A turn that takes a token is logged, so its reply is valid for all attempts.
void ReplyRun::run(const Envelope& reply) {
  const ReplyAddress address = asks_.latest(reply.reply_to());
  Ask* open = asks_.find(address);
  const bool is_late = address != reply.reply_to() && !reply.is_deferred();
  if (open == nullptr || (is_late && !open->is_retrying()))
    return sender_.dead_letters().add_late_reply(reply);
  if (open->is_retrying()) [[unlikely]] {
    if (retrying_.stays_open(address, reply)) return;
  } else if (reply.from_host() && stays_open(*open, address, reply.status())) {
    return;
  }
  asks_.window().adapt(open->share, ctx_.turn.steady_now_ns());
  if (open->retry && reply.from_host() && is_transient(reply.status()))
    sender_.give_up(*open->retry, reply.status(), to_view(reply.body()));

  std::optional<Ask> ask = asks_.close(address);
  ctx_.shared_state.timers.cancel(ask->deadline);
  if (reply.from_host()) return end_by_host(*ask, reply.status(), to_view(reply.body()));
  if (ask->on_reply) {
    ask->on_reply(Reply{reply.status(), reply.codec(), std::string(to_view(reply.body()))});
  } else {
    deliver(*ask, {sizeof(shoal_reply), reply.status(), reply.codec(), 0, reply.body()});
  }
  asks_.recycle(std::move(ask->retry));
}

// Whether the ask stays open after this status of the host.
bool ReplyRun::stays_open(Ask& ask, const ReplyAddress& address, shoal_status status) {
  const bool is_in_doubt = status == SHOAL_STATUS_IN_DOUBT;
  // A failure that the host's own stop has caused must not finish a record. `cut_off` ends the ask later.
  const bool is_cut_off =
      ctx_.is_draining() && !ask.on_reply && ask.cause != 0 && (is_in_doubt || is_transient(status));
  if (!ask.retry) return is_cut_off;
  AskRetry& retry = *ask.retry;
  const Envelope& message = retry.message.at(0);
  retry.may_have_run = retry.may_have_run || is_in_doubt;
  bool retries =
      is_in_doubt || is_transient(status) || (status == SHOAL_STATUS_IN_PROGRESS && retry.may_have_run);
  // An external caller can back off, or turn to the other side of a network partition.
  if (ask.on_reply && !retry.may_have_run)
    retries = status == SHOAL_STATUS_UNAVAILABLE && !sender_.remote()->is_beyond_split(shard_key_of(message));
  if (!retries) return false;
  const std::int64_t due_ns =
      ctx_.turn.steady_now_ns() + retry_pauses.pause_ms(retry.retries + 1, 0) * ns_per_ms;
  // An attempt that is in progress may still be answered by its token.
  if (due_ns + retry_margin_ns >= message.deadline_ns())
    return is_cut_off || status == SHOAL_STATUS_IN_PROGRESS;
  schedule(retry, address, due_ns);
  return true;
}

void ReplyRun::schedule(AskRetry& retry, const ReplyAddress& address, std::int64_t due_ns) {
  if (!std::exchange(retry.is_scheduled, true))
    scheduled_.push_back({address, due_ns, retry.message.at(0).ask_id().number});
}

void ReplyRun::expire(std::uint32_t slot, TimerId deadline) {
  const ReplyAddress address = asks_.in_slot(slot);
  const Ask* found = asks_.find(address);
  if (found == nullptr || found->deadline != deadline) return;
  std::string text = "no reply came before the deadline";
  const RemoteRouter* remote = sender_.remote();
  if (const std::string why = remote == nullptr ? "" : remote->why_unanswered(*found); !why.empty())
    text += ": " + why;
  if (found->is_retrying() && retrying_.outlasts_timer(address, text)) return;
  asks_.window().adapt(found->share, ctx_.turn.steady_now_ns());

  end_by_host(*asks_.close(address), SHOAL_STATUS_DEADLINE, text);
}

void ReplyRun::cancel(const ReplyAddress& address, std::string_view text) {
  ctx_.shared_state.timers.cancel(asks_.find(address)->deadline);
  end_by_host(*asks_.close(address), SHOAL_STATUS_DEADLINE, text);
}

void ReplyRun::end_by_host(const Ask& ask, shoal_status status, std::string_view text) {
  std::string reason(text);
  const bool means_not_run = is_transient(status) || status == SHOAL_STATUS_NOT_ACTIVE ||
                             status == SHOAL_STATUS_IN_PROGRESS || status == SHOAL_STATUS_RETRY;
  if (ask.retry && ask.retry->may_have_run && means_not_run) {
    status = SHOAL_STATUS_IN_DOUBT;
    reason = "an earlier attempt may have run, and the last one was refused: " + reason;
  }
  if (ask.retry && status == SHOAL_STATUS_IN_DOUBT) count(ctx_.counters.remote.in_doubt);
  if (!ask.on_reply)
    return deliver(ask, {sizeof(shoal_reply), status, SHOAL_CODEC_BYTES, 0, to_bytes(reason)});
  if (const auto code = code_of(status)) return ask.on_reply(error(*code, std::move(reason)));
  ask.on_reply(Reply{status, SHOAL_CODEC_BYTES, std::move(reason)});
}

// The ask of a durable shard that has lost its log, or closes, is still in that log.
void ReplyRun::deliver(const Ask& ask, const shoal_reply& reply) {
  Shard& shard = ctx_.shards.at(ask.asker);
  if (shard.is_durable() && (!shard.may<Work::reply>() || shard.journal()->ownership() != ask.ownership))
    return;
  const AskReply to_asker{reply,        {ask.continuation_id, 0, to_bytes(ask.payload)},
                          ask.asker_id, ask.cause,
                          ask.place,    ask.event_time_ms,
                          nullptr,      ask.trace,
                          ask.behind};
  if (ask.place != AskPlace{} && !shard.ordered_asks().is_first(ask.place))
    return shard.ordered_asks().keep(to_asker);
  run_turn(shard, to_asker);
}

void ReplyRun::run_turn(Shard& shard, AskReply reply) {
  if (reply.place != AskPlace{} && reply.cause != 0 && shard.ordered_asks().is_cut_off()) {
    shard.ask_ended();
    return shard.end_ordered_ask(reply);
  }
  const MeasuredTurn measured = ctx_.measured(shard);
  std::optional<StoredRecord> record;
  if (reply.place != AskPlace{})
    reply.record = record.emplace(shard.ordered_asks().record_of(reply.place)).get();
  settle(shard, reply, shard.run(ctx_.turn, Input::of(reply)));
}

// A shard is listed whenever it has a ready reply. It may be listed twice, or after it has lost its log.
bool ReplyRun::run_ordered() {
  std::vector<Shard*>& shards = ctx_.shared_state.lists[ShardList::replying];
  if (shards.empty() || !outflow_.capacity().for_message()) return false;
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  while (!shards.empty() && !outflow_.must_release() && !ctx_.slice.is_over()) {
    Shard& shard = *shards.back();
    shards.pop_back();
    OrderedAsks& ordered = shard.ordered_asks();
    if (!ordered.has_ready() || (shard.is_durable() && !shard.may<Work::reply>())) continue;
    const AskReply reply = ordered.take_ready();
    if (ordered.has_ready()) shards.push_back(&shard);
    run_turn(shard, reply);
    ctx_.slice.count_turn();
  }
  // The next slice begins with another shard.
  if (!shards.empty()) std::rotate(shards.begin(), shards.end() - 1, shards.end());
  return true;
}

void ReplyRun::settle(Shard& shard, const AskReply& reply, const TurnResult& result) {
  if (result.retained || (shard.is_durable() && result.reason == DeadLetterReason::no_shard)) return;
  end_ask(shard, reply, result);
  if (reply.place != AskPlace{}) shard.end_ordered_ask(reply);
}

void ReplyRun::end_ask(Shard& shard, const AskReply& reply, const TurnResult& result) {
  Turn& turn = ctx_.turn;
  const bool has_failed = result.reason != DeadLetterReason::none;
  if (has_failed) sender_.report(shard, turn.input(), result.reason, turn.error());
  if (ShardJournal* journal = shard.journal()) {
    if (!has_failed) return;
    // An `on_reply` that has refused its reply keeps its effects, but has also ended the ask.
    const bool may_rerun =
        is_definite_failure(reply.reply.status) && journal->asks().is_sole_effect(reply.cause);
    using Replay = DeadLetterEmits::Replay;
    journal->dead_letters().add(turn, result.reason, may_rerun ? Replay::record : Replay::input);
    return journal->end_ask(turn, reply.cause);
  }
  shard.ask_ended();
  const TypeNumber type = shard.type_number();
  if (const auto output = has_failed ? ctx_.table.dead_letter_routes.find(type, type) : std::nullopt) {
    const LetterOrder order = ctx_.next_letter_order();
    const LetterId id = derive_letter_id(
        fmt::format("{}/{}/{}", ctx_.options.host_number, ctx_.options.index.value, text_of(order)));
    turn.send(DeadLetterRecord(turn.input(), cause_of(turn, result.reason, {id, order})).to(*output, 0));
  }
  if (reply.cause != 0) release_message(ctx_, reply.cause, holds_of_turn(ctx_, shard));
}

void ReplyRun::tick() {
  const Outflow::Turns turns(outflow_);
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  ctx_.shards.for_each_awake_durable([&](Shard& shard) {
    if (shard.may<Work::upkeep>() && shard.journal()->may_reply(now_ns)) recover(shard);
  });
  std::ranges::sort(scheduled_, {}, &Scheduled::number);
  std::erase_if(scheduled_, [&](const Scheduled& one) { return one.due_ns <= now_ns && resend(one); });
  retrying_.tick();
}

// A receiver may have forgotten an ask that is older than its retention.
void ReplyRun::recover(Shard& shard) {
  if (!shard.journal()->asks().holds()) return;  // it has no recovered asks
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  const std::int64_t retained_from_ms = ctx_.turn.abi()->now_ns / ns_per_ms - logged_ask_retention_ms;
  // Turns keep their share of the table: see MessageSender::share_ask_capacity.
  for (std::size_t capacity = asks_.is_half_full() ? 0 : sender_.ask_capacity() / 4; capacity > 0;
       --capacity) {
    std::optional<OpenAsks::Recovered> ask = shard.journal()->asks().take_recovered(ctx_.turn);
    if (!ask) break;
    const EntityRef asker{shard.type_number(), shard.id()};
    const ReplyAddress address = sender_.open_ask(
        {asker, ask->continuation_id, ask->payload, ask->asker_id, ask->number, ask->parallelism, ask->place},
        ask->deadline_ns, ask->event_time_ms, ask->behind, ask->traceparent);
    if (!ask->message || (ask->asked_ms < retained_from_ms && !ask->retry.is_set())) {
      add_host_reply(ctx_.outgoing(), address, SHOAL_STATUS_IN_DOUBT,
                     "the asker's shard was closed before the reply came: the ask may have run");
      continue;
    }
    ask->message->reply_to = address;
    ask->message->deadline_ns = ask->deadline_ns;
    ask->message->ask_id = &ask->id;
    EnvelopeBuffer message;
    asks_.keep_for_retry(message.add(*ask->message));
    AskRetry& retry = *asks_.find(address)->retry;
    retry.may_have_run = true;
    retry.plan = ask->retry;
    retry.plan.is_set() ? retrying_.make_due(address) : schedule(retry, address, now_ns);
  }
}

// False where the retry has to wait: for the lane's capacity, or for its type to be opened.
bool ReplyRun::resend(const Scheduled& scheduled) {
  Ask* ask = asks_.find(scheduled.address);
  if (ask == nullptr) return true;
  AskRetry& retry = *ask->retry;
  const Envelope& message = retry.message.at(0);
  const Catalogue::Entry* target = ctx_.catalogue.find(message.type());
  if (target == nullptr || message.shard().value >= target->placement->shard_count()) return false;
  if (!outflow_.prepare_own_turn()) return false;
  AskId id = message.ask_id();
  id.is_repeat = retry.may_have_run;
  Envelope& attempt = ctx_.outgoing().add_copy(message, nullptr);
  attempt.set_ask_id(id);
  attempt.set_reply_to(asks_.renew(scheduled.address));
  retry.is_scheduled = false;
  ++retry.retries;
  return true;
}

bool ReplyRun::cut_off(const Shard& shard) {
  if (shard.is_durable() || shard.asks_at_risk() == 0) return false;
  shard.ordered_asks().cut_off();
  const Outflow::Turns turns(outflow_);
  const std::vector<Ask> asks = asks_.close_of(shard.type_number(), shard.id(), 0, asks_.slot_count());
  for (const Ask& ask : asks) {
    ctx_.shared_state.timers.cancel(ask.deadline);
    if (outflow_.must_release()) outflow_.release();
    end_by_host(ask, SHOAL_STATUS_IN_DOUBT,
                "the asker's shard was closed before the reply came: the ask may have run");
  }
  while (shard.ordered_asks().has_ready()) {
    if (outflow_.must_release()) outflow_.release();
    run_turn(*ctx_.shards.find(shard.type_number(), shard.id()), shard.ordered_asks().take_ready());
  }
  return !asks.empty();
}

void ReplyRun::abandon_ordered(const Shard& shard) {
  if (shard.is_durable()) return;
  shard.ordered_asks().for_each_kept([&](const AskReply& reply) {
    sender_.report(shard, Input::of(reply), DeadLetterReason::no_shard, why_closing);
  });
}

void ReplyRun::abandon(const Shard& shard, const Ask& ask) {
  const AskReply none{{}, {ask.continuation_id, 0, to_bytes(ask.payload)}, ask.asker_id};
  sender_.report(shard, Input::of(none), DeadLetterReason::no_shard, why_closing);
}

}  // namespace shoal::engine
