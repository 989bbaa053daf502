#pragma once
// Context is a handler's interface to the host during one turn, that is, while one entity handles one
// message. It is valid only during the call that receives it, and only on that thread. Never store it.
//
// Effects (replies, tells, emits, timers and so on) are buffered. The host releases them after the turn
// succeeds, and discards them if it fails. An effect that the host rejects throws EffectError, for example
// for an unknown sink or a call that is not allowed in the current phase. An uncaught exception fails the
// turn, and its record becomes a dead letter. A durable entity then returns to its previous state; any other
// entity restarts empty.
//
// Values are structs with SHOAL_FIELDS. `reply` encodes them with the codec of the incoming message. Other
// calls use the type's default codec, unless their options specify one. The default is set by
// `.sends(codec)`, and is otherwise the codec of the type's first message. shoal::Raw is sent unchanged, and
// shoal::Tombstone is sent as a null value.
//
// A typed call, such as `tell<Depot>(id, Arrived{})`, names the receiver's behaviour if this file's
// SHOAL_MODULE declares it, or else a struct with its protocol (shoal/protocol.hpp). A forward declaration of
// the behaviour suffices. The call takes the names and the codec from there, and then is the call by name.
// It does not compile unless the receiver handles the message.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "shoal/abi/entity.h"
#include "shoal/buffer.hpp"
#include "shoal/codec.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/declared_reminder.hpp"
#include "shoal/detail/declared_reply.hpp"
#include "shoal/detail/named_handlers.hpp"
#include "shoal/detail/route.hpp"
#include "shoal/detail/state_guard.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/errors.hpp"
#include "shoal/host.hpp"
#include "shoal/messages.hpp"
#include "shoal/record.hpp"

namespace shoal {

namespace detail {
// Defined in shoal/json.hpp.
template <class T>
struct ReplicaDecoder;
class RowAccess;
class Operator;
struct AlarmPass;
struct MessageOfTurn;
}  // namespace detail

class Context {
 public:
  // Only the SDK constructs contexts.
  // Requires: the arguments outlive this object.
  Context(const shoal_turn& turn, const detail::TypeInfo& type, detail::StateGuard* guard = nullptr)
      : turn_(turn), type_(type), guard_(guard), random_(turn.random), reply_codec_(type.codec) {}
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  // The entity's id. In the turn of a Kafka record, this is the record's key, unless the entity is a worker.
  std::string_view id() const { return detail::to_view(turn_.entity_id); }
  // The name of the entity's type. `{type_name(), id()}` is the entity's own address.
  std::string_view type_name() const { return type_.name; }
  // The number of the entity's shard, from 0 to `shards()` - 1. For a worker, this is also its id.
  std::uint32_t shard() const { return turn_.shard; }
  // The number of shards of the entity's type, which for workers is the number of workers.
  std::uint32_t shards() const { return turn_.shard_count; }

