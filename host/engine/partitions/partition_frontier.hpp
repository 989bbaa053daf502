#pragma once
// These functions find the Frontier of a partition that the lane reads (see ../forwarding.md). [lane]

#include <cstdint>
#include <optional>
#include <vector>

#include "host/engine/messages/frontier.hpp"
#include "host/engine/partitions/source_reader.hpp"

namespace shoal::engine {

// What is known of a partition's records that have neither run nor been forwarded.
struct Unread {
  std::int64_t until_ms = admits_none;  // the limit that they set
  bool is_at_end = false;               // there are none
  bool has_unreadable = false;          // see kafka::Preview
};

// Whether the last probe has found records from `position` on, or cannot rule them out. A probe that began
// before `trusted_from_ms`, a Unix time, rules out nothing.
bool may_have_records(const PartitionCounters& counters, Offset position, std::int64_t trusted_from_ms);

// `taken_ms` is the timestamp of the next record in a batch of the partition that has paused.
Unread unread_of(SourceReader& reader, const LanePartition& partition, std::optional<std::int64_t> taken_ms,
                 std::int64_t trusted_from_ms);

// Returns the limit that the partition sets while it has lag. If it cannot be read until other partitions
// advance, that is higher than `unread_until_ms`.
std::int64_t lagging_until_ms(const SourceReader& reader, const LanePartition& partition,
                              std::int64_t unread_until_ms);

// See Frontier::gated_ms and Frontier::sent.
std::int64_t gated_ms_of(const LanePartition& partition);
std::vector<Frontier::Sent> sent_by(const LanePartition& partition);

}  // namespace shoal::engine
