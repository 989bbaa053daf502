#pragma once
// Combines a module's deployment and the members' reports into one document. Pure.

#include "host/deployment/report.hpp"

namespace shoal::deployment {

management::ModuleOverview overview_of(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
