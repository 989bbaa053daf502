#pragma once
// The blocking metadata, offset and admin requests that the journal and host/kafka share. They return
// librdkafka's error codes, and leave the wording to the caller, who knows what the topic is for.
// [any-thread]

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_options.hpp"
#include "journal/kafka/topic_replicas.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

class KafkaDeadline {
 public:
  explicit KafkaDeadline(std::chrono::milliseconds timeout) : end_(Clock::now() + timeout) {}
  // Returns at least 1, because 0 and negative timeouts have special meanings in librdkafka.
  int left_ms() const {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(end_ - Clock::now());
    return static_cast<int>(std::max<std::int64_t>(left.count(), 1));
  }
  bool passed() const { return Clock::now() >= end_; }

 private:
  using Clock = std::chrono::steady_clock;
  Clock::time_point end_;
};

struct KafkaFailure {
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string detail{};  // the broker's or librdkafka's explanation; may be empty
};

template <class T>
using KafkaResult =
    BOOST_OUTCOME_V2_NAMESPACE::basic_result<T, KafkaFailure, BOOST_OUTCOME_V2_NAMESPACE::policy::all_narrow>;

// A request for one topic is cheaper, but makes the mock cluster and brokers before 0.11 create that topic.
enum class MetadataScope : std::uint8_t { brokers, all_topics, one_topic };

// `topic` is used only with `one_topic`.
KafkaResult<KafkaMetadataHandle> fetch_metadata(rd_kafka_t* client, MetadataScope scope,
                                                const std::string& topic, const KafkaDeadline& deadline);

inline std::span<const rd_kafka_metadata_topic_t> topics_of(const rd_kafka_metadata_t& metadata) {
  return {metadata.topics, static_cast<std::size_t>(metadata.topic_cnt)};
}

struct FoundTopic {
  std::uint32_t partitions = 0;  // 0 if the topic does not exist, or the client may not see it
  std::uint32_t replicas = 0;
  std::string broker{};  // librdkafka's name for the broker that responded
};

// Looks a topic up, and retries until the deadline while its leaders are being elected.
KafkaResult<FoundTopic> find_topic(rd_kafka_t* client, MetadataScope scope, const std::string& topic,
                                   const KafkaDeadline& deadline);

struct OffsetQuery {
  std::string topic;
  std::int32_t partition = 0;
  // Selects the first record at or after this time, or is RD_KAFKA_OFFSET_BEGINNING or RD_KAFKA_OFFSET_END.
  std::int64_t time_ms = RD_KAFKA_OFFSET_END;
};

struct ListedOffset {
  std::optional<Offset> offset;  // empty after an error, or if no record is as recent as the query's time
  rd_kafka_resp_err_t error = RD_KAFKA_RESP_ERR_NO_ERROR;
};

using ListedOffsets = KafkaResult<std::vector<ListedOffset>>;

// Returns an entry for each query, in order, and does not retry. A partition that is unknown or has no leader
// gets an error of its own, unless all do. A broker's error or silence fails the whole call.
ListedOffsets list_offsets_once(rd_kafka_t* client, std::span<const OffsetQuery> queries,
                                const KafkaDeadline& deadline);

// A thread that also serves other partitions retries only once, because a leader may be missing for long.
enum class OffsetRetries { one, until_deadline };

// Like `list_offsets_once`, but refreshes the metadata and retries if a leader is missing. Use it instead of
// librdkafka's watermark query, which can succeed with wrong offsets after one of its two requests has
// failed.
ListedOffsets list_offsets(rd_kafka_t* client, std::span<const OffsetQuery> queries, OffsetRetries retries,
                           const KafkaDeadline& deadline);

// It has all topics that the client may see.
KafkaResult<KafkaLayout> fetch_layout(rd_kafka_t* client, const KafkaDeadline& deadline);
// Returns the broker that takes admin requests, or nullopt if none does. The mock cluster reports a
// controller that is not one of its brokers, and librdkafka would wait for it until the deadline.
std::optional<std::int32_t> find_controller(rd_kafka_t* client, const KafkaDeadline& deadline);

// Chooses the replicas with `negotiate_topic`. Succeeds also if the topic exists. The brokers learn of a new
// topic a moment after this call has returned.
KafkaResult<void> create_topic(rd_kafka_t* client, const NewKafkaTopic& topic, const KafkaDeadline& deadline);
// Succeeds also if the topic does not exist.
KafkaResult<void> delete_topic(rd_kafka_t* client, const std::string& topic, const KafkaDeadline& deadline);

KafkaResult<DescribedTopic> describe_topic(rd_kafka_t* client, const std::string& topic,
                                           const KafkaDeadline& deadline);
// Kafka resets every setting of the topic that is not in `settings` to its default.
KafkaResult<void> alter_topic(rd_kafka_t* client, const std::string& topic,
                              const std::map<std::string, std::string>& settings,
                              const KafkaDeadline& deadline);

// Waits for the result of an admin request. Each request needs its own queue, so that a late response is not
// mistaken for that of another request.
KafkaResult<KafkaEventHandle> await_admin_result(rd_kafka_queue_t* results, const KafkaDeadline& deadline);

// Blocks for the interval between two attempts of a request, but not beyond the deadline.
void back_off(rd_kafka_t* client, const KafkaDeadline& deadline);

}  // namespace shoal::journal
