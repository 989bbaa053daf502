// Runs of faults while operators replace the deployments of three modules, and hosts follow them late.

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/sharding/faults.hpp"
#include "tests/sim/sharding/sharding_scenarios.hpp"

namespace shoal::sim::shards {

namespace {

using sharding::Deployment;

class DeploymentWorld final : private Companion {
 public:
  DeploymentWorld(Setup setup, cluster::Random& random)
      : hosts_(std::move(setup), this), random_(random), members_(hosts_.world().nodes()) {}

  ShardingWorld& hosts() { return hosts_; }
  std::size_t acknowledged() const { return acknowledged_.size(); }

  // A member proposes what follows the deployment in its own table. It may ask a host that is no coordinator.
  void propose() {
    World& world = hosts_.world();
    const std::size_t from = random_.below(world.nodes());
    if (!world.is_running(from)) return;
    const std::size_t to = random_.below(4) == 0 ? from : hosts_.coordinator();
    const std::string module = module_of(random_.below(3));
    const std::uint64_t expected = hosts_.sharding(from).table().deployment_number(module);
    const sharding::RequestId id{proposals_.size() + 1};
    Deployment& proposed = proposals_[id];
    proposed = {{module, expected + 1}, std::to_string(id.value), {}};
    if (random_.below(4) == 0) proposed.contents.resize(sharding::deployment_bytes_max);
    for (std::size_t type = 0; type < hosts_.setup().types.size(); ++type) {
      if (module_of(type) == module) proposed.types.push_back(hosts_.setup().types[type].name);
    }
    hosts_.after(to, static_cast<std::int64_t>(random_.below(20)),
                 [id, request = sharding::DeployRequest{proposed, expected}](sharding::Sharding& sharding) {
                   sharding.request(id, request);
                 });
  }

  // Without a journal a deployment may end with the only hosts that had it.
  void expect_acknowledged_to_stay() {
    if (!hosts_.setup().sharding.has_journal) return;
    const sharding::HomeTable& table = hosts_.sharding(hosts_.coordinator()).table();
    for (const Deployment& each : acknowledged_) {
      hosts_.expect(table.deployment_number(each.version.module) > each.version.number ||
                        (table.deployments().contains(each.version.module) &&
                         table.deployments().at(each.version.module) == each),
                    "an acknowledged deployment stays until it is replaced");
    }
  }

 private:
  struct Member {
    std::map<std::string, std::uint64_t> seen;  // in its table, by module
    sharding::Region::Followed followed;
  };

  static std::string module_of(std::size_t type) { return "module-" + std::to_string(type); }

  void start(std::size_t node) override {
    members_[node] = {};
    for (std::uint32_t type = 0; type < hosts_.setup().types.size(); ++type)
      members_[node].followed[sharding::TypeNumber{type}] = {module_of(type), 0};
    follow(node, {}, 0);
  }

  std::uint64_t wall_ms(std::size_t) const override { return 0; }

  void follow(std::size_t node, const sharding::DeploymentVersion& version, std::int64_t delay_ms) {
    hosts_.after(node, delay_ms, [this, node, version](sharding::Sharding& sharding) {
      for (auto& [type, followed] : members_[node].followed) {
        if (followed.module == version.module) followed.number = std::max(followed.number, version.number);
      }
      if (hosts_.setup().bug != ShardingBug::opens_with_old_code)
        sharding.region().set_followed(members_[node].followed);
    });
  }

