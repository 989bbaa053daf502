// Goal: shards publish only committed watermarks, behind their alarms, tells and asks, also after a recovery
// or a reset. Method: one lane under virtual time runs the last two stages of a pipeline; the test plays the
// first.

#include <gtest/gtest.h>

#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine {
namespace {

class WatermarkRunTest : public testing::Test {
 protected:
  WatermarkRunTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("timed_stages"), {}, {}).has_value());
    start();
  }
  ~WatermarkRunTest() override { stop(); }

  void start() {
    Lane::Options options;
    options.outputs.emplace_back();
    options.lease = std::chrono::milliseconds(50);
    options.clock = durable_test::clock_by_hand(now_ns_);
    lane_ = make_lane(std::move(options));
    lane_->use_log(std::make_unique<MemoryLog>(disk_, lane_->waker()));
    lane_->connect({lane_.get()});
    lane_->open_type(plan_of("feeder"));
    for (const auto& [name, upstream] : {std::pair("first", feeder_), std::pair("second", first_)}) {
      TypePlan plan = plan_of(name);
      plan.policy.is_timed = true;
      plan.policy.intervals = intervals_;
      plan.policy.upstream = {upstream};
      plan.policy.pipeline = {feeder_, first_, second_};
      lane_->open_type(plan);
    }
    run_ms(300);
  }
  TypePlan plan_of(std::string_view name) {
    return {std::make_shared<Placement>(2, durable_test::partition_of), registry_.find_type(name),
            durable_test::policy_of(Durability::state)};
  }
  void stop() {
    lane_->drain();
    while (lane_->run_once()) continue;
  }
  void crash() {
    auto logs = disk_.logs;
    stop();
    disk_.logs = std::move(logs);
    start();
  }
  // The clock advances only while the lane sleeps, so a lane that spins makes the test fail.
  void run_ms(std::int64_t duration_ms) {
    const std::int64_t until_ns = now_ns_ + duration_ms * ns_per_ms;
    for (int rounds = 0; now_ns_ < until_ns; ++rounds) {
      ASSERT_LT(rounds, 10'000);
      lane_->run_once();
    }
  }

  void report(ShardId shard, const Watermarks& watermarks) {
    const WatermarkReport one{feeder_, shard, watermarks, false, false, awaits_no_advance};
    lane_->watermarks().merge(std::span(&one, 1), now_ns_);
  }
  void feed_until(std::int64_t time_ms) {
    for (const ShardId shard : {ShardId{0}, ShardId{1}}) report(shard, {epoch_, time_ms, time_ms, time_ms});
    run_ms(500);
  }
  void send(EnvelopeParts parts, const std::string& word) {
    const std::string body = R"({"word":")" + word + R"("})";
    parts.message = modules::message_number("do");
    parts.hash = hash_of(parts.id);
    parts.body = to_bytes(std::string_view(body));
    auto batch = std::make_unique<MessageBatch>();
    batch->envelopes.add(parts);
    EXPECT_TRUE(lane_->put(batch));
    run_ms(300);
  }
  void tell(const std::string& word, std::int64_t time_ms) {
    send({.type = first_, .id = "a0", .tell = &next_, .event_time_ms = time_ms}, word);
    ++next_.number;
  }
  void unstash() { send({.type = second_, .shard = ShardId{1}, .id = "b1"}, "open"); }
  void set_epoch(std::uint64_t epoch) {
    epoch_ = epoch;
    for (const TypeNumber type : {first_, second_})
      lane_->for_each_shard(type, [epoch](Shard& shard) { shard.journal()->set_epoch(epoch); });
    run_ms(300);
  }

  Watermarks published(TypeNumber type, ShardId shard = ShardId{0}) const {
    return lane_->watermarks().table().at(type).at(shard.value);
  }
  ShardTimeStatus status() const {
    const auto all = lane_->watermarks().statuses();
    return *std::ranges::find(all, first_, &ShardTimeStatus::type);
  }
  ShardJournal& first_journal() const { return *lane_->find_shard(first_, ShardId{0})->journal(); }
  std::uint64_t late() const {
    return lane_->counters().message_dead_letters_by_reason[static_cast<std::size_t>(DeadLetterReason::late)];
  }

  const TypeNumber feeder_ = journal::type_number("feeder");
  const TypeNumber first_ = journal::type_number("first");
  const TypeNumber second_ = journal::type_number("second");
  TellMark next_{.source = 7, .peer_type = feeder_};
  std::uint64_t epoch_ = 0;
  CommitIntervals intervals_;
  std::int64_t now_ns_ = 1'000 * ns_per_ms;
  MemoryJournal disk_;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  std::unique_ptr<Lane> lane_;
};