  // The wall-clock time, which is constant during a turn.
  std::chrono::sys_time<std::chrono::nanoseconds> now() const {
    return std::chrono::sys_time<std::chrono::nanoseconds>{std::chrono::nanoseconds{turn_.now_ns}};
  }
  // The time of the Kafka record or alarm that has led to this turn. Tells, asks and emits pass it on, and
  // `on_reply` has that of the turn that asked. A turn may have no such time, as for a timer or an HTTP
  // request. A handler of a timed type then gets an EffectError, and any other caller gets the present time.
  Timestamp event_time() const {
    if (turn_.event_time_ms >= 0) return Timestamp{Milliseconds{turn_.event_time_ms}};
    // A recovery runs the constructor without a time, and a passivation runs `on_stop` without one.
    if (is_type_timed() && turn_.phase != SHOAL_PHASE_CONSTRUCT && turn_.phase != SHOAL_PHASE_STOP)
      throw EffectError(Status::not_found, "event_time()",
                        "this turn has none: check ctx.is_timed(), or use ctx.now() for the wall clock");
    return std::chrono::floor<Milliseconds>(now());
  }
  // Whether the type has watermarks: it has `upstream`, or its sources have `time`.
  bool is_type_timed() const { return turn_.timing != SHOAL_TIMING_NONE; }
  // Whether this turn handles an alarm, or a record or an upstream type's tell that is not late. In a timed
  // type, only such a turn and the replies to its asks give their messages a time.
  bool is_timed() const { return turn_.timing == SHOAL_TIMING_TIMED; }
  // Throws EffectError with Status::unsupported, which names `what` and the remedy, unless `is_timed()`.
  void require_timed(std::string_view what) const {
    if (!is_timed()) [[unlikely]]
      throw EffectError(Status::unsupported, what, why_untimed());
  }
  // The earliest time whose alarm cannot have fired. It is `event_time()`, unless the input is behind the
  // watermark of its partition. Such input is late, and its turn is discarded, unless an operator or `accept`
  // takes it, or the turn passes it on to a type downstream. Throws EffectError unless `is_timed()`.
  Timestamp watermark() const {
    require_timed("watermark()");
    return Timestamp{Milliseconds{turn_.watermark_ms}};
  }
  // Declares that the input belongs to a result that is still open, because its alarm is not before
  // `watermark()`. Operators do that for you.
  void accept() { turn_.effects->accept(&turn_); }
  // Identifies the partition of this turn's record, or the entity that sent its reliable tell; otherwise 0.
  // Input from one origin arrives in order. The number is a hash that is the same in every run.
  std::uint64_t origin() const { return turn_.effects->origin(&turn_); }
  Random& random() { return random_; }

  // The Kafka record that triggered this turn, if any. In the `on_reply` of an ordered ask, this is the
  // record of the turn that asked.
  std::optional<Record> record() const {
    if (turn_.record == nullptr) return std::nullopt;
    return Record(*turn_.record);
  }

  // The W3C `traceparent` of the incoming message or record, if any.
  std::optional<std::string_view> traceparent() const {
    shoal_bytes value{};
    if (turn_.effects->traceparent(&turn_, &value) != SHOAL_STATUS_OK) return std::nullopt;
    return detail::to_view(value);
  }

  // The message's idempotency key, or else the id that all attempts of an ask with `retry_for` share.
  std::optional<std::string_view> request_id() const {
    shoal_bytes value{};
    if (turn_.effects->request_id(&turn_, &value) != SHOAL_STATUS_OK) return std::nullopt;
    return detail::to_view(value);
  }

  const Host& host() const { return *type_.host; }

  // The object returned by the behaviour's `configure`, shared by all entities of the type on all threads.
  // Throws std::logic_error if `Settings` is not its type.
  template <class Settings>
  const Settings& settings() const {
    return type_.settings.as<const Settings>(
        "settings<T>(): T is not the return type of the behaviour's configure()");
  }

  // The module's shoal::shared<T>() object. All threads use the same object, so it must be thread-safe.
  // Throws std::logic_error if the module does not declare it.
  template <class Shared>
  Shared& shared() const {
    return type_.shared.as<Shared>("shared<T>(): SHOAL_MODULE does not declare shoal::shared<T>()");
  }

  // Returns an entity of a replicated type from this host's memory, or null if there is no such entity. `T`
  // is a struct with SHOAL_FIELDS that names the fields that it needs. It is decoded once per change, and is
  // then shared between threads. The pointer is valid until the turn ends. The state is committed, but may be
  // out of date. Throws EffectError if the type is not in `types.NAME.reads`, and DecodeError if the entity
  // does not match `T`.
  template <class T>
  const T* read(std::string_view type, std::string_view id) const {
    static_assert(
        requires { sizeof(detail::ReplicaDecoder<T>); },
        "ctx.read decodes JSON: include shoal/json.hpp, and link shoal::json");
    return static_cast<const T*>(read_replica(type, id, detail::ReplicaDecoder<T>::abi));
  }

  // True if the sender is waiting for a `reply`.
  bool expects_reply() const { return turn_.expects_reply != 0; }

