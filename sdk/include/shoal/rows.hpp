#pragma once
// Map, Set and Deque are the large collections of a durable entity. The host stores each element as a row
// beside the entity's state, so a turn costs what it changes rather than what the entity holds. Link the
// CMake target shoal::msgpack, which encodes the values.
//
//   struct Seller {
//     shoal::Map<std::int64_t, Auction> auctions{"auctions"};
//     SHOAL_FIELDS(Seller, auctions)
//
//     void on(shoal::Context& ctx, const Bid& bid) {
//       auctions.update(ctx, bid.auction, [&](Auction& auction) { auction.add(bid); });
//     }
//   };
//
// A collection is only a handle: it adds nothing to the saved state, or to a reply. Its name identifies its
// rows, must match [A-Za-z][A-Za-z0-9_.-]{0,63}, and must be unique in the behaviour. The SDK reads the names
// from one default-constructed behaviour when the module is loaded.
//
// A key is an integer, an enum, a std::string, a std::chrono duration or time point, or a std::tuple of
// these. A value has any type that a field can have. Each operation takes O(log n) time, and so does each
// step of a scan. Changes are visible at once, and are undone if the turn fails.
//
// The types of a value's older versions follow the current one, newest first: the values of
// `Map<Key, Value, Older, Oldest>` have version 3. As for a state, `Value` has the member functions
//
//   void migrate(const Older&);   one for each older version; called on `Value{}` whenever such a row is read
//   void revert(Older&) const;    optional, for the newest older versions; called whenever a row is written
//
// Reading never rewrites a row. A written row also stores the result of each `revert`, for older modules.
//
// The functions throw DecodeError for a row that does not match its types or whose `migrate` throws,
// EncodeError if `revert` throws, and EffectError if the host rejects the call. A constructor cannot use
// rows, and `on_stop` can only read them.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/context.hpp"
#include "shoal/detail/change_callback.hpp"
#include "shoal/detail/row_access.hpp"
#include "shoal/detail/row_functions.hpp"
#include "shoal/detail/row_keys.hpp"
#include "shoal/fields.hpp"
#include "shoal/msgpack.hpp"

namespace shoal {

// A key as an argument, with std::string_view in place of std::string.
template <class Key>
using KeyView = typename detail::KeyTraits<Key>::View;

// A key, or the first parts of a tuple key, such as `{"JFK"}` or `{"JFK", 7}`.
template <class Key>
class KeyBound {
  using Parts = typename detail::KeyTraits<Key>::Parts;

 public:
  KeyBound() = default;
  template <class... Given>
    requires(sizeof...(Given) >= 1 && sizeof...(Given) <= std::tuple_size_v<Parts>)
  KeyBound(const Given&... given) {
    Buffer out;
    append<0>(out, given...);
    bytes_ = out.view();
  }

  std::string_view encoded() const { return bytes_; }

 private:
  template <std::size_t index, class First, class... Rest>
  static void append(Buffer& out, const First& first, const Rest&... rest) {
    using Part = std::tuple_element_t<index, Parts>;
    if constexpr (detail::is_composite_key<First> && !detail::is_composite_key<Part>) {
      std::apply([&](const auto&... part) { append<index>(out, part..., rest...); }, first);
    } else {
      // An integer keeps its own type, so that a bound beyond the key's range does not wrap around.
      const std::conditional_t<detail::Integer<Part> && detail::Integer<First>, First, Part> part = first;
      detail::append_key(part, out);
      if constexpr (sizeof...(Rest) > 0) append<index + 1>(out, rest...);
    }
  }

  std::string bytes_;
};

// Selects the keys that meet all of the given conditions. A bound with fewer parts than the key is compared
// with the key's first parts.
template <class Key>
struct KeyRange {
  KeyBound<Key> prefix = {};  // the first parts of a tuple key, or the first bytes of a std::string key
  KeyBound<Key> from = {};    // key >= from
  KeyBound<Key> after = {};   // key > after
  KeyBound<Key> before = {};  // key < before
  ScanOrder order = ScanOrder::ascending;
};

// For a Map or Set whose entries expire: `shoal::Set<std::string> seen{"seen", {.time_to_live = 24h}}`.
// An entry is absent for input that is more than `time_to_live` later than its last write, in event time.
// The host deletes it, without a turn, once the watermark is that far too. Only a timed turn can write, and
// its input is late if the watermark has already passed the entry's expiry.
struct ExpiryOptions {
  Milliseconds time_to_live = {};
};

namespace detail {

// What all collections have in common.
class Collection {
 public:
  using older_types = Types<>;

  // Requires: `name` is a string literal.
  template <std::size_t size>
  constexpr explicit Collection(const char (&name)[size]) : name_(name, size - 1) {}

  constexpr std::string_view name() const { return name_; }
  bool empty(const Context& ctx) const { return !rows(ctx).first(); }

 protected:
  RowAccess rows(const Context& ctx, std::optional<Timestamp> expiry = {}) const {
    return {ctx, name_, expiry};
  }

