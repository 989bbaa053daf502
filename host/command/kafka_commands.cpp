// `shoal kafka`, `shoal dev kafka` and `shoal feed`.

#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <iostream>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/names.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/secret_files.hpp"
#include "host/config/type_settings.hpp"
#include "host/features/backup/stored_application.hpp"
#include "host/http/local_users.hpp"
#include "host/kafka/feed/feed_csv.hpp"
#include "host/kafka/feed/mock_cluster.hpp"
#include "host/process/exit_code.hpp"
#include "host/storage/kafka_requirements.hpp"

namespace shoal::command {
namespace {

Result<void> check_brokers(const std::string& text) {
  const std::string problem(config::brokers_problem(text));
  if (problem.empty()) return success();
  return error(ErrorCode::invalid_argument, problem);
}

Result<char> read_delimiter(const std::string& text) {
  if (text == "tab" || text == "\t") return '\t';
  if (text.size() == 1 && text[0] >= ' ' && text[0] <= '~' && text[0] != '"') return text[0];
  return error(ErrorCode::invalid_argument,
               "'{}' is not a delimiter: write one character such as ';', or tab", text);
}

Result<Assignments> with_secrets(const Assignments& properties) {
  Assignments resolved;
  for (const auto& [key, value] : properties) {
    const std::string name{config::secret_of_file_key(key)};
    if (name.empty()) {
      resolved.emplace(key, value);
    } else {
      SHOAL_TRY(secret, config::read_secret_file(value));
      resolved[name] = std::move(secret);
    }
  }
  return resolved;
}

Exit run_feed(kafka::FeedOptions options) {
  SHOAL_TRY(client, with_secrets(options.client));
  options.client = std::move(client);
  SHOAL_TRY(totals, kafka::feed_csv(options));
  const double per_second = totals.seconds > 0 ? static_cast<double>(totals.records) / totals.seconds : 0;
  std::cout << fmt::format("{}{} records to {} in {:.1f} s ({:.0f}/s, {:.1f} MB, {} with a null key)\n",
                           totals.stopped ? "stopped after " : "", totals.records, options.topic,
                           totals.seconds, per_second, static_cast<double>(totals.bytes) / 1e6,
                           totals.null_keys);
  return process::exit_ok;
}

// Only its module tells whether a type is durable by default, so each type that the file names may be.
config::Config with_likely_logs(const config::Loaded& loaded) {
  config::Config config = loaded.config;
  if (!needs_journal(config)) return config;
  for (const config::EntityType& type : loaded.config.types)
    assume_durable(config, loaded.document, type.name);
  for (const config::Source& source : loaded.config.sources)
    assume_durable(config, loaded.document, source.type);
  return config;
}

// Adds what the newest revision in the journal needs. Only a journal in Kafka takes the secrets.
Result<void> add_stored_requirements(control::KafkaRequirements& required, const config::Config& configured,
                                     ConfigSource source, const Process& process) {
  constexpr std::chrono::seconds timeout{3};
  if (configured.journal.log == "kafka") source.secret_files = config::SecretFiles::read;
  spdlog::set_level(spdlog::level::off);
  SHOAL_TRY(loaded, load_with_login(source, process));
  SHOAL_TRY(journal, control::open_journal(loaded.config, control::JournalUser::command, timeout));
  SHOAL_TRY(stored, backup::history_in(*journal));
  if (stored.history.empty()) return success();
  SHOAL_TRY(running, backup::config_with(stored.history.back().document, loaded.config));
  SHOAL_TRY(more, control::kafka_requirements(running));
  required.add(std::move(more));
  return success();
}

std::string requirements_text(const control::KafkaRequirements& required) {
  if (required.acls.empty()) return "This configuration does not use Kafka.\n";
  Rows topics{{"TOPIC", "PURPOSE", "PARTITIONS", "SETTINGS"}};
  for (const control::RequiredTopic& topic : required.topics) {
    std::string partitions = topic.partitions_as.empty() ? "any" : "same as " + topic.partitions_as;
    if (topic.partitions) partitions = std::to_string(*topic.partitions);
    std::vector<std::string> settings;
    settings.reserve(topic.settings.size());
    for (const auto& [name, value] : topic.settings) settings.push_back(fmt::format("{}={}", name, value));
    topics.push_back({topic.name, topic.purpose, partitions, cell(settings)});
  }
  Rows acls{{"ACL RESOURCE", "NAME", "PATTERN TYPE", "OPERATIONS", "OPTIONAL"}};
  for (const control::RequiredAcl& acl : required.acls) {
    acls.push_back({acl.resource, acl.name, acl.pattern_type, fmt::to_string(fmt::join(acl.operations, ",")),
                    cell(fmt::to_string(fmt::join(acl.optional_operations, ",")))});
  }
  return to_table(topics) + table_below(acls) +
         "\nThe optional operations let the host create a missing topic, maintain its settings, and delete\n"
         "settled dead letters.\n"
         "Journal and dead-letter topics should have 3 replicas and min.insync.replicas=2.\n"
         "Brokers before Kafka 2.8 also require IdempotentWrite on the cluster.\n";
}

std::string requirements_json(const control::KafkaRequirements& required) {
  nlohmann::json all{{"topics", nlohmann::json::array()}, {"acls", nlohmann::json::array()}};
  for (const control::RequiredTopic& topic : required.topics) {
    nlohmann::json one{{"name", topic.name}, {"purpose", topic.purpose}, {"settings", topic.settings}};
    if (topic.partitions) one["partitions"] = *topic.partitions;
    if (!topic.partitions_as.empty()) one["partitions_as"] = topic.partitions_as;
    all["topics"].push_back(one);
  }
  for (const control::RequiredAcl& acl : required.acls) {
    all["acls"].push_back({{"resource", acl.resource},
                           {"name", acl.name},
                           {"pattern_type", acl.pattern_type},
                           {"operations", acl.operations},
                           {"optional_operations", acl.optional_operations}});
  }
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

}  // namespace

void add_kafka_commands(const Command& root) {
  const Command command =
      root.group("kafka", "Prepare a Kafka cluster for Shoal")
          .add("requirements", "List the topics, settings and ACLs that a host and its application need");
  ConfigSource& source = add_config(command);
  source.secret_files = config::SecretFiles::skip;
  auto& format = command.state<Format>();
  add_format(command, format);
  command.action([&, command]() -> Exit {
    SHOAL_TRY(loaded, load_configuration(source, command.process()));
    SHOAL_TRY(required, control::kafka_requirements(with_likely_logs(loaded)));
    if (const auto added = add_stored_requirements(required, loaded.config, source, command.process());
        !added)
      report("warning: the application in the journal is not included: " + added.error().message);
    std::cout << (format == Format::json ? requirements_json(required) : requirements_text(required));
    return process::exit_ok;
  });
}

// Admits the same users as the management port.
Exit run_private_kafka(kafka::MockClusterOptions options) {
  const management::LocalUsers users(std::nullopt);
  if (!users.admits(users.own_user())) {
    return error(ErrorCode::failed,
                 "this system does not report who owns a socket, so the mock Kafka cannot keep other local "
                 "users out: to admit them all, add --any-user");
  }
  bool has_refused = false;
  options.admits = [&](int socket) {
    const std::optional<std::uint32_t> uid = users.user_of(socket);
    if (users.admits(uid)) return true;
    if (uid && !std::exchange(has_refused, true))
      report(fmt::format("warning: refused a client of user {}: to admit other users, add --any-user", *uid));
    return false;
  };
  return kafka::run_mock_cluster(options);
}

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
  auto& admits_any_user = command.state<bool>();
  command.flag("--any-user", admits_any_user, "Admit all local users, not only you and root");
  command.footer(
      "An in-memory mock for demos and tests. It retains about 5 MiB per partition and silently drops older\n"
      "records. All data is lost when it stops.");
  command.action([&]() -> Exit {
    return admits_any_user ? Exit(kafka::run_mock_cluster(options)) : run_private_kafka(options);
  });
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
  command
      .option("--delimiter", options.delimiter, read_delimiter,
              "The character between fields, or tab (default: a comma)")
      .form("CHAR");
  command.option("--rate", options.rate_per_second, read_rate, "Records per second (default: unlimited)")
      .form("N");
  command.number("--limit", options.limit, {}, "The maximum number of rows");
  add_assignments(command, "--client", options.client,
                  "A librdkafka property, or a secret's file as in sasl.password_file=PATH; repeatable");
  command.footer(
      "The file is UTF-8, and its first row names the columns. Empty rows and unquoted blanks around a field "
      "are ignored. A field that is a JSON number becomes a number, NA and an empty field become null, and "
      "any other field, such as 007 or 1,5, becomes a string.");
  command.action([&] { return run_feed(options); });
}

}  // namespace shoal::command
