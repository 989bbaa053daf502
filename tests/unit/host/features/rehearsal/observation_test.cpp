// Goal: differences are named by field, whatever the encoding, and reports stay bounded. Method: examples.

#include "host/features/rehearsal/observation.hpp"

#include <gmock/gmock.h>

#include "host/api/rehearsal.hpp"

namespace shoal::rehearsal {
namespace {

using management::Rehearsal;
using testing::ElementsAre;

std::vector<std::string> differences_of(const std::string& left, const std::string& right) {
  const auto observed = [](const std::string& bytes) {
    return Observation{{"state", {Effect{{"", {bytes, unknown_codec}}}}}};
  };
  std::vector<std::string> texts;
  for (const FieldDifference& one : FieldComparer().compare(observed(left), observed(right)))
    texts.push_back(one.field + ": " + one.left + " > " + one.right);
  return texts;
}

TEST(Observation, TheOrderOfMembersAndTheFormOfNumbersMakeNoDifference) {
  EXPECT_THAT(differences_of(R"({"a":1,"b":2})", R"({"b": 2.0, "a": 1})"), ElementsAre());
}

TEST(Observation, AnAbsentMemberDiffersFromNullAndElementsShareAName) {
  EXPECT_THAT(
      differences_of(R"({"a":null,"legs":[{"gate":1},{"gate":2}]})",
                     R"({"legs":[{"gate":3},{"gate":4},5],"z":0})"),
      ElementsAre("state.a: null > ", "state.legs[].gate: 1 > 3", "state.legs[]:  > 5", "state.z:  > 0"));
}

TEST(Observation, OtherBytesAndDeepNestingAreComparedAsAWhole) {
  EXPECT_THAT(differences_of("\xff\x01", "text"), ElementsAre(R"(state: {"base64":"/wE="} > "text")"));
  const auto deep = differences_of(std::string(100'000, '[') + std::string(100'000, ']'), "[]");
  ASSERT_EQ(deep.size(), 1U);
  EXPECT_LT(deep.front().size(), 1'100U);
}

TEST(Observation, TheKeysOfALargeMapShareAName) {
  std::string map = R"({"first":0)";
  for (int key = 0; key < 1'000; ++key) map += ",\"" + std::to_string(key) + "\":0";
  const auto found = differences_of(map + "}", "{}");
  EXPECT_EQ(found.size(), 33U);
  EXPECT_EQ(found.back(), "state.*: 0 > ");
}

TEST(RehearsalReport, AFieldThatIsUnstableAnywhereIsNoDifference) {
  using Kind = management::RehearsalFinding::Kind;
  const Rehearsal differing{.types = {{"car", 1, 1, 1}},
                            .findings = {{Kind::difference, "car", "state.seen[]"}}};
  Rehearsal report = differing;
  report.merge({.findings = {{Kind::unstable, "bus", "state.seen"}, {Kind::unstable, "car", "state.see"}}});
  EXPECT_EQ(report.verdict(), Rehearsal::Verdict::differs);
  report.merge({.findings = {{Kind::unstable, "car", "state.seen"}}});
  report.merge(differing);
  EXPECT_EQ(report.verdict(), Rehearsal::Verdict::same);
}

TEST(RehearsalReport, AFullReportStillTakesACrash) {
  Rehearsal report;
  for (int field = 0; field < 300; ++field) report.merge({.findings = {{.field = std::to_string(field)}}});
  report.merge({.findings = {{management::RehearsalFinding::Kind::crash}}});
  EXPECT_TRUE(report.is_truncated);
  EXPECT_EQ(report.findings.size(), management::rehearsal_findings_max);
  EXPECT_EQ(report.findings.front().kind, management::RehearsalFinding::Kind::crash);
}

}  // namespace
}  // namespace shoal::rehearsal
