// Goal: the status names each source and sink that a member lacks, for as long as it is a member; who gives
// no status is asked again. Method: members that answer at once with given documents.
#include "host/control/api/member_differences.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::control::differences_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

struct Members final : management::ShardsApi {
  Result<management::ShardTable> table(const std::string&) override { return none; }
  void shards_here(const std::string&, management::Callback<std::vector<management::ShardHere>>) override {}
  Result<std::vector<management::MessageInfo>> messages(const std::string&) override { return none; }
  Result<std::optional<management::MemberName>> other_home(const std::string&, const std::string&) override {
    return none;
  }
  Result<std::vector<management::MemberName>> members() override {
    std::vector<management::MemberName> all;
    all.reserve(lines.size());
    for (const auto& [name, text] : lines) all.push_back({static_cast<std::uint64_t>(name[0]), name, ""});
    return all;
  }
  void call(const management::MemberName& member, management::MemberRequest, std::chrono::milliseconds,
            management::Callback<management::MemberAnswer> done) override {
    ++calls;
    const std::string& text = lines.at(member.name);
    if (text == "lost") return;
    if (text.empty()) return done(none);
    done(management::MemberAnswer{200, R"({"sharding": {"sources_and_sinks": )" + text + "}}"});
  }

  Error none = error(ErrorCode::unavailable, "no answer");
  std::map<std::string, std::string> lines;  // by member
  int calls = 0;
};

TEST(MemberDifferencesTest, WhatAMemberLacksIsNamedWhileItIsThere) {
  Members members;
  const std::string source = R"({"kind": "source", "name": "s", "topic": "in", "type": "cars"})";
  const std::string sink = R"({"kind": "sink", "name": "t", "topic": "out", "type": null})";
  members.lines = {{"a", "[" + source + "," + sink + "]"}, {"b", "[" + sink + "]"}, {"c", ""}, {"d", "[1]"}};
  MemberDifferences differences(members);
  const MemberDifferences::Clock::time_point start;
  differences.poll(start);
  differences.poll(start + 1s);
  EXPECT_EQ(members.calls, 4);
  EXPECT_THAT(
      differences.messages(),
      ElementsAre(StartsWith("source s from topic in to type cars is missing on b, so the partitions")));
  EXPECT_THAT(differences.sinks(), ElementsAre("t"));

  members.lines["c"] = "[]";
  differences.poll(start + 3s);
  EXPECT_EQ(members.calls, 6);
  EXPECT_THAT(differences.messages(),
              ElementsAre(StartsWith("sink t to topic out is missing on c, so emits to it"),
                          StartsWith("source s from topic in to type cars is missing on b, c, so")));

  members.lines.erase("b");
  members.lines.erase("c");
  differences.poll(start + 4s);
  EXPECT_THAT(differences.messages(), IsEmpty());
}

TEST(MemberDifferencesTest, AFirstCallThatIsLostIsRepeatedBeforeItsTimeIsOver) {
  Members members;
  members.lines = {{"a", "lost"}};
  MemberDifferences differences(members);
  const MemberDifferences::Clock::time_point start;
  differences.poll(start);
  members.lines["a"] = "[]";
  differences.poll(start + 100ms);
  EXPECT_FALSE(differences.has_tried_all());
  differences.poll(start + 300ms);
  EXPECT_TRUE(differences.has_tried_all());
}

}  // namespace
}  // namespace shoal::control::differences_test
