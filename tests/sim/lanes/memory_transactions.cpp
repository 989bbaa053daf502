#include "tests/sim/lanes/memory_transactions.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>

#include "tests/sim/lanes/lane_plan.hpp"

namespace shoal::sim {

MemoryTransactions::MemoryTransactions(MemoryTopics& topics, LaneOracle& oracle, Chance& chance)
    : topics_(topics), oracle_(oracle), chance_(chance) {
  for (const char* type : lane_types) {
    for (std::uint32_t shard = 0; shard < lane_shards; ++shard) marks_[{foreign_group, type, shard}] = 20;
  }
}

void MemoryTransactions::lose_markers() { partitions_.resize(2); }

MemoryTransactions::Producer MemoryTransactions::init(const std::string& id) {
  end(id, State::aborted);
  return {id, ++producers_[id].epoch};
}

MemoryTransactions::Open* MemoryTransactions::find(const Producer& producer) {
  Open& open = producers_.at(producer.id);
  return open.epoch == producer.epoch ? &open : nullptr;
}

bool MemoryTransactions::send(const Producer& producer, SunkRecord record,
                              transactions::OutputOffsets& written) {
  Open* open = find(producer);
  if (open == nullptr) return false;
  const std::string key = record.whole.key.value_or("");
  const std::size_t partition = std::accumulate(key.begin(), key.end(), std::size_t{0}) % partitions_.size();
  open->partitions.insert(partition);
  transactions::raise(written, topic, Partition{static_cast<std::int32_t>(partition)},
                      Offset{std::ssize(partitions_[partition])});
  partitions_[partition].push_back({std::move(record), producer.id});
  return true;
}

bool MemoryTransactions::add_mark(const Producer& producer, const MarkKey& key, std::uint64_t mark) {
  Open* open = find(producer);
  if (open == nullptr) return false;
  open->marks[key] = mark;
  open->has_marks = true;
  return true;
}

bool MemoryTransactions::commit(const Producer& producer) {
  if (find(producer) == nullptr) return false;
  end(producer.id, State::committed);
  return true;
}

void MemoryTransactions::end(const std::string& id, State state) {
  const auto is_lost = [this] { return loses_markers() && chance_.once_in(5); };
  Open& open = producers_[id];
  for (const std::size_t partition : std::exchange(open.partitions, {})) {
    for (Written& one : partitions_[partition]) {
      if (one.producer == id && state == State::committed) one.is_confirmed = true;
    }
    if (!is_lost()) write_marker(partition, id, state);
  }
  if (!std::exchange(open.has_marks, false) || is_lost()) return;
  const Marks marks = std::exchange(open.marks, {});
  if (state == State::aborted) return;
  for (const auto& [key, mark] : marks) {
    marks_[key] = mark;
    committers_[key].insert(id);
  }
}

void MemoryTransactions::write_marker(std::size_t partition, const std::string& id, State state) {
  std::vector<SunkRecord> committed;
  for (Written& one : partitions_[partition]) {
    if (one.producer != id || one.state != State::open) continue;
    one.state = state;
    if (state == State::committed) committed.push_back(one.record);
    if (state == State::aborted && one.is_confirmed) ++lost_;
  }
  consume(partition, committed);
}

std::size_t MemoryTransactions::stable_offset(std::size_t partition) const {
  const std::vector<Written>& log = partitions_[partition];
  return static_cast<std::size_t>(std::ranges::find(log, State::open, &Written::state) - log.begin());
}

Result<std::vector<Offset>> MemoryTransactions::offsets(const std::string&, Bound bound) {
  std::vector<Offset> offsets;
  for (std::size_t partition = 0; partition < partitions_.size(); ++partition) {
    const std::size_t end = bound == Bound::end ? partitions_[partition].size() : stable_offset(partition);
    offsets.emplace_back(bound == Bound::start ? 0 : static_cast<std::int64_t>(end));
  }
  return offsets;
}

Result<void> MemoryTransactions::scan(const std::string&, std::span<const Range> ranges, Isolation isolation,
                                      const Visit& visit) {
  for (const auto& [partition, first, last] : ranges) {
    for (Offset at = first; at <= last; ++at.value) {
      const Written& one =
          partitions_[static_cast<std::size_t>(partition.value)][static_cast<std::size_t>(at.value)];
      if (isolation == Isolation::committed && one.state == State::open) break;
      if (isolation == Isolation::uncommitted || one.state == State::committed)
        visit(partition, at, one.record.id);
    }
  }
  return success();
}

std::optional<std::uint64_t> MemoryTransactions::read_mark(const MarkKey& key) {
  for (const auto& [id, open] : producers_) {
    if (!open.marks.contains(key)) continue;
    holders_.insert(id);
    return std::nullopt;
  }
  if (committers_[key].size() > 1) {
    committers_.erase(key);
    return 0;
  }
  return marks_.contains(key) ? marks_.at(key) : 0;
}

void MemoryTransactions::go_on() {
  if (!late_.empty() && chance_.once_in(30)) {
    std::swap(late_[chance_.below(late_.size())], late_.back());
    late_.back()();
    late_.pop_back();
  }
  if (loses_markers() && chance_.once_in(20)) operate();
  if (producers_.empty() || !chance_.once_in(100)) return;
  const auto& [id, open] =
      *std::next(producers_.begin(), static_cast<long>(chance_.below(producers_.size())));
  if (!open.partitions.empty() || open.has_marks) init(id);
}

void MemoryTransactions::operate() {
  for (const std::string& id : std::exchange(holders_, {})) {
    if (!producers_[id].has_marks) producers_[id].marks.clear();
  }
  std::erase_if(advice_, [this](const auto& advice) {
    const auto& [partition, first] = advice;
    const Written& written = partitions_[partition][static_cast<std::size_t>(first.value)];
    if (written.state != State::open) return true;
    if (producers_[written.producer].partitions.contains(partition)) return false;
    write_marker(partition, written.producer, State::aborted);
    return true;
  });
}

// An emit's id is SHARD/SEQUENCE/INDEX. In these runs, a turn that emits does so twice, with one value.
void MemoryTransactions::consume(std::size_t partition, const std::vector<SunkRecord>& records) {
  const SunkRecord* first_of_turn = nullptr;
  for (const SunkRecord& record : records) {
    const std::size_t index_at = record.id.rfind('/');
    const std::size_t sequence_at = record.id.rfind('/', index_at - 1);
    const std::pair position(std::stoul(record.id.substr(sequence_at + 1)),
                             std::stoul(record.id.substr(index_at + 1)));
    if (position <= std::exchange(consumed_[{record.id.substr(0, sequence_at), partition}], position))
      return oracle_.breach("repeated or reordered: emit " + record.id);
    if (first_of_turn != nullptr) {
      if (record.value != first_of_turn->value) break;
      first_of_turn = nullptr;
      continue;
    }
    if (!record.reason && !record.value.starts_with("bye ")) first_of_turn = &record;
    topics_.on_sunk(record);
  }
  if (first_of_turn != nullptr) oracle_.breach("split: the turn of emit " + first_of_turn->id);
}

}  // namespace shoal::sim
