#pragma once
// Plans the reads that recover a shard, from its last checkpoint or else from its first record. It does no
// I/O except through `FindSummary`.

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/volume_index.hpp"

namespace shoal::journal {

// Returns the summary of the link's epoch in its volume, or null if the epoch has no records.
using FindSummary = std::function<Result<const EpochSummary*>(const Link&)>;

struct FoundCheckpoint {
  Sequence begin;
  std::size_t link;  // the index of the link in which it begins
  Position commit;   // the commit in which it begins
};

// Returns the newest checkpoint whose begin and end are both in the chain. It searches no further back than
// necessary, because a claim whose deletion was not synced may reappear without its data.
Result<std::optional<FoundCheckpoint>> find_checkpoint(const std::vector<Link>& chain,
                                                       const FindSummary& find);

// Plans a read from `from` or from the begin of the last checkpoint, whichever is later. Returns nothing if
// there are no such records. `type` is used in error messages. refused: a claim is missing, and no checkpoint
// follows it. Requires: the chain is not empty, and all its links have their ends set.
Result<std::optional<ReadPlan>> plan_read(LogShard shard, std::string_view type,
                                          const std::vector<Link>& chain, Sequence from,
                                          const FindSummary& find);

}  // namespace shoal::journal
