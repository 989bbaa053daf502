// Goal: while a shard's circuit breaker is open, its records and reliable tells wait and none is lost, but
// asks run. Method: fakes, driven by hand.
#include "host/engine/inputs/lane_breakers.hpp"

#include "host/features/applications/lane/rollout_run.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

class LaneBreakersPart : public DeliveryPart {
 protected:
  LaneBreakersPart() { policy_.breaker = {.rejections_max = 3, .probe_interval_ms = 1'000}; }

  // Feeds `count` records that fail, for alternating entities, and then one that succeeds.
  void feed_junk(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) topic_.keys.emplace_back(i % 2 == 0 ? "a0" : "b0");
    Lines values(count, "fail");
    values.emplace_back("good");
    feed(values);
  }
  // Ticks the breakers after this time, and does the resulting work.
  void tick_after_ms(std::int64_t ms) {
    pass_ms(ms);
    ctx_.begin_turns(now_ns_);
    tick_breakers(ctx_);
    run_for_ms(100);
  }
  const TypeCounters& type_counters() const { return *ctx_.shards.find(type_)->plan.counters; }
  std::uint64_t failures() const {
    return type_counters().dead_letters[static_cast<std::size_t>(DeadLetterReason::turn_failed)];
  }

  TypePolicy policy_;
};

TEST_F(LaneBreakersPart, TheRestOfABatchStaysInKafkaUntilProbesHavePassedTheJunk) {
  add_shards(policy_);
  feed_junk(8);
  run_for_ms(0);
  ask("c0", "reply");
  tick_after_ms(0);
  EXPECT_EQ(answers_, Lines{"c0"});
  EXPECT_EQ(counters_->in, 3U);
  EXPECT_EQ(counters_->next_commit, 3);
  EXPECT_EQ(type_counters().open_breakers.shards(), std::vector<std::uint32_t>{0});
  for (const std::uint64_t expected : {4U, 6U, 8U}) {
    tick_after_ms(1'000);
    EXPECT_EQ(failures(), expected);
  }
  tick_after_ms(0);
  EXPECT_EQ(counters_->next_commit, 9);
  EXPECT_EQ(turns_of("a0 good"), 1);
  EXPECT_TRUE(type_counters().open_breakers.shards().empty());
  EXPECT_EQ(type_counters().breaker_trips, 1U);
}

TEST_F(LaneBreakersPart, RecordsThatAreAlreadyQueuedWaitToo) {
  policy_.failure = {.on_failure = OnFailure::restart, .backoff_min_ms = 1, .backoff_max_ms = 1};
  add_shards(policy_);
  feed_junk(20);
  run_for_ms(900);
  EXPECT_EQ(counters_->in, 21U);
  EXPECT_EQ(failures(), 5U) << "the first two were not consecutive with the rest";
  ask("a0", "reply");
  tick_after_ms(0);
  EXPECT_EQ(answers_, Lines{"a0"});
  shard().breaker().resume(CircuitBreaker::Resume::keep_rejecting);
  for (int i = 0; i < 20; ++i) tick_after_ms(0);
  EXPECT_EQ(failures(), 20U);
  EXPECT_EQ(counters_->next_commit, 21);
}

TEST_F(LaneBreakersPart, AShardClosesWithoutTheQueuedRecordsThatItsBreakerHolds) {
  policy_.failure = {.on_failure = OnFailure::restart, .backoff_min_ms = 1, .backoff_max_ms = 1};
  add_shards(policy_);
  feed_junk(20);
  run_for_ms(900);
  const Offset unfinished = partition().ledger().committable();
  closing_.close(shard(), std::chrono::hours(1), [this](ClosedShard closed) { closed_ = std::move(closed); });
  run_for_ms(100);
  ASSERT_EQ(closed_.sources.size(), 1U);
  EXPECT_EQ(closed_.sources[0].partitions.at(0).start, unfinished);
}

TEST_F(LaneBreakersPart, AModuleClosesItWhenItsEntitiesBeginToSwitch) {
  add_shards(policy_);
  feed_junk(3);
  run_for_ms(0);
  BlockingRun blocking{ctx_, outflow_, settler_};
  RolloutRun rollouts{ctx_, outflow_, blocking, read_aheads_};
  modules::Rollout rollout{shard().generations().shared(0),
                           std::make_shared<modules::EntityType>(nullptr, table_, &turns_),
                           modules::full_share, modules::Rollout::Stage::loaded};
  rollouts.roll_out(type_, std::make_shared<modules::Rollout>(rollout), 1);
  EXPECT_TRUE(shard().breaker().is_open());
  rollout.stage = modules::Rollout::Stage::switching;
  rollouts.roll_out(type_, std::make_shared<modules::Rollout>(rollout), 2);
  run_for_ms(0);
  EXPECT_EQ(turns_of("a0 good"), 1);
}

TEST_F(LaneBreakersPart, RecordsThatOnlyAGenerationOnTrialFailsDoNotOpenIt) {
  table_.save = [](auto...) -> shoal_status { return SHOAL_STATUS_OK; };
  table_.load = [](auto...) -> shoal_status { return SHOAL_STATUS_OK; };
  add_shards(policy_);
  static shoal_entity_type faulty;  // outlives the shards
  faulty = table_;
  faulty.admit = [](auto...) -> shoal_status { return SHOAL_STATUS_FAILED; };
  faulty.receive = [](auto...) -> shoal_status { return SHOAL_STATUS_FAILED; };
  BlockingRun blocking{ctx_, outflow_, settler_};
  RolloutRun rollouts{ctx_, outflow_, blocking, read_aheads_};
  const modules::Rollout rollout{.old_type = shard().generations().shared(0),
                                 .new_type = std::make_shared<modules::EntityType>(nullptr, faulty, &turns_),
                                 .share = modules::full_share,
                                 .trial = modules::Rollout::Trial::of_new,
                                 .fallback = shard().generations().shared(0)};
  rollouts.roll_out(type_, std::make_shared<modules::Rollout>(rollout), 1);
  topic_.keys = {"a0", "b0", "a0", "b0"};
  feed(Lines(4, "good"));
  run_for_ms(0);
  EXPECT_FALSE(shard().breaker().is_open());
  EXPECT_EQ(turns_of("a0 good") + turns_of("b0 good"), 4);
  EXPECT_EQ(shard().generations().evidence().regressions, 8U) << "in `admit` and in the handler";
}

TEST_F(LaneBreakersPart, AJoinKeepsItsOrder) {
  policy_.joins_by_timestamp = true;
  add_shards(policy_);
  topic_.timestamps_ms = {1, 2, 3, 5};
  feed_junk(3);
  SourcePlan other = source_plan();
  other.source = SourceIndex{1};
  other.partitions = {{"other", Partition{0}, Offset{0}, {}, std::make_shared<PartitionCounters>()}};
  other_topics_[other.source].values = {"before", "after"};
  other_topics_[other.source].timestamps_ms = {4, 6};
  ASSERT_TRUE(sources_.open(other));
  run_for_ms(0);
  EXPECT_EQ(std::exchange(turns_, {}).size(), 3U);
  tick_after_ms(1'000);
  EXPECT_EQ(turns_, (Lines{"a0 before", "a0 good", "a0 after"}));
}

TEST_F(LaneBreakersPart, IntendedRejectionsAndFailedAsksDoNotOpenIt) {
  add_shards(policy_);
  topic_.keys = {"a0", "b0", "a0", "b0", "a0", "b0", "a0", "b0"};
  feed({"fail", "fail", "refuse", "refuse", "refuse", "refuse", "fail", "fail"});
  run_for_ms(0);
  for (const char* id : {"a0", "b0", "c0"}) ask(id, "fail");
  run_for_ms(0);
  EXPECT_EQ(failures(), 7U);
  EXPECT_FALSE(shard().breaker().is_open());
}

TEST_F(LaneBreakersPart, ReliableTellsWaitAtTheirSender) {
  open_durable(policy_);
  tell("a0", "forward fail");
  run_for_ms(0);
  for (const char* key : {"c1", "d1"})
    shard(1).breaker().rejected(key, CircuitBreaker::Rejected::on_arrival, now_ns_ / ns_per_ms);
  tell("a0", "tell");
  run_for_ms(500);
  EXPECT_EQ(turns_of("b1 told"), 0);
  EXPECT_EQ(ctx_.counters.waiting.tells, 1U);
  tick_after_ms(500);
  EXPECT_EQ(turns_of("b1 told"), 1);
  EXPECT_FALSE(shard(1).breaker().is_tripped(now_ns_ / ns_per_ms));
}

TEST_F(LaneBreakersPart, ReliableTellsThatAreAlreadyQueuedWaitTooAndKeepTheirOrder) {
  policy_.failure = {.on_failure = OnFailure::restart, .backoff_min_ms = 300, .backoff_max_ms = 300};
  open_durable(policy_);
  tell("b1", "fail");
  run_for_ms(0);
  tell("a0", "tell");
  run_for_ms(0);
  for (const char* key : {"c1", "d1", "e1"})
    shard(1).breaker().rejected(key, CircuitBreaker::Rejected::on_arrival, now_ns_ / ns_per_ms);
  ask("b1", "reply");
  run_for_ms(800);
  EXPECT_EQ(answers_, Lines{"b1"});
  shard(1).breaker().close();
  tell("a0", "tell");
  run_for_ms(0);
  tick_after_ms(0);
  const auto first_tell = std::ranges::find(turns_, "b1 told");
  EXPECT_GT(first_tell, std::ranges::find(turns_, "b1 reply"));
  EXPECT_EQ(turns_of("b1 told"), 2);
  EXPECT_EQ(ctx_.counters.waiting.tells, 0U);
}

TEST_F(LaneBreakersPart, TheInputOfEntitiesThatAnOperatorHasParkedDoesNotOpenIt) {
  add_shards(policy_);
  for (const char* id : {"a0", "b0"}) ASSERT_TRUE(shard().park(id, 1));
  feed_junk(20);
  run_for_ms(0);
  EXPECT_FALSE(shard().breaker().is_open());
  EXPECT_EQ(counters_->dead_letters, 21U);
}

}  // namespace
}  // namespace shoal::engine
