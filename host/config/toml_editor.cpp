#include "host/config/toml_editor.hpp"

#include <algorithm>

#include "host/config/toml_text.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::config {
namespace {

using ItemKind = TomlOutline::Item::Kind;

std::size_t common_size(const TomlPath& left, const TomlPath& right) {
  return static_cast<std::size_t>(std::ranges::mismatch(left, right).in1 - left.begin());
}

bool is_within(const TomlPath& path, const TomlPath& table) {
  return common_size(path, table) == table.size();
}

std::string dotted_key(const TomlPath& path, std::size_t first) {
  std::string text;
  for (std::size_t index = first; index < path.size(); ++index)
    text += (index == first ? "" : ".") + write_toml_key(path[index]);
  return text;
}

template <class Predicate>
const TomlOutline::Item* find_last(const TomlOutline& outline, Predicate predicate) {
  const auto found = std::find_if(outline.items.rbegin(), outline.items.rend(), predicate);
  return found == outline.items.rend() ? nullptr : &*found;
}

// The last entry that is written directly in the table or array.
const TomlOutline::Item* last_entry_of(const TomlOutline& outline, const TomlPath& scope) {
  return find_last(outline, [&](const TomlOutline::Item& item) {
    return item.kind != ItemKind::header && item.scope_size == scope.size() && is_within(item.path, scope);
  });
}

}  // namespace

