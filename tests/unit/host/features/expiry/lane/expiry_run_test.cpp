// Goal: expiry erases in bounded batches, and never erases an entity that waiting input may change, or that
// only seems old because the clock was stepped. Method: fakes, driven by hand.
#include "host/features/expiry/lane/expiry_run.hpp"
#include "host/engine/inputs/due_turns.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class ExpiryPart : public LanePartTest {
 protected:
  static constexpr std::int64_t hour_ms = 3'600'000;

  void open(TypePolicy policy = {}) {
    policy.erase_after = std::chrono::hours(1);
    open_durable(policy);
    expiry_.tick();
  }
  void settle() {
    do {
      poll_log();
      outflow_.release();
    } while (messages_.run() || records_.run());
  }
  void run(const std::string& id, const std::string& body) {
    tell(id, body);
    settle();
  }
  // Runs a tick after `ms`, and returns how many entities have expired so far.
  std::uint64_t expired_after(std::int64_t ms) {
    pass_ms(ms);
    expiry_.tick();
    while (expiry_.run(LaneLoad::idle)) poll_log();
    outflow_.release();
    return expired();
  }
  std::uint64_t expired() const { return ctx_.shards.find(type_)->plan.counters->expired; }
  void probe() {
    counters_->probed_end = static_cast<std::int64_t>(topic_.values.size());
    counters_->probed_ms = now_ns_ / ns_per_ms;
  }
  std::uint64_t log_records() { return journal_.records_of({type_, ShardId{0}}); }

  ExpiryRun expiry_{ctx_, outflow_, sources_};
};

