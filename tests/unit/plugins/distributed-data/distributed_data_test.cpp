// Goal: conflicts are resolved as the guide says, bad input affects only its key, and nothing grows without
// bound. Method: messages go through testkits into the linked module, and the test plays the network.
#include <gtest/gtest.h>

#include <array>
#include <limits>
#include <map>

#include "hosts.hpp"

namespace shoal::distributed_data::test {
namespace {

using namespace std::chrono_literals;
using Lines = std::vector<std::string>;

class DistributedData : public testing::Test {
 protected:
  void agree_on(const std::string& text) {
    for (TestHost* host : {&a, &b, &a}) host->synchronize(keys, "k");
    for (TestHost* host : {&a, &b}) {
      EXPECT_EQ(host->text("k"), text);
      EXPECT_TRUE(host->get("k").synchronized);
    }
  }

  static void expect_refusal(const testkit::Turn& turn, const std::string& words) {
    EXPECT_EQ(turn.status, Status::dead_letter);
    EXPECT_NE(turn.error.find(words), std::string::npos) << turn.error;
    EXPECT_TRUE(turn.asks.empty());
  }

  testkit::Kit keys{key_type};
  TestHost a{1};
  TestHost b{2, 24h * 365};  // its clock is a year ahead
};

TEST_F(DistributedData, AnAdditionSurvivesARemovalThatHasNotSeenIt) {
  a.update(Update::add("k", "x"));
  a.update(Update::add("k", "y"));
  agree_on(R"(["x","y"])");
  a.update(Update::add("k", "x"));
  b.update(Update::remove("k", "x"));
  b.update(Update::remove("k", "y"));
  agree_on(R"(["x"])");
}

TEST_F(DistributedData, AFastClockWinsOnlyAgainstConcurrentWrites) {
  b.update(Update::assign("k", std::string("fast")));
  a.update(Update::assign("k", std::string("concurrent")));
  agree_on(R"("fast")");
  a.update(Update::assign("k", std::string("later")));
  agree_on(R"("later")");
}

TEST_F(DistributedData, RemovedElementsLeaveNothingBehind) {
  a.update(Update::add("k", "first"));
  for (int number = 0; number < 100; ++number) {  // while the first delta is on its way
    a.update(Update::add("k", std::to_string(number)));
    a.update(Update::remove("k", std::to_string(number)));
  }
  EXPECT_LT(a.kit.save("0").size(), 500U);
  agree_on(R"(["first"])");
  b.update(Update::remove("k", "first"));
  agree_on("[]");
  EXPECT_NE(keys.describe("k").find(R"("entries":{})"), std::string::npos);
}

TEST_F(DistributedData, RestartsNeitherChangeACounterNorGrowIt) {
  std::size_t bytes_after_300 = 0;
  std::string recent;
  for (std::uint64_t restart = 1; restart <= 400; ++restart) {
    TestHost host(100 + restart);
    host.update(Update::increment("k"));
    keys.tell("k", "merge", host.outbox.at(0).body);
    if (restart == 145) recent = host.outbox.at(0).body.value();
    if (restart == 300) bytes_after_300 = keys.describe("k").size();
  }
  keys.tell("k", "merge", recent);  // from the oldest of the last 256 writers
  EXPECT_LT(keys.describe("k").size(), bytes_after_300 + 200);
  agree_on("400");
}

TEST_F(DistributedData, ADeltaIsRepeatedUntilTheReplicaIncludesItAndThenNothingIsSent) {
  a.update(Update::increment("k", 5));
  a.update(Update::increment("k", 2));
  a.pass(7s);
  ASSERT_EQ(a.outbox.size(), 2U);
  EXPECT_EQ(a.outbox[0].body, a.outbox[1].body);
  a.kit.answer(a.outbox[1], "", json);
  EXPECT_EQ(a.text("k"), "7");
  EXPECT_FALSE(a.get("k").synchronized);
  agree_on("7");
  a.update(Update::increment("k", 0));
  a.update(Update::remove("other", "absent"));
  a.pass(1min);
  EXPECT_TRUE(a.outbox.empty());
  EXPECT_TRUE(a.kit.advance(1h).empty());
}

TEST_F(DistributedData, AFieldInTheWrongPlaceIsRefused) {
  Update element = Update::assign("k", std::string("ada"));
  element.operation = Operation::add;
  Update amount = Update::assign("k", 5);
  amount.operation = Operation::increment;
  for (const Update& update : {element, amount, Update{.key = "k", .name = "x"}})
    expect_refusal(a.update(update), "the operation");
  EXPECT_EQ(a.get("k").kind, Kind::none);
}

TEST_F(DistributedData, BadUpdatesAreRefusedAndKeepThePendingOnes) {
  a.update(Update::increment("k", std::numeric_limits<std::int64_t>::max()));
  expect_refusal(a.update(Update::increment("k")), "overflow");
  expect_refusal(a.update(Update::add("k", "x")), R"(its kind is "counter", not "set")");
  expect_refusal(a.update(Update::increment("")), "1 to 255 bytes");
  expect_refusal(a.ask("get", Get{std::string(256, 'k')}), "1 to 255 bytes");
  expect_refusal(a.update(Update::assign("large", std::string(896 * 1024, 'x'))), "896 KiB");
  const auto deep = decode<Any>(json, std::string(25, '[') + std::string(25, ']'));
  expect_refusal(a.update(Update::assign("deep", deep)), "24 levels");
  EXPECT_TRUE(a.ask("changed", Change{key_type, ""}).ok());
  EXPECT_EQ(a.get("large").kind, Kind::none);
  agree_on("9223372036854775807");
}

TEST_F(DistributedData, TheDeepestValueSurvivesAReplacementAndAMerge) {
  const std::string deep = std::string(24, '[') + std::string(24, ']');
  ASSERT_TRUE(a.update(Update::put("k", "x", decode<Any>(json, deep))).ok());
  ASSERT_EQ(a.kit.reload("0"), Status::ok);
  agree_on(R"({"x":)" + deep + "}");
  EXPECT_EQ(keys.reload("k"), Status::ok);
}

TEST_F(DistributedData, OfTwoConcurrentKindsTheFirstToBeMergedWins) {
  a.update(Update::increment("k"));
  b.update(Update::add("k", "x"));
  b.update(Update::add("k", "y"));
  a.synchronize(keys, "k");
  b.receive_replica("k", keys.describe("k"));
  EXPECT_TRUE(b.update(Update::increment("k")).ok());
  agree_on("2");
  EXPECT_EQ(keys.log().size(), 1U);   // for x
  EXPECT_EQ(b.kit.log().size(), 1U);  // for y, which was never sent
}

TEST_F(DistributedData, ConcurrentUpdatesMayOverfillAKeyWhichCanThenOnlyShrink) {
  const std::string large(890 * 1024, 'x');
  for (std::uint64_t number = 0; number < 9; ++number) {
    TestHost host(10 + number);
    ASSERT_TRUE(host.update(Update::put("k", std::to_string(number), large)).ok());
    keys.tell("k", "merge", host.outbox.at(0).body);
    EXPECT_EQ(keys.log().size(), number < 8 ? 0U : 1U);
  }
  a.receive_replica("k", keys.describe("k"));
  expect_refusal(a.update(Update::put("k", "more", 1)), "896 KiB");
  for (int number = 0; number < 8; ++number)
    EXPECT_TRUE(a.update(Update::erase("k", std::to_string(number))).ok());
  agree_on("{}");
}

TEST_F(DistributedData, TheUpdatesThatWaitFitIntoOneMessage) {
  const auto name_of = [](char letter) { return std::string(400 * 1024, letter); };
  for (const char letter : {'p', 'q'}) a.update(Update::add("k", name_of(letter)));
  a.synchronize(keys, "k");
  a.update(Update::add("k", "in flight"));
  for (const char letter : {'p', 'q'}) EXPECT_TRUE(a.update(Update::remove("k", name_of(letter))).ok());
  expect_refusal(a.update(Update::add("k", name_of('r'))), "waiting to be synchronized");
  agree_on(R"(["in flight"])");
}

// Without a replica, the testkit too keeps the sums from one update to the next.
TEST_F(DistributedData, TheSizeOfAKeyFollowsItsUpdatesAndItsReplica) {
  const auto put = [](TestHost& host, const char* name, std::size_t kib) {
    return host.update(Update::put("k", name, std::string(kib * 1024, 'x')));
  };
  ASSERT_TRUE(put(a, "sent", 400).ok());
  for (int round = 0; round < 5; ++round) ASSERT_TRUE(put(a, "next", 400).ok());
  expect_refusal(put(a, "more", 100), "896 KiB");
  ASSERT_TRUE(a.update(Update::erase("k", "sent")).ok());
  ASSERT_TRUE(put(a, "more", 100).ok());
  ASSERT_EQ(a.kit.reload("0"), Status::ok);
  expect_refusal(put(a, "last", 400), "896 KiB");
  ASSERT_TRUE(put(b, "other", 300).ok());
  b.synchronize(keys, "k");
  a.kit.replicas()[key_type]["k"] = keys.describe("k");  // before its change message
  expect_refusal(put(a, "last", 100), "896 KiB");
  EXPECT_TRUE(put(a, "last", 90).ok());
}

TEST_F(DistributedData, ALargeKeyCollectsUpdatesUntilItsTimerALargeDeltaOrADrain) {
  int count = 0;
  const auto add = [&] { ASSERT_TRUE(a.update(Update::add("k", std::to_string(count++))).ok()); };
  while (count < 200) add();
  a.synchronize(keys, "k");
  add();
  a.pass(3ms);
  add();
  EXPECT_TRUE(a.outbox.empty());
  EXPECT_FALSE(a.get("k").synchronized);
  ASSERT_EQ(a.kit.reload("0"), Status::ok);
  a.pass(1ms);
  EXPECT_EQ(a.outbox.size(), 1U);
  a.synchronize(keys, "k");

  while (count < 202 + 202 / 16) add();
  a.pass(100ms);
  EXPECT_EQ(a.outbox.size(), 1U);
  a.synchronize(keys, "k");

  add();
  EXPECT_TRUE(a.outbox.empty());
  EXPECT_TRUE(a.ask("shoal.drain", std::map<std::string, int>{}).ok());
  EXPECT_EQ(a.outbox.size(), 1U);
  add();
  a.synchronize(keys, "k");
  EXPECT_TRUE(a.get("k").synchronized);
  b.receive_replica("k", keys.describe("k"));
  EXPECT_EQ(b.get("k").value.as<Lines>().size(), 216U);
}

TEST_F(DistributedData, AReplyCanOmitTheValue) {
  const auto reply_to = [&](const Update& update) {
    return encode(json, a.update(update).reply.value().as<Value>(json));
  };
  EXPECT_EQ(reply_to({.key = "k", .operation = Operation::add, .name = "x", .omit_value = true}),
            R"({"key":"k","kind":"set","value":null,"synchronized":false})");
  EXPECT_EQ(reply_to(Update::add("k", "y")),
            R"({"key":"k","kind":"set","value":["x","y"],"synchronized":false})");
  agree_on(R"(["x","y"])");
  EXPECT_EQ(reply_to({.key = "k", .operation = Operation::remove, .name = "z", .omit_value = true}),
            R"({"key":"k","kind":"set","value":null,"synchronized":true})");
}

TEST_F(DistributedData, AnUnknownFieldOrConsistencyIsRefusedAndKeepsThePendingUpdates) {
  a.update(Update::increment("k"));
  for (const auto& [message, fields, words] : std::vector<std::array<std::string, 3>>{
           {"update", R"("operation":"increment","omitvalue":true)", "unknown field; expected one of: key, "},
           {"update", R"("ammount":5,"operation":"increment")", "unknown field"},
           {"update", R"("operation":"increment","consistency":"locl")", "one of: committed, local"},
           {"get", R"("consistency":"local")", "unknown field"},
           {"subscribe", R"("type":"screen","id":"p","message":"show","x":1)", "unknown field"},
           {"unsubscribe", R"("type":"screen","id":"p","message":"show","x":1)", "unknown field"}}) {
    const testkit::Turn turn = a.kit.ask("0", message, R"({"key":"k",)" + fields + "}");
    EXPECT_EQ(turn.status, Status::undecodable) << fields;
    EXPECT_NE(turn.error.find(words), std::string::npos) << turn.error;
  }
  agree_on("1");
}

TEST_F(DistributedData, AnAskIsAnsweredOnceItsUpdateIsCommitted) {
  const testkit::Turn first = a.ask("update", Update::increment("k"));
  const testkit::Turn second = a.ask("update", Update{.key = "k", .omit_value = true});
  EXPECT_EQ(a.text("k"), "2");
  EXPECT_FALSE(a.kit.reply_to(first));
  ASSERT_EQ(a.kit.reload("0"), Status::ok);
  a.commit(keys, "k");
  EXPECT_EQ(a.kit.reply_to(first).value().body,
            R"({"key":"k","kind":"counter","value":2,"synchronized":false})");
  EXPECT_FALSE(a.kit.reply_to(second));
  a.commit(keys, "k");
  EXPECT_EQ(a.kit.reply_to(second).value().body,
            R"({"key":"k","kind":"counter","value":null,"synchronized":true})");
  EXPECT_TRUE(a.kit.reply_to(a.ask("update", Update::remove("other", "absent"))));
}

TEST_F(DistributedData, AnAskFailsIfAnotherKindIsMergedFirst) {
  const testkit::Turn ask = a.ask("update", Update::increment("k"));
  b.update(Update::add("k", "x"));
  b.synchronize(keys, "k");
  a.synchronize(keys, "k");
  EXPECT_EQ(a.kit.reply_to(ask).value().status, Status::dead_letter);
}

TEST_F(DistributedData, LargeRepliesAreSpreadOverSeveralTurns) {
  a.update(Update::put("k", "large", std::string(800 * 1024, 'x')));
  testkit::Turn last;
  for (int number = 0; number < 8; ++number) last = a.ask("update", Update::put("k", "small", number));
  a.synchronize(keys, "k");
  EXPECT_FALSE(a.kit.reply_to(last));
  a.pass(1ms);
  EXPECT_EQ(a.kit.reply_to(last).value().status, Status::ok);
}

TEST_F(DistributedData, TheAsksThatWaitAreBounded) {
  for (int number = 0; number < 50'000; ++number) ASSERT_TRUE(a.ask("update", Update::increment("k")).ok());
  expect_refusal(a.ask("update", Update::increment("k")), "50000 asks");
  EXPECT_TRUE(a.update(Update::increment("k")).ok());
}

TEST_F(DistributedData, AReliableTellStaysStashedUntilItIsCommittedAndCountsOnce) {
  const auto stashed_after_commit = [this] {
    std::vector<bool> stashed;
    for (const testkit::Turn& again : a.commit(keys, "k").caused) stashed.push_back(again.stashed);
    return stashed;
  };
  for (int number = 0; number < 2; ++number) EXPECT_TRUE(a.tell_reliably(Update::increment("k")).stashed);
  EXPECT_EQ(a.text("k"), "2");
  EXPECT_EQ(stashed_after_commit(), (std::vector{false, true}));
  EXPECT_EQ(stashed_after_commit(), (std::vector{false}));
  EXPECT_TRUE(a.tell_reliably(Update::increment("k")).stashed);
  EXPECT_FALSE(a.tell_reliably({.key = "k", .consistency = Consistency::local}).stashed);
  agree_on("4");
}

TEST_F(DistributedData, TheKeysThatWaitAreBounded) {
  for (int number = 0; number < 10'000; ++number)
    ASSERT_TRUE(a.update(Update::increment(std::to_string(number))).ok());
  expect_refusal(a.update(Update::increment("k")), "10000 keys");
  EXPECT_TRUE(a.update(Update::increment("0")).ok());
}

TEST_F(DistributedData, ASubscriberGetsEachValueOnceAndOutlivesAnother) {
  for (const char* id : {"p", "q"}) a.ask("subscribe", Subscribe{"k", "screen", id, "show"});
  a.update(Update::increment("k"));
  a.ask("unsubscribe", Unsubscribe{"k", "screen", "p", "show"});
  ASSERT_EQ(a.kit.reload("0"), Status::ok);
  b.update(Update::increment("k", 10));
  agree_on("11");
  EXPECT_EQ(a.told, (Lines{"p null", "q null", "p 1", "q 1", "q 11"}));
}

TEST_F(DistributedData, SubscriptionsMustBeAllowedAndAreBounded) {
  expect_refusal(a.ask("subscribe", Subscribe{"k", "account", "1", "close"}), "config.allow");
  expect_refusal(a.ask("subscribe", Subscribe{"k", "screen", "", "show"}), "tell");
  for (int number = 0; number < 32; ++number)
    ASSERT_TRUE(a.ask("subscribe", Subscribe{"k", "screen", std::to_string(number), "show"}).ok());
  expect_refusal(a.ask("subscribe", Subscribe{"k", "screen", "late", "show"}), "32 subscribers");
  EXPECT_TRUE(a.ask("subscribe", Subscribe{"k", "screen", "0", "show"}).ok());
}

}  // namespace
}  // namespace shoal::distributed_data::test
