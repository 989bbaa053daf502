// Goal: a LaneGroup replaces a type, and keeps its messages meanwhile. Method: running lanes, with and
// without a cluster, and entities that note what they are told.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "host/modules/registry.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/unit/host/engine/three_hosts.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {
namespace {

class ReopenTest : public testing::Test {
 protected:
  ReopenTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("script"), {}, {}).has_value());
    type_ = group_.open_type({registry_.find_type("script")}, layout_of(4), {});
    group_.start();
  }
  ~ReopenTest() override {
    group_.drain();
    group_.join();
  }

  static std::vector<std::unique_ptr<Lane>> two_lanes() {
    Lane::Options options;
    options.lane_count = 2;
    std::vector<std::unique_ptr<Lane>> made;
    for (; options.index.value < options.lane_count; ++options.index.value)
      made.push_back(make_lane(options));
    return made;
  }
  static TypeLayout layout_of(std::uint32_t shards) {
    return {Placement::of(shards, "murmur2").value(), "murmur2"};
  }

  // Addresses the message by the placement of `type`, which may have been replaced.
  std::future<std::string> ask(const OpenType& type, const std::string& id, const std::string& script) {
    auto promise = std::make_shared<std::promise<std::string>>();
    Message message;
    message.type = type.number;
    message.shard = type.placement->home(to_bytes(id));
    message.id = id;
    message.message = modules::message_number("do");
    message.body = script;
    message.deadline = Clock::now() + std::chrono::seconds(60);
    message.on_reply = [promise](const Result<Reply>& reply) {
      promise->set_value(reply ? reply.value().body : reply.error().message);
    };
    EXPECT_TRUE(group_.put(*type.placement, message));
    return promise->get_future();
  }
  void finish_reopen(std::uint32_t shards) {
    TypePolicy policy;
    policy.definition = group_.wanted_definition(*type_);
    std::shared_ptr<const OpenType> next;
    ASSERT_TRUE(comes_true([&] {
      if (!next) next = group_.reopen_type(*type_, layout_of(shards), policy);
      return next != nullptr;
    }));
    type_ = next;
  }

  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  ActiveLimits limits_;
  LaneGroup group_{two_lanes(), [](const modules::EntityType&) { return TypePolicy{}; }, limits_};
  std::shared_ptr<const OpenType> type_;
};

TEST_F(ReopenTest, AStashedMessageRunsAfterwards) {
  const auto former = type_;
  auto stashed = ask(*type_, "a", "gate first;read");
  EXPECT_EQ(ask(*type_, "a", "note lost;read").get(), "lost");
  group_.want_reopen(*type_, 7);
  EXPECT_TRUE(group_.has_paused_types());
  finish_reopen(4);
  EXPECT_EQ(ask(*type_, "a", "note second;open;read").get(), "second");
  EXPECT_EQ(stashed.get(), "second,first");

  EXPECT_FALSE(group_.has_paused_types());
  EXPECT_THAT(group_.types(), testing::ElementsAre(type_));
  EXPECT_EQ(type_->definition, 7U);
  EXPECT_EQ(group_.wanted_definition(*former), 7U);
  EXPECT_EQ(type_->placement, former->placement);
  EXPECT_EQ(type_->counters, former->counters);
  EXPECT_FALSE(group_.open_shard(*former, ShardId{0}));
}

TEST_F(ReopenTest, AMessageThatWasAddressedByAnEarlierPlacementReachesItsEntity) {
  const auto first = type_;
  for (const std::uint32_t shards : {1U, 7U, 3U}) {
    group_.want_reopen(*type_, shards);
    finish_reopen(shards);
    for (int number = 0; number < 30; ++number) {
      const std::string id = std::to_string(number);
      EXPECT_EQ(ask(*first, id, "note old;read").get(), "old");
      EXPECT_EQ(ask(*type_, id, "read").get(), "old");
    }
  }
}

TEST_F(ReopenTest, AWithdrawalEndsTheWaitAndAReopenRestoresTheType) {
  group_.want_reopen(*type_, 1);
  group_.withdraw_type(*type_);
  ASSERT_TRUE(comes_true([this] { return group_.has_closed(*type_); }));
  EXPECT_FALSE(group_.has_paused_types());
  EXPECT_THAT(ask(*type_, "a", "reply here").get(), testing::HasSubstr("not open on this host"));
  group_.want_reopen(*type_, 2);
  auto waiting = ask(*type_, "a", "reply here");
  finish_reopen(2);
  EXPECT_FALSE(group_.is_withdrawn(*type_));
  EXPECT_EQ(waiting.get(), "here");
}

TEST_F(ThreeHosts, MessagesThatWaitDuringAReopenFollowTheNewPlacement) {
  EXPECT_EQ(ask(0, "a2", "reply before").get(), "before");
  TypePolicy policy;
  policy.definition = 1;
  const auto reopen = [&policy](TestHost& host) {
    const auto by_parity = [](shoal_bytes key, std::uint32_t) { return 1 - last_digit(key, 2) % 2; };
    return host.lanes->reopen_type(*host.type, {std::make_shared<Placement>(2, +by_parity)}, policy);
  };
  for (ShardHome& home : table_) home = {0, ++decision_, false, ""};
  publish();
  for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
    hosts_[host].lanes->want_reopen(*hosts_[host].type, 1);
    close(host, host);
    EXPECT_EQ(reopen(hosts_[host]), nullptr);
  }
  std::vector<std::future<std::string>> replies;
  for (const char* id : {"a0", "a1", "a2"}) replies.push_back(ask(0, id, "reply after"));
  EXPECT_TRUE(comes_to(0, &RemoteCounters::held, 3));
  for (TestHost& host : hosts_) {
    host.lanes->allow_reopen(*host.type, 1);
    EXPECT_FALSE(host.lanes->open_shard(*host.type, ShardId{0}));
    host.type = reopen(host);
    ASSERT_NE(host.type, nullptr);
  }
  table_.resize(2);
  settle(0, 1);
  settle(1, 2);
  for (auto& reply : replies) EXPECT_EQ(reply.get(), "after");
}

}  // namespace
}  // namespace shoal::engine
