#pragma once
// The overview of a module: its deployment and the members' reports as one document. Pure.

#include "host/deployment/report.hpp"

namespace shoal::deployment {

management::ModuleOverview overview_of(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
