#include "cluster/sharding/coordinator/history.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::sharding {

void History::note(const Update& update, const HomeTable& table, const MemberList& member_list,
                   std::uint64_t wall_ms) {
  if (update.version <= table.version() || (!update.is_whole() && update.base != table.version())) return;
  if (!update.types.empty()) forget_removed(update, table);
  const auto name_of = [&](Uid member) {
    const MemberList::Entry* entry = member_list.find(member);
    return entry == nullptr ? std::string() : entry->profile->name;
  };
  for (const auto& [key, home] : update.homes) {
    const Home* before = table.find(key);
    const Owner owner = before == nullptr ? Owner{} : before->owner;
    if (owner != home.owner && key.shard.value < shards_max) {
      if (!types_.contains(key.type) && types_.size() >= 2 * types_max) continue;
      std::vector<Shard>& shards = types_[key.type];
      if (shards.size() <= key.shard.value) shards.resize(key.shard.value + std::size_t{1});
      Shard& shard = shards[key.shard.value];
      if (std::exchange(shard.decision, home.owner.decision) == home.owner.decision) continue;
      if (shard.moves.size() == moves_max) shard.moves.erase(shard.moves.begin());
      shard.moves.push_back(
          {name_of(owner.member), name_of(home.owner.member), home.cause, home.text, home.decided_at_ms});
    } else if (before != nullptr && before->former.exists() && !home.former.exists()) {
      if (Explanation::Move* move = last_move(key, home.owner.decision)) move->closed_at_ms = wall_ms;
    }
  }
}

// A type is kept while either the table or the update has it, because a full table may arrive in several
// updates.
void History::forget_removed(const Update& update, const HomeTable& table) {
  std::erase_if(types_, [&](const auto& each) {
    const auto type = std::ranges::find(update.types, each.first, &TypeRecord::number);
    return type == update.types.end() ? table.find(each.first) == nullptr : type->spec.shards == 0;
  });
}

void History::note_open(const LocalShard& shard, std::uint64_t wall_ms) {
  Explanation::Move* move = last_move(shard.key, shard.decision);
  if (move != nullptr && move->opened_at_ms == 0) move->opened_at_ms = wall_ms;
}

Explanation::Move* History::last_move(ShardKey key, Decision decision) {
  const auto type = types_.find(key.type);
  if (type == types_.end() || key.shard.value >= type->second.size()) return nullptr;
  Shard& shard = type->second[key.shard.value];
  return shard.decision == decision && !shard.moves.empty() ? &shard.moves.back() : nullptr;
}

std::vector<Explanation::Move> History::of(ShardKey key) const {
  const auto type = types_.find(key.type);
  if (type == types_.end() || key.shard.value >= type->second.size()) return {};
  return type->second[key.shard.value].moves;
}

}  // namespace shoal::sharding