TEST_F(WatermarkRunTest, ShardsWithoutMessagesFollowTheSlowestUpstreamShardAndThenLogNothing) {
  feed_until(10);
  report(ShardId{0}, {0, 90, 90, 90});
  report(ShardId{0}, {0, 20, 20, 20});
  report(ShardId{1}, {0, 99, 99, 50});
  run_ms(300);
  EXPECT_EQ(published(second_).output_ms, 50);
  EXPECT_EQ(status().bound.shard, ShardId{1});
  const std::uint64_t commits = disk_.commits;
  run_ms(5'000);
  EXPECT_EQ(disk_.commits, commits);
}

TEST_F(WatermarkRunTest, AnAdvanceIsLoggedPromptlyOnlyIfAnAlarmWaitsForIt) {
  intervals_ = {50 * ns_per_ms, 50 * ns_per_ms, 50 * ns_per_ms};
  crash();
  feed_until(10);
  const std::uint64_t commits = disk_.commits;
  for (const std::int64_t time_ms : {20, 30}) feed_until(time_ms);
  EXPECT_EQ(disk_.commits, commits);
  tell("alarm", 40);
  feed_until(50);
  EXPECT_FALSE(first_journal().reminders().earliest_alarm());
  feed_until(60);
  EXPECT_LT(published(second_).output_ms, 60);
  run_ms(7'000);
  EXPECT_EQ(published(second_).output_ms, 60);
}

TEST_F(WatermarkRunTest, AWatermarkIsPublishedOnlyAfterItsCommit) {
  feed_until(10);
  disk_.holds = true;
  feed_until(20);
  run_ms(2'000);
  EXPECT_EQ(published(first_).output_ms, 10);
  disk_.let_count();
  run_ms(300);
  EXPECT_EQ(published(second_).output_ms, 20);
}

TEST_F(WatermarkRunTest, AnAlarmFiresAboveItsTimeAndItsTellIsPunctual) {
  tell("alarm", 30);
  feed_until(30);
  EXPECT_TRUE(first_journal().reminders().earliest_alarm());
  feed_until(1'000);
  EXPECT_FALSE(first_journal().reminders().earliest_alarm());
  EXPECT_EQ(published(second_, ShardId{1}).output_ms, 1'000);
  EXPECT_EQ(late(), 0U);
}

TEST_F(WatermarkRunTest, TheEarliestUnacknowledgedTellHoldsTheOutputAcrossACrash) {
  tell("tell", 40);
  tell("tell", 30);
  feed_until(100);
  crash();
  feed_until(200);
  run_ms(1'000);
  EXPECT_EQ(published(first_).output_ms, 30);
  EXPECT_EQ(status().hold.kind, OutputHold::Kind::tell);
  EXPECT_EQ(status().hold.type, second_);
  EXPECT_EQ(first_journal().watermarks().pipeline_ms(), INT64_MAX) << "a stash suspends the alignment";
  unstash();
  run_ms(3'000);
  EXPECT_EQ(first_journal().watermarks().pipeline_ms(), 200);
  EXPECT_EQ(late(), 0U);
}

TEST_F(WatermarkRunTest, ATellsHoldShowsTheReceiversProgress) {
  tell("alarm", 10);
  feed_until(20);
  tell("tell", 30);
  feed_until(100);
  EXPECT_EQ(status().hold.acknowledged, 1U);
}

TEST_F(WatermarkRunTest, AnOpenAskHoldsTheOutputAcrossACrash) {
  tell("ask", 30);
  feed_until(100);
  crash();
  feed_until(200);
  EXPECT_EQ(published(first_).output_ms, 30);
  EXPECT_EQ(status().hold.entity, "a0");
  unstash();
  EXPECT_EQ(published(first_).output_ms, 200);
}

TEST_F(WatermarkRunTest, OnlyANewUpstreamTellBelowTheCheckpointedWatermarkIsLate) {
  tell("nothing", 30);
  feed_until(100);
  lane_->make_checkpoint({first_, ShardId{0}});
  run_ms(1'000);
  ASSERT_TRUE(disk_.forget_before_last_end({first_, ShardId{0}}));
  crash();
  EXPECT_EQ(published(first_).output_ms, 100);
  --next_.number;
  for (const std::int64_t time_ms : {30, 100, -1}) tell("nothing", time_ms);
  EXPECT_EQ(late(), 0U);
  tell("nothing", 99);
  EXPECT_EQ(late(), 1U);
  next_ = {.source = 8, .peer_type = second_};
  tell("nothing", 99);
  EXPECT_EQ(late(), 1U);
}

TEST_F(WatermarkRunTest, ReportsFromBeforeAResetHaveNoEffect) {
  feed_until(100);
  set_epoch(1);
  EXPECT_EQ(published(first_), Watermarks{1});
  set_epoch(2);
  EXPECT_EQ(published(first_), Watermarks{2});
  tell("alarm", 30);
  feed_until(20);
  epoch_ = 0;
  feed_until(500);
  EXPECT_EQ(published(second_), (Watermarks{2, no_watermark, 20, 20}));
  EXPECT_TRUE(first_journal().reminders().earliest_alarm());
}

TEST_F(WatermarkRunTest, ATypeThatJoinsAfterAResetAdoptsTheEpochAndKeepsItsWatermarks) {
  feed_until(100);
  epoch_ = 4;
  feed_until(50);
  EXPECT_EQ(published(second_), (Watermarks{4, no_watermark, 100, 100}));
}

}  // namespace
}  // namespace shoal::engine
