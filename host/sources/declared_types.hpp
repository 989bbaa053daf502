#pragma once
// A record of Kafka Connect may declare types, such as decimals, that only the format `connect` applies. A
// source without that format would deliver their encoded form, so a plan checks each new source.

#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::sources {

// Whether the source may choose its entities' ids, because its type has no entities yet.
enum class EntityIds : bool { fixed, free };

// Samples the newest records of the source's topics, and returns a problem for each key that the source
// lacks. It blocks. Records that cannot be read are no problem: the source will report why.
std::vector<std::string> unapplied_types(const config::Config& config, const config::Source& source,
                                         EntityIds ids, kafka::TopicClient& client);

}  // namespace shoal::sources
