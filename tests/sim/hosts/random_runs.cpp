// Runs of episodes. An episode has a few events close together, while clients send. Then the network heals,
// and all is checked in quiet.

#include <algorithm>

#include "tests/sim/hosts/scenarios.hpp"

namespace shoal::sim::hosts {

namespace {

class Episodes {
 public:
  Episodes(HostsWorld& hosts, Clients& clients) : hosts_(hosts), clients_(clients) {}

  // Hosts join and leave, and all that is slow stays below every limit: so nothing may be lost.
  void run_gently() {
    if (!begin()) return;
    for (int episode = 0; episode < 3 && is_well(); ++episode) {
      for (std::int64_t events = 2 + draw(4); events > 0 && is_well(); --events) {
        hinder();
        hinder();
        join_or_leave();
        clients_.send_for(draw(2) == 0 ? draw(100) : draw(1'500));
      }
      end_episode();
    }
  }

  void run_with_faults() {
    hosts_.oracle().expect_faults();
    if (!begin()) return;
    for (int episode = 0; episode < 2 && is_well(); ++episode) {
      for (std::int64_t events = 1 + draw(4); events > 0 && is_well(); --events) {
        hinder();
        if (draw(3) == 0) join_or_leave();
        clients_.send_for(draw(500));
        strike();
        clients_.send_for(draw(2) == 0 ? draw(300) : draw(6'000));
      }
      end_episode();
    }
  }

 private:
  std::int64_t draw(std::int64_t bound) {
    return static_cast<std::int64_t>(hosts_.chance().below(static_cast<std::uint64_t>(bound)));
  }
  std::size_t draw_of(const std::vector<std::size_t>& nodes) {
    return nodes[hosts_.chance().below(nodes.size())];
  }
  std::size_t draw_other(std::size_t node) { return (node + 1 + hosts_.chance().below(nodes_ - 1)) % nodes_; }
  bool is_well() const { return hosts_.oracle().breaches().empty(); }

  // The first messages come before any shard has a home.
  bool begin() {
    start_ended();
    if (!clients_.send_until(30'000, [this] { return hosts_.disorder_of_shards(); })) return false;
    if (hosts_.plan().workload == Workload::floods) hosts_.pipelines()->draw_floods();
    return true;
  }

  void start_ended() {
    for (std::size_t node = nodes_; node > 0; --node) {
      if (hosts_.host(node - 1) == nullptr) world_.start(node - 1);
    }
  }

  void join_or_leave() {
    const std::vector<std::size_t> serving = hosts_.serving();
    const std::size_t node = hosts_.chance().below(nodes_);
    if (hosts_.host(node) == nullptr) {
      if (node != 0 || world_.is_settled()) world_.start(node);
    } else if (std::ranges::count_if(serving, [this](std::size_t one) { return is_up(one); }) > 1) {
      hosts_.leave(draw_of(serving));
    }
  }

  bool is_up(std::size_t node) {
    const cluster::Member* self = world_.membership(node).table().find(hosts_.host(node)->uid());
    return self != nullptr && self->state == cluster::MemberState::up;
  }

  void hinder() {
    const std::vector<std::size_t> serving = hosts_.serving();
    if (serving.empty()) return;
    const std::size_t node = draw_of(serving);
    switch (draw(6)) {
      case 0:
      case 1: {
        const std::int64_t delay_ms = draw(200);
        return hosts_.delay_way(node, draw_other(node), delay_ms);
      }
      case 2: {
        const std::int64_t length_ms = draw(600);
        return hosts_.break_way(node, draw_other(node), length_ms);
      }
      case 3: {
        const std::int64_t delay_ms = draw(100);
        return world_.slow(node, draw_other(node), delay_ms);
      }
      default:
        return stall(node, 500);
    }
  }

  void stall(std::size_t node, std::int64_t length_ms_max) {
    const auto part = static_cast<Host::Part>(draw(static_cast<std::int64_t>(Host::Part::count)));
    hosts_.host(node)->stall(part, draw(length_ms_max));
  }

  void strike() {
    const std::vector<std::size_t> serving = hosts_.serving();
    if (serving.empty()) return;
    std::size_t node = draw_of(serving);
    const std::optional<std::size_t> coordinator = hosts_.coordinator(node);
    if (coordinator && std::ranges::count(serving, *coordinator) > 0 && draw(4) == 0) node = *coordinator;
    const std::size_t other = draw_other(node);
    switch (draw(11)) {
      case 0:
        return hosts_.crash(node);
      case 1:
        hosts_.crash(node);
        if (node != 0) world_.start(node);  // the first seed would begin a second cluster beside a split
        return;
      case 2:
      case 3: {
        const ClockWhile clock = draw(3) == 0 ? ClockWhile::stands : ClockWhile::runs;
        return hosts_.pause(node, 500 + draw(7'000), clock);
      }
      case 4:
        hosts_.trace(node, "is cut off");
        return world_.cut_apart(draw(2) == 0 ? std::vector{node} : std::vector{node, other});
      case 5:
        hosts_.trace(node, "reaches node-" + std::to_string(other) + " no more");
        return world_.cut(node, other);
      case 6:
        return flap(node);
      case 7:
        return hosts_.break_way(node, other, draw(8'000));
      case 8:
        if (hosts_.plan().is_large && draw(2) == 0) return hosts_.fail_store(node);
        return hosts_.host(node)->logs().fail_a_write();
      default:
        stall(node, 10'000);
        return join_or_leave();
    }
  }

  void flap(std::size_t node) {
    hosts_.trace(node, "flaps");
    for (int round = 0; round < 2; ++round) {
      world_.cut_apart({node});
      clients_.send_for(draw(5'000));
      world_.heal();
      clients_.send_for(draw(1'000));
    }
  }

  // Hosts start again only when the members have settled their split.
  void end_episode() {
    const auto is_member = [this](std::size_t node) {
      return world_.is_running(node) && world_.membership(node).is_member();
    };
    hosts_.heal();
    const auto unsettled = [&] {
      bool has_members = false;
      for (std::size_t node = 0; node < nodes_; ++node) has_members = has_members || is_member(node);
      return !has_members || world_.is_settled() ? "" : "the members do not settle";
    };
    if (!clients_.send_until(120'000, unsettled)) return;
    if (hosts_.serving().size() < 2 || draw(2) == 0) start_ended();
    if (clients_.send_until(90'000, [this] { return hosts_.disorder_of_shards(); }))
      clients_.check_in_quiet();
  }

  HostsWorld& hosts_;
  Clients& clients_;
  World& world_ = hosts_.world();
  const std::size_t nodes_ = world_.nodes();
};

void run_gently(HostsWorld& hosts, Clients& clients) { Episodes(hosts, clients).run_gently(); }
void run_with_faults(HostsWorld& hosts, Clients& clients) { Episodes(hosts, clients).run_with_faults(); }

}  // namespace

const std::vector<Scenario>& random_runs() {
  static const std::vector<Scenario> all = {
      {"joins_and_leaves", run_gently, 60, 0},
      {"joins_and_leaves_without_a_journal", run_gently, 40, 0, false},
      {"faults_without_a_journal", run_with_faults, 40, 0, false},
      {"faults", run_with_faults, 80, 0},
  };
  return all;
}

const std::vector<Scenario>& replacement_runs() {
  static const std::vector<Scenario> all = {
      {"replacements_with_joins_and_leaves", run_gently, 8, 0, true, Workload::messages, true},
      {"replacements_with_faults", run_with_faults, 16, 0, true, Workload::messages, true},
      {"replacements_of_pipelines", run_with_faults, 10, 0, true, Workload::pipelines, true},
  };
  return all;
}

const std::vector<Scenario>& worker_runs() {
  static const std::vector<Scenario> all = {
      {.name = "workers_with_joins_and_leaves",
       .play = run_gently,
       .seeds = 6,
       .nodes = 0,
       .has_workers = true},
      {.name = "workers_with_faults", .play = run_with_faults, .seeds = 16, .nodes = 0, .has_workers = true},
      {.name = "workers_with_replacements",
       .play = run_with_faults,
       .seeds = 8,
       .nodes = 0,
       .replaces_module = true,
       .has_workers = true},
  };
  return all;
}

const std::vector<Scenario>& replica_runs() {
  static const std::vector<Scenario> all = [] {
    std::vector<Scenario> runs = worker_runs();
    constexpr std::array names = {"replicas_with_joins_and_leaves", "replicas_with_faults",
                                  "replicas_with_replacements"};
    for (std::size_t index = 0; index < runs.size(); ++index) {
      runs[index].name = names.at(index);
      runs[index].has_replicas = true;
    }
    return runs;
  }();
  return all;
}

const std::vector<Scenario>& pipeline_runs() {
  static const std::vector<Scenario> all = {
      {"pipelines_with_joins_and_leaves", run_gently, 12, 0, true, Workload::pipelines},
      {"pipelines_with_faults", run_with_faults, 30, 0, true, Workload::pipelines},
      {.name = "fragments_with_faults",
       .play = run_with_faults,
       .seeds = 24,
       .nodes = 0,
       .workload = Workload::pipelines,
       .has_fragments = true},
      {"floods_with_faults", run_with_faults, 4, 0, true, Workload::floods},
      {"retries_with_faults", run_with_faults, 20, 0, true, Workload::retries},
      {"growth_with_joins_and_leaves", run_gently, 4, 0, true, Workload::growth},
      {"growth_with_faults", run_with_faults, 10, 0, true, Workload::growth},
  };
  return all;
}

}  // namespace shoal::sim::hosts
