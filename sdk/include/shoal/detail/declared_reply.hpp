#pragma once
// Compares a handler's reply with the type that `.on<Message, Reply>` has declared. The testkit fails the
// turn on a mismatch. A host sends the reply anyway, because failing the turn would do more harm than a wrong
// schema.

#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>

#include "shoal/codec.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/detail/value_kinds.hpp"

namespace shoal::detail {

// All kinds of text have the same schema, and therefore the same tag.
template <class T>
constexpr const void* reply_tag() {
  if constexpr (Text<T>) {
    return &type_tag<std::string>;
  } else {
    return &type_tag<T>;
  }
}

template <class One, class Other>
inline constexpr bool is_same_reply = std::is_same_v<One, Other> || (Text<One> && Text<Other>);

[[gnu::cold, gnu::noinline]] inline void report_other_reply(const TypeInfo& type, const MessageEntry& message,
                                                            std::string_view replied) {
  if (type.host->version() != testkit_version) return;
  std::string text = "message '";
  text.append(message.name).append("': the handler replies with ").append(replied);
  throw std::logic_error(text.append(", but .on<Message, Reply> declares another type"));
}

// `message` is null if the turn has none. A Raw may contain anything, so it matches every declared reply.
template <class T>
void check_reply(const TypeInfo& type, const MessageEntry* message) {
  if (message == nullptr || message->reply_tag == reply_tag<T>() || message->reply_tag == reply_tag<Raw>())
    return;
  if (std::is_same_v<T, Raw> && message->reply_tag != reply_tag<void>()) return;
  constexpr std::string_view replied = type_name<T>();
  report_other_reply(type, *message, replied);
}

}  // namespace shoal::detail
