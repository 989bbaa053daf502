#include "host/engine/counters/blockage.hpp"

#include <algorithm>
#include <array>

#include "shoal/base/numbers.hpp"

namespace shoal::engine {

namespace {

constexpr std::array<std::string_view, 9> blockage_kinds{"emits", "letters", "record", "turn",  "stash",
                                                         "ask",   "asks",    "tells",  "format"};

std::string_view take_name_field(std::string_view& text) {
  const std::string_view field = text.substr(0, text.find(':'));
  text.remove_prefix(std::min(field.size() + 1, text.size()));
  return field;
}

}  // namespace

std::string text_of(const BlockageName& name) {
  return std::string(blockage_kinds[static_cast<std::size_t>(name.kind)]) + ":" +
         std::to_string(name.shard.value) + ":" + std::to_string(name.number) +
         (name.subject.empty() ? "" : ":" + name.subject);
}

std::optional<BlockageName> parse_blockage_name(std::string_view text) {
  const auto* kind = std::ranges::find(blockage_kinds, take_name_field(text));
  const auto shard = parse_number<std::uint32_t>(take_name_field(text));
  const auto number = parse_number<std::uint64_t>(take_name_field(text));
  if (kind == blockage_kinds.end() || !shard || !number || *number >= INT64_MAX) return std::nullopt;
  return BlockageName{static_cast<BlockageName::Kind>(kind - blockage_kinds.begin()), ShardId{*shard},
                      *number, std::string(text)};
}

}  // namespace shoal::engine
