#include "host/engine/shard_tables/row_write_back.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t deleted_key_bytes_beside = 80;  // a node of the set, and the string's allocation
// These limits keep a step at a few milliseconds.
constexpr std::size_t write_back_rows_max = 8'192;
constexpr std::size_t write_back_bytes_max = 1024 * 1024;
constexpr std::size_t write_back_visits_max = 16'384;
constexpr std::size_t checkpointed_row_bytes_beside = 4;  // three lengths and a due time

RowPosition position_of(const Row& row) { return {std::string(row.entity()), std::string(row.key())}; }

}  // namespace

struct RowWriteBack::Write {
  void add(std::string key, std::optional<std::string> value = {}) {
    ++count;
    bytes += key.size() + (value ? value->size() : 0);
    rows.push_back({std::move(key), std::move(value)});
  }
  bool is_full() const { return count >= write_back_rows_max || bytes >= write_back_bytes_max; }

  std::vector<journal::RowWrite>& rows;
  std::size_t count = 0;
  std::size_t bytes = 0;
};

void RowWriteBack::resume(std::span<const journal::RowCount> counts) {
  stored_.load(needs_.table, counts);
  needs_.counts.load(needs_.table, counts);
  has_holes_ = stored_.total() > 0;
}

// The rows in memory are the busy ones, and the first stored rows belong to few entities. Either may be
// untypical, so the smaller mean counts.
std::size_t RowWriteBack::estimate_bytes() const {
  std::size_t mean_bytes = needs_.tree.mean_item_bytes();
  if (has_holes_) {
    const journal::ScannedRows found = needs_.store->scan({.from = table_begin(needs_.table),
                                                           .to = table_end(needs_.table),
                                                           .count_max = write_back_rows_max / 8,
                                                           .bytes_max = write_back_bytes_max});
    std::size_t bytes = 0;
    for (const journal::StoredRow& row : found.rows) bytes += row.key.size() + row.value.size();
    mean_bytes = std::min(mean_bytes, bytes / std::max<std::size_t>(found.rows.size(), 1));
  }
  return needs_.counts.total() * (mean_bytes + checkpointed_row_bytes_beside);
}

void RowWriteBack::delete_later(std::string key) {
  const std::size_t bytes = deleted_key_bytes_beside + key.size();
  if (deleted_.insert(std::move(key)).second) needs_.bytes.add(bytes);
}

// Only a clean row still has the value from which its entry in the index was made.
void RowWriteBack::changing(const Row& row) {
  if (needs_.index != nullptr && !row.flags.is_dirty) delete_later(needs_.index->stored_key_of(row.view()));
}

void RowWriteBack::erasing(const Row& row) {
  changing(row);
  delete_later(stored_key(needs_.table, row.entity(), row.key()));
}

void RowWriteBack::restored(Row& row) {
  if (deleted_.empty() || is_erasing(row.entity())) return;
  const std::string key = stored_key(needs_.table, row.entity(), row.key());
  if (deleted_.erase(key) == 0) return;
  needs_.bytes.remove(deleted_key_bytes_beside + key.size());
  row.flags.is_stored = true;
}

void RowWriteBack::begin_flush() {
  flush_ = Flush::erasures;
  flushed_.reset();
  for (auto& [entity, erasure] : erasures_) erasure.precedes_flush = true;
}

// Each write begins with all pending deletions, so a key that is put again need not leave their set.
void RowWriteBack::collect(double share, std::vector<journal::RowWrite>& to) {
  deleting_.swap(deleted_);
  for (const std::string& key : deleting_) {
    to.push_back({key});
    if (key.front() == static_cast<char>(needs_.table))
      stored_.remove(split_row_key(std::string_view(key).substr(1)).key);
  }
  Write deletions{to};
  for (auto next = erasures_.begin(); next != erasures_.end() && !deletions.is_full(); ++next)
    collect_erasure(next->first, next->second, deletions);
  Write flushed{to};
  collect_flush(flushed);
  Write evicted{to};
  if (share > 0) collect_victims(share, evicted);
}

void RowWriteBack::collect_erasure(const std::string& entity, Erasure& erasure, Write& write) {
  journal::ScannedRows found =
      needs_.store->scan({.from = erasure.next.value_or(stored_key(needs_.table, entity, {})),
                          .to = entity_end(needs_.table, entity),
                          .count_max = write_back_rows_max - write.count,
                          .bytes_max = write_back_bytes_max - write.bytes});
  erasure.is_complete = found.is_end;
  if (!found.is_end) erasure.next = key_after(found.rows.back().key);
  for (journal::StoredRow& stored : found.rows) {
    if (deleting_.contains(stored.key)) continue;
    const RowView row = stored_view(stored.key, stored.value);
    stored_.remove(row.key);
    needs_.counts.remove(row.key);
    if (needs_.index != nullptr) write.add(needs_.index->stored_key_of(row));
    write.bytes += stored.value.size();
    write.add(std::move(stored.key));
  }
}

