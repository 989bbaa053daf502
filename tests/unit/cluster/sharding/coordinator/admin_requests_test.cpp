// Goal: strategies, pins and people decide as the README says, and bad requests are refused with what there
// is. Method: three hosts whose messages, logs and shards take no time, and a strategy that the test plays.

#include <gmock/gmock.h>

#include <functional>

#include "cluster/sharding/protocol/wire.hpp"
#include "cluster/sharding/sharding.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::sharding {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr TypeNumber drivers{3};
constexpr std::uint64_t wall_start_ms = 1'000'000;

class AdminRequestsTest : public testing::Test {
 protected:
  AdminRequestsTest() {
    for (std::uint64_t uid = 1; uid <= 3; ++uid) add_host(uid);
    tell_members();
    run(3'000);
  }

  void add_host(std::uint64_t uid) {
    members_.set(uid, cluster::MemberState::up);
    hosts_.try_emplace(Uid{uid}, Uid{uid},
                       Config{.has_journal = true, .coordinator_role = {}, .warm_up_ms = 0});
    EXPECT_TRUE(host(uid).offer(
        {{cars, cars_spec(6), "", 1}, {drivers, {"drivers", 6, Durability::state, "murmur2"}, "", 1}}));
    host(uid).offer_strategies({{"first", "1"}});
    host(uid).measure({}, now_ms_);
  }
  Sharding& host(std::uint64_t uid) { return hosts_.at(Uid{uid}); }
  void tell_members() {
    for (auto& [uid, each] : hosts_) each.follow(members_.view(), now_ms_);
  }
  void kill(std::uint64_t uid) {
    hosts_.erase(Uid{uid});
    members_.set_unreachable(uid);
    tell_members();
  }
  void run(std::int64_t for_ms) {
    const std::int64_t end_ms = now_ms_ + for_ms;
    while (true) {
      bool is_busy = false;
      std::int64_t next_ms = end_ms;
      for (auto& [uid, each] : hosts_) is_busy = step(uid, each) || is_busy;
      for (auto& [uid, each] : hosts_) next_ms = std::min(next_ms, each.wakeup_ms());
      if (!is_busy && now_ms_ == end_ms) return;
      if (!is_busy) now_ms_ = std::max(next_ms, now_ms_ + 1);
    }
  }
  bool step(Uid uid, Sharding& each) {
    Outputs outputs;
    each.step({now_ms_, wall_ms()}, outputs);
    for (const Send& send : outputs.sends) {
      for (const Uid to : send.to) {
        if (!hosts_.contains(to)) continue;
        EXPECT_TRUE(hosts_.at(to).receive(uid, decode(encode(send.message)).value(), now_ms_));
      }
    }
    for (const LogCommand& command : outputs.log) {
      if (command.kind == LogCommand::Kind::claim) each.log_claimed(command.attempt, ++log_epoch_, log_);
      if (command.kind != LogCommand::Kind::append || log_hangs_) continue;
      log_.push_back(command.records.front());
      each.log_committed(command.attempt);
    }
    for (const ShardCommand& command : outputs.shards) {
      command.kind == ShardCommand::Kind::open ? each.region().opened(command.key)
                                               : each.region().closed(command.key, "");
    }
    for (const StrategyAsk& ask : outputs.asks) {
      asked_at_ms_.push_back(now_ms_);
      if (strategy_) each.answered(ask.id, strategy_(ask.view));
    }
    for (const Replied& replied : outputs.replies) replies_.emplace(replied.request, replied.reply);
    return outputs.sends.size() + outputs.log.size() + outputs.shards.size() + outputs.asks.size() > 0;
  }
  std::uint64_t wall_ms() const { return wall_start_ms + static_cast<std::uint64_t>(now_ms_ - set_back_ms_); }

  RequestId send(Request request) {
    const RequestId id{++requests_};
    hosts_.at(hosts_.begin()->second.coordinator()).request(id, std::move(request));
    return id;
  }
  Result<Reply> reply_to(Request request) {
    const RequestId id = send(std::move(request));
    run(200);
    return replies_.contains(id) ? replies_.at(id) : error(ErrorCode::failed, "no reply");
  }
  template <class Value>
  Value get(Request request) {
    const Result<Reply> reply = reply_to(std::move(request));
    EXPECT_EQ(reply ? "" : reply.error().message, "");
    return reply ? std::get<Value>(reply.value()) : Value{};
  }
  std::string refusal_of(Request request) {
    const Result<Reply> reply = reply_to(std::move(request));
    return reply ? "" : reply.error().message;
  }
  // The newest host alone follows the next revision.
  void choose(TypeNumber type, const Choice& choice) {
    std::erase_if(choices_, [type](const TypeChoice& each) { return each.type == type; });
    choices_.push_back({type, choice});
    EXPECT_TRUE(hosts_.rbegin()->second.set_revision(++revision_, choices_));
  }
  // Does what the HTTP route does.
  Plan apply(Request request) {
    Plan plan = get<Plan>(std::move(request));
    if (plan.is_applied) return plan;
    choose(plan.view.type == "cars" ? cars : drivers, plan.choice);
    for (auto& [uid, each] : hosts_) EXPECT_TRUE(each.set_revision(revision_, choices_));
    return get<Plan>(AwaitRequest{plan.number});
  }
  Plan use(const std::string& type, const std::string& strategy) {
    return apply(PlanRequest{type, PlanRequest::Mode::use, strategy});
  }
  Strategies::Type listed_cars() { return get<Strategies>(ListRequest{}).types.at(0); }
  // The uid of each shard's owner.
  std::string homes_of(TypeNumber type) const {
    std::string homes;
    for (const Home& home : hosts_.begin()->second.table().find(type)->homes)
      homes += std::to_string(home.owner.member.value);
    return homes;
  }

  Members members_;
  std::map<Uid, Sharding> hosts_;
  std::int64_t now_ms_ = 0;
  std::int64_t set_back_ms_ = 0;
  std::vector<std::string> log_;
  std::uint64_t log_epoch_ = 0;
  bool log_hangs_ = false;
  // Strategy "first" wants all on the oldest member.
  std::function<AllocationAnswer(const AllocationView&)> strategy_ = [](const AllocationView& view) {
    return AllocationAnswer{std::vector<std::uint32_t>(view.shards.size()), {{1, "the first is best"}}};
  };
  std::vector<std::int64_t> asked_at_ms_;
  std::uint64_t revision_ = 0;
  std::vector<TypeChoice> choices_;
  std::uint64_t requests_ = 0;
  std::map<RequestId, Result<Reply>> replies_;
};

TEST_F(AdminRequestsTest, APlanMovesNothingAndItsApplicationMovesWhatItShowed) {
  const Plan plan = get<Plan>(PlanRequest{"cars", PlanRequest::Mode::show, "first"});
  ASSERT_EQ(plan.moves.size(), 4U);
  EXPECT_EQ(plan.moves[0].from + ">" + plan.moves[0].to + ": " + plan.moves[0].reason,
            "host-2>host-1: the first is best");
  EXPECT_EQ(plan.hosts[0].before.shards, 2U);
  EXPECT_EQ(plan.hosts[0].after.shards, 6U);
  EXPECT_EQ(homes_of(cars), "123123");
  strategy_ = nullptr;
  EXPECT_TRUE(apply(ApplyRequest{plan.number}).is_applied);
  EXPECT_EQ(homes_of(cars), "111111");
  const Explanation shown = get<Explanation>(ExplainRequest{"cars", 1});
  EXPECT_EQ(shown.reason, "the first is best");
  EXPECT_EQ(shown.cooldown_until_ms, shown.since_ms + 600'000);
  ASSERT_EQ(shown.moves.size(), 2U);
  EXPECT_GT(shown.moves[1].closed_at_ms, shown.moves[1].decided_at_ms);
  EXPECT_GE(shown.moves[1].opened_at_ms, shown.moves[1].closed_at_ms);
}

TEST_F(AdminRequestsTest, APlanThatSupposesSomethingOrNoLongerHoldsIsNotApplied) {
  const Plan grown = get<Plan>(PlanRequest{.type = "cars", .joining = 2, .leaving = {"host-2"}});
  EXPECT_EQ(grown.moves.at(0).to, "new-1");
  EXPECT_EQ(grown.hosts.back().after.shards, 0U);
  EXPECT_THAT(refusal_of(ApplyRequest{grown.number}), HasSubstr("assumes different members"));
  const Plan trial = get<Plan>(PlanRequest{"cars", PlanRequest::Mode::trial, "mine"});
  EXPECT_EQ(get<Plan>(TrialRequest{trial.number, strategy_(trial.view)}).moves.size(), 4U);
  EXPECT_THAT(refusal_of(TrialRequest{trial.number, {{9}}}), HasSubstr("to member 9"));
  EXPECT_THAT(refusal_of(ApplyRequest{trial.number}), HasSubstr("is a dry run of a module file"));
  Plan plan = get<Plan>(PlanRequest{"cars", PlanRequest::Mode::show, "first"});
  get<Explanation>(MoveRequest{"cars", 1, "host-3"});
  EXPECT_THAT(refusal_of(ApplyRequest{plan.number}), HasSubstr("shard 1 has moved"));
  get<Pins>(PinsRequest{.type = "cars", .pins = {{0, "host-1"}}});
  EXPECT_THAT(refusal_of(ApplyRequest{plan.number}), HasSubstr("pins or settings have changed"));
  plan = get<Plan>(PlanRequest{"cars"});
  kill(3);
  EXPECT_THAT(refusal_of(ApplyRequest{plan.number}), HasSubstr("the members have changed"));
  EXPECT_THAT(refusal_of(ApplyRequest{5}), HasSubstr("does not have plan 5"));
}

TEST_F(AdminRequestsTest, ShardsFollowAConsumerGroupAtOnceAndCannotBePinned) {
  const auto assign = [this](std::uint64_t uid, const std::vector<std::uint32_t>& shards) {
    Offer offer{cars, cars_spec(6), "", 1, false, "fleet"};
    for (const std::uint32_t shard : shards) offer.assign(ShardId{shard});
    EXPECT_TRUE(host(uid).offer({offer}));
    run(200);
  };
  get<Pins>(PinsRequest{.type = "cars", .pins = {{0, "host-1"}}});
  assign(3, {0, 1, 2, 3});
  EXPECT_EQ(homes_of(cars), "333323");
  assign(1, {1});
  EXPECT_EQ(homes_of(cars), "333323") << "the owner still reports the shard";
  assign(3, {0, 2});
  run(1'200'000);
  EXPECT_EQ(homes_of(cars), "313323") << "no strategy moves the shards of other members' partitions";
  for (const std::uint32_t shard : {0U, 2U}) {
    const Explanation shown = get<Explanation>(ExplainRequest{"cars", shard});
    EXPECT_EQ(shown.cause, Cause::group);
    EXPECT_EQ(shown.pin + shown.reason, "consumer group fleet has assigned its partition there");
  }
  EXPECT_THAT(get<Explanation>(ExplainRequest{"cars", 4}).waits_for, HasSubstr("to no eligible host"));
  EXPECT_THAT(refusal_of(MoveRequest{"cars", 0, "host-1"}), HasSubstr("its partition to host-3"));
  EXPECT_THAT(refusal_of(PinsRequest{.type = "cars", .pins = {{4, "host-1"}}}), HasSubstr("group fleet"));
  EXPECT_EQ(refusal_of(PinsRequest{.type = "cars", .pins = {{0, ""}}}), "");
  kill(3);
  run(3'000);
  EXPECT_THAT(homes_of(cars), testing::Not(HasSubstr("3"))) << "a failover does not wait for the group";
}

TEST_F(AdminRequestsTest, WhatIsUnknownIsRefusedWithWhatThereIs) {
  const auto plan = [](const char* strategy, std::vector<Setting> settings = {}) {
    return PlanRequest{"cars", PlanRequest::Mode::use, strategy, std::move(settings)};
  };
  EXPECT_THAT(refusal_of(PlanRequest{"bikes"}), HasSubstr("its types: cars, drivers"));
  EXPECT_THAT(refusal_of(plan("best")), HasSubstr("least-shards, with:TYPE, first"));
  EXPECT_THAT(refusal_of(plan("", {{"limit", "2"}})), HasSubstr("its only setting is threshold"));
  EXPECT_THAT(refusal_of(plan("with:drivers", {{"limit", "2"}})), HasSubstr("it takes no settings"));
  EXPECT_THAT(refusal_of(plan("first", {{"limit", std::string(2'000, '1')}})), HasSubstr("shorten"));
  EXPECT_THAT(refusal_of(MoveRequest{"cars", 6, "host-1"}), HasSubstr("its shards: 0 to 5"));
  EXPECT_THAT(refusal_of(MoveRequest{"cars", 0, "host-4"}), HasSubstr("its hosts: host-1, host-2, host-3"));
  EXPECT_THAT(refusal_of(PauseRequest{"", pause_for_ms_max + 1}), HasSubstr("7 days"));
  EXPECT_THAT(refusal_of(PinsRequest{.type = "cars", .pins = {{0, "host-2"}, {1, "host-4"}}}),
              HasSubstr("no host"));
  EXPECT_THAT(refusal_of(PinsRequest{.type = "cars", .pins = {{0, "host-2"}, {0, "host-3"}}}),
              HasSubstr("two hosts"));
  EXPECT_TRUE(host(1).table().pins().empty());
  use("drivers", "with:cars");
  EXPECT_THAT(refusal_of(plan("with:drivers")), HasSubstr("a cycle"));
  EXPECT_TRUE(host(1).offer({{cars, cars_spec(6), "", 1},
                             {TypeNumber{8}, {"few", 2, Durability::state, "murmur2"}, "", 1},
                             {TypeNumber{9}, {"other", 6, Durability::state, "crc32"}, "", 1}}));
  host(1).offer_strategies({});
  run(100);
  EXPECT_THAT(refusal_of(plan("with:few")), HasSubstr("it has 6 shards, not 2"));
  EXPECT_THAT(refusal_of(plan("with:other")), HasSubstr("murmur2, not crc32"));
  EXPECT_EQ(get<Plan>(PlanRequest{"other"}).view.partitioner, "crc32");
  EXPECT_THAT(refusal_of(plan("first")), HasSubstr("lacks strategy first: load its module on host-1"));
}

TEST_F(AdminRequestsTest, AFailedStrategyMovesNothingAndIsAskedLessAndLessOften) {
  use("cars", "first");
  strategy_ = [](const AllocationView&) {
    return AllocationAnswer::dropped(AllocationFault::died, "SIGSEGV");
  };
  asked_at_ms_.clear();
  run(500'000);
  ASSERT_EQ(asked_at_ms_.size(), 4U);
  EXPECT_EQ((asked_at_ms_[1] - asked_at_ms_[0]) / 1'000, 60);
  EXPECT_EQ((asked_at_ms_[3] - asked_at_ms_[2]) / 1'000, 240);
  EXPECT_EQ(homes_of(cars), "111111");
  EXPECT_EQ(listed_cars().failure.value().text, "SIGSEGV");
  host(1).offer_strategies({{"first", "2"}});
  run(100);
  EXPECT_EQ(asked_at_ms_.size(), 5U);
}

TEST_F(AdminRequestsTest, TheShardsOfADeadHostWait50msForAStrategy) {
  strategy_ = [](const AllocationView&) { return AllocationAnswer{{0, 1, 2, 2, 2, 2}}; };
  use("cars", "first");
  strategy_ = nullptr;
  kill(3);
  run(49);
  EXPECT_EQ(homes_of(cars), "123333");
  run(10);
  EXPECT_EQ(std::ranges::count(homes_of(cars), '3'), 0);
  EXPECT_THAT(get<Explanation>(ExplainRequest{"cars", 2}).reason,
              HasSubstr("because strategy first timed out"));
}

TEST_F(AdminRequestsTest, TheNextCoordinatorKeepsStrategyPinsAndCooldownsAndNamesWhoLacksTheModule) {
  host(2).offer_strategies({});
  get<Pins>(PinsRequest{.type = "cars", .pins = {{0, "host-3"}}});
  const std::uint64_t until_ms = get<Explanation>(MoveRequest{"cars", 1, "host-3"}).cooldown_until_ms;
  EXPECT_THAT(refusal_of(MoveRequest{"cars", 0, "host-2"}), HasSubstr("remove the pin first"));
  EXPECT_THAT(use("cars", "first").notes.back(), HasSubstr("load its module on host-2"));
  EXPECT_EQ(homes_of(cars), "331111");
  kill(1);
  run(8'000);
  EXPECT_EQ(homes_of(cars).substr(0, 2), "33");
  EXPECT_EQ(get<Explanation>(ExplainRequest{"cars", 1}).cooldown_until_ms, until_ms);
  EXPECT_EQ(get<Explanation>(ExplainRequest{"cars", 1}).moves.size(), 2U);
  EXPECT_EQ(listed_cars().failure.value().fault, AllocationFault::missing);
  EXPECT_THAT(listed_cars().lacking, ElementsAre("host-2"));
}

TEST_F(AdminRequestsTest, AnOperatorsSwitchOrPlanLiftsTheCooldownsOfRebalancesAndStartsNewOnes) {
  std::uint32_t favourite = 0;
  strategy_ = [&](const AllocationView& view) {
    AllocationAnswer answer;
    for (const auto& shard : view.shards) answer.homes.push_back(shard.is_fixed ? shard.home : favourite);
    return answer;
  };
  use("cars", "first");
  ASSERT_EQ(homes_of(cars), "111111");
  favourite = 1;
  run(120'000);
  EXPECT_EQ(homes_of(cars), "211211");  // the others are cooling down
  EXPECT_EQ(apply(ApplyRequest{get<Plan>(PlanRequest{"cars"}).number}).moves.size(), 4U);
  EXPECT_EQ(homes_of(cars), "222222");
  favourite = 2;
  run(120'000);
  EXPECT_EQ(homes_of(cars), "322322");
  EXPECT_EQ(use("cars", "with:drivers").moves.size(), 4U);
  EXPECT_EQ(homes_of(cars), homes_of(drivers));
}

TEST_F(AdminRequestsTest, TheNextCoordinatorKeepsThePausedSources) {
  EXPECT_THAT(get<PausedSources>(SourcesRequest{{"b", "a"}, true}).sources, ElementsAre("a", "b"));
  EXPECT_THAT(get<PausedSources>(SourcesRequest{{"a"}, false}).sources, ElementsAre("b"));
  EXPECT_THAT(refusal_of(SourcesRequest{}), HasSubstr("name 1 to 256 sources"));
  SourcesRequest many{{}, true};
  while (many.sources.size() < paused_sources_max)
    many.sources.push_back(std::to_string(many.sources.size()));
  EXPECT_THAT(refusal_of(many), HasSubstr("resume some first"));
  kill(1);
  run(8'000);
  EXPECT_THAT(get<PausedSources>(SourcesRequest{{"c"}, true}).sources, ElementsAre("b", "c"));
}

TEST_F(AdminRequestsTest, APauseEndsAlsoWhenTheClockIsSetBack) {
  get<Strategies>(PauseRequest{"", 60'000});
  use("cars", "first");
  set_back_ms_ = 900'000;
  EXPECT_EQ(get<Explanation>(ExplainRequest{"cars", 1}).waits_for, "rebalancing is paused");
  EXPECT_EQ(listed_cars().moves_left, 4U);
  run(58'000);
  EXPECT_EQ(homes_of(cars), "123123");
  run(62'000);
  EXPECT_EQ(homes_of(cars), "111111");
}

TEST_F(AdminRequestsTest, AColocatedTypeGoesWithItsAnchorAlsoInAPause) {
  use("drivers", "with:cars");
  get<Strategies>(PauseRequest{"", 60'000});
  get<Explanation>(MoveRequest{"cars", 0, "host-2"});
  EXPECT_EQ(homes_of(drivers), "223123");
  kill(2);
  run(100);
  EXPECT_EQ(homes_of(drivers), homes_of(cars));
}

TEST_F(AdminRequestsTest, OnlyTheNewestRevisionChangesAStrategy) {
  const Plan plan = get<Plan>(PlanRequest{"cars", PlanRequest::Mode::use, "first"});
  EXPECT_FALSE(plan.is_applied);
  EXPECT_EQ(refusal_of(AwaitRequest{plan.number}), "no reply");
  EXPECT_EQ(homes_of(cars), "123123");
  choose(cars, {"best"});
  run(100);
  EXPECT_EQ(listed_cars().failure.value().fault, AllocationFault::missing);
  EXPECT_EQ(homes_of(cars), "123123") << "the approved plan is for another strategy";
  EXPECT_TRUE(host(2).set_revision(2, {}));
  run(100);
  EXPECT_TRUE(listed_cars().policy.choice.is_built_in());
  EXPECT_FALSE(host(1).set_revision(3, {{cars, {"first", {{"text", std::string(2'000, '1')}}}}}));
}

TEST_F(AdminRequestsTest, ASmallTypeStaysWhereLargerOnesGiveANewHostItsShare) {
  constexpr TypeNumber few{1};
  constexpr TypeNumber many{9};
  const std::vector<Offer> offers{{few, {"few", 3, Durability::none, "murmur2"}, "", 1},
                                  {many, {"many", 64, Durability::state, "murmur2"}, "", 1}};
  for (auto& [uid, each] : hosts_) EXPECT_TRUE(each.offer(offers));
  run(3'000);
  const std::string before = homes_of(few);
  add_host(4);
  EXPECT_TRUE(host(4).offer(offers));
  tell_members();
  run(3'000);
  EXPECT_EQ(std::ranges::count(homes_of(many), '4'), 16);
  EXPECT_EQ(homes_of(few), before);
}

TEST_F(AdminRequestsTest, APinHoldsAgainstAMoveBeforeItsHostHasReportedAndNotWhileItIsAway) {
  members_.set(4, cluster::MemberState::up);
  tell_members();
  run(3'000);
  get<Pins>(PinsRequest{.type = "cars", .pins = {{0, "host-4"}}});
  EXPECT_THAT(refusal_of(MoveRequest{"cars", 0, "host-2"}),
              HasSubstr("pinned to a host that has not reported"));
  kill(4);
  EXPECT_EQ(refusal_of(MoveRequest{"cars", 0, "host-2"}), "");
}

TEST_F(AdminRequestsTest, AColocatedTypeThatWasMovedByHandGoesBackAfterItsCooldown) {
  const Plan plan = get<Plan>(PlanRequest{"drivers", PlanRequest::Mode::show, "with:cars"});
  get<Explanation>(MoveRequest{"cars", 0, "host-2"});
  EXPECT_THAT(refusal_of(ApplyRequest{plan.number}), HasSubstr("shards of the other type have moved"));
  use("drivers", "with:cars");
  get<Strategies>(PauseRequest{"cars", 3'600'000});
  get<Explanation>(MoveRequest{"drivers", 0, "host-3"});
  run(599'000);
  EXPECT_EQ(homes_of(drivers), "323123");
  run(1'000);
  EXPECT_EQ(homes_of(drivers), "223123");
}

TEST_F(AdminRequestsTest, APlanToFollowLeavesAShardThatWasMovedByHand) {
  get<Explanation>(MoveRequest{"drivers", 0, "host-3"});
  const Plan plan = get<Plan>(PlanRequest{"drivers", PlanRequest::Mode::show, "with:cars"});
  EXPECT_EQ(std::ranges::count(plan.moves, 0U, &Plan::Move::shard), 0);
  EXPECT_EQ(refusal_of(ApplyRequest{plan.number}), "");
}

TEST_F(AdminRequestsTest, OtherMembersAreSupposedForTheAnchorAndNotForItsColocatedType) {
  use("drivers", "with:cars");
  PlanRequest request{"drivers"};
  request.leaving = {"host-3"};
  EXPECT_THAT(refusal_of(request), HasSubstr("are co-located with those of cars: make the plan for cars"));
  request.type = "cars";
  EXPECT_EQ(get<Plan>(request).moves.size(), 2U);
}

TEST_F(AdminRequestsTest, AViewHasWhatElseAMemberWorksAndHolds) {
  const auto shard_at_first = [this](TypeNumber type) {
    return ShardKey{type, ShardId{static_cast<std::uint32_t>(homes_of(type).find('1'))}};
  };
  for (std::uint64_t work_ns = 0; work_ns <= 10'000'000; work_ns += 5'000'000) {
    run(measure_interval_ms);
    host(1).measure(
        {900, 2'000, {{shard_at_first(drivers), work_ns, 50, 0}, {shard_at_first(cars), 0, 200, 0}}},
        now_ms_);
  }
  const AllocationView::Member first = get<Plan>(PlanRequest{"cars"}).view.members.at(0);
  EXPECT_EQ(first.other_shards, 2U);
  EXPECT_EQ(first.other_work_us, 2'000U) << "a shard that is not measured counts as the mean";
  EXPECT_EQ(first.other_memory_bytes, 500U);
  EXPECT_EQ(first.memory_bytes_max, 2'000U);
}

TEST_F(AdminRequestsTest, EveryRequestGetsAReplyWhenTheLogHangs) {
  log_hangs_ = true;
  const RequestId written = send(PauseRequest{"", 1'000});
  for (int count = 0; count < 63; ++count) send(PauseRequest{"", 1'000});
  EXPECT_THAT(refusal_of(ListRequest{}), HasSubstr("64 requests are already waiting"));
  host(2).request(RequestId{999}, ListRequest{});
  run(12'000);
  EXPECT_EQ(replies_.size(), 66U);
  EXPECT_EQ(replies_.at(written).error().code, ErrorCode::deadline);
  EXPECT_EQ(replies_.at(RequestId{2}).error().code, ErrorCode::unavailable);
  EXPECT_THAT(replies_.at(RequestId{999}).error().message, HasSubstr("not the coordinator"));
}

TEST_F(AdminRequestsTest, WorkIsTheMeanOfFiveMinutesAndGoesWithAShard) {
  std::uint64_t work_ns = 0;
  const auto work = [&](std::uint64_t uid, int seconds, std::uint64_t us_a_second) {
    for (int second = 0; second < seconds; second += 5) {
      run(measure_interval_ms);
      work_ns += 5'000 * us_a_second;
      host(uid).measure({.shards = {{car_shard(0), work_ns, 7, 8}}}, now_ms_);
    }
    run(0);
    return get<Explanation>(ExplainRequest{"cars", 0}).work_us;
  };
  EXPECT_EQ(work(1, 20, 1'000), 1'000U);
  EXPECT_NEAR(work(1, 340, 4'000), 4'000, 10);
  EXPECT_EQ(get<Explanation>(ExplainRequest{"cars", 1}).memory_bytes, 7U);
  get<Explanation>(MoveRequest{"cars", 0, "host-2"});
  work_ns = 0;
  EXPECT_NEAR(work(2, 155, 2'000), 3'000, 10);
}

TEST_F(AdminRequestsTest, ADeploymentIsReplacedByCompareAndSetAndOutlivesTheCoordinator) {
  const auto deploy = [this](const std::string& module, std::uint64_t number, std::uint64_t expected) {
    const Result<Reply> reply = reply_to(DeployRequest{{{module, number}, "files", {}}, expected});
    return reply ? std::nullopt : std::optional(reply.error().code);
  };
  EXPECT_EQ(deploy("fleet", 4, 0), std::nullopt);
  EXPECT_EQ(deploy("fleet", 5, 0), ErrorCode::already_exists);
  EXPECT_EQ(deploy("fleet", 4, 4), ErrorCode::invalid_argument);
  EXPECT_EQ(deploy("", 1, 0), ErrorCode::invalid_argument);
  for (std::size_t index = 1; index < deployments_max; ++index)
    EXPECT_EQ(deploy(std::to_string(index), 1, 0), std::nullopt);
  EXPECT_EQ(deploy("one-more", 1, 0), ErrorCode::refused);
  EXPECT_EQ(deploy("fleet", 5, 4), std::nullopt);
  kill(1);
  run(10'000);
  ASSERT_EQ(host(3).coordinator(), Uid{2});
  EXPECT_EQ(host(3).table().deployment_number("fleet"), 5U);
}

}  // namespace
}  // namespace shoal::sharding
