// Goal: every issue leaves the host complete, keeps its start time, and routine ones appear only if they
// last. Method: updates at chosen times.
#include "host/services/issue_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::control {
namespace {

using management::HealthIssue;

TEST(IssueLog, CompletesAnIssueAndKeepsItsStartUntilItEnds) {
  IssueLog log("a");
  const HealthIssue parked{.code = "parked_entities", .message = "3 are parked", .type = "car"};
  log.update({parked}, 1'000);
  const HealthIssue shown = log.update({parked}, 60'000).at(0);
  EXPECT_EQ(shown.since, "1970-01-01T00:00:01Z");
  EXPECT_EQ(shown.host, "a");
  EXPECT_EQ(shown.about, "car");
  EXPECT_EQ(shown.command, "shoal entity parked car");
  EXPECT_NE(shown.cause, "");
  log.update({}, 61'000);
  EXPECT_EQ(log.update({parked}, 62'000).at(0).since, "1970-01-01T00:01:02Z");
}

TEST(IssueLog, TheSubjectIsTheNarrowestThatCoversTheIssue) {
  std::vector<HealthIssue> issues{{.code = "minority"},
                                  {.code = "no_home", .type = "car", .shards = {3}},
                                  {.code = "no_home", .type = "car", .shards = {3, 4}}};
  IssueLog("a").complete(issues, 0);
  EXPECT_EQ(issues[0].about, "a");
  EXPECT_EQ(issues[1].about, "car/3");
  EXPECT_EQ(issues[2].about, "car");
}

TEST(IssueLog, AnIssueNamesItsHostForReadersOnOtherHosts) {
  std::vector<HealthIssue> issues{{.code = "journal_lost", .cause = "this host has lost this host's claim"}};
  IssueLog("b").complete(issues, 0);
  EXPECT_EQ(issues[0].message, "host b no longer owns its journal");
  EXPECT_EQ(issues[0].cause, "host b has lost host b's claim");
}

TEST(IssueLog, ARoutineIssueIsReportedOnlyIfItLasts) {
  IssueLog log("a");
  const HealthIssue waiting{.code = "source_waiting", .cause = "the start offset is not known yet"};
  EXPECT_THAT(log.update({waiting}, 0), testing::IsEmpty());
  EXPECT_THAT(log.update({waiting}, IssueLog::routine_ms - 1), testing::IsEmpty());
  EXPECT_EQ(log.update({waiting}, IssueLog::routine_ms).at(0).since, "1970-01-01T00:00:00Z");
}

}  // namespace
}  // namespace shoal::control
