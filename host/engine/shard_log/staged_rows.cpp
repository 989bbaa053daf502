#include "host/engine/shard_log/staged_rows.hpp"

#include <xxhash.h>

#include <algorithm>
#include <bit>
#include <utility>

namespace shoal::engine {

void StagedRows::add(const journal::Reminder& change) {
  if (change.is_of_request()) [[unlikely]]
    return add(change, change.due_ms == journal::request_key ? Kind::request_key : Kind::request_reply);
  add(change, change.is_row() ? Kind::row : Kind::reminder);
}

void StagedRows::erase(std::string_view entity) {
  if (!empty()) add({entity, {}, 0, {}}, Kind::erasure);
}

void StagedRows::add(const journal::Reminder& change, Kind kind) {
  entries_.push_back(
      {text_.size(), change.entity.size(), change.name.size(), change.payload.size(), change.due_ms, kind});
  text_.append(change.entity).append(change.name).append(change.payload);
}

journal::Reminder StagedRows::view_of(const Entry& entry) const {
  const char* entity = text_.data() + entry.at;
  const char* name = entity + entry.entity_size;
  return {{entity, entry.entity_size},
          {name, entry.name_size},
          entry.due_ms,
          {name + entry.name_size, entry.payload_size}};
}

// Returns the cell of the entry with this id, name and kind. If there is none, the cell is null.
const StagedRows::Entry*& StagedRows::find_later(const journal::Reminder& change, Kind kind) {
  // The name follows the id in `text_`.
  std::size_t index = XXH3_64bits(change.entity.data(), change.entity.size() + change.name.size());
  for (;; ++index) {
    const Entry*& cell = later_[index & (later_.size() - 1)];
    if (cell == nullptr) return cell;
    const journal::Reminder other = view_of(*cell);
    if (cell->kind == kind && other.entity == change.entity && other.name == change.name) return cell;
  }
}

std::span<const journal::Reminder> StagedRows::coalesce() {
  if (empty()) return {};
  views_.clear();
  later_.assign(std::bit_ceil(2 * entries_.size()), nullptr);
  bool has_erasures = false;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    const journal::Reminder change = view_of(*entry);
    const bool is_replaced = std::exchange(find_later(change, entry->kind), &*entry) != nullptr;
    has_erasures |= entry->kind == Kind::erasure;
    const bool may_be_erased = has_erasures && entry->kind != Kind::request_key;
    if (is_replaced || (may_be_erased && find_later({change.entity, {}, 0, {}}, Kind::erasure) != nullptr))
      continue;
    views_.push_back(change);
  }
  std::reverse(views_.begin(), views_.end());
  return views_;
}

}  // namespace shoal::engine
