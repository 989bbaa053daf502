#pragma once
// LaneGroup: the lanes of a host, and the assignment of shards to them. Owned by the composition root. Any
// thread may call the members that are not tagged [control].

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/group/active_limits.hpp"
#include "host/lanes/group/lane_choice.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/lanes/intake/shard_sources.hpp"
#include "host/lanes/lane.hpp"
#include "host/lanes/remote/homes.hpp"

namespace shoal::lanes {

using PolicyOf = std::function<TypePolicy(const modules::EntityType&)>;

// The parameters with which a shard opens on a cluster member.
struct ShardOpening {
  std::optional<journal::Decision> decision;  // none without a cluster
  std::string handover;                       // from its former home; may be empty
  std::uint32_t state_version = 0;            // of its log, as far as the coordinator knows
};

class RemoteReceiver;

class LaneGroup {
 public:
  // The lanes run after `start`. `policy_of` returns a type's policy. `limits` outlives this.
  LaneGroup(std::vector<std::unique_ptr<Lane>> lanes, PolicyOf policy_of, ActiveLimits& limits);
  ~LaneGroup();

  // `admit` is called for each durable type before its shards claim their logs, and may refuse it.
  // Requires: no type is open.
  using AdmitDurable = std::function<Result<void>(const std::string& type, std::uint32_t shard_count)>;
  void on_durable_type(AdmitDurable admit) { admit_durable_ = std::move(admit); }

  void start();  // [control]
  void drain();  // [control]
  bool ended() const;
  // Describes the lanes that have not ended, and what each is waiting for.
  std::string unended() const;
  void join();  // [control]

  std::uint32_t count() const { return static_cast<std::uint32_t>(lanes_.size()); }
  Lane& lane(LaneIndex index) { return *lanes_[index.value]; }
  const Lane& lane(LaneIndex index) const { return *lanes_[index.value]; }

  // Returns the lane that has the shard.
  Lane& lane(const OpenType& type, ShardId shard) { return lane(type.placement->lane_of(shard)); }

  // Lets entities address a type whose module is not on this host. It has no shards here until it is opened.
  void make_known(const Catalogue::Entry& type);
  // Call before a type is opened. Fails with `refused` if its journal has another number of shards, or
  // belongs to another service.
  Result<void> admit_type(const modules::EntityType& type, std::uint32_t shard_count) const;
  // Assigns each shard of a type to a lane, which creates it, and returns the type's entry. In a cluster,
  // each shard waits for `open_shard` instead, and `partitioner` names the placement's only partitioner.
  // Requires: the type was admitted, and no two callers open the same type.
  std::shared_ptr<const OpenType> open_type(modules::Rollout rollout,
                                            const std::shared_ptr<Placement>& placement,
                                            std::string partitioner = {});
  // Makes the type's entities follow that rollout, and tries stuck ones again; `OpenType::rollout` shows the
  // progress. Entities that are still on a generation which it lacks switch first, or are reset. Requires:
  // with a `new_type`, its `old_type` is a generation of the last rollout; else, unless it keeps such a
  // generation, all shards of the type have closed. [control]
  void roll_out(const OpenType& type, modules::Rollout rollout);
  // Returns all types that were opened. `opened` is called on the calling thread after a type was opened,
  // rolled out, withdrawn or restored.
  std::vector<std::shared_ptr<const OpenType>> types() const;
  void on_type_opened(std::function<void()> opened);

  // Closes a shard, as Lane::close_shard does. `done` is called on its lane, with the handover for its next
  // home. Without a cluster, its messages are refused until it is opened again.
  // Requires: the last command for the shard was to open it, and `drain` was not called. [any-thread]
  void close_shard(const OpenType& type, ShardId shard, std::chrono::milliseconds limit,
                   std::function<void(std::string handover)> done);
  // Opens a shard that is not here, with its sources, on the lane that LaneChoice picks. Returns false, and
  // does nothing, if the type is withdrawn. [any-thread]
  bool open_shard(const OpenType& type, ShardId shard, const ShardOpening& opening = {});

