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
  for (std::size_t i = 0; i < types.size(); ++i) {
    const std::uint32_t flags = names_entity[i] ? std::uint32_t{SHOAL_MESSAGE_TYPE_NAMES_ENTITY} : 0;
    types[i] = {sizeof(shoal_message_type), shared_flags | flags, entries[i].name, entries[i].codec->id, 0};
  }
  return types;
}

template <class Message>
shoal_status write_entity_id(const MessageEntry& entry, shoal_bytes body, const shoal_writer* id,
                             const shoal_writer* error) {
  Buffer out;
  if constexpr (Undecoded<Message>) {
    append_id(Message{to_view(body)}.entity_id(), out);
  } else {
    Message message{};
    try {
      decode_into(*entry.codec, to_view(body), message);
    } catch (const DecodeError& failure) {
      report(error, std::string("message '") + entry.name + "': " + failure.what());
      return SHOAL_STATUS_UNDECODABLE;
    }
    append_id(message.entity_id(), out);
  }
  return id->write(id->state, to_abi(out.view()));
}

// Implements shoal_entity_type.entity_id.
template <class... Messages>
shoal_status entity_id_in(Types<Messages...>, const MessageEntry* entries, std::uint32_t index,
                          shoal_bytes body, const shoal_writer* id, const shoal_writer* error) noexcept {
  shoal_status status = SHOAL_STATUS_INVALID_ARGUMENT;
  const auto write = [&]<class Message>() {
    if constexpr (NamesEntity<Message>) status = write_entity_id<Message>(entries[index], body, id, error);
  };
  try {
    std::uint32_t candidate = 0;
    ((candidate++ == index ? write.template operator()<Messages>() : void()), ...);
    return status;
  } catch (...) {
    return report_exception(error);
  }
}

}  // namespace shoal::detail
