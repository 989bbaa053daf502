#pragma once
// read_first_messages reads the first journal message from each of several partitions of a journal topic at
// once. A journal message is a Kafka record that Shoal wrote; records from other programs are skipped. A
// partition is fetched until a message names its writer, which is normally the first one, or it ends.

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

struct FirstMessage {
  KafkaHead head;
  Offset offset;
  bool is_cut = false;          // the partition's beginning has been deleted
  bool is_recoverable = false;  // nothing has been deleted, or what is left begins with a checkpoint
  Writer writer;
};

using LogStarts = std::map<std::int32_t, std::int64_t>;      // the log start offset of each partition
using FirstMessages = std::map<std::int32_t, FirstMessage>;  // omits partitions that never had a message

// Fails with `refused` if a message is damaged, or if all messages of a partition have been deleted.
// `failure` words librdkafka's errors. Requires: the consumer is fit for `PartitionScans`. [any-thread]
Result<FirstMessages> read_first_messages(rd_kafka_t* consumer, const std::string& topic,
                                          const LogStarts& starts, const KafkaDeadline& deadline,
                                          const std::function<Error(rd_kafka_resp_err_t)>& failure);

}  // namespace shoal::journal
