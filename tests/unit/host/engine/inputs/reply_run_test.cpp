// Goal: the delivery guarantees of asks, requests and tells hold when a shard closes or loses its log.
// Method: fakes, driven by hand.
#include "host/engine/inputs/reply_run.hpp"

#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

using Timestamps = std::vector<std::int64_t>;

TEST_F(DeliveryPart, TheEventTimeTravelsWithAsksRepliesAndEmits) {
  add_shards();
  topic_.timestamps_ms = {111, 222, -1};
  feed({"emit", "ask emit", "emit"});
  run_for_ms(0);
  tell("a0", "emit");
  run_for_ms(0);
  EXPECT_EQ(producer_.timestamps_ms, (Timestamps{111, -1, 222, 222, -1}));
}

TEST_F(DeliveryPart, TheEventTimeOfAsksAndTellsSurvivesInTheLog) {
  open_durable();
  close(1);
  topic_.timestamps_ms = {111, 222};
  feed({"ask emit", "forward emit"});
  run_for_ms(0);
  close(0);
  open(0);
  open(1);
  run_for_ms(2'000);
  EXPECT_THAT(producer_.timestamps_ms, testing::UnorderedElementsAre(111, 111, 222));
}

TEST_F(DeliveryPart, ARecordWaitsForItsAskAndForWhatTheReplyEmits) {
  add_shards();
  feed({"ask token"});
  run_for_ms(0);
  EXPECT_EQ(counters_->done, 0U);
  tell("b1", "answer");
  messages_.run();
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_OK)), 1);
  EXPECT_EQ(counters_->done, 0U);
  acknowledge();
  EXPECT_EQ(counters_->next_commit, 1);
}

TEST_F(DeliveryPart, ARecordWhoseAskIsCutOffIsReadAgain) {
  add_shards();
  feed({"ask reply", "ask token"});
  run_for_ms(0);
  close(0);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_IN_DOUBT)), 1);
  EXPECT_EQ(closed_.sources.at(0).partitions.at(0).start, Offset{1});
}

TEST_F(DeliveryPart, RecordsWaitWhileTheAskWindowIsFull) {
  add_shards();
  feed(Lines(AskWindow::size_min, "ask token"));
  run_for_ms(0);
  topic_.values.emplace_back("ask reply");
  run_for_ms(0);
  EXPECT_EQ(counters_->in, AskWindow::size_min);
  tell("b1", "answer");
  run_for_ms(0);
  EXPECT_EQ(counters_->in, AskWindow::size_min + 1);
}

TEST_F(DeliveryPart, ADurableAskOutlivesItsShardAndRunsOnce) {
  open_durable();
  tell("a0", "ask token");
  run_for_ms(0);
  reopen_from_checkpoint(0);
  reopen_from_checkpoint(1);
  close(0);
  tell("b1", "answer");
  run_for_ms(120'000);
  open(0);
  run_for_ms(300);
  EXPECT_EQ(turns_of("b1 token"), 1);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_OK)), 1);
  close(0);
  open(0);
  run_for_ms(2'000);
  EXPECT_EQ(producer_.values, Lines{"a0"}) << "the ask has ended in the log";
}

TEST_F(DeliveryPart, ATimeoutResumesWhereTheShardClosed) {
  open_durable();
  tell("a0", "ask token");
  run_for_ms(600);
  close(0);
  run_for_ms(5'000);
  open(0);
  run_for_ms(300);
  EXPECT_TRUE(producer_.values.empty());
  run_for_ms(400);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_DEADLINE)), 1);
}

TEST_F(DeliveryPart, ADurableAskWaitsForAReceiverThatIsAway) {
  open_durable();
  close(1);
  tell("a0", "ask reply");
  run_for_ms(300);
  open(1);
  run_for_ms(500);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_OK)), 1);
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U) << "the refused attempts were repeated";
}

TEST_F(DeliveryPart, AnAskThatIsRefusedUntilItsDeadlineIsOneDeadLetter) {
  open_durable();
  close(1);
  tell("a0", "ask reply");
  run_for_ms(1'500);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_UNAVAILABLE)), 1);
  const std::vector<DeadLetterEntry> shown = dead_letter_log_.read(std::nullopt, 10).entries;
  ASSERT_EQ(shown.size(), 1U);
  EXPECT_EQ(shown[0].type + "/" + shown[0].id, "fake/b1");
  EXPECT_THAT(shown[0].detail, testing::HasSubstr("not open on this host"));
}

TEST_F(DeliveryPart, AReceiverKeepsOneOutcomeForEachSlot) {
  open_durable();
  for (int i = 0; i < 20; ++i) {
    tell("a0", "ask reply");
    run_for_ms(0);
  }
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_OK)), 20);
  EXPECT_EQ(shard(1).requests().window().size(), 1U);
}

