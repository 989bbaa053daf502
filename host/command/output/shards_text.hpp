#pragma once
// These functions format shards, their moves and their pins to hosts as human-readable text.

#include <cstdint>
#include <string>

#include "host/api/shards.hpp"
#include "host/command/output/watch.hpp"

namespace shoal::command {

Frame shards_frame(const management::ShardList& list);
std::string shard_text(const sharding::Explanation& shard);
// Says where the shard moves, and how long it will stay there.
std::string move_text(const sharding::Explanation& shard);
std::string pin_text(const management::Pins& pins, std::uint32_t shard);

}  // namespace shoal::command
