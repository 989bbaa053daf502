// Goal: a host opens and closes what the table says, reports why a shard has ended, and outlives what a
// coordinator must not send. Method: a lane with its thread; the test is member 1, the coordinator.
#include "host/sharding/shard_reconciler.hpp"

#include <gmock/gmock.h>

#include <array>
#include <future>

#include "cluster/sharding/protocol/wire.hpp"
#include "host/features/lane_parts.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/sharding/conversion.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"
#include "tests/waiting.hpp"

namespace shoal::host_sharding {
namespace {

struct OfferedStrategies final : strategies::Strategies {
  std::vector<sharding::StrategyOffer> offers() const override { return offered; }
  void ask(sharding::StrategyAsk, std::int64_t timeout_ms) override { timeouts_ms.push_back(timeout_ms); }
  std::vector<strategies::Answered> take_answers() override { return {}; }

  std::vector<sharding::StrategyOffer> offered{{"mine", "1"}};
  std::vector<std::int64_t> timeouts_ms;  // of the asks
};

class ShardReconcilerTest : public testing::Test {
 protected:
  using Phase = sharding::Phase;
  static constexpr cluster::Uid coordinator{1};
  static constexpr cluster::Uid self{2};

  ShardReconcilerTest() {
    lanes_.start();
    sharding::Members members;
    members.set(coordinator.value, cluster::MemberState::up);
    members.set(self.value, cluster::MemberState::up);
    reconciler_.follow(members.view(), 0);
  }
  ~ShardReconcilerTest() override {
    lanes_.drain();
    lanes_.join();
  }

  std::vector<std::unique_ptr<engine::Lane>> make_lane() {
    engine::Lane::Options options;
    options.host_number = self.value;
    options.hosts = std::make_shared<engine::Hosts>(self.value);
    options.on_shard = [this](const engine::ShardEvent& event) { reconciler_.on_shard_event(event); };
    std::vector<std::unique_ptr<engine::Lane>> made;
    made.push_back(engine::make_lane(std::move(options)));
    return made;
  }

  ShardReconciler::Options reconciler_options() {
    ShardReconciler::Options options;
    options.self = self;
    options.lanes = &lanes_;
    options.send = [this](const cluster::Profile&, std::string_view bytes) {
      sharding::Message message = sharding::decode(bytes).value();
      if (auto* report = std::get_if<sharding::Report>(&message)) report_ = std::move(*report);
      if (auto* loads = std::get_if<sharding::Loads>(&message)) loads_.push_back(std::move(*loads));
    };
    options.link_to = [](const cluster::Profile&) { return nullptr; };
    options.wake = [] {};
    options.memory_bytes_max = 900;
    options.resident_bytes = [] { return std::uint64_t{300}; };
    options.strategies = &strategies_;
    return options;
  }

  void open_type(const char* name, std::uint32_t shards) {
    shoal_entity_type& table = tables_.at(lanes_.types().size());
    table.name = name;
    table.slot_size = table.slot_alignment = 8;
    lanes_.open_type({std::make_shared<modules::EntityType>(nullptr, table, nullptr)},
                     std::make_shared<engine::Placement>(shards, kafka::partition_of), "murmur2");
  }

  // The next table has one shard of cars, at that member.
  void give_to(cluster::Uid member, sharding::Owner former = {}) {
    sharding::Update update = sharding::next_of(reconciler_.sharding().table());
    if (update.is_whole()) update.types = {{key_.type, sharding::cars_spec(1, sharding::Durability::none)}};
    update.homes = {{key_, sharding::home_at(member.value, update.version, former)}};
    ASSERT_TRUE(reconciler_.receive(coordinator, sharding::encode(update), now_ms_).has_value());
  }

  // Each step is later than the pause between two reports, and earlier than a second try.
  void step() { reconciler_.step({now_ms_ += 10, 0}); }
  bool reports(Phase phase) {
    const bool is_reached = comes_true([&] {
      reconciler_.step({now_ms_, 0});
      return reconciler_.view()->count(phase) == 1;
    });
    step();
    return is_reached && report_.shards.size() == 1 && report_.shards.front().phase == phase;
  }

