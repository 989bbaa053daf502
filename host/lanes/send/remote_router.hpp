#pragma once
// RemoteRouter: the part of a lane's mail that is not for a shard or an asker on this host, or not now. It
// sends by the lane's Routes, holds messages while their shard moves, and tells askers when a home is lost.
// remote/README.md has the protocol.
//
// Owned and used by one lane of a cluster.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/remote/host_queues.hpp"
#include "host/lanes/remote/leave_flushes.hpp"
#include "host/lanes/remote/routes.hpp"
#include "host/lanes/send/asks_away.hpp"
#include "host/lanes/send/dead_letters.hpp"

namespace shoal::lanes {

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

  // Gives the shards whose homes answer again.
  std::set<ShardKey> follow(const std::shared_ptr<const Homes>& homes);

  // --- Sending. `deliver` of the post office calls these three, in this order.
  // Markers, and messages that have waited, for lanes of this host.
  EnvelopeBuffer take_local() { return std::exchange(local_, {}); }
  // Routes the envelope. False where it is for a lane of this host, now.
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
  // A call of `deliver` has something to do even without mail.
  bool has_work() const {
    return queues_.is_busy() || !local_.empty() || !refused_.empty() || has_ended_tells();
  }
  std::vector<Refusal> take_refused() { return std::exchange(refused_, {}); }

  // --- Receiving
  // The lane has begun with a parcel of another host.
  void taken(const MessageBatch& message_batch) {
    count(ctx_.counters.remote.received, message_batch.messages);
    queues_.owe_capacity(message_batch.from, message_batch.credit.bytes);
  }
  // A plain tell of another host has its credit when it has ended: with its parcel, unless it is kept for a
  // shard or an entity; then when it is taken up again.
  void batch_ended(MessageBatch& message_batch);
  void on_retained(const Envelope& envelope) { add_ended(envelope, -1); }
  void taken_up(const Envelope& envelope) { add_ended(envelope, 1); }
  void credit(HostIndex host, const Credit& credit) { queues_.credit(host, credit); }
  // The shard has got another decision since the message or marker was routed.
  bool is_outdated(const Envelope& envelope) const { return routes_.is_outdated(envelope); }
  bool is_home(const ShardKey& key) const { return routes_.owner(key) == this_host; }
  bool is_beyond_split(const ShardKey& key) const { return routes_.is_beyond_split(key); }
  // The decision, if the shard is settled on this host.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const { return routes_.decision_here(key); }
  // Sends a message back to its sender, or the echo of a marker. This lane stands for a sender that has left.
  void give_back(const Envelope& envelope, DecisionStamp decision);
  void acknowledge_staying(const Envelope& flush, DecisionStamp decision);
  // Sends a pause or a resume to the lane that has routed messages by that decision.
  void signal(EnvelopeKind kind, const ShardKey& key, const LaneAddress& to, DecisionStamp decision);
  // Requires: it is of a kind from `returned` to `forwarded`.
  void on_protocol_envelope(Envelope& envelope);

  // --- Moves and time
  // Goes on with the moves, if anything has changed. Gives the shards that can be reached again since the
  // last call. `is_quiet`: no parcel waits for the lane.
  std::set<ShardKey> run(bool is_quiet);
  bool has_moves() const { return routes_.has_moves(); }
  // Says and echoes farewells. Requires: no parcel is paused, since that may have messages to give back.
  void run_leave_flushes();
  bool has_leave_flushes() const { return leave_flushes_.is_busy(); }
  // The host is about to leave, and only waits for the replies to the asks that it has forwarded. It takes no
  // more asks from outside.
  bool is_parting() const { return is_parting_; }
  void tick();
  bool needs_retry() const { return queues_.needs_retry(); }
  // So many plain tells may have been lost; `how` is for people.
  void count_in_doubt(std::uint64_t tells, std::string_view how);
  // For people: why the ask has no reply, as far as that is known.
  std::string why_unanswered(const Ask& ask) const;

  // A host or a shard that takes nothing holds the lane for `tell_hold`, once.
  bool holds_records() const { return holds_records_; }
  bool holds_messages() const { return holds_messages_; }
  // So much waits for a host or a shard that the records which send plain tells wait, however long it takes.
  bool is_congested() const { return is_congested_; }
  // Nothing waits that may leave soon.
  bool is_drained() const;
  // All that waits is refused, since the lane ends.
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
  EnvelopeBuffer local_;
  std::vector<Refusal> refused_;
  // By the durable batch that has to leave before their credit does, and by their sender.
  std::map<std::pair<std::uint64_t, LaneAddress>, std::int64_t> ended_tells_;
  std::optional<std::int64_t> removed_ns_;  // when a member was removed whose asks have not been failed yet
  std::int64_t run_due_ns_ = 0;
  std::int64_t leave_flushes_due_ns_ = 0;
  bool holds_records_ = false;
  bool holds_messages_ = false;
  bool is_congested_ = false;
  bool is_parting_ = false;
};

}  // namespace shoal::lanes
