#pragma once
// A named handler is a member function that gets the reply of a typed ask, or the struct of a typed reminder.
// A host stores only a continuation, whose id is the CRC32C of the handler's declared name, as in Python.

#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>

#include "shoal/detail/route.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/messages.hpp"

namespace shoal::detail {

// These stand for `.on_reply<handler>(name)` and `.reminder<Message>(name)` among an Entity's `Declared`.
template <auto handler>
struct ReplyHandler {};
template <class Message>
struct ReminderHandler {};

template <class Owner, class Answered, class Payload = NoPayload>
struct HandlerTypes {
  using Behaviour = Owner;
  using Value = Answered;
  using Data = std::remove_cvref_t<Payload>;
};
template <class Owner, class Value, class... Data>
HandlerTypes<Owner, Value, Data...> handler_types(void (Owner::*)(Context&, const Answer<Value>&, Data...));
template <class Owner, class Value, class... Data>
HandlerTypes<const Owner, Value, Data...> handler_types(void (Owner::*)(Context&, const Answer<Value>&,
                                                                        Data...) const);
HandlerTypes<void, void> handler_types(...);

// Its `Behaviour` is void if the function has another signature.
template <auto handler>
using HandlerOf = decltype(handler_types(handler));

template <auto handler>
inline constexpr bool is_reply_handler = !std::is_void_v<typename HandlerOf<handler>::Behaviour>;

template <class Wanted, class... Declared>
constexpr bool has_declared(Types<Declared...>) {
  return (std::is_same_v<Wanted, Declared> || ...);
}

template <class Part, class Behaviour, class Handler>
concept DeclaresHandler = (std::is_void_v<Behaviour> ||
                           std::is_base_of_v<Behaviour, typename Part::Behaviour>) &&
                          has_declared<Handler>(typename Part::Declared{});

// In a file without the module's definition, only `named_continuation` can tell.
template <class Behaviour, class Handler, class... Parts>
constexpr bool may_declare(const std::tuple<Parts...>&) {
  return sizeof...(Parts) == 0 || (DeclaresHandler<Parts, Behaviour, Handler> || ...);
}

[[gnu::noinline]] inline std::uint32_t named_continuation(const TypeInfo& type, const void* handler) {
  for (const ReminderEntry& entry : type.reminders) {
    if (entry.handler == handler) return entry.id;
  }
  throw std::logic_error("type " + std::string(type.name) +
                         " does not declare this handler: add .on_reply<&Behaviour::handler>(name) for an "
                         "ask, or .reminder<Message>(name) for a reminder");
}

template <auto handler, class Data>
Then<Data> then_reply(const TypeInfo& type, const Data& data) {
  using Behaviour = std::remove_const_t<typename HandlerOf<handler>::Behaviour>;
  // `.on_reply` reports a wrong signature.
  constexpr bool is_declared = may_declare<Behaviour, ReplyHandler<handler>>(module_parts<Behaviour>());
  static_assert(is_declared,
                "the reply's handler is not declared: add .on_reply<&Behaviour::handler>(name) to the entity "
                "type");
  static_assert(
      !is_reply_handler<handler> || std::is_same_v<Data, typename HandlerOf<handler>::Data>,
      "the ask's data must have the type of the handler's third parameter, and be left out if there "
      "is none");
  return {named_continuation(type, &type_tag<ReplyHandler<handler>>), &data, true};
}

template <class Behaviour, class Message>
Then<Message> then_reminder(const TypeInfo& type, const Message& message) {
  constexpr bool is_declared = may_declare<Behaviour, ReminderHandler<Message>>(module_parts<Behaviour>());
  static_assert(is_declared,
                "the type does not handle this reminder: declare it with .reminder<Message>(name)");
  return {named_continuation(type, &type_tag<ReminderHandler<Message>>), &message, true};
}

template <class Behaviour, auto handler>
void resume_reply(void* behaviour, Context& ctx, const Continuation& continuation, const Reply* reply) {
  using Data = typename HandlerOf<handler>::Data;
  const Answer<typename HandlerOf<handler>::Value> answer(*reply);
  if constexpr (std::is_same_v<Data, NoPayload>) {
    (static_cast<Behaviour*>(behaviour)->*handler)(ctx, answer);
  } else {
    (static_cast<Behaviour*>(behaviour)->*handler)(ctx, answer, continuation.as<Data>());
  }
}

template <class Behaviour, class Message>
void resume_reminder(void* behaviour, Context& ctx, const Continuation& continuation, const Reply*) {
  static_cast<Behaviour*>(behaviour)->on(ctx, continuation.as<Message>());
}

constexpr bool has_named_handler(std::span<const ReminderEntry> declared, Wakeup kind) {
  for (const ReminderEntry& entry : declared) {
    if (entry.kind == kind && (kind == Wakeup::reply || !entry.name.empty())) return true;
  }
  return false;
}

[[noreturn, gnu::cold, gnu::noinline]] inline void refuse_continuation(Wakeup kind, std::uint32_t id) {
  throw std::logic_error(
      std::string(kind == Wakeup::reply ? "a reply" : "a reminder") + " is for the handler with the id " +
      std::to_string(id) +
      ", which this version of the module lacks: declare the handler under its former name");
}

// Runs the turn of a named handler. Returns nullopt if the continuation is for `on_reply` or `on_reminder`.
// `Functions` are the type's EntityFunctions.
template <Wakeup kind, class Functions>
std::optional<shoal_status> run_named(void* type, void* slot, const shoal_turn* turn,
                                      const shoal_continuation& continuation, const Reply* reply) noexcept {
  if constexpr (has_named_handler(Functions::entity.reminders, kind)) {
    const TypeInfo& info = Functions::info(type);
    const ReminderEntry* found = nullptr;
    for (const ReminderEntry& entry : info.reminders) {
      if (entry.kind == kind && entry.id == continuation.id && entry.resume != nullptr) found = &entry;
    }
    if (found == nullptr && (kind == Wakeup::reply ? info.hooks.on_reply : info.hooks.on_reminder)) return {};
    const auto resume = [&](typename Functions::Behaviour& target, Context& ctx) {
      if (found == nullptr) refuse_continuation(kind, continuation.id);
      found->resume(&target, ctx, Continuation(continuation, info), reply);
    };
    if constexpr (Functions::is_guarded) {
      if (found != nullptr && !found->is_const)
        return Functions::template run_turn<false>(type, slot, turn, resume);
    }
    return Functions::template run_turn<true>(type, slot, turn, resume);
  }
  return {};
}

}  // namespace shoal::detail
