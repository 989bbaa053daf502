#pragma once
// ActivityMonitor supplies this host's part of the cluster's overview. It reads the host's counters once in
// each period of the history, and up to once a second while somebody is watching. It also notes moves and
// deployments for the timeline. It never waits for a lane, so a stuck lane does not hide the host.
// [any-thread]

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "host/api/activity_api.hpp"
#include "host/api/status.hpp"
#include "host/config/current_config.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/features/diagnostics/overview/activity_meter.hpp"
#include "host/features/diagnostics/overview/timeline.hpp"
#include "host/loading/module_loading.hpp"
#include "host/node/node_load.hpp"
#include "host/services/host_health.hpp"
#include "host/services/shard_directory.hpp"
#include "host/sources/output_topics.hpp"

namespace shoal::control {

class ActivityMonitor : public management::ActivityApi {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    HostHealth* health = nullptr;
    engine::LaneGroup* lanes = nullptr;
    const engine::TypeDirectory* types = nullptr;
    const ModuleLoading* loading = nullptr;
    const ShardDirectory* shards = nullptr;
    const sources::CurrentOutputs* outputs = nullptr;
  };

  explicit ActivityMonitor(Options options) : options_(options) {}

  // Call it periodically. [control]
  void poll();

  std::string host_name() const override { return options_.config->get()->node.name; }
  management::HostReport report() override;
  std::vector<management::PeriodTotals> history() const override;
  std::vector<management::TypeHomes> homes() const override;
  std::vector<management::TimelineEvent> changes() const override;

 private:
  void sample();
  std::vector<management::ShardCounters> shard_counters(const engine::OpenType& type) const;
  void add_edges(const engine::OpenType& type, management::ActivitySample& sample) const;
  void follow_moves();

  const Options options_;
  mutable std::mutex mutex_;  // guards the remaining members
  management::ActivityMeter meter_;
  node::NodeLoad load_;
  management::ChangeLog changes_;
  std::shared_ptr<const host_sharding::ShardingView> followed_;  // the view whose moves have been noted
};

}  // namespace shoal::control
