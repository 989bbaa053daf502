// Goal: what waits in a post office is bounded, whatever is sent through it: for one lane, for many, and
// for the lane itself; beyond the bound a message is refused at once and a reply never is; and a batch wakes
// a lane once. Method: mail delivered to inboxes that nobody empties, with a clock moved by hand; a sleeper
// whose wake-ups are counted.

#include "host/engine/outputs/message_router.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::uint32_t lanes_made = 4;
constexpr std::uint32_t own_lane = 0;
constexpr std::int64_t hold_ns = 1'000'000'000;
constexpr std::size_t body_bytes = 16 * 1024;
constexpr std::size_t messages_at_once = 32;  // half a MiB a mail

class MessageRouterTest : public testing::Test {
 protected:
  MessageRouterTest() {
    MessageRouter::Options options;
    options.lane = own_lane;
    options.hold = std::chrono::nanoseconds(hold_ns);
    options.clock.steady = [](void*) { return now_ns_; };
    for (Inbox& inbox : inboxes_) options.inboxes.push_back(&inbox);
    const auto placement =
        std::make_shared<Placement>(lanes_made, [](shoal_bytes, std::uint32_t) { return 0U; });
    for (std::uint32_t lane = 0; lane < lanes_made; ++lane)
      placement->set_lane(ShardId{lane}, LaneIndex{lane});
    catalogue_.add(
        {std::make_shared<modules::KnownType>("", std::vector<modules::MessageType>{}), placement});
    options.catalogue = &catalogue_;
    router_.emplace(std::move(options));
  }

  EnvelopeParts to(std::uint32_t lane, EnvelopeKind kind = EnvelopeKind::tell) const {
    EnvelopeParts parts;
    parts.kind = kind;
    parts.shard = ShardId{lane};
    parts.id = "id";
    parts.body = to_bytes(body_);
    if (kind == EnvelopeKind::reply) parts.reply_to = {static_cast<std::uint16_t>(lane), this_host, 0, 1};
    return parts;
  }

  // Sends so many messages; the bytes of those that were refused.
  std::size_t send(std::uint32_t lane, std::size_t count, std::int64_t now_ns) {
    for (std::size_t i = 0; i < count; ++i) EXPECT_TRUE(outgoing_.add(to(lane)));
    return deliver(now_ns);
  }

  std::size_t deliver(std::int64_t now_ns) {
    now_ns_ = now_ns;
    router_->route(outgoing_, {}, outgoing_.mark(), [](const AskStart&, Envelope&) {});
    outgoing_.roll_back({});
    router_->deliver();
    std::size_t refused = 0;
    for (const EnvelopeBuffer& buffer : router_->take_refused()) refused += buffer.bytes();
    return refused;
  }

  std::size_t size() const { return Envelope::size_of(to(0)); }

  // So many that the lane's inbox takes no more.
  void fill_inbox(std::uint32_t lane, std::int64_t now_ns) {
    while (!router_->blocked()) EXPECT_EQ(send(lane, messages_at_once, now_ns), 0U);
  }

  std::string body_ = std::string(body_bytes, 'b');
  std::array<Inbox, lanes_made> inboxes_;
  Catalogue catalogue_;
  OutgoingMessages outgoing_;
  std::optional<MessageRouter> router_;

 private:
  static inline std::int64_t now_ns_ = 0;
};

TEST_F(MessageRouterTest, WhatWaitsForALaneWithoutCapacityIsBounded) {
  fill_inbox(1, 1);
  std::size_t sent = messages_at_once * size();  // what found no room
  std::size_t refused = 0;
  while (refused == 0) {
    sent += messages_at_once * size();
    refused = send(1, messages_at_once, 2);
    ASSERT_LE(sent - refused, outgoing_bytes_max);
  }
  EXPECT_TRUE(router_->full());
  // After the hold all that waited is refused, and there is room again.
  EXPECT_GT(deliver(hold_ns + 2), outgoing_bytes_max - 2 * size());
  EXPECT_FALSE(router_->blocked());
}

TEST_F(MessageRouterTest, ASlowLaneCostsNoMessageUnlessTheSenderEnds) {
  fill_inbox(1, 1);
  EXPECT_TRUE(router_->holds_lane());
  EXPECT_EQ(deliver(100 * hold_ns), 0U);
  EXPECT_TRUE(router_->blocked());
  EXPECT_FALSE(router_->holds_lane());
  router_->stop_waiting();
  EXPECT_EQ(deliver(100 * hold_ns), messages_at_once * size());
  EXPECT_FALSE(router_->blocked());
}

TEST_F(MessageRouterTest, WhatHasWaitedComesInOrderAndInBatchesOfAnInboxsSize) {
  fill_inbox(1, 1);
  std::int64_t sent = 0;
  while (!router_->full()) {
    EnvelopeParts parts = to(1, EnvelopeKind::ask);
    parts.deadline_ns = ++sent;
    ASSERT_TRUE(outgoing_.add(parts));
    ASSERT_EQ(deliver(2), 0U);
  }
  while (inboxes_[1].take_batch()) {
  }
  EXPECT_EQ(deliver(3), 0U);
  EXPECT_FALSE(router_->blocked());
  std::int64_t taken = 0;
  while (const auto message_batch = inboxes_[1].take_batch()) {
    EXPECT_LE(message_batch->bytes(), inbox_bytes_max);
    message_batch->envelopes.for_each([&taken](const Envelope& envelope) {
      if (envelope.kind() != EnvelopeKind::ask) return;
      EXPECT_EQ(envelope.deadline_ns(), ++taken);
    });
  }
  EXPECT_EQ(taken, sent);
}

