#pragma once
// The lanes' counters for status and metrics. Each has one writer, its lane, and any number of readers.
//
// All are relaxed atomics unless an order is stated. A reader that loads the completions before the starts
// never sees more completions than starts.

#include <array>
#include <atomic>
#include <cstdint>
#include <vector>

#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/telemetry/latency_histogram.hpp"
#include "host/lanes/telemetry/latency_window.hpp"
#include "host/lanes/telemetry/shown_text.hpp"

namespace shoal::lanes {

// Adds to a counter that only the calling thread writes.
inline void count(std::atomic<std::uint64_t>& counter, std::uint64_t more = 1) {
  counter.store(counter.load(std::memory_order_relaxed) + more, std::memory_order_release);
}

inline constexpr std::int64_t unknown_offset = -1;

// Why a lane does not consume from a partition.
enum class PauseReason : std::uint8_t {
  none,        // it is consuming
  held,        // the partition has failed, or its source is held
  journal,     // its shard waits for its log
  unfinished,  // the limit of in-flight records is reached
  retained,    // too many bytes of its records are waiting for their entities
  receivers,   // back-pressure: too many tells or asks of its shard are outstanding
};

// Whether this host reads a partition. A host without a cluster reads all.
enum class Reading : std::uint8_t {
  here,
  not_yet,    // its shard is here, but its start offset is not known yet
  elsewhere,  // its shard is not here
};

// The counters of one partition of a source.
struct PartitionCounters {
  // Called when the partition moves to another host. Only the totals remain.
  void forget_offsets() {
    reading = Reading::elsewhere;
    commits = 0;
    committed = position = next_commit = high_watermark = last_timestamp = unknown_offset;
  }

  std::atomic<Reading> reading{Reading::here};
  std::atomic<std::uint64_t> in{0};            // records consumed
  std::atomic<std::uint64_t> done{0};          // finished, not as dead letters
  std::atomic<std::uint64_t> dead_letters{0};  // finished as dead letters
  std::atomic<std::int64_t> committed{unknown_offset};
  std::atomic<std::uint64_t> commits{0};                     // successful ones
  std::atomic<PauseReason> pause_reason{PauseReason::none};  // as of the last tick
  std::atomic<std::int64_t> position{unknown_offset};        // next offset to consume
  std::atomic<std::int64_t> next_commit{unknown_offset};     // committable
  std::atomic<std::int64_t> high_watermark{unknown_offset};
  std::atomic<std::uint64_t> lost{0};                        // offsets deleted before they were read
  std::atomic<std::int64_t> last_timestamp{unknown_offset};  // ms, of the last consumed record
};

// The counters of one output (sink or dead-letter topic) on one lane.
struct OutputCounters {
  std::atomic<std::uint64_t> emitted{0};
  std::atomic<std::uint64_t> acknowledged{0};
  std::atomic<std::uint64_t> failed{0};
  std::atomic<std::uint64_t> sent_bytes{0};      // keys and values that the producer accepted
  std::atomic<std::uint64_t> reported_bytes{0};  // the part of them with a delivery report
};

// The counters of one type on one lane.
struct TypeCounters {
  std::atomic<std::uint64_t> entities{0};        // active
  std::atomic<std::uint64_t> parked{0};          // entities
  std::atomic<std::uint64_t> retained_bytes{0};  // of records and messages that wait for their entity
  std::atomic<std::uint64_t> stop_timeouts{0};  // entities that did not stop in time after their stop message
  // Remembered entities, and how many of them have yet to be started, as of the last tick.
  std::atomic<std::uint64_t> remembered{0};
  std::atomic<std::uint64_t> to_start{0};
  std::atomic<std::uint64_t> reminders{0};      // pending, as of the last tick
  std::atomic<std::uint64_t> reminders_run{0};  // successful reminder turns
  std::atomic<std::uint64_t> shards_closed{0};  // durable shards that do not own their logs
};

// The load that one shard puts on a cluster member, as of the last tick of the lane that has or had it.
struct ShardLoad {
  std::atomic<std::uint64_t> work_ns{0};  // total on this host
  std::atomic<std::uint64_t> memory_bytes{0};
  std::atomic<std::uint64_t> log_bytes{0};  // that a new home would have to replay
};
using ShardLoads = std::vector<ShardLoad>;  // of one type, by shard

// The work that is queued on one lane, as of its last tick.
struct WaitCounters {
  std::atomic<std::uint64_t> outbox_bytes{0};    // waiting for the producer
  std::atomic<std::uint64_t> outgoing_bytes{0};  // unsent or lane-local messages and replies
  std::atomic<std::uint64_t> asks{0};            // waiting for a reply
  std::atomic<std::uint64_t> timers{0};          // pending, including ask deadlines
  std::atomic<std::uint64_t> tells{0};           // unacknowledged reliable tells
};

// The tells and asks of one lane that involve other hosts.
struct RemoteCounters {
  std::atomic<std::uint64_t> sent{0};  // handed to the transport
  std::atomic<std::uint64_t> received{0};
  std::atomic<std::uint64_t> held{0};        // had to wait for their shard to get a home
  std::atomic<std::uint64_t> held_bytes{0};  // waiting for a home or a host, as of the last tick
  std::atomic<std::uint64_t> returned{0};    // returned to this lane by a former home
  std::atomic<std::uint64_t> refused{0};     // because a queue was full, or there was no home
  std::atomic<std::uint64_t> in_doubt{0};    // sent to a home that was then lost; may have run
  std::atomic<bool> has_parted{false};       // the host is leaving, and no message needs this lane
};

// The counters of one lane.
struct LaneCounters {
  explicit LaneCounters(std::size_t output_count) : outputs(output_count) {}

  std::vector<OutputCounters> outputs;
  WaitCounters waiting;
  RemoteCounters remote;
  std::atomic<std::uint64_t> shards_closed{0};   // durable shards that do not own their logs
  std::atomic<std::uint64_t> shards_growing{0};  // open shards that cannot write a checkpoint
  std::atomic<std::uint64_t> log_full{0};        // 1: the journal is out of space
  std::atomic<std::uint64_t> log_bytes{0};       // journal::LogSpace, as of the last tick
  std::atomic<std::uint64_t> log_freed_bytes{0};
  std::atomic<std::uint64_t> log_delay_ms{0};         // age of the oldest uncommitted batch
  std::atomic<std::uint64_t> store_backlog_bytes{0};  // states that wait to be written to the state store
  std::atomic<std::uint64_t> store_rebuilds{0};       // shards whose store was rebuilt from the log
  std::atomic<std::uint64_t> store_stuck{0};          // 1: the state store cannot be written
  ShownText refused;             // outputs that durable shards cannot send, and the next step
  ShownText retained_letters;    // the same for rejected dead letters of non-durable shards
  ShownText stalled_tells;       // names a shard that has not acknowledged reliable tells for too long
  LatencyWindow record_latency;  // from consuming a batch to releasing its outputs
  LatencyHistogram record_latency_total;               // the same, cumulative
  std::atomic<std::uint64_t> messages{0};              // tells and asks run
  std::atomic<std::uint64_t> message_dead_letters{0};  // tells and asks refused or failed
  std::atomic<std::uint64_t> tells_resent{0};          // retransmitted reliable tells
  std::atomic<std::uint64_t> tells_repeated{0};        // duplicate or out-of-order tells that did not run
  std::array<std::atomic<std::uint64_t>, dead_letter_reasons> message_dead_letters_by_reason{};
  // of source records
  std::array<std::atomic<std::uint64_t>, dead_letter_reasons> record_dead_letters_by_reason{};
};

}  // namespace shoal::lanes