  // Calls `visit` with each RowView until it returns false.
  template <class Key, class Visit>
  void scan_rows(const Context& ctx, const KeyRange<Key>& range, const Visit& visit) const {
    RowBounds bounds{range.prefix.encoded(), range.from.encoded(), range.after.encoded(),
                     range.before.encoded()};
    // Without its terminator, a string is a prefix of all that start with it.
    if (std::is_same_v<Key, std::string> && !bounds.prefix.empty()) bounds.prefix.remove_suffix(1);
    const RowAccess access = rows(ctx);
    RowCursor cursor(access, bounds, range.order);
    while (const std::optional<RowView> row = cursor.next()) {
      if (!visit(*row)) return;
    }
  }

  // A callback that returns nothing never stops a scan.
  template <class Visit, class... Arguments>
  static bool continues(Visit& visit, const Arguments&... arguments) {
    if constexpr (std::is_void_v<decltype(visit(arguments...))>) {
      visit(arguments...);
      return true;
    } else {
      static_assert(std::is_same_v<decltype(visit(arguments...)), bool>,
                    "a scan's callback returns void, or bool: false stops the scan");
      return visit(arguments...);
    }
  }

  template <class Value, class... Older>
  static std::optional<Value> value_of(const std::optional<RowView>& row) {
    if (!row) return std::nullopt;
    return std::optional<Value>(std::in_place, row->value_as<Value, Older...>());
  }

  template <class... Older, class Value>
  static void put_value(const RowAccess& row, const Value& value, const PreservedFields* unknown = nullptr) {
    Buffer out;
    row.selected().encode<Older...>(value, unknown, out);
    row.put(out.view());
  }
  template <class... Older, class Value>
  static void put_preserving(const RowAccess& row, const Value& value, const PreservedFields& unknown) {
    put_value<Older...>(row, value, unknown.empty() ? nullptr : &unknown);
  }

 private:
  std::string_view name_;
};

// A collection that may have a time to live.
class KeyedCollection : public Collection {
 public:
  using Collection::Collection;

  // Throws std::logic_error unless the time to live is positive.
  template <std::size_t size>
  constexpr KeyedCollection(const char (&name)[size], ExpiryOptions options)
      : Collection(name), time_to_live_(options.time_to_live) {
    if (time_to_live_.count() <= 0)
      throw std::logic_error("the collection '" + std::string(name) + "' needs a positive time_to_live");
  }

 protected:
  RowAccess rows_to_write(const Context& ctx) const {
    if (time_to_live_.count() == 0) return rows(ctx);
    if (!ctx.is_timed()) [[unlikely]]
      ctx.require_timed("write to '" + std::string(name()) + "', which has a time to live");
    return rows(ctx, std::min(ctx.event_time(), Timestamp::max() - time_to_live_) + time_to_live_);
  }

 private:
  Milliseconds time_to_live_ = {};  // zero for none
};

}  // namespace detail

// An ordered map.
template <class Key, class Value, class... Older>
class Map : public detail::KeyedCollection {
 public:
  using stored_key = Key;
  using stored_type = Value;
  using older_types = detail::Types<Older...>;
  static std::string_view stored_kind() { return "Map"; }
  using KeyedCollection::KeyedCollection;

  bool contains(const Context& ctx, const KeyView<Key>& key) const {
    return rows(ctx).at(key).find().has_value();
  }
  std::optional<Value> get(const Context& ctx, const KeyView<Key>& key) const {
    return value_of<Value, Older...>(rows(ctx).at(key).find());
  }

  // Inserts the value, or replaces the whole row, including fields that only a newer module knows.
  void put(Context& ctx, const KeyView<Key>& key, const Value& value) const {
    put_value<Older...>(rows_to_write(ctx).at(key), value);
  }

  // Calls `change(Value&)` with the key's value, or with `Value{}` if there is none. Then stores the result,
  // and returns it. Fields that only a newer module knows are preserved.
  template <class Change>
  Value update(Context& ctx, const KeyView<Key>& key, Change&& change) const {
    detail::check_changes<Change, Value>();
    detail::RowAccess access = rows_to_write(ctx);
    const std::optional<detail::RowView> row = access.at(key).find();
    detail::PreservedFields unknown;
    Value value = row ? row->value_as<Value, Older...>(unknown) : Value{};
    std::forward<Change>(change)(value);
    put_preserving<Older...>(access, value, unknown);
    return value;
  }

  // Returns false if there was no such key.
  bool erase(Context& ctx, const KeyView<Key>& key) const { return rows(ctx).at(key).erase(); }

