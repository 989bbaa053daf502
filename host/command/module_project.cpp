#include "host/command/module_project.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <system_error>

#include "host/command/installation.hpp"
#include "host/command/packer.hpp"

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

ModuleProject::Files files_listed_in(const std::filesystem::path& file) {
  ModuleProject::Files files;
  std::ifstream list(file);
  for (std::string line; std::getline(list, line);) files.emplace_back(line);
  return files;
}

class CMakeProject final : public ModuleProject {
 public:
  CMakeProject(const std::filesystem::path& directory, const Process& process)
      : ModuleProject(directory), process_(process) {}

  std::optional<Files> build(DevProcesses& processes) override {
    // CMake is run explicitly only once. After that, the build tool reruns it when necessary.
    is_configured_ = is_configured_ || processes.run_tool(configure_command());
    if (!is_configured_) return std::nullopt;
    const auto began = std::filesystem::file_time_type::clock::now();
    const bool is_built = processes.run_tool(build_command());
    processes.watcher().set_data(files_listed_in(build_directory() / "shoal_dev_data.txt"));
    if (processes.has_saves()) remove_objects_since(began);
    if (!is_built) return std::nullopt;
    return files_listed_in(build_directory() / "shoal_dev_modules.txt");
  }

  std::string_view migration_advice() const override {
    return "A changed field needs .state<Older>() and migrate";
  }

 private:
  std::string variable(const std::string& name) const;
  std::string prefix_path() const;
  bool has_ninja() const;
  std::vector<std::string> configure_command() const;
  std::vector<std::string> build_command() const;
  void remove_objects_since(std::filesystem::file_time_type time) const;

  const Process& process_;
  bool is_configured_ = false;
};

std::string CMakeProject::variable(const std::string& name) const {
  for (const auto& [key, value] : process_.environment) {
    if (key == name) return value;
  }
  return "";
}

// Returns the user's prefixes, followed by the SDK that belongs to this program.
std::string CMakeProject::prefix_path() const {
  std::string path;
  for (const std::string& part :
       {variable("CMAKE_PREFIX_PATH"), variable("SHOAL_SDK"), Installation::of_this_program().sdk.string()}) {
    if (!part.empty()) path.append(path.empty() ? "" : ":").append(part);
  }
  return "CMAKE_PREFIX_PATH=" + path;
}

bool CMakeProject::has_ninja() const {
  std::istringstream path(variable("PATH"));
  for (std::string directory; std::getline(path, directory, ':');) {
    if (::access((directory + "/ninja").c_str(), X_OK) == 0) return true;
  }
  return false;
}

std::vector<std::string> CMakeProject::configure_command() const {
  std::vector<std::string> command{prefix_path(),          "cmake", "-S",
                                   directory().string(),   "-B",    build_directory().string(),
                                   "-DSHOAL_DEV_MODULE=ON"};
  std::error_code ignored;
  if (std::filesystem::exists(build_directory() / "CMakeCache.txt", ignored)) return command;
  // These defaults are set only on the first run, so that the user can change them.
  command.insert(command.end(), {"-G", has_ninja() ? "Ninja" : "Unix Makefiles", "-DCMAKE_BUILD_TYPE=Debug"});
  const std::vector<std::string> settings = settings_of_cache(directory() / "build" / "CMakeCache.txt");
  command.insert(command.end(), settings.begin(), settings.end());
  return command;
}

std::vector<std::string> CMakeProject::build_command() const {
  return {prefix_path(), "cmake",
          "--build",     build_directory().string(),
          "--target",    "shoal_dev_modules",
          "--parallel",  std::to_string(std::max(process_.hardware_threads, 1U))};
}

// If a source file is saved while it is being compiled, the object file lacks the change but has the newer
// timestamp, so the build tool would not recompile it.
void CMakeProject::remove_objects_since(std::filesystem::file_time_type time) const {
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator entry(build_directory(), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::error_code ignored;
    if (entry->path().extension() == ".o" && entry->last_write_time(ignored) >= time)
      std::filesystem::remove(entry->path(), ignored);
  }
}

class PythonProject final : public ModuleProject {
 public:
  PythonProject(const std::filesystem::path& directory, std::vector<std::string> packer)
      : ModuleProject(directory), command_(std::move(packer)) {
    command_.insert(command_.end(),
                    {directory.string(), "--output", output_.string(), "--inputs", inputs_.string()});
  }

  // The bundle is always rewritten. A save thus repeats a load that was refused for a missing package, and
  // a renamed project leaves no second bundle.
  std::optional<Files> build(DevProcesses& processes) override {
    std::error_code ignored;
    std::filesystem::remove_all(output_, ignored);
    std::filesystem::create_directories(output_, ignored);
    if (!processes.run_tool(command_)) return std::nullopt;
    processes.watcher().set_data(files_listed_in(inputs_));
    const std::filesystem::directory_iterator packed(output_, ignored);
    if (packed == end(packed)) return std::nullopt;
    // A host that is restarted after a failed build still needs the previous bundle.
    const std::filesystem::path bundle = build_directory() / packed->path().filename();
    std::filesystem::rename(packed->path(), bundle, ignored);
    return Files{bundle};
  }

  std::string_view migration_advice() const override {
    return "A changed field needs a state version: older=[shoal.Version(NUMBER, Former, migrate=...)]";
  }

  std::vector<std::string> debugger_variables() const override {
    return {"PYSHOAL_DEV_PID=" + std::to_string(::getpid()), "PYSHOAL_DEV_SOURCES=" + inputs_.string()};
  }

 private:
  const std::filesystem::path output_ = build_directory() / "packed";
  const std::filesystem::path inputs_ = build_directory() / "inputs.txt";
  std::vector<std::string> command_;
};

}  // namespace

Result<std::unique_ptr<ModuleProject>> ModuleProject::open(const std::filesystem::path& directory,
                                                           const Process& process) {
  std::error_code ignored;
  if (std::filesystem::exists(directory / "CMakeLists.txt", ignored))
    return std::make_unique<CMakeProject>(directory, process);
  if (!std::filesystem::exists(directory / "pyproject.toml", ignored)) {
    return error(ErrorCode::not_found,
                 "{} has no CMakeLists.txt and no pyproject.toml: name the directory of a module's project",
                 directory.string());
  }
  SHOAL_TRY(packer, packer_command());
  return std::make_unique<PythonProject>(directory, std::move(packer));
}

}  // namespace shoal::command
