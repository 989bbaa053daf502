#pragma once
// TypeInfo describes an entity type to a Context: the module's constants and the result of `configure`.

#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "shoal/abi/entity.h"
#include "shoal/codec.hpp"
#include "shoal/detail/value_shape.hpp"
#include "shoal/host.hpp"

namespace shoal {
class Continuation;
class Reply;
}  // namespace shoal

namespace shoal::detail {

// The host version that the testkit reports.
inline constexpr char testkit_version[] = "testkit";

// The address of this variable identifies T without RTTI.
template <class T>
inline constexpr char type_tag = 0;

struct MessageEntry {
  const char* name = nullptr;
  const Codec* codec = nullptr;
  ShapeOf body = nullptr;
  ShapeOf reply = nullptr;
  const void* reply_tag = nullptr;
  shoal_batch_limits batch{};
};

// A message that the module's code sends with a typed call. The list is complete once the library is loaded,
// because each entry is a static variable of a template. No constant could collect those.
struct SentMessage;
inline const SentMessage* sent_messages = nullptr;

struct SentMessage {
  [[gnu::cold, gnu::noinline]] SentMessage(const char* to, const char* message, const Codec* as, ShapeOf sent,
                                           ShapeOf expected) noexcept
      : type(to), name(message), codec(as), body(sent), reply(expected), next(sent_messages) {
    sent_messages = this;
  }

  std::string_view type;
  std::string_view name;
  const Codec* codec;
  ShapeOf body;
  ShapeOf reply;
  const SentMessage* next;
};

struct DeclaredType {
  const char* name;
  std::span<const MessageEntry> messages;
  std::span<const std::string_view> sinks;
};

struct EventEntry {
  const char* name = nullptr;
  std::uint32_t version = 0;
  const Codec* codec = nullptr;
  const void* tag = nullptr;  // the type_tag of the current version's struct
  std::uint32_t number = 0;   // event_number(name)
};

// Each has its own continuation ids.
enum class Wakeup : std::uint8_t { reminder, timer, reply };

// The declared payload of a continuation that a host stores: that of a reminder, a timer or a typed ask.
struct ReminderEntry {
  Wakeup kind = Wakeup::reminder;
  std::uint32_t id = 0;  // of the continuation
  ShapeOf payload = nullptr;
  const void* tag = nullptr;  // the payload's reply_tag
  // The rest is set for a named handler (named_handlers.hpp).
  std::string_view name = {};     // empty if the handler is declared with an id
  const void* handler = nullptr;  // the type_tag of its ReplyHandler or ReminderHandler
  void (*resume)(void* behaviour, Context&, const Continuation&, const Reply*) = nullptr;
  bool is_const = false;
};

// Which optional hooks the behaviour has.
struct Hooks {
  bool on_reply = false;
  bool on_timer = false;
  bool on_receive_timeout = false;
  bool on_reminder = false;
  bool on_alarm = false;
};

// A type-erased pointer to one of the module's objects, checked on access.
struct Tagged {
  const void* tag = nullptr;
  void* object = nullptr;

  template <class T>
  T& as(const char* what) const {
    if (tag != &type_tag<T>) throw std::logic_error(what);
    return *static_cast<T*>(object);
  }
};

struct TypeInfo {
  const char* name = "";
  const Codec* codec = nullptr;  // the default for outgoing values
  std::span<const MessageEntry> messages;
  std::span<const EventEntry> events;
  std::span<const ReminderEntry> reminders;
  Hooks hooks;
  const Host* host = nullptr;
  Tagged shared;    // the module's shared object
  Tagged settings;  // the result of `configure`
};

inline const Codec& codec_of_type(const TypeInfo& type) { return *type.codec; }

// Throws DecodeError unless the type receives or sends with that codec.
inline const Codec& codec_by_id(const TypeInfo& type, shoal_codec id) {
  for (const MessageEntry& message : type.messages) {
    if (message.codec->id == id) return *message.codec;
  }
  if (type.codec->id == id) return *type.codec;
  for (const SentMessage* sent = sent_messages; sent != nullptr; sent = sent->next) {
    if (sent->codec->id == id) return *sent->codec;
  }
  throw DecodeError("no message of this type uses codec " + std::to_string(id) +
                    ": decode the body with shoal::decode<T>(codec, body)");
}

}  // namespace shoal::detail
