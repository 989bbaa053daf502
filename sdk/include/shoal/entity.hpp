#pragma once
// shoal::entity declares an entity type: its messages, events, reminders and codecs. The declaration is
// checked at compile time.
//
//   shoal::entity<Aircraft>("aircraft")
//       .on<Flight, void>("flight", shoal::json)
//       .on<Summary, Aircraft>("summary", shoal::json)
//
// The type is implemented by a behaviour, a class that needs no base class. Each entity is one object of it,
// and its data members are the entity's state. A behaviour has:
//
//   Behaviour();                                  or Behaviour(shoal::Context& ctx)
//   void on(shoal::Context&, const Message&);     one overload for each message; a returned value is the
//   reply SHOAL_FIELDS(Behaviour, …)                    the members that are saved, loaded and shown
//
// The following hooks are optional and must be public. A hook with the wrong signature is a compile error.
//
//   static Settings configure(const shoal::Config&);
//       Called once when the module is loaded. Handlers read the result with ctx.settings<Settings>().
//   static shoal::Admission admit(const shoal::Record&);     or admit(const shoal::Record&, const Settings&)
//       Filters each Kafka record before it is routed to the entity of its key. Called on several threads.
//   void on(shoal::Context&, shoal::Tombstone);
//       Handles a record with a null value. Without this overload, such a record becomes a dead letter.
//   void on_reply(shoal::Context&, const shoal::Reply&);
//       Gets the replies of asks by name. A typed ask names its own handler (see Entity::on_reply).
//   void on_timer(shoal::Context&, const shoal::Timer&);
//   void on_receive_timeout(shoal::Context&);
//   void on_reminder(shoal::Context&, const shoal::Reminder&);
//   void on_alarm(shoal::Context&);
//       Called when the watermark has passed the time of ctx.set_alarm, which ctx.event_time() returns.
//   void on_stop(shoal::Context&, shoal::StopReason);
//       The entity's last turn before it leaves memory.
//   void apply(const Event&);
//       One overload for each event. Called by ctx.persist, and again when the log is replayed. A turn that
//       changes a saved member anywhere else fails. Const handlers are spared the cost of that check.
//   void migrate(const OlderState&);
//       One overload for each older version of the state.
//   void revert(OlderState&) const;
//       The inverse of `migrate`, used by rollbacks. Define it for the newest older versions, without gaps.
//
// `shoal entity set` and `shoal entity import` call `void validate() const` if the behaviour, or a row's
// value, has it. It rejects the operator's value by throwing an exception whose message names the field.

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

#include "shoal/abi/entity.h"
#include "shoal/codec.hpp"
#include "shoal/context.hpp"
#include "shoal/detail/behaviour_concepts.hpp"
#include "shoal/detail/declared_reply.hpp"
#include "shoal/detail/named_handlers.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/detail/value_shape.hpp"
#include "shoal/event_number.hpp"
#include "shoal/fields.hpp"
#include "shoal/protocol.hpp"

namespace shoal {
namespace detail {

// The versions of one event, newest first. `OlderStructs` were written by older versions of the module.
template <class Struct, class... OlderStructs>
struct EventStructs {};

constexpr shoal_batch_limits limits_of(BatchOptions options) {
  if (options.size < 1 || options.size > SHOAL_BATCH_SIZE_MAX) throw "a batch's size must be 1 to 10,000";
  if (options.wait.count() < 0 || options.wait.count() > SHOAL_BATCH_WAIT_MS_MAX)
    throw "a batch's wait must be 0 to 1,000 ms";
  return {options.size, static_cast<std::uint32_t>(options.wait.count())};
}

}  // namespace detail

// The declaration of an entity type. shoal::entity creates it.
template <class BehaviourType, class MessageTypes = detail::Types<>, class EventTypes = detail::Types<>,
          class OlderStateTypes = detail::Types<>, std::size_t reminder_count = 0,
          class DeclaredTypes = detail::Types<>>
struct Entity {
  using Behaviour = BehaviourType;
  using Messages = MessageTypes;
  using Events = EventTypes;
  using OlderStates = OlderStateTypes;
  using Declared = DeclaredTypes;  // an Exchange for each message, and the named handlers

