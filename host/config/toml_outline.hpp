#pragma once
// A TomlOutline says where the headers, entries and comments of a TOML text are. The TOML library reports
// neither comments nor the start of a dotted key, and an edit in place needs both. [any-thread]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::config {

// The keys from the root to a value. An element of an array has its index, in decimal, as its key.
using TomlPath = std::vector<std::string>;

// All positions are byte offsets, and each `end` is exclusive.
struct TomlOutline {
  struct Item {
    enum class Kind : std::uint8_t {
      header,   // [table] or [[array]]
      line,     // key = value
      member,   // of an inline table
      element,  // of an inline array
    };

    Kind kind = Kind::line;
    TomlPath path;
    std::size_t scope_size = 0;  // how many keys of `path` come from the enclosing header or inline value
    std::size_t begin = 0;
    std::size_t value_begin = 0;
    std::size_t end = 0;
    std::optional<std::size_t> comma{};  // the one that follows a member or an element
  };
  struct Comment {
    std::size_t begin = 0;
    std::size_t end = 0;
  };

  std::vector<Item> items;  // ordered by `begin`
  std::vector<Comment> comments;
};

// Requires: `read_toml` accepts the text, and it has no byte order mark.
TomlOutline outline_of(std::string_view text);

}  // namespace shoal::config