// The rows of an erased entity's successor wait for the erasure, so the flush does too.
void RowWriteBack::collect_flush(Write& write) {
  const auto precedes = [](const auto& entry) { return entry.second.precedes_flush; };
  if (flush_ == Flush::erasures && std::ranges::none_of(erasures_, precedes)) flush_ = Flush::rows;
  if (flush_ != Flush::rows) return;
  std::size_t visits = 0;
  const Row* last = nullptr;
  const bool is_end = needs_.tree.scan(flushed_, std::nullopt, [&](Row& row) {
    last = &row;
    if (row.flags.is_dirty && !is_erasing(row.entity())) collect_row(row, write);
    return ++visits < write_back_visits_max && !write.is_full();
  });
  if (is_end) flush_ = Flush::last_write;
  if (!is_end) flushed_ = position_of(*last);
}

// The hand moves in key order, so that each write is sorted, and the holes are few and wide.
void RowWriteBack::collect_victims(double share, Write& write) {
  const auto bytes_max = static_cast<std::size_t>(share * static_cast<double>(needs_.bytes.value()));
  std::size_t visits = 0;
  std::size_t passed = 0;
  std::size_t leaving = 0;
  const Row* last = nullptr;
  const bool is_end = needs_.tree.scan(hand_, std::nullopt, [&](Row& row) {
    last = &row;
    const std::size_t bytes = needs_.tree.bytes_of(row.view());
    const bool stays = row.flags.age == Row::Age::used || is_erasing(row.entity());
    row.flags.age = stays ? Row::Age::idle : Row::Age::leaving;
    if (!stays) leaving += bytes;
    if (!stays && row.flags.is_dirty) collect_row(row, write);
    return (passed += bytes) < bytes_max && ++visits < write_back_visits_max && !write.is_full();
  });
  if (leaving > 0) {
    victims_after_ = hand_;
    victims_through_ = position_of(*last);
    needs_.bytes.set_leaving(leaving);
  }
  hand_ = is_end ? std::nullopt : std::optional(position_of(*last));
}

// A later change makes the row dirty again, and resets its age.
void RowWriteBack::collect_row(Row& row, Write& write) {
  if (!row.flags.is_stored) stored_.add(row.key());
  row.flags.is_stored = true;
  row.flags.is_dirty = false;
  write.add(stored_key(needs_.table, row.entity(), row.key()), stored_value(row.view()));
  if (needs_.index != nullptr) write.add(needs_.index->stored_key_of(row.view()), "");
}

void RowWriteBack::written() {
  free(deleting_);
  std::erase_if(erasures_, [](const auto& entry) { return entry.second.is_complete; });
  if (flush_ == Flush::last_write) flush_ = Flush::none;
  if (victims_through_) evict();
}

void RowWriteBack::evict() {
  std::vector<Row*> victims;
  Row* kept = victims_after_ ? needs_.tree.floor(victims_after_->entity, victims_after_->key) : nullptr;
  needs_.tree.scan(victims_after_, victims_through_, [&](Row& row) {
    if (row.flags.age != Row::Age::leaving) {
      kept = &row;
      return true;
    }
    if (kept != nullptr && kept->entity() == row.entity()) kept->flags.has_hole = true;
    victims.push_back(&row);
    return true;
  });
  for (Row* row : victims) {
    has_holes_ = true;
    if (needs_.index != nullptr && !row->flags.is_bound) needs_.index->evicting(*row);
    needs_.tree.erase(*row);
  }
  victims_through_.reset();
  needs_.bytes.set_leaving(0);
}

void RowWriteBack::free(Keys& keys) {
  for (const std::string& key : keys) needs_.bytes.remove(deleted_key_bytes_beside + key.size());
  keys.clear();
}

void RowWriteBack::clear() {
  free(deleted_);
  free(deleting_);
  needs_.bytes.set_leaving(0);
  stored_ = {};
  has_holes_ = false;
  erasures_.clear();
  flush_ = Flush::none;
  hand_.reset();
  victims_through_.reset();
}

}  // namespace shoal::engine
