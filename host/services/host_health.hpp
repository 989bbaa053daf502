#pragma once
// HostHealth assembles the checks of the probes, the health issues and the status from what the features
// report. They register before any port opens, and are asked in that order. [any-thread]

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/status.hpp"
#include "host/config/reload.hpp"
#include "host/services/issue_log.hpp"

namespace shoal::control {

class HostHealth {
 public:
  using Checks = std::vector<management::Check>;
  using Issues = std::vector<management::HealthIssue>;

  // `host` is this host's name.
  explicit HostHealth(const std::string& host) : host_(host), issue_log_(host) {}

  // Each function appends to its argument, and may amend what the earlier ones have added. [control]
  void add_checks(std::function<void(Checks&)> add) { checks_.push_back(std::move(add)); }
  void add_warnings(std::function<void(Issues&)> add) { warnings_.push_back(std::move(add)); }
  void add_status(std::function<void(management::Status&)> add) { statuses_.push_back(std::move(add)); }
  // Sets the checks of the first step of the startup, which are read first but listed last. When one check
  // stops reporting a wait, the next check thus already reports the following wait. [control]
  void set_first_checks(std::function<Checks()> read) { first_checks_ = std::move(read); }

  // Notices the end of the startup and the start of each issue, even if nobody asks. [control]
  void poll(std::chrono::steady_clock::time_point now);
  // These two functions note the outcome of a configuration reload.
  void reload_applied(const config::Reload& reload);
  void reload_refused(const std::string& reason);
  // Names what the shutdown is waiting for; empty between two slow steps.
  void set_shutdown_step(std::string step);

  Checks checks();
  management::Status status();
  bool has_been_ready() const { return has_been_ready_; }
  std::string shutdown_step() const;
  IssueLog& issue_log() { return issue_log_; }

 private:
  // Returns the issues of the checks, and all warnings.
  Issues issues(const Checks& checks);

  const std::string host_;
  IssueLog issue_log_;
  std::function<Checks()> first_checks_ = [] { return Checks(); };
  std::vector<std::function<void(Checks&)>> checks_;
  std::vector<std::function<void(Issues&)>> warnings_;
  std::vector<std::function<void(management::Status&)>> statuses_;
  std::chrono::steady_clock::time_point issues_due_{};
  std::atomic<bool> has_been_ready_{false};
  mutable std::mutex mutex_;  // guards the remaining members
  std::optional<management::ReloadStatus> last_reload_;
  std::string shutdown_step_;
};

}  // namespace shoal::control
