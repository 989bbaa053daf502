#pragma once
// A Document is a parsed JSON or MessagePack value. Writers need one because a schema orders the fields
// differently from a struct, and because they may try several branches of a union.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/base.h"
#include "shoal/detail/read_cursor.hpp"

namespace shoal::registry::codecs {

// A value, which its descendants follow in memory. It is the range of its children.
struct Node : detail::Token {
  struct Iterator {
    const Node* node;
    const Node& operator*() const { return *node; }
    void operator++() { node += 1 + node->descendant_count; }
    bool operator==(const Iterator&) const = default;
  };
  Iterator begin() const { return {this + 1}; }
  Iterator end() const { return {this + 1 + descendant_count}; }

  bool is_null() const { return kind == Kind::null; }
  bool is_text() const { return kind == Kind::text; }
  bool is_integer() const { return kind == Kind::natural || kind == Kind::negative; }
  // Returns null if the value has no such member.
  const Node* find(std::string_view name) const;

  std::string_view key = {};  // of an object's member
  std::uint32_t child_count = 0;
  std::uint32_t descendant_count = 0;
};

// A compiled schema takes about 400 bytes for each type.
inline constexpr std::size_t schema_node_count_max = 200'000;

class Document {
 public:
  struct Syntax {
    shoal_codec codec = SHOAL_CODEC_JSON;
    unsigned depth_max = detail::depth_max;
    std::size_t node_count_max = std::size_t{1} << 20;  // 64 MiB
  };

  // The result refers to `bytes`, and is valid until the next call. Throws DecodeError.
  const Node& parse(std::string_view bytes, Syntax syntax);

 private:
  template <class Parser>
  void read(Parser& parser, std::string_view key, unsigned depth);
  std::string_view retain(std::string_view text);

  std::string_view input_;
  Syntax syntax_;
  std::vector<Node> nodes_;
  std::string unescaped_;
};

}  // namespace shoal::registry::codecs
