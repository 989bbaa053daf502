// Goal: a void checkpoint never becomes the start of a log. Method: a topic in memory, to which a retry or a
// fenced owner appends one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "journal/kafka/kafka_tail.hpp"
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

TEST(FalseBase, AFollowerScansBeyondAnEndThatIsOlderThanADeletion) {
  sim::MemoryKafka kafka(1);
  kafka_side::KafkaSide fenced(kafka, 1);
  kafka_side::KafkaSide owner(kafka, 2);
  kafka_side::KafkaSide standby(kafka, 3);
  fenced.claim();
  owner.claim();
  const std::int64_t void_checkpoint = kafka.end(0);
  fenced.checkpoint();
  fenced.settle();
  standby.are_ends_current = true;
  standby.see_end(kafka.end(0));
  standby.poll();
  LogFollower& follower = *standby.log->follower();
  follower.follow("list", ShardId(0));
  follower.refresh(0);
  owner.checkpoint();
  owner.settle();
  kafka.undelete_from(0, void_checkpoint);
  standby.poll();
  std::vector<Epoch> epochs;
  while (const std::optional<Followed> followed = follower.take()) {
    EXPECT_EQ(followed->problem, "");
    if (!followed->records.empty()) epochs.push_back(header_of(followed->records)->epoch);
  }
  EXPECT_THAT(epochs, testing::ElementsAre(owner.claims.at(0).epoch));
}

TEST(FalseBase, ATailTrustsNoEndThatIsOlderThanADeletion) {
  sim::MemoryKafka kafka(1);
  kafka_side::KafkaSide fenced(kafka, 1);
  kafka_side::KafkaSide owner(kafka, 2);
  fenced.claim();
  owner.claim();
  const std::int64_t void_checkpoint = kafka.end(0);
  fenced.checkpoint();
  fenced.settle();
  KafkaTailOptions options;
  options.find_ends = [&]() -> Result<KafkaJournalEnds> {
    return KafkaJournalEnds{{{"list", 1}}, {{"list", *owner.journal}}, {{owner.shard, Offset(kafka.end(0))}}};
  };
  options.wait = [](std::size_t) -> Result<void> { return success(); };
  kafka_side::NoChance chance;
  KafkaTail tail(std::make_unique<sim::MemoryClient>(kafka, chance, false), options);
  struct Epochs final : TailSink {
    void begin(const std::string&, LogShard) override { seen.clear(); }
    void record(LogShard, std::string_view bytes) override { seen.push_back(header_of(bytes)->epoch); }

    std::vector<Epoch> seen;
  } epochs;
  ASSERT_TRUE(tail.find_ends());
  owner.checkpoint();
  owner.settle();
  kafka.undelete_from(0, void_checkpoint);
  EXPECT_FALSE(tail.read(epochs)) << "the copy has only the fenced owner's checkpoint";

  ASSERT_TRUE(tail.find_ends());
  ASSERT_TRUE(tail.read(epochs));
  EXPECT_EQ(epochs.seen, std::vector(2, owner.claims.at(0).epoch));
}

}  // namespace
}  // namespace shoal::journal
