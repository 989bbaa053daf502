#include "journal/kafka/kafka_handles.hpp"

#include <fmt/core.h>

#include <string_view>

#include "journal/kafka/fetch_queue.hpp"
#include "journal/kafka/fetch_wait.hpp"
#include "journal/kafka/kafka_config.hpp"
#include "journal/kafka/kafka_credentials.hpp"

namespace shoal::journal {
namespace {

void log_of_kafka(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  const auto* options = static_cast<const KafkaClientOptions*>(rd_kafka_opaque(client));
  // KafkaClient::fetch tries offset 0 on purpose.
  if (std::string_view(text).find("offset reset (at offset 0") != std::string_view::npos) return;
  options->log(kafka_log_level(level, facility, text), fmt::format("journal: kafka {}: {}", facility, text));
}

Result<KafkaHandle> make(rd_kafka_type_t type, const KafkaClientOptions& options, const KafkaKeys& defaults,
                         const KafkaKeys& configured, const KafkaKeys& fixed) {
  SHOAL_TRY(conf, make_kafka_conf(options.bootstrap_servers, {defaults, configured, fixed}));
  rd_kafka_conf_set_opaque(conf.get(), const_cast<KafkaClientOptions*>(&options));
  rd_kafka_conf_set_log_cb(conf.get(), log_of_kafka);
  const int of_producer = RD_KAFKA_EVENT_DR | RD_KAFKA_EVENT_STATS;
  rd_kafka_conf_set_events(conf.get(), RD_KAFKA_EVENT_ERROR | (type == RD_KAFKA_PRODUCER ? of_producer : 0));
  if (options.credentials) return options.credentials->make_client(type, std::move(conf));
  return make_kafka_client(type, std::move(conf));
}

}  // namespace

Result<KafkaHandle> make_kafka_producer(const KafkaClientOptions& options) {
  return make(RD_KAFKA_PRODUCER, options,
              {{"client.id", options.client_id}, {"compression.codec", "zstd"}, {"compression.level", "1"}},
              options.producer,
              // Idempotence would allow only five requests in flight, each for one partition. The log's
              // sequence numbers void duplicates and gaps anyway.
              {{"enable.idempotence", "false"},
               {"max.in.flight.requests.per.connection", "64"},
               {"linger.ms", "0"},  // each message is already a batch
               {"acks", "all"},
               {"allow.auto.create.topics", "false"},
               {"message.timeout.ms", std::to_string(options.message_timeout_ms)},
               {"message.max.bytes", "1114112"},  // the record limit plus a header
               {"queue.buffering.max.messages", "100000"},
               {"queue.buffering.max.kbytes", "65536"}});
}

Result<KafkaHandle> make_kafka_consumer(const KafkaClientOptions& options) {
  const auto queue = fetch_queue_settings(options.fetch_queue_bytes, FetchedRecords::journal);
  KafkaKeys fixed(queue.begin(), queue.end());
  // The wait is the delay in detecting the end of a partition.
  fixed.insert(fixed.end(), {{"fetch.wait.max.ms", std::to_string(fetch_wait_short.count())},
                             {"enable.auto.commit", "false"},
                             {"enable.partition.eof", "true"},
                             {"auto.offset.reset", "earliest"},  // the log detects the jump in offsets
                             {"allow.auto.create.topics", "false"},
                             {"isolation.level", "read_uncommitted"},
                             {"check.crcs", "true"}});
  return make(RD_KAFKA_CONSUMER, options,
              {{"client.id", options.client_id}, {"fetch.error.backoff.ms", "100"}}, options.consumer, fixed);
}

}  // namespace shoal::journal
