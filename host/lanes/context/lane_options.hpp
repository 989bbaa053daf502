#pragma once
// LaneOptions: what a lane is given when it is made. Plain values; what they point to outlives the lane.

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

// Makes the consumer with which a lane reads a source.
using MakeReader = std::function<Result<std::unique_ptr<kafka::PartitionReader>>(const SourcePlan& plan)>;

// What a lane of a cluster says of one of its shards, between the orders to open and to close it.
struct ShardEvent {
  enum class Kind : std::uint8_t {
    opened,         // its log is read, and it runs; said again whenever it has had to read its log again
    taken,          // another claim of its log stands: it runs no more, and waits for the order to close
    state_version,  // its log holds states or events of `state_version`
    broken,         // its lane's log writes nothing more, until the host starts again
  };

  Kind kind = Kind::opened;
  TypeNumber type;
  ShardId shard;
  std::optional<journal::Decision> standing{};  // taken: of that claim, if it is known
  std::uint32_t state_version = 0;
};

struct LaneOptions {
  LaneIndex index;
  std::uint32_t lane_count = 1;
  std::chrono::microseconds spin{0};        // looks for work this long before it sleeps
  SinkNames sinks;                          // names modules emit to
  std::vector<Output> outputs;              // sinks, then dead-letter topics
  kafka::RecordSender* producer = nullptr;  // null without Kafka
  config::Kafka kafka;
  MakeReader make_reader;  // empty: a LaneConsumer of `kafka`
  std::size_t record_bytes_max = 1'000'000;
  std::uint64_t random_seed = 0;
  std::uint64_t host_number = 0;               // random, of this start of the host; its uid in a cluster
  std::chrono::milliseconds tell_hold{1'000};  // messages to a full lane wait this long
  OnIssue on_issue;
  DeadLetterLog* dead_letters = nullptr;   // for people to look at; null: nobody does
  std::chrono::milliseconds lease{2'000};  // a durable shard answers so long without writing
  std::size_t checkpoint_bytes = checkpoint_bytes_default;
  std::chrono::nanoseconds replay_slice{500'000};  // of a round, for the records that logs have read
  LaneClock clock;
  TellTimes tell_times;
  DeadLetterRoutes dead_letter_routes;
  // Reliable tells that make no progress for this long are reported in `LaneCounters::stalled_tells`.
  std::chrono::milliseconds progress_warning{30'000};

  // In a cluster.
  std::shared_ptr<Hosts> hosts;                        // null: the host runs alone
  std::function<void(const ShardEvent&)> on_shard;     // called on the lane; may be empty
  std::chrono::milliseconds handover_timeout{10'000};  // so long a former home has to give messages back
};

}  // namespace shoal::lanes
