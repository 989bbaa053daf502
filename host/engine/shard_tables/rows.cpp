#include "host/engine/shard_tables/rows.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t rows_freed_with_erasure = 256;
constexpr std::size_t rows_erased_singly_max = 64;  // of an erased entity that may have stored rows
constexpr std::size_t rows_dropped_at_once = 1'024;
// A read of a hole takes few rows, and more if it continues where another one has stopped.
constexpr std::size_t first_read_rows = 4;
constexpr std::size_t next_read_rows = 32;
constexpr std::size_t hole_read_bytes_max = 64 * 1024;
// The rows that a step of the sweep visits. Each new row that expires pays for one visit, and each dropped
// row for two, so a steady stream keeps about a sixth of the table expired.
constexpr std::size_t swept_rows_min = 256;
constexpr std::size_t swept_rows_max = 4'096;
constexpr std::size_t swept_bytes_max = 1024 * 1024;
constexpr std::size_t visits_per_dropped_row = 2;
constexpr std::size_t emptied_ids_max = 16'384;

RowView view_of(const journal::StoredRow& stored) { return stored_view(stored.key, stored.value); }

Row* used(Row* row) {
  if (row != nullptr) row->flags.age = Row::Age::used;
  return row;
}

// If memory has nothing of an entity, one read from its start usually gets all that the turn will ask for.
bool is_cold(RowTree& tree, std::string_view entity) {
  return tree.seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER) == nullptr;
}

// Returns the last of the consecutive rows, from `first` on, that expire in [from, to). A hole ends them.
const Row* last_expiring(const RowTree& tree, const Row& first, RowExpiry from, RowExpiry to) {
  const Row* last = &first;
  tree.scan(RowPosition{std::string(first.entity()), std::string(first.key())}, std::nullopt, [&](Row& next) {
    const bool follows = !last->flags.has_hole && !next.flags.is_bound && next.entity() == first.entity();
    if (!follows || !next.expires || next.expiry() < from || next.expiry() >= to) return false;
    last = used(&next);
    return true;
  });
  return last;
}

}  // namespace

// --- Reading

// Whether the tree has all rows from this item to the entity's next one. Null stands for the entity's start.
bool Rows::is_known(Row* before) const {
  return before == nullptr ? !has_holes() : !used(before)->flags.has_hole;
}

Row* Rows::find(std::string_view entity, std::string_view key) {
  Row* row = find_any(entity, key);
  if (row == nullptr || !row->expires || !has_passed(row->expiry())) return row;
  drop(row->view());
  return nullptr;
}

const Row* Rows::seek(std::string_view entity, std::string_view key, shoal_seek seek, std::int64_t time_ms) {
  const RowExpiry expiry_min = std::max(horizon_, expiry_at(time_ms));
  const bool ascends = seek == SHOAL_SEEK_AT_OR_AFTER || seek == SHOAL_SEEK_AFTER;
  const Row* row = seek_any(entity, key, seek);
  while (row != nullptr && row->expires && row->expiry() < expiry_min) {
    // In a backlog, a busy entity has many rows that its turns skip until the horizon has caught up.
    if (ascends && !has_passed(row->expiry())) row = last_expiring(tree_, *row, horizon_, expiry_min);
    const std::string skipped(row->key());
    if (has_passed(row->expiry())) drop(row->view());
    if (seek == SHOAL_SEEK_EQUAL) return nullptr;
    row = seek_any(entity, skipped, ascends ? shoal_seek{SHOAL_SEEK_AFTER} : seek);
  }
  return row;
}

// A miss in a hole leaves a bound, so the `put` that usually follows needs no second read.
Row* Rows::find_any(std::string_view entity, std::string_view key) {
  Row* floor = tree_.floor(entity, key);
  if (floor != nullptr && floor->key() == key) return used(floor)->flags.is_bound ? nullptr : floor;
  if (!has_holes() || is_known(floor) || key.size() > SHOAL_ROW_KEY_BYTES_MAX) return nullptr;
  if (options_.table == RowTable::rows && is_cold(tree_, entity)) {
    read_after(entity, {}, first_read_rows);
    return find_any(entity, key);
  }
  bound_at(entity, key);
  if (write_back_.is_erasing(entity)) return nullptr;
  std::string stored = stored_key(options_.table, entity, key);
  std::optional<std::string> value = options_.store->row(stored);
  return value ? load({std::move(stored), std::move(*value)}) : nullptr;
}

