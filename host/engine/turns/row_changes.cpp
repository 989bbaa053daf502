#include "host/engine/turns/row_changes.hpp"

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

// A turn that erases large rows may need much more than this for their earlier values.
constexpr std::size_t kept_text_bytes_max = 1024 * 1024;

}  // namespace

void RowChanges::begin(Rows& rows, std::size_t bytes_max) {
  SHOAL_ASSERT(entries_.empty());
  rows_ = &rows;
  bytes_max_ = bytes_max;
}

// The entries must not point to an expired row, which any lookup may drop.
shoal_status RowChanges::put(std::string_view entity, std::string_view key, std::string_view value,
                             RowExpiry expiry) {
  const Row* old = rows_->find(entity, key);
  if (rows_->has_passed(expiry)) return old == nullptr ? shoal_status{SHOAL_STATUS_OK} : erase(entity, key);
  if (old != nullptr && old->value() == value && old->expiry() == expiry) return SHOAL_STATUS_OK;
  const auto index = prepare(entity, key, old, value.size());
  if (!index) return SHOAL_STATUS_TOO_LARGE;
  Row& row = rows_->put(entity, key, value, expiry);
  has_expiring_ |= row.expires;
  row.mark = static_cast<std::uint32_t>(*index);
  entries_[*index].row = &row;
  return SHOAL_STATUS_OK;
}

shoal_status RowChanges::erase(std::string_view entity, std::string_view key) {
  const Row* old = rows_->find(entity, key);
  if (old == nullptr) return SHOAL_STATUS_NOT_FOUND;
  const auto index = prepare(entity, key, old, 0);
  if (!index) return SHOAL_STATUS_TOO_LARGE;
  entries_[*index].row = nullptr;
  rows_->erase(entity, key);
  return SHOAL_STATUS_OK;
}

// Returns the index of the row's entry, or nullopt at the turn's limit. A row that this turn has put has that
// index as its mark.
std::optional<std::size_t> RowChanges::prepare(std::string_view entity, std::string_view key, const Row* old,
                                               std::size_t value_size) {
  const bool is_listed = old != nullptr && old->mark < entries_.size() && entries_[old->mark].row == old;
  const std::size_t other_bytes =
      is_listed ? bytes_ - old->value_size : bytes_ + entity.size() + key.size() + logged_row_bytes_beside;
  if (other_bytes > bytes_max_ || value_size > bytes_max_ - other_bytes) return std::nullopt;
  bytes_ = other_bytes + value_size;
  if (is_listed) return old->mark;
  if (entries_.empty()) entity_ = entity;
  entries_.push_back({text_.size(), key.size(), std::nullopt, nullptr});
  text_.append(key);
  if (old != nullptr) {
    entries_.back().earlier_size = old->value_size;
    entries_.back().earlier_expiry = old->expiry();
    has_expiring_ |= old->expires;
    text_.append(old->value());
  }
  return entries_.size() - 1;
}

RowChanges::Change RowChanges::operator[](std::size_t index) const {
  const Entry& entry = entries_[index];
  const std::string_view key = std::string_view(text_).substr(entry.at, entry.key_size);
  return entry.row == nullptr ? Change{key, std::nullopt}
                              : Change{key, entry.row->value(), entry.row->expiry()};
}

void RowChanges::forget() {
  entries_.clear();
  text_.clear();
  if (text_.capacity() > kept_text_bytes_max) text_.shrink_to_fit();
  bytes_ = 0;
  has_expiring_ = false;
}

void RowChanges::restore() {
  const std::string_view text = text_;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    const std::string_view key = text.substr(entry->at, entry->key_size);
    if (const auto size = entry->earlier_size) {
      rows_->restore({entity_, key, text.substr(entry->at + key.size(), *size), entry->earlier_expiry});
    } else {
      rows_->erase(entity_, key);
    }
  }
  forget();
}

}  // namespace shoal::engine
