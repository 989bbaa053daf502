#pragma once
// ReliableTells runs and retransmits reliable tells. A tell is reliable if a durable shard sends it, or if it
// goes to a durable shard and its turn's input would otherwise run again. Such tells run in their sender's
// order, and are retransmitted until they are acknowledged. See shard_tables/tells.md.
//
// One lane owns and uses the object.

#include <cstdint>
#include <set>
#include <string>

#include "host/engine/outputs/outflow.hpp"
#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::engine {

// Returns the name by which logs know the window's receiving type.
const std::string& receiver_of(const Shard& sender, const TellWindows::Window& window);
// Returns the tell's message, or null if the window's type is not open, lacks that message, or cannot
// acknowledge this sender. `remote` is null without a cluster.
const modules::MessageType* find_receivable(const Catalogue& catalogue, const RemoteRouter* remote,
                                            const Shard& sender, const TellWindows::Window& window,
                                            const StoredTell& tell);
TellMark mark_of(const Shard& sender, const TellWindows::Window& window, std::uint64_t number);
// Returns a tell's envelope, without its message's number and codec. It refers to the arguments.
EnvelopeParts parts_of(const TellWindows::Window& window, const StoredTell& tell, const TellMark& mark);

// Whether the tell has to wait because much of its type's input is stashed. A sender without unfinished tells
// may exceed the limit, because its next tell may be the one that unstashes the others.
bool awaits_stash_space(const Shard& shard, const Envelope& tell);

class ReliableTells {
 public:
  ReliableTells(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Runs a received tell if the tell is the next in its sender's order. A tell that is refused because of
  // back-pressure is retransmitted later. `guess` is the prefetched receiver, which speeds up the look-up; it
  // may be null or wrong. Requires: the shard is open.
  void run(Shard& shard, Envelope& message, Entity* guess);
  // Runs a record from the shard's ForwardQueues. Returns false if it has to stay there.
  bool run_forwarded(Shard& shard, const Envelope& tell, const ForwardedRecord& forwarded, Entity* guess);
  // Called after each attempt to run a queued tell. It is retransmitted only if its shard is closing.
  void settle(Shard& shard, const Envelope& message, const TurnResult& result);
  void run_acknowledgement(const Envelope& acknowledgement);
  // Retransmits tells that were not acknowledged in time. If there is capacity now, also asks senders to
  // retransmit the tells that this lane has refused. Call it at each periodic tick.
  void send_again();
  // Retransmits the tells for these shards immediately, because the shards have moved to other hosts.
  void hurry(const std::set<ShardKey>& targets);
  void acknowledge_later(Shard& shard) { engine::acknowledge_later(ctx_, shard); }

 private:
  void run_kept(Shard& shard, Envelope& tell, Entity* guess);
  void tick_without_log(Shard& shard);
  void finish(Shard& shard, const Envelope& message, const TurnResult& result);
  void queue_forwarded(Shard& shard, const Envelope& tell);
  void report_letter(const Shard& shard, const Envelope& tell, DeadLetterReason reason);
  void send_again(Shard& shard);
  bool send(const Shard& shard, TellWindows::Window& window, const StoredTell& tell, std::uint64_t number);
  std::string describe_stall(const Shard& shard) const;

  LaneContext& ctx_;
  Outflow& outflow_;
};

}  // namespace shoal::engine
