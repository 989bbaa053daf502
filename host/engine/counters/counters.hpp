#pragma once
// This file defines the counters that the lanes keep for the status and for metrics. Each counter has one
// writer, its lane, and any number of readers. Some counters are updated only at the lane's tick, every 100
// ms.
//
// All counters are relaxed atomics unless an order is stated. A reader that loads a count of completions
// before the matching count of starts never sees more completions than starts.

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "host/engine/counters/blockage.hpp"
#include "host/engine/counters/blockers.hpp"
#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/counters/edge_counters.hpp"
#include "host/engine/counters/latency_histogram.hpp"
#include "host/engine/counters/latency_window.hpp"
#include "host/engine/counters/message_meter.hpp"
#include "host/engine/counters/shard_failures.hpp"
#include "host/engine/counters/shard_set.hpp"
#include "host/engine/counters/shown_text.hpp"

namespace shoal::engine {

// Adds to a counter that only the calling thread writes.
inline void count(std::atomic<std::uint64_t>& counter, std::uint64_t more = 1) {
  counter.store(counter.load(std::memory_order_relaxed) + more, std::memory_order_release);
}

inline constexpr std::int64_t unknown_offset = -1;
inline constexpr std::int64_t unanswered_offset = INT64_MAX;
inline constexpr std::chrono::milliseconds tick_interval{100};

// Whether this host consumes a partition. A host without a cluster consumes all partitions.
enum class Reading : std::uint8_t {
  here,
  not_yet,    // the partition's shard is on this host, but the start offset is not known yet
  elsewhere,  // the partition's shard is not on this host
};

// The counters of one consumed Kafka partition.
struct PartitionCounters {
  // Called when the partition moves to another host. Only the record totals remain.
  void forget_offsets() {
    reading = Reading::elsewhere;
    commits = forwards_pending = forwards_gated = 0;
    oldest_forward = gated_timestamp = unknown_offset;
    committed = position = next_commit = high_watermark = last_timestamp = unknown_offset;
    watermark_ms = read_watermark_ms = -1;
    is_idle = false;
  }
  // Lowers the offset to that of the oldest forwarded record whose entity has not acknowledged it.
  std::int64_t before_forwards(std::int64_t offset) const {
    const std::int64_t oldest = oldest_forward;
    return oldest != unknown_offset && oldest < offset ? oldest : offset;
  }

