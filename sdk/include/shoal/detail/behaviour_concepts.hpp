#pragma once
// These concepts find a behaviour's handlers and hooks, which shoal/entity.hpp describes.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

#include "shoal/batch.hpp"
#include "shoal/context.hpp"
#include "shoal/detail/declared_names.hpp"
#include "shoal/detail/declared_reply.hpp"
#include "shoal/fields.hpp"
#include "shoal/protocol.hpp"

namespace shoal::detail {

template <class Behaviour, class Message>
concept Handles =
    requires(Behaviour& behaviour, Context& ctx, const Message& message) { behaviour.on(ctx, message); };

template <class Behaviour, class Value>
concept TakesBatch = requires(Batch<Value> batch) { Behaviour::on(batch); };

// The first test spares an ordinary message the instantiation of a Batch.
template <class Behaviour, class Message>
concept HandlesBatch = (!Handles<Behaviour, Message>) &&
                       (TakesBatch<Behaviour, Message> || TakesBatch<Behaviour, std::optional<Message>>);

template <class Behaviour, class Message>
concept BatchesTombstones = HandlesBatch<Behaviour, Message> && TakesBatch<Behaviour, std::optional<Message>>;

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

template <class Behaviour, class Message, class Declared>
concept ReturnsOther = !
std::is_void_v<Returned<Behaviour, Message>> && !std::is_same_v<Returned<Behaviour, Message>, Raw> &&
    !is_same_reply<Returned<Behaviour, Message>, Declared>;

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

}  // namespace shoal::detail
