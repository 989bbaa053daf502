#pragma once
// JournalLock: says in a journal's directory who uses it: hosts that run alone, or the members of one
// cluster. Each kind keeps the others out, since they would take each other's shards.
//
// It is a shared lock on one byte of the directory itself, so it needs no file, and ends with its process.
// [control]

#include <filesystem>
#include <string>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

class JournalLock {
 public:
  // Makes the directory where it is missing. bad_config: hosts of another kind use it. Of two kinds that
  // come at the same moment, both may be refused.
  static Result<JournalLock> take(const std::filesystem::path& directory, const config::Cluster& cluster);
  // Finds that error of `take`, and takes nothing.
  static Result<void> check(const std::filesystem::path& directory, const config::Cluster& cluster);
  ~JournalLock();
  JournalLock(JournalLock&& other) noexcept;
  JournalLock& operator=(JournalLock&&) = delete;

  // The same text in all processes that have this directory under this kernel, by whatever path. A copy of
  // the directory has another, and so has a disk that another machine uses.
  const std::string& place() const { return place_; }

 private:
  explicit JournalLock(const std::filesystem::path& directory);

  int fd_;
  std::string place_;
};

}  // namespace shoal::control
