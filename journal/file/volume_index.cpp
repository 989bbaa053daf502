#include "journal/file/volume_index.hpp"

#include <algorithm>

#include "journal/record_codec.hpp"

namespace shoal::journal {

EpochSummary& VolumeIndex::summary_of(const RecordHeader& header) {
  const Key key{header.shard, header.epoch};
  auto* const found = recent_.find(epochs_, key, header.shard.shard);
  return found != nullptr ? found->second : epochs_.try_emplace(key).first->second;
}

Result<void> VolumeIndex::take_in(const ScannedCommit& commit) {
  for (EpochSummary* summary : in_last_commit_) summary->last_synced = summary->last;
  in_last_commit_.clear();
  last_commit_ = commit.position;
  RecordDecoder decoder;
  std::string_view records = commit.records;
  while (const std::optional<std::string_view> bytes = take_record(records)) {
    const std::optional<RecordHeader> header = header_of(*bytes);
    if (!header) return unknown_kind();
    EpochSummary& summary = summary_of(*header);
    if (summary.last == summary.last_synced) in_last_commit_.push_back(&summary);
    if (summary.first.value == 0) summary.first = header->sequence;
    if (summary.last.value == 0 || header->sequence.value != summary.last.value + 1)
      summary.whole_from = header->sequence;
    summary.last = header->sequence;
    summary.last_commit = commit.position;
    summary.is_closed = header->kind == RecordKind::closed;
    if (header->kind == RecordKind::checkpoint_begin) {
      summary.begun.push_back({header->sequence, commit.position});
    }
    if (header->kind == RecordKind::checkpoint_end) {
      SHOAL_TRY(record, decoder.decode(*bytes));
      summary.ended.push_back({header->sequence, std::get<CheckpointEnd>(record->body).begin});
    }
  }
  return success();
}

Result<void> VolumeIndex::resume() {
  if (!scan_) {
    SHOAL_TRY(scan, LogScan::begin(storage_, journal_, volume_, start_));
    scan_.emplace(std::move(scan));
  }
  scan_->forget_window();
  return success();
}

Result<void> VolumeIndex::scan_on() {
  SHOAL_TRYV(resume());
  for (;;) {
    auto commit = scan_->next(std::nullopt);
    if (commit && !commit.value()) return success();
    if (commit) {
      SHOAL_TRYV(take_in(*commit.value()));
      continue;
    }
    SHOAL_TRY(is_skipped,
              commit.error().code == ErrorCode::refused ? scan_->skip_damage() : Result<bool>(false));
    if (!is_skipped) return std::move(commit).error();
    damage_.emplace_back(scan_->position(), std::move(commit).error());
  }
}

// A gap in the numbers shows that an epoch had records in the damage. If the epoch has neither a later record
// nor a clean end, nothing shows that it had none.
Result<void> VolumeIndex::check(const Claim& claim) const {
  if (damage_.empty() || damage_.back().first <= claim.start) return success();
  const EpochSummary* summary = find(claim.shard, claim.epoch);
  const bool has_end =
      summary != nullptr && (summary->is_closed || summary->last_commit >= damage_.back().first);
  if (!has_end) return damage_.back().second;
  const bool has_checkpoint = !summary->ended.empty() && summary->ended.back().begin >= summary->whole_from;
  if (has_checkpoint || summary->whole_from == claim.first) return success();
  return damage_.back().second;
}

// Returns true if there may be more to scan.
Result<bool> VolumeIndex::take_some(std::uint64_t bytes) {
  SHOAL_TRYV(resume());
  for (const Position until(end().value + bytes); end() < until;) {
    SHOAL_TRY(commit, scan_->next_whole());
    if (!commit) {
      SHOAL_TRY(cut_off, scan_->is_cut_off());
      if (cut_off) forget();
      return cut_off;
    }
    SHOAL_TRYV(take_in(*commit));
  }
  return true;
}

Result<bool> VolumeIndex::scan_some(std::uint64_t bytes) {
  auto has_more = take_some(bytes);
  if (!has_more && start_over()) return true;
  return has_more;
}

bool VolumeIndex::scan_ahead(std::uint64_t bytes) {
  if (has_failed_ahead_) return false;
  const auto has_more = scan_some(bytes);
  if (has_more) return has_more.value();
  has_failed_ahead_ = true;
  return false;
}

Link VolumeIndex::synced_part(const Claim& claim) const {
  Link link{claim, scan_ ? std::max(synced_end(), claim.start) : claim.start, claim.first};
  if (const EpochSummary* summary = find(claim.shard, claim.epoch)) {
    const Sequence last = last_commit_ < synced_end() ? summary->last : summary->last_synced;
    link.end_sequence = std::max(summary->first, Sequence(last.value + 1));
  }
  return link;
}

bool VolumeIndex::trim() {
  const auto first = LogScan::begin(storage_, journal_, volume_, Position(0));
  if (!first) return false;
  for (auto& [key, summary] : epochs_) {
    Sequence deleted;
    std::erase_if(summary.begun, [&](const CheckpointBegun& begun) {
      if (begun.commit < first.value().position()) deleted = begun.sequence;
      return begun.sequence == deleted;
    });
    std::erase_if(summary.ended, [deleted](const CheckpointEnded& ended) { return ended.begin <= deleted; });
  }
  return true;
}

void VolumeIndex::forget() {
  scan_.reset();
  in_last_commit_.clear();
  recent_.forget();
  epochs_.clear();
  damage_.clear();
}

void VolumeIndex::extend_to(Position start) {
  if (start >= start_) return;
  start_ = start;
  forget();
}

// A failed scan, for example at a segment that was just deleted, has no valid position. Returns true if it
// had skipped the volume's beginning, because a wrong bookmark may then be the cause.
bool VolumeIndex::start_over() {
  forget();
  return std::exchange(start_, {}).value > 0;
}

Result<void> VolumeIndex::refresh() {
  has_failed_ahead_ = false;
  auto refreshed = find_what_is_new();
  if (!refreshed && start_over()) return refresh();
  return refreshed;
}

// If the segments after the scan's position have been deleted, the scan restarts with the remaining ones
// until it reaches the end. Each restart has fewer segments, and no segment that a shard's next owner needs
// is ever deleted.
Result<void> VolumeIndex::find_what_is_new() {
  SHOAL_TRYV(scan_on());
  for (;;) {
    SHOAL_TRY(cut_off, scan_->is_cut_off());
    if (!cut_off) break;
    forget();
    SHOAL_TRYV(scan_on());
  }
  tail_.clear();
  if (in_last_commit_.empty() || last_commit_ < scan_->synced_end()) {
    for (EpochSummary* summary : in_last_commit_) summary->last_synced = summary->last;
    in_last_commit_.clear();
    return success();
  }
  SHOAL_TRY(last, LogScan::begin(storage_, journal_, volume_, scan_->synced_end()));
  SHOAL_TRY(commit, last.next(std::nullopt));
  if (commit) tail_ = commit->records;
  return success();
}

const EpochSummary* VolumeIndex::find(LogShard shard, Epoch epoch) const {
  const auto at = epochs_.find({shard, epoch});
  return at == epochs_.end() ? nullptr : &at->second;
}

}  // namespace shoal::journal
