#pragma once
// The order of a StoreWalk, for fake state stores.

#include <algorithm>
#include <cstdint>
#include <vector>

#include "journal/state_store.hpp"

namespace shoal::journal {

// `by_id` is an ordered map from ids to states.
template <class Map>
std::vector<ReadState> in_walk_order(const Map& by_id, std::uint32_t first_tag) {
  std::vector<ReadState> states;
  for (const auto& [id, state] : by_id) {
    if (tag_of(id) >= first_tag) states.push_back(state);
  }
  std::ranges::stable_sort(states, {}, [](const ReadState& state) { return tag_of(state.entity); });
  return states;
}

}  // namespace shoal::journal
