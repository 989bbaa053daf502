#pragma once
// Decodes rows, and describes them as JSON for `shoal entity show` and for error messages. A value is
// MessagePack, or empty in a set.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/buffer.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/row_keys.hpp"
#include "shoal/errors.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::detail {

// Writes a key of any type: one part as a number or a string, several as an array, and a malformed key as
// null.
inline void write_key_json(std::string_view parts, JsonWriter& json) {
  Buffer elements;
  JsonWriter element(elements, Unwritable::escape);
  std::size_t count = 0;
  try {
    for (KeyParser parser(parts); !parser.at_end(); ++count) {
      if (parser.at_text()) {
        element.text(parser.text());
      } else if (const KeyInteger integer = parser.integer(); integer.is_negative) {
        element.integer(static_cast<std::int64_t>(integer.bits));
      } else {
        element.natural(integer.bits);
      }
    }
  } catch (const DecodeError&) {
    count = 0;
  }
  if (count == 0) return json.null();
  if (count > 1) json.begin_array(count);
  json.encoded(elements.view());
  if (count > 1) json.end_array();
}

// A borrowed row.
struct RowView {
  std::string_view collection;
  std::string_view parts;  // the key without the collection's name
  std::string_view value;

  template <class Key>
  Key key_as() const {
    try {
      return KeyParser(parts).whole<Key>();
    } catch (const DecodeError& error) {
      fail(error);
    }
  }

  // `unknown` receives the fields that a newer module wrote.
  template <class Value>
  Value value_as(PreservedFields& unknown) const {
    Value decoded{};
    try {
      msgpack.decode(value, ValueSlot::of(decoded), {.input = Input::stored, .preserved = &unknown});
    } catch (const DecodeError& error) {
      fail(error);
    }
    return decoded;
  }
  template <class Value>
  Value value_as() const {
    PreservedFields unknown;
    return value_as<Value>(unknown);
  }

  // Names the row in an error message.
  [[gnu::cold]] std::string label() const {
    constexpr std::size_t key_bytes_max = 100;
    Buffer key;
    JsonWriter json(key, Unwritable::replace);
    write_key_json(parts, json);
    return "row " + printable(key.view(), key_bytes_max) +
           (key.size() > key_bytes_max ? "... of '" : " of '") + std::string(collection) + "'";
  }

 private:
  [[noreturn, gnu::cold]] void fail(const DecodeError& error) const {
    throw DecodeError(label() + " cannot be decoded: " + error.what() +
                      "; load a module that can read it, or erase the row");
  }
};

}  // namespace shoal::detail
