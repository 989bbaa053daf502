#include "host/engine/shard_tables/stored_times.hpp"

#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t times_read_at_once = 64;
constexpr std::uint64_t time_sign_bit = std::uint64_t{1} << 63;  // flipping it sorts negative times first

StoredTimes::Entry entry_at(std::string key) {
  const auto ordered = read_big_endian<std::uint64_t>(std::string_view(key).substr(1));
  return {std::move(key), static_cast<std::int64_t>(ordered ^ time_sign_bit)};
}

void lower_to(StoredTimes::Entry& cursor, StoredTimes::Entry entry) {
  if (entry.time_ms < cursor.time_ms || (entry.time_ms == cursor.time_ms && entry.key < cursor.key))
    cursor = std::move(entry);
}

}  // namespace

std::string_view StoredTimes::Entry::entity() const {
  if (key.size() <= journal::row_prefix_bytes) return {};
  return split_row_key(std::string_view(key).substr(journal::row_prefix_bytes)).entity;
}

std::string StoredTimes::key_of(const RowView& reminder, std::int64_t time_ms) const {
  std::string prefix = table_begin(table_);
  append_big_endian(static_cast<std::uint64_t>(time_ms) ^ time_sign_bit, prefix);
  return with_row_key(std::move(prefix), reminder.entity, reminder.key);
}

void StoredTimes::evicted(const RowView& reminder, std::int64_t time_ms,
                          std::optional<std::int64_t> retry_ms) {
  if (retry_ms && delayed_.key.empty()) retry_ms_ = *retry_ms;
  Entry& cursor = retry_ms ? delayed_ : next_;
  if (time_ms <= cursor.time_ms) lower_to(cursor, {key_of(reminder, time_ms), time_ms});
}

void StoredTimes::retry(std::int64_t now_ms, std::int64_t end_ms) {
  if (delayed_.key.empty() || now_ms < retry_ms_ || is_before(end_ms)) return;
  lower_to(next_, std::exchange(delayed_, {}));
}

// The cursor stops at an entry, so that its time is known without another read.
void StoredTimes::read(std::int64_t end_ms, const std::function<void(const RowView&)>& load) {
  journal::ScannedRows found =
      store_->scan({.from = next_.key, .to = table_end(table_), .count_max = times_read_at_once});
  Entry next;
  for (journal::StoredRow& stored : found.rows) {
    next = entry_at(std::move(stored.key));
    if (next.time_ms >= end_ms || (!found.is_end && &stored == &found.rows.back())) break;
    load(split_row_key(std::string_view(next.key).substr(journal::row_prefix_bytes)));
    next = {};
  }
  if (!store_->has_failed()) next_ = std::move(next);
}

}  // namespace shoal::engine
