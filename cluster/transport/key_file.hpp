#pragma once
// These functions read and write the text files that contain the transport's keys.

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::transport {

inline constexpr std::size_t key_file_bytes_max = 1024 * 1024;

struct FileText {
  std::string text;
  mode_t mode = 0;
  uid_t owner = 0;
};

// Fails with not_found, or with `failed` and the system's reason.
Result<FileText> read_file(const std::filesystem::path& path);

// Creates the file atomically. If the file exists, it is left unchanged and the error is already_exists.
Result<void> create_file(const std::filesystem::path& path, std::string_view text, mode_t mode);
// Replaces the file atomically, even across a crash.
Result<void> replace_file(const std::filesystem::path& path, std::string_view text, mode_t mode);

struct FileLine {
  std::size_t number = 0;
  std::vector<std::string_view> words;
};

// Splits the lines into words, skipping empty lines and comments. The words point into `text`.
std::vector<FileLine> lines_of(std::string_view text);

// Returns a bad_config error with the text "PATH:LINE: problem".
Error line_error(const std::filesystem::path& path, std::size_t line, std::string_view problem);

}  // namespace shoal::transport
