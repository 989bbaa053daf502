// Goal: the table finds what it holds through all splits and resizes, and never grows in one large step.
// Method: random steps beside a plain model; the growth of its memory with each insertion.

#include "host/lanes/ledgers/segmented_table.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

namespace shoal::lanes {
namespace {

struct NumberedCell {
  std::uint64_t hash = 0;
  std::size_t number = 0;
};

TEST(SegmentedTableTest, FindsEachCellThroughSplitsAndErasures) {
  std::mt19937_64 random(3);
  std::vector<std::uint64_t> hashes(30'000);
  for (std::size_t i = 2; i < hashes.size(); ++i) hashes[i] = i % 10 == 0 ? hashes[i - 1] : random();
  SegmentedTable<NumberedCell> table;
  const auto find = [&](std::size_t number) {
    return table.find(hashes[number], [number](const NumberedCell& cell) { return cell.number == number; });
  };
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    table.insert({hashes[i], i});
    if (i % 3 == 2) table.erase(*find(i - 2));
  }
  EXPECT_EQ(table.size(), 20'000U);
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    ASSERT_EQ(find(i) != nullptr, i % 3 != 0) << i;
    if (i % 3 != 0) table.erase(*find(i));
  }
  EXPECT_EQ(table.bytes(), 0U);
}

TEST(SegmentedTableTest, NoInsertionGrowsItByMoreThanASegment) {
  std::mt19937_64 random(5);
  SegmentedTable<NumberedCell> table;
  std::size_t growth_max = 0;
  for (std::size_t i = 0; i < 200'000; ++i) {
    const std::size_t before = table.bytes();
    table.insert({random(), i});
    growth_max = std::max(growth_max, table.bytes() - std::min(before, table.bytes()));
  }
  EXPECT_LE(growth_max, 16'384 * sizeof(NumberedCell));
  EXPECT_LE(table.bytes(), 3 * table.size() * sizeof(NumberedCell));
}

}  // namespace
}  // namespace shoal::lanes
