#pragma once
// JournalReader gives tools read-only access to a file log. It sees each shard's log as the next owner would.
// A process becomes the owner of a shard's log by writing a claim, which starts a new epoch and fences
// earlier owners. A volume is the sequence of segment files to which one lane writes the logs of its shards.
//
// The reader can run while hosts are writing, but may miss their latest commits. It is not thread-safe.

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/claim_files.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/read_plan.hpp"
#include "journal/file/storage.hpp"
#include "journal/file/volume_index.hpp"

namespace shoal::journal {

// The state in which the next owner would find a shard's log.
struct ShardFound {
  LogShard shard;
  std::size_t claims = 0;   // the number of claim files, including invalid ones
  std::vector<Link> chain;  // the valid epochs, oldest first, with all ends set; empty if never owned
  bool is_closed = false;   // the last owner closed the log cleanly, and nothing was written since
};

struct VolumeFound {
  Volume volume;
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;  // the size of all segments, including those kept for reuse
  bool is_written = false;  // a host has the volume open
  bool is_named = false;    // a claim references the volume; otherwise the next host to start deletes it
};

class JournalReader {
 public:
  // Fails with not_found if there is no journal.
  static Result<std::unique_ptr<JournalReader>> open(Storage& storage);

  const JournalId& journal() const { return journal_; }
  // Each volume is scanned once. This lets the next calls see what has been written since.
  void refresh() { fresh_.clear(); }

  // Returns the shards in order. Directories that are not named like a shard are skipped.
  Result<std::vector<ShardName>> shards();
  // Fails with `refused` if a file, which the message names, is damaged.
  Result<ShardFound> find(const ShardName& name);
  // Returns the shard's last checkpoint that is known to be fully synced, and so survives a power failure.
  Result<std::optional<FoundCheckpoint>> synced_checkpoint(const ShardFound& found);
  // Reads the log records that a recovery would read, starting at `from`. Returns null if there are none.
  Result<std::unique_ptr<LogRead>> read(const ShardName& name, const ShardFound& found, Sequence from);
  // Plans that read, so that several shards can be read in one pass.
  Result<std::optional<ReadPlan>> plan(const ShardName& name, const ShardFound& found, Sequence from);

  Result<std::vector<VolumeFound>> volumes();
  // Returns where the volume's next commit would start. Fails like `find`.
  Result<Position> end_of(Volume volume);
  // Returns the size of the volume's segments, or 0 if no segment header is readable.
  Result<std::uint64_t> segment_bytes(Volume volume);

 private:
  JournalReader(Storage& storage, const JournalId& journal) : storage_(storage), journal_(journal) {}
  FindSummary finder(LogShard shard);
  Result<VolumeIndex*> index_of(Volume volume);
  Result<std::uint64_t> bytes_of_a_segment(Volume volume, const std::vector<std::uint64_t>& indexes);

  Storage& storage_;
  JournalId journal_;
  std::map<Volume, VolumeIndex> indexes_;
  std::set<Volume> fresh_;  // the volumes that have been scanned since the last `refresh`
};

}  // namespace shoal::journal
