// Goal: the controller holds the memory limit, and takes no more from the entities than it must. Method: a
// model of a host under a flood of new entities, whose buffers grow, and whose allocator releases memory
// late.
#include "host/features/memory/memory_pressure.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

namespace shoal::control {
namespace {

// Sizes are in MiB, and rates per second.
struct FloodedHost {
  static constexpr double limit = 256;
  static constexpr double floor = 0.03 * limit;
  static constexpr double step_seconds = 0.05;

  void run(double seconds) {
    for (; seconds > 0; seconds -= step_seconds) step();
  }
  void step() {
    const double most = std::max(entities_max.value_or(1e9), floor);
    entities = entities < most ? std::min(entities + flood_rate * step_seconds, most)
                               : std::max(entities - eviction_rate * step_seconds, most);
    if (entities_max) store = std::min(store + 30 * step_seconds, 32.0);
    rows = std::min(rows + row_rate * step_seconds, 64.0);
    retained.push_back(entities);
    if (retained.size() > retained_steps) retained.pop_front();
    used = others + store + rows + std::ranges::max(retained) + (++steps % 7 < 3 ? noise : 0);
    peak = std::max(peak, used);
    const auto factor =
        pressure.update(static_cast<std::uint64_t>(used * 1024), MemoryPressure::Seconds(step_seconds));
    if (!factor) return entities_max.reset();
    const double base = entities_max ? most : entities;
    entities_max = *factor < 1 ? std::min(base, entities) * *factor : base * (entities >= base ? *factor : 1);
  }

  double flood_rate = 120;
  double eviction_rate = 30;
  double row_rate = 0;
  double others = 80;
  double noise = 5;
  std::size_t retained_steps = 10;

  MemoryPressure pressure{{256 * 1024, 80, 75}};
  std::optional<double> entities_max;
  double entities = 0;
  double store = 0;  // its backlog and cache, which fill once entities are passivated
  double rows = 0;
  double used = 0;
  double peak = 0;
  std::deque<double> retained;  // the recent sizes of the entities
  int steps = 0;
};

TEST(MemoryPressure, HoldsTheLimitUnderAFloodAndUsesTheMemory) {
  for (const double flood_rate : {1, 120, 600}) {
    for (const double row_rate : {0, 2, 10}) {
      SCOPED_TRACE(testing::Message() << flood_rate << " " << row_rate);
      FloodedHost host;
      host.flood_rate = flood_rate;
      host.row_rate = row_rate;
      host.run(300);
      EXPECT_LT(host.peak, 0.97 * FloodedHost::limit);
      EXPECT_GT(host.used, 0.68 * FloodedHost::limit);
    }
  }
}

TEST(MemoryPressure, AUsageThatStaysHighLowersTheLimitOnlyOnce) {
  FloodedHost host;
  host.retained_steps = SIZE_MAX;
  host.others = 100;
  host.store = 32;
  host.run(5);
  host.others += 8;
  host.run(5);
  const double entities = host.entities;
  EXPECT_TRUE(host.pressure.is_above_threshold());
  EXPECT_GT(entities, 2 * FloodedHost::floor);
  host.run(60);
  EXPECT_GE(host.entities, entities);
}

TEST(MemoryPressure, RaisesTheLimitAndRemovesItWhenMemoryIsFree) {
  FloodedHost host;
  host.others = 230;
  host.run(10);
  EXPECT_DOUBLE_EQ(host.entities, FloodedHost::floor);
  host.others = 80;
  host.run(4);
  EXPECT_GT(host.entities, 3 * FloodedHost::floor);
  EXPECT_TRUE(host.entities_max);
  host.flood_rate = 0;
  host.others = 40;
  host.run(6);
  EXPECT_FALSE(host.entities_max);
}

TEST(MemoryPressure, SetsNoLimitWhileTheEntitiesFit) {
  FloodedHost host;
  host.flood_rate = 10;
  while (host.used < 0.75 * FloodedHost::limit) {
    host.step();
    ASSERT_FALSE(host.entities_max);
  }
}

}  // namespace
}  // namespace shoal::control
