#include "host/engine/shard_log/deliveries.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/shard_log/checkpoint_items.hpp"
#include "journal/record_codec.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t range_bytes_max = 20;  // of offsets, in a record

// Each part is at most half a record, or a single item.
template <class Item, class PartOf>
void append_parts(LogAppender& log, std::span<const Item> all, const PartOf& part_of) {
  const std::size_t capacity = log.record_bytes_max() / 2;
  std::size_t first = 0;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const std::size_t more = journal::encoded_bytes(part_of(all.subspan(at, 1)));
    if (bytes + more > capacity && at > first) {
      log.append_repeated(part_of(all.subspan(first, at - first)));
      first = at;
      bytes = 0;
    }
    bytes += more;
  }
  if (first < all.size()) log.append_repeated(part_of(all.subspan(first)));
}

}  // namespace

bool Deliveries::write_checkpoint(const CheckpointWriter& writer) const {
  if (needs_.emits.awaits_reports_before(writer.first_record) &&
      !needs_.transactions.is_stalled_with(newest_emits_))
    return false;
  append_positions();
  append_emits(writer.first_record);
  append_tells(writer.step_bytes);
  append_asks();
  return true;
}

void Deliveries::clear() const {
  needs_.positions.clear();
  needs_.emits.revoke();
  needs_.tells.clear();
  needs_.asks.clear();
}

void Deliveries::append_asks() const {
  const std::vector<journal::OpenAsk> asks = needs_.asks.all();
  append_parts(needs_.log, std::span(asks), [](auto some) {
    return journal::CheckpointPart{{}, {}, {}, {}, some};
  });
}

void Deliveries::append_positions() const {
  SourcePositions& positions = needs_.positions.logged();
  needs_.tells.windows().note_in(positions);
  const std::size_t ranges_max = 1 + needs_.log.record_bytes_max() / 2 / range_bytes_max;
  std::vector<journal::SourceProgress> sources;
  std::vector<std::vector<journal::OffsetRange>> above;
  above.reserve(positions.all().size());  // keeps spans into it valid
  for (const SourcePositions::Position& position : positions.all()) {
    if (needs_.tells.arrivals().is_obsolete(position.source, position.partition)) continue;
    add_progress(position, above.emplace_back(ranges_of(position)), ranges_max, sources);
  }
  append_parts(needs_.log, std::span<const journal::SourceProgress>(sources), [](auto some) {
    return journal::CheckpointPart{some, {}, {}};
  });
}

// Rejected or stalled emits from before the checkpoint and retained dead letters are rewritten, since their
// records will be deleted.
void Deliveries::append_emits(journal::Sequence before) const {
  const RefusedEmits::Emits& all = needs_.emits.refused().all();
  const auto end = all.lower_bound({before, 0});
  std::size_t header_count = 0;
  for (auto refused = all.begin(); refused != end; ++refused)
    header_count += refused->second.emit.record.headers.size();
  for (const auto& [id, letter] : needs_.emits.retained_letters())
    header_count += letter.record.headers.size();
  const auto stalled = needs_.transactions.copy_before(before);
  for (const auto& [id, emit] : stalled) header_count += emit.record.headers.size();
  std::vector<journal::Header> headers;
  headers.reserve(header_count);  // keeps spans into it valid
  std::vector<journal::PendingEmit> emits;
  for (auto refused = all.begin(); refused != end; ++refused)
    emits.push_back({refused->first, emit_of(refused->second.emit, headers)});
  for (const auto& [id, letter] : needs_.emits.retained_letters())
    emits.push_back({id, emit_of(letter, headers)});
  for (const auto& [id, emit] : stalled) emits.push_back({id, emit_of(emit, headers)});
  append_parts(needs_.log, std::span<const journal::PendingEmit>(emits), [](auto some) {
    return journal::CheckpointPart{{}, some, {}};
  });
}

bool Deliveries::rewrite_emit(const journal::EmitId& id, const RetainedEmit& content) const {
  std::vector<journal::Header> headers;
  const journal::PendingEmit emit{id, emit_of(content, headers)};
  const journal::CheckpointPart part{{}, std::span(&emit, 1), {}};
  if (!LogAppender::can_append(part)) return false;
  needs_.log.append(part);
  return true;
}

void Deliveries::append_tells(std::size_t block_bytes_max) const {
  const std::vector<journal::TellBlock> blocks = needs_.tells.windows().blocks(block_bytes_max);
  append_parts(needs_.log, std::span(blocks), [](auto some) {
    journal::CheckpointPart part;
    part.tells = some;
    return part;
  });
}

}  // namespace shoal::engine
