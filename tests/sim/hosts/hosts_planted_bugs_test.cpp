// Goal: the world of whole hosts finds each planted bug. Method: the scenario that is made for the bug,
// over the seeds that it has without one.
#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {
namespace {

std::string_view scenario_for(HostsBug bug) {
  if (bug == HostsBug::former_self_answered) return "tokens_outlast_their_asker";
  return bug == HostsBug::credit_lost ? "full_host_costs_one_hold" : "messages_in_every_phase_then_silence";
}

class HostsBugTest : public testing::TestWithParam<HostsBug> {};

TEST_P(HostsBugTest, IsCaught) {
  const Scenario& scenario = *std::ranges::find(stories(), scenario_for(GetParam()), &Scenario::name);
  for (std::uint64_t seed = 1; seed <= scenario.seeds; ++seed) {
    const Outcome outcome = run(scenario, seed, GetParam());
    if (outcome.breaches.empty()) continue;
    std::cout << "caught by seed " << seed << ": " << outcome.breaches.front() << "\n";
    return;
  }
  FAIL() << name_of(GetParam()) << " was not caught";
}

INSTANTIATE_TEST_SUITE_P(Planted, HostsBugTest, testing::ValuesIn(all_hosts_bugs),
                         [](const auto& each) { return std::string(name_of(each.param)); });

// The breach has to name the guarantee that the bug breaks.
void expect_caught(HostsBug bug, const Scenario& scenario, std::string_view guarantee) {
  for (std::uint64_t seed = 1; seed <= scenario.seeds; ++seed) {
    const Outcome outcome = run(scenario, seed, bug);
    if (outcome.breaches.empty() || !outcome.breaches.front().starts_with(guarantee)) continue;
    std::cout << "caught by seed " << seed << ": " << outcome.breaches.front() << "\n";
    return;
  }
  FAIL() << name_of(bug) << " was not caught";
}

TEST(BugInPacing, AReplyBeforeItsCommitIsCaught) {
  expect_caught(HostsBug::reply_before_commit, random_runs().back(), "emit ");
}

TEST(BugInPacing, AnOvertakenCommitIsCaught) {
  expect_caught(HostsBug::paced_commit_overtaken, random_runs().front(), "ordered commits");
}

TEST(BugInPacing, PacedTurnsThatAHandoverLeavesBehindAreCaught) {
  expect_caught(HostsBug::paced_turns_left_behind, random_runs().front(), "the offset of partition");
}

TEST(BugInWorkers, AWorkerThatIsNotStartedAfterAMoveIsCaught) {
  expect_caught(HostsBug::worker_not_restarted, worker_runs().front(), "workers");
}

TEST(BugInReplicas, APullThatIsAnsweredBeforeItsCommitIsCaught) {
  expect_caught(HostsBug::pull_answered_early, replica_stories().front(), "monotonic replicas");
}

TEST(BugInReplicas, AMissedErasureIsCaught) {
  expect_caught(HostsBug::erasure_missed, replica_runs().front(), "converging replicas");
}

TEST(BugInReplicas, ATurnBeforeTheReplicaIsCompleteIsCaught) {
  expect_caught(HostsBug::turn_before_replica, replica_runs().front(), "complete replicas");
}

TEST(BugInHostPipelines, TellsGivenUpAreCaught) {
  expect_caught(HostsBug::refused_tells_given_up, pipeline_stories()[1], "back-pressure");
}

TEST(BugInHostPipelines, EarlyOffsetsAreCaught) {
  expect_caught(HostsBug::acknowledged_when_sent, pipeline_runs()[1], "safe records");
}

TEST(BugInHostPipelines, FalseRefusalsAreCaught) {
  expect_caught(HostsBug::doubt_called_refusal, pipeline_runs()[1], "honest status");
}

}  // namespace
}  // namespace shoal::sim::hosts