  // Calls `visit(key, value)` for each row of the range, in order, until it returns false; it may also return
  // nothing. If it takes only the key, values are not decoded. It may change the map: the scan goes on with
  // the next key that exists then.
  template <class Visit>
  void scan(const Context& ctx, const KeyRange<Key>& range, Visit&& visit) const {
    scan_rows(ctx, range, [&](const detail::RowView& row) {
      if constexpr (std::is_invocable_v<Visit&, const Key&>) {
        return continues(visit, row.key_as<Key>());
      } else {
        return continues(visit, row.key_as<Key>(), row.value_as<Value, Older...>());
      }
    });
  }
  template <class Visit>
  void scan(const Context& ctx, Visit&& visit) const {
    scan(ctx, {}, visit);
  }
};

// An ordered set.
template <class Key>
class Set : public detail::KeyedCollection {
 public:
  using stored_key = Key;
  using stored_type = void;
  static std::string_view stored_kind() { return "Set"; }
  using KeyedCollection::KeyedCollection;

  bool contains(const Context& ctx, const KeyView<Key>& key) const {
    return rows(ctx).at(key).find().has_value();
  }

  // Returns false if the set already had the key, which then keeps its expiry.
  bool insert(Context& ctx, const KeyView<Key>& key) const {
    detail::RowAccess access = rows_to_write(ctx);
    if (access.at(key).find()) return false;
    access.put({});
    return true;
  }

  // Returns false if there was no such key.
  bool erase(Context& ctx, const KeyView<Key>& key) const { return rows(ctx).at(key).erase(); }

  // Like Map::scan, with `visit(key)`.
  template <class Visit>
  void scan(const Context& ctx, const KeyRange<Key>& range, Visit&& visit) const {
    scan_rows(ctx, range, [&](const detail::RowView& row) { return continues(visit, row.key_as<Key>()); });
  }
  template <class Visit>
  void scan(const Context& ctx, Visit&& visit) const {
    scan(ctx, {}, visit);
  }
};

// A double-ended queue. Its rows have consecutive integer keys, so it needs no other bookkeeping.
template <class Value, class... Older>
class Deque : public detail::Collection {
 public:
  using stored_key = detail::DequePosition;
  using stored_type = Value;
  using older_types = detail::Types<Older...>;
  static std::string_view stored_kind() { return "Deque"; }
  using Collection::Collection;

  std::size_t size(const Context& ctx) const {
    const detail::RowAccess access = rows(ctx);
    const std::optional<detail::RowView> first = access.first();
    if (!first) return 0;
    const std::int64_t front = position_of(first);
    return static_cast<std::size_t>(position_of(access.last()) - front) + 1;
  }

  // These return std::nullopt if there is no such element. The front has the index 0.
  std::optional<Value> front(const Context& ctx) const {
    return value_of<Value, Older...>(rows(ctx).first());
  }
  std::optional<Value> back(const Context& ctx) const { return value_of<Value, Older...>(rows(ctx).last()); }
  std::optional<Value> get(const Context& ctx, std::size_t index) const {
    if (index > std::size_t{INT64_MAX / 2}) return std::nullopt;
    detail::RowAccess access = rows(ctx);
    const std::int64_t position = position_of(access.first()) + static_cast<std::int64_t>(index);
    return value_of<Value, Older...>(access.at(position).find());
  }

  void push_back(Context& ctx, const Value& value) const {
    detail::RowAccess access = rows(ctx);
    const std::optional<detail::RowView> last = access.last();
    put_value<Older...>(access.at(last ? position_of(last) + 1 : 0), value);
  }
  void push_front(Context& ctx, const Value& value) const {
    detail::RowAccess access = rows(ctx);
    const std::int64_t position = position_of(access.first()) - 1;
    put_value<Older...>(access.at(position), value);
  }

  // These remove an element without decoding it, and return false if the queue is empty.
  bool pop_front(Context& ctx) const {
    detail::RowAccess access = rows(ctx);
    const std::optional<detail::RowView> first = access.first();
    return first && access.at_row(*first).erase();
  }
  bool pop_back(Context& ctx) const {
    detail::RowAccess access = rows(ctx);
    const std::optional<detail::RowView> last = access.last();
    return last && access.at_row(*last).erase();
  }

  // Like Map::scan, with `visit(value)`. Ascending order starts at the front.
  template <class Visit>
  void scan(const Context& ctx, ScanOrder order, Visit&& visit) const {
    scan_rows(ctx, KeyRange<std::int64_t>{.order = order},
              [&](const detail::RowView& row) { return continues(visit, row.value_as<Value, Older...>()); });
  }
  template <class Visit>
  void scan(const Context& ctx, Visit&& visit) const {
    scan(ctx, ScanOrder::ascending, visit);
  }

 private:
  static std::int64_t position_of(const std::optional<detail::RowView>& row) {
    return row ? row->key_as<std::int64_t>() : 0;
  }
};

namespace detail {
template <class Key, class Value, class... Older>
inline constexpr bool is_collection<shoal::Map<Key, Value, Older...>> = true;
template <class Key>
inline constexpr bool is_collection<shoal::Set<Key>> = true;
template <class Value, class... Older>
inline constexpr bool is_collection<shoal::Deque<Value, Older...>> = true;
}  // namespace detail

}  // namespace shoal
