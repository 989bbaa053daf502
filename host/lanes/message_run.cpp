#include "host/lanes/message_run.hpp"

#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t parcels_at_once = 64;
constexpr std::size_t unopened_bytes_max = 16 * 1024 * 1024;

// The error of a status that the host, not an entity, gives as the answer.
ErrorCode code_of(shoal_status status) {
  switch (status) {
    case SHOAL_STATUS_UNDECODABLE:
      return ErrorCode::invalid_argument;
    case SHOAL_STATUS_DEADLINE:
      return ErrorCode::deadline;
    case SHOAL_STATUS_OVERLOADED:
      return ErrorCode::overloaded;
    case SHOAL_STATUS_NOT_ACTIVE:
      return ErrorCode::not_found;
    case SHOAL_STATUS_FAILED:
      return ErrorCode::failed;
    default:
      return ErrorCode::refused;
  }
}

// The message gets no turn, now or later.
bool is_turned_away(DeadLetterReason reason) {
  return reason == DeadLetterReason::parked || reason == DeadLetterReason::not_active ||
         reason == DeadLetterReason::overloaded || reason == DeadLetterReason::repeated ||
         reason == DeadLetterReason::no_shard;
}

}  // namespace

bool MessageRun::run() {
  std::size_t ran = 0;
  while (ran < parcels_at_once && outflow_.room().for_message() && next_parcel()) {
    run_parcel();
    ++ran;
  }
  return ran > 0;
}

// The next parcel is the rest of the last one, what has waited for a shard, what this lane has sent to
// itself, or what came. False where there is none.
bool MessageRun::next_parcel() {
  if (parcel_) return true;
  parcel_at_ = 0;
  if (!opened_.empty()) {
    parcel_ = std::move(opened_.front());
    opened_.pop_front();
    return true;
  }
  parcel_ = sender_.post_office().take_local();
  if (parcel_) return true;
  parcel_ = ctx_.inbox.take_parcel();
  if (!parcel_) return false;
  run_tasks_();
  return true;
}

void MessageRun::run_parcel() {
  const Outflow::Turns turns(outflow_);
  EnvelopeBuffer& envelopes = parcel_->envelopes;
  Lookahead lookahead;
  std::size_t ahead_at = parcel_at_;
  // Neighbours in a parcel are mostly of one type.
  TypeNumber number;
  const LaneType* type = nullptr;
  const auto next_heading = [&] {
    Heading heading;
    if (ahead_at < envelopes.bytes()) {
      const Envelope& ahead = envelopes.at(ahead_at);
      ahead_at += ahead.size();
      if (ahead.is_message()) {
        if (type == nullptr || number != ahead.type()) {
          number = ahead.type();
          type = ctx_.shards.find(number);
        }
        if (type != nullptr) heading = {type->find(ahead.shard()), ahead.hash()};
      }
    }
    return heading;
  };
  // An envelope that is alone has nothing to look ahead to.
  const bool is_alone = !envelopes.empty() && envelopes.at(0).size() == envelopes.bytes();
  for (std::size_t i = 0; !is_alone && i < Lookahead::steps_ahead; ++i) lookahead.step(next_heading());
  while (parcel_at_ < envelopes.bytes() && !outflow_.must_release()) {
    const Heading heading = is_alone ? next_heading() : lookahead.step(next_heading());
    Envelope& envelope = envelopes.at(parcel_at_);
    parcel_at_ += envelope.size();
    run_envelope(envelope, heading);
  }
  if (parcel_at_ == envelopes.bytes()) sender_.post_office().reuse(std::move(parcel_));
}

[[gnu::always_inline]] inline void MessageRun::run_envelope(Envelope& envelope, const Heading& heading) {
  if (!envelope.is_message()) {
    return envelope.kind() == EnvelopeKind::reply ? run_reply(envelope)
                                                  : tells_.run_acknowledgement(envelope);
  }
  if (envelope.reply_to().lane == ReplyAddress::callback_lane) {
    OnReply on_reply = std::move(parcel_->callbacks[envelope.reply_to().slot]);
    if (sender_.ask_room() == 0)
      return on_reply(error(ErrorCode::overloaded, "too many asks wait for their replies: try again"));
    envelope.set_reply_to(sender_.open_ask(std::move(on_reply), envelope.deadline_ns()));
  }
  run_message(envelope, heading);
}

[[gnu::always_inline]] inline void MessageRun::run_message(Envelope& message, const Heading& heading) {
  if (sender_.refuse_late(message)) return;
  if (heading.shard == nullptr) [[unlikely]]
    return sender_.refuse(message, DeadLetterReason::no_shard,
                          ctx_.shards.find(message.type()) == nullptr
                              ? "the type is not open"
                              : "the shard of its entity is not open here");
  if (!heading.shard->takes_messages()) [[unlikely]]
    return run_unopened(*heading.shard, message);
  if (message.receipt() == Receipt::accepted) [[unlikely]]
    return run_accepted(*heading.shard, message);
  if (message.has_tell_mark()) [[unlikely]]
    return tells_.run(*heading.shard, message, heading.entity);
  const TurnResult result = heading.shard->run(ctx_.turn, message, heading.entity);
  count(ctx_.counters.messages);
  if (result.reason != DeadLetterReason::none || message.reply_to().somebody()) settle(message, result);
}

