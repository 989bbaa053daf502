// fill_topic BOOTSTRAP TOPIC RECORDS KEYS [FIRST_MS]: fills a topic with records of 100 bytes, key included,
// by the partitioner every producer of a sharded topic uses. The first KEYS records have every key once, the
// others any of them: no reader can profit from an order that comes again. With FIRST_MS, the timestamps
// begin there and ascend by 1 ms. With `misplaced` in its place, each record goes to the partition after its
// own.

#include <cstdint>
#include <cstdio>
#include <string>

#include "kafka_client.hpp"

namespace {

constexpr std::size_t record_bytes = 100;

std::size_t failures = 0;
void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void*) {
  if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) ++failures;
}

// The finishing step of SplitMix64: the same numbers in every run, without an order.
std::uint64_t scattered(std::uint64_t number) {
  number = (number ^ (number >> 30)) * 0xbf58476d1ce4e5b9u;
  number = (number ^ (number >> 27)) * 0x94d049bb133111ebu;
  return number ^ (number >> 31);
}

std::int32_t next_partition(const rd_kafka_topic_t* topic, const void* key, std::size_t key_bytes,
                            std::int32_t count, void*, void*) {
  return (rd_kafka_msg_partitioner_murmur2(topic, key, key_bytes, count, nullptr, nullptr) + 1) % count;
}

}  // namespace

int main(int argument_count, char** arguments) {
  if (argument_count != 5 && argument_count != 6) {
    std::fprintf(stderr, "usage: fill_topic BOOTSTRAP TOPIC RECORDS KEYS [FIRST_MS | misplaced]\n");
    return 2;
  }
  const std::size_t records = std::stoull(arguments[3]);
  const std::size_t keys = std::stoull(arguments[4]);
  const bool misplaces = argument_count == 6 && std::string(arguments[5]) == "misplaced";
  const std::int64_t first_ms = argument_count == 6 && !misplaces ? std::stoll(arguments[5]) : 0;
  const auto producer = shoal::bench::make_producer(
      arguments[1], {{"linger.ms", "20"}, {"queue.buffering.max.messages", "1000000"}}, on_delivery);
  rd_kafka_topic_conf_t* settings = rd_kafka_default_topic_conf_dup(producer.get());
  if (misplaces) rd_kafka_topic_conf_set_partitioner_cb(settings, next_partition);
  rd_kafka_topic_t* topic = rd_kafka_topic_new(producer.get(), arguments[2], settings);
  const std::string value(record_bytes, 'v');
  for (std::size_t i = 0; i < records; ++i) {
    const std::string key = "key-" + std::to_string(i < keys ? i : scattered(i) % keys);
    const std::int64_t time_ms = first_ms == 0 ? 0 : first_ms + static_cast<std::int64_t>(i);  // 0 means now
    while (const auto refusal = rd_kafka_producev(
               producer.get(), RD_KAFKA_VTYPE_RKT, topic, RD_KAFKA_VTYPE_MSGFLAGS, RD_KAFKA_MSG_F_COPY,
               RD_KAFKA_VTYPE_KEY, key.data(), key.size(), RD_KAFKA_VTYPE_VALUE, value.data(),
               record_bytes - key.size(), RD_KAFKA_VTYPE_TIMESTAMP, time_ms, RD_KAFKA_VTYPE_END)) {
      if (refusal != RD_KAFKA_RESP_ERR__QUEUE_FULL) shoal::bench::fail(rd_kafka_err2str(refusal));
      rd_kafka_poll(producer.get(), 100);
    }
    if (i % 1000 == 0) rd_kafka_poll(producer.get(), 0);
  }
  const bool flushed = rd_kafka_flush(producer.get(), 60'000) == RD_KAFKA_RESP_ERR_NO_ERROR;
  rd_kafka_topic_destroy(topic);
  if (!flushed || failures > 0) shoal::bench::fail("fill_topic: not all records were acknowledged");
  return 0;
}
