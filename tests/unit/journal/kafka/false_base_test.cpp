// Goal: a retried copy of a checkpoint's first message never becomes the start of a log. Method: a topic in
// memory, to which the test appends such a copy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/journal/kafka/kafka_side.hpp"

namespace shoal::journal {
namespace {

TEST(FalseBase, EndsTheEpochAndTheNextOwnerDeletesOnlyAfterItsOwnCheckpoint) {
  sim::MemoryKafka kafka(1);
  kafka_side::KafkaSide one(kafka, 1);
  kafka_side::KafkaSide two(kafka, 2);
  one.claim();
  one.append_and_commit(1);
  const std::int64_t first = kafka.end(0);
  const Sequence begin = one.log->append(one.shard, CheckpointBegin{});
  one.append_and_commit(1);
  one.log->append(one.shard, CheckpointEnd{begin});
  one.append_and_commit(1);
  one.checkpoint();
  kafka.append(0, kafka.at(0, first));  // arrives just before the second checkpoint
  while (one.land()) continue;
  one.settle();
  ASSERT_EQ(one.failures.size(), 1U);
  EXPECT_THAT(one.failures.front().message, testing::HasSubstr("the beginning of a checkpoint twice"));

  two.claim();
  EXPECT_EQ(kafka.low(0), first);
  const std::int64_t own = kafka.end(0);
  two.checkpoint();
  two.settle();
  EXPECT_EQ(kafka.low(0), own);
}

}  // namespace
}  // namespace shoal::journal
