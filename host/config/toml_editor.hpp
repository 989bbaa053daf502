#pragma once
// TomlEditor changes values in a TOML text, and leaves the rest as it was written. It never deletes a
// comment: one inside a replaced or erased value moves above that value's line. New lines get the text's line
// ending, and their neighbour's indentation.
//
// It does not know all of TOML's rules on where a table may be extended, so the caller must parse the result.

#include <cstddef>
#include <string>
#include <string_view>

#include "host/config/toml_outline.hpp"

namespace shoal::config {

class TomlEditor {
 public:
  // Requires: `read_toml` accepts the text.
  explicit TomlEditor(std::string_view text);

  std::string text() const { return byte_order_mark_ + text_; }

  // `value` is TOML on one line. A new key joins the innermost table on its path that the text has.
  void set(const TomlPath& path, const std::string& value);
  // Erases a value or a table, if it exists. The later elements of an array move up.
  void erase(const TomlPath& path);
  // Gives a table a header, unless it has one, or its siblings are written without.
  void add_table(const TomlPath& path);
  // Adds an empty table to an array of the root, which need not exist.
  void append_table(const std::string& array);
  // Puts a comment, with its `#`, after a value that ends its line. Does nothing for another value.
  void annotate(const TomlPath& path, std::string_view comment);

 private:
  using Item = TomlOutline::Item;

  const Item* find(const TomlPath& path) const;
  void insert(const TomlPath& path, const std::string& value);
  void add_header(const std::string& first_key, const std::string& header);
  void erase_item(Item item);
  void erase_line_if_blank(std::size_t position);
  // Returns the new position of `begin`. Like `splice`, it invalidates all items.
  std::size_t replace(std::size_t begin, std::size_t end, const std::string& text);
  void splice(std::size_t begin, std::size_t end, const std::string& text);

  std::size_t line_begin(std::size_t position) const;
  std::size_t line_end(std::size_t position) const;  // before the line ending
  std::size_t after_spaces(std::size_t position) const;
  std::string indentation(std::size_t position) const;

  std::string byte_order_mark_;
  std::string text_;
  std::string newline_;
  TomlOutline outline_;
};

}  // namespace shoal::config
