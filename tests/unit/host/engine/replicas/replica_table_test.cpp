// Goal: every version of a table stays what it was, and comparing versions finds exactly the differences.
// Method: random updates, beside a std::map for each version.
#include "host/engine/replicas/replica_table.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>

namespace shoal::engine {
namespace {

using TableModel = std::map<std::string, std::string>;

ReplicaTable::Update update_of(const std::string& id, const std::string& json) {
  return {std::make_shared<const ReplicaEntry>(id, json, ShardId{}), json.empty()};
}

void expect_same_entities(const ReplicaTable& table, const TableModel& model) {
  std::size_t bytes = 0;
  for (const auto& [id, json] : model) {
    const ReplicaEntry* entry = table.find(id);
    ASSERT_NE(entry, nullptr) << id;
    EXPECT_EQ(entry->json, json);
    bytes += id.size() + json.size();
  }
  EXPECT_EQ(table.size(), model.size());
  EXPECT_EQ(table.bytes(), bytes);
}

TEST(ReplicaTable, VersionsAreImmutableAndComparable) {
  std::mt19937 random(1);
  ReplicaTable table;
  TableModel model;
  for (unsigned round = 0; round < 60; ++round) {
    const ReplicaTable former = table;
    const TableModel former_model = model;
    std::map<std::string, std::string> changes;
    for (auto count = random() % (round % 5 == 0 ? 1'500 : 20); count > 0; --count) {
      const bool erases = random() % 60 < round;  // the table first grows, and then shrinks
      changes[std::to_string(random() % 2'000)] = erases ? "" : std::to_string(random() % 3);
    }
    std::vector<ReplicaTable::Update> updates;
    std::multiset<std::string> differences;
    for (const auto& [id, json] : changes) {
      updates.push_back(update_of(id, json));
      if (model[id] != json) differences.insert(id);
      model[id] = json;
      if (json.empty()) model.erase(id);
    }
    table = table.with(std::move(updates));
    expect_same_entities(table, model);
    expect_same_entities(former, former_model);
    std::multiset<std::string> visited;
    table.for_each_change(former, [&](const SharedEntry& entry) { visited.insert(entry->id); });
    ASSERT_EQ(visited, differences) << "round " << round;
    EXPECT_EQ(table.is_same_version(former), differences.empty());
  }
}

TEST(ReplicaTable, TheLastUpdateWinsAndAnEmptyTableHasNoNodes) {
  std::vector<ReplicaTable::Update> puts;
  std::vector<ReplicaTable::Update> erasures;
  for (int id = 0; id < 500; ++id) {
    for (const char* json : {"1", "", "2"}) puts.push_back(update_of(std::to_string(id), json));
    erasures.push_back(update_of(std::to_string(id), ""));
  }
  const ReplicaTable table = ReplicaTable().with(puts);
  EXPECT_EQ(table.size(), 500U);
  EXPECT_EQ(table.find("7")->json, "2");
  EXPECT_EQ(table.find("500"), nullptr);
  EXPECT_TRUE(table.with(erasures).is_same_version({}));
}

}  // namespace
}  // namespace shoal::engine
