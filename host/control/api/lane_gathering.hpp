#pragma once
// gather_from_lanes collects a list from all lanes (worker threads), in scatter-gather style. [any-thread]

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/lane.hpp"

namespace shoal::control {

// `read` runs on each lane. `done` runs on the lane that finishes last, and gets the lanes' results
// concatenated in lane order.
template <class Item>
void gather_from_lanes(lanes::LaneGroup& group, const std::function<std::vector<Item>(lanes::Lane&)>& read,
                       std::function<void(std::vector<Item>)> done) {
  struct Parts {
    std::atomic<std::size_t> outstanding{0};
    std::vector<std::vector<Item>> of_lanes;
    std::function<void(std::vector<Item>)> done;
  };
  const auto parts = std::make_shared<Parts>();
  parts->outstanding = group.count();
  parts->of_lanes.resize(group.count());
  parts->done = std::move(done);
  for (std::uint32_t index = 0; index < group.count(); ++index) {
    group.lane(LaneIndex{index}).put([parts, read, index](lanes::Lane& lane) {
      parts->of_lanes[index] = read(lane);
      if (parts->outstanding.fetch_sub(1) > 1) return;
      std::vector<Item> all;
      for (const std::vector<Item>& part : parts->of_lanes) all.insert(all.end(), part.begin(), part.end());
      parts->done(std::move(all));
    });
  }
}

}  // namespace shoal::control
