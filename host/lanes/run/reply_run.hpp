// ReplyRun: completes a lane's asks. It handles replies and timeouts, retries asks to durable types, and
// gives each asker exactly one answer: an entity in `on_reply`, an external caller in its callback.
// durable/requests.md has the protocol.
//
// Owned and used by one lane.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

// How long a closing shard, or a lane that is shutting down, waits for replies.
inline constexpr std::chrono::seconds last_replies_timeout{2};
// How often it then fails the open asks, for an entity that answers each error with another ask.
inline constexpr std::uint32_t cut_offs_max = 4;

class ReplyRun {
 public:
  ReplyRun(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  void run(const Envelope& reply);
  // Called when the timer `deadline` of the ask in that slot is due.
  void expire(std::uint32_t slot, TimerId deadline);
  // Called when a reply's turn has ended, or the reply has been queued at its entity.
  void settle(Shard& shard, const AskReply& reply, const TurnResult& result);
  // Opens the asks that shards have read from their logs, and sends the retries that are due.
  void tick();
  // Fails the open asks of a non-durable shard as in doubt. Their `on_reply` may ask again. Returns false if
  // there was none.
  bool cut_off(const Shard& shard);
  // Makes a dead letter of a non-durable entity's ask that has ended too late for `on_reply`.
  void abandon(const Shard& shard, const Ask& ask);

 private:
  struct Scheduled {
    ReplyAddress address;
    std::int64_t due_ns;
    std::uint64_t number;  // of its ask id: retries keep the order of their asks
  };

  bool stays_open(Ask& ask, const ReplyAddress& address, shoal_status status);
  void schedule(AskRetry& retry, const ReplyAddress& address, std::int64_t due_ns);
  void end_by_host(const Ask& ask, shoal_status status, std::string_view text);
  void deliver(const Ask& ask, const shoal_reply& reply);
  void recover(Shard& shard);
  bool resend(const Scheduled& scheduled);

  LaneContext& ctx_;
  Outflow& outflow_;
  MessageSender& sender_ = outflow_.messages();
  AskTable& asks_ = sender_.asks();
  std::vector<Scheduled> scheduled_;
};

}  // namespace shoal::lanes
