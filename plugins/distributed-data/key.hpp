#pragma once
// Key is the durable entity that merges all hosts' deltas of one key, each exactly once. Its type is
// replicated, which takes the result back to the hosts.

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "contents.hpp"
#include "shoal/shoal.hpp"
#include "view.hpp"

namespace shoal::distributed_data {

// For updates that had already succeeded on their host.
inline void warn_of_loss(const Context& ctx, std::string_view key, const std::string& reason) {
  ctx.host().log(LogLevel::warning, "updates of the key " + std::string(key) + " were dropped: " + reason);
}

struct Key {
  static constexpr char type[] = "distributed-data-key";
  // Leaves room for hosts that fill the key concurrently, and stays below a replica's 8 MiB.
  static constexpr Sizes limits{7'680 * 1024, SIZE_MAX};
  static constexpr std::size_t writers_max = 256;
  static inline std::atomic<std::uint64_t> last_serial = 0;

  Contents contents{};
  // The sequence number of each recent writer's last delta. The most recent writer is at the back.
  std::vector<std::pair<WriterId, std::uint64_t>> writers{};
  // Tells a replica from an earlier one, which may have had the same address. It is never 0.
  std::uint64_t serial = ++last_serial;
  SHOAL_FIELDS(Key, contents, writers)
  SHOAL_TRANSIENT(Key, serial)

  void validate() const { contents.validate(); }

  // A writer sends its next delta only when the previous one is included, so one number covers them all.
  bool includes(const Delta& delta) const {
    return std::ranges::any_of(writers, [&](const auto& last) {
      return last.first == delta.writer && last.second >= delta.sequence;
    });
  }

  // A refused delta counts as included, so that its writer can continue.
  void on(Context& ctx, const Delta& delta) {
    if (includes(delta)) return;
    std::erase_if(writers, [&](const auto& last) { return last.first == delta.writer; });
    if (writers.size() >= writers_max) writers.erase(writers.begin());
    writers.emplace_back(delta.writer, delta.sequence);
    const View view(contents);
    Sizes sizes = view.sizes();
    if (const auto refusal = view.refusal_of(delta, limits, sizes))
      return warn_of_loss(ctx, ctx.id(), *refusal);
    contents.merge(delta);
  }
};

}  // namespace shoal::distributed_data
