#include "host/api/conditions.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <optional>
#include <utility>

#include "host/api/json_text.hpp"
#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/json_decoder.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t sort_key_bytes_max = 256;
constexpr std::size_t number_key_bytes = 1 + sizeof(double) + sizeof(std::uint16_t);
constexpr std::size_t date_bytes = std::string_view("2026-03-01").size();

std::optional<shoal::detail::Instant> instant_of_text(std::string_view text) {
  if (text.size() <= date_bytes || text[4] != '-') return std::nullopt;
  return shoal::detail::IsoTimeParser::parse(text);
}

std::string key_of_kind(ValueKind kind) { return {static_cast<char>(kind)}; }

// The nearest double is followed by its error, so that integers of 64 bits are compared exactly.
std::string key_of_number(long double number) {
  const double nearest = number == 0 ? 0.0 : static_cast<double>(number);
  const auto bits = std::bit_cast<std::uint64_t>(nearest);
  const std::uint64_t ordered = nearest < 0 ? ~bits : bits | std::uint64_t{1} << 63;
  const auto rest = static_cast<unsigned>((number == nearest ? 0 : number - nearest) + 0x8000);
  std::string key = key_of_kind(ValueKind::number);
  for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(ordered >> shift));
  return key.append({static_cast<char>(rest >> 8), static_cast<char>(rest)});
}

std::string key_of_string(std::string_view text) {
  std::string key = key_of_kind(ValueKind::string);
  if (const auto time = instant_of_text(text)) {
    const shoal::detail::IsoTimeText in_utc(time->seconds, {});
    if (in_utc.view().ends_with('Z')) return fmt::format("{}{}{:09}", key, in_utc.view(), time->ns) + '\0';
  }
  for (const char byte : text) {
    if (byte == '\0' || byte == '\1') key.push_back('\1');
    key.push_back(byte == '\0' || byte == '\1' ? static_cast<char>(byte + 1) : byte);
  }
  return std::move(key) + '\0';
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

}  // namespace

bool is_time_text(std::string_view text) { return instant_of_text(text).has_value(); }

bool is_date_text(std::string_view text) {
  return text.size() == date_bytes && shoal::detail::IsoTimeParser::parse(text);
}

std::string value_key(std::string_view json, ValueKind declared) {
  using Kind = shoal::detail::Token::Kind;
  shoal::detail::JsonParser parser(json.empty() ? "null" : json);
  switch (const shoal::detail::Token token = parser.next(); token.kind) {
    case Kind::null:
      return key_of_kind(ValueKind::null);
    case Kind::boolean:
      return key_of_kind(ValueKind::boolean) + static_cast<char>(token.number);
    case Kind::negative:
      return key_of_number(static_cast<long double>(static_cast<std::int64_t>(token.number)));
    case Kind::natural:
      return key_of_number(static_cast<long double>(token.number));
    case Kind::real:
      return key_of_number(token.real);
    case Kind::text:
      if (declared == ValueKind::number && token.text.ends_with("Infinity"))
        return key_of_number(token.text.starts_with('-') ? -HUGE_VALL : HUGE_VALL);
      return key_of_string(token.text);
    default:
      return key_of_kind(ValueKind::composite);
  }
}

std::string sort_key(std::string key) {
  if (key.size() <= sort_key_bytes_max) return key;
  key.resize(sort_key_bytes_max);
  key.back() = '\0';
  return key;
}

std::size_t sort_key_size(std::string_view bytes) {
  const ValueKind kind = kind_of_key(bytes);
  if (kind == ValueKind::string) return bytes.find('\0') + 1;
  return kind == ValueKind::number ? number_key_bytes : kind == ValueKind::boolean ? 2 : 1;
}

std::string_view text_of(ValueKind kind) {
  constexpr std::array names{"null", "a boolean", "a number", "a string", "an array or an object"};
  return names.at(static_cast<std::size_t>(kind) - 1);
}

bool Condition::accepts(std::string_view key_of_field) const {
  const int order = key_of_field.compare(key);
  if (op == Operator::equal || op == Operator::unequal) return (order == 0) == (op == Operator::equal);
  if (kind_of_key(key_of_field) != kind_of_key(key)) return false;
  if (order == 0) return op == Operator::at_most || op == Operator::at_least;
  return (order < 0) == (op == Operator::less || op == Operator::at_most);
}

Result<Condition> read_condition(std::string_view text) {
  using enum Condition::Operator;
  constexpr auto operators =
      std::to_array<std::pair<std::string_view, Condition::Operator>>({{"==", equal},
                                                                       {"!=", unequal},
                                                                       {"<=", at_most},
                                                                       {">=", at_least},
                                                                       {"=", equal},
                                                                       {"<", less},
                                                                       {">", greater}});
  const std::size_t at = std::min(text.size(), text.find_first_of("=!<>"));
  const auto* op = std::ranges::find_if(
      operators, [&](const auto& one) { return text.substr(at).starts_with(one.first); });
  Condition condition{std::string(without_blanks(text.substr(0, at)))};
  if (op == operators.end() || condition.field.empty()) {
    return error(ErrorCode::invalid_argument,
                 "the condition \"{}\" is malformed: write a field, one of = != < <= > >=, and a value",
                 text);
  }
  const std::string_view value = without_blanks(text.substr(at + op->first.size()));
  const bool is_json = check_json(value).has_value();
  condition.op = op->second;
  condition.value = is_json && value.starts_with('"') ? json_string(value) : std::string(value);
  condition.key = is_json ? value_key(value) : key_of_string(value);
  const ValueKind kind = kind_of_key(condition.key);
  if (kind != ValueKind::composite && (kind != ValueKind::null || condition.op <= unequal)) return condition;
  return error(ErrorCode::invalid_argument,
               "the condition \"{}\" cannot compare with {}: use a number, a string or a boolean", text,
               text_of(kind));
}

}  // namespace shoal::management
