#pragma once
// These functions read the text files that contain the transport's keys.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::transport {

inline constexpr std::size_t key_file_bytes_max = 1024 * 1024;

// Fails as `read_text_file` does.
Result<std::string> read_key_file(const std::filesystem::path& path);

struct FileLine {
  std::size_t number = 0;
  std::vector<std::string_view> words;
};

// Splits the lines into words, skipping empty lines and comments. The words point into `text`.
std::vector<FileLine> lines_of(std::string_view text);

// Returns a bad_config error with the text "PATH:LINE: problem".
Error line_error(const std::filesystem::path& path, std::size_t line, std::string_view problem);

}  // namespace shoal::transport
