#pragma once
// IssueLog remembers since when each of this host's health issues has existed, and completes the issues for
// the API. An issue is identified by its code and its subject. Since an issue is usually read on another
// host, the words "this host" in its texts are replaced with the host's name. [any-thread]

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "host/api/health_issue.hpp"

namespace shoal::control {

class IssueLog {
 public:
  // An issue with a routine code (see management::IssueCode) is reported once it has lasted this long.
  static constexpr std::int64_t routine_ms = 5'000;

  explicit IssueLog(std::string host) : host_(std::move(host)) {}

  // Fills the empty fields of some of the host's issues.
  void complete(std::vector<management::HealthIssue>& issues, std::int64_t unix_ms);
  // Takes all of the host's issues, and forgets those that have ended. Returns the completed issues, worst
  // first, without the routine ones that are still young.
  std::vector<management::HealthIssue> update(std::vector<management::HealthIssue> issues,
                                              std::int64_t unix_ms);

 private:
  using Key = std::pair<std::string, std::string>;

  // Returns when the issue was first seen. Requires: the mutex is locked.
  std::int64_t complete(management::HealthIssue& issue, std::int64_t unix_ms);

  const std::string host_;
  std::mutex mutex_;
  std::map<Key, std::int64_t> first_seen_ms_;
};

}  // namespace shoal::control
