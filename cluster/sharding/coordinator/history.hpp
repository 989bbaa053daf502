#pragma once
// History keeps the recent moves of all shards, as this host has seen them. Every member keeps a history, so
// a new coordinator has the moves too. Only the coordinator sees when a shard opens.
//
// Bounds: `moves_max` moves per shard, for the types that are in the table or in one update.

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/request.hpp"

namespace shoal::sharding {

class History {
 public:
  static constexpr std::size_t moves_max = 20;

  // Must be called before the update is applied to the table.
  void note(const Update& update, const HomeTable& table, const MemberList& member_list,
            std::uint64_t wall_ms);
  void note_open(const LocalShard& shard, std::uint64_t wall_ms);
  std::vector<Explanation::Move> of(ShardKey key) const;

 private:
  struct Shard {
    std::vector<Explanation::Move> moves;  // ordered oldest first
    Decision decision;                     // the assignment that caused the last move
  };

  // Returns null if the shard's last move belongs to another assignment than `decision`.
  Explanation::Move* last_move(ShardKey key, Decision decision);
  void forget_removed(const Update& update, const HomeTable& table);

  std::map<TypeNumber, std::vector<Shard>> types_;  // indexed by shard, up to the last shard that has moved
};

}  // namespace shoal::sharding
