#include "host/engine/shard_tables/row_tree.hpp"

#include <algorithm>
#include <cstring>
#include <new>

#include "host/engine/messages/entity_ref.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr unsigned abbreviated_bits = 56;
constexpr std::uint64_t unlisted_collection = 0xFF;

constexpr std::uint64_t collection_in(std::uint64_t abbreviation) { return abbreviation >> abbreviated_bits; }

void write_expiry(const RowExpiry& expiry, Row& row) {
  if (row.expires) std::memcpy(row.value_data() + row.value_size, &expiry, sizeof expiry);
}

}  // namespace

// The keys of a collection all begin with its name and a NUL, so an abbreviation has the collection's number
// instead, and then the next seven bytes. The number is 0 for a key without a NUL. If two abbreviations
// differ and have the same listed collection, they are in the order of their keys. PostgreSQL sorts text in
// the same way, with "abbreviated keys".
std::uint64_t RowTree::abbreviate(std::string_view key) const {
  const std::size_t end = key.find('\0');
  // The name and a byte 1 is the upper bound of a collection, from which its last row is sought.
  const bool is_bound = end == std::string_view::npos && key.ends_with('\1');
  std::uint64_t abbreviation = 0;
  if (end != std::string_view::npos || is_bound) {
    const auto listed = std::ranges::find(collections_, key.substr(0, std::min(end, key.size() - 1)));
    if (listed == collections_.end()) return unlisted_collection << abbreviated_bits;
    abbreviation = static_cast<std::uint64_t>(listed - collections_.begin()) + 1;
    if (is_bound) return ((abbreviation + 1) << abbreviated_bits) - 1;
    key.remove_prefix(end + 1);
  }
  for (std::size_t index = 0; index < abbreviated_bits / 8; ++index)
    abbreviation = abbreviation << 8 | (index < key.size() ? static_cast<unsigned char>(key[index]) : 0U);
  return abbreviation;
}

// A position in the order of the rows. It makes the bounds for the tree. Until there is a collision, the
// bounds take an equal hash for an equal id, so the caller must check the item that it has found.
struct RowTree::Place {
  Place(const RowTree& rows, std::string_view of, std::string_view at)
      : hash(hash_of(of)),
        abbreviation(rows.abbreviate(at)),
        entity(of),
        key(at),
        compares_ids(rows.has_collision_) {}

