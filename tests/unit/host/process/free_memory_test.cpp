// Goal: the allocator does not keep empty pages. Method: asks mimalloc and the kernel for them.
#include "host/process/free_memory.hpp"

#include <gtest/gtest.h>
#include <mimalloc.h>
#include <sys/mman.h>

#include <cstring>
#include <thread>
#include <vector>

#include "tests/waiting.hpp"

namespace shoal::process {
namespace {

// Allocates first, because only an allocation makes a thread collect.
std::size_t count_pages() {
  mi_free(mi_malloc(1 << 20));
  const auto count = [](const mi_heap_t*, const mi_heap_area_t*, void*, std::size_t, void* total) {
    ++*static_cast<std::size_t*>(total);
    return true;
  };
  std::size_t pages = 0;
  mi_heap_visit_blocks(mi_heap_get_default(), false, count, &pages);
  return pages;
}

TEST(FreeMemory, ThreadsKeepReleasingPagesThatOthersHaveEmptied) {
  release_free_memory_periodically();
  std::thread([] {
    for (int round = 0; round < 2; ++round) {
      std::vector<void*> blocks;
      for (std::size_t size = 1'024; size < 100'000; size += size / 2) blocks.push_back(mi_malloc(size));
      const std::size_t before = count_pages();
      std::thread([&] {
        for (void* block : blocks) mi_free(block);
      }).join();
      EXPECT_TRUE(comes_true([&] { return count_pages() < before - blocks.size() / 2; }));
    }
  }).join();
}

TEST(FreeMemory, FreedPagesCanBeReleasedAtOnce) {
  constexpr std::size_t size = 4 << 20;
  const auto is_resident_after_free = [] {
    void* const neighbour = mi_malloc(size);  // keeps the segment in use
    auto* const block = static_cast<char*>(std::memset(mi_malloc_aligned(size, 65'536), 1, size));
    mi_free(block);
    mi_collect(false);
    unsigned char residency = 0;
    EXPECT_EQ(::mincore(block + size / 2, 1, &residency), 0);
    mi_free(neighbour);
    return (residency & 1U) != 0;
  };
  set_freed_pages(FreedPages::released);
  EXPECT_FALSE(is_resident_after_free());
  set_freed_pages(FreedPages::kept);
  EXPECT_TRUE(comes_true(is_resident_after_free));
}

}  // namespace
}  // namespace shoal::process
