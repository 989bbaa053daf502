#include "host/engine/inputs/message_run.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <string>
#include <utility>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t unopened_bytes_max = 16 * 1024 * 1024;
constexpr std::size_t backlog_bytes_min = 1024 * 1024;
constexpr std::size_t paused_bytes_max = 16 * unopened_bytes_max;
constexpr std::int64_t unplaced_timeout_ns = 60'000 * ns_per_ms;

// The message gets no turn, now or later.
bool is_turned_away(DeadLetterReason reason) {
  return reason == DeadLetterReason::parked || reason == DeadLetterReason::not_active ||
         reason == DeadLetterReason::overloaded || reason == DeadLetterReason::repeated ||
         reason == DeadLetterReason::key_reused || reason == DeadLetterReason::no_shard ||
         reason == DeadLetterReason::suspended;
}

// Such a message is refused when its entity's mailbox is full, so that it does not delay the whole shard.
bool is_repeated_by_sender(const Envelope& message) {
  return message.is_outside_call() || message.has_ask_id();
}

// Another core may have written the envelopes, and each holds the offset of the next. Without this prefetch,
// the lane would take their cache misses one by one.
[[gnu::always_inline]] inline void prefetch_behind(const EnvelopeBuffer& envelopes, std::size_t at) {
  constexpr std::size_t distance_bytes = 1024;
  constexpr std::size_t line_bytes = 64;
  constexpr std::size_t lines = 3;
  if (at + distance_bytes + lines * line_bytes > envelopes.bytes()) return;
  const char* first = reinterpret_cast<const char*>(&envelopes.at(at)) + distance_bytes;
  for (std::size_t line = 0; line < lines; ++line) __builtin_prefetch(first + line * line_bytes);
}

}  // namespace

bool MessageRun::run(std::size_t batches_max) {
  std::size_t ran = 0;
  while (ran < batches_max && outflow_.capacity().for_message() && next_batch()) {
    const Outflow::Turns turns(outflow_);
    if (ran++ == 0) ctx_.slice.begin();
    run_batch();
    if (ctx_.slice.is_over()) break;
  }
  return run_slow() || ran > 0;
}

bool MessageRun::run_slow() {
  if (slow_.empty() || slow_.is_held() || !outflow_.capacity().for_message()) return false;
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  is_running_slow_ = true;
  while (!slow_.empty() && !outflow_.must_release() && !ctx_.slice.is_over()) {
    EnvelopeBuffer taken = slow_.take();
    Envelope& envelope = taken.at(0);
    if (envelope.is_message()) {
      run_message(envelope, {ctx_.shards.find(envelope.type(), envelope.shard()), envelope.hash()});
    } else {
      run_flush(envelope);
    }
    if (remote_ != nullptr) remote_->taken_up(envelope);
    ctx_.slice.set_time(ctx_.steady_ns());
  }
  is_running_slow_ = false;
  return true;
}

[[gnu::always_inline]] inline bool MessageRun::defer(const Envelope& envelope) {
  if (!is_routed(envelope) || !slow_.defer(envelope)) [[likely]]
    return false;
  if (remote_ != nullptr) remote_->on_retained(envelope);
  return true;
}

// Requires: the time slice has read the clock just after the envelope was handled.
void MessageRun::note_duration(const Envelope& envelope) {
  if (!ctx_.slice.times_each_turn()) return slow_.forget_turns();
  if (!envelope.is_message() || !is_routed(envelope)) return;
  if (ctx_.slice.was_slow()) return slow_.note_slow_turn(envelope);
  slow_.note_fast_turn(envelope);
}

// Selects the next batch: the rest of the last one, messages that waited for a shard, messages from this lane
// to itself, or one from the inbox. Returns false if there is none.
bool MessageRun::next_batch() {
  if (message_batch_) return true;
  if (slow_.is_full()) return false;
  batch_at_ = 0;
  if (next_.empty()) {
    message_batch_ = sender_.router().take_local();
    if (message_batch_) return true;
    message_batch_ = ctx_.inbox.take_batch();
    if (!message_batch_) {
      slow_.forget_turns();
      return false;
    }
    if (message_batch_->from.is_set()) remote_->taken(*message_batch_);
    run_tasks_();
    if (message_batch_) return true;
  }
  message_batch_ = std::move(next_.front().message_batch);
  batch_at_ = next_.front().at;
  next_.pop_front();
  return true;
}

