// Goal: a shard that cannot have its log asks for it ever more seldom.
// Method: a lane that is run by hand, whose clock goes on while it waits, on a log that refuses all claims.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

constexpr std::int64_t second_ns = 1'000'000'000;

class RefusingLog final : public journal::LaneLog {
 public:
  RefusingLog(journal::ClaimRefusal reason, const std::int64_t& now_ns, std::vector<std::int64_t>& asked_at)
      : reason_(reason), now_ns_(now_ns), asked_at_(asked_at) {}

  void claim(journal::ClaimRequest request) override {
    asked_at_.push_back(now_ns_ / second_ns);
    asked_.push_back(std::move(request));
  }
  bool poll(journal::LogListener& listener) override {
    const auto asked = std::exchange(asked_, {});
    for (const journal::ClaimRequest& request : asked)
      listener.claim_refused({request.type, request.shard, reason_, "shards/1"});
    return !asked.empty();
  }
  void read(journal::LogShard, journal::ReadFrom) override {}
  void give_back(const journal::ReadChunk&) override {}
  journal::Sequence append(journal::LogShard, const journal::RecordBody&) override { return {}; }
  void submit() override {}
  bool has_capacity() const override { return true; }
  std::size_t record_bytes_max() const override { return journal::record_bytes_max_default; }
  std::uint64_t retained_bytes(journal::LogShard) const override { return 0; }
  void close(journal::LogShard) override {}

 private:
  journal::ClaimRefusal reason_;
  const std::int64_t& now_ns_;
  std::vector<std::int64_t>& asked_at_;  // in seconds
  std::vector<journal::ClaimRequest> asked_;
};

class LaneJournalTest : public testing::Test {
 protected:
  // When the shard has asked for its log within five minutes.
  std::vector<std::int64_t> run(journal::ClaimRefusal reason) {
    EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
    std::vector<std::int64_t> asked_at;
    Lane::Options options;
    options.outputs.emplace_back();
    options.clock = clock_by_hand(now_ns_);
    const auto made = make_lane(std::move(options));
    Lane& lane = *made;
    lane.use_log(std::make_unique<RefusingLog>(reason, now_ns_, asked_at));
    lane.connect({&lane});
    TypePlan plan;
    plan.placement = std::make_shared<Placement>(1, partition_of);
    plan.type = registry_.find_type("account");
    plan.policy = policy_of(Durability::events);
    plan.counters = std::make_shared<TypeCounters>();
    lane.open_type(plan);
    while (now_ns_ < 300 * second_ns) lane.run_once();
    EXPECT_EQ(lane.counters().shards_closed, 1U);
    lane.drain();
    while (lane.run_once()) continue;
    return asked_at;
  }

  std::int64_t now_ns_ = 0;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
};

TEST_F(LaneJournalTest, ADamagedLogIsAskedForEverMoreSeldom) {
  EXPECT_THAT(run(journal::ClaimRefusal::damaged),
              testing::ElementsAre(0, 1, 3, 7, 15, 31, 63, 123, 183, 243));
}

TEST_F(LaneJournalTest, ALogThatWritesNothingMoreIsNotAskedForAgain) {
  EXPECT_THAT(run(journal::ClaimRefusal::broken), testing::ElementsAre(0));
}

// Outputs bear the number of their shard, of which a lane has 16,383.
TEST_F(LaneJournalTest, ShardsForWhichThereIsNoNumberStayClosed) {
  EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
  MemoryJournal journal;
  Lane::Options options;
  options.outputs.emplace_back();
  options.clock = clock_by_hand(now_ns_);
  const auto made = make_lane(std::move(options));
  Lane& lane = *made;
  lane.use_log(std::make_unique<MemoryLog>(journal, lane.waker()));
  lane.connect({&lane});
  TypePlan plan;
  plan.placement = std::make_shared<Placement>(16'386, partition_of);
  plan.type = registry_.find_type("account");
  plan.policy = policy_of(Durability::events);
  plan.counters = std::make_shared<TypeCounters>();
  lane.open_type(plan);
  while (now_ns_ < second_ns) lane.run_once();
  EXPECT_EQ(lane.counters().shards_closed, 3U);
  lane.drain();
  while (lane.run_once()) continue;
}

}  // namespace
}  // namespace shoal::engine::durable_test
