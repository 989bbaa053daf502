#pragma once
// LaneGroup owns the lanes of a host, and assigns shards to them. It is owned by the host's composition root.
// Any thread may call the members that are not tagged [control].

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/group/active_limits.hpp"
#include "host/engine/group/lane_choice.hpp"
#include "host/engine/group/paused_sources.hpp"
#include "host/engine/group/read_ahead_table.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/messages/message.hpp"
#include "host/engine/messages/task_queue.hpp"
#include "host/engine/partitions/shard_sources.hpp"
#include "host/engine/partitions/stopped_partitions.hpp"
#include "host/engine/remote/homes.hpp"
#include "host/engine/turns/crash_list.hpp"
#include "host/engine/turns/sink_format.hpp"
#include "journal/ids.hpp"

namespace shoal::engine {

using PolicyOf = std::function<Result<TypePolicy>(const modules::EntityType&)>;

// How a type's entity ids map to its shards.
struct TypeLayout {
  std::shared_ptr<Placement> placement;
  std::string partitioner{};  // the placement's detail::ShardFunction
};

// The parameters with which a shard opens on a cluster member.
struct ShardOpening {
  std::optional<journal::Decision> decision;  // the coordinator's assignment; nullopt without a cluster
  // The encoded Kafka offsets at which the shard's previous host stopped; may be empty.
  std::string handover;
  // The newest state format version in the log, as far as the coordinator knows.
  std::uint32_t state_version = 0;
};

class Lane;
class RemoteReceiver;
class Shard;
class SourceReader;
class WatermarkBoard;
struct TypePlan;

class LaneGroup {
 public:
  // The lanes run only after `start`. `policy_of` returns a type's policy. `limits` must outlive this object.
  LaneGroup(std::vector<std::unique_ptr<Lane>> lanes, PolicyOf policy_of, ActiveLimits& limits);
  ~LaneGroup();

  // `admit` is called for each type before it is opened, and may refuse the type.
  // Requires: no type is open.
  using AdmitType = std::function<Result<void>(const std::string& type, std::uint32_t shard_count)>;
  void on_new_type(AdmitType admit) { admit_ = std::move(admit); }

  void start();  // [control]
  // Starts the graceful shutdown of all lanes (see Lane::drain). `ended` tells when it is complete.
  void drain();  // [control]
  bool ended() const;
  // Describes the lanes that have not ended, and what each is waiting for.
  std::string unended() const;
  void join();  // [control]
  // Makes every lane start a round.
  void wake();
  const WatermarkBoard& watermarks() const;

  std::uint32_t count() const { return static_cast<std::uint32_t>(lanes_.size()); }
  Lane& lane(LaneIndex index) { return *lanes_[index.value]; }
  const Lane& lane(LaneIndex index) const { return *lanes_[index.value]; }

  // Returns the lane that has the shard.
  Lane& lane(const OpenType& type, ShardId shard) { return lane(type.placement->lane_of(shard)); }
  // Runs `work` on the shard's lane. It gets a null Shard if the shard is not there. If the lane has drained,
  // `fail` gets `unavailable` instead. A lane that is stuck calls neither.
  using ShardTask = std::function<void(Lane&, Shard*)>;
  void on_shard(const OpenType& type, ShardId shard, std::function<void(Error)> fail, ShardTask work);
  void on_each_lane(const Task& task);
  // `read` runs on each lane. `done` runs on the lane that finishes last, and gets the lanes' results
  // concatenated in lane order.
  template <class Item>
  void gather(std::function<std::vector<Item>(Lane&)> read, std::function<void(std::vector<Item>)> done);

