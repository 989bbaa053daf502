#pragma once
// These functions handle a module's file before it is mapped. They read the file's bytes, compute its hash
// and ELF summary, and make the copy that is loaded in place of the original. The original may be overwritten
// or deleted as soon as `copy_module_file` has returned. [control]

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "host/modules/bundle.hpp"
#include "host/modules/elf_check.hpp"
#include "host/modules/file_hash.hpp"
#include "shoal/base/result.hpp"

namespace shoal::modules {

inline constexpr std::uint64_t module_file_bytes_max = 1'073'741'824;  // 1 GiB

struct ModuleFile {
  std::filesystem::path source;  // the original's absolute path, with symbolic links resolved
  std::string sha256;            // 64 hexadecimal digits
  ElfSummary elf;                // in a bundle, that of its module
  std::vector<std::byte> bytes;
  std::optional<Bundle> bundle{};  // empty for a plain shared library
};

// The prefix of every error about a module file: "module file PATH: ".
std::string about_file(const std::filesystem::path& path);

// Returns the absolute path, with symbolic links resolved if the file exists.
std::filesystem::path resolve_module_path(const std::filesystem::path& path);

// Reads a regular file of at most `module_file_bytes_max`, without checking it.
Result<std::vector<std::byte>> read_bytes(const std::filesystem::path& path);

// Reads the whole file and checks it. A file that any local user could have written is refused
// (trusted_path.hpp). Errors name the file.
Result<ModuleFile> read_module_file(const std::filesystem::path& path);
// Like `read_module_file`, for a copy that the host has made. Its permissions are not checked.
Result<ModuleFile> read_module_copy(const std::filesystem::path& path);

// Returns `<copies_dir>/<sha256>.so`. The dynamic linker maps a name only once, so further loads of the same
// file use copies with an `ordinal` from 2 on, such as `<sha256>.2.so`.
std::filesystem::path copy_path(const std::filesystem::path& copies_dir, const std::string& sha256,
                                std::uint32_t ordinal = 1);

// Writes a file unless it already has this content. It is written under a temporary name and renamed, so a
// mapped file is never modified. Errors name `source`, the module file that it is made from.
Result<void> write_private_file(const std::filesystem::path& source, const std::filesystem::path& path,
                                std::span<const std::byte> bytes);
// Writes the copy with ordinal 1 in that way, and returns its path.
Result<std::filesystem::path> copy_module_file(const ModuleFile& file,
                                               const std::filesystem::path& copies_dir);

// Syncs the copy with ordinal 1 to disk, if that copy exists.
Result<void> sync_copy(const std::filesystem::path& copies_dir, const std::string& sha256);

// Deletes the copies and unpacked bundles whose names are not in `retained`. A mapped copy stays mapped.
void remove_other_copies(const std::filesystem::path& copies_dir,
                         const std::set<std::filesystem::path>& retained);

}  // namespace shoal::modules
