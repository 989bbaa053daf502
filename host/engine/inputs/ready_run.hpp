#pragma once
// ReadyRun runs the entity work that has become ready: due timers, and Kafka records and messages that were
// queued at their entities. Each call does a bounded amount of work, and returns false if there was nothing
// to do.
//
// One lane owns and uses the object.

#include <cstddef>
#include <cstdint>
#include <optional>

#include "host/engine/inputs/message_run.hpp"
#include "host/engine/inputs/settler.hpp"

namespace shoal::engine {

class ReadyRun {
 public:
  ReadyRun(LaneContext& ctx, Outflow& outflow, MessageRun& messages, Settler& settler)
      : ctx_(ctx), outflow_(outflow), messages_(messages), settler_(settler) {}

  // Runs entities' timers, and expires the deadlines of asks.
  bool run_timers();
  // Runs messages that were unstashed, that arrived during an entity's restart, or that were still queued
  // when the entity stopped. Before that, passivates entities of shards that exceed their limit of active
  // entities.
  bool run_ready();

  // Shards without a log are suspended while their lease has expired (see TurnLease). Resumes them if the
  // lease has been extended since. Requires: `is_lease_expired` is set.
  void resume_if_leased();

 private:
  std::optional<TimerQueue::Due> next_timer(std::int64_t now_ns);
  void run_mailbox(const EntityRef& ready);
  bool evict();

  LaneContext& ctx_;
  Outflow& outflow_;
  MessageRun& messages_;
  Settler& settler_;
  // An entity that cannot drain its mailbox within a time slice goes to the back of the ready queue. This
  // counts the queue's entries up to the last such entity. At 0, the SlowQueue may run again.
  std::size_t unfinished_ = 0;
  bool was_backlog_full_ = false;  // the state store's, after the last evictions
};

}  // namespace shoal::engine