  const sharding::ShardKey key_{to_sharding(journal::type_number("cars")), ShardId{0}};
  std::array<shoal_entity_type, 2> tables_{};
  engine::ActiveLimits limits_;
  engine::LaneGroup lanes_{make_lane(), [](const modules::EntityType&) { return engine::TypePolicy{}; },
                           limits_};
  OfferedStrategies strategies_;
  ShardReconciler reconciler_{reconciler_options()};
  sharding::Report report_;  // the last one
  std::vector<sharding::Loads> loads_;
  std::int64_t now_ms_ = 0;
};

TEST_F(ShardReconcilerTest, AShardOpensAndClosesAsTheTableSays) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  EXPECT_EQ(reconciler_.view()->coming(), 0U);
  give_to(coordinator, {self, {1, 1}});
  ASSERT_TRUE(reports(Phase::closed));
  EXPECT_EQ(reconciler_.view()->running(), 0U);
  give_to(self, {coordinator, {1, 2}});
  step();
  EXPECT_EQ(reconciler_.view()->coming(), 1U);
}

TEST_F(ShardReconcilerTest, TheCoordinatorHearsOfLoadsAtTheStartAndInIntervalsAlsoWhileALaneIsStuck) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  EXPECT_THAT(loads_, testing::ElementsAre(sharding::Loads{300, 900}));

  std::promise<void> advance;
  const auto is_stuck = std::make_shared<std::atomic<bool>>(false);
  lanes_.lane(LaneIndex{0}).put([is_stuck, gone_on = advance.get_future().share()](engine::Lane&) {
    *is_stuck = true;
    gone_on.wait();
  });
  ASSERT_TRUE(comes_true([&] { return is_stuck->load(); }));
  engine::ShardLoad& load = lanes_.types().front()->loads->front();
  load.memory_bytes = 70;
  load.log_bytes = 80;
  for (int round = 0; round < 2; ++round) {
    now_ms_ += sharding::measure_interval_ms;
    load.work_ns += 250 * sharding::measure_interval_ms;
    const sharding::Heartbeat heartbeat{reconciler_.sharding().table().version()};
    EXPECT_TRUE(reconciler_.receive(coordinator, sharding::encode(heartbeat), now_ms_).has_value());
    reconciler_.step({now_ms_, 0});
  }
  advance.set_value();
  ASSERT_EQ(loads_.size(), 3U);
  ASSERT_EQ(loads_.back().shards.size(), 1U);
  EXPECT_EQ(loads_.back().shards.front().work_us, 250U);
  EXPECT_EQ(loads_.back().shards.front().memory_bytes, 70U);
  EXPECT_EQ(loads_.back().shards.front().log_bytes, 80U);
}

TEST_F(ShardReconcilerTest, TheFirstReportNamesTheStrategiesAndALaterOneTheirNewVersion) {
  give_to(coordinator);
  step();
  EXPECT_EQ(report_.strategies, strategies_.offered);
  strategies_.offered.front().version = "2";
  step();
  EXPECT_EQ(report_.strategies, strategies_.offered);
}

TEST(StrategyAsksTest, AsksGetTheirTimeAndDroppedAnswersAreCounted) {
  using enum AllocationFault;
  OfferedStrategies offered;
  StrategyAsks asks(&offered, 70);
  sharding::Outputs outputs;
  outputs.asks.emplace_back();
  outputs.failures = {
      {"cars", "mine", died, "a"}, {"cars", "mine", timeout, "b"}, {"cars", "mine", died, "c"}};
  asks.carry_out(outputs);
  EXPECT_THAT(offered.timeouts_ms, testing::ElementsAre(70));
  EXPECT_EQ(asks.failures(),
            (ShardingView::StrategyFailures{{{"cars", "mine", died}, 2}, {{"cars", "mine", timeout}, 1}}));
}

TEST_F(ShardReconcilerTest, TheViewIsMadeAnewOnlyWhenSomethingInItHasChanged) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  const auto before = reconciler_.view();
  step();
  EXPECT_EQ(reconciler_.view(), before);
  EXPECT_FALSE(reconciler_.receive(coordinator, "?", now_ms_).has_value());
  step();
  EXPECT_EQ(reconciler_.view()->refused_messages, 1U);
  EXPECT_THAT(reconciler_.view()->issues, testing::IsEmpty());
  now_ms_ += sharding::Config{}.silence_ms;
  step();
  EXPECT_THAT(reconciler_.view()->issues,
              testing::ElementsAre(testing::FieldsAre(sharding::HealthIssue::Kind::no_coordinator,
                                                      testing::HasSubstr("no coordinator"), testing::_,
                                                      testing::_, testing::_)));
}

