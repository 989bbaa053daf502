#pragma once
// Routes: where one lane sends the messages of each shard, and what it holds while a shard moves.
//
//   direct ──another home, or a message came back──► draining ──echo, or cut──► waiting ──settled──► direct
//   direct ──pause──► paused ──resume──► waiting; or it drains, like a direct one
//
// A route that has carried nothing needs no draining. Pure: time comes in. Owned and used by one lane. The
// messages for the moving shards of a type are bounded by `held_bytes_max`, and so are those for its shards
// that are paused or have no home. What comes back for a shard is bounded by `returned_bytes_max`.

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
  // More than a former home keeps in and for the entities of a shard, with what is on its way there.
  static constexpr std::size_t returned_bytes_max = 128 * 1024 * 1024;

  struct Route {
    HostIndex host = this_host;
    bool is_direct = false;
    bool is_used = false;  // something was sent that no echo has answered for
    DecisionStamp decision = 0;
  };
  struct Target {
    ShardKey key;
    HostIndex host = this_host;
    DecisionStamp decision = 0;
  };
  // A route has become direct. What has waited goes first, in this order.
  struct Opened {
    Target target;
    EnvelopeBuffer returned;
    EnvelopeBuffer held;
  };

  // `members` outlives it, and follows first. `timeout_ns`: for the echo of a former home that is reachable.
  Routes(const Members& members, std::int64_t timeout_ns) : members_(members), timeout_ns_(timeout_ns) {}

  void follow(std::shared_ptr<const Homes> homes);

  // The member leaves, and does not wait for this lane any more. The messages for its shards wait for their
  // next homes. A route that is used stays until its shard moves.
  void retire(HostIndex host);

  // Null where messages have to wait. Who sends by it sets `is_used`.
  Route* direct(TypeNumber type, ShardId shard) {
    Type* found = types_.find(type);
    if (found == nullptr || shard.value >= found->routes.size()) return nullptr;
    Route& route = found->routes[shard.value];
    return route.is_direct ? &route : nullptr;
  }
  // False where there is no room. Requires: its route is not direct.
  bool hold(const Envelope& message, std::int64_t now_ns);
  // A message is back from its former home, or has never left. False where it is too late for that.
  bool put_back(HostIndex from, const Envelope& message, std::int64_t now_ns);
  void acknowledged(const Envelope& flush_ack, std::int64_t now_ns);
  // The home has too much that waits for the shard, or no longer. Nothing happens to a route that has
  // changed.
  void pause(const Target& home);
  void resume(const Target& home);
  // Another lane has sent an ask of this one there. A direct route to it needs draining from now on.
  void use(const Target& home);

  // --- The steps that go on with moves, in this order.
  bool has_moves() const { return !moves_.empty(); }
  // The former homes that are to get a marker now.
  std::vector<Target> take_flushes(std::int64_t now_ns);
  // The former homes whose echo is no longer waited for. `put_back` takes their messages until `take_opened`.
  // `is_quiet`: nothing waits for the lane that they may have sent before.
  std::vector<Target> take_cut(std::int64_t now_ns, bool is_quiet);
  std::vector<Opened> take_opened(std::int64_t now_ns);
  // All that waits, since the lane ends.
  std::vector<EnvelopeBuffer> take_all();

  // --- What the table says.
  // The owner, also where it is not settled. None: there is none that can be sent to.
  std::optional<HostIndex> owner(const ShardKey& key) const;
  // The decision, if the shard is settled on this host.
  std::optional<DecisionStamp> decision_here(const ShardKey& key) const;
  // The shard has got another decision since the message or marker was routed.
  bool is_outdated(const Envelope& envelope) const;
  bool is_outdated(const ShardKey& key, DecisionStamp decision) const;
  // Something was sent to the host that no echo has answered for.
  bool uses(HostIndex host) const;
  // The shard's home does not answer, and no other will be chosen.
  bool is_beyond_split(const ShardKey& key) const;
  // For people: why messages for the shard do not get through. Empty: nothing is known.
  std::string why(const ShardKey& key) const;

  // When the newest marker left that has no echo yet.
  std::optional<std::int64_t> flush_sent_ns() const;
  std::size_t held_bytes() const;
  // Since when the messages of a type have waited of which there are more than `bytes`; of the newest such.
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
    std::optional<std::int64_t> unanswerable_ns;  // since when no echo can be expected
    std::int64_t retry_ns = 0;                    // before this it does not open for the same decision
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
