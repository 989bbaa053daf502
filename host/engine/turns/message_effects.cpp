#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <type_traits>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/shard_tables/request_window.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "host/engine/turns/turn_effects.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint32_t ask_timeout_ms_max = 86'400'000;
constexpr std::size_t tell_bytes_beside = 40;  // the overhead of a tell in a log record
constexpr std::size_t ask_bytes_beside = 80;   // likewise
// The limit for the copies of its Kafka record that one turn's ordered asks keep.
constexpr std::size_t kept_record_bytes_max = 16 * 1024 * 1024;

shoal_status check(const shoal_reply* reply) {
  if (reply->size < abi_reply_size_min || reply->status > SHOAL_STATUS_KEY_REUSED ||
      reply->codec > SHOAL_CODEC_MSGPACK) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  return reply->body.size > body_bytes_max ? SHOAL_STATUS_TOO_LARGE : SHOAL_STATUS_OK;
}

Receipt receipt_of(std::uint32_t flags) {
  switch (flags & SHOAL_MESSAGE_RECEIPT) {
    case 0:
      return Receipt::none;
    case SHOAL_MESSAGE_RECEIPT_ACCEPTED:
      return Receipt::accepted;
    default:
      return Receipt::processed;
  }
}

[[gnu::noinline]] shoal_status refuse_id(Turn& turn, const Catalogue::Entry& entry) {
  const Error refusal = entry.placement->refusal(entry.type->name);
  turn.explain_refusal(refusal.message);
  return refusal.code == ErrorCode::not_found ? SHOAL_STATUS_NOT_FOUND : SHOAL_STATUS_INVALID_ARGUMENT;
}

[[gnu::noinline]] shoal_status refuse_type(Turn& turn, std::string_view type) {
  if (!turn.options().catalogue->is_expected(type)) return SHOAL_STATUS_NOT_FOUND;
  turn.explain_delay(fmt::format("type {0} is not open yet: see 'shoal why {0}'", type));
  return SHOAL_STATUS_UNAVAILABLE;
}

[[gnu::noinline]] shoal_status refuse_message(Turn& turn, const modules::KnownType& type,
                                              std::string_view message) {
  std::string names;
  for (const modules::MessageType& known : type.messages()) names += (names.empty() ? "" : ", ") + known.name;
  turn.explain_refusal(fmt::format("type '{}' has no message '{}'; it has: {}", type.name,
                                   message.substr(0, SHOAL_ENTITY_ID_BYTES_MAX), names));
  return SHOAL_STATUS_NOT_FOUND;
}

[[gnu::noinline]] shoal_status refuse_size(Turn& turn, std::string_view limit) {
  turn.explain_refusal(limit);
  return SHOAL_STATUS_TOO_LARGE;
}

[[gnu::noinline]] shoal_status refuse_request_id(Turn& turn, std::uint64_t bytes) {
  turn.explain_refusal(
      fmt::format("request_id has {} bytes, but the limit is {}", bytes, request_id_bytes_max));
  return SHOAL_STATUS_INVALID_ARGUMENT;
}

// Both return their parts directly. For a variable, GCC first zeroes all bytes with `rep stos`, which is
// slow.
EnvelopeParts parts_of(const ReplyAddress& address, const shoal_reply& reply) {
  return {.kind = EnvelopeKind::reply,
          .body = reply.body,
          .reply_to = address,
          .status = reply.status,
          .codec = reply.codec};
}

[[gnu::always_inline]] inline EnvelopeParts parts_of(const shoal_message& message,
                                                     const Catalogue::Entry& entry,
                                                     const modules::MessageType& known,
                                                     std::string_view traceparent) {
  const ShardId shard = entry.placement->place(message.id);
  const std::string_view id = to_view(message.id);
  const std::uint64_t hash = hash_of(id);
  const std::string_view request_id = to_view(message.request_id);
  return {.only_if_active = (message.flags & SHOAL_MESSAGE_ONLY_IF_ACTIVE) != 0,
          .is_to_durable = entry.is_durable,
          .type = entry.type->number,
          .shard = shard,
          .message = known.number,
          .id = id,
          .hash = hash,
          .body = message.body,
          .traceparent = traceparent,
          .request_id = request_id,
          .codec = known.codec};
}

}  // namespace

