// Goal: a cluster's application keeps its promises under commands and faults in any order. Method: the world
// from many seeds; planted bugs prove that its oracles see something.

#include "tests/sim/deployments/deployment_world.hpp"

#include <gmock/gmock.h>

#include <cstdint>

#include "tests/sim/seeds.hpp"

namespace shoal::sim::deployments {
namespace {

TEST(DeploymentWorld, KeepsItsPromises) {
  const std::uint64_t seeds = seed_count({.regular = 30, .sampled = 16});
  Outcome total;
  for (const std::uint64_t seed : seed_batch(seeds)) {
    const Outcome outcome = run_world(seed);
    EXPECT_EQ(outcome.violation, "") << "seed " << seed;
    total.revisions += outcome.revisions;
    total.applied_files += outcome.applied_files;
    total.automatic_rollbacks += outcome.automatic_rollbacks;
    total.ended_replacements += outcome.ended_replacements;
    total.refusals += outcome.refusals;
    total.crash_rollbacks += outcome.crash_rollbacks;
    total.failed_trials += outcome.failed_trials;
    total.promotions += outcome.promotions;
    total.raises += outcome.raises;
    total.migrations += outcome.migrations;
  }
  EXPECT_GT(total.revisions, 5 * seeds);
  EXPECT_GT(total.applied_files, seeds / 4);
  EXPECT_GT(total.automatic_rollbacks, seeds / 10);
  EXPECT_GT(total.ended_replacements, seeds);
  EXPECT_GT(total.refusals, seeds / 10);
  EXPECT_GT(total.crash_rollbacks, seeds / 10);
  EXPECT_GT(total.failed_trials, seeds / 10);
  EXPECT_GT(total.raises, seeds / 4);
  EXPECT_GT(total.migrations, seeds / 10);
  EXPECT_GT(total.promotions, seeds / 10);
}

// These seeds have found bugs. A change to the world's draws makes them ordinary seeds.
TEST(DeploymentWorld, KeepsItsPromisesWhereItOnceBrokeThem) {
  for (const std::uint64_t seed : {
           8U,     // a type without a table got its source before the load
           10U,    // a type changed without a new definition
           23U,    // starting hosts ended a replacement
           609U,   // a starting host forgot its crash, and kept the deployment from before the rollback
           572U,   // a target waited forever behind a stuck replacement
           892U,   // behind a stuck rollback
           921U,   // behind a canary
           746U,   // a starting host did not answer a reload
           797U,   // an automatic rollback abandoned a log
           1317U,  // a deployment kept the file of a revision that had lost to another with its number
           218U,   // a module that returned got its removed table, for as long as another module had a canary
           232U,   // or was switching
           57U,    // the world's Unix time began at 0, so a trial that had been ended went on
           171U,   // and needed a fallback that one host could not load
           151U,   // a few unlucky turns of the old version excused a release that throws
           192U,   // likewise
       })
    EXPECT_EQ(run_world(seed).violation, "") << "seed " << seed;
}

// A planted bug may also break other promises, on other seeds. `first_seed` only shortens the search.
void expect_caught(Bug bug, std::string_view violation, std::uint64_t first_seed = 1) {
  for (std::uint64_t seed = first_seed; seed <= 200; ++seed) {
    if (run_world(seed, bug).violation.starts_with(violation)) return;
  }
  ADD_FAILURE() << "no seed shows that " << violation;
}

TEST(DeploymentWorld, CatchesAnAnnouncementBeforeTheCommit) {
  expect_caught(Bug::early_announcement, "a revision is announced before its commit");
}

TEST(DeploymentWorld, CatchesACommitBeforeTheFiles) {
  expect_caught(Bug::files_after_commit, "a revision is committed before its files");
}

TEST(DeploymentWorld, CatchesAFencedCoordinatorThatCommits) {
  expect_caught(Bug::no_fencing, "an acknowledged revision is lost", 25);
}

TEST(DeploymentWorld, CatchesANeededFileThatIsCollected) {
  expect_caught(Bug::eager_collection, "a needed file is collected");
}

TEST(DeploymentWorld, CatchesAStaleFileThatWins) {
  expect_caught(Bug::stale_file_wins, "a stale file wins", 23);
}

TEST(DeploymentWorld, CatchesARolledBackFileThatIsAppliedAgain) {
  expect_caught(Bug::forgotten_file, "the accepted file is applied again", 11);
}

TEST(DeploymentWorld, CatchesASourceThatStartsBeforeItsMessageExists) {
  expect_caught(Bug::early_source, "a source starts before its message exists everywhere", 8);
}

TEST(DeploymentWorld, CatchesAnEndBeforeAllShardsHaveFinished) {
  expect_caught(Bug::early_end, "a replacement ends before a shard has finished");
}

TEST(DeploymentWorld, CatchesACrashThatIsForgotten) {
  expect_caught(Bug::forgotten_crash, "a crashed host opens a shard before the rollback", 20);
}

TEST(DeploymentWorld, CatchesAHostThatIsReadyBeforeItsTypesAreOpen) {
  expect_caught(Bug::early_ready, "a host is ready before its types are open", 3);
}

TEST(DeploymentWorld, CatchesAConfiguredTypeThatIsNotFound) {
  expect_caught(Bug::early_not_found, "a configured type is not found");
}

TEST(DeploymentWorld, CatchesAReplayBeforeTheCrashesAreKnown) {
  expect_caught(Bug::early_replay, "a shard is replayed before the crashes are known");
}

TEST(DeploymentWorld, CatchesAThrowingReleaseThatStays) {
  expect_caught(Bug::hidden_regressions, "a release that throws stays", 7);
}

TEST(DeploymentWorld, CatchesAReleaseThatIsBlamedForTransientFailures) {
  expect_caught(Bug::hidden_baseline, "a sound release is blamed");
}

TEST(DeploymentWorld, CatchesAPromotionWithoutTraffic) {
  expect_caught(Bug::invented_traffic, "a canary without traffic is promoted");
}

TEST(DeploymentWorld, CatchesAStepThatIsCutShort) { expect_caught(Bug::fast_clock, "a step is cut short"); }

TEST(DeploymentWorld, CatchesAVersionThatIsRaisedInOneStep) {
  expect_caught(Bug::raise_in_one_step, "a version is active beside a host that cannot read it", 48);
}

TEST(DeploymentWorld, CatchesAHostThatSkipsTheMigration) {
  expect_caught(Bug::skipped_migration, "a host runs before the migration", 3);
}

TEST(DeploymentWorld, CatchesAnOldBuildThatJoins) {
  expect_caught(Bug::blind_join, "a build that is too old joins");
}

}  // namespace
}  // namespace shoal::sim::deployments
