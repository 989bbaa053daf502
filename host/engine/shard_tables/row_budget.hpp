#pragma once
// RowBudget is the memory that the rows and reminders of all shards on a host share, including those of
// standbys. It is a soft limit: whatever a log contains is always accepted (see rows.md). [any-thread]

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace shoal::engine {

struct RowBudget {
  explicit RowBudget(std::uint64_t limit_bytes, std::uint64_t overdraft = 0)
      : bytes_max(limit_bytes), overdraft_bytes(overdraft) {}
  bool is_full() const { return bytes_used.load(std::memory_order_relaxed) >= bytes_max; }
  // Whether a turn of a timed type, or of any other type, has to wait if it needs more memory. Only further
  // input closes windows, so the rows of timed types block nothing until the overdraft is used up.
  bool blocks_timed() const {
    return bytes_used.load(std::memory_order_relaxed) >= bytes_max + overdraft_bytes;
  }
  bool blocks_untimed() const {
    return bytes_used.load(std::memory_order_relaxed) >=
           bytes_max + std::min(timed_bytes.load(std::memory_order_relaxed), overdraft_bytes);
  }

  std::uint64_t bytes_max;
  std::uint64_t overdraft_bytes;
  std::atomic<std::uint64_t> bytes_used{0};
  std::atomic<std::uint64_t> timed_bytes{0};  // the part of `bytes_used` that timed types have
};

}  // namespace shoal::engine
