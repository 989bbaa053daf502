#pragma once
// DeadLetterLog keeps the most recent dead letters in memory, for operators. An entry has the receiver, the
// sender and the reason, but never the payload.
//
// Each lane writes its own ring buffer, and any thread may read all rings. A ring's mutex is held only to
// move one entry or to copy entries for a reader. Entries are numbered in ascending order across all lanes,
// so a reader that resumes after the last number it saw gets all remaining entries, and learns how many it
// missed.

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

enum class DeadLetterKind : std::uint8_t {
  record,
  tell,
  ask,
  reply,
  turn,  // a failed timer, reminder or receive timeout
  emit,  // an output that an operator has skipped
};

constexpr std::string_view name_of(DeadLetterKind kind) {
  switch (kind) {
    case DeadLetterKind::record:
      return "record";
    case DeadLetterKind::tell:
      return "tell";
    case DeadLetterKind::emit:
      return "emit";
    case DeadLetterKind::ask:
      return "ask";
    case DeadLetterKind::reply:
      return "reply";
    case DeadLetterKind::turn:
      return "turn";
  }
  return "unknown";
}

struct DeadLetterEntry {
  // Where a Kafka record came from.
  struct Position {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
  };
  struct Sender {
    std::string type;
    std::string id;
  };

  std::uint64_t number = 0;  // assigned by the DeadLetterLog
  std::int64_t time_ms = 0;  // since the Unix epoch
  DeadLetterKind kind = DeadLetterKind::tell;
  DeadLetterReason reason = DeadLetterReason::none;
  std::string detail;   // the first 256 bytes of the error text
  std::string type;     // the receiving entity's type; empty if unknown
  std::string id;       // the receiving entity's id; empty if unknown
  std::string message;  // the message's name; empty if unknown
  std::uint64_t body_bytes = 0;
  std::optional<Sender> sender;      // set for a reliable tell, or an ask from the same lane
  std::optional<Position> position;  // set for a Kafka record
};

class DeadLetterLog {
 public:
  static constexpr std::size_t entries_per_lane = 1'000;
  static constexpr std::size_t detail_bytes_max = 256;

  // The result of `read`: the dead letters with numbers above `after`, in ascending order.
  struct Page {
    std::vector<DeadLetterEntry> entries;
    std::uint64_t last = 0;    // pass this as `after` to the next read
    std::uint64_t missed = 0;  // how many dead letters since `after` are no longer stored
  };

  explicit DeadLetterLog(std::uint32_t lane_count);

  // Adds an entry. If the lane already has `entries_per_lane` entries, its oldest entry is dropped. [lane]
  void add(LaneIndex lane, DeadLetterEntry entry);
  // Counts a dead letter without storing it. [any-thread]
  void skip() { last_number_.fetch_add(1, std::memory_order_relaxed); }

  // Returns the first `limit` entries with numbers above `after`. Without `after`, returns the last `limit`
  // entries. [any-thread]
  Page read(std::optional<std::uint64_t> after, std::size_t limit) const;
  // Returns the newest stored entry that matches. [any-thread]
  std::optional<DeadLetterEntry> find_newest(
      const std::function<bool(const DeadLetterEntry&)>& matches) const;

 private:
  struct Ring {
    mutable std::mutex mutex;
    std::deque<DeadLetterEntry> entries;  // in ascending order of their numbers
  };

  std::vector<std::unique_ptr<Ring>> rings_;   // indexed by lane
  std::atomic<std::uint64_t> last_number_{0};  // incremented under the writer's mutex, except by `skip`
};

}  // namespace shoal::engine