  // Replies to this turn's ask, at most once. Does nothing for a tell or a record. If the incoming message is
  // raw, a struct is encoded with the type's default codec.
  template <class T>
  void reply(const T& value) {
    detail::check_reply<T>(type_, message_);
    if (!expects_reply()) return;
    constexpr bool needs_codec = !std::is_same_v<T, Raw> && !std::is_same_v<T, Tombstone>;
    send_reply(ok_reply(value, needs_codec && reply_codec_ == &raw ? *type_.codec : *reply_codec_));
  }

  // Replies to this turn's ask with an error. The turn itself still succeeds.
  void reply_error(std::string_view reason, Status status = Status::failed) {
    if (expects_reply()) send_reply(error_reply(reason, status));
  }

  // Returns a token that identifies this turn's ask, so that a later turn can answer it with `reply_to`.
  ReplyToken reply_token() const {
    shoal_reply_token token{};
    require(turn_.effects->reply_token(&turn_, &token), "reply_token");
    return ReplyToken(token);
  }

  template <class T>
  void reply_to(const ReplyToken& token, const T& value, const Codec* codec = nullptr) {
    send_reply_to(token, ok_reply(value, codec_or_default(codec)));
  }

  void reply_error_to(const ReplyToken& token, std::string_view reason, Status status = Status::failed) {
    send_reply_to(token, error_reply(reason, status));
  }

  // Produces a record to a sink that is defined in the application. std::nullopt is a null key.
  template <class T>
  void emit(std::string_view sink, std::optional<std::string_view> key, const T& value,
            const EmitOptions& options = {}) {
    shoal_emit abi{};
    abi.size = sizeof(abi);
    abi.sink = detail::to_abi(sink);
    abi.key = detail::to_nullable_abi(key);
    const Codec& codec = codec_or_default(options.codec);
    abi.value = body(value, codec);
    abi.codec = codec.id;
    abi.headers = options.headers.empty() ? nullptr : &options.headers.front().abi_;
    abi.header_count = static_cast<std::uint32_t>(options.headers.size());
    abi.timestamp_ms = options.timestamp ? options.timestamp->time_since_epoch().count() : -1;
    require(turn_.effects->emit(&turn_, &abi), "emit to sink", sink);
  }

  // Sends a message without waiting for a reply. A durable entity's tell takes effect in order: exactly once
  // at a durable type, and at least once at any other. A non-durable entity's tell to a durable type takes
  // effect at least once if its turn handles a record or a durable entity's tell. Any other tell is delivered
  // at most once.
  template <class T>
  void tell(const Address& to, std::string_view message, const T& value, const TellOptions& options = {}) {
    const shoal_message abi = encoded_message(to, message, value, options);
    require(turn_.effects->tell(&turn_, &abi), "tell", message);
  }
  template <class To, class Message>
  void tell(std::string_view id, const Message& message, TellOptions options = {}) {
    using Route = detail::Route<To, Message>;
    options.codec = Route::codec;
    tell(Route::address(id), Route::name, message, options);
  }
  template <class To, class Message>
  void tell(const Message& message, const TellOptions& options = {}) {
    tell<To>(own_id<Message>(), message, options);
  }

