#pragma once
// ClaimFiles manages the claims of all shards, which are stored as files named shards/TYPE/SHARD/EPOCH. A
// process becomes the owner of a shard's log by writing a claim, which starts a new epoch and fences earlier
// owners. A claim's file is first created empty, and later "sealed" by writing its content.
//
// The class is not thread-safe. Other processes create and delete these files concurrently.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "journal/chain.hpp"
#include "journal/file/sector.hpp"
#include "journal/file/storage.hpp"
#include "journal/log_memory.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

inline constexpr const char* shards_directory = "shards";

struct ShardName {
  std::string type;
  ShardId shard;
  friend auto operator<=>(const ShardName&, const ShardName&) = default;
};

class ClaimFiles {
 public:
  ClaimFiles(Storage& storage, const JournalId& journal) : storage_(storage), journal_(journal) {}

  // Creates and syncs the directory of the shard's claims. Fails with `refused` if another type's name has
  // the same hash.
  Result<std::string> directory(const std::string& type, ShardId shard);

  // Returns the claims in ascending order of epochs. Fails if a claim is damaged or belongs to another
  // journal.
  Result<std::vector<FoundClaim>> read(const std::string& directory);

  // Durably creates the claim's empty file. Fails with already_exists if another owner has claimed this
  // epoch.
  Result<std::unique_ptr<File>> create(const std::string& directory, Epoch epoch);
  // Durably writes the claim's content.
  Result<void> seal(File& file, const Claim& claim);
  // Rewrites and syncs a claim that was read, because the claim's owner may not have synced it yet.
  Result<void> seal_again(const std::string& directory, const Claim& claim);

  // Checks whether the caller's claim is still the newest. `own` is that claim's open file. A path would not
  // be enough, because a deleted claim's name may be reused.
  Result<FenceCheck> check_fence(File& own, const std::string& next_path);

  // Deletes the claims before `epoch`, oldest first. Returns the volumes (sequences of data files) that were
  // referenced by those deleted claims which could be read.
  Result<std::set<Volume>> remove_before(const std::string& directory, Epoch epoch);

  // Returns all shards that were ever claimed, sorted. Entries that are not named like a shard are skipped.
  Result<std::vector<ShardName>> shards();
  // Returns all volumes that any claim references. Fails if a claim is unreadable, because that claim could
  // reference any volume.
  Result<std::set<Volume>> named_volumes();
  // Whether each remembered shard still has the claim that it was remembered with, or a later one.
  Result<bool> has_claims_of(const LogMemory& memory);
  // Whether any of the claims that the last `named_volumes` found still references the volume. This reads one
  // claim on average. If the result is false, a claim that was written since may still reference the volume.
  Result<bool> is_still_named(Volume volume);

  static std::string directory_of(const ShardName& name);
  static std::string path(const std::string& directory, Epoch epoch);

 private:
  Result<void> check_number(const std::string& type);
  Result<std::set<Epoch>> epochs(const std::string& directory);
  // Returns nullopt if the claim was deleted concurrently.
  Result<std::optional<FoundClaim>> read(const std::string& directory, Epoch epoch);

  Storage& storage_;
  JournalId journal_;
  std::set<std::string> known_;  // the directories that have been synced
  // The directory and epoch of each claim that the last `named_volumes` found.
  std::map<Volume, std::vector<std::pair<std::string, Epoch>>> references_;
};

}  // namespace shoal::journal
