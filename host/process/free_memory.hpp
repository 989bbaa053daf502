#pragma once
// Releases free memory that the allocator has cached.

namespace shoal::process {

// Returns the cached memory to the operating system immediately. If the allocator caches per thread, only the
// calling thread's memory is released. This scans the thread's pages, which takes a few milliseconds per
// gigabyte. [any-thread]
void release_free_memory();

// Makes every thread that allocates, including librdkafka's, release its empty pages every few seconds.
// Otherwise mimalloc keeps a page that other threads have emptied until its owner needs that block size
// again, so each thread grows towards its peak in every size. Call it before other threads start.
void release_free_memory_periodically();

// Whether the allocator keeps freed pages mapped for a while. That saves page faults, but an idle thread may
// then keep the peak of its buffers. [any-thread]
enum class FreedPages { kept, released };
void set_freed_pages(FreedPages pages);

}  // namespace shoal::process
