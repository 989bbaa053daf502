// Goal: a release is rolled back for its own failures only, and is promoted only on evidence. Method: the
// pure functions, with the reports of one member; the error rates of the rule are measured on seeded random
// turns.

#include "host/deployment/trial.hpp"

#include <gmock/gmock.h>

#include <functional>
#include <map>
#include <random>

#include "cluster/version.hpp"
#include "host/deployment/transitions.hpp"

namespace shoal::deployment {
namespace {

using Finding = Comparison::Finding;
using testing::HasSubstr;

// Returns how many of 100 releases fail within `turns`, after 2,000 turns of the old version.
int failed_releases(unsigned old_per_mille, unsigned new_per_mille, std::uint64_t turns) {
  std::mt19937 random(1);
  int failed = 0;
  for (int release = 0; release < 100; ++release) {
    Comparison seen;
    for (; seen.old_rate.turns < 2'000; ++seen.old_rate.turns)
      seen.old_rate.failures += random() % 1'000 < old_per_mille ? 1U : 0U;
    for (; seen.turns < turns && seen.finding() != Finding::failing; ++seen.turns)
      seen.regressions += random() % 1'000 < new_per_mille ? 1U : 0U;
    failed += seen.finding() == Finding::failing ? 1 : 0;
  }
  return failed;
}

TEST(Comparison, FindsATenthOfFailuresSoon) {
  EXPECT_EQ(failed_releases(0, 1'000, 10), 100);
  EXPECT_EQ(failed_releases(600, 1'000, 100), 100);
  EXPECT_EQ(failed_releases(0, 100, 300), 100);
  EXPECT_EQ(failed_releases(10, 100, 600), 100);
  EXPECT_EQ((Comparison{100, 10}.finding()), Finding::failing) << "even if the old version has never run";
}

TEST(Comparison, ToleratesTheRateOfTheOldVersion) {
  for (const unsigned rate : {1U, 10U, 100U, 500U}) EXPECT_EQ(failed_releases(rate, rate, 5'000), 0) << rate;
}

TEST(Comparison, RareFailuresCountOnlyIfTheOldVersionHasHandledTheInput) {
  EXPECT_EQ((Comparison{100'000, 10, 0, {0, 10'000'000}}.finding()), Finding::failing);
  EXPECT_EQ((Comparison{100'000, 0, 500, {0, 10'000'000}}.finding()), Finding::sound);
  EXPECT_EQ((Comparison{100, 0, 10, {0, 10'000'000}}.finding()), Finding::failing);
}

class TrialTest : public testing::Test {
 protected:
  static constexpr std::int64_t trial_ms = 1'000;

  Answers answers_with(const Evidence& evidence) const {
    Report report{now_.number, true, {v2_}};
    report.progress = {true, {{"2", v2_.sha256, 1, evidence.turns, evidence.regressions}}};
    report.progress.evidence = evidence;
    return {{{1, "a"}, report}};
  }

  bool changes(const Answers& answers, std::int64_t now_ms) {
    const Next next = after_evidence(now_, answers, {now_ms, now_ms}, trial_ms);
    now_ = next.value_or(now_);
    return next.has_value();
  }
  bool changes_on(const Evidence& evidence, std::int64_t now_ms = 1) {
    return changes(answers_with(evidence), now_ms);
  }

  void complete() { now_ = {.module = "cars", .number = 2, .old_file = v2_, .former_file = v1_}; }

  const File v1_{std::string(64, '1'), "1", 1};
  const File v2_{std::string(64, '2'), "2", 2};
  Deployment now_{.module = "cars",
                  .number = 1,
                  .step = Deployment::Step::switching,
                  .old_file = v1_,
                  .new_file = v2_,
                  .share = 5,
                  .promotion = {{5, 25}, 100},
                  .baseline = {0, 1'000'000}};
};

TEST_F(TrialTest, TheNoteOfARollbackHasBothRatesAndAnExample) {
  EXPECT_TRUE(changes_on({80, 10, 0, 0, 0, "car 7"}));
  EXPECT_EQ(now_.share, 0U);
  EXPECT_THAT(now_.note, HasSubstr("10 of 80 turns (12.5 %), against 0 of 1000000 turns (0 %) of the old "
                                   "version, for example: car 7"));
  EXPECT_FALSE(changes_on({80}, 100));
}

base::TurnTimes turns_of(std::int64_t duration_ns) {
  base::TurnTimes times;
  for (int turn = 0; turn < 30; ++turn) times.add(duration_ns);
  return times;
}

TEST_F(TrialTest, APromotionWaitsForASlowCanaryOrAGrowingLag) {
  const auto obstacle = [this](base::TurnTimes own, base::TurnTimes concurrent, const std::string& lag = "") {
    Answers answers =
        answers_with({.turns = 30, .times = own, .old_times = concurrent, .former_times = turns_of(1'000)});
    answers[0].report->progress.growing_lag = lag;
    return promotion_obstacle(now_, answers);
  };
  base::TurnTimes preempted = turns_of(10'000);
  preempted.add(500'000'000);
  EXPECT_EQ(obstacle(preempted, {}), "");
  EXPECT_THAT(obstacle(turns_of(1'000'000), {}), HasSubstr("ms per turn, against 0.001 ms"));
  EXPECT_EQ(obstacle(turns_of(1'000'000), turns_of(500'000)), "") << "both versions have become slow";
  EXPECT_EQ(obstacle(turns_of(1'000), {}, "cars/3"), "the lag of cars/3 is growing");
}

// Ten entities have a hundred turns each. `write` returns what an entity's turn with that number stores.
base::Growth growth_of(const std::function<base::Growth::Write(int)>& write) {
  base::Growth growth;
  for (int entity = 0; entity < 10; ++entity) {
    std::uint8_t warm_up = 0;
    for (int turn = 0; turn < 100; ++turn) growth.add(write(turn), warm_up);
  }
  return growth;
}

base::Growth growth_of(base::Growth::Write each) {
  return growth_of([each](int) { return each; });
}

TEST_F(TrialTest, OnlyGrowthThatGoesOnHoldsAPromotion) {
  using Write = base::Growth::Write;
  const auto obstacle = [this](const base::Growths& growths) {
    Answers answers = answers_with({30});
    answers[0].report->progress.types = {{.name = "car", .growths = growths}};
    EXPECT_EQ(doubt_about(now_, answers).empty(), promotion_obstacle(now_, answers).empty());
    EXPECT_FALSE(changes(answers, 1)) << "growth alone causes no rollback";
    return promotion_obstacle(now_, answers);
  };
  const base::Growth flat = growth_of(Write{0, 20});
  const base::Growth rising = growth_of(Write{100, 20});
  EXPECT_THAT(obstacle({rising, {}, flat}),
              HasSubstr("adds 100 bytes per turn to the states and rows of type car"));
  EXPECT_THAT(obstacle({growth_of(Write{0, 2'000}), {}, flat}), HasSubstr("writes 2000 bytes"));
  const std::map<std::string, base::Growths> sound{
      {"a large field is filled once",
       {growth_of([](int turn) { return Write{turn == 50 ? 99'000 : 0}; }), {}, flat}},
      {"a short list fills up", {growth_of([](int turn) { return Write{turn < 50 ? 80 : 0}; }), {}, flat}},
      {"a buffer is flushed",
       {growth_of([](int turn) { return Write{turn % 4 < 3 ? 1'000 : -3'000}; }), {}, flat}},
      {"events have a new field", {growth_of(Write{0, 500}), {}, flat}},
      {"the old version grew too", {rising, {}, growth_of(Write{60})}},
      {"the old version grows now", {rising, growth_of(Write{60}), flat}},
      {"the old version has not run", {rising, {}, {}}}};
  for (const auto& [name, growths] : sound) EXPECT_EQ(obstacle(growths), "") << name;
}

TEST_F(TrialTest, MemoryAndDeathsHoldAPromotionBeforeTheyRollBack) {
  const Deployment canary = now_;
  const auto share_after = [&](const Strain& strain) {
    now_ = canary;
    Answers answers = answers_with({30});
    answers[0].report->strain = strain;
    answers[0].report = decode_report(encode(*answers[0].report)).value();
    changes(answers, 100);
    return now_.share;
  };
  EXPECT_EQ(share_after({200, 399, 1'000}), 25U);
  EXPECT_EQ(share_after({200, 400, 1'000}), 5U);
  EXPECT_EQ(share_after({200, 900, 1'000}), 0U);
  EXPECT_EQ(share_after({880, 950, 1'000}), 25U) << "it was nearly full before";
  EXPECT_EQ(share_after({200, 900, 0}), 25U);
  EXPECT_EQ(share_after({.deaths = 1}), 25U);
  EXPECT_EQ(share_after({.deaths = 2}), 5U);
  EXPECT_EQ(share_after({.deaths = 3}), 0U);
  EXPECT_EQ(share_after({.deaths = 1, .has_died_of_memory = true}), 0U);
  EXPECT_THAT(now_.note, HasSubstr("member a died once without a report, while its memory was filling up"));
}

TEST_F(TrialTest, AnOutageOfBothVersionsIsNoEvidence) { EXPECT_FALSE(changes_on({100, 25, 0, 1'900, 600})); }

TEST_F(TrialTest, AFewUnluckyTurnsOfTheOldVersionDoNotExcuseARelease) {
  const auto is_rolled_back_after = [this, switching = now_](std::uint64_t old_failures) {
    now_ = switching;
    now_.share = full_share;
    now_.baseline = {30, 1'500};
    Answers answers = answers_with({0, 0, 0, 40, old_failures});
    answers[0].report->differences.emplace();
    now_ = after_reports(now_, answers, {}).value();
    return changes_on({2'000, 200});
  };
  EXPECT_TRUE(is_rolled_back_after(3));
  EXPECT_FALSE(is_rolled_back_after(10)) << "an outage affects both versions";
}

TEST_F(TrialTest, ATrialResumesAfterARefusedLoadUnlessItsReleaseIsOneWay) {
  constexpr std::int64_t now_ms = 10 * trial_ms;
  const Target third{.module = "cars", .file = {std::string(64, '3'), "3", 3}, .replaces = v2_, .since = 3};
  for (const bool is_one_way : {false, true}) {
    complete();
    now_.ended_ms = now_ms;
    if (is_one_way) now_.allowed.add(Loss::one_way);
    now_ = after_target(now_, &third, answers_with({}), {}).value();
    Answers refusal = answers_with({});
    refusal[0].report->failures.push_back({third.file, "its init failed"});
    now_ = after_reports(now_, refusal, {}).value();
    ASSERT_EQ(now_.step, Deployment::Step::steady);
    EXPECT_EQ(changes_on({100, 100}, now_ms), !is_one_way);
  }
}

TEST_F(TrialTest, ARareRegressionIsRolledBackBeforeTheTrialEnds) {
  complete();
  EXPECT_FALSE(changes_on({1'000'000, 2}, 900));
  EXPECT_TRUE(changes_on({1'000'000, 3}, 899));
  EXPECT_EQ(now_.destination(), v2_);
  EXPECT_FALSE(changes_on({100, 100}, trial_ms));
  EXPECT_TRUE(changes_on({}, 900)) << "even if the members have restarted";
  EXPECT_EQ(now_.destination(), v1_);
}

TEST_F(TrialTest, NeitherARollbackNorAllowedFailuresAreJudged) {
  now_.cause = Deployment::Cause::rollback;
  EXPECT_FALSE(changes_on({100, 100}));
  complete();
  now_.allowed.add(Loss::failures);
  EXPECT_FALSE(changes_on({100, 100}));
}

TEST_F(TrialTest, AOneWayCanaryIsHaltedForGood) {
  now_.allowed.add(Loss::one_way);
  EXPECT_TRUE(changes_on({100, 0, 10}));
  EXPECT_EQ(now_.share, 5U);
  EXPECT_FALSE(changes_on({100}, 100));
}

TEST_F(TrialTest, ASuspectCanaryIsHeldAfterRestartsUntilTheOldVersionFailsAsOften) {
  EXPECT_TRUE(changes_on({100, 3}, 100));
  EXPECT_FALSE(changes_on({100, 3}, 100));
  now_ = decode_deployment(to_entry(now_).bytes).value();
  EXPECT_FALSE(changes_on({1'000}, 100));
  EXPECT_EQ(now_.share, 5U);
  EXPECT_TRUE(changes_on({1'000, 0, 0, 1'000, 3}, 100));
  EXPECT_EQ(now_.share, 25U);
}

TEST_F(TrialTest, TheNoteOfAWithdrawnLoadCanFollowTheModulesName) {
  now_.step = Deployment::Step::loading;
  const Target back{.module = "cars", .file = v1_, .replaces = v2_, .since = 3};
  EXPECT_EQ(after_target(now_, &back, answers_with({}), {}).value().note,
            "2 (222222222222) was rolled back while it was loading");
}

TEST_F(TrialTest, AStepNeedsTimeTrafficAndEveryMembersEvidence) {
  EXPECT_FALSE(changes_on({20}, 99));
  EXPECT_FALSE(changes_on({19}, 100));
  Answers answers = answers_with({20});
  answers.push_back({{2, "b"}, std::nullopt});
  EXPECT_FALSE(changes(answers, 100));
  answers.pop_back();
  answers.front().report->progress.stuck_count = 1;
  EXPECT_FALSE(changes(answers, 100));
  EXPECT_TRUE(changes_on({20}, 100));
  EXPECT_EQ(now_.share, 25U);
  EXPECT_FALSE(changes_on({20}, 100));
}

}  // namespace
}  // namespace shoal::deployment
