#include "host/command/configuration.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iostream>
#include <iterator>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/app.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/local_cluster.hpp"
#include "host/command/output/report.hpp"
#include "host/config/explain.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/credential_watch.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/logging.hpp"
#include "host/process/version.hpp"
#include "host/services/start_check.hpp"

namespace shoal::command {

namespace {

Result<config::Loaded> read_configuration(const ConfigSource& source, const Process& process) {
  config::LoadOptions options;
  options.file = source.file;
  options.environment = process.environment;
  options.sets = source.sets;
  options.working_directory = process.working_directory;
  options.host_name = process.host_name;
  options.hardware_threads = process.hardware_threads;
  options.secret_files = source.secret_files;
  return config::load(options);
}

void add_run(const Command& command) {
  ConfigSource& source = add_config(command);
  auto& seeds = command.state<std::vector<std::string>>();
  command.option("--seed", seeds, "A host of the cluster to join; overrides cluster.seeds; repeatable")
      .form("HOST:PORT");
  auto& processes = command.state<std::optional<std::uint32_t>>();
  command.number("--processes", processes, {1, 256},
                 "Run this many hosts as one cluster, and restart those that die");
  command.action([&, command]() -> Exit {
    if (!seeds.empty())
      source.sets.push_back("cluster.seeds=" + management::write_json(management::value_of(seeds)));
    const auto load = [&] { return load_configuration(source, command.process()); };
    SHOAL_TRY(loaded, load());
    if (processes) return run_local_cluster(*processes, source, loaded);
    process::start_logging(loaded.config.log);
    if (process::unoptimized_notice != nullptr) spdlog::warn(process::unoptimized_notice);
    const int exit_code = host::run(std::move(loaded), load);
    process::await_log();
    return exit_code;
  });
}

void add_check_config(const Command& command) {
  const ConfigSource& source = add_config(command);
  command.action([&, command]() -> Exit {
    SHOAL_TRY(loaded, read_configuration(source, command.process()));
    std::ranges::move(process::permission_warnings(loaded.config), std::back_inserter(loaded.warnings));
    // Only the errors of the host's components are of interest, not their log.
    for (const std::string& warning : loaded.warnings) report("warning: " + warning);
    spdlog::set_level(spdlog::level::off);
    SHOAL_TRYV(control::check_start(loaded.config, loaded.document));
    std::cout << (source.file ? source.file->string() : "the configuration") << ": ok\n";
    return process::exit_ok;
  });
}

void add_print_config(const Command& command) {
  ConfigSource& source = add_config(command);
  source.secret_files = config::SecretFiles::skip;
  auto& key = command.state<std::string>();
  command.option("--explain", key, "Describe one key and its values, without reading a file")
      .not_empty()
      .form(config_key_form)
      .excludes("--config")
      .excludes("--set");
  command.action([&, command]() -> Exit {
    if (key.empty()) {
      SHOAL_TRY(loaded, load_configuration(source, command.process()));
      std::cout << config::to_toml(loaded.settings);
    } else {
      SHOAL_TRY(explanation, config::explain(key));
      std::cout << explanation;
    }
    return process::exit_ok;
  });
}

}  // namespace

Result<config::Loaded> load_configuration(const ConfigSource& source, const Process& process) {
  SHOAL_TRY(loaded, read_configuration(source, process));
  SHOAL_TRYV(kafka::check_client_keys(loaded.config.kafka.client));
  return loaded;
}

Result<config::Loaded> load_with_login(const ConfigSource& source, const Process& process) {
  SHOAL_TRY(loaded, load_configuration(source, process));
  config::Kafka& kafka = loaded.config.kafka;
  if (!kafka.has_token_source() || source.secret_files == config::SecretFiles::skip) return loaded;
  SHOAL_TRY(watch, kafka::CredentialWatch::start(kafka, "shoal-command"));
  kafka.credentials = {std::shared_ptr(std::move(watch)), kafka.credentials.get()};
  return loaded;
}

void add_host_commands(const Command& root) {
  add_run(root.add("run", "Run a host until SIGTERM or SIGINT"));
  add_check_config(root.add("check-config", "Validate a configuration and report every error"));
  add_print_config(root.add("print-config", "Show the effective configuration and the origin of each value"));
}

}  // namespace shoal::command
