#pragma once
// These functions plan the reads that recover a shard from the file log, starting at the shard's last
// checkpoint or else at its first log record. The shard's log is a chain of links, where a link is one valid
// epoch (period of ownership). The functions do no I/O except through `FindSummary`.

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/read_cursor.hpp"
#include "journal/file/volume_index.hpp"

namespace shoal::journal {

// Returns the summary of the link's epoch, or null if the epoch has no log records.
using FindSummary = std::function<Result<const EpochSummary*>(const Link&)>;

struct FoundCheckpoint {
  Sequence begin;
  std::size_t link;  // the index of the link in which the checkpoint begins
  Position commit;   // the commit in which the checkpoint begins
};

// Returns the newest checkpoint whose first and last log record are both in the chain. The search goes no
// further back than necessary, because an old epoch whose deletion was not synced may reappear without its
// data.
Result<std::optional<FoundCheckpoint>> find_checkpoint(const std::vector<Link>& chain,
                                                       const FindSummary& find);

// Plans a read from `from` or from the start of the last checkpoint, whichever is later. Returns nullopt if
// there are no such log records. `type` is used in error messages. Fails with `refused` if an epoch's claim
// file is missing and no checkpoint follows that epoch.
// Requires: the chain is not empty, and all its links have their ends set.
Result<std::optional<ReadPlan>> plan_read(LogShard shard, std::string_view type,
                                          const std::vector<Link>& chain, Sequence from,
                                          const FindSummary& find);

// Plans a read from `from`, even if a checkpoint begins later. Returns nullopt if there are no such log
// records. Requires: `cursor.next <= from`; the chain reaches back to the cursor's epoch, and all its links
// have their ends set.
std::optional<ReadPlan> plan_from(LogShard shard, const std::vector<Link>& chain, const ReadCursor& cursor,
                                  Sequence from);

// Whether a checkpoint that has ended in the claim's epoch begins behind the cursor, whose place may then be
// deleted. Requires: the claim is not older than the cursor.
bool supersedes(const Claim& claim, const CheckpointBegun& checkpoint, const ReadCursor& cursor);

}  // namespace shoal::journal
