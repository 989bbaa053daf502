#pragma once
// JournalReader: read-only access to a file log, for tools. It sees each shard as its next owner would. It
// can run while hosts are writing, but may miss their latest commits. Not thread-safe.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/claim_files.hpp"
#include "journal/file/log_read.hpp"
#include "journal/file/read_plan.hpp"
#include "journal/file/storage.hpp"
#include "journal/file/volume_index.hpp"

namespace shoal::journal {

// The state in which a shard's next owner would find it.
struct ShardFound {
  LogShard shard;
  std::size_t claims = 0;   // the number of claim files, including invalid ones
  std::vector<Link> chain;  // oldest first, with all ends set; empty: never owned
  bool is_closed = false;   // the last owner closed it cleanly, and nothing was written since
};

struct VolumeFound {
  Volume volume;
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;  // of all its segments, including spares
  bool is_written = false;  // a host has it open
  bool is_named = false;    // a claim references it; otherwise the next host to start deletes it
};

class JournalReader {
 public:
  // not_found: there is no journal.
  static Result<std::unique_ptr<JournalReader>> open(Storage& storage);

  const JournalId& journal() const { return journal_; }

  // Returns the shards in order. Directories that are not named like a shard are skipped.
  Result<std::vector<ShardName>> shards();
  // refused: the file that the message names is damaged.
  Result<ShardFound> find(const ShardName& name);
  // Returns the shard's last checkpoint that is known to be fully synced, and so survives a power failure.
  Result<std::optional<FoundCheckpoint>> synced_checkpoint(const ShardFound& found);
  // Reads the records that a recovery would read, starting at `from`. Returns null if there are none.
  Result<std::unique_ptr<LogRead>> read(const ShardName& name, const ShardFound& found, Sequence from);

  Result<std::vector<VolumeFound>> volumes();
  // Returns where the volume's next commit would start. Fails like `find`.
  Result<Position> end_of(Volume volume);
  // Returns 0 if no segment head is readable.
  Result<std::uint64_t> segment_bytes(Volume volume);

 private:
  JournalReader(Storage& storage, const JournalId& journal) : storage_(storage), journal_(journal) {}
  FindSummary finder(LogShard shard);
  Result<VolumeIndex*> index_of(Volume volume);
  Result<std::uint64_t> bytes_of_a_segment(Volume volume, const std::vector<std::uint64_t>& indexes);

  Storage& storage_;
  JournalId journal_;
  std::map<Volume, VolumeIndex> indexes_;
};

}  // namespace shoal::journal
