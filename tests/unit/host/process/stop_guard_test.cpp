// Goal: a step that takes too long is named once, and one that ends in time is not. Method: a guard whose
// time is over soon, or never, or begins with a signal; the test waits for what it says.
#include "host/process/stop_guard.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <future>

#include "host/services/control_loop.hpp"

namespace shoal::process {
namespace {

using namespace std::chrono_literals;

TEST(StopGuard, NamesTheStepThatItFindsWhenTheTimeIsOver) {
  std::promise<std::string> named;
  // The time runs from here, and both steps have to be entered within it.
  StopGuard guard(4s, [&named](const std::string& step) { named.set_value(step); });
  guard.enter("the first");
  guard.enter("the second");
  EXPECT_EQ(named.get_future().get(), "the second");
  guard.enter("the third");  // it says so once, or the promise throws
}

TEST(StopGuard, SaysNothingOfAStopThatHasEnded) {
  std::atomic<bool> text{false};
  {
    StopGuard guard(24h, [&text](const std::string&) { text = true; });
    guard.enter("all of it");
  }
  EXPECT_FALSE(text);
}

TEST(StopGuard, NamesTheStepThatASignalWaitsFor) {
  control::ControlLoop loop;  // it blocks the signals, and takes them when it runs
  std::atomic<bool> has_signal{false};
  std::promise<std::string> named;
  StopGuard guard(
      1ms, [&](const std::string& step) { named.set_value(has_signal ? step : "too early"); },
      StopGuard::From::signal);
  guard.enter("a module");
  has_signal = true;
  kill(getpid(), SIGTERM);
  EXPECT_EQ(named.get_future().get(), "a module");
  EXPECT_EQ(loop.run_until([] { return false; }, std::chrono::steady_clock::now() + 30s),
            control::ControlLoop::End::signal);
}

}  // namespace
}  // namespace shoal::process
