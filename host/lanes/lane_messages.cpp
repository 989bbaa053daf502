// Messages of a lane: tells and asks from other lanes and from outside, replies, timers, and what waited.

#include <spdlog/spdlog.h>

#include <utility>

#include "host/lanes/lane.hpp"
#include "host/lanes/lookahead.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t parcels_at_once = 64;
constexpr std::size_t timers_at_once = 256;
constexpr std::size_t ready_at_once = 64;
constexpr std::uint32_t eviction_tries_at_once = 4'096;

// Of a status that the host, not an entity, gives as the answer.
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

shoal_status status_of(DeadLetterReason reason) {
  switch (reason) {
    case DeadLetterReason::undecodable:
      return SHOAL_STATUS_UNDECODABLE;
    case DeadLetterReason::deadline:
      return SHOAL_STATUS_DEADLINE;
    case DeadLetterReason::overloaded:
    case DeadLetterReason::repeated:
      return SHOAL_STATUS_OVERLOADED;
    case DeadLetterReason::not_active:
      return SHOAL_STATUS_NOT_ACTIVE;
    case DeadLetterReason::refused_by_turn:
    case DeadLetterReason::parked:
      return SHOAL_STATUS_DEAD_LETTER;
    default:
      return SHOAL_STATUS_FAILED;
  }
}

// Of a message that gets no turn, now or later.
bool is_turned_away(DeadLetterReason reason) {
  return reason == DeadLetterReason::parked || reason == DeadLetterReason::not_active ||
         reason == DeadLetterReason::overloaded || reason == DeadLetterReason::repeated ||
         reason == DeadLetterReason::no_shard;
}

}  // namespace

bool Lane::run_messages() {
  std::size_t ran = 0;
  while (ran < parcels_at_once && room().for_message() && next_parcel()) {
    run_parcel();
    ++ran;
  }
  return ran > 0;
}

// Whether a parcel is at hand: what is left of the last one, what this lane sent to itself, or what came.
bool Lane::next_parcel() {
  if (parcel_) return true;
  parcel_at_ = 0;
  if (!opened_.empty()) {
    parcel_ = std::move(opened_.front());
    opened_.pop_front();
    return true;
  }
  parcel_ = post_office_->take_local();
  if (parcel_) return true;
  parcel_ = inbox_.take_parcel();
  if (!parcel_) return false;
  run_tasks();  // the order that opened a message's type was given before the message
  return true;
}

void Lane::run_parcel() {
  const TurnBatch batch(*this);
  EnvelopeBuffer& envelopes = parcel_->envelopes;
  Lookahead lookahead;
  std::size_t ahead_at = parcel_at_;
  const auto look_ahead = [&] {
    Heading heading;
    if (ahead_at < envelopes.bytes()) {
      const Envelope& ahead = envelopes.at(ahead_at);
      ahead_at += ahead.size();
      if (ahead.is_message()) heading = {find_shard(ahead.type(), ahead.shard()), ahead.hash()};
    }
    return lookahead.step(heading);
  };
  for (std::size_t i = 0; i < Lookahead::steps_ahead; ++i) look_ahead();
  while (parcel_at_ < envelopes.bytes() && !must_release()) {
    const Heading heading = look_ahead();
    Envelope& envelope = envelopes.at(parcel_at_);
    parcel_at_ += envelope.size();
    run_envelope(envelope, heading);
  }
  if (parcel_at_ == envelopes.bytes()) post_office_->reuse(std::move(parcel_));
}

void Lane::run_envelope(Envelope& envelope, const Heading& heading) {
  if (!envelope.is_message()) {
    return envelope.kind() == EnvelopeKind::reply ? run_reply(envelope) : run_acknowledgement(envelope);
  }
  if (envelope.reply_to().lane == ReplyAddress::callback_lane) {
    Ask ask;
    ask.on_reply = std::move(parcel_->callbacks[envelope.reply_to().slot]);
    if (ask_room() == 0) {
      return ask.on_reply(error(ErrorCode::overloaded, "too many asks wait for their replies: try again"));
    }
    envelope.set_reply_to(open_ask(std::move(ask), envelope.deadline_ns()));
    share_ask_room();
  }
  run_message(envelope, heading);
}

