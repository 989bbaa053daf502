#include "host/engine/outputs/message_sender.hpp"

#include <fmt/core.h>

#include <string>
#include <utility>

#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

shoal_status status_of(DeadLetterReason reason) {
  switch (reason) {
    case DeadLetterReason::undecodable:
      return SHOAL_STATUS_UNDECODABLE;
    case DeadLetterReason::deadline:
      return SHOAL_STATUS_DEADLINE;
    case DeadLetterReason::overloaded:
      return SHOAL_STATUS_OVERLOADED;
    case DeadLetterReason::repeated:
      return SHOAL_STATUS_IN_PROGRESS;
    case DeadLetterReason::key_reused:
      return SHOAL_STATUS_KEY_REUSED;
    case DeadLetterReason::unknown_message:
      return SHOAL_STATUS_NOT_FOUND;
    case DeadLetterReason::no_shard:
    case DeadLetterReason::shard_lost:
    case DeadLetterReason::home_lost:
    case DeadLetterReason::suspended:
      return SHOAL_STATUS_UNAVAILABLE;
    case DeadLetterReason::unreadable:
      return SHOAL_STATUS_RETRY;  // only the caller may repeat it, because this lasts long
    case DeadLetterReason::not_active:
      return SHOAL_STATUS_NOT_ACTIVE;
    case DeadLetterReason::refused_by_turn:
    case DeadLetterReason::parked:
    case DeadLetterReason::skipped:
      return SHOAL_STATUS_DEAD_LETTER;
    default:
      return SHOAL_STATUS_FAILED;
  }
}

MessageSender::MessageSender(LaneContext& ctx)
    : ctx_(ctx),
      asks_(ctx.options.index.value),
      dead_letters_({ctx.options.index, ctx.options.clock, ctx.options.dead_letters,
                     [this](const Envelope& ask) { return sender_of(ask); },
                     [&ctx](std::string_view name) {
                       const Catalogue::Entry* known = ctx.catalogue.find(name);
                       const LaneType* type =
                           known == nullptr ? nullptr : ctx.shards.find(known->type->number);
                       return type == nullptr ? nullptr : type->plan.counters.get();
                     },
                     &ctx.shared_state.watches},
                    ctx.counters) {
  ctx.shared_state.watches.find_senders_with([this](const Envelope& message) { return sender_of(message); });
  if (ctx.options.hosts != nullptr) remote_ = std::make_unique<RemoteRouter>(ctx, asks_, dead_letters_);
}

void MessageSender::connect(std::vector<Inbox*> inboxes) {
  const LaneOptions& options = ctx_.options;
  router_.emplace(MessageRouter::Options{options.index.value, std::move(inboxes), &ctx_.catalogue,
                                         options.tell_hold, options.clock, remote_.get()});
  share_ask_capacity();
}

void MessageSender::send(OutgoingMessages& outgoing) {
  route(outgoing, {}, outgoing.mark());
  outgoing.roll_back({});
  deliver();
}

void MessageSender::route(OutgoingMessages& outgoing, const OutgoingMessages::Mark& begin,
                          const OutgoingMessages::Mark& end) {
  const auto open_it = [this](const AskStart& start, Envelope& ask) {
    ask.set_reply_to(
        open_ask(start, ask.deadline_ns(), ask.event_time_ms(), ask.behind(), ask.traceparent()));
    if (ask.has_ask_id()) keep_for_retry(ask);
    Ask& opened = *asks_.find(ask.reply_to());
    opened.receiver_type = ask.type();
    opened.message = ask.message();
    if (start.retry.is_set()) opened.retry->plan = start.retry;
  };
  router_->route(outgoing, begin, end, open_it);
}

void MessageSender::deliver() {
  router_->deliver();
  for (EnvelopeBuffer& refused : router_->take_refused()) {
    refused.for_each([this](const Envelope& message) {
      if (message.is_message())
        refuse(message, DeadLetterReason::overloaded, "the inbox of the target's lane is full");
    });
  }
  if (remote_ != nullptr) {
    for (RemoteRouter::Refusal& refusal : remote_->take_refused())
      refusal.messages.for_each(
          [&](const Envelope& message) { drop(ctx_.outgoing(), message, refusal.reason, refusal.text); });
  }
  share_ask_capacity();
}

