// A Kafka client with MSGPACK_DEFINE that knows nothing of Shoal: see test_msgpack_clients.py.
//
//   sensor_client BOOTSTRAP
//
// It sends one reading, and prints the results from the topics `summaries` and `doubled`.
#include <librdkafka/rdkafka.h>

#include <chrono>
#include <exception>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

#include "sensor_messages.hpp"

namespace {

using Client = std::unique_ptr<rd_kafka_t, decltype(&rd_kafka_destroy)>;
using Topic = std::unique_ptr<rd_kafka_topic_t, decltype(&rd_kafka_topic_destroy)>;
using Message = std::unique_ptr<rd_kafka_message_t, decltype(&rd_kafka_message_destroy)>;

constexpr int timeout_ms = 60'000;
constexpr char sensor[] = "cpp";  // also the records' key

void require(bool condition, const std::string& step) {
  if (!condition) throw std::runtime_error("cannot " + step);
}

Client client_of(rd_kafka_type_t type, const char* bootstrap) {
  rd_kafka_conf_t* const config = rd_kafka_conf_new();
  rd_kafka_conf_set(config, "bootstrap.servers", bootstrap, nullptr, 0);
  Client client(rd_kafka_new(type, config, nullptr, 0), &rd_kafka_destroy);
  require(client != nullptr, "create a client");
  return client;
}

void send_reading(const char* bootstrap, const sensors::Reading& reading) {
  msgpack::sbuffer bytes;
  msgpack::pack(bytes, reading);
  const Client client = client_of(RD_KAFKA_PRODUCER, bootstrap);
  const Topic topic(rd_kafka_topic_new(client.get(), "readings", nullptr), &rd_kafka_topic_destroy);
  require(rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, bytes.data(), bytes.size(),
                           reading.sensor.data(), reading.sensor.size(), nullptr) == 0 &&
              rd_kafka_flush(client.get(), timeout_ms) == RD_KAFKA_RESP_ERR_NO_ERROR,
          "send the reading");
}

template <class Value>
Value receive(const char* bootstrap, const std::string& name) {
  const Client client = client_of(RD_KAFKA_CONSUMER, bootstrap);
  const Topic topic(rd_kafka_topic_new(client.get(), name.c_str(), nullptr), &rd_kafka_topic_destroy);
  require(rd_kafka_consume_start(topic.get(), 0, RD_KAFKA_OFFSET_BEGINNING) == 0, "consume " + name);
  while (true) {
    const Message message(rd_kafka_consume(topic.get(), 0, timeout_ms), &rd_kafka_message_destroy);
    require(message != nullptr && message->err == RD_KAFKA_RESP_ERR_NO_ERROR, "read a record of " + name);
    if (std::string_view(static_cast<const char*>(message->key), message->key_len) != sensor) continue;
    rd_kafka_consume_stop(topic.get(), 0);
    return msgpack::unpack(static_cast<const char*>(message->payload), message->len)->as<Value>();
  }
}

}  // namespace

int main(int count, char** arguments) try {
  require(count == 2, "run without a bootstrap server");
  const std::chrono::system_clock::time_point at(std::chrono::milliseconds(1'359'610'800'250));
  send_reading(arguments[1], {sensor, at, {1, 255}, {{-1, 0.25}, {300, 2}}});

  const auto summary = receive<sensors::Summary>(arguments[1], "summaries");
  std::cout << summary.sensor << ' ' << summary.at_ms << ' ' << summary.frame_sum << ' '
            << summary.weighted_sum << '\n';
  const auto doubled = receive<sensors::Reading>(arguments[1], "doubled");
  std::cout << doubled.sensor << ' ' << (doubled.at - at).count() << ' ' << doubled.frame.size() << ' '
            << doubled.channels.at(-1) << ' ' << doubled.channels.at(300) << '\n';
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