void Lane::run_message(Envelope& message, const Heading& heading) {
  if (refuse_late(message)) return;
  if (heading.shard == nullptr) [[unlikely]]
    return refuse(message, DeadLetterReason::no_shard,
                  find_memory(message.type()) == nullptr ? "the type is not open"
                                                         : "the shard of its entity is not open here");
  if (!heading.shard->is_open()) [[unlikely]]
    return run_unopened(*heading.shard, message);
  if (message.receipt() == Receipt::accepted) [[unlikely]]
    return run_accepted(*heading.shard, message);
  if (message.has_tell_mark()) [[unlikely]]
    return run_tell(*heading.shard, message, heading.entity);
  const TurnResult result = heading.shard->run(turn_, message, heading.entity);
  count(counters_.messages);
  if (result.reason != DeadLetterReason::none || message.reply_to().somebody()) settle(message, result);
}

// Wherever it waits, it is a tell like any other: its sender is told here, whatever becomes of its turn.
void Lane::run_accepted(Shard& shard, Envelope& message) {
  const ReplyAddress sender = message.take_receipt();
  const TurnResult result = shard.run(turn_, message, nullptr);
  count(counters_.messages);
  settle(message, result);
  if (!is_turned_away(result.reason)) return give_receipt(sender);
  reply_to(turn_.mail(), sender, status_of(result.reason), text_of(result.reason, turn_.error()));
}

void Lane::settle(const Envelope& message, const TurnResult& result) {
  if (result.retained) return;
  if (result.reason == DeadLetterReason::no_shard) [[unlikely]]
    return refuse(message, result.reason, turn_.error());
  if (message.has_tell_mark()) [[unlikely]]
    return settle_tell(*find_shard(message.type(), message.shard()), message, result);
  const bool has_failed = result.reason != DeadLetterReason::none;
  const bool is_receipt = message.receipt() == Receipt::processed;
  const bool is_awaited = message.reply_to().somebody();
  if (!has_failed && (!is_awaited || (turn_.answered() && !is_receipt))) return;
  const Shard& shard = *find_shard(message.type(), message.shard());
  // The host's answer for a turn tells what the shard knew: it leaves no sooner than what the turn has
  // sent.
  if (is_awaited && shard.is_durable()) shard.journal()->add_part(turn_);
  if (has_failed) return drop(turn_.mail(), message, result.reason, turn_.error());
  if (is_receipt) return give_receipt(message.reply_to());
  reply_to(turn_.mail(), message.reply_to(), SHOAL_STATUS_FAILED,
           std::string("the behaviour gave no reply to message ") +
               shard.type().message(message.message_index()).name);
}

// A message has found no turn. A reliable tell that may find one later comes again.
void Lane::refuse(const Envelope& message, DeadLetterReason reason, std::string_view text) {
  if (message.has_tell_mark()) return;
  drop(mail_, message, reason, text);
}

// The asker is told by `mail`: that of the message's turn, if it had one.
void Lane::drop(Mail& mail, const Envelope& message, DeadLetterReason reason, std::string_view text) {
  DeadLetters::Meant meant;
  if (find_memory(message.type()) != nullptr) {
    const modules::EntityType& type = *types_[message.type().value].plan.type;
    meant = {type.name, type.message(message.message_index()).name};
  }
  dead_letters_.add_message(message, meant, reason, text);
  if (!message.reply_to().somebody()) return;
  reply_to(mail, message.reply_to(), status_of(reason),
           reason == DeadLetterReason::deadline ? std::string(text) : text_of(reason, text));
}

// Only asks carry who waits for them, and only this lane's own asks can be looked up here.
std::optional<DeadLetterEntry::Sender> Lane::sender_of(const Envelope& message) {
  const Ask* ask = asks_.find(message.reply_to());
  if (ask == nullptr || ask->on_reply) return std::nullopt;
  const Shard* shard = find_shard(ask->asker.type, ask->asker.shard);
  const auto id = shard == nullptr ? std::nullopt : shard->id_of(ask->asker);
  if (!id) return std::nullopt;
  return DeadLetterEntry::Sender{shard->type().name, std::string(*id)};
}

// A reply of the host's own: why there is no answer.
void Lane::reply_to(Mail& mail, const ReplyAddress& address, shoal_status status, std::string_view text) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = address;
  parts.status = status;
  parts.from_host = true;
  parts.body = to_bytes(text);
  mail.add_reply(parts);
}

