#include "host/lanes/ledgers/rows.hpp"

#include <xxhash.h>

#include <algorithm>
#include <cstring>
#include <new>

#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t rows_freed_with_erasure = 256;
constexpr std::size_t rows_dropped_at_once = 1'024;
// All lanes write to the budget, so a shard reports only changes of this size.
constexpr std::size_t unreported_bytes_max = 4 * 1024;

}  // namespace

// A position in the order of the rows. It makes the bounds for the tree.
struct Rows::Place {
  Place(std::string_view of, std::string_view at)
      : hash(XXH3_64bits(of.data(), of.size())), entity(of), key(at) {}

  int compare_entity(const Item& item) const {
    if (item.hash != hash) return item.hash < hash ? -1 : 1;
    return item.row->entity().compare(entity);
  }
  int compare(const Item& item) const {
    const int order = compare_entity(item);
    return order != 0 ? order : item.row->key().compare(key);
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
  std::string_view entity;
  std::string_view key;
};

Row* Rows::find(std::string_view entity, std::string_view key) const {
  if (last_found_ != nullptr && last_found_->key() == key && last_found_->entity() == entity)
    return last_found_;
  const Place place(entity, key);
  const Item* item = tree_.last_within(place.through());
  if (item == nullptr || place.compare(*item) != 0) return nullptr;
  last_found_ = item->row;
  return item->row;
}

const Row* Rows::seek(std::string_view entity, std::string_view key, shoal_seek seek) const {
  if (seek == SHOAL_SEEK_EQUAL) return find(entity, key);
  const Place place(entity, key);
  const Item* item = seek == SHOAL_SEEK_BEFORE  ? tree_.last_within(place.before())
                     : seek == SHOAL_SEEK_AFTER ? tree_.first_beyond(place.through())
                                                : tree_.first_beyond(place.before());
  if (item == nullptr || place.compare_entity(*item) != 0) return nullptr;
  last_found_ = item->row;
  return item->row;
}

void Rows::for_each_entity(std::uint64_t hash_min, const VisitEntity& visit) const {
  const Item* item = tree_.first_beyond([hash_min](const Item& other) { return other.hash < hash_min; });
  while (item != nullptr && visit(item->hash, item->row->entity())) {
    const Place place(item->row->entity(), {});
    item = tree_.first_beyond(place.through_entity());
  }
}

Row& Rows::put(std::string_view entity, std::string_view key, std::string_view value) {
  Row* old = find(entity, key);
  if (old != nullptr && old->value_size == value.size()) {
    if (!value.empty()) std::memmove(old->value_data(), value.data(), value.size());
    return *old;
  }
  const Place place(entity, key);
  Row* made = make(place, value);
  if (old == nullptr) {
    tree_.insert(place.before(), {place.hash, made});
  } else {
    tree_.replace(place.through(), {place.hash, made});
    free(old);
  }
  last_found_ = made;
  return *made;
}

void Rows::erase(std::string_view entity, std::string_view key) {
  Row* row = find(entity, key);
  if (row == nullptr) return;
  const Place place(entity, key);
  tree_.erase(place.through());
  free(row);
}

void Rows::erase(std::string_view entity) {
  if (size_ == 0) return;
  const Place place(entity, {});
  tree_.cut(place.before(), place.through_entity());
  last_found_ = nullptr;
  free_erased(rows_freed_with_erasure);
}

void Rows::free_erased(std::size_t count) {
  tree_.drop_garbage(count, [this](const Item& item) { free(item.row); });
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
  if (walked_to_) from.emplace(walked_to_->first, walked_to_->second);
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

}  // namespace shoal::lanes