  const char* name = nullptr;
  std::array<detail::MessageEntry, Messages::size> messages{};
  std::array<detail::EventEntry, Events::size> events{};
  std::array<detail::ReminderEntry, reminder_count> reminders{};
  // These are optionals rather than null pointers, because comparing an address with null is not a constant
  // expression in sanitizer builds.
  std::optional<const Codec*> send_codec;   // default: the codec of the first message
  std::optional<const Codec*> state_codec;  // default: the codec that all messages share
  shoal_execution execution = SHOAL_EXECUTION_LANE;
  std::array<std::string_view, 32> sinks{};
  std::size_t sink_count = 0;

  // Declares a message: its struct, the name that sources, tells and asks use, and the codec of its body.
  // `ReplyType` is what the handler passes to ctx.reply, or void if it never replies. It becomes the response
  // in the type's OpenAPI document, and the testkit fails a turn that replies with another type. The default
  // allows any reply.
  template <class Message, class ReplyType = Raw>
  consteval auto on(const char* message_name, const Codec& codec) const {
    static_assert(
        detail::Handles<Behaviour, Message> || detail::HandlesBatch<Behaviour, Message>,
        "the behaviour has no function on(shoal::Context&, const Message&) for this message, and no "
        "static function on(shoal::Batch<Message>)");
    detail::check_message_name(message_name);
    detail::check_distinct(messages, message_name);
    using ReplyBody = typename detail::ReplyOf<Behaviour, Message, ReplyType>::type;
    static_assert(!detail::ReturnsOther<Behaviour, Message, ReplyBody>,
                  "the handler returns another type than the reply that .on<Message, Reply> declares");
    Entity<Behaviour, typename Messages::template Append<Message>, Events, OlderStates, reminder_count,
           typename Declared::template Append<detail::Exchange<Message, ReplyBody>>>
        longer{};
    using Body = std::conditional_t<detail::Undecoded<Message>, Raw, Message>;
    longer.messages = detail::appended(
        messages, detail::MessageEntry{message_name, &codec, &detail::shape_of<Body>,
                                       &detail::shape_of<ReplyBody>, detail::reply_tag<ReplyBody>()});
    longer.events = events;
    if constexpr (detail::HandlesBatch<Behaviour, Message>) {
      longer.messages.back().batch = detail::limits_of({});
      return with_rest(longer).blocking();
    } else {
      return with_rest(longer);
    }
  }

  // Sets the size and the wait of a declared message's batches (see shoal/batch.hpp).
  template <class Message>
  consteval Entity batch(BatchOptions options) const {
    static_assert(
        detail::HandlesBatch<Behaviour, Message>,
        "the behaviour must handle this message only with a static function on(shoal::Batch<Message>)");
    Entity changed = *this;
    const auto is_it = []<class... All>(detail::Types<All...>) {
      return std::array<bool, Messages::size>{std::is_same_v<All, Message>...};
    }(Messages{});
    if (is_it == decltype(is_it){}) throw "declare the message with .on before .batch";
    for (std::size_t i = 0; i < is_it.size(); ++i) {
      if (is_it[i]) changed.messages[i].batch = detail::limits_of(options);
    }
    return changed;
  }

  // Declares an event for ctx.persist and `apply`. `OlderEvents` are the structs of its older versions,
  // newest first. Each needs its own `apply` overload, or a constructor `Event(const OlderEvent&)`.
  template <class Event, class... OlderEvents>
  consteval auto event(const char* event_name, const Codec& codec) const {
    static_assert(detail::Applies<Behaviour, Event>,
                  "the behaviour has no function apply(const Event&) for this event");
    detail::check_message_name(event_name);
    detail::check_distinct(events, event_name);
    detail::check_distinct_numbers(events, event_number(event_name));
    using Structs = detail::EventStructs<Event, OlderEvents...>;
    Entity<Behaviour, Messages, typename Events::template Append<Structs>, OlderStates, reminder_count,
           Declared>
        longer{};
    longer.messages = messages;
    longer.events =
        detail::appended(events, detail::EventEntry{event_name, 1 + sizeof...(OlderEvents), &codec,
                                                    &detail::type_tag<Event>, event_number(event_name)});
    return with_rest(longer);
  }

