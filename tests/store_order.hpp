#pragma once
// The order of a StoreWalk and of a RowScan, for fake state stores.

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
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

inline ScannedRows scan_of(const std::map<std::string, std::string>& rows, const RowScan& scan) {
  ScannedRows found;
  auto begin = rows.lower_bound(scan.from);
  auto end = scan.from < scan.to ? rows.lower_bound(scan.to) : begin;
  for (std::size_t bytes = 0; begin != end && found.rows.size() < scan.count_max && bytes < scan.bytes_max;) {
    const auto& [key, value] = scan.is_descending ? *--end : *begin++;
    found.rows.push_back({key, value});
    bytes += key.size() + value.size();
  }
  found.is_end = begin == end;
  return found;
}

}  // namespace shoal::journal