std::size_t MessageSender::ask_capacity() const {
  const std::size_t capacity = table_capacity();
  const std::size_t claimed = unopened_asks();
  return capacity > claimed ? capacity - claimed : 0;
}

// The types of unopened asks are not known yet, so those alone pause the records of all. The capacity that a
// blocking turn reserves is not load: the turn may never ask.
bool MessageSender::admit_records() {
  const std::size_t unopened = unopened_asks() - ctx_.outgoing().lent_asks();
  asks_.window().set_unopened(unopened);
  ctx_.shared_state.is_ask_window_full = asks_.window().is_full();
  return !asks_.is_half_full() && ctx_.shared_state.ordered_ask_bytes < lane_ordered_bytes_max / 2 &&
         unopened < asks_.window().size();
}

ReplyAddress MessageSender::open_ask(OnReply on_reply, std::int64_t deadline_ns) {
  const ReplyAddress address = open({{}, 0, {}, std::move(on_reply), {}}, deadline_ns);
  share_ask_capacity();
  return address;
}

ReplyAddress MessageSender::open_background_ask(OnReply on_reply, std::int64_t deadline_ns) {
  Ask ask{{}, 0, {}, std::move(on_reply), {}};
  ask.is_background = true;
  const ReplyAddress address = open(std::move(ask), deadline_ns);
  share_ask_capacity();
  return address;
}

ReplyAddress MessageSender::open_ask(const AskStart& start, std::int64_t deadline_ns,
                                     std::int64_t event_time_ms, journal::Behind behind,
                                     std::string_view traceparent) {
  const Shard& shard = ctx_.shards.at(start.asker);
  if (!shard.is_durable()) shard.ask_opened();

  ctx_.shared_state.asking_types.insert(start.asker.type);
  const std::uint64_t ownership = shard.is_durable() ? shard.journal()->ownership() : 0;
  return open({start.asker,
               start.continuation_id,
               std::string(start.payload),
               {},
               {},
               {},
               std::string(start.asker_id),
               start.cause,
               ownership,
               {},
               asks_.window().open(ctx_.turn.steady_now_ns(), deadline_ns),
               false,
               start.place,
               event_time_ms,
               behind,
               management::TraceContext::parse(traceparent)},
              deadline_ns);
}

void MessageSender::keep_for_retry(Envelope& ask) {
  if (!ask.ask_id().is_logged) {
    // The host's number is random. The multiplier keeps apart the sessions of hosts with adjacent numbers.
    const std::uint64_t session = ctx_.options.host_number * 0x9e3779b97f4a7c15U + ctx_.options.index.value;
    ask.set_ask_id({session, ++last_ask_number_, ask.reply_to().slot});
  }
  asks_.keep_for_retry(ask);
}

ReplyAddress MessageSender::open(Ask&& ask, std::int64_t deadline_ns) {
  const ReplyAddress address = asks_.open(std::move(ask));
  const auto deadline = ctx_.shared_state.timers.add(deadline_ns, TimerPayload{{}, address.slot});
  SHOAL_ASSERT(deadline.has_value());  // the timer queue reserves capacity for asks
  asks_.find(address)->deadline = *deadline;
  return address;
}

void MessageSender::share_ask_capacity() {
  if (ctx_.log == nullptr) return ctx_.outgoing().set_ask_capacity(table_capacity());
  const std::size_t share = ask_capacity() / 2;
  OutgoingMessages& held = ctx_.held.open().outputs.outgoing;
  ctx_.outgoing().set_ask_capacity(ctx_.outgoing().claimed_asks() + share);
  held.set_ask_capacity(held.claimed_asks() + share);
}

void MessageSender::refuse(const Envelope& message, DeadLetterReason reason, std::string_view text) {
  // A worker's next incarnation gets all change messages again.
  if (message.has_tell_mark() || message.from_host()) return;
  if (reason == DeadLetterReason::no_shard) {
    const LaneType* type = ctx_.shards.find(message.type());
    if (type != nullptr && type->memory->is_reopening) {
      unhandled_[shard_key_of(message)].add(message);
      return;
    }
  }
  // A new coordinator without a log begins with a table that has no homes.
  const auto has_moved = [&] {
    return remote_->is_outdated(message) ||
           (message.sender().is_set() && !remote_->is_home(shard_key_of(message)));
  };
  if (reason == DeadLetterReason::no_shard && remote_ != nullptr && has_moved()) {
    // It has waited in a shard that may have a newer decision by now, which its sender follows.
    const Shard* shard = ctx_.shards.find(message.type(), message.shard());
    return remote_->give_back(message, shard == nullptr ? message.decision() : shard->decision());
  }
  drop(ctx_.outgoing(), message, reason, text);
}

