#include "tests/sim/lanes/machine_states.hpp"

#include <algorithm>

#include "host/engine/shard_tables/row_keys.hpp"
#include "journal/store/store_queue.hpp"

namespace shoal::sim {

namespace {

constexpr std::uint64_t row_read_rarity = 16;
constexpr std::ptrdiff_t single_deletions_max = 64;

Error failed_to(const char* what) {
  return error(ErrorCode::refused, std::string("the store cannot ") + what);
}

std::pair<std::uint32_t, std::string> state_key(std::string_view entity) {
  return {journal::tag_of(entity), std::string(entity)};
}

bool is_in(engine::RowTable table, std::string_view key) { return key.front() == static_cast<char>(table); }

}  // namespace

class MachineStates::Queue final : public journal::StoreQueue {
 public:
  explicit Queue(MachineStates& store) : StoreQueue(store, [] {}), owner_(store) {
    owner_.queues_.push_back(this);
  }
  ~Queue() override { std::erase(owner_.queues_, this); }
  using StoreQueue::has_commands;

 private:
  MachineStates& owner_;
};

// No write happens during a walk, because each of its users ends it within one call.
class MachineStates::Walk final : public journal::StoreWalk {
 public:
  Walk(const States& states, std::uint32_t tag) : next_(states.lower_bound({tag, ""})), end_(states.end()) {}
  Result<std::optional<journal::ReadState>> next() override {
    return next_ == end_ ? std::nullopt : std::optional(next_++->second);
  }

