#pragma once
// LaneOptions holds the options of a lane. They are plain values, and whatever they point to must outlive the
// lane.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/messages/dead_letter_routes.hpp"
#include "host/engine/messages/hosts.hpp"
#include "host/engine/messages/transaction_port.hpp"
#include "host/engine/partitions/source_reader.hpp"
#include "host/engine/turns/crash_board.hpp"
#include "host/kafka/record_sender.hpp"

namespace shoal::modules {
class FormatTable;
}

namespace shoal::engine {

class SpanQueue;

inline constexpr std::size_t outputs_max = 256;  // of one revision of the application

// An output topic: either a sink, to which entities emit, or a dead-letter topic.
struct Output {
  std::string topic;
  kafka::SinkTopic handle;
};

// The outputs of a host. A later table has all outputs of an earlier one, at the same indexes.
struct OutputTable {
  SinkNames sinks;  // outputs beyond these names are dead-letter topics
  std::vector<Output> outputs;
  DeadLetterRoutes dead_letter_routes;
};

// Creates the Kafka consumer with which a lane reads a source.
using MakeReader = std::function<Result<std::unique_ptr<kafka::PartitionReader>>(const SourcePlan& plan)>;

// An event that a lane in a cluster reports for one of its shards, between the commands to open and to close
// that shard.
struct ShardEvent {
  enum class Kind : std::uint8_t {
    opened,         // the shard has recovered and is running; reported again after each further recovery
    taken,          // another owner has fenced the shard's log; the shard has stopped and waits to be closed
    state_version,  // the shard's log holds states or events in the format version `state_version`
    broken,         // the lane's log cannot be written until the host restarts
  };

  Kind kind = Kind::opened;
  TypeNumber type;
  ShardId shard;
  // For `taken`, this is the coordinator's assignment under which the other owner took the log, if known.
  std::optional<journal::Decision> standing{};
  std::uint32_t state_version = 0;
};

// The OutputTable is the one that the lane starts with (see Lane::follow_outputs).
struct LaneOptions : OutputTable {
  LaneIndex index;
  std::uint32_t lane_count = 1;
  std::chrono::microseconds spin{0};        // the lane polls for work this long before it sleeps
  kafka::RecordSender* producer = nullptr;  // null without Kafka
  TransactionPort* transactions = nullptr;  // null without Kafka or a journal
  // Asks for an output for a dead-letter topic that only a log still names. It may be empty.
  std::function<void(std::string topic)> on_logged_topic;
  // The lane applies back-pressure when this much output waits for the commit of a Kafka transaction.
  std::size_t uncommitted_bytes_max = 32 * 1024 * 1024;
  StalledBytes stalled_bytes;
  config::Kafka kafka;
  MakeReader make_reader;  // if empty, the lane creates a LaneConsumer from `kafka`
  std::size_t record_bytes_max = 1'000'000;
  std::uint64_t random_seed = 0;
  // A random number for each run of the host. In a cluster, it is the host's uid.
  std::uint64_t host_number = 0;
  // how long a message may wait for space in the destination lane's inbox
  std::chrono::milliseconds tell_hold{1'000};
  OnPartitionEvent on_issue;
  // If null, the host has no formats.
  const modules::FormatTable* formats = nullptr;
  std::string letter_secret;               // signs dead letters; empty for none
  DeadLetterLog* dead_letters = nullptr;   // may be null
  SpanQueue* spans = nullptr;              // null if tracing is off
  CrashBoard* crashes = nullptr;           // if null, crashes have no consequences
  ReplicaBoard* replicas = nullptr;        // may be null
  std::chrono::milliseconds lease{2'000};  // how long a durable shard may reply without writing to its log
  // The minimum growth of a shard's log between two checkpoints (full copies of the shard's state).
  std::size_t checkpoint_bytes = checkpoint_bytes_default;
  // If set, this is the growth between two light checkpoints, however much of the shard is in memory.
  std::optional<std::size_t> light_checkpoint_bytes;
  // If set, every so many ticks visit the sleeping shards too, however many shards the lane has.
  std::optional<std::uint64_t> full_tick_interval;
  TurnLimit turn_limit;
  // The lane applies back-pressure when this much output waits for log commits.
  std::size_t held_bytes_max = 32 * 1024 * 1024;
  // It also does so when this much entity state waits for a working state store.
  std::size_t store_backlog_bytes_max = 64 * 1024 * 1024;
  // Replays pause when this much recovered state waits for a working state store.
  std::size_t recovered_backlog_bytes_max = 64 * 1024 * 1024;
  // Shards remember which entities have stored states while that takes less memory than this.
  std::size_t stored_id_bytes_max = 64 * 1024 * 1024;
  // The time for replaying logs in each iteration of the lane's loop.
  std::chrono::nanoseconds replay_slice{500'000};
  // No entity expires because of the time after this one, until ExpiryRun::set_horizon is called.
  std::int64_t input_horizon_ms = INT64_MAX;
  LaneClock clock;
  // The initial and maximum delay before an unacknowledged tell is retransmitted.
  TellTimes tell_times;
  // Reliable (retransmitted) tells that make no progress for this long are reported in
  // `LaneCounters::stalled_tells`.
  std::chrono::milliseconds progress_warning{30'000};

  // The following members are used only in a cluster.
  std::shared_ptr<Hosts> hosts;                     // null without a cluster
  std::function<void(const ShardEvent&)> on_shard;  // called on the lane; may be empty
  // How long the lane waits for a moved shard's previous host to return unprocessed messages.
  std::chrono::milliseconds handover_timeout{10'000};
};

}  // namespace shoal::engine
