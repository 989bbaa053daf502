// Goal: a strategy in C++ sees the view, its moves and failures reach the host, and a strategy that breaks
// the ABI does no harm. Method: small strategies, asked through the testkit and ConfiguredStrategy.

#include "shoal/allocation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstring>
#include <functional>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "shoal/strategy_testkit.hpp"

namespace shoal::testkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

// Does what the test says.
struct Scripted {
  static inline std::function<void(Allocation&)> script;
  void plan(Allocation& allocation) const { script(allocation); }
};

AllocationView two_members() {
  return {
      "aircraft",
      {{"a", 4, {"big", "eu"}, 10, 100, 1'000, 10'000}, {"b"}},
      {{0, false, 1, 2, 3, {1}}, {0, true, 10, 20, 30}, {0, false, 100, 200, 300}, {}, {no_member, true}}};
}

AllocationAnswer scripted(std::function<void(Allocation&)> script) {
  Scripted::script = std::move(script);
  return StrategyKit::of<Scripted>()(two_members());
}

std::vector<std::uint32_t> numbers(const std::vector<Allocation::Shard>& shards) {
  std::vector<std::uint32_t> found;
  for (const Allocation::Shard& shard : shards) found.push_back(shard.number());
  return found;
}

TEST(Allocation, ShowsTheView) {
  const AllocationAnswer answer = scripted([](Allocation& allocation) {
    EXPECT_EQ(allocation.type(), "aircraft");
    const Allocation::Member& a = allocation.members().at(0);
    EXPECT_EQ(a.name(), "a");
    EXPECT_THAT(a.roles(), ElementsAre("big", "eu"));
    EXPECT_TRUE(a.has_role("eu") && !a.has_role("e") && !allocation.members().at(1).has_role("eu"));
    EXPECT_THAT(
        (std::vector<std::uint64_t>{a.lanes(), a.shards(), a.all_shards(), a.work_us(), a.all_work_us(),
                                    a.memory_bytes(), a.all_memory_bytes(), a.memory_bytes_max()}),
        ElementsAre(4, 3, 13, 111, 211, 222, 1'222, 10'000));
    EXPECT_THAT(numbers(a.movable()), ElementsAre(0, 2));
    EXPECT_THAT(numbers(allocation.homeless()), ElementsAre(3));
    const Allocation::Shard fixed = allocation.shards().at(1);
    EXPECT_TRUE(fixed.is_fixed() && fixed.log_bytes() == 30 && allocation.home(fixed) == &a);
    EXPECT_EQ(allocation.home(allocation.shards().at(4)), nullptr);
  });
  EXPECT_EQ(answer.fault, AllocationFault::homeless);
}

TEST(Allocation, FindsTheShardOfAnIdWithTheTypesPartitioner) {
  std::uint32_t shard = 0;
  Scripted::script = [&](Allocation& allocation) { shard = allocation.shard_of("123456789").number(); };
  AllocationView view{"t", {{"a"}}, std::vector<AllocationView::Shard>(1000, {.home = 0}), "crc32"};
  EXPECT_TRUE(StrategyKit::of<Scripted>()(view_from_json(view_to_json(view))).ok());
  EXPECT_EQ(shard, 0xcbf43926U % 1000);

  view.partitioner = "newer";
  EXPECT_THAT(StrategyKit::of<Scripted>()(view).failure, HasSubstr("shard_of"));
}

TEST(Allocation, ShowsTheWarmMembers) {
  scripted([](Allocation& allocation) {
    const Allocation::Member& b = allocation.members().at(1);
    EXPECT_TRUE(allocation.is_warm(allocation.shards().at(0), b));
    EXPECT_FALSE(allocation.is_warm(allocation.shards().at(0), allocation.members().at(0)));
    EXPECT_FALSE(allocation.is_warm(allocation.shards().at(1), b));
  });
}

TEST(Allocation, MovesKeepTheNumbersAndPassOverFixedShards) {
  const AllocationAnswer answer = scripted([](Allocation& allocation) {
    const Allocation::Member& a = allocation.members().at(0);
    const Allocation::Member& b = allocation.members().at(1);
    for (const Allocation::Shard& shard : allocation.shards()) allocation.move(shard, b, "first");
    allocation.move(b.movable().front(), a, "back");
    allocation.move(allocation.shards().at(2), b, "it is there already");
    EXPECT_THAT(numbers(a.movable()), ElementsAre(0));
    EXPECT_THAT(numbers(b.movable()), testing::UnorderedElementsAre(2, 3));
    EXPECT_THAT(
        (std::vector<std::uint64_t>{a.shards(), a.work_us(), a.memory_bytes(), b.shards(), b.work_us()}),
        ElementsAre(2, 11, 22, 2, 100));
  });
  EXPECT_THAT(answer.homes, ElementsAre(0, 0, 1, 1, no_member));
  EXPECT_THAT(answer.reasons, ElementsAre(Pair(2, "first"), Pair(3, "first")));
}

