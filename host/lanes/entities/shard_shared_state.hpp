#pragma once
// ShardSharedState: the state that all shards of one lane share. Owned by the lane and used only there.

#include <cstddef>
#include <cstdint>
#include <deque>

#include <set>

#include "host/lanes/entities/shard_lists.hpp"
#include "host/lanes/ledgers/tell_windows.hpp"
#include "host/lanes/ledgers/timer_queue.hpp"
#include "host/lanes/messages/outputs.hpp"
#include "host/lanes/telemetry/log_bound.hpp"
#include "host/lanes/telemetry/turn_watch.hpp"
#include "journal/lane_store.hpp"

namespace shoal::lanes {

// A lane's limit for entities' timers. The queue is twice as large, for receive timeouts, stops and asks.
inline constexpr std::uint32_t entity_timers_max = 16'000'000;
inline constexpr std::uint32_t lane_timers_max = 2 * entity_timers_max;

struct ShardSharedState {
  Outputs outputs;  // of turns that do not wait for a log
  TimerQueue timers{lane_timers_max};
  std::deque<EntityRef> ready;  // entities that may run their queued messages
  ShardLists lists;
  TellTimes tell_times;
  bool is_congested = false;  // messages queue for another lane or host

  bool is_ask_window_full = false;
  std::set<TypeNumber> asking_types;    // whose entities have made asks on this lane
  journal::LaneStore* store = nullptr;  // null: inactive states stay in memory
  std::size_t store_backlog = 0;        // bytes of states that are not in the store yet
  bool is_store_stuck = false;          // it cannot be written, and is being retried
  TurnWatch turn_watch;
  LogBound stop_timeout_lines;  // for entities that did not stop in time
};

}  // namespace shoal::lanes
