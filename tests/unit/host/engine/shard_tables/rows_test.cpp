// Goal: Rows is an ordered map for each entity, which is erased at once, freed in steps, and charged to its
// budget. Method: hand-made cases, and random changes by seed against a std::map.

#include "host/engine/shard_tables/rows.hpp"

#include <gtest/gtest.h>

#include <iterator>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace shoal::engine {
namespace {

using RowModel = std::map<std::string, std::string>;

std::string row_text(const Row* row) {
  return row == nullptr ? "none" : std::string(row->key()) + "=" + std::string(row->value());
}

void expect_seeks(Rows& rows, const std::string& entity, const RowModel& model, const std::string& key) {
  const auto text = [&model](auto at) { return at == model.end() ? "none" : at->first + "=" + at->second; };
  const auto lower = model.lower_bound(key);
  EXPECT_EQ(row_text(rows.seek(entity, key, SHOAL_SEEK_EQUAL)), text(model.find(key)));
  EXPECT_EQ(row_text(rows.seek(entity, key, SHOAL_SEEK_AT_OR_AFTER)), text(lower));
  EXPECT_EQ(row_text(rows.seek(entity, key, SHOAL_SEEK_AFTER)), text(model.upper_bound(key)));
  EXPECT_EQ(row_text(rows.seek(entity, key, SHOAL_SEEK_BEFORE)),
            text(lower == model.begin() ? model.end() : std::prev(lower)));
}

using MakeText = std::string (*)(std::mt19937&);

std::string row_id(std::mt19937& random) {
  return std::to_string(random() % 2 == 0 ? random() % 3 : random() % 200);
}

// XXH3 multiplies the second word by the first one's difference from its secret, which is zero here.
std::string colliding_row_id(std::mt19937& random) {
  return "\xb8\xfe\x6c\x39\x23\xa4\x4b\xbe" + std::to_string(10'000'000 + random() % 4) +
         std::string(16, 'x');
}

std::string short_row_key(std::mt19937& random) {
  return {static_cast<char>(random()), static_cast<char>(random() % 16)};
}

// There are more collections than get a number, and keys that differ only beyond their abbreviation, or in
// trailing zeros.
std::string collection_row_key(std::mt19937& random) {
  std::string key(random() % 2 == 0 ? random() % 2 : random() % 30, 'c');
  if (random() % 8 != 0) key += '\0';
  key.append(random() % 2 * 6, 'k');
  for (std::size_t left = random() % 5; left > 0; --left) key += "\0\1k\xFF"[random() % 4];
  return key;
}

void expect_changes_as_in_a_map(int steps, MakeText make_id, MakeText make_key) {
  std::mt19937 random(20261230);
  Rows rows;
  std::map<std::string, RowModel> models;
  for (int step = 0; step < steps && !testing::Test::HasFailure(); ++step) {
    const std::string entity = make_id(random);
    const std::string key = make_key(random);
    RowModel& model = models[entity];
    if (random() % (step < steps * 5 / 8 ? 3'000 : 100) == 0) {
      rows.erase(entity);
      model.clear();
    } else if (random() % 4 == 0) {
      const auto near = model.lower_bound(key);
      rows.erase(entity, near == model.end() ? key : near->first);
      if (near != model.end()) model.erase(near);
    } else {
      model[key] = std::string(random() % 3, static_cast<char>('a' + random() % 26));
      rows.put(entity, key, model[key]);
    }
    expect_seeks(rows, entity, model, key);
    if (step % 5'000 != 0) continue;
    std::map<std::string, RowModel> walked;
    for (rows.begin_walk(); rows.is_walking();) {
      rows.walk(2'000, [&walked](const RowView& row) {
        EXPECT_TRUE(walked[std::string(row.entity)].emplace(row.key, row.value).second);
      });
    }
    std::erase_if(models, [](const auto& each) { return each.second.empty(); });
    EXPECT_TRUE(walked == models) << "step " << step;
  }
}

// The tree grows to three levels, and shrinks again.
TEST(RowsTest, RandomChangesAreAsInAMap) { expect_changes_as_in_a_map(40'000, row_id, short_row_key); }

TEST(RowsTest, KeysOfCollectionsKeepTheirOrder) {
  expect_changes_as_in_a_map(16'000, row_id, collection_row_key);
}

TEST(RowsTest, IdsWithTheSameHashKeepTheirRowsApart) {
  expect_changes_as_in_a_map(8'000, colliding_row_id, collection_row_key);
}

TEST(RowsTest, AnIdWithoutRowsDoesNotSeeThoseOfAnotherWithItsHash) {
  std::mt19937 random(1);
  const std::string present = colliding_row_id(random);
  std::string absent = present;
  absent[8] = '?';
  Rows rows;
  rows.put(present, "b", "value");
  for (const char* key : {"a", "b", "c"}) expect_seeks(rows, absent, {}, key);
  rows.erase(absent, "b");
  rows.erase(absent);
  rows.put(absent, "a", "other");
  expect_seeks(rows, present, {{"b", "value"}}, "b");
  std::vector<std::uint64_t> hashes;
  rows.for_each_entity(
      0, [&hashes](std::uint64_t hash, std::string_view) { return hashes.push_back(hash), true; });
  ASSERT_EQ(hashes.size(), 2U);
  EXPECT_EQ(hashes.front(), hashes.back());
}

TEST(RowsTest, ALargeEntityIsErasedAtOnceAndFreedInSteps) {
  Rows rows;
  for (const char* entity : {"a", "b", "c"}) {
    for (int key = 0; key < 5'000; ++key) rows.put(entity, std::to_string(key), "old");
  }
  for (const char* entity : {"b", "a"}) {
    rows.erase(entity);
    EXPECT_FALSE(rows.has(entity));
    rows.put(entity, "7", "new");
  }
  EXPECT_GT(rows.size(), 14'000U);
  while (rows.has_erased()) rows.free_erased(100);
  EXPECT_EQ(rows.size(), 5'002U);
  EXPECT_EQ(row_text(rows.seek("b", "", SHOAL_SEEK_AT_OR_AFTER)), "7=new");
  EXPECT_FALSE(rows.drop_some());
}

TEST(RowsTest, AValueMayBePutFromItself) {
  Rows rows;
  const Row& row = rows.put("a", "key", "value");
  EXPECT_EQ(row_text(&rows.put(row.entity(), row.key(), row.value().substr(1))), "key=alue");
}

TEST(RowsTest, ShardsShareABudgetAndGiveAllOfItBack) {
  RowBudget budget(100'000);
  Rows first(Rows::Options{&budget});
  first.put("a", "key", std::string(60'000, 'x'));
  EXPECT_FALSE(budget.is_full());
  {
    Rows second(Rows::Options{&budget});
    second.put("b", "key", std::string(60'000, 'x'));
    EXPECT_TRUE(budget.is_full());
  }
  EXPECT_FALSE(budget.is_full());
  first.erase("a");
  EXPECT_EQ(budget.bytes_used, 0U);
}

}  // namespace
}  // namespace shoal::engine
