#pragma once
// Eviction is the interface of the policies that choose which entity to passivate when a shard exceeds its
// limit of active entities. A shard without a limit has no Eviction.
//
// One lane owns the object, which does no I/O. An entity is identified by its block number in the shard's
// EntityTable, and that number also indexes the policy's own array. A shard over its limit asks for victims
// until there are none:
//
//   while (const auto block = eviction.victim()) { passivate that entity; eviction.removed(*block); }
//
// If a victim cannot be passivated now, the caller calls `touched` instead of `removed`, so that another
// victim is chosen. The caller bounds its attempts, so the limit may be exceeded while many entities have to
// stay.

#include <cstdint>
#include <memory>
#include <optional>

namespace shoal::engine {

enum class EvictionPolicy : std::uint8_t {
  lru,      // evicts the least recently used entity
  tinylfu,  // evicts the less frequently used of two old entities, so that a scan does not flush the shard
};

class Eviction {
 public:
  Eviction() = default;
  virtual ~Eviction() = default;
  Eviction(const Eviction&) = delete;
  Eviction& operator=(const Eviction&) = delete;

  // Called when an entity becomes active. `hash` is the hash of its id. Requires: the block is not tracked.
  virtual void added(std::uint32_t block, std::uint64_t hash) = 0;
  // Called when a message reaches an active entity, except for the message that activated the entity.
  // Requires: the block was added with this hash.
  virtual void touched(std::uint32_t block, std::uint64_t hash) = 0;
  // Requires: the block is tracked.
  virtual void removed(std::uint32_t block) = 0;

  // Returns the entity to evict, or nullopt if the shard is within its limit. The result is stable until
  // something changes, and is never the entity that was just `added`.
  virtual std::optional<std::uint32_t> victim() const = 0;

  // Requires: `limit` > 0.
  virtual void set_limit(std::uint32_t limit) = 0;

  virtual std::uint32_t size() const = 0;
  // The memory that the policy itself uses.
  virtual std::uint64_t bytes() const = 0;
};

// Requires: `limit` > 0.
std::unique_ptr<Eviction> make_eviction(EvictionPolicy policy, std::uint32_t limit);

}  // namespace shoal::engine
