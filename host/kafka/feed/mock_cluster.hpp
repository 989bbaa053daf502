#pragma once
// run_mock_cluster runs librdkafka's mock cluster (one broker on an ephemeral loopback port) in this process,
// for demos and protocol tests. The mock retains about 5 MiB per partition and silently drops older records.
// It has no admin API and no real transactions, so guarantees and speed are tested on a real broker.

#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::kafka {

// The footer of `shoal dev kafka --help`.
inline constexpr const char* mock_cluster_notice =
    "An in-process mock of Kafka for demos and protocol tests. It retains about 5 MiB per partition and "
    "silently drops older records. All data is lost when it stops.";

struct MockClusterOptions {
  std::vector<std::pair<std::string, int>> topics;  // each topic's name and partition count
  // If set, this file holds HOST:PORT while the cluster runs.
  std::filesystem::path bootstrap_file;
  // If set, it decides about each accepted socket, before anything is read from it. [the broker's thread]
  std::function<bool(int socket)> admits;
};

// [main] Blocks until SIGINT or SIGTERM. Prints `bootstrap servers: HOST:PORT` on stdout once clients can
// connect, and errors on stderr. The bootstrap file is created atomically and removed at the end. Returns the
// exit code: 0, 1 if it could not start, or 2 for an invalid topic. Requires: no other thread waits for these
// signals, or accepts connections.
int run_mock_cluster(const MockClusterOptions& options);

}  // namespace shoal::kafka