TEST_F(ShardReconcilerTest, AShardWithoutALogThatStaysTakesTheMessagesOfItsNewDecision) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  std::promise<engine::DecisionStamp> stamp;
  auto told = stamp.get_future();
  lanes_.lane(LaneIndex{0}).put([&](engine::Lane& lane) {
    stamp.set_value(lane.find_shard(to_lanes(key_.type), key_.shard)->decision());
  });
  EXPECT_EQ(told.get(), engine::stamp_of(2));
}

TEST_F(ShardReconcilerTest, AShardWhoseClaimIsRefusedClosesAndNamesTheDecisionThatStands) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  reconciler_.on_shard_event(
      {engine::ShardEvent::Kind::taken, to_lanes(key_.type), key_.shard, journal::Decision{3, 4}});
  ASSERT_TRUE(reports(Phase::refused));
  EXPECT_EQ(report_.shards.front().standing, (sharding::Decision{3, 4}));
  give_to(self);
  EXPECT_TRUE(reports(Phase::open));
}

TEST_F(ShardReconcilerTest, AShardWithANewerStateVersionClosesAndASecondTryIsNoMove) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  reconciler_.on_shard_event(
      {engine::ShardEvent::Kind::state_version, to_lanes(key_.type), key_.shard, {}, 7});
  ASSERT_TRUE(reports(Phase::waiting));
  EXPECT_EQ(report_.shards.front().state_version, 7U);
  now_ms_ += 100;
  ASSERT_TRUE(reports(Phase::open));
  EXPECT_EQ(reconciler_.view()->moves.at(static_cast<std::size_t>(sharding::Cause::first)), 1U);
}

TEST_F(ShardReconcilerTest, AWithdrawnTypeIsNotOfferedAndOpensNoShardUntilItIsRestored) {
  open_type("cars", 1);
  const auto cars = lanes_.types().front();
  lanes_.withdraw_type(*cars);
  give_to(self);
  ASSERT_TRUE(reports(Phase::waiting));
  EXPECT_THAT(report_.offers, testing::IsEmpty());
  EXPECT_TRUE(lanes_.has_closed(*cars));
  lanes_.restore_type(*cars);
  now_ms_ += 100;
  ASSERT_TRUE(reports(Phase::open));
  EXPECT_THAT(report_.offers, testing::SizeIs(1));
}

TEST_F(ShardReconcilerTest, TheOfferedAndTheReportedStateVersionRiseAndFall) {
  open_type("cars", 1);
  give_to(self);
  ASSERT_TRUE(reports(Phase::open));
  engine::TypeRollout& rollout = *lanes_.types().front()->rollout;
  const auto first = rollout.current();
  tables_[1] = tables_[0];
  tables_[1].state_version = 2;
  const auto second = std::make_shared<const modules::Rollout>(
      modules::Rollout{first->old_type, std::make_shared<modules::EntityType>(nullptr, tables_[1], nullptr)});
  for (const auto& [next, version] : {std::pair{second, 2U}, std::pair{first, 0U}}) {
    rollout.set(next, rollout.known());
    reconciler_.on_shard_event(
        {engine::ShardEvent::Kind::state_version, to_lanes(key_.type), key_.shard, {}, version});
    ASSERT_TRUE(reports(Phase::open));
    EXPECT_EQ(report_.offers.at(0).state_version, version);
    EXPECT_EQ(report_.shards.at(0).state_version, version);
  }
}

TEST_F(ShardReconcilerTest, AReopenIsAllowedWhenTheTableHasItsDefinitionAndNoShardRuns) {
  open_type("cars", 1);
  const auto cars = lanes_.types().front();
  give_to(self);
  lanes_.want_reopen(*cars, 4);
  ASSERT_TRUE(reports(Phase::open));
  EXPECT_EQ(report_.offers.at(0).wanted_definition, 4U);
  EXPECT_FALSE(lanes_.may_reopen(*cars));
  sharding::Update update = sharding::next_of(reconciler_.sharding().table());
  update.types = {{key_.type, spec_of(*cars), {update.version}}};
  update.types.front().spec.definition = 4;
  ASSERT_TRUE(reconciler_.receive(coordinator, sharding::encode(update), now_ms_).has_value());
  step();
  EXPECT_FALSE(lanes_.may_reopen(*cars)) << "the shard is closing";
  ASSERT_TRUE(reports(Phase::closed));
  EXPECT_TRUE(lanes_.may_reopen(*cars));
  EXPECT_THAT(reconciler_.view()->issues, testing::IsEmpty());
}

