#pragma once
// Reminders holds the reminders (durable timers) of a shard's entities, whether or not the entities are in
// memory, ordered by their wall-clock due times. The class does no I/O: the content follows the shard's log,
// and the shard polls for reminders that are due.
//
// An instance is owned by the shard's journal and used only on the shard's lane. Each reminder is a row whose
// value begins with its schedule, and has one item in an index by time.
//
// An entity's alarm is a reminder without a name or content, whose clock is the watermark (see alarms.md).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_tables/rows.hpp"

namespace shoal::engine {

// NOLINTNEXTLINE(bugprone-string-constructor): unlike that of a default view, its data is not null
inline constexpr std::string_view alarm_name{"", 0};
inline constexpr std::uint64_t reminder_interval_ms_max = std::uint64_t{1} << 40;
inline constexpr std::int64_t reminder_pause_first_ms = 1'000;  // the retry delay after a handler fails
inline constexpr std::int64_t reminder_pause_max_ms = 60'000;   // the delay doubles up to this limit
inline constexpr std::int64_t alarm_pause_max_ms = 8'000;  // lower, because later stages wait for an alarm

// A change to a reminder. The string views point into the buffers of a running handler or into a log record.
struct ReminderChange {
  std::string_view name;
  std::int64_t due_ms = 0;  // Unix time, or journal::reminder_cancelled
  std::string_view content;
};

// A reminder's content as the log stores it. The continuation is the callback that the reminder runs.
struct ReminderContent {
  std::uint64_t interval_ms = 0;  // 0 if the reminder fires only once
  std::uint32_t continuation_id = 0;
  std::string_view payload;
};
inline constexpr std::size_t reminder_content_header_bytes = 12;

// Appends the interval (8 bytes) and the continuation id (4 bytes), both little endian, and then the payload.
void append_content(const ReminderContent& content, std::string& to);
// The result points into `bytes`. Returns nullopt if `bytes` is too short, or the interval is out of range.
std::optional<ReminderContent> read_content(std::string_view bytes);

// Returns the first due time after `now_ms` for a periodic reminder that was due at `due_ms`. Missed periods
// are skipped. Requires: due_ms <= now_ms.
std::int64_t next_due_ms(std::int64_t due_ms, std::uint64_t interval_ms, std::int64_t now_ms);

class Reminders {
 public:
  // A copy of a reminder that is due. It is a copy because the reminder's handler may change the original.
  struct Due {
    std::string entity;
    std::string name;
    std::int64_t due_ms = 0;
    std::string content;
  };

  struct Alarm {
    std::string_view entity;
    std::int64_t time_ms = 0;
    bool has_failed = false;  // its turn has failed, or its entity is parked or unreadable
  };

  // `budget` may be null, and must outlive this object.
  explicit Reminders(RowBudget* budget = nullptr);

  // Sets, replaces or cancels a reminder.
  void apply(std::string_view entity, const ReminderChange& change);
  // Cancels all reminders of the entity. If they are many, `free_erased` has to free their memory.
  void erase(std::string_view entity);
  void free_erased(std::size_t count) { rows_.free_erased(count); }
  // Returns the earliest reminder that is due, without removing it. Returns nullopt while an earlier one
  // waits for `free_erased`.
  std::optional<Due> due_by_clock(std::int64_t now_ms) const;
  // Returns that, or the earliest alarm below the watermark. They alternate if there are both.
  std::optional<Due> due(std::int64_t now_ms) const;
  // Delays a reminder whose handler has failed, with a back-off that doubles. Does nothing if the reminder no
  // longer exists.
  void pause(const Due& due, std::int64_t now_ms);
  // Delays a reminder until `until_ms`, because its entity could not run.
  void postpone(const Due& due, std::int64_t until_ms);
  // Ends the delay of a reminder, if it exists.
  void resume(std::string_view entity, std::string_view name);

  // The shard's input watermark. It is not logged here, and is 0 after `clear`.
  std::int64_t watermark_ms() const { return watermark_ms_; }
  void set_watermark(std::int64_t time_ms) { watermark_ms_ = time_ms; }
  // Dormant alarms are kept, but are never due, and `earliest_alarm` omits them.
  bool are_alarms_dormant() const { return are_alarms_dormant_; }
  void set_alarms_dormant(bool are_dormant) { are_alarms_dormant_ = are_dormant; }
  // Whether an alarm is below the watermark, and is not delayed.
  bool has_due_alarm() const {
    return alarms_.first() != nullptr && alarms_.first()->at_ms < watermark_ms_ && !are_alarms_dormant_;
  }
  // Includes every alarm whose turn has not succeeded. The result is valid until the next change.
  std::optional<Alarm> earliest_alarm() const;

  // The result is valid until the next change.
  std::optional<ReminderChange> find(std::string_view entity, std::string_view name) const;
  // Visits the entity's reminders in the order of their names, until `visit` returns false.
  void for_each_of(std::string_view entity, const std::function<bool(const ReminderChange&)>& visit) const;
  bool has(std::string_view entity) const { return rows_.has(entity); }
  std::size_t size() const { return rows_.size(); }
  // The size of all names, contents and ids, including overhead.
  std::size_t bytes() const { return rows_.bytes(); }
  bool is_over_budget() const { return rows_.is_over_budget(); }
  // These functions are like those of Rows.
  void for_each_entity(std::uint64_t hash_min, const Rows::VisitEntity& visit) const {
    rows_.for_each_entity(hash_min, visit);
  }
  bool drop_some() { return rows_.drop_some(); }
  void count_as_timed() { rows_.count_as_timed(); }
  void clear() {
    rows_.clear();
    watermark_ms_ = 0;
  }
  void begin_walk() { rows_.begin_walk(); }
  bool is_walking() const { return rows_.is_walking(); }
  void walk(std::size_t bytes, const std::function<void(std::string_view, const ReminderChange&)>& visit);
  void begin_checkpoint(const CheckpointWriter&) { begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);

 private:
  // Reminders with the same time run in the order in which they were scheduled, which is their rows' mark.
  struct Attempt {
    std::int64_t at_ms;
    Row* row;
  };

  void schedule(Row& row);
  void schedule(Row& row, std::int64_t at_ms);
  void unschedule(Row& row);

  BTree<Attempt> attempts_;        // reminders and delayed alarms, by wall-clock time
  BTree<Attempt> delayed_alarms_;  // by event time
  BTree<Attempt> alarms_;          // the other alarms, by event time
  std::int64_t watermark_ms_ = 0;
  bool are_alarms_dormant_ = false;
  bool is_alarm_next_ = false;
  std::uint32_t next_mark_ = 0;
  std::string value_;  // a reused buffer
  Rows rows_;          // uses the indexes until it is destroyed
};

// The size that a new reminder would add, including overhead.
std::size_t reminder_bytes(std::string_view entity, std::string_view name, std::size_t content_bytes);

}  // namespace shoal::engine
