// Goal: a host is not ready while a lane has yet to make the shards of a type; lanes have as many shards as
// can be, of each type and of all. Method: lanes that are started after their types were opened.
#include "host/engine/group/lane_group.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine {
namespace {

class LaneGroupTest : public testing::Test {
 protected:
  static constexpr std::uint32_t lanes_made = 2;

  ~LaneGroupTest() override {
    group_.drain();
    group_.join();
  }

  static std::vector<std::unique_ptr<Lane>> make_lanes() {
    std::vector<std::unique_ptr<Lane>> made;
    for (std::uint32_t index = 0; index < lanes_made; ++index) {
      Lane::Options options;
      options.index = LaneIndex{index};
      options.lane_count = lanes_made;
      made.push_back(make_lane(std::move(options)));
    }
    return made;
  }

  // The lanes of the shards of a type that is opened now.
  std::vector<std::uint32_t> open(std::uint32_t shard_count) {
    const auto placement = std::make_shared<Placement>(shard_count, durable_test::partition_of);
    shoal_entity_type& table = tables_.at(opened_);
    table.name = names.at(opened_++);
    table.slot_size = table.slot_alignment = 8;
    last_ = group_.open_type({std::make_shared<modules::EntityType>(nullptr, table, nullptr)}, placement);
    std::vector<std::uint32_t> lanes;
    for (std::uint32_t shard = 0; shard < placement->shard_count(); ++shard)
      lanes.push_back(placement->lane_of(ShardId{shard}).value);
    return lanes;
  }

  static constexpr std::array names = {"a", "b", "c", "d"};
  std::array<shoal_entity_type, names.size()> tables_{};
  std::atomic<int> steps_{0};
  std::size_t opened_ = 0;
  std::shared_ptr<const OpenType> last_;
  ActiveLimits limits_;
  LaneGroup group_{make_lanes(), [](const modules::EntityType&) { return TypePolicy{}; }, limits_};
};

TEST_F(LaneGroupTest, ATypeIsBeingOpenedUntilEachLaneHasMadeItsShards) {
  EXPECT_FALSE(group_.is_opening());
  open(4);
  EXPECT_TRUE(group_.is_opening());
  group_.start();
  EXPECT_TRUE(comes_true([&] { return !group_.is_opening(); }));
}

TEST_F(LaneGroupTest, ACommandForAClosedShardWaitsUntilItHasOpened) {
  open(1);
  group_.start();
  group_.close_shard(*last_, ShardId{0}, {}, [this](const std::string&) { ++steps_; });
  ASSERT_TRUE(comes_true([this] { return steps_ == 1; }));
  group_.submit(*last_, ShardId{0}, [this](Lane& lane) {
    EXPECT_NE(lane.find_shard(last_->number, ShardId{0}), nullptr);
    ++steps_;
  });
  group_.open_shard(*last_, ShardId{0});
  EXPECT_TRUE(comes_true([this] { return steps_ == 2; }));
}

TEST_F(LaneGroupTest, TheShardsOfAWithdrawnTypeCloseAndOpenWhenItIsRestored) {
  open(3);
  group_.withdraw_type(*last_);
  group_.withdraw_type(*last_);
  EXPECT_FALSE(group_.has_closed(*last_));
  group_.start();
  ASSERT_TRUE(comes_true([this] { return group_.has_closed(*last_); }));
  EXPECT_FALSE(group_.open_shard(*last_, ShardId{0}));
  group_.restore_type(*last_);
  EXPECT_FALSE(group_.is_withdrawn(*last_));
  for (std::uint32_t shard = 0; shard < 3; ++shard) {
    group_.submit(*last_, ShardId{shard}, [this, shard](Lane& lane) {
      if (lane.find_shard(last_->number, ShardId{shard}) != nullptr) ++steps_;
    });
  }
  EXPECT_TRUE(comes_true([this] { return steps_ == 3; }));
}

TEST_F(LaneGroupTest, ATypeIsKnownBeforeItsModuleIsHere) {
  const auto placement = std::make_shared<Placement>(1, durable_test::partition_of);
  const Catalogue::Entry far{
      std::make_shared<modules::KnownType>("a", std::vector<modules::MessageType>{{"hello"}}), placement};
  TypeDirectory types;
  group_.make_known(far);
  types.add(far);
  group_.start();
  EXPECT_EQ(types.find("a"), nullptr);
  Message message;
  message.type = types.known("a").value().type->number;
  message.id = "one";
  message.message = modules::message_number("hello");
  message.deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  message.on_reply = [this](const Result<Reply>& reply) {
    EXPECT_THAT(reply ? reply.value().body : reply.error().message,
                testing::HasSubstr("the type is not open"));
    ++steps_;
  };
  ASSERT_TRUE(group_.put(*placement, message));
  ASSERT_TRUE(comes_true([this] { return steps_ == 1; }));

  open(1);
  types.add(last_);
  types.add(far);  // a home's answer that comes late
  EXPECT_TRUE(types.known("a").value().is_loaded);
  EXPECT_TRUE(comes_true([this] { return !group_.is_opening(); }));
}

TEST_F(LaneGroupTest, LanesHaveAsManyShardsAsCanBe) {
  EXPECT_THAT(open(1), testing::ElementsAre(0));
  EXPECT_THAT(open(1), testing::ElementsAre(1));
  EXPECT_THAT(open(3), testing::ElementsAre(0, 1, 0));
  EXPECT_THAT(open(3), testing::ElementsAre(1, 0, 1));
  group_.start();
  const auto shards_of = [this](std::uint32_t lane) {
    std::promise<std::size_t> promise;
    group_.lane(LaneIndex{lane}).put([&promise](Lane& self) {
      std::size_t shards = 0;
      for (const char* name : names)
        self.for_each_shard(journal::type_number(name), [&shards](Shard&) { ++shards; });
      promise.set_value(shards);
    });
    return promise.get_future().get();
  };
  EXPECT_EQ(shards_of(0), 4U);
  EXPECT_EQ(shards_of(1), 4U);
}

}  // namespace
}  // namespace shoal::engine
