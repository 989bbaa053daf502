#pragma once
// LaneGroup: the lanes of a host, and which of them gets which shard. Owned by the composition root; any
// thread may call what is not said to be [control].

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

// How a shard comes to a host of a cluster.
struct ShardOpening {
  std::optional<journal::Decision> decision;  // none: the host runs alone
  std::string handover;                       // of its former home; empty where that has left none
  std::uint32_t state_version = 0;            // of its log, as far as the coordinator knows
};

class RemoteReceiver;

class LaneGroup {
 public:
  // Started by `start`.
  // `policy_of` says how the entities of a type live, `limits` how many may be active; it outlives this.
  LaneGroup(std::vector<std::unique_ptr<Lane>> lanes, PolicyOf policy_of, ActiveLimits& limits);
  ~LaneGroup();

  // `admit` hears of each durable type, before its shards ask for their logs, and may refuse it. Requires: no
  // type is opened.
  using AdmitDurable = std::function<Result<void>(const std::string& type, std::uint32_t shard_count)>;
  void on_durable_type(AdmitDurable admit) { admit_durable_ = std::move(admit); }

  void start();  // [control]
  void drain();  // [control]
  bool ended() const;
  // Which lanes have not ended, and what each waits for.
  std::string unended() const;
  void join();  // [control]

  std::uint32_t count() const { return static_cast<std::uint32_t>(lanes_.size()); }
  Lane& lane(LaneIndex index) { return *lanes_[index.value]; }
  const Lane& lane(LaneIndex index) const { return *lanes_[index.value]; }

  // That has the shard.
  Lane& lane(const OpenType& type, ShardId shard) { return lane(type.placement->lane_of(shard)); }

  // Lets entities address a type whose module is not on this host. It has no shards here until it is opened.
  void make_known(const Catalogue::Entry& type);
  // To be asked before a type is opened. refused: its journal has another number of shards, or is another
  // service's.
  Result<void> admit_type(const modules::EntityType& type, std::uint32_t shard_count) const;
  // Gives each shard of a type a lane, which makes it, and gives the type's entry. In a cluster no shard is
  // made: each waits for `open_shard`, and `partitioner` names the placement's one way. Requires: it was
  // admitted, and no two callers open the same type.
  std::shared_ptr<const OpenType> open_type(modules::Rollout rollout,
                                            const std::shared_ptr<Placement>& placement,
                                            std::string partitioner = {});
  // Makes the type's entities follow that rollout, and tries stuck ones again; `OpenType::rollout` shows the
  // progress. Entities that are still on a generation which it lacks switch first, or are reset. Requires:
  // with a `new_type`, its `old_type` is a generation of the last rollout; else, unless it keeps such a
  // generation, all shards of the type have closed. [control]
  void roll_out(const OpenType& type, modules::Rollout rollout);
  // All that were opened. `opened` is called after a type was opened, rolled out, withdrawn or restored, on
  // that thread.
  std::vector<std::shared_ptr<const OpenType>> types() const;
  void on_type_opened(std::function<void()> opened);

  // Closes a shard, as Lane::close_shard does; `done` is called on its lane, with the handover for its next
  // home. Without a cluster, messages for it are refused until it is opened again. Requires: it was ordered
  // to open and not to close, and `drain` was not called. [any-thread]
  void close_shard(const OpenType& type, ShardId shard, std::chrono::milliseconds limit,
                   std::function<void(std::string handover)> done);
  // Opens a shard that is not here, with its sources, on the lane that LaneChoice gives it. False: the type
  // is withdrawn, and nothing is done. [any-thread]
  bool open_shard(const OpenType& type, ShardId shard, const ShardOpening& opening = {});

  // No shard of the type opens any more. Without a cluster its shards close, and keep their sources; in a
  // cluster the type is no longer offered, so the coordinator takes its shards away. Requires: `drain` was
  // not called. [control]
  void withdraw_type(const OpenType& type);
  bool is_withdrawn(const OpenType& type) const;
  // The type is withdrawn, and all of its shards here have closed.
  bool has_closed(const OpenType& type) const;
  // Undoes `withdraw_type`. Requires: the type has a generation; if it is withdrawn, `has_closed`. [control]
  void restore_type(const OpenType& type);

  // --- In a cluster
  bool is_in_cluster() const { return lanes_.front()->options().hosts != nullptr; }
  // The lanes route by these homes from now on. Requires: called before the orders that follow from them.
  // [one thread]
  void follow(const std::shared_ptr<const Homes>& homes);
  // The choice of lanes takes in the shards' work since the last call, `elapsed_ms` ago. [one thread]
  void weigh(std::int64_t elapsed_ms);
  // Takes what the HostLink of the host with that uid was given, and never waits. invalid_argument: some or
  // all of it is dropped, and counted in `bad_frames`; the text says why. [one thread]
  Result<void> receive(std::uint64_t from, std::string_view bytes);
  // After `Homes::is_leaving`: the other members have all that the lanes sent, and send them nothing more.
  bool has_parted() const;
  std::uint64_t bad_frames() const { return bad_frames_.load(std::memory_order_relaxed); }

  // Lets each lane read those partitions of the plan whose shards it has, now and later. In a cluster the
  // plan's starts are void: a partition begins where its shard's log or handover says, else its lane reports
  // `Issue::Kind::start_wanted`, and waits for `give_start`. [any-thread]
  void open_source(const OpenType& type, const SourcePlan& plan);
  void give_start(const OpenType& type, Partition partition, FoundStart found);
  // Gives an order to the lane of a shard. While the shard closes or is closed, the order waits until it has
  // opened, with its sources; in a cluster it is dropped. [any-thread]
  void submit(const OpenType& type, ShardId shard, Task task);
  // Nothing more of the source is taken, or it is again. [any-thread]
  void hold_source(SourceIndex source);
  void resume_source(SourceIndex source);
  // `failed` is called on a lane that can't read partitions it was given. Requires: no source is opened.
  using OnSourceFailed = std::function<void(const SourcePlan& plan, const Error& why)>;
  void on_source_failed(OnSourceFailed failed) { source_failed_ = std::move(failed); }

  // Whether a lane has yet to make the shards of a type: nobody knows yet whether those have their logs.
  bool is_opening() const { return opening_.load(std::memory_order_acquire) > 0; }

  // `placement`: that of the message's type. False where the lane's inbox is full: the message is lost, its
  // `on_reply` left.
  bool put(const Placement& placement, Message& message);

 private:
  struct AwayShard {
    bool has_closed = false;
    std::vector<SourcePlan> sources;  // without a cluster: that go with it, or have come since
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
  std::unique_ptr<RemoteReceiver> receiver_;  // null: the host runs alone
  std::atomic<std::uint64_t> bad_frames_{0};
  mutable std::mutex mutex_;  // of what follows
  std::vector<std::shared_ptr<const OpenType>> types_;
  std::function<void()> type_opened_;
  std::map<ShardKey, AwayShard> away_;  // that close, or are not here
  ShardSources shard_sources_;          // in a cluster
  std::set<TypeNumber> withdrawn_;
  std::set<SourceIndex> held_sources_;
  std::atomic<std::uint32_t> opening_{0};  // types, each as often as lanes have yet to open it
};

}  // namespace shoal::lanes
