#pragma once
// SourceWatcher: notices when a source file or a CMake file below a directory is saved, also by an editor
// that renames a temporary file. It skips hidden directories and build directories. [main]

#include <filesystem>
#include <map>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

class SourceWatcher {
 public:
  static Result<SourceWatcher> start(const std::filesystem::path& directory);

  // Readable, for poll(2), while there are events.
  int descriptor() const { return events_.number(); }
  // Whether something was saved since the last call. Never blocks.
  bool take_saves();

 private:
  SourceWatcher() = default;
  Result<void> watch_tree(const std::filesystem::path& directory);

  Descriptor events_;
  std::map<int, std::filesystem::path> directories_;  // by inotify's watch descriptor
};

}  // namespace shoal::command
