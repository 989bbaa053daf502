// Goal: a dead-letter topic is created only when records need it. Method: counters by hand, and a fake
// Kafka.
#include "host/sources/lazy_topic.hpp"

#include <gmock/gmock.h>

namespace shoal::sources {
namespace {

class LazyTopicTest : public testing::Test {
 protected:
  std::string poll(const OutputTotals& totals) {
    return topic_.poll(totals, [this](const std::string&) {
      ++requests_;
      return answer_;
    });
  }

  LazyTopic topic_{"word.dead-letters"};
  Result<void> answer_ = success();
  int requests_ = 0;
};

TEST_F(LazyTopicTest, IsCreatedForItsFirstRecordAndAgainAfterAFailure) {
  EXPECT_EQ(poll({}), "");
  EXPECT_EQ(requests_, 0);
  EXPECT_EQ(poll({.emitted = 1}), "");
  EXPECT_EQ(poll({.emitted = 5, .acknowledged = 1}), "");
  EXPECT_EQ(requests_, 1);
  poll({.emitted = 5, .acknowledged = 1, .failed = 4});
  poll({.emitted = 9, .acknowledged = 5, .failed = 4});
  EXPECT_EQ(requests_, 2);
}

TEST_F(LazyTopicTest, IsNamedUntilItExists) {
  answer_ = error(ErrorCode::refused, "not authorised");
  EXPECT_THAT(poll({.emitted = 1}),
              testing::HasSubstr("word.dead-letters could not be created (not authorised)"));
  EXPECT_NE(poll({.emitted = 1}), "");
  answer_ = success();
  EXPECT_EQ(poll({.emitted = 1}), "");
}

}  // namespace
}  // namespace shoal::sources
