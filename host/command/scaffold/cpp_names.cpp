#include "host/command/scaffold/cpp_names.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "shoal/detail/names.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t identifier_size_max = 48;

// Keywords, lowercase macros, and the names that the SDK and the project's template use.
constexpr std::string_view reserved_identifiers =
    " alignas alignof and and_eq asm auto bitand bitor bool break case catch char char8_t char16_t char32_t"
    " class co_await co_return co_yield compl concept const const_cast consteval constexpr constinit continue"
    " contract_assert decltype default delete do double dynamic_cast else enum explicit export extern false"
    " float for friend goto if inline int long mutable namespace new noexcept not not_eq nullptr operator or"
    " or_eq private protected public register reinterpret_cast requires return short signed sizeof static"
    " static_assert static_cast struct switch template this thread_local throw true try typedef typeid"
    " typename typeof union unsigned using virtual void volatile wchar_t while xor xor_eq"
    " errno linux math_errhandling sched_priority stderr stdin stdout unix"
    " entity_id shoal_defaulted shoal_described shoal_fields shoal_removed shoal_transient Entity Get Time ";

bool is_reserved_identifier(const std::string& name) {
  return reserved_identifiers.find(" " + name + " ") != std::string_view::npos;
}

bool is_capital(char character) { return character >= 'A' && character <= 'Z'; }

}  // namespace

std::string snake_case_name(std::string_view text, std::string_view fallback) {
  std::string name;
  char previous = '_';
  for (const char character : text) {
    const bool is_kept = detail::is_letter(character) || detail::is_digit(character);
    const bool ends_word = !is_kept || (is_capital(character) && detail::is_lower(previous));
    if (ends_word && !name.empty() && name.back() != '_') name += '_';
    if (is_kept) name += is_capital(character) ? static_cast<char>(character - 'A' + 'a') : character;
    previous = character;
  }
  if (name.empty() || detail::is_digit(name.front())) name = fmt::format("{}_{}", fallback, name);
  name.resize(std::min(name.size(), identifier_size_max));
  if (name.back() == '_') name.pop_back();
  return name;
}

std::string CppScope::add_member(std::string_view text) {
  const std::string name = snake_case_name(text, "field");
  return is_reserved_identifier(name) ? add(name + "_", "") : add(name, "_");
}

std::string CppScope::add_struct(std::string_view text) {
  std::string name;
  char previous = '_';
  for (const char character : snake_case_name(text, "value")) {
    const bool begins_word = previous == '_' && detail::is_lower(character);
    if (character != '_') name += begins_word ? static_cast<char>(character - 'a' + 'A') : character;
    previous = character;
  }
  // A name in capitals could be a macro.
  if (is_reserved_identifier(name) || std::ranges::none_of(name, detail::is_lower)) name += "Value";
  return add(name, "");
}

std::string CppScope::add(const std::string& name, std::string_view separator) {
  std::string unique = name;
  for (int number = 2; !names_.insert(unique).second; ++number)
    unique = fmt::format("{}{}{}", name, separator, number);
  return unique;
}

std::string cpp_literal(std::string_view text) {
  std::string literal = "\"";
  for (const char character : text) {
    const auto code = static_cast<unsigned char>(character);
    const bool is_trigraph = character == '?' && literal.back() == '?';
    if (character == '"' || character == '\\' || is_trigraph) literal += '\\';
    literal += code < ' ' || code > '~' ? fmt::format("\\{:03o}", code) : std::string(1, character);
  }
  return literal + '"';
}

}  // namespace shoal::command
