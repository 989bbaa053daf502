#pragma once
// release_free_memory releases free memory that the allocator has cached.

namespace shoal::process {

// Returns the cached memory to the operating system immediately. If the allocator caches per thread, only the
// calling thread's memory is released. This scans the thread's pages, which takes a few milliseconds per
// gigabyte. [any-thread]
void release_free_memory();

}  // namespace shoal::process
