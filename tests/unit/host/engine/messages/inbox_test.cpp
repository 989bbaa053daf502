// Goal: nothing put in from other threads is missed by a sleeping lane, and a full inbox refuses. Method:
// threads that put while one takes and sleeps; the test ends only when all has arrived.

#include "host/engine/messages/inbox.hpp"

#include <gtest/gtest.h>

#include <thread>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

using namespace std::chrono_literals;

std::unique_ptr<MessageBatch> batch_of(std::size_t bytes) {
  auto message_batch = std::make_unique<MessageBatch>();
  const std::string body(bytes - sizeof(Envelope), 'x');
  EnvelopeParts parts;
  parts.body = to_bytes(body);
  message_batch->envelopes.add(parts);
  return message_batch;
}

TEST(InboxTest, TasksOfDifferentThreadsKeepTheirOrder) {
  struct Numbered {
    int number;
    void operator()(Lane&) const {}
  };
  Inbox inbox;
  inbox.put(Numbered{0});
  std::thread([&inbox] {
    for (const int number : {1, 2, 3}) inbox.put(Numbered{number});
  }).join();
  Task task;
  for (int number = 0; number < 8; ++number) {
    if (number < 4) inbox.put(Numbered{number + 4});
    ASSERT_TRUE(inbox.take_task(task));
    EXPECT_EQ(task.target<Numbered>()->number, number);
  }
  EXPECT_FALSE(inbox.take_task(task));
}

TEST(InboxTest, EveryPutWakesTheSleeper) {
  Inbox inbox;
  constexpr int put_count = 20'000;
  std::thread putting([&] {
    for (int i = 0; i < put_count; ++i) {
      auto message = batch_of(72);
      while (!inbox.put(message)) std::this_thread::yield();
    }
  });
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  int taken = 0;
  while (taken < put_count) {
    while (inbox.take_batch()) ++taken;
    // A lost wake-up would sleep this long.
    if (taken < put_count) inbox.sleep(10s, WakeFor::messages);
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
  }
  putting.join();
  EXPECT_TRUE(inbox.idle());
}

TEST(InboxTest, AFullInboxLeavesTheBatchWithTheCaller) {
  Inbox inbox;
  auto large = batch_of(inbox_bytes_max - 64);
  ASSERT_TRUE(inbox.put(large));
  auto next = batch_of(72);
  EXPECT_FALSE(inbox.put(next));
  ASSERT_NE(next, nullptr);
  EXPECT_NE(inbox.take_batch(), nullptr);
  EXPECT_TRUE(inbox.put(next));
  EXPECT_EQ(next, nullptr);
}

TEST(InboxTest, ABatchLargerThanTheBoundFindsCapacityWhereNothingWaits) {
  Inbox inbox;
  auto larger = batch_of(inbox_bytes_max + 64);
  ASSERT_TRUE(inbox.put(larger));
  larger = batch_of(inbox_bytes_max + 64);
  EXPECT_FALSE(inbox.put(larger));
  EXPECT_NE(inbox.take_batch(), nullptr);
  EXPECT_TRUE(inbox.put(larger));
}

TEST(InboxTest, ALargeReplyLeavesRoomForMessages) {
  Inbox inbox;
  auto reply = batch_of(inbox_bytes_max + 64);
  reply->envelopes.at(0).set_kind(EnvelopeKind::reply);
  inbox.put_always(std::move(reply));
  auto message = batch_of(72);
  EXPECT_TRUE(inbox.put(message));
  while (inbox.take_batch()) continue;
  EXPECT_TRUE(inbox.idle());
}

TEST(InboxTest, AHeldLaneSleepsOnMessagesButNotOnReports) {
  Inbox inbox;
  auto message = batch_of(72);
  ASSERT_TRUE(inbox.put(message));
  const auto start = std::chrono::steady_clock::now();
  inbox.sleep(20ms, WakeFor::no_messages);
  EXPECT_GE(std::chrono::steady_clock::now() - start, 19ms);
  const kafka::DeliveryReport report{5, true, false, 0, ""};
  inbox.put(std::span(&report, 1));
  inbox.sleep(40s, WakeFor::no_messages);
  kafka::DeliveryReport taken;
  EXPECT_EQ(inbox.take_reports(std::span(&taken, 1)), 1U);
  EXPECT_EQ(taken.tag, 5U);
  EXPECT_LT(std::chrono::steady_clock::now() - start, 30s);
}

}  // namespace
}  // namespace shoal::engine