  // Lets entities send messages to a type whose module is not on this host. The type has no shards here until
  // it is opened.
  void make_known(const Catalogue::Entry& type);
  // From now on, a turn that fails because the type is not known yet is retried. Repeated calls do nothing.
  void expect_type(const std::string& name);
  // Checks a type before it is opened. Fails with `refused` if the type's journal contradicts its
  // settings, and with `unavailable` if that is not known yet.
  Result<void> admit_type(const modules::EntityType& type, std::uint32_t shard_count) const;
  // Returns the type's policy under the current configuration, or why the type does not fit that. [control]
  Result<TypePolicy> policy_of(const modules::EntityType& type) const { return policy_of_(type); }
  // Opens an entity type with the module versions in `rollout`, and returns the type's entry. Each shard is
  // assigned to a lane, which creates the shard. In a cluster, each shard waits for `open_shard` instead. A
  // local type opens as it does without a cluster.
  // Requires: `admit_type` has succeeded, and no two callers open the same type.
  std::shared_ptr<const OpenType> open_type(modules::Rollout rollout, TypeLayout layout,
                                            const TypePolicy& policy);
  // Requires: `policy_of` succeeds.
  std::shared_ptr<const OpenType> open_type(modules::Rollout rollout,
                                            const std::shared_ptr<Placement>& placement,
                                            std::string partitioner = {});
  // Passes on what TypePolicy::follow_additions takes from the policy. [control]
  void follow_additions(const OpenType& type, const TypePolicy& policy);
  // Applies a rollout, which says which generations (loaded module versions) run the type's entities.
  // Entities that could not switch generation earlier are tried again. `OpenType::rollout` shows the
  // progress. Entities on a generation that the new rollout lacks switch first, or are reset.
  // Requires: if the rollout has a `new_type`, its `old_type` is a generation of the previous rollout.
  // Otherwise, either it keeps a generation of the previous rollout, or all shards of the type have closed.
  // [control]
  void roll_out(const OpenType& type, modules::Rollout rollout);
  // No worker starts without a message until each `hold_workers` has been followed by a `release_workers`.
  // The host holds workers while it opens types, because their first turns may send to any of them. [control]
  void hold_workers();
  void release_workers();

  // `types` returns all types that were opened. The callback `opened` is called, on the thread that made the
  // change, after a type was opened, rolled out, withdrawn, restored or reopened, or has to be reopened.
  std::vector<std::shared_ptr<const OpenType>> types() const;
  // Returns null if the type was never opened.
  std::shared_ptr<const OpenType> find_type(const std::string& name) const;
  void on_type_opened(std::function<void()> opened);

  // Closes a shard, as Lane::close_shard does. `done` is called on the shard's lane with the handover: the
  // encoded Kafka offsets for the shard's next host. Without a cluster, the shard's messages are refused
  // until it is opened again.
  // Requires: the last command for the shard was to open it, and `drain` was not called. [any-thread]
  void close_shard(const OpenType& type, ShardId shard, std::chrono::milliseconds limit,
                   std::function<void(std::string handover)> done);
  // Opens a shard that is not on this host yet, with its sources, on the lane that LaneChoice picks. Returns
  // false, and does nothing, if the type is withdrawn, may reopen or has been replaced. [any-thread]
  bool open_shard(const OpenType& type, ShardId shard, const ShardOpening& opening = {});

  // Starts replaying the log of a shard that another host runs (see shard_log/read_ahead.md). `open_shard`
  // then continues from there. The lane retries every failure, until `stop_reading_ahead`, `open_shard`,
  // `drain` or `withdraw_type`. Returns false, and does nothing, when `open_shard` would. Repeated calls have
  // no effect. Requires: the type is durable; the shard was never opened here, or its close has completed.
  // [any-thread]
  bool read_ahead(const OpenType& type, ShardId shard);
  void stop_reading_ahead(const OpenType& type, ShardId shard);
  // Returns nullopt if the shard is not read ahead. Does not wait for the lane. [any-thread]
  std::optional<ReadAheadProgress> read_ahead_progress(const OpenType& type, ShardId shard) const;

  // Withdraws a type, which prevents its shards from opening. Without a cluster, the type's shards close, and
  // their sources are kept for a later reopening. In a cluster, the host stops offering the type, so the
  // coordinator moves the shards away.
  // It cancels a reopen. Requires: `drain` was not called. [control]
  void withdraw_type(const OpenType& type);
  bool is_withdrawn(const OpenType& type) const;
  // Call it whenever the lanes get other sinks. [control]
  void follow_sinks(const SinkFormats& formats) {
    awaits_sinks_ = !are_open(formats) && (awaits_sinks_ || types().empty());
  }
  // Whether no type has started yet, because a sink is not open.
  bool awaits_sinks() const { return awaits_sinks_; }
  // Whether the type waits for a replica that it reads, for its module to get ready, or for a sink.
  bool is_preparing(const OpenType& type) const;
  // Whether crashes have suspended a loaded version of the type on this host.
  Suspension suspension_of(const OpenType& type) const;
  // Whether the type is withdrawn or may be reopened, and all of its local shards have closed.
  bool has_closed(const OpenType& type) const;
  // Undoes `withdraw_type`. Requires: the type has a generation; if the type is withdrawn, `has_closed` is
  // true. [control]
  void restore_type(const OpenType& type);

