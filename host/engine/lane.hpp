#pragma once
// A Lane is one worker thread together with everything that the thread owns: shards, their entities, and
// Kafka consumers. This class defines the order in which the lane's components run: in a round (one iteration
// of the lane's loop, see `work`), in a tick (the periodic work, every 100 ms), and at shutdown.
// inputs/record_run.cpp shows the path of a Kafka record. Features add their own work as LaneParts.
//
// Members tagged [lane] run only on the lane's thread, and the others on any thread. The host's composition
// root owns the lane, and joins the thread before destroying the producer, the entity types and the readers
// of the lane's counters. Nothing on the hot path allocates, locks or blocks; the lane sleeps only in its
// inbox.

#include <atomic>
#include <cstdint>
#include <ctime>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/context/lane_step.hpp"
#include "host/engine/inputs/blocking_run.hpp"
#include "host/engine/inputs/crash_run.hpp"
#include "host/engine/inputs/due_turns.hpp"
#include "host/engine/inputs/forward_run.hpp"
#include "host/engine/inputs/ready_run.hpp"
#include "host/engine/messages/message.hpp"
#include "host/engine/outputs/write_back.hpp"
#include "host/engine/shards/closing_shards.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

// The components of a lane that features may use. [lane]
struct LaneCore {
  LaneContext& ctx;
  Outflow& outflow;
  LaneSources& sources;
  MessageRun& messages;
  BlockingRun& blocking;
  ReadAheads& read_aheads;
  const DurableShards& durable;
};

class Lane {
 public:
  using Options = LaneOptions;

  explicit Lane(Options options);
  // Requires: if the lane was started, its thread has been joined first, and then the thread pools of its
  // blocking types.
  ~Lane();
  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  const LaneCore& core() const { return core_; }
  // Constructs a feature's part from `arguments`. Requires: called before `start`, or by a task.
  template <class Part, class... Arguments>
  void add_part(PartSchedule schedule, Arguments&... arguments) {
    parts_.push_back({schedule, std::make_unique<Part>(arguments...)});
  }
  // Requires: such a part has been added. [lane]
  template <class Part>
  Part& part() const {
    for (const ScheduledPart& one : parts_) {
      if (auto* found = dynamic_cast<Part*>(one.part.get())) return *found;
    }
    SHOAL_ASSERT(false);
  }

  // Passes all lanes of the host, indexed by lane number.
  // Requires: called before `start`; no lane is destroyed while another lane's thread runs.
  void connect(const std::vector<Lane*>& lanes);
  // The board that the connected lanes share. [any-thread]
  WatermarkBoard& watermarks() const { return *ctx_.watermarks; }
  FrontierBoard& frontiers() const { return *ctx_.frontiers; }
  // Returns a function that wakes the lane. The function is valid as long as the lane exists.
  std::function<void()> waker() {
    return [this] { put(std::span<const kafka::DeliveryReport>{}); };
  }
  // Sets the log for the lane's durable shards. The log wakes the lane when it has results.
  // Requires: called before `start`, if any type is durable.
  void use_log(std::unique_ptr<journal::LaneLog> log);
  // Sets the store for passivated entities' states. The store wakes the lane when it has results. Without a
  // store, the states stay in memory. While the store cannot be written, up to `unwritten_bytes_max` of
  // states stay in memory too.
  // Requires: called before `start`, and before any type is opened.
  void use_store(std::unique_ptr<journal::LaneStore> store, std::size_t unwritten_bytes_max = 0);
  void start();
  // Runs one iteration of the lane's loop on the calling thread. An iteration is a round plus any due tick,
  // or a sleep if the last round was idle, or finally the shutdown. Returns false once the lane has ended.
  // Requires: `connect` was called, and `start` was not. [lane]
  bool run_once();

  // Call this on all lanes before `drain`, so that no lane ends while another lane still needs it.
  void announce_drain();
  // Stops consuming, finishes the work in flight, waits for acknowledgements, commits offsets, runs every
  // entity's `on_stop` and ends the thread.
  void drain();
  void join();
  LaneStep step() const { return step_.load(std::memory_order_acquire); }
  bool ended() const { return step() == LaneStep::ended; }

