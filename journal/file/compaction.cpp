#include "journal/file/compaction.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "journal/file/claim_files.hpp"
#include "journal/file/data_file.hpp"

namespace shoal::journal {
namespace {

class Nowhere final : public RecordSink {
 public:
  void record(LogShard, std::string_view) override {}
};

Error of_shard(const ShardName& name, const Error& why) {
  return error(why.code, "shard {} of {}: {}", name.shard.value, name.type, why.message);
}

}  // namespace

Result<std::unique_ptr<Compaction>> Compaction::plan(Storage& storage) {
  SHOAL_TRY(reader, JournalReader::open(storage));
  std::unique_ptr<Compaction> compaction(new Compaction(storage, std::move(reader)));
  SHOAL_TRYV(compaction->lock_all());
  SHOAL_TRYV(compaction->plan_shards());
  SHOAL_TRYV(compaction->plan_volumes());
  return compaction;
}

// The locks are taken before anything is read, because a volume that has no writer now never gets one again.
Result<void> Compaction::lock_all() {
  SHOAL_TRY(all, list_volumes(storage_));
  for (const auto& [volume, indexes] : all) {
    volumes_.push_back({volume, false, {}, {}, 0});
    SHOAL_TRY(lock, try_lock(storage_, volume));
    if (lock.has_writer) {
      return error(ErrorCode::unavailable, "{}: a host is using the journal: stop it first",
                   lock_path(volume));
    }
    locks_.push_back(std::move(lock.file));
  }
  return success();
}

Result<void> Compaction::plan_shards() {
  SHOAL_TRY(names, reader_->shards());
  for (const ShardName& name : names) {
    if (auto planned = plan_shard(name); !planned) return of_shard(name, planned.error());
  }
  return success();
}

// Only a checkpoint whose end is known to be synced is used, because any other could be lost in a power
// failure.
Result<void> Compaction::plan_shard(const ShardName& name) {
  SHOAL_TRY(found, reader_->find(name));
  SHOAL_TRYV(read_whole(name, found));
  SHOAL_TRY(checkpoint, reader_->synced_checkpoint(found));
  OfShard planned{name, std::nullopt, Epoch(0), 0};
  if (checkpoint) {
    planned.checkpoint = checkpoint->begin;
    planned.keeps_from = found.chain[checkpoint->link].claim.epoch;
  }
  SHOAL_TRY(claims, ClaimFiles(storage_, journal()).read(ClaimFiles::directory_of(name)));
  for (const FoundClaim& claim : claims) {
    if (claim.epoch < planned.keeps_from) {
      ++planned.claims;
    } else if (claim.claim) {
      const bool begins = checkpoint && claim.epoch == planned.keeps_from;
      const Position from = begins ? checkpoint->commit : claim.claim->start;
      const auto at = needs_.try_emplace(claim.claim->volume, from).first;
      at->second = std::min(at->second, from);
    }
  }
  shards_.push_back(std::move(planned));
  return success();
}

Result<void> Compaction::read_whole(const ShardName& name, const ShardFound& found) {
  SHOAL_TRY(read, reader_->read(name, found, Sequence(0)));
  Nowhere nowhere;
  while (read) {
    SHOAL_TRY(more, read->step(nowhere));
    if (!more) break;
  }
  return success();
}

Result<void> Compaction::plan_volumes() {
  SHOAL_TRY(all, list_volumes(storage_));
  for (OfVolume& planned : volumes_) SHOAL_TRYV(plan_volume(planned, all[planned.volume]));
  return success();
}

// The last segment of a volume is kept as long as the volume is, because a claim that refers to a volume
// without segments indicates corruption. The exception is a deleted claim that reappears after a power
// failure, and such a claim is never read.
Result<void> Compaction::plan_volume(OfVolume& planned, const std::vector<std::uint64_t>& indexes) {
  SHOAL_TRY(spares, list_spares(storage_, planned.volume));
  SHOAL_TRY(segment_bytes, reader_->segment_bytes(planned.volume));
  planned.spares = std::move(spares);
  const auto need = needs_.find(planned.volume);
  planned.goes = need == needs_.end();
  if (planned.goes) {
    planned.segments = indexes;
  } else if (!indexes.empty()) {
    SHOAL_TRY(end, reader_->end_of(planned.volume));
    const std::uint64_t first = std::min(need->second, end).value / segment_bytes;
    std::copy_if(indexes.begin(), indexes.end(), std::back_inserter(planned.segments),
                 [&](std::uint64_t index) { return index < first; });
  }
  planned.bytes = (planned.segments.size() + planned.spares.size()) * segment_bytes;
  return success();
}

// Claims are deleted first, and durably, so that no claim on disk refers to deleted data. Segments follow
// from oldest to newest, and the lock file is last. An interrupted compaction thus leaves the same state as
// an owner that was interrupted while deleting.
Result<void> Compaction::run() {
  ClaimFiles claims(storage_, journal());
  for (const OfShard& shard : shards_) {
    if (shard.claims == 0) continue;
    const std::string directory = ClaimFiles::directory_of(shard.name);
    SHOAL_TRYV(claims.remove_before(directory, shard.keeps_from));
    SHOAL_TRYV(storage_.sync_directory(directory));
  }
  for (const OfVolume& planned : volumes_) {
    for (const std::uint64_t index : planned.spares) {
      SHOAL_TRYV(storage_.remove(spare_path(planned.volume, index)));
    }
    for (const std::uint64_t index : planned.segments) {
      SHOAL_TRYV(storage_.remove(segment_path(planned.volume, index)));
    }
    if (planned.goes) SHOAL_TRYV(storage_.remove(lock_path(planned.volume)));
  }
  return storage_.sync_directory(data_directory);
}

}  // namespace shoal::journal