TEST(Allocation, ReadsTheLongerRowsOfANewerHost) {
  struct LongMember {
    shoal_member row;
    std::uint64_t newer = UINT64_MAX;
  };
  struct LongShard {
    shoal_shard row;
    std::uint64_t newer = UINT64_MAX;
  };
  const LongMember members[] = {{{sizeof(LongMember), 1, {}, nullptr, 0, 0, 0, 0, 0, {}}},
                                {{sizeof(LongMember), 7, {}, nullptr, 0, 0, 0, 0, 0, {}}}};
  LongShard shards[] = {{{sizeof(LongShard), 0, 0, 1, 0, 0, nullptr, 0, 0}},
                        {{sizeof(LongShard), 0, 0, 5, 0, 0, nullptr, 0, 0}}};
  shoal_allocation abi{sizeof(abi),
                       2,
                       &members[0].row,
                       &shards[0].row,
                       2,
                       0,
                       {},
                       nullptr,
                       [](void*, std::uint32_t, shoal_bytes) {},
                       nullptr};
  Allocation allocation(abi);
  allocation.move(allocation.shards()[1], allocation.members()[1], "");
  EXPECT_EQ(allocation.members()[1].lanes(), 7);
  EXPECT_EQ(allocation.members()[1].work_us(), 5);
  EXPECT_EQ(shards[1].row.home, 1);
}

