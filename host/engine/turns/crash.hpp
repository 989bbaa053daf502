#pragma once
// A Crash says which entity's code was running when a host's process died. The same encoding is used in the
// data directory, in a shard's log and between members; journal/FORMAT.md specifies it.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/messages/entity_ref.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {

// What made the entity's code run. The values are stored.
enum class CrashCause : std::uint8_t {
  state,       // no turn: its state was being recovered, saved, migrated or described
  own_turn,    // a turn without a message, such as a timer, a reminder or `on_stop`
  record,      // a Kafka record
  tell,        // a reliable tell from a durable entity
  request,     // a message with an idempotency key or an ask id
  reply,       // the reply to a durable entity's ask
  unnumbered,  // a message or reply that can be recognized only by its content
  unrepeated,  // a message that is never delivered again
};
inline constexpr std::size_t crash_causes = static_cast<std::size_t>(CrashCause::unrepeated) + 1;

// Recognizes a message when it is delivered again, on any host.
struct TurnIdentity {
  bool operator==(const TurnIdentity&) const = default;
  bool has_message() const { return cause > CrashCause::own_turn; }

  CrashCause cause = CrashCause::own_turn;
  std::uint64_t hash = 0;
};

// Stands for a batch of several inputs. With an empty entity id, it blames none of them.
inline constexpr TurnIdentity whole_batch{CrashCause::record, 0};

// How the code has ended the process. The values are stored.
enum class CrashKind : std::uint8_t { signal, exit, hang };

// The values are stored, and the highest one wins.
enum class CrashVerdict : std::uint8_t {
  pending,      // the module file may be on trial, or is being replaced
  counted,      // the module file stays
  rolled_back,  // the crash has no further effect
};

inline constexpr std::size_t crash_entity_bytes_max = 1'024;
inline constexpr std::size_t crash_name_bytes_max = 128;  // for `file` and `member`
inline constexpr std::size_t crash_bytes_max = crash_entity_bytes_max + 2 * crash_name_bytes_max + 128;

template <class Text>
struct BasicCrash {
  bool operator==(const BasicCrash&) const = default;
  // Whether a record has caused it before reaching an entity, for example in its source's format, or
  // a whole batch has.
  bool precedes_entity() const { return turn.cause == CrashCause::record && entity.empty(); }

  std::uint64_t process = 0;  // the dead process's host number, which identifies the crash
  std::int64_t unix_ms = 0;   // for a hang, when it began
  Text member{};              // the host's name
  Text file{};                // the module file with its settings: see modules::Generation::label
  TypeNumber type{};          // 0 if no entity's code was running
  ShardId shard{};
  Text entity{};
  TurnIdentity turn{};
  CrashKind kind = CrashKind::signal;
  // The remaining fields only ever increase, so copies of a crash can be merged in any order.
  CrashVerdict verdict = CrashVerdict::pending;
  bool is_unparked = false;  // an operator has unparked the entity since
  bool is_resumed = false;   // an operator has resumed the type since
};
using Crash = BasicCrash<std::string>;
using CrashView = BasicCrash<std::string_view>;  // for the signal handler, which must not allocate

// Writes at most `crash_bytes_max` bytes.
template <class Sink, class Text>
void put_crash(Sink& sink, const BasicCrash<Text>& crash) {
  sink.put(crash.process);
  journal::put_signed(sink, crash.unix_ms);
  journal::put_text(sink, std::string_view(crash.member).substr(0, crash_name_bytes_max));
  journal::put_text(sink, std::string_view(crash.file).substr(0, crash_name_bytes_max));
  sink.put(crash.type.value);
  sink.put(crash.shard.value);
  journal::put_text(sink, std::string_view(crash.entity).substr(0, crash_entity_bytes_max));
  sink.put(static_cast<std::uint64_t>(crash.turn.cause));
  sink.put(crash.turn.hash);
  sink.put(static_cast<std::uint64_t>(crash.verdict));
  sink.put((crash.is_unparked ? 1U : 0U) | (crash.is_resumed ? 2U : 0U) |
           static_cast<unsigned>(crash.kind) << 2U);
}

// Malformed input fails the reader.
Crash take_crash(journal::FieldReader& reader);
std::string encode_crash(const Crash& crash);

}  // namespace shoal::engine
