#include "host/command/module_project.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <system_error>

#include "host/command/installation.hpp"

namespace shoal::command {
namespace {

// Returns the SDK and compiler settings from the user's CMake cache, as arguments for cmake.
std::vector<std::string> settings_of_cache(const std::filesystem::path& file) {
  std::vector<std::string> settings;
  std::ifstream cache(file);
  for (std::string line; std::getline(cache, line);) {
    for (const char* name : {"shoal_DIR:", "CMAKE_PREFIX_PATH:", "CMAKE_TOOLCHAIN_FILE:", "CMAKE_C_COMPILER:",
                             "CMAKE_CXX_COMPILER:", "CMAKE_CXX_FLAGS:"}) {
      if (line.starts_with(name)) settings.push_back("-D" + line);
    }
  }
  return settings;
}

}  // namespace

std::string ModuleProject::variable(const std::string& name) const {
  for (const auto& [key, value] : process_.environment) {
    if (key == name) return value;
  }
  return "";
}

// Returns the user's prefixes, followed by the SDK that belongs to this program.
std::string ModuleProject::prefix_path() const {
  std::string path;
  for (const std::string& part :
       {variable("CMAKE_PREFIX_PATH"), variable("SHOAL_SDK"), Installation::of_this_program().sdk.string()}) {
    if (!part.empty()) path.append(path.empty() ? "" : ":").append(part);
  }
  return "CMAKE_PREFIX_PATH=" + path;
}

bool ModuleProject::has_ninja() const {
  std::istringstream path(variable("PATH"));
  for (std::string directory; std::getline(path, directory, ':');) {
    if (::access((directory + "/ninja").c_str(), X_OK) == 0) return true;
  }
  return false;
}

std::vector<std::string> ModuleProject::configure_command() const {
  std::vector<std::string> command{prefix_path(),          "cmake", "-S",
                                   directory_.string(),    "-B",    build_directory_.string(),
                                   "-DSHOAL_DEV_MODULE=ON"};
  std::error_code ignored;
  if (std::filesystem::exists(build_directory_ / "CMakeCache.txt", ignored)) return command;
  // These defaults are set only on the first run, so that the user can change them.
  command.insert(command.end(), {"-G", has_ninja() ? "Ninja" : "Unix Makefiles", "-DCMAKE_BUILD_TYPE=Debug"});
  const std::vector<std::string> settings = settings_of_cache(directory_ / "build" / "CMakeCache.txt");
  command.insert(command.end(), settings.begin(), settings.end());
  return command;
}

std::vector<std::string> ModuleProject::build_command() const {
  return {prefix_path(), "cmake",
          "--build",     build_directory_.string(),
          "--target",    "shoal_dev_modules",
          "--parallel",  std::to_string(std::max(process_.hardware_threads, 1U))};
}

std::vector<std::filesystem::path> ModuleProject::listed_in(const char* name) const {
  std::vector<std::filesystem::path> files;
  std::ifstream list(build_directory_ / name);
  for (std::string line; std::getline(list, line);) files.emplace_back(line);
  return files;
}

void ModuleProject::remove_objects_since(std::filesystem::file_time_type time) const {
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator entry(build_directory_, failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::error_code ignored;
    if (entry->path().extension() == ".o" && entry->last_write_time(ignored) >= time)
      std::filesystem::remove(entry->path(), ignored);
  }
}

}  // namespace shoal::command
