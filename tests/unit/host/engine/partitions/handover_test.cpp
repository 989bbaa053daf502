// Goal: the next home finds each partition's end in the handover, by its keeper; the bytes are bounded, and
// others than ours name nothing. Method: plans by hand.
#include "host/engine/partitions/handover.hpp"

#include <gtest/gtest.h>

#include "cluster/sharding/protocol/home.hpp"

namespace shoal::engine::handover_test {
namespace {

// Partition n has ended at 100 + n.
SourcePlan ended(std::string name, std::string group, std::int32_t partitions) {
  SourcePlan source;
  source.name = std::move(name);
  source.commits = !group.empty();
  source.group = std::move(group);
  for (std::int32_t number = 0; number < partitions; ++number)
    source.partitions.push_back({"topic", Partition{number}, Offset{100 + number}, {}, nullptr});
  return source;
}

TEST(HandoverTest, APartitionIsFoundByItsGroupAndTopic) {
  std::vector sources{ended("a", "group", 3), ended("b", "", 1)};
  sources[0].partitions[2].needs_start = true;
  sources[1].partitions[0].start = Offset{7};
  const std::string handover = handover_of(sources);
  PartitionPlan partition = sources[0].partitions[0];
  EXPECT_EQ(handed_start(handover, ended("renamed", "group", 0), partition), Offset{100});
  EXPECT_EQ(handed_start(handover, sources[0], sources[0].partitions[1]), Offset{101});
  EXPECT_EQ(handed_start(handover, sources[1], partition), Offset{7});
  EXPECT_EQ(handed_start(handover, sources[0], sources[0].partitions[2]), std::nullopt);
  EXPECT_EQ(handed_start(handover, ended("a", "another", 0), partition), std::nullopt);
  partition.topic = "another";
  EXPECT_EQ(handed_start(handover, sources[0], partition), std::nullopt);
}

TEST(HandoverTest, OfTooManyPartitionsThoseWithoutAGroupAreRetained) {
  const std::vector sources{ended("a", "group", 100), ended("b", "", 2)};
  const std::string handover = handover_of(sources);
  EXPECT_LE(handover.size(), sharding::handover_bytes_max);
  EXPECT_EQ(handed_start(handover, sources[1], sources[1].partitions[1]), Offset{101});
  EXPECT_EQ(handed_start(handover, sources[0], sources[0].partitions[48]), Offset{148});
  EXPECT_EQ(handed_start(handover, sources[0], sources[0].partitions[49]), std::nullopt);
}

TEST(HandoverTest, AHostPassesOnWhatItHasNoSourceFor) {
  const std::vector first{ended("a", "", 1), ended("b", "", 2)};
  std::vector second{first[1]};
  second[0].partitions[0].start = Offset{500};
  second[0].partitions[1].needs_start = true;
  const std::string handover = handover_of(second, handover_of(first));
  EXPECT_EQ(handed_start(handover, first[0], first[0].partitions[0]), Offset{100});
  EXPECT_EQ(handed_start(handover, first[1], first[1].partitions[0]), Offset{500});
  EXPECT_EQ(handed_start(handover, first[1], first[1].partitions[1]), std::nullopt);
}

TEST(HandoverTest, LongerEntriesAreReadAndBrokenOnesAreNot) {
  const std::vector sources{ended("a", "group", 1)};
  const auto start = [&](std::string_view bytes) {
    return handed_start(bytes, sources[0], sources[0].partitions[0]);
  };
  const std::string handover = handover_of(sources);
  EXPECT_EQ(start("\x18" + handover.substr(1) + "more"), Offset{100});
  for (std::size_t size = 0; size < handover.size(); ++size)
    EXPECT_EQ(start(handover.substr(0, size)), std::nullopt);
  EXPECT_EQ(start('\0' + handover.substr(1)), std::nullopt);
  EXPECT_EQ(start(handover.substr(0, handover.size() - 1) + "\xff"), std::nullopt) << "it is no offset";
}

}  // namespace
}  // namespace shoal::engine::handover_test
