// Goal: `exchange` delivers everything that a child wrote, and never blocks on one that misbehaves. Method:
// shell scripts as children.

#include "host/process/child_process.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <thread>

namespace shoal::process {
namespace {

using namespace std::chrono_literals;

class ChildProcessTest : public testing::Test {
 protected:
  void start(const std::string& script, std::chrono::milliseconds timeout = 60s) {
    child_ = ChildProcess::start("/bin/sh", {"sh", "-c", script}).value();
    child_->set_timeout(timeout);
  }
  ChildStep step() { return child_->exchange(unsent_, received_, output_, 10ms); }
  // Returns how the child ended, or "late".
  std::string finish() {
    for (;;) {
      const ChildStep last = step();
      if (last.ending || last.is_late) return last.ending.value_or("late");
    }
  }

  const std::string large_ = std::string(4 << 20, 'x');  // more than the kernel buffers
  std::unique_ptr<ChildProcess> child_;
  std::string_view unsent_;
  std::string received_;
  std::string output_;
};

TEST_F(ChildProcessTest, SendsAndReceivesAtTheSameTime) {
  start("cat <&3 >&3; echo out; echo error >&2");
  for (unsent_ = large_; !unsent_.empty();) ASSERT_FALSE(step().is_late);
  child_->finish_sending();
  EXPECT_EQ(finish(), "with exit code 0");
  EXPECT_TRUE(received_ == large_) << received_.size();
  EXPECT_EQ(output_, "out\nerror\n");
}

TEST_F(ChildProcessTest, AChildThatNeverReadsIsLateUntilTheTimeoutRestarts) {
  start("sleep 600", 50ms);
  unsent_ = large_;
  EXPECT_EQ(finish(), "late");
  EXPECT_FALSE(unsent_.empty());
  child_->set_timeout(60s);
  EXPECT_FALSE(step().is_late);
}

TEST_F(ChildProcessTest, AChildThatFloodsIsReadInBoundedStepsAndIsLate) {
  start("yes >&3 & yes");
  while (received_.empty() || output_.empty()) ASSERT_FALSE(step().is_late);
  child_->set_timeout(50ms);
  for (ChildStep last; !last.is_late;) {
    received_.clear();
    output_.clear();
    last = step();
    ASSERT_EQ(last.received_bytes, received_.size());
    ASSERT_LT(received_.size() + output_.size(), large_.size());
  }
}

TEST_F(ChildProcessTest, TheStepThatReportsADeathHasAllOfTheChildsBytes) {
  start("head -c 70000 /dev/zero >&3; echo last words; kill -KILL $$");
  while (!child_->ending()) std::this_thread::yield();
  unsent_ = large_;
  EXPECT_EQ(step().ending, "by SIGKILL");
  EXPECT_EQ(received_.size(), 70'000U);
  EXPECT_EQ(output_, "last words\n");
  EXPECT_TRUE(unsent_.empty());
}

TEST_F(ChildProcessTest, AChildThatClosesItsStreamsDoesNotMakeTheParentSpin) {
  start("exec sleep 600 >&- 2>&- 3>&-", 300ms);
  int steps = 0;
  while (!step().is_late) ++steps;
  EXPECT_LT(steps, 40);
}

TEST_F(ChildProcessTest, VariablesAreAddedToAnEmptyEnvironment) {
  child_ = ChildProcess::start("/bin/sh", {"sh", "-c", "echo $ADDED$HOME"}, ChildProcess::Environment::empty,
                               {"ADDED=yes"})
               .value();
  EXPECT_EQ(finish(), "with exit code 0");
  EXPECT_EQ(output_, "yes\n");
}

// The parent is a process of its own, because a shell would take a stopped test for a suspended job. The
// child stops it only after the timeout has started, and continues it after the timeout would have expired.
TEST_F(ChildProcessTest, TheTimeForWhichTheParentIsStoppedDoesNotCount) {
  const auto is_in_time = [this] {
    start("read line <&3; kill -STOP $PPID; sleep 3; echo >&3; kill -CONT $PPID; sleep 600", 2s);
    unsent_ = "\n";
    while (received_.empty()) {
      if (step().is_late) return false;
    }
    return !step().is_late;
  };
  EXPECT_EXIT(std::_Exit(is_in_time() ? 0 : 1), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace shoal::process
