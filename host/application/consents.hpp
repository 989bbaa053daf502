#pragma once
// find_missing_consents compares the consents that a plan needs with those that its change gives.

#include <string>

#include "host/application/draft.hpp"

namespace shoal::application {

// Fills `plan.missing_consents`. Returns the losses and how to accept them: with options of a command, or in
// a host's file. The result is empty if no consent is missing.
std::string find_missing_consents(const Change& change, management::ApplicationPlan& plan);

}  // namespace shoal::application
