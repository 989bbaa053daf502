// Goal: a record finishes when its turn has ended and Kafka has what it emitted, and none begins without
// room. Method: fakes, driven by hand.
#include "host/engine/inputs/record_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using RecordRunPart = LanePartTest;

TEST_F(RecordRunPart, ARecordWaitsForItsOutputsAndARefusedOneIsADeadLetter) {
  add_shards();
  feed({"first", "emit", "refuse"});
  EXPECT_TRUE(records_.run());
  EXPECT_EQ(counters_->next_commit, 1);
  acknowledge();
  EXPECT_EQ(counters_->next_commit, 3);
  EXPECT_EQ(counters_->done, 2U);
  EXPECT_EQ(counters_->dead_letters, 1U);
}

TEST_F(RecordRunPart, NothingIsTakenWhileTheProducerIsFullOrTheLaneDrains) {
  add_shards();
  producer_.status = kafka::SendStatus::queue_full;
  feed({"emit"});
  records_.run();
  topic_.values.emplace_back("next");
  EXPECT_FALSE(records_.run());
  producer_.status = kafka::SendStatus::sent;
  outflow_.release();
  EXPECT_TRUE(records_.run());
  topic_.values.emplace_back("last");
  ctx_.draining = true;
  EXPECT_FALSE(records_.run());
  EXPECT_EQ(turns_, (Lines{"a0 emit", "a0 next"}));
}

}  // namespace
}  // namespace shoal::engine
