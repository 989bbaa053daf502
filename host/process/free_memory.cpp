#include "host/process/free_memory.hpp"

#include <malloc.h>
#include <time.h>

#include <algorithm>
#include <chrono>

// Only the main executable links mimalloc. Test programs and sanitizer builds use the C library's allocator.
extern "C" [[gnu::weak]] void mi_collect(bool force) noexcept;
extern "C" [[gnu::weak]] void mi_option_set(int option, long value) noexcept;
extern "C" [[gnu::weak]] void mi_register_deferred_free(void (*callback)(bool, unsigned long long, void*),
                                                        void* argument) noexcept;

namespace shoal::process {

namespace {

constexpr std::chrono::nanoseconds collection_interval_min = std::chrono::seconds{2};
// A thread with a large heap collects less often, so that the pauses do not show in its latency percentiles.
constexpr int interval_per_collection_time = 5'000;
constexpr int purge_delay_option = 15;  // mi_option_purge_delay, or mi_option_decommit_delay before 2.1.2
constexpr long purge_delay_ms = 25;

std::chrono::nanoseconds read_clock(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
}

// mimalloc calls this in the slow path of an allocation, and never recursively.
void collect_if_due(bool is_collecting, unsigned long long /*heartbeat*/, void* /*argument*/) {
  thread_local std::chrono::nanoseconds due{};
  const auto now = read_clock(CLOCK_MONOTONIC_COARSE);
  if (is_collecting || now < due) return;
  const auto began = read_clock(CLOCK_THREAD_CPUTIME_ID);
  mi_collect(false);
  const auto spent = read_clock(CLOCK_THREAD_CPUTIME_ID) - began;
  due = now + std::max(collection_interval_min, interval_per_collection_time * spent);
}

}  // namespace

void release_free_memory_periodically() {
  if (mi_register_deferred_free != nullptr) mi_register_deferred_free(collect_if_due, nullptr);
}

void set_freed_pages(FreedPages pages) {
  if (mi_option_set != nullptr)
    mi_option_set(purge_delay_option, pages == FreedPages::kept ? purge_delay_ms : 0);
}

void release_free_memory() {
  if (mi_collect != nullptr) {
    mi_collect(true);
  } else {
    ::malloc_trim(0);
  }
}

}  // namespace shoal::process
