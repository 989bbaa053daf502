#include "host/deployment/follower.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <limits>
#include <utility>

namespace shoal::deployment {

namespace {

constexpr std::int64_t fetch_retry_ms = 1'000;
constexpr std::int64_t load_retry_ms = 5'000;
constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

}  // namespace

void Follower::configure(std::optional<File> file) {
  own_ = configured_ = std::move(file);
  is_following_ = false;
  has_new_generation_ = true;
}

// A host that follows the table's deployment keeps following it, even if the host's own file is later evicted
// from the deployment's known hashes.
void Follower::choose_role(Source source) {
  if (!has_followed_table_) is_following_ = false;
  if (deployment_.is_empty()) {
    if (is_following_ && plan_.old_file) own_ = plan_.old_file;
    if (is_following_) is_invited_ = false;
    is_following_ = false;
  } else if (!is_following_ && runtime_.allows_loading()) {
    is_following_ = own_ ? deployment_.knows(own_->sha256) : is_invited_ || deployment_.is_for_all;
  }
  has_followed_table_ = is_following_ && source == Source::table;
}

Plan Follower::wanted_plan() const {
  using Cause = Deployment::Cause;
  Plan plan{deployment_.module, deployment_.number, own_};
  if (!is_following_) return plan;
  const bool is_repair = deployment_.step == Deployment::Step::loading && deployment_.cause == Cause::repair;
  plan.old_file = is_repair ? std::nullopt : deployment_.old_file;
  plan.removed_messages = deployment_.removed_messages;
  if (!deployment_.new_file) return plan;
  if (deployment_.cause == Cause::refused && plan_.new_file != deployment_.new_file) return plan;
  plan.new_file = deployment_.new_file;
  plan.is_switching = deployment_.step == Deployment::Step::switching;
  plan.share = deployment_.share;
  plan.resets_stuck = deployment_.allowed.has(Loss::reset);
  return plan;
}

bool Follower::has_failed(const std::optional<File>& file) const {
  const auto setback = file ? setbacks_.find(file->sha256) : setbacks_.end();
  return setback != setbacks_.end() && !setback->second.reason.empty();
}

void Follower::follow(const Deployment& deployment, Source source, std::int64_t now_ms) {
  now_ms_ = now_ms;
  if (deployment != deployment_) {
    deployment_ = deployment;
    setbacks_.clear();
  }
  choose_role(source);
  Plan wanted = wanted_plan();
  const auto is_absent = [this](const std::optional<File>& file) {
    return file && !runtime_.is_loaded(*file);
  };
  const bool is_only_loading = wanted.new_file && !wanted.is_switching;
  if (is_only_loading && !is_absent(wanted.old_file) && !is_absent(wanted.new_file)) check_new_file(wanted);
  // A member that rejects the new file keeps running the old one.
  if (is_only_loading && has_failed(wanted.new_file)) wanted.new_file.reset();
  std::vector<File> absent;
  for (const auto& file : {wanted.old_file, wanted.new_file}) {
    if (is_absent(file)) absent.push_back(*file);
  }
  obtain(absent);
  if (has_failed(wanted.old_file) || has_failed(wanted.new_file)) {
    is_loading_ = false;
    if (plan_.module.empty() || plan_.old_file || !is_in_runtime_) run({wanted.module, wanted.number});
    return;
  }
  is_loading_ = !absent.empty();
  if (!is_loading_) run(std::move(wanted));
}

// Fetches all missing files before loading any. Otherwise a generation would be created repeatedly while the
// other file is still missing.
void Follower::obtain(const std::vector<File>& files) {
  if (files.empty() || is_fetching_ || is_in_runtime_) return;
  for (const File& file : files) {
    const auto setback = setbacks_.find(file.sha256);
    if (setback != setbacks_.end() && now_ms_ < setback->second.retry_ms) return;
  }
  for (const File& file : files) {
    if (!runtime_.has_copy(file)) return fetch(file);
  }
  is_in_runtime_ = true;
  runtime_.load(deployment_.module, files.front(), on_runtime_done(files.front()));
}

void Follower::fetch(const File& file) {
  is_fetching_ = true;
  peers_.fetch(file.sha256, [this, file](Result<std::vector<std::byte>> bytes) {
    is_fetching_ = false;
    if (bytes) {
      is_in_runtime_ = true;
      return runtime_.store_copy(file, std::move(bytes).value(), on_runtime_done(file));
    }
    const bool is_nowhere = bytes.error().code == ErrorCode::not_found;
    Setback& setback = setbacks_[file.sha256];
    setback.retry_ms = now_ms_ + fetch_retry_ms;
    // A transient error in fetching the new file is not reported, because the coordinator's timeout limits
    // the load.
    if (!is_nowhere && deployment_.step == Deployment::Step::loading && file == deployment_.new_file) return;
    setback.reason = fmt::format("file {} with the SHA-256 {}{}", file.version, file.sha256,
                                 is_nowhere ? " is not available on any member"
                                            : fmt::format(" cannot be fetched: {}", bytes.error().message));
  });
}

Runtime::Done Follower::on_runtime_done(const File& file) {
  return [this, file](const Result<void>& done) {
    is_in_runtime_ = false;
    has_new_generation_ = true;
    if (done) {
      setbacks_.erase(file.sha256);
    } else {
      const bool is_transient = done.error().code == ErrorCode::unavailable;
      setbacks_[file.sha256] = {done.error().message, is_transient ? now_ms_ + load_retry_ms : never_ms};
    }
  };
}

// Requires: both files are loaded.
void Follower::check_new_file(const Plan& wanted) {
  if (plan_ == wanted || !wanted.old_file) return;
  const Signature signature = runtime_.signature_of(*wanted.new_file);
  Result<void> checked = check_losses(compare(runtime_.signature_of(*wanted.old_file), signature),
                                      wanted.share, deployment_.allowed);
  if (checked && signature.has_strategies && wanted.share != full_share)
    checked = error(ErrorCode::refused,
                    "a module with strategies does not support a canary: load it without --share");
  if (!checked) setbacks_[wanted.new_file->sha256] = {checked.error().message, never_ms};
}

void Follower::run(Plan plan) {
  if (!std::exchange(has_new_generation_, false) && plan == plan_) return;
  plan_ = std::move(plan);
  differences_.reset();
  if (plan_.old_file && plan_.new_file)
    differences_ = compare(runtime_.signature_of(*plan_.old_file), runtime_.signature_of(*plan_.new_file));
  runtime_.run(plan_);
}

Report Follower::report() const {
  Report report;
  report.number = deployment_.number;
  report.role = is_following_ ? Report::Role::follower
                : own_        ? Report::Role::own_file
                              : Report::Role::bystander;
  report.allows_loading = runtime_.allows_loading();
  report.configured = configured_;
  report.running = plan_.old_file;
  report.is_loading = is_loading_ || plan_.module.empty();
  const Plan wanted = wanted_plan();
  for (const auto& file : {wanted.old_file, wanted.new_file}) {
    if (has_failed(file)) report.failures.push_back({file->sha256, setbacks_.at(file->sha256).reason});
  }
  if (plan_.number == deployment_.number) report.differences = differences_;
  if (!plan_.module.empty()) report.progress = runtime_.progress(plan_.module);
  if (report.running) report.running->version = report.progress.generations.at(0).version;
  return report;
}

std::string Follower::health_issue() const {
  if (plan_.old_file) return "";
  const Plan wanted = wanted_plan();
  if (!wanted.old_file) return "";
  for (const auto& file : {wanted.old_file, wanted.new_file}) {
    if (!has_failed(file)) continue;
    return fmt::format("this host cannot run the types of module {}: {}: see `shoal module show {}`",
                       wanted.module, setbacks_.at(file->sha256).reason, wanted.module);
  }
  return fmt::format("the deployed version of module {} is being loaded", wanted.module);
}

std::vector<File> Follower::files() const {
  std::vector<File> all;
  for (const auto& file : {configured_, own_, plan_.old_file, plan_.new_file}) {
    if (file) all.push_back(*file);
  }
  return all;
}

}  // namespace shoal::deployment
