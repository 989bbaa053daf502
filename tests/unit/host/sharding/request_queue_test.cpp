// Goal: each request for the coordinator is answered once, also where there is no room or the host stops.
// Method: the queue, driven by hand.
#include "host/sharding/request_queue.hpp"

#include <gtest/gtest.h>

#include <optional>

namespace shoal::host_sharding {
namespace {

class RequestQueueTest : public testing::Test {
 protected:
  using Ends = std::vector<std::optional<ErrorCode>>;  // none: a reply

  void add() {
    queue_.add(sharding::ListRequest{}, [this](const Result<sharding::Reply>& reply) {
      ends_.push_back(reply ? std::nullopt : std::optional(reply.error().code));
    });
  }

  int wakes_ = 0;
  RequestQueue queue_{[this] { ++wakes_; }};
  Ends ends_;
};

TEST_F(RequestQueueTest, ARequestKeepsItsPlaceUntilItIsAnswered) {
  for (std::size_t count = 0; count < RequestQueue::requests_max; ++count) add();
  const auto taken = queue_.take();
  EXPECT_EQ(taken.size(), RequestQueue::requests_max);
  EXPECT_EQ(wakes_, static_cast<int>(RequestQueue::requests_max));
  add();
  const sharding::Replied first{taken.begin()->first, sharding::Reply(sharding::Strategies{})};
  queue_.answer({first, first});
  add();
  EXPECT_EQ(ends_, (Ends{ErrorCode::overloaded, std::nullopt}));
  EXPECT_EQ(queue_.take().size(), 1U);
}

TEST_F(RequestQueueTest, AtTheStopOnlyWhatWasTakenMayCount) {
  add();
  queue_.take();
  add();
  queue_.close();
  add();
  queue_.close();
  EXPECT_EQ(ends_, (Ends{ErrorCode::unreachable, ErrorCode::unavailable, ErrorCode::unavailable}));
  EXPECT_TRUE(queue_.take().empty());
}

}  // namespace
}  // namespace shoal::host_sharding