  // Like `tell`, but requests a receipt. The receipt arrives in a later turn, as a call to `on_reply` with
  // the continuation `then`. It is ok if the message reached the requested level, and contains the error
  // otherwise. Level `none` requests no receipt. The receiver sees an ordinary tell. Throws EffectError with
  // Status::unsupported if the host cannot provide the level.
  template <class T, class Payload = NoPayload>
  void tell(const Address& to, std::string_view message, const T& value, const TellOptions& options,
            const ReceiptOptions& receipt, const Then<Payload>& then = {}) {
    if (receipt.level == Receipt::none) return tell(to, message, value, options);
    require_hook(type_.hooks.on_reply || then.is_named, "tell with a receipt", "on_reply");
    shoal_message abi = encoded_message(to, message, value, options);
    abi.flags |= static_cast<std::uint32_t>(receipt.level);
    abi.timeout_ms = in_uint32(receipt.timeout, "tell: the receipt's timeout");
    Buffer payload;
    const shoal_continuation continuation = continuation_of(then, payload);
    const shoal_status status = turn_.effects->ask(&turn_, &abi, &continuation);
    if (status != SHOAL_STATUS_OK) {
      require(status, "tell with receipt " + std::string(to_string(receipt.level)), message);
    }
  }
  // The receipt goes to `handler`, which takes a shoal::Answer<void>. See the typed `ask`.
  template <class To, auto handler, class Message, class Data = NoPayload>
  void tell(std::string_view id, const Message& message, TellOptions options, const ReceiptOptions& receipt,
            const Data& data = {}) {
    static_assert(std::is_void_v<typename detail::HandlerOf<handler>::Value>,
                  "a receipt has no value: its handler must take a shoal::Answer<void>");
    using Route = detail::Route<To, Message>;
    options.codec = Route::codec;
    tell(Route::address(id), Route::name, message, options, receipt,
         detail::then_reply<handler>(type_, data));
  }

  // Sends a request. The reply arrives in a later turn, as a call to `on_reply` with the continuation `then`;
  // other messages may be handled in between. Every ask results in exactly one `on_reply`, which activates
  // the entity if necessary. A durable entity's ask survives a crash or a shard move.
  //
  // With `options.parallelism`, the ask is ordered, like Akka Streams' `mapAsync`. The entity's ordered asks
  // get their `on_reply` in the order in which they were made, and `record()` is then this turn's record.
  // While that many are outstanding, the entity's next Kafka records wait; messages and timers still run.
  //
  // With `options.retry_for`, the host repeats the ask until it is answered, or else `on_reply` gets
  // Status::deadline and the last error. Throws EffectError with Status::unsupported if the type is not
  // durable.
  template <class T, class Payload = NoPayload>
  void ask(const Address& to, std::string_view message, const T& value, const AskOptions& options = {},
           const Then<Payload>& then = {}) {
    require_hook(type_.hooks.on_reply || then.is_named, "ask", "on_reply");
    shoal_message abi = encoded_message(to, message, value, options);
    abi.timeout_ms = in_uint32(options.timeout, "ask: the timeout");
    Buffer payload;
    const shoal_continuation continuation = continuation_of(then, payload);
    if (options.retry_for != Milliseconds::zero()) return ask_with_retries(abi, continuation, options);
    if (options.parallelism == 0)
      return require(turn_.effects->ask(&turn_, &abi, &continuation), "ask", message);
    if (options.parallelism > SHOAL_PARALLELISM_MAX)
      throw EffectError(Status::invalid_argument, "ask", "the parallelism must be at most 16384");
    require(turn_.effects->ordered_ask(&turn_, &abi, &continuation, options.parallelism), "ask", message);
  }
  // The reply or the error goes to `handler` instead of `on_reply`, together with `data`, which may take
  // 64 KiB when encoded. The entity's type must declare it with `.on_reply<handler>(name)`:
  //
  //   ctx.ask<Customer, &Order::found>(id, Get{}, {.timeout = 1min}, placed);
  //   void found(shoal::Context&, const shoal::Answer<Profile>&, const Placed&);
  template <class To, auto handler, class Message, class Data = NoPayload>
  void ask(std::string_view id, const Message& message, AskOptions options = {}, const Data& data = {}) {
    using Route = detail::Route<To, Message, typename detail::HandlerOf<handler>::Value>;
    options.codec = Route::codec;
    ask(Route::address(id), Route::name, message, options, detail::then_reply<handler>(type_, data));
  }
  template <class To, auto handler, class Message, class Data = NoPayload>
  void ask(const Message& message, const AskOptions& options = {}, const Data& data = {}) {
    ask<To, handler>(own_id<Message>(), message, options, data);
  }

