#pragma once
// This file lists the kinds of health issues, with the texts that all issues of a kind share. The code that
// detects an issue supplies only what is specific to the case. Each code has a heading in
// docs/troubleshooting/why.md.

#include <string_view>

#include "host/api/health_issue.hpp"

namespace shoal::management {

// In the texts, {type} stands for the issue's entity type, {count} for its count, and {entities} for the
// singular or the plural of that word. An issue with a count is about a type.
struct IssueCode {
  std::string_view code;
  std::string_view message{};
  std::string_view cause{};
  std::string_view next_step{};
  std::string_view command{};
  // The condition occurs briefly in every start, stop or rebalance, and is an issue only if it lasts.
  bool is_routine = false;
};

// Returns null for an unknown code.
const IssueCode* find_issue_code(std::string_view code);

// Fills the issue's empty texts with those of its code.
void add_default_texts(HealthIssue& issue);

}  // namespace shoal::management
