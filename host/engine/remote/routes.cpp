#include "host/engine/remote/routes.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {
namespace {

// After this long, even a lane that is never idle has consumed what a lost home sent earlier.
constexpr std::int64_t quiet_timeout_ns = 200 * ns_per_ms;
// A former home that closed late, but was not forcibly replaced, acknowledges within this time of the new
// table.
constexpr std::int64_t flush_ack_timeout_ns = 1'000 * ns_per_ms;
// A home has returned messages, so a newer table is on its way. The same home is tried again after this.
constexpr std::int64_t table_timeout_ns = 1'000 * ns_per_ms;

}  // namespace

void Routes::follow(std::shared_ptr<const Homes> homes) {
  homes_ = std::move(homes);
  std::erase_if(retired_, [this](HostIndex host) { return members_.find(host) == nullptr; });
  for (const Homes::Member& member : homes_->members) {
    if (const auto host = members_.number_of(member.uid); host && member.is_retired) retire(*host);
  }
  for (const auto& [number, shards] : homes_->types) {
    std::vector<Route>& routes = type_of(number).routes;
    routes.resize(std::max(routes.size(), shards.size()));
  }
  for (const Type& type : types_.values()) {
    for (std::uint32_t shard = 0; shard < type.routes.size(); ++shard) {
      const ShardKey key(type.number, ShardId{shard});
      const Route& route = type.routes[shard];
      if (route.is_direct ? !stays(key, route) : wanted(key).has_value()) move_of(key);
    }
  }
  for (auto& [key, move] : moves_) {
    if (move.step == Move::Step::paused && !stays(key, route_of(key))) move.step = Move::Step::needs_flush;
    choose_pool(key, move);
  }
}

void Routes::retire(HostIndex host) {
  if (!retired_.insert(host).second) return;
  for (const Type& type : types_.values()) {
    for (std::uint32_t shard = 0; shard < type.routes.size(); ++shard) {
      const Route& route = type.routes[shard];
      if (route.is_direct && !route.is_used && route.host == host) move_of({type.number, ShardId{shard}});
    }
  }
}

const ShardHome* Routes::home_of(const ShardKey& key) const {
  const auto type = homes_->types.find(key.first);
  if (type == homes_->types.end() || key.second.value >= type->second.size()) return nullptr;
  return &type->second[key.second.value];
}

bool Routes::stays(const ShardKey& key, const Route& route) const {
  return owner(key) == route.host && stamp_of(home_of(key)->decision) == route.decision;
}

std::optional<HostIndex> Routes::owner(const ShardKey& key) const {
  const ShardHome* home = home_of(key);
  return home == nullptr ? std::nullopt : members_.number_of(home->host);
}

bool Routes::may_begin_route(HostIndex host) const {
  return host == this_host || (homes_->is_join_known && !retired_.contains(host));
}

bool Routes::is_homeless(const ShardKey& key) const {
  const std::optional<HostIndex> host = owner(key);
  return !host || home_of(key)->is_overdue || !may_begin_route(*host);
}

// The direct route that the table allows.
std::optional<Routes::Route> Routes::wanted(const ShardKey& key) const {
  const std::optional<HostIndex> host = owner(key);
  if (!host || !home_of(key)->is_settled || !may_begin_route(*host)) return std::nullopt;
  return Route{*host, true, false, stamp_of(home_of(key)->decision)};
}

Routes::Type& Routes::type_of(TypeNumber type) {
  Type* found = types_.find(type);
  return found != nullptr ? *found : types_.add(type, {.number = type});
}

Routes::Route& Routes::route_of(const ShardKey& key) {
  std::vector<Route>& routes = type_of(key.first).routes;
  if (routes.size() <= key.second.value) routes.resize(key.second.value + std::size_t{1});
  return routes[key.second.value];
}

// From here on the route is not direct.
Routes::Move& Routes::move_of(const ShardKey& key) {
  const auto [move, is_new] = moves_.try_emplace(key);
  Route& route = route_of(key);
  if (is_new) {
    move->second.step = route.is_used ? Move::Step::needs_flush : Move::Step::waiting;
    move->second.is_homeless = is_homeless(key);
  }
  route.is_direct = false;
  return move->second;
}

Routes::Pool& Routes::pool_of(const ShardKey& key, const Move& move) {
  Type& type = type_of(key.first);
  return move.is_homeless ? type.homeless : type.moving;
}

// A shard that may wait for a long time does not use the buffer of the moving ones.
void Routes::choose_pool(const ShardKey& key, Move& move) {
  Pool& former = pool_of(key, move);
  former.bytes -= move.bytes();
  move.is_homeless = is_homeless(key) || move.step == Move::Step::paused;
  pool_of(key, move).add(move.bytes(), former.since_ns);
}

