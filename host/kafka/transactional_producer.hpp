#pragma once
// TransactionalProducer is a blocking wrapper around one of librdkafka's transactional producers.
//
// After any error other than that of `check_topic`, the object must be destroyed, and its transactional id
// fenced: it cannot abort. One thread at a time may use it. Every call has a timeout, but librdkafka does not
// always honour it (librdkafka#5456).

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

class TransactionalProducer {
 public:
  struct Topic {
    const std::string& name;
    bool always_compresses = false;
  };
  struct Options {
    std::string transactional_id;
    std::string client_id;
  };
  struct Record {
    std::size_t topic;
    std::uint64_t tag;  // identifies the record in `refused`
    shoal_bytes key;
    shoal_bytes value;
    std::span<const shoal_header> headers;
    std::int64_t timestamp_ms;  // -1 stands for now
  };
  struct Commit {
    TopicPartition partition;
    Offset offset;
  };

  // Initializes the transactional id. That fences every earlier producer with the id, and waits until the
  // brokers have ended its open transaction.
  static Result<std::unique_ptr<TransactionalProducer>> create(const config::Kafka& kafka, Options options);
  ~TransactionalProducer();
  TransactionalProducer(const TransactionalProducer&) = delete;
  TransactionalProducer& operator=(const TransactionalProducer&) = delete;

  // Fetches the topic's metadata, unless an earlier call has succeeded. The error is not_found or refused if
  // the topic is to blame. Call it before a transaction that sends to the topic. Records name the topic by
  // `index`, which must always stand for the same topic.
  Result<void> check_topic(std::size_t index, const Topic& topic);

  // The remaining calls of a transaction share a timeout, which starts here: transaction.timeout.ms, but at
  // most 10 s.
  Result<void> begin();
  // Queues a copy of the record. Waits if librdkafka's queue is full.
  Result<void> send(const Record& record);
  // Waits until all records are acknowledged.
  Result<void> flush();
  // Adds offsets of a consumer group without members to the transaction.
  Result<void> add_offsets(const std::string& group, std::span<const Commit> commits);
  // After an error, the transaction may still have committed. It is also an error if a connection has broken,
  // because a request that is still under way could affect the next transaction (librdkafka#5423).
  Result<void> commit();
  // Returns the last record in each partition of the transaction that has committed since the last call.
  std::vector<Commit> take_committed();

  // After an error, the tags of the records that Kafka has refused, if that was the cause.
  const std::vector<std::uint64_t>& refused() const;

 private:
  struct State;
  explicit TransactionalProducer(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka
