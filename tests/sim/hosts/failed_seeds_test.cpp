// Goal: the faults that the simulator of hosts has found stay fixed. Method: the seeds that once failed.
#include <gtest/gtest.h>

#include <utility>

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {
namespace {

// In this one a host gets shards after its farewell.
TEST(HostsWorld, HoldsOverASeedThatOnceFailed) {
  const Outcome outcome = run(random_runs().front(), 769, HostsBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << outcome.breaches.front();
}

// In this one a host joins after another's farewell, and its first table gives that one a shard.
TEST(HostsWorld, LosesNoTellOfAHostThatJoinsAfterAFarewell) {
  const Outcome outcome = run(random_runs()[1], 206, HostsBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << outcome.breaches.front();
}

// The first read of a new shard's log is the reload after a failed turn, from a light checkpoint.
TEST(HostsWorld, DoesNotTakeAReloadForARecovery) {
  const Outcome outcome = run(random_runs()[0], 3, HostsBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << outcome.breaches.front();
}

// In these a new coordinator takes over in the middle of a move.
TEST(HostsWorld, HoldsOverSeedsWithoutAJournalThatOnceFailed) {
  for (const std::uint64_t seed : {233ULL, 497ULL, 1'055ULL, 1'898ULL}) {
    const Outcome outcome = run(random_runs()[1], seed, HostsBug::none);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

// In these a sender waits for the echo of a former home that is cut off, or whose move is taken back.
TEST(HostsWorld, HoldsOverSeedsWithFaultsThatOnceFailed) {
  for (const std::uint64_t seed : {242ULL, 305ULL, 956ULL, 1'422ULL}) {
    const Outcome outcome = run(random_runs()[2], seed, HostsBug::none);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

// In these a host forwards an ask and leaves: over a link that stays broken, and over a sound one.
TEST(HostsWorld, EndsOnlyTheAsksThatAHostHasForwardedInVain) {
  for (const auto& [scenario, seed] : {std::pair(3UL, 3'814UL), std::pair(0UL, 2'600UL)}) {
    const Outcome outcome = run(without_stores(random_runs()[scenario]), seed, HostsBug::none);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

// In these a host ends while its tells are on their way to one that is lost.
TEST(HostsWorld, CountsTheTellsInDoubtOfAHostThatEnds) {
  for (const auto& [scenario, seed] : {std::pair(3UL, 522UL), std::pair(2UL, 1'368UL)}) {
    const Outcome outcome = run(without_stores(random_runs()[scenario]), seed, HostsBug::none);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

// In this one a fenced owner, in the middle of a batch, gets acknowledgements of its successor's tells.
TEST(HostsWorld, IgnoresAnAcknowledgementOfTellsThatAreNotLogged) {
  const Outcome outcome = run(pipeline_runs()[1], 28, HostsBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << outcome.breaches.front();
}

// In these an entity takes a reply token at a former home, which then learns that it has lost its log.
TEST(HostsWorld, RetriesAnAskWhoseTokenWasTakenByALostTurn) {
  for (const std::uint64_t seed : {87ULL, 97ULL, 147ULL}) {
    const Outcome outcome = run(without_stores(pipeline_runs()[1]), seed, HostsBug::none);
    EXPECT_TRUE(outcome.breaches.empty()) << "seed " << seed << ": " << outcome.breaches.front();
  }
}

// In this one a sender's shard returns to another lane of its former home, which still buffers its older
// tells.
TEST(HostsWorld, TreatsAShardThatHasReturnedAsANewSender) {
  const Outcome outcome = run(worker_runs()[2], 17, HostsBug::none);
  EXPECT_TRUE(outcome.breaches.empty()) << outcome.breaches.front();
}

}  // namespace
}  // namespace shoal::sim::hosts
