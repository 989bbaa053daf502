// Goal: a queue of tells gives back what was put in, oldest first, whatever has gone before. Method: by
// hand, and many at once against a deque of copies.

#include "host/engine/shard_tables/tell_queue.hpp"

#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <string>

namespace shoal::engine {
namespace {

TEST(TellQueueTest, KeepsAllPartsAndTellsNullFromEmpty) {
  TellQueue queue;
  const std::array tells = {
      StoredTell{"id", "message", "body", "sender", "trace", "request", 1'700'000'000'000},
      StoredTell{"other", "message", std::nullopt}, StoredTell{"third", "message", ""}};
  for (const StoredTell& tell : tells) queue.push(tell);
  ASSERT_EQ(queue.size(), 3U);
  for (std::size_t index = 0; index < tells.size(); ++index) EXPECT_EQ(queue.at(index), tells[index]);
  EXPECT_EQ(queue.bytes(), 43U + 19U + 19U);
}

TEST(TellQueueTest, OneThatIsTakenBackLeavesNothing) {
  TellQueue queue;
  queue.push({"a", "m", "1"});
  queue.push({"b", "m", "2"});
  queue.pop_back();
  EXPECT_EQ(queue.size(), 1U);
  EXPECT_EQ(queue.bytes(), 10U);
  queue.push({"c", "m", "3"});
  EXPECT_EQ(queue.at(1).id, "c");
  queue.pop_front(1);
  queue.pop_back();
  EXPECT_TRUE(queue.empty());
  EXPECT_EQ(queue.bytes(), 0U);
}

TEST(TellQueueTest, GivesBackManyInOrderWhileOthersGo) {
  TellQueue queue;
  std::deque<std::string> copies;
  std::uint64_t sequence = 0;
  for (int i = 0; i < 5'000; ++i) {
    copies.push_back("body " + std::to_string(i));
    queue.push({"id", "m", copies.back()});
    queue.set_record(queue.size() - 1, journal::Sequence{++sequence});
    while (copies.size() > static_cast<std::size_t>(i % 700)) {
      queue.pop_front(1);
      copies.pop_front();
    }
    ASSERT_EQ(queue.size(), copies.size());
    for (std::size_t at = 0; at < copies.size(); at += 97) {
      ASSERT_EQ(queue.at(at).body, copies[at]);
      ASSERT_TRUE(queue.is_logged_by(at, sequence - copies.size() + 1 + at));
      ASSERT_FALSE(queue.is_logged_by(at, sequence - copies.size() + at));
    }
  }
}

}  // namespace
}  // namespace shoal::engine