  std::atomic<Reading> reading{Reading::here};
  std::atomic<std::uint64_t> in{0};            // records consumed
  std::atomic<std::uint64_t> done{0};          // records that finished successfully
  std::atomic<std::uint64_t> dead_letters{0};  // records that finished as dead letters
  std::atomic<std::int64_t> committed{unknown_offset};
  std::atomic<std::uint64_t> commits{0};               // successful offset commits
  std::atomic<Blocker> blocker{Blocker::none};         // why the lane does not consume, as of the last tick
  std::atomic<std::int64_t> position{unknown_offset};  // the next offset to consume
  std::atomic<std::int64_t> next_commit{unknown_offset};  // the offset that may be committed
  std::atomic<std::int64_t> high_watermark{unknown_offset};
  std::atomic<std::int32_t> avoided_replica{-1};  // see kafka::PartitionReader
  // The partition's end according to the last probe, or `unanswered_offset` if that failed. The
  // SourceController writes it.
  std::atomic<std::int64_t> probed_end{unknown_offset};
  // Likewise, but including open transactions. It is `unknown_offset` after a failure, or without
  // `idle_after`.
  std::atomic<std::int64_t> probed_uncommitted_end{unknown_offset};
  // The Unix time at which the last successful probe began. It is written after the two ends.
  std::atomic<std::int64_t> probed_ms{0};
  // The lane sets this at each tick, and its one reader resets it to `turns`. A lane that is too busy to tick
  // therefore never shows a stale value.
  std::atomic<Bottleneck> bottleneck{Bottleneck::turns};
  // Offsets that Kafka deleted before they were read.
  std::atomic<std::uint64_t> lost{0};
  // The timestamp of the last consumed record, in ms.
  std::atomic<std::int64_t> last_timestamp{unknown_offset};
  // For a durable type, the SourceController sets `reset_offset` if the group's offset was not committed by a
  // host. The lane moves the value to `ignored_offset` if the shard's log has another offset.
  std::atomic<std::int64_t> reset_offset{unknown_offset};
  std::atomic<std::int64_t> ignored_offset{unknown_offset};
  std::atomic<std::uint64_t> forwarded{0};  // records sent on to other shards; they also count as `done`
  // The forwarded records that are not acknowledged, and the lowest of their offsets. Both include a record
  // before `next_commit` passes it, and until the tick after its acknowledgement.
  std::atomic<std::uint64_t> forwards_pending{0};
  std::atomic<std::int64_t> oldest_forward{unknown_offset};
  std::atomic<std::uint64_t> forwards_gated{0};  // the pending ones that wait for older records
  // The highest timestamp, in ms, with which a record waits for this partition's older ones.
  std::atomic<std::int64_t> gated_timestamp{unknown_offset};
  // The rest is for sources with event time. The watermarks are as of the last tick, or -1 if there are none.
  std::atomic<std::int64_t> watermark_ms{-1};       // see LanePartition::watermark_ms
  std::atomic<std::int64_t> read_watermark_ms{-1};  // after the last consumed record
  std::atomic<std::int64_t> disorder_max_ms{0};     // the lateness with which no record would have been late
  std::atomic<std::uint64_t> late{0};               // includes those that ran
  std::atomic<std::uint64_t> no_time{0};
  std::atomic<std::uint64_t> future{0};  // records whose time was over a minute ahead of the clock
  std::atomic<bool> is_idle{false};      // the watermark follows the clock
};

// The counters of one output (sink or dead-letter topic) on one lane.
struct OutputCounters {
  std::atomic<std::uint64_t> emitted{0};
  std::atomic<std::uint64_t> acknowledged{0};
  std::atomic<std::uint64_t> failed{0};
  std::atomic<std::uint64_t> sent_bytes{0};      // the size of the keys and values that the producer accepted
  std::atomic<std::uint64_t> reported_bytes{0};  // the part of `sent_bytes` that has a delivery report
};

// The counters of a lane's outputs, by index. The table grows in chunks, so other threads can read it
// meanwhile.
class OutputCounterTable {
 public:
  explicit OutputCounterTable(std::size_t count_max) : chunks_((count_max + chunk_size - 1) / chunk_size) {
    grow(std::min(count_max, chunk_size));
  }

  // [lane]
  void grow(std::size_t output_count) {
    for (; size_ < output_count; size_ += chunk_size)
      chunks_.at(size_ / chunk_size) = std::make_unique<Chunk>();
  }
  // Requires: the table has grown to include the output. [lane]
  OutputCounters& operator[](std::size_t output) {
    return (*chunks_[output / chunk_size])[output % chunk_size];
  }
  // Returns zeros for an output that the lane does not know yet. [any-thread]
  const OutputCounters& operator[](std::size_t output) const {
    static constexpr OutputCounters unused;
    return output < size_ ? (*chunks_[output / chunk_size])[output % chunk_size] : unused;
  }

 private:
  static constexpr std::size_t chunk_size = 1'024;
  using Chunk = std::array<OutputCounters, chunk_size>;

