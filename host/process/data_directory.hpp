#pragma once
// The directories that a host writes: where they are, and DataDirectory, its own one, locked for as long as
// the object lives, so that two hosts never share one. The kernel frees the lock when the process ends,
// however it ends. [control]

#include <filesystem>
#include <string_view>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::process {

// Copies of the modules that are loaded.
std::filesystem::path module_copies_directory(const config::Config& config);
// Which files of each module run.
std::filesystem::path deployments_directory(const config::Config& config);
// The shard logs, where they are files.
std::filesystem::path journal_directory(const config::Config& config);
std::filesystem::path state_store_directory(const config::Config& config);
// The records in whose turns a process has ended.
std::filesystem::path crashed_records_file(const config::Config& config);
// The module files inside which a process has ended.
std::filesystem::path crashed_modules_file(const config::Config& config);

// Whether all directories that this configuration needs can be made and written; nothing is made. bad_config,
// a line for each that cannot, with its key.
Result<void> check_directories(const config::Config& config);

class DataDirectory {
 public:
  // Creates the directory where it is missing. already_exists: another process holds the lock.
  static Result<DataDirectory> lock(const std::filesystem::path& path);
  // Whether a process holds the lock. Asks the kernel, so that a host which starts now is not disturbed.
  static bool is_locked(const std::filesystem::path& path);

  DataDirectory(DataDirectory&& other) noexcept;
  DataDirectory& operator=(DataDirectory&&) = delete;
  ~DataDirectory();

 private:
  explicit DataDirectory(int lock_fd) : lock_fd_(lock_fd) {}

  int lock_fd_;
};

}  // namespace shoal::process
