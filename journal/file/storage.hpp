#pragma once
// Storage and File are the journal's synchronous interface to the file system. Tests substitute an
// implementation that injects faults.
//
// Paths are relative to the journal's directory and separated by '/'. Data is durable after `datasync` of its
// file. Creating, removing or renaming a file is durable after `sync_directory` of its directory. Error
// messages name the path. The error codes are not_found, already_exists, overloaded (the disk is full, or too
// many files are open) and failed (anything else).

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::journal {

class File {
 public:
  virtual ~File() = default;
  // A short read means that the file ends there.
  virtual Result<std::size_t> read_at(std::uint64_t at, std::span<char> to) = 0;
  // Writes all bytes or fails. After an error, any part of the bytes may have been written.
  virtual Result<void> write_at(std::uint64_t at, std::string_view bytes) = 0;
  // Extends the file to this size with zeros that are allocated on disk. Requires: the file is empty.
  virtual Result<void> fill_with_zeros(std::uint64_t bytes) = 0;
  // After an error the file can no longer be trusted, even if a later sync succeeds.
  virtual Result<void> datasync() = 0;
  // Locks the file. Returns false if the lock is held elsewhere. The lock is released when this object is
  // destroyed or the process dies.
  virtual Result<bool> lock() = 0;
  // Whether the path that this file was opened with still refers to this same file.
  virtual Result<bool> stands() = 0;
};

enum class Access : std::uint8_t { read, read_and_write };

class Storage {
 public:
  virtual ~Storage() = default;
  // Creates the file exclusively. Fails with already_exists if the path exists.
  virtual Result<std::unique_ptr<File>> create(const std::string& path) = 0;
  virtual Result<std::unique_ptr<File>> open(const std::string& path, Access access) = 0;
  virtual Result<bool> exists(const std::string& path) = 0;
  // The names in a directory, sorted.
  virtual Result<std::vector<std::string>> list(const std::string& path) = 0;
  // Succeeds if the directory already exists.
  virtual Result<void> make_directory(const std::string& path) = 0;
  virtual Result<void> sync_directory(const std::string& path) = 0;
  // Succeeds if the file does not exist.
  virtual Result<void> remove(const std::string& path) = 0;
  // Renames the file, replacing any file at `to`. Fails with not_found if `from` does not exist.
  virtual Result<void> rename(const std::string& from, const std::string& to) = 0;
  // Creates a hard link. Fails with already_exists if `to` exists.
  virtual Result<void> link(const std::string& from, const std::string& to) = 0;
};

}  // namespace shoal::journal