// The sender of this tell is told here that it was taken, whatever becomes of its turn.
void MessageRun::run_accepted(Shard& shard, Envelope& message) {
  const ReplyAddress sender = message.take_receipt();
  const TurnResult result = shard.run(ctx_.turn, message, nullptr);
  count(ctx_.counters.messages);
  settle(message, result);
  if (!is_turned_away(result.reason)) return give_receipt(sender);
  add_host_reply(ctx_.turn.mail(), sender, status_of(result.reason),
                 text_of(result.reason, ctx_.turn.error()));
}

void MessageRun::settle(const Envelope& message, const TurnResult& result) {
  if (result.retained) return;
  if (result.reason == DeadLetterReason::no_shard) [[unlikely]]
    return sender_.refuse(message, result.reason, ctx_.turn.error());
  if (message.has_tell_mark()) [[unlikely]]
    return tells_.settle(*ctx_.shards.find(message.type(), message.shard()), message, result);
  const bool has_failed = result.reason != DeadLetterReason::none;
  const bool is_receipt = message.receipt() == Receipt::processed;
  const bool is_awaited = message.reply_to().somebody();
  if (!has_failed && (!is_awaited || (ctx_.turn.answered() && !is_receipt))) return;
  const Shard& shard = *ctx_.shards.find(message.type(), message.shard());
  // The host's answer for a turn tells what the shard knew: it leaves no sooner than what the turn has
  // sent.
  if (is_awaited && shard.is_durable()) shard.journal()->add_part(ctx_.turn);
  if (has_failed) return sender_.drop(ctx_.turn.mail(), message, result.reason, ctx_.turn.error());
  if (is_receipt) return give_receipt(message.reply_to());
  add_host_reply(
      ctx_.turn.mail(), message.reply_to(), SHOAL_STATUS_FAILED,
      std::string("the behaviour gave no reply to message ") + shard.type().message(message.message()).name);
}

void MessageRun::give_receipt(const ReplyAddress& sender) const {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = sender;
  parts.body = to_bytes(std::string_view(""));
  ctx_.turn.mail().add_reply(parts);
}

void MessageRun::run_reply(const Envelope& reply) {
  auto ask = sender_.asks().close(reply.reply_to());
  if (!ask) return sender_.dead_letters().add_reply(reply);
  ctx_.surroundings.timers.cancel(ask->deadline);
  const shoal_reply content{sizeof(shoal_reply), reply.status(), reply.codec(), 0, reply.body()};
  answer(*ask, content, reply.from_host());
}

void MessageRun::expire_ask(std::uint32_t slot, TimerId deadline) {
  const ReplyAddress address = sender_.asks().in_slot(slot);
  Ask* found = sender_.asks().find(address);
  if (found == nullptr || found->deadline != deadline) return;
  const shoal_reply reply{sizeof(shoal_reply), SHOAL_STATUS_DEADLINE, SHOAL_CODEC_BYTES, 0,
                          to_bytes(std::string_view("no reply came before the deadline"))};
  answer(*sender_.asks().close(address), reply, true);
}

void MessageRun::answer(const Ask& ask, const shoal_reply& reply, bool from_host) {
  if (ask.on_reply) {
    std::string body(to_view(reply.body));
    if (from_host) return ask.on_reply(error(code_of(reply.status), body));
    return ask.on_reply(Reply{reply.status, reply.codec, std::move(body)});
  }
  Shard& shard = ctx_.shards.at(ask.asker);
  const shoal_continuation continuation{ask.continuation_id, 0, to_bytes(ask.payload)};
  const TurnResult result = shard.own_turns().run_reply(ctx_.turn, ask.asker, reply, continuation);
  sender_.settle_own(shard, result);
}

// A message for a shard that is not open waits, in order, if the shard may yet open.
void MessageRun::run_unopened(Shard& shard, const Envelope& message) {
  if (!shard.is_durable() || ctx_.shards.durable(shard).is_closing)
    return sender_.refuse(message, DeadLetterReason::no_shard, why_closing);
  if (shard.journal()->is_given_up()) {
    return sender_.refuse(message, DeadLetterReason::shard_lost, ShardJournal::why_given_up);
  }
  EnvelopeBuffer& waiting = ctx_.shards.durable(shard).unopened;
  if (waiting.bytes() + message.size() > unopened_bytes_max)
    return sender_.refuse(message, DeadLetterReason::overloaded,
                          "too many messages wait for the shard to recover");
  waiting.add(message);
}

void MessageRun::take_up_waiting(const Shard& shard) {
  EnvelopeBuffer& waiting = ctx_.shards.durable(shard).unopened;
  if (waiting.bytes() == 0) return;
  opened_.push_back(std::make_unique<Parcel>());
  opened_.back()->envelopes = std::exchange(waiting, {});
}

void MessageRun::refuse_waiting() {
  for (auto& [key, durable] : ctx_.shards.durable()) {
    EnvelopeBuffer waiting = std::exchange(durable.unopened, {});
    for (std::size_t at = 0; at < waiting.bytes(); at += waiting.at(at).size()) {
      sender_.refuse(waiting.at(at), DeadLetterReason::shard_lost,
                     "the host ends before its shard had its log");
    }
  }
}

}  // namespace shoal::lanes
