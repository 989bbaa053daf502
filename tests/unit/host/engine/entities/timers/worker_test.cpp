// Goal: a worker starts with its shard, restarts with a growing back-off, gets all records of its partition,
// and does not start where it must not run. Method: the parts of a lane with fakes, driven by hand.
#include "host/engine/entities/timers/worker.hpp"

#include "host/engine/inputs/due_turns.hpp"
#include "host/engine/inputs/ready_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class WorkerPart : public LanePartTest {
 protected:
  // The constructor notes its turn. That of worker 0 fails until `turns_` has `failing_starts` entries.
  static inline std::size_t failing_starts = 0;

  WorkerPart() {
    failing_starts = 0;
    table_.construct = [](void* lines, void* slot, const shoal_turn* turn) -> shoal_status {
      Lines& turns = *static_cast<Lines*>(lines);
      turns.push_back(std::string(to_view(turn->entity_id)) + " of " + std::to_string(turn->shard_count));
      new (slot) std::uint64_t{0};
      if (turn->shard != 0 || turns.size() > failing_starts) return SHOAL_STATUS_OK;
      turn->effects->set_error(turn, to_bytes("no database"));
      return SHOAL_STATUS_FAILED;
    };
    policy_.has_workers = true;
    policy_.failure.backoff_min_ms = 100;
    policy_.failure.backoff_max_ms = 1'000;
  }

  void run_for_ms(std::int64_t ms) {
    for (std::int64_t passed = 0; passed < ms; ++passed, pass_ms(1)) {
      ready_.run_timers();
      ready_.run_ready();
      messages_.run();
      due_.start_workers();
      poll_log();
    }
  }
  // Returns the time until the next turn.
  std::int64_t await_turn_ms() {
    std::int64_t waited = 0;
    for (const std::size_t before = turns_.size(); turns_.size() == before && waited < 2'000; ++waited)
      run_for_ms(1);
    return waited;
  }
  std::string shown_failure() {
    due_.show();
    return ctx_.shards.find(type_)->plan.counters->worker_failure.text();
  }

  TypePolicy policy_;
  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
  DueTurns due_{ctx_, outflow_};
};

TEST_F(WorkerPart, EachShardStartsItsWorkerOnceUnlessWorkersAreHeld) {
  add_shards(policy_);
  due_.hold_workers();
  run_for_ms(10);
  EXPECT_EQ(turns_, Lines{});
  due_.release_workers();
  run_for_ms(10);
  EXPECT_EQ(turns_, (Lines{"0 of 2", "1 of 2"}));
}

TEST_F(WorkerPart, ThePausesOfAFailingWorkerGrowToTheMaximumAndItsFailureIsShown) {
  failing_starts = 8;
  add_shards(policy_);
  run_for_ms(1);
  for (const std::int64_t pause_ms : {100, 200, 400, 800, 1'000, 1'000, 1'000}) {
    EXPECT_THAT(await_turn_ms(), testing::AllOf(testing::Ge(pause_ms * 4 / 5), testing::Le(pause_ms + 1)));
  }
  EXPECT_EQ(shard(0).entity_count(), 1U);
  EXPECT_EQ(shown_failure(), "worker 0 has failed 7 times in a row (no database)");
  pass_ms(policy_.failure.failure_window_ms);
  EXPECT_EQ(shown_failure(), "");
  tell("0", "fail");
  await_turn_ms();
  EXPECT_LE(await_turn_ms(), 101);
}

TEST_F(WorkerPart, ADurableWorkerKeepsItsStateThroughAFailure) {
  policy_.durability = Durability::state;
  add_shards(policy_);
  due_.start_workers();
  EXPECT_EQ(turns_, Lines{}) << "the shards do not have their logs yet";
  run_for_ms(5);
  tell("0", "x");
  run_for_ms(5);
  tell("0", "fail");
  run_for_ms(200);
  EXPECT_EQ(turns_, (Lines{"0 of 2", "1 of 2", "0 x", "0 fail", "0 of 2"}));
  EXPECT_EQ(shard(0).describe("0").value(), "1");
}

TEST_F(WorkerPart, AParkedWorkerStartsOnlyAfterItIsUnparked) {
  failing_starts = 1;
  policy_.failure.on_failure = OnFailure::park;
  add_shards(policy_);
  run_for_ms(500);
  EXPECT_EQ(turns_, (Lines{"0 of 2", "1 of 2"}));
  ctx_.shards.find(type_)->memory->unpark("0");
  run_for_ms(1);
  EXPECT_EQ(turns_.back(), "0 of 2");
}

TEST_F(WorkerPart, NoWorkerStartsInAShardThatCloses) {
  add_shards(policy_);
  shard(0).worker()->retire();
  run_for_ms(10);
  EXPECT_EQ(turns_, Lines{"1 of 2"});
}

TEST_F(WorkerPart, AWorkerWithoutALogNeedsTheLease) {
  add_shards(policy_);
  ctx_.lease.set({}, {});
  run_for_ms(10);
  EXPECT_EQ(turns_, Lines{});
}

TEST_F(WorkerPart, ALocalWorkerNeedsNoLease) {
  policy_.is_local = true;
  add_shards(policy_);
  ctx_.lease.set({}, {});
  tell("0", "timer");
  run_for_ms(20);
  EXPECT_EQ(turns_, (Lines{"0 of 2", "0 timer", "1 of 2", "0 on_timer"}));
}

TEST_F(WorkerPart, TheRecordsOfAPartitionGoToItsWorkerWhateverTheirKey) {
  add_shards(policy_);
  feed({"x", "refuse"});
  while (records_.run()) continue;
  EXPECT_EQ(turns_, (Lines{"0 of 2", "0 x", "0 refuse"}));
  EXPECT_EQ(dead_letter_log_.read({}, 1).entries.at(0).id, "0");
}

}  // namespace
}  // namespace shoal::engine
