#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>
// load_configuration loads the host configuration for a command. [main]

#include "host/command/process_context.hpp"
#include "host/config/loader.hpp"

namespace shoal::command {

struct ConfigSource {
  std::optional<std::filesystem::path> file;
  // The arguments of --set, such as "node.lanes=4".
  std::vector<std::string> sets;
  config::SecretFiles secret_files = config::SecretFiles::read;
};

// Merges the file, the environment and --set, and validates the result, including librdkafka's properties.
// The error is bad_config, with one line for each problem.
Result<config::Loaded> load_configuration(const ConfigSource& source, const Process& process);
// The same for a command that connects to Kafka. A token is renewed as long as `kafka.credentials` is in use.
Result<config::Loaded> load_with_login(const ConfigSource& source, const Process& process);

}  // namespace shoal::command
