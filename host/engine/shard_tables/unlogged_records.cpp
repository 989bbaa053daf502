#include "host/engine/shard_tables/unlogged_records.hpp"

#include <algorithm>

namespace shoal::engine {

void UnloggedRecords::add(const journal::SourcePosition& position) {
  const auto is_of_partition = [&](const journal::SourcePosition& run) {
    return run.source == position.source && run.partition == position.partition;
  };
  const auto last = std::find_if(runs_.rbegin(), runs_.rend(), is_of_partition);
  if (last != runs_.rend()) {
    if (last->offset == position.offset) return;  // its entity's last turn belongs to the same record
    if (last->offset + 1 == position.offset) {
      const std::int64_t unfinished = position.offset - position.finished_below;
      const std::int64_t before = std::min<std::int64_t>(last->before + std::int64_t{1}, unfinished);
      *last = position;
      last->before = static_cast<std::uint32_t>(before);
      return;
    }
    if (last->finished_below < position.finished_below) {
      std::erase_if(runs_, [&](const journal::SourcePosition& run) {
        return is_of_partition(run) && run.offset < position.finished_below;
      });
    }
  }
  runs_.push_back(position);
}

}  // namespace shoal::engine