TEST_F(ShardReconcilerTest, ReportsFollowTheApplication) {
  open_type("cars", 1);
  give_to(coordinator);
  reconciler_.set_settled_revision(std::nullopt);
  step();
  EXPECT_THAT(report_.offers, testing::IsEmpty());
  EXPECT_FALSE(reconciler_.view()->is_settled);
  ASSERT_TRUE(reconciler_.follow({3, {{"cars", {"back", 2}}}, {{key_.type, {"mine"}}}}).has_value());
  reconciler_.set_settled_revision(2);
  step();
  EXPECT_EQ(report_.revision, 3U);
  EXPECT_EQ(report_.settled_revision, 2U);
  EXPECT_EQ(report_.offers.at(0).role, "back");
  EXPECT_EQ(report_.offers.at(0).standbys, 2);
  EXPECT_EQ(report_.choices.at(0).choice.strategy, "mine");
  EXPECT_TRUE(reconciler_.view()->is_settled);
}

TEST_F(ShardReconcilerTest, AShardOfATypeInAnotherShapeDoesNotOpen) {
  open_type("cars", 2);
  give_to(self);
  EXPECT_TRUE(reports(Phase::waiting));
}

TEST_F(ShardReconcilerTest, ATypeWithTooManyShardsIsNamedAndOthersAreOffered) {
  open_type("trucks", sharding::shards_max + 1);
  open_type("cars", 1);
  give_to(coordinator);
  step();
  ASSERT_EQ(report_.offers.size(), 1U);
  EXPECT_EQ(report_.offers.front().spec.name, "cars");
  EXPECT_THAT(reconciler_.view()->issues,
              testing::ElementsAre(testing::FieldsAre(sharding::HealthIssue::Kind::type_rejected,
                                                      testing::HasSubstr("trucks has 16385 shards"),
                                                      testing::_, testing::_, testing::_)));
}

TEST_F(ShardReconcilerTest, TheLanesGetNoSectionOfAHostThatWasDowned) {
  using enum cluster::MemberState;
  std::uint64_t uid = 10;
  // The lanes count each section, since it is none.
  const auto reaches_lanes = [&](std::initializer_list<cluster::MemberState> states) {
    const auto host =
        std::make_shared<const cluster::Profile>(cluster::Profile{"x", "x", cluster::Uid{++uid}, {}});
    std::vector<cluster::MemberEvent> events;
    for (const auto state : states) events.push_back({host, cluster::MemberEvent::Kind::state, state});
    const sharding::Members members;
    sharding::MembersView view = members.view();
    view.events = events;
    reconciler_.follow(view, 0);
    const std::uint64_t before = lanes_.bad_frames();
    EXPECT_FALSE(reconciler_.receive_section(host->uid, "?").has_value());
    return lanes_.bad_frames() > before;
  };
  EXPECT_TRUE(reaches_lanes({}));
  EXPECT_TRUE(reaches_lanes({up, leaving, exiting, removed}));
  EXPECT_TRUE(reaches_lanes({up, leaving, removed}));
  EXPECT_FALSE(reaches_lanes({up, down}));
  EXPECT_FALSE(reaches_lanes({up, removed}));
  EXPECT_FALSE(reaches_lanes({up, leaving, down, removed}));
  step();
  EXPECT_EQ(reconciler_.view()->refused_messages, 3U);
}

TEST_F(ShardReconcilerTest, WhatCannotBeReadOrNamesNoShardIsDroppedAndCounted) {
  sharding::Update update = sharding::next_of(reconciler_.sharding().table());
  update.homes = {{key_, {}}};
  const std::string bytes = sharding::encode(update);
  EXPECT_THAT(reconciler_.receive(coordinator, bytes, 0).error().message,
              testing::HasSubstr("invalid shard number"));
  EXPECT_FALSE(reconciler_.receive(coordinator, bytes.substr(0, bytes.size() - 1), 0).has_value());
  step();
  EXPECT_EQ(reconciler_.view()->refused_messages, 2U);
  EXPECT_EQ(reconciler_.view()->table->version(), sharding::Decision{});
}

}  // namespace
}  // namespace shoal::host_sharding