  // Forwards this turn's message unchanged. The receiver replies to the original sender.
  void forward(const Address& to) {
    const std::string_view name = message_ == nullptr ? "" : message_->name;
    const shoal_message abi = message_to(to, name, *reply_codec_, message_body_, TellOptions{});
    require(turn_.effects->forward(&turn_, &abi), "forward", name);
  }

  // Forwards a different message in place of this turn's. The receiver replies to the original sender.
  template <class T>
  void forward(const Address& to, std::string_view message, const T& value, const TellOptions& options = {}) {
    const shoal_message abi = encoded_message(to, message, value, options);
    require(turn_.effects->forward(&turn_, &abi), "forward", message);
  }
  template <class To, class Message>
  void forward(std::string_view id, const Message& message, TellOptions options = {}) {
    using Route = detail::Route<To, Message>;
    options.codec = Route::codec;
    forward(Route::address(id), Route::name, message, options);
  }

  // Rejects this turn's message: its record becomes a dead letter with the given reason. The turn does not
  // fail, so its state changes and effects are kept.
  void dead_letter(std::string_view reason) {
    require(turn_.effects->dead_letter(&turn_, detail::to_abi(reason)), "dead_letter");
  }

  // Schedules a call to `on_timer`. The name is 1 to 255 bytes long, and replaces any timer with the same
  // name. A durable entity stores a one-shot timer with its turn, unless its constructor sets it. Any other
  // timer is cancelled when the entity leaves memory. A payload must be declared with `.timer<Payload>(id)`.
  template <class Payload = NoPayload>
  void set_timer(std::string_view name, const TimerSchedule& schedule, const Then<Payload>& then = {}) {
    require_hook(type_.hooks.on_timer, "set_timer", "on_timer");
    detail::check_reminder(type_.reminders, then.id,
                           then.payload == nullptr ? nullptr : detail::reply_tag<Payload>(),
                           detail::Wakeup::timer);
    Buffer payload;
    shoal_timer abi{};
    abi.size = sizeof(abi);
    abi.name = detail::to_abi(name);
    abi.delay_ms = in_uint64(schedule.delay, "set_timer: the delay");
    abi.interval_ms = in_uint64(schedule.interval, "set_timer: the interval");
    abi.continuation = continuation_of(then, payload);
    require(turn_.effects->set_timer(&turn_, &abi), "set_timer", name);
  }
  template <class Payload = NoPayload>
  void set_timer(std::string_view name, Milliseconds delay, const Then<Payload>& then = {}) {
    set_timer(name, TimerSchedule{delay}, then);
  }
  void cancel_timer(std::string_view name) {
    require(turn_.effects->cancel_timer(&turn_, detail::to_abi(name)), "cancel_timer", name);
  }

  // Calls `on_receive_timeout` when the entity has received no message for `timeout`, which must be positive.
  void set_receive_timeout(Milliseconds timeout) {
    require_hook(type_.hooks.on_receive_timeout, "set_receive_timeout", "on_receive_timeout");
    if (timeout <= Milliseconds::zero()) throw EffectError(Status::invalid_argument, "set_receive_timeout");
    require(turn_.effects->set_receive_timeout(&turn_, static_cast<std::uint64_t>(timeout.count())),
            "set_receive_timeout");
  }
  void cancel_receive_timeout() {
    require(turn_.effects->set_receive_timeout(&turn_, 0), "cancel_receive_timeout");
  }

  // `stash` sets this turn's message aside. `unstash` redelivers all stashed messages after this turn, oldest
  // first.
  void stash() { require(turn_.effects->stash(&turn_), "stash"); }
  void unstash() { require(turn_.effects->unstash(&turn_), "unstash"); }