  void carry_out(std::size_t node, sharding::Outputs& outputs) override {
    const sharding::HomeTable& table = hosts_.sharding(node).table();
    Member& member = members_[node];
    for (const auto& [module, number] : member.seen)
      hosts_.expect(table.deployment_number(module) >= number, "no member goes back to an older deployment");
    for (const auto& [module, deployment] : table.deployments()) {
      if (std::exchange(member.seen[module], deployment.version.number) < deployment.version.number)
        follow(node, deployment.version, 1 + static_cast<std::int64_t>(random_.below(2'000)));
    }
    // Within one step the table may have moved on after the order.
    for (const sharding::ShardCommand& command : outputs.shards) {
      if (command.kind != sharding::ShardCommand::Kind::open) continue;
      const sharding::DeploymentVersion& followed = member.followed.at(command.key.type);
      const auto decided = decided_at_.find({followed.module, table.deployment_number(followed.module)});
      hosts_.expect(followed.number >= table.deployment_number(followed.module) ||
                        (decided != decided_at_.end() && decided->second == table.version()),
                    "no shard opens before its host follows the deployment");
    }
    for (const sharding::Replied& replied : outputs.replies) {
      if (replied.reply) acknowledge(proposals_.at(replied.request));
    }
  }

  void decided(std::size_t, const sharding::Update& update) override {
    for (const Deployment& each : update.deployments)
      decided_at_[{each.version.module, each.version.number}] = update.version;
  }

  void acknowledge(const Deployment& deployment) {
    const bool is_first = std::ranges::count(acknowledged_, deployment.version, &Deployment::version) == 0;
    hosts_.expect(is_first || !hosts_.setup().sharding.has_journal, "of two proposals only one wins");
    acknowledged_.push_back(deployment);
  }

  ShardingWorld hosts_;
  cluster::Random& random_;
  std::vector<Member> members_;
  std::map<sharding::RequestId, Deployment> proposals_;
  std::map<std::pair<std::string, std::uint64_t>, Decision> decided_at_;
  std::vector<Deployment> acknowledged_;
};

template <Journal journal>
Outcome run_deployments(std::uint64_t seed, ShardingBug bug) {
  cluster::Random random(seed);
  DeploymentWorld deployments(with_long_timeouts(setup_of(3 + random.below(4), journal, seed, bug)), random);
  ShardingWorld& hosts = deployments.hosts();
  Faults faults(hosts, random);
  const auto operate = [&](std::int64_t pause_ms_max) {
    for (int count = 0; count < 4; ++count) {
      deployments.propose();
      hosts.world().run_for(faults.draw(2) == 0 ? 0 : faults.draw(pause_ms_max));
    }
  };
  for (int episode = 0; episode < 3 && hosts.outcome().breaches.empty(); ++episode) {
    faults.begin_episode(episode);
    for (std::int64_t left = 1 + faults.draw(4); left > 0; --left) {
      operate(100);
      faults.strike();
      operate(3'000);
    }
    faults.heal();
  }
  faults.start_ended();
  hosts.expect_settled(120'000, "at the end");
  hosts.expect(deployments.acknowledged() > 0, "a proposal is acknowledged");
  deployments.expect_acknowledged_to_stay();
  return hosts.outcome();
}

// The coordinator crashes when its last deployments have reached only one member, which is the last to report
// to the next coordinator.
Outcome only_a_late_member_has_the_deployments(std::uint64_t seed, ShardingBug bug) {
  cluster::Random random(seed);
  DeploymentWorld deployments(setup_of(5, Journal::none, seed, bug), random);
  ShardingWorld& hosts = deployments.hosts();
  World& world = hosts.world();
  world.start_formed();
  hosts.expect_settled(30'000, "at first");
  for (const std::size_t node : {1U, 2U, 3U}) world.cut(0, node);
  for (int count = 0; count < 4; ++count) deployments.propose();
  world.run_for(200);
  hosts.crash(0);
  world.cut(4, 1);
  world.run_for(60'000);
  world.heal();
  hosts.expect_settled(60'000, "after the crash");
  return hosts.outcome();
}

}  // namespace

const std::vector<ShardingScenario>& deployment_runs() {
  static const std::vector<ShardingScenario> all = {
      {"deployments_with_a_journal", run_deployments<Journal::shared>},
      {"deployments_without_a_journal", run_deployments<Journal::none>},
      {"only_a_late_member_has_the_deployments", only_a_late_member_has_the_deployments},
  };
  return all;
}

}  // namespace shoal::sim::shards
