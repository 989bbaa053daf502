#pragma once
// Routes tells one lane where to send each shard's messages, and buffers the messages while a shard moves to
// another home (the host that runs the shard).
//
// To keep its messages in order across a move, the lane "drains" the route. It sends the old home a flush
// marker, and waits until that host has returned the unprocessed messages and sent a flush ack. The wait is
// "cut" if no ack can be expected. An unused route needs no draining. The new home is "settled" once every
// former home has released the shard. A route has these states:
//
//   direct ──new home, or a returned message──► draining ──flush ack, or cut──► waiting ──settled──► direct
//   direct ──pause──► paused ──resume──► waiting; or it drains, like a direct route
//
// Only the owning lane uses the object. The caller passes the time. For each entity type, `held_bytes_max`
// limits the messages for moving shards, and separately the messages for shards that are paused or have no
// home. `returned_bytes_max` limits the returned messages of each shard.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/remote/members.hpp"
#include "host/modules/number_map.hpp"

namespace shoal::engine {

using ShardKey = std::pair<TypeNumber, ShardId>;
inline ShardKey shard_key_of(const Envelope& envelope) { return {envelope.type(), envelope.shard()}; }

class Routes {
 public:
  static constexpr std::size_t held_bytes_max = 16 * 1024 * 1024;
  // The limit exceeds everything that a former home can return for one shard: the messages that are queued at
  // the shard's entities, plus the messages in flight.
  static constexpr std::size_t returned_bytes_max = 128 * 1024 * 1024;

  struct Route {
    HostIndex host = this_host;
    bool is_direct = false;
    bool is_used = false;  // messages were sent that no flush ack covers
    // The number of the coordinator's decision that assigned the shard to `host`.
    DecisionStamp decision = 0;
  };
  // A shard, and the host to which `decision` assigned it.
  struct Target {
    ShardKey key;
    HostIndex host = this_host;
    DecisionStamp decision = 0;
  };
  // A route that has become direct. Its buffered messages must be sent before any others: first `returned`,
  // then `held`.
  struct Opened {
    Target target;
    EnvelopeBuffer returned;
    EnvelopeBuffer held;
  };

  // `members` must outlive this object, and must be updated before `follow` is called. `timeout_ns` limits
  // the wait for a flush ack from a reachable former home.
  Routes(const Members& members, std::int64_t timeout_ns) : members_(members), timeout_ns_(timeout_ns) {}

  void follow(std::shared_ptr<const Homes> homes);

  // Called when a leaving member no longer waits for this lane. Messages for that member's shards then wait
  // for the shards' next homes. A route that is already in use stays until its shard moves.
  void retire(HostIndex host);

  // Returns the shard's route, or null if messages have to wait. A caller that sends on the route must set
  // `is_used`.
  Route* direct(TypeNumber type, ShardId shard) {
    Type* found = types_.find(type);
    if (found == nullptr || shard.value >= found->routes.size()) return nullptr;
    Route& route = found->routes[shard.value];
    return route.is_direct ? &route : nullptr;
  }
  // Buffers a message. Returns false if the buffer is full. Requires: the message's route is not direct.
  bool hold(const Envelope& message, std::int64_t now_ns);
  // Requeues a message that the shard's former home returned, or that was never sent. Returns false if the
  // message comes too late, because the lane has stopped waiting for that host.
  bool put_back(HostIndex from, const Envelope& message, std::int64_t now_ns);
  // Ends the draining of a route. An ack that does not match the route's host and decision is ignored.
  void acknowledged(const Envelope& flush_ack, std::int64_t now_ns);
  // The following two functions apply and lift the back-pressure that a home requests for one shard. They
  // have no effect if the route has changed in the meantime.
  void pause(const Target& home);
  void resume(const Target& home);
  // Notes that another lane has forwarded one of this lane's asks to `home`, so the direct route counts as
  // used and will need draining.
  void use(const Target& home);

