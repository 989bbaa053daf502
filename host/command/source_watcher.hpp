#pragma once
// SourceWatcher detects when a source code file or a CMake file under a directory is saved, even by an editor
// that saves by renaming a temporary file. It skips hidden directories and build directories. [main]

#include <filesystem>
#include <map>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

class SourceWatcher {
 public:
  static Result<SourceWatcher> start(const std::filesystem::path& directory);

  // Returns a file descriptor for poll(2), which is readable while events are pending.
  int descriptor() const { return events_.number(); }
  // Returns true if a file was saved since the last call. Never blocks.
  bool take_saves();

 private:
  SourceWatcher() = default;
  Result<void> watch_tree(const std::filesystem::path& directory);

  Descriptor events_;
  std::map<int, std::filesystem::path> directories_;  // keyed by inotify's watch descriptor
};

}  // namespace shoal::command
