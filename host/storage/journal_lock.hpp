#pragma once
// JournalLock marks which group of hosts uses a journal directory: either the processes of one standalone
// host, or the members of one cluster. Each group excludes all other groups, because they would fence each
// other out of the shards' logs.
//
// It uses fcntl's byte-range locks, which also work on a directory. Each group is assigned one byte offset,
// derived from the name of the host or the cluster. A host takes a read lock on its group's offset, which the
// other hosts of that group can share, and then checks that no other offset is locked. This needs no lock
// file, and the kernel releases the lock when the process ends. [control]

#include <sys/types.h>

#include <filesystem>
#include <string>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

class JournalLock {
 public:
  // Takes the lock, and creates the directory if it is missing. Fails with `bad_config` if another group uses
  // the directory, or if an import into it has not finished. If hosts of two groups start simultaneously,
  // both may fail.
  static Result<JournalLock> take(const std::filesystem::path& directory, const config::Config& config);
  // Takes the lock for a command that changes the journal, which is a group of its own. Fails with `refused`
  // if the directory is in use.
  static Result<JournalLock> take_for_command(const std::filesystem::path& directory);
  // Checks whether another group uses the directory, without taking the lock.
  static Result<void> check(const std::filesystem::path& directory, const config::Config& config);
  ~JournalLock();
  JournalLock(JournalLock&& other) noexcept;
  JournalLock& operator=(JournalLock&&) = delete;

  // Identifies the directory. The value is the same in all processes that use the directory under this
  // kernel, by any path. It differs for a copy of the directory, and for the same disk on another machine.
  const std::string& place() const { return place_; }

 private:
  explicit JournalLock(const std::filesystem::path& directory);
  static Result<JournalLock> take_byte(const std::filesystem::path& directory, off_t byte);

  int fd_;
  std::string place_;
};

}  // namespace shoal::control