void MessageRun::run_batch() {
  EnvelopeBuffer& envelopes = message_batch_->envelopes;
  Lookahead lookahead;
  std::size_t ahead_at = batch_at_;
  // Neighbours in a batch are mostly of one type.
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
  // A single envelope needs no lookahead.
  const bool is_alone = !envelopes.empty() && envelopes.at(0).size() == envelopes.bytes();
  for (std::size_t i = 0; !is_alone && i < Lookahead::steps_ahead; ++i) lookahead.step(next_heading());
  while (batch_at_ < envelopes.bytes() && !outflow_.must_release()) {
    prefetch_behind(envelopes, ahead_at);
    const Heading heading = is_alone ? next_heading() : lookahead.step(next_heading());
    Envelope& envelope = envelopes.at(batch_at_);
    batch_at_ += envelope.size();
    run_envelope(envelope, heading);
    if (ctx_.slice.count_turn()) [[unlikely]] {
      note_duration(envelope);
      if (ctx_.slice.is_over()) break;
    }
  }
  if (batch_at_ < envelopes.bytes()) return;
  if (remote_ != nullptr) remote_->batch_ended(*message_batch_);
  sender_.router().reuse(std::move(message_batch_));
}

[[gnu::always_inline]] inline void MessageRun::run_envelope(Envelope& envelope, const Heading& heading) {
  if (!envelope.is_message())
    return envelope.kind() == EnvelopeKind::reply ? replies_.run(envelope) : run_other(envelope);
  if (envelope.reply_to().lane == ReplyAddress::callback_lane) {
    OnReply on_reply = std::move(message_batch_->callbacks[envelope.reply_to().slot]);
    if (sender_.ask_capacity() == 0)
      return on_reply(error(ErrorCode::overloaded, "too many asks are outstanding: try again"));
    envelope.set_reply_to(sender_.open_ask(std::move(on_reply), envelope.deadline_ns()));
  }
  if (!defer(envelope)) run_message(envelope, heading);
}

[[gnu::always_inline]] inline void MessageRun::run_message(Envelope& message, const Heading& heading) {
  if (sender_.refuse_late(message)) return;
  if (heading.shard == nullptr || !heading.shard->may<Work::upkeep>() ||
      !heading.shard->serves(message.decision())) [[unlikely]]
    return run_unopened(heading.shard, message);
  if (heading.shard->work().is_sampled()) [[unlikely]]
    return run_sample(message, heading);
  run_turn(message, heading);
}

[[gnu::noinline]] void MessageRun::run_sample(Envelope& message, const Heading& heading) {
  heading.shard->work().begin_sample(ctx_.options.clock);
  run_turn(message, heading);
  heading.shard->work().end_sample(ctx_.options.clock);
}

[[gnu::always_inline]] inline void MessageRun::run_turn(Envelope& message, const Heading& heading) {
  if (message.has_tell_mark()) [[unlikely]]
    return tells_.run(*heading.shard, message, heading.entity);
  if (is_for_shard(message.message())) [[unlikely]]
    return shard_handlers_.at(message.message())(*heading.shard, message);
  if (const Blockers blocked = heading.shard->blockers<Work::message>(); !blocked.empty()) [[unlikely]]
    return run_blocked(*heading.shard, message, blocked);
  if (message.receipt() == Receipt::accepted) [[unlikely]]
    return run_accepted(*heading.shard, message);
  const TurnResult result = heading.shard->run(ctx_.turn, message, heading.entity);
  if (result.reason == DeadLetterReason::overloaded && !is_repeated_by_sender(message)) [[unlikely]]
    return defer_messages(*heading.shard, message);
  count(ctx_.counters.messages);
  if (result.reason != DeadLetterReason::none || result.retained || message.reply_to().is_set())
    settle(message, result);
}

// Kafka or a database may be away for longer than an outside caller waits, who would then not know whether
// the call has run.
void MessageRun::run_blocked(Shard& shard, const Envelope& message, Blockers blocked) {
  if (!blocked.has_any({Blocker::outputs_stalled, Blocker::retries_full}) || !message.is_outside_call())
    return defer_messages(shard, message);
  sender_.refuse(message, DeadLetterReason::overloaded,
                 blocked.has(Blocker::outputs_stalled)
                     ? "the shard accepts no input until Kafka accepts its outputs: try again later"
                     : "too much of the shard's input waits for retried turns: try again later");
}

void MessageRun::defer_messages(Shard& shard, const Envelope& first) {
  shard.flags().defers_messages = true;
  wait(first);
}

