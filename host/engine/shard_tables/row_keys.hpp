#pragma once
// These functions encode the keys and values that rows have in the state store, as specified in
// journal/FORMAT.md. A table's keys sort like the items of a RowTree.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/shard_tables/row.hpp"

namespace shoal::engine {

// The first byte of a key.
enum class RowTable : char {
  alarm_times = 'a',
  clock_times = 'c',
  key_times = 'e',
  index_entries = 'i',
  indexed_values = 'j',
  request_keys = 'k',
  reminders = 'm',
  rows = 'r'
};

template <class Number>
void append_big_endian(Number number, std::string& to) {
  for (std::size_t left = sizeof number; left-- > 0;) to.push_back(static_cast<char>(number >> 8 * left));
}

template <class Number>
Number read_big_endian(std::string_view bytes) {
  Number number = 0;
  for (const char byte : bytes.substr(0, sizeof number))
    number = static_cast<Number>(number << 8 | static_cast<unsigned char>(byte));
  return number;
}

inline std::string table_begin(RowTable table) { return {static_cast<char>(table)}; }
inline std::string table_end(RowTable table) { return {static_cast<char>(static_cast<char>(table) + 1)}; }

// Appends the id's hash, the id's length, the id and the row's key.
inline std::string with_row_key(std::string prefix, std::string_view entity, std::string_view key) {
  prefix.reserve(prefix.size() + sizeof(std::uint64_t) + sizeof(std::uint16_t) + entity.size() + key.size());
  append_big_endian(hash_of(entity), prefix);
  append_big_endian(static_cast<std::uint16_t>(entity.size()), prefix);
  prefix.append(entity).append(key);
  return prefix;
}
// The reverse of that. The result points into `bytes`, which has no prefix.
inline RowView split_row_key(std::string_view bytes) {
  bytes.remove_prefix(sizeof(std::uint64_t));
  const std::size_t entity_size = read_big_endian<std::uint16_t>(bytes);
  bytes.remove_prefix(sizeof(std::uint16_t));
  return {bytes.substr(0, entity_size), bytes.substr(entity_size)};
}

inline std::string stored_key(RowTable table, std::string_view entity, std::string_view key) {
  return with_row_key(table_begin(table), entity, key);
}
// The first key after this one.
inline std::string key_after(std::string key) {
  key.push_back('\0');
  return key;
}
// The first key after all that begin with this one.
inline std::string prefix_end(std::string key) {
  while (key.back() == '\xff') key.pop_back();
  key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + 1);
  return key;
}
// The first key after those of the entity's rows.
inline std::string entity_end(RowTable table, std::string_view entity) {
  return prefix_end(stored_key(table, entity, {}));
}

// The stored value of an expiring row begins with this tag and the expiry. A permanent row has them only if
// its own value begins with the tag.
inline constexpr std::string_view row_expiry_tag = "\xc1\x9e\x37\xf1\x5b\xd2\x86\xa4";

inline std::string stored_value(const RowView& row) {
  if (!row.expiry.is_set() && !row.value.starts_with(row_expiry_tag)) return std::string(row.value);
  std::string value;
  value.reserve(row_expiry_tag.size() + sizeof row.expiry + row.value.size());
  value.append(row_expiry_tag);
  append_big_endian(row.expiry.resets, value);
  append_big_endian(static_cast<std::uint64_t>(row.expiry.time_ms), value);
  value.append(row.value);
  return value;
}
// The reverse of `stored_key` and `stored_value`. The result points into the arguments.
inline RowView stored_view(std::string_view key, std::string_view value) {
  RowView row = split_row_key(key.substr(1));
  constexpr std::size_t time_at = row_expiry_tag.size() + sizeof row.expiry.resets;
  constexpr std::size_t value_at = time_at + sizeof row.expiry.time_ms;
  if (value.size() >= value_at && value.starts_with(row_expiry_tag)) {
    row.expiry = {read_big_endian<std::uint32_t>(value.substr(row_expiry_tag.size())),
                  static_cast<std::int64_t>(read_big_endian<std::uint64_t>(value.substr(time_at)))};
    value.remove_prefix(value_at);
  }
  row.value = value;
  return row;
}

}  // namespace shoal::engine
