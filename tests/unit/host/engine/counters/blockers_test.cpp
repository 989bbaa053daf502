// Goal: each condition stops exactly the work that the table says, and what it stops runs later instead of
// becoming a dead letter. Method: fakes, driven by hand.
#include "host/engine/counters/blockers.hpp"

#include <map>
#include <utility>

#include "host/engine/inputs/due_turns.hpp"
#include "host/features/diagnostics/lane/bottlenecks.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

class BlockersPart : public DeliveryPart {
 protected:
  // One letter for each kind of work, in the order of the enum: 'x' if the blocker stops it at shard 0.
  std::string row_of(Blocker blocker) const {
    return [&]<std::size_t... work>(std::index_sequence<work...>) {
      return std::string{(shard().blockers<static_cast<Work>(work)>().has(blocker) ? 'x' : '.')...};
    }
    (std::make_index_sequence<static_cast<std::size_t>(Work::upkeep) + 1>());
  }
  void run_with_reminders(std::int64_t ms) {
    run_for_ms(ms);
    due_.run_reminders();
    run_for_ms(0);
  }
  // Kafka rejects one large emit of shard 0.
  void stall_outputs() {
    tell("a0", "emit");
    messages_.run();
    poll_log();
    kafka::DeliveryReport report = std::exchange(producer_.reports, {}).at(0);
    const std::string large(StalledBytes{}.refused, 'x');
    const std::string id = std::string(shard().journal()->emits().log_name()) + "/1/0";
    const std::array headers{shoal_header{to_bytes("shoal-emit-id"), to_bytes(id)}};
    report.ok = false;
    report.record =
        std::make_shared<const kafka::RecordCopy>(kafka::copy_of(null_bytes, to_bytes(large), headers, -1));
    ctx_.inbox.put(std::span(&report, 1));
    outflow_.outputs().take_reports();
  }

  DueTurns due_{ctx_, outflow_};
};

// The columns: record, consumed record, forwarded record, message, reliable tell, reply, turn, timer,
// reminder, activation, passivation, stop message, last turn, rollout, reset, upkeep.

TEST_F(BlockersPart, AShardThatRecoversOnlyPassivates) {
  TypePolicy policy;
  policy.durability = Durability::state;
  add_shards(policy);
  EXPECT_EQ(row_of(Blocker::recovering), "x.xxxx.xxx.x.xxx");
  poll_log();
  EXPECT_EQ(row_of(Blocker::recovering), "................");
}

TEST_F(BlockersPart, ASuspendedShardOnlyQueuesReplies) {
  add_shards();
  ctx_.shared_state.is_lease_expired = true;
  EXPECT_EQ(row_of(Blocker::lease_expired), "x.xxx.xxxxxxxxxx");
  ctx_.shards.find(type_)->memory->is_preparing = true;
  EXPECT_EQ(row_of(Blocker::preparing), "x.xxx.xxxxxxxxxx");
}

TEST_F(BlockersPart, ADurableShardNeedsNoLeaseOfTheLane) {
  open_durable();
  ctx_.shared_state.is_lease_expired = true;
  EXPECT_EQ(row_of(Blocker::lease_expired), "................");
}

TEST_F(BlockersPart, AShardThatClosesFinishesWhatItHasAccepted) {
  open_durable();
  durable_.begin_close(shard());
  EXPECT_EQ(row_of(Blocker::leaving), "..x.....xx......");
  shard().begin_stop(SHOAL_STOP_REASON_SHUTDOWN, [](const Input&) {});
  EXPECT_EQ(row_of(Blocker::closing), "..xxxx..xx...xxx");
}

TEST_F(BlockersPart, TracingDefersTurnsAndIsReportedAsSuch) {
  open_durable();
  shard().guard().set_traced(true);
  EXPECT_EQ(row_of(Blocker::crash_tracing), "......xxx.......");
  feed({"one"});
  publish_bottlenecks(sources_, outflow_);
  EXPECT_EQ(counters_->bottleneck, Bottleneck::tracing);
  records_.run();
  EXPECT_EQ(row_of(Blocker::turns_deferred), "x.x.............");
  EXPECT_THAT(turns_, testing::IsEmpty());
}

TEST_F(BlockersPart, UnacknowledgedTellsStopRecordsFirstAndThenAllNewWork) {
  open_durable();
  close(1);
  while (shard().may<Work::record>()) {
    tell("a0", "flood b1");
    run_for_ms(0);
  }
  EXPECT_EQ(row_of(Blocker::tell_window_full), "x...............");
  while (shard().may<Work::message>()) {
    tell("a0", "flood b1");
    run_for_ms(0);
  }
  EXPECT_EQ(row_of(Blocker::tell_backlog_full), "x.xx...xxx......");
  tell("a0", "later");
  run_for_ms(0);
  EXPECT_EQ(row_of(Blocker::messages_deferred), "...x............");
}

TEST_F(BlockersPart, CongestionAndTheAskWindowStopOnlyTheRecordsOfThoseWhoCauseThem) {
  add_shards();
  ctx_.shared_state.is_congested = ctx_.shared_state.is_ask_window_full = true;
  EXPECT_TRUE(shard().may<Work::record>());
  shard().flags().sends_plain_tells = true;
  ctx_.shared_state.asking_types.insert(type_);
  EXPECT_EQ(row_of(Blocker::lane_congested), "x.x.............");
  EXPECT_EQ(row_of(Blocker::ask_window_full), "x.x.............");
}

