#pragma once
// seek_targets turns an operator's seek request into an offset for each partition that it concerns. It does
// no I/O of its own.

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "host/api/sources.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::sources {

inline constexpr std::chrono::seconds seek_lookup_timeout{10};

using SeekTargets = std::map<std::pair<std::string, Partition>, Offset>;  // keyed by topic and partition
// See TopicClient::start_offsets.
using FindOffsets = std::function<Result<std::vector<kafka::StartOffset>>(const kafka::StartQuestion&)>;

// `all` are the source's partitions. Fails with invalid_argument if the request names another partition, or
// an offset that its partition does not have, and with the errors of `find`. Requires: `all` is not empty.
Result<SeekTargets> seek_targets(const management::Seek& seek, const std::vector<kafka::TopicPartition>& all,
                                 const FindOffsets& find);

}  // namespace shoal::sources