bool Routes::hold(const Envelope& message, std::int64_t now_ns) {
  const ShardKey key = shard_key_of(message);
  Move& move = move_of(key);
  Pool& pool = pool_of(key, move);
  if (pool.bytes + message.size() > held_bytes_max) return false;
  pool.add(move.held.add(message).size(), now_ns);
  return true;
}

bool Routes::put_back(HostIndex from, const Envelope& message, std::int64_t now_ns) {
  const ShardKey key = shard_key_of(message);
  const Route& route = route_of(key);
  if (!route.is_used || route.host != from || is_older(message.decision(), route.decision)) return false;
  Move& move = move_of(key);
  if (move.step == Move::Step::waiting || move.step == Move::Step::paused)
    move.step = Move::Step::needs_flush;
  if (move.returned.bytes() + message.size() > returned_bytes_max) return false;
  pool_of(key, move).add(move.returned.add(message).size(), now_ns);
  return true;
}

void Routes::acknowledged(const Envelope& flush_ack, std::int64_t now_ns) {
  const auto found = moves_.find(shard_key_of(flush_ack));
  if (found == moves_.end() || found->second.step != Move::Step::draining) return;
  Route& route = route_of(found->first);
  if (route.host != flush_ack.sender().host || route.decision != flush_ack.decision()) return;
  // Messages may still wait in the entities of a shard that stays.
  const DecisionStamp newer_by = flush_ack.message().value;
  route.decision += newer_by;
  route.is_used = newer_by != 0;
  found->second.step = Move::Step::waiting;
  found->second.retry_ns = route.is_used ? 0 : now_ns + table_timeout_ns;
}

void Routes::pause(const Target& home) {
  const Route& route = route_of(home.key);
  if (!route.is_used || route.host != home.host || route.decision != home.decision || !stays(home.key, route))
    return;
  const bool was_direct = route.is_direct;
  Move& move = move_of(home.key);
  if (!was_direct && move.step != Move::Step::waiting) return;
  move.step = Move::Step::paused;
  choose_pool(home.key, move);
}

void Routes::resume(const Target& home) {
  const auto found = moves_.find(home.key);
  if (found == moves_.end() || found->second.step != Move::Step::paused) return;
  const Route& route = route_of(home.key);
  if (route.host == home.host && route.decision == home.decision) found->second.step = Move::Step::waiting;
}

void Routes::use(const Target& home) {
  Route* route = direct(home.key.first, home.key.second);
  if (route != nullptr && route->host == home.host && route->decision == home.decision) route->is_used = true;
}

std::vector<Routes::Target> Routes::take_flushes(std::int64_t now_ns) {
  std::vector<Target> flushes;
  for (auto& [key, move] : moves_) {
    const Route& route = route_of(key);
    const bool moves_on =
        move.step == Move::Step::waiting && route.is_used && is_outdated(key, route.decision);
    if (move.step != Move::Step::needs_flush && !moves_on) continue;
    move.step = Move::Step::draining;
    move.flush_sent_ns = now_ns;
    flushes.push_back({key, route.host, route.decision});
  }
  return flushes;
}

// A former home that is only unreachable or late is waited for as long as the coordinator waits for it.
std::vector<Routes::Target> Routes::take_cut(std::int64_t now_ns, bool is_quiet) {
  std::vector<Target> cut;
  for (auto& [key, move] : moves_) {
    if (move.step != Move::Step::draining) continue;
    const Route& route = route_of(key);
    const bool is_lost = members_.is_lost(route.host);
    const bool is_gone = is_lost && members_.find(route.host) == nullptr;
    const ShardHome* home = home_of(key);
    const bool is_late =
        is_lost || (home != nullptr && home->has_stalled) || now_ns - move.flush_sent_ns >= timeout_ns_;
    const std::optional<Route> next = wanted(key);
    const bool is_replaced = next && (next->host != route.host || next->decision != route.decision);
    // A move that a new coordinator has reverted gets no flush ack.
    const bool is_revoked = next && !is_lost && move.returned.empty();
    if (!is_gone && !(is_late && (is_replaced || is_revoked))) {
      move.unanswerable_ns.reset();
      continue;
    }
    if (!move.unanswerable_ns) move.unanswerable_ns = now_ns;
    const std::int64_t wait_ns = !is_lost ? flush_ack_timeout_ns : is_quiet ? 0 : quiet_timeout_ns;
    if (now_ns - *move.unanswerable_ns < wait_ns) continue;
    move.step = Move::Step::cut;
    cut.push_back({key, route.host, route.decision});
  }
  return cut;
}

