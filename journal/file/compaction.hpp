#pragma once
// Compaction: reclaims space in a file log that no host is using. Like an owner after a checkpoint, it
// deletes the claims before the one in which a shard's last checkpoint begins, and the segments that no
// remaining claim needs. It also covers volumes whose writers are gone. Not thread-safe.
//
// It holds the locks of all volumes throughout. A host may start meanwhile, since nothing that it needs is
// deleted. An interruption at any point leaves the journal's contents intact.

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
    std::optional<Sequence> checkpoint;  // earlier records are deleted; absent: all are retained
    Epoch keeps_from;                    // earlier claims are deleted
    std::size_t claims = 0;              // how many claims are deleted
  };
  struct OfVolume {
    Volume volume;
    bool goes = false;                    // it is deleted entirely, because no claim references it
    std::vector<std::uint64_t> segments;  // to delete, ascending
    std::vector<std::uint64_t> spares;    // to delete, ascending
    std::uint64_t bytes = 0;              // of those segments and spares
  };

  // Plans the compaction without changing anything, and verifies the retained data by reading it as a
  // recovery would. unavailable: a host is using the directory. refused: the shard or file that the message
  // names is damaged, so nothing may be deleted.
  static Result<std::unique_ptr<Compaction>> plan(Storage& storage);

  const JournalId& journal() const { return reader_->journal(); }
  // Sorted, and including those in which nothing is deleted.
  const std::vector<OfShard>& shards() const { return shards_; }
  const std::vector<OfVolume>& volumes() const { return volumes_; }

  // Durably executes the plan. After an error it may be partly done, and can be planned again.
  Result<void> run();

 private:
  // The first position of each volume that the remaining claims need.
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
