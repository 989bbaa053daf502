// Goal: an expired row never returns, a live one never disappears, and the sweep leaves only live ones.
// Method: random turns, resets, evictions and crashes against a std::map.

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "host/engine/turns/row_changes.hpp"
#include "tests/unit/host/engine/shard_tables/stored_table.hpp"

namespace shoal::engine::stored_tables_test {
namespace {

// The model keeps the rows that have not expired. Like a real log, this one repeats the horizon at each
// flush.
class ExpiringRowsTest : public StoredTable<Rows> {
 protected:
  using Model = std::map<Place, std::pair<std::string, RowExpiry>>;

  void advance(RowExpiry horizon) {
    commit([horizon](Rows& rows) { rows.set_horizon(horizon); });
    horizon_ = horizon;
    std::erase_if(model_, [&](const auto& row) { return row.second.second < horizon; });
  }
  RowExpiry some_expiry() {
    return {horizon_.resets, horizon_.time_ms - 5 + static_cast<std::int64_t>(below(60))};
  }
  void expect_seek(const std::string& id, const std::string& key, shoal_seek seek) {
    const RowExpiry time = some_expiry();
    const Model::value_type* expected = nullptr;
    for (const auto& row : model_) {
      const auto order = row.first.second <=> key;
      const std::array matches{order == 0, order >= 0, order > 0, order < 0};
      if (row.first.first != id || row.second.second < time || !matches.at(seek)) continue;
      if (expected == nullptr || seek == SHOAL_SEEK_BEFORE) expected = &row;
    }
    const Row* row = table_->seek(id, key, seek, time.time_ms);
    ASSERT_EQ(row != nullptr, expected != nullptr);
    if (row == nullptr) return;
    ASSERT_EQ(row->key(), expected->first.second);
    ASSERT_TRUE(row->value() == expected->second.first && row->expiry() == expected->second.second);
  }
  // A third of the turns fail. Some values look like those of expiring rows in the store.
  void run_turn(const std::string& id) {
    const Model before = model_;
    RowChanges changes;
    changes.begin(*table_, SIZE_MAX);
    for (std::size_t left = below(6); left > 0; --left) {
      const std::string key = some_key();
      if (below(2) == 0) {
        const RowExpiry expiry = below(8) == 0 ? RowExpiry{} : some_expiry();
        const std::string value =
            below(4) == 0 ? std::string(row_expiry_tag) + std::string(below(20), 'x') : "v";
        changes.put(id, key, value, expiry);
        model_[{id, key}] = {value, expiry};
        if (expiry < horizon_) model_.erase({id, key});
      } else if (below(4) == 0) {
        ASSERT_EQ(changes.erase(id, key) == SHOAL_STATUS_OK, model_.erase({id, key}) == 1);
      } else {
        expect_seek(id, key, static_cast<shoal_seek>(below(4)));
      }
    }
    if (below(3) == 0) {
      model_ = before;
      return changes.undo();
    }
    for (std::size_t index = 0; index < changes.size(); ++index) {
      log_.push_back([id, key = std::string(changes[index].key),
                      value = std::optional<std::string>(changes[index].value),
                      expiry = changes[index].expiry](Rows& rows) {
        value ? void(rows.put(id, key, *value, expiry)) : rows.erase(id, key);
        rows.sweep(20);
      });
    }
    changes.keep();
  }
  // The sweep runs between the steps, and must not make the walk suspect a loss.
  void expect_walk() {
    Model visited;
    for (table_->begin_walk(); table_->is_walking() && !reader_.has_failed(); table_->sweep(20)) {
      table_->walk(500, [&](const RowView& row) {
        visited[Place{row.entity, row.key}] = {std::string(row.value), row.expiry};
      });
    }
    ASSERT_TRUE(visited == model_);
  }
  void expect_only_live_rows() {
    for (int steps = 0; steps < 3; ++steps) table_->sweep(1'000);
    ASSERT_EQ(table_->size(), model_.size());
    evict_all();
    ASSERT_EQ(states_.rows({}).size(), model_.size());
    ASSERT_EQ(write_back().stored().total(), model_.size());
  }

  Model model_;
  RowExpiry horizon_{0, 10};
};

TEST_F(ExpiringRowsTest, NoneReturnsOrLeavesEarlyAndTheSweepFindsAll) {
  for (int round = 0; round < 8'000 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    advance(below(300) == 0 ? RowExpiry{horizon_.resets + 1, 10}
                            : RowExpiry{horizon_.resets, horizon_.time_ms + round % 2});
    run_turn(some_id());
    table_->sweep(below(10));
    table_->take_emptied();
    if (below(50) == 0) expect_walk();
    if (below(100) == 0) expect_only_live_rows();
    disturb();
    ASSERT_FALSE(reader_.has_failed());
  }
}

TEST_F(ExpiringRowsTest, AStreamPaysForItsOwnSweepAndAnIdleTableReadsNothing) {
  constexpr std::int64_t lifetime_ms = 3'000;
  for (std::int64_t time_ms = 0; time_ms < 5 * lifetime_ms; ++time_ms) {
    table_->set_horizon({0, time_ms});
    table_->put(std::to_string(time_ms), "key", "", {0, time_ms + lifetime_ms});
    table_->sweep();
    table_->take_emptied();
    if (time_ms % 50 == 0) step(1);
    ASSERT_LT(table_->size(), 3U * lifetime_ms / 2);
  }
  for (int steps = 0; steps < 10; ++steps) table_->sweep(1'000);
  EXPECT_EQ(table_->size(), lifetime_ms + 1U);
  const std::uint64_t reads = states_.row_reads;
  table_->sweep(1'000);
  EXPECT_EQ(states_.row_reads, reads);
}

}  // namespace
}  // namespace shoal::engine::stored_tables_test
