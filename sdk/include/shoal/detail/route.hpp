#pragma once
// A Route turns the C++ types of a receiver and a message into the names and the codec that a host needs.
//
// It reads the receiver's `protocol`, or else its declaration in SHOAL_MODULE, which usually follows the
// handlers. That works because compilers instantiate the bodies of function templates at the end of the file.
// A function that uses a Route must therefore not be constexpr, nor have it in its signature or return
// `auto`.

#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "shoal/detail/declared_reply.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/messages.hpp"
#include "shoal/protocol.hpp"

// SHOAL_MODULE declares the function `shoal_definition`, which argument-dependent lookup finds by this tag.
struct ShoalModuleTag {};

namespace shoal::detail {

template <class... Exchanges>
void is_protocol(const Protocol<Exchanges...>&);
template <class T>
concept HasProtocol = requires { is_protocol(T::protocol); };

template <class T>
concept SeesModule = requires(T* behaviour) { shoal_definition(ShoalModuleTag{}, behaviour); };

template <class T>
  requires SeesModule<T>
constexpr const auto& module_parts() {
  return shoal_definition(ShoalModuleTag{}, static_cast<T*>(nullptr)).parts;
}
inline constexpr std::tuple<> no_parts;
template <class T>
constexpr const auto& module_parts() {
  return no_parts;
}

template <class Part, class Behaviour>
concept ImplementedBy = std::is_same_v<typename Part::Behaviour, Behaviour>;

struct FoundPart {
  std::size_t index = 0;
  std::size_t count = 0;
};
template <class Behaviour, class... Parts>
constexpr FoundPart find_part(const std::tuple<Parts...>&) {
  FoundPart found;
  std::size_t index = 0;
  ((ImplementedBy<Parts, Behaviour> ? found = {index, found.count + 1} : found, ++index), ...);
  return found;
}

// Stands in for a receiver or a message that is not declared, so that no further errors follow.
inline constexpr Protocol<Exchange<void, Raw>> no_receiver{"", {MessageName{"", &raw}}};

template <class To>
constexpr const auto& declaration_of() {
  if constexpr (HasProtocol<To>) {
    return To::protocol;
  } else if constexpr (constexpr FoundPart found = find_part<To>(module_parts<To>()); found.count == 1) {
    return std::get<found.index>(module_parts<To>());
  } else {
    return no_receiver;
  }
}

// Finds the first message with that struct. Others would reach the same handler.
template <class Message, class Declared, std::size_t position = 0>
struct FindMessage {
  static constexpr bool is_found = false;
  static constexpr std::size_t index = 0;
  using ReplyType = Raw;
};
template <class Message, class First, class... Rest, std::size_t position>
struct FindMessage<Message, Types<First, Rest...>, position>
    : FindMessage<Message, Types<Rest...>, position> {};
template <class Message, class Other, class Replied, class... Rest, std::size_t position>
struct FindMessage<Message, Types<Exchange<Other, Replied>, Rest...>, position>
    : FindMessage<Message, Types<Rest...>, position + 1> {};
template <class Message, class Replied, class... Rest, std::size_t position>
struct FindMessage<Message, Types<Exchange<Message, Replied>, Rest...>, position> {
  static constexpr bool is_found = true;
  static constexpr std::size_t index = position;
  using ReplyType = Replied;
};

// `Expected` is the reply that the sender decodes, or void.
template <class To, class Message, class Expected = void>
struct Route {
  static constexpr const auto& receiver = declaration_of<To>();
  using Declaration = std::remove_cvref_t<decltype(receiver)>;
  using Found = FindMessage<Message, typename Declaration::Declared>;
  using ReplyType = typename Found::ReplyType;

  static constexpr std::string_view type = receiver.name;
  static constexpr std::string_view name = receiver.messages[Found::index].name;
  static constexpr const Codec* codec = receiver.messages[Found::index].codec;

  // In the class, a failed assertion would cause further errors with clang.
  static void check() {
    constexpr bool is_known = !std::is_same_v<const Declaration, decltype(no_receiver)>;
    constexpr bool is_handled = !is_known || Found::is_found;
    constexpr bool is_its_reply = !Found::is_found || std::is_void_v<Expected> ||
                                  std::is_same_v<Expected, Raw> || is_same_reply<Expected, ReplyType>;
    static_assert(is_known,
                  "the receiver is unknown: name a behaviour that implements one type in this file's "
                  "SHOAL_MODULE, or a struct with `static constexpr auto protocol`");
    static_assert(is_handled,
                  "the receiver does not handle this message: declare it with .on<Message>(name, codec)");
    static_assert(is_its_reply,
                  "the handler's shoal::Answer<T> does not match the reply, or none is declared: T must be "
                  "what the receiver's handler returns, or what its .on<Message, Reply> declares");
  }

  // Only a route whose address is used somewhere has this variable, and so is among the `sent_messages`.
  static inline const SentMessage sent{type.data(), name.data(), codec, &shape_of<Message>,
                                       &shape_of<Expected>};

  static Address address(std::string_view id) {
    check();
    static_cast<void>(&sent);
    return {type, id};
  }
};

}  // namespace shoal::detail