  bool has_entity(const Item* item) const {
    return item != nullptr && item->hash == hash && item->row->entity() == entity;
  }
  int compare_entity(const Item& item) const {
    if (item.hash != hash) return item.hash < hash ? -1 : 1;
    if (!compares_ids) return 0;
    if (item.row->entity_size != entity.size()) return item.row->entity_size < entity.size() ? -1 : 1;
    return item.row->entity().compare(entity);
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

Row* RowTree::found(const Place& place, const Item* item) const {
  if (!place.has_entity(item)) return nullptr;
  last_found_ = item->row;
  return item->row;
}

Row* RowTree::floor(std::string_view entity, std::string_view key) const {
  if (last_found_ != nullptr && last_found_->key() == key && last_found_->entity() == entity)
    return last_found_;
  const Place place(*this, entity, key);
  return found(place, tree_.last_within(place.through()));
}

Row* RowTree::find(std::string_view entity, std::string_view key) const {
  Row* row = floor(entity, key);
  return row != nullptr && row->key() == key ? row : nullptr;
}

Row* RowTree::seek(std::string_view entity, std::string_view key, shoal_seek seek) const {
  if (seek == SHOAL_SEEK_EQUAL) return find(entity, key);
  const Place place(*this, entity, key);
  return found(place, seek == SHOAL_SEEK_BEFORE  ? tree_.last_within(place.before())
                      : seek == SHOAL_SEEK_AFTER ? tree_.first_beyond(place.through())
                                                 : tree_.first_beyond(place.before()));
}

const Row* RowTree::first_from(std::uint64_t hash) const {
  const Item* item = tree_.first_beyond([hash](const Item& other) { return other.hash < hash; });
  return item == nullptr ? nullptr : item->row;
}

const Row* RowTree::first_after(std::string_view entity) const {
  Place place(*this, entity, {});
  place.compares_ids = true;
  const Item* item = tree_.first_beyond(place.through_entity());
  return item == nullptr ? nullptr : item->row;
}

// A position's entity may have no items, so its hash may collide with another one's unnoticed.
bool RowTree::scan(const std::optional<RowPosition>& after, const std::optional<RowPosition>& through,
                   const std::function<bool(Row&)>& visit) const {
  const auto place_of = [this](const std::optional<RowPosition>& position) {
    std::optional<Place> place;
    if (position) place.emplace(*this, position->entity, position->key).compares_ids = true;
    return place;
  };
  const std::optional<Place> from = place_of(after);
  const std::optional<Place> to = place_of(through);
  return tree_.scan_beyond(
      [&from](const Item& item) { return from && from->compare(item) <= 0; },
      [&](const Item& item) { return (!to || to->compare(item) <= 0) && visit(*item.row); });
}

// Whether another id with this hash has items. Requires: there has been no collision yet.
bool RowTree::collides(const Place& place) const {
  if (last_found_ != nullptr && last_found_->entity() == place.entity) return false;
  const Item* first = tree_.first_beyond([&place](const Item& item) { return item.hash < place.hash; });
  return first != nullptr && first->hash == place.hash && !place.has_entity(first);
}

Row& RowTree::put(const RowView& row) {
  Row* old = find(row.entity, row.key);
  if (old != nullptr && old->value_size == row.value.size() && old->expires == row.expiry.is_set()) {
    if (!row.value.empty()) std::memmove(old->value_data(), row.value.data(), row.value.size());
    write_expiry(row.expiry, *old);
    return *old;
  }
  Row* made = make(row);
  Place place(*this, row.entity, row.key);
  if (old == nullptr) {
    const std::size_t end = collection_in(place.abbreviation) == unlisted_collection ? row.key.find('\0')
                                                                                     : std::string_view::npos;
    if (end != std::string_view::npos && collections_.size() + 1 < unlisted_collection) {
      collections_.emplace_back(row.key.substr(0, end));
      place.abbreviation = abbreviate(row.key);
    }
    if (!has_collision_ && collides(place)) place.compares_ids = has_collision_ = true;
    tree_.insert(place.before(), {place.hash, place.abbreviation, made});
  } else {
    made->flags = old->flags;
    tree_.replace(place.through(), {place.hash, place.abbreviation, made});
    free(old);
  }
  last_found_ = made;
  return *made;
}

void RowTree::erase(Row& row) {
  const Place place(*this, row.entity(), row.key());
  tree_.erase(place.through());
  free(&row);
}

void RowTree::cut(std::string_view entity) {
  if (seek(entity, {}, SHOAL_SEEK_AT_OR_AFTER) == nullptr) return;
  const Place place(*this, entity, {});
  tree_.cut(place.before(), place.through_entity());
  last_found_ = nullptr;
}

void RowTree::cut_all() {
  tree_.cut([](const Item&) { return false; }, [](const Item&) { return true; });
  last_found_ = nullptr;
}

void RowTree::free_garbage(std::size_t count, const std::function<void(const Row&)>& visit) {
  tree_.drop_garbage(count, [&](const Item& item) {
    visit(*item.row);
    free(item.row);
  });
}

Row* RowTree::make(const RowView& row) {
  SHOAL_ASSERT(row.entity.size() <= UINT16_MAX && row.key.size() <= UINT16_MAX);
  void* memory = ::operator new(sizeof(Row) + bytes_of(row) - bytes_beside_);
  Row* made = new (memory)
      Row{static_cast<std::uint16_t>(row.entity.size()), static_cast<std::uint16_t>(row.key.size()),
          static_cast<std::uint32_t>(row.value.size())};
  char* text = static_cast<char*>(memory) + sizeof(Row);
  for (const std::string_view part : {row.entity, row.key, row.value})
    text = std::copy(part.begin(), part.end(), text);
  made->expires = row.expiry.is_set();
  write_expiry(row.expiry, *made);
  bytes_.add(bytes_of(row));
  ++item_count_;
  item_bytes_ += bytes_of(row);
  return made;
}

void RowTree::free(Row* row) {
  if (index_ != nullptr && !row->flags.is_bound) index_->freeing(*row);
  if (last_found_ == row) last_found_ = nullptr;
  bytes_.remove(bytes_of(row->view()));
  --item_count_;
  item_bytes_ -= bytes_of(row->view());
  ::operator delete(row);
}

}  // namespace shoal::engine
