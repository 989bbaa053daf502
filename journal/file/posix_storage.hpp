#pragma once
// PosixStorage implements Storage in a directory of a local file system. The class is thread-safe, but the
// File objects that it returns are not.

#include <cstdint>
#include <memory>
#include <string>

#include "journal/file/storage.hpp"

namespace shoal::journal {

class PosixStorage final : public Storage {
 public:
  // Creates the directory if it is missing. Fails with `refused` if the directory is on a network file
  // system, because such a file system does not give the guarantees for O_EXCL, locks and syncs that a single
  // shared kernel gives.
  static Result<std::unique_ptr<PosixStorage>> open(const std::string& directory);
  ~PosixStorage() override;
  PosixStorage(const PosixStorage&) = delete;
  PosixStorage& operator=(const PosixStorage&) = delete;

  // From now on, `fill_with_zeros` only allocates the space. That makes small syncs slower, but a bulk load
  // then writes each byte once. Requires: no other thread uses the object.
  void allocate_only() { allocates_only_ = true; }

  Result<std::unique_ptr<File>> create(const std::string& path) override;
  Result<std::unique_ptr<File>> open(const std::string& path, Access access) override;
  Result<bool> exists(const std::string& path) override;
  Result<std::vector<std::string>> list(const std::string& path) override;
  Result<void> make_directory(const std::string& path) override;
  Result<void> sync_directory(const std::string& path) override;
  Result<void> remove(const std::string& path) override;
  Result<void> rename(const std::string& from, const std::string& to) override;
  Result<void> link(const std::string& from, const std::string& to) override;

 private:
  PosixStorage(std::string directory, int fd) : directory_(std::move(directory)), fd_(fd) {}
  Error failed(const char* what, const std::string& path) const;
  Result<std::unique_ptr<File>> open_with(const std::string& path, int flags);

  std::string directory_;
  int fd_;
  bool allocates_only_ = false;
};

// Fails with `refused` if the directory is on a network file system.
Result<void> check_file_system(const std::string& directory);

// Returns the name of a network file system for its statfs magic number, and null for all other file systems.
const char* network_file_system(std::uint64_t magic);

}  // namespace shoal::journal
