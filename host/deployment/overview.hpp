#pragma once
// overview_of combines a module's deployment and the members' reports into the document that `shoal module
// show` prints. It does no I/O.

#include "host/deployment/report.hpp"

namespace shoal::deployment {

management::ModuleOverview overview_of(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
