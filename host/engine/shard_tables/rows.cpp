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

RowView view_of(const journal::StoredRow& stored) {
  RowView row = split_row_key(std::string_view(stored.key).substr(1));
  row.value = stored.value;
  return row;
}

Row* used(Row* row) {
  if (row != nullptr) row->flags.age = Row::Age::used;
  return row;
}

// If memory has nothing of an entity, one read from its start usually gets all that the turn will ask for.
bool is_cold(RowTree& tree, std::string_view entity) {
  return tree.seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER) == nullptr;
}

}  // namespace

// --- Reading

// Whether the tree has all rows from this item to the entity's next one. Null stands for the entity's start.
bool Rows::is_known(Row* before) const {
  return before == nullptr ? !has_holes() : !used(before)->flags.has_hole;
}

// A miss in a hole leaves a bound, so the `put` that usually follows needs no second read.
Row* Rows::find(std::string_view entity, std::string_view key) {
  Row* floor = tree_.floor(entity, key);
  if (floor != nullptr && floor->key() == key) return used(floor)->flags.is_bound ? nullptr : floor;
  if (!has_holes() || is_known(floor) || key.size() > SHOAL_ROW_KEY_BYTES_MAX) return nullptr;
  if (options_.table == RowTable::rows && is_cold(tree_, entity)) {
    read_after(entity, {}, first_read_rows);
    return find(entity, key);
  }
  bound_at(entity, key);
  if (write_back_.is_erasing(entity)) return nullptr;
  std::string stored = stored_key(options_.table, entity, key);
  std::optional<std::string> value = options_.store->row(stored);
  return value ? load({std::move(stored), std::move(*value)}) : nullptr;
}

const Row* Rows::seek(std::string_view entity, std::string_view key, shoal_seek seek) {
  if (seek == SHOAL_SEEK_EQUAL) return find(entity, key);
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

Row& Rows::put(std::string_view entity, std::string_view key, std::string_view value) {
  Row* old = find(entity, key);
  if (old == nullptr) {
    counts_.add(key);
  } else if (old->flags.is_stored) {
    write_back_.changing(*old);
  }
  Row& row = tree_.put({entity, key, value});
  row.flags.is_bound = false;
  row.flags.is_dirty = true;
  return row;
}

void Rows::erase(std::string_view entity, std::string_view key) {
  Row* row = find(entity, key);
  if (row == nullptr) return;
  counts_.remove(key);
  if (row->flags.is_stored) write_back_.erasing(*row);
  // Next to a hole, a bound keeps the two sides apart, and saves a read if the key is put again.
  const bool has_hole = row->flags.has_hole;
  if (!has_holes() || (!has_hole && is_known(tree_.seek(entity, key, SHOAL_SEEK_BEFORE))))
    return tree_.erase(*row);
  tree_.put({entity, key}).flags = {.is_bound = true, .has_hole = has_hole};
}

void Rows::erase(std::string_view entity) {
  if (size() == 0) return;
  for (std::size_t left = rows_erased_singly_max; write_back_.stored().total() > 0; --left) {
    const Row* row = seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER);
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
  tree_.cut_all();
  tree_.free_garbage(rows_dropped_at_once, [](const Row&) {});
  return !tree_.has_garbage();
}

void Rows::clear() {
  while (!drop_some()) continue;
  walk_.reset();
  walked_ = {};
}

// --- Walking

void Rows::begin_walk() { walk_ = Walk{.expected = size() + counts_.removed()}; }

void Rows::walk(std::size_t bytes, const std::function<void(const RowView&)>& visit) {
  const std::optional<RowPosition>& from = walk_->last;
  if (has_holes()) {
    walked_ =
        options_.store->scan({.from = from ? key_after(stored_key(options_.table, from->entity, from->key))
                                           : table_begin(options_.table),
                              .to = table_end(options_.table),
                              .count_max = 1 + bytes / 2 / options_.bytes_beside,
                              .bytes_max = 1 + bytes / 2});
  }
  if (has_failed()) return;
  std::size_t taken = 0;
  std::optional<RowView> last;
  const bool is_end = merge(walked_, [&](const RowView& row, bool exists) {
    taken += tree_.bytes_of(row);
    if (last && taken > bytes) return false;
    last = row;
    if (exists) visit(row);
    walk_->visited += exists ? 1 : 0;
    return true;
  });
  if (is_end) return end_walk();
  walk_->last = RowPosition{std::string(last->entity), std::string(last->key)};
}

// Calls `take(row, exists)` for the stored rows and the tree's items that follow the walk's last row, in
// order, as far as `stored` reaches. An item hides the stored row. Returns true if it has reached the table's
// end.
bool Rows::merge(const journal::ScannedRows& stored,
                 const std::function<bool(const RowView&, bool)>& take) const {
  auto next = stored.rows.begin();
  const auto take_stored = [&](const std::string& end) {
    for (; next != stored.rows.end() && next->key < end; ++next) {
      if (!take(view_of(*next), !write_back_.is_obsolete(next->key, view_of(*next)))) return false;
    }
    return next != stored.rows.end() || stored.is_end;
  };
  const bool has_all_items = tree_.scan(walk_->last, std::nullopt, [&](const Row& item) {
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
  walk(writer.step_bytes, [&views](const RowView& row) {
    views.push_back({row.entity, row.key, journal::row_put, row.value});
  });
  if (!views.empty()) writer.append(journal::CheckpointPart{{}, {}, views});
  return !is_walking();
}

}  // namespace shoal::engine
