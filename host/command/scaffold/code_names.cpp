#include "host/command/scaffold/code_names.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "shoal/detail/names.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t identifier_size_max = 48;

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

bool NameScope::is_reserved(const std::string& name) const {
  return reserved_.find(" " + name + " ") != std::string_view::npos;
}

std::string NameScope::add_member(std::string_view text) {
  const std::string name = snake_case_name(text, "field");
  return is_reserved(name) ? add(name + "_", "") : add(name, "_");
}

std::string NameScope::add_struct(std::string_view text) {
  std::string name;
  char previous = '_';
  for (const char character : snake_case_name(text, "value")) {
    const bool begins_word = previous == '_' && detail::is_lower(character);
    if (character != '_') name += begins_word ? static_cast<char>(character - 'a' + 'A') : character;
    previous = character;
  }
  // A name in capitals could be a macro.
  if (is_reserved(name) || std::ranges::none_of(name, detail::is_lower)) name += "Value";
  return add(name, "");
}

std::string NameScope::add(const std::string& name, std::string_view separator) {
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

std::string python_literal(std::string_view text) {
  const char quote = text.find('"') == std::string_view::npos ? '"' : '\'';
  std::string literal(1, quote);
  for (const char character : text) {
    const auto code = static_cast<unsigned char>(character);
    if (character == quote || character == '\\') literal += '\\';
    literal += code < ' ' || code == 0x7f ? fmt::format("\\x{:02x}", code) : std::string(1, character);
  }
  return literal + quote;
}

}  // namespace shoal::command
