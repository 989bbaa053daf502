#include "host/command/configuration.hpp"

#include <spdlog/spdlog.h>

#include <iostream>
#include <nlohmann/json.hpp>
#include <utility>

#include "host/app.hpp"
#include "host/command/output/report.hpp"
#include "host/config/explain.hpp"
#include "host/control/start_check.hpp"
#include "host/kafka/client_config.hpp"
#include "host/process/logging.hpp"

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
  return config::load(options);
}

}  // namespace

Result<config::Loaded> load_configuration(const ConfigSource& source, const Process& process) {
  SHOAL_TRY(loaded, read_configuration(source, process));
  SHOAL_TRYV(kafka::check_client_keys(loaded.config.kafka.client));
  return loaded;
}

int perform(const Run& request, const Process& process) {
  ConfigSource source = request.source;
  if (!request.seeds.empty()) source.sets.push_back("cluster.seeds=" + nlohmann::json(request.seeds).dump());
  auto loaded = load_configuration(source, process);
  if (!loaded) return fail(loaded.error());
  process::start_logging(loaded.value().config.log);
  const int exit_code =
      host::run(std::move(loaded).value(), [&] { return load_configuration(source, process); });
  process::await_log();
  return exit_code;
}

// The parts of the host are asked for their errors, not for what they log.
int perform(const CheckConfig& request, const Process& process) {
  const auto loaded = read_configuration(request.source, process);
  if (!loaded) return fail(loaded.error());
  for (const std::string& warning : loaded.value().warnings)
    std::cerr << "shoal: warning: " << warning << "\n";
  spdlog::set_level(spdlog::level::off);
  if (const auto checked = control::check_start(loaded.value().config); !checked)
    return fail(checked.error());
  std::cout << (request.source.file ? request.source.file->string() : "the configuration") << ": ok\n";
  return process::exit_ok;
}

int perform(const PrintConfig& request, const Process& process) {
  if (request.explained) {
    const auto explained = config::explain(*request.explained);
    if (!explained) return fail(explained.error());
    std::cout << explained.value();
    return process::exit_ok;
  }
  auto loaded = load_configuration(request.source, process);
  if (!loaded) return fail(loaded.error());
  std::cout << config::to_toml(loaded.value().settings);
  return process::exit_ok;
}

}  // namespace shoal::command
