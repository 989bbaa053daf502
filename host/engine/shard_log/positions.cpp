#include "host/engine/shard_log/positions.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/shard_tables/partition_watermark.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t unlogged_ns_max = 60'000'000'000;

RecordMark mark_of(const journal::SourcePosition& position) {
  return {Offset{position.offset}, position.timestamp_ms, position.crc};
}

std::int64_t logged_watermark_ms(const SourcePositions::Position* logged) {
  return logged == nullptr ? -1 : logged->watermark_ms;
}

// Returns the first offset from `low` on that neither the log nor the runs cover. `logged` may be null.
Offset first_uncovered(Offset low, const SourcePositions::Position* logged,
                       std::span<journal::OffsetRange> runs) {
  std::ranges::sort(runs, {}, &journal::OffsetRange::first);
  if (logged != nullptr) low = std::max(low, logged->low);
  for (auto run = runs.begin();; ++run) {
    while (logged != nullptr && logged->holds(low)) ++low.value;
    if (run == runs.end() || run->first > low.value) return low;
    low = std::max(low, Offset{run->end});
  }
}

}  // namespace

bool Positions::knows(std::uint32_t source, Partition partition) const {
  const auto* position = logged_.find(source, partition);
  return position != nullptr && position->last.offset >= Offset{0} && ownership_.committed() >= begun_;
}

bool Positions::has_recovered(std::uint32_t source) const {
  return std::ranges::count(new_sources_, source) == 0 &&
         std::ranges::count(logged_.all(), source, &SourcePositions::Position::source) > 0;
}

void Positions::begin_partition(std::uint32_t source, Partition partition, Offset from) {
  if (!has_recovered(source) && std::ranges::count(new_sources_, source) == 0) new_sources_.push_back(source);
  unlogged_.add({source, partition.value, -1, from.value, -1});
  begins_partition_ = true;
}

std::shared_ptr<PartitionWatermark> Positions::watermark_of(std::uint32_t source, Partition partition) {
  std::shared_ptr<PartitionWatermark>& watermark = watermarks_[{source, partition}];
  if (watermark) return watermark;
  const SourcePositions::Position* logged = find(source, partition);
  watermark = std::make_shared<PartitionWatermark>(Offset{0}, logged_watermark_ms(logged));
  if (logged == nullptr) return watermark;
  watermark->note_timestamp(std::max(logged->newest_ms, logged->last.timestamp_ms));
  watermark->expect_replay(logged->start(), logged->end());
  return watermark;
}

void Positions::forget_watermarks() {
  for (const SourcePositions::Position& position : logged_.all()) {
    if (position.has_watermark()) watermark_of(position.source, position.partition);
  }
  for (const auto& [key, watermark] : watermarks_) watermark->restart(watermark->finished_below(), -1);
}

bool Positions::has_unlogged_watermark() const {
  return std::ranges::any_of(watermarks_, [this](const auto& entry) {
    const auto& [key, watermark] = entry;
    const SourcePositions::Position* logged = find(key.first, key.second);
    const Offset low = std::max(watermark->finished_below(), logged == nullptr ? Offset{0} : logged->low);
    return watermark->at_ms(low) != logged_watermark_ms(logged) ||
           (logged != nullptr && logged->unobserved != watermark->unobserved_below(low));
  });
}

// While the timestamps ascend, the last record has the newest one, and nothing is added.
void Positions::stage_newest(const SourcePositions::Position& logged, std::int64_t timestamp_ms) {
  RecordMark last = logged.last;
  for (const journal::SourcePosition& run : staged_) {
    if (run.source == logged.source && run.partition == logged.partition.value &&
        run.offset > last.offset.value)
      last = mark_of(run);
  }
  if (timestamp_ms <= std::max(last.timestamp_ms, logged.newest_ms)) return;
  staged_.insert(staged_.begin(),
                 {logged.source, logged.partition.value, journal::timestamp_offset, 0, timestamp_ms});
}

