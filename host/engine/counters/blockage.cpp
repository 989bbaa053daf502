#include "host/engine/counters/blockage.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace shoal::engine {

namespace {

constexpr std::array<std::string_view, 9> blockage_kinds{"emits", "letters", "record", "turn",  "stash",
                                                         "ask",   "asks",    "tells",  "format"};

std::string_view take_name_field(std::string_view& text) {
  const std::string_view field = text.substr(0, text.find(':'));
  text.remove_prefix(std::min(field.size() + 1, text.size()));
  return field;
}

template <class Number>
bool take_name_number(std::string_view& text, Number& number) {
  const std::string_view field = take_name_field(text);
  const auto [end, failure] = std::from_chars(field.data(), field.data() + field.size(), number);
  return failure == std::errc{} && end == field.data() + field.size();
}

}  // namespace

std::string text_of(const BlockageName& name) {
  return std::string(blockage_kinds[static_cast<std::size_t>(name.kind)]) + ":" +
         std::to_string(name.shard.value) + ":" + std::to_string(name.number) +
         (name.subject.empty() ? "" : ":" + name.subject);
}

std::optional<BlockageName> parse_blockage_name(std::string_view text) {
  const auto* kind = std::ranges::find(blockage_kinds, take_name_field(text));
  BlockageName name;
  if (kind == blockage_kinds.end() || !take_name_number(text, name.shard.value) ||
      !take_name_number(text, name.number) || name.number >= INT64_MAX)
    return std::nullopt;
  name.kind = static_cast<BlockageName::Kind>(kind - blockage_kinds.begin());
  name.subject = text;
  return name;
}

}  // namespace shoal::engine
