// Goal: the index finds what it holds, and no operation does more than a segment's work. Method: it is filled
// far beyond one segment. An insert moves as many cells as it allocates, so its memory shows the work.

#include "host/base/hash_index.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <random>
#include <vector>

namespace shoal::engine {
namespace {

struct HashIndexTest : testing::Test {
  using Index = HashIndex<std::uint32_t>;
  static constexpr std::size_t segment_bytes = Index::segment_cells * 8;

  void insert(std::uint64_t hash) {
    index.insert(hash, static_cast<std::uint32_t>(hashes.size()));
    hashes.push_back(hash);
  }
  bool has(std::uint32_t value) const {
    return index.find(hashes[value], [value](std::uint32_t found) { return found == value; }) == value;
  }

  std::mt19937_64 random{1};
  Index index;
  std::vector<std::uint64_t> hashes;  // by value
};

TEST_F(HashIndexTest, GrowsAndIsFreedASegmentAtATime) {
  constexpr std::uint32_t count = 200'000;  // some segments have been split once more than the others
  for (std::uint32_t value = 0; value < count; ++value) {
    const std::size_t before = index.bytes();
    insert(random());
    ASSERT_LE(index.bytes(), before + segment_bytes);
  }
  EXPECT_GT(index.bytes(), 16 * segment_bytes);
  EXPECT_LT(index.bytes(), 32 * segment_bytes);
  for (std::uint32_t value = 0; value < count; value += 2) index.erase(hashes[value], value);
  for (std::uint32_t value = 0; value < count; ++value) ASSERT_EQ(has(value), value % 2 == 1) << value;
  for (std::uint32_t value = 1; value < count; value += 2) index.erase(hashes[value], value);
  for (bool is_done = false; !is_done;) {
    const std::size_t before = index.bytes();
    is_done = index.drop_some();
    ASSERT_LE(before, index.bytes() + 9 * segment_bytes);
    for (std::uint32_t value = 0; value < 100; ++value) ASSERT_FALSE(has(value));
  }
  EXPECT_EQ(index.bytes(), Index().bytes());
}

TEST_F(HashIndexTest, AdjacentRangesVisitEachValueOnceWhileTheTableGrows) {
  constexpr std::uint64_t end = std::uint64_t{1} << 32;
  for (const std::uint64_t hash : {std::uint64_t{0}, UINT64_MAX}) insert(hash);
  while (hashes.size() < 10'000) insert(random());
  std::vector<int> visits(hashes.size());
  for (TagRange range; range.first < end; range.first = range.end) {
    range.end = std::min(end, range.first + end / 7);
    index.for_each(range, [&](std::uint32_t, std::uint32_t value) {
      if (value < visits.size()) ++visits[value];
    });
    for (int added = 0; added < 20'000; ++added) insert(random());
  }
  EXPECT_EQ(visits, std::vector<int>(visits.size(), 1));
}

TEST_F(HashIndexTest, ShrinksOnRequestAndGrowsAgain) {
  constexpr std::uint32_t count = 100'000;
  for (std::uint32_t value = 0; value < count; ++value) insert(random());
  for (std::uint32_t value = 0; value < count; ++value) {
    if (value % 100 == 0) continue;
    index.erase(hashes[value], value);
    index.shrink(hashes[value]);
  }
  EXPECT_EQ(index.size(), count / 100);
  EXPECT_LE(index.bytes(), segment_bytes / 2);
  for (std::uint32_t value = 0; value < 2 * count; ++value) insert(random());
  for (std::uint32_t value = 0; value < 3 * count; ++value)
    ASSERT_EQ(has(value), value >= count || value % 100 == 0) << value;
}

TEST_F(HashIndexTest, EqualValuesAreDistinguishedByTheirHashes) {
  constexpr std::uint64_t first = 1ULL << 32, second = first | 1ULL << 63;  // with the same position
  const auto any = [](std::uint32_t) { return true; };
  index.insert(first, 5);
  index.insert(second, 5);
  index.erase(second, 5);
  EXPECT_EQ(index.find(first, any), 5U);
  EXPECT_EQ(index.find(second, any), Index::no_value);
}

TEST_F(HashIndexTest, HashesWithACommonPrefixDoNotBlowUpTheTable) {
  for (std::uint32_t value = 0; value < 30'000; ++value) insert(random() >> 12);
  for (std::uint32_t value = 0; value < 30'000; ++value) insert(random());
  for (std::uint32_t value = 0; value < hashes.size(); ++value) ASSERT_TRUE(has(value)) << value;
  EXPECT_LE(index.bytes(), 13 * segment_bytes);
}

TEST_F(HashIndexTest, AValueIsReplacedAmongOthersWithTheSameHash) {
  for (int copy = 0; copy < 3; ++copy) insert(7);
  hashes.push_back(7);
  index.at(7, 1) = 3;
  EXPECT_TRUE(has(0) && has(2) && has(3));
  EXPECT_FALSE(has(1));
}

}  // namespace
}  // namespace shoal::engine