// Gives the tell's sender the receipt `accepted`, whatever the outcome of its turn.
void MessageRun::run_accepted(Shard& shard, Envelope& message) {
  const ReplyAddress sender = message.take_receipt();
  // It is a plain tell from here on, but its sender waits for no credit.
  if (remote_ != nullptr && (is_running_slow_ || message_batch_->has_waited)) remote_->on_retained(message);
  const TurnResult result = shard.run(ctx_.turn, message, nullptr);
  count(ctx_.counters.messages);
  if (result.reason != DeadLetterReason::overloaded) settle(message, result);  // else its sender repeats it
  if (!is_turned_away(result.reason)) return give_receipt(sender);
  add_host_reply(ctx_.turn.outgoing(), sender, status_of(result.reason),
                 text_of(result.reason, ctx_.turn.error()));
}

void MessageRun::settle(const Envelope& message, const TurnResult& result) {
  if (result.retained) {
    if (remote_ != nullptr) remote_->on_retained(message);
    return;
  }
  if (result.reason == DeadLetterReason::no_shard) [[unlikely]]
    return sender_.refuse(message, result.reason, ctx_.turn.error());
  if (result.reason == DeadLetterReason::misplaced_key &&
      ctx_.shards.find(message.type())->memory->was_reopened)
    return readdress(message);
  const bool has_failed = result.reason != DeadLetterReason::none;
  const bool is_receipt = message.receipt() == Receipt::processed;
  const bool is_awaited = message.reply_to().is_set();
  if (!has_failed && (!is_awaited || (ctx_.turn.answered() && !is_receipt))) return;
  const Shard& shard = *ctx_.shards.find(message.type(), message.shard());
  // The host's reply for a turn reveals the shard's state, so it is released with the turn's outputs.
  if (is_awaited && shard.is_durable()) shard.journal()->add_part(ctx_.turn);
  if (has_failed) return sender_.drop(ctx_.turn.outgoing(), message, result.reason, ctx_.turn.error());
  if (is_receipt) return give_receipt(message.reply_to());
  add_host_reply(ctx_.turn.outgoing(), message.reply_to(), SHOAL_STATUS_NO_REPLY,
                 fmt::format("the behaviour gave no reply to message {}",
                             shard.generations().known().message(message.message()).name));
}

void MessageRun::give_receipt(const ReplyAddress& sender) const {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = sender;
  parts.body = to_bytes(std::string_view(""));
  ctx_.turn.outgoing().add_unbounded(parts);
}

void MessageRun::run_other(Envelope& envelope) {
  switch (envelope.kind()) {
    case EnvelopeKind::acknowledgement:
      return tells_.run_acknowledgement(envelope);
    case EnvelopeKind::flush:
      if (!defer(envelope)) run_flush(envelope);
      return;
    case EnvelopeKind::incompatible:
      return run_incompatible(envelope);
    default:
      return remote_->on_protocol_envelope(envelope);
  }
}

// A reliable tell stays in its sender's log, and is retransmitted.
void MessageRun::run_incompatible(const Envelope& message) {
  if (message.has_tell_mark()) {
    if (std::exchange(has_named_incompatible_tells_, true)) return;
    const Catalogue::Entry* known = ctx_.catalogue.find(message.type());
    return spdlog::error(
        "type {}: reliable messages from another host cannot be delivered, because on this host the type "
        "has no handler for them: load the same version of its module on all hosts",
        known == nullptr ? "?" : known->type->name);
  }
  const Catalogue::Entry* known = ctx_.catalogue.find(message.type());
  const bool has_message = known != nullptr && known->type->find_message(message.message()) != nullptr;
  sender_.drop(ctx_.outgoing(), message,
               has_message ? DeadLetterReason::undecodable : DeadLetterReason::unknown_message,
               "the module on the receiving host lacks this message, or uses another codec for it: load the "
               "same version on all hosts");
}

// The flush ack is sent when the shard has closed, and so after all returned messages. A shard that stays
// under a newer decision returns nothing, and its ack states that.
void MessageRun::run_flush(const Envelope& flush) {
  const Shard* shard = ctx_.shards.find(flush.type(), flush.shard());
  if (const LaneType* type = ctx_.shards.find(flush.type()); type != nullptr && is_misaddressed(*type, flush))
    return remote_->give_back(flush, flush.decision());
  if (shard != nullptr && shard->serves(flush.decision())) {
    const bool stays = shard->decision() != flush.decision() && shard->may<Work::upkeep>();
    return stays ? remote_->acknowledge_staying(flush, shard->decision()) : wait(flush);
  }
  if (!remote_->is_outdated(flush)) return wait(flush);
  remote_->give_back(flush, flush.decision());
}

