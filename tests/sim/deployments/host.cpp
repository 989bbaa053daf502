#include "tests/sim/deployments/host.hpp"

#include <algorithm>
#include <utility>

#include "host/application/elements.hpp"
#include "shoal/base/assert.hpp"
#include "tests/sim/deployments/oracle.hpp"

namespace shoal::sim::deployments {

namespace {

void ignore_line(const std::string&) {}

Signature signature_for(Version version) {
  Signature::Type type;
  if (version == Version::one_way) type.state_version = type.state_version_min = 2;
  Signature signature;
  for (const std::string& name : types_of(identity_of(version).id)) signature.types[name] = type;
  return signature;
}

}  // namespace

Host::Host(Member member, Cluster& cluster, Disk& own_disk, const std::size_t& image,
           const cluster::Build& build)
    : cluster_(cluster),
      image_(image),
      disk(own_disk),
      links(std::move(member), cluster, disk),
      deployer({links.self.name, trial_ms, this, &links, this, ignore_line, ignore_line}),
      controller({links.self.name,
                  {&links,
                   this,
                   cluster.has_journal ? &links : nullptr,
                   disk.revisions,
                   [this](const History& history) { return save_revisions(history); },
                   ignore_line,
                   {},
                   {},
                   cluster.bug == Bug::skipped_migration && build == later_build ? new_build : build,
                   [this](cluster::Version version) { active_version = std::max(active_version, version); }},
                  &deployer,
                  ignore_line}),
      version_min(build.version_min) {
  links.later([this] { knows_journal_ = true; });
}

void Host::poll() {
  if (has_joined_ && links.self.is_reachable && cluster_.random.below(2) == 0) links.receive_table();
  controller.poll({cluster_.now_ms * (cluster_.bug == Bug::fast_clock ? 2 : 1), cluster_.unix_ms()});
  std::erase_if(crash_notices, [this](const Crash& crash) {
    return deployer.roll_back_after(crash, "another") != Deployer::Rollback::pending;
  });
  if (phase() < HostPhase::serving) advance_lifecycle();
  open_types();
}

void Host::advance_lifecycle() {
  const bool has_tried_types = std::ranges::all_of(
      plans_, [this](const auto& plan) { return !plan.second.old_file || is_open(plan.first); });
  const HostStep step = lifecycle_.advance(
      {.knows_journal =
           knows_journal_ && (controller.keeper().is_admitted() || cluster_.bug == Bug::blind_join),
       .has_joined = has_joined_,
       .has_application = controller.is_running(),
       .knows_crashes = knows_crashes() || cluster_.bug == Bug::early_replay,
       .is_loading_modules = deployer.is_loading_first_file(),
       .has_tried_types = has_tried_types || cluster_.bug == Bug::early_ready,
       .is_up = links.self.is_up},
      cluster_.now_ms);
  cluster_.oracle->require(!step.actions.joins || !is_excluded_, "a build that is too old joins");
  if (step.actions.joins) links.later([this] { join(); });
  opens_types_ = opens_types_ || step.actions.opens_types;
  if (step.actions.releases_workers) cluster_.oracle->on_serving(*this);
}

// A call that is lost fails after its timeout, so each call ends, however late.
void Host::join() {
  has_joined_ = true;
  links.later([this] { links.self.is_up = true; });
  unanswered_members_ = 0;
  for (const Member& member : links.members()) {
    ++*unanswered_members_;
    links.call(member, request_of(Call::status), call_timeout_ms,
               [this](const Result<std::string>&) { --*unanswered_members_; });
  }
}

void Host::open_types() {
  for (const auto& [module, plan] : plans_) {
    if (!opens_types_ || !plan.old_file || is_open(module) || !opening_modules_.insert(module).second)
      continue;
    links.later([this, id = module] {
      opening_modules_.erase(id);
      if (plan_of(id).old_file) open_modules_.insert(id);
    });
  }
}

TypeState Host::state_of_account() const {
  const bool is_spoiled = cluster_.bug == Bug::early_not_found;
  return state_of({.is_open = is_open(bank),
                   .is_provided = plan_of(bank).old_file.has_value(),
                   .is_declared = wanted_ && wanted_->document.find(Kind::type, "account"),
                   .is_any_module_loading = deployer.is_loading_first_file(),
                   .has_any_module_failed = !deployer.health_issues().empty()},
                  is_spoiled ? HostPhase::serving : phase());
}

void Host::collect_copies() {
  if (const auto needed = controller.needed_copies())
    std::erase_if(disk.copies, [&](const std::string& sha256) { return !needed->contains(sha256); });
}

const Plan& Host::plan_of(const std::string& module) const {
  static const Plan none;
  const auto found = plans_.find(module);
  return found == plans_.end() ? none : found->second;
}

bool Host::may_open_shards() const {
  return is_open(bank) && plan_of(bank).number >= links.entry_number(bank);
}

bool Host::is_stuck(std::uint32_t shard) const {
  const Plan& plan = plan_of(bank);
  return shard == 0 && plan.new_file && version_of(plan.new_file->sha256) == Version::stuck &&
         plan.share > 0 && !plan.resets_stuck;
}

bool Host::crashes_in(const File& file) const {
  return std::ranges::find(generations_, file, &Generation::file)->crashes;
}

void Host::run_turns(const File& file) {
  Generation& generation = *std::ranges::find(generations_, file, &Generation::file);
  const bool is_old = plan_of(bank).new_file && file == plan_of(bank).old_file;
  const bool is_flaky = generation.fee == repaired_fee || generation.fee == released_fee;
  for (int turn = 0; turn < 10; ++turn) {
    cluster_.oracle->on_turn(file, generation.fee);
    ++generation.rate.turns;
    ++(is_old ? evidence_.old_turns : evidence_.turns);
    if (is_flaky ? cluster_.random.below(50) > 0 : generation.fee != throwing_fee || turn > 0) continue;
    if (!is_old && cluster_.bug != Bug::hidden_regressions) ++evidence_.regressions;
    if (cluster_.bug == Bug::hidden_baseline) continue;
    ++generation.rate.failures;
    if (is_old) ++evidence_.old_failures;
  }
}

// --- Environment

void Host::read_own_file(std::function<void(OwnFile)> done) {
  OwnFile file = own_file_of(cluster_.images.at(image_), cluster_.uploads);
  const std::optional<AcceptedFile>& accepted = controller.keeper().newest().file;
  if (cluster_.bug == Bug::stale_file_wins && accepted && !file.document.elements.empty() &&
      file.version < accepted->version)
    file.version = accepted->version + 1;
  for (const Document::Element& module : file.document.elements) {
    if (module.keys.contains("sha256")) disk.copies.insert(sha256_of(version_of(module)));
  }
  links.later([file, done = std::move(done)] { done(file); });
}

void Host::identify(const Document::Element& module, std::function<void(Result<Identity>)> done) {
  const Identity identity = identity_of(version_of(module));
  obtain_file(identity.sha256, [identity, done = std::move(done)](const Result<void>& obtained) {
    done(obtained ? Result<Identity>(identity) : obtained.error());
  });
}

// No sample is durable by default.
void Host::discover(const Document&, const std::set<std::string>& modules,
                    std::function<void(application::Discovery)> done) {
  application::Discovery discovery;
  for (const std::string& module : modules) discovery[module];
  links.later([discovery, done = std::move(done)] { done(discovery); });
}

void Host::obtain_file(const std::string& sha256, Done done) {
  if (!cluster_.uploads || disk.copies.contains(sha256))
    return links.later([done = std::move(done)] { done(success()); });
  links.fetch(sha256, [this, sha256, done = std::move(done)](const Result<std::vector<std::byte>>& fetched) {
    if (!fetched) return done(fetched.error());
    disk.copies.insert(sha256);
    done(success());
  });
}

Verdict Host::verdict_on(const Revision& revision) const {
  Verdict verdict;
  for (const Target& target : revision.targets) {
    if (target.since != revision.number) continue;
    const Version version = version_of(target.file.sha256);
    if (version == Version::invalid) verdict.problems.emplace_back("init failed");
    const bool is_allowed = target.is_rollback || target.allowed.has(Loss::one_way);
    if (version == Version::one_way && target.replaces && is_loaded(*target.replaces) && !is_allowed)
      verdict.losses.push_back({target.module, "one-way", "there is no way back"});
    for (const std::string& type : types_of(target.module)) {
      const auto* table = controller.keeper().newest().document.find(Kind::type, type);
      if (target.replaces && table != nullptr && is_durable(*table) &&
          revision.document.find(Kind::type, type) == nullptr)
        verdict.problems.emplace_back("a type would start empty");
    }
  }
  return verdict;
}

void Host::check(Candidate candidate, std::function<void(Result<Verdict>)> done) {
  if (candidate.is_cold) return links.later([done = std::move(done)] { done(Verdict{}); });
  const Revision& revision = candidate.revision;
  const auto lacking = std::ranges::find_if(revision.targets, [&](const Target& target) {
    return target.since == revision.number && cluster_.uploads && !disk.copies.contains(target.file.sha256);
  });
  if (lacking == revision.targets.end())
    return links.later([verdict = verdict_on(revision), done = std::move(done)] { done(verdict); });
  obtain_file(lacking->file.sha256, [this, candidate, done = std::move(done)](const Result<void>& obtained) {
    if (obtained) return check(candidate, done);
    const Error& why = obtained.error();
    done(why.code == ErrorCode::unavailable ? Result<Verdict>(why) : Verdict{{why.message}});
  });
}

void Host::run(const Wanted& wanted) {
  const Revision& newest = controller.keeper().newest();
  const bool is_spoiled = cluster_.bug == Bug::early_source;
  const Wanted next = is_spoiled ? Wanted{newest.document, newest.number, newest.definitions} : wanted;
  cluster_.oracle->on_run(*this, next);
  wanted_ = next;
}

RunningTypes Host::running_types() const {
  RunningTypes types;
  for (const auto& [module, plan] : plans_) {
    if (!plan.old_file) continue;
    for (const std::string& type : types_of(module)) types[type] = {module, shard_count, "murmur2"};
  }
  return types;
}

// --- Runtime

bool Host::lacks_copy(const std::string& module, const File& file) const {
  return cluster_.uploads && !disk.copies.contains(file.sha256) &&
         revision_of(controller.keeper().history(), module, file) != nullptr;
}

void Host::load(const std::string& module, const File& file, Done done) {
  SHOAL_ASSERT(!lacks_copy(module, file) && !is_loaded(file));
  const Revision* revision = revision_of(controller.keeper().history(), module, file);
  const Version version = version_of(file.sha256);
  if (revision == nullptr || version == Version::invalid ||
      (version == Version::unloadable && links.self.name == "b"))
    return links.later([done = std::move(done)] { done(error(ErrorCode::failed, "it does not load")); });
  const auto& keys = revision->document.find(Kind::module, module)->keys;
  const int fee = keys.contains("config.fee") ? std::stoi(keys.at("config.fee")) : 0;
  const Generation generation{file,
                              version == Version::crashing || fee == crashing_fee,
                              fee,
                              {0, cluster_.bug == Bug::invented_traffic ? 100U : 0U},
                              cluster_.now_ms + (file.revision % 2 == 0 ? 0 : 1'000)};
  links.later([this, generation, done = std::move(done)] {
    generations_.push_back(generation);
    done(success());
  });
}

bool Host::is_loaded(const File& file) const {
  return std::ranges::count(generations_, file, &Generation::file) > 0;
}

Signature Host::signature_of(const File& file) const {
  SHOAL_ASSERT(is_loaded(file));
  return signature_for(version_of(file.sha256));
}

void Host::run(const Plan& plan) {
  for (const auto& file : {plan.old_file, plan.new_file, plan.fallback_file})
    SHOAL_ASSERT(!file || is_loaded(*file));
  cluster_.oracle->on_plan(*this, plan);
  const Plan before = std::exchange(plans_[plan.module], plan);
  const auto newest = [](const Plan& one) { return one.new_file ? one.new_file : one.old_file; };
  if (plan.module == bank && newest(plan) != newest(before)) evidence_ = {};
  std::erase_if(generations_, [&](const Generation& one) {
    return identity_of(version_of(one.file.sha256)).id == plan.module && one.file != plan.old_file &&
           one.file != plan.new_file && one.file != plan.fallback_file;
  });
  if (!plan.old_file) open_modules_.erase(plan.module);
  const bool continues = plan.old_file == before.old_file || plan.old_file == before.new_file;
  for (Shard& shard : cluster_.shards) {
    if (shard.home != this || plan.module != bank) continue;
    shard.is_finished = false;
    shard.is_open = shard.is_open && continues;
    if (!plan.old_file) shard.move_to(nullptr);
  }
}

// The types other than `account` have no entities, so they switch at once.
Progress Host::progress(const std::string& module) const {
  const Plan& plan = plans_.at(module);
  Progress progress{true};
  for (const auto& file : {plan.old_file, plan.new_file}) {
    if (!file) continue;
    const FailureRate rate = std::ranges::find(generations_, *file, &Generation::file)->rate;
    progress.generations.push_back({file->version, file->sha256, 0, rate.turns, rate.failures});
  }
  if (!plan.old_file) return progress;
  if (plan.new_file &&
      cluster_.now_ms < std::ranges::find(generations_, *plan.new_file, &Generation::file)->ready_ms)
    progress.new_not_ready = "it has no model yet";
  for (const std::string& name : types_of(module))
    progress.types.push_back({name, true, plan.new_file.has_value(), false, 1, 0, {0}});
  if (module != bank) return progress;
  progress.evidence = evidence_;
  TypeProgress& account = progress.types.front();
  account = {"account", true, plan.new_file.has_value(), cluster_.has_journal, shard_count};
  for (std::uint32_t index = 0; index < shard_count; ++index) {
    const Shard& shard = cluster_.shards[index];
    const bool is_here = shard.home == this && shard.is_open;
    if (cluster_.bug == Bug::early_end || (is_here && (shard.is_finished || !plan.new_file))) {
      account.finished_shards.push_back(index);
    } else if (is_here && plan.is_switching) {
      is_stuck(index) ? ++progress.stuck_count : ++account.switching_shards;
    }
  }
  return progress;
}

// --- The disk

std::vector<Deployment> Host::deployments() const {
  std::vector<Deployment> all;
  for (const auto& [module, deployment] : disk.deployments) all.push_back(deployment);
  return all;
}

Result<void> Host::save(const Deployment& deployment) {
  SHOAL_ASSERT(disk.deployments[deployment.module].number <= deployment.number);
  disk.deployments[deployment.module] = deployment;
  return success();
}

Result<void> Host::save_revisions(const History& history) {
  if (cluster_.is_unlucky(30)) return error(ErrorCode::failed, "the disk is full");
  disk.revisions = history;
  if (!cluster_.has_journal && !history.empty()) cluster_.oracle->on_commit(history.back());
  return success();
}

std::vector<Crash> Host::crashes() const {
  return cluster_.bug == Bug::forgotten_crash ? std::vector<Crash>() : disk.crashes;
}

}  // namespace shoal::sim::deployments