TomlEditor::TomlEditor(std::string_view text)
    : byte_order_mark_(text.starts_with(detail::byte_order_mark) ? detail::byte_order_mark : ""),
      text_(text.substr(byte_order_mark_.size())),
      newline_(text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n"),
      outline_(outline_of(text_)) {}

void TomlEditor::set(const TomlPath& path, const std::string& value) {
  if (const Item* item = find(path); item != nullptr && item->kind != ItemKind::header) {
    replace(item->value_begin, item->end, value);
    return;
  }
  erase(path);
  insert(path, value);
}

void TomlEditor::insert(const TomlPath& path, const std::string& value) {
  TomlPath scope = path;
  while (!scope.empty() && find(scope) == nullptr) scope.pop_back();
  const std::string entry = dotted_key(path, scope.size()) + " = " + value;
  const Item* table = find(scope);
  const Item* last = last_entry_of(outline_, scope);
  if (table != nullptr && table->kind != ItemKind::header) {
    if (last == nullptr) return splice(table->value_begin, table->end, "{" + entry + "}");
    return splice(last->end, last->end, ", " + entry);
  }
  // The dotted keys of one table stay together.
  const Item* neighbour = table;
  for (const Item& item : outline_.items) {
    if (item.kind == ItemKind::line && item.scope_size == scope.size() && is_within(item.path, scope) &&
        (neighbour == nullptr || common_size(item.path, path) >= common_size(neighbour->path, path)))
      neighbour = &item;
  }
  if (neighbour == nullptr) return splice(0, 0, entry + newline_);
  const std::size_t position = line_end(neighbour->end);
  splice(position, position, newline_ + indentation(neighbour->begin) + entry);
}

// The items are erased from the end of the text, so the positions of the earlier ones stay valid.
void TomlEditor::erase(const TomlPath& path) {
  for (std::size_t limit = text_.size();;) {
    const Item* item = find_last(outline_, [&](const Item& one) {
      const bool is_nested = one.kind != ItemKind::line && one.scope_size >= path.size();
      return one.begin < limit && is_within(one.path, path) && !is_nested;
    });
    if (item == nullptr) return;
    limit = item->begin;
    erase_item(*item);
  }
}

void TomlEditor::erase_item(Item item) {
  if (item.comma) {
    const bool is_adjacent = after_spaces(item.end) == *item.comma;
    if (is_adjacent) item.end = *item.comma + 1;
    if (!is_adjacent) text_.erase(*item.comma, 1);
  } else if (item.kind == ItemKind::member || item.kind == ItemKind::element) {
    // An inline table must not end with a comma.
    const std::size_t before = text_.find_last_not_of(" \t", item.begin - 1);
    if (text_[before] == ',') {
      replace(before, item.end, "");
      return;
    }
  }
  erase_line_if_blank(replace(item.begin, after_spaces(item.end), ""));
}

// Of the empty lines around an erased table, one stays, unless it would begin the text.
void TomlEditor::erase_line_if_blank(std::size_t position) {
  const auto is_blank = [this](std::size_t begin) { return after_spaces(begin) == line_end(begin); };
  const auto next_line = [this](std::size_t from) {
    return std::min(text_.find('\n', from), text_.size() - 1) + 1;
  };
  std::size_t begin = line_begin(position);
  if (text_.empty() || !is_blank(begin)) return;
  std::size_t end = next_line(position);
  if (begin == 0 && is_blank(end)) end = next_line(end);
  if (begin > 0 && is_blank(line_begin(begin - 1)) && is_blank(end)) begin = line_begin(begin - 1);
  splice(begin, end, "");
}

void TomlEditor::add_table(const TomlPath& path) {
  const auto is_sibling_entry = [&](const Item& item) {
    return item.kind != ItemKind::header && item.path.front() == path.front() &&
           item.scope_size < path.size();
  };
  if (find(path) == nullptr && std::ranges::none_of(outline_.items, is_sibling_entry))
    add_header(path.front(), "[" + dotted_key(path, 0) + "]");
}

void TomlEditor::append_table(const std::string& array) {
  const Item* list = find({array});
  if (list == nullptr) return add_header(array, "[[" + write_toml_key(array) + "]]");
  const Item* last = last_entry_of(outline_, {array});
  if (last == nullptr) return splice(list->value_begin + 1, list->value_begin + 1, "{}");
  const std::size_t end = last->end;
  const std::size_t position = line_end(last->comma.value_or(end));
  if (position >= list->end) return splice(end, end, ", {}");
  const std::string line = newline_ + indentation(last->begin) + "{}";
  if (last->comma) return splice(position, position, line + ",");
  splice(end, position, "," + text_.substr(end, position - end) + line);
}

// The header follows the last table with the same first key, or else ends the text.
void TomlEditor::add_header(const std::string& first_key, const std::string& header) {
  const Item* last = find_last(outline_, [&](const Item& item) {
    return item.path.front() == first_key && (item.kind == ItemKind::header || item.kind == ItemKind::line);
  });
  if (last != nullptr) return splice(line_end(last->end), line_end(last->end), newline_ + newline_ + header);
  const std::string gap = text_.empty() ? "" : text_.ends_with('\n') ? newline_ : newline_ + newline_;
  splice(text_.size(), text_.size(), gap + header + newline_);
}

void TomlEditor::annotate(const TomlPath& path, std::string_view comment) {
  const Item* item = find(path);
  if (item != nullptr && item->kind == ItemKind::line && after_spaces(item->end) == line_end(item->end))
    splice(item->end, line_end(item->end), std::string(comment));
}

const TomlEditor::Item* TomlEditor::find(const TomlPath& path) const {
  return find_last(outline_, [&](const Item& item) { return item.path == path; });
}

std::size_t TomlEditor::replace(std::size_t begin, std::size_t end, const std::string& text) {
  const Item* line = find_last(outline_, [&](const Item& item) {
    return item.begin <= begin && (item.kind == ItemKind::header || item.kind == ItemKind::line);
  });
  const std::size_t above = line_begin(line->begin);
  std::string comments;
  for (const TomlOutline::Comment& comment : outline_.comments) {
    if (comment.begin >= begin && comment.begin < end)
      comments += indentation(above) + text_.substr(comment.begin, comment.end - comment.begin) + newline_;
  }
  splice(above, end, comments + text_.substr(above, begin - above) + text);
  return begin + comments.size();
}

void TomlEditor::splice(std::size_t begin, std::size_t end, const std::string& text) {
  text_.replace(begin, end - begin, text);
  outline_ = outline_of(text_);
}

std::size_t TomlEditor::line_begin(std::size_t position) const {
  const std::size_t previous = position == 0 ? std::string::npos : text_.rfind('\n', position - 1);
  return previous == std::string::npos ? 0 : previous + 1;
}

std::size_t TomlEditor::line_end(std::size_t position) const {
  return std::min(text_.find_first_of("\r\n", position), text_.size());
}

std::size_t TomlEditor::after_spaces(std::size_t position) const {
  return std::min(text_.find_first_not_of(" \t", position), text_.size());
}

std::string TomlEditor::indentation(std::size_t position) const {
  const std::size_t begin = line_begin(position);
  return text_.substr(begin, after_spaces(begin) - begin);
}

}  // namespace shoal::config