  std::vector<std::unique_ptr<Chunk>> chunks_;
  std::atomic<std::size_t> size_{0};
};

// The number of entities that have some problem, and one example, as of the last tick.
struct AffectedEntities {
  std::atomic<std::uint64_t> count{0};
  ShownText id;
  ShownText reason;
};

// The counters of one type on one lane.
struct TypeCounters {
  std::atomic<std::uint64_t> entities{0};        // active entities
  std::atomic<std::uint64_t> parked{0};          // entities that are suspended after failures
  std::atomic<std::uint64_t> retained_bytes{0};  // the size of the records and messages queued at entities
  std::atomic<std::uint64_t> stop_timeouts{0};  // entities that did not stop in time after their stop message
  std::atomic<std::uint64_t> turns_succeeded{0};
  MessageMeters messages;
  std::array<std::atomic<std::uint64_t>, dead_letter_reasons>
      dead_letters{};  // meant for the type, by reason
  ShardSet open_breakers;
  ShownBlockages blockages;  // those that health issues mention, as of the last tick
  std::atomic<std::uint64_t> breaker_trips{0};
  std::atomic<std::uint64_t> gate_waits{0};  // how often a partition's forwarded records have been gated
  std::atomic<std::uint64_t> reordered{0};   // see OrderWatch
  // The same, but according to the logs of the lane's shards, as of the last tick.
  std::atomic<std::uint64_t> reordered_in_logs{0};
  // The number of remembered entities, and how many of them have yet to be started, as of the last tick.
  std::atomic<std::uint64_t> remembered{0};
  std::atomic<std::uint64_t> to_start{0};
  std::atomic<std::uint64_t> reminders{0};      // pending reminders, as of the last tick
  std::atomic<std::uint64_t> reminders_run{0};  // reminders that have run successfully
  std::atomic<std::uint64_t> shed{0};           // entities that were passivated under memory pressure
  std::atomic<std::uint64_t> expired{0};        // entities that `erase_after` has erased
  // The number of rows, the memory of rows and reminders, and the SaveMeter's warning, as of the last tick.
  std::atomic<std::uint64_t> rows{0};
  std::atomic<std::uint64_t> row_bytes{0};
  ShownText large_states;
  // The next four are as of the last tick, too.
  std::atomic<std::uint64_t> memory_bytes{0};           // see Shard::memory_bytes; it includes standbys
  std::atomic<std::uint64_t> resident_row_bytes{0};     // the part of `row_bytes` that has no store to go to
  std::atomic<std::uint64_t> shards_recovering{0};      // they are claiming or replaying their logs
  std::atomic<std::uint64_t> unreplayed_millionths{0};  // the sum of the shares that they have yet to replay
  std::atomic<std::uint64_t> state_outside_events{0};   // 1 if an audit of the newest generation has failed
  std::atomic<std::uint64_t> shards_closed{0};          // durable shards that do not own their logs
  // The number of workers that have failed recently, and a description of one of them, as of the last tick.
  std::atomic<std::uint64_t> failing_workers{0};
  ShownText worker_failure;
  AffectedEntities retrying;    // their handlers have thrown `shoal::Retry`
  AffectedEntities unreadable;  // their states cannot be read, and they are not parked
  std::atomic<std::uint64_t> shards_full_of_letters{0};  // their input waits
  std::atomic<std::uint64_t> abandoned_indexes{0};       // counts shards; see ShardIndex
  // The open asks with `retry_for`, and the age and the last error of the oldest, as of the last tick.
  std::atomic<std::uint64_t> retrying_asks{0};
  std::atomic<std::int64_t> retrying_ask_age_ms{0};
  ShownText retrying_ask_error;
  std::atomic<std::uint64_t> shards_blocked{0};  // the shards that these asks block
  std::atomic<std::uint64_t> ask_retries{0};     // their attempts, except for the first of each
  EdgeCounters edges;
};

// What a durable shard has been waiting for without any progress, and for how many ticks.
struct alignas(8) ShardWait {
  enum class For : std::uint32_t {
    storage,  // its log or the state store
    records,  // a fetch from Kafka
    repair,   // its log is unusable on any host
  };

  For what = For::storage;
  std::uint32_t ticks = 0;
};

// The load that one shard puts on a host, as of the last tick of the lane that has or had the
// shard.
struct ShardLoad {
  std::atomic<std::uint64_t> work_ns{0};  // the total time spent on the shard on this host
  std::atomic<std::uint64_t> memory_bytes{0};
  std::atomic<std::uint64_t> log_bytes{0};  // how much of the log the shard's next host would have to replay
  std::atomic<ShardWait> wait{};
  std::atomic<std::uint64_t> entities{0};         // the active ones
  std::atomic<std::uint64_t> stored_entities{0};  // see Shard::stored_count
};
using ShardLoads = std::vector<ShardLoad>;  // the loads of one type, indexed by shard

// The work that is queued on one lane, as of its last tick.
struct WaitCounters {
  std::atomic<std::uint64_t> outbox_bytes{0};    // output records that wait for the producer
  std::atomic<std::uint64_t> outgoing_bytes{0};  // messages and replies that are unsent, or sent to this lane
  std::atomic<std::uint64_t> asks{0};            // asks that wait for a reply
  std::atomic<std::uint64_t> timers{0};          // pending timers, including ask deadlines
  std::atomic<std::uint64_t> tells{0};           // unacknowledged reliable tells
};

// The tells and asks of one lane that involve other hosts.
struct RemoteCounters {
  std::atomic<std::uint64_t> sent{0};  // messages handed to the transport
  std::atomic<std::uint64_t> received{0};
  std::atomic<std::uint64_t> held{0};        // messages that had to wait until their shard had a host
  std::atomic<std::uint64_t> held_bytes{0};  // bytes that wait for a host, as of the last tick
  std::atomic<std::uint64_t> returned{0};    // messages that a moved shard's previous host returned
  // Messages refused because a queue was full or no host had the shard.
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> in_doubt{0};  // messages sent to a host that was then lost; they may have run
  std::atomic<bool> has_parted{false};     // the host is leaving, and no message needs this lane any more
};

// The counters of one lane.
struct LaneCounters {
  explicit LaneCounters(std::size_t output_count) : outputs(output_count) {}

