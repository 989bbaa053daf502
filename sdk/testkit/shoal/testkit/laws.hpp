#pragma once
// Property tests for the laws that every allocation strategy should obey:
//
//   1. Completeness: every shard that is not fixed is assigned to a member of the view.
//   2. Determinism: the same view yields the same answer.
//   3. Stability: when its answer is applied to the view, the strategy makes no further moves.
//
// `ask` is a StrategyKit, or any callable with the signature `AllocationAnswer(const AllocationView&)`.

#include <cstddef>
#include <cstdint>
#include <string>

#include "shoal/allocation_json.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/testkit/views.hpp"

namespace shoal::testkit {

// Describes the law that the strategy breaks on this view. Returns an empty string if it obeys all of them.
template <class Ask>
std::string broken_law(const Ask& ask, const AllocationView& view) {
  const AllocationAnswer first = checked(view, ask(view));
  if (!first.ok()) return "its answer is dropped: " + first.failure;
  const AllocationView later = after(view, first);
  const AllocationAnswer second = checked(later, ask(later));
  if (checked(view, ask(view)) != first) return "it gives different answers for the same view";
  if (!second.ok()) return "after its answer is applied, its next answer is dropped: " + second.failure;
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    if (second.homes[shard] == first.homes[shard]) continue;
    return "after its answer is applied, it moves shard " + std::to_string(shard) + " from " +
           view.members[first.homes[shard]].name + " to " + view.members[second.homes[shard]].name;
  }
  return {};
}

struct RandomViews {
  std::uint64_t count = 10'000;
  std::uint64_t first_seed = 1;
  ViewBounds bounds{};
};

// Describes the first broken law, with the view's seed and JSON. Returns an empty string if no law is broken.
template <class Ask>
std::string broken_law_on_random_views(const Ask& ask, const RandomViews& views = {}) {
  for (std::uint64_t index = 0; index < views.count; ++index) {
    const std::uint64_t seed = views.first_seed + index;
    const AllocationView view = random_view(seed, views.bounds);
    const std::string broken = broken_law(ask, view);
    if (!broken.empty())
      return broken + "; on the view of seed " + std::to_string(seed) + ":\n" + view_to_json(view);
  }
  return {};
}

}  // namespace shoal::testkit
