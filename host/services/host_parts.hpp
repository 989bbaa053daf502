#pragma once
// HostParts is what a feature gets from its host: the parts that it may use, and the tables in which it
// registers its routes, its health checks and its periodic work. A feature registers on the control thread,
// before any port opens. The parts outlive all of its callbacks.

#include <atomic>
#include <functional>
#include <utility>

#include "host/engine/counters/dead_letter_log.hpp"
#include "host/http/route_table.hpp"
#include "host/services/control_loop.hpp"
#include "host/services/features.hpp"
#include "host/services/host_health.hpp"
#include "host/services/shard_directory.hpp"
#include "host/sources/source_controller.hpp"
#include "journal/state_store.hpp"

namespace shoal::control {

struct HostParts {
  // Runs `work` on the lane of the entity's shard, like LaneGroup::on_shard. `fail` also gets the errors of
  // ShardDirectory::locate. [any-thread]
  void on_entity(const management::EntityPath& entity, const std::function<void(Error)>& fail,
                 engine::LaneGroup::ShardTask work) const {
    const auto found = shards.locate(entity);
    if (!found) return fail(found.error());
    lanes.on_shard(*found.value().type, found.value().shard, fail, std::move(work));
  }
  management::FindCluster find_cluster() const { return std::bind_front(&ShardDirectory::cluster, &shards); }

  const config::CurrentConfig& config;
  ControlLoop& control;
  engine::LaneGroup& lanes;
  engine::TypeDirectory& types;
  const ModuleLoading& loading;
  sources::SourceController* sources;  // null without Kafka
  const sources::CurrentOutputs& outputs;
  const engine::DeadLetterLog& dead_letters;
  journal::StateStore* store;                     // null if states stay in memory
  const host_sharding::ShardingThread* sharding;  // null on a standalone host
  ShardDirectory::UseStrategy use_strategy;

  std::atomic<bool> refuses_messages{false};  // the shutdown has gone so far that no ask or tell is accepted
  std::atomic<bool> refuses_local_messages{false};  // the same for local types, whose workers are draining
  HostHealth health{config.get()->node.name};
  ShardDirectory shards{{&config, &lanes, &types, &loading, sharding, &health.issue_log(), use_strategy}};
  management::RouteTable routes{shards};
  Features features{};
};

}  // namespace shoal::control