void Lane::give_receipt(const ReplyAddress& sender) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = sender;
  parts.body = to_bytes(std::string_view(""));
  turn_.mail().add_reply(parts);
}

void Lane::run_reply(const Envelope& reply) {
  auto ask = asks_.close(reply.reply_to());
  if (!ask) return dead_letters_.add_reply(reply);
  surroundings_.timers.cancel(ask->deadline);
  const shoal_reply content{sizeof(shoal_reply), reply.status(), reply.codec(), 0, reply.body()};
  answer(*ask, content, reply.from_host());
}

void Lane::answer(const Ask& ask, const shoal_reply& reply, bool from_host) {
  if (ask.on_reply) {
    std::string body(to_view(reply.body));
    if (from_host) return ask.on_reply(error(code_of(reply.status), body));
    return ask.on_reply(Reply{reply.status, reply.codec, std::move(body)});
  }
  Shard* shard = find_shard(ask.asker.type, ask.asker.shard);
  SHOAL_ASSERT(shard != nullptr);
  const shoal_continuation continuation{ask.continuation_id, 0, to_bytes(ask.payload)};
  const TurnResult result = shard->own_turns().run_reply(turn_, ask.asker, reply, continuation);
  settle_own(*shard, result);
}

void Lane::settle_own(const Shard& shard, const TurnResult& result) {
  if (result.reason != DeadLetterReason::none)
    dead_letters_.add_turn(shard.type().name, result.reason, turn_.error());
}

ReplyAddress Lane::open_ask(Ask ask, std::int64_t deadline_ns) {
  const ReplyAddress address = asks_.open(std::move(ask));
  const auto deadline = surroundings_.timers.add(deadline_ns, TimerPayload{{}, address.slot});
  SHOAL_ASSERT(deadline.has_value());  // entities leave the asks their room
  asks_.find(address)->deadline = *deadline;
  return address;
}

void Lane::expire_ask(std::uint32_t slot, TimerId deadline) {
  const ReplyAddress address = asks_.in_slot(slot);
  Ask* found = asks_.find(address);
  if (found == nullptr || found->deadline != deadline) return;
  const shoal_reply reply{sizeof(shoal_reply), SHOAL_STATUS_DEADLINE, SHOAL_CODEC_BYTES, 0,
                          to_bytes(std::string_view("no reply came before the deadline"))};
  answer(*asks_.close(address), reply, true);
}

bool Lane::run_timers() {
  const std::int64_t now_ns = steady_ns();
  std::size_t ran = 0;
  while (ran < timers_at_once) {
    const auto due = surroundings_.timers.pop_due(now_ns);
    if (!due) break;
    if (ran++ == 0) begin_turns(now_ns);
    const EntityRef& owner = due->payload.owner;
    if (owner.incarnation == 0) {
      expire_ask(static_cast<std::uint32_t>(due->payload.owner_timer), due->id);
      continue;
    }
    Shard* shard = find_shard(owner.type, owner.shard);
    SHOAL_ASSERT(shard != nullptr);
    settle_own(*shard, shard->own_turns().run_timer(turn_, *due));
  }
  if (ran == 0) return false;
  release();
  return true;
}

// Bounded over all shards: what is left to do the next round does. True where some went and more may have to.
bool Lane::evict() {
  std::vector<Shard*>& over_limit = surroundings_.lists[ShardList::over_limit];
  if (over_limit.empty()) return false;
  const TurnBatch batch(*this);
  std::uint32_t tries = eviction_tries_at_once;
  std::uint32_t gone = 0;
  const std::vector<Shard*> shards = std::exchange(over_limit, {});
  auto next = shards.begin();
  for (; next != shards.end() && tries > 0; ++next) gone += (*next)->passivation().evict(turn_, tries);
  // Shards that this round did not come to are the first of the next one.
  over_limit.insert(over_limit.begin(), next, shards.end());
  return gone > 0 && !over_limit.empty();
}

