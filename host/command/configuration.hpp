#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>
// The configuration as the commands read it. [main]

#include "host/command/process_context.hpp"
#include "host/config/loader.hpp"

namespace shoal::command {

struct ConfigSource {
  std::optional<std::filesystem::path> file;
  std::vector<std::string> sets;
};

// File, environment and --set, checked whole, librdkafka's keys included. The error is bad_config, one line
// for each problem.
Result<config::Loaded> load_configuration(const ConfigSource& source, const Process& process);

}  // namespace shoal::command
