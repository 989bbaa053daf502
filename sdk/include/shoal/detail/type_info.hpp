#pragma once
// TypeInfo describes an entity type to a Context: the module's constants and the result of `configure`.

#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

#include "shoal/codec.hpp"
#include "shoal/detail/value_shape.hpp"
#include "shoal/host.hpp"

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

// Timers and reminders have separate continuation ids.
enum class Wakeup : std::uint8_t { reminder, timer };

// The declared payload of a reminder or of a timer, which a host stores as a reminder.
struct ReminderEntry {
  Wakeup kind = Wakeup::reminder;
  std::uint32_t id = 0;  // of the continuation
  ShapeOf payload = nullptr;
  const void* tag = nullptr;  // the payload's reply_tag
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
  throw DecodeError("no message of this type uses codec " + std::to_string(id) +
                    ": decode the body with shoal::decode<T>(codec, body)");
}

}  // namespace shoal::detail