// Runs what waits for entities that may run it: unstashed, come while they restarted, left by an ended
// incarnation.
bool Lane::run_ready() {
  const bool evicts = evict();
  bool ran = false;
  for (std::size_t i = 0; i < ready_at_once && !surroundings_.ready.empty(); ++i) {
    if (must_release()) break;
    if (!ran) begin_turns(steady_ns());
    ran = true;
    const EntityRef ready = surroundings_.ready.front();
    surroundings_.ready.pop_front();
    Shard* shard = find_shard(ready.type, ready.shard);
    SHOAL_ASSERT(shard != nullptr);
    settle_own(*shard, shard->own_turns().run_stop_message(turn_, ready));
    while (const auto retained = shard->take_waiting(ready)) run_retained(*shard, ready, *retained);
  }
  if (!ran) return evicts;
  release();
  return true;
}

void Lane::run_retained(Shard& shard, const EntityRef& ready, const Retained& retained) {
  if (retained.record() != nullptr) {
    if (is_given_back(retained)) return;
    if (shard.is_durable()) set_source(*origin_of(retained.tag()).partition);
    return finish_retained_record(retained, shard.run_retained(turn_, ready, retained));
  }
  if (refuse_late(retained.envelope())) return shard.refused(retained);
  settle(retained.envelope(), shard.run_retained(turn_, ready, retained));
}

// The record's partition has gone, and it is read again by whoever has that now.
bool Lane::is_given_back(const Retained& retained) const {
  return origin_of(retained.tag()).partition == nullptr;
}

// True where it has been on its way, or has waited, for too long: it does not run.
bool Lane::refuse_late(const Envelope& message) {
  if (message.deadline_ns() == 0 || turn_.steady_now_ns() < message.deadline_ns()) return false;
  refuse(message, DeadLetterReason::deadline, "the deadline passed before the entity's turn");
  return true;
}

// The record was held by one place in its ledger; what its turn emitted, or that this has to count, holds it
// from now on.
void Lane::finish_retained_record(const Retained& retained, const TurnResult& result) {
  if (is_given_back(retained)) return;
  const auto [reader, partition, shard] = origin_of(retained.tag());
  const Ticket ticket = partition->ledger.ticket_of(ticket_of(retained.tag()), ticket_bits);
  const bool is_durable = partition->shard->is_durable();
  std::uint32_t outputs = is_durable ? 1 : turn_.emits();
  RecordEnd end = RecordEnd::done;
  if (result.reason != DeadLetterReason::none) {
    end = RecordEnd::dead_letter;
    outputs += add_dead_letter(*reader, *partition, *retained.record(), retained.tag(), result.reason);
  }
  partition->ledger.more(ticket, outputs, end);
  if (is_durable) {
    partition->shard->journal()->positions().sum_up_record();
    held_.add_record(partition->origin, ticket);
  }
  if (result.retained) return;
  --partition->retained_records;
  partition->retained_bytes -= retained.record()->key.size + retained.record()->value.size;
  if (partition->ledger.acknowledge(ticket)) reader->finished(*partition, end);
}

// Messages of the turns go to their lanes. Those for which a lane has had no room are refused, and their
// askers are told.
void Lane::release_mail() {
  if (mail_.empty() && !post_office_->blocked()) return;
  deliver(mail_);
  if (!mail_.empty()) deliver(mail_);
}

void Lane::deliver(Mail& mail) {
  const auto open_it = [this](const AskStart& start, std::int64_t deadline_ns) {
    return open_ask({start.asker, start.continuation_id, std::string(start.payload), {}, {}}, deadline_ns);
  };
  post_office_->deliver(mail, open_it);
  for (const EnvelopeBuffer& refused : post_office_->take_refused()) {
    for (std::size_t at = 0; at < refused.bytes(); at += refused.at(at).size()) {
      refuse(refused.at(at), DeadLetterReason::overloaded, "the target's lane has no room");
    }
  }
  share_ask_room();
}

// For asks that no mail has a claim to.
std::size_t Lane::ask_room() const {
  const std::size_t room = asks_.room();
  const std::size_t claimed = mail_.claimed_asks() + held_.claimed_asks();
  return room > claimed ? room - claimed : 0;
}

// Each mail that turns fill now has its share of the room, whatever the other takes.
void Lane::share_ask_room() {
  if (log_ == nullptr) return mail_.set_ask_room(asks_.room());
  const std::size_t share = ask_room() / 2;
  Mail& held = held_.open().outputs.mail;
  mail_.set_ask_room(mail_.claimed_asks() + share);
  held.set_ask_room(held.claimed_asks() + share);
}

}  // namespace shoal::lanes