void MessageSender::refuse(const Input& input, DeadLetterReason reason, std::string_view text) {
  if (!input.is_for<MessageSource>()) return;
  refuse(*input.message(), reason, text);
  taken_up(*input.message());
}

EnvelopeBuffer MessageSender::take_unhandled(const ShardKey& shard) {
  auto found = unhandled_.extract(shard);
  return found ? std::move(found.mapped()) : EnvelopeBuffer();
}

void MessageSender::turn_away(EnvelopeBuffer& envelopes) {
  OutgoingMessages unsent;
  envelopes.for_each([&](const Envelope& envelope) {
    if ((envelope.is_message() || envelope.kind() == EnvelopeKind::returned) && !envelope.has_tell_mark())
      drop(unsent, envelope, DeadLetterReason::no_shard, "the host is shutting down");
  });
}

void MessageSender::drop(OutgoingMessages& outgoing, const Envelope& message, DeadLetterReason reason,
                         std::string_view text) {
  // Such a message is repeated, so it is no dead letter. After its deadline, nobody waits for it.
  if (is_for_shard(message.message())) {
    if (message.reply_to().is_set() && ctx_.steady_ns() < message.deadline_ns())
      add_host_reply(outgoing, message.reply_to(), SHOAL_STATUS_UNAVAILABLE, text);
    return;
  }
  // A retry that finds its first attempt still running is part of the protocol, and so is an attempt that its
  // asker may repeat. If the asker does not, it calls `give_up`.
  const shoal_status status = status_of(reason);
  const bool is_expected = message.is_retrying()
                               ? is_retried(status)
                               : (message.has_ask_id() && is_transient(status)) ||
                                     (reason == DeadLetterReason::repeated && message.is_repeat());
  // An outside caller gets 503, and nothing is wrong with its message.
  const bool is_back_pressure = message.is_outside_call() && (reason == DeadLetterReason::overloaded ||
                                                              reason == DeadLetterReason::unreadable);
  if (!is_expected && !is_back_pressure) report(message, reason, text);
  if (!message.reply_to().is_set()) return;
  // A forwarded ask has had a turn already, so its refusal cannot promise that it has not run.
  add_host_reply(outgoing, message.reply_to(),
                 message.hops() > 0 && is_transient(status) ? shoal_status{SHOAL_STATUS_IN_DOUBT} : status,
                 reason == DeadLetterReason::deadline ? std::string(text) : text_of(reason, text));
}

void MessageSender::give_up(const AskRetry& retry, shoal_status status, std::string_view text) {
  report(retry.message.at(0),
         status == SHOAL_STATUS_OVERLOADED ? DeadLetterReason::overloaded : DeadLetterReason::no_shard,
         fmt::format("attempt {}, the last, was refused as {}", retry.retries + 1, text));
}

void MessageSender::report(const Envelope& message, DeadLetterReason reason, std::string_view text) {
  DeadLetters::Failure failure{.type = {}, .reason = reason, .detail = text};
  if (const Catalogue::Entry* known = ctx_.catalogue.find(message.type())) {
    failure.type = known->type->name;
    if (const auto* found = known->type->find_any_message(message.message())) failure.message = found->name;
  }
  dead_letters_.add(Input::of(message), failure);
}

// A reliable tell names its sender. For an ask, only the lane that waits for the reply knows it.
std::optional<DeadLetterEntry::Sender> MessageSender::sender_of(const Envelope& message) {
  const auto sender = [this](TypeNumber type, std::string_view id) {
    const Catalogue::Entry* known = ctx_.catalogue.find(type);
    return known == nullptr ? std::nullopt
                            : std::optional(DeadLetterEntry::Sender{known->type->name, std::string(id)});
  };
  if (message.has_tell_mark()) return sender(message.tell_mark().peer_type, message.sender_id());
  const Ask* ask = asks_.find(message.reply_to());
  return ask == nullptr || ask->on_reply ? std::nullopt : sender(ask->asker.type, ask->asker_id);
}

}  // namespace shoal::engine
