// raw_transactions BOOTSTRAP FROM TO PARTITIONS RECORDS FIRST: the floor of once_rate and once_latency. One
// thread copies records in librdkafka's own transactions, each with the consumed offsets, and commits every
// 100 ms. Prints "ready", and then the committed records a second, from number FIRST to the last.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>

#include "kafka_client.hpp"
#include "record_wait.hpp"

namespace {

using Clock = std::chrono::steady_clock;
using shoal::bench::fail;

constexpr std::chrono::milliseconds interval{100};
constexpr int timeout_ms = 60'000;

void check(rd_kafka_error_t* error) {
  if (error != nullptr) fail(rd_kafka_error_string(error));
}

void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void*) {
  if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) fail(rd_kafka_err2str(message->err));
}

void produce(rd_kafka_t* producer, rd_kafka_topic_t* topic, const rd_kafka_message_t& record) {
  while (rd_kafka_produce(topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_MSG_F_COPY, record.payload, record.len,
                          record.key, record.key_len, nullptr) != 0) {
    if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL) fail(rd_kafka_err2str(rd_kafka_last_error()));
    rd_kafka_poll(producer, 10);
  }
}

}  // namespace

int main(int argument_count, char** arguments) {
  if (argument_count != 7) {
    std::fprintf(stderr, "usage: raw_transactions BOOTSTRAP FROM TO PARTITIONS RECORDS FIRST\n");
    return 2;
  }
  const int partitions = std::stoi(arguments[4]);
  const std::size_t wanted = std::stoull(arguments[5]);
  const std::size_t first = std::stoull(arguments[6]);
  const auto producer = shoal::bench::make_producer(
      arguments[1],
      {{"transactional.id", arguments[3]}, {"message.timeout.ms", "60000"}, {"retry.backoff.ms", "10"}},
      on_delivery);
  rd_kafka_topic_t* topic = rd_kafka_topic_new(producer.get(), arguments[3], nullptr);
  shoal::bench::Consumer consumer(arguments[1], arguments[2], partitions, 0);
  check(rd_kafka_init_transactions(producer.get(), timeout_ms));
  const shoal::bench::RecordWait wait(consumer.queue());
  rd_kafka_consumer_group_metadata_t* group = rd_kafka_consumer_group_metadata_new(arguments[3]);
  rd_kafka_topic_partition_list_t* offsets = rd_kafka_topic_partition_list_new(partitions);
  for (int i = 0; i < partitions; ++i)
    rd_kafka_topic_partition_list_add(offsets, arguments[2], i)->offset = 0;
  std::puts("ready");
  std::fflush(stdout);
  std::size_t taken = 0;
  std::size_t taken_at_begin = 0;
  auto begin = Clock::now();
  for (auto due = begin + interval; taken < wanted;
       due = std::max(due + interval, Clock::now() + interval / 2)) {
    check(rd_kafka_begin_transaction(producer.get()));
    while (taken < wanted && Clock::now() < due) {
      const std::size_t count = consumer.take([&](const rd_kafka_message_t& record) {
        produce(producer.get(), topic, record);
        offsets->elems[record.partition].offset = record.offset + 1;
      });
      taken += count;
      rd_kafka_poll(producer.get(), 0);
      if (count == 0) wait.sleep(1);
    }
    check(rd_kafka_send_offsets_to_transaction(producer.get(), offsets, group, timeout_ms));
    check(rd_kafka_commit_transaction(producer.get(), timeout_ms));
    if (taken > first) continue;
    begin = Clock::now();
    taken_at_begin = taken;
  }
  const double seconds = std::chrono::duration<double>(Clock::now() - begin).count();
  std::printf("%.0f\n", static_cast<double>(taken - taken_at_begin) / seconds);
  rd_kafka_topic_partition_list_destroy(offsets);
  rd_kafka_consumer_group_metadata_destroy(group);
  rd_kafka_topic_destroy(topic);
  return 0;
}
