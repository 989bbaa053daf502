#include "tests/sim/lanes/memory_transactions.hpp"

#include <iterator>

#include "tests/sim/lanes/lane_plan.hpp"

namespace shoal::sim {

MemoryTransactions::MemoryTransactions(MemoryTopics& topics, LaneOracle& oracle, Chance& chance)
    : topics_(topics), oracle_(oracle), chance_(chance) {
  for (const char* type : lane_types) {
    for (std::uint32_t shard = 0; shard < lane_shards; ++shard) marks_[{foreign_group, type, shard}] = 20;
  }
}

MemoryTransactions::Producer MemoryTransactions::init(const std::string& id) {
  Open& open = producers_[id];
  open = {open.epoch + 1};
  return {id, open.epoch};
}

MemoryTransactions::Open* MemoryTransactions::find(const Producer& producer) {
  Open& open = producers_.at(producer.id);
  return open.epoch == producer.epoch ? &open : nullptr;
}

bool MemoryTransactions::send(const Producer& producer, SunkRecord record) {
  Open* open = find(producer);
  if (open != nullptr) open->records.push_back(std::move(record));
  return open != nullptr;
}

bool MemoryTransactions::add_mark(const Producer& producer, const MarkKey& key, std::uint64_t mark) {
  Open* open = find(producer);
  if (open != nullptr) open->marks[key] = mark;
  return open != nullptr;
}

bool MemoryTransactions::commit(const Producer& producer) {
  Open* open = find(producer);
  if (open == nullptr) return false;
  consume(std::exchange(open->records, {}));
  for (const auto& [key, mark] : std::exchange(open->marks, {})) {
    marks_[key] = mark;
    committers_[key].insert(producer.id);
  }
  return true;
}

std::optional<std::uint64_t> MemoryTransactions::read_mark(const MarkKey& key) {
  for (const auto& [id, open] : producers_) {
    if (open.marks.contains(key)) return std::nullopt;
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
  if (producers_.empty() || !chance_.once_in(100)) return;
  const auto& [id, open] =
      *std::next(producers_.begin(), static_cast<long>(chance_.below(producers_.size())));
  if (!open.records.empty() || !open.marks.empty()) init(id);
}

// An emit's id is SHARD/SEQUENCE/INDEX. In these runs, a turn that emits does so twice, with one value.
void MemoryTransactions::consume(const std::vector<SunkRecord>& records) {
  const SunkRecord* first_of_turn = nullptr;
  for (const SunkRecord& record : records) {
    const std::size_t index_at = record.id.rfind('/');
    const std::size_t sequence_at = record.id.rfind('/', index_at - 1);
    const std::pair position(std::stoul(record.id.substr(sequence_at + 1)),
                             std::stoul(record.id.substr(index_at + 1)));
    if (position <= std::exchange(consumed_[record.id.substr(0, sequence_at)], position))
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
