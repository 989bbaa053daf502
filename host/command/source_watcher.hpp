#pragma once
// SourceWatcher detects when a source code file or a build file under a directory is saved, even by an editor
// that saves by renaming a temporary file. It skips hidden directories, build directories and Python's
// virtual environments. [main]

#include <filesystem>
#include <map>
#include <utility>
#include <vector>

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
  // Also treats these files, and all files in these directories, as sources. The paths are canonical.
  void set_data(std::vector<std::filesystem::path> paths) { data_ = std::move(paths); }

 private:
  SourceWatcher() = default;
  Result<void> watch_tree(const std::filesystem::path& directory);
  bool is_data(const std::filesystem::path& file) const;

  Descriptor events_;
  std::vector<std::filesystem::path> data_;
  std::map<int, std::filesystem::path> directories_;  // keyed by inotify's watch descriptor
};

}  // namespace shoal::command
