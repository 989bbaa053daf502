#include "host/engine/shard_tables/reminders.hpp"

#include <algorithm>
#include <cstring>
#include <functional>

#include "journal/record.hpp"

namespace shoal::engine {

namespace {

// A row's value has the due time, the time of the next attempt, the number of failures, and then the content.
constexpr std::size_t due_at = 0;
constexpr std::size_t attempt_at = 8;
constexpr std::size_t failures_at = 16;
constexpr std::size_t content_at = 17;
constexpr std::size_t attempt_bytes = 18;  // in the index by time
constexpr std::int64_t at_watermark = -1;  // the next attempt of an alarm that is not delayed
constexpr std::size_t stored_reads_at_once = 4;

std::int64_t time_at(std::string_view value, std::size_t at) {
  std::int64_t time_ms = 0;
  std::memcpy(&time_ms, value.data() + at, sizeof time_ms);
  return time_ms;
}
std::int64_t time_at(const Row& row, std::size_t at) { return time_at(row.value(), at); }

ReminderChange reminder_in(const RowView& row) {
  return {row.key, time_at(row.value, due_at), row.value.substr(content_at)};
}
ReminderChange reminder_in(const Row& row) { return reminder_in(row.view()); }

// The attempt of a reminder that is not delayed.
std::int64_t first_attempt_of(const Row& row) {
  return row.key() == alarm_name ? at_watermark : time_at(row, due_at);
}

Reminders::Due due_in(const Row& row) {
  const ReminderChange reminder = reminder_in(row);
  return {std::string(row.entity()), std::string(reminder.name), reminder.due_ms,
          std::string(reminder.content)};
}

// The bound of the attempts up to and including this row's. Marks wrap around, so they may be equal.
auto attempts_through(const Row& row, std::size_t time_field) {
  return [&row, at_ms = time_at(row, time_field)](const auto& attempt) {
    if (attempt.at_ms != at_ms) return attempt.at_ms < at_ms;
    if (attempt.row->mark != row.mark) return attempt.row->mark < row.mark;
    return std::less_equal<const Row*>()(attempt.row, &row);
  };
}

template <class Number>
void append_number(Number number, std::string& to) {
  for (std::size_t i = 0; i < sizeof(Number); ++i) to.push_back(static_cast<char>(number >> (8 * i) & 0xff));
}

template <class Number>
Number read_number(std::string_view bytes) {
  Number number = 0;
  for (std::size_t i = 0; i < sizeof(Number); ++i)
    number |= static_cast<Number>(static_cast<std::uint8_t>(bytes[i])) << (8 * i);
  return number;
}

}  // namespace

void append_content(const ReminderContent& content, std::string& to) {
  append_number(content.interval_ms, to);
  append_number(content.continuation_id, to);
  to.append(content.payload);
}

std::optional<ReminderContent> read_content(std::string_view bytes) {
  if (bytes.size() < reminder_content_header_bytes) return std::nullopt;
  const ReminderContent content{read_number<std::uint64_t>(bytes),
                                read_number<std::uint32_t>(bytes.substr(sizeof(std::uint64_t))),
                                bytes.substr(reminder_content_header_bytes)};
  if (content.interval_ms > reminder_interval_ms_max) return std::nullopt;
  return content;
}

std::int64_t next_due_ms(std::int64_t due_ms, std::uint64_t interval_ms, std::int64_t now_ms) {
  const auto interval = static_cast<std::int64_t>(interval_ms);
  return due_ms + ((now_ms - due_ms) / interval + 1) * interval;
}

Reminders::Reminders(RowBudget* budget, StoreReader* store, Tables tables)
    : clock_(tables.times, store),
      event_time_(RowTable::alarm_times, store),
      rows_({budget, store, tables.rows, row_bytes_beside + attempt_bytes, this}) {}

void Reminders::resume_stored(std::span<const journal::RowCount> counts) {
  rows_.write_back().resume(counts);
  if (!rows_.has_holes()) return;
  clock_.rewind();
  event_time_.rewind();
}

void Reminders::clear() {
  rows_.clear();
  clock_.clear();
  event_time_.clear();
  watermark_ms_ = 0;
}

std::optional<ReminderChange> Reminders::find(std::string_view entity, std::string_view name) {
  const Row* row = rows_.find(entity, name);
  return row == nullptr ? std::nullopt : std::optional(reminder_in(*row));
}

void Reminders::for_each_of(std::string_view entity, const std::function<bool(const ReminderChange&)>& visit,
                            std::string_view from) {
  const Row* row = rows_.seek(entity, from, SHOAL_SEEK_AT_OR_AFTER);
  while (row != nullptr && visit(reminder_in(*row))) row = rows_.seek(entity, row->key(), SHOAL_SEEK_AFTER);
}

void Reminders::apply(std::string_view entity, const ReminderChange& change) {
  if (change.due_ms == journal::reminder_cancelled) return rows_.erase(entity, change.name);
  Row* old = rows_.find(entity, change.name);
  value_.assign(content_at, '\0').append(change.content);
  std::memcpy(value_.data(), &change.due_ms, sizeof change.due_ms);
  // A value of the same size is overwritten in place. Any other row is unscheduled when it is freed.
  if (old != nullptr && old->value_size == value_.size()) unschedule(*old);
  schedule(rows_.put(entity, change.name, value_));
}

// The alarm is freed at once, so that it does not hold the watermark.
void Reminders::erase(std::string_view entity) {
  if (size() > 0) rows_.erase(entity, alarm_name);
  rows_.erase(entity);
}

// Reads due reminders from the store, until none there precedes the first one in memory. Returns false if
// that takes further reads.
bool Reminders::load_due(StoredTimes& times, const BTree<Attempt>& in_memory, std::int64_t end_ms) {
  for (std::size_t reads = 0;; ++reads) {
    const Attempt* first = in_memory.first();
    if (!times.is_before(first == nullptr ? end_ms : std::min(end_ms, first->at_ms))) return true;
    if (reads == stored_reads_at_once) return false;
    times.read(end_ms, [this](const RowView& row) { rows_.find(row.entity, row.key); });
  }
}

std::optional<Reminders::Due> Reminders::due_by_clock(std::int64_t now_ms) {
  clock_.retry(now_ms, end_of(now_ms));
  if (!load_due(clock_, attempts_, end_of(now_ms))) return std::nullopt;
  const Attempt* first = attempts_.first();
  if (first == nullptr || first->at_ms > now_ms) return std::nullopt;
  const Row& row = *first->row;
  if (rows_.has_erased() && rows_.find(row.entity(), row.key()) != &row) return std::nullopt;
  return due_in(row);
}

std::optional<Reminders::Due> Reminders::due(std::int64_t now_ms) {
  event_time_.retry(now_ms, watermark_ms_);
  if (!has_due_alarm() || !load_due(event_time_, alarms_, watermark_ms_) || !has_due_alarm_in_memory())
    return due_by_clock(now_ms);
  if (!is_alarm_next_) {
    if (auto reminder = due_by_clock(now_ms)) return reminder;
  }
  return due_in(*alarms_.first()->row);
}

std::int64_t Reminders::idle_until_ms() const {
  if (rows_.has_erased() || has_due_alarm()) return 0;
  const Attempt* first = attempts_.first();
  return std::min(clock_.earliest().time_ms, first == nullptr ? INT64_MAX : first->at_ms);
}

std::optional<Reminders::Alarm> Reminders::earliest_alarm() const {
  const Attempt* first = alarms_.first();
  const Attempt* delayed = delayed_alarms_.first();
  if (first == nullptr || (delayed != nullptr && delayed->at_ms <= first->at_ms)) first = delayed;
  if (are_alarms_dormant_) return std::nullopt;
  const StoredTimes::Entry& stored = event_time_.earliest();
  if (stored.time_ms < (first == nullptr ? INT64_MAX : first->at_ms))
    return Alarm{stored.entity(), stored.time_ms};
  if (first == nullptr) return std::nullopt;
  return Alarm{first->row->entity(), first->at_ms, first->row->value()[failures_at] != 0};
}

void Reminders::pause(const Due& due, std::int64_t now_ms) {
  Row* row = rows_.find(due.entity, due.name);
  if (row == nullptr) return;
  constexpr char doublings_max = 16;
  char& failures = row->value_data()[failures_at];
  const std::int64_t pause = reminder_pause_first_ms << failures;
  if (failures < doublings_max) ++failures;
  postpone(due,
           now_ms + std::min(pause, due.name == alarm_name ? alarm_pause_max_ms : reminder_pause_max_ms));
}

void Reminders::postpone(const Due& due, std::int64_t until_ms) {
  Row* row = rows_.find(due.entity, due.name);
  if (row == nullptr) return;
  unschedule(*row);
  schedule(*row, until_ms);
}

void Reminders::resume(std::string_view entity, std::string_view name) {
  Row* row = rows_.find(entity, name);
  if (row == nullptr) return;
  unschedule(*row);
  schedule(*row);
}

void Reminders::walk(std::size_t bytes,
                     const std::function<void(std::string_view, const ReminderChange&)>& visit) {
  rows_.walk(bytes, [&visit](const RowView& row) { visit(row.entity, reminder_in(row)); });
}

bool Reminders::write_checkpoint(const CheckpointWriter& writer) {
  if (!is_walking() || writer.is_light) return true;
  std::vector<journal::Reminder> views;
  walk(writer.step_bytes, [&views](std::string_view entity, const ReminderChange& reminder) {
    views.push_back({entity, reminder.name, reminder.due_ms, reminder.content});
  });
  if (!views.empty()) writer.append(journal::CheckpointPart{{}, {}, views});
  return !is_walking();
}

// The store indexes the due time, which is in the log. A delay is not, and so does not make the row dirty.
std::string Reminders::stored_key_of(const RowView& row) const {
  return (row.key == alarm_name ? event_time_ : clock_).key_of(row, time_at(row.value, due_at));
}

void Reminders::loaded(Row& row) {
  row.value_data()[failures_at] = 0;
  schedule(row);
}

// An alarm that merely waits for its entity holds the watermark, so it must not queue behind later ones.
void Reminders::evicting(const Row& row) {
  const std::int64_t attempt_ms = time_at(row, attempt_at);
  const bool is_alarm = row.key() == alarm_name;
  const bool is_delayed = is_alarm ? row.value()[failures_at] != 0 : attempt_ms > first_attempt_of(row);
  (is_alarm ? event_time_ : clock_)
      .evicted(row.view(), time_at(row, due_at), is_delayed ? std::optional(attempt_ms) : std::nullopt);
}

void Reminders::schedule(Row& row) { schedule(row, first_attempt_of(row)); }

void Reminders::schedule(Row& row, std::int64_t at_ms) {
  std::memcpy(row.value_data() + attempt_at, &at_ms, sizeof at_ms);
  row.mark = next_mark_++;
  const bool is_on_clock = at_ms != at_watermark;
  if (is_on_clock) attempts_.insert(attempts_through(row, attempt_at), {at_ms, &row});
  if (row.key() != alarm_name) return;
  (is_on_clock ? delayed_alarms_ : alarms_)
      .insert(attempts_through(row, due_at), {time_at(row, due_at), &row});
}

void Reminders::unschedule(Row& row) {
  const bool is_on_clock = time_at(row, attempt_at) != at_watermark;
  if (is_on_clock) attempts_.erase(attempts_through(row, attempt_at));
  if (row.key() == alarm_name) (is_on_clock ? delayed_alarms_ : alarms_).erase(attempts_through(row, due_at));
  is_alarm_next_ = is_on_clock;
}

}  // namespace shoal::engine