  // Appends an event to the entity's log, and calls `apply` with it before returning. The event must be
  // declared with `.event<Event>(...)`, and `types.NAME.durability` must be "events".
  template <class Event>
  void persist(const Event& event) {
    for (std::uint32_t index = 0; index < type_.events.size(); ++index) {
      const detail::EventEntry& entry = type_.events[index];
      if (entry.tag != &detail::type_tag<Event>) continue;
      if (guard_ != nullptr) guard_->check();
      const shoal_status status = turn_.effects->persist(&turn_, index, body(event, *entry.codec));
      if (guard_ != nullptr) guard_->accept();
      require_durability(status, "persist", entry.name, R"("events")");
      return;
    }
    throw EffectError(Status::not_found, "persist",
                      "the struct is not an event of this type: declare it with .event<Event>(name, codec)");
  }

  // Schedules a call to `on_reminder`, for durable types only. A reminder survives passivation, `stop` and
  // host restarts. It fires at least once, because a crash may undo its turn. It replaces any reminder with
  // the same name. A reminder that the constructor sets is set again on every activation, including one
  // caused by that reminder, so it repeats. A payload must be declared with `.reminder<Payload>(id)`.
  template <class Payload = NoPayload>
  void set_reminder(std::string_view name, const ReminderSchedule& schedule, const Then<Payload>& then = {}) {
    require_hook(type_.hooks.on_reminder || then.is_named, "set_reminder", "on_reminder");
    detail::check_reminder(type_.reminders, then.id,
                           then.payload == nullptr ? nullptr : detail::reply_tag<Payload>());
    Buffer payload;
    shoal_reminder abi{};
    abi.size = sizeof(abi);
    abi.name = detail::to_abi(name);
    abi.due_ms = schedule.due.time_since_epoch().count();
    abi.interval_ms = in_uint64(schedule.interval, "set_reminder: the interval");
    abi.continuation = continuation_of(then, payload);
    require_durability(turn_.effects->set_reminder(&turn_, &abi), "set_reminder", name,
                       R"("state" or "events")");
  }
  // These two set a reminder that fires once: after the delay, or at the time.
  template <class Count, class Unit, class Payload = NoPayload>
  void set_reminder(std::string_view name, std::chrono::duration<Count, Unit> delay,
                    const Then<Payload>& then = {}) {
    set_reminder(name, std::chrono::ceil<Milliseconds>(now()) + std::chrono::ceil<Milliseconds>(delay), then);
  }
  template <class Duration, class Payload = NoPayload>
  void set_reminder(std::string_view name, std::chrono::sys_time<Duration> due,
                    const Then<Payload>& then = {}) {
    set_reminder(name, ReminderSchedule{due}, then);
  }
  // Sets a reminder that delivers `message` to the handler `on(ctx, message)` of this entity, whose behaviour
  // is `Self`. The type must declare it with `.reminder<Message>(name)`. `when` is as for `set_reminder`.
  template <class Self, class When = ReminderSchedule, class Message>
  void remind(std::string_view name, const When& when, const Message& message) {
    set_reminder(name, when, detail::then_reminder<Self>(type_, message));
  }
  void cancel_reminder(std::string_view name) {
    require_durability(turn_.effects->cancel_reminder(&turn_, detail::to_abi(name)), "cancel_reminder", name,
                       R"("state" or "events")");
  }

  // Schedules a call to `on_alarm` after all input with an event time up to `time`; later input may have run
  // too. An entity has one alarm, which keeps the earlier of its old and new time, so `on_alarm` has to set
  // the next one. An alarm is durable, and takes effect once. Throws EffectError unless `is_timed()`, or if
  // `time` is before `watermark()`; from `event_time()` on, that makes the input late.
  void set_alarm(Timestamp time) {
    require_hook(type_.hooks.on_alarm, "set_alarm", "on_alarm");
    require_timed("set_alarm");
    const std::int64_t time_ms = time.time_since_epoch().count();
    if (time_ms < turn_.event_time_ms)
      throw EffectError(Status::invalid_argument, "set_alarm",
                        "the time is before that of this turn: use std::max(time, ctx.event_time())");
    require(turn_.effects->set_alarm(&turn_, time_ms), "set_alarm");
  }

  // Removes the entity from memory after this turn. The next message activates it again.
  void passivate() { require(turn_.effects->passivate(&turn_), "passivate"); }

