// Goal: a follower ends up with its feed's entities, however late or partial its pulls are. Method: one feed
// and one follower, connected through the encoding.
#include "host/engine/replicas/replica_follower.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/engine/replicas/change_feed.hpp"

namespace shoal::engine {
namespace {

class ReplicaFollowerTest : public testing::Test {
 protected:
  static constexpr std::size_t bytes_max = 4 * 1024 * 1024;

  void put(const std::string& id, const std::string& json) { feed_->apply({FeedState::present, id, json}); }
  void erase(const std::string& id) { feed_->apply({FeedState::erased, id}); }
  // Returns false if the feed had no news.
  bool pull() {
    now_ns_ += ReplicaFollower::retry_interval_ns;
    const FeedCursor cursor = decode_pull(encode_pull(follower_.take_pull({}, now_ns_).value()))->cursor;
    const bool has_news = feed_->has_news(cursor);
    follower_.on_answer({}, has_news ? encode_pull_answer(feed_->answer(cursor)) : "", now_ns_);
    return has_news;
  }
  void catch_up() {
    for (int pulls = 0; pull(); ++pulls) ASSERT_LT(pulls, 100);
  }
  std::string json_of(const std::string& id) const {
    const ReplicaEntry* entry = follower_.table().find(id);
    return entry == nullptr ? "absent" : entry->json;
  }

  std::optional<ChangeFeed> feed_{std::in_place, 1, bytes_max};
  ReplicaFollower follower_{1, bytes_max};
  std::int64_t now_ns_ = 0;
};

TEST_F(ReplicaFollowerTest, AScanEndsAlthoughLargeEntitiesKeepChanging) {
  char filler = 'a';
  const auto change_all = [&] {
    ++filler;
    for (const char* id : {"a", "b", "c"}) put(id, std::string(2 * ChangeFeed::answer_bytes, filler));
  };
  for (int pulls = 0; pulls < 3; ++pulls) {
    EXPECT_FALSE(follower_.is_complete());
    EXPECT_EQ(follower_.table().size(), 0U);
    change_all();
    pull();
  }
  EXPECT_TRUE(follower_.is_complete());
  erase("b");
  catch_up();
  EXPECT_EQ(json_of("a").front(), filler);
  EXPECT_EQ(json_of("b"), "absent");
}

TEST_F(ReplicaFollowerTest, TheFirstScanHasWhatASlowerShardHasForwarded) {
  follower_ = ReplicaFollower(2, bytes_max);
  const ChangeFeed slower(1, bytes_max);
  const auto pull_slower = [&] {
    const Pull due = follower_.take_pull(ShardId{1}, now_ns_).value();
    follower_.on_answer(ShardId{1}, encode_pull_answer(slower.answer(due.cursor)), now_ns_);
  };
  pull();
  EXPECT_FALSE(follower_.take_pull({}, INT64_MAX / 2));
  put("forwarded", "1");
  pull_slower();
  pull_slower();
  EXPECT_FALSE(follower_.is_complete());
  pull();
  EXPECT_TRUE(follower_.is_complete());
  EXPECT_EQ(json_of("forwarded"), "1");
}

TEST_F(ReplicaFollowerTest, ASlowHostLearnsOfAnErasureWhoseTombstoneIsGone) {
  put("kept", "1");
  put("erased", "1");
  catch_up();
  const ReplicaEntry* kept = follower_.table().find("kept");
  erase("erased");
  feed_->expire(0);
  feed_->expire(ChangeFeed::tombstone_retention_ms - 1);
  EXPECT_FALSE(feed_->answer({1, 2}).starts_scan);
  feed_->expire(ChangeFeed::tombstone_retention_ms);
  EXPECT_TRUE(feed_->answer({1, 2}).starts_scan);
  catch_up();
  EXPECT_EQ(json_of("erased"), "absent");
  EXPECT_EQ(follower_.table().find("kept"), kept);
}

TEST_F(ReplicaFollowerTest, ANewHomeReplacesTheShardExceptWhatItCannotRead) {
  for (const char* id : {"changed", "erased", "unreadable"}) put(id, "1");
  catch_up();
  feed_.emplace(2, bytes_max);
  put("changed", "2");
  feed_->apply({FeedState::unreadable, "unreadable"});
  feed_->apply({FeedState::unreadable, "unknown"});
  catch_up();
  EXPECT_EQ(json_of("changed") + json_of("erased") + json_of("unreadable") + json_of("unknown"),
            "2absent1absent");
}

TEST_F(ReplicaFollowerTest, AFullFeedAdmitsOnlyStatesThatDoNotGrow) {
  feed_.emplace(1, 10);
  put("a", "123456789");
  EXPECT_TRUE(feed_->has_capacity("a", 9));
  EXPECT_FALSE(feed_->has_capacity("a", 10));
  EXPECT_FALSE(feed_->has_capacity("b", 1));
  erase("a");
  EXPECT_TRUE(feed_->has_capacity("b", 9));
  feed_->expire(0);  // the tombstone alone exceeds the limit
  EXPECT_TRUE(feed_->answer({1, 1}).starts_scan);
}

TEST_F(ReplicaFollowerTest, AScanThatNeverEndsDoesNotMakeTheReplicaFresh) {
  catch_up();
  const std::int64_t answered_ns = now_ns_;
  feed_.emplace(2, 2 * bytes_max);
  for (char id = 'a'; id < 'k'; ++id) put({id}, std::string(2 * ChangeFeed::answer_bytes, 'x'));
  for (int pulls = 0; pulls < 12; ++pulls) pull();
  EXPECT_EQ(follower_.progress().answered_ns, answered_ns);
  EXPECT_THAT(follower_.progress().obstacle, testing::HasSubstr("replica_size_max"));
}

TEST_F(ReplicaFollowerTest, BadAnswersAreReportedAndRetried) {
  ASSERT_TRUE(follower_.take_pull({}, 0));
  EXPECT_EQ(follower_.next_due_ns(), std::nullopt);
  follower_.on_answer({}, "\xff", 0);
  EXPECT_THAT(follower_.progress().obstacle, testing::HasSubstr("shard 0: its answer cannot be decoded"));
  EXPECT_EQ(follower_.next_due_ns(), ReplicaFollower::retry_interval_ns);

  follower_ = ReplicaFollower(1, 4);
  put("a", "1234");
  pull();
  EXPECT_THAT(follower_.progress().obstacle, testing::HasSubstr("replica_size_max"));
  put("a", "1");
  catch_up();
  EXPECT_EQ(follower_.progress().obstacle, "");
  EXPECT_EQ(follower_.progress().answered_ns, now_ns_);
}

}  // namespace
}  // namespace shoal::engine
