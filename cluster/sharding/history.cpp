#include "cluster/sharding/history.hpp"

#include <utility>

namespace shoal::sharding {

void History::note(const Update& update, const HomeTable& table, const Roster& roster,
                   std::uint64_t wall_ms) {
  if (update.version <= table.version() || (!update.is_whole() && update.base != table.version())) return;
  const auto host = [&](Uid member) {
    const Roster::Entry* entry = roster.find(member);
    return entry == nullptr ? nullptr : entry->profile;
  };
  for (const auto& [key, home] : update.homes) {
    const Home* before = table.find(key);
    const Owner owner = before == nullptr ? Owner{} : before->owner;
    if (owner != home.owner) {
      add({key, home.owner.decision, Event::Kind::decided, home.decided_at_ms, home.cause, host(owner.member),
           host(home.owner.member), home.text});
    } else if (before != nullptr && before->former.exists() && !home.former.exists()) {
      add({key, home.owner.decision, Event::Kind::closed, wall_ms});
    }
  }
}

void History::note_open(const LocalShard& shard, std::uint64_t wall_ms) {
  add({shard.key, shard.decision, Event::Kind::opened, wall_ms});
}

void History::add(Event event) {
  if (events_.size() == events_max) events_.pop_front();
  events_.push_back(std::move(event));
}

std::vector<Explanation::Move> History::of(ShardKey key) const {
  std::vector<Explanation::Move> moves;
  Decision last;
  for (const Event& event : events_) {
    if (event.key != key) continue;
    if (event.kind == Event::Kind::decided && std::exchange(last, event.decision) != event.decision) {
      if (moves.size() == moves_max) moves.erase(moves.begin());
      moves.push_back({event.from ? event.from->name : "", event.to ? event.to->name : "", event.cause,
                       event.reason, event.at_ms});
    }
    if (moves.empty() || event.decision != last) continue;
    Explanation::Move& move = moves.back();
    if (event.kind == Event::Kind::closed) move.closed_at_ms = event.at_ms;
    if (event.kind == Event::Kind::opened && move.opened_at_ms == 0) move.opened_at_ms = event.at_ms;
  }
  return moves;
}

}  // namespace shoal::sharding
