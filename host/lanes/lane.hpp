#pragma once
// Lane: one worker thread with everything it owns. It says in which order its parts work: a round (`work`),
// a tick, and the end. The walk of a record is in record_run.cpp.
//
// Threads: members tagged [lane] run on the lane's thread only, the others on any. Owned by the composition
// root, which joins it before the producer, the types and the counters' readers go. Nothing on the hot path
// allocates, locks or waits; the lane sleeps in one place, in the inbox.

#include <atomic>
#include <cstdint>
#include <ctime>
#include <functional>
#include <memory>
#include <string_view>
#include <thread>
#include <vector>

#include "host/lanes/messages/message.hpp"
#include "host/lanes/run/blocking_run.hpp"
#include "host/lanes/run/closing_shards.hpp"
#include "host/lanes/run/due_turns.hpp"
#include "host/lanes/run/ready_run.hpp"
#include "host/lanes/run/rollout_run.hpp"

namespace shoal::lanes {

// The steps of a lane's life. The last ones have an order, and each may take its time.
enum class LaneStep : std::uint8_t { runs, commits, last_turns, outputs, handles, ended };

// Names what a lane that is told to end waits for in that step.
std::string_view text_of(LaneStep step);

class Lane {
 public:
  using Options = LaneOptions;

  explicit Lane(Options options);
  // Requires: `join` was called, if `start` was, and then that of the pools of its types.
  ~Lane();
  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  // All lanes of the host, by number. Requires: called before `start`; they outlive each other's threads.
  void connect(const std::vector<Lane*>& lanes);
  // Wakes it; may outlive everything but the lane.
  std::function<void()> waker() {
    return [this] { put(std::span<const kafka::DeliveryReport>{}); };
  }
  // The logs of its durable shards, which wake it. Requires: called before `start`, if any type is durable.
  void use_log(std::unique_ptr<journal::LaneLog> log);
  // The store for states of entities that are not active; it wakes the lane. Without it they stay in memory,
  // and so they do, up to `unwritten_bytes_max`, where it cannot be written. Requires: called before `start`
  // and before any type is opened.
  void use_store(std::unique_ptr<journal::LaneStore> store, std::size_t unwritten_bytes_max = 0);
  void start();
  // Does what the lane's thread does, once: a round, with what is due by the clock, or a sleep where the
  // last round found nothing to do; at the end the last acts. False: the lane has ended. The caller's
  // thread is the lane's. Requires: connected, and `start` was not called. [lane]
  bool run_once();

  // `drain` follows. Called for all lanes first, so that none ends while another still needs it.
  void announce_drain();
  // Stops intake, finishes what was taken, waits for acknowledgements, commits, gives every entity its last
  // turn and ends the thread.
  void drain();
  void join();
  LaneStep step() const { return step_.load(std::memory_order_acquire); }
  bool ended() const { return step() == LaneStep::ended; }

  // False where the inbox is full: the parcel is left with the caller.
  bool put(std::unique_ptr<MessageBatch>& message_batch) { return ctx_.inbox.put(message_batch); }
  void put_remote(std::unique_ptr<MessageBatch> message_batch) {
    ctx_.inbox.put_always(std::move(message_batch));
  }
  void put(Task task) { ctx_.inbox.put(std::move(task)); }
  void put(std::span<const kafka::DeliveryReport> reports) { ctx_.inbox.put(reports); }

  const Options& options() const { return ctx_.options; }
  const LaneCounters& counters() const { return ctx_.counters; }
  // Of the messages and replies that wait in its inbox.
  std::size_t inbox_bytes() const { return ctx_.inbox.bytes(); }
  // Processor time of its thread, where it spins, too; 0 once it has ended. Requires: between `start` and
  // `join`.
  double cpu_seconds() const;
  // The turn it is inside of.
  const TurnWatch& turn_watch() const { return ctx_.shared_state.turn_watch; }

