#pragma once
// run_script is the demo that needs no user. While a fixed number of flights is replayed, it replaces the
// module, kills a host and adds another. Then it checks every aircraft against the file. [main]

#include "host/command/demo/demo_cluster.hpp"

namespace shoal::command::demo {

// Requires: the cluster has started, and its options have a number of records.
Result<void> run_script(DemoCluster& cluster);

}  // namespace shoal::command::demo
