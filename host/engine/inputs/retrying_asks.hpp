// RetryingAsks repeats the asks with `retry_for` that the durable entities of one lane have made. ReplyRun
// passes it the replies and timers of such asks, and ends the asks. shard_log/requests.md describes the
// protocol.
//
// Each ask has one timer, whose meaning depends on the ask's state:
//
//   in flight   the attempt's timeout   -> paused, also after an error that is worth retrying
//   paused      the end of the pause    -> due
//   due         the end of `retry_for`  -> in flight, at a tick at which the lane has capacity
//
// No timer is set later than the end of `retry_for`. Only the lane, which owns the object, uses it.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

// Every `address` is that of the latest attempt of an open retrying ask.
class RetryingAsks {
 public:
  RetryingAsks(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Takes the reply to any attempt. Returns false if the reply ends the ask.
  bool stays_open(const ReplyAddress& address, const Envelope& reply);
  // Called when the ask's timer is due; `text` explains a timeout. Returns false if `retry_for` is over, and
  // `text` is then the error for the asker.
  bool outlasts_timer(const ReplyAddress& address, std::string& text);
  // Queues the ask's next attempt.
  void make_due(const ReplyAddress& address);
  // Sends the attempts that are due, and updates the status and the lane's total for back-pressure.
  void tick();

 private:
  OpenAsks* log_of(const Ask& ask) const;
  void note_error(const Ask& ask, std::string_view text) const;
  void pause(const ReplyAddress& address);
  void set_timer(const ReplyAddress& address, std::int64_t due_ns);
  void leave_window(Ask& ask);
  void send(const ReplyAddress& address);
  void show(const LaneType& type) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  AskTable& asks_ = outflow_.messages().asks();
  std::deque<ReplyAddress> due_;  // each ask is listed at most once; it may have ended since
};

}  // namespace shoal::engine