// A message that its shard does not take now waits, in order, if the shard may yet open. In a cluster it also
// waits while the shard closes, and for a table that is as new as its sender's.
void MessageRun::run_unopened(const Shard* shard, const Envelope& message) {
  if (remote_ != nullptr && !message.sender().is_set()) return route(message);
  const LaneType* type = ctx_.shards.find(message.type());
  if (type != nullptr && type->memory->is_reopening) return wait(message);
  if (type != nullptr && is_misaddressed(*type, message)) return readdress(message);
  const bool can_move = remote_ != nullptr && (type == nullptr || !type->plan.policy.is_local);
  if (can_move) {
    if (shard == nullptr || !shard->serves(message.decision()))
      return remote_->is_outdated(message) ? remote_->give_back(message, message.decision()) : wait(message);
  } else if (shard == nullptr) {
    return sender_.refuse(
        message, DeadLetterReason::no_shard,
        type != nullptr ? "the entity's shard is not open on this host" : "the type is not open");
  }
  if (const Blockers blocked = shard->blockers<Work::message>();
      blocked.has_any(suspension) && !blocked.has(Blocker::closing))
    return wait(message);
  const ShardTable::Durable* durable = shard->is_durable() ? &ctx_.shards.durable(*shard) : nullptr;
  const bool closes = durable == nullptr || shard->flags().is_leaving || durable->is_taken;
  if (closes && !can_move) return sender_.refuse(message, DeadLetterReason::no_shard, why_closing);
  if (!closes && shard->journal()->is_given_up())
    return sender_.refuse(message, DeadLetterReason::shard_lost, ShardJournal::why_given_up);
  wait(message);
}

// Whether the envelope was routed by the type's earlier definition, and its shard will never open here.
bool MessageRun::is_misaddressed(const LaneType& type, const Envelope& envelope) const {
  if (!type.memory->was_reopened) return false;
  if (envelope.shard().value >= type.shards.size()) return true;
  if (remote_ != nullptr && !type.plan.policy.is_local) return false;
  return envelope.decision() != 0 || type.plan.placement->lane_of(envelope.shard()) != ctx_.options.index;
}

void MessageRun::readdress(const Envelope& message) {
  if (message.has_tell_mark()) return;  // it is retransmitted
  const Catalogue::Entry& type = ctx_.catalogue.at(message.type());
  if (!type.placement->accepts(message.id()) || message.message() == letters_message)
    return sender_.refuse(message, DeadLetterReason::key_missing,
                          type.placement->refusal(type.type->name).message);
  ctx_.outgoing().add_copy(message, nullptr).set_shard(type.placement->place(to_bytes(message.id())));
}

// This lane stands in for the external caller that sent the message.
void MessageRun::route(const Envelope& message) {
  const Catalogue::Entry& entry = ctx_.catalogue.at(message.type());
  const modules::MessageType* known = entry.type->find_any_message(message.message());
  if (known == nullptr && message.message() != letters_message) return run_incompatible(message);
  const bool is_ask = message.reply_to().is_set();
  if (is_ask && remote_->is_parting())
    return sender_.drop(ctx_.outgoing(), message, DeadLetterReason::no_shard, "the host is shutting down");
  if (known == nullptr) return ctx_.outgoing().add_copy(message, nullptr).set_codec(SHOAL_CODEC_BYTES);
  if (!is_ask || !entry.is_durable) return ctx_.outgoing().add_copy(message, nullptr).set_codec(known->codec);
  const AskId unassigned;
  EnvelopeParts parts = message.parts();
  parts.codec = known->codec;
  parts.is_to_durable = true;
  if (may_be_retried(parts)) parts.ask_id = &unassigned;
  Envelope& ask = ctx_.outgoing().add_unbounded(parts);
  if (ask.has_ask_id()) sender_.keep_for_retry(ask);
}

