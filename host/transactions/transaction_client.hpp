#pragma once
// TransactionClient executes the requests of TransactionProtocol on a Kafka cluster, and owns the current
// producer. Calls block, and one thread makes them. The object refers to nothing else in the host, so that
// its thread can be abandoned.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/turns/sink_names.hpp"
#include "host/kafka/topics.hpp"
#include "host/kafka/transactional_producer.hpp"
#include "host/transactions/kafka_output_reader.hpp"
#include "host/transactions/requests.hpp"

namespace shoal::transactions {

class TransactionClient {
 public:
  struct Outputs {
    engine::SinkNames names;
    std::vector<std::string> topics;  // by OutputIndex
  };
  struct Options {
    config::Kafka kafka;
    std::string client_id;
    // Returns the host's current outputs. It must own what it uses.
    std::function<Outputs()> outputs;
    // With the file log, the topics whose partitions stand for the shards must be created here.
    bool creates_mark_topics = false;
    std::uint32_t replication_factor = 0;  // of those topics; see journal::NewKafkaTopic
  };

  explicit TransactionClient(Options options)
      : options_(std::move(options)), reader_(options_.kafka, options_.client_id) {}

  Outcome execute(const Request& request);

 private:
  Result<void> run(const InitProducer& request, Outcome& outcome);
  Result<void> run(const Fence& request, Outcome& outcome) const;
  Result<void> run(const ReadMarks& request, Outcome& outcome);
  Result<void> run(const ReadEnds& request, Outcome& outcome);
  Result<void> run(const Transaction& request, Outcome& outcome);
  Result<void> check_mark_topic(const ReadMarks& request);
  engine::OutboxRecord emit_at(const engine::EmitBatch& batch, std::size_t at);
  Result<void> check_outputs(const Transaction::Part& part, Outcome& outcome);
  Result<void> read_new_floors(const OutputOffsets& floors, Outcome& outcome);
  Result<void> send(const Transaction& request);
  Result<void> send(const Transaction& request, const engine::EmitStreamId& stream,
                    const Transaction::Slice& slice);
  Result<void> add_marks(const Transaction& request);
  Error refusal_of(engine::OutputIndex output, const Error& cause) const;

  const Options options_;
  KafkaOutputReader reader_;
  Outputs outputs_;            // as of the start of the current transaction
  std::vector<bool> is_used_;  // by OutputIndex: whether that transaction has emits for it
  std::unique_ptr<kafka::TransactionalProducer> producer_;
  bool has_flushed_ = false;  // Kafka has accepted emits of this producer
  std::unique_ptr<kafka::TopicClient> topics_;
  // What each tag of the current transaction stands for. Consecutive emits that do not differ share a tag.
  std::vector<Refusal> tags_;
  std::vector<shoal_header> headers_;  // a reused buffer
};

}  // namespace shoal::transactions
