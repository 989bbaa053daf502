#pragma once
// The parts of an entity type's ABI functions that concern rows: checking its collections, and
// converting rows to and from JSON.

#include <array>
#include <concepts>
#include <cstddef>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/chunks.hpp"
#include "shoal/detail/collection_fields.hpp"
#include "shoal/detail/entity_functions.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/row_parser.hpp"
#include "shoal/detail/row_values.hpp"
#include "shoal/detail/stored_shape.hpp"

namespace shoal::detail {

struct CollectionEntry {
  std::string_view name;
  void (*write_value)(const RowView& row, Buffer& out) = nullptr;
  void (*parse_key)(std::string_view json, Buffer& out) = nullptr;
  void (*parse_value)(std::string_view json, const RowAccess& row, Buffer& out) = nullptr;
  bool is_deque = false;
};

inline const CollectionEntry& find_collection(std::span<const CollectionEntry> collections,
                                              std::string_view name) {
  std::string names;
  for (const CollectionEntry& collection : collections) {
    if (collection.name == name) return collection;
    names.append(names.empty() ? "" : ", ").append(collection.name);
  }
  throw DecodeError("the type has no such collection, only: " + names);
}

// `Value` is void for a set.
template <class Key, class Value, class... Older>
void write_row_value(const RowView& row, Buffer& out) {
  row.key_as<Key>();
  if constexpr (std::is_void_v<Value>) {
    out.append("null");
  } else {
    const auto value = row.value_as<Value, Older...>();
    write_json(ValueView::of(value), out, Unwritable::escape);
  }
}

template <class T, class... Older>
CollectionEntry entry_of(const T& collection, Types<Older...>) {
  using Value = typename T::stored_type;
  using Key = typename T::stored_key;
  check_row_versions<Value, Older...>();
  return {collection.name(), &write_row_value<Key, Value, Older...>, &parse_key<Key>,
          &parse_value<Value, Older...>, std::is_same_v<Key, DequePosition>};
}

template <class T, class Visit>
void for_each_collection([[maybe_unused]] const T& object, [[maybe_unused]] const Visit& visit) {
  if constexpr (is_collection<T>) {
    visit(object);
  } else if constexpr (collection_count<T>() > 0) {
    listed_fields<T>().apply(
        [&](const auto&... field) { (for_each_collection(object.*field.pointer, visit), ...); });
  }
}

// A row that cannot be decoded is still listed, with the member "error".
inline void write_row_json(const shoal_row& abi, std::span<const CollectionEntry> collections, Buffer& out) {
  const std::string_view key = to_view(abi.key);
  const std::string_view name = key.substr(0, key.find('\0'));
  const RowView row{name, key.substr(name.size() + (name.size() < key.size() ? 1 : 0)), to_view(abi.value)};
  Buffer value;
  std::string error = "the module has no collection with this name";
  try {
    for (const CollectionEntry& collection : collections) {
      if (collection.name == name) collection.write_value(row, value);
    }
  } catch (const DecodeError& failure) {
    error = failure.what();
  }
  JsonWriter json(out, Unwritable::replace);
  json.begin_object(0);
  json.key("map");
  json.text(name);
  json.key("key");
  write_key_json(row.parts, json);
  json.key("value");
  if (value.size() > 0) {
    json.encoded(value.view());
  } else {
    json.null();
    json.key("error");
    json.text(error);
  }
  json.end_object();
}

inline void check_collections(std::string_view type, std::span<const CollectionEntry> collections) {
  for (std::size_t i = 0; i < collections.size(); ++i) {
    const std::string_view name = collections[i].name;
    const std::string subject = "type '" + std::string(type) + "': the collection name '" + std::string(name);
    if (!is_message_name(name)) throw std::logic_error(subject + "' must be [A-Za-z][A-Za-z0-9_.-]{0,63}");
    for (std::size_t j = 0; j < i; ++j) {
      if (collections[j].name == name)
        throw std::logic_error(subject + "' is used twice: rename one of them");
    }
  }
}

template <class Behaviour>
struct RowFunctions {
  static_assert(
      std::default_initializable<Behaviour>,
      "a behaviour with a shoal::Map, Set or Deque also needs a default constructor, with which the "
      "SDK reads their names when the module is loaded");
  static_assert(OnAlarm<Behaviour> || collection_count<Behaviour, Operator>() == 0,
                "a behaviour with an operator, such as shoal::Windows, needs void on_alarm(shoal::Context&)");

  static std::span<const CollectionEntry> collections() {
    static const auto all = [] {
      std::array<CollectionEntry, collection_count<Behaviour>()> entries;
      CollectionEntry* next = entries.data();
      for_each_collection(*std::make_unique<Behaviour>(), [&]<class T>(const T& field) {
        *next++ = detail::entry_of(field, typename T::older_types{});
      });
      return entries;
    }();
    return all;
  }

  static void add_shapes(std::string_view type, StoredShapeSink& shapes) {
    for_each_collection(*std::make_unique<Behaviour>(),
                        [&](const auto& field) { add_stored_shape(type, field, shapes); });
  }

  static void check(std::string_view type) { check_collections(type, collections()); }

  static shoal_status describe_row(void* type, const shoal_row* row, const shoal_writer* writer) noexcept {
    try {
      Buffer out;
      write_row_json(*row, collections(), out);
      return write_chunks(*writer, out.view());
    } catch (...) {
      return report_exception(static_cast<const TypeInfo*>(type)->host);
    }
  }

  static shoal_status parse_row_key(void*, shoal_bytes map, shoal_bytes json, const shoal_writer* key,
                                    const shoal_writer* error) noexcept {
    try {
      Buffer out;
      out.append(to_view(map));
      out.append('\0');
      find_collection(collections(), to_view(map)).parse_key(to_view(json), out);
      return write_chunks(*key, out.view());
    } catch (...) {
      return report_exception(error, SHOAL_STATUS_UNDECODABLE);
    }
  }

  static shoal_status set_row(void* type, const shoal_turn* turn, shoal_bytes key,
                              shoal_bytes json) noexcept {
    const auto set = [&] {
      const std::string_view name = to_view(key).substr(0, to_view(key).find('\0'));
      const CollectionEntry& collection = find_collection(collections(), name);
      const RowView row{name, to_view(key).substr(name.size() + 1), {}};
      const Context ctx(*turn, *static_cast<const TypeInfo*>(type));
      RowAccess access(ctx, name);
      access.at_row(row);
      if (json.data == nullptr) {
        access.erase();
      } else {
        Buffer value;
        collection.parse_value(to_view(json), access, value);
        access.put(value.view());
      }
      if (collection.is_deque) check_no_gap(ctx, row);
    };
    return guarded(turn, set, SHOAL_STATUS_UNDECODABLE);
  }
};

}  // namespace shoal::detail
