#include "host/api/json_text.hpp"

#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/json_decoder.hpp"

namespace shoal::management {
namespace {

constexpr std::string_view space = " \t\r\n";

// Extends the SDK's parser, whose own `skip` stops at 32 levels, and tolerates the unpaired surrogates and
// huge numbers that nlohmann-json rejects. Malformed text causes a DecodeError.
class TextParser : public shoal::detail::JsonParser {
 public:
  using JsonParser::JsonParser;

  // Consumes a value and returns its text, or an empty view if it is nested deeper than `depth_max`.
  std::string_view take_value(std::size_t depth_max = SIZE_MAX) {
    const char* const begin = at_;
    do {
      const Kind kind = next().kind;
      if (kind == Kind::array || kind == Kind::object) open_.push_back({kind});
      if (open_.size() > depth_max) return {};
      while (!open_.empty() && !enter_child(open_.back())) open_.pop_back();
    } while (!open_.empty());
    return trim_json({begin, at_});
  }

  // Consumes a valid value. A repeated name keeps its first place and its last value.
  nlohmann::ordered_json take_document() {
    const char* const begin = at_;
    const Kind kind = next().kind;
    if (kind == Kind::array) {
      auto elements = nlohmann::ordered_json::array();
      while (has_element(0, elements.size())) elements.push_back(take_document());
      return elements;
    }
    if (kind != Kind::object) return nlohmann::ordered_json::parse(begin, at_);
    std::vector<std::pair<std::string, nlohmann::ordered_json>> members;
    std::map<std::string, std::size_t> places;
    while (has_member(0, members.size())) {
      const auto [place, is_new] = places.try_emplace(std::string(key()), members.size());
      if (is_new) members.emplace_back(place->first, nullptr);
      members[place->second].second = take_document();
    }
    return nlohmann::ordered_json::object_t(std::make_move_iterator(members.begin()),
                                            std::make_move_iterator(members.end()));
  }

 private:
  using Kind = shoal::detail::Token::Kind;

  struct Container {
    Kind kind;
    std::uint64_t child_count = 0;
  };

  // Advances to the container's next value. Returns false at its end.
  bool enter_child(Container& container) {
    if (container.kind == Kind::array) return has_element(0, container.child_count++);
    if (!has_member(0, container.child_count++)) return false;
    key();
    return true;
  }

  std::vector<Container> open_;
};

}  // namespace

Result<void> check_json(std::string_view text, std::size_t depth_max) {
  if (text.starts_with(shoal::detail::byte_order_mark))
    return error(ErrorCode::invalid_argument, "the JSON has an unexpected byte order mark");
  try {
    TextParser parser(text);
    if (parser.take_value(depth_max).empty()) {
      return error(ErrorCode::invalid_argument, "the JSON is nested deeper than {} levels (at byte {} of {})",
                   depth_max, parser.position() - text.data() - 1, text.size());
    }
    parser.finish();
  } catch (const DecodeError& failure) {
    return error(ErrorCode::invalid_argument, "the text is {}", failure.what());
  }
  return success();
}

Result<std::vector<JsonMember>> json_members(std::string_view text) {
  SHOAL_TRYV(check_json(text));
  const std::string_view json = trim_json(text);
  if (!json.starts_with('{')) return error(ErrorCode::invalid_argument, "the JSON value is not an object");
  return split_object(json);
}

Result<nlohmann::ordered_json> read_ordered_json(std::string_view text, std::size_t depth_max) {
  SHOAL_TRYV(check_json(text, depth_max));
  return TextParser(text).take_document();
}

std::string_view trim_json(std::string_view json) {
  json.remove_prefix(json.find_first_not_of(space));
  return json.substr(0, json.find_last_not_of(space) + 1);
}

Result<std::vector<JsonMember>> split_object(std::string_view json) {
  TextParser parser(json);
  parser.next();
  std::vector<JsonMember> members;
  std::set<std::string> names;
  while (parser.has_member(0, members.size())) {
    std::string name(parser.key());
    if (!names.insert(name).second)
      return error(ErrorCode::invalid_argument, "the field \"{}\" appears twice", name);
    members.push_back({std::move(name), parser.take_value()});
  }
  return members;
}

std::vector<std::string_view> split_array(std::string_view json) {
  TextParser parser(json);
  parser.next();
  std::vector<std::string_view> elements;
  while (parser.has_element(0, elements.size())) elements.push_back(parser.take_value());
  return elements;
}

std::string_view find_json(std::string_view json, std::string_view path) {
  if (json.empty()) return {};
  TextParser parser(json);
  for (;;) {
    const std::string_view name = path.substr(0, path.find('.'));
    if (parser.next().kind != shoal::detail::Token::Kind::object) return {};
    for (std::uint64_t index = 0;; ++index) {
      if (!parser.has_member(0, index)) return {};
      if (parser.key() == name) break;
      parser.take_value();
    }
    if (name.size() == path.size()) return parser.take_value();
    path.remove_prefix(name.size() + 1);
  }
}

std::string json_string(std::string_view json) { return std::string(TextParser(json).next().text); }

std::string canonical_json(std::string_view json) { return nlohmann::json::parse(json).dump(); }

}  // namespace shoal::management
