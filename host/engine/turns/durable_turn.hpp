#pragma once
// DurableTurn collects what a durable entity's turn contributes to the shard's log: events, changes to
// rows and reminders, and the ids of emits (output records for Kafka). A turn is one run of an entity's code,
// such as the handling of one message.
//
// Each lane reuses one DurableTurn for all turns. The running shard attaches it to the lane's `Turn`, the
// context object for calls into entities. A reminder is a timer that is stored in the log. [lane]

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

// A turn has a context, a cause, and one or more attempts to run the entity's code. Its effects are kept in
// the order in which it produced them.
class DurableTurn {
 public:
  // Describes the partition from which Kafka records come. All offsets below `finished_below` have finished.
  struct SourceMark {
    std::uint32_t source = 0;  // identifies the topic: journal::type_number of the topic's name
    Offset finished_below{0};
    const PartitionPlan* plan = nullptr;
    modules::MessageNumber message{};  // as which the records are delivered
    std::string_view worker{};         // the id of the worker that gets them; empty if their keys are the ids
  };
  // What the shard lends to a turn. The objects must outlive the turn.
  struct Context {
    Reminders* reminders = nullptr;
    // Limits the turn's events and reminders, and its tells. The recorder limits the sum of all effects.
    std::size_t bytes_max = 0;
    // The shard's unacknowledged tells, whose hard limit applies to the turn; null if the turn is exempt.
    const TellWindows* tell_windows = nullptr;
    // The Kafka record that caused the turn, if the log has to mark that record as processed.
    const shoal_record* record = nullptr;
  };
  struct Event {
    std::uint32_t index;  // the index in the entity type's table of events
    // The offset and length of the serialized event in the turn's buffer; see `bytes_of`.
    std::size_t at;
    std::size_t size;
  };

  // The source applies to all following turns.
  void set_source(const SourceMark& mark) { source_ = mark; }
  const SourceMark& source() const { return source_; }

  void begin(const Context& context) {
    context_ = context;
    attempt_ = {};
    clear();
  }
  // Begins another attempt. Discards what the entity's code has done, but keeps the cause and its effects.
  void restart();
  // Discards the cause and all effects. Undoes the changes to rows, unless they have been kept.
  void clear() {
    cause_ = {};
    discard_effects();
  }

  // The context.
  std::size_t bytes_max() const { return context_.bytes_max; }
  const shoal_record* record() const { return context_.record; }
  // Called if it is not this turn that marks the record as processed.
  void drop_record() { context_.record = nullptr; }
  // Sets the parts of the turn's emit ids: the log's name, the sequence number of the log record that will
  // hold the emits, and the number of emits that this log record already has. `log` must outlive the turn.
  void number_emits(std::string_view log, std::uint64_t sequence, std::uint32_t emits) {
    numbering_ = {log, sequence, emits};
  }
  // Returns the id of the turn's emit number `index`. The result is valid until the next call.
  std::string_view emit_id(std::uint32_t index);

  // The cause, if the log has to record it.
  // Cancels or reschedules the reminder that has triggered the turn. Requires: it is the turn's first change.
  void fire_reminder(std::string_view entity, const ReminderChange& change) {
    change_reminder(entity, change);
    cause_.fired_bytes = totals_.reminder_bytes;
  }
  bool has_fired_reminder() const { return cause_.fired_bytes > 0; }
  // Notes that the turn is the `on_reply` of the ask with this number.
  void end_ask(std::uint64_t number) {
    cause_.ended_ask = number;
    require_record(ended_ask_bytes);
  }
  std::uint64_t ended_ask() const { return cause_.ended_ask; }  // 0 if there is none
  // Notes that an operator has replaced the state, which counts as one revision of an event-sourced entity.
  void replace_state() { cause_.replaces_state = true; }
  bool replaces_state() const { return cause_.replaces_state; }

  // Events. An attempt accepts them once the event-sourced entity at `slot` has been constructed.
  void accept_events(const modules::EntityType& type, void* slot) {
    attempt_.type = &type;
    attempt_.slot = slot;
  }
  // Shows the attempt's events to the audit, which may be null.
  void set_audit(StateAudit* audit) { attempt_.audit = audit; }
  StateAudit* audit() const { return attempt_.audit; }
  // Records an event and applies it to the entity. On an error nothing is recorded. `index` is as in `Event`.
  shoal_status persist(shoal_turn& turn, std::uint32_t index, shoal_bytes event);
  // Whether the entity's `apply` has failed. The turn must then fail, even if the behaviour ignores that.
  bool has_failed() const { return attempt_.has_failed; }
  std::span<const Event> events() const { return events_; }
  std::string_view bytes_of(const Event& event) const { return view(event.at, event.size); }
  // Has the entity's resulting state logged in place of the turn's events.
  void log_state() { totals_.logs_state = true; }
  bool logs_state() const { return totals_.logs_state; }

