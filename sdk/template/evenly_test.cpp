// Goal: the strategy shares shards by lanes, moves few, and keeps the laws of all strategies.
// Method: the testkit asks it in this thread, with a written view and with random ones.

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

  // A host with two lanes joins one that has all six shards. `saved_view(FILE)` reads the view of a cluster.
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
