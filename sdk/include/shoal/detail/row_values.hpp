#pragma once
// Encodes and decodes rows, converts them between versions, and describes them as JSON for `shoal entity
// show` and for error messages. A value is MessagePack, or empty in a set. `Older` are the types of a value's
// older versions, newest first.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <new>
#include <string>
#include <string_view>

#include "shoal/buffer.hpp"
#include "shoal/detail/flat_reader.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/row_envelope.hpp"
#include "shoal/detail/row_keys.hpp"
#include "shoal/entity.hpp"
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

template <class Value, class... Older>
consteval void check_row_versions() {
  static_assert((Migrates<Value, Older> && ...),
                "the row's value has no function migrate(const Older&) for an older version");
  static_assert(((Reverts<Value, Older> || !DeclaresRevert<Value, Older>)&&...),
                "revert has the wrong signature: declare it as void revert(Older&) const");
  static_assert(revertible_count<Value>(Types<Older...>{}) == (0U + ... + unsigned{Reverts<Value, Older>}),
                "revert skips a version: each type that is newer than one with revert(Older&) needs one too");
}

// Says why `migrate` or `revert` has failed. A lack of memory is not the row's fault, so it is rethrown.
// Requires: an exception is being handled.
[[gnu::cold]] inline std::string conversion_failure(const char* conversion, std::uint64_t version) {
  const std::string subject = conversion + std::to_string(version) + " failed";
  try {
    throw;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    return subject + ": " + error.what();
  } catch (...) {
    return subject + " with an exception that does not derive from std::exception";
  }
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
  template <class Value, class... Older>
  Value value_as(PreservedFields& unknown) const {
    Value decoded{};
    try {
      std::uint32_t version = 1 + sizeof...(Older);
      const VersionedBytes stored = RowEnvelope::read(value, version);
      if (stored.version == version && !read_flat(stored.bytes, decoded))
        msgpack.decode(stored.bytes, ValueSlot::of(decoded), {.input = Input::stored, .preserved = &unknown});
      ((stored.version == --version ? migrate<Older>(stored, decoded) : void()), ...);
    } catch (const DecodeError& error) {
      fail(error);
    }
    return decoded;
  }
  template <class Value, class... Older>
  Value value_as() const {
    PreservedFields unknown;
    return value_as<Value, Older...>(unknown);
  }

  // Appends the bytes that this row has with the value `next`. `unknown` may be null. Throws EncodeError.
  template <class... Older, class Value>
  void encode(const Value& next, const PreservedFields* unknown, Buffer& out) const {
    const PreservingView<Value> preserving{&next, unknown};
    const ValueView current = unknown == nullptr ? ValueView::of(next) : preserving.view();
    if constexpr (sizeof...(Older) == 0) {
      if (unknown != nullptr || !write_flat<SHOAL_CODEC_MSGPACK>(next, out)) msgpack.encode(current, out);
    } else {
      std::uint32_t version = 1 + sizeof...(Older);
      RowEnvelope::begin(1 + revertible_count<Value>(Types<Older...>{}), out);
      append_version(version, current, out);
      (append_reverted<Older>(--version, next, out), ...);
    }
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
  static void append_version(std::uint32_t version, const ValueView& view, Buffer& out) {
    Buffer bytes;
    msgpack.encode(view, bytes);
    RowEnvelope::append({version, bytes.view()}, out);
  }

  // Unknown fields are errors here, because the next write would lose them.
  template <class Older, class Value>
  static void migrate(const VersionedBytes& stored, Value& target) {
    try {
      Older older{};
      msgpack.decode(stored.bytes, ValueSlot::of(older), {.input = Input::stored});
      target.migrate(older);
    } catch (...) {
      throw DecodeError(conversion_failure("migrate from version ", stored.version));
    }
  }

  template <class Older, class Value>
  void append_reverted(std::uint32_t version, const Value& source, Buffer& out) const {
    if constexpr (Reverts<Value, Older>) {
      try {
        Older older{};
        source.revert(older);
        append_version(version, ValueView::of(older), out);
      } catch (...) {
        throw EncodeError(label() +
                          " cannot be written: " + conversion_failure("revert to version ", version));
      }
    }
  }

  [[noreturn, gnu::cold]] void fail(const DecodeError& error) const {
    throw DecodeError(label() + " cannot be decoded: " + error.what() +
                      "; load a module that can read it, or erase the row");
  }
};

}  // namespace shoal::detail
