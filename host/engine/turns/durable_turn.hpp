#pragma once
// DurableTurn collects what a durable entity's turn contributes to the shard's log: events, changes to
// rows and reminders, and the ids of emits (output records for Kafka). A turn is one run of an entity's code,
// such as the handling of one message.
//
// Each lane reuses one DurableTurn for all turns. The running shard attaches it to the lane's `Turn`, the
// context object for calls into entities. A reminder is a timer that is stored in the log.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_tables/reminders.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/engine/turns/row_changes.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// Every Kafka record that a durable entity emits has this header, with the value
// JOURNAL/TYPE/SHARD/SEQUENCE/INDEX. After a crash, a record may be sent again with the same id.
inline constexpr std::string_view emit_id_header = "shoal-emit-id";

struct PartitionPlan;
class StateAudit;

// Everything is kept in the order in which the turn produced it.
class DurableTurn {
 public:
  struct Event {
    std::uint32_t index;  // the index in the entity type's table of events
    // The offset and length of the serialized event in the turn's buffer; see `bytes_of`.
    std::size_t at;
    std::size_t size;
  };

  // `reminders` are the reminders of the entity's shard, and must outlive the turn. `bytes_max` limits its
  // events and reminders, and its tells. The recorder limits the sum of all effects.
  void begin(const Reminders& reminders, std::size_t bytes_max) {
    bytes_max_ = bytes_max;
    reminders_ = &reminders;
    slot_ = nullptr;
    audit_ = nullptr;
    takes_events_ = false;
    has_failed_ = false;
    record_ = nullptr;
    has_kept_record_ = false;
    clear();
  }
  // Called once the entity's object, at `slot`, has been constructed. From now on, events are accepted if the
  // type is event-sourced. Changes that the constructor made are kept.
  void enter(const modules::EntityType& type, void* slot, bool takes_events) {
    type_ = &type;
    slot_ = slot;
    takes_events_ = takes_events;
  }
  // Shows the turn's events to the audit, until the turn is restarted or the next one begins.
  void set_audit(StateAudit* audit) { audit_ = audit; }
  StateAudit* audit() const { return audit_; }
  // Describes the partition from which the following turns' Kafka records come. All offsets below
  // `finished_below` have finished.
  struct SourceMark {
    std::uint32_t source = 0;  // identifies the topic: journal::type_number of the topic's name
    Offset finished_below{0};
    const PartitionPlan* plan = nullptr;
    modules::MessageNumber message{};  // as which the records are delivered
    std::string_view worker{};         // the id of the worker that gets them; empty if their keys are the ids
  };
  void set_source(const SourceMark& mark) { source_ = mark; }
  const SourceMark& source() const { return source_; }
  // Sets the Kafka record that caused the turn, if the log has to mark that record as processed.
  void set_record(const shoal_record* record) { record_ = record; }
  const shoal_record* record() const { return record_; }
  // Notes that the turn is the `on_reply` of an ordered ask that has kept a Kafka record, or runs a
  // forwarded one. A log has marked that record as processed already.
  void set_kept_record() { has_kept_record_ = true; }

  // Sets the parts of the turn's emit ids: the log's name, the sequence number of the log record that will
  // hold the emits, and the number of emits that this log record already has. `log` must outlive the turn.
  void number_emits(std::string_view log, std::uint64_t sequence, std::uint32_t emits) {
    log_ = log;
    sequence_ = sequence;
    emits_before_ = emits;
  }
  // Returns the id of the turn's emit number `index`. The result is valid until the next call.
  std::string_view emit_id(std::uint32_t index);

  // Records an event and applies it to the entity. On an error nothing is recorded. If the entity's `apply`
  // failed, the turn must fail, even if the behaviour ignores the status.
  // `index` is as in `Event`.
  shoal_status persist(shoal_turn& turn, std::uint32_t index, shoal_bytes event);

  // Buffers a new reminder. Returns TOO_LARGE if the turn would exceed its limit.
  shoal_status set_reminder(std::string_view entity, const shoal_reminder& reminder);
  // Buffers the cancellation of a reminder. Returns TOO_LARGE if the turn would exceed its limit.
  shoal_status cancel_reminder(std::string_view entity, std::string_view name);
  // Buffers the entity's alarm, unless it has one that is no later.
  void set_alarm(std::string_view entity, std::int64_t time_ms);
  // Sets the shard's buffers of unacknowledged tells, which limit the turn's tells. `windows` must outlive
  // the turn.
  void send_tells_to(const TellWindows& windows) { windows_ = &windows; }
  // Accounts for a tell of that size. Returns TOO_LARGE at the turn's limit, and OVERLOADED if
  // the shard has reached its hard limit of unacknowledged tells. The hard limit does not apply to a Kafka
  // record's turn or to the replies to its ordered asks, because the shard has stopped consuming by then.
  shoal_status add_tell(std::size_t bytes);
  // Notes that the turn needs a log record for an ask or a request's outcome, which takes at most `bytes`.
  void require_record(std::size_t bytes) {
    needs_record_ = true;
    add_message_bytes(bytes);
  }
  void add_message_bytes(std::size_t bytes) { message_bytes_ += bytes; }
  bool needs_record() const { return needs_record_; }
  // Notes that the turn is the `on_reply` of the ask with this number.
  void end_ask(std::uint64_t number) {
    ended_ask_ = number;
    require_record(ended_ask_bytes);
  }
  // Returns the number that was passed to `end_ask`, or 0.
  std::uint64_t ended_ask() const { return ended_ask_; }