shoal_status MessageEffects::reply(const shoal_turn* abi, const shoal_reply* reply) {
  if (!legal(abi, SHOAL_EFFECT_REPLY)) return SHOAL_STATUS_WRONG_PHASE;
  if (abi->expects_reply == 0) return SHOAL_STATUS_NOT_FOUND;
  if (const auto status = check(reply); status != SHOAL_STATUS_OK) return status;
  Turn& turn = of(abi);
  if (turn.answered_) return SHOAL_STATUS_INVALID_ARGUMENT;
  send_reply(turn, *reply);
  return SHOAL_STATUS_OK;
}

void MessageEffects::send_reply(Turn& turn, const shoal_reply& reply) {
  turn.begin_sending();
  turn.answer_at_ = turn.options_.outgoing->bytes();
  turn.options_.outgoing->add_unbounded(parts_of(turn.asker(), reply));
  turn.replied_status_ = reply.status;
  turn.answered_ = true;
}

MessageEffects::Token MessageEffects::token_of(const Turn& turn) {
  Token content{turn.options_.host_number, turn.asker(), turn.message()->is_request() ? 1U : 0U};
  if (const HostIndex host = std::exchange(content.address.host, this_host); host != this_host)
    content.host_number = turn.options_.hosts->uid_of(host);
  return content;
}

std::string MessageEffects::token_bytes_of(const Turn& turn) {
  const Token content = token_of(turn);
  return {reinterpret_cast<const char*>(&content), sizeof content};
}

shoal_status MessageEffects::reply_token(const shoal_turn* abi, shoal_reply_token* token) {
  if (!legal(abi, SHOAL_EFFECT_REPLY_TOKEN)) return SHOAL_STATUS_WRONG_PHASE;
  if (abi->expects_reply == 0) return SHOAL_STATUS_NOT_FOUND;
  Turn& turn = of(abi);
  const Token content = token_of(turn);
  token->token_size = sizeof content;
  std::memcpy(token->bytes, &content, sizeof content);
  turn.token_taken_ = true;
  return SHOAL_STATUS_OK;
}

shoal_status MessageEffects::reply_to(const shoal_turn* abi, const shoal_reply_token* token,
                                      const shoal_reply* reply) {
  if (!legal(abi, SHOAL_EFFECT_REPLY_TO)) return SHOAL_STATUS_WRONG_PHASE;
  if (const auto status = check(reply); status != SHOAL_STATUS_OK) return status;
  Token content{};
  if (token->token_size != sizeof content) return SHOAL_STATUS_INVALID_ARGUMENT;
  std::memcpy(&content, token->bytes, sizeof content);
  Turn& turn = of(abi);
  if (content.address.host != this_host || !content.address.is_set()) return SHOAL_STATUS_INVALID_ARGUMENT;
  const Hosts* hosts = turn.options_.hosts;
  std::optional<HostIndex> host = this_host;
  if (content.host_number != turn.options_.host_number)
    host = hosts == nullptr ? std::nullopt : hosts->find(content.host_number);
  if (content.is_request != 0) {
    turn.change().replies.push_back({{reinterpret_cast<const char*>(token->bytes), sizeof content},
                                     reply->status,
                                     reply->codec,
                                     std::string(to_view(reply->body))});
  }
  // The asker's host has gone, so the reply is dropped. A repeat of a request gets it all the same.
  if (!host) return SHOAL_STATUS_OK;
  content.address.host = *host;
  if (content.address == turn.asker() && !turn.answered_) {
    send_reply(turn, *reply);
    return SHOAL_STATUS_OK;
  }
  EnvelopeParts parts = parts_of(content.address, *reply);
  parts.is_deferred = true;
  turn.begin_sending();
  turn.options_.outgoing->add_unbounded(parts);
  return SHOAL_STATUS_OK;
}

