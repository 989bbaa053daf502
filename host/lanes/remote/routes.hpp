#pragma once
// Routes: where one lane sends each shard's messages, and the messages that it buffers while a shard moves.
//
//   direct ──new home, or a returned message──► draining ──flush ack, or cut──► waiting ──settled──► direct
//   direct ──pause──► paused ──resume──► waiting; or it drains, like a direct route
//
// An unused route needs no draining. Pure: time is an argument. Owned and used by one lane. For each type,
// `held_bytes_max` bounds the messages for moving shards, and separately those for shards that are paused or
// have no home. `returned_bytes_max` bounds the returned messages of each shard.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/remote/members.hpp"
#include "host/modules/number_map.hpp"

namespace shoal::lanes {

using ShardKey = std::pair<TypeNumber, ShardId>;
inline ShardKey shard_key_of(const Envelope& envelope) { return {envelope.type(), envelope.shard()}; }

class Routes {
 public:
  static constexpr std::size_t held_bytes_max = 16 * 1024 * 1024;
  // More than a former home can have queued for one shard's entities, including messages in flight.
  static constexpr std::size_t returned_bytes_max = 128 * 1024 * 1024;

  struct Route {
    HostIndex host = this_host;
    bool is_direct = false;
    bool is_used = false;  // messages were sent that no flush ack covers
    DecisionStamp decision = 0;
  };
  struct Target {
    ShardKey key;
    HostIndex host = this_host;
    DecisionStamp decision = 0;
  };
  // A route that has become direct. Its buffered messages are sent first: `returned`, then `held`.
  struct Opened {
    Target target;
    EnvelopeBuffer returned;
    EnvelopeBuffer held;
  };

  // `members` outlives this, and is updated first. `timeout_ns` limits the wait for a flush ack from a
  // reachable former home.
  Routes(const Members& members, std::int64_t timeout_ns) : members_(members), timeout_ns_(timeout_ns) {}

  void follow(std::shared_ptr<const Homes> homes);

  // Called when a leaving member no longer waits for this lane. Messages for its shards then wait for their
  // next homes. A route that is in use stays until its shard moves.
  void retire(HostIndex host);

  // Returns null if messages have to wait. A caller that sends on the route sets `is_used`.
  Route* direct(TypeNumber type, ShardId shard) {
    Type* found = types_.find(type);
    if (found == nullptr || shard.value >= found->routes.size()) return nullptr;
    Route& route = found->routes[shard.value];
    return route.is_direct ? &route : nullptr;
  }
  // Buffers a message. Returns false if the buffer is full. Requires: its route is not direct.
  bool hold(const Envelope& message, std::int64_t now_ns);
  // Requeues a message that its former home returned, or that was never sent. Returns false if it is too
  // late.
  bool put_back(HostIndex from, const Envelope& message, std::int64_t now_ns);
  void acknowledged(const Envelope& flush_ack, std::int64_t now_ns);
  // Applies or lifts a home's back-pressure for the shard. Has no effect if the route has changed since.
  void pause(const Target& home);
  void resume(const Target& home);
  // Notes that another lane has forwarded one of this lane's asks there, so a direct route needs draining.
  void use(const Target& home);

  // --- The steps that advance moves, in this order
  bool has_moves() const { return !moves_.empty(); }
  // Returns the former homes that have to be sent a flush now.
  std::vector<Target> take_flushes(std::int64_t now_ns);
  // Returns the former homes whose flush ack has timed out. `put_back` accepts their messages until
  // `take_opened`. `is_quiet`: the lane's inbox has nothing that they may have sent earlier.
  std::vector<Target> take_cut(std::int64_t now_ns, bool is_quiet);
  std::vector<Opened> take_opened(std::int64_t now_ns);
  // Removes all buffered messages, when the lane shuts down.
  std::vector<EnvelopeBuffer> take_all();

  // --- Queries on the table of homes
  // Returns the owner, settled or not, or nullopt if there is none to send to.
  std::optional<HostIndex> owner(const ShardKey& key) const;
  // The decision, if the shard is settled on this host.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const;
  // Whether the shard has been reassigned since the message or flush was routed.
  bool is_outdated(const Envelope& envelope) const;
  bool is_outdated(const ShardKey& key, DecisionStamp decision) const;
  // Whether messages were sent to the host that no flush ack covers.
  bool uses(HostIndex host) const;
  // Whether the shard's home is unreachable, and will not be replaced on this side of a network partition.
  bool is_beyond_split(const ShardKey& key) const;
  // Explains to users why messages for the shard are not delivered. Empty if no reason is known.
  std::string why(const ShardKey& key) const;

  // When the newest unacknowledged flush was sent.
  std::optional<std::int64_t> flush_sent_ns() const;
  std::size_t held_bytes() const;
  // Among the types with more than `bytes` buffered, returns the latest time at which one began to wait.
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
    std::vector<Route> routes{};  // by shard
    Pool moving{};
    Pool homeless{};
  };
  struct Move {
    std::size_t bytes() const { return returned.bytes() + held.bytes(); }

    enum class Step : std::uint8_t { needs_flush, draining, cut, waiting, paused } step = Step::waiting;
    bool is_homeless = false;
    std::int64_t flush_sent_ns = 0;
    std::optional<std::int64_t> unanswerable_ns;  // since when no flush ack can be expected
    std::int64_t retry_ns = 0;                    // it does not reopen for the same decision before this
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
  std::set<HostIndex> retired_;  // members
};

}  // namespace shoal::lanes
