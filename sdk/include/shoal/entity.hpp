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
#include "shoal/detail/declared_names.hpp"
#include "shoal/detail/declared_reply.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/detail/value_shape.hpp"
#include "shoal/event_number.hpp"
#include "shoal/fields.hpp"

namespace shoal {
namespace detail {

template <class... Ts>
struct Types {
  static constexpr std::size_t size = sizeof...(Ts);
  template <class... More>
  using Append = Types<Ts..., More...>;
};

template <class Behaviour, class Message>
concept Handles =
    requires(Behaviour& behaviour, Context& ctx, const Message& message) { behaviour.on(ctx, message); };

template <class Behaviour, class Message>
using MutatingHandler = decltype(std::declval<Behaviour&>().on(
    std::declval<Context&>(), std::declval<const Message&>())) (Behaviour::*)(Context&, const Message&);

// True if the type has a StateGuard, but `on` for this message cannot change the behaviour. The last test may
// instantiate a template with a const behaviour, so it is made only where it matters.
template <bool is_guarded, class Behaviour, class Message>
concept HandlesAsConst = is_guarded && (!requires {
                                           static_cast<MutatingHandler<Behaviour, Message>>(&Behaviour::on);
                                         }) && Handles<const Behaviour, Message>;

template <class Behaviour, class Message>
using Returned = std::remove_cvref_t<decltype(std::declval<Behaviour&>().on(std::declval<Context&>(),
                                                                            std::declval<const Message&>()))>;

// The reply's type is that which `.on` declares, or else that which the handler returns.
template <class Behaviour, class Message, class Declared>
struct ReplyOf : std::type_identity<Declared> {};
template <class Behaviour, class Message>
  requires Handles<Behaviour, Message> && (!std::is_void_v<Returned<Behaviour, Message>>)
struct ReplyOf<Behaviour, Message, Raw> : std::type_identity<Returned<Behaviour, Message>> {};

template <class Behaviour, class Message>
void handle(Behaviour& behaviour, Context& ctx, const Message& message) {
  if constexpr (std::is_void_v<Returned<Behaviour, Message>>) {
    behaviour.on(ctx, message);
  } else {
    ctx.reply(behaviour.on(ctx, message));
  }
}

// A message that gets its body as it is, like Raw. Uses braces, because compilers disagree on whether
// is_constructible covers aggregate initialization.
template <class Message>
concept Undecoded = (!Described<Message> && !MsgpackDefined<Message>) &&
                    requires(std::string_view text) { Message{text}; };

template <class Behaviour>
concept HandlesTombstones = requires(Behaviour& behaviour, Context& ctx) { behaviour.on(ctx, Tombstone{}); };

template <class Behaviour, class Event>
concept Applies = requires(Behaviour& behaviour, const Event& event) { behaviour.apply(event); };

template <class Behaviour, class State>
concept Migrates = requires(Behaviour& behaviour, const State& state) { behaviour.migrate(state); };

// Rejects parameters that bind to a temporary, since those cannot return the result.
template <class Behaviour, class State>
concept Reverts = requires(const Behaviour& behaviour, State& state) {
                    { behaviour.revert(state) } -> std::same_as<void>;
                  } && (!requires(const Behaviour& behaviour) { behaviour.revert(std::declval<State>()); });

// Matches any function that is meant to be `revert`, so that a wrong signature fails the build rather than a
// rollback.
template <class Behaviour, class State>
concept DeclaresRevert = requires(Behaviour& behaviour, State& state) { behaviour.revert(state); } ||
                         requires(Behaviour& behaviour, State& state) { behaviour.revert(&state); } ||
                         requires(Behaviour& behaviour) {
                           { behaviour.revert() } -> std::same_as<State>;
                         };

// Counts the older structs, newest first, up to the first one that has no `revert`.
template <class Behaviour, class... Older>
consteval std::uint32_t revertible_count(Types<Older...>) {
  std::uint32_t count = 0;
  for (const bool reverts : {Reverts<Behaviour, Older>..., false}) {
    if (!reverts) break;
    ++count;
  }
  return count;
}

template <class Behaviour>
concept Configures = requires(const Config& config) { Behaviour::configure(config); };

template <class Behaviour>
concept Admits = requires(const Record& record) {
                   { Behaviour::admit(record) } -> std::same_as<Admission>;
                 };

// `admit` with the settings that `configure` returned.
template <class Behaviour>
concept AdmitsBySettings = requires(const Record& record, const Config& config) {
                             {
                               Behaviour::admit(record, Behaviour::configure(config))
                               } -> std::same_as<Admission>;
                           };

template <class Behaviour>
concept OnReply =
    requires(Behaviour& behaviour, Context& ctx, const Reply& reply) { behaviour.on_reply(ctx, reply); };

template <class Behaviour>
concept OnTimer =
    requires(Behaviour& behaviour, Context& ctx, const Timer& timer) { behaviour.on_timer(ctx, timer); };

template <class Behaviour>
concept OnReceiveTimeout =
    requires(Behaviour& behaviour, Context& ctx) { behaviour.on_receive_timeout(ctx); };

template <class Behaviour>
concept OnReminder = requires(Behaviour& behaviour, Context& ctx, const Reminder& reminder) {
                       behaviour.on_reminder(ctx, reminder);
                     };

template <class Behaviour>
concept OnAlarm = requires(Behaviour& behaviour, Context& ctx) { behaviour.on_alarm(ctx); };

template <class Behaviour>
concept OnStop =
    requires(Behaviour& behaviour, Context& ctx, StopReason reason) { behaviour.on_stop(ctx, reason); };

// Matches an overload of `on` that is meant for tombstones, even if its signature is wrong. A template that
// accepts any message does not count.
template <class Behaviour>
concept DeclaresTombstoneHandler = requires(Behaviour& behaviour) { behaviour.on(Tombstone{}); } ||
                                   (
                                       requires(Behaviour & behaviour, Context& ctx, Tombstone& tombstone) {
                                         behaviour.on(ctx, tombstone);
                                       } && !requires(Behaviour & behaviour, Context& ctx,
                                                      HookNames& other) { behaviour.on(ctx, other); });

template <class Behaviour>
consteval void check_hooks() {
  static_assert(Configures<Behaviour> || !DeclaresConfigure<Behaviour>,
                "configure has the wrong signature: declare it public, as static Settings configure(const "
                "shoal::Config&)");
  static_assert(Admits<Behaviour> || AdmitsBySettings<Behaviour> || !DeclaresAdmit<Behaviour>,
                "admit has the wrong signature: declare it public, as static shoal::Admission admit(const "
                "shoal::Record&), optionally with a second parameter const Settings&");
  static_assert(
      HandlesTombstones<Behaviour> || !DeclaresTombstoneHandler<Behaviour>,
      "on has the wrong signature: declare it public, as void on(shoal::Context&, shoal::Tombstone)");
  static_assert(OnReply<Behaviour> || !DeclaresOnReply<Behaviour>,
                "on_reply has the wrong signature: declare it public, as void on_reply(shoal::Context&, "
                "const shoal::Reply&)");
  static_assert(OnTimer<Behaviour> || !DeclaresOnTimer<Behaviour>,
                "on_timer has the wrong signature: declare it public, as void on_timer(shoal::Context&, "
                "const shoal::Timer&)");
  static_assert(OnReceiveTimeout<Behaviour> || !DeclaresOnReceiveTimeout<Behaviour>,
                "on_receive_timeout has the wrong signature: declare it public, as void "
                "on_receive_timeout(shoal::Context&)");
  static_assert(OnReminder<Behaviour> || !DeclaresOnReminder<Behaviour>,
                "on_reminder has the wrong signature: declare it public, as void "
                "on_reminder(shoal::Context&, const shoal::Reminder&)");
  static_assert(OnAlarm<Behaviour> || !DeclaresOnAlarm<Behaviour>,
                "on_alarm has the wrong signature: declare it public, as void on_alarm(shoal::Context&)");
  static_assert(OnStop<Behaviour> || !DeclaresOnStop<Behaviour>,
                "on_stop has the wrong signature: declare it public, as void on_stop(shoal::Context&, "
                "shoal::StopReason)");
}

// An aggregate is never constructed from a Context, even if its first member could be.
template <class Behaviour>
concept ConstructedInTurn = std::constructible_from<Behaviour, Context&> && (!std::is_aggregate_v<Behaviour>);

template <class Entry, std::size_t size>
consteval std::array<Entry, size + 1> appended(const std::array<Entry, size>& entries, const Entry& last) {
  std::array<Entry, size + 1> longer{};
  for (std::size_t i = 0; i < size; ++i) longer[i] = entries[i];
  longer[size] = last;
  return longer;
}

// The versions of one event, newest first. `OlderStructs` were written by older versions of the module.
template <class Struct, class... OlderStructs>
struct EventStructs {};

}  // namespace detail

// The declaration of an entity type. shoal::entity creates it.
template <class BehaviourType, class MessageTypes = detail::Types<>, class EventTypes = detail::Types<>,
          class OlderStateTypes = detail::Types<>, std::size_t reminder_count = 0>
struct Entity {
  using Behaviour = BehaviourType;
  using Messages = MessageTypes;
  using Events = EventTypes;
  using OlderStates = OlderStateTypes;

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
    static_assert(detail::Handles<Behaviour, Message>,
                  "the behaviour has no function on(shoal::Context&, const Message&) for this message");
    detail::check_message_name(message_name);
    detail::check_distinct(messages, message_name);
    Entity<Behaviour, typename Messages::template Append<Message>, Events, OlderStates, reminder_count>
        longer{};
    using ReplyBody = typename detail::ReplyOf<Behaviour, Message, ReplyType>::type;
    using Body = std::conditional_t<detail::Undecoded<Message>, Raw, Message>;
    longer.messages = detail::appended(
        messages, detail::MessageEntry{message_name, &codec, &detail::shape_of<Body>,
                                       &detail::shape_of<ReplyBody>, detail::reply_tag<ReplyBody>()});
    longer.events = events;
    return with_rest(longer);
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
    Entity<Behaviour, Messages, typename Events::template Append<Structs>, OlderStates, reminder_count>
        longer{};
    longer.messages = messages;
    longer.events =
        detail::appended(events, detail::EventEntry{event_name, 1 + sizeof...(OlderEvents), &codec,
                                                    &detail::type_tag<Event>, event_number(event_name)});
    return with_rest(longer);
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
    Entity<Behaviour, Messages, Events, detail::Types<Older...>, reminder_count> changed{};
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
    for (const detail::ReminderEntry& other : reminders) {
      if (other.kind == kind && other.id == id) throw "two reminders or timers of the type have the same id";
    }
    Entity<Behaviour, Messages, Events, OlderStates, reminder_count + 1> longer{};
    longer.messages = messages;
    longer.events = events;
    longer.reminders = detail::appended(
        reminders, detail::ReminderEntry{kind, id, &detail::shape_of<Payload>, detail::reply_tag<Payload>()});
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

}  // namespace shoal
