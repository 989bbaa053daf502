// ReplyRun completes the asks that were made on one lane. It handles replies and timeouts, retries asks to
// durable types, and gives each asker exactly one answer. An entity gets the answer in `on_reply`, and an
// external caller in its callback. shard_log/requests.md describes the protocol.
//
// Only that lane, which owns the object, uses it.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/inputs/retrying_asks.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

// How long a closing shard, or a lane that is shutting down, waits for replies.
inline constexpr std::chrono::seconds last_replies_timeout{2};
// After that timeout, the open asks are failed at most this many times. The limit is needed because an entity
// may answer each error with another ask.
inline constexpr std::uint32_t cut_offs_max = 4;

class ReplyRun {
 public:
  ReplyRun(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Passes a reply to its asker, unless it is a host error after which the ask stays open for a retry. A
  // reply to an ask that has already ended becomes a dead letter.
  void run(const Envelope& reply);
  // Called when an ask's timer `deadline` is due. `slot` is the ask's index in the AskTable.
  void expire(std::uint32_t slot, TimerId deadline);
  // Ends an open ask now, as if its deadline had passed. `text` is the error for the asker.
  void cancel(const ReplyAddress& address, std::string_view text);
  // Called when the asker's `on_reply` has ended, or the reply has been queued at the asker.
  void settle(Shard& shard, const AskReply& reply, const TurnResult& result);
  // Runs the replies to ordered asks that have waited for earlier ones. Returns false if there are none, or
  // if back-pressure forbids running them.
  bool run_ordered();
  // Registers the open asks that shards have recovered from their logs, and sends the retries that are due.
  void tick();
  // Fails the open asks of a non-durable shard with IN_DOUBT, which means that the ask may or may not have
  // taken effect. The askers' `on_reply` may ask again. Returns false if there was no open ask.
  bool cut_off(const Shard& shard);
  // Reports an ask of a non-durable entity as a dead letter, because the ask ended too late for `on_reply` to
  // run.
  void abandon(const Shard& shard, const Ask& ask);
  // Does the same for the replies that still wait for their order when a non-durable shard stops.
  void abandon_ordered(const Shard& shard);

 private:
  struct Scheduled {
    ReplyAddress address;
    std::int64_t due_ns;
    std::uint64_t number;  // the number in the ask's AskId, which keeps retries in their original order
  };

  bool stays_open(Ask& ask, const ReplyAddress& address, shoal_status status);
  void schedule(AskRetry& retry, const ReplyAddress& address, std::int64_t due_ns);
  void end_by_host(const Ask& ask, shoal_status status, std::string_view text);
  void deliver(const Ask& ask, const shoal_reply& reply);
  void run_turn(Shard& shard, AskReply reply);
  void end_ask(Shard& shard, const AskReply& reply, const TurnResult& result);
  void recover(Shard& shard);
  bool resend(const Scheduled& scheduled);

  LaneContext& ctx_;
  Outflow& outflow_;
  MessageSender& sender_ = outflow_.messages();
  AskTable& asks_ = sender_.asks();
  RetryingAsks retrying_{ctx_, outflow_};
  std::vector<Scheduled> scheduled_;
};

}  // namespace shoal::engine
