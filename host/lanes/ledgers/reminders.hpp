#pragma once
// Reminders holds the reminders (durable timers) of a shard's entities, whether or not the entities are in
// memory, ordered by their wall-clock due times. The class does no I/O: the content follows the shard's log,
// and the shard polls for reminders that are due.
//
// An instance is owned by the shard's journal and used only on the shard's lane (worker thread). Reminders
// that are read from the log are always accepted. The limits below apply only to new reminders, and
// DurableTurn enforces them.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::lanes {

inline constexpr std::size_t reminders_max = 1024;                  // per entity
inline constexpr std::size_t reminder_bytes_max = 8 * 1024 * 1024;  // per shard
inline constexpr std::uint64_t reminder_interval_ms_max = std::uint64_t{1} << 40;
inline constexpr std::int64_t reminder_pause_first_ms = 1'000;  // the retry delay after a handler fails
inline constexpr std::int64_t reminder_pause_max_ms = 60'000;   // the delay doubles up to this limit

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
  // Pointers to keys of the maps below, whose nodes are stable.
  struct Place {
    const std::string* entity;
    const std::string* name;
  };
  using Order = std::multimap<std::int64_t, Place>;  // keyed by the time of the next attempt

 public:
  struct Reminder {
    std::int64_t due_ms = 0;
    std::string content;
    std::uint32_t failures = 0;
    Order::iterator at;
  };
  // A copy of a reminder that is due. It is a copy because the reminder's handler may change the original.
  struct Due {
    std::string entity;
    std::string name;
    std::int64_t due_ms = 0;
    std::string content;
  };

  // Sets, replaces or cancels a reminder.
  void apply(std::string_view entity, const ReminderChange& change);
  // Cancels all reminders of the entity.
  void erase(std::string_view entity);
  // Returns the earliest reminder that is due, without removing it.
  std::optional<Due> due(std::int64_t now_ms) const;
  // Delays a reminder whose handler has failed, with a back-off that doubles. Does nothing if the reminder no
  // longer exists.
  void pause(const Due& due, std::int64_t now_ms);
  // Delays a reminder until `until_ms`, because its entity could not run.
  void postpone(const Due& due, std::int64_t until_ms);

  // Returns null if there is no such reminder. The pointer is valid until the next change.
  const Reminder* find(std::string_view entity, std::string_view name) const;
  std::size_t count_of(std::string_view entity) const;
  std::size_t size() const { return order_.size(); }
  // The size of all names, contents and ids, including overhead.
  std::size_t bytes() const { return bytes_; }
  // Frees the reminders of one entity. Returns true when the shard has no reminders left.
  bool drop_some();
  void clear();

  // Starts a walk: an iteration in steps, ordered by entity and name, which tolerates changes between the
  // steps. Each reminder that stays unchanged is visited once. A reminder that is set, replaced or cancelled
  // during the walk may be skipped.
  void begin_walk() { walked_to_.emplace(); }
  bool is_walking() const { return walked_to_.has_value(); }
  // Calls `visit(entity, change)` for the next reminders: at least one, and about `bytes` in total. The walk
  // ends when the last reminder has been visited. Requires: is_walking().
  template <class Visit>
  void walk(std::size_t bytes, Visit&& visit) {
    std::size_t visited = 0;
    Place last{};
    for (auto own = entities_.lower_bound(walked_to_->first); own != entities_.end(); ++own) {
      const bool is_begun = own->first == walked_to_->first;
      auto next = is_begun ? own->second.upper_bound(walked_to_->second) : own->second.begin();
      for (; next != own->second.end(); ++next) {
        const std::size_t more = bytes_of(own->first, next->first, next->second);
        if (visited > 0 && visited + more > bytes) {
          walked_to_.emplace(*last.entity, *last.name);
          return;
        }
        visited += more;
        visit(std::string_view(own->first),
              ReminderChange{next->first, next->second.due_ms, next->second.content});
        last = {&own->first, &next->first};
      }
    }
    walked_to_.reset();
  }

 private:
  using OfEntity = std::map<std::string, Reminder, std::less<>>;

  static std::size_t bytes_of(std::string_view entity, std::string_view name, const Reminder& reminder);
  Reminder* find(std::string_view entity, std::string_view name);
  void move(Reminder& reminder, std::int64_t at_ms);
  void cancel(std::string_view entity, std::string_view name);

  std::map<std::string, OfEntity, std::less<>> entities_;
  Order order_;
  std::size_t bytes_ = 0;
  // The entity and name that the walk visited last. Both strings are empty at the start of a walk.
  std::optional<std::pair<std::string, std::string>> walked_to_;
};

// The size that a new reminder would add, including overhead.
std::size_t reminder_bytes(std::string_view entity, std::string_view name, std::size_t content_bytes);

}  // namespace shoal::lanes