TEST(Allocation, ExceptionsDropTheAnswer) {
  EXPECT_EQ(scripted([](Allocation&) { throw std::runtime_error("no zone\nis left"); }),
            AllocationAnswer::dropped(AllocationFault::failed, "it has failed: no zone is left"));
  EXPECT_EQ(scripted([](Allocation&) { throw std::bad_alloc(); }).fault, AllocationFault::memory);
  EXPECT_THAT(scripted([](Allocation&) { throw 7; }).failure, HasSubstr("not derive from std::exception"));
  EXPECT_EQ(scripted([](Allocation&) { throw std::runtime_error(std::string(9'000, 'x')); }).failure,
            "it has failed: " + std::string(1'024, 'x'));
}

struct Zoned {
  explicit Zoned(const Config& settings) : spare(settings.get<std::uint32_t>("spare").value_or(0)) {
    settings.get<std::string>("zone.role");
    settings.host().log(LogLevel::info, "it is set up");
    if (spare == 99) throw std::bad_alloc();
  }
  void plan(Allocation& allocation) const {
    for (const auto& shard : allocation.homeless())
      allocation.move(shard, allocation.members().at(spare), "");
  }
  std::uint32_t spare;
};

struct ReadsAll {
  explicit ReadsAll(const Config& settings) { settings.host().log(LogLevel::info, settings.json()); }
  void plan(Allocation&) const {}
};

TEST(StrategySettings, ReachTheConstructor) {
  const auto kit = StrategyKit::of<Zoned>({{"spare", 1}, {"zone.role", "eu"}});
  EXPECT_EQ(kit.refusal(), "");
  EXPECT_EQ(kit.plan(two_members()).homes.at(3), 1);
  EXPECT_EQ(kit.host().lines().at(0).text, "it is set up");
}

TEST(StrategySettings, UnknownOnesAreRefusedWithTheKnownOnes) {
  EXPECT_EQ(StrategyKit::of<Zoned>({{"spar", 1}}).plan(two_members()),
            AllocationAnswer::dropped(
                AllocationFault::settings,
                "it rejected its settings: there is no setting 'spar'; it has spare, zone.role"));
  EXPECT_THAT(StrategyKit::of<Zoned>({{"zone.rol", "eu"}}).refusal(), HasSubstr("no setting 'zone.rol'"));
  EXPECT_THAT(StrategyKit::of<Zoned>({{"zone", "eu"}}).refusal(), HasSubstr("no setting 'zone'"));
  EXPECT_THAT(StrategyKit::of<Scripted>({{"spare", 1}}).refusal(), HasSubstr("'spare'; it has none"));
}

TEST(StrategySettings, BadValuesAreRefused) {
  EXPECT_THAT(StrategyKit::of<Zoned>({{"spare", -1}}).refusal(), HasSubstr("'spare' is out of range"));
  EXPECT_EQ(StrategyKit::of<Zoned>({{"spare", 99}}).plan(two_members()).fault, AllocationFault::memory);
}

TEST(StrategySettings, AConstructorThatReadsTheWholeTableJudgesItItself) {
  const auto kit = StrategyKit::of<ReadsAll>({{"any", true}});
  EXPECT_EQ(kit.refusal(), "");
  EXPECT_EQ(kit.host().lines().at(0).text, R"({"any":true})");
}

// Asks a strategy of the plain ABI once.
AllocationAnswer asked(const AllocationView& view, decltype(shoal_strategy::plan) plan, Table settings = {}) {
  const shoal_strategy table{sizeof(table), 0, "plain", nullptr, nullptr, plan};
  return ConfiguredStrategy(table, nullptr, TableView(std::move(settings)).abi()).ask(view);
}

TEST(ConfiguredStrategy, ReasonsAreCutAndCleaned) {
  const auto answer =
      asked(two_members(), [](void*, shoal_allocation* abi, const shoal_writer*) -> shoal_status {
        abi->explain(abi->state, 0, detail::to_abi(std::string(199, 'x') + "é"));
        abi->explain(abi->state, 1, detail::to_abi("not this"));
        abi->explain(abi->state, 1, detail::to_abi("a\x1B\r\n\x7F\xC2\x9B\xFF§é"));
        abi->explain(abi->state, 2, {nullptr, 9});
        abi->explain(abi->state, abi->shard_count, detail::to_abi("there is no such shard"));
        return SHOAL_STATUS_OK;
      });
  EXPECT_THAT(answer.reasons, ElementsAre(Pair(0, std::string(199, 'x')), Pair(1, "a §é"), Pair(2, "")));
}

TEST(ConfiguredStrategy, ReleasesWhatWasConfiguredAndNothingElse) {
  const shoal_strategy table{
      sizeof(table),
      0,
      "plain",
      [](void* count, const shoal_config* settings, const shoal_writer*, void** strategy) -> shoal_status {
        *strategy = count;
        return detail::to_view(settings->json) == "{}" ? SHOAL_STATUS_OK : SHOAL_STATUS_FAILED;
      },
      [](void* count) { ++*static_cast<int*>(count); },
      [](void*, shoal_allocation*, const shoal_writer*) -> shoal_status { return SHOAL_STATUS_OK; }};
  int releases = 0;
  EXPECT_FALSE(ConfiguredStrategy(table, &releases, TableView(Table{{"any", 1}}).abi()).refusal().ok());
  EXPECT_EQ(releases, 0);
  EXPECT_TRUE(ConfiguredStrategy(table, &releases, TableView({}).abi()).refusal().ok());
  EXPECT_EQ(releases, 1);
}

TEST(ConfiguredStrategy, WritingToOtherFieldsDoesNoHarm) {
  const AllocationView view = two_members();
  const auto answer = asked(view, [](void*, shoal_allocation* abi, const shoal_writer*) -> shoal_status {
    const auto scribble = [](const void* at, std::size_t bytes) {
      std::memset(const_cast<void*>(at), 0x7E, bytes);
    };
    scribble(abi->type.data, abi->type.size);
    scribble(abi->members[0].name.data, abi->members[0].name.size);
    scribble(abi->members[0].roles[0].data, abi->members[0].roles[0].size);
    scribble(abi->members, abi->member_count * sizeof(shoal_member));
    scribble(abi->shards, abi->shard_count * sizeof(shoal_shard));
    for (std::uint32_t shard = 0; shard < abi->shard_count; ++shard) abi->shards[shard].home = 1;
    scribble(abi, sizeof(*abi));
    return SHOAL_STATUS_OK;
  });
  EXPECT_EQ(view, two_members());
  EXPECT_THAT(checked(view, answer).homes, ElementsAre(1, 0, 1, 1, no_member));
}

TEST(ConfiguredStrategy, NamesAStatusWithoutTextAndSettingsOfAStrategyWithoutAny) {
  const auto fails = [](void*, shoal_allocation*, const shoal_writer*) -> shoal_status { return 77; };
  EXPECT_EQ(asked(two_members(), fails).failure, "it has failed with status 77");
  EXPECT_EQ(asked(two_members(), fails, {{"any", 1}}),
            AllocationAnswer::dropped(AllocationFault::settings, "it has no settings"));
}

}  // namespace
}  // namespace shoal::testkit
