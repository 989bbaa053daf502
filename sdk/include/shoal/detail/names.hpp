#pragma once
// The ABI's naming rules. The `check_` functions run at compile time, where a throw becomes a compile error
// that shows its text.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace shoal::detail {

constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_letter(char c) { return is_lower(c) || (c >= 'A' && c <= 'Z'); }
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }

inline constexpr std::size_t name_bytes_max = 64;

// A letter followed by letters, digits and characters from `marks`.
constexpr bool is_name(std::string_view name, bool (*is_its_letter)(char), std::string_view marks) {
  if (name.empty() || name.size() > name_bytes_max || !is_its_letter(name[0])) return false;
  for (const char c : name) {
    if (!is_its_letter(c) && !is_digit(c) && marks.find(c) == std::string_view::npos) return false;
  }
  return true;
}

// Also applies to modules and strategies.
constexpr bool is_type_name(std::string_view name) { return is_name(name, is_lower, "_-"); }
// Also applies to events.
constexpr bool is_message_name(std::string_view name) { return is_name(name, is_letter, "_.-"); }
constexpr bool is_metric_name(std::string_view name) { return is_name(name, is_lower, "_"); }

consteval void check_type_name(std::string_view name) {
  if (!is_type_name(name)) throw "the name must be [a-z][a-z0-9_-]{0,63}";
}

consteval void check_message_name(std::string_view name) {
  if (!is_message_name(name)) throw "the name must be [A-Za-z][A-Za-z0-9_.-]{0,63}";
}

template <class Entries>
consteval void check_distinct(const Entries& entries, std::string_view name) {
  for (const auto& entry : entries) {
    if (std::string_view(entry.name) == name) throw "the type already has a message or event with this name";
  }
}

// The journal identifies events by these numbers.
template <class Entries>
consteval void check_distinct_numbers(const Entries& entries, std::uint32_t number) {
  for (const auto& entry : entries) {
    if (entry.number == number) throw "another event's name has the same CRC32C: rename one of them";
  }
}

}  // namespace shoal::detail
