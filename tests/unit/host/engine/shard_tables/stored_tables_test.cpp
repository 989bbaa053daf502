// Goal: eviction to the state store changes nothing that a user of Rows or Reminders can see, and a crash
// loses nothing that the log's tail cannot restore. Method: random operations against a std::map, between the
// steps of the writes to a store in memory.

#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>

#include "host/engine/turns/row_changes.hpp"
#include "tests/unit/host/engine/shard_tables/stored_table.hpp"

namespace shoal::engine::stored_tables_test {
namespace {

class StoredRowsTest : public StoredTable<Rows> {
 protected:
  void put(const std::string& id, const std::string& key, const std::string& value = "value") {
    commit([=](Rows& rows) { rows.put(id, key, value); });
    model_[{id, key}] = value;
  }
  void erase(const std::string& id) {
    commit([=](Rows& rows) { rows.erase(id); });
    std::erase_if(model_, [&](const auto& row) { return row.first.first == id; });
    std::erase_if(unvisited_, [&](const Place& place) { return place.first == id; });
  }
  void expect_seek(const std::string& id, const std::string& key, shoal_seek seek) {
    auto at = seek == SHOAL_SEEK_EQUAL   ? model_.find({id, key})
              : seek == SHOAL_SEEK_AFTER ? model_.upper_bound({id, key})
                                         : model_.lower_bound({id, key});
    if (seek == SHOAL_SEEK_BEFORE) at = at == model_.begin() ? model_.end() : std::prev(at);
    const Row* row = table_->seek(id, key, seek);
    ASSERT_EQ(row != nullptr, at != model_.end() && at->first.first == id) << "seek " << seek;
    if (row == nullptr) return;
    ASSERT_EQ(row->key(), at->first.second);
    ASSERT_EQ(row->value(), at->second);
  }
  // A third of the turns fail.
  void run_turn(const std::string& id) {
    const auto before = model_;
    RowChanges changes;
    changes.begin(*table_, SIZE_MAX);
    for (std::size_t left = below(5); left > 0; --left) {
      const std::string key = some_key();
      if (below(3) == 0) {
        changes.put(id, key, model_[{id, key}] = std::to_string(below(200)));
      } else if (below(3) == 0) {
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
      const std::string key(changes[index].key);
      const std::optional<std::string> value(changes[index].value);
      log_.push_back([=](Rows& rows) { value ? void(rows.put(id, key, *value)) : rows.erase(id, key); });
      if (!value) unvisited_.erase({id, key});
    }
    changes.keep();
  }
  void walk_on() {
    if (!table_->is_walking()) {
      table_->begin_walk();
      visited_.clear();
      unvisited_.clear();
      for (const auto& [place, value] : model_) unvisited_.insert(place);
    }
    table_->walk(below(2'000), [this](const RowView& row) {
      const Place place{row.entity, row.key};
      ASSERT_TRUE(model_.contains(place) && model_[place] == row.value);
      ASSERT_TRUE(visited_.insert(place).second);
      unvisited_.erase(place);
    });
    ASSERT_TRUE(table_->is_walking() || unvisited_.empty());
  }
  void expect_entities() {
    std::multiset<std::string> expected;
    std::multiset<std::string> listed;
    for (const auto& [place, value] : model_) {
      if (!expected.contains(place.first)) expected.insert(place.first);
    }
    table_->for_each_entity(0, [&](std::uint64_t, std::string_view id) { return listed.emplace(id), true; });
    ASSERT_EQ(listed, expected);
  }
  void expect_all_stored() {
    evict_all();
    std::map<std::string, std::string> expected;
    std::map<std::string, std::size_t> collections;
    for (const auto& [place, value] : model_) {
      const auto& [id, key] = place;
      expected[stored_key(RowTable::rows, id, key)] = value;
      if (key.find('\0') != std::string::npos) ++collections[key.substr(0, key.find('\0'))];
    }
    ASSERT_TRUE(states_.rows({}) == expected);
    ASSERT_EQ(table_->size(), model_.size());
    ASSERT_EQ(write_back().stored().total(), model_.size());
    for (const auto& [name, count] : table_->collections()) ASSERT_EQ(count, collections[name]);
  }

  std::map<Place, std::string> model_;
  std::set<Place> visited_;
  std::set<Place> unvisited_;  // the rows that have existed since the walk began
};

TEST_F(StoredRowsTest, RandomOperationsAreAsInAMap) {
  for (int round = 0; round < 10'000 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    const std::string id = some_id();
    run_turn(id);
    if (below(60) == 0) erase(id);
    for (std::size_t left = below(300) == 0 ? 100 : 0; left > 0; --left) put(id, "k" + std::to_string(left));
    if (below(4) == 0) walk_on();
    if (below(30) == 0) expect_entities();
    if (below(500) == 0) expect_all_stored();
    disturb();
    ASSERT_FALSE(reader_.has_failed());
  }
}

TEST_F(StoredRowsTest, ALargeEntityIsDeletedInStepsAndKeptApartFromItsSuccessor) {
  for (int key = 0; key < 10'000; ++key) put("a", std::to_string(key));
  evict_all();
  erase("a");
  for (const char* key : {"0", "5000", "9999"}) put("a", key, "successor");
  begin_flush();
  int writes = 0;
  for (; flushed_; writes += write_ ? 0 : 1) {
    for (const char* key : {"", "0", "5000", "9998"}) expect_seek("a", key, SHOAL_SEEK_AFTER);
    step(1);
  }
  EXPECT_GT(writes, 2);
  restart();
  expect_all_stored();
}

TEST_F(StoredRowsTest, AHotQueueReadsNothingAndItsShortLivedRowsAreNotWritten) {
  put("cold", "key");
  evict_all();
  const auto key_at = [](int number) { return std::to_string(10'000 + number); };
  EXPECT_FALSE(table_->has("queue"));
  const std::uint64_t reads = states_.row_reads;
  table_->put("queue", key_at(0), "");
  for (int number = 1; number < 300; ++number) {
    table_->seek("queue", "\xff", SHOAL_SEEK_BEFORE);
    table_->put("queue", key_at(number), "");
    ASSERT_EQ(table_->seek("queue", "", SHOAL_SEEK_AT_OR_AFTER)->key(), key_at(number - 1));
    table_->erase("queue", key_at(number - 1));
    step(1);
  }
  EXPECT_EQ(states_.row_reads, reads);
  EXPECT_EQ(states_.rows({}).size(), 1U);
}

TEST_F(StoredRowsTest, AFailedReadIsStickyAndDropsTheShard) {
  put("a", "key");
  evict_all();
  table_->begin_walk();
  states_.fails_row_reads = true;
  table_->find("a", "key");
  EXPECT_TRUE(table_->has_failed());
  queue_.work();
  EXPECT_EQ(states_.dropped, 1U);
  table_->walk(1'000, [](const RowView&) {});
  EXPECT_TRUE(table_->is_walking()) << "no checkpoint may end";
}

TEST_F(StoredRowsTest, AWalkNoticesThatTheStoreHasLostARow) {
  for (const char* key : {"1", "2"}) put("a", key);
  evict_all();
  const journal::RowWrite loss{stored_key(RowTable::rows, "a", "1")};
  ASSERT_TRUE(states_.write({}, {.rows = {&loss, 1}}, {}));
  table_->begin_walk();
  table_->walk(1'000, [](const RowView&) {});
  EXPECT_TRUE(table_->has_failed() && table_->is_walking());
}

class StoredRemindersTest : public StoredTable<Reminders> {
 protected:
  void set(const std::string& id, const std::string& name, std::int64_t due_ms) {
    commit([=](Reminders& reminders) { reminders.apply(id, {name, due_ms, std::to_string(due_ms)}); });
    model_[{id, name}] = due_ms;
    if (due_ms == journal::reminder_cancelled) model_.erase({id, name});
    delayed_.erase({id, name});
  }
  // Both clocks show `now_ms_`, so an alarm is due a millisecond later than a reminder.
  std::optional<Reminders::Due> next_due() {
    table_->set_watermark(now_ms_);
    for (int calls = 0; calls < 10; ++calls) {
      if (auto due = table_->due(now_ms_)) return due;
      table_->free_erased(1'000);
    }
    return std::nullopt;
  }
  std::int64_t earliest_ms(const std::function<bool(const Place&)>& counts) const {
    std::int64_t earliest = INT64_MAX;
    for (const auto& [place, due_ms] : model_)
      earliest = counts(place) ? std::min(earliest, due_ms) : earliest;
    return earliest;
  }
  std::int64_t earliest_undelayed_ms(bool of_alarms) const {
    return earliest_ms(
        [&](const Place& at) { return at.second.empty() == of_alarms && !delayed_.contains(at); });
  }
  // A quarter of the handlers fail.
  void fire() {
    const auto due = next_due();
    if (!due) {
      ASSERT_GT(earliest_undelayed_ms(false), now_ms_);
      ASSERT_GE(earliest_undelayed_ms(true), now_ms_);
      return;
    }
    const Place place{due->entity, due->name};
    ASSERT_TRUE(model_.contains(place));
    ASSERT_EQ(due->content, std::to_string(model_[place]));
    ASSERT_LE(due->due_ms + (due->name.empty() ? 1 : 0), now_ms_);
    ASSERT_TRUE(delayed_.contains(place) || due->due_ms == earliest_undelayed_ms(due->name.empty()));
    if (below(4) != 0) return set(due->entity, due->name, journal::reminder_cancelled);
    table_->postpone(*due, now_ms_ + 30);
    delayed_.insert(place);
  }

  std::map<Place, std::int64_t> model_;
  std::set<Place> delayed_;
  std::int64_t now_ms_ = 1;
};

TEST_F(StoredRemindersTest, EachFiresOnceAndInOrderAndAlarmsHoldTheWatermark) {
  for (int round = 0; round < 6'000 && !HasFailure(); ++round, ++now_ms_) {
    SCOPED_TRACE(round);
    const std::string id = below(2) == 0 ? some_id() : std::to_string(below(20));
    const auto some_time = [this] { return now_ms_ + static_cast<std::int64_t>(below(200)); };
    if (below(2) == 0) set(id, some_key(), below(5) == 0 ? journal::reminder_cancelled : some_time());
    for (std::size_t left = below(400) == 0 ? 100 : 0; left > 0; --left)
      set("a", std::to_string(left), some_time());
    if (below(30) == 0) {
      commit([id](Reminders& reminders) { reminders.erase(id); });
      std::erase_if(model_, [&id](const auto& reminder) { return reminder.first.first == id; });
    }
    if (round % 400 > 150) fire();
    if (disturb()) delayed_.clear();
    ASSERT_LE(table_->earliest_alarm().value_or(Reminders::Alarm{"", INT64_MAX}).time_ms,
              earliest_ms([](const Place& place) { return place.second.empty(); }));
  }
  for (int round = 0; !model_.empty() && !HasFailure(); ++round, now_ms_ += 10) {
    ASSERT_LT(round, 2'000) << "a delayed reminder is lost";
    fire();
    step(1);
  }
  evict_all();
  EXPECT_TRUE(states_.rows({}).empty()) << "the index has no obsolete entries either";
  EXPECT_EQ(table_->size(), 0U);
  now_ms_ += 1'000;
  EXPECT_FALSE(next_due() || table_->earliest_alarm());
}

TEST_F(StoredRemindersTest, OneThatIsChangedBackWithinALogRecordKeepsItsIndexEntry) {
  set("a", "tea", 100);
  begin_flush();
  while (flushed_) step(0);
  table_->apply("a", {"tea", 50, "50"});
  set("a", "tea", 100);
  for (int phase = 0; phase < 3; ++phase) step(0);
  restart();
  evict_all();
  now_ms_ = 100;
  EXPECT_TRUE(next_due());
}

TEST_F(StoredRemindersTest, NothingIsReadUntilAnEvictedOneIsDue) {
  set("a", "tea", 100);
  set("a", "", 200);
  evict_all();
  for (; now_ms_ < 100; ++now_ms_) EXPECT_FALSE(next_due());
  EXPECT_EQ(states_.row_reads, 0U);
  EXPECT_EQ(next_due().value().name, "tea");
  EXPECT_EQ(table_->earliest_alarm().value().entity, "a");
}

TEST_F(StoredRemindersTest, AFailedReadDoesNotReleaseTheWatermark) {
  set("a", "", 20);
  evict_all();
  states_.fails_row_reads = true;
  now_ms_ = 100;
  EXPECT_FALSE(next_due());
  EXPECT_EQ(table_->earliest_alarm().value().time_ms, 20);
}

}  // namespace
}  // namespace shoal::engine::stored_tables_test
