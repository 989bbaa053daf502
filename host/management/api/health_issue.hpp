#pragma once
// A HealthIssue is a condition that needs an operator's attention, in the form in which the HTTP API reports
// it.

#include <string>

#include "host/management/api/fields.hpp"

namespace shoal::management {

struct HealthIssue {
  std::string code;
  std::string message;
};

inline void describe(Fields& fields, HealthIssue& issue) {
  fields.name("HealthIssue", "A condition that needs an operator's attention.");
  fields.add("code", issue.code, "The kind of issue, for programs. Codes are stable; new ones may be added.");
  fields.add("message", issue.message, "The cause and the next step, for people. The wording may change.");
}

}  // namespace shoal::management
