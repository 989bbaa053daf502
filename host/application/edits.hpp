#pragma once
// These functions express each command that changes the application as a Change. They do no I/O.

#include <cstdint>
#include <map>
#include <string>

#include "host/api/modules_api.hpp"
#include "host/application/draft.hpp"

namespace shoal::application {

// Fails with bad_config if the document is invalid.
Result<Change> change_of(const management::ApplyApplication& request);
Change change_of(const management::RollBackApplication& request);
// Requires: the command is not `show`.
Change change_of(const management::ModuleCommand& command);

struct StrategyUse {
  std::string type;
  std::string strategy;
  std::map<std::string, std::string> settings;  // the values are JSON
  std::string author{};
};
Change change_of(const StrategyUse& use);

// Records that the deployment has turned away from its module's target, because the members have refused the
// file or it has crashed one. Everything that came with the file is undone, as far as that loses no state.
Change automatic_rollback(const deployment::Deployment& deployment, std::uint64_t revision);
// Records the share that the deployment's promotion has reached, without steering the deployment.
Change automatic_step(const deployment::Deployment& deployment, std::uint64_t revision);

}  // namespace shoal::application
