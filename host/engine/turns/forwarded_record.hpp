#pragma once
// A forwarded record is a Kafka record that travels to its entity's shard as the body of a reliable tell (see
// ../forwarding.md). The body also has the settings of the record's source that the receiver needs, since the
// source may be gone by then. journal/FORMAT.md lists the fields.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/turns/stored_record.hpp"

namespace shoal::engine {

struct ForwardSettings {
  std::uint32_t source_number = 0;         // see LanePartition
  std::string_view letter_topic;           // empty if the record's dead letter is only counted
  bool refuses_crashing = true;            // see SourcePlan
  std::size_t plain_bytes_max = SIZE_MAX;  // a larger record has its converted body compressed
  std::int64_t watermark_ms = -1;          // of the record's partition, after the record
  bool runs_if_late = false;               // the source has late_records = "run"
};

// Replaces `body` with the encoded record.
void encode_forwarded_record(std::string& body, const shoal_record& record, const ForwardSettings& settings);

// A view of a tell's body, which must outlive it. Fields that a truncated body lacks are empty.
class ForwardedRecord {
 public:
  explicit ForwardedRecord(std::string_view body) : ForwardedRecord(journal::FieldReader(body)) {}

  // Restores the record's converted body if it is compressed, and returns the bytes allocated for it. Call it
  // before reading `record().body`. A damaged body becomes empty.
  std::size_t decompress();

  const shoal_record& record() const { return record_.fields(); }
  std::uint32_t source_number() const { return source_number_; }
  std::int64_t watermark_ms() const { return watermark_ms_; }
  bool refuses_crashing() const;
  bool runs_if_late() const;
  // The name of the output for the record's dead letter (see SinkNames), or nullopt if it is only counted.
  std::optional<std::string> letter_sink() const;

 private:
  explicit ForwardedRecord(journal::FieldReader fields)
      : flags_(fields.number()),
        source_number_(fields.number_of<std::uint32_t>()),
        watermark_ms_(fields.signed_number()),
        letter_topic_(fields.text()),
        record_(fields.rest()) {}

  std::uint64_t flags_;
  std::uint32_t source_number_;
  std::int64_t watermark_ms_;
  std::string_view letter_topic_;
  StoredRecord record_;
  std::string decompressed_;
};

}  // namespace shoal::engine
