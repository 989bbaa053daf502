#pragma once
// ShardSharedState holds the state that all shards of one lane share. Only that lane, which owns the object,
// uses it.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>

#include "host/engine/counters/log_bound.hpp"
#include "host/engine/counters/turn_watch.hpp"
#include "host/engine/entities/monitoring/followed_entities.hpp"
#include "host/engine/entities/shard_lists.hpp"
#include "host/engine/entities/timers/timer_queue.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/messages/outputs.hpp"
#include "host/engine/replicas/replica_board.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/engine/turns/crash_board.hpp"
#include "host/engine/turns/entity_watches.hpp"
#include "journal/lane_store.hpp"

namespace shoal::engine {

class SpanQueue;

// The limit on the timers that the entities of one lane may set. The lane's queue is twice as large, to leave
// space for receive timeouts, stop timeouts and ask timeouts.
inline constexpr std::uint32_t entity_timers_max = 16'000'000;
inline constexpr std::uint32_t lane_timers_max = 2 * entity_timers_max;

struct ShardSharedState {
  Outputs outputs;  // the outputs of handlers that need not wait for a log commit
  TimerQueue timers{lane_timers_max};
  std::deque<EntityRef> ready;  // entities that may run their queued messages
  ShardLists lists;
  SpanQueue* spans = nullptr;  // null if tracing is off
  TellTimes tell_times;
  LaneClock clock;
  bool is_congested = false;   // messages for another lane or host are backing up
  bool are_sinks_open = true;  // otherwise no further type starts, because any type may emit to any sink
  bool is_standalone = false;  // no other member could run a type that waits for a sink
  // The lane looks for workers to start without waiting for its next tick, for example as a shard has opened.
  bool are_workers_due = false;
  bool are_reminders_due = false;  // likewise for reminders, as some that are due have not run yet

  // While this is true, non-durable shards are suspended (see TurnLease). The two queues hold what has become
  // due or ready in those shards meanwhile.
  bool is_lease_expired = false;
  std::deque<TimerQueue::Due> suspended_timers;
  std::deque<EntityRef> suspended_ready;

  // True while the lane has so many unanswered asks that the `asking_types` pause consuming Kafka records.
  bool is_ask_window_full = false;
  std::set<TypeNumber> asking_types;    // the types whose entities have made asks on this lane
  std::size_t ordered_ask_bytes = 0;    // the sum of OrderedAsks::bytes over the shards
  journal::LaneStore* store = nullptr;  // null if passivated states stay in memory
  std::size_t store_backlog = 0;        // the bytes of states that are not in the state store yet
  std::size_t recovered_backlog = 0;    // likewise for states from recoveries, which are counted separately
  std::size_t read_ahead_backlog = 0;   // likewise for the shards that are read ahead
  bool is_store_stuck = false;          // a write to the state store has failed, and is being retried
  bool are_rows_full = false;           // the lane must evict rows before it runs turns or replays
  EntityWatches watches;
  FollowedEntities followed;
  // Lets other threads see which entity's handler the lane is running.
  TurnWatch turn_watch;
  LogBound stop_timeout_lines;               // limits the log lines about entities that did not stop in time
  LogBound trace_lines;                      // limits the log lines about shards whose turns are traced
  LogBound feed_lines;                       // limits the log lines about states that cannot be replicated
  const CrashBoard* crashes = nullptr;       // may be null
  std::shared_ptr<const Replicas> replicas;  // what turns read; null if no type reads a replica
};

}  // namespace shoal::engine
