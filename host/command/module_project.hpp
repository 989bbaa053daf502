#pragma once
// A ModuleProject is what `shoal dev module` builds, in a separate build directory. Of a CMake project, it
// builds only the modules, without optimization. It packs a Python project. [main]

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/command/dev_processes.hpp"
#include "host/command/process_context.hpp"

namespace shoal::command {

class ModuleProject {
 public:
  using Files = std::vector<std::filesystem::path>;

  // Requires: `directory` is absolute, and `process` outlives the project.
  static Result<std::unique_ptr<ModuleProject>> open(const std::filesystem::path& directory,
                                                     const Process& process);
  virtual ~ModuleProject() = default;

  const std::filesystem::path& directory() const { return directory_; }
  std::filesystem::path build_directory() const { return directory_ / "build" / "dev"; }

  // Returns the modules, or nullopt if the build has failed. Tells the watcher about their data files.
  virtual std::optional<Files> build(DevProcesses& processes) = 0;
  // Says how to change a field so that the saved states still load.
  virtual std::string_view migration_advice() const = 0;
  // Returns the variables with which a debugger works inside the host; none if the language needs none.
  virtual std::vector<std::string> debugger_variables() const { return {}; }

 protected:
  explicit ModuleProject(std::filesystem::path directory) : directory_(std::move(directory)) {}

 private:
  std::filesystem::path directory_;
};

}  // namespace shoal::command
