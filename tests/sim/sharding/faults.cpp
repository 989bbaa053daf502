#include "tests/sim/sharding/faults.hpp"

#include <vector>

namespace shoal::sim::shards {

Setup with_long_timeouts(Setup setup) {
  setup.world.membership.join.seed_timeout_ms = 30'000;
  return setup;
}

Faults::Faults(ShardingWorld& hosts, cluster::Random& random) : hosts_(hosts), random_(random) {
  for (std::size_t node = 0; node < nodes_; ++node) repair(node);
}

std::int64_t Faults::draw(std::int64_t bound) {
  return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(bound)));
}

void Faults::begin_episode(int number) {
  world_.network() = {.delay_min_ms = 1,
                      .jitter_ms = draw(3) == 0 ? 150 : 5,
                      .loss = draw(2) == 0 ? 0.05 : 0,
                      .duplicate = 0.05};
  start_ended();
  hosts_.expect_settled(120'000, "before episode " + std::to_string(number));
  if (world_.network().loss == 0) hosts_.oracle().forget_faults();
  if (draw(8) == 0) down_one();
}

void Faults::strike() {
  strike(random_.below(3) == 0 && world_.running() > 0 ? hosts_.coordinator() : random_.below(nodes_));
}

void Faults::repair(std::size_t node) {
  hosts_.machine(node) = {.lanes = static_cast<std::uint32_t>(1 + draw(4))};
}

void Faults::start_ended() {
  for (std::size_t node = 0; node < nodes_; ++node) {
    if (!world_.is_running(node)) world_.start(node);
  }
}

// Hosts start again only when the members have settled their split: a first seed that starts beside a
// cluster which it cannot reach begins a second one.
void Faults::heal() {
  world_.heal();
  for (std::size_t node = 0; node < nodes_; ++node) {
    repair(node);
    hosts_.offer(node, sharding::types_max);
  }
  const auto has_settled = [&] {
    for (std::size_t node = 0; node < nodes_; ++node) {
      if (world_.is_running(node) && world_.membership(node).is_member()) return world_.is_settled();
    }
    return true;
  };
  world_.run_for(2'000);
  if (!world_.run_until(180'000, has_settled))
    hosts_.oracle().breach("the members do not settle:" + states());
  world_.run_for(1'000);
}

std::string Faults::states() {
  std::string text;
  for (std::size_t node = 0; node < nodes_; ++node) {
    const cluster::Member* self = world_.membership(node).table().find(hosts_.uid(node));
    if (!world_.is_running(node) || self == nullptr) continue;
    text += "\n" + self->profile->name + " is " + name_of(self->state) + ", one of " +
            std::to_string(world_.membership(node).table().members().size());
    for (const sharding::HealthIssue& issue : hosts_.sharding(node).issues(world_.clock_ms(node))) {
      text += "; " + issue.message;
    }
  }
  return text;
}

void Faults::strike(std::size_t node) {
  if (!world_.is_running(node) || !world_.membership(node).is_member()) return;
  const std::size_t other = (node + 1 + random_.below(nodes_ - 1)) % nodes_;
  switch (draw(14)) {
    case 0:
      return hosts_.crash(node);
    case 1:
      hosts_.crash(node);
      if (node != 0) world_.start(node);
      return;
    case 2:
    case 3:
      return world_.leave(node);
    case 4: {
      if (hosts_.uid(node) == downed_) return;  // it would outlast the margin
      const ClockWhile clock = draw(2) == 0 ? ClockWhile::runs : ClockWhile::stands;
      return world_.pause(node, 1'000 + draw(9'000), clock);
    }
    case 5:
      return world_.cut_apart(draw(2) == 0 ? std::vector{node} : std::vector{node, other});
    case 6:
      return world_.cut(node, other);
    case 7:
      return flap(node);
    case 8:
      hosts_.machine(node).log_ms = 100 + draw(4'000);
      return;
    case 9:
      hosts_.machine(node).close_ms = draw(8'000);
      hosts_.machine(node).is_stuck = draw(2) == 0;
      return;
    case 10:
      hosts_.machine(node).failing = 0.7;
      return hosts_.fail_coordinator_log();
    case 11:
      return hosts_.claim_from_outside(
          {sharding::TypeNumber{1}, ShardId{static_cast<std::uint32_t>(draw(16))}});
    case 12:
      return hosts_.offer(node, random_.below(2));
    default:
      hosts_.oracle().clock_jumped(3'000);
      return world_.jump_clock(node, draw(3'000));
  }
}

// Before the other faults: an operator who downs a member from the losing side of a split makes two
// clusters.
void Faults::down_one() {
  const std::size_t node = random_.below(nodes_);
  if (draw(2) == 0) world_.cut_apart({node});
  downed_ = hosts_.uid(node);
  world_.down((node + 1) % nodes_, node);
  world_.run_for(2'000);
}

void Faults::flap(std::size_t node) {
  for (int round = 0; round < 3; ++round) {
    world_.cut_apart({node});
    world_.run_for(draw(7'000));
    world_.heal();
    world_.run_for(draw(1'500));
  }
}

}  // namespace shoal::sim::shards
