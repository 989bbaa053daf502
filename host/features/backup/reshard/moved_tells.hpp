#pragma once
// move_tells routes the pending reliable tells from and to resharded types again (see README.md).

#include <cstdint>
#include <map>
#include <set>
#include <tuple>

#include "host/features/backup/reshard/layout.hpp"
#include "host/features/backup/reshard/shard_ledgers.hpp"

namespace shoal::backup {

struct MovedTells {
  // The forwarded records of a partition that have not run, and are therefore read again.
  struct Unfinished {
    std::set<Offset> offsets;
    std::int64_t watermark_ms = INT64_MAX;  // the least of theirs
  };
  using Partitions = std::map<std::tuple<TypeNumber, std::uint32_t, Partition>, Unfinished>;

  Partitions unfinished;  // by type, source number and partition
  std::set<std::uint32_t>
      sources;  // the source numbers under which logs count tells instead of Kafka records
};

// Fails with `refused` if a tell cannot be moved.
Result<MovedTells> move_tells(const Manifest& manifest, const Layouts& layouts, const AllLedgers& ledgers,
                              Additions& additions);

}  // namespace shoal::backup
