#include "cluster/sharding/history.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::sharding {

void History::note(const Update& update, const HomeTable& table, const Roster& roster,
                   std::uint64_t wall_ms) {
  if (update.version <= table.version() || (!update.is_whole() && update.base != table.version())) return;
  if (!update.types.empty()) forget_removed(update, table);
  const auto name_of = [&](Uid member) {
    const Roster::Entry* entry = roster.find(member);
    return entry == nullptr ? std::string() : entry->profile->name;
  };
  for (const auto& [key, home] : update.homes) {
    const Home* before = table.find(key);
    const Owner owner = before == nullptr ? Owner{} : before->owner;
    if (owner != home.owner) {
      Shard& shard = shards_[key];
      if (std::exchange(shard.decision, home.owner.decision) == home.owner.decision) continue;
      if (shard.moves.size() == moves_max) shard.moves.erase(shard.moves.begin());
      shard.moves.push_back(
          {name_of(owner.member), name_of(home.owner.member), home.cause, home.text, home.decided_at_ms});
    } else if (before != nullptr && before->former.exists() && !home.former.exists()) {
      if (Explanation::Move* move = last_move(key, home.owner.decision)) move->closed_at_ms = wall_ms;
    }
  }
}

// A shard stays while the table or the update has it, since a whole table may come in pieces.
void History::forget_removed(const Update& update, const HomeTable& table) {
  std::erase_if(shards_, [&](const auto& each) {
    const ShardKey key = each.first;
    const auto type = std::ranges::find(update.types, key.type, &TypeRecord::number);
    return type == update.types.end() ? table.find(key) == nullptr : key.shard.value >= type->shape.shards;
  });
}

void History::note_open(const LocalShard& shard, std::uint64_t wall_ms) {
  Explanation::Move* move = last_move(shard.key, shard.decision);
  if (move != nullptr && move->opened_at_ms == 0) move->opened_at_ms = wall_ms;
}

Explanation::Move* History::last_move(ShardKey key, Decision decision) {
  const auto found = shards_.find(key);
  if (found == shards_.end() || found->second.decision != decision || found->second.moves.empty())
    return nullptr;
  return &found->second.moves.back();
}

std::vector<Explanation::Move> History::of(ShardKey key) const {
  const auto found = shards_.find(key);
  return found == shards_.end() ? std::vector<Explanation::Move>{} : found->second.moves;
}

}  // namespace shoal::sharding
