#pragma once
// These declarations set the librdkafka properties of a LaneConsumer. Only this folder uses them.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/kafka/fetch_pacer.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/lane_consumer.hpp"

namespace shoal::kafka {

// The properties that `[kafka.client]` can override, and those that it cannot.
std::vector<Setting> consumer_defaults(const LaneConsumer::Options& options);
std::vector<Setting> consumer_fixed(const config::Kafka& kafka, const std::string& group);

// Makes a running consumer follow a FetchPacer, unless `[kafka.client]` sets its wait. [lane]
class PacedFetches {
 public:
  // `client` must outlive this object.
  void start(rd_kafka_t* client, const config::Kafka& kafka, const LaneConsumer::Options& options);
  void assigned();
  // The records have come from `message_count` further messages of librdkafka, which may be whole batches.
  void taken(PartitionSlot slot, std::span<const shoal_record> records, std::size_t message_count);
  void set_beat(std::chrono::milliseconds beat) {
    if (pacer_) pacer_->set_beat(beat);
  }
  // While a partition is stalled, fetches get the long wait of journal/kafka/fetch_wait.hpp.
  void set_stalled(bool is_stalled) { is_stalled_ = is_stalled; }
  // Applies the wait for the present time. Call it periodically.
  void update();

 private:
  rd_kafka_t* client_ = nullptr;
  std::optional<FetchPacer> pacer_;
  FetchWait wait_;
  bool is_stalled_ = false;
};

}  // namespace shoal::kafka