// In a cluster, the sender of a message beyond the bound is paused. What it sends until the pause arrives is
// bounded by its window and its queue; the second bound is for a host that ignores pauses. A reliable tell is
// retransmitted.
void MessageRun::wait(const Envelope& envelope) {
  Waiting& waiting = waiting_[shard_key_of(envelope)];
  if (waiting.envelopes.empty()) {
    waiting.since_ns = ctx_.turn.steady_now_ns();
    const auto [type, id] = shard_key_of(envelope);
    const Shard* shard = ctx_.shards.find(journal::LogShard{type, id});
    if (shard != nullptr && shard->journal()->is_recovering()) ctx_.log->prioritize({type, id});
  }
  if (envelope.is_message() && waiting.envelopes.bytes() + envelope.size() > unopened_bytes_max) {
    if (remote_ == nullptr || envelope.has_tell_mark() || waiting.envelopes.bytes() > paused_bytes_max)
      return sender_.refuse(
          envelope, DeadLetterReason::overloaded,
          "too many messages are queued while the shard recovers, is suspended or is under back-pressure");
    if (!std::exchange(paused_[{shard_key_of(envelope), envelope.sender(), envelope.decision()}], true))
      remote_->signal(EnvelopeKind::pause, shard_key_of(envelope), envelope.sender(), envelope.decision());
  }
  waiting.envelopes.add(envelope);
  if (is_backlog(shard_key_of(envelope), waiting)) ctx_.inbox.set_backlog(true);
  if (remote_ != nullptr) remote_->on_retained(envelope);
}

// A standalone host has no pauses, so its senders stop consuming instead. A shard that is preparing is
// exempt, because a replica may need their records.
bool MessageRun::is_backlog(const ShardKey& key, const Waiting& waiting) const {
  if (remote_ != nullptr || waiting.envelopes.bytes() < backlog_bytes_min) return false;
  const Shard* shard = ctx_.shards.find(key.first, key.second);
  if (shard != nullptr) return !shard->is_preparing();
  const LaneType* type = ctx_.shards.find(key.first);
  return type != nullptr && type->memory->is_reopening;
}

// Messages that were taken up may wait again. A sender ignores a pause while its route changes, so one that
// keeps sending gets another.
void MessageRun::resume_senders() {
  for (auto next = paused_.begin(); next != paused_.end();) {
    const auto at = next++;
    const auto& [key, sender, decision] = at->first;
    at->second = false;
    if (is_taking_up() || waiting_.contains(key)) continue;
    remote_->signal(EnvelopeKind::resume, key, sender, decision);
    paused_.erase(at);
  }
}

void MessageRun::take_up_waiting(const ShardKey& key) {
  if (const Shard* shard = ctx_.shards.find(key.first, key.second)) shard->flags().defers_messages = false;
  EnvelopeBuffer envelopes = sender_.take_unhandled(key);
  if (auto waiting = waiting_.extract(key); waiting && envelopes.empty()) {
    envelopes = std::move(waiting.mapped().envelopes);
  } else if (waiting) {
    waiting.mapped().envelopes.for_each([&envelopes](const Envelope& newer) { envelopes.add(newer); });
  }
  slow_.take_all(key, envelopes);  // these are newer, and must not run first
  if (envelopes.empty()) return;
  if (message_batch_) next_.push_front({std::move(message_batch_), batch_at_});
  next_.push_front({std::make_unique<MessageBatch>()});
  next_.front().message_batch->envelopes = std::move(envelopes);
  next_.front().message_batch->has_waited = true;
}

void MessageRun::take_up_waiting() {
  while (!waiting_.empty()) take_up_waiting(ShardKey(waiting_.begin()->first));
}

void MessageRun::refuse(Waiting& waiting, DeadLetterReason reason, std::string_view text) {
  waiting.envelopes.for_each([&](const Envelope& envelope) {
    if (envelope.is_message()) sender_.refuse(envelope, reason, text);
    if (remote_ != nullptr) remote_->taken_up(envelope);
  });
}

void MessageRun::tick() {
  bool has_backlog = false;
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto& [key, waiting] = *next++;
    has_backlog = has_backlog || is_backlog(key, waiting);
    const Shard* shard = ctx_.shards.find(key.first, key.second);
    if (shard != nullptr && shard->blockers<Work::message>() == Blockers{Blocker::messages_deferred})
      take_up_waiting(*shard);
  }
  ctx_.inbox.set_backlog(has_backlog);
  if (remote_ == nullptr) return;
  const std::int64_t now_ns = ctx_.steady_ns();
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto at = next++;
    auto& [key, waiting] = *at;
    if (now_ns - waiting.since_ns < unplaced_timeout_ns || remote_->is_home(key) ||
        ctx_.shards.find(key.first, key.second) != nullptr)
      continue;
    refuse(waiting, DeadLetterReason::no_shard,
           "the sender routed the message to this host, but the shard was not assigned here");
    waiting_.erase(at);
  }
  resume_senders();
}

void MessageRun::refuse_waiting() {
  for (auto& [key, waiting] : std::exchange(waiting_, {}))
    refuse(waiting, DeadLetterReason::shard_lost,
           "the host shut down while the message was waiting for its shard");
}

}  // namespace shoal::engine