std::vector<Routes::Opened> Routes::take_opened(std::int64_t now_ns) {
  std::vector<Opened> opened;
  for (auto next = moves_.begin(); next != moves_.end();) {
    const auto at = next++;
    auto& [key, move] = *at;
    Route& route = route_of(key);
    if (move.step == Move::Step::cut) {
      move.step = Move::Step::waiting;
      route.is_used = false;
    }
    if (move.step != Move::Step::waiting) continue;
    const std::size_t bytes = move.bytes();
    const std::optional<Route> direct = wanted(key);
    if (route.is_used && (!direct || direct->decision != route.decision)) continue;
    if (direct && (direct->decision != route.decision || now_ns >= move.retry_ns)) {
      const bool is_used = bytes > 0 || route.is_used;
      route = *direct;
      route.is_used = is_used;
      pool_of(key, move).bytes -= bytes;
      opened.push_back({{key, route.host, route.decision}, std::move(move.returned), std::move(move.held)});
      moves_.erase(at);
    } else if (!direct && bytes == 0) {
      moves_.erase(at);
    }
  }
  return opened;
}

std::vector<EnvelopeBuffer> Routes::take_stranded(const std::function<bool(const ShardKey&)>& exists) {
  std::vector<EnvelopeBuffer> stranded;
  for (auto& [key, move] : moves_) {
    if (move.step != Move::Step::waiting || move.bytes() == 0 || exists(key)) continue;
    pool_of(key, move).bytes -= move.bytes();
    stranded.push_back(std::exchange(move.returned, {}));
    stranded.push_back(std::exchange(move.held, {}));
  }
  return stranded;
}

std::vector<EnvelopeBuffer> Routes::take_all() {
  std::vector<EnvelopeBuffer> all;
  for (auto& [key, move] : moves_) {
    all.push_back(std::exchange(move.returned, {}));
    all.push_back(std::exchange(move.held, {}));
    pool_of(key, move).bytes = 0;
  }
  return all;
}

std::optional<DecisionStamp> Routes::decision_here(const ShardKey& key) const {
  const std::optional<Route> route = wanted(key);
  return route && route->host == this_host ? std::optional(route->decision) : std::nullopt;
}

bool Routes::is_outdated(const Envelope& envelope) const {
  return is_outdated(shard_key_of(envelope), envelope.decision());
}

bool Routes::is_outdated(const ShardKey& key, DecisionStamp decision) const {
  const ShardHome* home = home_of(key);
  return home != nullptr && is_older(decision, stamp_of(home->decision));
}

bool Routes::uses(HostIndex host) const {
  return std::ranges::any_of(types_.values(), [host](const Type& type) {
    return std::ranges::any_of(type.routes,
                               [host](const Route& route) { return route.is_used && route.host == host; });
  });
}

bool Routes::is_beyond_split(const ShardKey& key) const {
  if (homes_->goes_on) return false;
  const std::optional<HostIndex> host = owner(key);
  return host && members_.is_lost(*host);
}

std::string Routes::why(const ShardKey& key) const {
  const std::uint32_t shard = key.second.value;
  const ShardHome* home = home_of(key);
  if (home == nullptr)
    return fmt::format("shard {} has no home, because the cluster has not placed its type: see /healthz",
                       shard);
  const std::string detail = home->why.empty() ? "see 'shoal shard list'" : home->why;
  const std::optional<HostIndex> host = owner(key);
  if (!host) return fmt::format("shard {} has no home: {}", shard, detail);
  if (const Homes::Member* member = members_.find(*host); member != nullptr && !member->is_reachable) {
    return fmt::format(
        "the home of shard {}, {}, is unreachable{}", shard, member->name,
        homes_->goes_on
            ? ""
            : ", and this side of the network partition will not survive: use a host on the other side");
  }
  const auto move = moves_.find(key);
  if (move != moves_.end() && move->second.step == Move::Step::paused)
    return fmt::format("the home of shard {} is still opening it: {}", shard, detail);
  if (*host != this_host && !homes_->is_join_known)
    return fmt::format(
        "not all members have seen this host join, so messages for shard {} wait: see 'shoal cluster "
        "members'",
        shard);
  if (move != moves_.end() && retired_.contains(*host))
    return fmt::format(
        "the home of shard {} is leaving the cluster, and this host waits for the next one: {}", shard,
        detail);
  return !home->is_settled || move != moves_.end() ? fmt::format("shard {} is moving: {}", shard, detail)
                                                   : "";
}

std::optional<std::int64_t> Routes::flush_sent_ns() const {
  std::optional<std::int64_t> newest;
  for (const auto& [key, move] : moves_) {
    if (move.step == Move::Step::draining) newest = std::max(newest, std::optional(move.flush_sent_ns));
  }
  return newest;
}

std::size_t Routes::held_bytes() const {
  std::size_t bytes = 0;
  for (const Type& type : types_.values()) bytes += type.moving.bytes + type.homeless.bytes;
  return bytes;
}

std::optional<std::int64_t> Routes::held_since_ns(std::size_t bytes) const {
  std::optional<std::int64_t> since;
  for (const Type& type : types_.values()) {
    for (const Pool& pool : {type.moving, type.homeless}) {
      if (pool.bytes > bytes) since = std::max(since, std::optional(pool.since_ns));
    }
  }
  return since;
}

}  // namespace shoal::engine
