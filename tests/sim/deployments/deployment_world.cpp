#include "tests/sim/deployments/deployment_world.hpp"

#include <algorithm>
#include <array>
#include <memory>

namespace shoal::sim::deployments {

namespace {

using management::ModuleCommand;
using Kind = ModuleCommand::Kind;
using Step = Deployment::Step;

constexpr std::int64_t tick_ms = 50;
constexpr int fault_ticks = 1'200;
constexpr int recovery_ticks_max = 2'000;

class World {
 public:
  World(std::uint64_t seed, Bug bug) : cluster_{cluster::Random(seed), bug} {
    cluster_.on_commit = [this](const Deployment& next) { on_commit(next); };
    for (Machine& machine : machines_) start(machine);
  }

  Outcome run() {
    for (int count = 0; count < fault_ticks && outcome_.violation.empty(); ++count) {
      inject_fault(machines_.at(draw(machines_.size())));
      if (draw(25) == 0) give_random_command();
      tick();
    }
    cluster_.has_faults = false;
    recover();
    restart_without_table();
    return outcome_;
  }

 private:
  struct Machine {
    std::string name;
    Disk disk{};
    std::unique_ptr<Host> host{};
    std::uint64_t crashed_at = 0;  // the deployment that has to be rolled back before it opens a shard
  };

  std::uint64_t draw(std::uint64_t bound) { return cluster_.random.below(bound); }

  void require(bool holds, const std::string& what) {
    if (!holds && outcome_.violation.empty())
      outcome_.violation = what + " at " + std::to_string(cluster_.now_ms) + " ms";
  }

  const Deployment& current() const { return history_.rbegin()->second; }

  void start(Machine& machine) {
    machine.host = std::make_unique<Host>(machine.name, cluster_, machine.disk);
    cluster_.members.push_back(machine.host.get());
  }

  void kill(Machine& machine) {
    for (Shard& shard : cluster_.shards) {
      if (shard.home == machine.host.get()) shard.move_to(nullptr);
    }
    std::erase(cluster_.members, machine.host.get());
    machine.host.reset();
  }

  void inject_fault(Machine& machine) {
    if (!machine.host) {
      if (draw(8) == 0) start(machine);
    } else if (!machine.host->is_reachable) {
      machine.host->is_reachable = draw(10) == 0;
    } else if (draw(100) == 0) {
      machine.host->is_reachable = false;
    } else if (draw(80) == 0) {
      kill(machine);
      if (draw(2) == 0) machine = {machine.name};
    }
  }

  void give_command(Host& host, Kind kind, std::uint32_t share, Losses allowed,
                    std::optional<Version> version) {
    host.command({kind, module_id, "", share, allowed}, version,
                 [](const Result<management::ModuleAnswer>&) {});
  }

  void give_random_command() {
    constexpr std::array kinds{Kind::load,     Kind::load,  Kind::load,   Kind::load,
                               Kind::load,     Kind::share, Kind::share,  Kind::rollback,
                               Kind::rollback, Kind::show,  Kind::unload, Kind::forget};
    Host* host = machines_.at(draw(machines_.size())).host.get();
    if (host == nullptr || host->is_starting()) return;
    const Kind kind = kinds.at(draw(kinds.size()));
    Losses allowed;
    if (draw(2) == 0) allowed.add(Loss::one_way);
    if (draw(8) == 0) allowed.add(Loss::reset);
    std::optional<Version> version;
    if (kind == Kind::load) version = static_cast<Version>(draw(version_count));
    const std::uint32_t least = kind == Kind::share && draw(2) == 0 ? 0 : 30;
    give_command(*host, kind, draw(3) == 0 ? least : full_share, allowed, version);
  }

  // An end may lose events where that was allowed, after a crash, and where no host has both files.
  void on_commit(const Deployment& next) {
    const Deployment before = current();
    history_[next.number] = next;
    if (next.number != before.number + 1) return;
    const bool is_after_crash = next.crashed_ms != before.crashed_ms && !next.is_empty();
    outcome_.crash_rollbacks += is_after_crash ? 1 : 0;
    outcome_.refusals += before.step == Step::loading && next.cause == Deployment::Cause::refused ? 1 : 0;
    if (before.step != Step::switching || next.step != Step::steady || next.is_empty()) return;
    ++outcome_.ended_replacements;
    const bool runs_both = std::ranges::any_of(cluster_.members, [&](const Host* host) {
      return host->plan().number == before.number && host->plan().new_file;
    });
    if (is_after_crash || !runs_both || before.allowed.has(Loss::reset) || has_own_files_) return;
    const File leaving = *(before.share == 0 ? before.new_file : before.old_file);
    for (const Shard& shard : cluster_.shards)
      require(!shard.needed.contains(leaving.sha256), "a replacement ends before a shard has finished");
  }

  void place(Shard& shard) {
    if (cluster_.members.empty() || (shard.home != nullptr && !cluster_.is_unlucky(200))) return;
    Host* next = cluster_.members.at(draw(cluster_.members.size()));
    if (!next->is_reachable || !next->plan().old_file) return;
    next->receive_table();
    shard.move_to(next);
  }