  // --- Orders, which other threads give as tasks. [lane]
  // The lane looks for work so long before it sleeps, from now on.
  void set_spin(std::chrono::microseconds spin) { spin_ = spin; }
  // Turns may address the type from now on.
  void make_known(const Catalogue::Entry& type);
  // Makes a type known, and this lane's shards of it; in a cluster none. Requires: not opened before.
  void open_type(TypePlan plan);
  // See RolloutRun::follow.
  void roll_out(TypeNumber type, std::shared_ptr<const modules::Rollout> rollout, std::uint64_t number) {
    rollouts_.follow(type, std::move(rollout), number);
  }
  // Makes a shard of an open type. Requires: its placement says this lane, and it is not here. In a
  // cluster it needs the decision for this host, and the state version that the coordinator knows of its log.
  void open_shard(TypeNumber type, ShardId shard, const std::optional<journal::Decision>& decision = {},
                  std::uint32_t state_version = 0);
  // See ClosingShards::close.
  void close_shard(TypeNumber type, ShardId shard, std::chrono::milliseconds limit, OnShardClosed done);
  // In a cluster: see LaneGroup::follow, and HostQueues::credit.
  void follow(const std::shared_ptr<const Homes>& homes);
  void credit(HostIndex host, const Credit& credit) { remote_->credit(host, credit); }
  // See LaneSources::open.
  Result<void> open_source(SourcePlan plan);
  // See LaneSources::begin.
  void begin_partition(const FoundStart& found) { sources_.begin(found); }
  // Does something with a source that is read here; nothing where it is not.
  void with_source(SourceIndex source, const std::function<void(SourceReader&)>& act);
  // Counts the entities that may leave memory for want of it; passivates some of them. Bounded steps, one a
  // tick.
  void count_sheddable(std::uint32_t now_tick, Shedding::OnCensus done);
  void shed(const ShedCommand& command, Shedding::Shed done);
  // Writes all of the shard anew, if it is open here, since its log has lost something.
  void make_checkpoint(const journal::LogShard& shard) const;

  // --- Looks from outside. [lane]
  // The memory of a type's entities across their lives, on this lane; null where the type is not open.
  TypeMemory* find_memory(TypeNumber type) const;
  // Null where the shard is not here.
  Shard* find_shard(TypeNumber type, ShardId shard) const { return ctx_.shards.find(type, shard); }
  void for_each_shard(TypeNumber type, const std::function<void(Shard&)>& visit) const;
  // See inspection.hpp.
  void describe_entity(TypeNumber type, ShardId shard, std::string_view id, OnDescribed done);
  void read_history(TypeNumber type, ShardId shard, journal::EntityRecords::Wanted wanted,
                    const LogReads::Done& done);
  // The lists in which its shards stand, and their timers: a simulator checks them.
  ShardSharedState& shared_state() { return ctx_.shared_state; }

 private:
  bool work();
  bool run_tasks();
  bool run_moves();
  void tick();
  void show_waiting();
  void sleep();
  void wait(std::chrono::milliseconds timeout, WakeFor wake_for);
  bool is_drained();
  bool awaits_replies();
  void end_asks();
  void end();
  void stop_blocking();
  void turn_away();
  void enter(LaneStep step) { step_.store(step, std::memory_order_release); }

  // A part knows only parts that stand before it.
  LaneContext ctx_;
  Outflow outflow_{ctx_};
  RemoteRouter* const remote_ = outflow_.messages().remote();  // null: the host runs alone
  LaneSources sources_{ctx_};
  RecordRun records_{ctx_, outflow_, sources_};
  ReliableTells tells_{ctx_, outflow_};
  MessageRun messages_{ctx_, outflow_, tells_, [this] { run_tasks(); }};
  ReadyRun ready_{ctx_, outflow_, records_, messages_};
  BlockingRun blocking_{ctx_, outflow_, records_, messages_};
  DueTurns due_{ctx_, outflow_};
  RolloutRun rollouts_{ctx_, outflow_, blocking_};
  DurableShards durable_{ctx_, outflow_, sources_, records_, messages_};
  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};

  std::chrono::microseconds spin_ = ctx_.options.spin;
  bool was_idle_ = false;
  Clock::time_point tick_due_{};
  Clock::time_point rotate_due_{};
  std::optional<Clock::time_point> replies_until_;  // set when it begins to drain
  std::atomic<LaneStep> step_{LaneStep::runs};
  std::thread thread_;
  clockid_t cpu_clock_{};  // of the thread
};

}  // namespace shoal::lanes