template <class Use>
shoal_status MessageEffects::address(const shoal_turn* abi, const shoal_message* message, std::uint32_t flags,
                                     const Use& use) {
  Turn& turn = of(abi);
  const bool is_valid = message->size >= abi_message_size_min && message->id.size >= 1 &&
                        message->id.size <= SHOAL_ENTITY_ID_BYTES_MAX && (message->flags & ~flags) == 0;
  if (!is_valid) return SHOAL_STATUS_INVALID_ARGUMENT;
  if (message->request_id.size > request_id_bytes_max) [[unlikely]]
    return refuse_request_id(turn, message->request_id.size);
  if (message->body.size > body_bytes_max) [[unlikely]]
    return refuse_size(turn, "a message can have 1 MiB");
  const Catalogue::Entry* entry = turn.options_.catalogue->find_receiver(to_view(message->type));
  if (entry == nullptr) [[unlikely]]
    return refuse_type(turn, to_view(message->type));
  const modules::MessageType* known = entry->type->find_message(to_view(message->message));
  if (known == nullptr) [[unlikely]]
    return refuse_message(turn, *entry->type, to_view(message->message));
  if (!entry->placement->accepts(to_view(message->id))) [[unlikely]]
    return refuse_id(turn, *entry);
  // Nothing between the two entities could change the codec.
  if (known->codec != message->codec && !is_null(message->body)) return SHOAL_STATUS_INVALID_ARGUMENT;
  EnvelopeParts parts = parts_of(*message, *entry, *known, turn.traceparent());
  if (message->request_id.size > 0) turn.has_sent_request_ids_ = true;
  parts.event_time_ms = turn.sent_time_ms();
  if (abi->timing != SHOAL_TIMING_NONE) turn.carry_watermark(parts);
  return use(parts);
}

shoal_status MessageEffects::tell(const shoal_turn* abi, const shoal_message* message) {
  if (!legal(abi, SHOAL_EFFECT_TELL)) return SHOAL_STATUS_WRONG_PHASE;
  if (message->timeout_ms != 0) return SHOAL_STATUS_INVALID_ARGUMENT;
  return address(abi, message, SHOAL_MESSAGE_ONLY_IF_ACTIVE,
                 [abi](const EnvelopeParts& parts) { return send(of(abi), parts); });
}

// A reliable tell is retransmitted until it is acknowledged. Any tell is reliable if a log backs it. One to a
// durable type is also reliable if its turn's input will run again otherwise. A tell with `only_if_active`
// never is.
[[gnu::always_inline]] inline bool MessageEffects::is_reliable(const Turn& turn, const EnvelopeParts& parts) {
  if (parts.kind != EnvelopeKind::tell || parts.only_if_active) return false;
  if (turn.durable_ == nullptr) return parts.is_to_durable && turn.tag_ != 0;
  return parts.is_to_durable || are_tells_kept();
}

shoal_status MessageEffects::send(Turn& turn, const EnvelopeParts& parts) {
  if (is_reliable(turn, parts)) return send_reliably(turn, parts);
  if (turn.abi_.record != nullptr) turn.has_plain_tells_ = true;
  turn.begin_sending();
  return turn.options_.outgoing->add(parts) ? SHOAL_STATUS_OK : SHOAL_STATUS_OVERLOADED;
}

shoal_status MessageEffects::send_reliably(Turn& turn, EnvelopeParts parts) {
  const TellMark mark;  // numbered when the turn has succeeded
  parts.tell = &mark;
  parts.sender_id = to_view(turn.abi_.entity_id);
  if (turn.durable_ != nullptr) {
    const Catalogue::Entry& entry = turn.options_.catalogue->at(parts.type);
    const std::size_t names = entry.type->name.size() + entry.type->message(parts.message).name.size();
    const auto status = turn.durable_->add_tell(Envelope::size_of(parts) + names + tell_bytes_beside);
    if (status == SHOAL_STATUS_TOO_LARGE)
      return refuse_size(turn, "the turn's tells exceed journal.turn_size_max");
    if (status != SHOAL_STATUS_OK) return status;
    turn.begin_sending();
    turn.options_.outgoing->add_unbounded(parts);
    return SHOAL_STATUS_OK;
  }
  turn.holds_record_ = true;
  turn.begin_sending();
  return turn.options_.outgoing->add(parts) ? SHOAL_STATUS_OK : SHOAL_STATUS_OVERLOADED;
}

