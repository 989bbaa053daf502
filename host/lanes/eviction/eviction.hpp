#pragma once
// Eviction: chooses the entity to passivate when a shard exceeds its limit of active entities.
//
// Pure, and owned by one lane. A shard without a limit has no Eviction. An entity is identified by its block
// number in the shard's table, which indexes the policy's own array. A shard over its limit asks for victims
// until there is none:
//
//   while (const auto block = eviction.victim()) { last turn of block; eviction.removed(*block); }
//
// If a victim cannot be passivated now, the caller calls `touched` instead, so that another one is chosen.
// The caller bounds its attempts, so the limit may be exceeded while many entities have to stay.

#include <cstdint>
#include <memory>
#include <optional>

namespace shoal::lanes {

enum class EvictionPolicy : std::uint8_t {
  lru,      // the least recently used one
  tinylfu,  // the less frequently used of two old entities, so that a scan does not flush the shard
};

class Eviction {
 public:
  Eviction() = default;
  virtual ~Eviction() = default;
  Eviction(const Eviction&) = delete;
  Eviction& operator=(const Eviction&) = delete;

  // Called when an entity becomes active. `hash` is its id's. Requires: the block is not tracked.
  virtual void added(std::uint32_t block, std::uint64_t hash) = 0;
  // Called when a message reaches an active entity, except for the message that `added` it.
  // Requires: the block was added with this hash.
  virtual void touched(std::uint32_t block, std::uint64_t hash) = 0;
  // Requires: the block is tracked.
  virtual void removed(std::uint32_t block) = 0;

  // Returns the entity to evict, or nullopt within the limit. The result is stable until something changes,
  // and is never the entity that was just `added`.
  virtual std::optional<std::uint32_t> victim() const = 0;

  // Requires: `limit` > 0.
  virtual void set_limit(std::uint32_t limit) = 0;

  virtual std::uint32_t size() const = 0;
  // The memory of the policy itself.
  virtual std::uint64_t bytes() const = 0;
};

// Requires: `limit` > 0.
std::unique_ptr<Eviction> make_eviction(EvictionPolicy policy, std::uint32_t limit);

}  // namespace shoal::lanes
