#pragma once
// EntityRef: names one incarnation of one active entity on its lane, cheaper than its id and never mistaken
// for a later incarnation.

#include <cstdint>
#include <string_view>

#include "host/modules/known_type.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

using journal::TypeNumber;
using modules::MessageNumber;

// Of an entity's id: where the tables of a lane look for it.
std::uint64_t hash_of(std::string_view id);

struct EntityRef {
  TypeNumber type;
  ShardId shard;
  std::uint32_t block = 0;        // of the shard's entity table
  std::uint32_t incarnation = 0;  // 0: no entity

  bool operator==(const EntityRef&) const = default;
};

}  // namespace shoal::lanes
