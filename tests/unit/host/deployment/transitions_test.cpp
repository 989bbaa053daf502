// Goal: commands, reports and crashes change a deployment as README.md says. Method: the pure functions,
// with the reports of two members that have one shard each.

#include "host/deployment/transitions.hpp"

#include <gmock/gmock.h>

#include "host/deployment/overview.hpp"

namespace shoal::deployment {
namespace {

using Kind = management::ModuleCommand::Kind;
using Phase = management::ModuleOverview::Phase;
using Step = Deployment::Step;
using testing::HasSubstr;

class TransitionsTest : public testing::Test {
 protected:
  TransitionsTest() { report_all_done(); }

  void report_all_done() {
    answers_.clear();
    for (std::uint32_t shard = 0; shard < 2; ++shard) {
      const auto role = now_.is_empty() ? Report::Role::own_file : Report::Role::follower;
      Report report{now_.number, role, true, v1_, now_.is_empty() ? v1_ : now_.old_file};
      report.progress = {true, {}, {{"car", true, now_.new_file.has_value(), true, 2, 0, {shard}}}};
      if (now_.new_file) report.differences.emplace();
      if (now_.new_file) report.progress.generations = {{"", now_.new_file->sha256}};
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

  // The refusal; empty where there is none.
  std::string command(Kind kind, const std::optional<File>& file = {}, std::uint32_t share = full_share) {
    const Result<Next> next = after_command(now_, {kind, "cars", "", share}, file, report(0), answers_);
    if (!next) return next.error().message;
    take(next.value());
    return "";
  }

  bool advance(std::int64_t age_ms = 0) { return take(after_reports(now_, answers_, {age_ms, 1'000})); }

  void switch_to(const File& file, std::uint32_t share = full_share) {
    ASSERT_EQ(command(Kind::load, file, share), "");
    ASSERT_TRUE(advance());
    ASSERT_EQ(now_.step, Step::switching);
  }

  bool crash(const File& file, std::int64_t unix_ms) {
    const Crash one{file.sha256, unix_ms};
    return take(after_crash(now_, one, remedy_for(one, now_, 500), "a"));
  }

  Phase phase() const { return overview_of(now_, answers_).phase; }

  const File v1_{std::string(64, '1'), "1"};
  const File v2_{std::string(64, '2'), "2"};
  const File v3_{std::string(64, '3'), "3"};
  Deployment now_{"cars"};
  Answers answers_;
};

TEST_F(TransitionsTest, AModuleIsNotReportedMissingWhileAHostIsStillLoading) {
  Answers answers(1);
  const auto code_of_show = [&] {
    return after_command({}, {Kind::show, "cars", "", full_share}, {}, {}, answers).error().code;
  };
  answers.front().report = Report{.is_loading = true};
  EXPECT_EQ(code_of_show(), ErrorCode::unavailable);
  answers.front().report->is_loading = false;
  EXPECT_EQ(code_of_show(), ErrorCode::not_found);
}

TEST_F(TransitionsTest, ACanaryStaysUntilItsShareIsFull) {
  switch_to(v2_, 5);
  EXPECT_FALSE(advance());
  EXPECT_EQ(phase(), Phase::canary);
  EXPECT_THAT(command(Kind::load, v3_), HasSubstr("runs two generations"));
  EXPECT_THAT(command(Kind::forget), HasSubstr("runs two generations"));
  EXPECT_EQ(command(Kind::share), "");
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.old_file, v2_);
  EXPECT_EQ(now_.former_file, v1_);
  EXPECT_EQ(phase(), Phase::steady);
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

TEST_F(TransitionsTest, ASecondRollbackChangesNothing) {
  switch_to(v2_);
  advance();
  EXPECT_EQ(command(Kind::rollback), "");
  for (int step = 0; step < 2; ++step) {
    const Deployment before = now_;
    EXPECT_EQ(command(Kind::rollback), "");
    EXPECT_EQ(now_, before);
    EXPECT_TRUE(advance());
  }
  EXPECT_EQ(now_.old_file, v1_);
  EXPECT_TRUE(now_.knows(v2_.sha256));
  EXPECT_THAT(command(Kind::rollback), HasSubstr("has no previous version"));
}

TEST_F(TransitionsTest, ARefusedFileKeepsTheWayBackAndStaysUnknown) {
  switch_to(v2_);
  advance();
  command(Kind::load, v3_);
  report(1).failures = {{v3_.sha256, "init failed"}};
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.share, 0U) << "the other member may have switched an entity";
  EXPECT_TRUE(advance());
  EXPECT_THAT(now_.note, HasSubstr("member b: init failed"));
  EXPECT_EQ(now_.former_file, v1_);
  EXPECT_FALSE(now_.knows(v3_.sha256)) << "a restart with it runs it";
}

TEST_F(TransitionsTest, LoadingWaitsThirtySecondsForAReachableMemberOnly) {
  command(Kind::load, v2_);
  answers_[1].report.reset();
  EXPECT_FALSE(advance(loading_timeout_ms - 1));
  EXPECT_THAT(after_reports(now_, answers_, {loading_timeout_ms}).value().note,
              HasSubstr("member b has not loaded it within 30 s"));
  answers_[1].member.is_reachable = false;
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.share, full_share);
}

TEST_F(TransitionsTest, ALaneThatHangsRefusesALoadButNoRollback) {
  switch_to(v2_);
  advance();
  command(Kind::load, v3_);
  report(1).progress.is_applied = false;
  EXPECT_FALSE(advance(loading_timeout_ms - 1));
  EXPECT_TRUE(advance(loading_timeout_ms));
  EXPECT_THAT(now_.note, HasSubstr("the lanes of member b have not taken it"));
  advance();
  command(Kind::rollback);
  report(1).progress.is_applied = false;
  EXPECT_FALSE(advance(rollback_lanes_timeout_ms - 1));
  EXPECT_TRUE(advance(rollback_lanes_timeout_ms));
  EXPECT_EQ(now_.new_file, v1_);
  EXPECT_EQ(now_.share, full_share);
}

TEST_F(TransitionsTest, ALoadNeedsMembersThatAgreeAndAllowIt) {
  EXPECT_EQ(command(Kind::load, v1_), "");
  EXPECT_EQ(now_.number, 0U) << "it runs already";
  report(1).allows_loading = false;
  EXPECT_THAT(command(Kind::load, v2_), HasSubstr("hot-loading is disabled on member b"));
  report(1).running = v3_;
  EXPECT_THAT(command(Kind::load, v2_), HasSubstr("runs from different files"));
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
    report(member) = {now_.number, Report::Role::follower, true, v1_,   {},
                      false,       {{v2_.sha256, "gone"}}, {},   {true}};
  }
  EXPECT_EQ(phase(), Phase::missing);
  EXPECT_EQ(command(Kind::load, v3_), "");
  EXPECT_TRUE(advance());
  EXPECT_EQ(now_.old_file, v3_);
  EXPECT_EQ(now_.step, Step::steady);
}

}  // namespace
}  // namespace shoal::deployment