const Row* Rows::seek_any(std::string_view entity, std::string_view key, shoal_seek seek) {
  if (seek == SHOAL_SEEK_EQUAL) return find_any(entity, key);
  if (!has_holes()) [[likely]]
    return used(tree_.seek(entity, key, seek));
  key = key.substr(0, SHOAL_ROW_KEY_BYTES_MAX + 1);  // which sorts alike, and fits into a bound
  if (is_cold(tree_, entity)) read_after(entity, {}, first_read_rows);
  return seek == SHOAL_SEEK_BEFORE ? previous(entity, key) : next(entity, key, seek);
}

const Row* Rows::next(std::string_view entity, std::string_view key, shoal_seek seek) {
  while (!has_failed()) {
    Row* floor = tree_.floor(entity, key);
    const bool is_at_key = floor != nullptr && floor->key() == key;
    if (is_at_key && seek == SHOAL_SEEK_AT_OR_AFTER && !floor->flags.is_bound) return used(floor);
    if (!is_known(floor)) {
      read_after(entity, key, is_at_key && !key.empty() ? next_read_rows : first_read_rows);
      continue;
    }
    Row* found = tree_.seek(entity, key, SHOAL_SEEK_AFTER);
    if (found == nullptr || !found->flags.is_bound) return used(found);
    key = sought_.assign(found->key());
    if (!found->flags.has_hole) tree_.erase(*found);  // there is no hole on either side
  }
  return nullptr;
}

const Row* Rows::previous(std::string_view entity, std::string_view key) {
  Row* passed = nullptr;  // a bound without a hole
  while (!key.empty() && !has_failed()) {
    Row* found = tree_.seek(entity, key, SHOAL_SEEK_BEFORE);
    if (!is_known(found)) {
      read_before(entity, key, tree_.find(entity, key) != nullptr ? next_read_rows : first_read_rows);
      continue;
    }
    if (passed != nullptr) tree_.erase(*passed);
    if (!found->flags.is_bound) return found;
    passed = found;
    key = sought_.assign(found->key());
  }
  return nullptr;
}

// Reads rows from the hole that contains or follows the key. A hole has no dirty rows, so nothing is merged.
void Rows::read_after(std::string_view entity, std::string_view key, std::size_t count) {
  const bool has_item = tree_.find(entity, key) != nullptr;
  const Row* end = tree_.seek(entity, key, SHOAL_SEEK_AFTER);
  std::string from = stored_key(options_.table, entity, key);
  const journal::ScannedRows found =
      read(entity, {.from = has_item ? key_after(std::move(from)) : std::move(from),
                    .to = end != nullptr ? stored_key(options_.table, entity, end->key())
                                         : entity_end(options_.table, entity),
                    .count_max = count,
                    .bytes_max = hole_read_bytes_max});
  bound_at(entity, key).flags.has_hole = false;
  for (const journal::StoredRow& stored : found.rows) load(stored);
  if (!found.is_end) bound_at(entity, view_of(found.rows.back()).key).flags.has_hole = true;
}

// Likewise for the hole that contains or precedes the key.
void Rows::read_before(std::string_view entity, std::string_view key, std::size_t count) {
  const bool has_item = tree_.find(entity, key) != nullptr;
  Row* begin = tree_.seek(entity, key, SHOAL_SEEK_BEFORE);
  std::string to = stored_key(options_.table, entity, key);
  const journal::ScannedRows found =
      read(entity, {.from = begin != nullptr ? key_after(stored_key(options_.table, entity, begin->key()))
                                             : stored_key(options_.table, entity, {}),
                    .to = has_item ? std::move(to) : key_after(std::move(to)),
                    .is_descending = true,
                    .count_max = count,
                    .bytes_max = hole_read_bytes_max});
  bound_at(entity, key);
  for (const journal::StoredRow& stored : found.rows) load(stored);
  const std::string_view first = !found.is_end      ? view_of(found.rows.back()).key
                                 : begin != nullptr ? begin->key()
                                                    : std::string_view();
  if (first != key) bound_at(entity, first).flags.has_hole = false;
}

journal::ScannedRows Rows::read(std::string_view entity, const journal::RowScan& scan) const {
  return write_back_.is_erasing(entity) ? journal::ScannedRows{} : options_.store->scan(scan);
}

// Returns null if the row is obsolete. A row that replaces a bound keeps its hole; any other has none.
Row* Rows::load(const journal::StoredRow& stored) {
  const RowView view = view_of(stored);
  if (write_back_.is_obsolete(stored.key, view)) return nullptr;
  Row& row = tree_.put(view);
  row.flags = {.has_hole = row.flags.has_hole, .is_stored = true};
  if (options_.index != nullptr) options_.index->loaded(row);
  return &row;
}