  void run_turn(Machine& machine, Shard& shard, const File& file) {
    const Deployment& followed = history_.at(machine.host->plan().number);
    const bool is_deployed = followed.old_file == file || followed.new_file == file;
    const bool is_image = file == file_of(Version::image);
    require(is_deployed || followed.is_empty() || !(is_image || followed.knows(file.sha256)),
            "an old image wins");
    has_own_files_ = has_own_files_ || (!is_deployed && !followed.is_empty());
    shard.needed.insert(file.sha256);
    if (file != file_of(Version::crashing) || !cluster_.is_unlucky(60)) return;
    const Crash crash{file.sha256, cluster_.now_ms};
    machine.disk.crashes.push_back(crash);
    const std::optional<Deployment>& stored = machine.disk.deployment;
    if (stored && remedy_for(crash, *stored, cluster_.now_ms) == Remedy::roll_back)
      machine.crashed_at = stored->number;
    kill(machine);
  }

  void work(Machine& machine, std::uint32_t index) {
    Shard& shard = cluster_.shards[index];
    if (!shard.is_open) {
      shard.is_open = machine.host->may_open_shards();
      require(!shard.is_open || machine.crashed_at == 0 || machine.host->plan().number > machine.crashed_at,
              "a crashed host opens a shard before the rollback");
      return;
    }
    const Plan plan = machine.host->plan();
    const File& target = plan.is_switching && plan.share > 0 ? *plan.new_file : *plan.old_file;
    const bool is_ending = plan.is_switching && plan.share % full_share == 0;
    if (plan.is_switching && !shard.is_finished && !machine.host->is_stuck(index) && draw(6) == 0) {
      shard.is_finished = true;
      if (is_ending) shard.needed = {target.sha256};
    }
    // A host that has refused the new file reads the log without it, as after a restart.
    const Deployment& followed = history_.at(plan.number);
    if (followed.cause == Deployment::Cause::refused && !plan.new_file) shard.needed.clear();
    const std::optional<File>& other = target == plan.old_file ? plan.new_file : plan.old_file;
    const bool may_run_other = other && (!is_ending || shard.needed.contains(other->sha256));
    run_turn(machine, shard, may_run_other && draw(4) == 0 ? *other : target);
  }

  void tick() {
    cluster_.now_ms += tick_ms;
    for (Machine& machine : machines_) {
      if (machine.host) machine.host->poll();
      for (std::uint32_t index = 0; index < shard_count; ++index) {
        if (machine.host && cluster_.shards[index].home == machine.host.get()) work(machine, index);
      }
    }
    for (Shard& shard : cluster_.shards) place(shard);
  }

  bool do_all_run(const File& file) const {
    return std::ranges::all_of(cluster_.members, [&](const Host* host) {
      const Plan& plan = host->plan();
      return host->is_idle() && plan.number == current().number && plan.old_file == file && !plan.new_file;
    });
  }

  // An operator ends whatever is in progress, and loads a good file. Hosts with files of their own restart.
  void recover() {
    for (Machine& machine : machines_) {
      if (machine.host) kill(machine);
      start(machine);
    }
    const File good = file_of(Version::second);
    for (int count = 1; count < recovery_ticks_max && outcome_.violation.empty(); ++count) {
      tick();
      if (do_all_run(good) && current().old_file == good) return;
      Host& host = *cluster_.members.front();
      if (count % 40 != 0 || !host.is_idle()) continue;
      if (count % 80 == 0) {
        give_command(host, Kind::load, full_share, {}, Version::second);
      } else if (current().new_file && current().new_file != good) {
        give_command(host, Kind::share, current().cause == Deployment::Cause::rollback ? full_share : 0,
                     {{0b1111}}, {});
      }
    }
    require(false, "the hosts do not come to run one file");
  }

  // One host has a stale deployment, and one has none.
  void restart_without_table() {
    for (Machine& machine : machines_) {
      kill(machine);
      machine.crashed_at = 0;
    }
    const Deployment last = current();
    const auto stale = history_.find(1 + draw(std::max<std::uint64_t>(last.number, 1)));
    if (stale != history_.end() && stale->second.step == Step::steady)
      machines_[0].disk.deployment = stale->second;
    machines_[1].disk = {};
    cluster_.entry.reset();
    for (Machine& machine : machines_) start(machine);
    for (int count = 0; count < recovery_ticks_max && !do_all_run(file_of(Version::second)); ++count) {
      cluster_.now_ms += tick_ms;
      for (Machine& machine : machines_) machine.host->poll();
    }
    require(current() == last && do_all_run(file_of(Version::second)), "the highest number does not win");
  }

  Cluster cluster_;
  std::array<Machine, 3> machines_{{{"a"}, {"b"}, {"c"}}};
  std::map<std::uint64_t, Deployment> history_{{0, Deployment{module_id}}};  // all that were committed
  bool has_own_files_ = false;  // a host has run a file that the deployment does not know
  Outcome outcome_;
};

}  // namespace

Outcome run_world(std::uint64_t seed, Bug bug) { return World(seed, bug).run(); }

}  // namespace shoal::sim::deployments
