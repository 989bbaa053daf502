#pragma once
// RowBudget is the memory that the rows and reminders of all shards on a host share, including those of
// standbys. Near the limit, lanes evict rows to the state store (see rows.md).

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace shoal::engine {

// [any-thread]
struct RowBudget {
  explicit RowBudget(std::uint64_t limit_bytes) : bytes_max(limit_bytes) {}
  bool is_full() const { return bytes_used.load(std::memory_order_relaxed) >= bytes_max; }
  // The fraction of all rows that should be evicted, besides those that are leaving already. Eviction starts
  // early, so that turns can continue while the store writes.
  double excess() const {
    const std::uint64_t used = bytes_used.load(std::memory_order_relaxed);
    const std::uint64_t wanted = bytes_max - bytes_max / 8 + bytes_leaving.load(std::memory_order_relaxed);
    return used <= wanted ? 0 : static_cast<double>(used - wanted) / static_cast<double>(used);
  }

  const std::uint64_t bytes_max;
  std::atomic<std::uint64_t> bytes_used{0};
  std::atomic<std::uint64_t> bytes_leaving{0};  // the part of `bytes_used` that waits for a write
};

// RowBytes counts the memory of one table, and reports it to the budget. [lane]
class RowBytes {
 public:
  // `budget` may be null, and must outlive this object.
  explicit RowBytes(RowBudget* budget)
      : budget_(budget),
        unreported_max_(budget == nullptr ? 0 : std::min(budget->bytes_max / 64, unreported_bytes_max)) {}

  std::size_t value() const { return bytes_; }
  void add(std::size_t bytes) { report(bytes_ += bytes); }
  void remove(std::size_t bytes) { report(bytes_ -= bytes); }
  void set_leaving(std::size_t bytes) {
    if (budget_ != nullptr) budget_->bytes_leaving.fetch_add(bytes - leaving_, std::memory_order_relaxed);
    leaving_ = bytes;
  }

 private:
  // All lanes write to the budget, so a table reports only changes of this size.
  static constexpr std::uint64_t unreported_bytes_max = 4 * 1024;

  // The budget never has more than the true size, so memory that is freed is available at once.
  void report(std::size_t bytes) {
    if (budget_ == nullptr || (bytes >= reported_ && bytes < reported_ + unreported_max_)) return;
    const std::size_t rounded = bytes - std::min(bytes, unreported_max_ / 2);
    budget_->bytes_used.fetch_add(rounded - reported_, std::memory_order_relaxed);  // may wrap
    reported_ = rounded;
  }

  RowBudget* budget_;
  std::size_t unreported_max_;
  std::size_t bytes_ = 0;
  std::size_t reported_ = 0;
  std::size_t leaving_ = 0;
};

}  // namespace shoal::engine