  // --- The steps that advance moves, in this order
  bool has_moves() const { return !moves_.empty(); }
  // Returns the former homes that have to be sent a flush now.
  std::vector<Target> take_flushes(std::int64_t now_ns);
  // Returns the former homes whose flush ack has timed out. `put_back` still accepts messages from these
  // hosts until `take_opened` is called. Pass true for `is_quiet` if the lane's inbox cannot still hold
  // messages that these hosts sent earlier.
  std::vector<Target> take_cut(std::int64_t now_ns, bool is_quiet);
  std::vector<Opened> take_opened(std::int64_t now_ns);
  // Removes the messages for the shards that no longer exist, once their routes have drained.
  std::vector<EnvelopeBuffer> take_stranded(const std::function<bool(const ShardKey&)>& exists);
  // Removes all buffered messages, when the lane shuts down.
  std::vector<EnvelopeBuffer> take_all();

  // --- Queries on the table of homes
  // Returns the shard's home, settled or not, or nullopt if there is no host to send to.
  std::optional<HostIndex> owner(const ShardKey& key) const;
  // If the shard is settled on this host, returns the number of the coordinator's decision that assigned it.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const;
  // Whether the shard has been reassigned since the message or flush was routed.
  bool is_outdated(const Envelope& envelope) const;
  bool is_outdated(const ShardKey& key, DecisionStamp decision) const;
  // Whether the lane has sent the host messages that no flush ack covers.
  bool uses(HostIndex host) const;
  // Whether the shard's home is unreachable, and will not be replaced on this side of a network partition.
  bool is_beyond_split(const ShardKey& key) const;
  // Explains to users why messages for the shard are not delivered. Returns an empty string if no reason is
  // known.
  std::string why(const ShardKey& key) const;

  // The time at which the newest unacknowledged flush was sent.
  std::optional<std::int64_t> flush_sent_ns() const;
  std::size_t held_bytes() const;
  // Among the types for which more than `bytes` are buffered, finds the type that began to wait most
  // recently, and returns the time at which it began.
  std::optional<std::int64_t> held_since_ns(std::size_t bytes) const;

 private:
  struct Pool {
    void add(std::size_t more, std::int64_t now_ns) {
      if (bytes == 0) since_ns = now_ns;
      bytes += more;
    }

    std::size_t bytes = 0;
    std::int64_t since_ns = 0;
  };
  struct Type {
    TypeNumber number;
    std::vector<Route> routes{};  // indexed by shard
    Pool moving{};
    Pool homeless{};
  };
  struct Move {
    std::size_t bytes() const { return returned.bytes() + held.bytes(); }

    enum class Step : std::uint8_t { needs_flush, draining, cut, waiting, paused } step = Step::waiting;
    bool is_homeless = false;
    std::int64_t flush_sent_ns = 0;
    std::optional<std::int64_t> unanswerable_ns;  // the time from which no flush ack could be expected
    // Before this time, the route does not reopen under the same decision.
    std::int64_t retry_ns = 0;
    EnvelopeBuffer returned;
    EnvelopeBuffer held;
  };

  const ShardHome* home_of(const ShardKey& key) const;
  bool stays(const ShardKey& key, const Route& route) const;
  bool may_begin_route(HostIndex host) const;
  bool is_homeless(const ShardKey& key) const;
  std::optional<Route> wanted(const ShardKey& key) const;
  Type& type_of(TypeNumber type);
  Route& route_of(const ShardKey& key);
  Move& move_of(const ShardKey& key);
  Pool& pool_of(const ShardKey& key, const Move& move);
  void choose_pool(const ShardKey& key, Move& move);

  const Members& members_;
  std::int64_t timeout_ns_;
  std::shared_ptr<const Homes> homes_ = std::make_shared<Homes>();
  modules::NumberMap<TypeNumber, Type> types_;
  std::map<ShardKey, Move> moves_;
  std::set<HostIndex> retired_;  // the members that were passed to `retire`
};

}  // namespace shoal::engine
