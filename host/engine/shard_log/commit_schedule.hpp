#pragma once
// A CommitSchedule holds what CommitPacer knows about one durable shard. The shard's journal owns it. [lane]

#include <cstddef>
#include <cstdint>
#include <optional>

namespace shoal::engine {

// What waits for a shard's commit, from the most to the least urgent.
enum class CommitWait : std::uint8_t {
  caller,           // a reply or an ask, or a step such as a handover
  outputs,          // emits and tells
  transaction,      // only emits that cannot leave before the host's next transaction
  acknowledgement,  // only the sender's window of reliable tells
  state,            // only states and positions, which their source can repeat
};

// The minimum times between two commits of a shard. With the default values, nothing is paced.
struct CommitIntervals {
  std::int64_t for_wait_ns(CommitWait wait) const {
    if (wait == CommitWait::caller) return 0;
    if (wait <= CommitWait::transaction) return latency_ns;
    return wait == CommitWait::state ? state_ns : acknowledgement_ns;
  }

  // They are in ascending order.
  std::int64_t latency_ns = 0;
  std::int64_t acknowledgement_ns = 0;
  std::int64_t state_ns = 0;
};

struct CommitSchedule {
  // A turn counts as this many bytes, so that turns which log little also fill a commit.
  static constexpr std::size_t turn_bytes = 64;

  CommitIntervals intervals;
  // The work since the last submission: log records, turns, and the reliable tells that await their
  // acknowledgement.
  std::size_t bytes = 0;
  std::size_t counted_bytes = 0;  // the part of `bytes` that is in the lane's total
  CommitWait wait = CommitWait::state;
  bool is_listed = false;  // the pacer has yet to look at `wait` and `bytes`
  bool was_full = false;   // the last commit did not wait, because so much had accumulated
  std::optional<std::int64_t> submitted_ns{};
  std::optional<std::int64_t> due_ns{};
  std::optional<std::int64_t> timed_from_ns{};  // when the paced commit that is in flight became due
};

}  // namespace shoal::engine
