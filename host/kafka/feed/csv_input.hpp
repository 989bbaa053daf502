#pragma once
// CsvInput streams the bytes of a file, and decompresses them if the file is gzip. Memory use does not depend
// on the file's size.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Not thread-safe. Errors name the file.
class CsvInput {
 public:
  static Result<CsvInput> open(const std::filesystem::path& file);

  // Fills the start of `buffer`, and returns 0 at the end of the file. A truncated or corrupt file is an
  // error.
  Result<std::size_t> read(std::span<char> buffer);

  // The position in the file as stored (compressed, for gzip), for estimating progress.
  std::uint64_t bytes_read() const;
  std::uint64_t bytes_size() const { return bytes_size_; }

 private:
  struct Close {
    void operator()(void* file) const;
  };

  CsvInput(std::filesystem::path file, void* handle, std::uint64_t bytes_size)
      : file_(std::move(file)), handle_(handle), bytes_size_(bytes_size) {}

  std::filesystem::path file_;
  std::unique_ptr<void, Close> handle_;  // zlib's gzFile, which only csv_input.cpp knows
  std::uint64_t bytes_size_;
};

}  // namespace shoal::kafka