TEST(BlockerTable, StopsOnlyTheListedWorkAfterCrashesAndAtLimits) {
  const std::map<Blocker, std::string> rows{
      {Blocker::crash_hold, "x.x...xxxxxx..x."},         {Blocker::solo_turn, ".........xx...x."},
      {Blocker::crash_verdict, ".............x.."},      {Blocker::tell_cycle, "x.xx....xx......"},
      {Blocker::retrying_asks_full, "x.xxx..xxx......"}, {Blocker::open_asks_full, "x.x............."},
      {Blocker::breaker_open, "xxx.x..........."},       {Blocker::ordered_asks_full, "x.x............."},
      {Blocker::retries_full, "x.xxx..........."},       {Blocker::tell_deadlock, "x.x.....xx......"}};
  for (const auto& [blocker, row] : rows) {
    for (std::size_t work = 0; work < row.size(); ++work)
      EXPECT_EQ(blockers_of(static_cast<Work>(work)).has(blocker), row[work] == 'x') << row << " " << work;
  }
}

TEST_F(BlockersPart, NewWorkWaitsWhileOutputsAreStalled) {
  open_durable();
  tell("a0", "timer");
  tell("a0", "remind");
  run_for_ms(0);
  stall_outputs();
  EXPECT_EQ(row_of(Blocker::outputs_stalled), "x.xxx..xxx......");
  turns_.clear();
  tell("a0", "emit");
  ask("a0", "emit");
  feed({"record"});
  run_with_reminders(500);
  EXPECT_THAT(turns_, testing::IsEmpty());
  EXPECT_THAT(answers_, testing::ElementsAre(testing::HasSubstr("until Kafka accepts its outputs")));
  for (int second = 0; second < 3; ++second) {
    outflow_.outputs().retry_refused();
    run_with_reminders(1'000);
  }
  EXPECT_THAT(turns_, testing::UnorderedElementsAre("a0 emit", "a0 record", "a0 on_timer", "a0 on_reminder"));
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

TEST_F(BlockersPart, ATurnWaitsForATypeThatIsNotOpenYet) {
  open_durable();
  ctx_.catalogue.expect("late");
  feed({"type late", "next"});
  tell("b1", "type unknown");
  run_for_ms(3'000);
  EXPECT_EQ(turns_of("b1 type unknown"), 1);
  EXPECT_GT(turns_of("a0 type late"), 1);
  EXPECT_EQ(turns_of("a0 next"), 0);
  static shoal_entity_type late;
  late = table_;
  late.name = "late";
  ctx_.catalogue.add(
      {std::make_shared<modules::EntityType>(nullptr, late, &turns_), ctx_.catalogue.at(type_).placement});
  run_for_ms(60'000);
  EXPECT_EQ(turns_of("a0 next"), 1);
  EXPECT_EQ(counters_->done, 2U);
  EXPECT_EQ(counters_->dead_letters, 0U);
}

TEST_F(BlockersPart, AFullTableDelaysAReminderAndTurnsACallerAway) {
  table_.on_reminder = [](void* turns, void* slot, const shoal_turn*, shoal_bytes,
                          const shoal_continuation*) {
    static_cast<Lines*>(turns)->emplace_back("grows");
    *static_cast<std::uint32_t*>(slot) += 10;
    return shoal_status{SHOAL_STATUS_OK};
  };
  TypePolicy policy;
  policy.replica_bytes_max = 2 * 6;  // two rows of one digit for each shard
  open_durable(policy);
  tell("a0", "remind");
  tell("b0", "row");
  ask("c0", "reply");
  run_with_reminders(1'000);
  run_for_ms(3'000);
  EXPECT_THAT(answers_, testing::ElementsAre(testing::StartsWith("overloaded: ")));
  EXPECT_GT(turns_of("grows"), 1);
  ASSERT_TRUE(shard().erase(ctx_.turn, "b0", now_ns_));
  run_for_ms(60'000);
  EXPECT_EQ(shard().journal()->reminders().size(), 0U);
  due_.show();
  EXPECT_EQ(ctx_.shards.find(type_)->plan.counters->retrying.count, 0U);
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
}

TEST_F(BlockersPart, ARowWaitsUntilItsTableHasSpace) {
  TypePolicy policy;
  policy.replica_bytes_max = 2 * 3;  // one row for each shard
  open_durable(policy);
  tell("b0", "row");
  run_for_ms(0);
  feed({"row"});
  run_for_ms(3'000);
  EXPECT_EQ(counters_->done, 0U);
  ASSERT_TRUE(shard().erase(ctx_.turn, "b0", now_ns_));
  run_for_ms(60'000);
  EXPECT_EQ(counters_->done, 1U);
  EXPECT_EQ(counters_->dead_letters, 0U);
}

TEST_F(BlockersPart, TellsWaitBehindAFullMailboxAndPauseTheirSenders) {
  TypePolicy policy;
  policy.failure.on_failure = OnFailure::restart;
  policy.failure.backoff_min_ms = policy.failure.backoff_max_ms = 2'000;
  add_shards(policy);
  tell("b1", "fail");
  run_for_ms(0);
  constexpr std::ptrdiff_t floods = 100;  // more than all queues on their way can hold
  topic_.values.emplace_back("flood b1");
  ASSERT_TRUE(sources_.open(source_plan()));
  for (std::ptrdiff_t more = 1; more < floods; ++more) {
    run_for_ms(0);
    if (counters_->in == topic_.values.size()) topic_.values.emplace_back("flood b1");
  }
  EXPECT_TRUE(shard().blockers<Work::record>().has(Blocker::lane_congested));
  EXPECT_LT(turns_of("a0 flood b1"), 10);
  run_for_ms(5'000);
  EXPECT_EQ(turns_of("b1 " + std::string(20, 'x')), std::ssize(topic_.values));
  EXPECT_EQ(ctx_.counters.message_dead_letters, 1U) << "the turn that has failed";
}

}  // namespace
}  // namespace shoal::engine