// The watermarks go first, because they would undo a seek.
void Positions::stage_watermarks() {
  for (const auto& [key, watermark] : watermarks_) {
    const auto [source, partition] = key;
    const SourcePositions::Position* logged = find(source, partition);
    if (logged != nullptr && watermark->timestamp_ms() >= 0) stage_newest(*logged, watermark->timestamp_ms());
    // The record that fills a gap may finish before the finished ones behind it have been read again.
    const bool is_replaying =
        logged != nullptr && (logged->unobserved || watermark->unobserved_below(logged->end()));
    if (!is_replaying && watermark->newest_ms() == logged_watermark_ms(logged)) continue;
    Offset low = watermark->finished_below();
    runs_.clear();
    for (const journal::SourcePosition& run : staged_) {
      if (run.source != source || run.partition != partition.value || run.offset < 0) continue;
      low = std::max(low, Offset{run.finished_below});
      runs_.push_back({run.offset - run.before, run.offset + 1});
    }
    low = first_uncovered(low, logged, runs_);
    const Offset start = watermark->unobserved_below(low).value_or(low);
    staged_.insert(staged_.begin(),
                   {source, partition.value, journal::watermark_offset, low.value, watermark->at_ms(start),
                    static_cast<std::uint32_t>(low.value - start.value)});
  }
}

void Positions::begin_run(const journal::SourcePosition& position) {
  sum_up_record();
  staged_bytes_ += position_bytes_max;
  staged_.push_back(position);
}

// A join alternates between topics. Moving the topic's last run to the end lets that run grow, so that the
// log record does not need a run for each Kafka record.
void Positions::return_to_run(std::uint32_t source) {
  sum_up_record();
  const auto recent = std::span(staged_).last(std::min(staged_.size(), recent_runs));
  const auto run = std::find_if(recent.rbegin(), recent.rend(), [source](const journal::SourcePosition& one) {
    return one.source == source;
  });
  if (run != recent.rend()) std::rotate(recent.rbegin(), run, run + 1);
}

void Positions::add_unlogged(const DurableTurn::SourceMark& source, const shoal_record& record) {
  journal::SourcePosition position = position_of(source, record);
  position.crc = record_crc(record);
  unlogged_.add(position);
}

bool Positions::check_overdue(std::int64_t now_ns) {
  if (!has_unlogged()) unlogged_from_ns_ = now_ns;
  return unlogged_from_ns_ < now_ns - unlogged_ns_max;
}

std::span<const journal::SourcePosition> Positions::collect(std::span<const journal::SourcePosition> notes) {
  sum_up_record();
  staged_.insert(staged_.end(), notes.begin(), notes.end());
  staged_.insert(staged_.end(), unlogged_.runs().begin(), unlogged_.runs().end());
  stage_watermarks();
  return staged_;
}

void Positions::appended() {
  for (const journal::SourcePosition& position : staged_) add_logged(position);
  drop_staged();
  unlogged_.clear();
  if (std::exchange(begins_partition_, false)) begun_ = ownership_.appended();
}

void Positions::add_logged(const journal::SourcePosition& position) {
  const Partition partition{position.partition};
  const Offset low{position.finished_below};
  if (position.offset == journal::watermark_offset) {
    logged_.finished_below(position.source, partition, low, {});
    const auto unobserved =
        position.crc == 0 ? std::nullopt : std::optional(Offset{low.value - position.crc});
    return logged_.set_watermark(position.source, partition, position.timestamp_ms, unobserved);
  }
  if (position.offset == journal::timestamp_offset)
    return logged_.set_newest(position.source, partition, position.timestamp_ms);
  if (position.offset == journal::seek_offset) {
    if (const auto found = watermarks_.find({position.source, partition}); found != watermarks_.end())
      found->second->restart(low, logged_watermark_ms(find(position.source, partition)));
    return logged_.reset(position.source, partition, low);
  }
  logged_.add_run(position.source, partition, Offset{position.offset - position.before},
                  Offset{position.offset});
  logged_.add(position.source, partition, mark_of(position), low);
}

void Positions::add_logged(const journal::SourceProgress& progress) {
  if (progress.last.offset <= journal::watermark_offset) return add_logged(progress.last);
  const Partition partition{progress.last.partition};
  logged_.finished_below(progress.last.source, partition, Offset{progress.last.finished_below},
                         mark_of(progress.last));
  for (const journal::OffsetRange& range : progress.finished_above)
    logged_.add_run(progress.last.source, partition, Offset{range.first}, Offset{range.end});
}

void Positions::clear() {
  logged_.clear();
  watermarks_.clear();
  drop_staged();
  unlogged_.clear();
  begins_partition_ = false;
  new_sources_.clear();
  begun_ = 0;
}

}  // namespace shoal::engine
