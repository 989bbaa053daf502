// Goal: a history that is too old for the build is migrated only without members that could still run it.
// Method: the statuses of made-up members.
#include "host/application/versions.hpp"

#include <gmock/gmock.h>

#include "tests/unit/host/application/sample_revisions.hpp"

namespace shoal::application {
namespace {

using testing::HasSubstr;

const cluster::Build migrating_build{"0.4.0", 3, 4};

Revision revision_at(cluster::Version active, cluster::Version required) {
  Revision revision = revision_by_path(1);
  revision.cluster_version = active;
  revision.required_version = required;
  return revision;
}

StatusOf member_with(std::uint64_t uid, const cluster::Build& build) {
  MemberStatus status;
  status.build = build;
  return {{uid, "host-" + std::to_string(uid), true, true}, status};
}

TEST(Migration, ProceedsAmongMembersThatCannotRunTheOldVersion) {
  const Statuses statuses{member_with(1, migrating_build), member_with(2, {"0.3.1", 3, 3})};
  EXPECT_TRUE(check_migration(revision_at(1, 1), migrating_build, statuses));
}

TEST(Migration, AnOldMemberIsNamedWithTheReleasesToGoThrough) {
  Statuses statuses{member_with(1, migrating_build), member_with(2, {}), member_with(3, {"0.1.0", 1, 1})};
  statuses[1].status.reset();
  const Error why = check_migration(revision_at(1, 1), migrating_build, statuses).error();
  EXPECT_EQ(why.code, ErrorCode::bad_config);
  EXPECT_THAT(why.message, HasSubstr("member host-3 runs Shoal 0.1.0 at cluster version 1"));
  EXPECT_THAT(why.message, HasSubstr("go through 0.2.0, then 0.3.0, until"));
  EXPECT_THAT(why.message,
              HasSubstr("`shoal cluster raise-version 3`; or back up the journal, stop all hosts"));
}

TEST(Migration, ThePreviousReleaseKeepsItsWayBackUntilAnOperatorRaisesTheVersion) {
  const Statuses statuses{member_with(1, migrating_build), member_with(2, {"0.3.0", 1, 3})};
  EXPECT_THAT(check_migration(revision_at(2, 2), migrating_build, statuses).error().message,
              HasSubstr("go through 0.3.0, until"));
  EXPECT_TRUE(check_migration(revision_at(2, 3), migrating_build, statuses));
}

TEST(Migration, WaitsForAMemberWhoseBuildIsUnknown) {
  Statuses statuses{member_with(1, migrating_build), member_with(2, migrating_build)};
  statuses[1].status.reset();
  for (const bool is_reachable : {true, false}) {
    statuses[1].member.is_reachable = is_reachable;
    const Error why = check_migration(revision_at(2, 2), migrating_build, statuses).error();
    EXPECT_EQ(why.code, ErrorCode::unavailable);
    EXPECT_THAT(why.message, HasSubstr(is_reachable ? "host-2 does not answer" : "cluster down host-2"));
  }
}

TEST(Migration, AHostThatIsStillJoiningLeavesTheJournalAlone) {
  Statuses statuses{member_with(1, migrating_build)};
  statuses[0].member.is_up = false;
  EXPECT_EQ(check_migration(revision_at(2, 2), migrating_build, statuses).error().code,
            ErrorCode::unavailable);
}

TEST(FirstRevision, HasAtLeastTheLowestVersionOfTheBuild) {
  for (const auto& [noted, expected] : {std::pair(1U, 3U), {3U, 3U}, {4U, 4U}}) {
    Revision first = revision_by_path(1);
    ASSERT_TRUE(fit_to_version(first, migrating_build, {}, noted));
    EXPECT_EQ(first.cluster_version, expected);
    EXPECT_EQ(first.required_version, expected);
  }
}

}  // namespace
}  // namespace shoal::application
