#pragma once
// RemoteRouter handles the outgoing messages of one lane that cannot be delivered on this host right now. It
// sends a message to the shard's home (the host that runs the shard), buffers messages while the shard moves,
// and notifies askers when a home is lost.
//
// Each message carries the decision by which it was routed: the number of the coordinator's assignment of the
// shard to a host. When a shard moves, the sender sends the old home a flush, a marker that the old home
// acknowledges after it has returned all unprocessed messages. remote/README.md describes the protocol.
//
// The lane owns and uses the object, which exists only in a cluster.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/asks_away.hpp"
#include "host/engine/outputs/dead_letters.hpp"
#include "host/engine/remote/host_queues.hpp"
#include "host/engine/remote/leave_flushes.hpp"
#include "host/engine/remote/routes.hpp"

namespace shoal::engine {

class RemoteRouter {
 public:
  struct Refusal {
    DeadLetterReason reason;
    std::string text;
    EnvelopeBuffer messages;
  };

  RemoteRouter(LaneContext& ctx, AskTable& asks, DeadLetters& dead_letters);
  RemoteRouter(const RemoteRouter&) = delete;
  RemoteRouter& operator=(const RemoteRouter&) = delete;

  // Adopts a new table of homes. Returns the shards whose homes are reachable again.
  std::set<ShardKey> follow(const std::shared_ptr<const Homes>& homes);

  // --- Sending. MessageRouter::deliver calls the next three functions, in this order.
  // Returns the flushes and the formerly buffered messages that are addressed to lanes of this host.
  EnvelopeBuffer take_local() { return std::exchange(local_, {}); }
  // Routes the envelope. Returns false if the caller should deliver the envelope to a lane of this host now.
  bool takes(Envelope& envelope) {
    if (!envelope.is_message()) return takes_answer(envelope);
    Routes::Route* route = routes_.direct(envelope.type(), envelope.shard());
    if (route == nullptr) [[unlikely]] {
      hold(envelope);
      return true;
    }
    route->is_used = true;
    envelope.set_route(self_, route->decision);
    if (route->host == this_host) return false;
    enqueue(route->host, envelope);
    return true;
  }
  void flush();
  // Whether MessageRouter::deliver has work to do here even without new messages.
  bool has_work() const {
    return queues_.is_busy() || !local_.empty() || !refused_.empty() || has_ended_tells();
  }
  std::vector<Refusal> take_refused() { return std::exchange(refused_, {}); }
  void broadcast(std::span<const WatermarkReport> reports) { queues_.broadcast(reports); }
  void broadcast(std::span<const Frontier> frontiers) { queues_.broadcast(frontiers); }
  std::int64_t peer_count() const { return std::ssize(members_.reachable()); }

  // --- Receiving
  // Called when the lane starts on a batch from another host.
  void taken(const MessageBatch& message_batch) {
    count(ctx_.counters.remote.received, message_batch.messages);
    queues_.owe_capacity(message_batch.from, message_batch.credit.bytes);
  }
  // These functions report to other hosts that the plain (never retransmitted) tells which they sent have
  // completed. This is called crediting the tells. A tell normally completes at the end of its batch. If it
  // had to wait for a shard or an entity, it completes when it leaves that queue.
  void batch_ended(MessageBatch& message_batch);
  void on_retained(const Envelope& envelope) { add_ended(envelope, -1); }
  void taken_up(const Envelope& envelope) { add_ended(envelope, 1); }
  void credit(HostIndex host, const Credit& credit) { queues_.credit(host, credit); }
  // Whether the shard has been reassigned since the message or flush was routed.
  bool is_outdated(const Envelope& envelope) const { return routes_.is_outdated(envelope); }
  bool is_home(const ShardKey& key) const { return routes_.owner(key) == this_host; }
  bool has_other_home(const ShardKey& key) const {
    return routes_.owner(key).value_or(this_host) != this_host;
  }
  bool is_beyond_split(const ShardKey& key) const { return routes_.is_beyond_split(key); }
  // Returns the shard's decision if this host is the shard's home and no former home still has to release it.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const { return routes_.decision_here(key); }
  // Returns a message to its sender, or acknowledges a flush. If the sender has left the cluster, this lane
  // routes the message onward in the sender's place, unless the shard was fenced.
  void give_back(const Envelope& envelope, DecisionStamp decision);
  // Another host has claimed the log of a shard that `decision` put on this lane. The shard's senders may not
  // have waited for this lane, and their newer messages may have run at the new home.
  void on_fenced(const ShardKey& key, DecisionStamp decision) { fenced_[key] = decision; }
  // Acknowledges a flush for a shard that stays on this host under the newer `decision`, and that therefore
  // returns no messages.
  void acknowledge_staying(const Envelope& flush, DecisionStamp decision);
  // Sends a pause or a resume (`kind`) to a lane that has routed messages by that decision.
  void signal(EnvelopeKind kind, const ShardKey& key, const LaneAddress& to, DecisionStamp decision);
  // Requires: the envelope's kind is in the range from `returned` to `forwarded`.
  void on_protocol_envelope(Envelope& envelope);

