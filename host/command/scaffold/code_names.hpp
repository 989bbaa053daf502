#pragma once
// These functions turn any text, such as a field's name in a record, into tokens that are safe in code.

#include <set>
#include <string>
#include <string_view>

#include "host/command/scaffold/language.hpp"

namespace shoal::command {

// Returns lowercase ASCII words joined by underscores, with at most 48 characters. If they would not begin
// with a letter, `fallback` becomes the first word.
std::string snake_case_name(std::string_view text, std::string_view fallback);

// The identifiers of one scope. No member or struct gets the name of a keyword or a macro.
class NameScope {
 public:
  explicit NameScope(const Language& language) : reserved_(language.reserved_names) {}

  std::string add_member(std::string_view text);
  std::string add_struct(std::string_view text);
  // Only makes the name unique, by appending the separator and a number if necessary.
  std::string add(const std::string& name, std::string_view separator);

 private:
  bool is_reserved(const std::string& name) const;

  std::string_view reserved_;
  std::set<std::string> names_;
};

// Returns a string literal in printable ASCII, which is also safe in a line comment.
std::string cpp_literal(std::string_view text);
// Requires: `text` is UTF-8.
std::string python_literal(std::string_view text);

}  // namespace shoal::command
