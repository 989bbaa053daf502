// Goal: keys tell which partitioner their producers use, also after partitions were added, and that they
// use several. Method: keys in the partitions where each partitioner has them.
#include "host/kafka/partitioner_choice.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "shoal/base/bytes.hpp"

namespace shoal::kafka {
namespace {

void add(std::vector<PlacedKey>& keys, const Partitioner& producer, int count, std::uint32_t partitions) {
  for (int i = 0; i < count; ++i) {
    const std::string key = "key-" + std::to_string(keys.size());
    keys.push_back({key, producer.partition_of(to_bytes(std::string_view(key)), partitions), partitions});
  }
}

std::vector<std::string_view> names(const std::vector<PlacedKey>& keys) {
  std::vector<std::string_view> names;
  for (const Partitioner& one : fitting_partitioners(keys)) names.push_back(one.name);
  return names;
}

using Names = std::vector<std::string_view>;

TEST(PartitionerChoice, IsThatOfTheProducers) {
  for (const Partitioner& producer : partitioners) {
    std::vector<PlacedKey> keys;
    add(keys, producer, 200, 4);
    EXPECT_EQ(names(keys), Names{producer.name});
    EXPECT_EQ(closest_partitioner(keys).name, producer.name);
  }
}

TEST(PartitionerChoice, IsOpenWhereTheKeysDoNotTell) {
  EXPECT_EQ(names({}), (Names{"murmur2", "crc32", "fnv1a"}));
  std::vector<PlacedKey> keys;
  add(keys, partitioners[1], 200, 1);
  EXPECT_EQ(names(keys), (Names{"murmur2", "crc32", "fnv1a"}));
}

TEST(PartitionerChoice, OverlooksAStray) {
  std::vector<PlacedKey> keys;
  add(keys, partitioners[1], 100, 4);
  add(keys, partitioners[0], 5, 4);
  EXPECT_EQ(names(keys), Names{"crc32"});
}

TEST(PartitionerChoice, IsNoneWhereProducersUseSeveral) {
  for (const std::uint32_t partitions : {2U, 4U, 12U}) {
    std::vector<PlacedKey> keys;
    add(keys, partitioners[0], 100, partitions);
    add(keys, partitioners[1], 100, partitions);
    EXPECT_EQ(names(keys), Names{}) << partitions;
  }
}

// Records from before the topic grew lie where it had fewer partitions.
TEST(PartitionerChoice, KnowsKeysFromBeforePartitionsWereAdded) {
  std::vector<PlacedKey> keys;
  add(keys, partitioners[1], 200, 4);
  for (PlacedKey& key : keys) key.partition_count = 6;
  EXPECT_EQ(names(keys), Names{"crc32"});
  add(keys, partitioners[1], 100, 6);
  EXPECT_EQ(names(keys), Names{"crc32"});
}

TEST(PartitionerChoice, SaysHowManyKeysEachHas) {
  std::vector<PlacedKey> keys;
  add(keys, partitioners[1], 10, 1'000'000);
  EXPECT_EQ(describe_fits(keys), "murmur2 0, crc32 10, fnv1a 0 of 10 keys");
}

}  // namespace
}  // namespace shoal::kafka
