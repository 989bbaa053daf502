// Goal: targets, reports and crashes change a deployment as README.md says. Method: the pure functions,
// with the reports of two members that have one shard each.

#include "host/deployment/transitions.hpp"

#include <gmock/gmock.h>

#include "host/deployment/overview.hpp"

namespace shoal::deployment {
namespace {

using Phase = management::ModuleOverview::Phase;
using Step = Deployment::Step;
using testing::HasSubstr;

class TransitionsTest : public testing::Test {
 protected:
  TransitionsTest() { report_all_done(); }

  void report_all_done() {
    answers_.clear();
    for (std::uint32_t shard = 0; shard < 2; ++shard) {
      Report report{now_.number, true};
      report.progress = {true, {}, {{"car", true, now_.new_file.has_value(), true, 2, 0, {shard}}}};
      for (const auto& file : {now_.old_file, now_.new_file}) {
        if (!file) continue;
        report.files.push_back(*file);
        report.progress.generations.push_back({file->version, file->sha256});
      }
      if (now_.new_file) report.differences.emplace();
      answers_.push_back({{shard, shard == 0 ? "a" : "b"}, report});
    }
  }

  Report& report(std::size_t member) { return answers_.at(member).report.value(); }

  bool take(const Next& next) {
    if (!next) return false;
    now_ = *next;
    report_all_done();
    return true;
  }

  // Returns the target of the next revision.
  Target target_for(const File& file, std::uint32_t share = full_share) const {
    return {.module = "cars",
            .file = file,
            .replaces = now_.destination(),
            .share = share,
            .since = now_.revision + 1};
  }

  bool take_up(const Target& target, std::int64_t age_ms = 0) {
    return take(after_target(now_, &target, answers_, {age_ms}));
  }

  bool roll_back_to(const File& file) {
    Target target = target_for(file);
    target.is_rollback = true;
    return take_up(target);
  }