shoal_status MessageEffects::send_ask(Turn& turn, const EnvelopeParts& parts,
                                      const shoal_continuation& continuation, std::uint32_t parallelism,
                                      const RetryPlan& retry) {
  const bool is_durable = turn.durable_ != nullptr;
  const shoal_record* kept = parallelism == 0 ? nullptr : turn.abi_.record;
  const std::size_t stored_bytes = kept == nullptr ? 0 : stored_record_bytes(*kept);
  if (stored_bytes * turn.changes_.ordered_asks > kept_record_bytes_max) return SHOAL_STATUS_TOO_LARGE;
  // A kept tell does not wait for its asks: their receiver may be blocked until the tell is acknowledged.
  const bool holds_input = !is_durable && !turn.input_.is_for<TellWindow>();
  const AskStart start{turn.entity_.ref,
                       continuation.id,
                       to_view(continuation.payload),
                       to_view(turn.abi_.entity_id),
                       holds_input ? turn.tag_ : 0,
                       parallelism,
                       {},
                       retry};
  turn.begin_sending();
  if (!turn.options_.outgoing->add_ask(parts, start)) return SHOAL_STATUS_OVERLOADED;
  if (parallelism != 0) ++turn.change().ordered_asks;
  if (start.cause != 0) turn.holds_record_ = true;
  if (!turn.downstream_.empty()) turn.accept();  // the reply may lead to a timed tell
  if (!is_durable) return SHOAL_STATUS_OK;
  // The log has the message only if it may be sent again.
  const std::size_t message_bytes =
      parts.ask_id == nullptr ? parts.traceparent.size() : Envelope::size_of(parts);
  turn.durable_->require_record(message_bytes + stored_bytes + start.payload.size() + start.asker_id.size() +
                                ask_bytes_beside);
  return SHOAL_STATUS_OK;
}

shoal_status MessageEffects::ask(const shoal_turn* abi, const shoal_message* message,
                                 const shoal_continuation* continuation) {
  return start_ask(abi, message, continuation, 0, 0);
}

shoal_status MessageEffects::ordered_ask(const shoal_turn* abi, const shoal_message* message,
                                         const shoal_continuation* continuation, std::uint32_t parallelism) {
  if (parallelism < 1 || parallelism > SHOAL_PARALLELISM_MAX) return SHOAL_STATUS_INVALID_ARGUMENT;
  return start_ask(abi, message, continuation, parallelism, 0);
}

