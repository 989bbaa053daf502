#include "host/engine/shard_tables/rows.hpp"

#include <xxhash.h>

#include <algorithm>
#include <cstring>
#include <new>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t rows_freed_with_erasure = 256;
constexpr std::size_t rows_dropped_at_once = 1'024;
// All lanes write to the budget, so a shard reports only changes of this size.
constexpr std::size_t unreported_bytes_max = 4 * 1024;

constexpr std::size_t collections_max = 254;
constexpr unsigned abbreviated_bits = 56;
constexpr std::uint64_t unlisted_collection = 0xFF;

constexpr std::uint64_t collection_in(std::uint64_t abbreviation) { return abbreviation >> abbreviated_bits; }

}  // namespace

// The keys of a collection all begin with its name and a NUL, so an abbreviation has the collection's number
// instead, and then the next seven bytes. The number is 0 for a key without a NUL. If two abbreviations
// differ and have the same listed collection, they are in the order of their keys. PostgreSQL sorts text in
// the same way, with "abbreviated keys".
std::uint64_t Rows::abbreviate(std::string_view key) const {
  const std::size_t end = key.find('\0');
  // The name and a byte 1 is the upper bound of a collection, from which its last row is sought.
  const bool is_bound = end == std::string_view::npos && key.ends_with('\1');
  std::uint64_t abbreviation = 0;
  if (end != std::string_view::npos || is_bound) {
    const auto listed =
        std::ranges::find(collections_, key.substr(0, std::min(end, key.size() - 1)), &Collection::name);
    if (listed == collections_.end()) return unlisted_collection << abbreviated_bits;
    abbreviation = static_cast<std::uint64_t>(listed - collections_.begin()) + 1;
    if (is_bound) return ((abbreviation + 1) << abbreviated_bits) - 1;
    key.remove_prefix(end + 1);
  }
  for (std::size_t index = 0; index < abbreviated_bits / 8; ++index)
    abbreviation = abbreviation << 8 | (index < key.size() ? static_cast<unsigned char>(key[index]) : 0U);
  return abbreviation;
}

void Rows::add_collection(std::string_view key) {
  const std::size_t end = key.find('\0');
  if (end != std::string_view::npos && collections_.size() < collections_max)
    collections_.push_back({std::string(key.substr(0, end))});
}

// Returns null if the row is in no listed collection.
Rows::Collection* Rows::collection_of(std::uint64_t abbreviation, const Row& row) {
  const std::uint64_t index = collection_in(abbreviation) - 1;
  return index < collections_.size() && row.key().size() > collections_[index].name.size() &&
                 row.key()[collections_[index].name.size()] == '\0'
             ? &collections_[index]
             : nullptr;
}

// A position in the order of the rows. It makes the bounds for the tree. Until there is a collision, the
// bounds take an equal hash for an equal id, so the caller must check the item that it has found.
struct Rows::Place {
  Place(const Rows& rows, std::string_view of, std::string_view at)
      : hash(XXH3_64bits(of.data(), of.size())),
        abbreviation(rows.abbreviate(at)),
        entity(of),
        key(at),
        compares_ids(rows.has_collision_) {}

  bool has_entity(const Item* item) const {
    return item != nullptr && item->hash == hash && item->row->entity() == entity;
  }
  int compare_entity(const Item& item) const {
    if (item.hash != hash) return item.hash < hash ? -1 : 1;
    return compares_ids ? item.row->entity().compare(entity) : 0;
  }
  int compare(const Item& item) const {
    if (const int order = compare_entity(item); order != 0) return order;
    const std::uint64_t collection = collection_in(abbreviation);
    if (item.abbreviation != abbreviation && collection_in(item.abbreviation) == collection &&
        collection != unlisted_collection)
      return item.abbreviation < abbreviation ? -1 : 1;
    return item.row->key().compare(key);
  }
  auto before() const {
    return [this](const Item& item) { return compare(item) < 0; };
  }
  auto through() const {
    return [this](const Item& item) { return compare(item) <= 0; };
  }
  auto through_entity() const {
    return [this](const Item& item) { return compare_entity(item) <= 0; };
  }

  std::uint64_t hash;
  std::uint64_t abbreviation;
  std::string_view entity;
  std::string_view key;
  bool compares_ids;
};

Row* Rows::find(std::string_view entity, std::string_view key) const {
  if (last_found_ != nullptr && last_found_->key() == key && last_found_->entity() == entity)
    return last_found_;
  const Place place(*this, entity, key);
  const Item* item = tree_.last_within(place.through());
  if (!place.has_entity(item) || item->row->key() != key) return nullptr;
  last_found_ = item->row;
  return item->row;
}

const Row* Rows::seek(std::string_view entity, std::string_view key, shoal_seek seek) const {
  if (seek == SHOAL_SEEK_EQUAL) return find(entity, key);
  const Place place(*this, entity, key);
  const Item* item = seek == SHOAL_SEEK_BEFORE  ? tree_.last_within(place.before())
                     : seek == SHOAL_SEEK_AFTER ? tree_.first_beyond(place.through())
                                                : tree_.first_beyond(place.before());
  if (!place.has_entity(item)) return nullptr;
  last_found_ = item->row;
  return item->row;
}

void Rows::for_each_entity(std::uint64_t hash_min, const VisitEntity& visit) const {
  const Item* item = tree_.first_beyond([hash_min](const Item& other) { return other.hash < hash_min; });
  while (item != nullptr && visit(item->hash, item->row->entity())) {
    const Place place(*this, item->row->entity(), {});
    item = tree_.first_beyond(place.through_entity());
  }
}

