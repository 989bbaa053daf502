#pragma once
// shoal::protocol declares an entity type's name and messages apart from its behaviour, in a header that the
// type's module shares with its senders and its tests:
//
//   struct Depot {
//     static constexpr auto protocol = shoal::protocol("depot")
//                                          .on<Arrived>("arrived", shoal::json)
//                                          .on<Get, Count>("get", shoal::json);
//   };
//
// The module implements it with `shoal::entity<Behaviour>(Depot::protocol)`, and a sender calls
// `ctx.tell<Depot>(id, Arrived{})`. The behaviour may be that struct itself. A type in another language can
// have a protocol too. A host refuses to deploy a sender whose receiver does not match.

#include <array>
#include <cstddef>

#include "shoal/codec.hpp"
#include "shoal/detail/names.hpp"

namespace shoal {
namespace detail {

template <class... Ts>
struct Types {
  static constexpr std::size_t size = sizeof...(Ts);
  template <class... More>
  using Append = Types<Ts..., More...>;
};

template <class Entry, std::size_t size>
consteval std::array<Entry, size + 1> appended(const std::array<Entry, size>& entries, const Entry& last) {
  std::array<Entry, size + 1> longer{};
  for (std::size_t i = 0; i < size; ++i) longer[i] = entries[i];
  longer[size] = last;
  return longer;
}

// A message's struct, and that of its reply.
template <class Message, class ReplyType>
struct Exchange {};

struct MessageName {
  const char* name = nullptr;
  const Codec* codec = nullptr;
};

}  // namespace detail

// The name and the messages of an entity type. shoal::protocol creates it.
template <class... Exchanges>
struct Protocol {
  using Declared = detail::Types<Exchanges...>;

  const char* name = nullptr;
  std::array<detail::MessageName, sizeof...(Exchanges)> messages{};

  // Declares a message as Entity::on does. By default, it has no reply.
  template <class Message, class ReplyType = void>
  consteval auto on(const char* message_name, const Codec& codec) const {
    detail::check_message_name(message_name);
    detail::check_distinct(messages, message_name);
    return Protocol<Exchanges..., detail::Exchange<Message, ReplyType>>{
        name, detail::appended(messages, detail::MessageName{message_name, &codec})};
  }
};

// The name must match `[a-z][a-z0-9_-]{0,63}`.
consteval Protocol<> protocol(const char* type_name) {
  detail::check_type_name(type_name);
  return {type_name};
}

}  // namespace shoal
