// Goal: a checkpoint that is written while entities change and are erased restores every entity's time, and a
// sweep misses no entity. Method: random log records, against a std::map.
#include "host/engine/shard_tables/last_changes.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>
#include <string>

namespace shoal::engine {
namespace {

using TimesById = std::map<std::string, std::int64_t>;

TimesById walked_times(LastChanges& changes) {
  TimesById times;
  changes.begin_walk();
  for (const journal::ChangeTime& time : changes.walk(SIZE_MAX)) times.emplace(time.entity, time.changed_ms);
  return times;
}

void log_change(LastChanges& changes, std::string_view id, std::int64_t now_ms) {
  const journal::StoredState state{id, 1, 1, {}};
  journal::States record{{&state, 1}, {}};
  record.effects.now_ms = now_ms;
  changes.apply(record);
}

void log_erasure(LastChanges& changes, std::string_view id) {
  journal::States record;
  record.effects.erased = {&id, 1};
  changes.apply(record);
}

TEST(LastChangesLedger, ACheckpointAndTheRecordsDuringItRestoreAllTimes) {
  for (unsigned seed = 0; seed < 20; ++seed) {
    std::mt19937 random(seed);
    LastChanges owner(LastChanges::Starts::ignored);
    LastChanges successor(LastChanges::Starts::ignored);
    TimesById model;
    std::int64_t now_ms = 0;
    for (int id = 0; id < 200; ++id)
      log_change(owner, std::to_string(id), model[std::to_string(id)] = ++now_ms);
    for (owner.begin_walk(); owner.is_walking();) {
      const std::string id = std::to_string(random() % 250);
      if (random() % 3 == 0) {
        model[id] = ++now_ms;
        for (LastChanges* changes : {&owner, &successor}) log_change(*changes, id, now_ms);
      } else {
        model.erase(id);
        for (LastChanges* changes : {&owner, &successor}) log_erasure(*changes, id);
      }
      const std::vector<journal::ChangeTime> part = owner.walk(1);
      successor.apply(journal::ChangeTimes{part});
    }
    ASSERT_EQ(walked_times(successor), model) << "seed " << seed;
    ASSERT_EQ(walked_times(owner), model) << "seed " << seed;
  }
}

TEST(LastChangesLedger, ASweepVisitsEachOldEntityWhileOthersAreErased) {
  LastChanges changes(LastChanges::Starts::ignored);
  for (int id = 0; id < 1'000; ++id) log_change(changes, std::to_string(id), 1 + id % 2);
  std::set<std::string> visited;
  for (int step = 0; step < 100; ++step) {
    std::vector<std::string> old;
    changes.sweep(2, 10, [&](std::string_view id) { return !old.emplace_back(id).empty(); });
    for (const std::string& id : old) log_erasure(changes, id);
    visited.insert(old.begin(), old.end());
  }
  EXPECT_EQ(visited.size(), 500U);
  EXPECT_EQ(changes.size(), 500U);
  EXPECT_LT(changes.bytes(), 500U * 100);
}

TEST(LastChangesLedger, RemindersAreChangesButOutputsAndSnapshotsAreNot) {
  LastChanges changes(LastChanges::Starts::ignored);
  changes.set_time(9);
  log_change(changes, "stored", 1);
  const journal::Reminder reminder{"reminded", "name", 100, {}};
  journal::TurnRecord turn{"stored", 1, 1, {}, {}};
  turn.effects.now_ms = 2;
  changes.apply(turn);
  turn.entity = reminder.entity;
  turn.effects.reminders = {&reminder, 1};
  changes.apply(turn);
  const journal::Reminder key{"erased", "key", journal::request_key, {}};
  turn.effects.reminders = {&key, 1};
  changes.apply(turn);
  changes.apply(journal::CheckpointPart{{}, {}, {&key, 1}});
  for (const char* id : {"stored", "undated"}) changes.apply(journal::Snapshot{{id, 1, 1, {}}, {}});
  EXPECT_EQ(walked_times(changes), (TimesById{{"reminded", 2}, {"stored", 1}, {"undated", 9}}));
}

}  // namespace
}  // namespace shoal::engine
