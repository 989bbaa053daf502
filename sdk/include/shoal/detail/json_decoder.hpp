#pragma once
// The decoder of shoal::json, built on nlohmann's SAX parser.

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "shoal/detail/json_text.hpp"
#include "shoal/detail/value_reader.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// Passes the parser's events to a ValueReader. The parser dictates the function names.
class JsonEvents {
 public:
  JsonEvents(ValueReader& reader, JsonText& text) : reader_(reader), text_(text) {}

  bool null() { return reader_.value({.kind = EventKind::null}); }
  bool boolean(bool value) { return reader_.value({.kind = EventKind::boolean, .boolean = value}); }
  bool number_integer(std::int64_t value) {
    return reader_.value({.kind = EventKind::integer, .integer = value});
  }
  bool number_unsigned(std::uint64_t value) {
    return reader_.value({.kind = EventKind::natural, .natural = value});
  }
  bool number_float(double value, const std::string&) {
    return reader_.value({.kind = EventKind::real, .real = value});
  }
  bool string(const std::string& value) { return reader_.value({.kind = EventKind::text, .text = value}); }
  bool binary(const nlohmann::json::binary_t&) { return false; }  // never occurs in JSON
  bool start_object(std::size_t) { return reader_.value({.kind = EventKind::object}); }
  bool key(const std::string& name) {
    if (!reader_.key(name)) return false;
    if (reader_.wants_value()) return true;
    const std::string_view value = text_.skip_value(depth_max - reader_.depth());
    return !reader_.preserves_value() || reader_.preserve(value);
  }
  bool end_object() { return reader_.end(); }
  bool start_array(std::size_t) { return reader_.value({.kind = EventKind::array}); }
  bool end_array() { return reader_.end(); }

  // Keeps only the kind of error, because the parser's message quotes the input.
  bool parse_error(std::size_t, const std::string&, const nlohmann::json::exception& exception) {
    std::string_view text = exception.what();
    text = text.substr(0, text.find("; last read: "));
    const std::size_t reason =
        text.find(" - ");  // "[…] parse error at line 1, column 5: … - invalid literal"
    const bool overflow = text.find("number overflow") != std::string_view::npos;
    syntax_error_ = overflow                           ? "the number is too large"
                    : reason != std::string_view::npos ? std::string(text.substr(reason + 3))
                                                       : "a syntax error";
    return false;
  }

  std::string error() const { return reader_.failed() ? reader_.error() : "not JSON: " + syntax_error_; }

 private:
  ValueReader& reader_;
  JsonText& text_;
  std::string syntax_error_;
};

template <class Library>
void decode_json(std::string_view text, const ValueSlot& value, const ReadOptions& options) {
  ValueReader reader(value, options);
  JsonText input(text);
  JsonEvents events(reader, input);
  const bool parsed = nlohmann::json::sax_parse(input.begin(), JsonText::end(), &events);
  // The parser treats a NUL as the end of the input, even if more follows.
  const bool whole = parsed && text[input.offset() - 1] != '\0';
  if (whole) return;
  throw DecodeError((parsed ? "not JSON: a NUL character" : events.error()) + " (at byte " +
                    std::to_string(input.offset()) + " of " + std::to_string(text.size()) + ")");
}

}  // namespace shoal::detail
