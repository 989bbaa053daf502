// Goal: /v1/dead-letters merges the members' lists, and its cursor keeps each member's place. Method: the
// route against fake members.
#include "host/api/json_codec.hpp"
#include "tests/unit/host/http/routes_fixture.hpp"

namespace shoal::management {
namespace {

class DeadLetterRoutesTest : public RoutesTest {
 protected:
  void add_member(const std::string& name, const std::vector<std::int64_t>& times_ms,
                  const std::string& last) {
    DeadLetterList list{.dead_letters = {}, .last = last, .missed = 1};
    for (const std::int64_t time_ms : times_ms)
      list.dead_letters.push_back({1, time_ms, "record", "undecodable", "", "aircraft", "N1", "flight"});
    host_.fake_shards.add_member(name, MemberAnswer{200, write_json(value_of(list))});
  }
  DeadLetterList list(const std::string& query) {
    return read_reply<DeadLetterList>(get("/v1/dead-letters?" + query).body).value();
  }
  static std::string hosts_of(const DeadLetterList& list) {
    std::string hosts;
    for (const DeadLetter& letter : list.dead_letters) hosts += letter.host;
    return hosts;
  }
};

TEST_F(DeadLetterRoutesTest, TheLatestOfAllMembersAreListedOldestFirst) {
  add_member("a", {10, 30, 40}, "1-7");
  add_member("b", {20, 35}, "2-9");
  const DeadLetterList latest = list("limit=4");
  EXPECT_EQ(hosts_of(latest), "baba");
  EXPECT_EQ(latest.last, "1-7.2-9");
  EXPECT_EQ(hosts_of(list("limit=4&after=0")), "ababa")
      << "a later page skips nothing that its cursor passes";
}

TEST_F(DeadLetterRoutesTest, ASilentMemberKeepsItsPlaceAndAFormerOneIsForgotten) {
  add_member("a", {10}, "1-7");
  host_.fake_shards.add_member("b", error(ErrorCode::deadline, "no reply"));
  const DeadLetterList page = list("after=1-5.2-3.8-4");
  EXPECT_EQ(page.last, "1-7.2-3");
  EXPECT_EQ(page.missed, 1U);
  EXPECT_EQ(page.unanswered.value_or(std::vector<UnansweredMember>()).at(0).name, "b");
}

}  // namespace
}  // namespace shoal::management