  bool advance(std::int64_t age_ms = 0) { return take(after_reports(now_, answers_, {age_ms, 1'000})); }

  void switch_to(const File& file, std::uint32_t share = full_share) {
    ASSERT_TRUE(take_up(target_for(file, share)));
    ASSERT_TRUE(advance());
    ASSERT_EQ(now_.step, Step::switching);
  }

  bool crash(const File& file, std::int64_t unix_ms) {
    const Crash one{file.sha256, unix_ms};
    return take(after_crash(now_, one, remedy_for(one, now_, 500), "a"));
  }

  Phase phase() const { return overview_of(now_, answers_).phase; }

  const File v1_{std::string(64, '1'), "1", 1};
  const File v2_{std::string(64, '2'), "2", 2};
  const File v3_{std::string(64, '3'), "3", 3};
  Deployment now_{.module = "cars", .number = 1, .old_file = v1_, .revision = 1};
  Answers answers_;
};

TEST_F(TransitionsTest, ACrashDoesNotRollBackACompletedOneWayLoad) {
  now_.former_file = v2_;
  Crash one;
  one.sha256 = v1_.sha256;
  one.unix_ms = 1;
  EXPECT_EQ(remedy_for(one, now_, 500), Remedy::roll_back);
  now_.allowed.add(Loss::one_way);
  EXPECT_EQ(remedy_for(one, now_, 500), Remedy::none);
}

TEST_F(TransitionsTest, ATargetThatReplacesNothingIsInEffectAtOnce) {
  Target target = target_for(v2_);
  EXPECT_EQ(in_effect(now_, &target), now_);
  target.replaces.reset();
  EXPECT_EQ(in_effect(now_, &target).old_file, v2_);
  EXPECT_TRUE(take_up(target));
  EXPECT_EQ(now_.step, Step::steady);
  EXPECT_FALSE(take_up(target));
  EXPECT_TRUE(in_effect(now_, nullptr).is_empty());
  EXPECT_TRUE(take(after_target(now_, nullptr, {}, {})));
  EXPECT_TRUE(has_taken_up(now_, nullptr));
}

TEST_F(TransitionsTest, AnotherRevisionWithTheSameNumberIsTakenUpToo) {
  EXPECT_TRUE(take_up({.module = "cars", .file = {v2_.sha256, "2", 1}, .since = 1}));
  EXPECT_EQ(now_.old_file->sha256, v2_.sha256);
}

TEST_F(TransitionsTest, ACanaryOutlivesItsDeployment) {
  const Target target = target_for(v2_, 5);
  const Deployment followed = in_effect({"cars"}, &target);
  EXPECT_EQ(followed.old_file, v1_);
  EXPECT_EQ(followed.new_file, v2_);
  EXPECT_EQ(followed.share, 5U);
}

TEST_F(TransitionsTest, AReplacementWaitsBrieflyForAMemberThatIsStillLoading) {
  report(1).is_loading = true;
  EXPECT_FALSE(take_up(target_for(v2_), catch_up_timeout_ms - 1));
  EXPECT_TRUE(take_up(target_for(v2_), catch_up_timeout_ms));
  EXPECT_EQ(now_.step, Step::loading);
}

TEST_F(TransitionsTest, ACanaryStaysUntilItsShareIsFull) {
  switch_to(v2_, 5);
  EXPECT_FALSE(advance());
  EXPECT_EQ(phase(), Phase::canary);
  EXPECT_TRUE(take_up(target_for(v2_)));
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.old_file, v2_);
  EXPECT_EQ(now_.former_file, v1_);
  EXPECT_EQ(phase(), Phase::steady);
}

TEST_F(TransitionsTest, AThirdFileRevertsOnlyAReplacementThatWouldNotEnd) {
  switch_to(v2_);
  const Target third = target_for(v3_);
  EXPECT_FALSE(take_up(third));
  report(1).progress.stuck_count = 1;
  EXPECT_TRUE(take_up(third));
  EXPECT_EQ(now_.share, 0U);
  EXPECT_FALSE(take_up(third));
  EXPECT_TRUE(advance());
  EXPECT_TRUE(take_up(third));
  EXPECT_EQ(now_.old_file, v1_);
  EXPECT_EQ(now_.new_file, v3_);
}

TEST_F(TransitionsTest, TheEndWaitsForEveryShardOfADurableType) {
  switch_to(v2_);
  --report(1).number;
  EXPECT_FALSE(advance()) << "it has finished for another share";
  report_all_done();
  report(1).progress.types[0].finished_shards.clear();
  EXPECT_FALSE(advance()) << "the shard has no home";
  EXPECT_THAT(overview_of(now_, answers_).note, HasSubstr("1 of 2 shards of type car"));
  report(1).progress.stuck_count = 1;
  EXPECT_EQ(phase(), Phase::stuck);
  report(0).progress.types[0].finished_shards = {0, 1};
  answers_[1].report.reset();
  EXPECT_TRUE(advance()) << "a silent member without shards delays nothing";
}

TEST_F(TransitionsTest, TheNoteNamesAnUnreachableMemberThatDelaysTheEnd) {
  switch_to(v2_);
  answers_[1].report.reset();
  answers_[1].member.is_reachable = false;
  EXPECT_FALSE(advance());
  EXPECT_THAT(overview_of(now_, answers_).note, HasSubstr("`shoal cluster down b`"));
}

TEST_F(TransitionsTest, AShardWithoutHomeAndLogDelaysNothing) {
  switch_to(v2_);
  report(0).progress.types[0].is_durable = false;
  report(1).progress.types[0] = {"car", true, true, false, 2, 1};
  EXPECT_FALSE(advance());
  report(1).progress.types[0].switching_shards = 0;
  EXPECT_TRUE(advance());
}

TEST_F(TransitionsTest, ARollbackLeavesNoWayFurtherBack) {
  switch_to(v2_);
  advance();
  EXPECT_TRUE(roll_back_to(v1_));
  EXPECT_TRUE(now_.allowed.has(Loss::one_way));
  EXPECT_FALSE(now_.allowed.has(Loss::reset));
  EXPECT_TRUE(advance());
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.old_file, v1_);
  EXPECT_EQ(now_.former_file, std::nullopt);
}

TEST_F(TransitionsTest, ARefusedFileKeepsTheWayBack) {
  switch_to(v2_);
  advance();
  take_up(target_for(v3_));
  report(1).failures = {{v3_, "init failed"}};
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.share, 0U) << "the other member may have switched an entity";
  EXPECT_TRUE(advance());
  EXPECT_THAT(now_.note, HasSubstr("member b: init failed"));
  EXPECT_EQ(now_.former_file, v1_);
}

TEST_F(TransitionsTest, LoadingWaitsUntilTheNewGenerationIsReadyOnEachMember) {
  take_up(target_for(v2_));
  report(1).progress.new_not_ready = "no model";
  EXPECT_FALSE(after_reports(now_, answers_, {.of_number_ms = 89'999, .load_timeout_ms = 90'000}));
  EXPECT_THAT(after_reports(now_, answers_, {.of_number_ms = 90'000, .load_timeout_ms = 90'000}).value().note,
              HasSubstr("ready on member b within 90 s (node.module_load_timeout): no model"));
  report(1).progress.new_not_ready.clear();
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.share, full_share);
}

TEST_F(TransitionsTest, LoadingWaitsThirtySecondsForAReachableMemberOnly) {
  take_up(target_for(v2_));
  answers_[1].report.reset();
  EXPECT_FALSE(advance(load_timeout_default_ms - 1));
  EXPECT_THAT(after_reports(now_, answers_, {load_timeout_default_ms}).value().note,
              HasSubstr("member b has not loaded it within 30 s"));
  answers_[1].member.is_reachable = false;
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.share, full_share);
}

TEST_F(TransitionsTest, ALaneThatHangsBlocksNoLoad) {
  take_up(target_for(v2_));
  report(1).progress.is_applied = false;
  EXPECT_FALSE(advance(lanes_timeout_ms - 1));
  EXPECT_TRUE(advance(lanes_timeout_ms));
  EXPECT_EQ(now_.step, Step::switching);
  EXPECT_EQ(now_.share, full_share);
}

TEST_F(TransitionsTest, AHangThatBeganBeforeTheRollbackDoesNotAbandonTheFile) {
  switch_to(v2_, 5);
  ASSERT_TRUE(crash(v2_, 1));
  const Crash hang{.sha256 = v2_.sha256, .unix_ms = 2, .precedes_deployment = true};
  EXPECT_FALSE(after_crash(now_, hang, remedy_for(hang, now_, 500), "b"));
}

TEST_F(TransitionsTest, ACrashRollsBackOnceAndThenAbandonsTheFile) {
  switch_to(v2_, 5);
  EXPECT_FALSE(crash(v1_, 1));
  EXPECT_TRUE(crash(v2_, 1));
  EXPECT_EQ(now_.share, 0U);
  EXPECT_FALSE(crash(v2_, 1)) << "the same crash, read again";
  EXPECT_TRUE(crash(v2_, 2));
  EXPECT_EQ(now_.step, Step::steady);
  EXPECT_EQ(now_.old_file, v1_);
}

TEST_F(TransitionsTest, ACrashAfterTheEndRollsBackWithinTheTrialOnly) {
  switch_to(v2_);
  advance();
  EXPECT_FALSE(crash(v2_, 1'500));
  EXPECT_TRUE(crash(v2_, 1'499));
  EXPECT_EQ(now_.step, Step::switching);
  EXPECT_EQ(now_.new_file, v1_);
  EXPECT_FALSE(crash(v1_, 1'600)) << "that would bring the bad version back";
}

TEST_F(TransitionsTest, AnyFileRepairsAMissingDeployment) {
  switch_to(v2_, 5);
  for (std::size_t member = 0; member < 2; ++member) {
    EXPECT_NE(phase(), Phase::missing);
    report(member) = {now_.number, true, {}, false, {{v2_, "gone"}}, {}, {true}};
  }
  EXPECT_EQ(phase(), Phase::missing);
  EXPECT_TRUE(take_up(target_for(v3_)));
  EXPECT_EQ(now_.old_file, v3_);
  EXPECT_EQ(now_.step, Step::steady);
}

}  // namespace
}  // namespace shoal::deployment
