#pragma once
// Finds out for a plan whether hosts of another cluster use the consumer group of a new source. Hosts need
// not join the group, so the evidence is the CommitNote of its offsets.

#include <optional>
#include <span>
#include <string>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::sources {

struct FedType {
  bool lacks_log = false;  // the type is durable, and has never run in this cluster
};

// Returns a warning with advice. Topics that one of the `running` sources reads as the same group are
// skipped, and so is everything if the brokers do not answer. The function blocks for a few seconds at most.
std::optional<std::string> shared_group_warning(kafka::TopicClient& client, const config::Source& source,
                                                std::span<const config::Source> running, FedType type);

}  // namespace shoal::sources
