// Goal: the strategies of this tree keep the laws, and the testkit finds one that does not. Method: modules
// are loaded from their files and asked with random views. `least-load` has the same in its own test.

#include <dlfcn.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/least_shards.hpp"
#include "shoal/strategy_testkit.hpp"
#include "tests/paths.hpp"

namespace shoal::testkit {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

// It stays loaded.
const shoal_module* loaded(const std::string& name) {
  void* const library = ::dlopen(shoal::tests::in_build("test-modules/" + name + ".so").c_str(), RTLD_NOW);
  require(library != nullptr, "the test module '" + name + "' cannot be loaded");
  return reinterpret_cast<decltype(&shoal_module_entry)>(::dlsym(library, SHOAL_MODULE_ENTRY_NAME))();
}

TEST(StrategyLaws, TheTemplatesStrategyKeepsThem) {
  EXPECT_EQ(broken_law_on_random_views(StrategyKit("evenly", {}, loaded("evenly"))), "");
}

TEST(StrategyLaws, TheBuiltInStrategyKeepsThem) {
  EXPECT_EQ(
      broken_law_on_random_views([](const AllocationView& view) { return sharding::least_shards(view); }),
      "");
  const auto with_threshold = [](const AllocationView& view) { return sharding::least_shards(view, 3); };
  EXPECT_EQ(broken_law_on_random_views(with_threshold, {.count = 2'000}), "");
}

// Of each member, the most first. Of two such lists, the lesser is the more even.
std::vector<double> shards_a_lane(const AllocationView& view) {
  std::vector<double> loads;
  for (const std::uint32_t count : shard_counts(view))
    loads.push_back(1.0 * count / view.members[loads.size()].lanes);
  std::sort(loads.rbegin(), loads.rend());
  return loads;
}

TEST(StrategyLaws, TheTemplatesStrategyBalancesAsWellAsTheBuiltInOne) {
  const StrategyKit kit("evenly", {}, loaded("evenly"));
  for (std::uint64_t seed = 1; seed <= RandomViews().count; ++seed) {
    AllocationView view = random_view(seed);
    for (AllocationView::Member& member : view.members) member.zone.clear();  // which the template ignores
    const AllocationAnswer answer = kit(view);
    const AllocationAnswer built_in = sharding::least_shards(view);
    const std::vector<double> loads = shards_a_lane(after(view, answer));
    ASSERT_LE(loads, shards_a_lane(after(view, built_in))) << "seed " << seed;
    ASSERT_LE(move_count(view, answer), move_count(view, built_in)) << "seed " << seed;
    const bool is_plain =
        std::ranges::none_of(view.shards, &AllocationView::Shard::is_fixed) &&
        std::ranges::all_of(view.members, [](const auto& member) { return member.lanes == 1; });
    ASSERT_TRUE(!is_plain || loads.front() - loads.back() <= 1) << "seed " << seed;
  }
}

TEST(StrategyLaws, HashingKeepsThem) {
  EXPECT_EQ(broken_law_on_random_views(StrategyKit("hashing", {}, loaded("placing"))), "");
}

TEST(StrategyLaws, RangesKeepThem) {
  EXPECT_EQ(broken_law_on_random_views(StrategyKit("ranges", {}, loaded("placing"))), "");
}

AllocationView new_cluster() {
  return {"aircraft", {{"a"}, {"b"}, {"c"}}, std::vector<AllocationView::Shard>(900)};
}

TEST(StrategyLaws, HashingMovesShardsOnlyToAMemberThatJoins) {
  const StrategyKit kit("hashing", {}, loaded("placing"));
  AllocationView view = after(new_cluster(), kit.plan(new_cluster()));
  view.members.push_back({"d"});
  const AllocationAnswer answer = kit.plan(view);
  EXPECT_EQ(move_count(view, answer), shard_counts(after(view, answer)).back());
  EXPECT_THAT(shard_counts(after(view, answer)), testing::Each(testing::Gt(180)));
}

TEST(StrategyLaws, RangesAreContiguous) {
  const AllocationAnswer answer = StrategyKit("ranges", {}, loaded("placing")).plan(new_cluster());
  EXPECT_TRUE(std::ranges::is_sorted(answer.homes));
  EXPECT_THAT(shard_counts(after(new_cluster(), answer)), testing::Each(300));
}

TEST(StrategyLaws, ThoseThatBreakThemAreFound) {
  const auto broken = [](const char* name) {
    return broken_law_on_random_views(StrategyKit(name, {}, loaded("misbehaving")));
  };
  EXPECT_THAT(broken("throws"), HasSubstr("its answer is dropped: it has failed: this strategy always"));
  EXPECT_THAT(broken("homeless"), HasSubstr("without a home; on the view of seed 1:\n{\n  \"type\""));
  EXPECT_THAT(broken("unknown-member"), HasSubstr("but the last one is"));
  EXPECT_THAT(broken("circles"), HasSubstr("after its answer is applied, it moves shard"));
  EXPECT_EQ(StrategyKit("circles", {}, loaded("misbehaving")).plan(new_cluster()).fault,
            AllocationFault::circles);

  std::uint32_t calls = 0;
  const auto by_calls = [&](const AllocationView&) {
    return AllocationAnswer{std::vector(900, calls++ / 2)};
  };
  EXPECT_EQ(broken_law(by_calls, new_cluster()), "it gives different answers for the same view");
  const auto only_new = [](const AllocationView& view) {
    return AllocationAnswer{std::vector(900, view == new_cluster() ? 0 : no_member)};
  };
  EXPECT_THAT(broken_law(only_new, new_cluster()), HasSubstr("its next answer is dropped"));
}

TEST(StrategyKit, ReadsSavedViews) {
  const std::string path = testing::TempDir() + "shoal-view-" + std::to_string(::getpid()) + ".json";
  EXPECT_THAT([&] { saved_view(path); }, ThrowsMessage<Misuse>(HasSubstr(path + "' cannot be opened")));
  std::ofstream(path) << view_to_json(random_view(7));
  EXPECT_EQ(saved_view(path), random_view(7));
  std::ofstream(path) << R"({"members": 3})";
  EXPECT_THAT([&] { saved_view(path); },
              ThrowsMessage<Misuse>(HasSubstr("is not a valid view: field 'members'")));
  std::remove(path.c_str());
}

TEST(StrategyKit, NamesWhatATestDoesWrong) {
  EXPECT_THAT([] { StrategyKit("hash", {}, loaded("placing")); },
              ThrowsMessage<Misuse>(HasSubstr("no strategy 'hash'; it has: hashing, ranges")));
  EXPECT_THAT([] { StrategyKit("hash", {}, loaded("probe")); },
              ThrowsMessage<Misuse>(HasSubstr("no factory shoal.allocation/1")));
  const StrategyKit kit("ranges", {}, loaded("placing"));
  EXPECT_THAT([&] { kit({}); }, ThrowsMessage<Misuse>(HasSubstr("a view needs at least one member")));
  EXPECT_THAT([] { after(new_cluster(), AllocationAnswer::dropped(AllocationFault::failed, "why")); },
              ThrowsMessage<Misuse>(HasSubstr("the answer was dropped: why")));
}

}  // namespace
}  // namespace shoal::testkit
