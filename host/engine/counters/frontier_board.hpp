#pragma once
// FrontierBoard holds the last Frontier that a host has received of each partition in the cluster (see
// ../forwarding.md). Frontiers may be lost, repeated or reordered, because an older one admits no record that
// its reader was known to precede.
//
// The lanes of a host share one board, and no turn takes its lock. It has an entry for each partition of a
// type that forwards, and ignores new partitions beyond `entries_max`. [any-thread]

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <tuple>
#include <vector>

#include "host/engine/messages/frontier.hpp"

namespace shoal::engine {

class FrontierBoard {
 public:
  static constexpr std::size_t entries_max = 1'000'000;

  struct Entry {
    std::shared_ptr<const Frontier> frontier;
    std::int64_t received_ns = 0;  // on the steady clock
  };

  // Returns true if the frontiers are news, and not only repeats.
  bool post(std::span<const Frontier> frontiers, std::int64_t now_ns);
  std::vector<Entry> entries_of(TypeNumber type) const;
  // Increases with each `post`. It takes no lock.
  std::uint64_t version() const { return version_.load(std::memory_order_acquire); }

 private:
  std::atomic<std::uint64_t> version_{0};
  mutable std::mutex mutex_;  // guards `entries_`
  std::map<std::tuple<TypeNumber, std::uint32_t, Partition>, Entry> entries_;
};

}  // namespace shoal::engine