TEST_F(MessageRouterTest, WhatWaitsForSeveralLanesIsBoundedTogether) {
  fill_inbox(1, 1);
  while (inboxes_[2].bytes() + 2 * messages_at_once * size() <= inbox_bytes_max) {
    ASSERT_EQ(send(2, messages_at_once, 1), 0U);
  }
  std::size_t waiting = messages_at_once * size();
  for (int i = 0; i < 100; ++i) {
    for (const std::uint32_t lane : {1U, 2U})
      waiting += messages_at_once * size() - send(lane, messages_at_once, 2);
  }
  // Lane 2 may have had room for a mail, and the first one without room is kept whole.
  EXPECT_LE(waiting, outgoing_bytes_max + 2 * messages_at_once * size());
  EXPECT_GT(waiting, outgoing_bytes_max - messages_at_once * size());
  // A lane that has room is not touched by those that have none.
  EXPECT_EQ(send(3, messages_at_once, 3), 0U);
}

TEST_F(MessageRouterTest, WhatALaneSendsToItselfIsBounded) {
  EXPECT_FALSE(router_->local_is_full());
  std::size_t sent = 0;
  std::size_t refused = 0;
  while (refused == 0) {
    sent += messages_at_once * size();
    refused = send(own_lane, messages_at_once, 1);
    ASSERT_LE(sent - refused, outgoing_bytes_max);
  }
  EXPECT_TRUE(router_->local_is_full());
  ASSERT_TRUE(router_->take_local());
  EXPECT_FALSE(router_->local_is_full());
  EXPECT_EQ(send(own_lane, 1, 1), 0U);
}

TEST_F(MessageRouterTest, ABatchThatHasRunGoesOutWithNothingOfIt) {
  ASSERT_EQ(send(own_lane, 1, 1), 0U);
  auto message_batch = router_->take_local();
  const MessageBatch* memory = message_batch.get();
  message_batch->callbacks.emplace_back([](const auto&) {});
  router_->reuse(std::move(message_batch));
  for (int i = 0; i < 2; ++i) {
    ASSERT_EQ(send(own_lane, 1, 1), 0U);
    message_batch = router_->take_local();
    EXPECT_EQ(message_batch->bytes(), size());
    EXPECT_TRUE(message_batch->callbacks.empty());
  }
  EXPECT_EQ(message_batch.get(), memory);
}

// How often the lane was woken since this was last asked: the eventfd that wakes it counts what was written,
// and nobody else reads it.
std::uint64_t take_wake_ups(const Inbox& inbox) {
  std::uint64_t written = 0;
  const ssize_t taken = read(inbox.wake_fd(), &written, sizeof written);
  return taken == static_cast<ssize_t>(sizeof written) ? written : 0;
}

TEST_F(MessageRouterTest, ABatchWakesASleepingLaneOnce) {
  constexpr int message_count = 5;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  std::uint64_t batches = 0;  // that found the lane asleep
  while (batches < 20) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    std::atomic<bool> is_about_to_sleep{false};
    std::thread lane([&] {
      is_about_to_sleep = true;
      inboxes_[1].sleep(std::chrono::seconds(30), WakeFor::messages);
    });
    while (!is_about_to_sleep) std::this_thread::yield();
    for (int i = 0; i < message_count; ++i) {
      EXPECT_TRUE(outgoing_.add(to(1)));
      outgoing_.add_unbounded(to(1, EnvelopeKind::reply));
    }
    EXPECT_EQ(deliver(1), 0U);
    lane.join();
    const std::uint64_t wake_ups = take_wake_ups(inboxes_[1]);
    ASSERT_LE(wake_ups, 1U);
    batches += wake_ups;
    // All the messages are one parcel, and all the replies.
    for (int i = 0; i < 2; ++i) {
      const auto message_batch = inboxes_[1].take_batch();
      ASSERT_NE(message_batch, nullptr);
      EXPECT_EQ(message_batch->bytes(), message_count * size());
    }
    ASSERT_EQ(inboxes_[1].take_batch(), nullptr);
  }
  // A lane that is awake is not woken.
  EXPECT_EQ(send(1, message_count, 1), 0U);
  EXPECT_EQ(take_wake_ups(inboxes_[1]), 0U);
}

TEST_F(MessageRouterTest, AReplyIsNeverRefused) {
  fill_inbox(1, 1);
  while (send(1, messages_at_once, 2) == 0) {
  }
  while (send(own_lane, messages_at_once, 2) == 0) {
  }
  outgoing_.add_unbounded(to(1, EnvelopeKind::reply));
  outgoing_.add_unbounded(to(own_lane, EnvelopeKind::reply));
  EXPECT_EQ(deliver(3), 0U);
}

}  // namespace
}  // namespace shoal::engine
