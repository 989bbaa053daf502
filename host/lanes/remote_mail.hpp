#pragma once
// RemoteMail: the part of a lane's mail that is not for a shard or an asker on this host, or not now. It
// sends by the lane's Routes, holds messages while their shard moves, and tells askers when a home is lost.
// remote/README.md has the protocol.
//
// Owned and used by one lane of a cluster.

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/ask_table.hpp"
#include "host/lanes/dead_letters.hpp"
#include "host/lanes/lane_context.hpp"
#include "host/lanes/remote/farewells.hpp"
#include "host/lanes/remote/host_queues.hpp"
#include "host/lanes/remote/routes.hpp"

namespace shoal::lanes {

class RemoteMail {
 public:
  struct Refusal {
    DeadLetterReason reason;
    std::string text;
    EnvelopeBuffer messages;
  };

  RemoteMail(LaneContext& ctx, AskTable& asks, DeadLetters& dead_letters);
  RemoteMail(const RemoteMail&) = delete;
  RemoteMail& operator=(const RemoteMail&) = delete;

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
  bool has_work() const { return queues_.is_busy() || !local_.empty() || !refused_.empty(); }
  std::vector<Refusal> take_refused() { return std::exchange(refused_, {}); }

  // --- Receiving
  // The lane has begun with a parcel of another host.
  void taken(const Parcel& parcel) {
    count(ctx_.counters.remote.received, parcel.messages);
    queues_.owe(parcel.from, parcel.credit);
  }
  void credit(HostIndex host, const Credit& credit) { queues_.credit(host, credit); }
  // The shard has got another decision since the message or marker was routed.
  bool is_outdated(const Envelope& envelope) const { return routes_.is_outdated(envelope); }
  bool is_home(const ShardKey& key) const { return routes_.owner(key) == this_host; }
  // The decision, if the shard is settled on this host.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const { return routes_.decision_here(key); }
  // Sends a message back to its sender, or the echo of a marker. This lane stands for a sender that has left.
  void give_back(const Envelope& envelope, DecisionStamp decision);
  void echo_staying(const Envelope& marker, DecisionStamp decision);
  void returned(Envelope& message);
  void echoed(const Envelope& echo);
  void hear_farewell(const Envelope& farewell);

  // --- Moves and time
  // Goes on with the moves, if anything has changed. Gives the shards that can be reached again since the
  // last call. `is_quiet`: no parcel waits for the lane.
  std::set<ShardKey> run(bool is_quiet);
  bool has_moves() const { return routes_.has_moves(); }
  // Says and echoes farewells. Requires: no parcel is paused, since that may have messages to give back.
  void run_farewells();
  bool has_farewells() const { return farewells_.is_busy(); }
  void tick();
  bool needs_retry() const { return queues_.needs_retry(); }
  // For people: why the ask has no reply, as far as that is known.
  std::string why_unanswered(const Ask& ask) const;

  // A host or a shard that takes nothing holds the lane for `tell_hold`, once.
  bool holds_records() const { return holds_records_; }
  bool holds_messages() const { return holds_messages_; }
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
  void put_back(HostIndex from, const Envelope& message);
  void note(const Envelope& message, AskTarget::Place place);
  void cut(const std::vector<Routes::Target>& targets);
  void count_in_doubt(HostIndex host);
  void fail_asks(const std::function<bool(const AskTarget&)>& is_lost);
  bool is_recent(std::optional<std::int64_t> since_ns, std::int64_t now_ns) const;
  void weigh(std::int64_t now_ns);

  LaneContext& ctx_;
  AskTable& asks_;
  DeadLetters& dead_letters_;
  const LaneAddress self_;
  Routes routes_;
  HostQueues queues_;
  Farewells farewells_{*ctx_.options.hosts};
  EnvelopeBuffer local_;
  std::vector<Refusal> refused_;
  std::set<std::uint64_t> unreachable_;  // members
  std::int64_t run_due_ns_ = 0;
  std::int64_t farewells_due_ns_ = 0;
  bool holds_records_ = false;
  bool holds_messages_ = false;
};

}  // namespace shoal::lanes
