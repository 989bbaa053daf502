#include "tests/sim/deployments/deployment_world.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <memory>

#include "host/application/edits.hpp"
#include "tests/sim/deployments/host.hpp"
#include "tests/sim/deployments/oracle.hpp"

namespace shoal::sim::deployments {

namespace {

using management::ModuleCommand;
using Command = ModuleCommand::Kind;

constexpr std::int64_t tick_ms = 100;
constexpr int fault_ticks = 600;
constexpr int calm_ticks_max = 1'500;
constexpr int release_fault_ticks = 100;
constexpr int upgrade_ticks = 150;
const Promotion three_steps{{10, 50, full_share}, 3'000};

class World {
 public:
  World(std::uint64_t seed, Bug bug)
      : cluster_{cluster::Random(seed), bug, seed % 3 != 0, seed % 5 != 0}, skips_release_(seed % 4 == 3) {
    cluster_.oracle = &oracle_;
    const std::size_t image = draw(2) == 0 ? add_image(draw(2)) : 0;
    for (Machine& machine : machines_) machine.image = image;
    start_all();
  }

  Outcome run() {
    for (int count = 0; count < fault_ticks && is_sound(); ++count) {
      inject_fault(any_machine());
      if (draw(12) == 0) act(any_machine());
      tick();
    }
    end_faults();
    await("the hosts do not converge", [this] { return is_quiet() && (has_converged() || is_excused()); });
    repair();
    release();
    skips_release_ ? migrate() : upgrade();
    restart();
    return oracle_.outcome;
  }

 private:
  struct Machine {
    std::string name;
    std::size_t image = 0;
    Disk disk{};
    std::unique_ptr<Host> host{};
    int unanswered = 0;
    const cluster::Build* build = &old_build;
  };

  std::uint64_t draw(std::uint64_t bound) { return cluster_.random.below(bound); }
  Machine& any_machine() { return machines_.at(draw(machines_.size())); }
  bool is_sound() const { return oracle_.outcome.violation.empty(); }
  const Keeper& keeper() const { return cluster_.members.front()->controller.keeper(); }

  // --- Faults

  void start(Machine& machine) {
    if (is_too_new(machine.disk.revisions, *machine.build)) machine.build = &new_build;
    std::erase_if(cluster_.dead_members, [&](const auto& dead) { return dead.second.name == machine.name; });
    machine.host = std::make_unique<Host>(Member{++last_uid_, machine.name, true, false}, cluster_,
                                          machine.disk, machine.image, *machine.build);
    cluster_.members.push_back(machine.host.get());
  }

  void start_all() {
    for (Machine& machine : machines_) {
      if (!machine.host) start(machine);
    }
  }

  // Without a journal, the table ends with the last member.
  void kill(Machine& machine) {
    if (!machine.host) return;
    are_kills_blameless_ ? machine.disk.trials.clear() : oracle_.on_kill(*machine.host);
    for (Shard& shard : cluster_.shards) {
      if (shard.home == machine.host.get()) shard.move_to(nullptr);
    }
    cluster_.dead_members[machine.host->links.self.uid] = {machine.host->links.self.uid, machine.name, false};
    std::erase(cluster_.members, machine.host.get());
    machine.host.reset();
    machine.unanswered = 0;
    if (!cluster_.members.empty()) return;
    cluster_.dead_members.clear();
    if (!cluster_.has_journal) cluster_.table.clear();
  }

  // A coordinator that is cut off is replaced, but does not know it.
  void cut_off(Host& host) {
    host.links.self.is_reachable = false;
    host.links.usurps = host.links.is_coordinator();
    std::erase(cluster_.members, &host);
    cluster_.members.push_back(&host);
  }

  void inject_fault(Machine& machine) {
    if (draw(15) == 0) cluster_.dead_members.clear();
    if (draw(400) == 0) {
      const bool loses_disks = draw(3) == 0 && may_lose_disks_;
      for (Machine& each : machines_) kill(each);
      for (Machine& each : machines_) each.disk = loses_disks ? Disk() : each.disk;
    } else if (!machine.host) {
      if (draw(4) == 0) start(machine);
    } else if (Links& links = machine.host->links; !links.self.is_reachable || links.usurps) {
      links.self.is_reachable = links.self.is_reachable || draw(6) == 0;
      links.usurps = links.usurps && draw(8) != 0;
    } else if (draw(120) == 0) {
      cut_off(*machine.host);
    } else if (draw(120) == 0) {
      links.usurps = true;
    } else if (draw(30) == 0) {
      machine.host->collect_copies();
    } else if (draw(90) == 0) {
      kill(machine);
      if (draw(2) == 0 && may_lose_disks_) machine.disk = {};
    }
  }

  void end_faults() {
    cluster_.has_faults = false;
    cluster_.dead_members.clear();
    for (Host* host : cluster_.members) {
      host->links.self.is_reachable = true;
      host->links.usurps = false;
    }
  }

  // --- Operators

  std::size_t add_image(std::uint64_t version) {
    Sample sample = cluster_.images.back().sample.value_or(Sample());
    sample.edit(cluster_.random);
    sample.image = cluster_.images.size();
    cluster_.images.push_back({sample, version});
    return sample.image;
  }

  void upload(Machine& machine, const std::optional<Version>& version) const {
    if (version && cluster_.uploads) machine.disk.copies.insert(sha256_of(*version));
  }

  // Without a journal, a revision whose commit was in doubt may come back after another has been refused.
  void submit(Machine& machine, Change change) {
    change.author = fmt::format("client {}", ++last_client_);
    ++machine.unanswered;
    auto done = [this, &machine, author = change.author,
                 is_dry_run = change.is_dry_run](const Result<Applies::Outcome>& outcome) {
      --machine.unanswered;
      last_answer_ = outcome ? "accepted" : outcome.error().message;
      if (outcome && outcome.value().plan.committed)
        oracle_.on_acknowledged(outcome.value().plan.to_revision, author);
      const bool is_refused = !outcome && outcome.error().code != ErrorCode::unavailable;
      if (is_dry_run || (is_refused && cluster_.has_journal)) oracle_.on_unchanged(author);
    };
    machine.host->controller.apply(std::move(change), std::move(done));
  }

  void apply(Machine& machine, const Sample& sample, management::ApplyOptions options, std::uint32_t share,
             const Promotion& promotion = {}) {
    upload(machine, sample.bank_file);
    upload(machine, sample.audit_file);
    Result<Change> change = change_of(
        management::ApplyApplication{std::move(options), sample.text(cluster_.uploads), share, promotion});
    oracle_.require(change.has_value(), change ? "" : change.error().message);
    if (change) submit(machine, std::move(change).value());
  }

  void command(Machine& machine, const ModuleCommand& command) {
    ++machine.unanswered;
    machine.host->controller.command(
        command, [&machine](const Result<management::ModuleAnswer>&) { --machine.unanswered; });
  }

  void give_module_command(Machine& machine) {
    constexpr std::array kinds{Command::load,  Command::load,  Command::load,     Command::share,
                               Command::share, Command::share, Command::rollback, Command::rollback,
                               Command::show,  Command::unload};
    ModuleCommand given{kinds.at(draw(kinds.size())), bank};
    given.share = draw(3) > 0 ? full_share : given.kind == Command::share && draw(2) == 0 ? 0 : 30;
    if (draw(2) == 0) given.allowed.add(Loss::one_way);
    if (draw(8) == 0) given.allowed.add(Loss::reset);
    if (given.kind == Command::load) {
      if (!cluster_.uploads) return;
      const auto version = static_cast<Version>(draw(bank_versions));
      upload(machine, version);
      given.module = "";
      given.sha256 = sha256_of(version);
    }
    command(machine, given);
  }

  // Gives one host or all of them a new file or an earlier one. They reload it, restart, or do neither.
  void edit_files(Machine& first) {
    const std::uint64_t version = cluster_.images.back().version + (draw(3) == 0 ? 0 : 1);
    const std::size_t image = draw(4) == 0 ? draw(cluster_.images.size()) : add_image(version);
    const bool is_for_all = draw(2) == 0;
    const std::uint64_t way = draw(4);
    for (Machine& machine : machines_) {
      if (!is_for_all && &machine != &first) continue;
      machine.image = image;
      if (way == 0) kill(machine);
      if (way < 2 || !machine.host) continue;
      ++machine.unanswered;
      machine.host->controller.reload([&machine](const Result<void>&) { --machine.unanswered; });
    }
  }

  void act(Machine& machine) {
    if (!machine.host) return;
    const std::uint64_t choice = draw(20);
    management::ApplyOptions options{draw(5) == 0 ? std::vector<std::string>() : all_consents()};
    if (draw(2) == 0) std::erase(options.allowed, "reset");
    if (draw(2) == 0) std::erase(options.allowed, "one-way");
    if (draw(8) > 0) std::erase(options.allowed, "failures");
    options.dry_run = draw(8) == 0;
    if (draw(6) == 0) options.if_revision = keeper().head().number;
    if (choice < 9) {
      sample_.edit(cluster_.random);
      apply(machine, sample_, options, draw(5) == 0 ? 30 : full_share,
            draw(5) == 0 ? three_steps : Promotion());
    } else if (choice < 12) {
      const auto revision = draw(2) == 0 ? std::optional(1 + draw(keeper().head().number + 1)) : std::nullopt;
      submit(machine, change_of(management::RollBackApplication{options, revision}));
    } else if (choice < 18) {
      give_module_command(machine);
    } else {
      edit_files(machine);
    }
  }

  // --- Shards

  void place(Shard& shard) {
    if (cluster_.members.empty() || (shard.home != nullptr && !cluster_.is_unlucky(100))) return;
    Host* next = cluster_.members.at(draw(cluster_.members.size()));
    if (!next->links.self.is_reachable || !next->is_open(bank)) return;
    next->links.receive_table();  // a host hears of the table before it hears of a shard
    shard.move_to(next);
  }

  void crash(Machine& machine, const File& file) {
    const Crash crash{file.sha256, cluster_.unix_ms(), file.revision};
    machine.disk.crashes.push_back(crash);
    const auto stored = machine.disk.deployments.find(bank);
    if (stored != machine.disk.deployments.end() &&
        remedy_for(crash, stored->second, trial_ms) == Remedy::roll_back)
      machine.disk.crashed_under = stored->second;
    kill(machine);
    for (Host* other : cluster_.members) {
      if (draw(4) == 0) other->crash_notices.push_back(crash);
    }
  }

  void work(Machine& machine, std::uint32_t index) {
    Shard& shard = cluster_.shards[index];
    Host& host = *machine.host;
    if (!shard.is_open) {
      shard.is_open = host.may_open_shards();
      if (shard.is_open) oracle_.on_shard_opened(host);
      return;
    }
    const Plan& plan = host.plan_of(bank);
    const File& target = plan.is_switching && plan.share > 0 ? *plan.new_file : *plan.old_file;
    const bool is_ending = plan.is_switching && plan.share % full_share == 0;
    if (plan.is_switching && !shard.is_finished && !host.is_stuck(index) && draw(4) == 0) {
      shard.is_finished = true;
      if (is_ending) shard.needed = {target.revision};
    }
    const std::optional<File>& other = target == plan.old_file ? plan.new_file : plan.old_file;
    const bool may_run_other = other && (!is_ending || shard.needed.contains(other->revision));
    const File& file = may_run_other && draw(4) == 0 ? *other : target;
    shard.needed.insert(file.revision);
    if (cluster_.has_traffic) host.run_turns(file);
    if (host.crashes_in(file) && cluster_.is_unlucky(60)) crash(machine, file);
  }

  // The operator removes the application from the file of a host that has refused to start, or upgrades it.
  void tick() {
    cluster_.now_ms += tick_ms;
    while (!cluster_.events.empty() && cluster_.events.begin()->first <= cluster_.now_ms)
      cluster_.events.extract(cluster_.events.begin()).mapped()();
    for (Machine& machine : machines_) {
      if (!machine.host) continue;
      machine.host->poll();
      oracle_.on_poll(*machine.host);
      if (machine.host->controller.refusal()) {
        if (machine.host->controller.keeper().refusal()) machine.build = &new_build;
        kill(machine);
        machine.image = 0;
      }
      for (std::uint32_t index = 0; index < shard_count; ++index) {
        if (machine.host && cluster_.shards[index].home == machine.host.get()) work(machine, index);
      }
    }
    for (Shard& shard : cluster_.shards) place(shard);
  }

  // --- After the faults

  template <class Condition>
  void await(std::string_view violation, const Condition& holds) {
    for (int count = 0; count < calm_ticks_max && is_sound(); ++count) {
      start_all();
      tick();
      start_all();
      if (holds()) return;
    }
    std::string state = fmt::format("{}; the last answer: {}", violation, last_answer_);
    for (const Host* host : cluster_.members) {
      state += fmt::format("; {} has revision {}: {}", host->links.self.name,
                           host->controller.keeper().head().number, host->controller.waits_for());
    }
    oracle_.require(false, state);
  }

  // Every command is answered, and all hosts have one revision.
  bool is_quiet() const {
    return std::ranges::all_of(machines_, [this](const Machine& machine) {
      const Keeper& own = machine.host->controller.keeper();
      return machine.unanswered == 0 && own.is_current() && own.head() == keeper().head();
    });
  }

  bool has_converged() const {
    const Host& first = *cluster_.members.front();
    return std::ranges::all_of(cluster_.members, [&](const Host* host) {
      const auto runs = [&](const Target& target) {
        const Plan& plan = host->plan_of(target.module);
        return plan == first.plan_of(target.module) &&
               (plan.new_file ? plan.new_file : plan.old_file) == target.file;
      };
      return host->controller.waits_for().empty() && host->phase() == HostPhase::serving &&
             host->wanted() == first.wanted() && std::ranges::all_of(keeper().newest().targets, runs);
    });
  }

  // Only an operator can help if a file is faulty or lost, or if a host's file has to wait for a canary.
  bool is_excused() const {
    const bool is_starting =
        std::ranges::any_of(cluster_.members, [](const Host* host) { return !host->wanted(); });
    const auto is_bad = [&](const std::optional<File>& file) {
      if (!file) return false;
      const Version version = version_of(file->sha256);
      const bool is_lost = cluster_.uploads && !cluster_.has_journal &&
                           std::ranges::none_of(machines_, [&](const Machine& machine) {
                             return machine.disk.copies.contains(file->sha256);
                           });
      return is_lost || version == Version::stuck || version == Version::unloadable ||
             version == Version::invalid;
    };
    return std::ranges::any_of(keeper().newest().targets, [&](const Target& target) {
      const Deployment current = cluster_.deployment(target.module);
      return is_bad(current.old_file) || is_bad(current.new_file) ||
             (is_starting && current.share % full_share != 0);
    });
  }

  // The operator applies a good application, and ends each replacement that is in its way.
  void repair() {
    const Sample good{Version::second, Version::audit_first, repaired_fee};
    int turn = 0;
    await("the operator finds no way out", [&] {
      if (!is_quiet()) return false;
      const Revision& newest = keeper().newest();
      const Document::Element* module = newest.document.find(Kind::module, bank);
      const bool is_good = module != nullptr && version_of(*module) == good.bank_file &&
                           module->keys.contains("config.fee") &&
                           module->keys.at("config.fee") == std::to_string(repaired_fee);
      if (is_good && has_converged()) return true;
      if (cluster_.now_ms % (20 * tick_ms) > tick_ms) return false;
      Machine& machine = any_machine();
      const auto busy = std::ranges::find_if(newest.targets, [&](const Target& target) {
        return cluster_.deployment(target.module).step == Step::switching;
      });
      if (++turn % 2 == 1 || busy == newest.targets.end()) {
        apply(machine, good, {all_consents()}, full_share);
      } else {
        command(
            machine,
            {turn % 4 == 0 ? Command::rollback : Command::share, busy->module, "", full_share, {{0b11111}}});
      }
      return false;
    });
  }

  // The operator starts a release and leaves. Despite the faults, a sound one must reach all entities, and
  // one that throws must be rolled back. The application must record either result.
  void release() {
    for (Machine& machine : machines_) machine.image = 0;
    const std::int64_t due_ms = cluster_.now_ms + 30 * tick_ms;
    await("the old version does not run", [&] { return cluster_.now_ms >= due_ms && has_converged(); });
    if (!is_sound()) return;
    const File old_file = target_of(keeper().newest(), bank)->file;
    const bool throws = draw(2) == 0;
    cluster_.has_traffic = draw(3) > 0;
    apply(any_machine(), {Version::second, Version::audit_first, throws ? throwing_fee : released_fee}, {},
          full_share, draw(4) > 0 ? three_steps : Promotion());
    await("the release does not begin", [&] { return cluster_.deployment(bank).step == Step::switching; });
    cluster_.has_faults = true;
    may_lose_disks_ = false;
    are_kills_blameless_ = true;
    for (int count = 0; count < release_fault_ticks && is_sound(); ++count) {
      inject_fault(any_machine());
      tick();
    }
    end_faults();
    cluster_.has_traffic = true;
    await(throws ? "a release that throws stays" : "a sound release is not promoted", [&] {
      if (!is_quiet() || !has_converged() || cluster_.deployment(bank).step != Step::steady) return false;
      const Target& target = *target_of(keeper().newest(), bank);
      return target.share == full_share && (target.file == old_file) == throws;
    });
  }

  void raise(Machine& machine) {
    ++machine.unanswered;
    auto done = [this, &machine](const Result<Applies::Outcome>& outcome) {
      --machine.unanswered;
      if (!outcome || !cluster_.has_journal) return;
      oracle_.require(cluster_.stored_revisions.back().cluster_version == new_version, "a raise is lost");
    };
    machine.host->controller.apply({.cluster_version = new_version}, std::move(done));
  }

  // Operators raise the version at any time, while hosts restart with either build. Those with the old one
  // start just after a command, to race with it.
  void upgrade() {
    cluster_.has_faults = true;
    int raised_at = 0;
    for (int count = 1; count < upgrade_ticks && is_sound(); ++count) {
      Machine& machine = any_machine();
      const bool goes_back = count == raised_at + 3 && draw(2) == 0;
      if (goes_back || (machine.build == &old_build && draw(8) == 0)) {
        kill(machine);
        machine.build = goes_back ? &old_build : &new_build;
        if (goes_back && cluster_.has_journal) machine.disk = {};
        start(machine);
      } else if (machine.host && draw(10) == 0) {
        raise(machine);
        raised_at = count;
      }
      inject_fault(any_machine());
      tick();
    }
    end_faults();
    await("a raise that has begun does not end", [&] {
      return is_quiet() && has_converged() &&
             keeper().newest().cluster_version == keeper().newest().required_version;
    });
    oracle_.outcome.raises += is_sound() && keeper().newest().cluster_version == new_version ? 1U : 0U;
  }

  // Hosts restart with a build that cannot run at the cluster's version, at first beside the old ones. Nobody
  // raises the version.
  void migrate() {
    cluster_.has_faults = true;
    for (int count = 1; count < upgrade_ticks && is_sound(); ++count) {
      if (Machine& machine = any_machine(); draw(12) == 0) install_later_build(machine);
      inject_fault(any_machine());
      tick();
    }
    for (Machine& machine : machines_) install_later_build(machine);
    end_faults();
    await("a migration does not end",
          [&] { return is_quiet() && has_converged() && keeper().newest().cluster_version == new_version; });
    oracle_.outcome.migrations += is_sound() ? 1U : 0U;
  }

  void install_later_build(Machine& machine) {
    if (std::exchange(machine.build, &later_build) != &later_build) kill(machine);
  }

  // All hosts stop, and lose as much as the application must survive.
  void restart() {
    if (!is_sound()) return;
    for (Machine& machine : machines_) machine.image = 0;
    await("a host does not save its revisions", [this] {
      return std::ranges::all_of(machines_, [this](const Machine& machine) {
        return head_of(machine.disk.revisions) == keeper().head();
      });
    });
    const Head last = keeper().head();
    for (Machine& machine : machines_) kill(machine);
    cluster_.events.clear();
    if (cluster_.has_journal && draw(4) > 0) {
      for (Machine& machine : machines_) machine.disk = {};
      if (draw(2) == 0) cluster_.table.clear();
    } else {
      cluster_.stored_revisions.clear();
      machines_[0].disk = {};
      machines_[1].disk.revisions.pop_back();
    }
    for (Machine& machine : machines_) machine.disk.crashed_under.reset();
    await("the application does not survive a restart",
          [&] { return is_quiet() && has_converged() && keeper().head() == last; });
  }

  Cluster cluster_;
  const bool skips_release_;
  Oracle oracle_{cluster_};
  std::array<Machine, 3> machines_{{{"a"}, {"b"}, {"c"}}};
  Sample sample_;  // the last one that was applied
  bool may_lose_disks_ = true;
  bool are_kills_blameless_ = false;  // otherwise repeated deaths of a host hold or fail a trial
  std::uint64_t last_uid_ = 0;
  std::uint64_t last_client_ = 0;
  std::string last_answer_;
};

}  // namespace

Outcome run_world(std::uint64_t seed, Bug bug) { return World(seed, bug).run(); }

}  // namespace shoal::sim::deployments
