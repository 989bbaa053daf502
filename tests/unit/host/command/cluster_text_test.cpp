// Goal: what a host says of its cluster becomes lines for people, whatever is missing in it, and what is
// wrong is named first. Method: documents as a host sends them.
#include "host/command/output/cluster_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/api/json_codec.hpp"

namespace shoal::command {
namespace {

using testing::HasSubstr;

template <class T>
T reply_of(std::string_view text) {
  return management::read_reply<T>(text).value();
}

management::ClusterOverview overview() {
  return reply_of<management::ClusterOverview>(R"({
    "name": "test", "self": {"address": "a:1", "status": "Up"}, "converged": true, "leader": "a:1",
    "oldest": "b:1", "cluster_version": 1, "members": [
      {"address": "a:1", "name": "first", "status": "Up", "roles": ["x", "y"], "reachable": true,
       "observers": [], "release": "0.2.0", "load": {"cpu_percent": 12.5, "lanes_percent": 40.0,
       "resident_memory_bytes": 37000000, "shards": 64, "lag": 7}},
      {"address": "b:1", "name": "second", "status": "Up", "roles": [], "reachable": true,
       "observers": ["a:1"], "release": "0.1.0", "load": null}]})");
}

TEST(ClusterText, MembersAreATableWithNotes) {
  EXPECT_EQ(
      members_text(overview()),
      "ADDRESS  NAME    STATUS  RELEASE  ROLES  CPU%  LANES%  MEMORY  SHARDS  LAG  NOTES\n"
      "a:1      first   Up      0.2.0    x,y    12.5  40.0    35 MiB  64      7    this host, leader\n"
      "b:1      second  Up      0.1.0    -      -     -       -       -       -    oldest, suspected by a:1\n"
      "cluster version 1; all members agree\n");
}

TEST(ClusterText, WhatIsWrongIsNamed) {
  EXPECT_EQ(cluster_issue(overview()), "");
  management::ClusterOverview wrong = overview();
  wrong.is_converged = false;
  EXPECT_EQ(cluster_issue(wrong), "the members do not agree yet");
  wrong.members[1].is_reachable = false;
  EXPECT_EQ(cluster_issue(wrong), "second (b:1) is unreachable");
  EXPECT_THAT(members_text(wrong),
              HasSubstr("oldest, UNREACHABLE for a:1\ncluster version 1; second (b:1) is unreachable\n"));
  wrong.self.status = "Leaving";
  EXPECT_EQ(cluster_issue(wrong), "this host is Leaving, not Up");
}

TEST(ClusterText, AnEventIsALine) {
  EXPECT_EQ(
      event_text(reply_of<management::ClusterEvent>(R"({"time_ms": 1384000000250, "type": "UnreachableMember",
              "member": {"address": "b:1", "name": "second", "observers": ["a:1", "c:1"]}})")),
      "2013-11-09T12:26:40Z UnreachableMember second (b:1), suspected by a:1,c:1");
  EXPECT_EQ(event_text(reply_of<management::ClusterEvent>(
                R"({"time_ms": 0, "type": "LeaderChanged", "member": null, "leader": "a:1"})")),
            "1970-01-01T00:00:00Z LeaderChanged a:1");
}

TEST(ClusterText, AnExplanationSaysWhatADecisionWasMadeFrom) {
  const std::string text = explanation_text(reply_of<management::MemberExplanation>(R"({
    "node": "b:1", "watched": true, "phi": 1.5, "quarantined": true, "refutations": 2,
    "member": {"address": "b:1", "name": "second", "uid": "7", "status": "Up", "reachable": false,
               "observers": ["a:1"]},
    "events": [{"time_ms": 0, "type": "MemberUp", "member": {"address": "b:1", "name": "second"}}],
    "decisions": [{"time_ms": 0, "strategy": "keep-majority", "unstable": true, "verdict": "down-all",
      "downed": ["a:1", "b:1"], "indirectly_connected": ["b:1"],
      "members": [{"address": "b:1", "status": "Up", "reachable": false, "observers": ["a:1"]}]}]})"));
  EXPECT_EQ(text,
            "second (b:1), incarnation 7, is Up and unreachable; it is quarantined: down it and restart it\n"
            "suspected by: a:1; it has refuted 2 suspicions\n"
            "this host probes it; phi: 1.5\n"
            "events:\n"
            "  1970-01-01T00:00:00Z MemberUp second (b:1)\n"
            "downing decisions:\n"
            "  1970-01-01T00:00:00Z keep-majority: down-all, down: a:1,b:1; reachability was unstable; "
            "indirectly connected: b:1\n"
            "    b:1 Up, unreachable for a:1\n");
}

TEST(ClusterText, WhatIsMissingIsADashAndWhatIsMalformedIsRejected) {
  EXPECT_THAT(members_text(reply_of<management::ClusterOverview>("{}")),
              HasSubstr("this host is -, not Up\n"));
  EXPECT_THAT(explanation_text({}), HasSubstr("- is no longer a member\n"));
  EXPECT_THAT(event_text({}), HasSubstr(" - -"));
  for (const char* text :
       {"[]", "5", R"({"self": 1})", R"({"members": [1]})", R"({"members": [{"load": 1}]})"})
    EXPECT_FALSE(management::read_reply<management::ClusterOverview>(text)) << text;
}

}  // namespace
}  // namespace shoal::command
