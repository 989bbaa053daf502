#include "document.hpp"

#include <functional>

#include "shoal/detail/json_decoder.hpp"
#include "shoal/detail/msgpack_parser.hpp"

namespace shoal::registry::codecs {

const Node* Node::find(std::string_view name) const {
  for (const Node& member : *this) {
    if (member.key == name) return &member;
  }
  return nullptr;
}

const Node& Document::parse(std::string_view bytes, Syntax syntax) {
  input_ = bytes;
  syntax_ = syntax;
  nodes_.clear();
  unescaped_.clear();
  const auto read_all = [this](auto parser) {
    this->read(parser, {}, 0);
    parser.finish();
  };
  if (syntax.codec == SHOAL_CODEC_JSON) {
    read_all(detail::JsonParser(bytes));
  } else {
    read_all(detail::MsgpackParser(bytes));
  }
  return nodes_.front();
}

template <class Parser>
void Document::read(Parser& parser, std::string_view key, unsigned depth) {
  detail::Token token = parser.next();
  token.text = retain(token.text);
  const std::size_t index = nodes_.size();
  if (index == syntax_.node_count_max)
    parser.fail("there are more than " + std::to_string(index) + " values");
  nodes_.push_back({token, key});
  const bool is_object = token.kind == Node::Kind::object;
  if (!is_object && token.kind != Node::Kind::array) return;
  if (depth == syntax_.depth_max)
    parser.fail("arrays and objects nest deeper than " + std::to_string(depth) + " levels");
  std::uint32_t count = 0;
  for (; is_object ? parser.has_member(token.number, count) : parser.has_element(token.number, count);
       ++count)
    read(parser, is_object ? retain(parser.key()) : std::string_view(), depth + 1);
  nodes_[index].child_count = count;
  nodes_[index].descendant_count = static_cast<std::uint32_t>(nodes_.size() - index - 1);
}

// The parsers reuse their buffers for unescaped strings and for the digits of integer keys. Together these
// are at most twice as long as the input, so the copies never move.
std::string_view Document::retain(std::string_view text) {
  const std::less<> less;
  if (text.empty() || (!less(text.data(), input_.data()) && less(text.data(), input_.data() + input_.size())))
    return text;
  if (unescaped_.capacity() < 2 * input_.size()) unescaped_.reserve(2 * input_.size());
  const std::size_t start = unescaped_.size();
  return std::string_view(unescaped_.append(text)).substr(start);
}

}  // namespace shoal::registry::codecs
