#pragma once
// The parts of an entity type's ABI table that concern its messages, and need no entity.

#include <array>
#include <cstdint>
#include <string>

#include "shoal/abi/entity.h"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/message_id.hpp"
#include "shoal/entity.hpp"

namespace shoal::detail {

template <class... Messages>
constexpr auto message_types(Types<Messages...>, const MessageEntry* entries, std::uint32_t shared_flags) {
  std::array<shoal_message_type, sizeof...(Messages)> types{};
  const std::array<bool, sizeof...(Messages)> names_entity{NamesEntity<Messages>...};
  const std::array<bool, sizeof...(Messages)> has_time{HasEventTime<Messages>...};
  for (std::size_t i = 0; i < types.size(); ++i) {
    const std::uint32_t flags = (names_entity[i] ? std::uint32_t{SHOAL_MESSAGE_TYPE_NAMES_ENTITY} : 0) |
                                (has_time[i] ? std::uint32_t{SHOAL_MESSAGE_TYPE_HAS_TIME} : 0);
    types[i] = {sizeof(shoal_message_type), shared_flags | flags, entries[i].name, entries[i].codec->id, 0};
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
shoal_status examine_message(const MessageEntry& entry, shoal_bytes body, std::int64_t* time_ms,
                             const shoal_writer* id, const shoal_writer* error) {
  if constexpr (!NamesEntity<Message> && !HasEventTime<Message>) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  } else if constexpr (Undecoded<Message>) {
    return write_time_and_id(Message{to_view(body)}, time_ms, id);
  } else {
    Message message{};
    try {
      decode_into(*entry.codec, to_view(body), message);
    } catch (const DecodeError& failure) {
      report(error, std::string("message '") + entry.name + "': " + failure.what());
      return SHOAL_STATUS_UNDECODABLE;
    }
    return write_time_and_id(message, time_ms, id);
  }
}

// Implements shoal_entity_type.event_time and .entity_id for the declaration `Type::entity`.
template <class Type, class Messages = typename Type::Entity::Messages>
struct MessageFunctions;

template <class Type, class... Messages>
struct MessageFunctions<Type, Types<Messages...>> {
  static shoal_status event_time(void*, std::uint32_t index, shoal_bytes body, std::int64_t* time_ms,
                                 const shoal_writer* id, const shoal_writer* error) noexcept {
    static constexpr std::array table{&examine_message<Messages>...};
    if (index >= table.size()) return SHOAL_STATUS_INVALID_ARGUMENT;
    try {
      return table[index](Type::entity.messages[index], body, time_ms, id, error);
    } catch (...) {
      return report_exception(error);
    }
  }

  static shoal_status entity_id(void* type, std::uint32_t index, shoal_bytes body, const shoal_writer* id,
                                const shoal_writer* error) noexcept {
    return event_time(type, index, body, nullptr, id, error);
  }
};

}  // namespace shoal::detail
