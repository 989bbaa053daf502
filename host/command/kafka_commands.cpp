// `shoal dev kafka` and `shoal feed`.

#include <iostream>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/config/names.hpp"
#include "host/kafka/feed/feed_csv.hpp"
#include "host/kafka/feed/mock_cluster.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

Result<void> check_brokers(const std::string& text) {
  const std::string problem(config::brokers_problem(text));
  if (problem.empty()) return success();
  return error(ErrorCode::invalid_argument, problem);
}

Exit run_feed(const kafka::FeedOptions& options) {
  SHOAL_TRY(totals, kafka::feed_csv(options));
  const double per_second = totals.seconds > 0 ? static_cast<double>(totals.records) / totals.seconds : 0;
  std::cout << fmt::format("{}{} records to {} in {:.1f} s ({:.0f}/s, {:.1f} MB, {} with a null key)\n",
                           totals.stopped ? "stopped after " : "", totals.records, options.topic,
                           totals.seconds, per_second, static_cast<double>(totals.bytes) / 1e6,
                           totals.null_keys);
  return process::exit_ok;
}

}  // namespace

void add_dev_kafka(const Command& dev) {
  const Command command = dev.add("kafka", "Run a mock Kafka cluster until SIGTERM or SIGINT");
  auto& options = command.state<kafka::MockClusterOptions>();
  const auto add_topic = [&options](const std::string& text) -> Result<void> {
    SHOAL_TRY(topic, read_topic(text));
    options.topics.push_back(std::move(topic));
    return success();
  };
  command.variadic("--topic", add_topic, "A topic and its partition count; repeatable")
      .required()
      .form("NAME:PARTITIONS...");
  command.option("--bootstrap-file", options.bootstrap_file,
                 "Write the broker's HOST:PORT to this file while it runs");
  command.footer(
      "An in-memory mock for demos and tests. It retains about 5 MiB per partition and silently drops older\n"
      "records. All data is lost when it stops.");
  command.action([&] { return kafka::run_mock_cluster(options); });
}

void add_feed_commands(const Command& root) {
  const Command command = root.group("feed", "Produce records to a topic")
                              .add("csv", "Replay a CSV file as one JSON object per row, keyed by a column");
  auto& options = command.state<kafka::FeedOptions>();
  command.option("file", options.file, "The file, plain or .gz").required();
  command.option("--topic", options.topic, "The topic").required().form("TOPIC");
  command.option("--key", options.key_column, "The column that becomes the record's key")
      .required()
      .form("COLUMN");
  command.option("--bootstrap", options.bootstrap_servers, "Kafka's bootstrap servers")
      .required()
      .check(check_brokers)
      .form("HOST:PORT,...");
  command.option("--rate", options.rate_per_second, read_rate, "Records per second (default: unlimited)")
      .form("N");
  command.number("--limit", options.limit, {}, "The maximum number of rows");
  add_assignments(command, "--client", options.client, "A librdkafka property; repeatable");
  command.action([&] { return run_feed(options); });
}

}  // namespace shoal::command