  // Returns false if the inbox is full; the caller then keeps the batch.
  bool put(std::unique_ptr<MessageBatch>& message_batch) { return ctx_.inbox.put(message_batch); }
  // Queues a batch from another host, even if the inbox is full, because that host does its own flow control.
  void put_remote(std::unique_ptr<MessageBatch> message_batch) {
    ctx_.inbox.put_always(std::move(message_batch));
  }
  void put(Task task) { ctx_.inbox.put(std::move(task)); }
  void put(std::span<const kafka::DeliveryReport> reports) { ctx_.inbox.put(reports); }

  // See LaneGroup::set_lease.
  void set_lease(Clock::time_point until, std::chrono::system_clock::time_point until_wall);

  const Options& options() const { return ctx_.options; }
  const LaneCounters& counters() const { return ctx_.counters; }
  // The size of the messages and replies in the lane's inbox.
  std::size_t inbox_bytes() const { return ctx_.inbox.bytes(); }
  // The CPU time of the lane's thread, including busy-waiting, or 0 once the thread has ended.
  // Requires: called between `start` and `join`.
  double cpu_seconds() const;
  // Lets other threads see which turn (entity handler) the lane is running.
  const TurnWatch& turn_watch() const { return ctx_.shared_state.turn_watch; }

  // --- Commands, which other threads submit as tasks [lane]
  // Sets how long the lane polls for work before it sleeps.
  void set_spin(std::chrono::microseconds spin) { spin_ = spin; }
  // Later turns emit to the table's sinks. Records that were emitted earlier keep their topics.
  void follow_outputs(const OutputTable& table) {
    ctx_.set_outputs(table);
    blocking_.share_sinks();
  }
  // See LaneGroup::hold_workers.
  void hold_workers() { due_.hold_workers(); }
  void release_workers() { due_.release_workers(); }
  // Lets the lane's entities send messages to the type.
  void make_known(const Catalogue::Entry& type);
  void expect_type(std::string name) { ctx_.catalogue.expect(std::move(name)); }
  // Makes a type known. Without a cluster, or if the type is local, also creates this lane's shards of it.
  // Requires: the type is not open, or `vacate_type` was called last.
  void open_type(TypePlan plan);
  // From `begin_reopen` until `open_type` or `cancel_reopen`, messages wait for the type's closed shards.
  void begin_reopen(TypeNumber type) const {
    if (TypeMemory* memory = find_memory(type)) memory->is_reopening = true;
  }
  void cancel_reopen(TypeNumber type) {
    if (TypeMemory* memory = find_memory(type)) memory->is_reopening = false;
    messages_.take_up_waiting();
  }
  // Drops what the type's shards have left behind, and returns the readers of its sources.
  // Requires: the type's shards have closed, and none is read ahead.
  LaneSources::Readers vacate_type(TypeNumber type) {
    ctx_.shards.destroy_removed(type);
    for (const ScheduledPart& one : parts_) one.part->forget(type);
    return sources_.remove(type);
  }
  void follow_additions(TypeNumber type, const TypePolicy& policy) {
    ctx_.shards.follow_additions(type, policy);
  }
  // Sets which module versions run the type's entities. Progress is published under `number`.
  void roll_out(TypeNumber type, const std::shared_ptr<const modules::Rollout>& rollout,
                std::uint64_t number) {
    for (const ScheduledPart& one : parts_) one.part->roll_out(type, rollout, number);
  }
  // Creates a shard of an open type. In a cluster, `decision` is the coordinator's assignment of the shard to
  // this host, and `state_version` is the newest state format version that the coordinator knows to be in the
  // shard's log. Requires: the shard is assigned to this lane, and is not here yet.
  void open_shard(TypeNumber type, ShardId shard, const std::optional<journal::Decision>& decision = {},
                  std::uint32_t state_version = 0, StoppedReaders readers = {});
  // See LaneGroup::read_ahead. Like `open_shard`, it does not touch the state store until the shard's earlier
  // `readers` have ended.
  void read_ahead(TypeNumber type, ShardId shard, std::shared_ptr<ReadAheadStatus> status,
                  StoppedReaders readers = {}) {
    read_aheads_.start({type, shard}, std::move(status), std::move(readers));
  }
  void stop_reading_ahead(TypeNumber type, ShardId shard) { read_aheads_.stop({type, shard}); }
  // See ClosingShards::close.
  void close_shard(TypeNumber type, ShardId shard, std::chrono::milliseconds limit, OnShardClosed done);
  // The following two functions are used only in a cluster. See LaneGroup::follow and HostQueues::credit.
  void follow(const std::shared_ptr<const Homes>& homes);
  void credit(HostIndex host, const Credit& credit) { remote_->credit(host, credit); }
  // See LaneSources::open.
  Result<void> open_source(SourcePlan plan);
  void outline_source(SourceOutline outline) { sources_.set_outline(std::move(outline)); }
  // Starts consuming a partition whose start offset has been looked up (see LaneSources::begin).
  void begin_partition(const FoundStart& found) { sources_.begin(found); }
  // Calls `act` with the source's reader, if this lane consumes the source.
  void with_source(SourceIndex source, const std::function<void(SourceReader&)>& act);
  // See ShardTable::shed.
  ShedCandidates shed(const ShedCommand& command) { return ctx_.shards.shed(command); }
  // Requests a checkpoint (a full copy of the state) from a shard whose log has lost data. Does nothing
  // unless the shard is open on this lane.
  void make_checkpoint(const journal::LogShard& shard) const;
  // Submits the commits that are being paced.
  void submit_pending();

