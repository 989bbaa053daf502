#pragma once
// The laws that each allocation strategy should keep:
//
//   1. Each shard that is not fixed gets a member of the view.
//   2. The same view gets the same answer.
//   3. Asked with its own answer, it changes nothing.
//
// `ask` is a StrategyKit, or any `AllocationAnswer ask(const AllocationView&)`.

#include <cstddef>
#include <cstdint>
#include <string>

#include "shoal/allocation_json.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/testkit/views.hpp"

namespace shoal::testkit {

// Says which law the strategy breaks on this view. Empty where it keeps all.
template <class Ask>
std::string broken_law(const Ask& ask, const AllocationView& view) {
  const AllocationAnswer first = checked(view, ask(view));
  if (!first.ok()) return "its answer is dropped: " + first.failure;
  const AllocationView later = after(view, first);
  const AllocationAnswer second = checked(later, ask(later));
  if (checked(view, ask(view)) != first) return "it gives two answers for the same view";
  if (!second.ok()) return "asked with its own answer, its answer is dropped: " + second.failure;
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    if (second.homes[shard] == first.homes[shard]) continue;
    return "asked with its own answer, it moves shard " + std::to_string(shard) + " from " +
           view.members[first.homes[shard]].name + " to " + view.members[second.homes[shard]].name;
  }
  return {};
}

struct RandomViews {
  std::uint64_t count = 10'000;
  std::uint64_t first_seed = 1;
  ViewBounds bounds{};
};

// The first broken law, with the seed of its view and that view as JSON. Empty where it keeps all.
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
