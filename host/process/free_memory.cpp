#include "host/process/free_memory.hpp"

#include <malloc.h>

// Only the main executable links mimalloc. Test programs and sanitizer builds use the C library's allocator.
extern "C" [[gnu::weak]] void mi_collect(bool force) noexcept;

namespace shoal::process {

void release_free_memory() {
  if (mi_collect != nullptr) {
    mi_collect(true);
  } else {
    ::malloc_trim(0);
  }
}

}  // namespace shoal::process
