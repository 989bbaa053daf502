#pragma once
// A state store in memory, which outlives the lane that fills it. What goes wrong with it is the test's to
// say.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "journal/state_store.hpp"
#include "tests/store_order.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {

// Any thread.
class MemoryStates final : public journal::StateStore {
 public:
  std::atomic<bool> fails_writes{false};
  std::atomic<bool> is_damaged{false};    // whatever is read; until it is dropped
  std::atomic<bool> stalls_walks{false};  // a walk repeats its first state, while reads and writes proceed
  std::atomic<bool> has_stalled{false};
  std::atomic<bool> fails_row_reads{false};  // until a shard is dropped
  std::atomic<std::uint64_t> reads{0};       // of entities
  std::atomic<std::uint64_t> row_reads{0};   // calls
  std::atomic<std::uint64_t> written{0};     // states
  std::atomic<std::uint64_t> dropped{0};     // shards, with something in them
  std::atomic<std::uint64_t> refused{0};     // writes

  Result<std::optional<journal::StoreMark>> mark(journal::LogShard shard) override {
    const std::lock_guard lock(mutex_);
    const auto found = shards_.find(shard);
    return found == shards_.end() ? std::nullopt : std::optional(found->second.mark);
  }
  Result<void> write(journal::LogShard shard, const journal::StoreBatch& batch,
                     const journal::StoreMark& mark) override {
    if (fails_writes) {
      ++refused;
      return error(ErrorCode::failed, "told to");
    }
    const std::lock_guard lock(mutex_);
    Shard& into = shards_[shard];
    into.mark = mark;
    if (batch.drops_rows) into.rows.clear();
    for (const journal::RowWrite& row : batch.rows) {
      if (row.is_prefix)
        std::erase_if(into.rows, [&](const auto& one) { return one.first.starts_with(row.key); });
      into.rows.erase(row.key);
      if (row.value) into.rows.emplace(row.key, *row.value);
    }
    for (const journal::StoredState& state : batch.states) {
      into.states[std::string(state.entity)] = journal::copy_of(state);
      if (state.revision == 0) into.states.erase(std::string(state.entity));
      ++written;
    }
    return success();
  }
  Result<std::vector<std::optional<journal::ReadState>>> read(
      journal::LogShard shard, std::span<const std::string_view> entities) override {
    reads += entities.size();
    if (is_damaged) return error(ErrorCode::refused, "damaged");
    const std::lock_guard lock(mutex_);
    std::vector<std::optional<journal::ReadState>> states;
    for (const std::string_view entity : entities) states.push_back(find(shard, entity));
    return states;
  }
  // A quarter of all ids are false positives.
  bool may_have(journal::LogShard shard, std::string_view entity) override {
    return journal::tag_of(entity) % 4 == 0 || is_damaged || state(shard, entity);
  }
  Result<std::optional<std::string>> read_row(journal::LogShard shard, std::string_view key) override {
    SHOAL_TRY(found, scan_rows(shard, {std::string(key), std::string(key) + '\0'}));
    return found.rows.empty() ? std::nullopt : std::optional(found.rows.front().value);
  }
  Result<journal::ScannedRows> scan_rows(journal::LogShard shard, const journal::RowScan& scan) override {
    ++row_reads;
    if (is_damaged || fails_row_reads) return error(ErrorCode::refused, "damaged");
    const std::lock_guard lock(mutex_);
    return journal::scan_of(stored_in(shard).rows, scan);
  }
  std::unique_ptr<journal::StoreWalk> walk_from(journal::LogShard shard, std::uint32_t tag) override {
    const std::lock_guard lock(mutex_);
    auto walk = std::make_unique<Walk>();
    const auto& states = stored_in(shard).states;
    const bool stalls = stalls_walks && states.size() > 1;
    walk->states = journal::in_walk_order(states, stalls ? 0 : tag);
    if (stalls) {
      walk->repeated_bytes = stalled_chunk_bytes;
      walk->at = 1;
      has_stalled = true;
    }
    return walk;
  }
  Result<void> drop(journal::LogShard shard) override {
    const std::lock_guard lock(mutex_);
    dropped += shards_.erase(shard);
    is_damaged = fails_row_reads = false;
    return success();
  }
  journal::StoreSize size() override { return {}; }

  // As if it had never been written.
  void lose(journal::LogShard shard, const std::string& entity) {
    const std::lock_guard lock(mutex_);
    shards_[shard].states.erase(entity);
  }
  // Of another journal.
  void forge_mark(journal::LogShard shard) {
    const std::lock_guard lock(mutex_);
    ++shards_[shard].mark.owner.value;
  }
  std::optional<journal::ReadState> state(journal::LogShard shard, std::string_view entity) {
    const std::lock_guard lock(mutex_);
    return find(shard, entity);
  }
  std::map<std::string, std::string> rows(journal::LogShard shard) {
    const std::lock_guard lock(mutex_);
    return stored_in(shard).rows;
  }
  // Waits until the store has a checkpoint of the shard whole that begins at or behind `from`. False: it does
  // not come.
  bool has_checkpoint(journal::LogShard shard, std::uint64_t from = 1) {
    return comes([&] { return stored_in(shard).mark.checkpoint_begin.value >= from; });
  }
  bool has_state(journal::LogShard shard, std::string_view entity) {
    return comes([&] { return find(shard, entity).has_value(); });
  }

 private:
  // No chunk of a scan is larger, so a stalled one ends before the second state.
  static constexpr std::size_t stalled_chunk_bytes = 1024 * 1024;

  struct Shard {
    journal::StoreMark mark{};
    std::map<std::string, journal::ReadState, std::less<>> states;
    std::map<std::string, std::string> rows;
  };
  struct Walk final : journal::StoreWalk {
    std::vector<journal::ReadState> states;
    std::size_t at = 0;
    std::size_t repeated_bytes = 0;  // of the first state
    Result<std::optional<journal::ReadState>> next() override {
      if (repeated_bytes > 0) {
        repeated_bytes -= std::min(repeated_bytes, states[0].entity.size() + states[0].bytes.size());
        return std::optional(states[0]);
      }
      return at == states.size() ? std::nullopt : std::optional(states[at++]);
    }
  };

  // Without making one that is not there.
  const Shard& stored_in(journal::LogShard shard) const {
    static const Shard none;
    const auto found = shards_.find(shard);
    return found == shards_.end() ? none : found->second;
  }
  std::optional<journal::ReadState> find(journal::LogShard shard, std::string_view entity) {
    const auto& states = stored_in(shard).states;
    const auto found = states.find(entity);
    return found == states.end() ? std::nullopt : std::optional(found->second);
  }
  template <class Condition>
  bool comes(Condition&& condition) {
    return comes_true([&] {
      const std::lock_guard lock(mutex_);
      return condition();
    });
  }

  std::mutex mutex_;
  std::map<journal::LogShard, Shard> shards_;
};

}  // namespace shoal::engine