shoal_status MessageEffects::retrying_ask(const shoal_turn* abi, const shoal_message* message,
                                          const shoal_continuation* continuation, std::uint32_t parallelism,
                                          std::uint64_t retry_for_ms) {
  if (!legal(abi, SHOAL_EFFECT_ASK)) return SHOAL_STATUS_WRONG_PHASE;
  if (of(abi).durable_ == nullptr) return SHOAL_STATUS_UNSUPPORTED;
  if (retry_for_ms < 1 || retry_for_ms > SHOAL_RETRY_FOR_MS_MAX) {
    of(abi).explain_refusal("retry_for must be from 1 ms to 7 days");
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  if (parallelism > SHOAL_PARALLELISM_MAX || (message->flags & SHOAL_MESSAGE_RECEIPT) != 0)
    return SHOAL_STATUS_INVALID_ARGUMENT;
  return start_ask(abi, message, continuation, parallelism, static_cast<std::int64_t>(retry_for_ms));
}

// The session is a hash of the random identity of the asker's log, in which no number is used twice.
shoal_status MessageEffects::request_id(const shoal_turn* abi, shoal_bytes* value) {
  Turn& turn = of(abi);
  const Envelope* message = turn.message();
  if (message == nullptr || !(message->has_request_id() || message->is_retrying()))
    return SHOAL_STATUS_NOT_FOUND;
  if (message->has_request_id()) {
    *value = to_bytes(message->request_id());
    return SHOAL_STATUS_OK;
  }
  constexpr std::size_t digits = 32;
  turn.request_id_.resize(digits);  // keeps the result of an earlier call in this turn valid
  fmt::format_to(turn.request_id_.data(), "{:016x}{:016x}", message->ask_id().session,
                 message->ask_id().number);
  *value = to_bytes(std::string_view(turn.request_id_));
  return SHOAL_STATUS_OK;
}

shoal_status MessageEffects::start_ask(const shoal_turn* abi, const shoal_message* message,
                                       const shoal_continuation* continuation, std::uint32_t parallelism,
                                       std::int64_t retry_for_ms) {
  if (!legal(abi, SHOAL_EFFECT_ASK)) return SHOAL_STATUS_WRONG_PHASE;
  Turn& turn = of(abi);
  if (message->timeout_ms < 1 || message->timeout_ms > ask_timeout_ms_max ||
      !turn.entity_.type->behaviour.takes_replies()) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  if (continuation->payload.size > continuation_bytes_max) return SHOAL_STATUS_TOO_LARGE;
  constexpr std::uint32_t flags = SHOAL_MESSAGE_ONLY_IF_ACTIVE | SHOAL_MESSAGE_RECEIPT;
  return address(abi, message, flags, [&](EnvelopeParts& parts) -> shoal_status {
    // A durable entity's replies are released only after the commit, so `processed` implies `persisted`.
    if ((message->flags & SHOAL_MESSAGE_RECEIPT) == SHOAL_MESSAGE_RECEIPT_PERSISTED && !parts.is_to_durable)
      return SHOAL_STATUS_UNSUPPORTED;
    parts.receipt = receipt_of(message->flags);
    parts.kind = EnvelopeKind::ask;
    parts.deadline_ns = turn.steady_now_ns_ + std::int64_t{message->timeout_ms} * ns_per_ms;
    RetryPlan retry;
    if (retry_for_ms != 0) {
      retry = {turn.steady_now_ns_ + retry_for_ms * ns_per_ms, message->timeout_ms, parts.is_to_durable};
      parts.deadline_ns = std::min(parts.deadline_ns, retry.until_ns);
    }
    // Otherwise only a failover or the asker's own recovery causes a retry. The id is assigned when the ask
    // leaves.
    static constexpr AskId unassigned;
    if (retry.is_set() ||
        (may_be_retried(parts) && (turn.durable_ != nullptr || turn.options_.hosts != nullptr)))
      parts.ask_id = &unassigned;
    return send_ask(turn, parts, *continuation, parallelism, retry);
  });
}

shoal_status MessageEffects::forward(const shoal_turn* abi, const shoal_message* message) {
  if (!legal(abi, SHOAL_EFFECT_FORWARD)) return SHOAL_STATUS_WRONG_PHASE;
  Turn& turn = of(abi);
  if (message->timeout_ms != 0 || turn.answered_) return SHOAL_STATUS_INVALID_ARGUMENT;
  return address(abi, message, SHOAL_MESSAGE_ONLY_IF_ACTIVE, [&turn](EnvelopeParts& parts) {
    const Envelope* own = turn.message();
    if (turn.asker().is_set()) parts.kind = EnvelopeKind::ask;
    // A reliable tell is deduplicated by its number.
    if (own != nullptr && !is_reliable(turn, parts)) {
      if (own->hops() == UINT8_MAX && own->is_request()) return shoal_status{SHOAL_STATUS_TOO_LARGE};
      parts.hops = static_cast<std::uint8_t>(std::min(own->hops() + 1, UINT8_MAX));
      if (parts.request_id.empty()) {
        parts.request_id = own->request_id();
        parts.inherits_key = own->has_request_id();
        parts.is_external = own->is_external();
      }
    }
    if (turn.asker().is_set()) return forward_ask(turn, parts);
    const shoal_status status = send(turn, parts);
    turn.answered_ = status == SHOAL_STATUS_OK;
    return status;
  });
}

shoal_status MessageEffects::forward_ask(Turn& turn, EnvelopeParts& parts) {
  const Envelope& own = *turn.message();
  const AskId id = own.has_ask_id() ? own.ask_id() : AskId{};
  parts.ask_id = own.has_ask_id() && (parts.is_to_durable || id.is_retrying) ? &id : nullptr;
  parts.reply_to = own.reply_to();
  parts.deadline_ns = own.deadline_ns();
  turn.begin_sending();
  const std::size_t at = turn.options_.outgoing->bytes();
  if (!turn.options_.outgoing->add(parts)) return SHOAL_STATUS_OVERLOADED;
  turn.answer_at_ = at;
  turn.answered_ = true;
  return SHOAL_STATUS_OK;
}

}  // namespace shoal::engine
