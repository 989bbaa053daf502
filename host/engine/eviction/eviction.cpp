#include "host/engine/eviction/eviction.hpp"

#include "host/engine/eviction/lru_eviction.hpp"
#include "host/engine/eviction/tinylfu_eviction.hpp"

namespace shoal::engine {

std::unique_ptr<Eviction> make_eviction(EvictionPolicy policy, std::uint32_t limit) {
  if (policy == EvictionPolicy::tinylfu) return std::make_unique<TinyLfuEviction>(limit);
  return std::make_unique<LruEviction>(limit);
}

}  // namespace shoal::engine