  // Stops the entity after this turn. The next message creates a new incarnation.
  void stop() { require(turn_.effects->stop(&turn_), "stop"); }

  // Ends a durable entity after this turn, and deletes its state, events, rows, reminders and alarm, even
  // those of this turn. The turn's replies, messages and records are still sent, and `on_stop` is not called.
  // The next message creates a new entity. Throws EffectError if the type is not durable.
  void erase() {
    require_durability(turn_.effects->erase(&turn_), "erase", id(), R"("state" or "events")");
    if (guard_ != nullptr) guard_->dismiss();
  }

 private:
  friend struct detail::MessageOfTurn;
  friend class detail::RowAccess;
  friend class detail::Operator;

  const Codec& codec_or_default(const Codec* codec) const { return codec != nullptr ? *codec : *type_.codec; }

  template <class Message>
  static std::string_view own_id() {
    static_assert(NamesEntity<Message>, "the call needs the receiver's id, or a message with entity_id()");
    return Address::left_out;
  }

  std::string why_untimed() const {
    const std::string upstream = "types." + std::string(type_.name) + ".upstream";
    if (!is_type_timed()) return "the type has no watermark: set `time` in its sources, or " + upstream;
    return "this turn is not timed: its input is late, or is neither a record nor a timed tell from a type "
           "in " +
           upstream + "; check ctx.is_timed() first";
  }

  void ask_with_retries(const shoal_message& ask, const shoal_continuation& then, const AskOptions& options) {
    const std::uint64_t for_ms = in_uint64(options.retry_for, "ask: retry_for");
    require_durability(turn_.effects->retrying_ask(&turn_, &ask, &then, options.parallelism, for_ms),
                       "ask with retry_for", detail::to_view(ask.message), R"("state" or "events")");
  }

  const void* read_replica(std::string_view type, std::string_view id, const shoal_decoder& decoder) const {
    std::exception_ptr failure;
    const void* object = nullptr;
    const shoal_status status =
        turn_.effects->read(&turn_, detail::to_abi(type), detail::to_abi(id), &decoder, &failure, &object);
    if (status == SHOAL_STATUS_OK) [[likely]]
      return object;
    if (failure) std::rethrow_exception(failure);
    const std::string name(type);
    throw EffectError(Status{status}, "read '" + name + "'",
                      status == SHOAL_STATUS_NOT_FOUND
                          ? "add \"" + name + "\" to types." + type_.name + ".reads in the application"
                          : "");
  }

  template <class T>
  shoal_bytes body(const T& value, const Codec& codec) {
    if constexpr (std::is_same_v<T, Tombstone>) {
      return {nullptr, 0};
    } else {
      buffer_.clear();
      encode_into(codec, value, buffer_);
      return detail::to_abi(buffer_.view());
    }
  }

  template <class Payload>
  shoal_continuation continuation_of(const Then<Payload>& then, Buffer& out) const {
    shoal_continuation continuation{};
    continuation.id = then.id;
    if constexpr (!std::is_same_v<Payload, NoPayload>) {
      if (then.payload != nullptr) encode_into(*type_.codec, *then.payload, out);
    }
    continuation.payload = detail::to_abi(out.view());
    return continuation;
  }

  template <class Options>
  static shoal_message message_to(const Address& to, std::string_view message, const Codec& codec,
                                  shoal_bytes body, const Options& options) {
    shoal_message abi{};
    abi.size = sizeof(abi);
    if (options.activation == Activation::only_if_active) abi.flags = SHOAL_MESSAGE_ONLY_IF_ACTIVE;
    abi.type = detail::to_abi(to.type);
    abi.id = detail::to_abi(to.id);
    abi.message = detail::to_abi(message);
    abi.codec = codec.id;
    abi.body = body;
    if (!options.request_id.empty()) abi.request_id = detail::to_abi(options.request_id);
    return abi;
  }