  // --- Moves and timeouts
  // Advances the moves of shards, if anything has changed. Returns the shards that have become reachable
  // since the last call. `is_quiet` means that no batch is waiting for the lane.
  std::set<ShardKey> run(bool is_quiet);
  bool has_moves() const { return routes_.has_moves(); }
  // Sends and acknowledges leave flushes, which a leaving host sends for all shards at once.
  // Requires: no messages that have waited for a shard are being taken up, since they may have to be
  // returned.
  void run_leave_flushes();
  bool has_leave_flushes() const { return leave_flushes_.is_busy(); }
  // Whether this host is about to leave, and only waits for the replies to the asks that it has forwarded.
  // The host then accepts no more external asks.
  bool is_parting() const { return is_parting_; }
  void tick();
  bool needs_retry() const { return queues_.needs_retry(); }
  // Reports `tells` plain tells as possibly lost. `how` describes the loss to operators.
  void count_in_doubt(std::uint64_t tells, std::string_view how);
  // Explains to users why the ask has no reply, if that is known.
  std::string why_unanswered(const Ask& ask) const;

  // Whether the lane must pause consuming Kafka records, or running messages, because a destination host or
  // shard has stalled. Each stall pauses the lane only once, and for at most the lane option `tell_hold`.
  bool holds_records() const { return holds_records_; }
  bool holds_messages() const { return holds_messages_; }
  // Whether so much is queued for a host or a shard that shards which send plain tells must pause consuming.
  // This pause has no timeout.
  bool is_congested() const { return is_congested_; }
  // Whether nothing is queued that could be sent soon.
  bool is_drained() const;
  // Refuses everything that is queued, when the lane shuts down.
  void end();

 private:
  bool takes_answer(const Envelope& envelope);
  void hold(const Envelope& message);
  void enqueue(HostIndex host, const Envelope& message);
  void send(const Routes::Target& target, Envelope& envelope);
  void refuse(const Envelope& message, DeadLetterReason reason, std::string text);
  void refuse_all(EnvelopeBuffer envelopes, const std::string& text);
  void returned(Envelope& message);
  void put_back(HostIndex from, const Envelope& message);
  void add_ended(const Envelope& envelope, std::int64_t tells);
  void add_ended(const LaneAddress& sender, std::int64_t tells);
  bool has_ended_tells() const {
    return !ended_tells_.empty() && ended_tells_.begin()->first.first <= ctx_.held.left_number();
  }
  void owe_ended_tells();
  void readdress_stranded();
  void cut(const std::vector<Routes::Target>& targets);
  void doubt_tells_to(HostIndex host);
  bool has_vanished(HostIndex host) const;
  void fail_asks_of_vanished();
  bool is_recent(std::optional<std::int64_t> since_ns, std::int64_t now_ns) const;
  void weigh(std::int64_t now_ns);

  LaneContext& ctx_;
  AsksAway asks_;
  const AskTable& ask_table_;
  DeadLetters& dead_letters_;
  const LaneAddress self_;
  Members members_{*ctx_.options.hosts};
  Routes routes_;
  HostQueues queues_;
  LeaveFlushes leave_flushes_{*ctx_.options.hosts, members_};
  std::map<ShardKey, DecisionStamp> fenced_;  // the last decision under which each shard was fenced
  EnvelopeBuffer local_;
  std::vector<Refusal> refused_;
  // Counts of completed tells that have not been credited yet. The key is the durable batch that must be
  // released first, and the sender.
  std::map<std::pair<std::uint64_t, LaneAddress>, std::int64_t> ended_tells_;
  // Set to the time of a member's removal until the asks to that member have been failed.
  std::optional<std::int64_t> removed_ns_;
  std::int64_t run_due_ns_ = 0;
  std::int64_t leave_flushes_due_ns_ = 0;
  bool holds_records_ = false;
  bool holds_messages_ = false;
  bool is_congested_ = false;
  bool is_parting_ = false;
};

}  // namespace shoal::engine
