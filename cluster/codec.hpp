#pragma once
// Codec encodes and decodes all control messages, as specified in cluster/WIRE.md. A struct lists its fields
// once, in a function that serves both directions:
//
//   void fields(Codec& codec, Pin& pin) {
//     codec.number("shard", pin.shard);
//     if (codec.since(2)) codec.text("host", pin.host);
//   }
//
// Such a function may change its struct only if `is_reading()`. A reader skips fields that a later version
// has appended to a message or to a list's element. It checks every bound before it allocates, and keeps its
// first error. A writer checks nothing.

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "cluster/version.hpp"
#include "cluster/wire_fields.hpp"
#include "shoal/base/result.hpp"

namespace shoal::cluster {

class Codec {
 public:
  template <class Value>
  using Fields = void (*)(Codec&, std::type_identity_t<Value>&);
  // The bound of a text or a list that only the size of its message limits.
  static constexpr std::size_t any_size = UINT32_MAX;

  template <class Value>
  static std::string encode(const Value& value, Fields<Value> fields) {
    Codec codec(Mode::write);
    fields(codec, const_cast<Value&>(value));
    return std::move(codec.written_);
  }
  template <class Value>
  static std::size_t encoded_bytes(const Value& value, Fields<Value> fields) {
    Codec codec(Mode::measure);
    fields(codec, const_cast<Value&>(value));
    return codec.size_;
  }
  // Fails with invalid_argument. The error names `what` the bytes should be, and the field.
  template <class Value>
  static Result<Value> decode(const char* what, std::string_view bytes, Fields<Value> fields,
                              std::size_t bytes_max = any_size) {
    Codec codec(Mode::read, bytes);
    codec.require(bytes.size() <= bytes_max, "it", "is too long");
    Value value{};
    fields(codec, value);
    if (codec.ok()) return value;
    return codec.failure(what);
  }

  bool is_reading() const { return mode_ == Mode::read; }
  bool ok() const { return error_.empty(); }
  bool has_more() const { return !rest_.empty(); }
  void require(bool condition, const char* field, const char* problem);
  // Whether the fields that this cluster version has appended are present.
  bool since(Version version) const { return is_reading() ? has_more() : active_version() >= version; }

  template <std::integral Number>
  void number(const char* field, Number& value) {
    if (!is_reading()) return put(static_cast<std::uint64_t>(value), sizeof(Number));
    value = static_cast<Number>(take(field, sizeof(Number)));
  }
  // One byte, for an enum or a small number.
  template <class Enum>
  void choice(const char* field, Enum& value, Enum last) {
    auto byte = static_cast<std::uint8_t>(value);
    number(field, byte);
    require(byte <= static_cast<std::uint8_t>(last), field, "is invalid");
    if (is_reading() && ok()) value = static_cast<Enum>(byte);
  }
  void flag(const char* field, bool& value) { choice(field, value, true); }
  void constant(const char* field, std::uint8_t value);
  void text(const char* field, std::string& value, std::size_t bytes_max = wire_text_bytes_max);
  // A text for people, which the writer truncates.
  void note(const char* field, std::string& value, std::size_t bytes_max = wire_text_bytes_max);

  // The default `Fields` of a number or a text.
  template <class Value>
  static void scalar(Codec& codec, Value& value) {
    if constexpr (std::is_integral_v<Value>) {
      codec.number("a number", value);
    } else {
      codec.text("a text", value, any_size);
    }
  }

  template <class Value>
  void optional(const char* field, std::optional<Value>& value, Fields<Value> fields = scalar<Value>) {
    bool has_value = value.has_value();
    flag(field, has_value);
    if (is_reading()) value = has_value ? std::optional(Value{}) : std::nullopt;
    if (value) element(field, *value, fields);
  }
  template <class Value>
  void list(const char* field, std::vector<Value>& values, std::size_t count_max = wire_list_max,
            Fields<Value> fields = scalar<Value>) {
    const std::size_t count = length(field, values.size());
    require(count <= count_max, field, "are too many");
    for (std::size_t index = 0; index < count && ok(); ++index)
      element(field, is_reading() ? values.emplace_back() : values[index], fields);
  }
  template <class Value, class Less>
  void map(const char* field, std::map<std::string, Value, Less>& entries,
           std::size_t count_max = wire_list_max, Fields<Value> fields = scalar<Value>) {
    const std::size_t count = length(field, entries.size());
    require(count <= count_max, field, "are too many");
    auto entry = entries.begin();
    for (std::size_t index = 0; index < count && ok(); ++index, ++entry) {
      std::string key = is_reading() ? "" : entry->first;
      text(field, key, any_size);
      if (is_reading()) {
        require(entries.empty() || entries.rbegin()->first < key, field, "are out of order");
        entry = entries.try_emplace(std::move(key)).first;
      }
      element(field, entry->second, fields);
    }
  }
  void set(const char* field, std::set<std::string>& texts);

  // A struct is preceded by its length, so that it can grow.
  template <class Value>
  void element(const char* field, Value& value, Fields<Value> fields) {
    if (std::is_integral_v<Value> || std::is_same_v<Value, std::string>) return fields(*this, value);
    const Part part = begin_part(field);
    fields(*this, value);
    end_part(part);
  }

 private:
  enum class Mode : std::uint8_t { read, write, measure };
  struct Part {
    std::size_t begin;       // in the output
    std::string_view after;  // in the input
  };

  explicit Codec(Mode mode, std::string_view bytes = {}) : mode_(mode), rest_(bytes) {}

  void put(std::uint64_t number, std::size_t bytes) {
    size_ += bytes;
    for (; mode_ == Mode::write && bytes > 0; --bytes, number >>= 8U) written_ += static_cast<char>(number);
  }
  std::uint64_t take(const char* field, std::size_t bytes);
  std::string_view take_bytes(const char* field, std::size_t bytes);
  // Writes `value`, or returns what it reads instead.
  std::size_t length(const char* field, std::size_t value);
  Part begin_part(const char* field);
  void end_part(const Part& part);
  Error failure(const char* what) const;

  const Mode mode_;
  std::string_view rest_;
  std::string written_;
  std::size_t size_ = 0;  // of the output
  std::string error_;
};

}  // namespace shoal::cluster