  // The result is valid until the next value is encoded, because the body and any id taken from `value` are
  // stored in `buffer_`.
  template <class T, class Options>
  shoal_message encoded_message(Address to, std::string_view message, const T& value,
                                const Options& options) {
    const Codec& codec = codec_or_default(options.codec);
    shoal_bytes bytes = body(value, codec);
    if constexpr (NamesEntity<T>) {
      if (!to.has_id()) {
        const std::size_t body_bytes = buffer_.size();
        detail::append_id(value.entity_id(), buffer_);
        bytes = detail::to_abi(buffer_.view().substr(0, body_bytes));
        to.id = buffer_.view().substr(body_bytes);
      }
    }
    return message_to(to, message, codec, bytes, options);
  }

  template <class T>
  shoal_reply ok_reply(const T& value, const Codec& codec) {
    return {sizeof(shoal_reply), SHOAL_STATUS_OK, codec.id, 0, body(value, codec)};
  }
  static shoal_reply error_reply(std::string_view reason, Status status) {
    if (status == Status::ok) throw EffectError(Status::invalid_argument, "reply_error with status ok");
    return {sizeof(shoal_reply), static_cast<shoal_status>(status), SHOAL_CODEC_BYTES, 0,
            detail::to_abi(reason)};
  }
  void send_reply(const shoal_reply& abi) { require(turn_.effects->reply(&turn_, &abi), "reply"); }
  void send_reply_to(const ReplyToken& token, const shoal_reply& abi) {
    const shoal_reply_token to = token.to_abi();
    require(turn_.effects->reply_to(&turn_, &to, &abi), "reply_to");
  }

  static std::uint64_t in_uint64(Milliseconds duration, std::string_view what) {
    if (duration < Milliseconds::zero()) throw EffectError(Status::invalid_argument, what);
    return static_cast<std::uint64_t>(duration.count());
  }
  static std::uint32_t in_uint32(Milliseconds duration, std::string_view what) {
    const std::uint64_t count = in_uint64(duration, what);
    if (count > UINT32_MAX) throw EffectError(Status::invalid_argument, what);
    return static_cast<std::uint32_t>(count);
  }

  static void require_hook(bool present, std::string_view effect, std::string_view hook) {
    if (!present) {
      throw EffectError(Status::invalid_argument, effect,
                        "the behaviour has no function " + std::string(hook));
    }
  }

  static void require(shoal_status status, std::string_view effect, std::string_view about = {}) {
    if (status != SHOAL_STATUS_OK) refuse(status, effect, about);
  }
  [[noreturn, gnu::cold, gnu::noinline]] static void refuse(shoal_status status, std::string_view effect,
                                                            std::string_view about) {
    std::string text(effect);
    if (!about.empty()) text += " '" + std::string(about) + "'";
    throw EffectError(Status{status}, text);
  }

  // For effects that a host supports only if the type has one of the durabilities in `values`.
  void require_durability(shoal_status status, std::string_view effect, std::string_view about,
                          std::string_view values) const {
    if (status != SHOAL_STATUS_UNSUPPORTED) return require(status, effect, about);
    throw EffectError(Status::unsupported, std::string(effect) + " '" + std::string(about) + "'",
                      "set types." + std::string(type_.name) + ".durability = " + std::string(values) +
                          " in the application");
  }

  const shoal_turn& turn_;
  const detail::TypeInfo& type_;
  detail::StateGuard* guard_;  // null unless a handler could change an event-sourced state
  Random random_;
  const Codec* reply_codec_;                       // the codec of this turn's message
  const detail::MessageEntry* message_ = nullptr;  // this turn's message, if any
  shoal_bytes message_body_{nullptr, 0};
  detail::AlarmPass* alarm_pass_ = nullptr;  // set during `on_alarm`
  Buffer buffer_;
};

// Gives a Context the incoming message, which `reply` and `forward` need.
struct detail::MessageOfTurn {
  static void set(Context& ctx, const detail::MessageEntry& message, shoal_bytes body) {
    ctx.reply_codec_ = message.codec;
    ctx.message_ = &message;
    ctx.message_body_ = body;
  }
};

}  // namespace shoal