  // A type is reopened in three steps. `want_reopen` names the definition that this host has to run next. In
  // a cluster, the coordinator then closes all shards of the type, and the sharding thread calls
  // `allow_reopen` once the table has that definition and no shard runs here. The control thread then
  // replaces the OpenType. Without a cluster, or for a local type, `want_reopen` closes the shards itself,
  // and their messages wait.
  void want_reopen(const OpenType& type, std::uint64_t definition);  // [control]
  // Returns the type's own definition unless another one is wanted.
  std::uint64_t wanted_definition(const OpenType& type) const;
  void allow_reopen(const OpenType& type, std::uint64_t definition);
  // Whether `allow_reopen` was called with the wanted definition.
  bool may_reopen(const OpenType& type) const;
  // Whether messages wait for a type whose shards this host has closed in order to reopen it.
  bool has_paused_types() const;
  // Replaces the type, and drops its sources. The type keeps its rollout and its counters, and its placement
  // if `layout` is equivalent. A withdrawn type is restored. Returns null, and does nothing, before
  // `has_closed` or after `drain`.
  // Requires: `want_reopen` was called with the policy's definition; the type has a generation. [control]
  std::shared_ptr<const OpenType> reopen_type(const OpenType& type, TypeLayout layout,
                                              const TypePolicy& policy);
  // Closes the Kafka consumers of the dropped sources, which may block.
  void close_dropped_readers();

  // --- In a cluster
  bool is_in_cluster() const { return receiver_ != nullptr; }
  // Makes the lanes route messages by this table, which maps shards to hosts. Call it before the commands to
  // open and close shards that result from the table. [one thread]
  void follow(const std::shared_ptr<const Homes>& homes);
  // Lets non-durable shards run turns until either time has passed. After that their work waits for the next
  // call, and they close without `on_stop`. There is no limit before the first call. [any-thread]
  void set_lease(Clock::time_point until, std::chrono::system_clock::time_point until_wall);
  // Updates LaneChoice with the shards' work since the last call, `elapsed_ms` ago. [one thread]
  void weigh(std::int64_t elapsed_ms);
  // Receives the bytes that the host with the uid `from` sent over its HostLink. Never blocks. The error
  // invalid_argument means that some or all of the bytes were dropped, and counted in `bad_frames`. [one
  // thread]
  Result<void> receive(std::uint64_t from, std::string_view bytes);
  // Whether the other members have received everything from this host's lanes, and will send them nothing
  // more. This is meaningful once `Homes::is_leaving` is set.
  bool has_parted() const;
  std::uint64_t bad_frames() const { return bad_frames_.load(std::memory_order_relaxed); }

  // Makes each lane consume the plan's partitions that feed its shards, now and later. In a cluster, the
  // plan's start offsets are ignored: a partition starts at the offset in its shard's log or handover. If
  // neither has an offset, the lane reports `PartitionEvent::Kind::start_wanted`, and waits for `give_start`.
  // Does nothing if the type has been replaced. [any-thread]
  void open_source(const OpenType& type, SourcePlan plan);
  // The consumer group that a type's shards follow, and the shards whose partitions it has assigned to this
  // host.
  struct GroupShards {
    std::string group;  // empty if the type follows no group
    std::vector<ShardId> shards;
  };
  GroupShards group_shards(const OpenType& type) const;
  void give_start(const OpenType& type, Partition partition, FoundStart found);
  // Submits a task to the lane of a shard. If the shard is closing or closed, the task waits until the shard
  // has reopened with its sources. In a cluster, such a task is dropped instead. [any-thread]
  void submit(const OpenType& type, ShardId shard, Task task);
  // The following two functions hold and resume sources on all lanes. A join does not wait for a held source,
  // so the sources of one type must start with one call. [any-thread]
  void hold_source(SourceIndex source);
  void resume_sources(const std::vector<SourceIndex>& sources);
  // These two set the members of PausedSources. A paused source reads nothing, whether or not it is held, and
  // also when it is opened later. [any-thread]
  void set_paused_sources(const std::set<std::string>& entries);
  void set_source_streams(PausedSources::Streams streams);
  PausedSources pauses() const;
  std::set<std::string> paused_sources() const;
  // `failed` is called on a lane that can't read its partitions. Requires: no source is open.
  using OnSourceFailed = std::function<void(const SourcePlan& plan, const Error& why)>;
  void on_source_failed(OnSourceFailed failed) { source_failed_ = std::move(failed); }

