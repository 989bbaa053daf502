#include "journal/file/journal_reader.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "journal/file/data_file.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/read_plan.hpp"

namespace shoal::journal {
Result<std::unique_ptr<JournalReader>> JournalReader::open(Storage& storage) {
  SHOAL_TRY(identity, read_identity(storage));
  if (!identity) {
    return error(ErrorCode::not_found,
                 "no journal was found in this directory: specify the directory that the host's "
                 "journal.directory is set to, which contains a file named `journal`");
  }
  return std::unique_ptr<JournalReader>(new JournalReader(storage, *identity));
}

Result<std::vector<ShardName>> JournalReader::shards() { return ClaimFiles(storage_, journal_).shards(); }

// The last link ends where a successor would end it, including the intact records of the last commit, which
// the successor would write again.
Result<ShardFound> JournalReader::find(const ShardName& name) {
  ClaimFiles claims(storage_, journal_);
  SHOAL_TRY(files, claims.read(ClaimFiles::directory_of(name)));
  SHOAL_TRY(chain, valid_chain(files));
  ShardFound found{{type_number(name.type), name.shard}, files.size(), std::move(chain), false};
  if (found.chain.empty()) return found;
  Link& last = found.chain.back();
  SHOAL_TRY(index, index_of(last.claim.volume));
  SHOAL_TRYV(index->check(last.claim));
  const EpochSummary* summary = index->find(found.shard, last.claim.epoch);
  last.end = std::max(index->end(), last.claim.start);
  last.end_sequence = summary == nullptr ? last.claim.first : Sequence(summary->last.value + 1);
  found.is_closed = summary != nullptr && summary->is_closed;
  return found;
}

// The search does not go back beyond the link of the newest checkpoint, synced or not, because older data may
// have been deleted when that checkpoint was committed.
Result<std::optional<FoundCheckpoint>> JournalReader::synced_checkpoint(const ShardFound& found) {
  if (found.chain.empty()) return std::optional<FoundCheckpoint>();
  SHOAL_TRY(newest, find_checkpoint(found.chain, finder(found.shard)));
  if (!newest) return newest;
  const Epoch oldest = found.chain[newest->link].claim.epoch;
  std::vector<Link> chain = found.chain;
  Link& last = chain.back();
  SHOAL_TRY(index, index_of(last.claim.volume));
  const EpochSummary* summary = index->find(found.shard, last.claim.epoch);
  last.end = std::max(index->synced_end(), last.claim.start);
  const bool has_synced = summary != nullptr && summary->last_synced.value != 0;
  last.end_sequence = has_synced           ? Sequence(summary->last_synced.value + 1)
                      : summary == nullptr ? last.claim.first
                                           : summary->first;
  return find_checkpoint(chain, [&](const Link& link) -> Result<const EpochSummary*> {
    if (link.claim.epoch < oldest) return nullptr;
    return finder(found.shard)(link);
  });
}

FindSummary JournalReader::finder(LogShard shard) {
  return [this, shard](const Link& link) -> Result<const EpochSummary*> {
    SHOAL_TRY(index, index_of(link.claim.volume));
    return index->find(shard, link.claim.epoch);
  };
}

Result<std::unique_ptr<LogRead>> JournalReader::read(const ShardName& name, const ShardFound& found,
                                                     Sequence from) {
  SHOAL_TRY(planned, plan(name, found, from));
  if (!planned) return std::unique_ptr<LogRead>();
  return std::make_unique<LogRead>(storage_, journal_, std::vector<ReadPlan>{std::move(*planned)});
}

Result<std::optional<ReadPlan>> JournalReader::plan(const ShardName& name, const ShardFound& found,
                                                    Sequence from) {
  if (found.chain.empty()) return std::optional<ReadPlan>();
  return plan_read(found.shard, name.type, found.chain, from, finder(found.shard));
}

Result<std::vector<VolumeFound>> JournalReader::volumes() {
  ClaimFiles claims(storage_, journal_);
  SHOAL_TRY(named, claims.named_volumes());
  SHOAL_TRY(listed, list_volumes(storage_));
  std::vector<VolumeFound> found;
  for (const auto& [volume, indexes] : listed) {
    VolumeFound each{volume, indexes.size(), 0, false, named.contains(volume)};
    SHOAL_TRY(segment_bytes, bytes_of_a_segment(volume, indexes));
    SHOAL_TRY(spares, list_spares(storage_, volume));
    each.bytes = (indexes.size() + spares.size()) * segment_bytes;
    SHOAL_TRY(lock, try_lock(storage_, volume));
    each.is_written = lock.has_writer;
    found.push_back(each);
  }
  return found;
}

Result<Position> JournalReader::end_of(Volume volume) {
  SHOAL_TRY(index, index_of(volume));
  return index->end();
}

Result<std::uint64_t> JournalReader::segment_bytes(Volume volume) {
  SHOAL_TRY(listed, list_volumes(storage_));
  return bytes_of_a_segment(volume, listed[volume]);
}

// Returns the segment size from the first readable segment header, or 0 if no header is readable. A
// preallocated segment has no header yet.
Result<std::uint64_t> JournalReader::bytes_of_a_segment(Volume volume,
                                                        const std::vector<std::uint64_t>& indexes) {
  for (const std::uint64_t index : indexes) {
    auto file = storage_.open(segment_path(volume, index), Access::read);
    if (!file && file.error().code == ErrorCode::not_found) continue;  // deleted meanwhile
    if (!file) return std::move(file).error();
    std::array<char, sector_bytes> bytes;
    SHOAL_TRY(read, file.value()->read_at(0, bytes));
    if (const auto head = decode_segment_head({bytes.data(), read}, journal_)) return head.value().bytes;
  }
  return 0;
}

Result<VolumeIndex*> JournalReader::index_of(Volume volume) {
  VolumeIndex& index = indexes_.try_emplace(volume, storage_, journal_, volume).first->second;
  if (!fresh_.contains(volume)) SHOAL_TRYV(index.refresh());
  fresh_.insert(volume);
  return &index;
}

}  // namespace shoal::journal