TEST_F(ExpiryPart, ManyEntitiesAreErasedInBoundedStepsAndFewLogRecords) {
  open();
  for (int number = 0; number < 5'000; ++number) {
    tell(std::to_string(number) + "0", "x");
    if (number % 100 == 99) settle();
  }
  const std::uint64_t records = log_records();
  turns_.clear();
  EXPECT_EQ(expired_after(hour_ms), 0U);
  EXPECT_EQ(log_records(), records);
  pass_ms(1);
  expiry_.tick();
  EXPECT_TRUE(expiry_.run(LaneLoad::idle));
  EXPECT_LT(expired(), 5'000U);
  while (expiry_.run(LaneLoad::idle)) poll_log();
  EXPECT_EQ(expired(), 5'000U) << "without waiting for more ticks";
  EXPECT_LT(log_records(), records + 100);
  EXPECT_EQ(shard().entity_count(), 0U);
  EXPECT_EQ(turns_, Lines{});
}

TEST_F(ExpiryPart, EachTombstoneIsPublishedAfterTheCommit) {
  TypePolicy policy;
  policy.publish = "out";
  open(policy);
  for (const char* id : {"a0", "b0", "c1"}) run(id, "x");
  producer_.values.clear();
  journal_.holds = true;
  EXPECT_EQ(expired_after(hour_ms + 1), 3U);
  EXPECT_EQ(producer_.values, Lines{});
  journal_.let_count();
  settle();
  EXPECT_EQ(producer_.values, (Lines{"", "", ""}));
}

TEST_F(ExpiryPart, EntitiesThatAreInUseOrParkedStay) {
  open();
  for (const char* id : {"idle0", "stashes0", "parked0"}) run(id, "x");
  run("stashes0", "stash");
  ASSERT_TRUE(shard().park("parked0", now_ns_ / ns_per_ms));
  tell("asks0", "ask x");
  messages_.run();
  EXPECT_EQ(expired_after(hour_ms + 1), 1U);
  EXPECT_FALSE(shard().describe("idle0"));
  shard().guard().unpark("parked0");
  EXPECT_EQ(expired_after(100), 2U);
}

TEST_F(ExpiryPart, AnOverdueReminderRunsFirst) {
  open();
  run("a0", "remind");
  EXPECT_EQ(expired_after(2 * hour_ms), 0U);
  DueTurns(ctx_, outflow_).run_reminders();
  EXPECT_EQ(turns_.back(), "a0 on_reminder");
  EXPECT_EQ(expired_after(hour_ms), 0U) << "the end of the reminder was a change";
  EXPECT_EQ(expired_after(1), 1U);
}

TEST_F(ExpiryPart, AShardThatClosesErasesNothing) {
  open();
  run("a0", "x");
  run("a1", "x");
  shard(0).flags().is_leaving = true;
  EXPECT_EQ(expired_after(hour_ms + 1), 1U);
  EXPECT_TRUE(shard().describe("a0"));
}

TEST_F(ExpiryPart, ABacklogDelaysExpiryEvenWhileTheMemoryForRowsIsFull) {
  TypePolicy policy;
  policy.partial_sources = {{0}};
  policy.row_budget = std::make_shared<RowBudget>(1'000);
  open(policy);
  run("a0", "x");
  shard().journal()->rows().put("a0", "key", std::string(100'000, 'x'));
  EXPECT_EQ(expired_after(2 * hour_ms), 0U);
}

TEST_F(ExpiryPart, AShardWaitsForTheBacklogOfOtherShards) {
  open();
  run("a1", "x");
  expiry_.set_horizon(type_, now_ns_ / ns_per_ms + hour_ms);
  EXPECT_EQ(expired_after(2 * hour_ms), 0U);
  expiry_.set_horizon(type_, now_ns_ / ns_per_ms);
  EXPECT_EQ(expired_after(100), 1U);
}

TEST_F(ExpiryPart, ExpiryByTheClockWaitsForNoBacklog) {
  TypePolicy policy;
  policy.partial_sources = {{0}};
  policy.erases_by_clock = true;
  open(policy);
  run("a0", "x");
  expiry_.set_horizon(type_, 0);
  EXPECT_EQ(expired_after(hour_ms), 0U);
  EXPECT_EQ(expired_after(1), 1U);
}

TEST_F(ExpiryPart, ABacklogRunsBeforeItsEntitiesExpire) {
  TypePolicy policy;
  policy.partial_sources = {{0}};
  open(policy);
  for (const char* id : {"a0", "b0", "unfed1"}) run(id, "x");
  EXPECT_EQ(expired_after(2 * hour_ms), 1U) << "the source has not started, but does not feed shard 1";
  sources_.set_outline({.source = {}, .type = type_, .is_partial = true});
  EXPECT_EQ(expired_after(100), 1U) << "its partition has not started";
  feed({"x"});
  counters_->probed_end = unanswered_offset;
  EXPECT_EQ(expired_after(100), 1U) << "the broker does not answer";
  probe();
  EXPECT_EQ(expired_after(100), 1U) << "the record waits";
  settle();
  topic_.values.emplace_back("x");
  probe();
  EXPECT_EQ(expired_after(100), 2U) << "later records do not delay it";
  EXPECT_EQ(shard().describe("a0").value(), "2");
  EXPECT_EQ(expired_after(2 * hour_ms), 2U);
}

TEST_F(ExpiryPart, AnOldProbeSaysNothingAboutNewRecords) {
  open();
  feed({"x"});
  settle();
  probe();
  EXPECT_EQ(expired_after(2 * hour_ms), 0U);
  probe();
  EXPECT_EQ(expired_after(100), 1U);
}

TEST_F(ExpiryPart, AClockThatIsSteppedForwardErasesNothingEarly) {
  open();
  EXPECT_EQ(expired_after(hour_ms - 100), 0U);
  run("a0", "x");
  ctx_.wall_clock_ahead_ns += 10'000 * hour_ms * ns_per_ms;
  EXPECT_EQ(expired_after(100), 0U);
  run("b0", "x");
  EXPECT_EQ(expired_after(hour_ms - 100), 0U);
  EXPECT_EQ(expired_after(101), 2U);
}

TEST_F(ExpiryPart, NorDoesAClockThatWasBehindForAWhile) {
  ctx_.wall_clock_ahead_ns = 10'000 * hour_ms * ns_per_ms;
  open();
  const std::int64_t right_ns = std::exchange(ctx_.wall_clock_ahead_ns, 0);
  EXPECT_EQ(expired_after(100), 0U);
  run("a0", "x");
  ctx_.wall_clock_ahead_ns = right_ns;
  EXPECT_EQ(expired_after(hour_ms), 0U);
  EXPECT_EQ(expired_after(1), 1U);
}

}  // namespace
}  // namespace shoal::engine
