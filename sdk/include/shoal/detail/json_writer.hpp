#pragma once
// Writes a value as JSON. It depends only on the standard library, so `describe` works in every module.

#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/buffer.hpp"
#include "shoal/detail/byte_escapes.hpp"
#include "shoal/detail/utf8.hpp"
#include "shoal/detail/value_writer.hpp"
#include "shoal/detail/words.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// How the writer treats invalid UTF-8, NaN and infinity.
enum class Unwritable {
  refuse,   // throws EncodeError; for output that programs read
  replace,  // writes U+FFFD or null; for output that people read
  escape,   // writes byte escapes, "NaN", "Infinity" or "-Infinity"; for descriptions, which are read back
};

class JsonWriter final : public ValueWriter {
 public:
  JsonWriter(Buffer& out, Unwritable unwritable) : out_(out), unwritable_(unwritable) {}

  void null() override { put("null"); }
  void boolean(bool value) override { put(value ? "true" : "false"); }
  void integer(std::int64_t value) override { number(value); }
  void natural(std::uint64_t value) override { number(value); }
  void real(double value) override { fraction(value); }
  void real(float value) override { fraction(value); }

  void text(std::string_view value) override { out_.commit(quote(value)); }

  void encoded(std::string_view bytes) override { put(bytes); }
  void any(const AnyValue& value) override {
    if (value.write_as_json == nullptr) return put(value.bytes);
    const std::size_t start = out_.size() + (comma_due_ ? 1 : 0);
    value.write_as_json(value.bytes, *this);
    if (observer_ != nullptr) observer_(observer_context_, out_.view().substr(start), value);
  }
  // From now on, `any` passes each MessagePack value and its text to the observer.
  using AnyObserver = void (*)(void* context, std::string_view json, const AnyValue& value);
  void observe(void* context, AnyObserver observer) {
    observer_context_ = context;
    observer_ = observer;
  }
  bool flat(const void* value, WriteFlat append) override {
    out_.commit(begin_value(0));
    comma_due_ = append(SHOAL_CODEC_JSON, value, out_);
    return comma_due_;
  }
  void begin_array(std::size_t) override { open('['); }
  void end_array() override { close(']'); }
  void begin_object(std::size_t) override { open('{'); }
  void end_object() override { close('}'); }

  void key(std::string_view name) override {
    field_ = name;
    entry(name);
  }
  void entry(std::string_view name) override {
    char* const to = quote(name);
    *to = ':';
    out_.commit(to + 1);
    comma_due_ = false;
  }
  // Like `entry`, for a name that is a JSON string already.
  void encoded_entry(std::string_view name) {
    put(name);
    out_.append(':');
    comma_due_ = false;
  }

 private:
  // Writes a comma if one is due, and returns space for `bytes` bytes.
  char* begin_value(std::size_t bytes) {
    const bool comma_due = std::exchange(comma_due_, true);
    char* const to = out_.prepare(1 + bytes);
    *to = ',';
    return to + (comma_due ? 1 : 0);
  }

  void put(std::string_view token) {
    char* const to = begin_value(token.size());
    out_.commit(to + token.copy(to, token.size()));
  }

  void open(char bracket) {
    put({&bracket, 1});
    comma_due_ = false;
  }

  void close(char bracket) {
    out_.append(bracket);
    comma_due_ = true;
  }

  template <class Number, class... Format>
  void number(Number value, Format... format) {
    char* const to = begin_value(number_bytes_max);
    out_.commit(std::to_chars(to, to + number_bytes_max, value, format...).ptr);
  }

  // Integral values are written as integers: 1400, not 1400.0 or 1.4e+03. Fractions and values beyond 64 bits
  // use the shortest form that round-trips.
  template <class Number>
  void fraction(Number value) {
    if (!std::isfinite(value)) {
      if (unwritable_ == Unwritable::refuse)
        throw EncodeError(named("JSON cannot represent NaN or infinity"));
      if (unwritable_ == Unwritable::replace) return null();
      text(std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity");
    } else if (is_integral(value)) {
      number(static_cast<std::int64_t>(value));
    } else if constexpr (std::same_as<Number, float>) {
      number(value, std::chars_format::general);
    } else {
      out_.commit(put_fraction(value, begin_value(number_bytes_max)));
    }
  }

  // Returns the uncommitted end of the string, which has space for one more byte.
  char* quote(std::string_view text) {
    char* to = begin_value(text.size() + 3);
    *to++ = '"';
    to = copy_text(text, to) ? to + text.size() : write_special(text, to);
    *to = '"';
    return to + 1;
  }

  // Returns the end of the text, which has space for two more bytes.
  [[gnu::noinline]] char* write_special(std::string_view text, const char* start) {
    out_.commit(start);
    const char* const end = text.data() + text.size();
    const char* done = text.data();
    for (const char* at = done; (at = find_special(at, end)) != end;) {
      const auto byte = static_cast<unsigned char>(*at);
      std::size_t length = byte < 0x80 ? 0 : utf8_sequence_bytes({at, end});
      if (unwritable_ == Unwritable::escape && starts_with_byte_escape({at, length})) length = 0;
      if (length == 0) {
        out_.append({done, at});
        escape(byte);
        done = ++at;
      }
      at += length;
    }
    out_.append({done, end});
    return out_.prepare(2);
  }

  void escape(unsigned char byte) {
    constexpr std::string_view hex = "0123456789abcdef";
    if (byte >= 0x80 && unwritable_ != Unwritable::escape) {
      if (unwritable_ == Unwritable::refuse) throw EncodeError(named("the text is not UTF-8"));
      out_.append("\xEF\xBF\xBD");
      return;
    }
    switch (byte) {
      case '"':
        out_.append("\\\"");
        return;
      case '\\':
        out_.append("\\\\");
        return;
      case '\n':
        out_.append("\\n");
        return;
      case '\r':
        out_.append("\\r");
        return;
      case '\t':
        out_.append("\\t");
        return;
      default:
        out_.append(byte < 0x80 ? "\\u00" : "\\uef");
        out_.append(hex[byte >> 4]);
        out_.append(hex[byte & 15]);
    }
  }

  [[gnu::cold]] std::string named(std::string_view what) const {
    if (field_.empty()) return std::string(what);
    return "field '" + std::string(field_) + "': " + std::string(what);
  }

  Buffer& out_;
  Unwritable unwritable_;
  std::string_view field_;  // the most recent field name, for error messages
  bool comma_due_ = false;
  AnyObserver observer_ = nullptr;
  void* observer_context_ = nullptr;
};

inline void write_json(const ValueView& value, Buffer& out, Unwritable unwritable) {
  JsonWriter writer(out, unwritable);
  value.write(value.value, writer);
}

}  // namespace shoal::detail
