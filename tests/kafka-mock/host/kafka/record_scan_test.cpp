// Goal: each scan gets its own stretch of records, also if several read one partition. Method: librdkafka's
// mock cluster in this process.

#include "host/kafka/record_scan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "tests/kafka-mock/host/kafka/lane_fixture.hpp"
#include "tests/kafka-mock/host/kafka/test_cluster.hpp"

namespace shoal::kafka {
namespace {

TEST(RecordScan, ReadsUntilTheVisitorStopsOrThePartitionEnds) {
  TestCluster cluster;
  fill(cluster.config(), cluster.make_topic("flights", 2), 2, 10);
  const std::vector<ScanStart> starts{{{"flights", Partition{0}}, Offset{2}},
                                      {{"flights", Partition{1}}, Offset{8}},
                                      {{"flights", Partition{0}}, Offset{0}},
                                      {{"flights", Partition{1}}, Offset{10}}};
  std::vector<std::vector<std::int64_t>> offsets(starts.size());
  const auto visit = [&](std::size_t index, const ScannedRecord& record) {
    offsets.at(index).push_back(record.offset.value);
    return offsets[index].size() == 3 ? ScanStep::stop : ScanStep::next;
  };
  const auto scanned = scan_records(cluster.config(), "shoal-test", starts, visit, test_deadline);
  ASSERT_TRUE(scanned) << scanned.error().message;
  using testing::ElementsAre;
  EXPECT_THAT(offsets,
              ElementsAre(ElementsAre(2, 3, 4), ElementsAre(8, 9), ElementsAre(0, 1, 2), testing::IsEmpty()));
}

}  // namespace
}  // namespace shoal::kafka
