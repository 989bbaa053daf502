#pragma once
// A secret can be kept out of the configuration: `password_file = PATH` stands for `password`, with the
// file's content as its value.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/value.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

enum class SecretFiles {
  read,
  skip,  // each secret gets a placeholder, so the caller needs no access to the files
};

// If the key is the name of a secret followed by `_file`, returns that name, and otherwise an empty view.
std::string_view secret_of_file_key(std::string_view key);

// Returns the file's text without trailing line breaks and blank lines. Fails with bad_config unless it is a
// regular file with 1 byte to 1 MiB of UTF-8. The error names the file, and never contains its content.
Result<std::string> read_secret_file(const std::filesystem::path& path);

// Replaces the keys that name a secret's file, at any depth of `value`. Relative paths start at `base`.
void resolve_secret_files(Value& value, const std::filesystem::path& base, SecretFiles files,
                          std::vector<Problem>& problems);

}  // namespace shoal::config