// Returns the item with this key. If there is none, inserts a bound with a hole.
Row& Rows::bound_at(std::string_view entity, std::string_view key) {
  if (Row* item = tree_.find(entity, key)) return *item;
  Row& bound = tree_.put({entity, key});
  bound.flags = {.is_bound = true, .has_hole = true};
  return bound;
}

void Rows::for_each_entity(std::uint64_t hash_min, const VisitEntity& visit) {
  std::string from = table_begin(options_.table);
  append_big_endian(hash_min, from);
  std::string id;
  for (const Row* item = tree_.first_from(hash_min); !has_failed(); item = tree_.first_after(id)) {
    std::string to =
        item != nullptr ? stored_key(options_.table, item->entity(), {}) : table_end(options_.table);
    const journal::ScannedRows stored =
        has_holes() && from < to ? options_.store->scan({.from = from, .to = std::move(to), .count_max = 1})
                                 : journal::ScannedRows{};
    if (stored.rows.empty() && item == nullptr) return;
    id = stored.rows.empty() ? item->entity() : view_of(stored.rows.front()).entity;
    // Without a pending deletion, the stored row proves that the entity has rows.
    const bool has_rows =
        !has_holes() ||
        (!stored.rows.empty() && !write_back_.is_obsolete(stored.rows.front().key, {id, {}})) || has(id);
    if (has_rows && !visit(hash_of(id), id)) return;
    if (has_holes()) from = entity_end(options_.table, id);
  }
}

// --- Writing

Row& Rows::put(std::string_view entity, std::string_view key, std::string_view value, RowExpiry expiry) {
  Row* old = find_any(entity, key);
  earliest_ = std::min(earliest_, expiry);
  if (old == nullptr && expiry.is_set()) ++sweep_credit_;
  if (old == nullptr) {
    counts_.add(key);
  } else if (old->flags.is_stored) {
    write_back_.changing(*old);
  }
  Row& row = tree_.put({entity, key, value, expiry});
  row.flags.is_bound = false;
  row.flags.is_dirty = true;
  return row;
}

void Rows::erase(std::string_view entity, std::string_view key) {
  if (Row* row = find_any(entity, key)) erase(*row);
}

void Rows::erase(Row& row) {
  const std::string_view entity = row.entity();
  const std::string_view key = row.key();
  counts_.remove(key);
  if (row.flags.is_stored) write_back_.erasing(row);
  // Next to a hole, a bound keeps the two sides apart, and saves a read if the key is put again.
  const bool has_hole = row.flags.has_hole;
  if (!has_holes() || (!has_hole && is_known(tree_.seek(entity, key, SHOAL_SEEK_BEFORE))))
    return tree_.erase(row);
  tree_.put({entity, key}).flags = {.is_bound = true, .has_hole = has_hole};
}

void Rows::erase(std::string_view entity) {
  if (size() == 0) return;
  for (std::size_t left = rows_erased_singly_max; write_back_.stored().total() > 0; --left) {
    const Row* row = seek_any(entity, {}, SHOAL_SEEK_AT_OR_AFTER);
    if (row != nullptr && left == 0) write_back_.erase(entity);
    if (row == nullptr || left == 0) break;
    erase(entity, row->key());
  }
  tree_.cut(entity);
  free_erased(rows_freed_with_erasure);
}

// The stored rows among them are counted when they are deleted.
void Rows::free_erased(std::size_t count) {
  if (!has_erased()) return;
  tree_.free_garbage(count, [this](const Row& row) {
    if (!row.flags.is_bound && !row.flags.is_stored) counts_.remove(row.key());
  });
}

bool Rows::drop_some() {
  write_back_.clear();
  counts_ = {};
  earliest_ = {};
  sweep_.reset();
  tree_.cut_all();
  tree_.free_garbage(rows_dropped_at_once, [](const Row&) {});
  return !tree_.has_garbage();
}

void Rows::clear() {
  while (!drop_some()) continue;
  walk_.reset();
  walked_ = {};
  horizon_ = {0, journal::no_watermark};
  emptied_ = {};
}

void Rows::resume(std::span<const journal::RowCount> counts) {
  write_back_.resume(counts);
  if (has_holes()) earliest_ = {0, 0};
}

// --- Expiring

void Rows::note_emptied(std::string_view entity) {
  if (emptied_.size() < 2 * emptied_ids_max && (emptied_.empty() || emptied_.back() != entity))
    emptied_.emplace_back(entity);
}

