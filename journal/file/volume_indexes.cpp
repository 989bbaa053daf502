#include "journal/file/volume_indexes.hpp"

#include <algorithm>

namespace shoal::journal {

VolumeIndex& VolumeIndexes::of(const Claim& claim, const std::optional<ReadCursor>& cursor) {
  const Position start = cursor ? cursor->start_in(claim) : Position{};
  VolumeIndex& index =
      indexes_.try_emplace(claim.volume, storage_, journal_, claim.volume, start).first->second;
  index.extend_to(start);
  return index;
}

void VolumeIndexes::trim() {
  for (auto at = indexes_.begin(); at != indexes_.end();)
    at = at->second.trim() ? std::next(at) : indexes_.erase(at);
}

bool VolumeIndexes::scan_ahead(std::span<const Link> links, const std::optional<ReadCursor>& cursor,
                               std::uint64_t bytes) {
  return std::ranges::any_of(links, [&](const Link& link) {
    if (!link.end || (cursor && link.claim.epoch < cursor->epoch)) return false;
    VolumeIndex& index = of(link.claim, cursor);
    return !index.reaches(*link.end) && index.scan_ahead(bytes);
  });
}

Result<bool> VolumeIndexes::may_continue(std::span<const Link> links, const ReadCursor& cursor) {
  for (auto link = links.rbegin(); link != links.rend() && link->claim.epoch >= cursor.epoch; ++link) {
    VolumeIndex& index = of(link->claim, cursor);
    if (!index.reaches(*link->end)) SHOAL_TRYV(index.refresh());
    const EpochSummary* summary = index.find(link->claim.shard, link->claim.epoch);
    if (summary == nullptr || summary->ended.empty()) continue;
    const Sequence begin = summary->ended.back().begin;
    const auto begun = std::ranges::find(summary->begun, begin, &CheckpointBegun::sequence);
    if (supersedes(link->claim, {begin, begun == summary->begun.end() ? Position{} : begun->commit}, cursor))
      return false;
  }
  return true;
}

// Each volume's index is refreshed only once, because a second refresh could restart the scan and invalidate
// what the plan has read from it. The newest link is visited first, and ends last in its volume.
Result<std::optional<ReadPlan>> VolumeIndexes::plan(LogShard shard, const std::string& type,
                                                    const std::vector<Link>& chain, Sequence from) {
  std::map<Volume, VolumeIndex*> refreshed;
  return plan_read(shard, type, chain, from, [&](const Link& link) -> Result<const EpochSummary*> {
    VolumeIndex*& index = refreshed[link.claim.volume];
    if (index == nullptr) {
      index = &of(link.claim);
      if (!index->reaches(*link.end)) SHOAL_TRYV(index->refresh());
    }
    return index->find(shard, link.claim.epoch);
  });
}

}  // namespace shoal::journal
