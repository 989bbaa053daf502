#pragma once
// This file defines what the status, the overview and `why` show about event time. Times are Unix times.
//
// A type's watermark is the earliest time among the *holds* in that type and in all types upstream of it. A
// host knows only its own holds, so the earliest one among all members is the root cause.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/fields.hpp"

namespace shoal::management {

struct WatermarkHold {
  // Among holds with the same time, an earlier kind is more likely to be the cause of the others.
  enum class Kind : std::uint8_t { shard, source, partition, alarm, ask, tell };
  enum class State : std::uint8_t { normal, waiting, stuck };

  Kind kind = Kind::shard;
  std::optional<std::int64_t> time_ms{};
  std::string about{};
  std::string cause{};
  std::string host{};
  State state = State::normal;
};

void describe(Fields& fields, WatermarkHold& hold);
// Whether `left` explains a watermark better than `right` does.
bool precedes(const WatermarkHold& left, const WatermarkHold& right);

struct WatermarkStatus {
  std::string type;
  std::optional<std::int64_t> watermark_ms{};
  std::int64_t unchanged_ms = 0;
  std::optional<WatermarkHold> held_by{};
  bool is_held_elsewhere = false;
};

void describe(Fields& fields, WatermarkStatus& watermark);

struct SourceTimeStatus {
  std::string source;
  std::string type{};
  std::int64_t lateness_ms = 0;
  std::optional<std::int64_t> idle_after_ms{};
  std::int64_t disorder_max_ms = 0;
  std::uint64_t late_total = 0;
  std::uint64_t no_time_total = 0;
  std::uint64_t future_total = 0;
  std::uint64_t idle_partitions = 0;
  std::uint64_t aligned_partitions = 0;
};

void describe(Fields& fields, SourceTimeStatus& source);

struct PartitionTimeStatus {
  std::optional<std::int64_t> watermark_ms{};
  std::int64_t disorder_max_ms = 0;
  bool is_idle = false;
  bool is_aligned = false;
};

void describe(Fields& fields, PartitionTimeStatus& partition);

struct EventTimeStatus {
  // Adds what another member knows.
  void merge(const EventTimeStatus& other);

  std::vector<WatermarkStatus> types{};
  std::vector<SourceTimeStatus> sources{};
};

void describe(Fields& fields, EventTimeStatus& status);

}  // namespace shoal::management
