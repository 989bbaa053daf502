#pragma once
// This file defines the paths that a host writes to, and DataDirectory, which locks the data directory so
// that two hosts never share a directory. The kernel releases the lock however the process ends. [control]

#include <filesystem>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::process {

// Holds the copies of the modules that are loaded.
std::filesystem::path module_copies_directory(const config::Config& config);
// Holds the deployments, which say which files of each module run.
std::filesystem::path deployments_directory(const config::Config& config);
// Holds the host's copy of the application's revisions.
std::filesystem::path revisions_directory(const config::HostConfig& config);
// Holds the shards' logs, if the journal is stored in files.
std::filesystem::path journal_directory(const config::Config& config);
std::filesystem::path state_store_directory(const config::Config& config);
// Lists the turns that have crashed a host of the cluster.
std::filesystem::path crashes_file(const config::Config& config);
// Lists the module files whose code crashed the process.
std::filesystem::path crashed_modules_file(const config::Config& config);
// Lists the sources that an operator has paused, if the host is standalone.
std::filesystem::path paused_sources_file(const config::Config& config);
// Holds the targets of a paused source's seek.
std::filesystem::path seek_file(const config::Config& config, const std::string& source);
// Holds the local token of an HTTP port, "management" or "ingress".
std::filesystem::path local_token_file(const config::Config& config, const std::string& port);
// Has a folder for each module, for what that module can fetch or compute again.
std::filesystem::path module_cache_directory(const config::Config& config);

// Returns the data directory's random id, and creates it if it is missing. If it cannot be stored, the next
// process gets another one. Fails as `read_state_file` does. Requires: the directory is locked.
Result<std::string> data_directory_id(const config::Config& config);

// Checks that all required directories can be created and written, without creating them. The error is
// bad_config, with one line per directory that names the directory's configuration key.
Result<void> check_directories(const config::Config& config);

// Sets the umask, so that only this user can access what the process creates from now on. Unlike a mode for
// each file, this also covers the files of libraries such as RocksDB.
void create_private_files();

// Returns a warning for each configured directory or TLS file that is open to other local users.
std::vector<std::string> permission_warnings(const config::Config& config);

class DataDirectory {
 public:
  // Creates the directory if it is missing, and deletes the temporary files that a killed host has left.
  // Fails with already_exists if another process holds the lock.
  static Result<DataDirectory> lock(const std::filesystem::path& path);
  // True if a process holds the lock. This queries the kernel instead of trying to take the lock, which could
  // disturb a starting host.
  static bool is_locked(const std::filesystem::path& path);

  DataDirectory(DataDirectory&& other) noexcept;
  DataDirectory& operator=(DataDirectory&&) = delete;
  ~DataDirectory();

 private:
  explicit DataDirectory(int lock_fd) : lock_fd_(lock_fd) {}

  int lock_fd_;
};

}  // namespace shoal::process