  // Whether some lane has yet to create the shards of a type, so that the state of those shards' logs is
  // unknown.
  bool is_opening() const { return opening_.load(std::memory_order_acquire) > 0; }

  // Sends a message to its shard's lane. `placement` belongs to the message's entity type. Returns false if
  // the lane's inbox is full; the message is then not sent, and keeps its `on_reply`.
  bool put(const Placement& placement, Message& message);

 private:
  struct AwayShard {
    bool has_closed = false;
    std::vector<SourcePlan> sources;  // without a cluster, the sources to reopen with the shard
    std::vector<Task> tasks;
  };

  struct Reopening {
    std::uint64_t definition = 0;
    bool is_allowed = false;
  };

  // Whether the cluster's coordinator decides where the type's shards are.
  bool is_allocated(const OpenType& type) const { return is_in_cluster() && !type.is_local; }
  std::shared_ptr<OpenType> make_type(std::shared_ptr<TypeRollout> rollout, TypeLayout layout,
                                      const TypePolicy& policy) const;
  void on_lane(LaneIndex index, Task task);
  void notify_of_type();
  void close_own_shards(const OpenType& type);
  // The following functions require that `mutex_` is held.
  const OpenType& current(const OpenType& type) const;
  bool may_open_shards(const OpenType& type) const;
  bool are_shards_closed(const OpenType& type) const;
  void drop_shards_and_sources(const OpenType& type);
  void put_type(const OpenType& type, const TypePolicy& policy,
                const std::function<void(Lane&, TypePlan)>& open);
  void follow_pauses();
  void stop_reader(const OpenType& type, ShardId shard);
  void put_sources(LaneIndex lane, std::vector<SourcePlan> plans);

  std::vector<std::unique_ptr<Lane>> lanes_;
  PolicyOf policy_of_;
  ActiveLimits& limits_;
  AdmitType admit_;
  OnSourceFailed source_failed_;
  LaneChoice choice_;
  std::unique_ptr<RemoteReceiver> receiver_;  // null without a cluster
  std::atomic<std::uint64_t> bad_frames_{0};
  std::atomic<bool> awaits_sinks_{false};
  mutable std::mutex mutex_;  // guards the following members
  std::vector<std::shared_ptr<const OpenType>> types_;
  std::function<void()> type_opened_;
  std::map<ShardKey, AwayShard> away_;    // the shards that are closing, or are not on this host
  ShardSources shard_sources_;            // used only in a cluster
  StoppedPartitions stopped_partitions_;  // used only without one
  std::vector<std::unique_ptr<SourceReader>> dropped_readers_;
  std::vector<std::shared_ptr<Placement>>
      former_placements_;  // other threads may still pass them to `choice_`
  bool is_draining_ = false;
  ReadAheadTable readers_;
  std::set<TypeNumber> withdrawn_;
  std::map<TypeNumber, Reopening> reopenings_;
  std::set<SourceIndex> held_sources_;
  std::set<std::string> expected_types_;
  PausedSources pauses_;
  std::set<std::string> paused_sources_;            // the result of `pauses_.names()`
  std::map<TypeNumber, SourcePlan> group_sources_;  // the sources that have joined a consumer group
  std::atomic<std::uint32_t> opening_{0};           // counts the pending openings, one per type and lane
};

template <class Item>
void LaneGroup::gather(std::function<std::vector<Item>(Lane&)> read,
                       std::function<void(std::vector<Item>)> done) {
  struct Parts {
    std::atomic<std::size_t> outstanding{0};
    std::vector<std::vector<Item>> of_lanes;
    std::function<void(std::vector<Item>)> done;
  };
  const auto parts = std::make_shared<Parts>();
  parts->outstanding = count();
  parts->of_lanes.resize(count());
  parts->done = std::move(done);
  for (std::uint32_t index = 0; index < count(); ++index) {
    on_lane(LaneIndex{index}, [parts, read, index](Lane& lane) {
      parts->of_lanes[index] = read(lane);
      if (parts->outstanding.fetch_sub(1) > 1) return;
      std::vector<Item> all;
      for (const std::vector<Item>& part : parts->of_lanes) all.insert(all.end(), part.begin(), part.end());
      parts->done(std::move(all));
    });
  }
}

}  // namespace shoal::engine