// Whether another id with this hash has rows. Requires: there has been no collision yet.
bool Rows::collides(const Place& place) const {
  if (last_found_ != nullptr && last_found_->entity() == place.entity) return false;
  const Item* first = tree_.first_beyond([&place](const Item& item) { return item.hash < place.hash; });
  return first != nullptr && first->hash == place.hash && !place.has_entity(first);
}

Row& Rows::put(std::string_view entity, std::string_view key, std::string_view value) {
  Row* old = find(entity, key);
  if (old != nullptr && old->value_size == value.size()) {
    if (!value.empty()) std::memmove(old->value_data(), value.data(), value.size());
    return *old;
  }
  Place place(*this, entity, key);
  Row* made = make(place, value);
  if (old == nullptr) {
    if (collection_in(place.abbreviation) == unlisted_collection) {
      add_collection(key);
      place.abbreviation = abbreviate(key);
    }
    if (!has_collision_ && collides(place)) place.compares_ids = has_collision_ = true;
    tree_.insert(place.before(), {place.hash, place.abbreviation, made});
    if (Collection* collection = collection_of(place.abbreviation, *made)) ++collection->count;
  } else {
    tree_.replace(place.through(), {place.hash, place.abbreviation, made});
    free(old);
  }
  last_found_ = made;
  return *made;
}

void Rows::erase(std::string_view entity, std::string_view key) {
  Row* row = find(entity, key);
  if (row == nullptr) return;
  const Place place(*this, entity, key);
  tree_.erase(place.through());
  if (Collection* collection = collection_of(place.abbreviation, *row)) --collection->count;
  free(row);
}

void Rows::erase(std::string_view entity) {
  if (size_ == 0 || !has(entity)) return;
  const Place place(*this, entity, {});
  tree_.cut(place.before(), place.through_entity());
  last_found_ = nullptr;
  free_erased(rows_freed_with_erasure);
}

void Rows::free_erased(std::size_t count) {
  tree_.drop_garbage(count, [this](const Item& item) {
    if (Collection* collection = collection_of(item.abbreviation, *item.row)) --collection->count;
    free(item.row);
  });
}

bool Rows::drop_some() {
  tree_.cut([](const Item&) { return false; }, [](const Item&) { return true; });
  last_found_ = nullptr;
  free_erased(rows_dropped_at_once);
  return size_ == 0;
}

void Rows::clear() {
  while (!drop_some()) continue;
  is_walking_ = false;
}

void Rows::begin_walk() {
  is_walking_ = true;
  walked_to_.reset();
}

void Rows::walk(std::size_t bytes, const std::function<void(const Row&)>& visit) {
  std::optional<Place> from;
  if (walked_to_) from.emplace(*this, walked_to_->first, walked_to_->second);
  std::size_t visited = 0;
  const Row* last = nullptr;
  const auto is_visited = [&from](const Item& item) { return from && from->compare(item) <= 0; };
  is_walking_ = !tree_.scan_beyond(is_visited, [&](const Item& item) {
    visited += bytes_of(*item.row);
    if (last != nullptr && visited > bytes) return false;
    last = item.row;
    visit(*last);
    return true;
  });
  if (last != nullptr) walked_to_.emplace(last->entity(), last->key());
}

bool Rows::write_checkpoint(const CheckpointWriter& writer) {
  if (!is_walking()) return true;
  std::vector<journal::Reminder> views;
  walk(writer.step_bytes, [&views](const Row& row) {
    views.push_back({row.entity(), row.key(), journal::row_put, row.value()});
  });
  if (!views.empty()) writer.append(journal::CheckpointPart{{}, {}, views});
  return !is_walking();
}

std::size_t Rows::bytes_of(const Row& row) const {
  return options_.bytes_beside + row.entity_size + row.key_size + row.value_size;
}

Row* Rows::make(const Place& place, std::string_view value) {
  SHOAL_ASSERT(place.entity.size() <= UINT16_MAX && place.key.size() <= UINT16_MAX);
  void* memory = ::operator new(sizeof(Row) + place.entity.size() + place.key.size() + value.size());
  Row* row = new (memory)
      Row{static_cast<std::uint16_t>(place.entity.size()), static_cast<std::uint16_t>(place.key.size()),
          static_cast<std::uint32_t>(value.size())};
  char* text = static_cast<char*>(memory) + sizeof(Row);
  for (const std::string_view part : {place.entity, place.key, value})
    text = std::copy(part.begin(), part.end(), text);
  ++size_;
  bytes_ += bytes_of(*row);
  report_bytes();
  return row;
}

void Rows::free(Row* row) {
  if (options_.on_free) options_.on_free(*row);
  if (last_found_ == row) last_found_ = nullptr;
  --size_;
  bytes_ -= bytes_of(*row);
  report_bytes();
  ::operator delete(row);
}

// The budget never has more than the true size, so memory that is freed is available at once.
void Rows::report_bytes() {
  if (options_.budget == nullptr) return;
  if (bytes_ >= reported_bytes_ && bytes_ < reported_bytes_ + unreported_bytes_max) return;
  const std::size_t rounded = bytes_ - std::min(bytes_, unreported_bytes_max / 2);
  options_.budget->bytes_used.fetch_add(rounded - reported_bytes_, std::memory_order_relaxed);  // may wrap
  if (is_timed_) options_.budget->timed_bytes.fetch_add(rounded - reported_bytes_, std::memory_order_relaxed);
  reported_bytes_ = rounded;
}

}  // namespace shoal::engine
