#pragma once
// Reminders holds the reminders (durable timers) of a shard's entities, whether or not the entities are in
// memory, ordered by their wall-clock due times. The content follows the shard's log, and the shard polls for
// reminders that are due.
//
// An instance is owned by the shard's journal and used only on the shard's lane. Each reminder is a row whose
// value begins with its schedule. It is indexed by time in memory, and in the state store if it is there.
// Like those of Rows, the functions may wait for the store.
//
// An entity's alarm is a reminder without a name or content, whose clock is the watermark (see alarms.md).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_tables/rows.hpp"
#include "host/engine/shard_tables/stored_times.hpp"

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

class Reminders final : private RowIndex {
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

  // The state store's tables for the rows, and for their index by wall-clock time.
  struct Tables {
    RowTable rows;
    RowTable times;
  };

  // The pointers may be null, and must outlive this object.
  explicit Reminders(RowBudget* budget = nullptr, StoreReader* store = nullptr,
                     Tables tables = {RowTable::reminders, RowTable::clock_times});

  // Sets, replaces or cancels a reminder.
  void apply(std::string_view entity, const ReminderChange& change);
  // Cancels all reminders of the entity. If they are many, `free_erased` has to free their memory.
  void erase(std::string_view entity);
  void free_erased(std::size_t count) { rows_.free_erased(count); }
  // Returns the earliest reminder that is due, without removing it. Returns nullopt while an earlier one
  // waits for `free_erased`, or if it has to be called again to read one from the store.
  std::optional<Due> due_by_clock(std::int64_t now_ms);
  // Returns that, or the earliest alarm below the watermark. They alternate if there are both.
  std::optional<Due> due(std::int64_t now_ms);
  // Whether the store may have reminders that are due.
  bool has_due_in_store(std::int64_t now_ms) const { return clock_.is_before(end_of(now_ms)); }
  // A time before which neither `due` nor `free_erased` has anything to do, unless the watermark advances.
  std::int64_t idle_until_ms() const;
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
  // Whether an alarm may be below the watermark, and is not delayed.
  bool has_due_alarm() const {
    return (has_due_alarm_in_memory() || event_time_.is_before(watermark_ms_)) && !are_alarms_dormant_;
  }
  // Includes every alarm whose turn has not succeeded, and may be too early if some are only in the store.
  // The result is valid until the next change.
  std::optional<Alarm> earliest_alarm() const;

  // The result is valid until the next change.
  std::optional<ReminderChange> find(std::string_view entity, std::string_view name);
  // Visits the entity's reminders in the order of their names, starting at `from`, until `visit` returns
  // false.
  void for_each_of(std::string_view entity, const std::function<bool(const ReminderChange&)>& visit,
                   std::string_view from = {});
  // These functions are like those of Rows.
  bool has(std::string_view entity) { return rows_.has(entity); }
  std::size_t size() const { return rows_.size(); }
  std::size_t bytes() const { return rows_.bytes(); }
  RowWriteBack& write_back() { return rows_.write_back(); }
  // See RowWriteBack::resume.
  void resume_stored(std::span<const journal::RowCount> counts);
  void for_each_entity(std::uint64_t hash_min, const Rows::VisitEntity& visit) {
    rows_.for_each_entity(hash_min, visit);
  }
  bool drop_some() { return rows_.drop_some(); }
  void clear();
  void begin_walk() { rows_.begin_walk(); }
  bool is_walking() const { return rows_.is_walking(); }
  void walk(std::size_t bytes, const std::function<void(std::string_view, const ReminderChange&)>& visit);
  void begin_checkpoint(const CheckpointWriter& writer) { rows_.begin_checkpoint(writer); }
  bool write_checkpoint(const CheckpointWriter& writer);

 private:
  // Reminders with the same time run in the order in which they were scheduled, which is their rows' mark.
  struct Attempt {
    std::int64_t at_ms;
    Row* row;
  };

  std::string stored_key_of(const RowView& row) const override;
  void loaded(Row& row) override;
  void evicting(const Row& row) override;
  void freeing(Row& row) override { unschedule(row); }

  static std::int64_t end_of(std::int64_t now_ms) { return now_ms == INT64_MAX ? now_ms : now_ms + 1; }
  bool has_due_alarm_in_memory() const {
    return alarms_.first() != nullptr && alarms_.first()->at_ms < watermark_ms_;
  }
  bool load_due(StoredTimes& times, const BTree<Attempt>& in_memory, std::int64_t end_ms);
  void schedule(Row& row);
  void schedule(Row& row, std::int64_t at_ms);
  void unschedule(Row& row);

  BTree<Attempt> attempts_;        // reminders and delayed alarms, by wall-clock time
  BTree<Attempt> delayed_alarms_;  // by event time
  BTree<Attempt> alarms_;          // the other alarms, by event time
  StoredTimes clock_;              // the reminders that are only in the store
  StoredTimes event_time_;         // likewise for alarms
  std::int64_t watermark_ms_ = 0;
  bool are_alarms_dormant_ = false;
  bool is_alarm_next_ = false;
  std::uint32_t next_mark_ = 0;
  std::string value_;  // a reused buffer
  Rows rows_;          // uses the indexes until it is destroyed
};

}  // namespace shoal::engine
