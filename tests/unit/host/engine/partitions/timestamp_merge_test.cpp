// Goal: the merge always chooses the oldest record at the front, and never guesses a timestamp that it has
// not seen. Method: made-up timestamps.
#include "host/engine/partitions/timestamp_merge.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace shoal::engine {
namespace {

// Returns a letter for each chosen record: "a" for the first input, and so on.
std::string merged(const std::vector<std::vector<std::int64_t>>& timestamps, bool is_one_awaited = false) {
  std::vector<MergeInput> inputs;
  inputs.reserve(timestamps.size() + 1);
  for (const auto& one : timestamps) inputs.push_back({one});
  if (is_one_awaited) inputs.push_back({.is_awaited = true});
  std::vector<std::uint32_t> order(6);
  order.resize(merge_by_timestamp(inputs, order));
  std::string letters;
  for (const std::uint32_t input : order) letters += static_cast<char>('a' + input);
  return letters;
}

TEST(TimestampMerge, ChoosesTheOldestUntilAnInputRunsOut) {
  EXPECT_EQ(merged({{1, 4, 9}, {2, 3, 5}, {}}), "abbab");
  EXPECT_EQ(merged({{1, 1, 2}, {1, 2}}), "aaba") << "the first input wins a tie";
  EXPECT_EQ(merged({{5, 1, 9}, {3, 6}}), "baab") << "a partition keeps its own order";
  EXPECT_EQ(merged({{1, 2, 3, 4, 5, 6, 7}, {}}), "aaaaaa");
}

TEST(TimestampMerge, AnAwaitedInputHoldsOnlyRecordsWithTimestamps) {
  EXPECT_EQ(merged({{1, 2}, {3}}, true), "");
  EXPECT_EQ(merged({{1, 2}, {-1, 3}}, true), "b");
}

TEST(TimestampMerge, StopsAtAnInputsLimitAndLetsNoOtherOvertakeIt) {
  const std::vector<std::int64_t> limited{1, 3, 5};
  const std::vector<std::int64_t> other{4, 6};
  std::vector<MergeInput> inputs{{.timestamps_ms = limited, .until_ms = 3}, {other}};
  std::vector<std::uint32_t> order(6);
  EXPECT_EQ(merge_by_timestamp(inputs, order), 3U);
}

TEST(TimestampMerge, ABacklogWithoutTimestampsLeavesCapacityForTheOthers) {
  EXPECT_EQ(merged({{-1, -1, -1, -1, -1, -1, -1}, {1, 2, 3, 4}}), "aaabbb");
}

}  // namespace
}  // namespace shoal::engine
