#pragma once
// These functions present a shard's positions and emits as the items of a checkpoint. The results refer to
// the arguments. [any-thread]

#include <cstddef>
#include <span>
#include <vector>

#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

std::vector<journal::OffsetRange> ranges_of(const SourcePositions::Position& position);
// Adds the position to `sources`, in pieces if it has many gaps. `rest` is the result of `ranges_of`.
void add_progress(const SourcePositions::Position& position, std::span<const journal::OffsetRange> rest,
                  std::size_t ranges_max, std::vector<journal::SourceProgress>& sources);
// Appends the emit's headers to `headers`, which must not reallocate while the result is in use.
journal::Emit emit_of(const RetainedEmit& retained, std::vector<journal::Header>& headers);

}  // namespace shoal::engine
