#include "host/config/toml_outline.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "host/config/toml_text.hpp"

namespace shoal::config {
namespace {

using ItemKind = TomlOutline::Item::Kind;

class Scanner {
 public:
  explicit Scanner(std::string_view text) : text_(text) {}

  TomlOutline scan() && {
    TomlPath section;
    for (skip_comments(); at_ < text_.size(); skip_comments()) {
      if (peek() == '[') {
        section = scan_header();
      } else {
        scan_entry(ItemKind::line, section, 0);
      }
    }
    return std::move(outline_);
  }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool is_at_string() const { return peek() == '"' || peek() == '\''; }
  void skip_all(std::string_view set) { at_ = std::min(text_.find_first_not_of(set, at_), text_.size()); }
  void skip_until(std::string_view set) { at_ = std::min(text_.find_first_of(set, at_), text_.size()); }
  void advance(std::size_t count) { at_ = std::min(at_ + count, text_.size()); }

  bool take(std::string_view token) {
    if (!text_.substr(at_).starts_with(token)) return false;
    advance(token.size());
    return true;
  }

  void skip_comments() {
    for (skip_all(" \t\r\n"); peek() == '#'; skip_all(" \t\r\n")) {
      const std::size_t begin = at_;
      skip_until("\r\n");
      outline_.comments.push_back({begin, at_});
    }
  }

  void skip_string() {
    const std::string quote(1, peek());
    const std::string triple(3, peek());
    const bool is_multiline = take(triple);
    if (!is_multiline) advance(1);
    while (at_ < text_.size() && !take(is_multiline ? triple : quote))
      advance(quote == "\"" && peek() == '\\' ? 2 : 1);
    if (is_multiline) skip_all(quote);  // its text may end with quotes
  }

  TomlPath scan_key() {
    TomlPath keys;
    do {
      skip_all(" \t");
      const std::size_t begin = at_;
      const bool is_quoted = is_at_string();
      is_quoted ? skip_string() : skip_until(" \t.=]");
      const std::string_view written = text_.substr(begin, at_ - begin);
      const std::optional<Value> unquoted = is_quoted ? read_toml_value(written) : std::nullopt;
      keys.push_back(unquoted ? std::get<std::string>(unquoted->data) : std::string(written));
      skip_all(" \t");
    } while (take("."));
    return keys;
  }

  // A header that passes through an array of tables means that array's last element.
  TomlPath scan_header() {
    const std::size_t begin = at_;
    const bool adds_element = take("[[");
    if (!adds_element) advance(1);
    const TomlPath keys = scan_key();
    advance(adds_element ? 2 : 1);
    TomlPath path;
    for (const std::string& key : keys) {
      path.push_back(key);
      if (adds_element && &key == &keys.back()) ++element_counts_[path];
      if (const auto count = element_counts_.find(path); count != element_counts_.end())
        path.push_back(std::to_string(count->second - 1));
    }
    outline_.items.push_back({ItemKind::header, path, 0, begin, begin, at_});
    return path;
  }

  // `position` counts the earlier entries of an inline value. Returns the index of the entry's item.
  std::size_t scan_entry(ItemKind kind, const TomlPath& scope, std::size_t position) {
    const std::size_t begin = at_;
    TomlPath path = scope;
    if (kind == ItemKind::element) {
      path.push_back(std::to_string(position));
    } else {
      for (std::string& key : scan_key()) path.push_back(std::move(key));
      advance(1);
      skip_all(" \t");
    }
    const std::size_t index = outline_.items.size();
    outline_.items.push_back({kind, path, scope.size(), begin, at_});
    scan_value(path);
    outline_.items[index].end = at_;
    return index;
  }

  void scan_value(const TomlPath& path) {
    if (is_at_string()) return skip_string();
    if (take("[")) return scan_entries(ItemKind::element, path);
    if (take("{")) return scan_entries(ItemKind::member, path);
    skip_until(",]}#\r\n");  // a date and its time may have a space between them
    at_ = text_.find_last_not_of(" \t", at_ - 1) + 1;
  }

  void scan_entries(ItemKind kind, const TomlPath& scope) {
    skip_comments();
    for (std::size_t position = 0; peek() != ']' && peek() != '}'; ++position) {
      const std::size_t index = scan_entry(kind, scope, position);
      skip_comments();
      if (!take(",")) break;
      outline_.items[index].comma = at_ - 1;
      skip_comments();
    }
    advance(1);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::map<TomlPath, std::size_t> element_counts_;  // of the arrays of tables
  TomlOutline outline_;
};

}  // namespace

TomlOutline outline_of(std::string_view text) { return Scanner(text).scan(); }

}  // namespace shoal::config
