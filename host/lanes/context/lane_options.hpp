#pragma once
// LaneOptions: the options of a lane. They are plain values; whatever they point to outlives the lane.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/record_sender.hpp"
#include "host/lanes/intake/source_reader.hpp"
#include "host/lanes/messages/dead_letter_routes.hpp"
#include "host/lanes/messages/hosts.hpp"
#include "host/lanes/telemetry/dead_letter_log.hpp"

namespace shoal::lanes {

inline constexpr std::size_t outputs_max = 256;

// A sink or a dead-letter topic. The sinks come first, in the order of LaneOptions::sinks.
struct Output {
  std::string topic;
  kafka::SinkTopic handle;
};

// Creates the consumer with which a lane reads a source.
using MakeReader = std::function<Result<std::unique_ptr<kafka::PartitionReader>>(const SourcePlan& plan)>;

// An event that a lane in a cluster reports for one of its shards, between the commands to open and close it.
struct ShardEvent {
  enum class Kind : std::uint8_t {
    opened,         // it has recovered and is running; repeated after each further recovery
    taken,          // another claim has fenced it; it has stopped, and waits for the command to close
    state_version,  // its log holds states or events of `state_version`
    broken,         // its lane's log cannot be written until the host restarts
  };

  Kind kind = Kind::opened;
  TypeNumber type;
  ShardId shard;
  std::optional<journal::Decision> standing{};  // for `taken`: the winning claim's, if known
  std::uint32_t state_version = 0;
};

struct LaneOptions {
  LaneIndex index;
  std::uint32_t lane_count = 1;
  std::chrono::microseconds spin{0};        // polls for work this long before it sleeps
  SinkNames sinks;                          // the names that modules emit to
  std::vector<Output> outputs;              // sinks, then dead-letter topics
  kafka::RecordSender* producer = nullptr;  // null without Kafka
  config::Kafka kafka;
  MakeReader make_reader;  // empty: a LaneConsumer of `kafka`
  std::size_t record_bytes_max = 1'000'000;
  std::uint64_t random_seed = 0;
  std::uint64_t host_number = 0;               // random for each run of the host; its uid in a cluster
  std::chrono::milliseconds tell_hold{1'000};  // messages to a full lane wait this long
  OnIssue on_issue;
  DeadLetterLog* dead_letters = nullptr;   // may be null
  std::chrono::milliseconds lease{2'000};  // how long a durable shard may reply without writing
  std::size_t checkpoint_bytes = checkpoint_bytes_default;
  std::chrono::nanoseconds replay_slice{500'000};  // time per round for replaying logs
  LaneClock clock;
  TellTimes tell_times;
  DeadLetterRoutes dead_letter_routes;
  // Reliable tells that make no progress for this long are reported in `LaneCounters::stalled_tells`.
  std::chrono::milliseconds progress_warning{30'000};

  // In a cluster.
  std::shared_ptr<Hosts> hosts;                        // null without a cluster
  std::function<void(const ShardEvent&)> on_shard;     // called on the lane; may be empty
  std::chrono::milliseconds handover_timeout{10'000};  // for a former home to return messages
};

}  // namespace shoal::lanes
