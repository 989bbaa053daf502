#pragma once
// These functions connect the lanes' blockages (see host/lanes/skipping.md) to the management API and to the
// health issues. [any-thread]

#include <vector>

#include "host/control/letters/letter_parts.hpp"
#include "host/management/api/blockages.hpp"
#include "host/management/api/callback.hpp"
#include "host/management/api/health_issue.hpp"

namespace shoal::control {

// Implements HostApi::blockages.
void serve_blockages(const LetterParts& parts, const lanes::OpenType& type, const management::Skip& request,
                     management::Callback<std::vector<management::Blockage>> done);

// Gives each issue about one of the type's blockages the command that skips it, and adds the issues that only
// blockages cause.
void add_skip_commands(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues);

}  // namespace shoal::control
