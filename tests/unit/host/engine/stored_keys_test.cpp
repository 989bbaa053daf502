// Goal: an outside caller's key holds for a day, whatever happens to its shard, and takes bounded memory.
// Method: hosts that are run by hand on both logs, with memory for a few keys, and a clock that jumps.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/host/engine/read_ahead_hosts.hpp"

namespace shoal::engine::read_ahead_test {
namespace {

using testing::HasSubstr;

class StoredKeysTest : public ReadAheadTest {
 protected:
  static constexpr std::size_t key_count = 30;
  static constexpr std::size_t memory_bytes = 2'000;

  StoredKeysTest() {
    light_checkpoint_bytes_ = 50'000;
    policy_.row_budget = std::make_shared<RowBudget>(memory_bytes);
    policy_.requests.bytes_max = memory_bytes;
  }

  std::string pay(Host& host, std::size_t key) { return ask(host, "a", "+x", std::to_string(key)); }
  // Makes each payment for the first time, or repeats it. The replies are the same.
  void pay_all(Host& host) {
    for (std::size_t key = 0; key < key_count; ++key) EXPECT_EQ(pay(host, key), std::string(key + 1, 'x'));
    EXPECT_EQ(ask(host, "a").size(), key_count);
  }
  void pass_minutes(std::int64_t minutes) {
    now_ns_ += minutes * 60'000 * ns_per_ms;
    pass(300);
  }
  StoredKeys& keys_of(Host& host) { return journal_of(host).tables().keys; }
  Host& start_paid() {
    Host& host = start_owner(one_);
    pay_all(host);
    pass_minutes(2);
    run_until([&] { return keys_of(host).bytes() < memory_bytes; });
    return host;
  }
};

TEST_P(StoredKeysTest, AKeyHoldsForADayAndIsThenDeleted) {
  Host& host = start_paid();
  Host& standby = start_reader(one_);
  pass_minutes(24 * 60 - 3);
  pay_all(host);
  EXPECT_THAT(ask(host, "a", "+other", "0"), HasSubstr("another message or body"));
  catch_up(standby);
  EXPECT_FALSE(standby.states->rows(log_shard()).empty());
  pass_minutes(2);
  run_until(
      [&] { return host.states->rows(log_shard()).empty() && standby.states->rows(log_shard()).empty(); });
  EXPECT_EQ(keys_of(host).size(), 0U);
  EXPECT_EQ(pay(host, 0).size(), key_count + 1);
}

TEST_P(StoredKeysTest, AKeySurvivesARestartAMoveACheckpointAndALostStore) {
  Host& first = start_paid();
  fill(first, 20);
  run_until([&] { return first.states->mark(log_shard()).value()->resume.is_set(); });
  stop(first);
  Host& restarted = start(one_, first.states);
  open(restarted);
  pay_all(restarted);
  EXPECT_TRUE(shard_of(restarted).states().is_resumed());

  Host& standby = start_reader(one_);
  checkpoint(restarted);
  catch_up(standby);
  move(restarted, standby);
  pay_all(standby);

  fill(standby);
  checkpoint(standby);
  stop(standby);
  Host& cold = start_owner(one_);
  pay_all(cold);
  pass_minutes(24 * 60);
  run_until([&] { return keys_of(cold).size() == 0; });
}

TEST_P(StoredKeysTest, AFailedReadIsNeitherAnUnknownKeyNorAMissingReply) {
  Host& host = start_paid();
  host.states->fails_row_reads = true;
  for (std::size_t key = 0; host.states->dropped == 0; ++key) {
    ASSERT_LT(key, key_count);
    EXPECT_THAT(pay(host, key), testing::Not(HasSubstr("no longer stored")));
  }
  run_until([&] { return shard_of(host).is_open(); });
  pay_all(host);
}

TEST_P(StoredKeysTest, AnErasureDeletesTheRepliesButNotTheKeys) {
  Host* host = &start_paid();
  EXPECT_EQ(ask(*host, "b", "+kept", "0"), "kept");
  EXPECT_TRUE(keys_of(*host).has_replies("a"));
  erase(*host, "a");
  run_until([&] { return keys_of(*host).size() == key_count + 2; });
  for (int owner = 0; owner < 3; ++owner) {
    for (std::size_t key = 0; key < key_count; ++key)
      EXPECT_THAT(pay(*host, key), HasSubstr("no longer stored"));
    EXPECT_EQ(ask(*host, "a"), "");
    EXPECT_EQ(ask(*host, "b", "+kept", "0"), "kept");
    EXPECT_FALSE(journal_of(*host).tables().has("a"));
    run_until([&] {
      return std::ranges::none_of(host->states->rows(log_shard()), [](const auto& row) {
        return row.second.find("one:x") != std::string::npos;
      });
    });
    if (owner == 1) checkpoint(*host);
    stop(*host);
    host = &start_owner(one_);
  }
}

TEST_P(StoredKeysTest, AReplyThatAsksForARetryHoldsOnlyForTheWindow) {
  Host& host = start_owner(one_);
  ask(host, "a", "+busy", "key");
  pass_minutes(2);
  ask(host, "a", "+busy", "key");
  EXPECT_EQ(ask(host, "a"), "busybusy");
}

TEST_P(StoredKeysTest, AQueuedRequestStaysInProgressBeyondTheWindow) {
  Host& host = start_owner(one_);
  Message stashed;
  stashed.type = host.type->number;
  stashed.id = "a";
  stashed.message = modules::message_number("do");
  stashed.body = "stash";
  stashed.request_id = "key";
  ASSERT_TRUE(host.group->put(*host.type->placement, stashed));
  ask(host, "a");
  pass_minutes(2);
  ask(host, "a", "stash", "key");
  ask(host, "a", "unstash");
  ask(host, "a", "stash", "key");
  EXPECT_EQ(ask(host, "a"), "us");
  EXPECT_EQ(*policy_.requests.bytes_used, 0U);
}

INSTANTIATE_TEST_SUITE_P(Stored, StoredKeysTest, testing::ValuesIn(with_stores), name_of);

using KeysWithoutStoreTest = StoredKeysTest;

TEST_P(KeysWithoutStoreTest, TheOldestKeysMakeRoomButNoneWithinItsWindow) {
  Host& host = start_owner(one_);
  EXPECT_EQ(pay(host, 0), "x");
  pass_minutes(60);
  EXPECT_EQ(pay(host, 0), "x");
  for (std::size_t key = 1; key < key_count; ++key) {
    EXPECT_EQ(pay(host, key), std::string(key + 1, 'x'));
    pass(300);
    EXPECT_EQ(pay(host, key), std::string(key + 1, 'x'));
    pass_minutes(2);
    EXPECT_LT(keys_of(host).bytes(), memory_bytes);
  }
  std::string reply;
  for (std::size_t key = key_count; key < 2 * key_count; ++key) reply = pay(host, key);
  EXPECT_THAT(reply, HasSubstr("request_window_memory"));
  stop(host);
  EXPECT_EQ(*policy_.requests.bytes_used, 0U);
}

INSTANTIATE_TEST_SUITE_P(InMemory, KeysWithoutStoreTest,
                         testing::Values(Setting{"file_state", false, Durability::state, false}), name_of);

}  // namespace
}  // namespace shoal::engine::read_ahead_test
