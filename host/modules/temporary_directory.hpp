#pragma once
// TemporaryDirectory creates a private directory, and deletes it in the destructor. The directory holds the
// copies of modules that are only inspected, so that these never collide with a copy that a host has mapped.

#include <filesystem>

#include "shoal/base/result.hpp"

namespace shoal::modules {

class TemporaryDirectory {
 public:
  // Creates the directory below TMPDIR.
  static Result<TemporaryDirectory> make();
  ~TemporaryDirectory();
  TemporaryDirectory(TemporaryDirectory&& other) noexcept;
  TemporaryDirectory& operator=(TemporaryDirectory&&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  explicit TemporaryDirectory(std::filesystem::path path) : path_(std::move(path)) {}

  std::filesystem::path path_;  // empty after a move
};

}  // namespace shoal::modules
