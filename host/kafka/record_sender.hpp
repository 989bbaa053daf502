#pragma once
// RecordSender is the interface through which lanes produce Kafka records. The host's Producer implements the
// interface, and so do in-memory topics in tests.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/base/bytes.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::kafka {

// The sender gives each record a tag, which is returned unchanged in the delivery report. The tag is packed
// into one word with the lane's index, hence these limits.
inline constexpr std::uint64_t delivery_tag_max = (std::uint64_t{1} << 50) - 1;
inline constexpr std::uint32_t producer_lanes_max = 1u << 14;

// A handle for an output topic, which can be used without locking. It is valid as long as its Producer.
class SinkTopic {
 public:
  SinkTopic() = default;

 private:
  friend class Producer;
  explicit SinkTopic(void* handle) : handle_(handle) {}
  void* handle_ = nullptr;
};

// An owning copy of a record.
struct RecordCopy {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  std::int64_t timestamp_ms = -1;  // -1 stands for the time of sending
};

inline RecordCopy copy_of(shoal_bytes key, shoal_bytes value, std::span<const shoal_header> headers,
                          std::int64_t timestamp_ms) {
  const auto text_of = [](shoal_bytes bytes) {
    return is_null(bytes) ? std::nullopt : std::optional(std::string(to_view(bytes)));
  };
  RecordCopy copy{text_of(key), text_of(value), {}, timestamp_ms};
  for (const shoal_header& header : headers)
    copy.headers.emplace_back(to_view(header.name), text_of(header.value));
  return copy;
}

// The outcome of sending one record. Each record is reported exactly once, unless the producer is destroyed
// first.
struct DeliveryReport {
  std::uint64_t tag = 0;
  bool ok = false;
  bool permanent = false;                      // the failure is permanent, so a retry would fail too
  std::uint32_t bytes = 0;                     // the size of the key and the value
  std::string_view reason;                     // the reason for a failure, as a static string
  std::shared_ptr<const RecordCopy> record{};  // a copy of the record, set only on failure
  // Set for a permanent failure if the record itself is too large, not just its batch.
  bool too_large = false;
  bool shares_batch = false;  // other records have failed with it, and one of them may be the cause
};

enum class SendStatus {
  sent,        // the record is queued, and a report follows
  queue_full,  // the record is not queued; retry after the lane's next on_reports call
  refused,     // the record can never be sent (it is too large or invalid), and no report follows
  fatal,       // the host must be restarted; see Producer::fatal_error()
};

struct SendResult {
  SendStatus status = SendStatus::sent;
  std::string_view reason;  // a static string that explains `refused` or `fatal`
  bool too_large = false;   // the record was refused because of its size
};

class RecordSender {
 public:
  virtual ~RecordSender() = default;

  // Queues a copy of the record without blocking. Java's default partitioner selects the partition; a null
  // key goes to any partition. A `timestamp_ms` of -1 means now. [any-thread]
  // Requires: `lane` < lane_count, `tag` ≤ delivery_tag_max, and `topic` belongs to this producer.
  virtual SendResult send(LaneIndex lane, std::uint64_t tag, SinkTopic topic, shoal_bytes key,
                          shoal_bytes value, std::span<const shoal_header> headers,
                          std::int64_t timestamp_ms) = 0;
};

}  // namespace shoal::kafka
