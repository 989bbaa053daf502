#include "host/deployment/deployer.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <utility>

namespace shoal::deployment {

namespace {

// The coordinator polls for reports at an interval of one tenth of the deployment's age, within these bounds.
constexpr std::int64_t gather_interval_min_ms = 20;
constexpr std::int64_t gather_interval_max_ms = 1'000;
constexpr std::int64_t gather_interval_divisor = 10;
constexpr std::int64_t propose_retry_ms = 200;
constexpr std::int64_t save_retry_ms = 1'000;

std::string describe(const Deployment& deployment) {
  std::string text = fmt::format("module {}, deployment {}: ", deployment.module, deployment.number);
  if (deployment.is_empty()) {
    text += "it names no file";
  } else if (deployment.step == Deployment::Step::loading) {
    text += fmt::format("the members are loading {}", deployment.new_file->text());
  } else if (deployment.step == Deployment::Step::switching) {
    text += fmt::format("{} has a share of {} % beside {}", deployment.new_file->text(), deployment.share,
                        deployment.old_file->text());
  } else {
    text +=
        deployment.old_file ? fmt::format("{} is running", deployment.old_file->text()) : "it is unloaded";
  }
  return deployment.note.empty() ? text : text + "; " + deployment.note;
}

// Returns the warning that is logged once if the configured file differs from the deployment.
std::string describe_difference(const Deployment& deployment, const Report& report) {
  if (deployment.is_empty() || !report.configured || deployment.step == Deployment::Step::loading) return "";
  if (report.configured == deployment.old_file || report.configured == deployment.new_file) return "";
  const std::string file =
      fmt::format("module {}: the configured file {}", deployment.module, report.configured->text());
  if (report.role != Report::Role::follower) {
    return fmt::format("{} runs instead of the deployment, {}", file,
                       report.allows_loading ? "which does not include that file"
                                             : "because node.module_directories is empty");
  }
  return fmt::format(
      "{} is not running, because the deployment takes precedence: run it with `shoal module load`, or drop "
      "the deployment with `shoal module forget {}`",
      file, deployment.module);
}

}  // namespace

Deployer::Deployer(Options options) : options_(std::move(options)) {
  if (!options_.runtime->allows_loading()) return;
  bool has_crash = false;
  for (Deployment& stored : options_.store->deployments()) {
    Module& module = module_of(stored.module);
    for (const Crash& crash : options_.store->crashes()) {
      const Remedy remedy = remedy_for(crash, stored, options_.trial_ms);
      if (remedy == Remedy::none) continue;
      module.crash = crash;
      module.remedy = remedy;
      has_crash = true;
    }
    if (!stored.is_empty()) module.follower.invite();
    accept(module, std::move(stored));
    module.is_saved = true;
  }
  if (!has_crash) options_.store->clear_crashes();
}

Deployer::Module& Deployer::module_of(const std::string& id) {
  return modules_.try_emplace(id, id, options_).first->second;
}

void Deployer::accept(Module& module, Deployment deployment) const {
  if (deployment == module.deployment) return;
  module.deployment = std::move(deployment);
  module.is_saved = false;
  module.changed_ms = module.call_due_ms = module.save_due_ms = now_.steady_ms;
  options_.inform(describe(module.deployment));
}

// The deployment with the highest number wins. If the numbers are equal, the table wins over the local store.
void Deployer::read_table() {
  std::optional<std::vector<Entry>> table = options_.peers->table();
  if (!table) return;
  for (auto& [id, module] : modules_) {
    if (std::ranges::count(*table, id, &Entry::module) == 0) module.entry = {};
  }
  for (Entry& entry : *table) {
    Module& module = module_of(entry.module);
    if (entry.number == module.entry.number && entry.bytes == module.entry.bytes) continue;
    module.entry = std::move(entry);
    auto read = decode_deployment(module.entry.bytes);
    if (read && (read.value().module != module.entry.module || read.value().number != module.entry.number))
      read = error(
          ErrorCode::invalid_argument,
          "the deployment's module or version number does not match its entry in the coordinator's table");
    module.unreadable = read ? "" : read.error().message;
    if (!read || read.value().number < module.deployment.number) continue;
    if (!has_table_ && !read.value().is_empty()) module.follower.invite();
    accept(module, std::move(read).value());
  }
  has_table_ = true;
}

void Deployer::poll(Now now) {
  if (now_.steady_ms == 0) {
    for (auto& [id, module] : modules_) module.changed_ms = now.steady_ms;
  }
  now_ = now;
  read_table();
  for (auto& [id, module] : modules_) {
    if (module.crash) remedy_crash(module);
    if (!module.crash) follow(module);
    if (!has_table_ || module.is_calling || now.steady_ms < module.call_due_ms) continue;
    if (module.deployment.number > module.entry.number) {
      propose(module, module.deployment);
    } else if (options_.peers->is_coordinator() && !module.crash && is_committed(id)) {
      coordinate(module);
    }
  }
}

void Deployer::remedy_crash(Module& module) {
  if (!is_committed(module.deployment.module)) return;
  if (const Next next = after_crash(module.deployment, *module.crash, module.remedy, options_.member)) {
    if (!module.is_calling && now_.steady_ms >= module.call_due_ms) propose(module, *next);
    return;
  }
  module.crash.reset();
  if (std::ranges::none_of(modules_, [](const auto& each) { return each.second.crash.has_value(); }))
    options_.store->clear_crashes();
}

// Only the crashed host knows whether it was already rolling back, so a file is never abandoned here.
Deployer::Rollback Deployer::roll_back_after(const Crash& crash, const std::string& member) {
  if (!has_table_) return Rollback::pending;
  const File file{crash.sha256, ""};
  for (auto& [id, module] : modules_) {
    const Deployment& current = module.deployment;
    const bool is_own = module.report.role == Report::Role::own_file && module.report.running == file;
    if (is_own || !current.knows(crash.sha256)) continue;
    if (module.crash || !is_committed(id)) return Rollback::pending;
    if (current.old_file != file && current.new_file != file) return Rollback::done;
    if (remedy_for(crash, current, options_.trial_ms) == Remedy::none) {
      const bool is_under_way =
          current.crashed_ms == crash.unix_ms && current.step != Deployment::Step::steady;
      return is_under_way ? Rollback::pending : Rollback::none;
    }
    const Next next = after_crash(current, crash, Remedy::roll_back, member);
    if (next && !module.is_calling && now_.steady_ms >= module.call_due_ms) propose(module, *next);
    return Rollback::pending;
  }
  return Rollback::none;
}

// The deployment is saved before it is applied, because a crash is attributed to the stored deployment.
void Deployer::follow(Module& module) const {
  save(module);
  if (!module.follower.is_configured() && options_.runtime->is_starting()) return;
  const auto source = has_table_ ? Follower::Source::table : Follower::Source::disk;
  module.follower.follow(module.deployment, source, now_.steady_ms);
  module.report = module.follower.report();
  std::string issue = module.report.failures.empty() ? "" : module.follower.health_issue();
  if (issue.empty()) issue = describe_difference(module.deployment, module.report);
  if (issue.empty() || issue == module.logged_issue) return;
  options_.warn(issue);
  module.logged_issue = std::move(issue);
}

void Deployer::save(Module& module) const {
  if (module.is_saved || now_.steady_ms < module.save_due_ms || !options_.runtime->allows_loading()) return;
  const Result<void> saved = options_.store->save(module.deployment);
  module.is_saved = saved.has_value();
  module.save_due_ms = now_.steady_ms + save_retry_ms;
  if (!saved && module.unsaved.empty()) options_.warn(saved.error().message);
  module.unsaved = saved ? "" : saved.error().message;
}

void Deployer::coordinate(Module& module) {
  const Deployment& current = module.deployment;
  const bool is_canary = current.step == Deployment::Step::switching && current.share % full_share != 0;
  if (current.step == Deployment::Step::steady || is_canary) return;
  module.is_calling = true;
  options_.peers->gather(current.module, [this, &module](const std::vector<MemberReport>& reports) {
    module.is_calling = false;
    const std::int64_t age_ms = now_.steady_ms - module.changed_ms;
    module.call_due_ms = now_.steady_ms + std::clamp(age_ms / gather_interval_divisor, gather_interval_min_ms,
                                                     gather_interval_max_ms);
    if (const Next next = after_reports(module.deployment, decode_answers(reports), {age_ms, now_.unix_ms}))
      propose(module, *next);
  });
}

// The outcome of the proposal is read from the table later. A deployment from the local store replaces any
// older entry.
void Deployer::propose(Module& module, const Deployment& next) {
  module.is_calling = true;
  module.call_due_ms = now_.steady_ms + propose_retry_ms;
  const std::uint64_t expected =
      next.number == module.deployment.number ? module.entry.number : module.deployment.number;
  options_.peers->propose(to_entry(next), expected, [this, &module](const Result<void>& proposed) {
    module.is_calling = false;
    if (proposed || proposed.error().code != ErrorCode::failed) return;
    if (module.unsaved.empty()) options_.warn(proposed.error().message);
    module.unsaved = proposed.error().message;
  });
}

Deployment Deployer::deployment(const std::string& module) const {
  const auto found = modules_.find(module);
  return found == modules_.end() ? Deployment{module} : found->second.deployment;
}

std::vector<Deployment> Deployer::deployments() const {
  std::vector<Deployment> all;
  for (const auto& [id, module] : modules_) {
    if (module.deployment.number > 0) all.push_back(module.deployment);
  }
  return all;
}

bool Deployer::is_committed(const std::string& module) const {
  const auto found = modules_.find(module);
  return has_table_ &&
         (found == modules_.end() || found->second.deployment.number == found->second.entry.number);
}

Report Deployer::report(const std::string& module) const {
  const auto found = modules_.find(module);
  return found == modules_.end() ? Report{} : found->second.report;
}

std::map<std::string, Report> Deployer::reports() const {
  std::map<std::string, Report> all;
  for (const auto& [id, module] : modules_) all.emplace(id, module.report);
  return all;
}

std::vector<std::string> Deployer::health_issues() const {
  std::vector<std::string> issues;
  for (const auto& [id, module] : modules_) {
    if (module.crash)
      issues.push_back(fmt::format("module {} crashed this host and is being rolled back", id));
    if (!module.unreadable.empty()) {
      issues.push_back(fmt::format(
          "the deployment of module {} cannot be decoded ({}): run the same version of Shoal on all members",
          id, module.unreadable));
    }
    if (!module.unsaved.empty()) issues.push_back(module.unsaved);
    if (std::string issue = module.follower.health_issue(); !issue.empty())
      issues.push_back(std::move(issue));
  }
  return issues;
}

bool Deployer::is_loading_first_file() const {
  return std::ranges::any_of(modules_,
                             [](const auto& each) { return each.second.follower.is_loading_first_file(); });
}

std::optional<std::set<std::string>> Deployer::needed_copies() const {
  if (!has_table_) return std::nullopt;
  std::set<std::string> needed;
  for (const Deployment& stored : options_.store->deployments()) {
    for (const File& file : stored.files()) needed.insert(file.sha256);
  }
  for (const auto& [id, module] : modules_) {
    for (const File& file : module.deployment.files()) needed.insert(file.sha256);
    for (const File& file : module.follower.files()) needed.insert(file.sha256);
  }
  return needed;
}

}  // namespace shoal::deployment
