#pragma once
// These definitions let a SourceReader verify that a topic is the one that a durable shard's log was written
// from.

#include <fmt/core.h>

#include <cstdint>
#include <string>

#include "host/engine/shard_tables/source_positions.hpp"

namespace shoal::engine {

// Before a durable shard resumes, the reader verifies that the topic is still the one that the shard's log
// was written from, by re-reading the last record that the log knows. These are the steps of that check. If
// the record is missing, it may simply have expired. That is accepted only if a later record (its successor)
// exists and a second read still does not find the record. The second read is needed because a recreated
// topic may have grown past the record's offset since the first read.
enum class ProofStep : std::uint8_t {
  record,     // read from the last known record on
  successor,  // that record is missing, so read from where the shard continues, without running anything
  again,      // the successor exists, so read from the last known record on once more
  failed,     // the topic is another one, so the partition has stopped
};

// Returns an empty string unless `first`, the first record that this step has read, shows that the topic is
// another one.
inline std::string why_other_topic(const RecordMark& known, ProofStep step, const shoal_record& first) {
  if (step == ProofStep::successor) {
    // Retention deletes from the front: if an earlier record exists, the known one was never in this topic.
    if (first.offset >= known.offset.value) return "";
    return fmt::format(
        "the record at offset {}, which the journal has processed, is missing, while the one "
        "at offset {} exists: the topic was recreated or truncated",
        known.offset.value, first.offset);
  }
  const RecordMark found{Offset{first.offset}, first.timestamp_ms, record_crc(first)};
  if (found.offset != known.offset || found == known) return "";
  return fmt::format(
      "the record at offset {} differs from the one that the journal has processed (expected "
      "timestamp {}, found {}): the topic was recreated or truncated",
      known.offset.value, known.timestamp_ms, found.timestamp_ms);
}

}  // namespace shoal::engine
