#include "host/lanes/durable/positions.hpp"

#include <algorithm>
#include <utility>

namespace shoal::lanes {

namespace {

constexpr std::int64_t unlogged_ns_max = 60'000'000'000;

RecordMark mark_of(const journal::SourcePosition& position) {
  return {Offset{position.offset}, position.timestamp_ms, position.crc};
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
  if (position.offset == journal::seek_offset)
    return logged_.reset(position.source, partition, Offset{position.finished_below});
  logged_.add_run(position.source, partition, Offset{position.offset - position.before},
                  Offset{position.offset});
  logged_.add(position.source, partition, mark_of(position), Offset{position.finished_below});
}

void Positions::add_logged(const journal::SourceProgress& progress) {
  const Partition partition{progress.last.partition};
  logged_.finished_below(progress.last.source, partition, Offset{progress.last.finished_below},
                         mark_of(progress.last));
  for (const journal::OffsetRange& range : progress.finished_above)
    logged_.add_run(progress.last.source, partition, Offset{range.first}, Offset{range.end});
}

void Positions::clear() {
  logged_.clear();
  drop_staged();
  unlogged_.clear();
  begins_partition_ = false;
  new_sources_.clear();
  begun_ = 0;
}

}  // namespace shoal::lanes
