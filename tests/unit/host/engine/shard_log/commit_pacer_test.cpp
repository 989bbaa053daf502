// Goal: a shard commits as soon as those who wait need it, and no sooner. Method: a log that records its
// submissions, and a clock that the test sets.

#include "host/engine/shard_log/commit_pacer.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "host/engine/shard_log/shard_journal.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

using journal::CommitPriority;

class CommitPacerTest : public WithFakeLane, private journal::ShardCommits {
 protected:
  using Submitted = std::vector<CommitPriority>;

  CommitPacerTest() {
    clock_.context = &now_ns_;
    clock_.steady = clock_.wall = [](void* now_ns) { return *static_cast<std::int64_t*>(now_ns); };
    log_.commits = this;
    pacer_.use_log(log_);
    journal_.claim();
    journal_.claimed(claim_at(1), 0);
    journal_.recovered();
  }

  // These two functions return the submissions that they cause.
  Submitted append(CommitWait wait) {
    journal_.append_snapshot({"a", 1, 0, ""});
    pacer_.add(journal_, wait);
    return pass_ms(0);
  }
  Submitted pass_ms(std::int64_t ms) {
    now_ns_ += ms * ns_per_ms;
    pacer_.submit_due();
    return std::exchange(submitted_, {});
  }

  bool try_submit(journal::LogShard, CommitPriority priority) override {
    if (is_window_full_ && priority == CommitPriority::paced) return false;
    submitted_.push_back(priority);
    return true;
  }

  const Submitted none_;
  const Submitted paced_{CommitPriority::paced};
  const Submitted urgent_{CommitPriority::urgent};
  std::int64_t now_ns_ = 0;
  LaneClock clock_;
  CommitPacer pacer_{clock_};
  ShardJournal journal_{{.type = type_,
                         .shard = {},
                         .log = &log_,
                         .held = &held_,
                         .intervals = {50 * ns_per_ms, 200 * ns_per_ms, 1'000 * ns_per_ms},
                         .tell_times = {}}};
  Submitted submitted_;
  bool is_window_full_ = false;
};

TEST_F(CommitPacerTest, AQuietShardCommitsAtOnceAndABusyOneAfterItsInterval) {
  for (const auto& [wait, interval_ms] :
       {std::pair{CommitWait::outputs, 50}, {CommitWait::acknowledgement, 200}, {CommitWait::state, 1'000}}) {
    pass_ms(1'000);
    EXPECT_EQ(append(wait), paced_);
    EXPECT_EQ(append(wait), none_);
    EXPECT_EQ(pacer_.next_due_ns(), now_ns_ + interval_ms * ns_per_ms);
    EXPECT_EQ(pass_ms(interval_ms - 1), none_);
    EXPECT_EQ(pass_ms(1), paced_);
    EXPECT_EQ(pacer_.next_due_ns(), std::nullopt);
  }
}

TEST_F(CommitPacerTest, EmitsSkipACommitIfTheNextOneReachesTheSameTransaction) {
  EXPECT_EQ(append(CommitWait::transaction), paced_);
  pass_ms(8);
  pacer_.committed(journal_);
  pass_ms(42);
  pacer_.expect_transaction(now_ns_ + 100 * ns_per_ms);
  EXPECT_EQ(append(CommitWait::transaction), none_);
  EXPECT_EQ(pacer_.next_due_ns(), now_ns_ + 90 * ns_per_ms) << "in case no more records come";
  EXPECT_EQ(pass_ms(50), none_);
  EXPECT_EQ(append(CommitWait::transaction), paced_);

  pass_ms(50);
  pacer_.expect_transaction(now_ns_ + 5'000 * ns_per_ms);
  EXPECT_EQ(append(CommitWait::transaction), none_);
  EXPECT_EQ(pass_ms(150), paced_) << "acknowledgements may be among them";
  pass_ms(50);
  EXPECT_EQ(append(CommitWait::transaction), none_);
  EXPECT_EQ(append(CommitWait::outputs), paced_) << "tells wait for no transaction";
}

TEST_F(CommitPacerTest, EmitsSkipNoCommitIfCommitsAreSlow) {
  append(CommitWait::transaction);
  pass_ms(60);
  pacer_.committed(journal_);
  pacer_.expect_transaction(now_ns_ + 100 * ns_per_ms);
  EXPECT_EQ(append(CommitWait::transaction), paced_);
}

TEST_F(CommitPacerTest, ACallerTakesThePacedTurnsAlong) {
  append(CommitWait::state);
  EXPECT_EQ(append(CommitWait::state), none_);
  EXPECT_EQ(append(CommitWait::caller), urgent_);
  EXPECT_FALSE(journal_.has_unsubmitted());
  EXPECT_EQ(pass_ms(5'000), none_);
}

TEST_F(CommitPacerTest, AFullBatchDoesNotWaitAndItsTailOnlyBriefly) {
  append(CommitWait::state);
  journal_.schedule().bytes += CommitPacer::shard_bytes_max;
  EXPECT_EQ(append(CommitWait::state), urgent_);
  EXPECT_EQ(append(CommitWait::state), none_);
  EXPECT_EQ(pass_ms(50), paced_);
}

TEST_F(CommitPacerTest, ABacklogThatGoesOnHasNoTail) {
  journal_.schedule().bytes += CommitPacer::shard_bytes_max;
  EXPECT_EQ(append(CommitWait::state), urgent_);
  for (int batch = 0; batch < 5; ++batch) {
    EXPECT_EQ(append(CommitWait::state), none_);
    EXPECT_EQ(pass_ms(40), none_);
  }
  pacer_.add(journal_, CommitWait::state);
  EXPECT_EQ(pass_ms(0), none_);
  EXPECT_EQ(pass_ms(10), paced_) << "a tick is no work";
}

TEST_F(CommitPacerTest, BackPressureEndsTheWait) {
  append(CommitWait::state);
  append(CommitWait::state);
  pacer_.hurry();
  EXPECT_EQ(pass_ms(0), urgent_);
}

TEST_F(CommitPacerTest, ARefusedCommitIsRetriedAndAtLastBecomesUrgent) {
  is_window_full_ = true;
  EXPECT_EQ(append(CommitWait::outputs), none_);
  is_window_full_ = false;
  pacer_.log_progressed();
  EXPECT_EQ(pass_ms(50), paced_);
  pass_ms(50);
  is_window_full_ = true;
  EXPECT_EQ(append(CommitWait::outputs), none_);
  EXPECT_EQ(pass_ms(999), none_);
  EXPECT_EQ(pacer_.queued_ns(now_ns_), 999 * ns_per_ms);
  EXPECT_EQ(pass_ms(1), urgent_);
}

TEST_F(CommitPacerTest, ALostLogIsNotSubmitted) {
  append(CommitWait::state);
  append(CommitWait::state);
  journal_.revoke();
  EXPECT_EQ(pass_ms(1'000), none_);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
