// Goal: an outcome is kept for its whole retention and no longer, and the budget follows the entries.
// Method: times by hand.

#include "host/engine/shard_tables/request_window.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::engine {
namespace {

RequestEntry retained_reply(std::int64_t retention_ms, const std::string& body = "") {
  return {0, retention_ms, {.state = RequestState::replied, .body = body}, true};
}

TEST(RequestWindowTest, AnEntryLastsForItsOwnRetention) {
  RequestWindow window({});
  window.set_time(5000);
  window.put({1, 0}, retained_reply(100, "late"));
  window.put({2, 0}, retained_reply(10));
  window.set_time(5099);
  ASSERT_NE(window.find({1, 0}), nullptr);
  EXPECT_EQ(window.find({1, 0})->outcome.body, "late");
  EXPECT_EQ(window.find({2, 0}), nullptr);
  window.expire(10);
  EXPECT_EQ(window.size(), 1U);
  window.put({1, 0}, retained_reply(100));
  window.set_time(5198);
  EXPECT_NE(window.find({1, 0}), nullptr) << "a replacement starts its retention again";
}

TEST(RequestWindowTest, TheRetentionOfAReplayedEntryStartsWhenTheShardOpens) {
  RequestWindow window({});
  window.set_time(1);
  window.clear();
  window.put({1, 0}, retained_reply(100));
  window.set_time(1'000'000);
  window.set_time(1'000'099);
  EXPECT_NE(window.find({1, 0}), nullptr);
  window.set_time(1'000'100);
  EXPECT_EQ(window.find({1, 0}), nullptr);
}

TEST(RequestWindowTest, WindowsShareABudgetAndNeverEvict) {
  const RequestWindow::Options options{.bytes_max = 2 * RequestWindow::entry_bytes + 3};
  RequestWindow one(options);
  one.put({1, 0}, retained_reply(10, "ab"));
  {
    RequestWindow other(options);
    other.put({1, 0}, retained_reply(10));
    EXPECT_FALSE(one.is_full());
    other.put({1, 0}, retained_reply(10, "c"));
    EXPECT_TRUE(one.is_full());
    one.put({2, 0}, retained_reply(10));
    EXPECT_NE(one.find({1, 0}), nullptr);
  }
  while (!one.drop_some()) continue;
  EXPECT_EQ(*options.bytes_used, 0U);
}

TEST(RequestWindowTest, ATokenLeavesAQuarterOfTheSharedBudgetToTheOthers) {
  const TokenShare greedy = token_share_of("0001." + std::string(32, 'a'));
  const TokenShare modest = token_share_of("0002." + std::string(32, 'a'));
  const RequestWindow::Options options{.bytes_max = 16 * RequestWindow::entry_bytes};
  RequestWindow one(options);
  RequestWindow other(options);
  for (std::uint64_t hash = 0; hash < 16 && !other.is_used_up(greedy); ++hash)
    one.put({hash, RequestKey::low_of(~hash, greedy)}, retained_reply(10));
  EXPECT_EQ(one.size(), 12U);
  EXPECT_FALSE(other.is_used_up(modest) || other.is_used_up(token_share_of("order-17")) || other.is_full());
  one.move_to({});
  EXPECT_FALSE(other.is_used_up(greedy));
  one.move_to(options);
  EXPECT_TRUE(other.is_used_up(greedy));
  one.erase({0, RequestKey::low_of(~std::uint64_t{0}, greedy)});
  EXPECT_FALSE(other.is_used_up(greedy));
  one.clear();
  EXPECT_EQ(options.share_bytes->at(greedy.value), 0U);
}

TEST(RequestWindowTest, ADeferredRequestIsFoundByItsTokenUntilItIsAnswered) {
  RequestWindow window({});
  window.put({1, 0}, {0, 10, {.state = RequestState::deferred, .body = "token"}});
  window.put({2, 0}, {0, 10, {.state = RequestState::deferred, .body = "other"}});
  EXPECT_EQ(window.deferred_to("token"), (std::vector<RequestKey>{{1, 0}}));
  window.put({1, 0}, retained_reply(10, "token"));
  EXPECT_TRUE(window.deferred_to("token").empty());
}

TEST(RequestWindowTest, AWalkVisitsWhatTheLogHadAtItsBegin) {
  RequestWindow window({});
  window.set_time(0);
  for (std::uint64_t key = 1; key <= 4; ++key) window.put({key, 0}, retained_reply(100));
  window.put({5, 0}, {0, 100});
  window.set_time(30);
  window.begin_walk();
  window.put({3, 0}, retained_reply(100));
  std::vector<std::uint64_t> visited;
  while (window.is_walking()) {
    window.walk(1, [&](const RequestKey& key, const RequestEntry&, std::int64_t left_ms) {
      EXPECT_EQ(left_ms, 70);
      visited.push_back(key.high);
    });
  }
  EXPECT_EQ(visited, (std::vector<std::uint64_t>{1, 2, 4}));
}

}  // namespace
}  // namespace shoal::engine
