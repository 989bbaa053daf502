#pragma once
// Process describes the machine and the environment in which this process was started.

#include <cstdint>
#include <filesystem>
#include <string>

#include "host/config/layers.hpp"

namespace shoal::command {

struct Process {
  config::Environment environment;
  std::filesystem::path working_directory;
  std::string host_name;
  std::uint32_t hardware_threads = 1;
};

}  // namespace shoal::command
