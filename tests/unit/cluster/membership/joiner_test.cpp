// Goal: only the first seed begins a cluster, and only when all others are outsiders or after the time-out;
// a node that is not let in asks again, and gives up when it is told to. Method: the joiner with its time
// moved by hand.

#include "cluster/membership/joiner.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

class JoinerTest : public testing::Test, protected JoinActions {
 protected:
  void ask_seed(const std::string& address, std::uint32_t of_round) override {
    asked.push_back(address);
    round = of_round;
  }
  void request_join(const std::string& address) override { requested.push_back(address); }
  void form_cluster() override { has_formed = true; }
  void invite(const std::string& address) override { invited.push_back(address); }
  void give_up() override { has_given_up = true; }

  void run(Joiner& joiner, std::int64_t from_ms, std::int64_t to_ms) {
    for (std::int64_t now_ms = from_ms; now_ms <= to_ms; now_ms += 100) joiner.tick(now_ms, *this);
  }

  // Each address answers the last question, with the uid 1.
  void answer(Joiner& joiner, const std::vector<std::string>& addresses) {
    for (const std::string& address : addresses) joiner.found_outsider(address, Uid{1}, round, *this);
  }

  std::uint32_t round = 0;
  std::vector<std::string> asked;
  std::vector<std::string> invited;
  std::vector<std::string> requested;
  bool has_formed = false;
  bool has_given_up = false;
};

TEST_F(JoinerTest, TheFirstSeedWaitsForTheOthersBeforeItBegins) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  run(joiner, 0, 4'900);
  EXPECT_FALSE(has_formed);
  EXPECT_EQ(asked, std::vector<std::string>(5, "b"));
  run(joiner, 5'000, 5'000);
  EXPECT_TRUE(has_formed);
}

TEST_F(JoinerTest, TheFirstSeedBeginsWhenAllOthersWereOutsidersTwice) {
  Joiner joiner({.seeds = {"a", "b", "c", "b", "a"}}, "a");
  joiner.start(0, *this);
  answer(joiner, {"b", "c", "b"});
  EXPECT_FALSE(has_formed);
  answer(joiner, {"c"});
  EXPECT_TRUE(has_formed);
  EXPECT_EQ(invited, (std::vector<std::string>{"b", "c"}));
}

TEST_F(JoinerTest, TheFounderInvitesTheNodesThatHaveAsked) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  joiner.asked_by("x", *this);
  answer(joiner, {"b", "b"});
  EXPECT_EQ(invited, (std::vector<std::string>{"b", "x"}));
}