  // Buffers a change without checking limits.
  void change_reminder(std::string_view entity, const ReminderChange& change);
  // Cancels or reschedules the reminder that has triggered the turn. Requires: it is the turn's first change.
  void fire_reminder(std::string_view entity, const ReminderChange& change) {
    change_reminder(entity, change);
    fired_bytes_ = reminder_bytes_;
  }
  bool has_fired_reminder() const { return fired_bytes_ > 0; }

  // Has an event-sourced entity's resulting state logged in place of the turn's events.
  void log_state() { logs_state_ = true; }
  bool logs_state() const { return logs_state_; }
  // Notes that an operator has replaced the state, which counts as one revision of an event-sourced entity.
  void replace_state() { replaces_state_ = true; }
  bool replaces_state() const { return replaces_state_; }
  // Discards what the entity's code has done, but keeps the effects of `fire_reminder` and `end_ask`.
  void restart();

  RowChanges& rows() { return rows_; }
  const RowChanges& rows() const { return rows_; }
  bool changes_rows_or_reminders() const { return rows_.size() + changes_.size() > 0; }
  // Whether the host's memory for rows and reminders is full, and the turn's changes together need more.
  bool exceeds_row_budget(std::string_view entity) const;

  // Whether the entity's `apply` has failed in `persist`.
  bool has_failed() const { return has_failed_; }
  std::size_t reminders() const { return changes_.size(); }
  // Returns the reminder change number `index`. The result is valid until the next change.
  ReminderChange reminder(std::size_t index) const {
    const Change& change = changes_[index];
    return {view(change.at, change.name_size), change.due_ms,
            view(change.at + change.name_size, change.content_size)};
  }
  std::size_t bytes_max() const { return bytes_max_; }
  // The size of the events, rows and reminders.
  std::size_t bytes() const { return bytes_.size() + rows_.bytes(); }
  // An upper bound on the size of the rows and reminders in a log record.
  std::size_t row_and_reminder_bytes() const { return rows_.bytes() + reminder_bytes_; }
  std::size_t tells() const { return tells_; }
  // An upper bound on the size of the tells, asks and answers in a log record.
  std::size_t message_bytes() const { return message_bytes_; }
  // The part of `message_bytes` that is for tells.
  std::size_t tell_bytes() const { return tell_bytes_; }
  std::span<const Event> events() const { return events_; }
  std::string_view bytes_of(const Event& event) const { return view(event.at, event.size); }
  // Also undoes the changes to rows, unless they have been kept.
  void clear() {
    rows_.undo();
    events_.clear();
    changes_.clear();
    reminder_bytes_ = fired_bytes_ = 0;
    tells_ = tell_bytes_ = message_bytes_ = 0;
    ended_ask_ = 0;
    needs_record_ = logs_state_ = replaces_state_ = false;
    bytes_.clear();
  }

 private:
  static constexpr std::size_t ended_ask_bytes = 16;

  // A change to a reminder. The reminder's name, followed by its content, is in `bytes_`.
  struct Change {
    std::size_t at;
    std::size_t name_size;
    std::size_t content_size;
    std::int64_t due_ms;
  };

  bool has_capacity(std::size_t bytes) const;
  std::string_view view(std::size_t at, std::size_t size) const {
    return {reinterpret_cast<const char*>(bytes_.data()) + at, size};
  }

  const modules::EntityType* type_ = nullptr;
  const Reminders* reminders_ = nullptr;
  const TellWindows* windows_ = nullptr;
  std::size_t bytes_max_ = 0;
  void* slot_ = nullptr;
  StateAudit* audit_ = nullptr;
  bool takes_events_ = false;
  bool has_failed_ = false;
  bool needs_record_ = false;
  bool logs_state_ = false;
  bool replaces_state_ = false;
  bool has_kept_record_ = false;
  const shoal_record* record_ = nullptr;
  SourceMark source_;
  std::uint32_t emits_before_ = 0;
  std::string_view log_;
  std::uint64_t sequence_ = 0;
  std::string id_;
  std::vector<Event> events_;
  std::vector<Change> changes_;
  std::size_t reminder_bytes_ = 0;
  std::size_t fired_bytes_ = 0;  // the part of `reminder_bytes_` that `fire_reminder` has added
  RowChanges rows_;
  std::size_t tells_ = 0;
  std::size_t tell_bytes_ = 0;
  std::size_t message_bytes_ = 0;
  std::uint64_t ended_ask_ = 0;
  std::string content_;  // a reused buffer
  std::vector<std::uint8_t> bytes_;
};

}  // namespace shoal::engine
