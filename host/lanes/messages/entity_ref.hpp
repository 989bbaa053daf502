#pragma once
// EntityRef: identifies one incarnation of an active entity on its lane. It is cheaper to look up than the
// id, and never matches a later incarnation.

#include <cstdint>
#include <string_view>

#include "host/modules/known_type.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::lanes {

using journal::TypeNumber;
using modules::MessageNumber;

// Hashes an entity id for the lane's tables.
std::uint64_t hash_of(std::string_view id);

struct EntityRef {
  TypeNumber type;
  ShardId shard;
  std::uint32_t block = 0;        // in the shard's entity table
  std::uint32_t incarnation = 0;  // 0: no entity

  bool operator==(const EntityRef&) const = default;
};

}  // namespace shoal::lanes
