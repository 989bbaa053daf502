#pragma once
// Compaction reclaims space in a file log that no host is using. The log consists of claims and volumes. A
// claim is the file with which an owner takes over a shard's log. A volume is the sequence of segment files
// to which one lane writes the logs of its shards.
//
// Compaction deletes the same data as an owner does after a checkpoint: the claims before the claim in whose
// epoch a shard's last checkpoint begins, and the segments that no remaining claim needs. Unlike an owner, it
// also covers volumes whose writers are gone.
//
// It holds the locks of all volumes throughout. A host may start meanwhile, since nothing that a host needs
// is deleted. An interruption at any point leaves the journal's contents intact. The class is not
// thread-safe.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "journal/file/journal_reader.hpp"
#include "journal/file/storage.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

class Compaction {
 public:
  struct OfShard {
    ShardName name;
    std::optional<Sequence> checkpoint;  // earlier log records are deleted; if absent, all are kept
    Epoch keeps_from;                    // the claims of earlier epochs are deleted
    std::size_t claims = 0;              // how many claims are deleted
  };
  struct OfVolume {
    Volume volume;
    bool goes = false;                    // the volume is deleted entirely, because no claim references it
    std::vector<std::uint64_t> segments;  // the segments to delete, in ascending order
    // The spares (obsolete segments kept for reuse) to delete, ascending.
    std::vector<std::uint64_t> spares;
    std::uint64_t bytes = 0;  // the size of those segments and spares
  };

  // Plans the compaction without changing anything, and verifies the data that will be kept by reading it as
  // a recovery would. Fails with `unavailable` if a host is using the directory. Fails with `refused` if a
  // shard or file, which the message names, is damaged, so that nothing may be deleted.
  static Result<std::unique_ptr<Compaction>> plan(Storage& storage);

  const JournalId& journal() const { return reader_->journal(); }
  // Both lists are sorted, and include the shards and volumes in which nothing is deleted.
  const std::vector<OfShard>& shards() const { return shards_; }
  const std::vector<OfVolume>& volumes() const { return volumes_; }

  // Durably executes the plan. After an error the plan may be partly done, and the compaction can be planned
  // again.
  Result<void> run();

 private:
  // For each volume, the first position that the remaining claims need.
  using Needs = std::map<Volume, Position>;

  Compaction(Storage& storage, std::unique_ptr<JournalReader> reader)
      : storage_(storage), reader_(std::move(reader)) {}

  Result<void> lock_all();
  Result<void> plan_shards();
  Result<void> plan_shard(const ShardName& name);
  Result<void> read_whole(const ShardName& name, const ShardFound& found);
  Result<void> plan_volumes();
  Result<void> plan_volume(OfVolume& planned, const std::vector<std::uint64_t>& indexes);

  Storage& storage_;
  std::unique_ptr<JournalReader> reader_;
  std::vector<std::unique_ptr<File>> locks_;
  Needs needs_;
  std::vector<OfShard> shards_;
  std::vector<OfVolume> volumes_;
};

}  // namespace shoal::journal