TEST_F(JoinerTest, NoClusterIsFormedWhileThatIsRuledOut) {
  Joiner joiner({.seeds = {"all"}}, "a");
  joiner.set_seeds({{"a"}, SeedRule::not_yet}, "a", 0);
  joiner.start(0, *this);
  joiner.set_seeds({{"a", "b"}, SeedRule::not_yet}, "a", 0);
  answer(joiner, {"b", "b"});
  joiner.set_seeds({{"a", "b"}, SeedRule::by_agreement}, "a", 0);
  run(joiner, 0, 60'000);
  EXPECT_FALSE(has_formed);
  answer(joiner, {"b", "b"});
  EXPECT_TRUE(has_formed);
  EXPECT_FALSE(joiner.force_form(*this));
}

TEST_F(JoinerTest, ANameIsAskedOnceItIsResolvedAndThenGetsTheWholeTimeout) {
  Joiner joiner({.seeds = {"a", "name"}}, "a");
  joiner.set_seeds({.addresses = {"a", "name"}, .unresolved = {"name"}}, "a", 0);
  joiner.start(0, *this);
  run(joiner, 0, 4'900);
  EXPECT_TRUE(asked.empty());
  joiner.set_seeds({.addresses = {"a", "name"}}, "a", 5'000);
  run(joiner, 5'000, 9'900);
  EXPECT_EQ(asked, std::vector<std::string>(5, "name"));
  EXPECT_FALSE(has_formed);
}

TEST_F(JoinerTest, NoAnswerStandsForAnotherSeed) {
  Joiner joiner({.seeds = {"a", "b", "c"}}, "a");
  joiner.start(0, *this);
  answer(joiner, {"b", "b", "b", "b", "d", "d", "a", "a"});
  EXPECT_FALSE(has_formed);
  EXPECT_EQ(round, 1U);
}

TEST_F(JoinerTest, AnAnswerToAnEarlierRoundDoesNotCount) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  const std::uint32_t first = round;
  for (int copy = 0; copy < 3; ++copy) joiner.found_outsider("b", Uid{1}, first, *this);
  EXPECT_FALSE(has_formed);
}

TEST_F(JoinerTest, ASeedThatStartedAgainBetweenTwoRoundsCostsAThird) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  joiner.found_outsider("b", Uid{2}, round, *this);
  answer(joiner, {"b"});
  EXPECT_FALSE(has_formed);
  answer(joiner, {"b"});
  EXPECT_TRUE(has_formed);
}

TEST_F(JoinerTest, TheFirstSeedDoesNotBeginBesideAMemberThatItFound) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  joiner.found_member("b", Uid{1}, 0, *this);
  answer(joiner, {"b", "b"});
  run(joiner, 0, 14'900);
  EXPECT_FALSE(has_formed);
  run(joiner, 15'000, 15'000);
  EXPECT_TRUE(has_formed) << "the member has been silent for the whole time-out";
}

TEST_F(JoinerTest, TheFirstSeedAsksASeedBackOnce) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  for (const char* address : {"b", "b", "c"}) joiner.asked_by(address, *this);
  EXPECT_EQ(asked, std::vector<std::string>(2, "b"));
}

TEST_F(JoinerTest, AnotherSeedNeverBegins) {
  Joiner joiner({.seeds = {"a", "b"}}, "b");
  joiner.start(0, *this);
  answer(joiner, {"a", "a"});
  run(joiner, 0, 600'000);
  EXPECT_FALSE(has_formed);
  EXPECT_EQ(joiner.state(), Joiner::State::asking);
}

TEST_F(JoinerTest, AsksToBeLetInAgainThenAnotherSeed) {
  Joiner joiner({.seeds = {"a", "b"}}, "c");
  joiner.start(0, *this);
  joiner.found_member("b", Uid{1}, 100, *this);
  run(joiner, 100, 10'000);
  EXPECT_EQ(requested, std::vector<std::string>(10, "b"));
  run(joiner, 10'100, 11'200);
  EXPECT_EQ(joiner.state(), Joiner::State::asking);
}

TEST_F(JoinerTest, AnotherIncarnationEndsTheWaitForAMemberAndVoidsItsWelcome) {
  Joiner joiner({.seeds = {"a", "b"}}, "a");
  joiner.start(0, *this);
  joiner.found_member("b", Uid{1}, 0, *this);
  joiner.on_contact("b", Uid{1}, 6'000, *this);
  joiner.on_contact("c", Uid{3}, 6'000, *this);
  EXPECT_TRUE(joiner.awaits_welcome_of(Uid{1}));
  joiner.on_contact("b", Uid{2}, 6'000, *this);
  EXPECT_EQ(asked, std::vector<std::string>(2, "b"));
  run(joiner, 6'000, 10'900);
  EXPECT_FALSE(has_formed) << "the time-out begins anew";
  joiner.found_member("b", Uid{2}, 10'900, *this);
  EXPECT_FALSE(joiner.awaits_welcome_of(Uid{1}));
  EXPECT_TRUE(joiner.awaits_welcome_of(Uid{2}));
}

TEST_F(JoinerTest, GivesUpWhenItIsTold) {
  Joiner joiner({.seeds = {"a"}, .give_up_after_ms = 20'000}, "c");
  joiner.start(0, *this);
  run(joiner, 0, 19'900);
  EXPECT_FALSE(has_given_up);
  run(joiner, 20'000, 20'000);
  EXPECT_TRUE(has_given_up);
}

}  // namespace
}  // namespace shoal::cluster
