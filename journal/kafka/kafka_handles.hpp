#pragma once
// This file has RAII wrappers for librdkafka's handles, and the functions that create the journal's Kafka
// clients. host/kafka uses the wrappers, too.

#include <librdkafka/rdkafka.h>

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "journal/kafka/kafka_options.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

template <auto destroy>
struct KafkaHandleDeleter {
  template <class Handle>
  void operator()(Handle* handle) const noexcept {
    destroy(handle);
  }
};

struct KafkaClientDeleter {
  void operator()(rd_kafka_t* client) const noexcept;

  std::shared_ptr<KafkaCredentials> credentials;  // set if the client follows them
};

// All other handles must be destroyed before their client.
using KafkaHandle = std::unique_ptr<rd_kafka_t, KafkaClientDeleter>;
using KafkaConfHandle = std::unique_ptr<rd_kafka_conf_t, KafkaHandleDeleter<rd_kafka_conf_destroy>>;
using KafkaQueueHandle = std::unique_ptr<rd_kafka_queue_t, KafkaHandleDeleter<rd_kafka_queue_destroy>>;
using KafkaTopicHandle = std::unique_ptr<rd_kafka_topic_t, KafkaHandleDeleter<rd_kafka_topic_destroy>>;
using KafkaMessageHandle = std::unique_ptr<rd_kafka_message_t, KafkaHandleDeleter<rd_kafka_message_destroy>>;
using KafkaEventHandle = std::unique_ptr<rd_kafka_event_t, KafkaHandleDeleter<rd_kafka_event_destroy>>;
using KafkaListHandle = std::unique_ptr<rd_kafka_topic_partition_list_t,
                                        KafkaHandleDeleter<rd_kafka_topic_partition_list_destroy>>;
using KafkaDeleteHandle =
    std::unique_ptr<rd_kafka_DeleteRecords_t, KafkaHandleDeleter<rd_kafka_DeleteRecords_destroy>>;
using KafkaNewTopicHandle =
    std::unique_ptr<rd_kafka_NewTopic_t, KafkaHandleDeleter<rd_kafka_NewTopic_destroy>>;
using KafkaResourceHandle =
    std::unique_ptr<rd_kafka_ConfigResource_t, KafkaHandleDeleter<rd_kafka_ConfigResource_destroy>>;
using KafkaAdminOptionsHandle =
    std::unique_ptr<rd_kafka_AdminOptions_t, KafkaHandleDeleter<rd_kafka_AdminOptions_destroy>>;
using KafkaMetadataHandle =
    std::unique_ptr<const rd_kafka_metadata_t, KafkaHandleDeleter<rd_kafka_metadata_destroy>>;

// A buffer for the functions of librdkafka that explain a failure.
using KafkaErrorText = std::array<char, 512>;

// Both functions fail with bad_config if librdkafka rejects a key or a value. `options` must outlive the
// handle, which logs through `options.log`.
Result<KafkaHandle> make_kafka_producer(const KafkaClientOptions& options);
Result<KafkaHandle> make_kafka_consumer(const KafkaClientOptions& options);

}  // namespace shoal::journal
