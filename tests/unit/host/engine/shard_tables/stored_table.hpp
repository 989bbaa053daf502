#pragma once
// A fixture for the tables that are evicted to the state store.

#include <gtest/gtest.h>

#include <functional>
#include <optional>
#include <random>
#include <string>
#include <type_traits>
#include <vector>

#include "host/engine/shard_tables/reminders.hpp"
#include "journal/store/store_queue.hpp"
#include "tests/unit/host/engine/memory_states.hpp"

namespace shoal::engine::stored_tables_test {

using Place = std::pair<std::string, std::string>;  // an id and a key

// A table with a store, and with a log that begins at the last complete flush.
template <class Table>
class StoredTable : public testing::Test {
 protected:
  static constexpr bool is_rows = std::is_same_v<Table, Rows>;
  using Change = std::function<void(Table&)>;

  StoredTable() { restart(); }

  std::size_t below(std::size_t end) { return random_() % end; }
  RowWriteBack& write_back() { return table_->write_back(); }
  void commit(const Change& change) { log_.emplace_back(change)(*table_); }

  // Collects a write, executes it, or confirms it.
  void step(double share) {
    if (!write_) {
      write_back().collect(share, write_.emplace().rows);
      write_back().stored().save(is_rows ? RowTable::rows : RowTable::reminders, write_->mark.row_counts);
    } else if (write_->number == 0) {
      write_->number = 1;
      queue_.write(*write_);
      queue_.work();
    } else {
      write_.reset();
      write_back().written();
      table_->free_erased(50);
      if (flushed_ && !write_back().is_flushing()) tail_ = *std::exchange(flushed_, std::nullopt);
    }
  }
  void begin_flush() {
    write_back().begin_flush();
    flushed_ = log_.size();
  }
  void evict_all() {
    for (int steps = 0; write_ || write_back().has_work() || table_->bytes() > 0; ++steps) {
      ASSERT_LT(steps, 1'000);
      step(1);
    }
  }
  void restart() {
    write_.reset();
    flushed_.reset();
    reader_.open(queue_, {}, watch_);
    const auto counts = states_.mark({}).value().value_or(journal::StoreMark{}).row_counts;
    if constexpr (is_rows) {
      table_.emplace(Rows::Options{nullptr, &reader_}).resume(counts);
    } else {
      table_.emplace(nullptr, &reader_).resume_stored(counts);
    }
    for (std::size_t at = tail_; at < log_.size(); ++at) {
      log_[at](*table_);
      if (below(4) == 0) step(1);
    }
  }
  // Returns whether the host has crashed.
  bool disturb() {
    if (below(2) == 0) step(static_cast<double>(below(5)) / 4);
    if (below(40) == 0 && !flushed_) begin_flush();
    const bool crashes = below(150) == 0;
    if (crashes) restart();
    return crashes;
  }
  // The last two ids have the same hash (see rows_test.cpp).
  std::string some_id() {
    const auto colliding = [](char last) {
      return "\xb8\xfe\x6c\x39\x23\xa4\x4b\xbe" + std::string(8, last) + std::string(16, 'x');
    };
    return std::vector<std::string>{"a", {"a\0", 2}, "\xff\xff", colliding('1'), colliding('\xff')}[below(5)];
  }
  std::string some_key() {
    std::string key;
    for (std::size_t left = below(4); left > 0; --left) key += "\0\1k\xff"[below(4)];
    return key;
  }

  std::mt19937 random_{20270103};
  MemoryStates states_;
  journal::StoreQueue queue_{states_, [] {}};
  TurnWatch watch_;
  StoreReader reader_;
  std::optional<Table> table_;
  std::optional<journal::StoreWrite> write_;
  std::vector<Change> log_;
  std::size_t tail_ = 0;                // the first change that a restart replays
  std::optional<std::size_t> flushed_;  // the same after the flush that is under way
};

}  // namespace shoal::engine::stored_tables_test