  // --- Inspection [lane]
  // Returns the object that this lane's shards of the type share, or null if the type is not open.
  TypeMemory* find_memory(TypeNumber type) const;
  // Returns null if the shard is not on this lane.
  Shard* find_shard(TypeNumber type, ShardId shard) const { return ctx_.shards.find(type, shard); }
  void for_each_shard(TypeNumber type, const std::function<void(Shard&)>& visit) const;
  // Exposes the shards' work lists and timers, for a simulator's checks.
  ShardSharedState& shared_state() { return ctx_.shared_state; }

 private:
  struct ScheduledPart {
    PartSchedule schedule;
    std::unique_ptr<LanePart> part;
  };

  bool work();
  bool run_parts(RoundStage stage, bool worked);
  void tick_parts(TickStage stage);
  bool run_tasks();
  bool run_moves();
  void tick();
  bool sleep();
  void wait(std::chrono::milliseconds timeout, WakeFor wake_for);
  bool is_drained();
  bool awaits_replies();
  void end_asks();
  void begin_end();
  bool awaits_other_lanes();
  void end();
  void stop_blocking();
  void turn_away();
  void enter(LaneStep step) { step_.store(step, std::memory_order_release); }

  // Each component depends only on the members declared before it.
  LaneContext ctx_;
  Outflow outflow_{ctx_};
  WriteBack write_back_{ctx_, outflow_.backlog()};
  RemoteRouter* const remote_ = outflow_.messages().remote();  // null without a cluster
  LaneSources sources_{ctx_};
  RecordRun records_{ctx_, outflow_, sources_};
  ReliableTells tells_{ctx_, outflow_};
  ForwardRun forwards_{ctx_, outflow_, sources_, records_, tells_};
  MessageRun messages_{ctx_, outflow_, tells_, [this] { run_tasks(); }};
  Settler settler_{ctx_, outflow_, records_, messages_, tells_};
  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
  CrashRun crashes_{ctx_, outflow_, settler_};
  BlockingRun blocking_{ctx_, outflow_, settler_};
  DueTurns due_{ctx_, outflow_};
  ReadAheads read_aheads_{ctx_};
  DurableShards durable_{ctx_, outflow_, sources_, records_, messages_, read_aheads_};
  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};
  const LaneCore core_{ctx_, outflow_, sources_, messages_, blocking_, read_aheads_, durable_};
  std::vector<ScheduledPart> parts_;

  std::vector<Lane*> lanes_;  // all lanes of the host
  std::chrono::microseconds spin_ = ctx_.options.spin;
  bool was_idle_ = false;
  Clock::time_point tick_due_{};
  Clock::time_point rotate_due_{};
  // The deadline for replies, set when the lane starts draining.
  std::optional<Clock::time_point> replies_until_;
  std::atomic<LaneStep> step_{LaneStep::runs};
  std::thread thread_;
  clockid_t cpu_clock_{};  // measures the CPU time of `thread_`
};

}  // namespace shoal::engine
