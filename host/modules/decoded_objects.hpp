#pragma once
// A module decodes a replica's JSON into an object of its own (see `shoal_decoder`). Such an object must be
// destroyed when its JSON is discarded, or before its module is unloaded, whichever comes first. It therefore
// has two owners: the DecodedCache of the JSON, and the DecodedObjects of the entity type that has read it.
//
// Finding and adding an object take no lock; destroying one does. [any-thread]

#include <atomic>
#include <cstddef>
#include <memory>
#include <mutex>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::modules {

class DecodedObjects;

struct DecodedObject {
  // The address of `registry` while the object exists, and null once it is destroyed.
  std::atomic<const void*> owner{nullptr};
  const shoal_decoder* decoder = nullptr;
  void* object = nullptr;
  std::atomic<DecodedObject*> next_in_cache{nullptr};
  std::shared_ptr<DecodedObjects> registry;
  DecodedObject* next_added = nullptr;
  std::size_t index = 0;  // in the registry
};

// The objects that one generation of an entity type has decoded.
class DecodedObjects {
 public:
  // Requires: no turn of the type is running.
  void destroy_all();

 private:
  friend class DecodedCache;

  void add(DecodedObject& decoded);
  void destroy(DecodedObject& decoded);
  void index_added();

  std::atomic<DecodedObject*> added_{nullptr};  // a stack of the objects that are not in `indexed_` yet
  std::mutex mutex_;                            // guards `indexed_`, and is held while objects are destroyed
  std::vector<DecodedObject*> indexed_;
};

// The objects that were decoded from one JSON value.
class DecodedCache {
 public:
  DecodedCache() = default;
  ~DecodedCache();
  DecodedCache(const DecodedCache&) = delete;
  DecodedCache& operator=(const DecodedCache&) = delete;

  // Returns null if the decoder has not been applied yet.
  const void* find(const DecodedObjects& registry, const shoal_decoder& decoder) const {
    for (const DecodedObject* at = &first_; at != nullptr;
         at = at->next_in_cache.load(std::memory_order_acquire)) {
      if (at->owner.load(std::memory_order_acquire) == &registry && at->decoder == &decoder)
        return at->object;
    }
    return nullptr;
  }
  // Takes ownership of the object. Threads that decode at the same time each add their own.
  void add(const std::shared_ptr<DecodedObjects>& registry, const shoal_decoder& decoder, void* object);

 private:
  DecodedObject& claim();

  DecodedObject first_;  // most entries have one reader, which thus saves a cache miss
};

}  // namespace shoal::modules
