// Goal: a turn that asks for a retry, or whose entity cannot be read, waits with everything behind it, and
// nothing becomes a dead letter. Method: fakes, driven by hand; a database that is down until the test says
// so.
#include "host/engine/entities/failures/turn_retries.hpp"

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "host/engine/inputs/blocking_run.hpp"
#include "host/engine/inputs/due_turns.hpp"
#include "host/features/diagnostics/lane/bottlenecks.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {
namespace {

enum class RetryingKind : std::uint8_t { plain, blocking, durable };

// While `is_down` is set, these ask for a retry: the messages "db" and "told", the message "dirty" (after it
// has changed the state and emitted), `on_timer`, `on_reminder`, `on_reply`, and the constructor of "c0". The
// message "count" emits the number of messages in the entity's state.
class TurnRetriesPart : public DeliveryPart, public testing::WithParamInterface<RetryingKind> {
 protected:
  TurnRetriesPart() {
    now_ns_ = steady_ns() + 3'600'000 * ns_per_ms;  // a pool's threads compare deadlines with the real clock
    is_down = true;
    is_unreadable = false;
    attempts = 0;
    wrap_type();
    if (GetParam() == RetryingKind::durable) {
      open_durable();
    } else if (GetParam() == RetryingKind::plain) {
      add_shards();
    } else {
      open_blocking();
    }
  }
  ~TurnRetriesPart() override {
    if (pool_) pool_->join();
  }

