#pragma once
// RecordCursor reads the records of one message of librdkafka in place. Only this folder uses it.
//
// A message is either a single record or, with deploy/third_party/librdkafka/whole_batches.patch, a whole
// record batch (https://kafka.apache.org/documentation/#recordbatch). A batch has a null `key`, and its
// `key_len` is the number of offsets that it spans. Its `offset` is the last of them, its `payload` has the
// decompressed records, and its timestamp is the base timestamp or the log append time.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "shoal/abi/entity.h"

struct rd_kafka_message_s;

namespace shoal::kafka {

class RecordCursor {
 public:
  // Whether the bytes are well-formed records with ascending offsets within the batch. librdkafka asks before
  // it makes a batch one message. It parses any other batch itself, and reports the errors. [any-thread]
  static bool is_readable(const void* records, std::size_t size, std::int32_t last_offset_delta);

  struct Batch {
    const void* records;
    std::size_t size;
    std::int64_t base_offset;
    std::int64_t timestamp_ms;
    bool has_create_times;  // otherwise all records have `timestamp_ms`
  };

  RecordCursor() = default;
  // Requires: `is_readable` has accepted the records.
  explicit RecordCursor(const Batch& batch);
  // Requires: the message is not an error.
  explicit RecordCursor(rd_kafka_message_s* message);

  bool is_at_end() const { return single_ == nullptr && rest_.empty(); }
  // Sets the offset, the timestamp, the key, the value and the headers, which are valid as long as the
  // message is. Requires: !is_at_end().
  void read(shoal_record& record);

 private:
  rd_kafka_message_s* single_ = nullptr;
  std::string_view rest_;  // of a batch
  Batch batch_{};
};

}  // namespace shoal::kafka