  // Declares a member function that typed asks name, with the signature
  //
  //   void handler(shoal::Context&, const shoal::Answer<Reply>&);     optionally with a third one, const
  //   Data&
  //
  // Pending asks are stored under `handler_name`, so keep that when you rename the function. Hosts notice if
  // it disappears, or if `Data` changes.
  template <auto handler>
  consteval auto on_reply(std::string_view handler_name) const {
    detail::check_message_name(handler_name);
    return with_reply_handler<handler>(event_number(handler_name), handler_name);
  }
  // Lets the function take over from `on_reply` the asks that were made by name with `shoal::then(id, data)`.
  // An ask without a continuation has the id 0. Typed asks use the first declaration of their handler.
  template <auto handler>
  consteval auto on_reply(std::uint32_t id) const {
    return with_reply_handler<handler>(id, {});
  }

  // Declares a struct for ctx.remind, which `on(shoal::Context&, const Message&)` handles. Only the entity
  // itself can send it. Pending reminders are stored under `message_name`, and hosts notice if that
  // disappears, or if the struct changes.
  template <class Message>
  consteval auto reminder(std::string_view message_name) const {
    static_assert(detail::Handles<Behaviour, Message>,
                  "the behaviour has no function on(shoal::Context&, const Message&) for this reminder");
    detail::check_message_name(message_name);
    using Handler = detail::ReminderHandler<Message>;
    detail::ReminderEntry entry =
        payload_entry<Message>(detail::Wakeup::reminder, event_number(message_name));
    entry.name = message_name;
    entry.handler = &detail::type_tag<Handler>;
    if constexpr (detail::Handles<Behaviour, Message>)
      entry.resume = &detail::resume_reminder<Behaviour, Message>;
    entry.is_const = detail::HandlesAsConst<true, Behaviour, Message>;
    return with_continuation<Handler>(entry);
  }

  // Declares that the reminders which are set with `shoal::then(id, payload)` have this type of payload, so
  // that hosts notice if it changes. To change it, use a new id, and keep declaring and handling the old one.
  // `set_reminder` and `as` throw std::logic_error for a payload that is undeclared or has another type.
  template <class Payload>
  consteval auto reminder(std::uint32_t id) const {
    static_assert(detail::OnReminder<Behaviour>, "the behaviour has no function on_reminder");
    return with_payload<Payload>(detail::Wakeup::reminder, id);
  }
  // Declares the same for timers, whose ids are separate from those of reminders.
  template <class Payload>
  consteval auto timer(std::uint32_t id) const {
    static_assert(detail::OnTimer<Behaviour>, "the behaviour has no function on_timer");
    return with_payload<Payload>(detail::Wakeup::timer, id);
  }

  // Sets the codec of the saved state; `shoal::raw` saves nothing. `Older` are the structs of older state
  // versions, newest first. Each needs a `migrate` overload and may have a `revert` overload. Without this
  // call, the state is saved as version 1 with the codec that the type uses for all messages. A type that
  // uses several codecs does not compile without it.
  template <class... Older>
  consteval auto state(const Codec& codec) const {
    static_assert(Described<Behaviour>, "the behaviour has no SHOAL_FIELDS, so there is no state to save");
    static_assert((detail::Migrates<Behaviour, Older> && ...),
                  "the behaviour has no function migrate(const OlderState&) for an older state");
    static_assert(((detail::Reverts<Behaviour, Older> || !detail::DeclaresRevert<Behaviour, Older>)&&...),
                  "revert has the wrong signature: declare it as void revert(OlderState&) const");
    static_assert(
        detail::revertible_count<Behaviour>(detail::Types<Older...>{}) ==
            (0U + ... + unsigned{detail::Reverts<Behaviour, Older>}),
        "revert skips a version: each struct that is newer than one with revert(OlderState&) needs one too");
    Entity<Behaviour, Messages, Events, detail::Types<Older...>, reminder_count, Declared> changed{};
    changed.messages = messages;
    changed.events = events;
    auto result = with_rest(changed);
    result.state_codec = &codec;
    return result;
  }

  // Sets the default codec of outgoing values, which is otherwise the codec of the first message.
  consteval Entity sends(const Codec& codec) const {
    Entity changed = *this;
    changed.send_codec = &codec;
    return changed;
  }

  // Declares a sink that the handlers pass to ctx.emit, so that a host refuses to deploy the type into an
  // application without it. Call it once for each such sink. Undeclared sinks can be used, but are not
  // checked.
  consteval Entity emits(std::string_view sink) const {
    if (sink_count == sinks.size()) throw "a type can declare at most 32 sinks";
    Entity changed = *this;
    changed.sinks[changed.sink_count++] = sink;
    return changed;
  }

  // Declares that handlers may block. The host runs them on a thread pool instead of a lane.
  consteval Entity blocking() const {
    Entity changed = *this;
    changed.execution = SHOAL_EXECUTION_BLOCKING;
    return changed;
  }

