#pragma once
// This file defines RAII owners for librdkafka's handles. Most are aliases of types in journal/, and the rest
// are needed only in this folder. Only this folder's implementation includes the file.

#include <librdkafka/rdkafka.h>

#include <memory>

#include "journal/kafka/kafka_handles.hpp"

namespace shoal::kafka {

template <auto destroy>
using HandleDeleter = journal::KafkaHandleDeleter<destroy>;

// All other handles must be destroyed before their client.
using ClientHandle = journal::KafkaHandle;
using ConfHandle = journal::KafkaConfHandle;
using QueueHandle = journal::KafkaQueueHandle;
using TopicHandle = journal::KafkaTopicHandle;
using TopicConfHandle = std::unique_ptr<rd_kafka_topic_conf_t, HandleDeleter<rd_kafka_topic_conf_destroy>>;
using MessageHandle = journal::KafkaMessageHandle;
using HeadersHandle = std::unique_ptr<rd_kafka_headers_t, HandleDeleter<rd_kafka_headers_destroy>>;
using EventHandle = journal::KafkaEventHandle;
using ErrorHandle = std::unique_ptr<rd_kafka_error_t, HandleDeleter<rd_kafka_error_destroy>>;
using PartitionListHandle = journal::KafkaListHandle;
using MetadataHandle = journal::KafkaMetadataHandle;

}  // namespace shoal::kafka
