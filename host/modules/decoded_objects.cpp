#include "host/modules/decoded_objects.hpp"

#include <utility>

namespace shoal::modules {

void DecodedObjects::add(DecodedObject& decoded) {
  decoded.next_added = added_.load(std::memory_order_relaxed);
  while (!added_.compare_exchange_weak(decoded.next_added, &decoded)) continue;
}

void DecodedObjects::index_added() {
  for (DecodedObject* at = added_.exchange(nullptr); at != nullptr; at = at->next_added) {
    at->index = indexed_.size();
    indexed_.push_back(at);
  }
}

void DecodedObjects::destroy(DecodedObject& decoded) {
  const std::lock_guard lock(mutex_);
  if (decoded.owner.load() != this) return;
  index_added();
  indexed_.back()->index = decoded.index;
  indexed_[decoded.index] = indexed_.back();
  indexed_.pop_back();
  decoded.decoder->destroy(decoded.object);
}

void DecodedObjects::destroy_all() {
  const std::lock_guard lock(mutex_);
  index_added();
  for (DecodedObject* decoded : std::exchange(indexed_, {})) {
    decoded->decoder->destroy(decoded->object);
    decoded->owner.store(nullptr);
  }
}

DecodedCache::~DecodedCache() {
  if (first_.registry != nullptr) first_.registry->destroy(first_);
  for (DecodedObject* at = first_.next_in_cache.load(); at != nullptr;) {
    const std::unique_ptr<DecodedObject> decoded(std::exchange(at, at->next_in_cache.load()));
    decoded->registry->destroy(*decoded);
  }
}

void DecodedCache::add(const std::shared_ptr<DecodedObjects>& registry, const shoal_decoder& decoder,
                       void* object) {
  DecodedObject& decoded = claim();
  decoded.decoder = &decoder;
  decoded.object = object;
  decoded.registry = registry;
  registry->add(decoded);
  decoded.owner.store(registry.get());
}

// The list never shrinks, since readers take no lock. Reusing the elements of unloaded generations bounds it.
DecodedObject& DecodedCache::claim() {
  for (DecodedObject* at = &first_; at != nullptr; at = at->next_in_cache.load()) {
    const void* unowned = nullptr;
    if (at->owner.compare_exchange_strong(unowned, this)) return *at;
  }
  DecodedObject* added = std::make_unique<DecodedObject>().release();
  added->owner.store(this);
  DecodedObject* next = first_.next_in_cache.load();
  do {
    added->next_in_cache.store(next);
  } while (!first_.next_in_cache.compare_exchange_weak(next, added));
  return *added;
}

}  // namespace shoal::modules
