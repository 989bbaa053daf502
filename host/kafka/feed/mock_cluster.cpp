#include "host/kafka/feed/mock_cluster.hpp"

#include <librdkafka/rdkafka.h>
// This header must be included after rdkafka.h.
#include <librdkafka/rdkafka_mock.h>

#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>

#include "host/kafka/handles.hpp"
#include "host/process/stop_signals.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {
namespace {

constexpr int broker_count = 1;
constexpr int replication_factor = 1;

// The options of the running cluster, for `accept`.
std::atomic<const MockClusterOptions*> running_options{nullptr};

using MockClusterHandle =
    std::unique_ptr<rd_kafka_mock_cluster_t, HandleDeleter<rd_kafka_mock_cluster_destroy>>;

struct MockCluster {
  ClientHandle client;  // the mock cluster depends on this client
  MockClusterHandle cluster;
};

Result<MockCluster> start_cluster() {
  char text[512] = "";
  MockCluster started;
  ConfHandle conf{rd_kafka_conf_new()};
  // Logging is disabled, because the client would warn that it has no brokers.
  rd_kafka_conf_set_log_cb(conf.get(), nullptr);
  started.client.reset(rd_kafka_new(RD_KAFKA_PRODUCER, conf.get(), text, sizeof text));
  if (!started.client) {
    return error(ErrorCode::failed, std::string{"cannot start the mock cluster: "} + text);
  }
  static_cast<void>(conf.release());  // the client owns it now
  started.cluster.reset(rd_kafka_mock_cluster_new(started.client.get(), broker_count));
  if (!started.cluster) {
    return error(ErrorCode::failed, "cannot start the mock cluster: no loopback port could be opened");
  }
  return started;
}

Result<void> create_topics(rd_kafka_mock_cluster_t* cluster, const MockClusterOptions& options) {
  for (const auto& [name, partition_count] : options.topics) {
    if (partition_count < 1) {
      return error(ErrorCode::invalid_argument, "topic {} needs at least one partition: --topic {}:8", name,
                   name);
    }
    const auto status =
        rd_kafka_mock_topic_create(cluster, name.c_str(), partition_count, replication_factor);
    if (status != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return error(ErrorCode::invalid_argument, "cannot create topic {}: {}", name, rd_kafka_err2str(status));
    }
  }
  return success();
}

Result<void> write_bootstrap_file(const std::filesystem::path& file, const std::string& bootstrap_servers) {
  const Result<void> written = replace_file(file, bootstrap_servers + '\n', public_file_mode);
  if (!written)
    return error(ErrorCode::failed, "the bootstrap file {}: check its directory", written.error().message);
  return success();
}

Result<void> serve(const MockClusterOptions& options) {
  // librdkafka may take seconds to shut down. Exiting earlier loses nothing.
  const process::StopSignals signals([] { return process::LastWords{.exit_code = 0}; });
  SHOAL_TRY(started, start_cluster());
  SHOAL_TRYV(create_topics(started.cluster.get(), options));
  const std::string bootstrap_servers = rd_kafka_mock_cluster_bootstraps(started.cluster.get());
  if (!options.bootstrap_file.empty()) {
    SHOAL_TRYV(write_bootstrap_file(options.bootstrap_file, bootstrap_servers));
  }
  std::printf("bootstrap servers: %s\n", bootstrap_servers.c_str());
  std::fflush(stdout);
  std::fprintf(stderr, "%s\n", mock_cluster_notice);
  signals.wait();
  if (!options.bootstrap_file.empty()) {
    std::error_code ignored;
    std::filesystem::remove(options.bootstrap_file, ignored);
  }
  return success();
}

}  // namespace

int run_mock_cluster(const MockClusterOptions& options) {
  running_options = &options;
  const auto served = serve(options);
  running_options = nullptr;
  if (served) {
    return 0;
  }
  std::fprintf(stderr, "shoal dev kafka: %s\n", served.error().message.c_str());
  return served.error().code == ErrorCode::invalid_argument ? 2 : 1;
}

}  // namespace shoal::kafka

// The mock has no authentication and no hook for new connections, and a proxy would leave its own port open.
// The program therefore replaces this function of the C library, which librdkafka calls only in the mock.
extern "C" [[gnu::visibility("default")]] int accept(int listener, sockaddr* address, socklen_t* size) {
  const int socket = ::accept4(listener, address, size, 0);
  const shoal::kafka::MockClusterOptions* options = shoal::kafka::running_options;
  if (socket < 0 || options == nullptr || !options->admits || options->admits(socket)) return socket;
  ::close(socket);
  errno = ECONNABORTED;
  return -1;
}
