// Goal: the strategy distributes shards in proportion to lanes, moves few of them, and obeys the strategy
// laws. Method: the testkit calls it on this thread, with one handwritten view and many random ones.

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "shoal/strategy_testkit.hpp"

namespace {

void expect(bool condition, const std::string& what) {
  if (condition) return;
  std::fprintf(stderr, "failed: %s\n", what.c_str());
  std::exit(1);
}

}  // namespace

int main() {
  using namespace shoal::testkit;
  const StrategyKit kit("evenly");

  // A host with two lanes joins one that has all six shards. To test a real cluster, use `saved_view(FILE)`.
  const shoal::AllocationView view{.type = "counter",
                                   .members = {{.name = "old"}, {.name = "new", .lanes = 2}},
                                   .shards = std::vector(6, shoal::AllocationView::Shard{.home = 0})};
  const shoal::AllocationAnswer answer = kit.plan(view);
  expect(answer.ok(), "it answers: " + answer.failure);
  expect(shard_counts(after(view, answer)) == std::vector<std::uint32_t>{2, 4}, "each lane has two shards");
  expect(move_count(view, answer) == 4, "four shards move");

  const std::string broken = broken_law_on_random_views(kit, {.count = 1'000});
  expect(broken.empty(), broken);

  return 0;
}
