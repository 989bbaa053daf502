#pragma once
// FollowedEntities holds the entities of one lane whose next change some host wants to hear of. A
// notification is only a hint: it fires once, and the host then reads the state and registers again. See
// host/features/following. [lane]

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>

#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

class FollowedEntities {
 public:
  static constexpr std::size_t interests_max = 100'000;
  static constexpr std::int64_t lease_ns = 30'000'000'000;

  struct Interest {
    TypeNumber type;
    ShardId shard;
    std::uint64_t host = 0;     // the uid of the member that has the followers
    std::int64_t since_ns = 0;  // on the steady clock
    std::function<void()> notify;
  };

  // Replaces the host's earlier interest in the entity. `hash` is the hash_of its id. Returns false if the
  // lane has `interests_max` others.
  bool add(std::uint64_t hash, Interest interest);
  // False for nearly all entities that are not followed.
  [[gnu::always_inline]] bool may_have(std::uint64_t hash) const {
    return filter_ != nullptr && (*filter_)[hash % filter_bits];
  }
  // Notifies and drops the interests in the entity.
  void notify(TypeNumber type, std::uint64_t hash);
  // Once a second, drops the interests that are older than `lease_ns`, and notifies those whose shards have
  // left the lane.
  void expire(std::int64_t now_ns, const std::function<bool(TypeNumber, ShardId)>& has_shard);

 private:
  static constexpr std::size_t filter_bits = 128 * 1024;

  std::unique_ptr<std::bitset<filter_bits>> filter_;  // a Bloom filter of the hashes; null without any
  std::unordered_multimap<std::uint64_t, Interest> interests_;
  std::int64_t expiry_due_ns_ = 0;
};

}  // namespace shoal::engine
