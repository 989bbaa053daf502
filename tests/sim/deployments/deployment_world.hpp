#pragma once
// The deployments' world: three hosts from one old image, and a durable type whose shards move between them.
// Operators give random commands while hosts are killed, crash, lose their disks, are cut off and lose
// answers. Then the faults end, and all hosts start again without a table.
//
// The oracles: a replacement ends only when no shard's log needs the generation that leaves; no turn runs on
// a file that the deployment knows and does not run; a crashed host opens no shard before the rollback; in
// the end every command is answered, and all hosts run one file, also after that last start.

#include <cstdint>
#include <string>

#include "tests/sim/deployments/deployment_host.hpp"

namespace shoal::sim::deployments {

struct Outcome {
  std::string violation;  // the first; empty: there is none
  std::uint64_t ended_replacements = 0;
  std::uint64_t refusals = 0;
  std::uint64_t crash_rollbacks = 0;
};

Outcome run_world(std::uint64_t seed, Bug bug = Bug::none);

}  // namespace shoal::sim::deployments
