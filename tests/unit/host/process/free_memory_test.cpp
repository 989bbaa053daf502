// Goal: a thread does not keep pages that another thread has emptied. Method: counts its pages in mimalloc.
#include "host/process/free_memory.hpp"

#include <gtest/gtest.h>
#include <mimalloc.h>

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

}  // namespace
}  // namespace shoal::process
