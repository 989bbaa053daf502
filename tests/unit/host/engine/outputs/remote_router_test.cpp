// Goal: messages reach any home, keep their order over a move, and have a clear end where a home is lost.
// Method: the running lanes of three hosts in one process, whose links call each other; the test is the
// coordinator. tests/sim has the same under faults by seed.
#include "host/engine/remote/wire.hpp"
#include "tests/unit/host/engine/three_hosts.hpp"

namespace shoal::engine {
namespace {

TEST_F(ThreeHosts, AnyHostAsksAnyEntityAndAForwardedAskIsAnsweredByItsToken) {
  for (std::uint32_t host = 0; host < hosts_.size(); ++host)
    EXPECT_EQ(ask(host, "a1", "reply here").get(), "here");
  auto forwarded = ask(0, "a1", "forward b2 token|note taken");
  EXPECT_TRUE(comes_true([&] { return ask(1, "b2", "read").get() == "taken"; }));
  tell(1, "b2", "answer late");
  EXPECT_EQ(forwarded.get(), "late");
}

TEST_F(ThreeHosts, MoreThanAWindowOfTheLargestMessagesComesThrough) {
  const std::string text(1024 * 1024 - 6, 'x');
  std::vector<std::future<std::string>> replies(8);
  for (auto& reply : replies) reply = ask(0, "a1", "reply " + text);
  for (auto& reply : replies) EXPECT_TRUE(reply.get() == text);
}

// The sender hears of the move last: it finds out by what comes back.
TEST_F(ThreeHosts, WhatWaitedInAnEntityGoesToTheNewHomeBeforeAllThatFollowed) {
  tell(0, "a1", "note 1;gate g");
  EXPECT_EQ(ask(0, "a1", "reply stashed").get(), "stashed");
  table_[1] = {3, ++decision_, false, "its former home closes it"};
  publish_to(1);
  close(1, 1);
  tell(0, "a1", "note 2");
  tell(0, "a1", "note 3");
  auto notes = ask(0, "a1", "read");
  EXPECT_TRUE(comes_true([&] { return count_of(0, &RemoteCounters::returned) > 0; }));
  table_[1].is_settled = true;
  publish();
  open(1);
  EXPECT_EQ(notes.get(), "1,2,3");
}

TEST_F(ThreeHosts, AShardThatHasGoneAndComeBackKeepsTheOrderOfASenderThatMissedIt) {
  hosts_[1].state = LinkState::is_closed;
  tell(0, "a1", "note 1");
  table_[1] = {2, decision_ += 2, true, ""};
  publish_to(1);
  close(1, 1);
  open(1);
  publish_to(0);
  tell(0, "a1", "note 2");
  hosts_[1].state = LinkState::works;
  EXPECT_EQ(ask(0, "a1", "read").get(), "1,2");
}

TEST_F(ThreeHosts, AShardThatComesBackToAnotherLaneKeepsTheOrderOfWhatWaitsForTheFormerOne) {
  table_[1] = {3, ++decision_, false, ""};
  publish_to(1);
  close(1, 1);
  Lane& former = hosts_[1].lanes->lane(*hosts_[1].type, ShardId{1});
  std::promise<void> go_on;
  const auto blocked = std::make_shared<std::promise<void>>();
  former.put([blocked, gone_on = go_on.get_future().share()](Lane&) {
    blocked->set_value();
    gone_on.wait();
  });
  blocked->get_future().wait();
  tell(0, "a1", "note 1");
  EXPECT_TRUE(comes_true([&] { return former.inbox_bytes() > 0; }));
  const std::size_t bytes_before_flush = former.inbox_bytes();

  table_[2] = {2, ++decision_, false, ""};  // takes the former lane
  publish_to(1);
  table_[1] = {2, ++decision_, true, ""};
  publish_to(1);
  open(1);
  EXPECT_NE(&hosts_[1].lanes->lane(*hosts_[1].type, ShardId{1}), &former);
  publish_to(0);
  tell(0, "a1", "note 2");
  EXPECT_TRUE(comes_true([&] { return former.inbox_bytes() > bytes_before_flush; }));
  go_on.set_value();
  EXPECT_EQ(ask(0, "a1", "read").get(), "1,2");
}

TEST_F(ThreeHosts, AShardWithoutALogKeepsItsEntitiesAndWhatWaitsInThemWhenItsHostGetsItAgain) {
  tell(0, "a1", "note 1;gate g");
  EXPECT_EQ(ask(0, "a1", "read").get(), "1");
  table_[1].decision = ++decision_;
  publish();
  EXPECT_EQ(ask(0, "a1", "read").get(), "1");

  table_[1] = {3, ++decision_, false, ""};
  publish();
  close(1, 1);
  table_[1].is_settled = true;
  publish();
  open(1);
  EXPECT_EQ(ask(0, "a1", "read").get(), "1");
}

TEST_F(ThreeHosts, AMessageWaitsForATableAsNewAsItsSenders) {
  table_[1] = {3, ++decision_, true, ""};
  publish_to(0);
  auto reply = ask(0, "a1", "reply new");
  EXPECT_TRUE(comes_to(2, &RemoteCounters::received, 1));
  publish_to(2);
  open(1);
  EXPECT_EQ(reply.get(), "new");
}

TEST_F(ThreeHosts, WhatALostHomeMayHaveTakenIsNotSentAgainAndTheRestGoesToTheNewOne) {
  hosts_[1].state = LinkState::swallows;
  tell(0, "a1", "note lost");
  auto in_doubt = ask(0, "a1", "reply never");
  EXPECT_TRUE(comes_to(0, &RemoteCounters::sent, 2));
  hosts_[1].state = LinkState::is_closed;
  tell(0, "a1", "note kept");
  auto notes = ask(0, "a1", "read");
  EXPECT_EQ(ask(0, "b2", "reply others").get(), "others");
  hosts_[1].is_reachable = false;
  publish();
  EXPECT_THAT(in_doubt.get(), testing::HasSubstr("may have run"));
  settle(1, 2);
  EXPECT_EQ(notes.get(), "kept");
  EXPECT_EQ(count_of(0, &RemoteCounters::in_doubt), 2U);
}

TEST_F(ThreeHosts, AnAskThatWasForwardedEndsWhenItsSecondHomeIsLost) {
  auto forwarded = ask(0, "a1", "forward b2 token|note taken");
  EXPECT_TRUE(comes_true([&] { return ask(1, "b2", "read").get() == "taken"; }));
  hosts_[2].is_reachable = false;
  publish();
  EXPECT_THAT(forwarded.get(), testing::HasSubstr("may have run"));
}

TEST_F(ThreeHosts, ATellThatWaitsForItsShardIsCountedWhenItsHomeIsRemoved) {
  table_[1] = {3, ++decision_, true, ""};
  publish();
  tell(0, "a1", "note waits");
  EXPECT_TRUE(comes_to(2, &RemoteCounters::received, 1));
  // More than a window makes the lane of that shard pay at once.
  for (int i = 0; i < 4; ++i) ask(0, "a1", "reply " + std::string(1'000'000, 'x'));
  EXPECT_TRUE(comes_to(2, &RemoteCounters::received, 5));
  hosts_[2].is_member = false;
  publish_to(0);
  EXPECT_TRUE(comes_to(0, &RemoteCounters::in_doubt, 5));
}

TEST_F(ThreeHosts, ATellWithAReceiptThatHasWaitedTakesNoOtherTellsCredit) {
  table_[1] = {3, ++decision_, true, ""};
  publish();
  Message accepted = message_to("a1", "note waits");
  accepted.receipt = Receipt::accepted;
  auto receipt = ask(0, std::move(accepted));
  EXPECT_TRUE(comes_to(2, &RemoteCounters::received, 1));
  open(1);
  EXPECT_EQ(receipt.get(), "");
  tell(0, "a1", "gate g");
  // More than a window makes the lane of that shard pay at once.
  for (int i = 0; i < 4; ++i) ask(0, "b1", "reply " + std::string(1'000'000, 'x')).wait();
  hosts_[2].is_member = false;
  publish_to(0);
  EXPECT_TRUE(comes_to(0, &RemoteCounters::in_doubt, 1));
}

TEST_F(ThreeHosts, ATellThatGoesBackToADeadHostIsCountedWhenThatIsRemoved) {
  tell(0, "a1", "gate g");
  EXPECT_EQ(ask(0, "a1", "reply stashed").get(), "stashed");
  hosts_[0].state = LinkState::swallows;
  table_[1] = {3, ++decision_, false, ""};
  publish_to(1);
  close(1, 1);
  hosts_[0].is_member = false;
  publish_to(1);
  EXPECT_TRUE(comes_to(1, &RemoteCounters::in_doubt, 1));
}

TEST_F(ThreeHosts, AShardThatStillOpensPausesItsSendersAndDropsNothing) {
  table_[1] = {3, ++decision_, true, ""};
  publish();
  const std::string filling = ";loud " + std::string(1'000'000, 'x');
  std::string notes;
  std::uint64_t number = 0;
  const auto tell_next = [&] {
    notes += (notes.empty() ? "" : ",") + std::to_string(++number);
    tell(0, "a1", "note " + std::to_string(number) + filling);
    return comes_true([&] {
      return count_of(2, &RemoteCounters::received) + count_of(0, &RemoteCounters::held) == number;
    });
  };
  while (count_of(0, &RemoteCounters::held) < 16 && number < 64) ASSERT_TRUE(tell_next());
  ASSERT_EQ(count_of(0, &RemoteCounters::held), 16U);
  EXPECT_THAT(ask(0, "a1", "reply" + filling).get(),
              testing::AllOf(testing::StartsWith("overloaded"), testing::HasSubstr("is still opening it")));
  EXPECT_EQ(ask(0, "b2", "reply others").get(), "others");

  // The home's own lanes are paused, too, and a table does not end that.
  EXPECT_TRUE(comes_true([&] {
    tell(2, "b1", "note own");
    return count_of(2, &RemoteCounters::held) > 0;
  }));
  publish();
  open(1);
  EXPECT_EQ(ask(0, "a1", "read").get(), notes);
  EXPECT_THAT(ask(2, "b1", "read").get(), testing::StartsWith("own"));
}

TEST_F(ThreeHosts, AHostThatDoesNotPauseIsRefusedInTheEnd) {
  table_[1] = {3, ++decision_, true, ""};
  publish();
  tell(0, "a1", "loud " + std::string(1'000'000, 'x'));
  ASSERT_TRUE(comes_to(2, &RemoteCounters::received, 1));
  TestHost& home = hosts_[2];
  for (int i = 0; i < 300; ++i) {
    const std::lock_guard lock(home.receiving);
    ASSERT_TRUE(home.lanes->receive(1, home.longest_section).has_value());
  }
  const LaneCounters& counters = home.lanes->lane(*home.type, ShardId{1}).counters();
  EXPECT_TRUE(comes_true([&] { return counters.message_dead_letters == 32; }));
}

TEST_F(ThreeHosts, WhatAPausedSenderHoldsGoesToTheNextHomeBehindWhatComesBack) {
  table_[1] = {3, ++decision_, true, ""};
  publish();
  std::string notes;
  for (std::uint64_t number = 1; count_of(0, &RemoteCounters::held) == 0; ++number) {
    ASSERT_LT(number, 64U);
    notes += std::to_string(number) + ",";
    tell(0, "a1", "note " + std::to_string(number) + ";loud " + std::string(1'000'000, 'x'));
    ASSERT_TRUE(comes_true([&] {
      return count_of(2, &RemoteCounters::received) + count_of(0, &RemoteCounters::held) == number;
    }));
  }
  tell(0, "a1", "note last");
  EXPECT_TRUE(comes_to(0, &RemoteCounters::held, 2));
  close(1, 1);
  settle(1, 1);
  EXPECT_TRUE(comes_true([&] { return ask(1, "a1", "read").get() == notes + "last"; }));
}

TEST_F(ThreeHosts, AnAskerIsToldWhyItsShardCannotBeReached) {
  hosts_[1].is_reachable = false;
  goes_on_ = false;
  table_[2] = {0, ++decision_, true, "no member has role big"};
  publish();
  EXPECT_THAT(ask(0, "a1", "reply").get(),
              testing::HasSubstr("host-1, is unreachable, and this side of the network partition"));
  expect_capacity_beside_a_full_shard("role big");
}

TEST_F(ThreeHosts, MessagesForAHostThatLeftDuringTheJoinWaitAndTakeNoCapacityFromOthers) {
  hosts_[1].is_retired = true;
  table_[2] = {2, ++decision_, true, ""};
  publish();
  expect_capacity_beside_a_full_shard("the home of shard 2 is leaving the cluster");
}

TEST_F(ThreeHosts, MessagesForOtherHostsWaitUntilTheJoinIsKnown) {
  is_join_known_ = false;
  table_[2] = {3, ++decision_, true, ""};
  publish();
  EXPECT_EQ(ask(0, "a0", "reply here").get(), "here");
  const std::string large = "note " + std::string(1'000'000, 'x');
  for (int i = 0; i < 16; ++i) tell(0, "a2", large);
  EXPECT_THAT(ask(0, "a2", large).get(), testing::HasSubstr("not all members have seen this host join"));
  EXPECT_EQ(count_of(0, &RemoteCounters::sent), 0U);
}

TEST_F(ThreeHosts, AShardWhoseFormerHomeIsOverdueTakesNoCapacityFromOneThatMoves) {
  table_[2] = {2, ++decision_, false, "host-2 has not closed it", true};
  publish();
  expect_capacity_beside_a_full_shard("has not closed it");
}

TEST_F(ThreeHosts, AHostThatTakesNothingFillsItsOwnQueueOnly) {
  hosts_[1].state = LinkState::swallows;
  const std::string large = "note " + std::string(1'000'000, 'x');
  for (int i = 0; i < 20; ++i) tell(0, "a1", large);
  EXPECT_THAT(ask(0, "a1", large).get(), testing::HasSubstr("the home of their shard is not accepting any"));
  EXPECT_EQ(count_of(0, &RemoteCounters::sent), 3U);
  EXPECT_EQ(ask(0, "a1", "reply small").wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_EQ(ask(0, "b2", "reply others").get(), "others");
}

TEST_F(ThreeHosts, EntriesForWhatIsNotHereAreDroppedAndCounted) {
  Hosts stranger(9);
  SectionWriter writer(stranger, 0);
  EnvelopeBuffer envelopes;
  const TypeNumber type = hosts_[0].type->number;
  const TellMark mark;
  const auto receive = [&](const EnvelopeParts& parts) {
    writer.begin(0);
    writer.add(envelopes.add(parts));
    const std::lock_guard lock(hosts_[0].receiving);
    const auto received = hosts_[0].lanes->receive(9, writer.bytes());
    return received ? "taken" : received.error().message;
  };
  EXPECT_THAT(receive({.type = TypeNumber{5}, .id = "a0"}), testing::HasSubstr("does not run here"));
  EXPECT_THAT(receive({.type = type, .shard = ShardId{3}, .id = "a0"}), testing::HasSubstr("shard 3"));
  EXPECT_THAT(receive({.kind = EnvelopeKind::reply, .reply_to = {2, stranger.add(1), 0, 1}}),
              testing::HasSubstr("lane 2"));
  EXPECT_THAT(receive({.kind = EnvelopeKind::reply, .reply_to = {0, this_host, 0, 1}}),
              testing::HasSubstr("another host"));
  EXPECT_THAT(receive({.kind = EnvelopeKind::flush_ack, .type = type}), testing::HasSubstr("lane 65535"));
  EXPECT_THAT(receive({.kind = EnvelopeKind::acknowledgement, .type = type, .tell = &mark}),
              testing::HasSubstr("not known"));
  EXPECT_EQ(hosts_[0].lanes->bad_frames(), 6U);

  EXPECT_EQ(receive({.type = type, .message = MessageNumber{5}, .id = "a0"}), "taken");
  EXPECT_EQ(receive({.type = type, .message = modules::message_number("do"), .id = "a0", .tell = &mark}),
            "taken");
  // Those of an unknown type, shard and message. The reliable tell is not lost.
  EXPECT_TRUE(
      comes_true([&] { return hosts_[0].lanes->lane(LaneIndex{0}).counters().message_dead_letters == 3; }));
  EXPECT_EQ(ask(1, "a0", "reply alive").get(), "alive");
}

}  // namespace
}  // namespace shoal::engine
