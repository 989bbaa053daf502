#include "journal/file/log_read.hpp"

#include <algorithm>
#include <string>

#include "journal/record_codec.hpp"

namespace shoal::journal {

LogRead::LogRead(Storage& storage, const JournalId& journal, std::vector<ReadPlan> plans)
    : storage_(storage), journal_(journal) {
  for (ReadPlan& plan : plans) {
    const Sequence first = plan.first;
    readings_.push_back({std::move(plan), first});
  }
}

// Starts scanning the next volume of the first unfinished shard, together with all shards that need the same
// volume next.
Result<bool> LogRead::begin_scan() {
  std::optional<Volume> volume;
  Position from;
  for (Reading& reading : readings_) {
    if (reading.plan.stretches.empty()) continue;
    const ReadStretch& next = reading.plan.stretches.front();
    if (!volume) {
      volume = next.volume;
      from = next.from;
      scan_end_ = next.end;
    }
    if (next.volume != *volume) continue;
    in_scan_[reading.plan.shard] = &reading;
    from = std::min(from, next.from);
    scan_end_ = std::max(scan_end_, next.end);
  }
  if (!volume) return false;
  SHOAL_TRY(scan, LogScan::begin(storage_, journal_, *volume, from));
  scan_.emplace(std::move(scan));
  return true;
}

void LogRead::end_scan() {
  scan_.reset();
  for (const auto& [shard, reading] : in_scan_) reading->plan.stretches.pop_front();
  in_scan_.clear();
  recent_.forget();
}

Result<void> LogRead::take(const ScannedCommit& commit, RecordSink& sink) {
  std::string_view records = commit.records;
  while (const std::optional<std::string_view> bytes = take_record(records)) {
    const std::optional<RecordHeader> header = header_of(*bytes);
    if (!header) return unknown_kind();
    const auto* const found = recent_.find(in_scan_, header->shard, header->shard.shard);
    if (found == nullptr) continue;
    Reading& reading = *found->second;
    const ReadStretch& stretch = reading.plan.stretches.front();
    if (header->epoch != stretch.epoch) continue;
    if (commit.position < stretch.from || commit.position >= stretch.end) continue;
    if (header->sequence < reading.plan.first || header->sequence >= reading.plan.next) continue;
    // After a gap, no later record is the expected one.
    if (header->sequence != reading.expected) {
      fail(reading);
      continue;
    }
    ++reading.expected.value;
    sink.record(header->shard, *bytes);
  }
  return success();
}

Result<bool> LogRead::step(RecordSink& sink) {
  for (;;) {
    if (!scan_) {
      SHOAL_TRY(begun, begin_scan());
      if (!begun) break;
    }
    auto commit = scan_->next(scan_end_);
    if (!commit && commit.error().code != ErrorCode::refused) return std::move(commit).error();
    if (!commit) {
      damage_ = std::move(commit).error();
      SHOAL_TRY(is_skipped, scan_->skip_damage());
      if (!is_skipped) end_scan();
    } else if (!commit.value()) {
      end_scan();
    } else {
      bytes_ += commit.value()->records.size();
      commit_ = commit.value()->position;
      SHOAL_TRYV(take(*commit.value(), sink));
      return true;
    }
  }
  has_ended_ = true;
  for (const Reading& reading : readings_) {
    if (reading.expected < reading.plan.next) fail(reading);
  }
  if (!failures_.empty()) return failures_.begin()->second;
  return false;
}

void LogRead::fail(const Reading& reading) {
  const LogShard shard = reading.plan.shard;
  if (failures_.contains(shard)) return;
  failures_.emplace(
      shard,
      damage_.value_or(error(
          ErrorCode::refused,
          "record {} of shard {} is missing from the journal: restore a backup (docs/operations/backup.md)",
          reading.expected.value, shard.shard.value)));
}

const Error* LogRead::failure_of(LogShard shard) const {
  const auto found = failures_.find(shard);
  return found == failures_.end() ? nullptr : &found->second;
}

}  // namespace shoal::journal