// `row` may point into the tree.
void Rows::drop(const RowView& row) {
  sweep_credit_ += visits_per_dropped_row;
  note_emptied(row.entity);
  if (Row* item = tree_.find(row.entity, row.key)) return erase(*item);
  counts_.remove(row.key);
  write_back_.erase_stored(row);
}

void Rows::sweep(std::size_t extra) {
  if (!sweep_ && !has_passed(earliest_)) return;
  sweep_credit_ = std::min(sweep_credit_ + extra, swept_rows_max);
  if (sweep_credit_ < std::min(size() + 1, swept_rows_min) || emptied_.size() >= emptied_ids_max) return;
  if (!sweep_) {
    sweep_ = Sweep{};
    earliest_ = {};
  }
  const journal::ScannedRows stored = read_table(sweep_->last, sweep_credit_, swept_bytes_max);
  if (has_failed()) return;
  std::vector<RowView> expired;
  RowView last;
  const bool is_end = merge(sweep_->last, stored, [&](const RowView& row, bool exists) {
    if (sweep_credit_ == 0) return false;
    --sweep_credit_;
    last = row;
    if (exists && has_passed(row.expiry)) {
      expired.push_back(row);
    } else if (exists) {
      earliest_ = std::min(earliest_, row.expiry);
    }
    return true;
  });
  sweep_->last = RowPosition{std::string(last.entity), std::string(last.key)};
  if (is_end) sweep_.reset();
  for (const RowView& row : expired) drop(row);
}

// --- Walking

void Rows::begin_walk() { walk_ = Walk{.expected = size() + counts_.removed()}; }

journal::ScannedRows Rows::read_table(const std::optional<RowPosition>& after, std::size_t count_max,
                                      std::size_t bytes_max) const {
  if (!has_holes()) return {};
  return options_.store->scan({.from = after
                                           ? key_after(stored_key(options_.table, after->entity, after->key))
                                           : table_begin(options_.table),
                               .to = table_end(options_.table),
                               .count_max = count_max,
                               .bytes_max = bytes_max});
}

void Rows::walk(std::size_t bytes, const std::function<void(const RowView&)>& visit) {
  walked_ = read_table(walk_->last, 1 + bytes / 2 / options_.bytes_beside, 1 + bytes / 2);
  if (has_failed()) return;
  std::size_t taken = 0;
  std::optional<RowView> last;
  const bool is_end = merge(walk_->last, walked_, [&](const RowView& row, bool exists) {
    taken += tree_.bytes_of(row);
    if (last && taken > bytes) return false;
    last = row;
    if (exists && !has_passed(row.expiry)) visit(row);
    walk_->visited += exists ? 1 : 0;
    return true;
  });
  if (is_end) return end_walk();
  walk_->last = RowPosition{std::string(last->entity), std::string(last->key)};
}

// Calls `take(row, exists)` for the stored rows and the tree's items that follow `after`, in order, as far as
// `stored` reaches. An item hides the stored row. Returns true if it has reached the table's end.
bool Rows::merge(const std::optional<RowPosition>& after, const journal::ScannedRows& stored,
                 const Take& take) const {
  auto next = stored.rows.begin();
  const auto take_stored = [&](const std::string& end) {
    for (; next != stored.rows.end() && next->key < end; ++next) {
      if (!take(view_of(*next), !write_back_.is_obsolete(next->key, view_of(*next)))) return false;
    }
    return next != stored.rows.end() || stored.is_end;
  };
  const bool has_all_items = tree_.scan(after, std::nullopt, [&](const Row& item) {
    if (next != stored.rows.end() || !stored.is_end) {
      const std::string key = stored_key(options_.table, item.entity(), item.key());
      if (!take_stored(key)) return false;
      if (next != stored.rows.end() && next->key == key) ++next;
    }
    return take(item.view(), !item.flags.is_bound);
  });
  return has_all_items && take_stored(table_end(options_.table));
}

// A row that the walk has missed would be lost when the log before the checkpoint is deleted.
void Rows::end_walk() {
  const std::size_t accounted = walk_->visited + counts_.removed();
  if (accounted >= walk_->expected || !has_holes() || has_erased() || write_back_.has_erasures())
    return walk_.reset();
  options_.store->fail(fmt::format("it has lost {} rows or reminders", walk_->expected - accounted));
}

bool Rows::write_checkpoint(const CheckpointWriter& writer) {
  if (!is_walking() || writer.is_light) return true;
  std::vector<journal::Reminder> views;
  walk(writer.step_bytes, [&views](const RowView& row) { views.push_back(logged_row(row)); });
  if (!views.empty()) writer.append(journal::CheckpointPart{{}, {}, views});
  return !is_walking();
}

}  // namespace shoal::engine