  // Reminders and rows. The first two functions return TOO_LARGE if the turn would exceed its limit.
  shoal_status set_reminder(std::string_view entity, const shoal_reminder& reminder);
  shoal_status cancel_reminder(std::string_view entity, std::string_view name);
  // Likewise for a stored timer. Cancelling one that does not exist logs nothing.
  shoal_status set_timer(std::string_view entity, const shoal_timer& timer, std::int64_t due_ms);
  shoal_status cancel_timer(std::string_view entity, std::string_view name);
  // Cancels the timers that earlier turns have stored, as far as the turn's limit allows.
  void cancel_timers(std::string_view entity);
  // Buffers the entity's alarm, unless it has one that is no later.
  void set_alarm(std::string_view entity, std::int64_t time_ms);
  // Buffers a change without checking limits.
  void change_reminder(std::string_view entity, const ReminderChange& change);
  std::size_t reminders() const { return changes_.size(); }
  // Returns the reminder change number `index`. The result is valid until the next change.
  ReminderChange reminder(std::size_t index) const {
    const Change& change = changes_[index];
    return {view(change.at, change.name_size), change.due_ms,
            view(change.at + change.name_size, change.content_size)};
  }
  RowChanges& rows() { return rows_; }
  const RowChanges& rows() const { return rows_; }
  bool changes_rows_or_reminders() const { return rows_.size() + changes_.size() > 0; }
  // An upper bound on the size of the rows and reminders in a log record.
  std::size_t row_and_reminder_bytes() const { return rows_.bytes() + totals_.reminder_bytes; }
  // The size of the events, rows and reminders.
  std::size_t bytes() const { return bytes_.size() + rows_.bytes(); }

  // Tells, asks and answers. The `Turn` buffers them, and this class only accounts for their sizes.
  // Returns TOO_LARGE at the turn's limit, and OVERLOADED at the hard limit of `Context::tell_windows`. That
  // limit does not apply while the turn has its `record`, because the shard has stopped consuming by then.
  shoal_status add_tell(std::size_t bytes);
  void add_message_bytes(std::size_t bytes) { totals_.message_bytes += bytes; }
  // Notes that the turn needs a log record for an ask or a request's outcome, which takes at most `bytes`.
  void require_record(std::size_t bytes) {
    totals_.needs_record = true;
    add_message_bytes(bytes);
  }
  bool needs_record() const { return totals_.needs_record; }
  std::size_t tells() const { return totals_.tells; }
  // Upper bounds on the size in a log record: of the tells, asks and answers, and of the tells alone.
  std::size_t message_bytes() const { return totals_.message_bytes; }
  std::size_t tell_bytes() const { return totals_.tell_bytes; }

 private:
  static constexpr std::size_t ended_ask_bytes = 16;

  struct Cause {
    std::size_t fired_bytes = 0;  // the part of `Totals::reminder_bytes` that `fire_reminder` has added
    std::uint64_t ended_ask = 0;
    bool replaces_state = false;
  };
  struct Attempt {
    const modules::EntityType* type = nullptr;
    void* slot = nullptr;  // null unless events are accepted
    StateAudit* audit = nullptr;
    bool has_failed = false;
  };
  // What the effects add up to.
  struct Totals {
    std::size_t reminder_bytes = 0;
    std::size_t tells = 0;
    std::size_t tell_bytes = 0;
    std::size_t message_bytes = 0;
    bool needs_record = false;
    bool logs_state = false;
  };
  struct Numbering {
    std::string_view log;
    std::uint64_t sequence = 0;
    std::uint32_t emits_before = 0;
  };
  // A change to a reminder. The reminder's name, followed by its content, is in `bytes_`.
  struct Change {
    std::size_t at;
    std::size_t name_size;
    std::size_t content_size;
    std::int64_t due_ms;
  };

  // Discards all effects but those of the cause. Inlining removes the conditions from `clear`.
  [[gnu::always_inline]] void discard_effects() {
    const bool has_fired = has_fired_reminder();
    totals_ = {.reminder_bytes = cause_.fired_bytes};
    if (cause_.ended_ask != 0) require_record(ended_ask_bytes);
    events_.clear();
    changes_.resize(has_fired ? 1 : 0);
    bytes_.resize(has_fired ? changes_.front().name_size + changes_.front().content_size : 0);
    rows_.undo();
  }
  bool has_capacity(std::size_t bytes) const;
  std::string_view view(std::size_t at, std::size_t size) const {
    return {reinterpret_cast<const char*>(bytes_.data()) + at, size};
  }

  SourceMark source_;
  Context context_;
  Numbering numbering_;
  Cause cause_;
  Attempt attempt_;
  Totals totals_;
  std::vector<Event> events_;
  std::vector<Change> changes_;
  std::vector<std::uint8_t> bytes_;
  RowChanges rows_;
  std::string id_;       // a reused buffer
  std::string content_;  // a reused buffer
};

}  // namespace shoal::engine
