#pragma once
// Faults: what happens to hosts, logs and the network in a random run. An episode has a few faults close
// together. Then the network heals, and ended hosts start again.

#include <cstddef>
#include <cstdint>
#include <string>

#include "tests/sim/sharding/sharding_world.hpp"

namespace shoal::sim::shards {

// The first seed must not begin a second cluster because a member is paused, or its answers are lost.
Setup with_long_timeouts(Setup setup);

class Faults {
 public:
  Faults(ShardingWorld& hosts, cluster::Random& random);

  std::int64_t draw(std::int64_t bound);
  // All shards must settle first.
  void begin_episode(int number);
  // One fault at one host, often the coordinator's.
  void strike();
  void heal();
  void start_ended();

 private:
  void repair(std::size_t node);
  std::string states();
  void strike(std::size_t node);
  void down_one();
  void flap(std::size_t node);

  ShardingWorld& hosts_;
  cluster::Random& random_;
  World& world_ = hosts_.world();
  std::size_t nodes_ = world_.nodes();
  Uid downed_;
};

}  // namespace shoal::sim::shards
