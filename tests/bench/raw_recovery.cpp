// raw_recovery BOOTSTRAP TOPIC PARTITIONS: the floor of `recovery_rate`. One thread reads a journal topic to
// its end with librdkafka, and keeps the latest state of each entity in a std::unordered_map. Prints the
// number of entities and the bytes that it has read.

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <unordered_map>
#include <variant>

#include "journal/kafka/kafka_message.hpp"
#include "journal/record_codec.hpp"
#include "kafka_client.hpp"
#include "record_wait.hpp"

namespace {

namespace journal = shoal::journal;
using shoal::bench::fail;

constexpr std::chrono::milliseconds timeout{30'000};

class LatestStates {
 public:
  void add_message(std::string_view bytes) {
    const auto message = journal::decode_kafka_message(bytes);
    if (!message) fail(message.error().message);
    std::string_view rest = message.value().records;
    while (const auto encoded = journal::take_record(rest)) {
      const auto record = decoder_.decode(*encoded);
      if (!record) fail(record.error().message);
      if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.value()->body)) add(snapshot->state);
      if (const auto* states = std::get_if<journal::States>(&record.value()->body)) {
        for (const journal::StoredState& state : states->entities) add(state);
      }
    }
  }
  std::size_t size() const { return states_.size(); }

 private:
  void add(const journal::StoredState& state) { states_[std::string(state.entity)] = state.bytes; }

  journal::RecordDecoder decoder_;
  std::unordered_map<std::string, std::string> states_;
};

std::int64_t count_messages(rd_kafka_t* client, const char* topic, int partitions) {
  std::int64_t count = 0;
  for (int partition = 0; partition < partitions; ++partition) {
    std::int64_t low = 0;
    std::int64_t high = 0;
    if (const auto failure = rd_kafka_query_watermark_offsets(client, topic, partition, &low, &high,
                                                              static_cast<int>(timeout.count())))
      fail(rd_kafka_err2str(failure));
    count += high - low;
  }
  return count;
}

}  // namespace

int main(int argument_count, char** arguments) {
  if (argument_count != 4) {
    std::fprintf(stderr, "usage: raw_recovery BOOTSTRAP TOPIC PARTITIONS\n");
    return 2;
  }
  const int partitions = std::stoi(arguments[3]);
  shoal::bench::Consumer consumer(arguments[1], arguments[2], partitions, RD_KAFKA_OFFSET_BEGINNING);
  const shoal::bench::RecordWait wait(consumer.queue());
  LatestStates states;
  std::size_t bytes = 0;
  auto last = std::chrono::steady_clock::now();
  for (std::int64_t left = count_messages(consumer.client(), arguments[2], partitions); left > 0;) {
    const std::size_t count = consumer.take([&](const rd_kafka_message_t& message) {
      states.add_message({static_cast<const char*>(message.payload), message.len});
      bytes += message.len;
      --left;
    });
    if (count > 0) {
      last = std::chrono::steady_clock::now();
    } else if (std::chrono::steady_clock::now() - last > timeout) {
      fail("raw_recovery: no record comes");
    } else {
      wait.sleep(100);
    }
  }
  std::printf("%zu %zu\n", states.size(), bytes);
  std::fflush(stdout);
  std::_Exit(0);  // freeing the states is no part of a recovery
}
