#include "host/services/issue_log.hpp"

#include <string_view>

#include "host/api/issue_codes.hpp"
#include "host/api/issue_text.hpp"

namespace shoal::control {

namespace {

void name_host(std::string& text, const std::string& host) {
  constexpr std::string_view self = "this host";
  const std::string name = "host " + host;
  for (std::size_t at = text.find(self); at != std::string::npos; at = text.find(self, at + name.size()))
    text.replace(at, self.size(), name);
}

}  // namespace

std::int64_t IssueLog::complete(management::HealthIssue& issue, std::int64_t unix_ms) {
  management::add_default_texts(issue);
  issue.host = host_;
  for (std::string* text : {&issue.message, &issue.cause, &issue.next_step}) name_host(*text, host_);
  if (issue.about.empty()) issue.about = issue.type.empty() ? host_ : issue.type;
  if (issue.about == issue.type && issue.shards.size() == 1)
    issue.about += "/" + std::to_string(issue.shards.front());
  const std::int64_t since_ms = first_seen_ms_.try_emplace({issue.code, issue.about}, unix_ms).first->second;
  if (issue.since.empty()) issue.since = management::utc_text(since_ms);
  return since_ms;
}

void IssueLog::complete(std::vector<management::HealthIssue>& issues, std::int64_t unix_ms) {
  const std::lock_guard lock(mutex_);
  for (management::HealthIssue& issue : issues) complete(issue, unix_ms);
}

std::vector<management::HealthIssue> IssueLog::update(std::vector<management::HealthIssue> issues,
                                                      std::int64_t unix_ms) {
  std::vector<management::HealthIssue> reported;
  std::map<Key, std::int64_t> current;
  const std::lock_guard lock(mutex_);
  for (management::HealthIssue& issue : issues) {
    const std::int64_t since_ms = complete(issue, unix_ms);
    current.try_emplace({issue.code, issue.about}, since_ms);
    const management::IssueCode* code = management::find_issue_code(issue.code);
    const bool is_routine = code != nullptr && code->is_routine && unix_ms - since_ms < routine_ms;
    if (!is_routine) reported.push_back(std::move(issue));
  }
  first_seen_ms_ = std::move(current);
  management::sort_worst_first(reported);
  return reported;
}

}  // namespace shoal::control