  // Prevents the type's shards from opening. Without a cluster, its shards close and keep their sources. In a
  // cluster, the host stops offering the type, so the coordinator moves its shards away.
  // Requires: `drain` was not called. [control]
  void withdraw_type(const OpenType& type);
  bool is_withdrawn(const OpenType& type) const;
  // Whether the type is withdrawn, and all of its local shards have closed.
  bool has_closed(const OpenType& type) const;
  // Undoes `withdraw_type`. Requires: the type has a generation; if it is withdrawn, `has_closed`. [control]
  void restore_type(const OpenType& type);

  // --- In a cluster
  bool is_in_cluster() const { return lanes_.front()->options().hosts != nullptr; }
  // Makes the lanes route by these homes. Requires: called before the commands that result from them. [one
  // thread]
  void follow(const std::shared_ptr<const Homes>& homes);
  // Updates LaneChoice with the shards' work since the last call, `elapsed_ms` ago. [one thread]
  void weigh(std::int64_t elapsed_ms);
  // Receives the bytes that the host with that uid sent over its HostLink. Never blocks. On invalid_argument,
  // some or all of them were dropped and counted in `bad_frames`. [one thread]
  Result<void> receive(std::uint64_t from, std::string_view bytes);
  // After `Homes::is_leaving`: whether the other members have received everything from the lanes, and will
  // send them nothing more.
  bool has_parted() const;
  std::uint64_t bad_frames() const { return bad_frames_.load(std::memory_order_relaxed); }

  // Makes each lane read the plan's partitions for its shards, now and later. In a cluster, the plan's start
  // offsets are ignored: a partition starts at the position in its shard's log or handover. Failing that, its
  // lane reports `Issue::Kind::start_wanted`, and waits for `give_start`. [any-thread]
  void open_source(const OpenType& type, const SourcePlan& plan);
  void give_start(const OpenType& type, Partition partition, FoundStart found);
  // Submits a task to the lane of a shard. If the shard is closing or closed, the task waits until it has
  // reopened with its sources; in a cluster it is dropped. [any-thread]
  void submit(const OpenType& type, ShardId shard, Task task);
  // Pause and resume a source on all lanes. [any-thread]
  void hold_source(SourceIndex source);
  void resume_source(SourceIndex source);
  // `failed` is called on a lane that can't read its partitions. Requires: no source is open.
  using OnSourceFailed = std::function<void(const SourcePlan& plan, const Error& why)>;
  void on_source_failed(OnSourceFailed failed) { source_failed_ = std::move(failed); }

  // Whether a lane has yet to create the shards of a type, so that the state of their logs is unknown.
  bool is_opening() const { return opening_.load(std::memory_order_acquire) > 0; }

  // `placement` is that of the message's type. Returns false if the lane's inbox is full; the message is then
  // not sent, and keeps its `on_reply`.
  bool put(const Placement& placement, Message& message);

 private:
  struct AwayShard {
    bool has_closed = false;
    std::vector<SourcePlan> sources;  // without a cluster: those to reopen with it
    std::vector<Task> tasks;
  };

  void notify_of_type();
  void put_source(LaneIndex lane, SourcePlan plan);

  std::vector<std::unique_ptr<Lane>> lanes_;
  PolicyOf policy_of_;
  ActiveLimits& limits_;
  AdmitDurable admit_durable_;
  OnSourceFailed source_failed_;
  LaneChoice choice_;
  std::unique_ptr<RemoteReceiver> receiver_;  // null without a cluster
  std::atomic<std::uint64_t> bad_frames_{0};
  mutable std::mutex mutex_;  // guards the following members
  std::vector<std::shared_ptr<const OpenType>> types_;
  std::function<void()> type_opened_;
  std::map<ShardKey, AwayShard> away_;  // shards that are closing, or are not here
  ShardSources shard_sources_;          // in a cluster
  std::set<TypeNumber> withdrawn_;
  std::set<SourceIndex> held_sources_;
  std::atomic<std::uint32_t> opening_{0};  // pending openings: one per type and lane
};

}  // namespace shoal::lanes
