// Goal: what the world of lanes checks would find a lane that answers too early, or forgets something.
// Method: every planted bug, seed after seed until one breaches, which then holds without the bug.
#include <gtest/gtest.h>

#include <iostream>

#include "tests/sim/lanes/lane_scenarios.hpp"

namespace shoal::sim {
namespace {

class BugInLanesTest : public testing::TestWithParam<LaneBug> {};

TEST_P(BugInLanesTest, IsCaught) {
  // Few seeds catch this bug: its search begins at the one that did so last.
  const std::uint64_t first = GetParam() == LaneBug::leases_after_commit ? 1'863 : 1;
  for (std::uint64_t seed = first; seed < first + lane_seeds_of_a_bug; ++seed) {
    const LaneRun run = run_lanes(seed, GetParam());
    if (run.breaches.empty()) continue;
    // Places in topics leave early as well, which is another bug: what is told comes twice, or from nobody.
    const std::string& breach = run.breaches.front();
    const bool is_of_tells = breach.find(" twice: ") != std::string::npos ||
                             breach.find("which nobody told it") != std::string::npos;
    if (GetParam() == LaneBug::tells_before_counting && !is_of_tells) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = run_lanes_without_bug(seed, GetParam());
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << name_of(GetParam()) << " was not caught";
}

INSTANTIATE_TEST_SUITE_P(Planted, BugInLanesTest, testing::ValuesIn(all_lane_bugs),
                         [](const auto& each) { return std::string(name_of(each.param)); });

// The breach has to name the guarantee that the bug breaks.
void expect_caught_in_pipelines(LaneBug bug, std::string_view guarantee,
                                decltype(run_lane_pipelines)* run_seed = run_lane_pipelines) {
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const LaneRun run = run_seed(seed, bug, nullptr);
    if (run.breaches.empty() || !run.breaches.front().starts_with(guarantee)) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = run_seed(seed, LaneBug::none, nullptr);
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << name_of(bug) << " was not caught";
}

class BugInLargeState : public testing::TestWithParam<LaneBug> {};

TEST_P(BugInLargeState, IsCaught) {
  const bool reads_too_much = GetParam() == LaneBug::ignores_resume_point;
  expect_caught_in_pipelines(GetParam(), reads_too_much ? "before the mark" : "", run_lane_large_state);
}

INSTANTIATE_TEST_SUITE_P(Planted, BugInLargeState,
                         testing::Values(LaneBug::evicts_without_holes, LaneBug::closes_holes_early,
                                         LaneBug::keeps_deleted_rows, LaneBug::deletes_after_puts,
                                         LaneBug::loses_rewritten_rows, LaneBug::keeps_erased_entity_rows,
                                         LaneBug::hides_failed_reads, LaneBug::stores_uncommitted_rows,
                                         LaneBug::marks_before_rows, LaneBug::checkpoints_stored_rows,
                                         LaneBug::deletes_log_at_light, LaneBug::recovers_cold_from_light,
                                         LaneBug::ignores_resume_point),
                         [](const auto& each) { return std::string(name_of(each.param)); });

void expect_caught_in_replacements(LaneBug bug, tests::BuildBug build_bug) {
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    const LaneRun run = run_lane_replacements(seed, bug, build_bug);
    if (run.breaches.empty()) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without = run_lane_replacements(seed, LaneBug::none, tests::BuildBug::none);
    EXPECT_TRUE(without.breaches.empty()) << "it is not the bug: " << without.breaches.front();
    return;
  }
  FAIL() << "it was not caught";
}

void expect_resurrection(LaneBug bug) {
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    const LaneRun run = run_lane_erasures(seed, bug);
    if (run.breaches.empty() || !run.breaches.front().starts_with("resurrected")) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = run_lane_erasures(seed, LaneBug::none);
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << name_of(bug) << " was not caught";
}

void expect_caught_in_transactions(LaneBug bug, std::string_view breach,
                                   decltype(&run_lane_transactions) scenario = run_lane_transactions) {
  for (std::uint64_t seed = 1; seed <= lane_seeds_of_a_bug; ++seed) {
    const LaneRun run = scenario(seed, bug, nullptr);
    if (run.breaches.empty() || !run.breaches.front().starts_with(breach)) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = scenario(seed, LaneBug::none, nullptr);
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << name_of(bug) << " was not caught";
}

void expect_caught_in_readers(LaneBug bug, std::string_view breach) {
  for (std::uint64_t seed = 1; seed <= lane_seeds_of_a_bug; ++seed) {
    if (seed % 5 == 0 || seed % 7 == 3) continue;  // pipelines and replacements take longer
    const LaneRun run = run_lane_standbys(seed, bug);
    if (run.breaches.empty() || !run.breaches.front().starts_with(breach)) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = run_lane_standbys(seed, LaneBug::none);
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << name_of(bug) << " was not caught";
}

TEST(BugInReaders, AnUncommittedRecordIsCaught) {
  expect_caught_in_readers(LaneBug::reads_ahead_uncommitted, "");
}

TEST(BugInReaders, ARecordThatALaterClaimHasVoidedIsCaught) {
  expect_caught_in_readers(LaneBug::reads_ahead_voided, "");
}

TEST(BugInReaders, AMissedErasureIsCaught) {
  expect_caught_in_readers(LaneBug::reads_ahead_no_erasures, "resurrected");
}

TEST(BugInBounds, AnAskThatRunsWhileOutputsAreStalledIsCaught) {
  expect_caught_in_pipelines(LaneBug::ignores_stalled_outputs, "stalled", run_lane_stalls);
}

TEST(BugInFragments, HalfATurnThatIsAppliedIsCaught) {
  expect_caught_in_pipelines(LaneBug::applies_half_turns, "", run_lane_fragments);
}

TEST(BugInFragments, AnEmitThatLeavesBeforeTheLastFragmentIsCaught) {
  expect_caught_in_pipelines(LaneBug::emits_before_last_fragment, "emit ", run_lane_fragments);
}

TEST(BugInTransactions, AMissingFenceIsCaught) {
  expect_caught_in_transactions(LaneBug::skips_fence, "repeated");
}

TEST(BugInTransactions, AMarkThatIsReadBeforeTheFenceIsCaught) {
  expect_caught_in_transactions(LaneBug::reads_mark_before_fence, "repeated");
}

TEST(BugInTransactions, ASplitTurnIsCaught) { expect_caught_in_transactions(LaneBug::splits_turns, "split"); }

TEST(BugInTransactions, ATrustedLostMarkIsCaught) {
  expect_caught_in_transactions(LaneBug::trusts_lost_marks, "repeated");
}

TEST(BugInTransactions, ATrustedCommitIsCaught) {
  expect_caught_in_transactions(LaneBug::trusts_commits, "what", run_lane_lost_markers);
}

TEST(BugInTransactions, ATrustedAbortedMarkIsCaught) {
  expect_caught_in_transactions(LaneBug::trusts_aborted_marks, "repeated", run_lane_lost_markers);
}

TEST(BugInTransactions, AnIdThatACheckpointForgetsIsCaught) {
  expect_caught_in_transactions(LaneBug::forgets_producer_id, "repeated");
}

// Such a mark is beyond the log's end, so the outputs never leave.
TEST(BugInTransactions, TheMarkOfAnotherJournalIsCaught) {
  expect_caught_in_transactions(LaneBug::takes_foreign_marks, "in quiet it does not come to that");
}

TEST(BugInRetries, AnOvertakenTurnIsCaught) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const LaneRun run = run_lane_retried_turns(seed, LaneBug::overtakes_retries);
    if (run.breaches.empty() || !run.breaches.front().ends_with("has records in another order")) continue;
    std::cout << "caught by seed " << seed << ": " << run.breaches.front() << "\n";
    const LaneRun without_bug = run_lane_retried_turns(seed, LaneBug::none);
    EXPECT_TRUE(without_bug.breaches.empty()) << "it is not the bug: " << without_bug.breaches.front();
    return;
  }
  FAIL() << "it was not caught";
}

TEST(BugInErasures, AnErasedEntityBackFromTheStateStoreIsCaught) {
  expect_resurrection(LaneBug::keeps_erased_states);
}

TEST(BugInErasures, AnErasedEntityBackFromAnOldStateStoreIsCaught) {
  expect_resurrection(LaneBug::trusts_old_store);
}

TEST(BugInReplacements, AnEndBeforeTheCheckpointIsCaught) {
  expect_caught_in_replacements(LaneBug::ends_before_checkpoint, tests::BuildBug::none);
}

TEST(BugInReplacements, AnOldObjectThatIsDestroyedFirstIsCaught) {
  expect_caught_in_replacements(LaneBug::none, tests::BuildBug::old_object_destroyed_first);
}

TEST(BugInReplacements, AStateUnderTheWrongVersionIsCaught) {
  expect_caught_in_replacements(LaneBug::none, tests::BuildBug::state_under_wrong_version);
}

TEST(BugInReplacements, AnEventOfTheWrongGenerationIsCaught) {
  expect_caught_in_replacements(LaneBug::none, tests::BuildBug::events_of_wrong_generation);
}

TEST(BugInReplacements, ALostReplyIsCaught) {
  expect_caught_in_replacements(LaneBug::none, tests::BuildBug::reply_lost);
}

TEST(BugInReplacements, ALostStashIsCaught) {
  expect_caught_in_replacements(LaneBug::none, tests::BuildBug::stash_lost);
}

TEST(BugInBreakers, ABreakerThatDropsWhatItHoldsIsCaught) {
  expect_caught_in_pipelines(LaneBug::drops_held_records, "the dead letter of record", run_lane_breakers);
}

TEST(BugInLanePipelines, ForgottenAsksAreCaught) {
  expect_caught_in_pipelines(LaneBug::forgets_open_asks, "one reply");
}

TEST(BugInLanePipelines, ForgottenOutcomesAreCaught) {
  expect_caught_in_pipelines(LaneBug::forgets_outcomes, "one effect");
}

TEST(BugInLanePipelines, LettersWithoutBodiesAreCaught) {
  expect_caught_in_pipelines(LaneBug::forgets_letter_bodies, "dead letters");
}

TEST(BugInLanePipelines, AForgottenOrderOfAsksIsCaught) {
  expect_caught_in_pipelines(LaneBug::forgets_ask_order, "ask order");
}

TEST(BugInLanePipelines, AForgottenRetryForIsCaught) {
  expect_caught_in_pipelines(LaneBug::forgets_retry_for, "retry_for", run_lane_retries);
}

TEST(BugInLanePipelines, AChangedRequestIdIsCaught) {
  expect_caught_in_pipelines(LaneBug::changes_request_ids, "one request id", run_lane_retries);
}

}  // namespace
}  // namespace shoal::sim
