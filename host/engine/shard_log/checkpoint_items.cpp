#include "host/engine/shard_log/checkpoint_items.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::engine {

std::vector<journal::OffsetRange> ranges_of(const SourcePositions::Position& position) {
  std::vector<journal::OffsetRange> ranges;
  for (const Offset offset : position.above) {
    if (ranges.empty() || ranges.back().end != offset.value) ranges.push_back({offset.value, offset.value});
    ++ranges.back().end;
  }
  return ranges;
}

void add_progress(const SourcePositions::Position& position, std::span<const journal::OffsetRange> rest,
                  std::size_t ranges_max, std::vector<journal::SourceProgress>& sources) {
  const RecordMark& mark = position.last;
  const journal::SourcePosition last{position.source,    position.partition.value, mark.offset.value,
                                     position.low.value, mark.timestamp_ms,        mark.crc};
  do {
    const auto piece = rest.first(std::min(rest.size(), ranges_max));
    sources.push_back({last, piece});
    rest = rest.subspan(piece.size());
  } while (!rest.empty());
  if (position.newest_ms >= 0)
    sources.push_back({{last.source, last.partition, journal::timestamp_offset, 0, position.newest_ms}, {}});
  if (position.has_watermark()) {
    const auto unobserved = static_cast<std::uint32_t>(position.low.value - position.start().value);
    sources.push_back({{last.source, last.partition, journal::watermark_offset, last.finished_below,
                        position.watermark_ms, unobserved},
                       {}});
  }
}

journal::Emit emit_of(const RetainedEmit& retained, std::vector<journal::Header>& headers) {
  const auto view_of = [](const std::optional<std::string>& text) {
    return text ? std::optional<std::string_view>(*text) : std::nullopt;
  };
  const std::size_t first = headers.size();
  for (const auto& [name, value] : retained.record.headers) headers.push_back({name, view_of(value)});
  return {retained.sink, view_of(retained.record.key), view_of(retained.record.value),
          std::span(headers).subspan(first), retained.record.timestamp_ms};
}

}  // namespace shoal::engine