  OutputCounterTable outputs;
  WaitCounters waiting;
  RemoteCounters remote;
  ShardFailures shard_failures;
  ShownText log_full_cause;                      // valid while `log_full` is set
  ShownText store_stuck_cause;                   // valid while `store_stuck` is set
  ShownText blocked_checkpoint;                  // names one of the `shards_growing`, and its entity
  std::atomic<std::uint64_t> ticks{0};           // counted only in a cluster
  std::atomic<std::uint64_t> shards_closed{0};   // durable shards that do not own their logs
  std::atomic<std::uint64_t> shards_damaged{0};  // those whose logs are unusable, as of the last tick
  std::atomic<std::uint64_t> shards_fenced{0};   // those that another host has taken, as of the last tick
  std::atomic<std::uint64_t> shards_growing{0};  // open shards that cannot write a checkpoint
  std::atomic<std::uint64_t> log_broken{0};      // 1 if the journal cannot be written until a restart
  std::atomic<std::uint64_t> log_full{0};        // 1 if the journal is out of space
  std::atomic<std::uint64_t> log_bytes{0};       // from journal::LogSpace, as of the last tick
  std::atomic<std::uint64_t> log_freed_bytes{0};
  std::atomic<std::uint64_t> log_delay_ms{0};         // the age of the oldest commit in flight
  std::atomic<std::uint64_t> log_queued_ms{0};        // how long a commit that is due has waited for its turn
  std::atomic<std::uint64_t> store_backlog_bytes{0};  // states that wait to be written to the state store
  std::atomic<std::uint64_t> store_rebuilds{0};       // shards whose store was rebuilt from the log
  std::atomic<std::uint64_t> store_stuck{0};          // 1 if the state store cannot be written
  // How much of the last seconds input has waited for the store's writes, and for how long it has waited
  // without any write finishing.
  std::atomic<std::uint64_t> store_wait_percent{0};
  std::atomic<std::uint64_t> store_stall_ms{0};
  ShownText refused;             // describes outputs that durable shards cannot send, with advice
  ShownText retained_letters;    // describes non-durable shards' rejected dead letters, with advice
  ShownText stalled_tells;       // names a shard that has not acknowledged reliable tells for too long
  ShownText awaited_partition;   // names a partition for whose older records a shard has waited too long
  LatencyWindow record_latency;  // the time from consuming a batch to sending its outputs
  LatencyHistogram record_latency_total;               // the same latency, as a cumulative histogram
  std::atomic<std::uint64_t> messages{0};              // tells and asks that have run
  std::atomic<std::uint64_t> message_dead_letters{0};  // tells and asks that were refused or have failed
  std::atomic<std::uint64_t> tells_resent{0};          // retransmitted reliable tells
  std::atomic<std::uint64_t> tells_repeated{0};        // duplicate or out-of-order tells that did not run
  std::array<std::atomic<std::uint64_t>, dead_letter_reasons> message_dead_letters_by_reason{};
  // The dead letters among the consumed Kafka records.
  std::array<std::atomic<std::uint64_t>, dead_letter_reasons> record_dead_letters_by_reason{};
};

}  // namespace shoal::engine
