#include "host/services/host_health.hpp"

#include <algorithm>
#include <iterator>

#include "host/config/secrets.hpp"
#include "host/process/clock.hpp"
#include "host/process/logging.hpp"
#include "host/process/process_status.hpp"
#include "host/process/version.hpp"

namespace shoal::control {

namespace {

// An issue's start time is known to within this interval, even if nobody asks.
constexpr std::chrono::seconds issues_interval{1};

}  // namespace

void HostHealth::reload_applied(const config::Reload& reload) {
  const std::lock_guard lock(mutex_);
  last_reload_ = {process::unix_ms(), management::ReloadStatus::Outcome::applied, "", reload.changed,
                  reload.needs_restart};
}

void HostHealth::reload_refused(const std::string& reason) {
  const std::lock_guard lock(mutex_);
  last_reload_ = {
      process::unix_ms(), management::ReloadStatus::Outcome::refused, config::mask_urls(reason), {}, {}};
}

void HostHealth::set_shutdown_step(std::string step) {
  const std::lock_guard lock(mutex_);
  shutdown_step_ = std::move(step);
}

std::string HostHealth::shutdown_step() const {
  const std::lock_guard lock(mutex_);
  return shutdown_step_;
}

void HostHealth::poll(std::chrono::steady_clock::time_point now) {
  if (!has_been_ready_) checks();
  if (now < issues_due_) return;
  issues_due_ = now + issues_interval;
  issues(checks());
}

HostHealth::Checks HostHealth::checks() {
  using management::Severity;
  Checks first = first_checks_();
  Checks all;
  for (const auto& add : checks_) add(all);
  std::ranges::move(first, std::back_inserter(all));
  if (management::is_ready(all)) has_been_ready_ = true;
  for (management::Check& check : all) {
    if (check.severity == Severity::starting && has_been_ready_) check.severity = Severity::unhealthy;
    // A module or a value that all hosts lack must not take them all out of a load balancer.
    check.spares_ingress = has_been_ready_ && check.name == "modules";
  }
  return all;
}

HostHealth::Issues HostHealth::issues(const Checks& checks) {
  Issues all;
  for (const management::Check& check : checks)
    all.insert(all.end(), check.issues.begin(), check.issues.end());
  for (const auto& add : warnings_) add(all);
  return issue_log_.update(std::move(all), process::unix_ms());
}

management::Status HostHealth::status() {
  management::Status status;
  status.node = host_;
  status.version = process::version;
  const Checks all = checks();
  status.ready = management::is_ready(all);
  status.healthy = true;
  for (const management::Check& check : all) {
    if (check.ok) continue;
    status.healthy = false;
    status.reasons.push_back(check.name + ": " + check.reason);
  }
  status.issues = issues(all);
  for (const auto& add : statuses_) add(status);
  status.process = process::read_process_status();
  status.log_lines_lost = process::log_lines_lost();
  const std::lock_guard lock(mutex_);
  status.config.last_reload = last_reload_;
  return status;
}

}  // namespace shoal::control
