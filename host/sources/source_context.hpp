#pragma once
// SourceContext holds the parts of the host that the classes of this folder work with. The SourceController
// owns it, and it does not change after the controller is constructed.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/config/current_config.hpp"
#include "host/config/memory_budget.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/kafka/producer.hpp"
#include "host/kafka/topics.hpp"
#include "host/sources/cluster_type.hpp"
#include "host/sources/output_topics.hpp"

namespace shoal::sources {

// The timeout of a Kafka admin request.
inline constexpr std::chrono::seconds request_timeout{3};

// Returns a type's shard count in the journal, or nullopt for an unknown type. [any-thread]
using JournalShards = std::function<Result<std::optional<std::uint32_t>>(const std::string& type)>;

struct SourceContext {
  bool is_in_cluster() const { return static_cast<bool>(sharding); }

  const config::HostConfig* config = nullptr;
  const config::CurrentConfig* current = nullptr;
  std::function<config::MemoryBudget()> budget;  // of the current application
  engine::LaneGroup* lanes = nullptr;
  engine::TypeDirectory* types = nullptr;
  std::unique_ptr<kafka::TopicClient> topics;
  const CurrentOutputs* outputs = nullptr;
  const kafka::Producer* producer = nullptr;
  JournalShards journal_shards;  // empty if no type is durable, or if the journal is stored in Kafka
  std::uint64_t random_seed = 0;
  ViewOfSharding sharding = {};
};

}  // namespace shoal::sources
