#pragma once
// DurableTurn: what a turn of a durable entity leaves for the log: the events it recorded, the reminders it
// set or took away, and the ids of what it emits.
//
// One for each lane's turn, lent to it by the shard whose turn it is. Its memory is reused turn after turn.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/ledgers/reminders.hpp"
#include "host/lanes/ledgers/tell_windows.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

// Header of every record a durable entity emits: JOURNAL/TYPE/SHARD/SEQUENCE/INDEX. After a crash a record
// may be sent again, with the same id.
inline constexpr std::string_view emit_id_header = "shoal-emit-id";

struct PartitionPlan;

// Of one turn, in order.
class DurableTurn {
 public:
  struct Event {
    std::uint32_t index;  // in the type's table of events
    std::size_t at;
    std::size_t size;
  };

  // `reminders` are those of its shard; they outlive the turn.
  void begin(const Reminders& reminders) {
    reminders_ = &reminders;
    slot_ = nullptr;
    takes_events_ = false;
    has_failed_ = false;
    may_emit_ = true;
    record_ = nullptr;
    clear();
  }
  // The shard keeps too much that Kafka has refused.
  void refuse_emits() { may_emit_ = false; }
  bool may_emit() const { return may_emit_; }
  // There is an object in the slot: from now on events are taken, where the type has any. What its making
  // has set stays.
  void enter(const modules::EntityType& type, void* slot, bool takes_events) {
    type_ = &type;
    slot_ = slot;
    takes_events_ = takes_events;
  }
  // The source of the records whose turns follow, and what of it has finished.
  struct SourceMark {
    std::uint32_t source = 0;  // journal::type_number of the topic
    Offset finished_below{0};
    const PartitionPlan* plan = nullptr;
  };
  void set_source(const SourceMark& mark) { source_ = mark; }
  const SourceMark& source() const { return source_; }
  // The record that caused the turn, if the log is to say that it has had it.
  void set_record(const shoal_record* record) { record_ = record; }
  const shoal_record* record() const { return record_; }

  // Of which record of which log its emits are, and how many that record has already. `log` outlives the
  // turn.
  void number_emits(std::string_view log, std::uint64_t sequence, std::uint32_t emits) {
    log_ = log;
    sequence_ = sequence;
    emits_before_ = emits;
  }
  // Of the turn's emit number `index`. Valid until the next call.
  std::string_view emit_id(std::uint32_t index);

  // Records an event and applies it. A status but OK leaves nothing recorded; where `apply` failed, the turn
  // has to fail, whatever the behaviour makes of it.
  shoal_status persist(shoal_turn& turn, std::uint32_t index, shoal_bytes event, std::size_t bytes_max);

  // Keeps a reminder for the entity. TOO_LARGE where the turn or the entity has too much or too many of them,
  // OVERLOADED where the shard has.
  shoal_status set_reminder(std::string_view entity, const shoal_reminder& reminder, std::size_t bytes_max);
  // Keeps that there is none of this name; TOO_LARGE where the turn has too much.
  shoal_status cancel_reminder(std::string_view entity, std::string_view name, std::size_t bytes_max);
  // The windows that the turn's tells go into; they outlive it.
  void send_tells_to(const TellWindows& windows) { windows_ = &windows; }
  // Adds a tell of so many bytes to the turn's. TOO_LARGE for one above the limit. OVERLOADED at the shard's
  // hard limit, which does not apply to the turn of a record: a batch of records is bounded anyway.
  shoal_status add_tell(std::size_t bytes);
  // The turn needs a record for an ask or the outcome of a request, which takes at most so many bytes.
  void require_record(std::size_t bytes) {
    needs_record_ = true;
    add_message_bytes(bytes);
  }
  void add_message_bytes(std::size_t bytes) { message_bytes_ += bytes; }
  bool needs_record() const { return needs_record_; }
  // The turn is the `on_reply` of the ask with this number.
  void end_ask(std::uint64_t number) {
    ended_ask_ = number;
    require_record(ended_ask_bytes);
  }
  // 0: none.
  std::uint64_t ended_ask() const { return ended_ask_; }

  // Notes a change that is decided already: the first one of a turn that a reminder causes.
  void change_reminder(std::string_view entity, const ReminderChange& change);

  bool has_failed() const { return has_failed_; }
  std::size_t reminders() const { return changes_.size(); }
  // Change number `index`. Valid until the next one.
  ReminderChange reminder(std::size_t index) const {
    const Change& change = changes_[index];
    return {view(change.at, change.name_size), change.due_ms,
            view(change.at + change.name_size, change.content_size)};
  }
  // Of events and reminders.
  std::size_t bytes() const { return bytes_.size(); }
  // The bytes that the reminders take in a record, at most.
  std::size_t reminder_bytes() const { return reminder_bytes_; }
  std::size_t tells() const { return tells_; }
  // The bytes that its tells, asks and answers take in a record, at most.
  std::size_t message_bytes() const { return message_bytes_; }
  std::span<const Event> events() const { return events_; }
  std::string_view bytes_of(const Event& event) const { return view(event.at, event.size); }
  void clear() {
    events_.clear();
    changes_.clear();
    reminder_bytes_ = 0;
    reminders_more_ = bytes_more_ = 0;
    tells_ = message_bytes_ = 0;
    ended_ask_ = 0;
    needs_record_ = false;
    bytes_.clear();
  }

 private:
  static constexpr std::size_t ended_ask_bytes = 16;

  // Of a reminder: the name and, behind it, the content stand in `bytes_`.
  struct Change {
    std::size_t at;
    std::size_t name_size;
    std::size_t content_size;
    std::int64_t due_ms;
  };

  std::int64_t held_bytes(std::string_view entity, std::string_view name) const;
  std::string_view view(std::size_t at, std::size_t size) const {
    return {reinterpret_cast<const char*>(bytes_.data()) + at, size};
  }

  const modules::EntityType* type_ = nullptr;
  const Reminders* reminders_ = nullptr;
  const TellWindows* windows_ = nullptr;
  void* slot_ = nullptr;
  bool takes_events_ = false;
  bool has_failed_ = false;
  bool may_emit_ = true;
  bool needs_record_ = false;
  const shoal_record* record_ = nullptr;
  SourceMark source_;
  std::uint32_t emits_before_ = 0;
  std::string_view log_;
  std::uint64_t sequence_ = 0;
  std::string id_;
  std::vector<Event> events_;
  std::vector<Change> changes_;
  std::size_t reminder_bytes_ = 0;
  // How many more than before the changes leave the entity and the shard with, or how many fewer.
  std::int64_t reminders_more_ = 0;
  std::int64_t bytes_more_ = 0;
  std::size_t tells_ = 0;
  std::size_t message_bytes_ = 0;
  std::uint64_t ended_ask_ = 0;
  std::string content_;  // reused
  std::vector<std::uint8_t> bytes_;
};

}  // namespace shoal::lanes
