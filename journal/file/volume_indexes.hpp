#pragma once
// VolumeIndexes holds the indexes that the claims, reads and followers of one FileLog share. An index begins
// at the earliest position that any of them has needed: a cursor's, or else the volume's beginning. The class
// is not thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "journal/file/read_plan.hpp"

namespace shoal::journal {

class VolumeIndexes {
 public:
  // `storage` must outlive this object.
  VolumeIndexes(Storage& storage, const JournalId& journal) : storage_(storage), journal_(journal) {}

  // Returns the index of the claim's volume, which is valid until `erase` or `trim`.
  // Requires: the claim is not older than the cursor.
  VolumeIndex& of(const Claim& claim, const std::optional<ReadCursor>& cursor = {});
  void erase(Volume volume) { indexes_.erase(volume); }
  // Frees what the indexes have about deleted data.
  void trim();

  // Like VolumeIndex::scan_ahead, for the links from the cursor on whose end is set.
  bool scan_ahead(std::span<const Link> links, const std::optional<ReadCursor>& cursor, std::uint64_t bytes);
  // Whether no checkpoint that ends in these links supersedes the cursor. Requires: their ends are set.
  Result<bool> may_continue(std::span<const Link> links, const ReadCursor& cursor);
  // See `plan_read`.
  Result<std::optional<ReadPlan>> plan(LogShard shard, const std::string& type,
                                       const std::vector<Link>& chain, Sequence from);

 private:
  Storage& storage_;
  JournalId journal_;
  std::map<Volume, VolumeIndex> indexes_;
};

}  // namespace shoal::journal
