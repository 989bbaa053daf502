#pragma once
// An EntityRef identifies one incarnation of an active entity on its lane. An incarnation lasts from one
// construction of the entity's object to its destruction. The reference is cheaper to look up than the
// entity's id, and never matches a later incarnation.

#include <cstdint>
#include <string_view>

#include "host/modules/known_type.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

using journal::TypeNumber;
using modules::MessageNumber;

// The message that fetches the changes of a replicated shard. No module can declare this name.
inline constexpr MessageNumber pull_message = modules::message_number("_pull");
// Likewise, the message that takes dead letters to their shard.
inline constexpr MessageNumber letters_message = modules::message_number("_letters");
// Whether the shard itself answers the message, and not one of its entities.
constexpr bool is_for_shard(MessageNumber message) {
  return message == pull_message || message == letters_message;
}

// Hashes an entity id for the lane's tables. It is easy to find ids with the same hash, so never use the hash
// in place of the id.
std::uint64_t hash_of(std::string_view id);
// A second hash, which is never 0. Its key is random and known only to this process, so nobody can choose ids
// that collide.
std::uint64_t fingerprint_of(std::string_view id);

struct EntityRef {
  TypeNumber type;
  ShardId shard;
  std::uint32_t block = 0;        // the entity's block number in the shard's EntityTable
  std::uint32_t incarnation = 0;  // 0 refers to no entity

  bool operator==(const EntityRef&) const = default;
};

}  // namespace shoal::engine
