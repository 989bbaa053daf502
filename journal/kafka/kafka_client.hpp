#pragma once
// KafkaClient implements KafkaTopics with librdkafka, for one lane. It has producers with acks=all, and a
// consumer that fetches individual partitions. All producers but the first are created when they are first
// used. The lane's KafkaLog owns the client. All calls are made on the lane's thread [lane], and librdkafka's
// threads call the wake function.
//
// Starting or stopping a fetch waits for a librdkafka thread, but not for a broker.
//
// Bounds: `fetch_queue_bytes` per fetched partition. KafkaLog applies back-pressure long before the pending
// writes reach the producer's limit of 64 MiB.

#include <functional>
#include <memory>

#include "journal/kafka/kafka_options.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

class KafkaClient final : public KafkaTopics {
 public:
  // Does not wait for a broker. `wake` is called when there is something to poll. [control]
  static Result<std::unique_ptr<KafkaClient>> create(KafkaClientOptions options, std::function<void()> wake);
  ~KafkaClient() override;
  KafkaClient(const KafkaClient&) = delete;
  KafkaClient& operator=(const KafkaClient&) = delete;

  KafkaPlace open(const std::string& type, ShardId shard) override;
  bool produce(KafkaProducer producer, KafkaPlace place, KafkaTicket ticket, std::string_view message,
               std::string_view bookmark) override;
  void fetch(KafkaPlace place, std::optional<Offset> from) override;
  void stop(KafkaPlace place) override;
  void hold(KafkaPlace place) override;
  void resume(KafkaPlace place) override;
  Offset start_of(KafkaPlace place) const override;
  Offset end_of(KafkaPlace place) const override;
  std::string_view fetched_bookmark() const override;
  void delete_before(KafkaPlace place, Offset offset) override;
  Result<bool> has_deleted(KafkaPlace place) const override;
  bool poll(KafkaEvents& events) override;

 private:
  struct State;
  explicit KafkaClient(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::journal
