#include "host/engine/turns/turn_identity.hpp"

#include <xxhash.h>

#include <array>
#include <cstdint>

#include "host/engine/turns/replayed_letter.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

template <class... Numbers>
TurnIdentity identity_from(CrashCause cause, Numbers... numbers) {
  const std::array<std::uint64_t, sizeof...(numbers)> words{static_cast<std::uint64_t>(numbers)...};
  return {cause, XXH3_64bits(words.data(), sizeof words)};
}

// A sender without a log numbers its messages differently when it runs again.
TurnIdentity identify_message(const Envelope& message) {
  if (message.has_tell_mark() && !message.tell_mark().is_volatile) {
    const TellMark mark = message.tell_mark();
    return identity_from(CrashCause::tell, mark.source, mark.peer_shard.value, mark.number);
  }
  const std::uint64_t content = hash_of(to_view(message.body())) + message.message().value;
  if (message.has_request_id())
    return identity_from(CrashCause::request, hash_of(message.request_id()), content);
  if (message.has_ask_id() && (message.is_external() || message.ask_id().is_logged)) {
    const AskId id = message.ask_id();
    return identity_from(CrashCause::request, id.session, id.slot, id.number);
  }
  if (message.is_external()) return identity_from(CrashCause::unrepeated, 0);
  return identity_from(CrashCause::unnumbered, content);
}

}  // namespace

// The timestamp tells a recreated topic from the original.
TurnIdentity identify(const shoal_record& record) {
  return identity_from(CrashCause::record, hash_of(to_view(record.topic)), record.partition, record.offset,
                       record.timestamp_ms);
}

TurnIdentity identify(const Input& input) {
  if (input.phase() == SHOAL_PHASE_BATCH) return whole_batch;
  if (const ReplayedLetter* replayed = input.letter())
    return identity_from(CrashCause::request, replayed->letter.id.series, replayed->letter.id.number);
  if (input.reply() != nullptr) return identity_from(CrashCause::reply, input.reply()->cause);
  if (input.record() != nullptr) return identify(*input.record());
  return input.message() == nullptr ? TurnIdentity{} : identify_message(*input.message());
}

// Only a log numbers its shard's asks.
TurnIdentity identify(const Turn& turn) {
  if (!turn.input().is_for<OpenAsk>() || turn.durable() != nullptr) return identify(turn.input());
  const AskReply* reply = turn.ask_reply();
  const shoal_record* record = reply->record;
  if (record != nullptr) {
    return identity_from(CrashCause::unnumbered, hash_of(to_view(reply->continuation.payload)),
                         hash_of(to_view(record->topic)), record->partition, record->offset);
  }
  return identity_from(CrashCause::unnumbered, hash_of(to_view(reply->continuation.payload)),
                       hash_of(to_view(reply->reply.body)));
}

std::string_view module_file_of(const modules::EntityType& type) {
  return type.generation == nullptr ? std::string_view() : type.generation->label();
}

std::optional<CrashView> running_code(const TurnWatch& watch) {
  if (const TurnWatch::StateAccess* access = watch.state_access()) {
    return CrashView{.file = module_file_of(*access->type),
                     .type = access->type->number,
                     .shard = access->shard,
                     .entity = access->id,
                     .turn = {CrashCause::state, 0}};
  }
  const auto current = watch.current();
  if (!current) return std::nullopt;
  const Turn& turn = watch.turn();
  const modules::EntityType* type = turn.entity().type;
  return CrashView{.file = type == nullptr ? std::string_view() : module_file_of(*type),
                   .type = current->type,
                   .shard = current->shard,
                   .entity = to_view(turn.abi()->entity_id),
                   .turn = identify(turn)};
}

}  // namespace shoal::engine
