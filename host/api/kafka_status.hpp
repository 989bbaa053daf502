#pragma once
// This file defines the parts of a host's status (see status.hpp) that describe sources (Kafka input topics)
// and sinks (Kafka output topics).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/event_time.hpp"
#include "host/api/fields.hpp"

namespace shoal::management {

struct PartitionStatus {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> committed;
  std::optional<std::int64_t> position;
  std::optional<std::int64_t> high_watermark;
  std::optional<std::int64_t> lag;
  std::optional<double> lag_seconds{};
  std::optional<PartitionTimeStatus> event_time{};
};

void describe(Fields& fields, PartitionStatus& partition);

struct SourceStatus {
  std::string name;
  std::string type;
  std::vector<std::string> topics;
  std::optional<std::int64_t> lag;
  std::uint64_t in_total = 0;
  std::uint64_t done_total = 0;
  std::uint64_t dead_letters_total = 0;
  std::uint64_t in_flight = 0;
  std::uint64_t lost_total = 0;
  std::string state;
  std::string reason;
  std::vector<std::string> warnings;
  std::vector<PartitionStatus> partitions;
  std::uint64_t forwarded_total = 0;
  std::uint64_t forwards_pending = 0;
  std::string forwarding_cause{};
};

void describe(Fields& fields, SourceStatus& source);

struct SinkStatus {
  std::string name;
  std::string topic;
  std::uint64_t emitted_total = 0;
  std::uint64_t acknowledged_total = 0;
  std::uint64_t failed_total = 0;
  std::uint64_t in_flight = 0;
  std::uint64_t in_flight_bytes = 0;
};

void describe(Fields& fields, SinkStatus& sink);

}  // namespace shoal::management
