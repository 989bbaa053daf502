#pragma once
// Compares shoal::json with nlohmann-json. The library converts the text to MessagePack, from which the SDK
// must decode the same value, or also fail. So this checks both of the SDK's parsers.

#include <cfenv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "codec_laws.hpp"
#include "shoal/detail/msgpack_codec.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::fuzz {

// Whether a double represents the number exactly.
inline bool is_exact_double(const std::string& number) {
  const auto rounded = [&](int direction) {
    std::fesetround(direction);
    const double value = std::strtod(number.c_str(), nullptr);
    std::fesetround(FE_TONEAREST);
    return value;
  };
  return rounded(FE_DOWNWARD) == rounded(FE_UPWARD);
}

// What the library makes of a text, apart from its values. The library dictates the function names.
class JsonVerdict {
 public:
  explicit JsonVerdict(std::string_view text) {
    // The library takes a NUL for the end of the text.
    is_valid = text.find('\0') == std::string_view::npos && nlohmann::json::sax_parse(text, this);
  }

  static bool null() { return true; }
  static bool boolean(bool) { return true; }
  static bool number_integer(std::int64_t) { return true; }
  static bool number_unsigned(std::uint64_t) { return true; }
  bool number_float(double value, const std::string& text) {
    if (std::fabs(value) < 0x1p53 && std::trunc(value) == value && !is_exact_double(text))
      loses_digits = true;
    if (static_cast<float>(value) != std::strtof(text.c_str(), nullptr)) loses_digits = true;
    // A time is read from its digits, of which a double keeps 15, and nine decimals mark it as seconds.
    const std::string digits = text.substr(0, text.find_first_of("eE"));
    if (is_at_time_ && (digits.size() > 15 || digits.find('.') + 10 == digits.size())) loses_digits = true;
    return true;
  }
  static bool string(const std::string&) { return true; }
  static bool binary(const nlohmann::json::binary_t&) { return true; }
  bool start_array(std::size_t) {
    keys_.emplace_back();
    is_too_deep = is_too_deep || keys_.size() > 32;
    return true;
  }
  bool end_array() {
    keys_.pop_back();
    return true;
  }
  bool start_object(std::size_t size) { return start_array(size); }
  bool end_object() { return end_array(); }
  bool key(const std::string& name) {
    if (!keys_.back().insert(name).second) has_duplicate = true;
    is_at_time_ = name == "at" || name == "day" || name == "wait";
    return true;
  }
  bool parse_error(std::size_t position, const std::string& token, const nlohmann::json::exception& error) {
    constexpr int number_overflow = 406;
    if (error.id == number_overflow) huge_number = {position - token.size(), token.size()};
    return false;
  }

  struct Range {
    std::size_t offset, size;
  };
  bool is_valid = false;
  bool is_too_deep = false;
  bool has_duplicate = false;
  bool loses_digits = false;  // some field would read a number differently from its double
  std::optional<Range> huge_number;

 private:
  std::vector<std::set<std::string>> keys_;
  bool is_at_time_ = false;  // the latest key is that of a time or a duration in Sample
};

// A skipped value may contain unpaired surrogates and huge numbers, which the library always rejects.
inline bool is_valid_if_skipped(std::string text) {
  for (const char* surrogate : {"\\ud", "\\uD"}) {
    for (std::size_t at = 0; (at = text.find(surrogate, at)) != std::string::npos;) text[at + 2] = '0';
  }
  while (true) {
    const JsonVerdict verdict(text);
    if (!verdict.huge_number) return verdict.is_valid && !verdict.is_too_deep;
    text.replace(verdict.huge_number->offset, verdict.huge_number->size, " 0 ");
  }
}

// JSON does not accept an array in place of a struct.
struct KeyedMsgpackParser : detail::MsgpackParser {
  using MsgpackParser::MsgpackParser;
  static constexpr bool has_positional_structs = false;
};
inline constexpr Codec keyed_msgpack{
    msgpack.id, msgpack.name, msgpack.encode,
    [](std::string_view bytes, const detail::ValueSlot& value, const detail::ReadOptions& options) {
      detail::ValueReader<KeyedMsgpackParser>(bytes, options).read_all(value);
    }};

// Returns the rule that the decoder breaks for this text, or an empty view.
inline std::string_view disagreement_with_nlohmann(std::string_view text) {
  const std::optional<Sample> value = decoded(json, text, UnknownFields::skip);
  const JsonVerdict verdict(text);
  if (!verdict.is_valid || verdict.is_too_deep) {
    if (!value) return {};
    if (decoded(json, text, UnknownFields::refuse)) return "a value that is read must be valid";
    return is_valid_if_skipped(std::string(text)) ? "" : "a value that is skipped must match the grammar";
  }
  if (verdict.has_duplicate) return {};  // the library keeps only the last one
  if (verdict.loses_digits) return {};
  std::string packed;
  nlohmann::json::to_msgpack(nlohmann::json::parse(text), packed);
  const std::optional<Sample> expected = decoded(keyed_msgpack, packed, UnknownFields::skip);
  if (value.has_value() != expected.has_value()) return "both parsers accept the same texts";
  if (!value) return {};
  const std::string written = encode(json, *value);
  if (written != encode(json, *expected)) return "both parsers read the same value";
  // Only the float has different digits in the two formats.
  auto from_json = nlohmann::json::parse(written).flatten();
  auto from_msgpack = nlohmann::json::from_msgpack(encode(msgpack, *value)).flatten();
  for (auto& [path, leaf] : from_json.items()) {
    if (path.ends_with("/real")) leaf = from_msgpack.at(path);
  }
  return from_json == from_msgpack ? "" : "the library reads the same value from both writers";
}

}  // namespace shoal::fuzz
