#pragma once
// The parts of an entity type's ABI table that concern its messages, and need no entity.

#include <array>
#include <cstdint>
#include <new>
#include <string>
#include <type_traits>
#include <utility>

#include "shoal/abi/entity.h"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/message_id.hpp"
#include "shoal/entity.hpp"

namespace shoal::detail {

template <class Behaviour, class Message>
concept AcceptsNull = BatchesTombstones<Behaviour, Message> ||
                      (HandlesTombstones<Behaviour> && !HandlesBatch<Behaviour, Message>);

template <class Behaviour, class... Messages>
constexpr auto message_types(Types<Messages...>, const MessageEntry* entries) {
  std::array<shoal_message_type, sizeof...(Messages)> types{};
  const std::array<std::uint32_t, sizeof...(Messages)> own_flags{
      (AcceptsNull<Behaviour, Messages> ? std::uint32_t{SHOAL_MESSAGE_TYPE_ACCEPTS_NULL} : 0) |
      (NamesEntity<Messages> ? std::uint32_t{SHOAL_MESSAGE_TYPE_NAMES_ENTITY} : 0) |
      (HasEventTime<Messages> ? std::uint32_t{SHOAL_MESSAGE_TYPE_HAS_TIME} : 0)...};
  const std::array<bool, sizeof...(Messages)> is_foreign{
      (Undecoded<Messages> || MsgpackDefined<Messages>)...};
  for (std::size_t i = 0; i < types.size(); ++i) {
    const shoal_codec codec = entries[i].codec->id;
    types[i] = {sizeof(shoal_message_type), own_flags[i], entries[i].name, codec, 0};
    if (codec == SHOAL_CODEC_MSGPACK && !is_foreign[i]) types[i].flags |= SHOAL_MESSAGE_TYPE_EXACT_NUMBERS;
  }
  return types;
}

// Either output may be null.
template <class Message>
shoal_status write_time_and_id(const Message& message, std::int64_t* time_ms, const shoal_writer* id) {
  if (time_ms != nullptr) {
    *time_ms = -1;
    if constexpr (HasEventTime<Message>) *time_ms = message_time_ms(message.event_time());
  }
  if (id == nullptr) return SHOAL_STATUS_OK;
  Buffer out;
  if constexpr (NamesEntity<Message>) append_id(message.entity_id(), out);
  return id->write(id->state, to_abi(out.view()));
}

template <class Message>
concept Examined = NamesEntity<Message> || HasEventTime<Message>;

template <class Message>
void keep_decoded(shoal_decoded* decoded, const MessageEntry& entry, shoal_bytes body, Message& message) {
  if (decoded == nullptr || sizeof(Message) > decoded->capacity || alignof(Message) > 16) return;
  ::new (decoded->object) Message(std::move(message));
  decoded->tag = &entry;
  decoded->body = body;
  decoded->destroy = [](void* object) { static_cast<Message*>(object)->~Message(); };
}

// Returns the message that was kept for this body, or null. A repeated turn gets null, so the caller may move
// from the result.
template <class Message>
Message* take_decoded(shoal_decoded* decoded, const MessageEntry& entry, shoal_bytes body) {
  if (!Examined<Message> || decoded == nullptr || decoded->tag != &entry || decoded->body.data != body.data)
    return nullptr;
  decoded->tag = nullptr;
  return static_cast<Message*>(decoded->object);
}

// Returns the kept message if there is one, and otherwise the value into which the body is decoded.
template <class Message>
Message initial_message([[maybe_unused]] Message* kept, [[maybe_unused]] shoal_bytes body) {
  if constexpr (Undecoded<Message>) {
    return Message{to_view(body)};
  } else {
    return kept != nullptr ? std::move(*kept) : Message{};
  }
}

// All message types share this function. `Receiver` gets the error.
template <class Receiver>
[[gnu::noinline]] shoal_status decode_body(const MessageEntry& entry, shoal_bytes body, ValueSlot message,
                                           const Receiver* receiver) noexcept {
  std::string error;
  try {
    // A tell or an ask without required fields may omit its body. A record may not.
    if constexpr (std::is_same_v<Receiver, shoal_turn>) {
      if (body.size == 0 && receiver->record == nullptr && message.target->kind == Target::Kind::object) {
        read_no_body(message);
        return SHOAL_STATUS_OK;
      }
    }
    entry.codec->decode(to_view(body), message, {.first_error = &error});
    if (error.empty()) return SHOAL_STATUS_OK;
  } catch (const DecodeError& thrown) {
    if (error.empty()) return report_undecodable(receiver, {"message '", entry.name, "': ", thrown.what()});
  } catch (...) {
    return report_exception(receiver);
  }
  return report_undecodable(receiver, {"message '", entry.name, "': ", error.c_str()});
}

// A type with MSGPACK_DEFINE throws its DecodeError.
template <class Message, class Receiver>
shoal_status decode_message(const MessageEntry& entry, shoal_bytes body, Message& message,
                            const Receiver* receiver) {
  if constexpr (MsgpackDefined<Message>) {
    decode_into(*entry.codec, to_view(body), message);
  } else if constexpr (!Undecoded<Message>) {
    return decode_body(entry, body, ValueSlot::of(message), receiver);
  }
  return SHOAL_STATUS_OK;
}

template <class Message>
shoal_status examine_message(const MessageEntry& entry, shoal_bytes body, std::int64_t* time_ms,
                             const shoal_writer* id, const shoal_writer* error, shoal_decoded* decoded) {
  if constexpr (!Examined<Message>) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  } else if constexpr (Undecoded<Message>) {
    return write_time_and_id(Message{to_view(body)}, time_ms, id);
  } else {
    Message message{};
    try {
      const shoal_status outcome = decode_message(entry, body, message, error);
      if (outcome != SHOAL_STATUS_OK) return outcome;
    } catch (const DecodeError& failure) {
      return report_undecodable(error, {"message '", entry.name, "': ", failure.what()});
    }
    const shoal_status status = write_time_and_id(message, time_ms, id);
    keep_decoded(decoded, entry, body, message);
    return status;
  }
}

// Implements shoal_entity_type.examine, .event_time and .entity_id for the declaration `Type::entity`.
template <class Type, class Messages = typename Type::Entity::Messages>
struct MessageFunctions;

template <class Type, class... Messages>
struct MessageFunctions<Type, Types<Messages...>> {
  static shoal_status examine(void*, std::uint32_t index, shoal_bytes body, std::int64_t* time_ms,
                              const shoal_writer* id, const shoal_writer* error,
                              shoal_decoded* decoded) noexcept {
    static constexpr std::array table{&examine_message<Messages>...};
    if (index >= table.size()) return SHOAL_STATUS_INVALID_ARGUMENT;
    try {
      return table[index](Type::entity.messages[index], body, time_ms, id, error, decoded);
    } catch (...) {
      return report_exception(error);
    }
  }

  static shoal_status event_time(void* type, std::uint32_t index, shoal_bytes body, std::int64_t* time_ms,
                                 const shoal_writer* id, const shoal_writer* error) noexcept {
    return examine(type, index, body, time_ms, id, error, nullptr);
  }

  static shoal_status entity_id(void* type, std::uint32_t index, shoal_bytes body, const shoal_writer* id,
                                const shoal_writer* error) noexcept {
    return event_time(type, index, body, nullptr, id, error);
  }
};

}  // namespace shoal::detail
