#pragma once
// Exporter owns the lanes' span queues, and the thread that sends their spans to the collector in batches.

#include <memory>
#include <thread>
#include <vector>

#include "host/api/status.hpp"
#include "host/config/config.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {
class SpanQueue;
}

namespace shoal::tracing {

class Exporter {
 public:
  // Returns null if tracing is off. Fails with `bad_config` if a file of [tracing] is unusable. [control]
  static Result<std::unique_ptr<Exporter>> start(const config::HostConfig& config);
  // Waits for up to `flush_ms` for the queued spans to be sent, unless the collector is known to fail.
  // Requires: the process is about to exit. [control]
  ~Exporter();

  // [any-thread]
  engine::SpanQueue& queue_of(LaneIndex lane) const;
  management::TracingStatus status() const;
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  class Loop;
  explicit Exporter(std::shared_ptr<Loop> loop);

  std::shared_ptr<Loop> loop_;  // shared with the thread, which may outlive this object
  std::thread thread_;
};

}  // namespace shoal::tracing
