#pragma once
// Host: one incarnation of a host, without its threads: the production lanes, ShardReconciler and logs, which
// take turns in `step`. Its clock is that of its node in the world.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/replicas/replica_board.hpp"
#include "host/sharding/shard_reconciler.hpp"
#include "tests/sim/hosts/host_logs.hpp"
#include "tests/sim/hosts/host_types.hpp"
#include "tests/sim/hosts/replica_oracle.hpp"
#include "tests/sim/hosts/watched_topics.hpp"
#include "tests/sim/hosts/worker_oracle.hpp"
#include "tests/sim/lanes/resume_watch.hpp"
#include "tests/sim/pipelines/pipelines.hpp"
#include "tests/sim/pipelines/replacements.hpp"
#include "tests/sim/world.hpp"

namespace shoal::sim::hosts {

// What the hosts of a run share. It outlives them.
struct SharedState {
  const Plan& plan;
  World& world;
  Chance& chance;
  SharedJournal& journal;
  WatchedTopics& topics;
  MessageOracle& oracle;
  std::function<std::shared_ptr<engine::HostLink>(Uid from, Uid to)> link;
  std::uint64_t lane_changes = 0;             // of shards that have come back to a host
  pipelines::Pipelines* pipelines = nullptr;  // where the plan has them
  bool was_blocked = false;                   // a shard, by its unacknowledged tells
  Replacements* replacements = nullptr;       // where the plan has them
  WorkerOracle workers{oracle};
  ReplicaOracle replicas{oracle};
  std::set<engine::ShardKey> opened_shards{};     // on any host
  std::map<std::size_t, MachineStates> stores{};  // by node; empty unless the plan is large
  std::set<std::size_t> failing_stores{};         // the nodes on which the next call of the store fails
  ResumeWatch::Shared resumes{[this](const std::string& what) { oracle.breach(what); }};

  void trace(std::size_t node, const std::string& what) const;
};

class Host {
 public:
  // The parts that can stand still while the membership goes on.
  enum class Part : std::uint8_t { lanes, first_lane, lane_logs, coordinator_log, reconciler, count };

  Host(SharedState& around, std::size_t node);
  // Its entities get no last turns.
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  void receive_sharding(Uid from, const std::string& bytes);
  void receive_user(Uid from, const std::string& bytes);
  void step(std::span<const cluster::MemberEvent> events);
  std::int64_t wakeup_ms() const;

  // False where the host refuses it. Without `on_reply` it is a tell.
  bool put(const std::string& entity, std::string commands, std::int64_t timeout_ms,
           engine::OnReply on_reply);
  bool put(engine::Message& message, std::int64_t timeout_ms);
  void stall(Part part, std::int64_t length_ms);
  // The shards of the first lane seem to have worked hard.
  void burden_first_lane();
  // Nobody takes the reply.
  void request(sharding::Request request);
  // Gives the lanes the rollouts of the run's replacements.
  void roll_out();
  engine::RolloutProgress progress_of(std::size_t type) const { return types_[type]->rollout->progress(); }
  // It has left its cluster: its lanes end, under a clock that races.
  void drain();
  bool is_stalled() const { return now_ms() < std::ranges::max(stalled_until_ms_); }
  HostLogs& logs() { return logs_; }

  Uid uid() const { return uid_; }
  const host_sharding::ShardReconciler& reconciler() const { return *reconciler_; }
  std::uint64_t sum(const std::function<std::uint64_t(const engine::LaneCounters&)>& of_lane) const;
  bool has_parted() const { return group_->has_parted(); }
  // What its lanes report of tells that make no progress.
  std::string stalled_tells() const;
  // Messages wait in or for its entities.
  bool retains() const;
  // Returns the feed of that shard of the replicated type, or null if the shard is not open here.
  const engine::ChangeFeed* find_feed(ShardId id) const;
  // The shard is on a lane, in whatever phase.
  bool has(std::size_t type, std::uint32_t shard) const;
  bool has_on_lane(std::uint32_t lane, std::size_t type, std::uint32_t shard) const;

 private:
  class Sink;
  struct LaneState {
    Host* host = nullptr;
    std::unique_ptr<Sink> sink;
    std::int64_t due_ms = 0;
    std::uint32_t idle_rounds = 0;  // one after the other
  };

  std::unique_ptr<engine::Lane> make_lane(std::uint32_t index, const std::shared_ptr<engine::Hosts>& hosts);
  void make_reconciler();
  void make_replicas();
  void open_type(std::uint32_t type);
  void open_worker_type(std::size_t type);
  void on_lane_event(std::uint32_t lane, const engine::ShardEvent& event);
  void on_lane_event(const engine::PartitionEvent& issue);
  void step_reconciler(std::span<const cluster::MemberEvent> events);
  void make_up_work();
  void step_lane(std::uint32_t index);
  void wake_lanes();
  std::int64_t now_ms() const { return around_.world.clock_ms(node_); }
  std::int64_t steady_ns();
  std::int64_t stalled_until_ms(Part part) const { return stalled_until_ms_[static_cast<std::size_t>(part)]; }
  std::int64_t stalled_until_ms(std::uint32_t lane) const;

  SharedState& around_;
  const std::size_t node_;
  const Uid uid_;
  HostLogs logs_;
  MachineStates* store_ = around_.plan.is_large ? &around_.stores.at(node_) : nullptr;
  engine::ActiveLimits limits_;
  std::vector<LaneState> lanes_;
  std::optional<engine::ReplicaBoard> replicas_;
  std::optional<engine::LaneGroup> group_;
  std::optional<host_sharding::ShardReconciler> reconciler_;
  std::vector<std::shared_ptr<const engine::OpenType>> types_;
  std::vector<std::pair<Uid, std::string>> for_reconciler_;
  std::vector<cluster::MemberEvent> events_;  // for the keeper
  std::pair<std::uint64_t, bool> view_;       // the hash of its members, and whether its view is acknowledged
  std::array<std::int64_t, static_cast<std::size_t>(Part::count)> stalled_until_ms_{};
  std::map<engine::ShardKey, std::uint32_t> last_lanes_;  // of the shards that have opened here
  std::int64_t worked_until_ms_ = now_ms();
  std::int64_t steady_ns_ = 0;
  sharding::RequestId last_request_;
  bool is_reconciler_due_ = true;
};

}  // namespace shoal::sim::hosts
