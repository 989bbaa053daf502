#pragma once
// Reads the keys and values of rows that an operator has written. All errors are exceptions.

#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "shoal/detail/json_input.hpp"
#include "shoal/detail/row_access.hpp"

namespace shoal::detail {

// The key of a Deque's row.
enum class DequePosition : std::int64_t {};
SHOAL_ENUM_NUMBERS(DequePosition)

// Returns a value of the type as which `write_key_json` shows the key.
template <class Key>
auto shown_key(const Key& key) {
  if constexpr (Text<Key>) {
    return key;
  } else if constexpr (!is_composite_key<Key>) {
    return KeyNumber<Key>::of(key);
  } else {
    auto parts = std::apply(
        [](const auto&... part) { return std::tuple_cat(std::tuple(detail::shown_key(part))...); }, key);
    if constexpr (std::tuple_size_v<decltype(parts)> == 1) {
      return std::get<0>(parts);
    } else {
      return parts;
    }
  }
}

template <class Key>
void parse_key(std::string_view json, Buffer& out) {
  auto key = detail::shown_key(Key{});
  read_description(json, ValueSlot::of(key));
  append_key(key, out);
}

// `Value` is void for a set. The fields that a newer module wrote to the selected row are carried over.
template <class Value, class... Older>
void parse_value(std::string_view json, [[maybe_unused]] const RowAccess& row, [[maybe_unused]] Buffer& out) {
  if constexpr (std::is_void_v<Value>) {
    if (json != "null") throw DecodeError("the value of a set's row must be null");
  } else {
    PreservedFields unknown;
    std::optional<Value> before;
    try {
      if (const std::optional<RowView> former = row.find())
        before.emplace(former->value_as<Value, Older...>(unknown));
    } catch (const DecodeError&) {
      unknown = {};  // an undecodable row is replaced entirely
    }
    Value value{};
    read_validated(json, value, before ? &*before : nullptr);
    row.selected().encode<Older...>(value, &unknown, out);
  }
}

// A Deque computes its size from its first and last key. `row` has just been put or erased.
inline void check_no_gap(const Context& ctx, const RowView& row) {
  const auto position = row.key_as<std::int64_t>();
  if (position < INT64_MIN / 4 || position > INT64_MAX / 4)
    throw DecodeError("the key is out of a deque's range");
  const RowAccess rows(ctx, row.collection);
  const std::optional<RowView> first = rows.first();
  const std::optional<RowView> last = rows.last();
  if (!first || !last) return;
  for (std::int64_t near = position - 1; near <= position + 1; ++near) {
    if (near > first->key_as<std::int64_t>() && near < last->key_as<std::int64_t>() &&
        !RowAccess(ctx, row.collection).at(near).find())
      throw DecodeError("a deque's keys must be consecutive: add and delete rows only at its ends");
  }
}

}  // namespace shoal::detail