 private:
  template <class Payload>
  consteval auto with_payload(detail::Wakeup kind, std::uint32_t id) const {
    static_assert(!std::is_same_v<Payload, NoPayload>, "an id without a payload needs no declaration");
    return with_continuation<>(payload_entry<Payload>(kind, id));
  }

  template <class Payload>
  static constexpr detail::ReminderEntry payload_entry(detail::Wakeup kind, std::uint32_t id) {
    return {kind, id, &detail::shape_of<Payload>, detail::reply_tag<Payload>()};
  }

  template <auto handler>
  consteval auto with_reply_handler(std::uint32_t id, std::string_view handler_name) const {
    using Owner = typename detail::HandlerOf<handler>::Behaviour;
    using Data = typename detail::HandlerOf<handler>::Data;
    static_assert(std::is_base_of_v<Owner, Behaviour>,
                  "a reply's handler must be a member of the behaviour: void handler(shoal::Context&, const "
                  "shoal::Answer<Reply>&), optionally with a third parameter const Data&");
    using Payload = std::conditional_t<std::is_same_v<Data, NoPayload>, void, Data>;
    detail::ReminderEntry entry = payload_entry<Payload>(detail::Wakeup::reply, id);
    entry.name = handler_name;
    entry.handler = &detail::type_tag<detail::ReplyHandler<handler>>;
    if constexpr (std::is_base_of_v<Owner, Behaviour>)
      entry.resume = &detail::resume_reply<Behaviour, handler>;
    entry.is_const = std::is_const_v<Owner>;
    return with_continuation<detail::ReplyHandler<handler>>(entry);
  }

  template <class... Handler>
  consteval auto with_continuation(const detail::ReminderEntry& entry) const {
    for (const detail::ReminderEntry& other : reminders) {
      if (other.kind == entry.kind && other.id == entry.id)
        throw "two reminders, timers or reply handlers of the type have the same name or id";
    }
    Entity<Behaviour, Messages, Events, OlderStates, reminder_count + 1,
           typename Declared::template Append<Handler...>>
        longer{};
    longer.messages = messages;
    longer.events = events;
    longer.reminders = detail::appended(reminders, entry);
    return with_rest(longer);
  }

  template <class Other>
  constexpr Other with_rest(Other other) const {
    other.name = name;
    if constexpr (std::is_same_v<decltype(other.reminders), decltype(reminders)>) other.reminders = reminders;
    other.send_codec = send_codec;
    other.state_codec = state_codec;
    other.execution = execution;
    other.sinks = sinks;
    other.sink_count = sink_count;
    return other;
  }
};

// Declares an entity type that `Behaviour` implements. The name must match `[a-z][a-z0-9_-]{0,63}`.
template <class Behaviour>
consteval auto entity(const char* name) {
  static_assert(std::default_initializable<Behaviour> || detail::ConstructedInTurn<Behaviour>,
                "a behaviour must be constructible as Behaviour() or Behaviour(shoal::Context&)");
  static_assert(alignof(Behaviour) <= 4096, "a behaviour's alignment must not exceed 4096 bytes");
  static_assert(!detail::MsgpackDefined<Behaviour>,
                "MSGPACK_DEFINE cannot describe a state, which needs field names: add SHOAL_FIELDS");
  detail::check_hooks<Behaviour>();
  detail::check_type_name(name);
  Entity<Behaviour> entity{};
  entity.name = name;
  return entity;
}

namespace detail {
template <class Declaration>
consteval auto with_messages(const Declaration& declaration, const MessageName*, Types<>) {
  return declaration;
}
template <class Declaration, class Message, class ReplyType, class... Rest>
consteval auto with_messages(const Declaration& declaration, const MessageName* next,
                             Types<Exchange<Message, ReplyType>, Rest...>) {
  return with_messages(declaration.template on<Message, ReplyType>(next->name, *next->codec), next + 1,
                       Types<Rest...>{});
}
}  // namespace detail

// Declares an entity type with the name and the messages of a protocol. `.on` can add further messages.
template <class Behaviour, class... Exchanges>
consteval auto entity(const Protocol<Exchanges...>& implemented) {
  return detail::with_messages(entity<Behaviour>(implemented.name), implemented.messages.data(),
                               detail::Types<Exchanges...>{});
}

}  // namespace shoal
