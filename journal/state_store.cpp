#include "journal/state_store.hpp"

#define XXH_INLINE_ALL 1
#include <xxhash.h>

namespace shoal::journal {

std::uint32_t tag_of(std::string_view entity) {
  return static_cast<std::uint32_t>(XXH3_64bits(entity.data(), entity.size()) >> 32);
}

}  // namespace shoal::journal