 private:
  States::const_iterator next_;
  States::const_iterator end_;
};

std::unique_ptr<journal::LaneStore> MachineStates::connect() { return std::make_unique<Queue>(*this); }

bool MachineStates::work() {
  if (late_steps_ > 0) --late_steps_;
  bool has_work = false;
  for (Queue* queue : queues_) {
    if (queue->has_commands() && late_steps_ == 0 && chance_.once_in(30)) late_steps_ = chance_.below(30);
    has_work |= (late_steps_ > 0 ? queue->work_beside_write() : queue->work()) || queue->has_commands();
  }
  return has_work;
}

void MachineStates::power_failure() {
  const std::size_t kept = chance_.below(writes_.size() + 1);
  if (has(LaneBug::marks_before_rows)) {
    for (std::size_t at = kept; at < writes_.size(); ++at) writes_[at].rows.clear();
  } else {
    writes_.resize(kept);
  }
  shards_.clear();
  for (const Write& write : writes_) apply(write);
}

void MachineStates::apply(const Write& write) {
  Shard& shard = shards_[write.shard];
  shard.mark = write.mark;
  if (!write.mark && !has(LaneBug::trusts_old_store)) shard.states.clear();
  for (const journal::ReadState& state : write.states) {
    if (state.revision > 0) {
      shard.states.insert_or_assign(state_key(state.entity), state);
    } else if (!has(LaneBug::keeps_erased_states)) {
      shard.states.erase(state_key(state.entity));
    }
  }
  if (!write.mark || write.drops_rows) shard.rows.clear();
  apply_rows(write, shard);
}

void MachineStates::apply_rows(const Write& write, Shard& shard) const {
  using engine::RowTable;
  const auto is_deletion = [](const journal::RowWrite& row) { return !row.value; };
  const bool keeps_rows = has(LaneBug::keeps_deleted_rows) ||
                          (has(LaneBug::keeps_erased_entity_rows) &&
                           std::ranges::count_if(write.rows, is_deletion) > single_deletions_max);
  for (const journal::RowWrite& row : write.rows) {
    if (!row.value) {
      if (!(is_in(RowTable::rows, row.key) ? keeps_rows : has(LaneBug::keeps_fired_alarms)))
        shard.rows.erase(row.key);
    } else if (has(LaneBug::loses_rewritten_rows) && is_in(RowTable::rows, row.key)) {
      shard.rows.try_emplace(row.key, *row.value);
    } else if (!has(LaneBug::hides_stored_alarms) || !is_in(RowTable::alarm_times, row.key)) {
      shard.rows.insert_or_assign(row.key, *row.value);
    }
  }
  if (!has(LaneBug::deletes_after_puts)) return;
  for (const journal::RowWrite& row : write.rows) {
    if (!row.value) shard.rows.erase(row.key);
  }
}

Result<std::optional<journal::StoreMark>> MachineStates::mark(journal::LogShard shard) {
  return shards_[shard].mark;
}

Result<void> MachineStates::write(journal::LogShard shard, const journal::StoreBatch& batch,
                                  const journal::StoreMark& mark) {
  if (options_.fails(1))
    return chance_.once_in(2) ? failed_to("write") : error(ErrorCode::failed, "no space");
  Write write{shard, mark, {}, {batch.rows.begin(), batch.rows.end()}, batch.drops_rows};
  for (const journal::StoredState& state : batch.states) write.states.push_back(journal::copy_of(state));
  apply(write);
  writes_.push_back(std::move(write));
  return success();
}

Result<std::vector<std::optional<journal::ReadState>>> MachineStates::read(
    journal::LogShard shard, std::span<const std::string_view> entities) {
  if (options_.fails(1)) return failed_to("read");
  const States& stored = shards_[shard].states;
  std::vector<std::optional<journal::ReadState>> states;
  for (const std::string_view entity : entities) {
    const auto found = stored.find(state_key(entity));
    states.push_back(found == stored.end() ? std::nullopt : std::optional(found->second));
  }
  return states;
}

bool MachineStates::may_have(journal::LogShard shard, std::string_view entity) {
  return shards_[shard].states.contains(state_key(entity)) || chance_.once_in(4);
}

// Only lanes read rows. The store's thread runs meanwhile, so a write may land in the middle of a turn.
bool MachineStates::fails_to_read_rows() {
  if (chance_.once_in(8)) work();
  return options_.fails(row_read_rarity);
}

const std::string* MachineStates::find_row(journal::LogShard shard, std::string_view key) {
  const auto& rows = shards_[shard].rows;
  const auto found = rows.find(key);
  return found == rows.end() ? nullptr : &found->second;
}

Result<std::optional<std::string>> MachineStates::read_row(journal::LogShard shard, std::string_view key) {
  const bool fails = fails_to_read_rows();
  if (fails && !has(LaneBug::hides_failed_reads)) return failed_to("read a row");
  const std::string* value = fails ? nullptr : find_row(shard, key);
  if (value == nullptr) return std::optional<std::string>();
  ++row_hits_;
  return std::optional(*value);
}

Result<journal::ScannedRows> MachineStates::scan_rows(journal::LogShard shard, const journal::RowScan& scan) {
  const bool fails = fails_to_read_rows();
  if (fails && !has(LaneBug::hides_failed_reads)) return failed_to("scan rows");
  journal::ScannedRows found;
  if (fails || has(LaneBug::evicts_without_holes) || scan.from >= scan.to) return found;
  const auto& rows = shards_[shard].rows;
  auto first = rows.lower_bound(scan.from);
  auto end = rows.lower_bound(scan.to);
  for (std::size_t bytes = 0; first != end && found.is_end;) {
    const auto& [key, value] = scan.is_descending ? *--end : *first++;
    found.rows.push_back({key, value});
    bytes += key.size() + value.size();
    found.is_end = found.rows.size() < scan.count_max && bytes < scan.bytes_max;
  }
  if (has(LaneBug::closes_holes_early)) found.is_end = true;
  if (!found.rows.empty()) ++row_hits_;
  return found;
}

std::unique_ptr<journal::StoreWalk> MachineStates::walk_from(journal::LogShard shard, std::uint32_t tag) {
  return std::make_unique<Walk>(shards_[shard].states, tag);
}

Result<void> MachineStates::drop(journal::LogShard shard) {
  apply(writes_.emplace_back(Write{shard}));
  return success();
}

}  // namespace shoal::sim