TEST_F(DeliveryPart, AKeyOutlivesItsShardAndExpiresAfterADay) {
  open_durable();
  ask("a0", "reply", "key");
  ask("a0", "forward reply", "forwarded");
  run_for_ms(0);
  reopen_from_checkpoint(0);
  pass_ms(stored_key_retention_ms - 10'000);
  run_for_ms(0);
  ask("a0", "reply", "key");
  ask("a0", "forward reply", "forwarded");
  run_for_ms(0);
  EXPECT_EQ(answers_, (Lines{"a0", "b1", "a0", "b1"}));
  EXPECT_EQ(turns_of("a0 reply") + turns_of("a0 forward reply") + turns_of("b1 reply"), 3);
  ask("a0", "emit", "key");
  run_for_ms(10'000);
  EXPECT_THAT(answers_.at(4), testing::HasSubstr("key_reused"));
  EXPECT_EQ(shard().requests().window().size() + shard().journal()->tables().keys.size(), 0U);
}

TEST_F(DeliveryPart, AnEntitysRequestIdLastsOnlyForTheWindow) {
  open_durable();
  for (const std::int64_t ms : {50'000, 20'000, 0}) {
    tell("a0", "request 17");
    run_for_ms(ms);
  }
  EXPECT_EQ(turns_of("b1 17"), 2);
}

TEST_F(DeliveryPart, ALateReplyByTokenIsStoredUnderItsKey) {
  open_durable();
  ask("a0", "token", "key");
  run_for_ms(2'000);
  reopen_from_checkpoint(0);
  pass_ms(3'600'000);
  for (int repeat = 0; repeat < 2; ++repeat) {
    ask("a0", "token", "key");
    tell("c0", "answer");
    run_for_ms(0);
    reopen_from_checkpoint(0);
  }
  ASSERT_EQ(answers_.size(), 3U);
  EXPECT_THAT(answers_[1], testing::HasSubstr("in progress"));
  EXPECT_EQ(answers_[2], "c0");
  EXPECT_EQ(turns_of("a0 token"), 1);
}

TEST_F(DeliveryPart, ARequestThatIsForwardedBackIsNoRepeat) {
  open_durable();
  ask("b1", "forward forward reply", "key");
  run_for_ms(0);
  EXPECT_EQ(answers_, Lines{"b1"});
}

TEST_F(DeliveryPart, AForwardedKeyIsRetainedForTheLongestWindow) {
  TypePolicy policy;
  policy.requests.window_ms = 1'000;
  policy.requests.longest_window_ms = 10'000;
  add_shards(policy);
  for (int i = 0; i < 2; ++i) {
    ask("a0", "forward reply", "key");
    run_for_ms(4'000);
  }
  EXPECT_EQ(answers_, (Lines{"b1", "b1"}));
  EXPECT_EQ(turns_of("b1 reply"), 1);
}

TEST_F(DeliveryPart, ARefusedRequestKeepsItsKeyWithoutALog) {
  add_shards();
  for (int i = 0; i < 2; ++i) {
    ask("a0", "refuse", "key");
    run_for_ms(0);
  }
  ASSERT_EQ(answers_.size(), 2U);
  EXPECT_EQ(answers_[0], answers_[1]);
  EXPECT_EQ(turns_of("a0 refuse"), 1);
}

TEST_F(DeliveryPart, AFullWindowRejectsNewKeysAndKeepsTheOldOnes) {
  TypePolicy policy;
  policy.requests.bytes_max = RequestWindow::entry_bytes;
  open_durable(policy);
  for (const char* key : {"old", "new", "old", ""}) {
    ask("a0", "reply", key);
    run_for_ms(0);
  }
  EXPECT_THAT(answers_, testing::ElementsAre("a0", testing::HasSubstr("request_window_memory"), "a0", "a0"));
  EXPECT_EQ(turns_of("a0 reply"), 2);
}

TEST_F(DeliveryPart, WithoutATopicTheLogKeepsAFailedReply) {
  open_durable();
  tell("a0", "ask refuse");
  run_for_ms(0);
  const std::uint64_t before = dead_letter_log_.read(std::nullopt, 10).last;
  reopen_from_checkpoint(0);
  run_for_ms(2'000);
  EXPECT_EQ(turns_of(on_reply(SHOAL_STATUS_DEAD_LETTER)), 1);
  const std::vector<DeadLetterEntry> shown = dead_letter_log_.read(before, 10).entries;
  ASSERT_EQ(shown.size(), 1U);
  EXPECT_EQ(shown[0].kind, DeadLetterKind::reply);
  EXPECT_EQ(shown[0].reason, DeadLetterReason::turn_failed);
  EXPECT_EQ(shown[0].id, "a0");
  EXPECT_EQ(shown[0].body_bytes, std::string_view("refuse").size());
}

TEST_F(DeliveryPart, AReceiverThatIsAwayDefersTheSendersInputAndIsNamed) {
  open_durable();
  close(1);
  while (shard().may<Work::message>()) {
    tell("a0", "flood b1");
    run_for_ms(0);
  }
  const std::ptrdiff_t floods = turns_of("a0 flood b1");
  tell("a0", "first");
  feed({"record"});
  run_for_ms(31'000);
  EXPECT_EQ(turns_.size(), static_cast<std::size_t>(floods));
  EXPECT_THAT(ctx_.counters.stalled_tells.text(),
              testing::StartsWith("type fake shard 1 has not acknowledged"));
  open(1);
  run_for_ms(31'000);
  EXPECT_EQ(turns_of("b1 " + std::string(20, 'x')), floods);
  EXPECT_EQ(turns_of("a0 first") + turns_of("a0 record"), 2);
  EXPECT_EQ(ctx_.counters.message_dead_letters, 0U);
  EXPECT_EQ(ctx_.counters.stalled_tells.text(), "");
}

TEST_F(DeliveryPart, AShardThatIsBlockedByTellsToItselfDoesNotDeadlock) {
  open_durable();
  feed(Lines(30, "flood a0"));
  records_.run();
  ASSERT_TRUE(shard().blockers<Work::message>().has(Blocker::tell_backlog_full));
  run_for_ms(5'000);
  EXPECT_EQ(turns_of("a0 " + std::string(20, 'x')), 30);
  EXPECT_EQ(shard().tells().windows().size(), 0U);
}

}  // namespace
}  // namespace shoal::engine