  void run_ms(std::int64_t ms) {
    for (; ms >= 0; ms -= 100) {
      for (int round = 0; round < 3; ++round) {
        run_for_ms(0);
        blocking_.run();
        EXPECT_TRUE(comes_true([this] { return !blocking_.run() && blocking_.is_idle(); }));
      }
      due_.run_reminders();
      due_.show();
      if (ms > 0) pass_ms(100);
    }
  }
  // The database comes back, and the longest back-off so far passes.
  void repair() {
    is_down = false;
    run_ms(4'000);
  }
  // Opens shard 0 again, with a module that cannot read any state.
  void reopen_unreadable() {
    run_ms(0);
    close(0);
    is_unreadable = true;
    open(0);
    turns_.clear();
  }
  const TypeCounters& type_counters() const { return *ctx_.shards.find(type_)->plan.counters; }
  std::uint64_t dead_letters() const { return ctx_.counters.message_dead_letters + counters_->dead_letters; }
  Bottleneck bottleneck() {
    publish_bottlenecks(sources_, outflow_);
    publish_bottlenecks(sources_, outflow_);
    return counters_->bottleneck;
  }

  static inline std::atomic<bool> is_down;
  static inline bool is_unreadable;
  static inline std::atomic<int> attempts;
  BlockingRun blocking_{ctx_, outflow_, settler_};
  DueTurns due_{ctx_, outflow_};

 private:
  static shoal_status ask_for_retry(const shoal_turn* turn) {
    ++attempts;
    turn->effects->set_error(turn, to_bytes("the database is down"));
    return SHOAL_STATUS_RETRY;
  }
  static shoal_status receive(void* turns, void* slot, const shoal_turn* turn, std::uint32_t,
                              shoal_bytes body) {
    const std::string_view verb = to_view(body);
    if (is_down && verb == "dirty") {
      Lines discarded;
      fake.receive(&discarded, slot, turn, 0, to_bytes("emit"));
    }
    if (is_down && (verb.starts_with("db") || verb == "told" || verb == "dirty")) return ask_for_retry(turn);
    if (verb != "count") return fake.receive(turns, slot, turn, 0, body);
    const std::string count = std::to_string(*static_cast<const std::uint32_t*>(slot));
    const shoal_emit emit{sizeof emit, 0,  to_bytes("out"),   null_bytes, to_bytes(count),
                          nullptr,     -1, SHOAL_CODEC_BYTES, 0};
    return turn->effects->emit(turn, &emit);
  }
  void wrap_type() {
    fake = table_;
    table_.receive = receive;
    table_.construct = [](void* turns, void* slot, const shoal_turn* turn) {
      return is_down && to_view(turn->entity_id) == "c0" ? ask_for_retry(turn)
                                                         : fake.construct(turns, slot, turn);
    };
    table_.on_timer = [](void* turns, void* slot, auto turn, auto name, auto next) {
      return is_down ? ask_for_retry(turn) : fake.on_timer(turns, slot, turn, name, next);
    };
    table_.on_reminder = [](void* turns, void* slot, auto turn, auto name, auto next) {
      return is_down ? ask_for_retry(turn) : fake.on_reminder(turns, slot, turn, name, next);
    };
    table_.on_reply = [](void* turns, void* slot, auto turn, auto reply, auto next) {
      return is_down ? ask_for_retry(turn) : fake.on_reply(turns, slot, turn, reply, next);
    };
    table_.load = [](void* turns, void* slot, auto version, auto from) -> shoal_status {
      return is_unreadable ? shoal_status{SHOAL_STATUS_FAILED} : fake.load(turns, slot, version, from);
    };
  }
  void open_blocking() {
    table_.execution = SHOAL_EXECUTION_BLOCKING;
    pool_ = std::make_shared<BlockingPool>(BlockingPool::Options{"fake", 1, 1});
    blocking_.open_port(add_type({}, pool_));
    blocking_.share_catalogue();
    for (const ShardId number : {ShardId{0}, ShardId{1}}) ctx_.shards.add(type_, number, nullptr, now_ns_);
  }

  static inline shoal_entity_type fake;
  std::shared_ptr<BlockingPool> pool_;
};

TEST_P(TurnRetriesPart, ARecordIsRepeatedWithBackOffAndOnlyItsEntityWaits) {
  feed({"first", "db", "last"});
  run_ms(1'200);
  tell("b0", "other");
  run_ms(0);
  EXPECT_EQ(turns_, (Lines{"a0 first", "b0 other"}));
  EXPECT_THAT(attempts.load(), testing::AnyOf(3, 4)) << "after 0, 200, 600 and 1,400 ms, less the jitter";
  EXPECT_EQ(partition().ledger().committable(), Offset{1});
  EXPECT_EQ(bottleneck(), Bottleneck::retry);
  EXPECT_EQ(type_counters().retrying.count, 1U);
  EXPECT_EQ(type_counters().retrying.id.text(), "a0");
  EXPECT_EQ(type_counters().retrying.reason.text(), "the database is down");
  tell("a0", "count");
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 first", "b0 other", "a0 db", "a0 last"}));
  EXPECT_EQ(producer_.values, Lines{"3"}) << "the entity has kept its state";
  EXPECT_EQ(partition().ledger().committable(), Offset{3});
  EXPECT_EQ(type_counters().retrying.count, 0U);
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(TurnRetriesPart, AnAskIsAnsweredAfterItsRepetition) {
  ask("a0", "db");
  ask("a0", "reply");
  run_ms(0);
  EXPECT_EQ(answers_, Lines{});
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 db", "a0 reply"}));
  EXPECT_THAT(answers_, testing::ElementsAre(testing::HasSubstr("no reply to"), "a0"));
}

TEST_P(TurnRetriesPart, NeitherATimerNorAReplyOvertakesATell) {
  for (const char* body : {"timer", "ask stash", "db"}) tell("a0", body);
  run_ms(0);
  is_down = false;
  turns_.clear();
  tell("b1", "unstash");
  run_ms(100);
  EXPECT_EQ(turns_, (Lines{"b1 unstash", "b1 stash"}));
  run_ms(300);
  EXPECT_THAT(turns_, testing::ElementsAre("b1 unstash", "b1 stash", "a0 db", testing::_, testing::_));
  EXPECT_EQ(turns_of("a0 on_timer") + turns_of(on_reply(SHOAL_STATUS_NO_REPLY)), 2);
}

TEST_P(TurnRetriesPart, ATimerIsRepeatedBeforeLaterMessages) {
  tell("a0", "timer");
  run_ms(300);
  tell("a0", "later");
  run_ms(300);
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 timer", "a0 on_timer", "a0 later"}));
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(TurnRetriesPart, AReplyIsRepeatedBeforeLaterMessages) {
  tell("a0", "ask reply");
  run_ms(300);
  tell("a0", "later");
  run_ms(300);
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 ask reply", "b1 reply", on_reply(SHOAL_STATUS_OK), "a0 later"}));
  EXPECT_EQ(shard().asks_at_risk(), 0U);
  EXPECT_EQ(dead_letters(), 0U);
}

// The tell is reliable if the type is durable.
TEST_P(TurnRetriesPart, ATellOfAnEntityRunsOnce) {
  tell("a0", "tell");
  run_ms(1'500);
  EXPECT_EQ(shard().tells().windows().size(), GetParam() == RetryingKind::durable ? 1U : 0U);
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 tell", "b1 told"}));
  EXPECT_EQ(shard().tells().windows().size(), 0U);
}

TEST_P(TurnRetriesPart, AConstructorIsRepeated) {
  for (const char* body : {"one", "two"}) tell("c0", body);
  run_ms(300);
  EXPECT_EQ(turns_, Lines{});
  repair();
  EXPECT_EQ(turns_, (Lines{"c0 one", "c0 two"}));
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(TurnRetriesPart, ATellWaitsForATypeThatIsNotOpenYetButACallerIsTurnedAway) {
  ctx_.catalogue.expect("late");
  blocking_.share_catalogue();
  tell("a0", "type late");
  ask("b1", "type late");
  run_ms(1'000);
  EXPECT_GT(std::ranges::count(turns_, "a0 type late"), 1);
  EXPECT_EQ(std::ranges::count(turns_, "b1 type late"), 1);
  EXPECT_THAT(answers_, testing::ElementsAre(testing::StartsWith("overloaded: ")));
  EXPECT_EQ(type_counters().retrying.count, 1U);
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(TurnRetriesPart, APartitionAtItsLimitIsPausedRatherThanStalled) {
  topic_.values = {"db", "second"};
  SourcePlan plan = source_plan();
  plan.in_flight_records_max = 2;
  ASSERT_TRUE(sources_.open(plan));
  run_ms(0);
  topic_.values.emplace_back("third");
  run_ms(300);
  EXPECT_EQ(counters_->in, 2U);
  EXPECT_TRUE(partition_pauses.has(sources_.readers().front()->blockers(partition()).first()));
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 db", "a0 second", "a0 third"}));
}

TEST_P(TurnRetriesPart, TellsToManyEntitiesAreBoundedByBackPressure) {
  const std::string large = "db" + std::string(retained_bytes_max / 2, ' ');
  std::size_t told = 0;
  for (; shard().may<Work::message>(); run_ms(0)) {
    ASSERT_LT(told, type_retained_bytes_max / large.size());
    tell(std::to_string(++told) + "0", large);
  }
  tell("last0", "x");
  ask("last0", "reply");
  run_ms(0);
  EXPECT_THAT(answers_, testing::ElementsAre(testing::HasSubstr("waits for retried turns")));
  repair();
  EXPECT_EQ(turns_.size(), told + 1);
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(TurnRetriesPart, TellsThatStillWaitAtShutdownAreReported) {
  tell("a0", "db");
  tell("a0", "next");
  run_ms(0);
  closing_.stop_at_shutdown(shard());
  run_ms(0);
  EXPECT_EQ(dead_letters(), 2U);
}

TEST_P(TurnRetriesPart, ParkingEndsTheWait) {
  feed({"first", "db", "last"});
  run_ms(300);
  ASSERT_TRUE(shard().park("a0", 1));
  run_ms(0);
  EXPECT_EQ(counters_->dead_letters, 2U);
  EXPECT_EQ(type_counters().retrying.count, 0U);
  shard().guard().unpark("a0");
  tell("a0", "count");
  run_ms(0);
  EXPECT_EQ(producer_.values, Lines{"1"});
}

TEST_P(TurnRetriesPart, AClosingShardDoesNotWaitForItsRetriedRecords) {
  feed({"first", "db", "last"});
  run_ms(300);
  closing_.close(shard(), std::chrono::hours(1), [this](ClosedShard closed) { closed_ = std::move(closed); });
  run_ms(300);
  EXPECT_EQ(ctx_.shards.find(type_, ShardId{0}), nullptr);
  EXPECT_EQ(topic_.committed, 1);
  EXPECT_EQ(dead_letters(), 0U);
}

INSTANTIATE_TEST_SUITE_P(Each, TurnRetriesPart,
                         testing::Values(RetryingKind::plain, RetryingKind::blocking, RetryingKind::durable));

using DurableRetriesPart = TurnRetriesPart;

TEST_P(DurableRetriesPart, AChangedStateIsRestoredAndTheTimersStay) {
  tell("a0", "timer");
  run_ms(0);
  for (const char* body : {"dirty", "count"}) tell("a0", body);
  run_ms(1'000);
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 timer", "a0 dirty", "a0 on_timer"}));
  EXPECT_EQ(producer_.values, Lines{"2"});
}

TEST_P(DurableRetriesPart, AnUnchangedStateIsNotReadFromTheLog) {
  feed({"first", "db"});
  run_ms(1'000);
  EXPECT_GT(attempts, 1);
  EXPECT_EQ(shard().reloads().wanted(), 0U);
}

TEST_P(DurableRetriesPart, AReminderIsRepeatedBeforeLaterMessagesAndFiresOnce) {
  tell("a0", "remind");
  run_ms(300);
  tell("a0", "later");
  run_ms(300);
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 remind", "a0 on_reminder", "a0 later"}));
  EXPECT_EQ(shard().journal()->reminders().size(), 0U);
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(DurableRetriesPart, AnErasureDropsARetriedReminder) {
  tell("a0", "remind");
  run_ms(300);
  ASSERT_TRUE(shard().erase(ctx_.turn, "a0", now_ns_));
  repair();
  EXPECT_EQ(turns_, Lines{"a0 remind"});
  EXPECT_EQ(shard().retrying().count, 0U);
}

TEST_P(DurableRetriesPart, TheNextOwnerRunsTheRecordsInOrder) {
  feed({"first", "db", "last"});
  run_ms(300);
  close(0);
  open(0);
  ASSERT_TRUE(sources_.open(closed_.sources.at(0)));
  repair();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 on_stop", "a0 db", "a0 last"}));
}

TEST_P(DurableRetriesPart, TheInputOfAnUnreadableEntityWaitsButACallerIsTurnedAway) {
  tell("a0", "first");
  reopen_unreadable();
  ask("a0", "reply");
  run_ms(0);
  feed({"one", "two"});
  run_ms(0);
  tell("a0", "count");
  ask("a0", "reply");
  run_ms(1'000);
  EXPECT_EQ(turns_, Lines{});
  EXPECT_THAT(answers_,
              testing::AllOf(testing::SizeIs(2), testing::Each(testing::StartsWith("unreadable: "))));
  EXPECT_EQ(bottleneck(), Bottleneck::unreadable);
  EXPECT_EQ(type_counters().unreadable.id.text(), "a0");
  EXPECT_EQ(type_counters().retrying.count, 0U);
  is_unreadable = false;
  shard().recovery().reread();
  run_ms(0);
  EXPECT_EQ(turns_, (Lines{"a0 one", "a0 two"}));
  EXPECT_EQ(producer_.values, Lines{"3"});
  EXPECT_EQ(dead_letters(), 0U);
}

TEST_P(DurableRetriesPart, ParkingAnUnreadableEntityRejectsItsInputAndKeepsItsState) {
  tell("a0", "first");
  reopen_unreadable();
  feed({"one", "two"});
  run_ms(1'000);
  EXPECT_EQ(type_counters().unreadable.count, 1U);
  ASSERT_TRUE(shard().park("a0", 1));
  ask("a0", "reply");
  run_ms(0);
  EXPECT_EQ(counters_->dead_letters, 2U);
  EXPECT_THAT(answers_, testing::ElementsAre(testing::StartsWith("parked: ")));
  EXPECT_EQ(type_counters().unreadable.count, 0U);
  is_unreadable = false;
  reopen_from_checkpoint(0);
  tell("a0", "count");
  run_ms(0);
  EXPECT_EQ(producer_.values.back(), "1");
}

INSTANTIATE_TEST_SUITE_P(Each, DurableRetriesPart, testing::Values(RetryingKind::durable));

}  // namespace
}  // namespace shoal::engine
