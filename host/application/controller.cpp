#include "host/application/controller.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/application/edits.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"

namespace shoal::application {

namespace {

using deployment::Deployment;
using management::ApplicationOverview;

constexpr std::int64_t record_retry_ms = 1'000;

Error not_synced() {
  return error(ErrorCode::unavailable,
               "this host has not received the cluster's application yet: see /healthz");
}

bool has_unrecorded_step(const Deployment& current, const deployment::Target& target) {
  return !target.promotion.steps.empty() && current.share > target.share;
}

// Requires: the members have converged on the revision.
std::string converged_phase(const Revision& revision, const deployment::Deployer& deployer) {
  std::string phase = "converged";
  for (const deployment::Target& target : revision.targets) {
    const Deployment current = deployer.deployment(target.module);
    if (current.destination() != target.file && target.replaces) return "converging";
    if (current.is_canary() && current.failed_ms != 0) return "halted";
    if (current.next_share() || has_unrecorded_step(current, target)) phase = "promoting";
    if (current.is_canary() && phase == "converged") phase = "canary";
  }
  return phase;
}

management::RevisionInfo info_of(const History& history, History::const_iterator revision) {
  return {revision->number,
          revision->unix_ms,
          revision->author,
          revision->note,
          revision->consents,
          changes_between(revision == history.begin() ? Revision() : revision[-1], *revision)};
}

}  // namespace

Controller::Controller(Options options) : options_(std::move(options)) {}

void Controller::poll(deployment::Now now) {
  now_ms_ = now.steady_ms;
  keeper_.poll(now.steady_ms);
  give_targets();
  deployer_.read_table(now);
  if (deployer_.is_current()) keep_leaving_modules();
  file_.poll(now.steady_ms);
  if (deployer_.is_current() && file_.is_settled()) converge();
  deployer_.poll();
  if (deployer_.is_current() && file_.is_settled()) converge();  // a module's first file brings its types
  if (deployer_.is_current() && peers_.is_coordinator()) record_deployments();
  raise_.poll(now.steady_ms);
  applies_.poll(now);
  commands_.poll(now.steady_ms);
  if (applied_ == keeper_.head().number || !waits_for().empty()) return;
  applied_ = keeper_.head().number;
  options_.inform(fmt::format("this host runs revision {} of the application", applied_));
}

// Without targets, no module is loaded and no shard opens.
void Controller::give_targets() {
  if (!keeper_.has_synced() || keeper_.needs_migration() || targets_head_ == keeper_.head()) return;
  targets_head_ = keeper_.head();
  is_wanted_current_ = false;
  const Revision& newest = keeper_.newest();
  leaving_.reset();
  deployer_.set_targets(targets_with({}));
  if (newest.number > 0)
    options_.inform(
        fmt::format("revision {} of the application, by {}: {}", newest.number, newest.author, newest.note));
}

deployment::Deployer::Targets Controller::targets_with(const std::vector<deployment::Target>& leaving) const {
  deployment::Deployer::Targets targets{keeper_.head().announcement(), keeper_.newest().targets, {}};
  targets.targets.insert(targets.targets.end(), leaving.begin(), leaving.end());
  for (const Revision& revision : keeper_.history()) {
    for (const deployment::Target& target : revision.targets) targets.known_files.insert(target.file.sha256);
  }
  return targets;
}

// A module that this host has dropped returns only with another revision.
void Controller::keep_leaving_modules() {
  if (leaving_ && leaving_->empty()) return;
  Basis basis{keeper_.history(), deployer_.deployments()};
  for (const auto& [type, module] : deployer_.providers()) basis.types[type] = {module};
  std::vector<deployment::Target> leaving = leaving_targets(basis);
  if (leaving_)
    std::erase_if(leaving, [&](const auto& one) { return std::ranges::count(*leaving_, one) == 0; });
  if (std::exchange(leaving_, leaving) != leaving) deployer_.set_targets(targets_with(leaving));
}

void Controller::converge() {
  std::vector<Deployment> deployments = deployer_.deployments();
  std::map<std::string, std::string> providers = deployer_.providers();
  if (std::exchange(is_wanted_current_, true) && deployments == converged_on_ && providers == providers_)
    return;
  converged_on_ = std::move(deployments);
  providers_ = std::move(providers);
  Basis basis{keeper_.history(), converged_on_};
  for (const auto& [type, module] : providers_) basis.types[type] = {module};
  Wanted wanted = wanted_of(basis);
  if (wanted == wanted_) return;
  wanted_ = std::move(wanted);
  environment_.run(*wanted_);
  deployer_.begin_following();
}

void Controller::record_deployments() {
  if (!record_due_ms_ || now_ms_ < *record_due_ms_) return;
  for (const deployment::Target& target : keeper_.newest().targets) {
    const Deployment current = deployer_.deployment(target.module);
    if (!deployer_.is_committed(target.module) || !deployment::has_taken_up(current, &target)) continue;
    const bool has_rolled_back = current.destination() != target.file;
    if (!has_rolled_back && !has_unrecorded_step(current, target)) continue;
    record_due_ms_.reset();
    return applies_.add(
        (has_rolled_back ? automatic_rollback : automatic_step)(current, keeper_.head().number),
        [this](const Result<Applies::Outcome>& outcome) {
          const bool is_recorded = outcome && outcome.value().plan.committed;
          record_due_ms_ = is_recorded ? now_ms_ : now_ms_ + record_retry_ms;
        });
  }
}

std::string Controller::waits_for() const {
  if (keeper_.is_current() && keeper_.needs_migration()) {
    return fmt::format("cluster version {} is being migrated to version {}{}{}",
                       keeper_.newest().cluster_version, keeper_.build().version_min,
                       raise_.setback().empty() ? "" : ": ", raise_.setback());
  }
  if (!keeper_.is_current() || !deployer_.is_current())
    return keeper_.setback().empty() ? "the newest revision is being fetched" : keeper_.setback();
  if (!wanted_ || !is_wanted_current_)
    return file_.setback() ? file_.setback()->message
                           : "the host's file is being compared with the cluster's";
  if (const std::vector<Error> issues = deployer_.health_issues(); !issues.empty())
    return issues.front().message;
  for (const auto& [module, report] : deployer_.reports()) {
    const Deployment current = deployer_.deployment(module);
    const deployment::Target* target = deployer_.target(module);
    const Deployment followed = deployment::in_effect(current, target);
    const bool is_on_course = deployment::has_taken_up(followed, target) &&
                              (target == nullptr || followed.destination() == target->file);
    if (!is_on_course || followed.step == Deployment::Step::loading || report.is_loading)
      return fmt::format("module {} is being loaded", module);
    if (report.progress.stuck_count > 0 && !followed.is_canary())
      return fmt::format("entities of module {0} are stuck: see `shoal module show {0}`", module);
    if ((followed.step == Deployment::Step::switching && !followed.is_canary()) ||
        !report.progress.is_applied)
      return fmt::format("the entities of module {} are switching", module);
  }
  return environment_.waits_for();
}

std::optional<Error> Controller::refusal() const {
  if (keeper_.refusal()) return keeper_.refusal();
  if (raise_.refusal()) return raise_.refusal();
  if (!keeper_.has_synced() && !keeper_.damage().empty())
    return error(ErrorCode::bad_config, keeper_.damage());
  return file_.refusal();
}

void Controller::reload(HostFile::Done done) {
  file_.reload(std::move(done));
  deployer_.retry();
}

std::optional<std::set<std::string>> Controller::needed_copies() const {
  if (!wanted_ || !deployer_.is_current() || !applies_.is_idle()) return std::nullopt;
  std::set<std::string> needed = deployer_.needed_copies();
  for (const auto& hashes : {needed_files(keeper_.history()), file_.module_files()})
    needed.insert(hashes.begin(), hashes.end());
  return needed;
}

MemberStatus Controller::status() const {
  MemberStatus status{
      keeper_.head(),      wanted_ && wanted_->revision > 0, applied_, waits_for(), file_.digest(),
      file_.text_digest(), environment_.running_types()};
  for (const auto& [module, report] : deployer_.reports()) {
    if (!report.files.empty()) status.running_modules.push_back(module);
    if (!report.failures.empty()) status.failed_modules.push_back(module);
  }
  status.build = keeper_.build();
  status.doubts = deployer_.doubts();
  return status;
}

void Controller::serve(const std::string& request, deployment::Answered done) {
  if (request.empty()) return done(error(ErrorCode::invalid_argument, "a member sent an empty call"));
  const std::string_view body = std::string_view(request).substr(1);
  switch (static_cast<Call>(request.front())) {
    case Call::status:
      return done(encode(status()));
    case Call::history:
      return done(keeper_.serve_history(body));
    case Call::commit:
      return keeper_.serve_commit(body, std::move(done));
    case Call::check:
      return serve_check(body, std::move(done));
  }
  done(error(ErrorCode::invalid_argument, "a member sent an unknown call"));
}

void Controller::serve_check(std::string_view body, deployment::Answered done) const {
  Result<Candidate> candidate = decode_candidate(body);
  if (!candidate) return done(candidate.error());
  if (!keeper_.is_current() || keeper_.head().number + 1 != candidate.value().revision.number)
    return done(error(ErrorCode::unavailable, "it has revision {}", keeper_.head().number));
  environment_.check(std::move(candidate).value(), [done = std::move(done)](const Result<Verdict>& verdict) {
    done(verdict ? Result<std::string>(encode(verdict.value())) : verdict.error());
  });
}

Result<management::ApplicationHistory> Controller::history() const {
  if (!keeper_.has_synced()) return not_synced();
  const History& history = keeper_.history();
  management::ApplicationHistory shown;
  for (auto revision = history.end(); revision != history.begin();)
    shown.revisions.push_back(info_of(history, --revision));
  return shown;
}

void Controller::show(const management::ApplicationQuery& query,
                      management::Callback<ApplicationOverview> done) {
  if (!keeper_.has_synced()) return done(not_synced());
  gather_statuses(peers_, [this, query, done = std::move(done)](const Statuses& statuses) {
    done(overview(query, statuses));
  });
}

Result<ApplicationOverview> Controller::overview(const management::ApplicationQuery& query,
                                                 const Statuses& statuses) const {
  const History& history = keeper_.history();
  const Revision& newest = keeper_.newest();
  ApplicationOverview overview{"none", newest.number};
  bool has_converged = true;
  for (const auto& [member, status] : statuses) {
    const std::string waits_for = status                ? status->waits_for
                                  : member.is_reachable ? "it does not answer"
                                                        : "";
    overview.members.push_back({member.name, member.is_reachable, status ? status->applied : 0, waits_for,
                                status ? status->build.release : ""});
    if (member.is_reachable && member.is_up)
      has_converged = has_converged && status && status->applied == newest.number && waits_for.empty();
  }
  if (history.empty() && !query.revision) return overview;
  const auto shown = std::ranges::find(history, query.revision.value_or(newest.number), &Revision::number);
  if (shown == history.end())
    return error(ErrorCode::not_found, "revision {} is not stored: see `shoal app history`", *query.revision);
  overview.phase = has_converged ? converged_phase(newest, deployer_) : "converging";
  overview.cluster_version = newest.cluster_version;
  overview.revision = info_of(history, shown);
  overview.document = config::to_toml(config::without_defaults(shown->document, shown->cluster_version));
  if (newest.file) overview.drift = differences(newest.file->document, shown->document);
  return overview;
}

}  // namespace shoal::application
